//! Phone numbers and SIP users, in two spellings. The *cleaned* one has lost separators, URI parts and escapes, and is
//! stored and dialled. The *normalized* one also has a `+` before plain digits, and is used for comparisons.

use std::borrow::Cow;
use std::fmt;
use std::net::Ipv4Addr;

use smol_str::SmolStr;

/// The most digits of a number or a block. E.164 has 15, but the extensions of a PBX may make a number longer.
pub(crate) const MAX_DIGITS: usize = 18;

/// Code points of the digit zero in every script of Unicode 16; the digits one to nine follow each.
const ZEROS: [u32; 76] = [
    0x30, 0x660, 0x6f0, 0x7c0, 0x966, 0x9e6, 0xa66, 0xae6, 0xb66, 0xbe6, 0xc66, 0xce6, 0xd66,
    0xde6, 0xe50, 0xed0, 0xf20, 0x1040, 0x1090, 0x17e0, 0x1810, 0x1946, 0x19d0, 0x1a80, 0x1a90,
    0x1b50, 0x1bb0, 0x1c40, 0x1c50, 0xa620, 0xa8d0, 0xa900, 0xa9d0, 0xa9f0, 0xaa50, 0xabf0, 0xff10,
    0x104a0, 0x10d30, 0x10d40, 0x11066, 0x110f0, 0x11136, 0x111d0, 0x112f0, 0x11450, 0x114d0,
    0x11650, 0x116c0, 0x116d0, 0x116da, 0x11730, 0x118e0, 0x11950, 0x11bf0, 0x11c50, 0x11d50,
    0x11da0, 0x11f50, 0x16130, 0x16a60, 0x16ac0, 0x16b50, 0x16d70, 0x1ccf0, 0x1d7ce, 0x1d7d8,
    0x1d7e2, 0x1d7ec, 0x1d7f6, 0x1e140, 0x1e2f0, 0x1e4f0, 0x1e5f1, 0x1e950, 0x1fbf0,
];

/// Characters that a SIP user may contain beside letters and digits (RFC 3261 §25.1), and characters of dial strings.
const USER_MARKS: &str = "-_.!~*'()&=+$,;?/%#:";

/// A phone number or SIP user, without separators and invisible characters.
///
/// Two spellings of one number compare equal through [`PhoneNumber::normalized`], not through `==`: the `+` is kept as
/// written, because some providers expect numbers without it. `Debug` hides the number.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct PhoneNumber {
    /// Stored inline, so that a copy of a long list takes one allocation.
    text: SmolStr,
    is_plain: bool,
}

/// Why a text is neither a phone number nor a SIP user.
#[derive(Clone, PartialEq, Eq, Debug, thiserror::Error)]
pub enum InvalidNumber {
    /// A character that is not allowed, and its position from 1.
    #[error(
        "the character {0:?} (U+{code:04X}) at position {1} cannot be part of a phone number or SIP user: remove it",
        code = u32::from(*.0)
    )]
    Character(char, usize),
    /// The text has no digit and no letter.
    #[error("a phone number needs digits, such as +14155550100")]
    Empty,
    /// A word for a missing value, such as `n/a`.
    #[error("it stands for a missing value: write the number, or leave it out")]
    Placeholder,
    /// A form such as `4.93023E+11`.
    #[error(
        "it is in scientific notation, so digits are lost: format the column as text, and enter the number again"
    )]
    Scientific,
    /// A form such as `493023125123.0`.
    #[error(
        "it has a decimal fraction, as a spreadsheet writes it: format the column as text, and write the number with + and its country code"
    )]
    Decimal,
    /// The result of a formula such as `+1-415-555-0100`.
    #[error(
        "it is negative, as when a spreadsheet has subtracted its parts: format the column as text, and enter the number again"
    )]
    Negative,
    /// Several numbers in one text.
    #[error(
        "it has more than one number, or an unknown part behind a ; or /: write each number in full, as an entry of its own"
    )]
    Several,
    /// The number has this many digits.
    #[error("it has {0} digits, so two numbers may have run together: separate them by a comma")]
    TooLong(usize),
    /// A form such as `4155550100x12`.
    #[error("it has an extension, which a call cannot dial with the number: remove it")]
    Extension,
    /// A form such as `+49 030 123456`.
    #[error(
        "it has a 0 behind its country code, which is only dialled within the country: remove the 0"
    )]
    NationalPrefix,
    /// A malformed range.
    #[error(transparent)]
    Range(#[from] InvalidBlock),
}

