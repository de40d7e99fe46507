//! Limits the rate of a client's input. The unit is called octets here, but a budget can count anything, such as SCTP
//! chunks or retransmissions.

use std::time::{Duration, Instant};

/// A token bucket for the octets that one client may send.
#[derive(Clone, Copy, Debug)]
pub struct Budget {
    octets_per_second: u32,
    burst: Duration,
    /// The time at which the bucket is full again.
    full_at: Instant,
}

impl Budget {
    /// A full bucket, which holds the octets of `burst`. The rate must not be 0.
    #[must_use]
    pub fn new(octets_per_second: u32, burst: Duration, now: Instant) -> Self {
        Self {
            octets_per_second,
            burst,
            full_at: now,
        }
    }

    /// Counts octets that were accepted. They may overdraw the bucket, so that no message is too long for it.
    pub fn spend(&mut self, octets: usize, now: Instant) {
        let time = Duration::from_secs(octets as u64) / self.octets_per_second;
        self.full_at = self.full_at.max(now) + time;
    }

    /// Counts octets, unless the bucket is overdrawn. Returns whether they were accepted.
    pub fn try_spend(&mut self, octets: usize, now: Instant) -> bool {
        let is_accepted = self.overdrawn_until(now).is_none();
        if is_accepted {
            self.spend(octets, now);
        }
        is_accepted
    }

    /// The time until which nothing may be accepted; `None` unless the bucket is overdrawn.
    #[must_use]
    pub fn overdrawn_until(&self, now: Instant) -> Option<Instant> {
        (self.full_at > now + self.burst).then(|| self.full_at - self.burst)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn idle_time_saves_one_burst_at_most() {
        let start = Instant::now();
        let mut budget = Budget::new(1_000, Duration::from_secs(2), start);
        let now = start + Duration::from_secs(60);
        budget.spend(2_000, now);
        assert_eq!(budget.overdrawn_until(now), None);
        budget.spend(500, now);
        let later = now + Duration::from_millis(500);
        assert_eq!(budget.overdrawn_until(now), Some(later));
        assert_eq!(budget.overdrawn_until(later), None);
    }
}
