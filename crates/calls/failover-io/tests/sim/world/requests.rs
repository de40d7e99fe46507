//! Requests of API clients that change or end calls, and the check of their acknowledgements.

use std::collections::BTreeMap;
use std::time::{Duration, Instant};

use tandem_failover::{Barrier, Batch, Process};
use tandem_model::{CallId, ReasonCode};

use super::{Race, World};
use crate::gateway::SavedState;

const FLUSH_TIMEOUT: Duration = Duration::from_secs(3);
/// The number of changes in the copy of a call that has ended.
const ENDED: u32 = u32::MAX;

#[derive(Default)]
pub(super) struct Requests {
    pending: Vec<Pending>,
    /// The changes in the last copy of each call that each standby has stored, by primary and call.
    stored: BTreeMap<(Process, CallId), BTreeMap<Process, u32>>,
    acknowledged: usize,
}

struct Pending {
    call: CallId,
    gateway: Process,
    changes: u32,
    /// `None` until the gateway has carried the request out.
    barrier: Option<Barrier>,
    fails_at: Instant,
}

impl Requests {
    /// Takes a batch that a standby has stored.
    pub(super) fn note_stored(&mut self, standby: Process, batch: &Batch) {
        if batch.is_first {
            let of_primary = self.stored.iter_mut();
            for (_, stored) in of_primary.filter(|((primary, _), _)| *primary == batch.primary) {
                stored.insert(standby, ENDED);
            }
        }
        let mut note = |id: &CallId, changes| {
            let stored = self.stored.entry((batch.primary, id.clone()));
            stored.or_default().insert(standby, changes);
        };
        for (id, copy) in &batch.saved {
            // An outline continues no call.
            note(
                id,
                SavedState::read(&copy.saved.state).map_or(ENDED, |state| state.changes),
            );
        }
        for id in &batch.ended {
            note(id, ENDED);
        }
    }
}

impl World {
    /// Mutes or hangs up a call at its gateway, if that is awake.
    pub(crate) fn request(&mut self, call: &CallId, is_end: bool) {
        let gateway = self.calls.get(call).follows;
        if !self.carries(gateway, call) || self.node(gateway.node).gateway.is_frozen(call) {
            return;
        }
        self.trace(format_args!("a request for {call}, is_end: {is_end}"));
        let mut changes = ENDED;
        self.with_gateway(gateway.node, |gateway, cx| {
            if is_end {
                gateway.request_end(call, ReasonCode::Removed);
            } else {
                changes = gateway.change(call, cx);
            }
        });
        self.requests.pending.push(Pending {
            call: call.clone(),
            gateway,
            changes,
            barrier: None,
            fails_at: self.now + FLUSH_TIMEOUT,
        });
        self.advance(gateway.node);
    }

    /// Notes that a standby has stored a batch of this gateway.
    pub(super) fn observe_requests(&mut self, gateway: Process) {
        let is_late = |request: &Pending| {
            request.gateway == gateway && self.calls.get(&request.call).follows != gateway
        };
        if self.requests.pending.iter().any(is_late) {
            self.count(Race::RequestAfterMove);
        }
    }

    pub(crate) fn acknowledged_requests(&self) -> usize {
        self.requests.acknowledged
    }

    /// Acknowledges the requests at a process whose barriers have been passed.
    pub(super) fn follow_requests(&mut self, process: Process) {
        let now = self.now;
        for mut request in std::mem::take(&mut self.requests.pending) {
            if now >= request.fails_at {
                continue;
            }
            if request.gateway == process && self.has_passed(&mut request) {
                self.acknowledge(&request);
            } else {
                self.requests.pending.push(request);
            }
        }
    }

    fn has_passed(&mut self, request: &mut Pending) -> bool {
        let now = self.now;
        let id = &request.call;
        let is_closed = self.calls.get(id).is_over;
        let node = self.node(request.gateway.node);
        let has_ended = node.gateway.has_ended(id);
        let is_saved = has_ended || (request.changes != ENDED && node.gateway.has(id));
        if !is_saved {
            return false;
        }
        let barrier = || node.protocol.barrier(id, now);
        let barrier = *request.barrier.get_or_insert_with(barrier);
        node.protocol
            .has_passed(id, barrier, has_ended && is_closed, now)
    }

    /// Checks that the next standby in line would not undo a request: one has the change, or none has the call.
    fn acknowledge(&mut self, request: &Pending) {
        let id = &request.call;
        self.trace(format_args!("the request for {id} is acknowledged"));
        self.requests.acknowledged += 1;
        let stored = self.requests.stored.get(&(request.gateway, id.clone()));
        let stored = stored.cloned().unwrap_or_default();
        let is_stored = stored.values().any(|changes| *changes >= request.changes);
        if is_stored || self.calls.get(id).is_over {
            return;
        }
        for standby in stored.into_keys() {
            let is_outdated = self.runs(standby) && self.claimed_at(standby.node).contains(id);
            assert!(
                !is_outdated,
                "seed {}: {standby:?} would undo an acknowledged request for {id}",
                self.seed
            );
        }
    }
}