/// Why a text is not a range of numbers.
#[derive(Clone, Copy, PartialEq, Eq, Debug, thiserror::Error)]
pub enum InvalidBlock {
    /// An end lacks its `+`, has other characters than digits, or is too long.
    #[error(
        "both ends of a range are + and at most {MAX_DIGITS} digits: write it like +15105550100..+15105550149"
    )]
    End,
    /// The ends have different lengths.
    #[error("the ends of a range must have the same number of digits: write both in full")]
    Length,
    /// The first end is the greater one.
    #[error("the range ends before it begins: write the lower number first")]
    Order,
}

impl PhoneNumber {
    /// Accepts any text, as the numbers of incoming calls may be malformed. A text from a user needs [`Self::read`].
    #[must_use]
    pub fn new(text: &str) -> Self {
        Self::from_cleaned(&cleaned(text))
    }

    fn from_cleaned(text: &str) -> Self {
        let digits = text.strip_prefix('+').unwrap_or(text);
        Self {
            text: SmolStr::new(text),
            is_plain: !digits.is_empty() && digits.bytes().all(|octet| octet.is_ascii_digit()),
        }
    }

    /// Whether the number has only digits, after an optional `+`. Checks of a long list skip such numbers unread.
    pub(crate) fn is_plain(&self) -> bool {
        self.is_plain
    }

    /// The number as it is dialled and displayed.
    #[must_use]
    pub fn as_str(&self) -> &str {
        &self.text
    }

    /// The spelling that indexes compare; see [`normalize`].
    #[must_use]
    pub fn normalized(&self) -> Cow<'_, str> {
        normalize(&self.text)
    }

    /// A text that is equal for two numbers exactly if [`Self::normalized`] is, and that needs no allocation.
    #[must_use]
    #[inline]
    pub fn comparison_key(&self) -> &str {
        let text = self.as_str();
        text.strip_prefix('+')
            .filter(|_| self.is_plain)
            .unwrap_or(text)
    }

    /// Checks that the number can be dialled.
    ///
    /// # Errors
    /// [`InvalidNumber`], with the first character that is not allowed.
    pub fn check(&self) -> Result<(), InvalidNumber> {
        if self.is_plain {
            return Ok(());
        }
        let text = self.as_str();
        if let Some(at) = text.chars().position(|letter| letter == '.')
            && is_range(text)
        {
            return Err(InvalidNumber::Character('.', at + 1));
        }
        let Err(fault) = parse_number(text) else {
            return Ok(());
        };
        let has_letter = text
            .chars()
            .any(|letter| letter.is_alphabetic() || letter == '_');
        // A text with `+` or without letters is meant as a number.
        if text.starts_with('+') || !has_letter {
            return if is_address(text) { Ok(()) } else { Err(fault) };
        }
        let is_of_user = |letter: char| letter.is_alphanumeric() || USER_MARKS.contains(letter);
        let unfit = text
            .chars()
            .zip(1..)
            .find(|(letter, _)| !is_of_user(*letter));
        unfit.map_or(Ok(()), |(letter, at)| {
            Err(InvalidNumber::Character(letter, at))
        })
    }

    /// Replaces the dialling prefix of international calls, such as `00`, by `+`.
    #[must_use]
    pub fn without_prefix(&self, prefix: &str) -> Self {
        Self::from_cleaned(&international(&self.text, prefix))
    }
}

impl fmt::Debug for PhoneNumber {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str("[number]")
    }
}

