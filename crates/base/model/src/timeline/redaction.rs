//! Removes secrets from the texts of an application. They are not parsed as XML, because the broken documents matter most.

use crate::webhook::hide_tokens;
use crate::{MIN_SEARCHED_LEN, WebhookUrl};

/// The attributes of TwiML that hold passwords, the PINs of other systems, and the tokens of bots.
const SECRET_ATTRIBUTES: [&str; 4] = ["password=", "digits=", "sendDigits=", "value="];
const QUOTES: [char; 2] = ['"', '\''];

/// Whether the digits in an application's documents and URLs are kept.
#[derive(Clone, Copy, PartialEq, Eq, Default, Debug)]
pub enum Digits {
    /// The caller has at most chosen from menus.
    #[default]
    Shown,
    /// The caller may have entered a secret. An application can repeat it in parts or digit by digit, so a search for the
    /// secret would miss it.
    Masked,
}

impl Digits {
    /// Replaces digits by `*` if they are masked. A single digit that ends a word stays, as in `page2` and `mp3`.
    #[must_use]
    pub fn mask(self, text: &str) -> String {
        mask_digits(text, |before, len| {
            self == Self::Masked && (len > 1 || !before.ends_with(char::is_alphabetic))
        })
    }

    /// Like [`Self::mask`], but keeps the server's address.
    pub(super) fn mask_path(self, url: &str) -> String {
        let path_start = url
            .match_indices('/')
            .nth(2)
            .map_or(url.len(), |(at, _)| at);
        let (server, path) = url.split_at(path_start);
        server.to_owned() + &self.mask(path)
    }
}

pub(super) fn without_numbers(text: &str) -> String {
    mask_digits(text, |_, len| len >= MIN_SEARCHED_LEN)
}

/// `is_secret` gets the text before a run of digits, and the length of the run.
fn mask_digits(text: &str, is_secret: impl Fn(&str, usize) -> bool) -> String {
    let mut masked = text.to_owned();
    let mut start = 0;
    for run in text
        .as_bytes()
        .chunk_by(|a, b| a.is_ascii_digit() == b.is_ascii_digit())
    {
        let end = start + run.len();
        if run[0].is_ascii_digit() && is_secret(&text[..start], run.len()) {
            masked.replace_range(start..end, &"*".repeat(run.len()));
        }
        start = end;
    }
    masked
}

/// Hides the values of secret attributes, and the credentials and tokens of URLs. Every line keeps its number.
pub(super) fn without_secrets(text: &str) -> String {
    let ends_word = |letter: char| letter.is_whitespace() || "<>\"'".contains(letter);
    let mut shown = String::with_capacity(text.len());
    let mut closing_quote = None;
    for piece in text.split_inclusive(ends_word) {
        let (word, delimiter) = piece.split_at(piece.trim_end_matches(ends_word).len());
        if closing_quote.is_none() {
            shown += &without_tokens(word);
            shown += delimiter;
            if SECRET_ATTRIBUTES.contains(&word) && delimiter.starts_with(QUOTES) {
                shown += WebhookUrl::HIDDEN;
                closing_quote = Some(delimiter);
            }
        } else if closing_quote.take_if(|quote| *quote == delimiter).is_some() || delimiter == "\n"
        {
            shown += delimiter;
        }
    }
    shown
}

/// Changes only a word that looks like an absolute or a relative URL.
fn without_tokens(word: &str) -> String {
    // A relative URL can have an absolute one in its query.
    let absolute = word
        .split_once("://")
        .filter(|(scheme, _)| !scheme.contains(['/', '?']));
    let Some((scheme, rest)) = absolute else {
        let is_url = word.contains(['/', '=']) && !word.ends_with('?');
        return if is_url {
            hide_tokens(word)
        } else {
            word.to_owned()
        };
    };
    let (authority, target) = rest.split_at(rest.find(['/', '?']).unwrap_or(rest.len()));
    let target = hide_tokens(target);
    match authority.rsplit_once('@') {
        Some((_, server)) => format!("{scheme}://{}@{server}{target}", WebhookUrl::HIDDEN),
        None => format!("{scheme}://{authority}{target}"),
    }
}

/// The first `max_len` bytes, without the characters that could control the reader's terminal.
pub(super) fn printable(text: &str, max_len: usize) -> Box<str> {
    text[..text.floor_char_boundary(max_len)]
        .chars()
        .filter(|letter| !letter.is_control() || matches!(letter, '\n' | '\t'))
        .collect()
}
