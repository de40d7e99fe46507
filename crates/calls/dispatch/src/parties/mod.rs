//! The parties of an outbound INVITE, written as the trunk's carrier wants them.
//!
//! Numbers are routed, limited and recorded as they were dialled. Only this module formats them, for the live call and
//! for *explain* alike.

mod caller;
mod forwarding;
#[cfg(test)]
mod tests;
mod uris;

use tandem_model::{CallOrigin, CountryCode, OutboundTrunkSpec, PhoneNumber};

use self::caller::Caller;
use self::forwarding::Forwarding;
use self::uris::Uris;
pub use self::uris::{escaped, transport_parameter, with_plus_for_twilio};

/// The facts of an outbound call that do not depend on its trunk.
#[derive(Clone, Copy)]
pub struct OutboundCall<'a> {
    /// The called number or user.
    pub called: &'a PhoneNumber,
    /// The calling number, which belongs to the trunk or to the requester.
    pub calling: &'a PhoneNumber,
    /// The display name in From. `None` shows the number, and an empty text shows no name.
    pub display_name: Option<&'a str>,
    /// The user in To, if it is not the called number. It is written without a format.
    pub to_user: Option<&'a str>,
    /// Whether the number is withheld, and the call that this one passes on.
    pub origin: &'a CallOrigin,
    /// An emergency call always shows its own number, so that it can be located and called back.
    pub is_emergency: bool,
    /// The country of the stored trunk. The request's own country must not count, because the checks against toll fraud
    /// read the number without it.
    pub home: Option<CountryCode>,
    /// The host in From of a trunk without `from_host`.
    pub gateway_host: &'a str,
}

/// The addresses and the identity fields of an INVITE.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Parties {
    /// The Request-URI.
    pub request_uri: String,
    /// To, without a tag.
    pub to: String,
    /// From, without a tag.
    pub from: String,
    /// Route, Privacy, P-Asserted-Identity and the like. They go in front of the trunk's custom fields.
    pub fields: Vec<(&'static str, String)>,
}

impl Parties {
    /// The parties of a call over a trunk.
    #[must_use]
    pub fn of(call: OutboundCall<'_>, trunk: &OutboundTrunkSpec) -> Self {
        let profile = trunk.profile();
        let uris = Uris::new(trunk, &profile, call);
        let caller = Caller::new(call, trunk, &profile);
        let request_uri = uris.called(call.called);
        let to = match call.to_user {
            Some(user) => uris.at_trunk(user),
            None => request_uri.clone(),
        };
        let mut fields = caller.identity_field(&uris).into_iter().collect::<Vec<_>>();
        if let Some(forwarded) = caller.passed_on() {
            // Carriers accept a foreign caller only with a number of their customer.
            let is_own = trunk.numbers.contains(&forwarded.called);
            let own = if is_own {
                &forwarded.called
            } else {
                call.calling
            };
            let forwarding = Forwarding {
                call: forwarded,
                evidence: &call.origin.evidence,
                own: &uris.calling(own),
                target: &request_uri,
            };
            fields.extend(forwarding.fields(profile.forwarding.unwrap_or_default()));
        }
        if call.is_emergency {
            fields.push(("Priority", "emergency".to_owned()));
        }
        fields.retain(|(name, _)| !has_custom_field(trunk, name));
        if caller.is_withheld() {
            fields.push(("Privacy", "id".to_owned()));
        }
        fields.extend(proxy_route(trunk).map(|route| ("Route", route)));
        Self {
            to: format!("<{to}>"),
            from: caller.address(&uris),
            request_uri,
            fields,
        }
    }

    /// Whether a custom field must be left out. `Privacy: none` and `Referred-By` would reveal a withheld number.
    #[must_use]
    pub fn overrides(&self, custom_name: &str) -> bool {
        let mut revealing = ["Privacy", "Referred-By", "b"].into_iter();
        revealing.any(|name| name.eq_ignore_ascii_case(custom_name))
            && self.fields.iter().any(|(name, _)| *name == "Privacy")
    }
}

/// The Route that leads a trunk's requests through its outbound proxy (RFC 3261 §8.1.2).
#[must_use]
pub fn proxy_route(trunk: &OutboundTrunkSpec) -> Option<String> {
    let proxy = trunk.outbound_proxy()?;
    let transport = transport_parameter(trunk.transport);
    Some(format!("<sip:{proxy}{transport};lr>"))
}

fn has_custom_field(trunk: &OutboundTrunkSpec, name: &str) -> bool {
    let mut custom = trunk.headers.literal.iter();
    custom.any(|(custom, _)| custom.eq_ignore_ascii_case(name))
}
