//! Reads times and days, and converts between [`Timestamp`] and the instants of `jiff`.

use jiff::civil::Date;
use jiff::fmt::temporal::Pieces;
use jiff::tz::{Offset, TimeZoneDatabase};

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

/// Reads a time as people and programs write it: `2027-01-05`, `2027-01-05 14:00`, or RFC 3339. An offset or the name of a
/// time zone may follow, as `git` and `date` print them. Without these, the time is in UTC.
///
/// Programs write the last day of the year 9999 for "for ever". It is beyond the range of `jiff`, and so counts as its end.
#[must_use]
pub fn parse_time(text: &str) -> Option<jiff::Timestamp> {
    let zones = TimeZoneDatabase::bundled();
    let text = text.trim();
    let (text, zone) = text
        .rsplit_once(' ')
        .and_then(|(time, name)| Some((time, Some(zones.get(name).ok()?))))
        .unwrap_or((text, None));
    let text = text.replace(" +", "+").replace(" -", "-");
    let pieces = match parse_day(&text) {
        Some(day) => Pieces::from(day),
        None => Pieces::parse(&text).ok()?,
    };
    let time = pieces.date().to_datetime(pieces.time().unwrap_or_default());
    let zone = zone.or(pieces.to_time_zone_with(&zones).ok()?);
    let instant = match (pieces.to_numeric_offset(), zone) {
        (None, Some(zone)) => zone.to_timestamp(time),
        (offset, _) => offset.unwrap_or(Offset::UTC).to_timestamp(time),
    };
    instant
        .ok()
        .or((time.year() > 0).then_some(jiff::Timestamp::MAX))
}

/// Reads a day, such as `2026-03-01`. Unlike the parser of [`Date`], this does not drop a time that follows.
#[must_use]
pub fn parse_day(text: &str) -> Option<Date> {
    // `%Y` would take `01-01-20` for a day in the year 1.
    let has_year = text.get(..4)?.bytes().all(|byte| byte.is_ascii_digit());
    Date::strptime("%Y-%m-%d", text).ok().filter(|_| has_year)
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
    fn spellings_of_one_time() {
        for text in [
            "2027-03-29T07:00:00Z",
            "2027-03-29T09:00:00+02:00",
            "2027-03-29 09:00+02:00",
            "2027-03-29 02:00 -05:00",
            "2027-03-29 09:00:00 +0200",
            "2027-03-29 09:00 Europe/Berlin",
            "2027-03-29T09:00[Europe/Berlin]",
            "2027-03-29 07:00:00 UTC",
            "2027-03-29 07:00:00 +0000 UTC",
            "2027-03-29T07:00:00",
            " 2027-03-29 07:00\r",
        ] {
            let parsed = parse_time(text).map(|time| time.to_string());
            assert_eq!(parsed.as_deref(), Some("2027-03-29T07:00:00Z"), "{text}");
        }
    }

    #[test]
    fn days_and_limits() {
        let read = |text| parse_time(text).map(|time| Timestamp::clamped(time).unix_nanos);
        assert_eq!(read("1970-1-2"), Some(86_400_000_000_000));
        assert_eq!(read("1970-01-02 Europe/Berlin"), Some(82_800_000_000_000));
        assert_eq!(read("0001-01-01T00:00:00Z"), Some(0));
        assert_eq!(read("9999-12-31T23:59:59Z"), Some(u64::MAX));
    }

    #[test]
    fn ambiguous_times_are_refused() {
        for wrong in [
            "",
            "09:00",
            "2h",
            "01-01-20",
            "1-1-20",
            "27-01-05 14:00",
            "05-01-2027",
            "01/05/2027",
            "05.01.2027",
            "1796040000",
            "2026-02-30T14:00:00Z",
            "2027-03-29 02:00 PM",
            "2027-03-29 09:00 Europe/Bonn",
        ] {
            assert_eq!(parse_time(wrong), None, "{wrong}");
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
