//! Decides when the next order may go to the CA. The time is an argument, and the state outlives the process.
//!
//! Let's Encrypt allows five failed validations of a name in an hour. After 1,152 in a row it pauses the name, and it
//! forgives one a day.

use std::collections::VecDeque;
use std::time::{Duration, SystemTime};

use serde::{Deserialize, Serialize};

const FIRST_PAUSE: Duration = Duration::from_secs(30);
const PAUSE_FACTOR: u32 = 3;
const MAX_PAUSE: Duration = Duration::from_hours(24);
const MAX_PER_HOUR: usize = 5;
const HOUR: Duration = Duration::from_hours(1);
/// After this many attempts, a restart no longer shortens a pause. So a node that restarts all the time gets no name paused.
const MAX_HASTENED: u32 = 500;
/// The longest `Retry-After` that is obeyed. No limit of Let's Encrypt lasts longer.
const MAX_RETRY_AFTER: Duration = Duration::from_hours(7 * 24);

/// The orders since the node last had a certificate that was not due for renewal.
#[derive(Clone, PartialEq, Eq, Default, Debug, Serialize, Deserialize)]
#[serde(default)]
pub(crate) struct Attempts {
    count: u32,
    /// The times of the latest ones, oldest first.
    latest: VecDeque<SystemTime>,
    /// The pause that the CA has asked for after the last one.
    retry_after: Duration,
    /// The cause of the last failure, with its remedy.
    pub(crate) problem: Option<String>,
    /// False after a start, which is how an operator asks for an early attempt.
    #[serde(skip)]
    is_of_this_process: bool,
}

impl Attempts {
    /// The time until the next order may begin; zero if it may now.
    pub(crate) fn time_to_next(&mut self, now: SystemTime) -> Duration {
        // The clock may have been set back.
        for time in &mut self.latest {
            *time = now.min(*time);
        }
        let after_last = self.latest.back().map(|last| *last + self.pause());
        let within_limit = self
            .latest
            .front()
            .filter(|_| self.latest.len() >= MAX_PER_HOUR)
            .map(|oldest| *oldest + HOUR);
        after_last
            .max(within_limit)
            .and_then(|next| next.duration_since(now).ok())
            .unwrap_or_default()
    }

    /// Counts an order before it is sent, because the node may crash before its result.
    pub(crate) fn begin(&mut self, now: SystemTime) {
        self.count = self.count.saturating_add(1);
        if self.latest.len() >= MAX_PER_HOUR {
            self.latest.pop_front();
        }
        self.latest.push_back(now);
        self.retry_after = Duration::ZERO;
        self.is_of_this_process = true;
    }

    /// Notes the failure of the last order. The pauses count from `now`, because the CA counts a failure when it happens.
    pub(crate) fn fail(&mut self, problem: String, retry_after: Duration, now: SystemTime) {
        if let Some(last) = self.latest.back_mut() {
            *last = now;
        }
        self.retry_after = retry_after;
        self.problem = Some(problem);
    }

    fn pause(&self) -> Duration {
        let asked = self.retry_after.min(MAX_RETRY_AFTER);
        if !self.is_of_this_process && self.count < MAX_HASTENED {
            return asked;
        }
        let factor = PAUSE_FACTOR.saturating_pow(self.count.saturating_sub(1));
        FIRST_PAUSE.saturating_mul(factor).min(MAX_PAUSE).max(asked)
    }
}

#[cfg(test)]
mod tests {
    use std::time::UNIX_EPOCH;

    use super::*;

    const DAY: u64 = 86_400;

    fn at(seconds: u64) -> SystemTime {
        UNIX_EPOCH + Duration::from_secs(seconds)
    }

    fn restarted(attempts: &Attempts) -> Attempts {
        serde_json::from_slice(&serde_json::to_vec(attempts).expect("JSON")).expect("readable")
    }

    /// The seconds at which orders fail within `days`.
    fn failures(days: u64, between: impl Fn(&Attempts) -> Attempts) -> Vec<u64> {
        let mut attempts = Attempts::default();
        let mut times = vec![];
        let mut now = 0;
        while now < days * DAY {
            attempts.begin(at(now));
            attempts.fail("dns".to_owned(), Duration::ZERO, at(now));
            times.push(now);
            attempts = between(&attempts);
            now += attempts.time_to_next(at(now)).as_secs();
        }
        times
    }

    #[test]
    fn pauses_grow_to_a_day() {
        let pauses: Vec<_> = failures(3, Attempts::clone)
            .windows(2)
            .map(|pair| pair[1] - pair[0])
            .collect();
        assert_eq!(pauses, [30, 90, 270, 810, 2430, 7290, 21_870, 65_610, DAY]);
    }

    #[test]
    fn limits_hold_for_years_with_and_without_restarts() {
        for times in [failures(4000, Attempts::clone), failures(4000, restarted)] {
            assert!(times.windows(6).all(|six| six[5] - six[0] >= 3600));
            for (count, time) in (1_u64..).zip(times) {
                assert!(count.saturating_sub(time / DAY) < 1152, "paused at {time}");
            }
        }
    }

    #[test]
    fn restart_retries_at_once_within_the_hourly_limit() {
        assert_eq!(failures(1, restarted)[..6], [0, 0, 0, 0, 0, 3600]);
    }

    #[test]
    fn retry_after_outlasts_a_restart() {
        for (asked, obeyed) in [(2 * DAY, 2 * DAY), (u64::MAX, 7 * DAY)] {
            let mut attempts = Attempts::default();
            attempts.begin(at(0));
            attempts.fail("limit".to_owned(), Duration::from_secs(asked), at(10));
            assert_eq!(attempts.time_to_next(at(10)).as_secs(), obeyed);
            assert_eq!(restarted(&attempts).time_to_next(at(10)).as_secs(), obeyed);
        }
    }

    #[test]
    fn corrected_clock_does_not_prolong_a_pause() {
        let mut attempts = Attempts::default();
        attempts.begin(at(900 * DAY));
        assert_eq!(attempts.time_to_next(at(0)), FIRST_PAUSE);
        assert_eq!(attempts.time_to_next(at(30)), Duration::ZERO);
    }
}
