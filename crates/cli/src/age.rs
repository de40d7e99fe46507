//! Times as ages, such as `3m`, in output and in options.

use std::time::{Duration, SystemTime};

use jiff::{SignedDuration, Timestamp};
use tandem_wire::well_known;

/// Units with their seconds, largest first.
const UNITS: [(char, u64); 4] = [('d', 86_400), ('h', 3_600), ('m', 60), ('s', 1)];

#[expect(
    clippy::disallowed_methods,
    reason = "the commands' one reading of the wall clock"
)]
pub(crate) fn now() -> Timestamp {
    SystemTime::now().try_into().unwrap_or_default()
}

/// The age of a time in RFC 3339: `3m`, or `in 3m` for the future. Any other text stays as it is.
pub(crate) fn age(time: &str) -> String {
    time.parse().map_or_else(
        |_| time.to_owned(),
        |time: Timestamp| span(now().duration_since(time)),
    )
}

/// Shortens a time in RFC 3339 to milliseconds, and adds its age. Any other text stays as it is.
pub(crate) fn with_age(text: String) -> String {
    text.parse().map_or(text, |time: Timestamp| {
        format!("{time:.3} ({})", span(now().duration_since(time)))
    })
}

/// Formats a time span, rounded down to the largest unit that fits twice, so that 90 minutes do not read as one hour.
pub(crate) fn span(span: SignedDuration) -> String {
    let seconds = span.as_secs().unsigned_abs();
    let fitting = UNITS.into_iter().find(|(_, length)| seconds >= 2 * length);
    let (unit, length) = fitting.unwrap_or(('s', 1));
    let future = if span.as_secs() < 0 { "in " } else { "" };
    format!("{future}{}{unit}", seconds / length)
}

/// Parses a duration such as `500ms`, `45s`, `1.5h` or `1h30m`.
pub(crate) fn parse_duration(text: &str) -> Result<Duration, String> {
    // humantime would read a mistyped `5M` as five months. It also accepts `0`, which is a revision in `--since`.
    let is_ambiguous = text.contains('M') || text == "0";
    humantime::parse_duration(text)
        .ok()
        .filter(|_| !is_ambiguous)
        .or_else(|| parse_float_duration(text))
        .ok_or_else(|| "write a duration such as 45s, 10m, 1h30m or 7d".to_owned())
}

/// Parses the counts that humantime refuses, as in `.5h`, `+5s` and `0.001h`.
fn parse_float_duration(text: &str) -> Option<Duration> {
    let part = |part: &str| {
        UNITS.into_iter().find_map(|(unit, length)| {
            let count: f64 = part.strip_suffix(unit)?.parse().ok()?;
            Duration::try_from_secs_f64(count * length as f64).ok()
        })
    };
    text.split_inclusive(char::is_alphabetic)
        .try_fold(Duration::ZERO, |sum, text| sum.checked_add(part(text)?))
        .filter(|_| !text.is_empty())
}

/// Parses an age or a time.
pub(crate) fn parse_time(text: &str) -> Result<Timestamp, String> {
    let ago = || now().checked_sub(parse_duration(text).ok()?).ok();
    tandem_model::parse_time(text).or_else(ago).ok_or_else(|| {
        "write an age such as 10m, or a time with the year first, such as 2026-03-01 or \"2026-03-01 14:00\" (UTC)".to_owned()
    })
}

/// Parses a time in whole seconds. It may lie in the future, so an age would be ambiguous.
pub(crate) fn parse_instant(text: &str) -> Result<Timestamp, String> {
    tandem_model::parse_time(text)
        .and_then(|instant| Timestamp::from_second(instant.as_second()).ok())
        .ok_or_else(|| {
            "write a time such as \"2027-03-29 09:00 Europe/Berlin\" or 2027-03-29T09:00:00+02:00"
                .to_owned()
        })
}

/// Converts Unix seconds to RFC 3339; `None` if they are out of range.
pub(crate) fn from_unix_seconds(seconds: impl TryInto<i64>) -> Option<String> {
    Some(
        Timestamp::from_second(seconds.try_into().ok()?)
            .ok()?
            .to_string(),
    )
}

pub(crate) fn to_timestamp(time: Timestamp) -> well_known::Timestamp {
    // Protobuf has no negative fractions.
    let nanos = time.subsec_nanosecond();
    well_known::Timestamp {
        seconds: time.as_second() - i64::from(nanos < 0),
        nanos: nanos.rem_euclid(1_000_000_000),
    }
}

/// `None` if the timestamp is out of range.
pub(crate) fn from_timestamp(time: well_known::Timestamp) -> Option<Timestamp> {
    Timestamp::new(time.seconds, time.nanos).ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn spans() {
        for (seconds, text) in [
            (0, "0s"),
            (119, "119s"),
            (200, "3m"),
            (7_200, "2h"),
            (900_000, "10d"),
            (-200, "in 3m"),
        ] {
            assert_eq!(span(SignedDuration::from_secs(seconds)), text);
        }
    }

    #[test]
    fn durations_and_times() {
        for (text, millis) in [
            ("1h30m", 5_400_000),
            ("5ms", 5),
            ("1.5h", 5_400_000),
            (".5s", 500),
            ("+5s", 5_000),
            ("0.001h", 3_600),
        ] {
            assert_eq!(
                parse_duration(text),
                Ok(Duration::from_millis(millis)),
                "{text}"
            );
        }
        for text in [
            "2026-03-01",
            "2026-03-01T01:00:00+01:00",
            "2026-03-01 01:00:00 +0100",
            "2026-03-01 00:00",
        ] {
            assert_eq!(
                parse_time(text).unwrap().to_string(),
                "2026-03-01T00:00:00Z"
            );
        }
        for wrong in [
            "",
            "5",
            "m",
            "-3s",
            "3x",
            "0",
            "5M",
            "01-01-20",
            "9999999999999d",
        ] {
            assert!(parse_time(wrong).is_err(), "{wrong}");
        }
    }
}
