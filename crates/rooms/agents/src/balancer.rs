//! Chooses among equally near workers.
//!
//! All nodes choose at the same time, from the same reports, which are up to 2.5 s old. If each took the least loaded
//! worker, all jobs of that time would meet there.

use std::collections::BTreeMap;
use std::hash::{DefaultHasher, Hash, Hasher};
use std::time::Instant;

use tandem_model::{JobId, WorkerId};

use crate::job::JOIN_TIMEOUT;

/// A worker whose load exceeds the median by more than this is passed over.
const LOAD_MARGIN: f32 = 0.2;

/// A worker that could take a job.
pub(crate) struct Candidate<'a> {
    pub(crate) id: &'a WorkerId,
    pub(crate) load: f32,
}

/// This node's last offer to each worker.
#[derive(Default)]
pub(crate) struct Balancer {
    last_offers: BTreeMap<WorkerId, Offer>,
    offers: u64,
}

struct Offer {
    /// Orders the offers of one instant too.
    number: u64,
    at: Instant,
}

impl Balancer {
    /// Takes the better of two random choices, among the workers whose turn it is and that are not much busier than most.
    pub(crate) fn choose<'a>(
        &self,
        job: &JobId,
        mut candidates: Vec<Candidate<'a>>,
        now: Instant,
    ) -> Option<&'a WorkerId> {
        // The median keeps half of the workers. The lowest load as the measure could leave one for all nodes.
        candidates.sort_by(|one, other| one.load.total_cmp(&other.load));
        let median = candidates.get(candidates.len().checked_sub(1)? / 2)?.load;
        candidates.retain(|one| one.load <= median + LOAD_MARGIN);

        // A burst at this node goes round the workers, whatever their reports say meanwhile.
        let turn = |one: &Candidate<'_>| self.recent_offer(one.id, now);
        let first_turn = candidates.iter().map(turn).min()?;
        candidates.retain(|one| turn(one) == first_turn);

        candidates.sort_by_cached_key(|one| lot(job, one.id));
        candidates
            .into_iter()
            .take(2)
            .min_by(|one, other| one.load.total_cmp(&other.load))
            .map(|one| one.id)
    }

    pub(crate) fn note_offer(&mut self, worker: &WorkerId, now: Instant) {
        self.offers += 1;
        let offer = Offer {
            number: self.offers,
            at: now,
        };
        self.last_offers.insert(worker.clone(), offer);
    }

    pub(crate) fn remove(&mut self, worker: &WorkerId) {
        self.last_offers.remove(worker);
    }

    /// The number of the last offer, unless its agent must have started by now, and so shows in the worker's load.
    fn recent_offer(&self, worker: &WorkerId, now: Instant) -> Option<u64> {
        self.last_offers
            .get(worker)
            .filter(|offer| now < offer.at + JOIN_TIMEOUT)
            .map(|offer| offer.number)
    }
}

/// A random number for a worker. The ids of jobs are random, so the core needs no generator.
fn lot(job: &JobId, worker: &WorkerId) -> u64 {
    let mut hasher = DefaultHasher::new();
    (job, worker).hash(&mut hasher);
    hasher.finish()
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Each node offers a burst of jobs. Returns the jobs of each worker. `load` gets the worker, and its jobs so far.
    fn spread(nodes: usize, burst: usize, load: impl Fn(usize, u16) -> f32) -> [u16; 8] {
        let now = Instant::now();
        let ids = Vec::from_iter((0..8).map(WorkerId::from_random));
        let mut balancers = Vec::from_iter((0..nodes).map(|_| Balancer::default()));
        let mut jobs = [0; 8];
        for (job, node) in (0..).zip((0..nodes).cycle().take(nodes * burst)) {
            let candidates = ids.iter().enumerate().map(|(index, id)| Candidate {
                id,
                load: load(index, jobs[index]),
            });
            let chosen = balancers[node]
                .choose(&JobId::from_random(job), candidates.collect(), now)
                .expect("a worker");
            balancers[node].note_offer(chosen, now);
            jobs[ids.iter().position(|id| id == chosen).expect("listed")] += 1;
        }
        jobs
    }

    #[test]
    fn bursts_at_many_nodes_are_spread_evenly() {
        assert_eq!(spread(8, 8, |_, _| 0.1), [8; 8]);
    }

    #[test]
    fn worker_with_a_late_report_gets_no_more() {
        let load = |worker, jobs| {
            if worker == 0 {
                0.0
            } else {
                0.02 * f32::from(jobs)
            }
        };
        assert_eq!(spread(8, 8, load), [8; 8]);
    }

    #[test]
    fn load_decides_again_once_an_agent_has_started() {
        let now = Instant::now();
        let [idle, loaded] = [1, 2].map(WorkerId::from_random);
        let mut balancer = Balancer::default();
        balancer.note_offer(&idle, now);
        let choice_at = |now| {
            let candidates =
                [(&idle, 0.0), (&loaded, 0.1)].map(|(id, load)| Candidate { id, load });
            balancer.choose(&JobId::from_random(1), candidates.into(), now)
        };
        assert_eq!(choice_at(now + JOIN_TIMEOUT / 2), Some(&loaded));
        assert_eq!(choice_at(now + JOIN_TIMEOUT), Some(&idle));
    }

    #[test]
    fn ties_are_broken_at_random() {
        let jobs = spread(800, 1, |_, _| 0.1);
        assert!(jobs.iter().all(|jobs| (60..140).contains(jobs)), "{jobs:?}");
    }

    #[test]
    fn only_idle_worker_gets_twice_its_share() {
        let jobs = spread(800, 1, |worker, _| if worker == 0 { 0.0 } else { 0.5 });
        assert!((150..250).contains(&jobs[0]), "{jobs:?}");
    }

    #[test]
    fn busy_workers_are_passed_over() {
        let jobs = spread(8, 8, |worker, _| if worker < 4 { 0.1 } else { 0.5 });
        assert_eq!(jobs, [16, 16, 16, 16, 0, 0, 0, 0]);
    }
}
