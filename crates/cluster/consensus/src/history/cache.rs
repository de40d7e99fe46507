//! Remembers the results of deltas, so that the next read need not apply the whole chain again.

use std::collections::{HashMap, VecDeque};
use std::sync::Arc;

use super::rows::Version;
use crate::codec::Patchable;

/// The encoded size of the states in each of the two queues: about thirty trunks of 10,000 numbers.
const MAX_QUEUE_BYTES: usize = 4 << 20;

/// Each state counts as at least this size, for its entries in the queue and its allocations.
const MIN_STATE_BYTES: usize = 2 << 10;

/// The states of recently read versions that are stored as deltas.
#[derive(Default)]
pub(super) struct StateCache {
    requested: Queue,
    /// States on the way to a requested one. In the same queue, they would displace the latest states of other objects.
    checkpoints: Queue,
}

impl StateCache {
    pub(super) fn get(&self, version: &Version) -> Option<Arc<Patchable>> {
        self.requested
            .states
            .get(version)
            .or_else(|| self.checkpoints.states.get(version))
            .cloned()
    }

    /// Offers a state of `bytes` that lies `distance` deltas before a requested one.
    ///
    /// Deltas only lead forwards. With checkpoints at doubling distances, a reader that goes backwards through `n`
    /// versions applies about `n log n` deltas in place of `n²`.
    pub(super) fn offer(
        &mut self,
        version: Version,
        state: &Patchable,
        bytes: usize,
        distance: usize,
    ) {
        if distance == 0 {
            self.requested.push(version, state, bytes);
        } else if distance.is_power_of_two() {
            self.checkpoints.push(version, state, bytes);
        }
    }
}

/// Drops its oldest states first. The newest one stays whatever its size.
#[derive(Default)]
struct Queue {
    states: HashMap<Version, Arc<Patchable>>,
    /// The versions with their sizes, oldest first.
    order: VecDeque<(Version, usize)>,
    bytes: usize,
}

impl Queue {
    fn push(&mut self, version: Version, state: &Patchable, bytes: usize) {
        // Two readers may have computed the same state.
        if self.states.contains_key(&version) {
            return;
        }
        let bytes = bytes.max(MIN_STATE_BYTES);
        self.bytes += bytes;
        while self.bytes > MAX_QUEUE_BYTES
            && let Some((oldest, freed)) = self.order.pop_front()
        {
            self.states.remove(&oldest);
            self.bytes -= freed;
        }
        self.states.insert(version, Arc::new(state.clone()));
        self.order.push_back((version, bytes));
    }
}
