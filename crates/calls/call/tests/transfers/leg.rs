//! One call at one gateway, and what its peer has seen of it.

use std::time::{Duration, Instant};

use tandem_call::{Call, OutboundCall, OutboundConfig, Referral, Transfer, TransferredParty};

const MAX_DURATION: Duration = Duration::from_secs(3_600);
const RINGING_TIMEOUT: Duration = Duration::from_secs(5);

pub(crate) type LegId = usize;
pub(crate) type RequesterId = usize;
/// There is only one bridge, so it needs no name.
pub(crate) type Party = TransferredParty<(), Purpose>;

/// Why a call is placed.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Purpose {
    /// The target of this referrer.
    Target(LegId),
    CallBack,
}

pub(crate) struct Leg {
    pub(crate) call: Call,
    pub(crate) transfer: Option<Transfer<RequesterId>>,
    pub(crate) referral: Referral<Party>,
    /// Present until the call is answered or has ended.
    pub(crate) purpose: Option<Purpose>,
    /// The final response of a callee that has refused.
    pub(crate) refusal: Option<u16>,
    pub(crate) peer: Peer,
    pub(crate) releases: u32,
}

/// The view of the present peer, which the checks compare with the state machines.
#[derive(Default)]
pub(crate) struct Peer {
    pub(crate) hears_ringback: bool,
    /// The REFERs that it has received for the last transfer.
    pub(crate) refers: u32,
    /// The status of the last NOTIFY, while it has a subscription.
    pub(crate) subscription: Option<u16>,
    /// Whether it has reported the success of our REFER, so that it must be hung up.
    pub(crate) is_transferred: bool,
    /// Whether the target of its own last REFER has answered, so that it must be hung up.
    pub(crate) has_reached_target: bool,
    /// Whether BYE or CANCEL has ended its dialog, or a refusal.
    pub(crate) has_left: bool,
}

impl Leg {
    /// A call that was answered before, at this gateway or at another one.
    pub(crate) fn answered(now: Instant) -> Self {
        Self::new(OutboundCall::resumed(now + MAX_DURATION), None)
    }

    pub(crate) fn placed(purpose: Purpose, now: Instant) -> Self {
        let config = OutboundConfig {
            ringing_timeout: RINGING_TIMEOUT,
            max_duration: MAX_DURATION,
            sends_dtmf: false,
        };
        Self::new(OutboundCall::new(config, now), Some(purpose))
    }

    fn new(call: OutboundCall, purpose: Option<Purpose>) -> Self {
        Self {
            call: Call::Outbound(call),
            transfer: None,
            referral: Referral::default(),
            purpose,
            refusal: None,
            peer: Peer::default(),
            releases: 0,
        }
    }

    pub(crate) fn is_live(&self) -> bool {
        self.releases == 0
    }

    pub(crate) fn poll_timeout(&self) -> Option<Instant> {
        let of_transfer = self.transfer.as_ref().and_then(Transfer::poll_timeout);
        self.call
            .poll_timeout()
            .into_iter()
            .chain(of_transfer)
            .min()
    }
}
