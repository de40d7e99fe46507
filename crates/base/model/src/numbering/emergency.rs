//! The emergency numbers of countries, from libphonenumber's data.

use std::fmt;
use std::ops::RangeInclusive;

use super::plan::Plan;
use crate::{CountryCode, normalize};

/// Sorted by country.
static NUMBERS: &[(&str, &[&str])] = include!("generated/emergency.rs");

/// The numbers that every mobile phone treats as emergency numbers (3GPP TS 22.101 §10.1.1). They stand in for those of an
/// unknown country.
const UNIVERSAL: &[&str] = &["112", "911"];
/// Codes that withhold or show the caller's number for one call: those of North America, and of 3GPP TS 22.030 annex B.
const PRESENTATION_CODES: &[&str] = &["*67", "*82", "#31#", "*31#"];
/// The digits of a short code. A longer entry could be an ordinary number, and would open a way around all limits.
const SHORT_CODE_DIGITS: RangeInclusive<usize> = 2..=6;
/// The most entries of a list.
const MAX_ENTRIES: usize = 32;

/// The emergency numbers of an account: countries such as `US`, and short codes such as `933`. The empty list is the default,
/// and stands for the countries that the account calls from.
#[derive(Clone, PartialEq, Eq, Default, Debug)]
pub struct EmergencyNumbers(Box<[Entry]>);

#[derive(Clone, PartialEq, Eq, Debug)]
enum Entry {
    Country(CountryCode),
    ShortCode(Box<str>),
}

/// Why texts are not a list of emergency numbers.
#[derive(Clone, PartialEq, Eq, Debug, thiserror::Error)]
pub enum InvalidEmergencyNumber {
    /// An entry of no known form, or a country without known numbers.
    #[error(
        "{0:?} names no emergency numbers: write a country such as \"US\", or 2 to 6 digits such as \"933\""
    )]
    Entry(String),
    /// The list has this many entries.
    #[error("{0} entries are listed, and the maximum is {MAX_ENTRIES}: write countries")]
    TooMany(usize),
}

impl EmergencyNumbers {
    /// The first entry that is not a country.
    #[must_use]
    pub fn short_code(&self) -> Option<&str> {
        self.0.iter().find_map(|entry| match entry {
            Entry::ShortCode(code) => Some(&**code),
            Entry::Country(_) => None,
        })
    }

    /// Parses the entries.
    ///
    /// # Errors
    /// [`InvalidEmergencyNumber`].
    pub fn try_new(texts: &[impl AsRef<str>]) -> Result<Self, InvalidEmergencyNumber> {
        if texts.len() > MAX_ENTRIES {
            return Err(InvalidEmergencyNumber::TooMany(texts.len()));
        }
        let parse = |text: &str| {
            Entry::parse(text).ok_or_else(|| InvalidEmergencyNumber::Entry(text.to_owned()))
        };
        let entries = texts.iter().map(|text| parse(text.as_ref()));
        entries.collect::<Result<_, _>>().map(Self)
    }

    /// The entries, as [`Self::try_new`] reads them.
    #[must_use]
    pub fn to_texts(&self) -> Vec<String> {
        self.0.iter().map(ToString::to_string).collect()
    }

    /// The emergency number that a phone means by `dialled`, as a carrier expects it. The default list has the numbers of
    /// the countries `homes`, or 112 and 911 if none of these is known.
    ///
    /// `is_extension` says that an account has the dialled number. That only matters for 112 in North America, where it is
    /// an alias in mobile networks, and a common extension in offices.
    #[must_use]
    pub fn find(&self, dialled: &str, homes: &[CountryCode], is_extension: bool) -> Option<&str> {
        let number = normalize(without_service_codes(dialled));
        let digits = number.strip_prefix('+')?;
        let of_country = |country: &CountryCode| find_in_country(digits, *country, is_extension);
        if !self.0.is_empty() {
            return self.0.iter().find_map(|entry| match entry {
                Entry::Country(country) => of_country(country),
                Entry::ShortCode(code) => Some(&**code).filter(|code| *code == digits),
            });
        }
        if homes.iter().any(|country| numbers_of(*country).is_some()) {
            return homes.iter().find_map(of_country);
        }
        UNIVERSAL.iter().copied().find(|number| *number == digits)
    }

    /// The number for a call that names a service in place of a number (RFC 5031): 911 or 112 if the list has it, or else
    /// its first number.
    #[must_use]
    pub fn general(&self, homes: &[CountryCode]) -> &str {
        let of_country = |country: &CountryCode| {
            let numbers = numbers_of(*country)?;
            // 911 comes first, because landlines in North America do not know 112.
            let universal = UNIVERSAL.iter().rfind(|one| numbers.contains(one));
            universal.or(numbers.first()).copied()
        };
        let listed = self.0.iter().find_map(|entry| match entry {
            Entry::Country(country) => of_country(country),
            Entry::ShortCode(code) => UNIVERSAL.iter().copied().find(|one| *one == &**code),
        });
        match self.0.first() {
            Some(Entry::ShortCode(first)) => listed.unwrap_or(first),
            Some(Entry::Country(_)) | None => listed
                .or_else(|| homes.iter().find_map(of_country))
                .unwrap_or(UNIVERSAL[0]),
        }
    }
}

