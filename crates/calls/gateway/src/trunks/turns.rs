//! Shares the OPTIONS and REGISTER requests of the trunk monitor among projects.

use std::time::Instant;

use tandem_limits::{Rate, RecentMap, TokenBucket};
use tandem_model::ProjectId;
use tandem_pools::{Permit, Pool, PoolKind};

/// The most OPTIONS without a response yet.
const MAX_PENDING: usize = 4096;
const MAX_PENDING_OF_PROJECT: usize = 64;
/// The turns of one customer. Its trunks could otherwise keep the first SIP thread busy with 30,000 requests a second.
const RATE_OF_CUSTOMER: Rate = Rate::per_second(200, 200);
/// The most projects whose turns are remembered. A busy one is always among the latest.
const MAX_PROJECTS: usize = 4096;

/// Decides when a probe or a registration may send its next request.
pub(super) struct Turns {
    rates: RecentMap<ProjectId, TokenBucket>,
    pending: Pool,
}

impl Turns {
    pub(super) fn new() -> Self {
        Self {
            rates: RecentMap::new(MAX_PROJECTS),
            pending: Pool::new(PoolKind::Probes, MAX_PENDING),
        }
    }

    /// Reserves the project's next turn, and returns its time. The default project never waits.
    pub(super) fn reserve(&mut self, project: ProjectId, now: Instant) -> Instant {
        if project.is_default() {
            return now;
        }
        let bucket = self.rates.entry(project);
        let wait = bucket.wait(RATE_OF_CUSTOMER, now);
        bucket.take_on_credit(RATE_OF_CUSTOMER, now);
        now + wait
    }

    /// The permit for one OPTIONS, which its probe keeps until the response or the timeout.
    pub(super) fn try_probe(&self, project: ProjectId) -> Option<Permit> {
        self.pending
            .try_acquire_up_to(&project.pool_owner(""), MAX_PENDING_OF_PROJECT)
    }
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use super::*;

    #[test]
    fn trunks_of_one_project_delay_no_others() {
        let [ann, bob] = [1, 2].map(ProjectId::from_random);
        let mut turns = Turns::new();
        let now = Instant::now();
        let last = (0..1000).map(|_| turns.reserve(bob, now)).max();
        assert_eq!(last, Some(now + Duration::from_secs(4)));
        let pending = Vec::from_iter(std::iter::from_fn(|| turns.try_probe(bob)));
        assert_eq!(pending.len(), MAX_PENDING_OF_PROJECT);
        assert_eq!(turns.reserve(ann, now), now);
        assert!(turns.try_probe(ann).is_some());
    }
}
