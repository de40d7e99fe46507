//! The strict reader of the numbers that users write, in any API, file or form.
//!
//! [`PhoneNumber::new`] reads SIP messages and the log, and so must accept anything. This reader gives the same number for
//! ordinary spellings, and refuses a text whose digits are lost or ambiguous.

use crate::list_entry::NONE;
use crate::number::{MAX_DIGITS, digit, is_invisible, without_uri};
use crate::numbering::has_national_prefix;
use crate::{InvalidBlock, InvalidNumber, NumberBlock, PhoneNumber, international};

/// The most digits of E.164.
const E164_DIGITS: usize = 15;
/// The fewest digits of a whole local number.
const LOCAL_DIGITS: usize = 7;
/// The most digits of a country code and an area code, which a slash may follow.
const AREA_DIGITS: usize = 8;
/// Spreadsheets and programs write these for a missing value.
const PLACEHOLDERS: [&str; 13] = [
    "n/a",
    "na",
    "n.a",
    "n.a.",
    "k.a.",
    "nan",
    "nil",
    "null",
    "none",
    "any",
    "tbd",
    "undefined",
    "(blank)",
];
/// The parameters of a number that have no value (RFC 4694, RFC 4759).
const FLAGS: [&str; 2] = ["npdi", "enumdi"];

impl PhoneNumber {
    /// Reads one number or SIP user that a user has written.
    ///
    /// # Errors
    /// [`InvalidNumber`], with the cause.
    pub fn read(text: &str) -> Result<Self, InvalidNumber> {
        let text = without_apostrophe(text);
        let number = Self::new(text);
        if number.is_plain() && number.as_str() == text && text.len() <= E164_DIGITS {
            return Ok(number);
        }
        let written = without_uri(text);
        check_cell(written)?;
        number.check()?;
        check_is_one(text)?;
        if !number.is_plain() {
            return check_user(number.as_str()).map(|()| number);
        }
        // The escapes of a URL have digits of their own.
        if written.contains('%') {
            return check_length(&number, "").map(|()| number);
        }
        let number = Self::new(&without_trunk_zero(written));
        check_length(&number, written)?;
        if number.as_str() != written && has_national_prefix(&international(number.as_str(), "00"))
        {
            return Err(InvalidNumber::NationalPrefix);
        }
        Ok(number)
    }

    /// The number of a text that has passed [`Self::read`], or that an earlier release has stored.
    #[must_use]
    pub fn from_checked(text: &str) -> Self {
        Self::read(text).unwrap_or_else(|_| Self::new(text))
    }

    /// Reads an entry of a list: a number, a SIP user, a prefix, a range, or [`NONE`].
    ///
    /// The ends of a range in national form get a `+` before their 0, as the numbers of calls do until a trunk's country is
    /// applied.
    ///
    /// # Errors
    /// [`InvalidNumber`], with the cause.
    pub fn read_entry(text: &str) -> Result<Self, InvalidNumber> {
        if text == NONE {
            return Ok(Self::new(NONE));
        }
        let text = without_apostrophe(text);
        let ends = text.split_once("..");
        let Some((first, last)) = ends.filter(|(first, _)| Self::new(first).is_plain()) else {
            return Self::read(text);
        };
        let as_written = Self::new(text);
        if NumberBlock::of(&as_written).is_some() {
            return Ok(as_written);
        }
        let end = |text| match Self::read(text) {
            Ok(end) if end.as_str().starts_with('0') => Ok(format!("+{}", end.as_str())),
            Ok(end) => Ok(end.as_str().to_owned()),
            Err(_) => Err(InvalidBlock::End),
        };
        let range = Self::new(&format!("{}..{}", end(first)?, end(last)?));
        NumberBlock::parse(&range).unwrap_or(Err(InvalidBlock::End))?;
        Ok(range)
    }

    /// Whether a stored number can have this spelling. Only the catalog knows whether such a text is new, or is sent back by
    /// a client that has read it, so the catalog judges it.
    #[must_use]
    pub fn is_stored_spelling(text: &str) -> bool {
        Self::new(text).as_str() == text
    }

    /// Reads the digits with which numbers begin, such as `+49 30`, `004930` or `+4930*`, and returns them without `+`.
    #[must_use]
    pub fn read_prefix(text: &str) -> Option<String> {
        let number = Self::read(text).ok()?;
        let prefix = number.as_str().strip_suffix('*').unwrap_or(number.as_str());
        let prefix = international(prefix, "00");
        let digits = prefix.strip_prefix('+')?;
        (is_digits(digits) && digits.len() <= E164_DIGITS && !digits.starts_with('0'))
            .then(|| digits.to_owned())
    }
}

