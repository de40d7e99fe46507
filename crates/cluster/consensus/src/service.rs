//! Serves the Raft requests of other nodes: entries, votes, snapshots and parts of the journal.
//!
//! `Service::admit` checks the sender, and returns the object that serves its requests. Each request names a *disk id*,
//! the random id of the data directory that the sender expects this node to have. An emptied or damaged directory gets
//! a new id, because it has forgotten the votes and entries that Raft relies on.
//!
//! The service and its append streams hold the node's state by `Weak`. A shutdown waits until the last strong reference
//! is gone and the log's files are closed, and an idle connection must not delay that.

use std::sync::{Arc, Mutex, Weak};
use std::time::Duration;

use futures::future::BoxFuture;
use futures::stream::BoxStream;
use futures::{StreamExt, stream};
use openraft::Snapshot;
use openraft::async_runtime::watch::WatchReceiver;
use openraft::raft::AppendEntriesRequest;
use tandem_model::Revision;
use tandem_tasks::lock;

use crate::compaction::serve_base;
use crate::context::NodeContext;
use crate::describe::{describe_self, schedule_repair};
use crate::peers::{Hello, Peer, PeerError, Replies, Reply, SCHEMA, failed, wire};
use crate::raft_codec;
use crate::repair::Repair;
use crate::store::entry::vote_to_wire;
use crate::store::{Cursor, Journal, blocking};
use crate::transfer::Incoming;
use crate::types::{DiskId, LogId, TypeConfig, Vote, term_of};

/// Bytes of envelopes in one message of the journal; the last envelope may exceed the limit.
const JOURNAL_CHUNK_BYTES: usize = 128 << 10;

/// Maximum number of envelopes in one message of the journal.
const JOURNAL_CHUNK_ENVELOPES: usize = 4_096;

/// Accepts the requests of other nodes. It does not delay the log's shutdown, and refuses requests after it.
#[derive(Clone)]
pub struct Service(Weak<NodeContext>);

impl Service {
    pub(crate) fn new(context: &Arc<NodeContext>) -> Self {
        Self(Arc::downgrade(context))
    }

    /// Checks the node that sends a request. Its messages are only read if this succeeds.
    ///
    /// # Errors
    /// [`PeerError::Refused`] if the sender belongs to another cluster, addresses another node, claims to be this node,
    /// or uses a newer schema. [`PeerError::Unreachable`] when the node has shut down.
    pub fn admit(&self, caller: &Hello) -> Result<Arc<dyn Peer>, PeerError> {
        let gone = || PeerError::Unreachable("the node has shut down".to_owned());
        let context = self.0.upgrade().ok_or_else(gone)?;
        let refused = |text: String| {
            // Only at debug level, because the sender repeats its requests, and reports the refusal itself.
            tracing::debug!(from = caller.from, reason = %text, "a call from another node was rejected");
            Err(PeerError::Refused(text))
        };
        if caller.cluster != context.cluster {
            return refused(format!(
                "this node belongs to cluster {:?}, and the caller to {:?}",
                context.cluster, caller.cluster
            ));
        }
        if caller.to != context.id.node || caller.from == context.id.node {
            return refused(format!(
                "this is node {}, but node {} is calling node {}",
                context.id.node, caller.from, caller.to
            ));
        }
        if caller.schema > SCHEMA {
            return refused(format!(
                "the caller writes schema version {}, and this node reads versions up to {SCHEMA}: upgrade this node first",
                caller.schema
            ));
        }
        Ok(Arc::new(Admitted {
            context: self.0.clone(),
            disk: caller.disk,
        }))
    }
}

/// Serves the requests of a sender that has passed `Service::admit`.
struct Admitted {
    context: Weak<NodeContext>,
    /// The disk id that the sender expects this node to have.
    disk: DiskId,
}

