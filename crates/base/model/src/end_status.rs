//! How a call has ended, in the terms that status callbacks, lists and searches share.

use crate::ReasonCode;

/// Twilio's `CallStatus` of a call that has ended. `final_status` is that of its INVITE.
#[must_use]
pub fn end_status(
    was_answered: bool,
    final_status: Option<u16>,
    reason: Option<ReasonCode>,
) -> &'static str {
    // The reason comes first: a call that has rung too long, or whose node is lost, is cancelled with 487 too.
    match (reason, final_status) {
        _ if was_answered => "completed",
        (Some(ReasonCode::NoAnswer), _) => "no-answer",
        (Some(ReasonCode::NodeLost), _) => "failed",
        (Some(ReasonCode::Removed), _) | (_, Some(487)) => "canceled",
        (_, Some(486 | 600 | 603)) => "busy",
        _ => "failed",
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn unanswered_calls() {
        for (status, reason, expected) in [
            (487, ReasonCode::NoAnswer, "no-answer"),
            (487, ReasonCode::NodeLost, "failed"),
            (487, ReasonCode::Cancelled, "canceled"),
            (603, ReasonCode::Declined, "busy"),
            (403, ReasonCode::Declined, "failed"),
            (408, ReasonCode::TrunkSilent, "failed"),
        ] {
            assert_eq!(end_status(false, Some(status), Some(reason)), expected);
        }
    }
}
