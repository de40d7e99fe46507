//! The header fields of the peer's BYE, in which a contact centre or a bot reports the result of a call.

use tandem_dispatch::header_rules;
use tandem_model::{Attributes, HeaderRules, IncludeHeaders, InheritedFields, attribute};
use tandem_sip_proto::Message;

use crate::call::Side;
use crate::call::options::CallProfile;
use crate::services::Services;
use crate::sip::headers;
use crate::sip::remote_headers::is_about_call;

/// The fields that the call's trunk and rule select, as attributes. Included ones begin with `sip.bye.`, so that the case
/// number in the INVITE's User-to-User is not replaced by the result in the BYE's.
pub(super) fn attributes(call: CallProfile<'_>, bye: &Message, services: &Services) -> Attributes {
    let mut attributes = passed(call, bye, services);
    attributes.extend(mapped(call, bye, services));
    attributes
}

/// The fields that `tandem.headers.pass` names, or that a second leg has inherited: its callee returns a result in the
/// fields in which it has got the case.
fn passed(call: CallProfile<'_>, bye: &Message, services: &Services) -> Attributes {
    let is_passed = |name: &str| match call.side {
        Side::Inbound(inbound) => inbound
            .rule
            .spec
            .attributes
            .header_policy()
            .is_some_and(|policy| policy.rank(name).is_some()),
        Side::Outbound(outbound) => outbound.request().inheritance.fields.has(name),
    };
    let selected: Vec<_> = bye
        .all_headers()
        .filter(|(name, _)| is_about_call(name) && is_passed(&headers::text(name)))
        .take(InheritedFields::MAX_FIELDS)
        .collect();
    if selected.is_empty() {
        return Attributes::new();
    }
    let all = HeaderRules {
        include: IncludeHeaders::All,
        ..HeaderRules::default()
    };
    to_attributes(call, || selected.iter().copied(), &all, services)
}

/// The fields that `include_headers` and `headers_to_attributes` select.
fn mapped(call: CallProfile<'_>, bye: &Message, services: &Services) -> Attributes {
    let fields = || bye.all_headers().filter(|(name, _)| is_about_call(name));
    let rules = match call.side {
        Side::Inbound(inbound) => header_rules(inbound.trunk.as_deref(), &inbound.rule),
        Side::Outbound(_) => call.header_rules().map(std::borrow::Cow::Borrowed),
    };
    rules
        .filter(|_| fields().next().is_some())
        .map_or_else(Attributes::new, |rules| {
            to_attributes(call, fields, &rules, services)
        })
}

fn to_attributes<'m, I: Iterator<Item = (&'m [u8], &'m [u8])>>(
    call: CallProfile<'_>,
    fields: impl Fn() -> I,
    rules: &HeaderRules,
    services: &Services,
) -> Attributes {
    call.header_filter(services)
        .attributes_of_fields(fields, Some(rules))
        .into_iter()
        .map(|(name, value)| match name.strip_prefix(attribute::HEADER) {
            Some(field) => (format!("{}{field}", attribute::BYE_HEADER).into(), value),
            None => (name, value),
        })
        .collect()
}
