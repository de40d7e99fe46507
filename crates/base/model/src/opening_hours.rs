//! Opening hours in the syntax of OpenStreetMap, such as `Mo-Fr 09:00-17:00; Dec 25 off`, with their time zone.

use chrono::{DateTime, NaiveDateTime};
use jiff::tz::{TimeZone, TimeZoneDatabase};
use opening_hours_syntax::rules::day::WeekDayRange;
use opening_hours_syntax::rules::time::TimeSpan;
use opening_hours_syntax::rules::{RuleKind, RuleSequence};

use crate::Timestamp;

const EXAMPLE: &str = "Mo-Fr 09:00-17:00; Sa 10:00-14:00; Dec 25 off";

/// The times at which a rule takes its calls, by the wall clock of one place.
///
/// The time zones are part of the binary, so neither the zone nor the `tzdata` of a host changes the result.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct OpeningHours {
    schedule: opening_hours::OpeningHours,
    zone: TimeZone,
}

/// The part of [`OpeningHours`] that is wrong, with a text that tells the user what to write.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum InvalidHours {
    /// The days and times.
    Schedule(String),
    /// The name of the time zone.
    Zone(String),
}

impl OpeningHours {
    /// The longest schedule in bytes, which holds about a hundred holidays. Each call evaluates all of it.
    pub const MAX_LEN: usize = 2_048;

    /// Reads a [schedule](https://wiki.openstreetmap.org/wiki/Key:opening_hours/specification), and the IANA name of a
    /// time zone, such as `Europe/Berlin`.
    ///
    /// # Errors
    /// [`InvalidHours`], also for a schedule that cannot be decided by the date and the time alone.
    pub fn try_new(schedule: &str, zone: &str) -> Result<Self, InvalidHours> {
        Ok(Self {
            schedule: parse_schedule(schedule).map_err(InvalidHours::Schedule)?,
            zone: parse_zone(zone).map_err(InvalidHours::Zone)?,
        })
    }

    /// Whether the schedule includes the local time at this instant. An interval includes its start, but not its end.
    #[must_use]
    pub fn is_open(&self, at: Timestamp) -> bool {
        self.local_time(at)
            .is_some_and(|time| self.schedule.is_open(time))
    }

    /// The date and time at this instant, in the form `Mon 2027-03-29 09:00 Europe/Berlin`.
    #[must_use]
    pub fn describe_time(&self, at: Timestamp) -> String {
        let time = self.local_time(at).unwrap_or_default();
        let zone = self.zone.iana_name().unwrap_or("UTC");
        format!("{} {zone}", time.format("%a %Y-%m-%d %H:%M"))
    }

    /// In the type that `opening-hours` takes.
    fn local_time(&self, at: Timestamp) -> Option<NaiveDateTime> {
        let instant = at.instant();
        let offset = self.zone.to_offset(instant).seconds();
        let shifted = DateTime::from_timestamp(instant.as_second() + i64::from(offset), 0)?;
        Some(shifted.naive_utc())
    }
}

fn parse_schedule(text: &str) -> Result<opening_hours::OpeningHours, String> {
    if text.len() > OpeningHours::MAX_LEN {
        return Err(format!("write at most {} bytes", OpeningHours::MAX_LEN));
    }
    let schedule: opening_hours::OpeningHours = text.trim().parse().map_err(|_| {
        format!("write days and times in the syntax of OpenStreetMap, such as {EXAMPLE}")
    })?;
    schedule.get_expression().rules.iter().try_for_each(check)?;
    Ok(schedule)
}

/// Refuses the parts of the syntax that the library would ignore, or would guess.
fn check(rule: &RuleSequence) -> Result<(), &'static str> {
    let is_holiday = |days: &WeekDayRange| matches!(days, WeekDayRange::Holiday { .. });
    let follows_sun = |span: &TimeSpan| {
        [span.range.start, span.range.end]
            .iter()
            .any(|time| time.as_time_event().is_some())
    };
    let lacks_end = |span: &TimeSpan| span.open_end || span.repeats.is_some();
    let spans = &rule.time_selector.spans;
    if rule.day_selector.weekday.iter().any(is_holiday) {
        Err(
            "PH and SH differ from place to place: write the dates, such as Dec 25 off; easter +1 day off",
        )
    } else if spans.iter().any(follows_sun) {
        Err("write times of the clock in place of sunrise, sunset, dawn and dusk")
    } else if spans.iter().any(lacks_end) {
        Err("give each time a start and an end, such as 09:00-17:00")
    } else if rule.kind == RuleKind::Unknown {
        Err("write open or off in place of unknown")
    } else {
        Ok(())
    }
}

