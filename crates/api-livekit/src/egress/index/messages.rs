//! The messages of `FindRecordings` and `ForgetRecordings`, which only nodes send. Never change the tag or type of a field.

use prost::Message;
use serde::{Deserialize, Serialize};
use tandem_call_log::CallRecord;
use tandem_call_store::RecordingSearch;
use tandem_recorder::Recording;

use crate::egress::PAGE_LENGTH;

/// Selects by `id`, or else by `calls`, or else one page.
#[derive(Clone, PartialEq, Message, Deserialize)]
pub(crate) struct FindRequest {
    #[prost(string, optional, tag = "1")]
    pub(super) id: Option<String>,
    #[prost(message, repeated, tag = "2")]
    pub(super) calls: Vec<RecordedCall>,
    #[prost(string, optional, tag = "3")]
    pub(super) room: Option<String>,
    #[prost(string, optional, tag = "4")]
    pub(super) before: Option<String>,
}

#[derive(Clone, PartialEq, Message, Serialize)]
pub(crate) struct FindReply {
    #[prost(uint64, tag = "1")]
    pub(super) node_id: u64,
    #[prost(uint64, tag = "2")]
    pub(super) origin: u64,
    /// The node's own entries and its copies.
    #[prost(message, repeated, tag = "3")]
    pub(super) rows: Vec<Row>,
    /// Why rows may be missing.
    #[prost(string, repeated, tag = "4")]
    pub(super) problems: Vec<String>,
}

#[derive(Clone, PartialEq, Message, Serialize)]
pub(crate) struct Row {
    #[prost(uint64, tag = "1")]
    pub(super) node_id: u64,
    #[prost(uint64, tag = "2")]
    pub(super) origin: u64,
    #[prost(string, tag = "3")]
    pub(super) json: String,
}

/// The request and the reply of `ForgetRecordings`.
#[derive(Clone, PartialEq, Message, Serialize, Deserialize)]
pub(crate) struct Ids {
    #[prost(string, repeated, tag = "1")]
    pub(super) ids: Vec<String>,
}

/// The facts of a call that decide which recordings have it.
#[derive(Clone, PartialEq, Message, Serialize, Deserialize)]
pub struct RecordedCall {
    #[prost(string, tag = "1")]
    id: String,
    #[prost(string, tag = "2")]
    room: String,
    #[prost(string, tag = "3")]
    identity: String,
    /// In Unix nanoseconds, like the end.
    #[prost(uint64, tag = "4")]
    started_at: u64,
    #[prost(uint64, optional, tag = "5")]
    ended_at: Option<u64>,
}

impl RecordedCall {
    /// `None` for a call without a room, which no recording can have.
    #[must_use]
    pub fn of(record: &CallRecord) -> Option<Self> {
        Some(Self {
            id: record.id.to_string(),
            room: record.room.as_ref()?.to_string(),
            identity: record.identity.as_deref().unwrap_or_default().to_owned(),
            started_at: record.times.started.unix_nanos,
            ended_at: record.times.ended.map(|ended| ended.unix_nanos),
        })
    }

    /// Whether the recording is of this call, or of its participant or its whole room during the call.
    pub(super) fn is_in(&self, recording: &Recording) -> bool {
        let labels = &recording.labels;
        if !labels.call.is_empty() {
            return labels.call == self.id;
        }
        recording.room == self.room
            && (labels.identity.is_empty() || labels.identity == self.identity)
            && self.ended_at.is_none_or(|end| recording.started_at <= end)
            && recording.ended_at.is_none_or(|end| self.started_at <= end)
    }
}

impl FindRequest {
    pub(super) fn to_search(&self) -> RecordingSearch {
        if let Some(id) = &self.id {
            return RecordingSearch::Id(id.clone());
        }
        if self.calls.is_empty() {
            return RecordingSearch::Page {
                room: self.room.clone(),
                before: self.before.clone(),
                limit: PAGE_LENGTH,
            };
        }
        let mut rooms: Vec<_> = self.calls.iter().map(|call| call.room.clone()).collect();
        rooms.sort();
        rooms.dedup();
        RecordingSearch::Of {
            calls: self.calls.iter().map(|call| call.id.clone()).collect(),
            rooms,
        }
    }

    /// The database selects the recordings of a room without regard to time and participant.
    pub(super) fn selects(&self, json: &str) -> bool {
        let has_call = |recording: Recording| self.calls.iter().any(|call| call.is_in(&recording));
        self.calls.is_empty() || serde_json::from_str(json).is_ok_and(has_call)
    }
}
