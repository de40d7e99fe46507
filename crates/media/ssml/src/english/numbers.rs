//! Cardinals, ordinals, fractions and measures.

use super::rule::Rule;

/// Symbols with their singular and plural.
type Units = &'static [(&'static str, &'static str, &'static str)];

const UNITS: Units = &[
    ("°C", "degree Celsius", "degrees Celsius"),
    ("°F", "degree Fahrenheit", "degrees Fahrenheit"),
    ("km/h", "kilometer per hour", "kilometers per hour"),
    ("mph", "mile per hour", "miles per hour"),
    ("km", "kilometer", "kilometers"),
    ("cm", "centimeter", "centimeters"),
    ("mm", "millimeter", "millimeters"),
    ("ft", "foot", "feet"),
    ("kg", "kilogram", "kilograms"),
    ("mg", "milligram", "milligrams"),
    ("lb", "pound", "pounds"),
    ("lbs", "pound", "pounds"),
    ("oz", "ounce", "ounces"),
    ("ml", "milliliter", "milliliters"),
    ("kWh", "kilowatt hour", "kilowatt hours"),
    ("MB", "megabyte", "megabytes"),
    ("GB", "gigabyte", "gigabytes"),
    ("min", "minute", "minutes"),
];
/// These have other meanings in running text, so they need `<say-as>`.
const AMBIGUOUS_UNITS: Units = &[
    ("m", "meter", "meters"),
    ("mi", "mile", "miles"),
    ("in", "inch", "inches"),
    ("g", "gram", "grams"),
    ("l", "liter", "liters"),
    ("h", "hour", "hours"),
    ("s", "second", "seconds"),
];

/// Groups the digits by commas, because a voice may take `1984` for a year and `12345` for a code.
pub(crate) fn cardinal(text: &str) -> Option<String> {
    let sign = if text.starts_with('-') { "minus " } else { "" };
    let text = text.strip_prefix('-').unwrap_or(text);
    let (whole, decimals) = text.split_at(text.find('.').unwrap_or(text.len()));
    Some(format!("{sign}{}{decimals}", grouped(integer(whole)?)))
}

pub(crate) fn ordinal(text: &str) -> Option<String> {
    let digits = text.trim_end_matches(['.', 's', 't', 'n', 'd', 'r', 'h']);
    integer(digits).map(with_ordinal_suffix)
}

/// Reads `3/4`, and a mixed number such as `1+1/2`.
pub(crate) fn fraction(text: &str) -> Option<String> {
    match text.split_once(['+', ' ']) {
        Some((whole, part)) => Some(format!(
            "{} and {}",
            cardinal(whole)?,
            simple_fraction(part)?
        )),
        None => simple_fraction(text),
    }
}

/// Reads a number and the symbol of its unit.
pub(crate) fn measure(text: &str) -> Option<String> {
    let (number, unit) = text.split_at(text.rfind(|letter: char| letter.is_ascii_digit())? + 1);
    let (_, singular, plural) = UNITS
        .iter()
        .chain(AMBIGUOUS_UNITS)
        .find(|(symbol, ..)| *symbol == unit.trim())?;
    Some(counted(&cardinal(number)?, singular, plural))
}

pub(super) fn measure_rule() -> Rule {
    let symbols = Vec::from_iter(UNITS.iter().map(|(symbol, ..)| *symbol)).join("|");
    Rule::new(
        &format!(r"\b\d+(?:[.,]\d+)* ?(?:{symbols})\b"),
        |found, _| measure(&found[0]),
    )
}

pub(super) fn counted(number: &str, singular: &str, plural: &str) -> String {
    let noun = if number == "1" { singular } else { plural };
    format!("{number} {noun}")
}

pub(super) fn with_ordinal_suffix(number: u64) -> String {
    let suffix = match number % 10 {
        _ if matches!(number % 100, 11..=13) => "th",
        1 => "st",
        2 => "nd",
        3 => "rd",
        _ => "th",
    };
    format!("{number}{suffix}")
}

pub(super) fn grouped(number: u64) -> String {
    if number < 1_000 {
        return number.to_string();
    }
    format!("{},{:03}", grouped(number / 1_000), number % 1_000)
}

/// `None` also for a decimal comma: `1,5` must not become fifteen.
fn integer(text: &str) -> Option<u64> {
    if text
        .rsplit_once(',')
        .is_some_and(|(_, last)| last.len() != 3)
    {
        return None;
    }
    text.replace(',', "").parse().ok()
}

fn simple_fraction(text: &str) -> Option<String> {
    let (numerator, denominator) = text.split_once('/')?;
    let numerator = cardinal(numerator)?;
    let part = match integer(denominator)? {
        2 => return Some(counted(&numerator, "half", "halves")),
        3 => "third",
        4 => "quarter",
        5 => "fifth",
        6 => "sixth",
        7 => "seventh",
        8 => "eighth",
        9 => "ninth",
        10 => "tenth",
        other => return Some(format!("{numerator} over {}", grouped(other))),
    };
    Some(counted(&numerator, part, &format!("{part}s")))
}
