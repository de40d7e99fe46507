//! Finds out where a dial string may lead, for the checks against toll fraud.
//!
//! A *reading* is one interpretation of digits: a country's numbering plan and a national number. `home` is the country
//! in which national numbers are read. A *surcharge* marks a premium-rate or satellite number. A *technical prefix* is
//! digits before the number that a provider uses for routing or billing.
//!
//! The text is cleaned and split into parts that look like numbers. Each part gives its most likely reading, and all of
//! its readings are searched for surcharges. The same is done for further numbers that a provider may find in the text,
//! such as the parameter `rn`.

use percent_encoding::percent_decode_str;

use super::plan::{Plan, Reading, Surcharge};
use crate::number::{digit, is_invisible, is_separator};
use crate::{CountryCode, PhoneNumber};

/// The most digits of an extension or short code.
pub(super) const EXTENSION_DIGITS: usize = 6;
/// The most digits of a number that lacks its area code.
pub(super) const LOCAL_DIGITS: usize = 7;
/// The most digits of a technical prefix that `*`, `#` or `+` separates from the number.
const TECHNICAL_PREFIX_DIGITS: usize = 9;
/// The most digits of an international number (ITU-T E.164 §6.1).
const E164_DIGITS: usize = 15;
/// The fewest digits of a number that is sought behind an unknown prefix. Shorter endings often match by chance.
const SOUGHT_DIGITS: usize = 11;
/// The digit with which most private exchanges reach the public network.
const OUTSIDE_LINE: char = '9';
/// International prefixes that providers accept in any country, longest first.
const COMMON_PREFIXES: [&str; 3] = ["0011", "011", "00"];

/// The destinations that a provider may connect a dial string to.
///
/// Only the provider knows how it reads digits without `+`. The most likely reading therefore decides the country, and
/// every possible reading is searched for premium-rate and satellite numbers.
pub struct DialledNumber {
    /// The most likely reading of each number in the string. Empty for extensions, short codes and SIP users.
    pub(super) numbers: Vec<Number>,
    /// The E.164 digits of the readings that have a surcharge.
    pub(super) surcharges: Vec<(Surcharge, String)>,
    pub(super) home: Option<CountryCode>,
}

/// An international number. The default stands for digits that fit no numbering plan.
#[derive(Default)]
pub(super) struct Number {
    pub(super) digits: String,
    pub(super) country: &'static str,
    calling_code: &'static str,
}

impl DialledNumber {
    /// Reads a phone number or the user part of a URI, in any spelling. National numbers belong to the country `home`:
    /// see [`OutboundTrunkSpec::home_country`](crate::OutboundTrunkSpec::home_country).
    #[must_use]
    pub fn new(text: &str, home: Option<CountryCode>) -> Self {
        let mut dialled = Self::read(text, home);
        for other in other_numbers(text, home) {
            let other = Self::read(&other, home);
            dialled.numbers.extend(other.numbers);
            dialled.surcharges.extend(other.surcharges);
        }
        dialled
    }

