//! The origin of a call that this gateway places on behalf of another call.
//!
//! A `CallOrigin` tells the callee where the call comes from: whether the caller's number is withheld, who has
//! forwarded the call and why, and the `Evidence`, which is header fields about the caller that are passed on from the
//! first INVITE.

use tandem_model::{CallOrigin, Evidence, Forwarded, ForwardingReason, PhoneNumber};
use tandem_outbound::Dial;

use super::Side;
use super::options::CallProfile;
use crate::sip::evidence;

/// The user in From of a call to a phone, if the caller is hidden.
pub(super) const ANONYMOUS: &str = "anonymous";

/// Whether the peer is a phone that has asked to withhold its number.
pub(super) fn is_withheld(call: CallProfile<'_>) -> bool {
    call.info.is_private && call.info.account.is_some()
}

/// The evidence that a carrier has sent. `call` is the carrier's inbound call, or the call that has rung the phone of
/// an account for it. The fields of a phone's own INVITE prove nothing, and are not passed on.
pub(super) fn evidence_of(call: CallProfile<'_>) -> Evidence {
    match (call.side, &call.info.account) {
        (Side::Inbound(_), None) => {
            evidence::of_forwarded(&call.info.remote_headers, call.hidden_party().as_ref())
        }
        (Side::Outbound(outbound), Some(_)) => outbound.request().dial.origin.evidence.clone(),
        (Side::Inbound(_), Some(_)) | (Side::Outbound(_), None) => Evidence::default(),
    }
}

/// The origin of a call that passes `call` on.
pub(super) fn forwarded(call: CallProfile<'_>, reason: ForwardingReason) -> CallOrigin {
    CallOrigin {
        forwarded: forwarding(call, reason),
        is_withheld: is_withheld(call),
        evidence: evidence_of(call),
    }
}

/// Describes `call` to the callee that it is passed on to. A call that was placed from here has no caller to pass on.
pub(super) fn forwarding(call: CallProfile<'_>, reason: ForwardingReason) -> Option<Forwarded> {
    let caller = match &call.info.account {
        Some(account) => account.spec.caller_id(),
        None => &call.info.caller,
    };
    matches!(call.side, Side::Inbound(_)).then(|| Forwarded {
        caller: known(caller).filter(|_| !call.hides_number()),
        called: PhoneNumber::new(&call.info.called),
        reason,
    })
}

/// Describes a call that a phone forwards or transfers. `to_phone` is the call that has rung the phone, and `own` is
/// the number that the phone's calls show.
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
