//! Why no callee was connected, and the status that the caller gets for it.

use tandem_model::ReasonCode;

/// The failure of a ring.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Failure {
    /// No gateway has confirmed an INVITE.
    Unplaced(ReasonCode),
    /// The call has ended before the answer, with this final status if it got one.
    Ended(ReasonCode, Option<u16>),
}

impl Failure {
    /// The reason code.
    #[must_use]
    pub fn reason(self) -> ReasonCode {
        let (Self::Unplaced(reason) | Self::Ended(reason, _)) = self;
        reason
    }

    /// Only some statuses of callees are passed on. The others concern their own hop: a caller would answer a challenge,
    /// follow a redirection, or avoid this gateway after 503 (RFC 3261 §16.7).
    #[must_use]
    pub fn status_for_caller(self) -> u16 {
        match self {
            Self::Ended(ReasonCode::Busy, _) => 486,
            Self::Ended(_, Some(status @ (403 | 404 | 410 | 484 | 603 | 604))) => status,
            Self::Unplaced(ReasonCode::PremiumDestination | ReasonCode::DestinationNotAllowed) => {
                403
            }
            Self::Ended(..) | Self::Unplaced(_) => 480,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::Failure::{Ended, Unplaced};
    use super::*;

    #[test]
    fn caller_gets_only_statuses_about_the_callee() {
        for (failure, status) in [
            (Ended(ReasonCode::Busy, Some(600)), 486),
            (Ended(ReasonCode::Declined, Some(603)), 603),
            (Ended(ReasonCode::Declined, Some(404)), 404),
            (Ended(ReasonCode::Declined, Some(302)), 480),
            (Ended(ReasonCode::Declined, Some(407)), 480),
            (Ended(ReasonCode::Declined, Some(503)), 480),
            (Ended(ReasonCode::NoAnswer, None), 480),
            (Unplaced(ReasonCode::PremiumDestination), 403),
            (Unplaced(ReasonCode::DestinationNotAllowed), 403),
            (Unplaced(ReasonCode::GatewaysAway), 480),
        ] {
            assert_eq!(failure.status_for_caller(), status, "{failure:?}");
        }
    }
}
