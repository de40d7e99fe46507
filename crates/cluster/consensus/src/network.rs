//! Sends openraft's requests to other nodes, through the [`Peer`] trait.
//!
//! openraft runs separate tasks for the entries, heartbeats and snapshots of each member, and each gets its own
//! `Connection`. The *pace* (`Pace`) is the factor by which timeouts grow when the voters are far apart. The round
//! trips of heartbeats to voters are measured here to choose it.

use std::collections::{BTreeSet, VecDeque};
use std::sync::{Arc, Mutex, MutexGuard, OnceLock};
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
    TransferLeaderRequest, TransferLeaderResponse, VoteRequest, VoteResponse,
};
use openraft::{OptionalSend, RaftNetworkFactory, RaftNetworkV2};
use prost::Message as _;
use tandem_tasks::{lock, take_fail_point};
use tokio::sync::{mpsc, watch};
use tokio::time::{Instant, sleep, sleep_until, timeout};

use crate::heartbeat::LearnerHeartbeats;
use crate::member::Member;
use crate::pace::Pace;
use crate::peers::{Hello, Peer, PeerError, Purpose, SCHEMA, Transport, wire};
use crate::quorum_contact::QuorumContact;
use crate::raft_codec;
use crate::revocable::revocable;
use crate::snapshot::SnapshotFile;
use crate::tie_break::TieBreak;
use crate::transfer::Outgoing;
use crate::types::{AppendAnswer, NodeId, RaftId, TypeConfig, Vote};

/// Timeout until a peer accepts a stream of entries, or answers a small request: TCP, TLS and the request itself take a
/// round trip each.
pub(crate) const OPEN_TIMEOUT: Duration = Duration::from_secs(2);

/// Timeout until a peer has stored entries that it has received. Longer than a slow disk takes, because after a timeout
/// the entries are sent again.
const APPEND_TIMEOUT: Duration = Duration::from_secs(5);

/// Timeout until a peer has installed a snapshot that it has received.
const INSTALL_TIMEOUT: Duration = Duration::from_secs(600);

/// The slowest link that is waited for, in bytes a second. A dead link is noticed much sooner, by its pings.
const MIN_BYTES_A_SECOND: u64 = 4 << 10;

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
    peers: Arc<dyn Transport>,
    cluster: Arc<str>,
    node: NodeId,
    pace: Arc<Pace>,
    quorum_contact: Arc<QuorumContact>,
    tie_break: Arc<TieBreak>,
    interruptions: watch::Sender<()>,
    /// The members that the last call of [`Self::restart_replication`] has named.
    stalled: watch::Sender<BTreeSet<RaftId>>,
    /// Contains the members' current addresses, as openraft's tasks only know the address from their start. Set once
    /// Raft exists.
    metrics: Arc<OnceLock<Metrics>>,
}

/// Raft's metrics.
type Metrics = WatchReceiverOf<TypeConfig, RaftServerMetrics<TypeConfig>>;

impl Network {
    pub(crate) fn new(
        peers: Arc<dyn Transport>,
        cluster: &str,
        node: NodeId,
        pace: Arc<Pace>,
    ) -> Self {
        Self {
            peers,
            cluster: cluster.into(),
            node,
            pace,
            quorum_contact: Arc::default(),
            tie_break: Arc::default(),
            interruptions: watch::Sender::new(()),
            stalled: watch::Sender::default(),
            metrics: Arc::default(),
        }
    }

    pub(crate) fn tie_break(&self) -> &TieBreak {
        &self.tie_break
    }

    pub(crate) fn quorum_contact(&self) -> &QuorumContact {
        &self.quorum_contact
    }

    fn append_encoder(&self) -> AppendEncoder {
        AppendEncoder {
            pace: Arc::clone(&self.pace),
            quorum_contact: Arc::clone(&self.quorum_contact),
        }
    }

    /// Fails all open streams of entries. Raft then decides anew whether a member gets entries or a snapshot.
    pub(crate) fn interrupt_replication(&self) {
        self.interruptions.send_replace(());
    }

