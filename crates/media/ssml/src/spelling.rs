//! Reads codes and phone numbers character by character. No words are added, so this serves every language.

use std::sync::LazyLock;

use regex_lite::{Captures, Regex};

/// The longest group of digits that is read without a pause.
const MAX_GROUP_LEN: usize = 4;
/// The length of the groups into which a longer one is divided.
const GROUP_LEN: usize = 3;
/// The digits of a North American number with its country code.
const NANP_LEN: usize = 11;

/// `name` gives the word for a sign that a voice would take for punctuation.
pub(crate) fn characters(text: &str, name: impl Fn(char) -> Option<&'static str>) -> String {
    // Without a comma, "A" would be read as the article.
    let separator = if text.contains(char::is_alphabetic) {
        ", "
    } else {
        " "
    };
    let spell = |letter: char| {
        name(letter).map_or_else(|| letter.to_uppercase().to_string(), str::to_owned)
    };
    let words = text
        .split_whitespace()
        .map(|word| Vec::from_iter(word.chars().map(spell)).join(separator));
    Vec::from_iter(words).join(", ")
}

/// `+14155550122` is "+ 1, 4 1 5, 5 5 5, 0 1 2 2". Words such as "ext" stay whole.
pub(crate) fn telephone(text: &str) -> String {
    let mut groups = Vec::new();
    for written in text.split([' ', '+', '-', '‑', '–', '.', '/', '(', ')']) {
        if written.bytes().all(|byte| byte.is_ascii_digit()) {
            groups.extend(
                digit_groups(written)
                    .into_iter()
                    .map(|group| characters(group, |_| None)),
            );
        } else if written.chars().all(char::is_alphabetic) {
            groups.push(written.to_owned());
        } else {
            groups.push(characters(written, |_| None));
        }
    }
    let plus = if text.contains('+') { "+ " } else { "" };
    format!("{plus}{}", groups.join(", "))
}

/// Spells the numbers with a country code in running text, which a voice would read as billions.
pub(crate) fn with_international_numbers(text: &str) -> String {
    static NUMBER: LazyLock<Regex> = LazyLock::new(|| {
        Regex::new(r"\+[1-9](?:\)?[ .-]?\(?\d){7,14}\b").expect("the pattern is valid")
    });
    NUMBER
        .replace_all(text, |found: &Captures<'_>| telephone(&found[0]))
        .into_owned()
}

fn digit_groups(mut digits: &str) -> Vec<&str> {
    let mut groups = Vec::new();
    while !digits.is_empty() {
        let len = match digits.len() {
            NANP_LEN if groups.is_empty() && digits.starts_with('1') => 1,
            len @ ..=MAX_GROUP_LEN => len,
            _ => GROUP_LEN,
        };
        groups.push(&digits[..len]);
        digits = &digits[len..];
    }
    groups
}
