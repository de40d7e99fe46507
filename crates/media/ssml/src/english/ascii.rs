//! Reduces a text to ASCII for the built-in voice, which drops every other character and misreads the word around it.

use std::sync::LazyLock;

use deunicode::deunicode_char;

use super::money::currency_name;
use super::rule::{Rule, apply_all};
use crate::Language;

/// Signs whose reading depends on their neighbours.
static RULES: LazyLock<Vec<Rule>> = LazyLock::new(|| {
    vec![
        // Language models write emphasis in Markdown.
        Rule::from_template(r"\*\*|\*([A-Za-z][^*]*)\*", "${1}"),
        Rule::from_template(r"(?:#|\bNo\.)(\d)", " number ${1}"),
        Rule::from_template(r"(\d) ?([½¼¾])", "${1} and ${2}"),
        Rule::new(
            r"[\w.-]+@[\w.-]+\w|\b[\w-]+(?:\.[a-z][a-z\d-]+)+\b",
            |found, _| Some(found[0].replace('.', " dot ")),
        ),
    ]
});

pub(crate) struct Folded {
    pub(crate) text: String,
    /// Whether every character has a reading.
    pub(crate) is_complete: bool,
}

pub(crate) fn fold(text: &str, language: &Language) -> Folded {
    let mut ascii = String::new();
    let mut is_complete = true;
    for letter in apply_all(&RULES, text, language).chars() {
        if let Some(name) = symbol_name(letter, language) {
            ascii.extend([" ", name, " "]);
        } else if letter.is_ascii_graphic() || letter == ' ' {
            ascii.push(letter);
        } else {
            let spelling = ascii_spelling(letter);
            is_complete &= spelling.is_some();
            ascii.push_str(spelling.unwrap_or(" "));
        }
    }
    // The voice pauses only for punctuation that touches a word.
    let text = Vec::from_iter(ascii.split_whitespace())
        .join(" ")
        .replace(" ,", ",")
        .replace(" . ", ". ");
    Folded { text, is_complete }
}

/// Whether a text has letters that no English voice reads, such as Cyrillic ones.
pub(crate) fn has_foreign_script(text: &str) -> bool {
    text.chars()
        .any(|letter| letter > 'ÿ' && letter.is_alphabetic() && ascii_spelling(letter).is_none())
}

fn symbol_name(symbol: char, language: &Language) -> Option<&'static str> {
    Some(match symbol {
        '#' if language.is_american() => "pound",
        '#' => "hash",
        '*' => "star",
        '&' => "and",
        '<' => "less than",
        '>' => "greater than",
        '@' => "at",
        '%' => "percent",
        '°' => "degrees",
        '℃' => "degrees Celsius",
        '℉' => "degrees Fahrenheit",
        '§' => "section",
        '№' => "number",
        '©' => "copyright",
        '×' => "times",
        '÷' => "divided by",
        '−' => "minus",
        '±' => "plus or minus",
        '≈' => "about",
        '≤' => "at most",
        '≥' => "at least",
        '²' => "squared",
        '³' => "cubed",
        '½' => "a half",
        '¼' => "a quarter",
        '¾' => "three quarters",
        _ if symbol.is_ascii() => return None,
        _ => return currency_name(symbol),
    })
}

/// `None` for other scripts and for emoji. A transliteration of those would be noise that hides the loss.
fn ascii_spelling(letter: char) -> Option<&'static str> {
    match letter {
        '–' | '—' | '―' | '•' | '·' => Some(", "),
        '«' | '»' | '„' | '“' | '”' => Some("\""),
        '‘' | '’' | '‚' | '‹' | '›' | 'ʼ' | 'ʻ' | '´' => Some("'"),
        '‐' | '‑' | '‒' => Some("-"),
        '…' => Some("... "),
        // People do not read these aloud.
        '¿' | '¡' | '®' | '™' => Some(""),
        // The soft hyphen, combining accents, and characters without width.
        '\u{ad}'
        | '\u{300}'..='\u{36f}'
        | '\u{200b}'..='\u{200f}'
        | '\u{202a}'..='\u{202e}'
        | '\u{2060}'
        | '\u{fe0f}'
        | '\u{feff}' => Some(""),
        // Latin letters with accents, ligatures, and ASCII in full width.
        '\u{c0}'..='\u{24f}'
        | '\u{1e00}'..='\u{1eff}'
        | '\u{fb00}'..='\u{fb06}'
        | '\u{ff01}'..='\u{ff5e}' => deunicode_char(letter),
        _ => None,
    }
}
