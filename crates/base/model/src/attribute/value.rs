//! The types of values. An error is a *remedy*: a text that tells the user what to write. It never quotes the value.

use std::fmt;
use std::ops::RangeInclusive;
use std::time::Duration;

use crate::InfoTypes;

/// The timeouts that a rule may set, in seconds. No call lasts longer than a day.
const TIMEOUTS_S: RangeInclusive<u64> = 1..=86_400;
/// The Jaro-Winkler similarity below which a suggestion would mislead. Two names of one group reach about 0.8.
const MIN_SIMILARITY: f64 = 0.87;
/// Longer texts resemble nothing in the table, and comparing them would take long.
const MAX_COMPARED_LEN: usize = 64;

/// The type of an attribute's value.
#[derive(PartialEq, Eq, Debug)]
pub(super) enum Value {
    /// Exactly one of these words.
    Choice(&'static [&'static str]),
    /// An HTTP method, in either case.
    Method,
    /// A boolean, or the name of a sound.
    SwitchOrSound,
    /// A time in `s`, `m` or `h`.
    Timeout,
    /// A time in `ms` or `s`, with its range in milliseconds.
    Millis(RangeInclusive<u64>),
    /// The id of an outbound trunk or a route set. Only the catalog knows which exist.
    Trunk,
    /// A list that [`InfoTypes`] reads.
    ContentTypes,
    /// A text with this description. If it has a syntax, the parser of its policy checks it.
    Text(&'static str),
}

impl Value {
    pub(super) fn choices(&self) -> &'static [&'static str] {
        match *self {
            Self::Choice(choices) => choices,
            Self::Method => &["GET", "POST"],
            Self::SwitchOrSound => &["true", "false"],
            Self::Timeout | Self::Millis(_) | Self::Trunk | Self::ContentTypes | Self::Text(_) => {
                &[]
            }
        }
    }

    pub(super) fn check(&self, text: &str) -> Result<(), String> {
        let choices = self.choices();
        let is_valid = match self {
            Self::Timeout => return timeout(text).map(drop),
            Self::Millis(range) => return millis(text, range.clone()).map(drop),
            Self::ContentTypes => return InfoTypes::try_new(text).map(drop),
            Self::Choice(_) => choices.contains(&text),
            Self::Method => choices
                .iter()
                .any(|method| method.eq_ignore_ascii_case(text)),
            // As the name of a sound, `off` would switch it on. Python's `str` writes booleans with a capital.
            Self::SwitchOrSound => {
                matches!(text, "true" | "True" | "false" | "False")
                    || intended_boolean(text).is_none()
            }
            Self::Trunk | Self::Text(_) => true,
        };
        if is_valid {
            return Ok(());
        }
        let remedy = format!("write {self}").replace('`', "");
        let intended = intended_boolean(text).unwrap_or(text);
        Err(
            match nearest(intended, choices.iter().map(|choice| (*choice, *choice))) {
                Some(choice) => format!("{remedy} (did you mean {choice}?)"),
                None => remedy,
            },
        )
    }
}

/// The allowed values, in Markdown.
impl fmt::Display for Value {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Choice(_) | Self::Method => {
                let quoted = self.choices().iter().map(|choice| format!("`{choice}`"));
                formatter.write_str(&alternatives(quoted))
            }
            Self::SwitchOrSound => formatter.write_str("`true`, `false` or the name of a sound"),
            Self::Timeout => formatter.write_str("a time from `1s` to `24h`"),
            Self::Millis(range) => {
                let least = Duration::from_millis(*range.start());
                let most = Duration::from_millis(*range.end());
                write!(formatter, "a time from `{least:?}` to `{most:?}`")
            }
            Self::Trunk => formatter.write_str("an outbound trunk or a route set"),
            Self::ContentTypes => {
                formatter.write_str("up to 8 content types, separated by commas, or `none`")
            }
            Self::Text(description) => formatter.write_str(description),
        }
    }
}

fn intended_boolean(text: &str) -> Option<&'static str> {
    match text.trim().to_ascii_lowercase().as_str() {
        "true" | "yes" | "y" | "on" | "1" | "enable" | "enabled" => Some("true"),
        "false" | "no" | "n" | "off" | "0" | "disable" | "disabled" => Some("false"),
        _ => None,
    }
}

/// The first candidate whose word is most like `text`, unless none is similar. Case and punctuation do not count.
pub(super) fn nearest<T>(
    text: &str,
    candidates: impl Iterator<Item = (&'static str, T)>,
) -> Option<T> {
    if text.len() > MAX_COMPARED_LEN {
        return None;
    }
    let letters = |word: &str| word.to_lowercase().replace(['.', '_', '-', ' '], "");
    let text = letters(text);
    candidates
        .map(|(word, candidate)| (strsim::jaro_winkler(&letters(word), &text), candidate))
        .filter(|(similarity, _)| *similarity >= MIN_SIMILARITY)
        .min_by(|(one, _), (other, _)| other.total_cmp(one))
        .map(|(_, candidate)| candidate)
}

/// A list in the form `a, b or c`.
pub(super) fn alternatives(items: impl Iterator<Item = impl fmt::Display>) -> String {
    let mut items: Vec<_> = items.map(|item| item.to_string()).collect();
    let last = items.pop().unwrap_or_default();
    if items.is_empty() {
        return last;
    }
    format!("{} or {last}", items.join(", "))
}

/// Reads a short time, whose range is in milliseconds.
pub(crate) fn millis(text: &str, range: RangeInclusive<u64>) -> Result<Duration, String> {
    let millis = [("ms", 1), ("s", 1_000)]
        .into_iter()
        .find_map(|(unit, factor)| {
            let count: u64 = text.strip_suffix(unit)?.parse().ok()?;
            count.checked_mul(factor)
        });
    let [least, most] = [range.start(), range.end()].map(|millis| Duration::from_millis(*millis));
    millis
        .filter(|millis| range.contains(millis))
        .map(Duration::from_millis)
        .ok_or_else(|| format!("write a time from {least:?} to {most:?}, in whole ms or s"))
}

pub(crate) fn timeout(text: &str) -> Result<Duration, String> {
    let seconds = [('s', 1), ('m', 60), ('h', 3_600)]
        .into_iter()
        .find_map(|(unit, factor)| {
            text.strip_suffix(unit)?
                .parse::<u64>()
                .ok()?
                .checked_mul(factor)
        });
    seconds
        .filter(|seconds| TIMEOUTS_S.contains(seconds))
        .map(Duration::from_secs)
        .ok_or_else(|| "write a time from 1s to 24h, such as 30s or 5m".to_owned())
}
