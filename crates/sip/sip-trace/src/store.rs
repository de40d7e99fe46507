//! Keeps one trace for each `Call-ID` within the memory limits. The *arena* holds the octets of messages. The *index*
//! is the rest of the traces' memory: message lists, flows and media events. A trace counts among the *others*, like an
//! OPTIONS or a refused INVITE, until `begin_call` marks it as a call.

use std::collections::{HashMap, VecDeque};
use std::sync::Arc;

use ahash::RandomState;
use tandem_limits::ProjectShares;
use tandem_model::{ApplicationStep, ProjectId};
use tandem_sip_proto::Flow;

use crate::Direction;
use crate::arena::Arena;
use crate::call_trace::CallTrace;
use crate::timeline::Timeline;

/// The most live calls to skip in the search for a record to drop.
const MAX_SKIPPED: usize = 64;
/// The calls of small projects are skipped for longer, so that even a live call of a large project goes before them.
const MAX_SKIPPED_OF_SMALL: usize = 4 * MAX_SKIPPED;
/// The most records to drop for one message. If that is not enough, the message is not recorded.
const MAX_DROPPED_AT_ONCE: usize = 64;
/// The most dropped traces that keep their memory for the next `Call-ID`.
const MAX_SPARE: usize = 8;
/// The longest `Call-ID` in octets. Messages with a longer one are not recorded.
const MAX_CALL_ID_LEN: usize = 1024;
/// Share of each bound for messages outside the gateway's calls, as a divisor: a flood of refused INVITEs displaces
/// only itself.
const SHARE_OF_OTHERS: usize = 4;

/// The share of memory for the index, as a divisor; the rest holds the messages.
const SHARE_OF_INDEX: usize = 5;

/// Limits of a capture.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Bounds {
    /// The most `Call-ID`s; 10,000 by default. 0 turns the capture off.
    pub calls: usize,
    /// Octets of memory; 32 MiB by default, enough for the 5,000 calls of the default ports. Four fifths are reserved at the
    /// start for messages, and the rest is for their index. Ended calls, and messages outside calls, are dropped first.
    pub octets: usize,
    /// The most messages of one call; 200 by default. The first ones are always kept.
    pub call_messages: usize,
    /// The most octets of one call's messages; 64 KiB by default, and at most a 16th of `octets`.
    pub call_octets: usize,
}

impl Default for Bounds {
    fn default() -> Self {
        Self {
            calls: 10_000,
            octets: 32 << 20,
            call_messages: 200,
            call_octets: 64 << 10,
        }
    }
}

/// The traces of all `Call-ID`s.
pub(crate) struct Store {
    bounds: Bounds,
    arena: Arena,
    by_call_id: HashMap<Arc<[u8]>, u32, RandomState>,
    traces: Vec<CallTrace>,
    free: Vec<u32>,
    /// Free traces that have kept their memory.
    spare: Vec<u32>,
    /// Traces of the gateway's calls, by the time of their beginning or, if they have ended, of their end.
    calls: VecDeque<TraceRef>,
    calls_by_project: ProjectShares,
    /// Traces of other messages, oldest first.
    others: VecDeque<TraceRef>,
    /// Usage by traces outside the gateway's calls.
    usage_of_others: Usage,
    /// Octets of the index.
    index_octets: usize,
}

/// Refers to a trace until its call ends, or it is reused for another `Call-ID`.
#[derive(Clone, Copy)]
struct TraceRef {
    trace: u32,
    generation: u32,
}

/// Memory taken by traces.
#[derive(Clone, Copy, Default)]
struct Usage {
    traces: usize,
    /// Octets in the arena.
    arena: usize,
    /// Octets of the index.
    index: usize,
}

impl Usage {
    fn of(trace: &CallTrace) -> Self {
        Self {
            traces: 1,
            arena: trace.arena_octets,
            index: trace.size(),
        }
    }

    fn add(&mut self, other: Self) {
        self.traces += other.traces;
        self.arena += other.arena;
        self.index += other.index;
    }

