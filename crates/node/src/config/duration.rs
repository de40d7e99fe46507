//! Durations, such as `500ms` or `1h30m`, and their ranges.

use std::borrow::Cow;
use std::time::Duration;

use schemars::{JsonSchema, Schema, SchemaGenerator, json_schema};
use serde::{Deserializer, Serializer};

use super::syntax::parse_text;

// The bounds of a range are milliseconds, because a `Duration` cannot be a const parameter.
pub(super) const SECOND: u64 = 1_000;
pub(super) const MINUTE: u64 = 60 * SECOND;
pub(super) const HOUR: u64 = 60 * MINUTE;
pub(super) const DAY: u64 = 24 * HOUR;

/// The units that a file may use. `humantime` knows more, but it reads `5M` as five months, and [`format_duration`]
/// would lose anything below a millisecond.
const UNITS: [&str; 5] = ["ms", "s", "m", "h", "d"];

/// The range of most timeouts.
pub(super) type Timeout = Between<{ SECOND / 10 }, HOUR>;

/// Reads, writes and describes a [`Duration`] of `MIN` to `MAX` milliseconds, for `#[serde(with)]`.
pub(super) struct Between<const MIN: u64, const MAX: u64>;

impl<const MIN: u64, const MAX: u64> Between<MIN, MAX> {
    const SHORTEST: Duration = Duration::from_millis(MIN);
    const LONGEST: Duration = Duration::from_millis(MAX);

    pub(super) fn deserialize<'de, D: Deserializer<'de>>(
        deserializer: D,
    ) -> Result<Duration, D::Error> {
        parse_text(deserializer, |text| {
            let duration = parse_duration(text)?;
            if (Self::SHORTEST..=Self::LONGEST).contains(&duration) {
                return Ok(duration);
            }
            Err(format!(
                "{} is out of range: write {}",
                format_duration(duration),
                Self::range()
            ))
        })
    }

    pub(super) fn serialize<S: Serializer>(
        duration: &Duration,
        serializer: S,
    ) -> Result<S::Ok, S::Error> {
        serializer.serialize_str(&format_duration(*duration))
    }

    fn range() -> String {
        format!(
            "{} to {}",
            format_duration(Self::SHORTEST),
            format_duration(Self::LONGEST)
        )
    }
}

impl<const MIN: u64, const MAX: u64> JsonSchema for Between<MIN, MAX> {
    fn schema_name() -> Cow<'static, str> {
        format!("Duration of {}", Self::range()).into()
    }

    fn json_schema(_: &mut SchemaGenerator) -> Schema {
        json_schema!({
            "type": "string",
            "pattern": format!("^\\+?([0-9]+({}))+$", UNITS.join("|")),
            // JSON Schema has no keyword for the range of a string.
            "x-range": Self::range(),
        })
    }
}

/// Parses whole numbers that are each followed by one of the [`UNITS`].
pub(super) fn parse_duration(text: &str) -> Result<Duration, String> {
    let error = || {
        format!(
            "{text:?} is not a duration: write a number and a unit, such as \"500ms\", \"30s\", \"5m\" or \"24h\""
        )
    };
    let unsigned = text.strip_prefix('+').unwrap_or(text);
    let is_digit = |letter: char| letter.is_ascii_digit();
    let mut units = unsigned.split(is_digit).filter(|unit| !unit.is_empty());
    // A number without a unit is refused. `humantime` would accept a bare `0`.
    if unsigned.ends_with(is_digit) || !units.all(|unit| UNITS.contains(&unit)) {
        return Err(error());
    }
    humantime::parse_duration(unsigned).map_err(|_| error())
}

/// Formats a duration in the largest unit that fits exactly, up to hours.
pub(super) fn format_duration(duration: Duration) -> String {
    match u64::try_from(duration.as_millis()).unwrap_or(u64::MAX) {
        0 => "0s".to_owned(),
        millis if millis.is_multiple_of(HOUR) => format!("{}h", millis / HOUR),
        millis if millis.is_multiple_of(MINUTE) => format!("{}m", millis / MINUTE),
        millis if millis.is_multiple_of(SECOND) => format!("{}s", millis / SECOND),
        millis => format!("{millis}ms"),
    }
}
