//! Decides when the failed session of a call is started again.

use std::time::Duration;

use super::Outcome;

const FIRST_DELAY: Duration = Duration::from_secs(1);
const MAX_DELAY: Duration = Duration::from_secs(30);
/// With the delays, a recorder has about half an hour to come back.
const MAX_RETRIES: u32 = 60;
/// After this many sessions whose INVITE was answered but no heartbeat, the recorder is taken to ignore OPTIONS.
const MAX_UNCONFIRMED: u32 = 2;

/// The failures of one call's sessions since its recorder has last answered a heartbeat.
#[derive(Default)]
pub(super) struct Retries {
    count: u32,
    unconfirmed: u32,
}

impl Retries {
    /// The recorder has answered a heartbeat.
    pub(super) fn reset(&mut self) {
        *self = Self::default();
    }

    /// Whether silence ends the next session. Otherwise a recorder that works would lose its session again and again.
    pub(super) fn expects_heartbeats(&self) -> bool {
        self.unconfirmed < MAX_UNCONFIRMED
    }

    /// The time until the next session. `None` if there is none.
    pub(super) fn next_delay(&mut self, outcome: Outcome) -> Option<Duration> {
        let may_pass = match outcome {
            Outcome::Unreachable | Outcome::Interrupted | Outcome::Silent | Outcome::NoPort => true,
            Outcome::Refused(status) => matches!(status, 408 | 480 | 486 | 500..600),
            Outcome::Completed | Outcome::BadMedia => false,
        };
        if !may_pass || self.count == MAX_RETRIES {
            return None;
        }
        let delay = FIRST_DELAY.saturating_mul(2_u32.saturating_pow(self.count));
        self.count += 1;
        self.unconfirmed += u32::from(outcome == Outcome::Silent);
        Some(delay.min(MAX_DELAY))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn delays_grow_and_end() {
        let mut retries = Retries::default();
        let delays = std::iter::from_fn(|| retries.next_delay(Outcome::Unreachable));
        let seconds = Vec::from_iter(delays.map(|delay| delay.as_secs()));
        assert_eq!(seconds[..7], [1, 2, 4, 8, 16, 30, 30]);
        assert_eq!(seconds.len(), 60);
        retries.reset();
        assert_eq!(retries.next_delay(Outcome::Refused(403)), None);
        assert_eq!(retries.next_delay(Outcome::Refused(503)), Some(FIRST_DELAY));
    }

    #[test]
    fn recorder_that_ignores_heartbeats_keeps_its_third_session() {
        let mut retries = Retries::default();
        for expects_heartbeats in [true, false] {
            retries.next_delay(Outcome::Silent);
            assert_eq!(retries.expects_heartbeats(), expects_heartbeats);
        }
    }
}
