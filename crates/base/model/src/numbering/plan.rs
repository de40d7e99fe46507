//! Numbering plans, from libphonenumber's data.
//!
//! A *plan* describes the numbers of one calling code, such as 49. A *reading* is one interpretation of dialled digits:
//! a plan and a national number. The *national prefix* is dialled before a national number inside the country, such as
//! `0`. An *international prefix* is dialled in place of `+`, such as `00`.

use strum::IntoStaticStr;

use crate::CountryCode;

/// Sorted by calling code, as text.
static PLANS: &[Plan] = include!("generated/plans.rs");

/// Inmarsat, global mobile satellite systems, and international networks such as Thuraya (ITU-T E.164).
const SATELLITE_CODES: [&str; 4] = ["870", "881", "882", "883"];
/// The fewest digits of a satellite phone behind its calling code.
const SATELLITE_DIGITS: usize = 8;
/// The most common length of national numbers in the plans that have several.
const USUAL_DIGITS: usize = 10;

/// A class of numbers whose calls cost far more than others.
#[derive(Clone, Copy, PartialEq, Eq, Debug, IntoStaticStr)]
#[strum(serialize_all = "kebab-case")]
pub(super) enum Surcharge {
    PremiumRate,
    Satellite,
}

impl Surcharge {
    pub(super) fn name(self) -> &'static str {
        self.into()
    }
}

/// The numbers behind one calling code.
pub(super) struct Plan {
    pub(super) code: &'static str,
    /// Empty for a global service.
    country: &'static str,
    /// Countries that share the code, with their leading digits.
    other_countries: &'static [(&'static str, &'static [&'static str])],
    pub(super) national_prefix: &'static str,
    /// Longest first.
    pub(super) international_prefixes: &'static [&'static str],
    lengths: Lengths,
    premium: &'static [PremiumRange],
}

/// A set of lengths of national numbers, one bit for each.
#[derive(Clone, Copy)]
struct Lengths(u32);

impl Lengths {
    fn contains(self, length: usize) -> bool {
        length < 32 && (self.0 >> length) & 1 == 1
    }

    fn shortest(self) -> usize {
        self.0.trailing_zeros() as usize
    }

    fn longest(self) -> usize {
        self.0.checked_ilog2().unwrap_or_default() as usize
    }
}

struct PremiumRange {
    prefix: &'static str,
    lengths: Lengths,
    /// Lengths of ordinary numbers with the same prefix. All other lengths count as premium-rate, because exchanges
    /// ignore surplus digits.
    ordinary: Lengths,
}

const fn range(prefix: &'static str, lengths: Lengths, ordinary: Lengths) -> PremiumRange {
    PremiumRange {
        prefix,
        lengths,
        ordinary,
    }
}

impl Plan {
    pub(super) fn of_country(country: CountryCode) -> Option<&'static Self> {
        let wanted = country.as_str();
        PLANS.iter().find(|plan| {
            plan.country == wanted
                || plan
                    .other_countries
                    .iter()
                    .any(|country| country.0 == wanted)
        })
    }
}

/// Digits, read as a number of one plan.
#[derive(Clone, Copy)]
pub(super) struct Reading<'a> {
    pub(super) plan: &'static Plan,
    pub(super) national: &'a str,
}

impl<'a> Reading<'a> {
    /// A possible length of national numbers that begin with these digits: the one nearest to [`USUAL_DIGITS`].
    pub(super) fn usual_length(self) -> Option<usize> {
        let lengths = self.plan.lengths;
        (self.national.len() + 1..=lengths.longest())
            .filter(|length| lengths.contains(*length))
            .min_by_key(|length| length.abs_diff(USUAL_DIGITS))
    }

    /// Reads digits that begin with a calling code; `None` if the code is not assigned.
    pub(super) fn international(digits: &'a str) -> Option<Self> {
        // Calling codes have one to three digits, and none is the beginning of another.
        (1..=3).find_map(|length| {
            let (code, national) = digits.split_at_checked(length)?;
            let plan = &PLANS[PLANS.binary_search_by_key(&code, |plan| plan.code).ok()?];
            Some(Self { plan, national })
        })
    }

    /// Removes the national prefix, which many providers also accept behind a calling code.
    pub(super) fn without_national_prefix(self) -> Option<Self> {
        let national = self.national.strip_prefix(self.plan.national_prefix)?;
        Some(Self { national, ..self })
    }

    pub(super) fn has_possible_length(self) -> bool {
        self.plan.lengths.contains(self.national.len())
    }

    pub(super) fn is_too_long(self) -> bool {
        self.national.len() > self.plan.lengths.longest()
    }

    /// The ISO 3166-1 code; empty for a global service.
    pub(super) fn country(self) -> &'static str {
        // Every call asks, and +1 has a hundred such areas. `starts_with` would call `memcmp` for each.
        let is_in = |area: &&str| self.national.bytes().take(area.len()).eq(area.bytes());
        let other = self
            .plan
            .other_countries
            .iter()
            .find(|country| country.1.iter().any(is_in));
        other.map_or(self.plan.country, |one| one.0)
    }

    /// The surcharge of the range that the digits begin with, and whether there are enough digits for a number.
    pub(super) fn surcharge(self) -> Option<(Surcharge, bool)> {
        let length = self.national.len();
        if SATELLITE_CODES.contains(&self.plan.code) {
            return Some((Surcharge::Satellite, length >= SATELLITE_DIGITS));
        }
        let range = self.plan.premium.iter().find(|range| {
            self.national.starts_with(range.prefix) && !range.ordinary.contains(length)
        })?;
        Some((Surcharge::PremiumRate, length >= range.lengths.shortest()))
    }

    /// The digits of the E.164 number.
    pub(super) fn digits(self) -> String {
        [self.plan.code, self.national].concat()
    }
}
