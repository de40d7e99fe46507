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
    Whole,
}

impl Knowledge {
    /// Selects the rows of outlines.
    pub(super) const IS_OUTLINE: &str =
        "(reason = 'node-lost' AND from_number = '' AND to_number = '')";

    pub(super) fn of(record: &CallRecord) -> Self {
        let has_parties = [&record.parties.from, &record.parties.to]
            .iter()
            .any(|party| !party.as_str().is_empty());
        match record.reason {
            Some(ReasonCode::NodeLost) if has_parties => Self::Lost,
            Some(ReasonCode::NodeLost) => Self::Outline,
            Some(_) | None => Self::Whole,
        }
    }
}
