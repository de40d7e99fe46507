//! Sheds new requests when a SIP thread falls behind.
//!
//! A request is *late* if it has waited longer than `max_delay` for its thread, and a late request begins an
//! *overload*. During an overload, the requests of *heavy* sources, which exceed the rate `LIGHT`, are refused already
//! after a fifth of that wait. Other sources are refused only if the queue persists, as in CoDel (RFC 8289 §3.1): a
//! short *stall* of the machine also makes requests late.
//!
//! While the thread *catches up* after a stall, its queue shrinks. It then has time to spare, and refuses no source.

use std::ops::Range;
use std::time::{Duration, Instant};

use tandem_limits::{Rate, RecentMap, Source, TokenBucket};

/// An overload lasts this long after its last late request.
const HOLD: Duration = Duration::from_millis(100);
/// During an overload, a heavy source may wait for a fifth of the usual time.
const HEAVY_PART: u32 = 5;
/// A source with more new requests than this is heavy.
const LIGHT: Rate = Rate::per_second(200, 100);
/// The longest wait, and the longest overload, that count as a stall. After it, callers have retransmitted (T1 of
/// RFC 3261), and may have tried another gateway.
pub(crate) const MAX_STALL: Duration = Duration::from_millis(500);
/// A thread catches up while its queue shrinks by at least a fifth of the time that passes.
const CATCH_UP_PART: u32 = 5;
const MAX_SOURCES: usize = 4096;

/// Decides which new requests have waited too long. The sources that cause an overload are refused first. That keeps the
/// queue short, so that other sources are never late, and admitted calls end before the ports run out.
pub(crate) struct Overload {
    max_delay: Duration,
    /// The time of the latest overload.
    period: Option<Range<Instant>>,
    /// The wait of the request that began it; `None` once the thread has failed to catch up.
    first_wait: Option<Duration>,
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
            period: None,
            first_wait: None,
            rates: RecentMap::new(MAX_SOURCES),
        }
    }

    /// Whether a request with this wait needs [`Self::judge`].
    pub(crate) fn may_be_late(&self, waited: Duration) -> bool {
        waited > self.max_delay / HEAVY_PART
    }

    pub(crate) fn judge(&mut self, source: Source, waited: Duration, now: Instant) -> Lateness {
        let is_late = waited > self.max_delay;
        let began_at = match &self.period {
            Some(period) if now < period.end => period.start,
            // It has arrived during the overload, so the thread has not recovered in between.
            Some(period) if is_late && now < period.end + waited => period.start,
            Some(_) | None if is_late => {
                self.first_wait = Some(waited);
                now
            }
            Some(_) | None => return Lateness::InTime,
        };
        // The margin of `max_delay` is for a second, shorter stall. It delays the first 503 of a real overload a little.
        self.first_wait = self.first_wait.filter(|first| {
            waited <= MAX_STALL
                && waited + (now - began_at) / CATCH_UP_PART <= *first + self.max_delay
        });
        if self.first_wait.is_some() {
            if is_late {
                self.period = Some(began_at..now + HOLD);
            }
            return Lateness::InTime;
        }
        let may_be_stall = waited <= MAX_STALL && now - began_at <= MAX_STALL;
        let is_light = self.rates.entry(source).take(LIGHT, now);
        let lateness = match (is_light, is_late) {
            (true, false) => return Lateness::InTime,
            (true, true) if may_be_stall => Lateness::InTime,
            (true, true) => Lateness::Late,
            (false, _) => Lateness::LateAndHeavy,
        };
        self.period = Some(began_at..now + HOLD);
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
        assert_eq!(served(1, 1, 101, now), 1);
        assert_eq!(
            served(1, 1000, 202, now),
            100,
            "the burst of a light source"
        );
        assert_eq!([1, 2].map(|host| served(host, 10, 50, now)), [0, 10]);
        assert_eq!(served(1, 1000, 50, now + HOLD), 1000);
    }

    /// The refused requests of a source that sends 1,500 a second for 10 s, to a thread that stalls once.
    fn refused_after_stall(load_percent: u32, stall_ms: u64) -> usize {
        let mut overload = Overload::new(Duration::from_millis(100));
        let source = IpAddr::from([192, 0, 2, 1]).into();
        let interval = Duration::from_secs(1) / 1500;
        let start = Instant::now();
        let mut now = start + Duration::from_millis(stall_ms);
        let is_refused = |index: &u32| {
            let arrived_at = start + interval * *index;
            now = now.max(arrived_at);
            let waited = now - arrived_at;
            assert!(waited <= Duration::from_millis(stall_ms + 250));
            let is_served = !overload.may_be_late(waited)
                || overload.judge(source, waited, now) == Lateness::InTime;
            now += interval * if is_served { load_percent } else { 2 } / 100;
            !is_served
        };
        (0..15_000).filter(is_refused).count()
    }

    #[test]
    fn heavy_source_is_served_while_the_thread_catches_up() {
        assert_eq!(refused_after_stall(75, 450), 0);
        assert_eq!(refused_after_stall(90, 150), 0);
        // A third of the requests is too much.
        assert!((4_500..5_500).contains(&refused_after_stall(150, 0)));
    }

    /// Whether each request of a light source is served. Each has the time of its handling and its wait, in ms.
    fn are_served<const N: usize>(requests: [(u64, u64); N]) -> [bool; N] {
        let mut overload = Overload::new(Duration::from_millis(100));
        let source = IpAddr::from([192, 0, 2, 1]).into();
        let start = Instant::now();
        requests.map(|(at, waited)| {
            let now = start + Duration::from_millis(at);
            overload.judge(source, Duration::from_millis(waited), now) == Lateness::InTime
        })
    }

    #[test]
    fn short_stalls_refuse_nothing() {
        let stalls = [(0, 400), (1, 250), (2, 101), (3, 1), (1000, 300)];
        assert_eq!(are_served(stalls), [true; 5]);
    }

    #[test]
    fn long_stall_refuses_the_oldest_requests() {
        assert_eq!(are_served([(0, 501), (1, 499)]), [false, true]);
    }

    #[test]
    fn persistent_queue_refuses_light_sources() {
        let queue = [(0, 110), (200, 110), (400, 110), (501, 110), (502, 90)];
        assert_eq!(are_served(queue), [true, true, true, false, true]);
    }

    #[test]
    fn repeated_stalls_are_an_overload() {
        let stalls = [(0, 400), (410, 400), (820, 400), (1230, 400), (2000, 400)];
        assert_eq!(are_served(stalls), [true, true, false, false, true]);
    }
}
