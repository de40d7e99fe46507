//! The filters of a list by time, such as `DateCreated`, `DateCreated<` and `DateCreated>`.

use tandem_api_base::ApiError;
use tandem_model::{Timestamp, parse_time};

use crate::form::Form;

const NANOS_PER_DAY: u64 = 86_400 * 1_000_000_000;
const REMEDY: &str = "write a day or a time in UTC, such as 2026-11-30 or 2026-11-30T14:00:00Z";

/// A range of times, which may be open at either end.
#[derive(Clone, Copy, Debug)]
pub(crate) struct TimeFilter {
    /// The earliest time that passes.
    pub(crate) since: Option<Timestamp>,
    /// The first time that no longer passes.
    pub(crate) before: Option<Timestamp>,
}

impl TimeFilter {
    /// `NAME` selects a whole day in UTC, `NAME>` a time and all later ones, and `NAME<` all earlier ones. A day as a bound
    /// means its beginning, so a job that deletes up to some day spares that day.
    pub(crate) fn take(form: &mut Form, name: &str) -> Result<Self, ApiError> {
        // Libraries send a day as its midnight, or as any time on it.
        let day = form
            .take_with(name, unix_nanos, REMEDY)?
            .map(|time| time - time % NANOS_PER_DAY);
        let since = form.take_with(&format!("{name}>"), unix_nanos, REMEDY)?;
        let before = form.take_with(&format!("{name}<"), unix_nanos, REMEDY)?;
        let next_day = day.map(|day| day.saturating_add(NANOS_PER_DAY));
        let timestamp = |unix_nanos| Timestamp { unix_nanos };
        Ok(Self {
            since: since.max(day).map(timestamp),
            before: before.into_iter().chain(next_day).min().map(timestamp),
        })
    }

    /// An item without the time, such as the end of a live call, passes only if there is no bound.
    pub(crate) fn passes(self, time: Option<Timestamp>) -> bool {
        self.since <= time
            && self
                .before
                .is_none_or(|before| time.is_some_and(|time| time < before))
    }
}

/// Times before 1970 and after 2554 count as these limits.
fn unix_nanos(text: &str) -> Option<u64> {
    Some(Timestamp::clamped(parse_time(text)?).unix_nanos)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn filter(query: &str) -> Result<TimeFilter, ApiError> {
        TimeFilter::take(&mut Form::decode(query.as_bytes())?, "At")
    }

    #[test]
    fn days_and_times() {
        // 2026-11-30T12:00:00Z
        let noon = Timestamp {
            unix_nanos: 1_796_040_000 * 1_000_000_000,
        };
        for (query, passes) in [
            ("At=2026-11-30", true),
            ("At=2026-11-30T23:00:00Z", true),
            ("At=2026-11-29", false),
            ("At=9999-12-31", false),
            ("At<=2026-11-30", false),
            ("At<=2026-12-01", true),
            ("At<=2026-11-30T12:00:00", false),
            ("At>=2026-11-30T13:00:00%2B01:00", true),
            ("At>=2026-11-30T12:00:00.001Z", false),
            ("At=2026-11-30&At<=2026-11-30T11:00:00Z", false),
            ("At>=0001-01-01&At<=9999-12-31", true),
            ("At<=1969-01-01", false),
        ] {
            let filter = filter(query).expect(query);
            assert_eq!(filter.passes(Some(noon)), passes, "{query}");
            assert!(!filter.passes(None), "{query}");
        }
        assert!(filter("").expect("no filter").passes(None));
    }

    #[test]
    fn unreadable_time_is_refused() {
        for query in [
            "At=yesterday",
            "At<=2026-13-01",
            "At>=30-11-26",
            "At>=1796040000",
        ] {
            assert!(filter(query).is_err(), "{query}");
        }
    }
}