/// Replaces the dialling prefix of international calls, such as `00` or `011`, by `+`. An empty prefix changes nothing.
#[must_use]
pub fn international<'a>(number: &'a str, prefix: &str) -> Cow<'a, str> {
    let rest = number.strip_prefix(prefix).filter(|_| !prefix.is_empty());
    // No country code begins with 0.
    let is_number = |rest: &&str| {
        !rest.is_empty()
            && !rest.starts_with('0')
            && rest.bytes().all(|octet| octet.is_ascii_digit())
    };
    match rest.filter(is_number) {
        Some(rest) => Cow::Owned(["+", rest].concat()),
        None => Cow::Borrowed(number),
    }
}

/// Normalizes a number for comparison: digits behind one `+`.
///
/// SIP users, and short codes with `*` or `#`, are not changed.
#[must_use]
pub fn normalize(text: &str) -> Cow<'_, str> {
    let number = cleaned(text);
    let is_plain = !number.is_empty() && number.bytes().all(|octet| octet.is_ascii_digit());
    if is_plain {
        Cow::Owned(["+", &*number].concat())
    } else {
        number
    }
}

/// Removes separators, URI parts and escapes from a number. Other texts only lose the URI parts and blanks around them.
pub(crate) fn cleaned(text: &str) -> Cow<'_, str> {
    let rest = text.strip_prefix('+').unwrap_or(text);
    // Nearly all numbers of calls are clean, and need no allocation.
    if rest.bytes().all(|octet| octet.is_ascii_alphanumeric()) {
        return Cow::Borrowed(text);
    }
    if let Some(number) = unescaped(text) {
        return Cow::Owned(number);
    }
    let mut inner = text;
    // Repeated until nothing changes, so that a stored number is read back as the same number.
    while let Some(shorter) = Some(without_uri(inner)).filter(|shorter| shorter.len() < inner.len())
    {
        inner = shorter;
    }
    // Likewise for escapes inside nested URIs.
    if let Some(number) = unescaped(inner) {
        return Cow::Owned(number);
    }
    match parse_number(inner) {
        // The dots of an IPv4 address or of a range would otherwise be removed as separators.
        Ok(number) if !is_address(inner) && !is_range(inner) => Cow::Owned(number),
        Ok(_) | Err(_) => Cow::Borrowed(inner),
    }
}

/// Decodes a number with URL escapes, such as `%2B15550123`.
fn unescaped(text: &str) -> Option<String> {
    if !text.contains('%') {
        return None;
    }
    let plain = percent_encoding::percent_decode_str(text).decode_utf8();
    let plain = plain.ok().filter(|plain| plain != text)?;
    parse_number(without_uri(&plain)).ok()
}

/// Extracts the number or user from a text that may be a URI: `tel:+1…`, `<sip:+1…@host>`.
pub(crate) fn without_uri(text: &str) -> &str {
    let around = |letter: char| letter.is_whitespace() || is_invisible(letter);
    let text = text.trim_matches(around);
    let bare = text
        .strip_prefix('<')
        .and_then(|rest| rest.strip_suffix('>'));
    let bare = bare.unwrap_or(text);
    let user = ["tel:", "callto:", "sip:", "sips:"]
        .iter()
        .find_map(|scheme| {
            let start = bare.get(..scheme.len())?;
            let rest = &bare[scheme.len()..];
            start.eq_ignore_ascii_case(scheme).then_some(rest)
        });
    let Some(user) = user else {
        return without_parameters(text);
    };
    let user = user.split_once('@').map_or(user, |(user, _)| user);
    without_parameters(user).trim_matches(around)
}

/// Removes the parameters that carriers add to a number, such as `;npdi` or `;phone-context=+1` (RFC 3966 §5). An
/// extension stays: without it the call would reach another phone.
fn without_parameters(user: &str) -> &str {
    match user.split_once(';') {
        Some((number, rest)) if parse_number(number).is_ok() && !has_extension(rest) => number,
        Some(_) | None => user,
    }
}

fn has_extension(parameters: &str) -> bool {
    let mut names = parameters.split(';');
    names.any(|name| {
        name.get(..4)
            .is_some_and(|name| name.eq_ignore_ascii_case("ext="))
    })
}

