use crate::Call;

/// State of the dialog that a `Replaces` header names (RFC 3891).
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum ReplacesTarget {
    /// No dialog matches.
    Unknown,
    /// The dialog has ended.
    Ended,
    /// An inbound call that was not answered yet.
    RingingInbound,
    /// An outbound call that was not answered yet.
    RingingOutbound,
    /// Answered, but the ACK has not come.
    Unconfirmed,
    /// Answered and acknowledged.
    Confirmed,
}

/// Why a call is not replaced, with the response status.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum NotReplaced {
    /// 481: no dialog matches, or the dialog must not be replaced.
    NoDialog,
    /// 603: the dialog has ended.
    Ended,
    /// 486: the call was answered, and `early-only` is set.
    Answered,
    /// 500 with `Retry-After`: no BYE may leave before the ACK (RFC 3261 §15).
    TooEarly,
}

impl ReplacesTarget {
    /// The state of a live call. `may_send_bye` only matters once it is answered.
    #[must_use]
    pub fn from_call(call: &Call, may_send_bye: bool) -> Self {
        match call {
            Call::Inbound(_) if !call.is_answered() => Self::RingingInbound,
            Call::Outbound(_) if !call.is_answered() => Self::RingingOutbound,
            Call::Inbound(_) | Call::Outbound(_) if may_send_bye => Self::Confirmed,
            Call::Inbound(_) | Call::Outbound(_) => Self::Unconfirmed,
        }
    }

    /// The state as it counts for the INVITE that a node sends to itself for a phone's REFER.
    #[must_use]
    pub fn for_own_transfer(self) -> Self {
        match self {
            // RFC 3891 §3 forbids replacing a ringing inbound call, to protect its caller. Here that caller has itself
            // asked for the transfer, so the call is treated like one that may be replaced.
            Self::RingingInbound => Self::RingingOutbound,
            // 481 in place of 603, so that the transfer can tell an ended call from a target that declines.
            Self::Ended => Self::Unknown,
            Self::Unknown | Self::RingingOutbound | Self::Unconfirmed | Self::Confirmed => self,
        }
    }

    /// Checks whether a new call may replace this one (RFC 3891 §3). `is_early_only` is the `early-only` flag of
    /// `Replaces`.
    ///
    /// # Errors
    /// [`NotReplaced`].
    pub fn check_replace(self, is_early_only: bool) -> Result<(), NotReplaced> {
        match self {
            Self::Unknown | Self::RingingInbound => Err(NotReplaced::NoDialog),
            Self::Ended => Err(NotReplaced::Ended),
            Self::Unconfirmed | Self::Confirmed if is_early_only => Err(NotReplaced::Answered),
            Self::Unconfirmed => Err(NotReplaced::TooEarly),
            Self::RingingOutbound | Self::Confirmed => Ok(()),
        }
    }
}

#[cfg(test)]
mod tests {
    use std::time::{Duration, Instant};

    use super::*;
    use crate::{Input, OutboundCall, OutboundConfig};

    #[test]
    fn early_only_pick_up_loses_to_the_answer() {
        let now = Instant::now();
        let config = OutboundConfig {
            ringing_timeout: Duration::from_secs(30),
            max_duration: Duration::from_secs(60),
            sends_dtmf: false,
        };
        let mut call = Call::Outbound(OutboundCall::new(config, now));
        call.handle_input(Input::Entered { heard: false }, now);
        let pick_up = |call: &Call| ReplacesTarget::from_call(call, true).check_replace(true);
        assert_eq!(pick_up(&call), Ok(()));
        call.handle_input(Input::Answered, now);
        assert_eq!(pick_up(&call), Err(NotReplaced::Answered));
    }

    #[test]
    fn old_peer_must_be_ready_for_bye() {
        let call = Call::Outbound(OutboundCall::resumed(Instant::now()));
        let replace =
            |may_send_bye| ReplacesTarget::from_call(&call, may_send_bye).check_replace(false);
        assert_eq!(replace(false), Err(NotReplaced::TooEarly));
        assert_eq!(replace(true), Ok(()));
    }

    #[test]
    fn own_transfer_takes_a_consultation_over_until_it_ends() {
        for (consultation, expected) in [
            (ReplacesTarget::RingingInbound, Ok(())),
            (ReplacesTarget::Unconfirmed, Err(NotReplaced::TooEarly)),
            (ReplacesTarget::Confirmed, Ok(())),
            (ReplacesTarget::Ended, Err(NotReplaced::NoDialog)),
        ] {
            let checked = consultation.for_own_transfer().check_replace(false);
            assert_eq!(checked, expected, "{consultation:?}");
        }
    }

    #[test]
    fn replaceable_dialogs() {
        use NotReplaced::{Answered, Ended, NoDialog, TooEarly};
        for (target, is_early_only, expected) in [
            (ReplacesTarget::Unknown, false, Err(NoDialog)),
            (ReplacesTarget::Ended, false, Err(Ended)),
            (ReplacesTarget::Ended, true, Err(Ended)),
            (ReplacesTarget::RingingInbound, true, Err(NoDialog)),
            (ReplacesTarget::RingingOutbound, false, Ok(())),
            (ReplacesTarget::RingingOutbound, true, Ok(())),
            (ReplacesTarget::Unconfirmed, false, Err(TooEarly)),
            (ReplacesTarget::Unconfirmed, true, Err(Answered)),
            (ReplacesTarget::Confirmed, false, Ok(())),
            (ReplacesTarget::Confirmed, true, Err(Answered)),
        ] {
            let checked = target.check_replace(is_early_only);
            assert_eq!(checked, expected, "{target:?} {is_early_only}");
        }
    }
}