    fn subtract(&mut self, other: Self) {
        self.traces -= other.traces;
        self.arena -= other.arena;
        self.index -= other.index;
    }
}

impl Store {
    pub(crate) fn new(bounds: Bounds) -> Self {
        let octets = if bounds.calls == 0 { 0 } else { bounds.octets };

        Self {
            bounds,
            arena: Arena::new(octets - octets / SHARE_OF_INDEX),
            by_call_id: HashMap::default(),
            traces: Vec::new(),
            free: Vec::new(),
            spare: Vec::new(),
            calls: VecDeque::new(),
            calls_by_project: ProjectShares::default(),
            others: VecDeque::new(),
            usage_of_others: Usage::default(),
            index_octets: 0,
        }
    }

    /// The number of `Call-ID`s, and their octets of memory.
    pub(crate) fn held(&self) -> (usize, usize) {
        (self.by_call_id.len(), self.arena.used() + self.index_octets)
    }

    pub(crate) fn get(&self, call_id: &[u8]) -> Option<(&CallTrace, &Arena)> {
        let index = self.by_call_id.get(call_id)?;
        let trace = self.traces.get(*index as usize)?;
        (!trace.is_withheld).then_some((trace, &self.arena))
    }

    pub(crate) fn timeline(&self, call_id: &[u8]) -> Option<&Timeline> {
        let (trace, _) = self.get(call_id)?;
        trace.timeline.as_deref()
    }

    pub(crate) fn steps(&self, call_id: &[u8]) -> Vec<(u64, ApplicationStep)> {
        self.timeline(call_id)
            .map(|timeline| timeline.read(&self.arena))
            .unwrap_or_default()
    }

    /// Records a message. Drops old records if necessary. Our response begins no trace, so it is only kept with its request.
    pub(crate) fn record_message(
        &mut self,
        call_id: &[u8],
        at: u64,
        direction: Direction,
        flow: Flow,
        octets: &[u8],
    ) {
        let record = |trace: &mut CallTrace, arena: &mut Arena| {
            trace.record_message(at, direction, flow, octets, arena);
        };
        if direction == Direction::Received || !octets.starts_with(b"SIP/") {
            self.write(call_id, octets.len(), record);
        } else if let Some(index) = self.by_call_id.get(call_id) {
            self.write_at(*index, octets.len(), record);
        }
    }

    /// Changes the trace of a `Call-ID` after making room for `needed_octets`. Then enforces all limits.
    pub(crate) fn write(
        &mut self,
        call_id: &[u8],
        needed_octets: usize,
        change: impl FnOnce(&mut CallTrace, &mut Arena),
    ) {
        if self.bounds.calls == 0 || call_id.is_empty() || call_id.len() > MAX_CALL_ID_LEN {
            return;
        }
        let index = self
            .by_call_id
            .get(call_id)
            .copied()
            .unwrap_or_else(|| self.create_trace(call_id));
        self.write_at(index, needed_octets, change);
    }

    fn write_at(
        &mut self,
        index: u32,
        needed_octets: usize,
        change: impl FnOnce(&mut CallTrace, &mut Arena),
    ) {
        if self.traces[index as usize].is_withheld {
            return;
        }
        let most_octets = self.bounds.call_octets.min(self.bounds.octets / 16);
        self.forget_until(index, |store| store.arena.has_room(needed_octets));
        let trace = &mut self.traces[index as usize];
        let before = Usage::of(trace);
        let used = self.arena.used();
        change(trace, &mut self.arena);
        trace.shorten(self.bounds.call_messages, most_octets, &mut self.arena);
        trace.arena_octets = trace.arena_octets + self.arena.used() - used;
        self.index_octets = self.index_octets + trace.size() - before.index;
        if !trace.is_call {
            self.usage_of_others.subtract(before);
            self.usage_of_others.add(Usage::of(trace));
        }
        let most_index = self.bounds.octets / SHARE_OF_INDEX;
        self.forget_until(index, |store| store.index_octets <= most_index);
    }

