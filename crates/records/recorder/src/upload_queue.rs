//! The queue of finished recordings that wait for their upload to a bucket.
//!
//! Each endpoint has a queue of its own, its `Share`, and the endpoints are served round-robin. Uploads to the buckets
//! that API clients name also share a budget of memory.

use std::collections::{HashMap, HashSet, VecDeque};

use tandem_model::PoolOwner;

use crate::RecordingId;
use crate::bucket::PART_OCTETS;

/// The most uploads at a time to one endpoint.
const MAX_RUNNING: usize = 8;
/// The most files that wait for one endpoint, and for all. Further ones are added again by the periodic search for
/// unfinished uploads.
const MAX_WAITING: usize = 4_096;
const MAX_QUEUED: usize = 65_536;
/// The memory of all uploads to the endpoints of requests, in bytes.
const BUDGET: u64 = 256 << 20;
/// An upload counts as at least this many bytes, which also bounds the connections.
const MIN_COST: u64 = 1 << 20;

/// The server that gets a file.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(crate) enum Endpoint {
    /// The store in the node's configuration.
    Node,
    /// Scheme, host and port of a bucket that an API client has named. All buckets of a project count as one endpoint,
    /// under its id, so that it cannot take the turns of others.
    Requested(PoolOwner),
}

/// A file that waits for its upload.
#[derive(Clone, Debug)]
pub(crate) struct Upload {
    pub(crate) id: RecordingId,
    pub(crate) endpoint: Endpoint,
    pub(crate) octets: u64,
    /// Whether an earlier attempt has failed.
    pub(crate) is_repeated: bool,
}

impl Upload {
    /// The node's own store is outside the budget, so that no request can delay it.
    fn cost(&self) -> u64 {
        match self.endpoint {
            Endpoint::Node => 0,
            Endpoint::Requested(_) => self.octets.clamp(MIN_COST, PART_OCTETS),
        }
    }
}

/// Decides when files are uploaded, so that a slow endpoint delays only its own. Has no clock and does no I/O.
#[derive(Default)]
pub(crate) struct UploadQueue {
    shares: HashMap<Endpoint, Share>,
    /// The endpoints with waiting files, in the order in which they are served.
    turns: VecDeque<Endpoint>,
    /// Waiting and running uploads.
    queued: HashSet<RecordingId>,
    /// The bytes of `BUDGET` that running uploads take.
    used: u64,
}

#[derive(Default)]
struct Share {
    waiting: VecDeque<Upload>,
    running: usize,
}

impl Share {
    /// Half of the budget is kept for first attempts at idle endpoints, because slow endpoints would otherwise take all
    /// of it.
    fn may_start(&self, used: u64) -> bool {
        self.waiting.front().is_some_and(|next| {
            let is_preferred = self.running == 0 && !next.is_repeated;
            let limit = if is_preferred { BUDGET } else { BUDGET / 2 };
            self.running < MAX_RUNNING && next.cost() <= limit.saturating_sub(used)
        })
    }
}

impl UploadQueue {
    /// Ignores a file that is already queued.
    pub(crate) fn add(&mut self, upload: Upload) {
        let waiting = self
            .shares
            .get(&upload.endpoint)
            .map_or(0, |share| share.waiting.len());
        if waiting == MAX_WAITING || self.queued.len() == MAX_QUEUED {
            tracing::debug!(recording = %upload.id, "an upload is postponed: too many are waiting");
            return;
        }
        if !self.queued.insert(upload.id) {
            return;
        }
        if waiting == 0 {
            self.turns.push_back(upload.endpoint.clone());
        }
        let share = self.shares.entry(upload.endpoint.clone()).or_default();
        // New files go before repetitions, which may be for a broken bucket at the same endpoint.
        let position = if upload.is_repeated {
            waiting
        } else {
            share.waiting.partition_point(|other| !other.is_repeated)
        };
        share.waiting.insert(position, upload);
    }

    /// The next upload to start. [`Self::finish`] must follow.
    pub(crate) fn poll(&mut self) -> Option<Upload> {
        let may_start = |endpoint| self.shares[endpoint].may_start(self.used);
        let turn = self.turns.iter().position(may_start)?;
        let endpoint = self.turns.remove(turn)?;
        let share = self.shares.get_mut(&endpoint)?;
        let upload = share.waiting.pop_front()?;
        share.running += 1;
        self.used += upload.cost();
        // The endpoint goes to the end of the line, so that endpoints take turns.
        if !share.waiting.is_empty() {
            self.turns.push_back(endpoint);
        }
        Some(upload)
    }

    /// Ends an attempt, whatever its result.
    pub(crate) fn finish(&mut self, upload: &Upload) {
        self.queued.remove(&upload.id);
        self.used -= upload.cost();
        let share = self
            .shares
            .get_mut(&upload.endpoint)
            .expect("an endpoint stays while it has uploads");
        share.running -= 1;
        if share.running == 0 && share.waiting.is_empty() {
            self.shares.remove(&upload.endpoint);
        }
    }
}

#[cfg(test)]
mod tests {
    use tandem_model::ProjectId;

    use super::*;

    fn upload(host: &str) -> Upload {
        Upload {
            id: RecordingId::new(rand::random(), host),
            endpoint: Endpoint::Requested(ProjectId::DEFAULT.pool_owner(host)),
            octets: 1 << 30,
            is_repeated: false,
        }
    }

    fn start_all(queue: &mut UploadQueue) -> Vec<Upload> {
        std::iter::from_fn(|| queue.poll()).collect()
    }

    #[test]
    fn endpoint_gets_its_share_and_each_file_once() {
        let mut queue = UploadQueue::default();
        for upload in [(); MAX_RUNNING + 1].map(|()| upload("a")) {
            queue.add(upload.clone());
            queue.add(upload);
        }
        for count in [MAX_RUNNING, 1, 0] {
            let started = start_all(&mut queue);
            assert_eq!(started.len(), count);
            started.iter().for_each(|one| queue.finish(one));
        }
        assert!(queue.shares.is_empty() && queue.queued.is_empty() && queue.used == 0);
    }

    #[test]
    fn stalled_endpoints_leave_space_for_another() {
        let mut queue = UploadQueue::default();
        for number in 0..1_000 {
            queue.add(upload(&format!("slow-{}", number % 10)));
            queue.add(Upload {
                is_repeated: true,
                ..upload(&format!("dead-{number}"))
            });
            start_all(&mut queue);
        }
        queue.add(upload("other"));
        assert_eq!(start_all(&mut queue).len(), 1);
    }

    #[test]
    fn store_of_the_node_needs_no_budget() {
        let mut queue = UploadQueue::default();
        (0..1_000).for_each(|number| queue.add(upload(&number.to_string())));
        start_all(&mut queue);
        assert_eq!(queue.used, BUDGET);
        queue.add(Upload {
            endpoint: Endpoint::Node,
            ..upload("")
        });
        assert_eq!(start_all(&mut queue).len(), 1);
    }
}