/// Parses a number: digits, `*` and `#`, with at most one `+` in front.
fn parse_number(text: &str) -> Result<String, InvalidNumber> {
    let mut number = String::with_capacity(text.len());
    let mut letters = text.chars().zip(1..);
    while let Some((letter, at)) = letters.next() {
        match letter {
            '+' | '\u{ff0b}' | '\u{fe62}' if number.is_empty() => number.push('+'),
            '*' | '#' => number.push(letter),
            // +49 (0)30 1234: the zero is only dialled within the country.
            '(' | '[' | '\u{ff08}' if number.len() > 1 && number.starts_with('+') => {
                let mut ahead = letters.clone().map(|(letter, _)| letter);
                let is_trunk_zero = ahead.next().and_then(digit) == Some('0')
                    && ahead
                        .next()
                        .is_some_and(|letter| ")]\u{ff09}".contains(letter));
                if is_trunk_zero {
                    letters.nth(1);
                }
            }
            letter if is_separator(letter) || is_invisible(letter) => {}
            letter => number.push(digit(letter).ok_or(InvalidNumber::Character(letter, at))?),
        }
    }
    match number.as_str() {
        "" | "+" => Err(InvalidNumber::Empty),
        _ => Ok(number),
    }
}

/// Converts a digit of any script to ASCII.
pub(crate) fn digit(letter: char) -> Option<char> {
    let code = u32::from(letter);
    let zero = ZEROS
        .iter()
        .find(|zero| (**zero..**zero + 10).contains(&code))?;
    char::from_digit(code - zero, 10)
}

/// Separators that people write between digits: blanks, dashes, dots, slashes and brackets. A line break is not a
/// separator.
pub(crate) fn is_separator(letter: char) -> bool {
    let is_dash = matches!(
        letter,
        '-' | '\u{2010}'
            ..='\u{2015}'
                | '\u{2043}'
                | '\u{2212}'
                | '\u{30fc}'
                | '\u{fe58}'
                | '\u{fe63}'
                | '\u{ff0d}'
    );
    let is_blank = letter.is_whitespace()
        && !letter.is_control()
        && !matches!(letter, '\u{2028}' | '\u{2029}');
    is_dash
        || is_blank
        || "()[]./\u{b7}\u{2022}\u{2024}\u{2044}\u{2215}\u{ff08}\u{ff09}\u{ff0e}\u{ff0f}"
            .contains(letter)
}

/// Characters without a glyph: direction marks, joiners, soft hyphens, byte order marks.
pub(crate) fn is_invisible(letter: char) -> bool {
    matches!(
        letter,
        '\u{ad}' | '\u{34f}' | '\u{61c}' | '\u{180b}'..='\u{180e}' | '\u{200b}'..='\u{200f}'
            | '\u{202a}'..='\u{202e}' | '\u{2060}'..='\u{206f}' | '\u{fe00}'..='\u{fe0f}' | '\u{feff}'
            | '\u{fff9}'..='\u{fffb}' | '\u{e0000}'..='\u{e0fff}'
    )
}

/// Whether a text is meant as a range, such as `+4930100..199`. Joined, its ends would pass for one long number.
fn is_range(text: &str) -> bool {
    text.starts_with('+') && text.contains("..")
}