/// Removes what phones add to every number: a code for the caller's number in front, and the `#` that ends the dialling.
fn without_service_codes(dialled: &str) -> &str {
    let behind_code = PRESENTATION_CODES
        .iter()
        .find_map(|code| dialled.strip_prefix(code));
    behind_code.unwrap_or(dialled).trim_end_matches('#')
}

fn numbers_of(country: CountryCode) -> Option<&'static [&'static str]> {
    let found = NUMBERS.binary_search_by_key(&country.as_str(), |row| row.0);
    Some(NUMBERS[found.ok()?].1)
}

fn find_in_country(digits: &str, country: CountryCode, is_extension: bool) -> Option<&'static str> {
    let calling_code = Plan::of_country(country)?.code;
    if is_extension && calling_code == "1" && digits == "112" {
        return None;
    }
    // Offices in North America dial 9 for an outside line, and people keep that habit in an emergency.
    if !is_extension && calling_code == "1" && digits == "9911" {
        return Some("911");
    }
    // Softphones put their country's calling code in front of every number.
    let national = digits.strip_prefix(calling_code).filter(|_| !is_extension);
    let mut numbers = numbers_of(country)?.iter().copied();
    numbers.find(|number| *number == digits || Some(*number) == national)
}

impl Entry {
    fn parse(text: &str) -> Option<Self> {
        if text.bytes().all(|octet| octet.is_ascii_digit()) {
            return SHORT_CODE_DIGITS
                .contains(&text.len())
                .then(|| Self::ShortCode(text.into()));
        }
        let country = CountryCode::try_new(text).ok()?;
        numbers_of(country).map(|_| Self::Country(country))
    }
}

impl fmt::Display for Entry {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Country(country) => formatter.write_str(country.as_str()),
            Self::ShortCode(code) => formatter.write_str(code),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn countries(names: &str) -> Vec<CountryCode> {
        let codes = names.split_whitespace().map(CountryCode::try_new);
        codes.collect::<Result<_, _>>().expect("countries")
    }

    #[test]
    fn number_of_a_service_urn() {
        for (listed, homes, expected) in [
            (&[][..], "US", "911"),
            (&[], "DE", "112"),
            (&[], "", "112"),
            (&["933", "US"], "DE", "911"),
            (&["2222"], "US", "2222"),
        ] {
            let list = EmergencyNumbers::try_new(listed).expect("valid");
            assert_eq!(list.general(&countries(homes)), expected, "{listed:?}");
        }
    }

    #[test]
    fn default_list_follows_the_country() {
        let list = EmergencyNumbers::default();
        for (homes, dialled, expected) in [
            ("US", "911", Some("911")),
            ("US", "+1911", Some("911")),
            ("US", "9-1-1", Some("911")),
            ("US", "911#", Some("911")),
            ("US", "9911", Some("911")),
            ("US", "*67911", Some("911")),
            ("US", "*72911", None),
            ("US", "110", None),
            ("DE", "#31#112", Some("112")),
            ("US", "9115550100", None),
            ("DE", "+49110", Some("110")),
            ("DE", "911", None),
            ("AU", "000", Some("000")),
            ("US GB", "999", Some("999")),
            ("", "112", Some("112")),
            ("", "ann", None),
        ] {
            let found = list.find(dialled, &countries(homes), false);
            assert_eq!(found, expected, "{dialled} in {homes}");
        }
    }

    #[test]
    fn extension_only_keeps_an_alias() {
        let list = EmergencyNumbers::default();
        let find = |dialled, homes| list.find(dialled, &countries(homes), true);
        assert_eq!(find("112", "US"), None);
        assert_eq!(find("1911", "US"), None);
        assert_eq!(find("9911", "US"), None);
        assert_eq!(find("911", "US"), Some("911"));
        assert_eq!(find("112", "DE"), Some("112"));
    }

    #[test]
    fn own_list_replaces_the_country() {
        let list = EmergencyNumbers::try_new(&["GB", "933"]).expect("valid");
        let found = ["999", "933", "911"].map(|one| list.find(one, &countries("US"), false));
        assert_eq!(found, [Some("999"), Some("933"), None]);
    }

    #[test]
    fn ordinary_numbers_are_no_entries() {
        for text in ["", "9", "19005550100", "+911", "police"] {
            assert!(EmergencyNumbers::try_new(&[text]).is_err(), "{text}");
        }
    }
}