    fn read(text: &str, home: Option<CountryCode>) -> Self {
        let text = dial_string(text);
        let plan = home.and_then(Plan::of_country);
        let mut dialled = Self {
            numbers: Vec::new(),
            surcharges: Vec::new(),
            home,
        };
        let is_dialled = |letter: char| letter.is_ascii_digit() || letter == '+';
        let is_number = |part: &&str| part.len() > EXTENSION_DIGITS || part.starts_with('+');
        // Each `+` begins a number of its own, also in the middle of the text.
        let spaced = text.replace('+', " +");
        let mut parts: Vec<&str> = spaced
            .split(|letter| !is_dialled(letter))
            .filter(is_number)
            .collect();
        if parts.len() > 1 && is_technical_prefix(parts[0], plan) {
            parts.remove(0);
        }
        let keyed = on_keypad(&text);
        if !parts.contains(&keyed.as_str()) {
            dialled.seek_surcharges(&keyed, plan, parts.is_empty());
        }
        for part in &parts {
            dialled.seek_surcharges(part, plan, true);
        }
        if parts.is_empty() {
            parts.extend(Some(keyed.as_str()).filter(is_number));
        }
        let number = |reading: Reading<'_>| Number {
            digits: reading.digits(),
            country: reading.country(),
            calling_code: reading.plan.code,
        };
        let readings = parts.iter().map(|part| likely_reading(part, plan));
        dialled.numbers = readings
            .map(|one| one.map(number).unwrap_or_default())
            .collect();
        dialled
    }

    /// The destination without personal data: a country such as `DE`, the code of a global service such as `+800`,
    /// `premium-rate`, `satellite` or `unknown`. `None` for extensions, short codes and SIP users.
    #[must_use]
    pub fn destination(&self) -> Option<String> {
        if let Some((surcharge, _)) = self.surcharges.first() {
            return Some(surcharge.name().to_owned());
        }
        let number = self.numbers.first()?;
        Some(match (number.country, number.calling_code) {
            ("", "") => "unknown".to_owned(),
            ("", code) => format!("+{code}"),
            (country, _) => country.to_owned(),
        })
    }

    /// The most likely reading in E.164, with `+`. `None` unless the text has exactly one number of a known plan.
    #[must_use]
    pub fn international_form(&self) -> Option<String> {
        let [number] = self.numbers.as_slice() else {
            return None;
        };
        (!number.digits.is_empty()).then(|| format!("+{}", number.digits))
    }

    /// Adds each premium-rate or satellite reading of `part` to `self.surcharges`. With `may_have_prefix`, a part that
    /// has no plausible reading is also searched for an international number at its end.
    fn seek_surcharges(&mut self, part: &str, home: Option<&'static Plan>, may_have_prefix: bool) {
        let digits = part.trim_start_matches('+');
        let has_plus = digits.len() < part.len();
        if !has_plus && digits.len() <= EXTENSION_DIGITS {
            return;
        }
        let mut readings: Vec<_> = Reading::international(digits).into_iter().collect();
        if !has_plus || readings.is_empty() {
            readings.extend(behind_prefix(digits, home));
            let outside = digits
                .strip_prefix(OUTSIDE_LINE)
                .filter(|rest| rest.len() >= SOUGHT_DIGITS);
            readings.extend(behind_prefix(outside.unwrap_or_default(), home));
            readings.extend(home.map(|plan| Reading {
                plan,
                national: digits,
            }));
        }
        let is_understood = match likely_reading(part, home) {
            Some(reading) => has_plus || reading.has_possible_length(),
            None => has_plus && digits.len() < E164_DIGITS && !digits.starts_with('0'),
        };
        if may_have_prefix && !is_understood {
            let starts =
                (SOUGHT_DIGITS..=E164_DIGITS).filter_map(|length| digits.len().checked_sub(length));
            let endings = starts.filter_map(|start| Reading::international(digits.get(start..)?));
            readings.extend(endings.filter(|ending| ending.has_possible_length()));
        }
        let variants = readings.into_iter().flat_map(|reading| {
            let shorter = reading.without_national_prefix();
            [(Some(reading), has_plus), (shorter, false)]
        });
        for (reading, is_certain) in variants {
            if let Some(reading) = reading
                && let Some((surcharge, is_complete)) = reading.surcharge()
                && (is_complete || is_certain)
            {
                self.surcharges.push((surcharge, reading.digits()));
            }
        }
    }
}

impl PhoneNumber {
    /// The first number that begins with these digits, which include the calling code. Zeros fill it to its country's usual length.
    #[must_use]
    pub fn first_with_prefix(digits: &str) -> Self {
        let length = Reading::international(digits)
            .and_then(|reading| Some(reading.plan.code.len() + reading.usual_length()?))
            .unwrap_or_default();
        Self::new(&format!("+{digits:0<length$}"))
    }

    /// The country of an international number; `None` for other numbers and for global services.
    #[must_use]
    pub fn country(&self) -> Option<CountryCode> {
        let text = self.as_str();
        let reading = match text.strip_prefix('+') {
            Some(digits) => Reading::international(digits)?,
            None => Reading::international(text)
                .filter(|one| text.len() >= SOUGHT_DIGITS && one.has_possible_length())?,
        };
        CountryCode::try_new(reading.country()).ok()
    }

    /// The digits after the country code, which every spelling of an international number has. All of any other number.
    #[must_use]
    pub fn significant_digits(&self) -> &str {
        let digits = self.as_str().trim_start_matches('+');
        Reading::international(digits)
            .filter(|reading| self.country().is_some() && reading.national.len() >= LOCAL_DIGITS)
            .map_or(digits, |reading| reading.national)
    }
}

/// Removes escapes, separators and parameters, and puts a global `phone-context` in front (RFC 3966 §5.1.5).
fn dial_string(text: &str) -> String {
    let text = percent_decode_str(text)
        .decode_utf8_lossy()
        .to_ascii_lowercase();
    let mut parts = text.split(';').skip_while(|part| part.is_empty());
    let number = parts.next().unwrap_or_default();
    let context = parts.find_map(|part| part.strip_prefix("phone-context="));
    let context =
        context.filter(|context| context.starts_with('+') && !number.starts_with(['+', '0']));
    let letters = context.unwrap_or_default().chars().chain(number.chars());
    letters
        .filter(|letter| !is_separator(*letter) && !is_invisible(*letter))
        .map(|letter| digit(letter).unwrap_or(letter))
        .collect()
}

