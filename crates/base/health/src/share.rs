//! Judges a trunk or an application by the share of its latest calls that are good, whatever has spoilt the others.

/// The number of calls that count.
const WINDOW: u32 = u128::BITS;
const OF_FAILURES: Threshold = Threshold {
    min_calls: 3,
    max_percent: 5,
};
/// People misdial, and a dialler's list has numbers that are gone. The alert `TandemTrunkCallsFail` has the same share.
const OF_ALL_BAD_CALLS: Threshold = Threshold {
    min_calls: 5,
    max_percent: 20,
};

/// The outcome of one call, as it counts for its trunk or application.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Outcome {
    Good,
    /// The call was of no use, but that also happens where nothing is broken.
    Suspect,
    Failed,
}

struct Threshold {
    /// Fewer bad calls than this are no trend.
    min_calls: u32,
    max_percent: u32,
}

/// The latest calls, one bit for each, with the newest in the lowest bit.
#[derive(Clone, Copy, Default, Debug)]
pub(crate) struct Share {
    failed: u128,
    /// The failed calls and the suspect ones.
    bad: u128,
    calls: u32,
}

impl Share {
    pub(crate) fn of_good_calls(calls: u32) -> Self {
        Self {
            calls: WINDOW.min(calls),
            ..Self::default()
        }
    }

    pub(crate) fn add(&mut self, outcome: Outcome) {
        self.failed = self.failed << 1 | u128::from(outcome == Outcome::Failed);
        self.bad = self.bad << 1 | u128::from(outcome != Outcome::Good);
        self.calls = WINDOW.min(self.calls + 1);
    }

    pub(crate) fn is_poor(self) -> bool {
        // A quiet trunk must not need three calls to show that it is broken.
        let has_failed_since_good_call = self.failed.trailing_zeros() < self.bad.trailing_ones();
        has_failed_since_good_call
            || self.exceeds(self.failed, &OF_FAILURES)
            || self.exceeds(self.bad, &OF_ALL_BAD_CALLS)
    }

    fn exceeds(self, calls: u128, threshold: &Threshold) -> bool {
        let count = calls.count_ones();
        count >= threshold.min_calls && count * 100 > self.calls * threshold.max_percent
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// `x` is a failed call, `?` a suspect one, and `.` a good one.
    fn is_poor(calls: &str) -> bool {
        let mut share = Share::default();
        for call in calls.chars() {
            share.add(match call {
                'x' => Outcome::Failed,
                '?' => Outcome::Suspect,
                _ => Outcome::Good,
            });
        }
        share.is_poor()
    }

    #[test]
    fn single_failure_counts_until_a_good_call() {
        assert!(is_poor("x"));
        assert!(is_poor("..x?"));
        assert!(!is_poor("x."));
        assert!(!is_poor("x.?"));
    }

    #[test]
    fn two_failures_in_three_are_poor() {
        assert!(is_poor("xx.xx."));
    }

    #[test]
    fn suspect_calls_need_a_larger_share() {
        assert!(!is_poor("????"));
        assert!(is_poor("?????"));
        assert!(is_poor("x?.x?.?."));
        assert!(is_poor(&"?..".repeat(100)));
        assert!(!is_poor(&"?.........".repeat(100)));
    }

    #[test]
    fn only_the_latest_calls_count() {
        assert!(!is_poor(&("x".repeat(1_000) + &".".repeat(125))));
        assert!(is_poor(&(".".repeat(1_000) + &"x.".repeat(7))));
    }
}