impl Admitted {
    /// Runs a request that concerns the log, unless it names another disk id. This directory does not know which votes
    /// the other one has granted and which entries it has confirmed, so it must not answer in its name.
    fn serve<T, F>(&self, call: impl FnOnce(Arc<NodeContext>) -> F + Send + 'static) -> Reply<T>
    where
        F: Future<Output = Result<T, PeerError>> + Send + 'static,
    {
        let expected = self.disk;
        self.serve_any_disk(move |context| async move {
            let disk = context.id.disk;
            if disk != expected {
                let text =
                    format!("this node has disk {disk}, and the call is for disk {expected}");
                return Err(PeerError::Refused(text));
            }
            call(context).await
        })
    }

    /// Runs a request whichever disk id it names, unless the node has shut down.
    fn serve_any_disk<T, F>(
        &self,
        call: impl FnOnce(Arc<NodeContext>) -> F + Send + 'static,
    ) -> Reply<T>
    where
        F: Future<Output = Result<T, PeerError>> + Send + 'static,
    {
        let context = self.context.upgrade();
        let call = async move {
            let gone = || PeerError::Unreachable("the node has shut down".to_owned());
            call(context.ok_or_else(gone)?).await
        };
        Box::pin(call) as BoxFuture<'static, _>
    }
}

impl Peer for Admitted {
    fn append(
        &self,
        requests: BoxStream<'static, wire::AppendRequest>,
    ) -> Reply<Replies<wire::AppendReply>> {
        self.serve(move |context| async move { Ok(append(&context, requests)) })
    }

    fn vote(&self, request: wire::VoteRequest) -> Reply<wire::VoteReply> {
        self.serve(move |context| async move {
            if request.pre_vote {
                return pre_vote(&context, request).await;
            }
            let request = raft_codec::vote_request_from_wire(request).map_err(failed)?;
            let reply = context.raft.vote(request).await.map_err(failed)?;
            Ok(raft_codec::vote_reply_to_wire(&reply))
        })
    }

    fn transfer_leader(
        &self,
        request: wire::TransferLeaderRequest,
    ) -> Reply<wire::TransferLeaderReply> {
        self.serve(move |context| async move {
            let request = raft_codec::transfer_from_wire(request).map_err(failed)?;
            let taken = context.raft.handle_transfer_leader(request).await;
            let refused = taken.map_err(failed)?.err();
            Ok(wire::TransferLeaderReply {
                refused: refused.map_or_else(String::new, |refused| refused.to_string()),
            })
        })
    }

    fn install_snapshot(
        &self,
        chunks: BoxStream<'static, wire::SnapshotChunk>,
    ) -> Reply<wire::SnapshotReply> {
        self.serve(move |context| async move { install_snapshot(&context, chunks).await })
    }

    fn fetch_journal(&self, request: wire::JournalRequest) -> Reply<Replies<wire::JournalChunk>> {
        self.serve(move |context| async move { Ok(journal(Arc::clone(&context.journal), request)) })
    }

    fn fetch_base(&self, request: wire::BaseRequest) -> Reply<Replies<wire::BaseChunk>> {
        self.serve(move |context| serve_base(Arc::clone(&context.journal), request))
    }

    fn describe(&self, request: wire::DescribeRequest) -> Reply<wire::Description> {
        self.serve_any_disk(move |context| async move { Ok(describe_self(&context, request)) })
    }

