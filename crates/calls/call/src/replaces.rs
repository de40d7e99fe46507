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
    use super::*;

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
