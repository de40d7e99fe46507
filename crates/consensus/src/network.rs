//! Sends openraft's requests to other nodes, through the [`Peer`] trait.

use std::collections::VecDeque;
use std::sync::{Arc, Mutex, MutexGuard, OnceLock, PoisonError};
use std::time::Duration;

use futures::stream::BoxStream;
use futures::{Stream, StreamExt, stream};
use openraft::alias::WatchReceiverOf;
use openraft::async_runtime::watch::WatchReceiver;
use openraft::base::BoxFuture;
use openraft::error::{NetworkError, RPCError, ReplicationClosed, StreamingError, Unreachable};
use openraft::metrics::RaftServerMetrics;
use openraft::network::{Backoff, RPCOption};
use openraft::raft::{
    AppendEntriesRequest, AppendEntriesResponse, SnapshotResponse, StreamAppendError,
    StreamAppendResult, TransferLeaderRequest, TransferLeaderResponse, VoteRequest, VoteResponse,
};
use openraft::{OptionalSend, RaftNetworkFactory, RaftNetworkV2};
use tokio::time::{Instant, sleep, sleep_until, timeout};

use crate::codec::raft;
use crate::member::Member;
use crate::peers::{Hello, Peer, PeerError, Peers, Purpose, SCHEMA, wire};
use crate::snapshot::SnapshotFile;
use crate::transfer;
use crate::types::{NodeId, TypeConfig, Vote};

/// Timeout until a peer accepts a stream of entries.
const OPEN_TIMEOUT: Duration = Duration::from_secs(2);

/// Timeout until a peer has stored entries. Longer than a slow disk takes, because after a timeout the entries are sent
/// again.
const APPEND_TIMEOUT: Duration = Duration::from_secs(5);

/// Timeout for sending and installing a snapshot.
const SNAPSHOT_TIMEOUT: Duration = Duration::from_secs(600);

/// Pauses before an unreachable peer is tried again; the last one repeats. Short, so that a returning follower catches
/// up soon; each try costs only a connection attempt.
const RETRIES: [Duration; 3] = [
    Duration::from_millis(20),
    Duration::from_millis(100),
    Duration::from_millis(250),
];

/// Creates connections to the members.
#[derive(Clone)]
pub(crate) struct Network {
    pub(crate) peers: Arc<dyn Peers>,
    pub(crate) cluster: Arc<str>,
    pub(crate) node: NodeId,
    /// Contains the members' current addresses, as openraft's tasks only know the address from their start. Set once
    /// Raft exists.
    pub(crate) metrics: Arc<OnceLock<Metrics>>,
}

/// Raft's metrics.
pub(crate) type Metrics = WatchReceiverOf<TypeConfig, RaftServerMetrics<TypeConfig>>;

impl Network {
    pub(crate) fn new(peers: Arc<dyn Peers>, cluster: &str, node: NodeId) -> Self {
        Self {
            peers,
            cluster: cluster.into(),
            node,
            metrics: Arc::default(),
        }
    }

    pub(crate) fn peer(&self, to: NodeId, member: &Member, purpose: Purpose) -> Arc<dyn Peer> {
        let hello = Hello {
            cluster: Arc::clone(&self.cluster),
            from: self.node,
            to,
            schema: SCHEMA,
        };
        self.peers.peer(hello, member, purpose)
    }

    fn connection(&self, to: NodeId, member: &Member, purpose: Purpose) -> Connection {
        Connection {
            network: self.clone(),
            target: to,
            member: member.clone(),
            purpose,
        }
    }
}

impl RaftNetworkFactory<TypeConfig> for Network {
    type Network = Connection;

    async fn new_client(&mut self, target: NodeId, node: &Member) -> Connection {
        self.connection(target, node, Purpose::Log)
    }

    async fn new_heartbeat_client(&mut self, target: NodeId, node: &Member) -> Connection {
        self.connection(target, node, Purpose::Heartbeat)
    }

    async fn new_snapshot_client(&mut self, target: NodeId, node: &Member) -> Connection {
        self.connection(target, node, Purpose::Bulk)
    }
}

