//! Calls other nodes over gRPC.

use std::pin::Pin;
use std::sync::{Arc, Mutex, MutexGuard};
use std::task::{Context, Poll};
use std::time::{Duration, Instant};

use futures::stream::BoxStream;
use futures::{Stream, StreamExt};
use tandem_tasks::lock;
use tandem_trust::Trust;
use tonic::transport::{Channel, Endpoint};
use tonic::{Request, Status};

use super::connector::connect_lazy;
use super::pool::{Pool, Tasks};
use super::{KEEP_ALIVE_INTERVAL, KEEP_ALIVE_TIMEOUT, MAX_MESSAGE_BYTES, hello};
use crate::generated::raft::raft_client::RaftClient;
use crate::member::Member;
use crate::peers::{Hello, Peer, PeerError, Peers, Purpose, Replies, Reply, wire};

/// Connections to other nodes, opened by the first call and again after a failure.
#[derive(Clone)]
pub struct Channels {
    trust: Option<Trust>,
    pool: Arc<Mutex<Pool>>,
}

impl Channels {
    /// Uses plain text without a [`Trust`], else TLS.
    #[must_use]
    pub fn new(trust: Option<Trust>) -> Self {
        Self {
            trust,
            pool: Arc::default(),
        }
    }

    /// Whether connections are encrypted.
    #[must_use]
    pub fn has_tls(&self) -> bool {
        self.trust.is_some()
    }

    /// The certificates of these connections.
    #[must_use]
    pub fn trust(&self) -> Option<&Trust> {
        self.trust.as_ref()
    }

    /// The connection to an address, `host:port`. Other services between nodes may use it too. Ask for it anew for
    /// each request: a channel that is kept also keeps its connection from [`Self::close_idle`].
    ///
    /// # Errors
    /// [`PeerError::Unreachable`] when the address is invalid.
    pub fn channel(&self, address: &str, purpose: Purpose) -> Result<Channel, PeerError> {
        let open = |tasks| {
            let endpoint = endpoint(address, purpose)?.executor::<Tasks>(tasks);
            let timeout = connect_timeout(purpose);
            Ok(connect_lazy(&endpoint, address, timeout, self.trust()))
        };
        let mut pool = self.pool();
        let now = Instant::now();
        pool.follow_generation(self.trust().map_or(0, Trust::generation), now);
        let channel = pool.channel(address, purpose, now, open);
        channel.map_err(|error: tonic::transport::Error| {
            PeerError::Unreachable(format!("{address:?} cannot be called: {error}"))
        })
    }

    /// Closes the connections that nobody has asked for in some seconds, except those to addresses that `is_needed`.
    /// Open requests and streams are not interrupted: their connection closes after the last one.
    pub fn close_idle(&self, is_needed: impl Fn(&str) -> bool) {
        self.pool().close_idle(Instant::now(), is_needed);
    }

    fn pool(&self) -> MutexGuard<'_, Pool> {
        lock(&self.pool)
    }
}

fn endpoint(address: &str, purpose: Purpose) -> Result<Endpoint, tonic::transport::Error> {
    let timeout = match purpose {
        Purpose::Heartbeat | Purpose::Bulk => KEEP_ALIVE_TIMEOUT,
        Purpose::Log | Purpose::Transfer | Purpose::Workers => LOADED_TIMEOUT,
        Purpose::WebRtc => WEBRTC_TIMEOUT,
    };
    let interval = if purpose == Purpose::Workers {
        WORKERS_INTERVAL
    } else {
        KEEP_ALIVE_INTERVAL
    };
    Ok(Endpoint::from_shared(format!("http://{address}"))?
        .http2_keep_alive_interval(interval)
        .keep_alive_timeout(timeout)
        .keep_alive_while_idle(true)
        .initial_stream_window_size(WINDOW_BYTES)
        .initial_connection_window_size(WINDOW_BYTES))
}

fn connect_timeout(purpose: Purpose) -> Duration {
    match purpose {
        Purpose::Heartbeat | Purpose::Log | Purpose::Transfer => CONNECT_TIMEOUT,
        Purpose::Bulk | Purpose::WebRtc | Purpose::Workers => CALL_CONNECT_TIMEOUT,
    }
}

/// Timeout for opening a connection whose requests are repeated anyway.
const CONNECT_TIMEOUT: Duration = Duration::from_secs(1);
/// Timeout for opening a connection that a call may be waiting for. It outlasts one lost SYN, which TCP repeats after a
/// second (RFC 6298 §2.1).
const CALL_CONNECT_TIMEOUT: Duration = Duration::from_millis(1_500);
/// Interval between the pings of [`Purpose::Workers`].
const WORKERS_INTERVAL: Duration = Duration::from_secs(10);
/// How long a ping may take on a connection that is full of data: TCP may need several retransmissions in a row.
const LOADED_TIMEOUT: Duration = Duration::from_secs(6);
/// HTTP/2 flow-control window: holds a batch of entries on a connection with high latency.
const WINDOW_BYTES: u32 = 4 << 20;
/// How long a node may leave a ping unanswered before it loses the WebRTC clients that it serves for this one.
const WEBRTC_TIMEOUT: Duration = Duration::from_secs(8);

impl Peers for Channels {
    fn peer(&self, hello: Hello, member: &Member, purpose: Purpose) -> Arc<dyn Peer> {
        Arc::new(RemotePeer {
            client: self.channel(&member.address, purpose).map(client),
            hello,
        })
    }
}

type Client = RaftClient<Channel>;

fn client(channel: Channel) -> Client {
    RaftClient::new(channel)
        .max_decoding_message_size(MAX_MESSAGE_BYTES)
        .max_encoding_message_size(MAX_MESSAGE_BYTES)
}

/// A node that is called over gRPC.
struct RemotePeer {
    client: Result<Client, PeerError>,
    hello: Hello,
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
