//! Chooses the attributes of a participant that its call's record keeps.

use tandem_model::{Attributes, attribute};

/// The most attributes in a record.
const MAX_ATTRIBUTES: usize = 64;
/// The most octets of their names and values together.
const MAX_ATTRIBUTES_LEN: usize = 8_000;

/// Attributes that repeat a field of the record, or that only mean something while the call is live.
const REPEATED: [&str; 15] = [
    attribute::ACCOUNT_ID,
    attribute::CALL_ID,
    attribute::CALL_ID_FULL,
    attribute::CALL_STATUS,
    attribute::CALL_TAG,
    attribute::HOSTNAME,
    attribute::PHONE_NUMBER,
    attribute::RULE_ID,
    attribute::TRUNK_ID,
    attribute::TRUNK_PHONE_NUMBER,
    attribute::ANNOUNCEMENT_PENDING,
    attribute::SAMPLE_RATE,
    attribute::SEND_ONLY,
    attribute::PEER_HOLD,
    attribute::HOLD,
];
/// Prefixes of attributes that are left out too: the times of a call, which the record has, and settings that its rule
/// has.
const REPEATED_PREFIXES: [&str; 3] = [
    attribute::LK_SIP_PREFIX,
    attribute::RING_PREFIX,
    attribute::WAIT_PREFIX,
];

/// Parts of names that announce a secret. Records are kept for years, and more people read them than are in a room.
const SECRET_WORDS: [&str; 10] = [
    "api-key",
    "api_key",
    "apikey",
    "authorization",
    "cookie",
    "credential",
    "passcode",
    "passw",
    "secret",
    "token",
];

/// The attributes for a record, sorted by name. One that does not fit is left out, and never cut.
pub(crate) fn for_record(attributes: &Attributes) -> Vec<(Box<str>, Box<str>)> {
    bounded(attributes.iter().map(|(name, value)| (&**name, &**value)))
}

/// Joins two results of [`for_record`]. The `preferred` ones win, both by name and if not all fit.
pub(crate) fn merged(
    preferred: Vec<(Box<str>, Box<str>)>,
    mut others: Vec<(Box<str>, Box<str>)>,
) -> Vec<(Box<str>, Box<str>)> {
    if preferred.is_empty() {
        return others;
    }
    others.retain(|(name, _)| preferred.iter().all(|(other, _)| other != name));
    others.splice(..0, preferred);
    let mut kept = bounded(others.iter().map(|(name, value)| (&**name, &**value)));
    kept.sort_unstable();
    kept
}

fn bounded<'a>(attributes: impl Iterator<Item = (&'a str, &'a str)>) -> Vec<(Box<str>, Box<str>)> {
    let mut kept = Vec::new();
    let mut free = MAX_ATTRIBUTES_LEN;
    for (name, value) in attributes {
        let len = name.len() + value.len();
        if kept.len() < MAX_ATTRIBUTES && len <= free && !is_repeated(name) && !is_secret(name) {
            free -= len;
            kept.push((name.into(), value.into()));
        }
    }
    kept
}

fn is_repeated(name: &str) -> bool {
    REPEATED.contains(&name)
        || REPEATED_PREFIXES
            .iter()
            .any(|prefix| name.starts_with(prefix))
}

/// Whether the name of an attribute announces a secret.
pub(crate) fn is_secret(name: &str) -> bool {
    let lower = name.to_ascii_lowercase();
    // "pin" must begin or end a word, because it is also a part of "shipping".
    let is_pin = |(at, word): (usize, &str)| {
        let is_within = |letter: char| letter.is_ascii_lowercase();
        let begins_word = name[at..].starts_with("Pi") || !lower[..at].ends_with(is_within);
        begins_word || !name[at + word.len()..].starts_with(is_within)
    };
    SECRET_WORDS.iter().any(|word| lower.contains(word)) || lower.match_indices("pin").any(is_pin)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn secrets_and_repetitions_are_left_out() {
        let names = [
            "customerPinCode",
            "lk.sip.inviteTime",
            "pin",
            "shipping",
            "sip.callID",
            "sip.h.x-api-key",
            "sip.h.x-case",
            "sip.h.x-userpin",
            "userPassword",
        ];
        let kept = for_record(&names.map(|name| (name.into(), "1".into())).into());
        let kept: Vec<_> = kept.iter().map(|(name, _)| &**name).collect();
        assert_eq!(kept, ["shipping", "sip.h.x-case"]);
    }

    #[test]
    fn preferred_attributes_displace_others() {
        let pair = |name: &str, value: &str| (name.into(), value.into());
        let others = Vec::from_iter((0..64).map(|number| pair(&format!("{number:02}"), "old")));
        let kept = merged(
            vec![pair("00", "new"), pair("sip.bye.x-result", "paid")],
            others,
        );
        assert_eq!(kept.len(), 64);
        assert_eq!(kept[..2], [pair("00", "new"), pair("01", "old")]);
        assert_eq!(kept[63], pair("sip.bye.x-result", "paid"));
    }

    #[test]
    fn number_and_size_are_bounded() {
        let count_kept = |value_len| {
            let pair = |number| (format!("{number:03}").into(), "x".repeat(value_len).into());
            for_record(&(0..100).map(pair).collect()).len()
        };
        assert_eq!(count_kept(1), 64);
        assert_eq!(count_kept(997), 8);
        assert_eq!(count_kept(9_000), 0);
    }
}
