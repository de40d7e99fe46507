//! Slows down a source or a project whose calls keep causing panics.
//!
//! A contained panic ends only its call, but it costs time and lines in the log, and it may leak a little.

use std::net::IpAddr;
use std::sync::{Mutex, OnceLock};
use std::time::Instant;

use tandem_limits::{Rate, RecentMap, Source, TokenBucket};
use tandem_model::{PoolOwner, ProjectId};
use tandem_tasks::lock;

/// The response to a request that has caused a panic: Server Internal Error (RFC 3261 §21.5.1).
pub(crate) const PANIC_STATUS: u16 = 500;
/// The panics that one requester may cause. A lower rate would let a single caller block the carrier that many share.
const ALLOWED_PANICS: Rate = Rate::per_second(1, 10);
/// The most requesters whose panics are remembered.
const MAX_CULPRITS: usize = 4096;

/// The party that a panic counts for: a customer's project, and in the default project an API key or else a source.
#[derive(Clone, Copy)]
pub(crate) struct Culprit<'a> {
    pub(crate) project: ProjectId,
    /// Empty unless a client of the API has requested the call.
    pub(crate) api_key: &'a str,
    pub(crate) peer: IpAddr,
}

impl Culprit<'_> {
    /// The sender of a SIP request.
    pub(crate) fn from_peer(project: ProjectId, peer: IpAddr) -> Self {
        Self {
            project,
            api_key: "",
            peer,
        }
    }

    fn owner(self) -> PoolOwner {
        if self.api_key.is_empty() {
            let source = Source::from(self.peer);
            self.project.pool_owner(&source.to_string())
        } else {
            self.project.pool_owner(self.api_key)
        }
    }
}

/// Counts the panics of all SIP threads. It has no table before the first, so calls take no lock until then.
#[derive(Default)]
pub(crate) struct PanicThrottle(OnceLock<Mutex<RecentMap<PoolOwner, TokenBucket>>>);

impl PanicThrottle {
    pub(crate) fn count(&self, culprit: Culprit<'_>, now: Instant) {
        let buckets = self
            .0
            .get_or_init(|| Mutex::new(RecentMap::new(MAX_CULPRITS)));
        // Not on credit: after a bug has ended a thousand calls at once, their carrier must not wait for minutes.
        lock(buckets)
            .entry(culprit.owner())
            .take(ALLOWED_PANICS, now);
    }

    /// Whether new calls and registrations of this party must be refused.
    pub(crate) fn is_throttled(&self, culprit: Culprit<'_>, now: Instant) -> bool {
        self.0.get().is_some_and(|buckets| {
            lock(buckets)
                .get(&culprit.owner())
                .is_some_and(|bucket| !bucket.wait(ALLOWED_PANICS, now).is_zero())
        })
    }
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use super::*;

    fn peer(project: ProjectId, host: u8) -> Culprit<'static> {
        Culprit::from_peer(project, IpAddr::from([192, 0, 2, host]))
    }

    fn after_panics(count: usize, culprit: Culprit<'_>, now: Instant) -> PanicThrottle {
        let throttle = PanicThrottle::default();
        (0..count).for_each(|_| throttle.count(culprit, now));
        throttle
    }

    #[test]
    fn tenth_panic_throttles_its_source_for_a_second() {
        let now = Instant::now();
        let source = peer(ProjectId::DEFAULT, 1);
        assert!(!after_panics(9, source, now).is_throttled(source, now));
        assert!(after_panics(10, source, now).is_throttled(source, now));

        let throttle = after_panics(1000, source, now);
        assert!(!throttle.is_throttled(peer(ProjectId::DEFAULT, 2), now));
        assert!(!throttle.is_throttled(source, now + Duration::from_secs(1)));
    }

    #[test]
    fn customer_is_throttled_without_its_carrier() {
        let now = Instant::now();
        let customer = ProjectId::from_random(1);
        let throttle = after_panics(10, peer(customer, 1), now);
        assert!(throttle.is_throttled(peer(customer, 2), now));
        assert!(!throttle.is_throttled(peer(ProjectId::from_random(2), 1), now));
        assert!(!throttle.is_throttled(peer(ProjectId::DEFAULT, 1), now));
    }
}