/// The connection of one openraft task to one member.
pub(crate) struct Connection {
    network: Network,
    target: NodeId,
    /// The member's data when the task started.
    member: Member,
    purpose: Purpose,
}

type AppendAnswers<'s> =
    BoxStream<'s, Result<StreamAppendResult<TypeConfig>, RPCError<TypeConfig>>>;

impl RaftNetworkV2<TypeConfig> for Connection {
    type SnapshotData = SnapshotFile;

    async fn append_entries(
        &mut self,
        rpc: AppendEntriesRequest<TypeConfig>,
        option: RPCOption,
    ) -> Result<AppendEntriesResponse<TypeConfig>, RPCError<TypeConfig>> {
        let one = Box::pin(stream::iter([rpc]));
        let mut answers = self.stream_append(one, option).await?;
        let answer = answers.next().await;
        let ended = || rpc_error(&PeerError::Failed("no answer".to_owned()));
        Ok(answer.ok_or_else(ended)??.into())
    }

    fn stream_append<'s, S>(
        &'s mut self,
        input: S,
        _option: RPCOption,
    ) -> BoxFuture<'s, Result<AppendAnswers<'s>, RPCError<TypeConfig>>>
    where
        S: Stream<Item = AppendEntriesRequest<TypeConfig>> + OptionalSend + Unpin + 'static,
    {
        Box::pin(async move {
            let pending = PendingRequests::default();
            let sent = pending.clone();
            let requests = input.map(move |request| {
                sent.lock().push_back(Instant::now());
                raft::append_to_wire(&request)
            });
            let replies = within(
                OPEN_TIMEOUT,
                self.peer(self.purpose).append(requests.boxed()),
            )
            .await;
            if replies.is_err() {
                // openraft applies its backoff only while `input` is read, and would try again at once.
                sleep(RETRIES[RETRIES.len() - 1]).await;
            }
            let replies = replies.map_err(|error| rpc_error(&error))?;
            Ok(answers(replies, pending))
        })
    }

    async fn vote(
        &mut self,
        rpc: VoteRequest<TypeConfig>,
        option: RPCOption,
    ) -> Result<VoteResponse<TypeConfig>, RPCError<TypeConfig>> {
        self.ask_vote(raft::vote_request_to_wire(&rpc, false), &option)
            .await
    }

    async fn pre_vote(
        &mut self,
        rpc: VoteRequest<TypeConfig>,
        option: RPCOption,
    ) -> Result<VoteResponse<TypeConfig>, RPCError<TypeConfig>> {
        self.ask_vote(raft::vote_request_to_wire(&rpc, true), &option)
            .await
    }

    async fn full_snapshot(
        &mut self,
        vote: Vote,
        snapshot: openraft::alias::SnapshotOf<TypeConfig, SnapshotFile>,
        cancel: impl Future<Output = ReplicationClosed> + OptionalSend + 'static,
        _option: RPCOption,
    ) -> Result<SnapshotResponse<TypeConfig>, StreamingError<TypeConfig>> {
        let chunks = transfer::send(&snapshot.snapshot, vote);
        let chunks = chunks.map_err(|error| NetworkError::new(&error))?;
        let sent = within(
            SNAPSHOT_TIMEOUT,
            self.peer(self.purpose).install_snapshot(chunks),
        );
        let reply = tokio::select! {
            reply = sent => reply.map_err(|error| rpc_error(&error))?,
            closed = cancel => return Err(StreamingError::Closed(closed)),
        };
        let vote = raft::some_vote(reply.vote).map_err(|error| NetworkError::new(&error))?;
        Ok(SnapshotResponse::new(vote))
    }

    async fn transfer_leader(
        &mut self,
        req: TransferLeaderRequest<TypeConfig>,
        option: RPCOption,
    ) -> Result<TransferLeaderResponse<TypeConfig>, RPCError<TypeConfig>> {
        let request = raft::transfer_to_wire(&req);
        let reply = within(
            option.hard_ttl(),
            self.heartbeat_peer().transfer_leader(request),
        )
        .await;
        let reply = reply.map_err(|error| rpc_error(&error))?;
        if reply.refused.is_empty() {
            return Ok(Ok(()));
        }
        Err(rpc_error(&PeerError::Failed(reply.refused)))
    }

    fn backoff(&self) -> Option<Backoff> {
        let last = RETRIES.iter().next_back().copied();
        let retries = RETRIES
            .into_iter()
            .chain(std::iter::repeat_with(move || last.unwrap_or(OPEN_TIMEOUT)));
        Some(Backoff::new(retries))
    }
}

