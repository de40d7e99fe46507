//! Reads the numbers of inbound calls in the form that a carrier writes them.

use super::dialled::{EXTENSION_DIGITS, likely_reading};
use super::plan::{Plan, Reading};
use crate::number::cleaned;
use crate::{CountryCode, NumberBlock, PhoneNumber, international};

/// North American numbers have this many digits with their area code. Without it, they have no international form.
const NANP_DIGITS: usize = 10;

/// The forms beside E.164 in which the carrier of an inbound trunk writes numbers. The default has none.
#[derive(Clone, Copy, PartialEq, Eq, Default, Debug)]
pub struct ReceivedFormat<'a> {
    /// Digits in place of `+`, such as `00`; empty for none.
    pub international_prefix: &'a str,
    /// The country of national numbers. Its own international prefixes count as well.
    pub country: Option<CountryCode>,
}

impl ReceivedFormat<'_> {
    /// A number in E.164, with `+`. `None` if it has that form already, or has none: extensions, short codes, SIP users,
    /// and digits that fit no numbering plan.
    #[must_use]
    pub fn to_e164(self, number: &str) -> Option<String> {
        let number = cleaned(number);
        if !number.bytes().all(|octet| octet.is_ascii_digit()) {
            return None;
        }
        let abroad = international(&number, self.international_prefix);
        if abroad.starts_with('+') {
            return Some(abroad.into_owned());
        }
        let home = Plan::of_country(self.country?)?;
        let reading = likely_reading(&number, Some(home))?;
        let is_complete = number.len() > EXTENSION_DIGITS
            && reading.has_possible_length()
            && (reading.plan.code != "1" || reading.national.len() == NANP_DIGITS);
        is_complete.then(|| format!("+{}", reading.digits()))
    }

    /// Writes these numbers, prefixes and ranges in E.164, as far as they have that form.
    pub fn rewrite(self, entries: &mut [PhoneNumber]) {
        if self == Self::default() {
            return;
        }
        for entry in entries {
            if let Some(rewritten) = self.entry_in_e164(entry) {
                *entry = rewritten;
            }
        }
    }

    /// Like [`Self::to_e164`], for an entry of a list.
    #[must_use]
    pub fn entry_in_e164(self, entry: &PhoneNumber) -> Option<PhoneNumber> {
        if !entry.may_be_national() {
            return None;
        }
        let text = entry.as_str().trim_start_matches('+');
        let rewritten = if let Some((first, last)) = text.split_once("..") {
            let last = last.trim().trim_start_matches('+');
            format!("{}..{}", self.to_e164(first)?, self.to_e164(last)?)
        } else if let Some(digits) = text.strip_suffix('*') {
            format!("{}*", self.prefix_in_e164(digits)?)
        } else {
            // In Brazil, 00 and two digits choose a carrier. If the rest fits no plan, these digits were a country code.
            self.to_e164(text).or_else(|| {
                let abroad = PhoneNumber::new(text).without_prefix("00");
                let is_abroad = self.country.is_some() && abroad.as_str().starts_with('+');
                (is_abroad && abroad.fits_numbering_plan()).then(|| abroad.as_str().to_owned())
            })?
        };
        Some(PhoneNumber::new(&rewritten))
    }

    /// A prefix has no length that would tell its form, so it must begin with an international or a national prefix.
    fn prefix_in_e164(self, digits: &str) -> Option<String> {
        if !digits.bytes().all(|octet| octet.is_ascii_digit()) {
            return None;
        }
        let home = self.country.and_then(Plan::of_country);
        let abroad = home
            .into_iter()
            .flat_map(|home| home.international_prefixes.iter().copied().chain(["00"]))
            .chain([self.international_prefix])
            .map(|prefix| international(digits, prefix))
            .find(|number| number.starts_with('+'));
        if let Some(abroad) = abroad {
            return Some(abroad.into_owned());
        }
        let home = home?;
        // `00*` means all foreign numbers, which is no prefix in E.164.
        let national = digits
            .strip_prefix(home.national_prefix)
            .filter(|_| !digits.starts_with("00"))?;
        // Fewer digits may be a short code of a PBX, such as 1234*.
        (digits.starts_with('0') || (!home.national_prefix.is_empty() && digits.len() > 4))
            .then(|| format!("+{}{national}", home.code))
    }
}

/// Whether a number has the 0 of national calls behind its country code.
pub(crate) fn has_national_prefix(number: &str) -> bool {
    number
        .strip_prefix('+')
        .and_then(Reading::international)
        .is_some_and(|reading| {
            reading.plan.national_prefix == "0" && reading.national.starts_with('0')
        })
}

impl PhoneNumber {
    /// Whether the country or the international prefix of a trunk may give this entry another form. No country code begins
    /// with 0.
    #[must_use]
    pub fn may_be_national(&self) -> bool {
        matches!(
            self.as_str().as_bytes(),
            [b'0'..=b'9', ..] | [b'+', b'0', ..]
        )
    }

    /// Whether the number has the 0 of national calls behind its country code.
    #[must_use]
    pub fn has_national_prefix(&self) -> bool {
        has_national_prefix(self.as_str())
    }

    /// Whether this is a SIP user, or has at most six digits, so that it has a meaning only at one PBX or provider.
    /// Prefixes and ranges are no extensions.
    #[must_use]
    pub fn is_extension(&self) -> bool {
        let is_short = |digits: &str| digits.len() <= EXTENSION_DIGITS;
        if self.is_plain() {
            return is_short(self.comparison_key());
        }
        self.normalized().strip_prefix('+').is_none_or(is_short) && NumberBlock::of(self).is_none()
    }

    /// Whether the number begins with a country code, and has a length that the country uses.
    #[must_use]
    pub fn fits_numbering_plan(&self) -> bool {
        let number = self.normalized();
        let digits = number.strip_prefix('+');
        digits.is_some_and(|digits| digits.bytes().all(|octet| octet.is_ascii_digit()))
            && likely_reading(&number, None).is_some_and(Reading::has_possible_length)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn national_forms() {
        for (country, number, expected) in [
            ("US", "5105550100", Some("+15105550100")),
            ("US", "1 (510) 555-0100", Some("+15105550100")),
            ("US", "011493012345678", Some("+493012345678")),
            ("US", "442079460123", Some("+442079460123")),
            ("US", "5550100", None),
            ("US", "911", None),
            ("DE", "03012345678", Some("+493012345678")),
            ("DE", "0015105550100", Some("+15105550100")),
            ("DE", "493012345678", Some("+493012345678")),
            ("DE", "+493012345678", None),
            ("DE", "4711", None),
            ("DE", "anonymous", None),
            ("DE", "", None),
            ("GB", "02079460123", Some("+442079460123")),
            ("IT", "0612345678", Some("+390612345678")),
            ("ES", "912345678", Some("+34912345678")),
            ("RU", "84951234567", Some("+74951234567")),
        ] {
            let format = ReceivedFormat {
                international_prefix: "",
                country: CountryCode::try_new(country).ok(),
            };
            assert_eq!(format.to_e164(number).as_deref(), expected, "{number}");
        }
    }
}
