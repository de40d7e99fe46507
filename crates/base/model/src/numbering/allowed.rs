//! Allow-lists of destinations, against toll fraud. A *surcharged* number is a premium-rate or satellite number, and
//! needs an entry that names its class or a prefix inside its range. The *home country* is the one in which national
//! numbers are read.

use std::fmt;

use super::DialledNumber;
use super::dialled::Number;
use super::plan::{Reading, Surcharge};
use crate::list_entry::{ANY, NONE};
use crate::{CountryCode, NumberBlock, PhoneNumber, ReasonCode};

/// The most entries of a list.
const MAX_ENTRIES: usize = 1_000;

/// The destinations that a trunk, key, token or account may call. The empty list is the default, and equals `*`.
///
/// | Entry | Allows |
/// |---|---|
/// | `*`, `any` | everything except premium-rate and satellite numbers |
/// | `DE` | the ordinary numbers of a country, and short codes if it is the home country |
/// | `none` | nothing |
/// | `+4930100..+4930149` | the ordinary numbers of this range |
/// | `+4930`, `+4930*` | ordinary numbers with this prefix; a prefix inside a premium-rate or satellite range allows these |
/// | `extensions` | SIP users, and up to six digits |
/// | `premium-rate`, `satellite` | all such numbers |
#[derive(Clone, PartialEq, Eq, Default, Debug)]
pub struct AllowedDestinations(Box<[Entry]>);

#[derive(Clone, PartialEq, Eq, Debug)]
enum Entry {
    Ordinary,
    Nothing,
    Range(PhoneNumber),
    Extensions,
    Country(CountryCode),
    /// Digits, without `+`.
    Prefix(Box<str>),
    Surcharged(Surcharge),
}

/// Why texts are not a list of destinations.
#[derive(Clone, PartialEq, Eq, Debug, thiserror::Error)]
pub enum InvalidDestination {
    /// An entry of no known form.
    #[error(
        "{0:?} is not a destination: write a country such as \"DE\", a prefix such as \"+4930\", \"extensions\", \"premium-rate\", \"satellite\" or \"*\""
    )]
    Entry(String),
    /// The list has this many entries.
    #[error("{0} destinations are listed, and the maximum is {MAX_ENTRIES}: use shorter prefixes")]
    TooMany(usize),
}

impl AllowedDestinations {
    /// Parses the entries.
    ///
    /// # Errors
    /// [`InvalidDestination`]. No entry is skipped, because an empty list would allow more.
    pub fn try_new(texts: &[impl AsRef<str>]) -> Result<Self, InvalidDestination> {
        if texts.len() > MAX_ENTRIES {
            return Err(InvalidDestination::TooMany(texts.len()));
        }
        let parse = |text: &str| {
            Entry::parse(text).ok_or_else(|| InvalidDestination::Entry(text.to_owned()))
        };
        texts
            .iter()
            .map(AsRef::as_ref)
            .filter(|text| *text != NONE || texts.iter().all(|other| other.as_ref() == NONE))
            .map(parse)
            .collect::<Result<_, _>>()
            .map(Self)
    }

    /// The list that allows only one country. Without a country it allows only extensions.
    #[must_use]
    pub fn from_country(country: Option<CountryCode>) -> Self {
        Self([country.map_or(Entry::Extensions, Entry::Country)].into())
    }

    /// The entries, as [`Self::try_new`] reads them.
    #[must_use]
    pub fn to_texts(&self) -> Vec<String> {
        self.0.iter().map(ToString::to_string).collect()
    }

    /// Whether this is the default list.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Whether the list has [`NONE`] or a range, which release 0.4.0 cannot read.
    #[must_use]
    pub fn has_none_or_range(&self) -> bool {
        self.0
            .iter()
            .any(|entry| matches!(entry, Entry::Nothing | Entry::Range(_)))
    }

    /// Checks that a number may be called.
    ///
    /// # Errors
    /// [`ReasonCode::PremiumDestination`] or [`ReasonCode::DestinationNotAllowed`].
    pub fn check(&self, dialled: &DialledNumber) -> Result<(), ReasonCode> {
        let is_named = |(surcharge, digits): &(Surcharge, String)| {
            self.0
                .iter()
                .any(|entry| entry.allows_surcharged(*surcharge, digits))
        };
        if !dialled.surcharges.iter().all(is_named) {
            return Err(ReasonCode::PremiumDestination);
        }
        if self.is_empty() || self.0.contains(&Entry::Ordinary) {
            return Ok(());
        }
        let is_allowed = if dialled.numbers.is_empty() {
            // Emergency numbers are short codes, so they must work wherever the home country is allowed.
            let has_home = dialled
                .home
                .is_some_and(|home| self.0.contains(&Entry::Country(home)));
            has_home || self.0.contains(&Entry::Extensions)
        } else {
            dialled.numbers.iter().all(|number| {
                self.0.iter().any(|entry| entry.allows(number))
                    || dialled
                        .surcharges
                        .iter()
                        .any(|surcharge| surcharge.1 == number.digits)
            })
        };
        is_allowed
            .then_some(())
            .ok_or(ReasonCode::DestinationNotAllowed)
    }
}

impl Entry {
    fn parse(text: &str) -> Option<Self> {
        Some(match text {
            "*" | ANY => Self::Ordinary,
            NONE => Self::Nothing,
            "extensions" => Self::Extensions,
            "premium-rate" => Self::Surcharged(Surcharge::PremiumRate),
            "satellite" => Self::Surcharged(Surcharge::Satellite),
            _ if text.contains("..") => Self::Range(
                PhoneNumber::read_entry(text)
                    .ok()
                    .filter(|range| NumberBlock::of(range).is_some() && !range.may_be_national())?,
            ),
            _ => match PhoneNumber::read_prefix(text) {
                Some(digits) => Self::Prefix(digits.into()),
                None => Self::Country(CountryCode::try_new(text).ok()?),
            },
        })
    }

    fn allows(&self, number: &Number) -> bool {
        match self {
            Self::Ordinary => true,
            Self::Country(country) => country.as_str() == number.country,
            Self::Prefix(prefix) => number.digits.starts_with(&**prefix),
            Self::Range(range) => range.covers(&format!("+{}", number.digits)),
            Self::Nothing | Self::Extensions | Self::Surcharged(_) => false,
        }
    }

    fn allows_surcharged(&self, surcharge: Surcharge, digits: &str) -> bool {
        match self {
            Self::Surcharged(allowed) => *allowed == surcharge,
            Self::Prefix(prefix) => {
                digits.starts_with(&**prefix)
                    && Reading::international(prefix)
                        .and_then(Reading::surcharge)
                        .is_some()
            }
            Self::Ordinary
            | Self::Nothing
            | Self::Range(_)
            | Self::Extensions
            | Self::Country(_) => false,
        }
    }
}

impl fmt::Display for Entry {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Ordinary => formatter.write_str("*"),
            Self::Nothing => formatter.write_str(NONE),
            Self::Range(range) => formatter.write_str(range.as_str()),
            Self::Extensions => formatter.write_str("extensions"),
            Self::Country(country) => formatter.write_str(country.as_str()),
            Self::Prefix(digits) => write!(formatter, "+{digits}"),
            Self::Surcharged(surcharge) => formatter.write_str(surcharge.name()),
        }
    }
}
