//! Times as ages, such as `3m`, in output and in options.

use std::time::{Duration, SystemTime, UNIX_EPOCH};

use chrono::{DateTime, NaiveDate, NaiveTime, SecondsFormat, TimeDelta, Utc};
use jiff::civil;
use jiff::tz::{TimeZone, TimeZoneDatabase};
use tandem_wire::well_known::Timestamp;

/// Units with their seconds, largest first.
const UNITS: [(char, u64); 4] = [('d', 86_400), ('h', 3_600), ('m', 60), ('s', 1)];

#[expect(
    clippy::disallowed_methods,
    reason = "the commands' one reading of the wall clock"
)]
pub(crate) fn now() -> DateTime<Utc> {
    let since = SystemTime::now()
        .duration_since(UNIX_EPOCH)
        .unwrap_or_default();
    DateTime::from_timestamp_nanos(since.as_nanos().try_into().unwrap_or(i64::MAX))
}

/// The age of a time in RFC 3339: `3m`, or `in 3m` for the future. Any other text stays as it is.
pub(crate) fn age(time: &str) -> String {
    time.parse().map_or_else(
        |_| time.to_owned(),
        |time: DateTime<Utc>| span(now() - time),
    )
}

/// Shortens a time in RFC 3339 to milliseconds, and adds its age. Any other text stays as it is.
pub(crate) fn with_age(text: String) -> String {
    text.parse().map_or(text, |time: DateTime<Utc>| {
        format!(
            "{} ({})",
            time.to_rfc3339_opts(SecondsFormat::Millis, true),
            span(now() - time)
        )
    })
}

/// Formats a time span, rounded down to the largest unit that fits twice, so that 90 minutes do not read as one hour.
pub(crate) fn span(span: TimeDelta) -> String {
    let seconds = span.num_seconds().unsigned_abs();
    let fitting = UNITS.into_iter().find(|(_, length)| seconds >= 2 * length);
    let (unit, length) = fitting.unwrap_or(('s', 1));
    let future = if span.num_seconds() < 0 { "in " } else { "" };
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

/// Parses an age, a date in UTC or a time in RFC 3339.
pub(crate) fn parse_time(text: &str) -> Result<DateTime<Utc>, String> {
    let date = || {
        Some(
            text.parse::<NaiveDate>()
                .ok()?
                .and_time(NaiveTime::MIN)
                .and_utc(),
        )
    };
    let ago = || now().checked_sub_signed(TimeDelta::from_std(parse_duration(text).ok()?).ok()?);
    text.parse().ok().or_else(date).or_else(ago).ok_or_else(|| {
        "write an age such as 10m, or a time such as 2026-03-01T14:00:00Z".to_owned()
    })
}

/// Parses a date and a time of day. An offset or the name of a time zone may follow, and without them the time is in UTC.
pub(crate) fn parse_instant(text: &str) -> Result<DateTime<Utc>, String> {
    let in_zone = |time: &str, zone: TimeZone| {
        zone.to_timestamp(time.parse::<civil::DateTime>().ok()?)
            .ok()
    };
    let named = text
        .rsplit_once(' ')
        .and_then(|(time, name)| in_zone(time, TimeZoneDatabase::bundled().get(name).ok()?));
    named
        .or_else(|| text.replace(" +", "+").replace(" -", "-").parse().ok())
        .or_else(|| in_zone(text, TimeZone::UTC))
        .and_then(|instant| DateTime::from_timestamp(instant.as_second(), 0))
        .ok_or_else(|| {
            "write a time such as \"2027-03-29 09:00 Europe/Berlin\" or 2027-03-29T09:00:00+02:00"
                .to_owned()
        })
}

/// Converts Unix seconds to RFC 3339; `None` if they are out of range.
pub(crate) fn from_unix_seconds(seconds: impl TryInto<i64>) -> Option<String> {
    DateTime::from_timestamp(seconds.try_into().ok()?, 0).map(rfc3339)
}

pub(crate) fn rfc3339(time: DateTime<Utc>) -> String {
    time.to_rfc3339_opts(SecondsFormat::AutoSi, true)
}

pub(crate) fn to_timestamp(time: DateTime<Utc>) -> Timestamp {
    Timestamp {
        seconds: time.timestamp(),
        nanos: time.timestamp_subsec_nanos().cast_signed(),
    }
}

/// `None` if the timestamp is out of range.
pub(crate) fn from_timestamp(time: Timestamp) -> Option<DateTime<Utc>> {
    DateTime::from_timestamp(time.seconds, time.nanos.try_into().ok()?)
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
            assert_eq!(span(TimeDelta::seconds(seconds)), text);
        }
    }

    #[test]
    fn instants() {
        for text in [
            "2027-03-29T07:00:00Z",
            "2027-03-29T09:00:00+02:00",
            "2027-03-29 09:00+02:00",
            "2027-03-29 02:00 -05:00",
            "2027-03-29 09:00 Europe/Berlin",
            "2027-03-29 07:00",
        ] {
            let parsed = parse_instant(text).map(rfc3339);
            assert_eq!(parsed.as_deref(), Ok("2027-03-29T07:00:00Z"), "{text}");
        }
        for wrong in ["", "09:00", "2h", "2027-03-29 09:00 Europe/Bonn"] {
            assert!(parse_instant(wrong).is_err(), "{wrong}");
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
        for text in ["2026-03-01", "2026-03-01T01:00:00+01:00"] {
            assert_eq!(rfc3339(parse_time(text).unwrap()), "2026-03-01T00:00:00Z");
        }
        for wrong in ["", "5", "m", "-3s", "3x", "0", "5M", "9999999999999d"] {
            assert!(parse_time(wrong).is_err(), "{wrong}");
        }
    }
}