/// Gateways without numbers are called by their IP address.
fn is_address(text: &str) -> bool {
    text.parse::<Ipv4Addr>().is_ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn spellings_of_one_number_become_equal() {
        let cases = [
            ("", ""),
            ("123", "+123"),
            ("sip:sip:%2B123", "+123"),
            ("+123", "+123"),
            ("(123) 456 7890", "+1234567890"),
            ("+1 (415) 555-0100", "+14155550100"),
            ("+1.415.555.0100", "+14155550100"),
            ("user", "user"),
            ("1234*", "1234*"),
            ("+", "+"),
            ("++1", "++1"),
        ];
        for (given, expected) in cases {
            assert_eq!(normalize(given), expected, "{given}");
        }
    }

    #[test]
    fn pasted_numbers() {
        for pasted in [
            "\u{202a}+15550123\u{202c}",
            "\u{feff}+1\u{a0}555\u{202f}0123",
            "+1\u{2011}555\u{ad}\u{2013}0123\u{200e}",
            "+1\u{2060}555\u{200b}0123",
            " +1 (555) 0123\r\n",
            "+1/555.0123",
            "\u{ff0b}\u{ff11}\u{ff15}\u{ff15}\u{ff15}\u{ff10}\u{ff11}\u{ff12}\u{ff13}",
            "+\u{661}\u{665}\u{665}\u{665}\u{660}\u{661}\u{662}\u{663}",
            "tel:+1-555-0123",
            "TEL:+15550123;phone-context=example.com",
            "sip:+15550123@sip.example.com;transport=tcp",
            "<sips:+1.555.0123;user=phone@[2001:db8::1]>",
            "+15550123;npdi;rn=+15550000",
            "+1 (0) 555 0123",
            "+1 (0)555 0123",
            "%2B15550123",
            "tel:%2B1%20555%200123",
            "callto:+15550123",
        ] {
            let number = PhoneNumber::new(pasted);
            assert_eq!(
                (number.as_str(), number.check()),
                ("+15550123", Ok(())),
                "{pasted:?}"
            );
        }
        // The missing `+` is not added, because some providers expect numbers without it.
        assert_eq!(PhoneNumber::new("(555) 01-23").as_str(), "5550123");
    }

    #[test]
    fn sip_users_are_unchanged() {
        for user in [
            "alice",
            "1000-desk",
            "room_7",
            "1000_2",
            "+",
            "*31#",
            "jörg",
            "192.0.2.7",
            "O'Neill",
            "alice.smith",
            "a;x=1",
            "+15550123;ext=12",
            "a%20b",
            "",
        ] {
            assert_eq!(PhoneNumber::new(user).as_str(), user);
        }
        assert_eq!(PhoneNumber::new("sip:alice@example.com").as_str(), "alice");
    }

    #[test]
    fn invalid_character_is_reported() {
        let character = |letter, at| Err(InvalidNumber::Character(letter, at));
        for (text, expected) in [
            ("alice", Ok(())),
            ("1000-desk", Ok(())),
            ("192.0.2.7", Ok(())),
            ("*31#", Ok(())),
            ("+1555O123", character('O', 6)),
            ("+1 555 0123 x5", character('x', 13)),
            ("+15550123, +15550124", character(',', 10)),
            ("15550123\n15550124", character('\n', 9)),
            ("15550123|4", character('|', 9)),
            ("Alice Smith", character(' ', 6)),
            ("al\u{200e}ice", character('\u{200e}', 3)),
            ("alice@example.com", character('@', 6)),
            ("\u{1f4de}15550123", character('\u{1f4de}', 1)),
            ("+15550123;ext=12", character(';', 10)),
            ("+", Err(InvalidNumber::Empty)),
            ("-", Err(InvalidNumber::Empty)),
        ] {
            assert_eq!(PhoneNumber::new(text).check(), expected, "{text:?}");
        }
        let fault = PhoneNumber::new("+1555O123")
            .check()
            .expect_err("it has a letter");
        assert_eq!(
            fault.to_string(),
            "the character 'O' (U+004F) at position 6 cannot be part of a phone number or SIP user: remove it"
        );
    }

    #[test]
    fn international_prefix() {
        for (number, prefix, expected) in [
            ("004930123", "00", "+4930123"),
            ("0114930123", "011", "+4930123"),
            ("004930123", "", "004930123"),
            ("+4930123", "00", "+4930123"),
            ("030123", "00", "030123"),
            ("00", "00", "00"),
            ("000123", "00", "000123"),
            ("00-desk", "00", "00-desk"),
        ] {
            assert_eq!(international(number, prefix), expected, "{number}");
        }
    }

    #[test]
    fn debug_hides_number() {
        assert_eq!(
            format!("{:?}", PhoneNumber::new("+14155550100")),
            "[number]"
        );
    }
}