    /// Fails the streams of entries to these members, so that Raft opens new ones. A stream that waits for an answer
    /// goes on, because its link may only be slow, and the request has its own timeout. So does a snapshot.
    pub(crate) fn restart_replication(&self, members: BTreeSet<RaftId>) {
        self.stalled.send_replace(members);
    }

    /// Resolves when the stream of entries to `target` must end. Earlier requests for that do not count.
    fn interruption(
        &self,
        target: RaftId,
        pending: PendingRequests,
    ) -> impl Future<Output = PeerError> + use<> {
        let mut purges = self.interruptions.subscribe();
        let mut stalled = self.stalled.subscribe();
        async move {
            loop {
                tokio::select! {
                    _ = purges.changed() => {
                        return PeerError::Failed("the log is being purged".to_owned());
                    }
                    Ok(()) = stalled.changed() => {}
                }
                if stalled.borrow_and_update().contains(&target) && pending.lock().is_empty() {
                    tracing::warn!(
                        node = target.node,
                        "a member is behind and gets no entries: its replication starts again"
                    );
                    return PeerError::Failed("the replication has stalled".to_owned());
                }
            }
        }
    }

    pub(crate) fn follow_members(&self, metrics: Metrics) {
        self.metrics.get_or_init(|| metrics);
    }

    pub(crate) fn peer(&self, to: RaftId, member: &Member, purpose: Purpose) -> Arc<dyn Peer> {
        let hello = Hello {
            cluster: Arc::clone(&self.cluster),
            from: self.node,
            to: to.node,
            disk: to.disk,
            schema: SCHEMA,
        };
        self.peers.peer(hello, member, purpose)
    }

    fn connection(&self, to: RaftId, member: &Member, purpose: Purpose) -> Connection {
        Connection {
            network: self.clone(),
            target: to,
            member: member.clone(),
            purpose,
            learner_heartbeats: LearnerHeartbeats::default(),
            voter_heartbeats: None,
        }
    }
}

impl RaftNetworkFactory<TypeConfig> for Network {
    type Network = Connection;

    async fn new_client(&mut self, target: RaftId, node: &Member) -> Connection {
        self.connection(target, node, Purpose::Log)
    }

    async fn new_heartbeat_client(&mut self, target: RaftId, node: &Member) -> Connection {
        self.connection(target, node, Purpose::Heartbeat)
    }

    async fn new_snapshot_client(&mut self, target: RaftId, node: &Member) -> Connection {
        self.connection(target, node, Purpose::Transfer)
    }
}

/// The connection of one openraft task to one member.
pub(crate) struct Connection {
    network: Network,
    target: RaftId,
    /// The member's data when the task started.
    member: Member,
    purpose: Purpose,
    learner_heartbeats: LearnerHeartbeats,
    /// `None` unless the last heartbeat has succeeded.
    voter_heartbeats: Option<HeartbeatStream>,
}

type AppendAnswers<'s> = BoxStream<'s, AppendAnswer>;

impl RaftNetworkV2<TypeConfig> for Connection {
    type SnapshotData = SnapshotFile;

    async fn append_entries(
        &mut self,
        rpc: AppendEntriesRequest<TypeConfig>,
        option: RPCOption,
    ) -> Result<AppendEntriesResponse<TypeConfig>, RPCError<TypeConfig>> {
        let one = Box::pin(stream::iter([rpc]));
        let mut answers = self.stream_append(one, option).await?;
        Ok(next_answer(&mut answers).await?.into())
    }

