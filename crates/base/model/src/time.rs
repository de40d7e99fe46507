//! Reads times and days, and converts between [`Timestamp`] and the instants of `jiff`.

use jiff::civil::Date;
use jiff::fmt::temporal::Pieces;
use jiff::tz::Offset;

use crate::Timestamp;

impl Timestamp {
    /// The same time, for calendars and formats.
    #[must_use]
    pub fn instant(self) -> jiff::Timestamp {
        jiff::Timestamp::from_nanosecond(self.unix_nanos.into()).unwrap_or(jiff::Timestamp::MAX)
    }

    /// An instant before 1970 or after 2554 becomes that limit.
    #[must_use]
    pub fn clamped(instant: jiff::Timestamp) -> Self {
        let unix_nanos = u64::try_from(instant.as_nanosecond().max(0)).unwrap_or(u64::MAX);
        Self { unix_nanos }
    }
}

/// Reads a time with its offset, such as `2026-03-01T14:00:00Z`.
///
/// Programs write the last day of the year 9999 for "for ever". It is beyond the range of `jiff`, and so counts as its end.
#[must_use]
pub fn parse_rfc3339(text: &str) -> Option<jiff::Timestamp> {
    let pieces = Pieces::parse(text).ok()?;
    let time = pieces.date().to_datetime(pieces.time()?);
    let instant = pieces.to_numeric_offset()?.to_timestamp(time).ok();
    instant.or((time.year() > 0).then_some(jiff::Timestamp::MAX))
}

/// Reads a day, such as `2026-03-01`. Unlike the parser of [`Date`], this does not drop a time that follows.
#[must_use]
pub fn parse_day(text: &str) -> Option<Date> {
    Date::strptime("%Y-%m-%d", text).ok()
}

/// Midnight in UTC, within the range of `jiff`.
#[must_use]
pub fn start_of_day(day: Date) -> jiff::Timestamp {
    let limit = if day.year() > 0 {
        jiff::Timestamp::MAX
    } else {
        jiff::Timestamp::MIN
    };
    Offset::UTC.to_timestamp(day.into()).unwrap_or(limit)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn time_needs_its_offset() {
        let read = |text| parse_rfc3339(text).map(|time| Timestamp::clamped(time).unix_nanos);
        assert_eq!(read("1970-01-01T01:00:01+01:00"), Some(1_000_000_000));
        assert_eq!(read("0001-01-01T00:00:00Z"), Some(0));
        assert_eq!(read("9999-12-31T23:59:59Z"), Some(u64::MAX));
        for wrong in ["2026-03-01", "2026-03-01T14:00:00", "2026-02-30T14:00:00Z"] {
            assert_eq!(read(wrong), None, "{wrong}");
        }
    }

    #[test]
    fn day_has_no_time() {
        let read = |text| parse_day(text).map(|day| start_of_day(day).as_second());
        assert_eq!(read("1970-01-02"), Some(86_400));
        assert_eq!(read("1970-1-2"), Some(86_400));
        assert_eq!(read("9999-12-31"), Some(jiff::Timestamp::MAX.as_second()));
        assert_eq!(read("1970-01-02T10:00"), None);
    }
}
