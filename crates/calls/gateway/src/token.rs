//! The *token* of a request of ours names the part of the gateway that has sent it. It is packed into a `u64`, which the
//! SIP stack returns with each response or failure, so that the gateway knows where to deliver these.

use crate::slot::Slot;

/// The part of the gateway that has sent a request.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Token {
    Call(Slot),
    /// A probe or a registration of the trunk monitor.
    TrunkTask(u32),
    /// An OPTIONS that checks the path to a carrier.
    PathProbe(u32),
    /// A BYE, which outlives its call.
    Bye(u32),
    /// A session with the SIPREC recorder.
    Recording(u32),
    /// A NOTIFY to the phone of an account.
    Subscription(u32),
}

impl Token {
    // The upper half of a packed token tells its kind. That of a call is the version of its slot, which is always odd.
    // So all other kinds are even, and 0 is left for requests without a token.
    const TRUNK_TASK_KIND: u64 = 2;

    const BYE_KIND: u64 = 4;

    const RECORDING_KIND: u64 = 6;

    const PATH_PROBE_KIND: u64 = 8;

    /// `tandem-registrar` adds the lower half itself.
    pub(crate) const SUBSCRIPTION_KIND: u64 = 20;

    /// The number for the SIP stack.
    pub(crate) fn pack(self) -> u64 {
        let (kind, number) = match self {
            Self::Call(slot) => return slot.number(),
            Self::TrunkTask(number) => (Self::TRUNK_TASK_KIND, number),
            Self::PathProbe(number) => (Self::PATH_PROBE_KIND, number),
            Self::Bye(number) => (Self::BYE_KIND, number),
            Self::Recording(number) => (Self::RECORDING_KIND, number),
            Self::Subscription(number) => (Self::SUBSCRIPTION_KIND, number),
        };
        kind << 32 | u64::from(number)
    }

    /// The inverse of [`Self::pack`]. `None` for a request without a token.
    pub(crate) fn unpack(packed: u64) -> Option<Self> {
        let number = packed as u32;
        match packed >> 32 {
            kind if kind % 2 == 1 => Some(Self::Call(Slot::of(packed))),
            Self::TRUNK_TASK_KIND => Some(Self::TrunkTask(number)),
            Self::PATH_PROBE_KIND => Some(Self::PathProbe(number)),
            Self::BYE_KIND => Some(Self::Bye(number)),
            Self::RECORDING_KIND => Some(Self::Recording(number)),
            Self::SUBSCRIPTION_KIND => Some(Self::Subscription(number)),
            _ => None,
        }
    }
}

#[cfg(test)]
mod tests {
    use slotmap::SlotMap;

    use super::*;

    #[test]
    fn tokens_of_reused_slots() {
        let mut calls = SlotMap::with_key();
        let first = calls.insert(());
        calls.remove(first);
        for _ in 0..10 {
            let slot = calls.insert(());
            let token = Token::unpack(Token::Call(slot).pack());
            assert_eq!(token, Some(Token::Call(slot)));
            assert_ne!(token, Some(Token::Call(first)));
            calls.remove(slot);
        }
        assert_eq!(Token::unpack(0), None);
    }

    #[test]
    fn other_tokens_keep_their_kind() {
        for kind in [
            Token::TrunkTask,
            Token::PathProbe,
            Token::Bye,
            Token::Recording,
            Token::Subscription,
        ] {
            for token in [0, 1, u32::MAX].map(kind) {
                assert_eq!(Token::unpack(token.pack()), Some(token));
            }
        }
    }
}
