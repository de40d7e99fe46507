//! Rewrites English as people read it aloud. Plain numbers stay digits, because every voice reads those.

pub(crate) mod ascii;
pub(crate) mod dates;
mod money;
pub(crate) mod numbers;
mod rule;

use std::sync::LazyLock;

use self::rule::{Rule, apply_all};
use crate::{Language, spelling};

const ZIP_CODE_LEN: usize = 5;

/// Dates and amounts come first, so that their digits are not taken for phone numbers or ranges.
static RULES: LazyLock<Vec<Rule>> = LazyLock::new(|| {
    let mut rules = vec![Rule::from_template(
        r"(^|[ (])[-−]([\d$€£¥₹])",
        "${1}minus ${2}",
    )];
    rules.extend(dates::rules());
    rules.extend(money::rules());
    rules.extend([
        // North American numbers, national ones with a leading zero, and those without any separator.
        Rule::new(
            r"(?:\b1[ .-]?)?(?:\(\d{3}\) ?|\b\d{3}[ .-])\d{3}[ .-]\d{4}\b|\b0[1-9]\d{0,3}(?:[ /-]\d{3,8}){1,3}\b|\b\d{10,}\b",
            |found, _| Some(spelling::telephone(&found[0])),
        ),
// A local number, unless it is a range such as `500-1000`.
Rule::new(r"\b\d{3}-\d{4}\b", |found, _| {
let is_range = found[0].split('-').all(|number| number.ends_with('0'));
(!is_range).then(|| spelling::telephone(&found[0]))
}),
Rule::new(r"(?i)\b(call|dial) ([1-9]11|112|988|999)\b", |found, _| Some(format!("{} {}", &found[1], spelling::telephone(&found[2])))),
        Rule::from_template(r"(\d)–(\d)", "${1} to ${2}"),
        Rule::from_template(r"\b24/7\b", "24 7"),
        numbers::measure_rule(),
Rule::from_template(r"/(minute|hour|day|night|week|month|year|person)\b", " per ${1}"),    ]);
    rules
});

/// Rewrites the amounts, dates, times, phone numbers and measures in running text.
pub(crate) fn reading(text: &str, language: &Language) -> String {
    if !text.bytes().any(|byte| byte.is_ascii_digit()) {
        return text.to_owned();
    }
    apply_all(
        &RULES,
        &spelling::with_international_numbers(text),
        language,
    )
}

/// Writes out the abbreviations of a street address, and spells its ZIP code.
pub(crate) fn address(text: &str) -> String {
    let words = text.split(' ').map(|word| {
        let bare = word.trim_end_matches(['.', ',']);
        let comma = if word.ends_with(',') { "," } else { "" };
        if bare.len() == ZIP_CODE_LEN && bare.bytes().all(|byte| byte.is_ascii_digit()) {
            return spelling::characters(bare, |_| None) + comma;
        }
        address_word(bare).map_or_else(|| word.to_owned(), |long| format!("{long}{comma}"))
    });
    Vec::from_iter(words).join(" ")
}

/// "St" and "Dr" are left to the voice, which tells a street from a saint by the words around it.
fn address_word(abbreviation: &str) -> Option<&'static str> {
    Some(match abbreviation {
        "Apt" => "Apartment",
        "Ave" => "Avenue",
        "Blvd" => "Boulevard",
        "Ct" => "Court",
        "Hwy" => "Highway",
        "Ln" => "Lane",
        "Pl" => "Place",
        "Rd" => "Road",
        "Ste" => "Suite",
        _ => return None,
    })
}

/// The word for a punctuation mark in a spelled text.
pub(crate) fn sign_name(sign: char) -> Option<&'static str> {
    Some(match sign {
        '.' => "dot",
        '-' => "dash",
        ':' => "colon",
        '!' => "exclamation mark",
        '?' => "question mark",
        '_' => "underscore",
        '@' => "at",
        _ => return None,
    })
}
