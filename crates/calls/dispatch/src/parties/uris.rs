//! Writes numbers and users as URIs of one trunk.

use std::borrow::Cow;
use std::fmt::Write as _;

use tandem_model::{
    CountryCode, NumberFormat, OutboundTrunkSpec, PhoneNumber, SipTransport, TrunkProfile,
    international_prefix,
};

use super::OutboundCall;

/// Octets that need no escaping in the user part of a URI, besides letters and digits (RFC 3261 §25.1).
const UNESCAPED: &[u8] = b"-_.!~*'()&=+$,";

pub(super) struct Uris<'a> {
    trunk: &'a OutboundTrunkSpec,
    profile: &'a TrunkProfile,
    own_host: Cow<'a, str>,
    /// The country of the stored trunk, by which national numbers are read and written.
    home: Option<CountryCode>,
    caller_country: Option<CountryCode>,
}

impl<'a> Uris<'a> {
    pub(super) fn new(
        trunk: &'a OutboundTrunkSpec,
        profile: &'a TrunkProfile,
        call: OutboundCall<'a>,
    ) -> Self {
        Self {
            trunk,
            profile,
            own_host: trunk.from_domain().unwrap_or(call.gateway_host.into()),
            home: call.home,
            caller_country: call.calling.country(),
        }
    }

    /// The Request-URI.
    pub(super) fn called(&self, number: &PhoneNumber) -> String {
        if !is_dialled(number.as_str()) {
            return self.at_trunk(number.as_str());
        }
        let number = self.formatted(number, self.profile.number_format);
        let user = format!("{}{number}", self.profile.tech_prefix);
        self.at_trunk(&user) + self.user_parameter(&user)
    }

    /// The URI of a calling or forwarding number.
    pub(super) fn calling(&self, number: &PhoneNumber) -> String {
        let user = self.calling_number(number);
        self.at_own_host(&user) + self.user_parameter(&user)
    }

    pub(super) fn calling_number(&self, number: &PhoneNumber) -> String {
        match self.profile.caller_format.or(self.profile.number_format) {
            None => with_plus_for_twilio(number, self.trunk),
            format @ Some(_) => self.formatted(number, format),
        }
    }

    pub(super) fn at_trunk(&self, user: &str) -> String {
        self.uri(user, &self.trunk.address)
    }

    fn at_own_host(&self, user: &str) -> String {
        self.uri(user, &self.own_host)
    }

    /// The URI of the trunk's login at its provider. For a *line*, a trunk that registers, providers compare this URI
    /// with the address-of-record, so it has no `transport` parameter.
    pub(super) fn of_account(&self, user: &str) -> String {
        if self.trunk.is_line() {
            return format!("sip:{}@{}", escaped(user), self.own_host);
        }
        self.at_own_host(user)
    }

    fn uri(&self, user: &str, host: &str) -> String {
        let transport = transport_parameter(self.trunk.transport);
        format!("sip:{}@{host}{transport}", escaped(user))
    }

    fn formatted(&self, number: &PhoneNumber, format: Option<NumberFormat>) -> String {
        let Some(format) = format.filter(|format| *format != NumberFormat::Unchanged) else {
            return number.as_str().to_owned();
        };
        // Read as the checks against toll fraud do. But the requester chooses the caller, so only the trunk's country
        // decides how the number is written.
        let read = number.formatted(NumberFormat::E164, self.home.or(self.caller_country), "");
        if !read.starts_with('+') {
            return read;
        }
        let prefix = international_prefix(self.trunk.options.as_deref());
        PhoneNumber::new(&read).formatted(format, self.home, prefix)
    }

    fn user_parameter(&self, user: &str) -> &'static str {
        if self.profile.user_phone && is_dialled(user) {
            ";user=phone"
        } else {
            ""
        }
    }
}

/// Whether a user is made of the keys of a phone, and so is not a name.
pub(super) fn is_dialled(user: &str) -> bool {
    let is_key = |octet: u8| octet.is_ascii_digit() || b"+*#".contains(&octet);
    !user.is_empty() && user.bytes().all(is_key)
}

/// The calling number of a trunk without a format. Twilio only accepts E.164, so its numbers get a plus sign.
#[must_use]
pub fn with_plus_for_twilio(number: &PhoneNumber, trunk: &OutboundTrunkSpec) -> String {
    let number = number.as_str();
    let host = trunk.address.split(':').next();
    let is_twilio = host.is_some_and(|host| host.ends_with("twilio.com"));
    if is_twilio && !number.starts_with('+') {
        return format!("+{number}");
    }
    number.to_owned()
}

/// The `transport` parameter of a trunk's URIs; empty if DNS selects the transport.
#[must_use]
pub fn transport_parameter(transport: SipTransport) -> String {
    let name = transport.parameter();
    name.map_or_else(String::new, |name| format!(";transport={name}"))
}

/// Escapes the user part of a URI.
#[must_use]
pub fn escaped(user: &str) -> String {
    let mut text = String::with_capacity(user.len());
    for octet in user.bytes() {
        if octet.is_ascii_alphanumeric() || UNESCAPED.contains(&octet) {
            text.push(char::from(octet));
        } else {
            // Writing into a string cannot fail.
            let _ = write!(text, "%{octet:02X}");
        }
    }
    text
}