fn parse_zone(name: &str) -> Result<TimeZone, String> {
    TimeZoneDatabase::bundled()
        .get(name.trim())
        .ok()
        .filter(|zone| !zone.is_unknown())
        .ok_or_else(|| {
            "write the IANA name of a time zone, such as Europe/Berlin, America/New_York or UTC"
                .to_owned()
        })
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The instants, each in UTC, at which the hours are open.
    fn open_at<'a>(schedule: &str, zone: &str, instants: &[&'a str]) -> Vec<&'a str> {
        let hours = OpeningHours::try_new(schedule, zone).expect("valid");
        let is_open = |instant: &&str| {
            let instant: jiff::Timestamp = format!("{instant}Z").parse().expect("a time");
            let unix_nanos = instant.as_nanosecond().try_into().expect("after 1970");
            hours.is_open(Timestamp { unix_nanos })
        };
        instants.iter().copied().filter(is_open).collect()
    }

    #[test]
    fn hours_follow_daylight_saving_time() {
        // Berlin changes on 28 March and on 31 October 2027.
        let instants = [
            "2027-03-26T07:59:59",
            "2027-03-26T08:00",
            "2027-03-29T06:59:59",
            "2027-03-29T07:00",
            "2027-10-29T14:59:59",
            "2027-10-29T15:00",
            "2027-11-01T15:59:59",
            "2027-11-01T16:00",
        ];
        assert_eq!(
            open_at("Mo-Fr 09:00-17:00", "Europe/Berlin", &instants),
            [instants[1], instants[3], instants[4], instants[6]]
        );
    }

    #[test]
    fn skipped_hour_never_opens_and_repeated_hour_opens_twice() {
        let instants = [
            "2027-03-28T00:30",
            "2027-03-28T01:30",
            "2027-10-31T00:30",
            "2027-10-31T01:30",
            "2027-10-31T02:00",
        ];
        assert_eq!(
            open_at("02:00-03:00", "Europe/Berlin", &instants),
            instants[2..4]
        );
    }

    #[test]
    fn night_shift_belongs_to_the_day_on_which_it_begins() {
        // Friday, 8 January, and the days around it. New York is five hours behind.
        let instants = [
            "2027-01-08T08:00",
            "2027-01-09T03:00",
            "2027-01-09T05:00",
            "2027-01-09T10:59",
            "2027-01-09T11:00",
            "2027-01-10T03:00",
        ];
        assert_eq!(
            open_at("Fr 22:00-06:00", "America/New_York", &instants),
            instants[1..4]
        );
    }

    #[test]
    fn holiday_has_the_local_date() {
        let instants = ["2027-12-24T10:59", "2027-12-24T11:00", "2027-12-25T11:00"];
        assert_eq!(
            open_at("24/7; Dec 25 off", "Pacific/Auckland", &instants),
            [instants[0], instants[2]]
        );
    }

    #[test]
    fn errors_name_the_remedy() {
        for (schedule, zone, remedy) in [
            ("weekdays 9 to 5", "UTC", "Mo-Fr 09:00-17:00"),
            ("Mo-Fr 09:00-17:00; PH off", "UTC", "write the dates"),
            ("sunrise-sunset", "UTC", "times of the clock"),
            ("Mo 18:00+", "UTC", "a start and an end"),
            ("Mo unknown", "UTC", "open or off"),
            (&"24/7;".repeat(500), "UTC", "at most 2048"),
            ("24/7", "Berlin", "Europe/Berlin"),
        ] {
            let (InvalidHours::Schedule(text) | InvalidHours::Zone(text)) =
                OpeningHours::try_new(schedule, zone).expect_err(remedy);
            assert!(text.contains(remedy), "{text}");
        }
    }
}
