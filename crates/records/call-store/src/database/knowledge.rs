//! Ranks the records that several nodes may write of one call.

use bytes::Bytes;
use tandem_call_log::CallRecord;
use tandem_model::{ReasonCode, Timestamp};

/// How much the node that wrote a record knew of the call, from least to most.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Knowledge {
    /// A record without phone numbers. The call's gateway was lost, and the node that reports this is outside the
    /// regions that may have the call's data.
    Outline,
    /// The gateway was lost, and nobody saw the end.
    Lost,
    /// The writer has concluded the end from the peer's silence. Another node may have taken the call over, and seen
    /// its true end.
    Inferred,
    /// The writer has seen the end.
    Whole,
}

impl Knowledge {
    /// The SQL condition for rows of the rank `Outline`.
    pub(super) const IS_OUTLINE: &str =
        "(reason = 'node-lost' AND from_number = '' AND to_number = '')";

    /// The SQL condition for the rows that a record of this rank replaces. `Inferred` and `Whole` also replace their
    /// own rank, because a record is written again when it gets a late notice.
    pub(super) fn replaced_rows(self) -> &'static str {
        match self {
            Self::Outline => "1 = 0",
            Self::Lost => Self::IS_OUTLINE,
            Self::Inferred => "reason IN ('node-lost', 'media-timeout', 'session-expired')",
            Self::Whole => "1 = 1",
        }
    }

    pub(crate) fn of(record: &CallRecord) -> Self {
        let has_parties = [&record.parties.from, &record.parties.to]
            .iter()
            .any(|party| !party.as_str().is_empty());
        match record.reason {
            Some(ReasonCode::NodeLost) if has_parties => Self::Lost,
            Some(ReasonCode::NodeLost) => Self::Outline,
            Some(reason) if reason.is_inferred() => Self::Inferred,
            Some(_) | None => Self::Whole,
        }
    }
}

/// The better record is greater, in the order that `ListCalls` uses. Only equal records have the same rank.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct RecordRank {
    knowledge: Knowledge,
    has_callee: bool,
    notices: usize,
    packets_after_end: u64,
    pub(crate) ended: Option<Timestamp>,
    /// A replica with an older release has dropped the fields that it did not know.
    len: usize,
    encoded: Bytes,
}

impl RecordRank {
    pub(crate) fn new(record: &CallRecord, encoded: Bytes) -> Self {
        Self {
            knowledge: Knowledge::of(record),
            has_callee: !record.parties.to.as_str().is_empty(),
            notices: record.notices.len(),
            packets_after_end: record.media.map_or(0, |media| media.packets_after_end),
            ended: record.times.ended,
            len: encoded.len(),
            encoded,
        }
    }
}
