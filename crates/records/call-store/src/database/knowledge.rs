//! Ranks the records that several nodes may write of one call.

use tandem_call_log::CallRecord;
use tandem_model::ReasonCode;

/// How much the writer of a record knew.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Knowledge {
    /// A node outside the call's regions has reported the loss of its gateway, and has no parties.
    Outline,
    /// The gateway was lost, and nobody saw the end.
    Lost,
    /// The peer has fallen silent at the writer, which may have been replaced.
    Inferred,
    Whole,
}

impl Knowledge {
    /// Selects the rows of outlines.
    pub(super) const IS_OUTLINE: &str =
        "(reason = 'node-lost' AND from_number = '' AND to_number = '')";

    /// Selects the rows that a record with this knowledge replaces. That may be an equal one, because of a late notice.
    pub(super) fn replaced_rows(self) -> &'static str {
        match self {
            Self::Outline => "1 = 0",
            Self::Lost => Self::IS_OUTLINE,
            Self::Inferred => "reason IN ('node-lost', 'media-timeout', 'session-expired')",
            Self::Whole => "1 = 1",
        }
    }

    pub(super) fn of(record: &CallRecord) -> Self {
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
