//! Parts of sentences.

/// The maximum number of listed values.
pub(super) const MAX_VALUES: usize = 5;

/// The maximum number of characters that are shown of a peer's text.
const MAX_CHARACTERS: usize = 128;

/// The id of a trunk or rule, with its name if it has one.
#[must_use]
pub fn label(id: &str, name: &str) -> String {
    match name {
        "" => id.to_owned(),
        name => format!("{id} ({name})"),
    }
}

/// A peer's text in quotes: shortened, and with control characters escaped.
#[must_use]
pub fn quoted(text: &str) -> String {
    format!("{:?}", shortened(text))
}

pub(super) fn shortened(text: &str) -> String {
    text.chars().take(MAX_CHARACTERS).collect()
}

/// The first values in quotes, and the number of the others.
#[must_use]
pub fn list(values: &[impl AsRef<str>]) -> String {
    let shown: Vec<_> = values
        .iter()
        .take(MAX_VALUES)
        .map(|value| quoted(value.as_ref()))
        .collect();
    match values.len() - shown.len() {
        0 if shown.is_empty() => "none".to_owned(),
        0 => shown.join(", "),
        more => format!("{} and {more} more", shown.join(", ")),
    }
}

/// Describes the difference of two normalised numbers that are probably meant to be equal.
pub(super) fn near_miss(one: &str, other: &str) -> Option<&'static str> {
    /// Shorter numbers are often alike by chance.
    const MIN_DIGITS: usize = 6;
    if one.eq_ignore_ascii_case(other) {
        return Some("in upper and lower case");
    }
    let [one, other] = [one, other].map(|number| number.trim_start_matches(['+', '0']));
    if one.len().min(other.len()) < MIN_DIGITS {
        return None;
    }
    if one.ends_with(other) || other.ends_with(one) {
        return Some("in the country code or a dialling prefix");
    }
    let [one, other] = [one, other].map(|number| number.trim_end_matches('*'));
    if one.starts_with(other) || other.starts_with(one) {
        return Some(
            "in further digits, and numbers are not prefixes unless an inbound trunk has them with * at the end",
        );
    }
    let different = one.bytes().zip(other.bytes()).filter(|(a, b)| a != b);
    (one.len() == other.len() && different.count() == 1).then_some("in one digit")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn near_misses() {
        for (dialled, word) in [
            ("+030123456", "country code"),
            ("+004930123456", "dialling prefix"),
            ("+493012345612", "further digits"),
            ("+4930123457", "one digit"),
        ] {
            let found = near_miss("+4930123456", dialled);
            assert!(found.is_some_and(|text| text.contains(word)), "{dialled}");
        }
        assert_eq!(near_miss("+4930123456", "+4930123477"), None);
        assert_eq!(near_miss("+4930123456", "+456"), None);
    }
}
