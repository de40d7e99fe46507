//! The period of statistics, and the minutes and hours that cover it. Times are Unix seconds.

use std::ops::Range;

pub(crate) const MINUTE: u64 = 60;
pub(crate) const HOUR: u64 = 60 * MINUTE;
/// How long the statistics of single minutes can be asked for.
pub(crate) const MINUTES_KEPT: u64 = 72 * HOUR;
/// The most steps of one answer. A day in minutes has 1,440.
const MAX_STEPS: u64 = 1_500;

/// A period that begins and ends at the boundaries of stored minutes or hours.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Period {
    /// The first second.
    pub since: u64,
    /// The second after the last.
    pub until: u64,
    /// The length of a step; 0 for one step over the whole period.
    pub step: u64,
}

/// Why there are no statistics for a period.
#[derive(Clone, Copy, PartialEq, Eq, Debug, thiserror::Error)]
pub enum InvalidPeriod {
    /// The period is empty.
    #[error("since is not before until: send an earlier since")]
    Empty,
    /// A step is no multiple of a minute.
    #[error("step_seconds: {0} is no multiple of 60: send 60, 300 or 3600, for example")]
    OddStep(u64),
    /// Single minutes are no longer kept.
    #[error(
        "step_seconds: {0} is no multiple of 3600, and since is more than three days ago: send whole hours"
    )]
    FineStep(u64),
    /// The answer would be too large.
    #[error(
        "step_seconds: {0} gives more than {MAX_STEPS} steps: send a longer step or a shorter period"
    )]
    TooManySteps(u64),
}

impl Period {
    /// Widens `wanted` to whole minutes, or to whole hours where minutes are no longer kept.
    ///
    /// # Errors
    /// [`InvalidPeriod`].
    pub fn new(wanted: Range<u64>, step: u64, now: u64) -> Result<Self, InvalidPeriod> {
        let unit = |time: u64| {
            if time + MINUTES_KEPT < now {
                HOUR
            } else {
                MINUTE
            }
        };
        if wanted.is_empty() {
            return Err(InvalidPeriod::Empty);
        }
        if !step.is_multiple_of(MINUTE) {
            return Err(InvalidPeriod::OddStep(step));
        }
        if !step.is_multiple_of(unit(wanted.start)) {
            return Err(InvalidPeriod::FineStep(step));
        }
        if step > 0 && (wanted.end - wanted.start) / step > MAX_STEPS {
            return Err(InvalidPeriod::TooManySteps(step));
        }
        Ok(Self {
            since: round_down(wanted.start, unit(wanted.start)),
            until: wanted.end.next_multiple_of(unit(wanted.end)),
            step,
        })
    }

    /// The beginning of the step that has this time.
    pub(crate) fn step_of(&self, time: u64) -> u64 {
        match self.step {
            0 => self.since,
            step => round_down(time, step),
        }
    }

    /// Splits the period into ranges, each with the kind of stored rows to read for it: `MINUTE` or `HOUR`. Hours are
    /// preferred.
    pub(crate) fn parts(&self) -> Vec<(u64, Range<u64>)> {
        let hours = self.since.next_multiple_of(HOUR)..round_down(self.until, HOUR);
        if hours.is_empty() || !self.step.is_multiple_of(HOUR) {
            return vec![(MINUTE, self.since..self.until)];
        }
        vec![
            (MINUTE, self.since..hours.start),
            (MINUTE, hours.end..self.until),
            (HOUR, hours),
        ]
    }
}

pub(crate) fn round_down(time: u64, unit: u64) -> u64 {
    time - time % unit
}

#[cfg(test)]
mod tests {
    use super::*;

    const NOW: u64 = 1_000 * HOUR + 90;

    #[test]
    fn minutes_cover_the_ends_of_a_day() {
        let day = Period::new(NOW - 24 * HOUR..NOW, 0, NOW).unwrap();
        let expected = [
            (MINUTE, 976 * HOUR + 60..977 * HOUR),
            (MINUTE, 1_000 * HOUR..1_000 * HOUR + 120),
            (HOUR, 977 * HOUR..1_000 * HOUR),
        ];
        assert_eq!(day.parts(), expected);
    }

    #[test]
    fn old_periods_have_only_hours() {
        let week = NOW - 168 * HOUR..NOW;
        assert_eq!(
            Period::new(week.clone(), HOUR, NOW).unwrap().since,
            832 * HOUR
        );
        assert_eq!(
            Period::new(week, 600, NOW),
            Err(InvalidPeriod::FineStep(600))
        );
    }
}
