//! Handles the calls of other nodes.

use std::sync::{Arc, Mutex, PoisonError, Weak};
use std::time::Duration;

use futures::future::BoxFuture;
use futures::stream::BoxStream;
use futures::{StreamExt, stream};
use openraft::Snapshot;
use tandem_model::Revision;
use tokio::time::Instant;

use crate::codec::raft;
use crate::decider::Raft;
use crate::peers::{Hello, Peer, PeerError, Replies, Reply, SCHEMA, wire};
use crate::schema::MemberLevels;
use crate::snapshot::SnapshotDir;
use crate::state_machine::blocking;
use crate::store::entry::vote_to_wire;
use crate::store::{Cursor, DiskSpace, Journal};
use crate::transfer::Incoming;
use crate::types::NodeId;

/// Bytes of envelopes in one message of the journal; the last envelope may exceed the limit.
const JOURNAL_CHUNK_BYTES: usize = 1 << 20;

/// Maximum number of envelopes in one message of the journal.
const JOURNAL_CHUNK_ENVELOPES: usize = 4_096;

/// The parts of a node that its peers may use.
pub(crate) struct NodeContext {
    pub(crate) raft: Raft,
    pub(crate) journal: Arc<Journal>,
    pub(crate) snapshots: SnapshotDir,
    pub(crate) space: Arc<DiskSpace>,
    pub(crate) levels: Arc<MemberLevels>,
    pub(crate) cluster: Arc<str>,
    pub(crate) node: NodeId,
    /// When this node last received a message of the leader.
    pub(crate) leader_contact: Arc<LeaderContact>,
}

/// When this node last received a message of the leader; `None` before the first one.
#[derive(Default)]
pub(crate) struct LeaderContact(Mutex<Option<Instant>>);

impl LeaderContact {
    fn note(&self) {
        *self.0.lock().unwrap_or_else(PoisonError::into_inner) = Some(Instant::now());
    }

    /// Time since the last message of the leader.
    pub(crate) fn elapsed(&self) -> Option<Duration> {
        let last = *self.0.lock().unwrap_or_else(PoisonError::into_inner);
        last.map(|last| last.elapsed())
    }
}

/// Accepts the calls of other nodes, without keeping the log open. After the shutdown, calls are refused.
#[derive(Clone)]
pub struct Service(Weak<NodeContext>);

impl Service {
    pub(crate) fn new(context: &Arc<NodeContext>) -> Self {
        Self(Arc::downgrade(context))
    }

    /// Checks a caller. Its messages are only read if this succeeds.
    ///
    /// # Errors
    /// [`PeerError::Refused`] if the caller belongs to another cluster, calls another node, claims to be this node, or
    /// uses a newer schema. [`PeerError::Unreachable`] when the node has shut down.
    pub fn admit(&self, caller: &Hello) -> Result<Arc<dyn Peer>, PeerError> {
        let gone = || PeerError::Unreachable("the node has shut down".to_owned());
        let context = self.0.upgrade().ok_or_else(gone)?;
        let refused = |text: String| {
            tracing::warn!(from = caller.from, reason = %text, "a call from another node was rejected");
            Err(PeerError::Refused(text))
        };
        if caller.cluster != context.cluster {
            return refused(format!(
                "this node belongs to cluster {:?}, and the caller to {:?}",
                context.cluster, caller.cluster
            ));
        }
        if caller.to != context.node || caller.from == context.node {
            return refused(format!(
                "this is node {}, but node {} is calling node {}",
                context.node, caller.from, caller.to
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
        }))
    }
}

/// A caller that has passed the check.
struct Admitted {
    context: Weak<NodeContext>,
}

impl Admitted {
    /// Runs a call, unless the node has shut down.
    fn serve<T, F>(&self, call: impl FnOnce(Arc<NodeContext>) -> F + Send + 'static) -> Reply<T>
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
            let pre_vote = request.pre_vote;
            let request = raft::vote_request_from_wire(request).map_err(failed)?;
            let reply = match pre_vote {
                true => context.raft.pre_vote(request).await,
                false => context.raft.vote(request).await,
            };
            Ok(raft::vote_reply_to_wire(&reply.map_err(failed)?))
        })
    }

    fn transfer_leader(
        &self,
        request: wire::TransferLeaderRequest,
    ) -> Reply<wire::TransferLeaderReply> {
        self.serve(move |context| async move {
            let request = raft::transfer_from_wire(request).map_err(failed)?;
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
}

fn append(
    context: &NodeContext,
    requests: BoxStream<'static, wire::AppendRequest>,
) -> Replies<wire::AppendReply> {
    // An unreadable request ends the stream. The error is sent after the answers to the requests before it.
    let unread = Arc::new(Mutex::new(None));
    let noted = Arc::clone(&unread);
    let requests = requests.map(raft::append_from_wire);
    let requests = requests.scan(noted, |noted, request| {
        let request = request.map_err(|error| {
            tracing::error!(%error, "the leader sent a malformed message");
            *noted.lock().unwrap_or_else(PoisonError::into_inner) = Some(failed(error));
        });
        std::future::ready(request.ok())
    });
    let leader_contact = Arc::clone(&context.leader_contact);
    let answers = context.raft.stream_append(Box::pin(requests));
    let answers = answers.map(move |answer| {
        let answer = answer.map_err(failed)?;
        if answer.is_ok() {
            leader_contact.note();
        }
        Ok(raft::append_reply_to_wire(&answer))
    });
    let end = stream::once(async move {
        let unread = unread.lock().unwrap_or_else(PoisonError::into_inner).take();
        unread.map(Err)
    });
    answers.chain(end.filter_map(std::future::ready)).boxed()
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
                let path = context.snapshots.incoming();
                let begun = Incoming::begin(path, chunk.offer).await;
                incoming.insert(begun.map_err(failed)?)
            }
        };
        let added = incoming.add(chunk.data, chunk.checksum).await;
        added.map_err(failed)?;
    }
    let mut incoming = incoming.ok_or_else(|| PeerError::Failed("an empty snapshot".to_owned()))?;
    let (vote, file) = incoming.finish().await.map_err(failed)?;
    let snapshot = Snapshot {
        meta: file.meta().map_err(failed)?,
        snapshot: file,
    };
    let installed = context.raft.install_full_snapshot(vote, snapshot).await;
    Ok(wire::SnapshotReply {
        vote: Some(vote_to_wire(&installed.map_err(failed)?.vote)),
    })
}

/// Streams the journal from the first requested revision, up to the last one or the first gap.
fn journal(journal: Arc<Journal>, request: wire::JournalRequest) -> Replies<wire::JournalChunk> {
    let state = Some((journal, Cursor::at(Revision(request.first)), request.first));
    let chunks = stream::unfold(state, move |state| async move {
        let (journal, mut cursor, first) = state?;
        let left = request.last.checked_add(1)?.checked_sub(first)?;
        let left = usize::try_from(left).unwrap_or(usize::MAX);
        let limit = left.min(JOURNAL_CHUNK_ENVELOPES);
        let reader = Arc::clone(&journal);
        let read = move || {
            let envelopes = cursor.read(&reader, limit, JOURNAL_CHUNK_BYTES)?;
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

fn failed(error: impl std::fmt::Display) -> PeerError {
    PeerError::Failed(error.to_string())
}