    fn stream_append<'s, S>(
        &'s mut self,
        mut input: S,
        _option: RPCOption,
    ) -> BoxFuture<'s, Result<AppendAnswers<'s>, RPCError<TypeConfig>>>
    where
        S: Stream<Item = AppendEntriesRequest<TypeConfig>> + OptionalSend + Unpin + 'static,
    {
        Box::pin(async move {
            // Heartbeats are taken one by one, so that they can be timed for a voter and skipped for a learner.
            if self.purpose == Purpose::Heartbeat {
                let Some(request) = input.next().await else {
                    return Ok(stream::empty().boxed());
                };
                let answer = self.heartbeat(request).await;
                return Ok(stream::iter([answer]).boxed());
            }
            // If a request has no entries although the leader has committed later ones, the entries that the peer needs are
            // purged. openraft would repeat that request for as long as the stream lasts, so the stream ends after it.
            let input = input.scan(false, |is_over, request| {
                let is_stuck =
                    request.entries.is_empty() && request.prev_log_id < request.leader_commit;
                std::future::ready((!std::mem::replace(is_over, is_stuck)).then_some(request))
            });
            let node = self.target.node;
            let input = input.then(move |request| async move {
                if !request.entries.is_empty() && take_fail_point("freeze-entries", node) {
                    std::future::pending::<()>().await;
                }
                request
            });
            let (input, guard) = revocable(input.boxed());
            let pending = PendingRequests::default();
            let interruption = self.network.interruption(self.target, pending.clone());
            let peer = self.peer(self.purpose);
            match append(peer, self.network.append_encoder(), input, pending).await {
                Ok(answers) => Ok(interruptible(answers, async move {
                    // The requests end with the answers, before openraft opens the next stream.
                    let _guard = guard;
                    interruption.await
                })),
                Err(error) => {
                    drop(guard);
                    // openraft applies its backoff only while `input` is read, and would try again at once.
                    sleep(RETRIES[RETRIES.len() - 1]).await;
                    Err(error)
                }
            }
        })
    }

    async fn vote(
        &mut self,
        rpc: VoteRequest<TypeConfig>,
        option: RPCOption,
    ) -> Result<VoteResponse<TypeConfig>, RPCError<TypeConfig>> {
        self.ask_vote(raft_codec::vote_request_to_wire(&rpc, false), &option)
            .await
    }

    async fn pre_vote(
        &mut self,
        rpc: VoteRequest<TypeConfig>,
        option: RPCOption,
    ) -> Result<VoteResponse<TypeConfig>, RPCError<TypeConfig>> {
        let request = raft_codec::vote_request_to_wire(&rpc, true);
        // This node notes its own candidacy, so that it refuses the simultaneous pre-vote of a rival with a higher id;
        // see `tie_break.rs`.
        self.network.tie_break.support(&request);
        self.ask_vote(request, &option).await
    }

    async fn full_snapshot(
        &mut self,
        vote: Vote,
        snapshot: openraft::alias::SnapshotOf<TypeConfig, SnapshotFile>,
        cancel: impl Future<Output = ReplicationClosed> + OptionalSend + 'static,
        _option: RPCOption,
    ) -> Result<SnapshotResponse<TypeConfig>, StreamingError<TypeConfig>> {
        let outgoing = Outgoing::open(&snapshot.snapshot);
        let sent = self.send_snapshot(outgoing.map_err(|error| NetworkError::new(&error))?, vote);
        let reply = tokio::select! {
            reply = sent => reply.map_err(|error| rpc_error(&error))?,
            closed = cancel => return Err(StreamingError::Closed(closed)),
        };
        let vote = raft_codec::some_vote(reply.vote).map_err(|error| NetworkError::new(&error))?;
        Ok(SnapshotResponse::new(vote))
    }

    async fn transfer_leader(
        &mut self,
        req: TransferLeaderRequest<TypeConfig>,
        option: RPCOption,
    ) -> Result<TransferLeaderResponse<TypeConfig>, RPCError<TypeConfig>> {
        let request = raft_codec::transfer_to_wire(&req);
        let reply = within(
            self.network.pace.stretch(option.hard_ttl()),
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
        let member = membership
            .as_ref()
            .and_then(|members| members.membership().get_node(&self.target))
            .unwrap_or(&self.member);
        self.network.peer(self.target, member, purpose)
    }

    /// The peer on the connection for heartbeats and votes, where requests do not queue behind entries.
    fn heartbeat_peer(&self) -> Arc<dyn Peer> {
        self.peer(Purpose::Heartbeat)
    }

    fn is_voter(&self) -> bool {
        let Some(metrics) = self.network.metrics.get() else {
            return false;
        };
        let membership = Arc::clone(&metrics.borrow_watched().membership_config);
        membership.voter_ids().any(|voter| voter == self.target)
    }

    async fn heartbeat(&mut self, request: AppendEntriesRequest<TypeConfig>) -> AppendAnswer {
        let encoder = self.network.append_encoder();
        // Taken, so that the stream ends if openraft drops this heartbeat. Its late answer must not count for the next one.
        let open = self.voter_heartbeats.take();
        let peer = self.heartbeat_peer();
        if !self.is_voter() {
            return self
                .learner_heartbeats
                .send(request.prev_log_id, async move {
                    let requests = stream::iter([request]);
                    let pending = PendingRequests::default();
                    next_answer(&mut append(peer, encoder, requests, pending).await?).await
                });
        }
        let mut measurement = Measurement {
            pace: &self.network.pace,
            round_trip: None,
        };
        let sent_at = Instant::now();
        let mut stream = match open.filter(|open| open.generation == peer.generation()) {
            Some(stream) => {
                stream.send(request);
                stream
            }
            None => HeartbeatStream::open(peer, encoder, request).await?,
        };
        let answer = stream.answer().await?;
        measurement.round_trip = Some(sent_at.elapsed());
        self.voter_heartbeats = answer.is_ok().then_some(stream);
        Ok(answer)
    }

    /// Sends the part of the snapshot that the peer lacks.
    async fn send_snapshot(
        &self,
        outgoing: Outgoing,
        vote: Vote,
    ) -> Result<wire::SnapshotReply, PeerError> {
        let peer = self.peer(self.purpose);
        let request = wire::DescribeRequest {
            snapshot: outgoing.checksum(),
            ..wire::DescribeRequest::default()
        };
        let description = within(OPEN_TIMEOUT + APPEND_TIMEOUT, peer.describe(request)).await?;
        let offset = description.snapshot_bytes;
        let bytes = outgoing.bytes();
        tracing::debug!(node = self.target.node, offset, bytes, "sending a snapshot");
        let time_limit = INSTALL_TIMEOUT + transfer_time(bytes);
        within(
            time_limit,
            peer.install_snapshot(outgoing.chunks(vote, offset)),
        )
        .await
    }

    async fn ask_vote(
        &self,
        request: wire::VoteRequest,
        option: &RPCOption,
    ) -> Result<VoteResponse<TypeConfig>, RPCError<TypeConfig>> {
        let reply = within(
            self.network.pace.stretch(option.hard_ttl()),
            self.heartbeat_peer().vote(request),
        )
        .await;
        let reply = reply.map_err(|error| rpc_error(&error))?;
        let reply = raft_codec::vote_reply_from_wire(reply);
        reply.map_err(|error| RPCError::Network(NetworkError::new(&error)))
    }
}

