//! Passes the `Reason` (RFC 3326) with which one leg of a call ends on to the other leg.
//!
//! A callee's rejection brings its cause in the outcome of the ring, and a caller's CANCEL in the stop of the ring. After
//! the answer, the room passes the cause of a BYE on when it ends the bridge.

use std::time::{Duration, Instant};

use tandem_model::EndCause;
use tandem_sip_proto::{Message, Method};

use super::part::Part;
use crate::sip::outcome;

/// How long the cause of the other leg explains the end of this one. The TwiML after a `<Dial>` may first ask its server,
/// but a call that goes on for longer ends for a reason of its own.
const CAUSE_LIFETIME: Duration = Duration::from_secs(5);

/// The causes of a call and of its other leg. They are not saved, because the end of the call follows within seconds.
#[derive(Default)]
pub(super) struct CauseRelay {
    of_peer: EndCause,
    /// With the time at which it expires.
    of_other_leg: Option<(EndCause, Instant)>,
}

impl Part for CauseRelay {}

impl CauseRelay {
    /// Reads the BYE or CANCEL of the peer.
    pub(super) fn handle_request(&mut self, request: &Message) {
        self.of_peer = EndCause {
            q850: outcome::q850_cause(request),
            // In a BYE, the cause 200 only says that the call was answered.
            is_completed_elsewhere: request.method() == Method::Cancel
                && outcome::causes(request, "sip").any(|cause| cause == 200),
        };
    }

    /// The cause for the other leg.
    pub(super) fn of_peer(&self) -> EndCause {
        self.of_peer
    }

    /// The other leg has ended, or has been rejected. This replaces the cause of an earlier one.
    pub(super) fn inherit(&mut self, cause: EndCause, now: Instant) {
        self.of_other_leg = Some((cause, now + CAUSE_LIFETIME));
    }

    /// The cause for the message that ends this call.
    pub(super) fn inherited(&self, now: Instant) -> EndCause {
        self.of_other_leg
            .filter(|(_, expires_at)| now < *expires_at)
            .map(|(cause, _)| cause)
            .unwrap_or_default()
    }
}

#[cfg(test)]
mod tests {
    use tandem_model::Q850Cause;

    use super::*;

    #[test]
    fn cause_of_a_former_callee_expires() {
        let now = Instant::now();
        let busy = EndCause::from(Q850Cause::new(17));
        let mut relay = CauseRelay::default();
        relay.inherit(busy, now);
        assert_eq!(relay.inherited(now + CAUSE_LIFETIME / 2), busy);
        assert_eq!(relay.inherited(now + CAUSE_LIFETIME), EndCause::default());
    }
}