    /// Drops other records until the condition is true.
    fn forget_until(&mut self, spared: u32, is_met: impl Fn(&Self) -> bool) {
        for _ in 0..MAX_DROPPED_AT_ONCE {
            if is_met(self) {
                return;
            }
            self.forget_one(Some(spared));
        }
    }

    /// Marks a trace as a live call of the gateway.
    pub(crate) fn begin_call(&mut self, call_id: &[u8], project: ProjectId) {
        // A peer may try a refused `Call-ID` again, and be admitted after a change of the catalog.
        if let Some(index) = self.by_call_id.get(call_id) {
            self.traces[*index as usize].is_withheld = false;
        }
        self.write(call_id, 0, |trace, _| trace.is_live = true);
        let Some(index) = self.by_call_id.get(call_id) else {
            return;
        };
        let trace = &mut self.traces[*index as usize];
        if !trace.is_call {
            trace.is_call = true;
            self.usage_of_others.subtract(Usage::of(trace));
            self.calls_by_project.add(project);
            trace.project = project;
            self.calls.push_back(TraceRef {
                trace: *index,
                generation: trace.generation,
            });
        }
    }

    pub(crate) fn claim(&mut self, call_id: &[u8], project: ProjectId) {
        if let Some(index) = self.by_call_id.get(call_id) {
            self.traces[*index as usize].claim.add(project);
        }
    }

    pub(crate) fn is_live(&self, call_id: &[u8]) -> bool {
        self.get(call_id).is_some_and(|(trace, _)| trace.is_live)
    }

    /// Empties a trace, and keeps later messages out of it unless `begin_call` follows.
    pub(crate) fn withhold(&mut self, call_id: &[u8]) {
        self.write(call_id, 0, CallTrace::withhold);
    }

    pub(crate) fn call_ids(&self) -> Vec<Arc<[u8]>> {
        self.by_call_id.keys().cloned().collect()
    }

    /// Marks a call as ended, so that its trace may be dropped. It goes to the back of the queue, because it has yet to be
    /// read for the call's record, and a long call may be at the front.
    pub(crate) fn end_call(&mut self, call_id: &[u8]) {
        let Some(&index) = self.by_call_id.get(call_id) else {
            return;
        };
        let trace = &mut self.traces[index as usize];
        if !std::mem::take(&mut trace.is_live) {
            return;
        }
        trace.generation = trace.generation.wrapping_add(1);
        self.calls.push_back(TraceRef {
            trace: index,
            generation: trace.generation,
        });
        // A peer may begin and end calls with one `Call-ID` again and again.
        if self.calls.len() > 3 * self.traces.len() {
            self.calls
                .retain(|call| self.traces[call.trace as usize].generation == call.generation);
        }
    }

    fn create_trace(&mut self, call_id: &[u8]) -> u32 {
        if self.by_call_id.len() >= self.bounds.calls {
            self.forget_one(None);
        }
        let index = self
            .spare
            .pop()
            .or_else(|| self.free.pop())
            .unwrap_or_else(|| {
                self.traces.push(CallTrace::default());
                self.index_octets += size_of::<CallTrace>();
                u32::try_from(self.traces.len() - 1).expect("calls are bounded")
            });
        let call_id: Arc<[u8]> = call_id.into();
        let trace = &mut self.traces[index as usize];
        let before = trace.size();
        trace.reset(Arc::clone(&call_id), &mut self.arena);
        self.index_octets = self.index_octets + trace.size() - before;
        let generation = trace.generation;
        self.by_call_id.insert(call_id, index);
        self.usage_of_others.add(Usage::of(trace));
        // Traces that become calls leave their references here, and nothing else removes them while there are few others.
        if self.others.len() >= 2 * self.traces.len() {
            self.others.retain(|other| {
                let trace = &self.traces[other.trace as usize];
                trace.generation == other.generation && !trace.is_call
            });
        }
        self.others.push_back(TraceRef {
            trace: index,
            generation,
        });
        index
    }

