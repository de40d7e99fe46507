//! The index of the recordings of all nodes, in the store of call records.
//!
//! A node serves its own recordings from the recorder's index. An *orphan* is a recording in a bucket whose node is away or
//! has lost its disk. The node that a client asks serves it, from a copy of its entry at any node or in PostgreSQL.
//!
//! An *entry* describes one recording. A search asks this node's databases and all other nodes at once, and merges the
//! replies to one entry for each recording. `origin` is the random id of this node's database, which tells its own
//! entries from copies.

mod backup;
mod calls;
mod deletions;
mod found;
mod orphans;
mod selection;
mod stored;

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;

use tandem_api_base::context::Context;
use tandem_api_base::forward::Forwarder;
use tandem_api_base::request::{ADMIN_SERVICE, Reply, Request};
use tandem_api_base::{ApiError, Code, Handles, Outcome};
use tandem_call_store::{CallStore, RecordingIndex};
use tandem_control_plane::ControlPlane;
use tandem_model::Timestamp;
use tandem_recorder::{Recorder, Recording, RecordingId};
use tandem_replicas::{Content, ReplicaTracker};
use tandem_wire::internal::{
    FindRecordingsReply, FindRecordingsRequest, RecordingIds, RecordingRow,
};
use tokio::time::timeout;

pub use self::calls::{CallRecordings, ErasedRecordings};
pub(super) use self::deletions::MissedDeletions;
use self::found::{Entry, merge};
pub(super) use self::orphans::Orphans;
use self::orphans::Unlisted;
pub use self::selection::recorded_call;
use self::selection::{selects, to_search};
pub(super) use self::stored::StoredIndex;
use super::PAGE_LENGTH;

/// The longest wait for this node's databases, and for other nodes, unless a request needs a shorter one.
const SEARCH_TIMEOUT: Duration = Duration::from_secs(8);

/// Searches the index at all nodes.
#[derive(Clone)]
pub struct ClusterIndex {
    plane: ControlPlane,
    forwarder: Forwarder,
    recorder: Recorder,
    index: RecordingIndex,
    replica_tracker: Arc<ReplicaTracker>,
    origin: u64,
}

/// The result of a search.
struct Found {
    /// The latest first.
    entries: Vec<Entry>,
    /// The faults of the nodes that have answered.
    problems: Vec<String>,
    /// The number of nodes that have not answered.
    missing_nodes: u32,
    /// The nodes that have not answered, or have reported a problem.
    incomplete_nodes: Vec<u64>,
}

impl Found {
    /// The recordings that some node serves, the oldest first.
    fn available_ids(&self) -> Vec<String> {
        self.entries
            .iter()
            .rev()
            .filter(|entry| entry.is_available())
            .map(|entry| entry.recording.id.into())
            .collect()
    }

    /// Where the next page begins; `None` after the last.
    fn next_page(&self) -> Option<RecordingId> {
        let last = self.entries.get(PAGE_LENGTH - 1)?;
        Some(last.recording.id)
    }
}

impl ClusterIndex {
    pub(super) fn new(handles: &Handles, recorder: Recorder, store: CallStore) -> Self {
        Self {
            plane: handles.plane.clone(),
            forwarder: handles.forwarder.clone(),
            recorder,
            replica_tracker: Arc::clone(&handles.replica_tracker),
            origin: store.origin(),
            index: RecordingIndex::new(store),
        }
    }

    /// The entries in this node's databases. Only other nodes ask for them.
    pub async fn find_recordings(
        &self,
        _: &Context,
        request: FindRecordingsRequest,
    ) -> Outcome<FindRecordingsReply> {
        Ok(self.find_here(&request).await.into())
    }

    /// Removes entries from this node's databases. Only other nodes ask for it.
    pub async fn forget_recordings(
        &self,
        _: &Context,
        request: RecordingIds,
    ) -> Outcome<RecordingIds> {
        self.forget_here(&request).await?;
        Ok(request.into())
    }

    /// The ids of the orphans that this node knows to be deleted. Only other nodes ask for them.
    pub async fn find_deleted_orphans(
        &self,
        _: &Context,
        _: RecordingIds,
    ) -> Outcome<RecordingIds> {
        let ids = self.index.deleted_orphans().await;
        Ok(RecordingIds { ids }.into())
    }

    /// Leaves a tombstone for the nodes that have a copy of a deleted recording, and are away.
    pub(super) async fn note_deletion(&self, recording: &Recording) {
        if self.plane.cluster().is_none() || !recording.is_finished_on_disk() {
            return;
        }
        // A deletion must work on a full disk too. The recorder also passes it on to the other copy.
        if let Err(error) = self.index.note_deleted_orphan(recording.id.into()).await {
            tracing::debug!(recording = %recording.id, %error, "the deletion of a recording cannot be noted");
        }
    }

    /// Why a page that reaches back to `since` lacks recordings, in sentences for the operator.
    pub(super) async fn gaps(
        &self,
        absent: &BTreeSet<u64>,
        unlisted: Unlisted,
        since: Timestamp,
    ) -> BTreeSet<String> {
        let tracker = &self.replica_tracker;
        let (losses, mut gaps) = tokio::join!(
            tracker.fetch_losses(Content::Recordings, since),
            tracker.gaps(Content::Recordings, absent)
        );
        // The ledger of recordings knows only finished files on disks. The index has all others, and is copied as records are.
        if gaps.is_empty() && !absent.is_empty() {
            gaps = tracker.gaps(Content::CallRecords, absent).await;
            gaps.extend(unlisted.problems);
            gaps.extend(unlisted.silent_owners.intersection(absent).map(|node| {
                format!("node {node} has not answered, and has the only copy of some recordings: start it")
            }));
        }
        gaps.into_iter().chain(losses.unwrap_or_default()).collect()
    }