/// An open stream for the heartbeats to a voter. A new one for each heartbeat would cost both nodes several times as much.
struct HeartbeatStream {
    /// See [`Peer::generation`].
    generation: u64,
    requests: mpsc::Sender<AppendEntriesRequest<TypeConfig>>,
    /// The mutex is never locked: openraft requires `Sync` of a connection.
    answers: tokio::sync::Mutex<AppendAnswers<'static>>,
}

impl HeartbeatStream {
    /// The first request leaves with the opening, so that it needs only one round trip.
    async fn open(
        peer: Arc<dyn Peer>,
        encoder: AppendEncoder,
        first: AppendEntriesRequest<TypeConfig>,
    ) -> Result<Self, RPCError<TypeConfig>> {
        let generation = peer.generation();
        let (requests, mut later) = mpsc::channel(1);
        let later = stream::poll_fn(move |context| later.poll_recv(context));
        let all = stream::iter([first]).chain(later);
        let answers = append(peer, encoder, all, PendingRequests::default()).await?;
        Ok(Self {
            generation,
            requests,
            answers: answers.into(),
        })
    }

    fn send(&self, request: AppendEntriesRequest<TypeConfig>) {
        // This fails only if the stream has broken, and then its answers say why.
        let _ = self.requests.try_send(request);
    }

    async fn answer(&mut self) -> AppendAnswer {
        next_answer(self.answers.get_mut()).await
    }
}

async fn next_answer(answers: &mut AppendAnswers<'_>) -> AppendAnswer {
    let ended = || Err(rpc_error(&PeerError::Failed("no answer".to_owned())));
    answers.next().await.unwrap_or_else(ended)
}

