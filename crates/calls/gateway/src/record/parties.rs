//! Finds the parties that an INVITE names besides its caller and its callee, and the caller ID.

use tandem_call_log::CallerId;
use tandem_dispatch::display_name;
use tandem_model::{AssertedAttribute, DispatchRule, PartyNumbers, PhoneNumber};
use tandem_sip_proto::{Message, NameAddr};

use crate::call_info::CallInfo;

/// The header fields that name people: RFC 3325, RFC 5806, RFC 7044 and RFC 3892.
const FIELDS: [&str; 8] = [
    "P-Asserted-Identity",
    "P-Preferred-Identity",
    "Remote-Party-ID",
    "P-Charge-Info",
    "Diversion",
    "History-Info",
    "Referred-By",
    "b",
];

/// The numbers count whether or not a trunk vouches for them, because the call's trace has them in any case.
pub(super) fn of_invite(invite: &Message, info: &CallInfo) -> PartyNumbers {
    // Some carriers withhold a number only by an anonymous From.
    let is_hidden = info.is_private || info.caller.eq_ignore_ascii_case("anonymous");
    let mut parties = PartyNumbers::default();
    let lines = invite.all_headers().filter(|(name, _)| {
        FIELDS
            .iter()
            .any(|field| name.eq_ignore_ascii_case(field.as_bytes()))
    });
    // A comma within a display name leaves a piece without a URI, and one whose URI is in brackets.
    for value in lines.flat_map(|(_, line)| line.split(|byte| *byte == b',')) {
        let start = value.iter().rposition(|byte| *byte == b'<').unwrap_or(0);
        if let Ok(address) = NameAddr::parse(value[start..].trim_ascii()) {
            let number = address.uri().user_decoded();
            if *number != *info.called {
                parties.add(&number, None, is_hidden);
            }
        }
    }
    // A PBX may write its own user into From, and the caller's number only as the name.
    if let Ok(from) = invite.from() {
        let name = from.display_text();
        if *name != *info.caller && PhoneNumber::new(&name).country().is_some() {
            parties.add(&name, None, is_hidden);
        }
    }
    // A forwarded call may be routed by its Request-URI, while To has the number that was dialled.
    if let Ok(to) = invite.to()
        && *to.uri().user_decoded() != *info.called
    {
        parties.add(&to.uri().user_decoded(), None, false);
    }
    parties
}

/// The caller ID of a call that `rule` has taken; `None` if the INVITE has no more than the number.
pub(super) fn caller_id(
    invite: &Message,
    info: &CallInfo,
    rule: &DispatchRule,
) -> Option<Box<CallerId>> {
    let asserted = |attribute: AssertedAttribute| {
        info.from_headers
            .iter()
            .find(|(name, _)| &**name == attribute.name())
            .map(|(_, value)| value.clone())
    };
    let mut caller = CallerId {
        name: asserted(AssertedAttribute::Name),
        forwarded_from: asserted(AssertedAttribute::ForwardedFrom),
        verstat: asserted(AssertedAttribute::Verstat),
    };
    // Nearly every From has a name, so a record keeps it only if an application may ask for it.
    if caller.name.is_none() && may_have_application(rule) {
        caller.name = invite.from().ok().as_ref().and_then(display_name);
    }
    (caller != CallerId::default()).then(|| Box::new(caller))
}

/// A PIN or a routing callback may still lead the call to an application.
fn may_have_application(rule: &DispatchRule) -> bool {
    let attributes = &rule.spec.attributes;
    attributes.voice_policy().is_some()
        || attributes.stream().is_some()
        || attributes.routing_policy().is_some()
        || rule.spec.pin.is_some()
}