    /// Drops one trace other than `spared`. Messages outside calls go first if they exceed their share, then ended
    /// calls, and live calls last. Projects with few traces are spared.
    fn forget_one(&mut self, spared: Option<u32>) {
        let is_call = !self.exceeds_share_of_others() && !self.calls.is_empty();
        for skipped in 0..=MAX_SKIPPED_OF_SMALL {
            let Some(trace_ref) = self.pop_oldest(is_call) else {
                return;
            };
            let trace = &mut self.traces[trace_ref.trace as usize];
            let project = trace.project;
            let is_small = is_call && self.calls_by_project.is_small(project);
            let is_skipped = if is_small {
                skipped < MAX_SKIPPED_OF_SMALL
            } else {
                trace.is_live && skipped < MAX_SKIPPED
            };
            if spared == Some(trace_ref.trace) || is_skipped {
                let queue = if is_call {
                    &mut self.calls
                } else {
                    &mut self.others
                };
                queue.push_back(trace_ref);
                continue;
            }
            self.by_call_id.remove(&trace.call_id);
            let before = Usage::of(trace);
            if self.spare.len() < MAX_SPARE {
                trace.reset(Arc::default(), &mut self.arena);
                self.spare.push(trace_ref.trace);
            } else {
                trace.release(&mut self.arena);
                self.free.push(trace_ref.trace);
            }
            self.index_octets = self.index_octets + trace.size() - before.index;
            if is_call {
                self.calls_by_project.remove(project);
            } else {
                self.usage_of_others.subtract(before);
            }
            return;
        }
    }

    fn exceeds_share_of_others(&self) -> bool {
        let Usage {
            traces,
            arena,
            index,
        } = self.usage_of_others;
        let octets = self.bounds.octets;
        traces > self.bounds.calls / SHARE_OF_OTHERS
            || arena > (octets - octets / SHARE_OF_INDEX) / SHARE_OF_OTHERS
            || index > octets / SHARE_OF_INDEX / SHARE_OF_OTHERS
    }

    /// Takes the oldest valid reference from a queue. Invalid ones refer to traces that were reused, that have
    /// become calls, or whose calls have ended.
    fn pop_oldest(&mut self, is_call: bool) -> Option<TraceRef> {
        let queue = if is_call {
            &mut self.calls
        } else {
            &mut self.others
        };
        loop {
            let trace_ref = queue.pop_front()?;
            let trace = &self.traces[trace_ref.trace as usize];
            if trace.generation == trace_ref.generation && trace.is_call == is_call {
                return Some(trace_ref);
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn references_to_past_calls_are_dropped() {
        let mut store = Store::new(Bounds {
            calls: 10,
            ..Bounds::default()
        });
        for call_id in (0..1_000_u32).map(u32::to_be_bytes) {
            store.begin_call(&call_id, ProjectId::DEFAULT);
            store.end_call(&call_id);
        }
        assert!(store.others.len() <= 20);
        for _ in 0..1_000 {
            store.begin_call(b"again", ProjectId::DEFAULT);
            store.end_call(b"again");
        }
        assert!(store.calls.len() <= 30);
    }

    #[test]
    fn long_call_is_kept_for_a_while_after_its_end() {
        for earlier in 10..30_u32 {
            let mut store = Store::new(Bounds {
                calls: 10,
                ..Bounds::default()
            });
            store.begin_call(b"long", ProjectId::DEFAULT);
            for number in 0..earlier + 9 {
                if number == earlier {
                    store.end_call(b"long");
                }
                store.begin_call(&number.to_be_bytes(), ProjectId::DEFAULT);
                store.end_call(&number.to_be_bytes());
            }
            assert!(store.get(b"long").is_some(), "{earlier}");
        }
    }

    #[test]
    fn calls_of_one_project_displace_no_other_traces() {
        let [ann, bob] = [1, 2].map(ProjectId::from_random);
        let mut store = Store::new(Bounds {
            calls: 10,
            ..Bounds::default()
        });
        store.begin_call(b"ann", ann);
        store.end_call(b"ann");
        for call_id in (0..100_u32).map(u32::to_be_bytes) {
            store.begin_call(&call_id, bob);
        }
        assert!(store.get(b"ann").is_some());
        assert_eq!(store.held().0, 10);
    }
}