/// Reports a heartbeat to the pace, also if openraft drops it for being late.
struct Measurement<'a> {
    pace: &'a Pace,
    round_trip: Option<Duration>,
}

impl Drop for Measurement<'_> {
    fn drop(&mut self) {
        self.pace.observe(self.round_trip);
    }
}

/// Adds the leader's present state to each request of a stream.
struct AppendEncoder {
    pace: Arc<Pace>,
    quorum_contact: Arc<QuorumContact>,
}

impl AppendEncoder {
    fn encode(&self, request: &AppendEntriesRequest<TypeConfig>) -> wire::AppendRequest {
        raft_codec::append_to_wire(request, &self.pace, self.quorum_contact.silence())
    }
}

/// Opens a stream of requests to a peer, and keeps the unanswered ones in `pending`.
async fn append(
    peer: Arc<dyn Peer>,
    encoder: AppendEncoder,
    requests: impl Stream<Item = AppendEntriesRequest<TypeConfig>> + Send + 'static,
    pending: PendingRequests,
) -> Result<AppendAnswers<'static>, RPCError<TypeConfig>> {
    let sent = pending.clone();
    let requests = requests.map(move |request| {
        let request = encoder.encode(&request);
        sent.add(request.encoded_len() as u64);
        request
    });
    let replies = within(OPEN_TIMEOUT, peer.append(requests.boxed())).await;
    let replies = replies.map_err(|error| rpc_error(&error))?;
    Ok(answers(replies, pending))
}

/// The time that the slowest link needs for some bytes.
pub(crate) fn transfer_time(bytes: u64) -> Duration {
    Duration::from_secs(bytes / MIN_BYTES_A_SECOND)
}

/// The unanswered requests of a stream, the oldest first.
#[derive(Clone, Default)]
struct PendingRequests(Arc<Mutex<VecDeque<PendingRequest>>>);

struct PendingRequest {
    /// When the request was sent, or the one before it was answered. Its wait in the queue does not count.
    since: Instant,
    bytes: u64,
}

impl PendingRequests {
    fn add(&self, bytes: u64) {
        let since = Instant::now();
        self.lock().push_back(PendingRequest { since, bytes });
    }

    fn remove_oldest(&self) {
        let mut pending = self.lock();
        pending.pop_front();
        if let Some(next) = pending.front_mut() {
            next.since = Instant::now();
        }
    }

    /// Resolves when the oldest request is overdue. Without pending requests, a stream may wait forever.
    async fn too_long(&self) {
        loop {
            let due = |oldest: &PendingRequest| {
                oldest.since + APPEND_TIMEOUT + transfer_time(oldest.bytes)
            };
            let due = self.lock().front().map(due);
            match due {
                Some(due) => return sleep_until(due).await,
                // A request that is sent during this sleep cannot be overdue before its end.
                None => sleep(APPEND_TIMEOUT).await,
            }
        }
    }

    fn lock(&self) -> MutexGuard<'_, VecDeque<PendingRequest>> {
        lock(&self.0)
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
        pending.remove_oldest();
        // The three results are, from the outside: the transport's, the decoder's, and the follower's own answer.
        match reply.map(raft_codec::append_reply_from_wire) {
            Ok(Ok(Ok(last))) => Some((Ok(Ok(last)), Some((replies, pending)))),
            Ok(Ok(Err(refused))) => Some((Ok(Err::<_, StreamAppendError<_>>(refused)), None)),
            Ok(Err(error)) => Some((Err(RPCError::Network(NetworkError::new(&error))), None)),
            Err(error) => Some((Err(rpc_error(&error)), None)),
        }
    });
    answers.boxed()
}

/// Ends the answers with the error of `interruption`.
fn interruptible(
    answers: AppendAnswers<'static>,
    interruption: impl Future<Output = PeerError> + Send + 'static,
) -> AppendAnswers<'static> {
    stream::unfold(Some((answers, Box::pin(interruption))), |state| async {
        let (mut answers, mut interruption) = state?;
        tokio::select! {
            answer = answers.next() => Some((answer?, Some((answers, interruption)))),
            error = &mut interruption => Some((Err(rpc_error(&error)), None)),
        }
    })
    .boxed()
}

pub(crate) async fn within<T>(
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
