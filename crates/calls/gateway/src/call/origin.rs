//! The caller of a call that this gateway places for another call.

use tandem_model::{CallOrigin, Evidence, Forwarded, ForwardingReason, PhoneNumber};
use tandem_outbound::Dial;

use super::Side;
use super::options::CallProfile;
use crate::sip::evidence;

/// The user in From of a call to a phone, if the caller is hidden.
pub(super) const ANONYMOUS: &str = "anonymous";

/// The origin of a call that a phone dials, which is withheld if the phone has asked for that.
pub(super) fn dialled_by(call: CallProfile<'_>) -> CallOrigin {
    CallOrigin {
        is_withheld: call.facts.is_private && call.facts.account.is_some(),
        forwarded: None,
        evidence: evidence_of(call),
    }
}

/// The evidence of a carrier's call, also if that has reached `call`, the phone of an account. A phone's own fields prove
/// nothing.
pub(super) fn evidence_of(call: CallProfile<'_>) -> Evidence {
    match (call.side, &call.facts.account) {
        (Side::Inbound(_), None) => {
            evidence::of_forwarded(&call.facts.remote_headers, call.hidden_party().as_ref())
        }
        (Side::Outbound(outbound), Some(_)) => outbound.request().dial.origin.evidence.clone(),
        (Side::Inbound(_), Some(_)) | (Side::Outbound(_), None) => Evidence::default(),
    }
}

/// The origin of a call that passes `call` on. A call that was placed from here has no caller to pass on.
pub(super) fn forwarded(call: CallProfile<'_>, reason: ForwardingReason) -> CallOrigin {
    let caller = match &call.facts.account {
        Some(account) => account.spec.caller_id(),
        None => &call.facts.caller,
    };
    let forwarded = matches!(call.side, Side::Inbound(_)).then(|| Forwarded {
        caller: known(caller).filter(|_| !call.hides_number()),
        called: PhoneNumber::new(&call.facts.called),
        reason,
    });
    CallOrigin {
        forwarded,
        ..dialled_by(call)
    }
}

/// The call that a phone passes on. `to_phone` has rung the phone, and `own` is the number of the phone's calls.
pub(super) fn deflected(to_phone: &Dial, own: &PhoneNumber) -> Forwarded {
    Forwarded {
        caller: known(to_phone.from_number.as_str()),
        called: own.clone(),
        reason: ForwardingReason::Deflection,
    }
}

fn known(caller: &str) -> Option<PhoneNumber> {
    let is_known = !caller.is_empty() && !caller.eq_ignore_ascii_case(ANONYMOUS);
    is_known.then(|| PhoneNumber::new(caller))
}
