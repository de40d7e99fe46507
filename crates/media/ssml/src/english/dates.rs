//! Dates, times of day and durations.

use jiff::civil;
use regex_lite::Captures;

use super::numbers::{counted, with_ordinal_suffix};
use super::rule::{Rule, group};
use crate::Language;

/// Checks the day of a date, whose year may be unknown.
const LEAP_YEAR: i16 = 2000;

/// The fields that a text has.
#[derive(Default)]
struct Date<'a> {
    year: Option<&'a str>,
    month: Option<i8>,
    day: Option<u8>,
}

impl<'a> Date<'a> {
    /// `format` is an order such as `dmy`, or has widths such as `yyyymmdd`. Question marks in the text leave a field out.
    fn parse(text: &'a str, format: &str) -> Option<Self> {
        let format = format.replace(['-', '/', '.'], "");
        let fields = Vec::from_iter(format.as_bytes().chunk_by(|one, next| one == next));
        let mut values = Vec::from_iter(
            text.split(['-', '/', '.', ' '])
                .filter(|value| !value.is_empty()),
        );
        if values.len() != fields.len() {
            values = split_by_widths(text, &fields)?;
        }
        let mut date = Self::default();
        for (field, value) in fields.into_iter().zip(values) {
            match field[0] {
                _ if value.starts_with('?') => {}
                b'y' if matches!(value.len(), 2 | 4) => date.year = Some(value),
                b'm' => date.month = Some(value.parse().ok()?),
                b'd' => date.day = Some(value.parse().ok()?),
                _ => return None,
            }
        }
        let day = date.day.unwrap_or(1).try_into().ok()?;
        civil::Date::new(LEAP_YEAR, date.month.unwrap_or(1), day).ok()?;
        Some(date)
    }

    fn reading(&self, language: &Language) -> String {
        let day = self.day.map(u64::from).map(with_ordinal_suffix);
        let month = self
            .month
            .map(|month| month_name(civil::date(LEAP_YEAR, month, 1)));
        let separator = if day.is_some() { ", " } else { " " };
        let day_and_month = match (day, month) {
            (Some(day), Some(month)) if language.is_american() => Some(format!("{month} {day}")),
            (Some(day), Some(month)) => Some(format!("{day} of {month}")),
            (day, month) => day.or(month),
        };
        Vec::from_iter(day_and_month.as_deref().into_iter().chain(self.year)).join(separator)
    }
}

fn month_name(day: civil::Date) -> String {
    day.strftime("%B").to_string()
}

pub(super) fn rules() -> Vec<Rule> {
    vec![
        Rule::from_template(r"(-\d\d)T(\d\d:)", "${1} at ${2}"),
        Rule::from_template(r"(:\d\d)(?:\.\d+)?Z\b", "${1} UTC"),
        // The match takes all groups of digits, so that no date is found inside a longer code.
        Rule::new(r"\b\d+(?:[/.-]\d+){2,}\b", |found, language| {
            let text = &found[0];
            // `1.2.27` is more likely a version.
            let is_date = text.contains('/') || text.split(['.', '-']).any(is_recent_year);
            date(text, None, language).filter(|_| is_date)
        }),
        Rule::new(
            r"\b(Jan|Feb|Mar|Apr|Jun|Jul|Aug|Sep|Oct|Nov|Dec)t?\.? (\d\d?)(?:st|nd|rd|th)?\b",
            |found, _| {
                let first = format!("{LEAP_YEAR} {} 1", &found[1]);
                Some(format!(
                    "{} {}",
                    month_name(civil::Date::strptime("%Y %b %d", first).ok()?),
                    with_ordinal_suffix(found[2].parse().ok()?)
                ))
            },
        ),
        Rule::from_template(
            r"(?i)(:\d\d|\d ?[ap]m) ?[-–] ?(\d\d?(?::| ?[ap]m))",
            "${1} to ${2}",
        ),
        Rule::new(
            r"(?i)\b(?<hour>\d\d?)(?::(?<minute>[0-5]\d)(?::(?<second>[0-5]\d))?)?(?: ?(?<half>[ap])\.?m| o'clock)?\b",
            |found, _| time_of_day(found),
        ),
    ]
}

/// Without `format`, the order is the first of the language's usual ones that gives a valid date.
pub(crate) fn date(text: &str, format: Option<&str>, language: &Language) -> Option<String> {
    let usual = if language.is_american() && !text.contains('.') {
        ["mdy", "dmy", "ymd", "md", "my", "ym", "y"]
    } else {
        ["dmy", "mdy", "ymd", "dm", "my", "ym", "y"]
    };
    let date = match format {
        Some(format) => Date::parse(text, format),
        // Without separators, only ISO 8601's order is usual.
        None if text
            .chars()
            .all(|digit| digit.is_ascii_digit() || digit == '?') =>
        {
            Date::parse(text, "ymd").or_else(|| Date::parse(text, "y"))
        }
        None => usual
            .into_iter()
            .find_map(|format| Date::parse(text, format)),
    };
    Some(date?.reading(language))
}

/// Reads minutes and seconds in Amazon's form, `1'21"`.
pub(crate) fn duration(text: &str) -> Option<String> {
    let (minutes, seconds) = text.strip_suffix('"')?.split_once('\'')?;
    Some(format!(
        "{} and {}",
        counted(minutes, "minute", "minutes"),
        counted(seconds, "second", "seconds")
    ))
}

fn is_recent_year(digits: &str) -> bool {
    matches!(digits.parse::<u16>(), Ok(1900..2200))
}

fn split_by_widths<'a>(mut text: &'a str, fields: &[&[u8]]) -> Option<Vec<&'a str>> {
    let mut values = Vec::new();
    for field in fields {
        let width = if matches!(**field, [b'y'] | [b'y', _, _, _]) {
            4
        } else {
            2
        };
        let (value, rest) = text.split_at_checked(width)?;
        values.push(value);
        text = rest;
    }
    let has_separator = values
        .iter()
        .any(|value| value.contains(['-', '/', '.', ' ']));
    (text.is_empty() && !has_separator).then_some(values)
}

fn time_of_day(found: &Captures<'_>) -> Option<String> {
    let hour: u8 = group(found, "hour")?.parse().ok()?;
    let minute = group(found, "minute");
    let half = group(found, "half");
    if hour > 23 || minute.or(half).is_none() {
        return None;
    }
    let suffix = match half {
        Some("a" | "A") => " AM",
        Some(_) => " PM",
        None if hour > 12 => " PM",
        None if found[0].starts_with("00") => " AM",
        // `0:45` is a duration.
        None if hour == 0 => return None,
        None if minute == Some("00") => " o'clock",
        None => "",
    };
    let hour = (hour + 11) % 12 + 1;
    let time = match minute {
        None | Some("00") => format!("{hour}{suffix}"),
        Some(minute) => format!("{hour}:{minute}{suffix}"),
    };
    Some(match group(found, "second") {
        None | Some("00") => time,
        Some(second) => format!(
            "{time} and {}",
            counted(second.trim_start_matches('0'), "second", "seconds")
        ),
    })
}
