//! The header fields of the peer's BYE, in which a contact centre or a bot reports the result of a call.

use tandem_dispatch::header_rules;
use tandem_model::{Attributes, attribute};
use tandem_sip_proto::Message;

use crate::call::Side;
use crate::call::options::CallProfile;
use crate::services::Services;
use crate::sip::remote_headers::is_about_call;

/// The fields that the call's trunk and rule select, as attributes. Included ones begin with `sip.bye.`, so that the case
/// number in the INVITE's User-to-User is not replaced by the result in the BYE's.
pub(super) fn attributes(call: CallProfile<'_>, bye: &Message, services: &Services) -> Attributes {
    let fields = || bye.all_headers().filter(|(name, _)| is_about_call(name));
    let rules = match call.side {
        Side::Inbound(inbound) => header_rules(inbound.trunk.as_deref(), &inbound.rule),
        Side::Outbound(_) => call.header_rules().map(std::borrow::Cow::Borrowed),
    };
    let Some(rules) = rules.filter(|_| fields().next().is_some()) else {
        return Attributes::new();
    };
    call.header_filter(services)
        .attributes_of_fields(fields, Some(&rules))
        .into_iter()
        .map(|(name, value)| match name.strip_prefix(attribute::HEADER) {
            Some(field) => (format!("{}{field}", attribute::BYE_HEADER).into(), value),
            None => (name, value),
        })
        .collect()
}
