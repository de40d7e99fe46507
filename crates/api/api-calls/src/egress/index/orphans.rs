//! Lists, reads, deletes and expires *orphans*: recordings in a bucket whose node is away or has lost its disk.
//!
//! Other nodes know an orphan from a copy of its *entry*, the description of the recording in the index. The deletion
//! of an orphan is noted, so that its node removes its own entry when it returns.

use std::collections::BTreeSet;
use std::time::Duration;

use tandem_api_base::context::Context;
use tandem_api_base::forward::other_nodes::is_unknown_call;
use tandem_api_base::{ApiError, Code};
use tandem_model::PhoneNumber;
use tandem_peers::ClockCheck;
use tandem_recorder::{FilePart, Filter, ForeignFiles, Recording, RecordingError, RecordingId};
use tandem_wire::internal::FindRecordingsRequest;

use super::found::{Entry, Owner};
use super::{ClusterIndex, Found, SEARCH_TIMEOUT};
use crate::egress::to_wire::recording_failed;

/// The pause between two searches for expired orphans, each of which asks all nodes.
const EXPIRY_INTERVAL: Duration = Duration::from_secs(300);

#[derive(Clone)]
pub(in crate::egress) struct Orphans {
    index: ClusterIndex,
    files: ForeignFiles,
}

/// The part of a page that the nodes have not listed themselves.
#[derive(Default)]
pub(in crate::egress) struct Unlisted {
    pub(in crate::egress) recordings: Vec<Recording>,
    /// The silent members with a recording that no other node serves.
    pub(super) silent_owners: BTreeSet<u64>,
    /// Why entries may be missing from the index.
    pub(super) problems: Vec<String>,
}

impl Unlisted {
    fn of(found: Found, filter: &Filter, is_listed: fn(&Entry) -> bool) -> Self {
        let mut unlisted = Self {
            problems: found.problems,
            ..Self::default()
        };
        for entry in found.entries {
            if !filter.matches(&entry.recording) {
                continue;
            }
            if is_listed(&entry) {
                unlisted.recordings.push(entry.recording);
            } else if entry.owner == Owner::Silent {
                unlisted.silent_owners.insert(entry.node_id);
            }
        }
        unlisted
    }
}

impl Orphans {
    pub(in crate::egress) fn new(index: ClusterIndex) -> Self {
        Self {
            files: index.recorder.foreign_files(),
            index,
        }
    }

    /// The orphans that belong on a page of the list. Only the node that a client has asked adds them.
    pub(in crate::egress) async fn list(&self, context: &Context, filter: Filter) -> Unlisted {
        if context.is_forwarded || filter.only_open {
            return Unlisted::default();
        }
        let found = self.index.page(filter.room.clone(), filter.before).await;
        Unlisted::of(found, &filter, Entry::is_orphan)
    }

    /// The recordings with the voice of a number, of all nodes. A hidden number is not found, or a guess would reveal it.
    pub(in crate::egress) async fn list_of_number(
        &self,
        context: &Context,
        number: &PhoneNumber,
        filter: &Filter,
    ) -> Unlisted {
        let request = FindRecordingsRequest {
            parties: vec![number.as_str().trim_start_matches('+').to_owned()],
            ..FindRecordingsRequest::default()
        };
        let found = self.index.find(&request, SEARCH_TIMEOUT).await;
        let incomplete = found.incomplete_nodes.iter().copied();
        context.missing_nodes.add(incomplete);
        Unlisted::of(found, filter, Entry::is_available)
    }

    /// Finds an orphan after the request for its recording has failed with `error`.
    ///
    /// # Errors
    /// Returns `error` unchanged, unless it means that no node has the recording and the index shows an orphan.
    pub(in crate::egress) async fn find(
        &self,
        context: &Context,
        id: RecordingId,
        error: ApiError,
    ) -> Result<Recording, ApiError> {
        if context.is_forwarded || !is_unknown_call(&error) {
            return Err(error);
        }
        let request = FindRecordingsRequest {
            id: Some(id.into()),
            ..FindRecordingsRequest::default()
        };
        let found = self.index.find(&request, SEARCH_TIMEOUT).await;
        let orphan = found.entries.into_iter().find(Entry::is_orphan);
        orphan
            .map(|entry| entry.recording)
            .filter(|recording| recording.project() == context.project())
            .ok_or(error)
    }

    pub(in crate::egress) async fn read(
        &self,
        orphan: &Recording,
        position: u64,
    ) -> Result<FilePart, ApiError> {
        let part = self.files.read(orphan, position).await;
        part.map_err(recording_failed)
    }

    /// Deletes the file, then the entries, so that no file is forgotten.
    pub(in crate::egress) async fn delete(&self, orphan: &Recording) -> Result<(), ApiError> {
        self.files.delete(orphan).await.map_err(recording_failed)?;
        tracing::debug!(recording = %orphan.id, "the recording of an absent node was deleted");
        let noted = self.index.index.note_deleted_orphan(orphan.id.into()).await;
        noted.map_err(|error| ApiError::new(Code::Unavailable, error.to_string()))?;
        self.index.forget(vec![orphan.id]).await
    }

    /// Deletes orphans this long after their end. Never returns.
    pub(in crate::egress) async fn expire(&self, retention: Option<Duration>, clock: ClockCheck) {
        let Some(retention) = retention else {
            return std::future::pending().await;
        };
        loop {
            tokio::time::sleep(EXPIRY_INTERVAL.min(retention)).await;
            let now = clock.wait_for_confirmation().await;
            let limit = now.saturating_sub(retention).unix_nanos;
            let mut before = Some(RecordingId::first_at(limit));
            while before.is_some() {
                let found = self.index.page(None, before).await;
                before = found.next_page();
                self.delete_expired(found.entries, limit).await;
            }
        }
    }

    /// The recorder reports faults, and the next round tries again. `limit` is in Unix nanoseconds.
    async fn delete_expired(&self, entries: Vec<Entry>, limit: u64) {
        let mut gone = Vec::new();
        for entry in entries {
            let recording = &entry.recording;
            if recording.ended_at.is_some_and(|end| end >= limit) {
                continue;
            }
            let is_gone = if entry.is_orphan() && recording.may_be_in_bucket() {
                self.delete_file(recording).await.is_ok()
            } else {
                matches!(entry.owner, Owner::Deleted | Owner::Lost)
            };
            if is_gone {
                tracing::debug!(recording = %recording.id, owner = ?entry.owner, "the entry of another node has expired");
                gone.push(recording.id);
            }
        }
        if let Err(error) = self.index.forget(gone).await {
            tracing::debug!(code = ?error.code, "expired recordings stay in the index");
        }
    }

    /// Leaves the file in another region's bucket to the nodes there, without reporting a fault.
    async fn delete_file(&self, orphan: &Recording) -> Result<(), RecordingError> {
        if !self.files.has_access(orphan) {
            return Err(RecordingError::Unknown);
        }
        self.files.delete(orphan).await
    }
}