/// Further numbers that a provider may find in the text. It may ignore `phone-context`, route by `rn` (RFC 4694), or
/// skip everything but digits.
fn other_numbers(text: &str, home: Option<CountryCode>) -> Vec<String> {
    let text = percent_decode_str(text)
        .decode_utf8_lossy()
        .to_ascii_lowercase();
    let mut parts = text.split(';').skip_while(|part| part.is_empty());
    let number = dial_string(parts.next().unwrap_or_default());
    let routing_numbers = parts.filter_map(|part| part.strip_prefix("rn="));
    let mut others: Vec<String> = routing_numbers.map(str::to_owned).collect();
    others.extend(joined_digits(&number, home));
    if text.contains(";phone-context=") {
        others.push(number);
    }
    others
}

/// The number that other characters have cut into pieces, as in `1876*555*0100`. `None` behind a technical prefix.
fn joined_digits(text: &str, home: Option<CountryCode>) -> Option<String> {
    let digits = text.trim_start_matches('+');
    let pieces: Vec<&str> = digits
        .split(|letter: char| !letter.is_ascii_digit())
        .collect();
    let plus = if text.starts_with('+') { "+" } else { "" };
    let joined = format!("{plus}{}", pieces.concat());
    let is_international = !plus.is_empty()
        || COMMON_PREFIXES
            .iter()
            .any(|prefix| text.starts_with(*prefix));
    let is_cut = pieces.len() > 1
        && !pieces[0].is_empty()
        && (is_international || pieces.iter().all(|piece| piece.len() <= LOCAL_DIGITS));
    let is_number = joined.len() >= SOUGHT_DIGITS
        && likely_reading(&joined, home.and_then(Plan::of_country))
            .is_some_and(Reading::has_possible_length);
    (is_cut && is_number).then_some(joined)
}

/// The digits that a keypad gives for the text, as for 1-900-FLOWERS (ITU-T E.161). Empty for a name.
fn on_keypad(text: &str) -> String {
    const KEYS: &[u8; 26] = b"22233344455566677778889999";
    let is_vanity = text.len() <= E164_DIGITS
        && text
            .bytes()
            .take(4)
            .all(|octet| !octet.is_ascii_lowercase());
    if !is_vanity && text.contains(char::is_alphabetic) {
        return String::new();
    }
    let key = |(at, octet): (usize, u8)| match octet {
        b'+' if at == 0 => Some('+'),
        b'0'..=b'9' => Some(char::from(octet)),
        b'a'..=b'z' => Some(char::from(KEYS[usize::from(octet - b'a')])),
        _ => None,
    };
    text.bytes().enumerate().filter_map(key).collect()
}

fn is_technical_prefix(part: &str, home: Option<&'static Plan>) -> bool {
    part.len() <= TECHNICAL_PREFIX_DIGITS
        && !part.starts_with('+')
        && !likely_reading(part, home)
            .is_some_and(|one| one.plan.code != "1" && one.has_possible_length())
}

/// The readings of digits that begin with an international prefix, those of the home country first.
fn behind_prefix<'a>(
    digits: &'a str,
    home: Option<&'static Plan>,
) -> impl Iterator<Item = Reading<'a>> {
    let own = home
        .map(|plan| plan.international_prefixes)
        .unwrap_or_default();
    let prefixes = own.iter().copied().chain(COMMON_PREFIXES);
    prefixes.filter_map(move |prefix| Reading::international(digits.strip_prefix(prefix)?))
}

/// `None` for digits that fit no plan: they may be any number behind a technical prefix.
pub(super) fn likely_reading<'a>(
    part: &'a str,
    home: Option<&'static Plan>,
) -> Option<Reading<'a>> {
    let fits = |reading: &Reading<'_>| !reading.is_too_long();
    if let Some(digits) = part.strip_prefix('+') {
        return Reading::international(digits).filter(fits);
    }
    let is_possible = |reading: &Reading<'_>| reading.has_possible_length();
    let abroad = behind_prefix(part, home).find(fits);
    let Some(plan) = home else {
        return abroad.or_else(|| Reading::international(part).filter(fits));
    };
    let mut own_prefixes = plan.international_prefixes.iter();
    if part.starts_with("00") || own_prefixes.any(|prefix| part.starts_with(prefix)) {
        return abroad;
    }
    let local = Reading {
        plan,
        national: part,
    };
    // In North America the national prefix is optional.
    let national = local
        .without_national_prefix()
        .or(Some(local).filter(|_| plan.code == "1"));
    // Without a national prefix, only the length tells a national number from an international one.
    let is_ambiguous = plan.national_prefix.is_empty() && part.len() >= SOUGHT_DIGITS;
    let international = Reading::international(part).filter(fits);
    let national = national
        .filter(is_possible)
        .filter(|_| !is_ambiguous || international.is_none());
    // 011 also begins national numbers, such as those of Leeds, which are shorter.
    let abroad = abroad.filter(|_| national.is_none() || part.len() > SOUGHT_DIGITS);
    abroad.or(national).or(international)
}
