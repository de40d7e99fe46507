//! Serves other nodes over gRPC.

use std::sync::Arc;

use futures::StreamExt;
use futures::stream::BoxStream;
use tandem_trust::check_voter;
use tonic::{Request, Response, Status, Streaming};

use super::{MAX_MESSAGE_BYTES, hello};
use crate::consensus::Consensus;
use crate::generated::raft::raft_server;
use crate::peers::{Peer, Replies, wire};
use crate::service::Service;

/// The tonic service for the listener between nodes.
pub type RaftServer = raft_server::RaftServer<Endpoint>;

/// Serves a node's log to its peers. The server holds the log by a weak reference, and does not delay its shutdown.
#[must_use]
pub fn server(consensus: &Consensus) -> RaftServer {
    let endpoint = Endpoint {
        service: consensus.service(),
    };
    raft_server::RaftServer::new(endpoint)
        .max_decoding_message_size(MAX_MESSAGE_BYTES)
        .max_encoding_message_size(MAX_MESSAGE_BYTES)
}

/// Implements the tonic service for one node.
pub struct Endpoint {
    service: Service,
}

impl Endpoint {
    /// Admits a member for a request that changes nothing.
    fn admit<T>(&self, request: &Request<T>) -> Result<Arc<dyn Peer>, Status> {
        let caller = hello::from_request(request)?;
        self.service.admit(&caller).map_err(hello::to_status)
    }

    fn admit_voter<T>(&self, request: &Request<T>) -> Result<Arc<dyn Peer>, Status> {
        check_voter(request)?;
        self.admit(request)
    }
}

type Answers<T> = BoxStream<'static, Result<T, Status>>;

fn answers<T: Send + 'static>(replies: Replies<T>) -> Response<Answers<T>> {
    Response::new(replies.map(|reply| reply.map_err(hello::to_status)).boxed())
}

/// The sender's requests until the stream ends or breaks. Incomplete transfers are detected later.
fn incoming<T: Send + 'static>(requests: Streaming<T>) -> BoxStream<'static, T> {
    let requests = requests.take_while(|request| std::future::ready(request.is_ok()));
    requests
        .filter_map(|request| std::future::ready(request.ok()))
        .boxed()
}

impl raft_server::Raft for Endpoint {
    type AppendStream = Answers<wire::AppendReply>;
    type FetchJournalStream = Answers<wire::JournalChunk>;
    type FetchBaseStream = Answers<wire::BaseChunk>;

    async fn append(
        &self,
        request: Request<Streaming<wire::AppendRequest>>,
    ) -> Result<Response<Self::AppendStream>, Status> {
        let peer = self.admit_voter(&request)?;
        let replies = peer.append(incoming(request.into_inner())).await;
        replies.map(answers).map_err(hello::to_status)
    }

    async fn vote(
        &self,
        request: Request<wire::VoteRequest>,
    ) -> Result<Response<wire::VoteReply>, Status> {
        let peer = self.admit_voter(&request)?;
        let reply = peer.vote(request.into_inner()).await;
        reply.map(Response::new).map_err(hello::to_status)
    }

    async fn transfer_leader(
        &self,
        request: Request<wire::TransferLeaderRequest>,
    ) -> Result<Response<wire::TransferLeaderReply>, Status> {
        let peer = self.admit_voter(&request)?;
        let reply = peer.transfer_leader(request.into_inner()).await;
        reply.map(Response::new).map_err(hello::to_status)
    }

    async fn install_snapshot(
        &self,
        request: Request<Streaming<wire::SnapshotChunk>>,
    ) -> Result<Response<wire::SnapshotReply>, Status> {
        let peer = self.admit_voter(&request)?;
        let reply = peer.install_snapshot(incoming(request.into_inner())).await;
        reply.map(Response::new).map_err(hello::to_status)
    }

    async fn fetch_journal(
        &self,
        request: Request<wire::JournalRequest>,
    ) -> Result<Response<Self::FetchJournalStream>, Status> {
        let peer = self.admit(&request)?;
        let replies = peer.fetch_journal(request.into_inner()).await;
        replies.map(answers).map_err(hello::to_status)
    }

    async fn fetch_base(
        &self,
        request: Request<wire::BaseRequest>,
    ) -> Result<Response<Self::FetchBaseStream>, Status> {
        let peer = self.admit(&request)?;
        let replies = peer.fetch_base(request.into_inner()).await;
        replies.map(answers).map_err(hello::to_status)
    }

    async fn describe(
        &self,
        request: Request<wire::DescribeRequest>,
    ) -> Result<Response<wire::Description>, Status> {
        if request.get_ref().report.is_some() {
            // This node treats a report as the leader's, so only a voter may send one.
            check_voter(&request)?;
        }
        let peer = self.admit(&request)?;
        let reply = peer.describe(request.into_inner()).await;
        reply.map(Response::new).map_err(hello::to_status)
    }

    async fn repair(
        &self,
        request: Request<wire::RepairRequest>,
    ) -> Result<Response<wire::RepairReply>, Status> {
        let peer = self.admit_voter(&request)?;
        let reply = peer.repair(request.into_inner()).await;
        reply.map(Response::new).map_err(hello::to_status)
    }
}