    async fn page(&self, room: Option<String>, before: Option<RecordingId>) -> Found {
        let request = FindRecordingsRequest {
            room,
            before: before.map(String::from),
            ..FindRecordingsRequest::default()
        };
        let mut found = self.find(&request, SEARCH_TIMEOUT).await;
        // Each node returns at most one page. Beyond that length, copies could appear without their owner's entry, and
        // would seem to be deleted.
        found.entries.truncate(PAGE_LENGTH);
        found
    }

    async fn find(&self, request: &FindRecordingsRequest, limit: Duration) -> Found {
        // Not the client's context: a forwarded request must reach all nodes too.
        let asked = Request::protobuf(&Context::default(), request);
        let method = (ADMIN_SERVICE, "FindRecordings");
        let (here, others) = tokio::join!(
            timeout(limit, self.find_here(request)),
            timeout(limit, self.forwarder.ask_other_nodes(method, &asked))
        );
        let too_slow = |_| self.reply(Vec::new(), vec![self.problem("the database is too slow")]);
        let mut replies = vec![here.unwrap_or_else(too_slow)];
        let others = others.unwrap_or_default().into_iter();
        replies.extend(others.flat_map(Reply::read::<FindRecordingsReply>));
        let members = self.plane.status().members;
        let mut entries = merge(&replies, |node| members.contains_key(&node));
        // An erasure deletes what is found, so the answers of other nodes are checked here too.
        entries.retain(|entry| selects(request, &entry.recording));
        let is_complete = |node: u64| {
            replies
                .iter()
                .any(|reply| reply.node_id == node && reply.problems.is_empty())
        };
        Found {
            entries,
            incomplete_nodes: members
                .into_keys()
                .filter(|node| !is_complete(*node))
                .collect(),
            problems: replies
                .into_iter()
                .flat_map(|reply| reply.problems)
                .collect(),
            missing_nodes: asked.context.missing_nodes.count(),
        }
    }

    async fn find_here(&self, request: &FindRecordingsRequest) -> FindRecordingsReply {
        let published = self.recorder.publish().await;
        let (found, mut problems) = self.index.search(to_search(request)).await;
        problems.extend(published.err().map(|error| self.problem(error)));
        let is_selected = |json: &str| {
            request.calls.is_empty()
                || serde_json::from_str(json).is_ok_and(|one| selects(request, &one))
        };
        let selected = found.into_iter().filter(|one| is_selected(&one.json));
        let rows = selected.map(|one| RecordingRow {
            node_id: one.node_id,
            origin: one.origin,
            json: one.json,
        });
        let rows = self.claim_copies(rows.collect()).await;
        self.reply(rows, problems)
    }

    /// Both nodes of a copied recording write its one row, so its origin does not say whether this node has the file.
    /// Returns the rows of the files that it has as its own, and leaves out its own rows of expired copies.
    async fn claim_copies(&self, rows: Vec<RecordingRow>) -> Vec<RecordingRow> {
        let doubtful_id = |row: &RecordingRow| {
            let recording: Recording = serde_json::from_str(&row.json).ok()?;
            let is_doubtful = row.origin != self.origin || recording.is_copy();
            (is_doubtful && recording.is_finished_on_disk()).then_some(recording.id)
        };
        let ids: Vec<_> = rows.iter().map(doubtful_id).collect();
        let doubtful = ids.iter().flatten().copied().collect();
        let present = self.recorder.copies().present(doubtful).await;
        rows.into_iter()
            .zip(ids)
            .filter_map(|(row, id)| match id {
                Some(id) if present.contains(&id) => Some(RecordingRow {
                    origin: self.origin,
                    ..row
                }),
                Some(_) if row.origin == self.origin => None,
                Some(_) | None => Some(row),
            })
            .collect()
    }

    fn reply(&self, rows: Vec<RecordingRow>, problems: Vec<String>) -> FindRecordingsReply {
        FindRecordingsReply {
            node_id: self.plane.node_id(),
            origin: self.origin,
            rows,
            problems,
        }
    }

    fn problem(&self, cause: impl std::fmt::Display) -> String {
        let node = self.plane.node_id();
        format!("node {node} cannot search all recordings: {cause}")
    }

    /// Removes entries at all nodes that answer. The outbox alone would reach only the present holders of this node's copies.
    pub(super) async fn forget(&self, ids: Vec<RecordingId>) -> Result<(), ApiError> {
        if ids.is_empty() {
            return Ok(());
        }
        let ids = ids.into_iter().map(String::from).collect();
        let request = RecordingIds { ids };
        let asked = Request::protobuf(&Context::default(), &request);
        let method = (ADMIN_SERVICE, "ForgetRecordings");
        let others = self.forwarder.ask_other_nodes(method, &asked);
        tokio::join!(self.forget_here(&request), others).0
    }

    async fn forget_here(&self, request: &RecordingIds) -> Result<(), ApiError> {
        let updated = self.index.update(Vec::new(), request.ids.clone()).await;
        updated.map_err(|error| ApiError::new(Code::Unavailable, error.to_string()))
    }
}
