//! Sends Raft's requests to other nodes over gRPC.

use std::pin::Pin;
use std::sync::Arc;
use std::task::{Context, Poll};

use futures::stream::BoxStream;
use futures::{Stream, StreamExt};
use tandem_peers::{Channels, PeerChannel, Purpose, Sender};
use tonic::{Request, Status};

use super::{MAX_MESSAGE_BYTES, hello};
use crate::generated::raft::raft_client::RaftClient;
use crate::member::Member;
use crate::peers::{Hello, Peer, PeerError, Replies, Reply, Transport, wire};

impl Transport for Channels {
    fn peer(&self, hello: Hello, member: &Member, purpose: Purpose) -> Arc<dyn Peer> {
        let sender = Sender {
            cluster: Arc::clone(&hello.cluster),
            node: hello.from,
        };
        // Read first, so that an old connection never gets the generation of its successor.
        let generation = self.generation(&member.address, purpose);
        let client = self
            .channel(&member.address, purpose, &sender)
            .map(client)
            .map_err(|status| PeerError::Unreachable(status.message().to_owned()));
        Arc::new(RemotePeer {
            client,
            hello,
            generation,
        })
    }
}

type Client = RaftClient<PeerChannel>;

fn client(channel: PeerChannel) -> Client {
    RaftClient::new(channel)
        .max_decoding_message_size(MAX_MESSAGE_BYTES)
        .max_encoding_message_size(MAX_MESSAGE_BYTES)
}

/// Another node, reached over gRPC.
struct RemotePeer {
    client: Result<Client, PeerError>,
    hello: Hello,
    generation: u64,
}

impl RemotePeer {
    fn call<Q, T, F>(
        &self,
        message: Q,
        call: impl FnOnce(Client, Request<Q>) -> F + Send + 'static,
    ) -> Reply<T>
    where
        Q: Send + 'static,
        F: Future<Output = Result<T, Status>> + Send + 'static,
    {
        let client = self.client.clone();
        let mut request = Request::new(message);
        hello::to_metadata(&self.hello, request.metadata_mut());
        Box::pin(async move {
            let reply = call(client?, request).await;
            reply.map_err(|status| hello::from_status(&status))
        })
    }
}

/// Wraps a boxed stream in a named type, as the compiler cannot prove otherwise that the request is `Send`.
struct Outgoing<T>(BoxStream<'static, T>);

impl<T> Stream for Outgoing<T> {
    type Item = T;

    fn poll_next(mut self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<Option<T>> {
        self.0.as_mut().poll_next(context)
    }
}

fn replies<T: Send + 'static>(stream: tonic::Streaming<T>) -> Replies<T> {
    let replies = stream.map(|reply| reply.map_err(|status| hello::from_status(&status)));
    replies.boxed()
}

impl Peer for RemotePeer {
    fn generation(&self) -> u64 {
        self.generation
    }

    fn append(
        &self,
        requests: BoxStream<'static, wire::AppendRequest>,
    ) -> Reply<Replies<wire::AppendReply>> {
        self.call(Outgoing(requests), |mut client, requests| async move {
            Ok(replies(client.append(requests).await?.into_inner()))
        })
    }

    fn vote(&self, request: wire::VoteRequest) -> Reply<wire::VoteReply> {
        self.call(request, |mut client, request| async move {
            Ok(client.vote(request).await?.into_inner())
        })
    }

    fn transfer_leader(
        &self,
        request: wire::TransferLeaderRequest,
    ) -> Reply<wire::TransferLeaderReply> {
        self.call(request, |mut client, request| async move {
            Ok(client.transfer_leader(request).await?.into_inner())
        })
    }

    fn install_snapshot(
        &self,
        chunks: BoxStream<'static, wire::SnapshotChunk>,
    ) -> Reply<wire::SnapshotReply> {
        self.call(Outgoing(chunks), |mut client, chunks| async move {
            Ok(client.install_snapshot(chunks).await?.into_inner())
        })
    }

    fn fetch_journal(&self, request: wire::JournalRequest) -> Reply<Replies<wire::JournalChunk>> {
        self.call(request, |mut client, request| async move {
            Ok(replies(client.fetch_journal(request).await?.into_inner()))
        })
    }

    fn fetch_base(&self, request: wire::BaseRequest) -> Reply<Replies<wire::BaseChunk>> {
        self.call(request, |mut client, request| async move {
            Ok(replies(client.fetch_base(request).await?.into_inner()))
        })
    }

    fn describe(&self, request: wire::DescribeRequest) -> Reply<wire::Description> {
        self.call(request, |mut client, request| async move {
            Ok(client.describe(request).await?.into_inner())
        })
    }

    fn repair(&self, request: wire::RepairRequest) -> Reply<wire::RepairReply> {
        self.call(request, |mut client, request| async move {
            Ok(client.repair(request).await?.into_inner())
        })
    }
}
