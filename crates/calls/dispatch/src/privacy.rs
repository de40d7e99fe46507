//! Hidden numbers (RFC 3323), for live calls and the dry run.

use hmac::{Hmac, Mac as _};
use sha2::Sha256;

/// The header fields that name a party, with their compact forms. `Identity` has the number in base64 (RFC 8224).
const IDENTITY_FIELDS: [&str; 15] = [
    "From",
    "f",
    "Contact",
    "m",
    "P-Asserted-Identity",
    "P-Preferred-Identity",
    "Remote-Party-ID",
    "Identity",
    "y",
    "Reply-To",
    "Call-Info",
    "Geolocation",
    "P-Charge-Info",
    "Referred-By",
    "b",
];
/// The fields whose user is the number of the sender, if From only says `anonymous`.
const ASSERTING_FIELDS: [&str; 3] = [
    "P-Asserted-Identity",
    "P-Preferred-Identity",
    "Remote-Party-ID",
];
/// Long numbers are recognised by this many last digits, which their national and international forms share.
const SIGNIFICANT_DIGITS: usize = 7;
/// The most numbers of one party that are searched for in each field.
const MAX_NUMBERS: usize = 8;

/// The key that turns a hidden number into a pseudonym. Without a key, trying all numbers would take a second.
#[derive(Clone)]
pub struct PseudonymKey(Hmac<Sha256>);

impl PseudonymKey {
    /// All nodes must use the same 256 secret bits.
    #[must_use]
    pub fn new(key: &[u8; 32]) -> Self {
        Self(Hmac::new_from_slice(key).expect("HMAC takes keys of every length"))
    }

    /// Sixteen hexadecimal digits in place of a hidden number: the same for each call from it.
    #[must_use]
    pub fn pseudonym(&self, number: &str) -> String {
        let digest = self.0.clone().chain_update(number).finalize().into_bytes();
        let first = u64::from_be_bytes(std::array::from_fn(|index| digest[index]));
        format!("{first:016x}")
    }

    /// The pseudonym of a dialled number. It differs from that of a caller, or an application could test its guesses at a
    /// hidden caller by dialling them.
    #[must_use]
    pub fn callee_pseudonym(&self, number: &str) -> String {
        self.pseudonym(&format!("to {number}"))
    }
}

/// A party whose number the room must not see. Recognises the header fields that would show it.
pub struct HiddenParty {
    /// Its numbers or users, in lower case.
    numbers: Vec<String>,
}

impl HiddenParty {
    /// The party with this number, which has sent these header fields.
    pub fn new<'a>(number: &str, fields: impl Iterator<Item = (&'a [u8], &'a [u8])>) -> Self {
        let asserted = fields
            .filter(|(name, _)| is_among(name, &ASSERTING_FIELDS))
            .flat_map(|(_, value)| users(value));
        let numbers = std::iter::once(number.to_ascii_lowercase()).chain(asserted);
        Self {
            numbers: numbers
                .filter(|number| !number.is_empty())
                .take(MAX_NUMBERS)
                .collect(),
        }
    }

    /// Whether a field names the party by its kind, or has its number anywhere: providers repeat it in fields of their own.
    #[must_use]
    pub fn is_shown_by(&self, name: &[u8], value: &[u8]) -> bool {
        let value = String::from_utf8_lossy(value).to_ascii_lowercase();
        // Only digits count in a name, which may have a caller's user such as `case` by chance.
        let digits_of_name: String = name
            .iter()
            .copied()
            .filter(u8::is_ascii_digit)
            .map(char::from)
            .collect();
        let has =
            |number: &String| has_number(&value, number) || has_number(&digits_of_name, number);
        is_among(name, &IDENTITY_FIELDS) || self.numbers.iter().any(has)
    }
}

fn is_among(name: &[u8], names: &[&str]) -> bool {
    names
        .iter()
        .any(|other| name.eq_ignore_ascii_case(other.as_bytes()))
}

/// The users of the `sip`, `sips` and `tel` URIs in a field.
fn users(value: &[u8]) -> Vec<String> {
    let value = String::from_utf8_lossy(value).to_ascii_lowercase();
    let uris = ["sip:", "sips:", "tel:"]
        .into_iter()
        .flat_map(|scheme| value.split(scheme).skip(1));
    uris.filter_map(|uri| uri.split(['@', ';', '>', ',']).next())
        .map(str::to_owned)
        .collect()
}

fn has_number(value: &str, number: &str) -> bool {
    let digits = |text: &str| -> String { text.chars().filter(char::is_ascii_digit).collect() };
    let own = digits(number);
    if let Some(start) = own.len().checked_sub(SIGNIFICANT_DIGITS) {
        return digits(value).contains(&own[start..]);
    }
    // An extension or a user is short enough to be part of any id, so it must stand alone.
    let number = number.trim_start_matches('+');
    let is_word = |letter: char| letter.is_ascii_alphanumeric();
    value.match_indices(number).any(|(start, _)| {
        !value[..start].ends_with(is_word) && !value[start + number.len()..].starts_with(is_word)
    })
}

/// Whether the header fields of an INVITE, as names and values, ask to hide the caller (RFC 3323 §4.2). Older
/// peers say so in Remote-Party-ID.
pub fn asks_for_privacy<'a>(mut fields: impl Iterator<Item = (&'a [u8], &'a [u8])>) -> bool {
    fields.any(|(name, value)| {
        let values = || value.split(|octet| matches!(octet, b';' | b','));
        let mut priv_values = values().map(<[u8]>::trim_ascii);
        let hiding: &[&[u8]] = if name.eq_ignore_ascii_case(b"Privacy") {
            &[b"id", b"user", b"header"]
        } else if name.eq_ignore_ascii_case(b"Remote-Party-ID") {
            &[b"privacy=full", b"privacy=uri"]
        } else {
            return false;
        };
        priv_values.any(|value| hiding.iter().any(|known| value.eq_ignore_ascii_case(known)))
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn remote_party_id_asks_for_privacy() {
        let asks = |value: &str| {
            asks_for_privacy([(&b"Remote-Party-ID"[..], value.as_bytes())].into_iter())
        };
        assert!(asks("<sip:1@a>;party=calling;privacy=full"));
        assert!(!asks("<sip:1@a>;party=calling;privacy=off"));
    }

    #[test]
    fn pseudonym_depends_on_key_and_number() {
        let pseudonym = |key, number| PseudonymKey::new(&[key; 32]).pseudonym(number);
        assert_eq!(pseudonym(1, "+1555").len(), 16);
        assert_eq!(pseudonym(1, "+1555"), pseudonym(1, "+1555"));
        assert_ne!(pseudonym(1, "+1555"), pseudonym(2, "+1555"));
        assert_ne!(pseudonym(1, "+1555"), pseudonym(1, "+1556"));
    }

    #[test]
    fn hidden_number_is_found_in_any_spelling() {
        let asserted: (&[u8], &[u8]) = (b"P-Asserted-Identity", b"<tel:+14155550142>");
        let party = HiddenParty::new("101", [asserted].into_iter());
        for (name, value, is_shown) in [
            ("identity", "eyJhbGciOi", true),
            ("X-Caller", "(415) 555-0142", true),
            ("X-Caller", "%2B14155550142", true),
            ("X-Extension", "ext=101", true),
            ("X-Case", "41017", false),
            ("To", "<sip:+14155550100@example.test>", false),
        ] {
            let found = party.is_shown_by(name.as_bytes(), value.as_bytes());
            assert_eq!(found, is_shown, "{name}: {value}");
        }
    }
}
