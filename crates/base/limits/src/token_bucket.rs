use std::time::{Duration, Instant};

/// The refill rate and the size of a [`TokenBucket`].
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Rate {
    /// The time to refill one token.
    interval: Duration,
    /// The time to refill an empty bucket.
    depth: Duration,
}

impl Rate {
    /// `tokens` a second, at least 1, of which `burst` can be saved up.
    #[must_use]
    pub const fn per_second(tokens: u32, burst: u32) -> Self {
        let tokens = if tokens == 0 { 1 } else { tokens as u64 };
        Self::one_per(Duration::from_nanos(1_000_000_000 / tokens), burst)
    }

    /// One token in each `interval`, of which `burst` can be saved up.
    #[must_use]
    pub const fn one_per(interval: Duration, burst: u32) -> Self {
        Self {
            interval,
            depth: interval.saturating_mul(burst),
        }
    }
}

/// A token bucket, full by default. The rate is an argument, so that a table of buckets stays small.
#[derive(Clone, Copy, Default, Debug)]
pub struct TokenBucket {
    /// The time at which the bucket is full again, which stands in for a count of tokens. `None` or a past time means
    /// full.
    full_at: Option<Instant>,
}

impl TokenBucket {
    /// Takes one token. Returns `false` if the bucket is empty.
    pub fn take(&mut self, rate: Rate, now: Instant) -> bool {
        self.take_many(1, rate, now)
    }

    /// Takes all these tokens, or none.
    pub fn take_many(&mut self, tokens: u32, rate: Rate, now: Instant) -> bool {
        let refill = self.time_until_full(now) + rate.interval * tokens;
        if refill <= rate.depth {
            self.full_at = Some(now + refill);
        }
        refill <= rate.depth
    }

    /// Takes a token even from an empty bucket, for a cost that has already arisen.
    pub fn take_on_credit(&mut self, rate: Rate, now: Instant) {
        self.full_at = Some(now + self.time_until_full(now) + rate.interval);
    }

    /// The time until the next token can be taken; zero if one is left.
    #[must_use]
    pub fn wait(&self, rate: Rate, now: Instant) -> Duration {
        (self.time_until_full(now) + rate.interval).saturating_sub(rate.depth)
    }

    fn time_until_full(&self, now: Instant) -> Duration {
        self.full_at
            .map_or(Duration::ZERO, |at| at.saturating_duration_since(now))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn burst_then_rate() {
        let mut bucket = TokenBucket::default();
        let rate = Rate::per_second(10, 5);
        let start = Instant::now();
        for (milliseconds, tokens, wait) in [(0, 5, 100), (230, 2, 70), (60_000, 5, 100)] {
            let now = start + Duration::from_millis(milliseconds);
            assert_eq!((0..99).filter(|_| bucket.take(rate, now)).count(), tokens);
            assert_eq!(bucket.wait(rate, now), Duration::from_millis(wait));
        }
    }
}