    fn repair(&self, request: wire::RepairRequest) -> Reply<wire::RepairReply> {
        self.serve_any_disk(move |context| async move {
            schedule_repair(&context, Repair::from_wire(request).map_err(failed)?).await?;
            Ok(wire::RepairReply {})
        })
    }
}

async fn pre_vote(
    context: &NodeContext,
    request: wire::VoteRequest,
) -> Result<wire::VoteReply, PeerError> {
    let parsed = raft_codec::vote_request_from_wire(request).map_err(failed)?;
    let mut reply = context.raft.pre_vote(parsed).await.map_err(failed)?;
    let tie_break = context.network.tie_break();
    let round_trip = context.pace.stretch(context.timing.heartbeat);
    // Two candidates that both pass the pre-vote would split the election; see `tie_break.rs`.
    reply.vote_granted &= !tie_break.loses(&request, round_trip);
    if reply.vote_granted {
        tie_break.support(&request);
    }
    Ok(raft_codec::vote_reply_to_wire(&reply))
}

fn append(
    context: &Arc<NodeContext>,
    requests: BoxStream<'static, wire::AppendRequest>,
) -> Replies<wire::AppendReply> {
    // A request that is not accepted ends the stream. The error is sent after the answers to the requests before it.
    let refusal = Arc::new(Mutex::new(None));
    let noted = Arc::clone(&refusal);
    // Weak, so that an idle stream does not delay the log's shutdown.
    let node = Arc::downgrade(context);
    let requests = requests.scan(node.clone(), move |node, request| {
        let accepted = node.upgrade().map(|context| accept(&context, request));
        let accepted = accepted.transpose().unwrap_or_else(|error| {
            *lock(&noted) = Some(error);
            None
        });
        std::future::ready(accepted)
    });
    let answers = context.raft.stream_append(Box::pin(requests));
    let answers = answers.map(move |answer| {
        let answer = answer.map_err(failed)?;
        if let (Ok(matching), Some(context)) = (&answer, node.upgrade())
            && *matching >= progress(&context).1
        {
            // The entries that match the leader's log reach this node's last applied entry (`progress(..).1`). So a
            // conflict that `check_leader` has noted is over.
            context.own.set_conflict(false);
        }
        Ok(raft_codec::append_reply_to_wire(&answer))
    });
    let end = stream::once(async move {
        let refusal = lock(&refusal).take();
        refusal.map(Err)
    });
    answers.chain(end.filter_map(std::future::ready)).boxed()
}

/// Decodes an append request and checks its leader. Also stores the leader's choice of timeouts (`Pace`: fast for one
/// data centre, slow between regions) and its commit index.
fn accept(
    context: &NodeContext,
    request: wire::AppendRequest,
) -> Result<AppendEntriesRequest<TypeConfig>, PeerError> {
    let is_slow = request.slow;
    let quorum_silence = Duration::from_millis(request.quorum_silence_ms.into());
    let request = raft_codec::append_from_wire(request).map_err(|error| {
        tracing::error!(%error, "the leader sent a malformed message");
        failed(error)
    })?;
    let ids = request
        .entries
        .iter()
        .map(|entry| entry.log_id)
        .chain(request.prev_log_id)
        .chain(request.leader_commit);
    check_leader(context, request.vote, ids)?;
    let (term, applied) = progress(context);
    // A deposed leader must not choose this node's timeouts, or make this node look up to date.
    if request.vote.leader_id.term >= term {
        context.pace.follow(is_slow);
        context.network.quorum_contact().note(quorum_silence);
        let index = |id: LogId| id.index;
        context
            .freshness
            .note(request.leader_commit.map(index), applied.map(index));
    }
    Ok(request)
}

/// This node's term, and the last entry that it has applied.
fn progress(context: &NodeContext) -> (u64, Option<LogId>) {
    let metrics = context.raft.metrics();
    let metrics = metrics.borrow_watched();
    (metrics.current_term, metrics.last_applied)
}

/// Refuses a leader whose log lacks an entry that this node has applied, and sets the conflict flag that the node
/// reports to the leader. `ids` are the ids from the leader's log that its message contains.
///
/// Such a leader can only be elected if voters were restored from older copies of their directories. Without this
/// check, openraft would overwrite the applied entry, or stop.
fn check_leader(
    context: &NodeContext,
    vote: Vote,
    mut ids: impl Iterator<Item = LogId>,
) -> Result<(), PeerError> {
    let (term, applied) = progress(context);
    // A deposed leader may well lack entries, and Raft refuses it itself.
    let is_deposed = vote.leader_id.term < term;
    if is_deposed || !applied.is_some_and(|applied| ids.any(|id| are_of_two_logs(applied, id))) {
        return Ok(());
    }
    if context.own.set_conflict(true) {
        tracing::error!(
            "the leader lacks changes that this node has applied: this node keeps them, and stops following"
        );
    }
    let text = "this node has applied entries that the leader lacks";
    Err(PeerError::Refused(text.to_owned()))
}

/// Whether two entries cannot belong to the same log. Within one log, an entry of a later term has a higher index, so
/// the two contradict each other if the one of the later term has the same index or a lower one.
fn are_of_two_logs(one: LogId, other: LogId) -> bool {
    let earlier = one.min(other);
    let later = one.max(other);
    term_of(earlier) < term_of(later) && earlier.index >= later.index
}

async fn install_snapshot(
    context: &NodeContext,
    mut chunks: BoxStream<'static, wire::SnapshotChunk>,
) -> Result<wire::SnapshotReply, PeerError> {
    let mut incoming = None;
    while let Some(chunk) = chunks.next().await {
        let incoming = match &mut incoming {
            Some(incoming) => incoming,
            None => {
                let begun = Incoming::begin(&context.snapshots, chunk.offer).await;
                incoming.insert(begun.map_err(failed)?)
            }
        };
        let added = incoming.add(chunk.data, chunk.checksum).await;
        added.map_err(failed)?;
    }
    let incoming = incoming.ok_or_else(|| PeerError::Failed("an empty snapshot".to_owned()))?;
    let received = incoming.finish(&context.snapshots).await.map_err(failed)?;
    let snapshot = Snapshot {
        meta: received.file().meta().map_err(failed)?,
        snapshot: received.file(),
    };
    check_leader(
        context,
        received.vote(),
        snapshot.meta.last_log_id.into_iter(),
    )?;
    // The connection may break meanwhile, and the file must stay until Raft has taken it.
    let raft = context.raft.clone();
    let installed =
        tokio::spawn(async move { raft.install_full_snapshot(received.vote(), snapshot).await });
    let installed = installed.await.map_err(failed)?;
    Ok(wire::SnapshotReply {
        vote: Some(vote_to_wire(&installed.map_err(failed)?.vote)),
    })
}

/// Streams the journal from the first requested revision, up to the last one or the first gap. The stream ends at a
/// revision that the base has replaced.
fn journal(journal: Arc<Journal>, request: wire::JournalRequest) -> Replies<wire::JournalChunk> {
    let state = Some((journal, Cursor::at(Revision(request.first)), request.first));
    let chunks = stream::unfold(state, move |state| async move {
        let (journal, mut cursor, first) = state?;
        let left = request.last.checked_add(1)?.checked_sub(first)?;
        let left = usize::try_from(left).unwrap_or(usize::MAX);
        let limit = left.min(JOURNAL_CHUNK_ENVELOPES);
        let reader = Arc::clone(&journal);
        let read = move || {
            let envelopes = cursor.read_after_base(&reader, limit, JOURNAL_CHUNK_BYTES)?;
            Ok((cursor, envelopes))
        };
        match blocking(read).await {
            Ok((_, envelopes)) if envelopes.is_empty() => None,
            Ok((cursor, envelopes)) => {
                let next = first + envelopes.len() as u64;
                let envelopes: Vec<_> = envelopes.into_iter().map(|(_, bytes)| bytes).collect();
                let chunk = wire::JournalChunk {
                    first,
                    checksum: checksum(&envelopes),
                    envelopes,
                };
                Some((Ok(chunk), Some((journal, cursor, next))))
            }
            Err(error) => Some((Err(failed(error)), None)),
        }
    });
    chunks.boxed()
}

/// The checksum of a chunk of the journal.
pub(crate) fn checksum(envelopes: &[bytes::Bytes]) -> u32 {
    let mut hasher = crc32fast::Hasher::new();
    for envelope in envelopes {
        hasher.update(envelope);
    }
    hasher.finalize()
}