impl Connection {
    /// The peer at the member's current address.
    fn peer(&self, purpose: Purpose) -> Arc<dyn Peer> {
        let metrics = self.network.metrics.get();
        let membership = metrics.map(|metrics| metrics.borrow_watched().membership_config.clone());
        let member = membership.as_ref();
        let member = member.and_then(|members| members.membership().get_node(&self.target));
        let member = member.unwrap_or(&self.member);
        self.network.peer(self.target, member, purpose)
    }

    /// The peer on the connection for heartbeats and votes, where requests do not queue behind entries.
    fn heartbeat_peer(&self) -> Arc<dyn Peer> {
        self.peer(Purpose::Heartbeat)
    }

    async fn ask_vote(
        &self,
        request: wire::VoteRequest,
        option: &RPCOption,
    ) -> Result<VoteResponse<TypeConfig>, RPCError<TypeConfig>> {
        let reply = within(option.hard_ttl(), self.heartbeat_peer().vote(request)).await;
        let reply = reply.map_err(|error| rpc_error(&error))?;
        let reply = raft::vote_reply_from_wire(reply);
        reply.map_err(|error| RPCError::Network(NetworkError::new(&error)))
    }
}

/// The send times of all unanswered requests.
#[derive(Clone, Default)]
struct PendingRequests(Arc<Mutex<VecDeque<Instant>>>);

impl PendingRequests {
    fn lock(&self) -> MutexGuard<'_, VecDeque<Instant>> {
        // Poisoning can be ignored: each use of the lock is a single operation.
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Resolves when the oldest request has waited longer than the timeout. Without pending requests, a stream may wait
    /// forever.
    async fn too_long(&self) {
        loop {
            let oldest = self.lock().front().copied();
            let now = Instant::now();
            let due = oldest.map_or(now, |sent| sent) + APPEND_TIMEOUT;
            if oldest.is_some() && due <= now {
                return;
            }
            sleep_until(due).await;
        }
    }
}

/// The peer's answers. The stream ends after an unsuccessful answer, an error of the peer or a timeout.
fn answers(
    replies: BoxStream<'static, Result<wire::AppendReply, PeerError>>,
    pending: PendingRequests,
) -> AppendAnswers<'static> {
    let state = Some((replies, pending));
    let answers = stream::unfold(state, |state| async {
        let (mut replies, pending) = state?;
        let reply = tokio::select! {
            reply = replies.next() => reply?,
            () = pending.too_long() => {
                Err(PeerError::Unreachable("appending entries took too long".to_owned()))
            }
        };
        pending.lock().pop_front();
        match reply.map(raft::append_reply_from_wire) {
            Ok(Ok(Ok(last))) => Some((Ok(Ok(last)), Some((replies, pending)))),
            Ok(Ok(Err(refused))) => Some((Ok(Err::<_, StreamAppendError<_>>(refused)), None)),
            Ok(Err(error)) => Some((Err(RPCError::Network(NetworkError::new(&error))), None)),
            Err(error) => Some((Err(rpc_error(&error)), None)),
        }
    });
    answers.boxed()
}

async fn within<T>(
    time_limit: Duration,
    reply: impl Future<Output = Result<T, PeerError>>,
) -> Result<T, PeerError> {
    let late = |_| PeerError::Unreachable(format!("no answer within {time_limit:?}"));
    timeout(time_limit, reply).await.map_err(late)?
}

/// A refusal is retried like an unreachable peer, because an operator may fix its cause.
fn rpc_error(error: &PeerError) -> RPCError<TypeConfig> {
    match error {
        PeerError::Unreachable(_) | PeerError::Refused(_) => {
            RPCError::Unreachable(Unreachable::new(error))
        }
        PeerError::Failed(_) => RPCError::Network(NetworkError::new(error)),
    }
}
