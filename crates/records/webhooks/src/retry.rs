//! Decides whether and when a failed delivery is attempted again.

use std::time::Duration;

/// The longest delay between two attempts, and so the longest wait after a receiver is back.
const MAX_DELAY: Duration = Duration::from_secs(60);
/// How long a delivery is retried if its attempts are not limited.
const RETRY_PERIOD: Duration = Duration::from_secs(4 * 60 * 60);
/// The attempts of a delivery that has spent its period in the queue, or has no target. They span about a minute.
const MIN_ATTEMPTS: u32 = 7;

/// Why an attempt failed, with a text for the operator.
#[derive(Debug, thiserror::Error)]
#[error("{0}")]
pub enum Failure {
    /// A later attempt may succeed.
    Temporary(String),
    /// The receiver is unknown, or has no key. It was deleted, unless this node is behind the log.
    NoTarget(String),
    /// Further attempts cannot succeed.
    Permanent(String),
}

/// The number and timing of the attempts of a delivery.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct RetryPolicy {
    /// Attempts before a delivery counts as failed. Default: `None`, which retries for four hours.
    pub attempts: Option<u32>,
    /// Timeout of one attempt, from the DNS look-up to the end of the response. Default: 10 s.
    pub timeout: Duration,
    /// Delay of the second attempt. Each further one is twice as long, up to a minute. Default: 1 s.
    pub back_off: Duration,
}

impl Default for RetryPolicy {
    fn default() -> Self {
        Self {
            attempts: None,
            timeout: Duration::from_secs(10),
            back_off: Duration::from_secs(1),
        }
    }
}

impl RetryPolicy {
    /// The delay after a failed attempt, counted from 1; `None` after the last one.
    pub(crate) fn delay_after(
        &self,
        attempt: u32,
        failure: &Failure,
        pending_for: Duration,
    ) -> Option<Duration> {
        let has_attempts = attempt < self.attempts.unwrap_or(MIN_ATTEMPTS);
        let has_time = self.attempts.is_none() && pending_for < RETRY_PERIOD;
        let is_retried = match failure {
            Failure::Temporary(_) => has_attempts || has_time,
            // The events of a deleted webhook would otherwise raise alerts and use their project's budget for hours.
            Failure::NoTarget(_) => has_attempts,
            Failure::Permanent(_) => false,
        };
        let delay = self
            .back_off
            .saturating_mul(2_u32.saturating_pow(attempt - 1));
        is_retried.then_some(delay.min(MAX_DELAY))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const UNREACHABLE: Failure = Failure::Temporary(String::new());

    /// The number of the last attempt, and the seconds for which the delivery has been pending by then.
    fn last_attempt(
        attempts: Option<u32>,
        failure: &Failure,
        mut pending_for: Duration,
    ) -> (u32, u64) {
        let policy = RetryPolicy {
            attempts,
            ..RetryPolicy::default()
        };
        let mut attempt = 1;
        while let Some(delay) = policy.delay_after(attempt, failure, pending_for) {
            attempt += 1;
            pending_for += delay;
        }
        (attempt, pending_for.as_secs())
    }

    #[test]
    fn four_hours_by_default() {
        assert_eq!(
            last_attempt(None, &UNREACHABLE, Duration::ZERO),
            (246, 14_403)
        );
    }

    #[test]
    fn configured_attempts_ignore_the_time() {
        for attempts in [1, 7, 1_000] {
            assert_eq!(
                last_attempt(Some(attempts), &UNREACHABLE, Duration::ZERO).0,
                attempts
            );
        }
    }

    #[test]
    fn delivery_behind_a_failed_one_gets_a_minute() {
        assert_eq!(last_attempt(None, &UNREACHABLE, RETRY_PERIOD), (7, 14_463));
    }

    #[test]
    fn deleted_webhook_gets_a_minute() {
        let deleted = Failure::NoTarget(String::new());
        assert_eq!(last_attempt(None, &deleted, Duration::ZERO), (7, 63));
    }
}