/// An apostrophe makes a spreadsheet keep a cell as text, and some exports include it.
fn without_apostrophe(text: &str) -> &str {
    let text = text.trim_matches(|letter: char| letter.is_whitespace() || is_invisible(letter));
    text.strip_prefix(['\'', '\u{2018}', '\u{2019}'])
        .filter(|rest| !rest.contains(char::is_alphabetic))
        .unwrap_or(text)
}

fn is_digits(text: &str) -> bool {
    !text.is_empty() && text.bytes().all(|octet| octet.is_ascii_digit())
}

fn digits(text: &str) -> String {
    text.chars().filter_map(digit).collect()
}

/// Refuses the values that a spreadsheet makes of a number, or writes in place of one.
fn check_cell(text: &str) -> Result<(), InvalidNumber> {
    let lower = text.to_ascii_lowercase();
    let is_error = lower.starts_with('#') && lower.contains(char::is_alphabetic);
    if is_error || PLACEHOLDERS.contains(&lower.as_str()) {
        return Err(InvalidNumber::Placeholder);
    }
    let unsigned = lower.trim_start_matches(['+', '-', '\'']);
    if let Some((mantissa, exponent)) = unsigned.split_once('e')
        && mantissa.splitn(2, ['.', ',']).all(is_digits)
        && is_digits(exponent.trim_start_matches(['+', '-']))
        // A SIP user may be hexadecimal, as 123e456.
        && !(is_digits(mantissa) && is_digits(exponent))
    {
        return Err(InvalidNumber::Scientific);
    }
    if let Some((whole, fraction)) = unsigned.split_once('.')
        && is_digits(whole)
        && is_digits(fraction)
    {
        let is_zero = fraction.bytes().all(|octet| octet == b'0');
        let signs = [is_zero, fraction.len() <= 2, whole.len() > AREA_DIGITS];
        // Each alone also fits a dot between groups of digits, as in 555.0000.
        if signs.into_iter().filter(|sign| *sign).count() >= 2 {
            return Err(InvalidNumber::Decimal);
        }
    }
    // A cell's format may add blanks to the digits, and still keep the decimals.
    let is_formatted = [".0", ".00"]
        .iter()
        .filter_map(|decimals| unsigned.strip_suffix(decimals))
        .any(|whole| !whole.contains('.') && PhoneNumber::new(whole).is_plain());
    if is_formatted {
        return Err(InvalidNumber::Decimal);
    }
    if lower.strip_prefix('-').is_some_and(is_digits) {
        return Err(InvalidNumber::Negative);
    }
    Ok(())
}

/// Refuses a second number or URI, which the tolerant reader would drop as a parameter or a host.
fn check_is_one(text: &str) -> Result<(), InvalidNumber> {
    let text = text.trim_end_matches('>');
    let (user, host) = text.split_once('@').unwrap_or((text, ""));
    let is_parameter = |parameter: &str| match parameter.split_once('=') {
        Some((name, value)) => {
            name.starts_with(char::is_alphabetic) && !value.contains(char::is_whitespace)
        }
        None => {
            parameter.is_empty()
                || FLAGS
                    .iter()
                    .any(|flag| parameter.eq_ignore_ascii_case(flag))
        }
    };
    let is_one = user.split(';').skip(1).all(is_parameter)
        && !text.contains(',')
        && !host.contains(|letter: char| letter == '@' || letter.is_whitespace());
    is_one.then_some(()).ok_or(InvalidNumber::Several)
}

/// Checks a text that is more than digits: a SIP user, a short code or a prefix.
fn check_user(user: &str) -> Result<(), InvalidNumber> {
    if !user.contains(char::is_alphanumeric) {
        return Err(InvalidNumber::Empty);
    }
    let lower = user.to_ascii_lowercase();
    let has_extension = ["ext.", "ext", "x"]
        .iter()
        .filter_map(|mark| lower.split_once(mark))
        .any(|(number, extension)| {
            let number = PhoneNumber::new(number);
            number.is_plain() && number.as_str().len() >= LOCAL_DIGITS && is_digits(extension)
        });
    if has_extension {
        return Err(InvalidNumber::Extension);
    }
    Ok(())
}

/// Drops the 0 of `0049 (0)30`, which is only dialled within the country. In Italy it is a part of the number.
fn without_trunk_zero(written: &str) -> String {
    let Some((before, after)) = written.split_once("(0)") else {
        return written.to_owned();
    };
    let is_kept = matches!(digits(before).trim_start_matches('0'), "" | "39");
    [before, if is_kept { "0" } else { "" }, after].concat()
}

