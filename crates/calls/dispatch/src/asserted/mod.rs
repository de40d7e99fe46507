//! Turns the statements of a carrier about a call into attributes: the caller, its verification, and the forwarding.

mod forwarding;
#[cfg(test)]
mod tests;

use tandem_model::list_entry::is_anonymous;
use tandem_model::{AssertedAttribute, Attributes, InboundTrunk, ReceivedFormat};
use tandem_sip_proto::{NameAddr, Uri};

use self::forwarding::Forwarding;
use crate::formats::format_of;
use crate::{Attempt, CallsWithoutTrunk};

/// The most characters of a value. Longer ones are cut.
const MAX_CHARACTERS: usize = 128;
/// The most values of one header field that are read.
const MAX_VALUES: usize = 32;

/// The attributes that the header fields of an INVITE assert. `fields` returns names and values as they were sent.
///
/// Anybody can write these fields, so they count only from a peer that its trunk knows by password or address (RFC 3325
/// §5), and never from the phone of an account. With [`CallsWithoutTrunk::Dev`], a call from the loopback that needs no
/// trunk may play the carrier. `is_hidden` leaves out numbers and names.
#[must_use]
pub fn asserted_attributes<'a>(
    fields: impl Iterator<Item = (&'a [u8], &'a [u8])>,
    call: &Attempt<'_>,
    trunk: Option<&InboundTrunk>,
    without_trunk: CallsWithoutTrunk,
    is_hidden: bool,
) -> Attributes {
    let is_known = match trunk {
        Some(trunk) => trunk.identifies(call.source),
        None => without_trunk.believes(call.source),
    };
    if !is_known || call.account.is_some() {
        return Attributes::new();
    }
    let statements = Statements::of(fields).values(trunk.map(format_of).unwrap_or_default());
    // Some carriers withhold a number only by an anonymous From.
    let is_hidden = is_hidden || is_anonymous(call.caller);
    let is_shown = |attribute| !is_hidden || !AssertedAttribute::PERSONAL.contains(&attribute);
    let shown = statements
        .into_iter()
        .filter(|(attribute, _)| is_shown(*attribute));
    shown
        .filter_map(|(attribute, value)| Some((attribute.name().into(), printable(&value?)?)))
        .collect()
}

/// The display name in From, which nobody has verified. `None` if it is empty, or if the caller is anonymous.
#[must_use]
pub fn display_name(from: &NameAddr<'_>) -> Option<Box<str>> {
    printable(&from.display_text()).filter(|_| !is_anonymous(&from.uri().user_decoded()))
}

/// The values of the header fields that name parties, in their order. Malformed ones are left out.
#[derive(Default)]
struct Statements<'a> {
    asserted: Vec<NameAddr<'a>>,
    remote_party: Vec<NameAddr<'a>>,
    /// Unparsed, because it is only needed for `verstat`, and every call has one.
    from: &'a [u8],
    diversions: Vec<NameAddr<'a>>,
    history: Vec<NameAddr<'a>>,
    /// The INVITE has `Privacy: history` (RFC 7044 §10.1).
    hides_history: bool,
}

impl<'a> Statements<'a> {
    fn of(fields: impl Iterator<Item = (&'a [u8], &'a [u8])>) -> Self {
        let mut statements = Self::default();
        for (name, line) in fields {
            let is = |wanted: &str| name.eq_ignore_ascii_case(wanted.as_bytes());
            let values = if is("P-Asserted-Identity") {
                &mut statements.asserted
            } else if is("Remote-Party-ID") {
                &mut statements.remote_party
            } else if is("Diversion") {
                &mut statements.diversions
            } else if is("History-Info") {
                &mut statements.history
            } else {
                if is("From") || is("f") {
                    statements.from = line;
                }
                if is("Privacy") {
                    let privacy = String::from_utf8_lossy(line).to_ascii_lowercase();
                    statements.hides_history |= privacy.contains("history");
                }
                continue;
            };
            let room = MAX_VALUES - values.len();
            values.extend(NameAddr::list(line).flatten().take(room));
        }
        statements
    }

    fn values(&self, format: ReceivedFormat<'_>) -> [(AssertedAttribute, Option<String>); 5] {
        let number = |uri: Uri<'_>| {
            let user = uri.user_decoded();
            format.to_e164(&user).unwrap_or_else(|| user.into_owned())
        };
        let identities = self.identities();
        // Of a `sip` and a `tel` URI (RFC 3325 §9.1), only the latter is certain to be a number.
        let tel = identities.iter().find(|identity| identity.uri().is_tel());
        let caller = tel.or(identities.first());
        let named = identities
            .iter()
            .find(|identity| !identity.display_text().is_empty());
        let forwarding = Forwarding::of_diversions(&self.diversions)
            .or_else(|| Forwarding::of_history(&self.history))
            .unwrap_or_default();
        let forwarder = forwarding.from.filter(|_| !self.hides_history);
        [
            (
                AssertedAttribute::Number,
                caller.map(|one| number(one.uri())),
            ),
            (
                AssertedAttribute::Name,
                named.map(|one| one.display_text().into_owned()),
            ),
            (AssertedAttribute::ForwardedFrom, forwarder.map(number)),
            (AssertedAttribute::ForwardReason, forwarding.reason),
            (AssertedAttribute::Verstat, self.verstat()),
        ]
    }

    /// P-Asserted-Identity, or else its predecessor Remote-Party-ID, if the network has screened that.
    fn identities(&self) -> Vec<&NameAddr<'a>> {
        if !self.asserted.is_empty() {
            return self.asserted.iter().collect();
        }
        let is_screened_caller = |one: &&NameAddr<'_>| {
            parameter(one, "screen").is_some_and(|screen| screen == "yes")
                && parameter(one, "party").is_none_or(|party| party == "calling")
                && !is_private(one)
        };
        self.remote_party
            .iter()
            .filter(is_screened_caller)
            .collect()
    }

    fn verstat(&self) -> Option<String> {
        let of_from = || verstat(&NameAddr::parse(self.from).ok()?);
        self.asserted.iter().find_map(verstat).or_else(of_from)
    }
}

/// Carriers put `verstat` behind the number, behind the host, or behind the URI.
fn verstat(address: &NameAddr<'_>) -> Option<String> {
    let uri = address.uri();
    let mut of_user = uri.user().split(|octet| *octet == b';').skip(1);
    let value = of_user
        .find_map(|one| {
            let (name, value) = one.split_at_checked("verstat=".len())?;
            name.eq_ignore_ascii_case(b"verstat=").then_some(value)
        })
        .or_else(|| uri.param(b"verstat").flatten())
        .or_else(|| address.param(b"verstat").flatten())?;
    Some(String::from_utf8_lossy(value).trim_matches('"').to_owned())
}

/// A parameter of a header field, in lower case and without quotes.
fn parameter(address: &NameAddr<'_>, name: &str) -> Option<String> {
    let value = String::from_utf8_lossy(address.param(name.as_bytes())??);
    Some(value.trim_matches('"').to_ascii_lowercase())
}

/// Whether a Diversion or Remote-Party-ID asks to hide its party.
fn is_private(address: &NameAddr<'_>) -> bool {
    parameter(address, "privacy").is_some_and(|privacy| privacy != "off")
}

/// A peer's text as the value of an attribute; `None` if nothing is left of it.
fn printable(text: &str) -> Option<Box<str>> {
    let letters = text.chars().filter(|letter| !letter.is_control());
    let text: String = letters.take(MAX_CHARACTERS).collect();
    (!text.is_empty()).then(|| text.into())
}
