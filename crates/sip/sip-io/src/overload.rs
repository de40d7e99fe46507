//! Sheds new requests when a SIP thread falls behind.
//!
//! A request is *late* if it has waited longer than `max_delay` for its thread, and a late request begins an
//! *overload*. During an overload, the requests of *heavy* sources, which exceed the rate `LIGHT`, are refused already
//! after a fifth of that wait.

use std::time::{Duration, Instant};

use tandem_limits::{Rate, RecentMap, Source, TokenBucket};

/// An overload lasts this long after its last late request.
const HOLD: Duration = Duration::from_millis(100);
/// During an overload, a heavy source may wait for a fifth of the usual time.
const HEAVY_PART: u32 = 5;
/// A source with more new requests than this is heavy.
const LIGHT: Rate = Rate::per_second(200, 100);
const MAX_SOURCES: usize = 4096;

/// Decides which new requests have waited too long. The sources that cause an overload are refused first. That keeps the
/// queue short, so that other sources are never late, and admitted calls end before the ports run out.
pub(crate) struct Overload {
    max_delay: Duration,
    ends_at: Option<Instant>,
    rates: RecentMap<Source, TokenBucket>,
}

/// The result of [`Overload::judge`].
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Lateness {
    InTime,
    Late,
    LateAndHeavy,
}

impl Overload {
    pub(crate) fn new(max_delay: Duration) -> Self {
        Self {
            max_delay,
            ends_at: None,
            rates: RecentMap::new(MAX_SOURCES),
        }
    }

    /// Whether a request with this wait needs [`Self::judge`].
    pub(crate) fn may_be_late(&self, waited: Duration) -> bool {
        waited > self.max_delay / HEAVY_PART
    }

    pub(crate) fn judge(&mut self, source: Source, waited: Duration, now: Instant) -> Lateness {
        let is_late = waited > self.max_delay;
        if !is_late && self.ends_at.is_none_or(|at| at <= now) {
            return Lateness::InTime;
        }
        let lateness = match (self.rates.entry(source).take(LIGHT, now), is_late) {
            (true, false) => return Lateness::InTime,
            (true, true) => Lateness::Late,
            (false, _) => Lateness::LateAndHeavy,
        };
        self.ends_at = Some(now + HOLD);
        lateness
    }
}

#[cfg(test)]
mod tests {
    use std::net::IpAddr;

    use super::*;

    #[test]
    fn heavy_source_is_refused_first_and_only_during_an_overload() {
        let mut overload = Overload::new(Duration::from_millis(100));
        let now = Instant::now();
        let mut served = |host, requests, waited, now| {
            let source = IpAddr::from([192, 0, 2, host]).into();
            let waited = Duration::from_millis(waited);
            (0..requests)
                .filter(|_| overload.judge(source, waited, now) == Lateness::InTime)
                .count()
        };
        assert_eq!(served(1, 1000, 50, now), 1000);
        assert_eq!(served(1, 1000, 101, now), 0);
        assert_eq!([1, 2].map(|host| served(host, 10, 50, now)), [0, 10]);
        assert_eq!(served(1, 1000, 50, now + HOLD), 1000);
    }
}