/// Refuses numbers that have run together. A carrier's technical prefix or the extension of a PBX may make one number longer
/// than E.164 allows, but programs write those without blanks.
fn check_length(number: &PhoneNumber, written: &str) -> Result<(), InvalidNumber> {
    let count = |text: &str| {
        let digits = digits(text);
        digits
            .strip_prefix("00")
            .or(digits.strip_prefix("011"))
            .unwrap_or(&digits)
            .len()
    };
    let groups: Vec<_> = written.split_whitespace().map(count).collect();
    let total = count(number.as_str());
    let max = if groups.len() > 1 {
        E164_DIGITS
    } else {
        MAX_DIGITS
    };
    if total > max {
        return Err(InvalidNumber::TooLong(digits(number.as_str()).len()));
    }
    let has_twins = [groups, written.split('-').map(count).collect()]
        .iter()
        .any(|parts| matches!(parts[..], [one, other] if one == other && one >= LOCAL_DIGITS));
    let has_alternative = written
        .rsplit_once('/')
        .is_some_and(|(before, _)| count(before) > AREA_DIGITS);
    if has_twins || has_alternative {
        return Err(InvalidNumber::Several);
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    fn entry(text: &str) -> Result<String, InvalidNumber> {
        PhoneNumber::read_entry(text).map(|number| number.as_str().to_owned())
    }

    #[test]
    fn ordinary_spellings() {
        for (text, expected) in [
            ("'+49 30 23125123", "+493023125123"),
            (
                "\u{202a}+49\u{a0}(0)30 / 231-25.123\u{202c}\r",
                "+493023125123",
            ),
            ("+49.3023125123", "+493023125123"),
            ("0049 (0)30 23125123", "00493023125123"),
            ("(0)30 23125123", "03023125123"),
            ("+49 33203/12345", "+493320312345"),
            ("+39 (0)6 12345678", "+390612345678"),
            ("415.555.0000", "4155550000"),
            ("555.0000", "5550000"),
            ("tel:+1-415-555-0100;npdi;rn=+14155550000", "+14155550100"),
            (
                "<sip:%2B14155550100@example.com;user=phone;lr>",
                "+14155550100",
            ),
            ("+1 (900) *", "+1900*"),
            ("030 100 .. 030 199", "+030100..+030199"),
        ] {
            assert_eq!(entry(text).as_deref(), Ok(expected), "{text:?}");
        }
    }

    #[test]
    fn users_and_codes_are_unchanged() {
        for text in [
            "alice",
            "1000-desk",
            "O'Neill",
            "123e456",
            "a;x=1",
            "a..b",
            "101",
            "*31#",
            "192.0.2.7",
            "1-800-FLOWERS",
            "12345678*14155550100",
            "9990114155550100",
            "+4930100..+4930199",
            "none",
        ] {
            assert_eq!(entry(text).as_deref(), Ok(text));
        }
    }

    #[test]
    fn lost_or_ambiguous_digits_are_refused() {
        use InvalidNumber::*;
        for (text, fault) in [
            ("493023125123.0", Decimal),
            ("+493023125123.00", Decimal),
            ("101.0", Decimal),
            ("+49 30 23125123.0", Decimal),
            ("5550100-5550199", Several),
            ("NA", Placeholder),
            ("4.93023E+11", Scientific),
            ("4,93023e+11", Scientific),
            ("5E+11", Scientific),
            ("-1069", Negative),
            ("n/a", Placeholder),
            ("#N/A", Placeholder),
            ("None", Placeholder),
            ("####", Empty),
            ("+491713920011; +491713920012", Several),
            ("01713920011;01713920012", Several),
            ("+491713920011;anonymous", Several),
            ("alice,bob", Several),
            ("sip:ann@example.com sip:bob@example.com", Several),
            ("5550100 5550101", Several),
            ("030 123456 / 57", Several),
            ("4155550101 4155550102", TooLong(20)),
            ("41555501014155550102", TooLong(20)),
            ("32 12 34 56 32 12 34 57", TooLong(16)),
            ("415-555-0100x12", Extension),
            ("+49 030 23125123", NationalPrefix),
            ("4930100..4930199", Range(InvalidBlock::End)),
            ("+4930199..+4930100", Range(InvalidBlock::Order)),
        ] {
            assert_eq!(entry(text), Err(fault), "{text:?}");
        }
    }

    #[test]
    fn prefixes() {
        for text in ["+4930", "+49 30*", "0049 30"] {
            assert_eq!(PhoneNumber::read_prefix(text).as_deref(), Some("4930"));
        }
        for text in ["", "4930", "030", "+49; +43", "+49.0"] {
            assert_eq!(PhoneNumber::read_prefix(text), None, "{text}");
        }
    }
}
