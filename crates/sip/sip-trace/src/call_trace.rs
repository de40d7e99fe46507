//! The trace of one `Call-ID`. A *fact* is a media event, such as the agreed codec. A *flow* is the transport and the
//! two addresses of a message. The *arena* is the pool of memory that holds the messages of all traces.

use std::sync::Arc;

use tandem_model::{ApplicationStep, ProjectId};
use tandem_sip_proto::Flow;

use crate::arena::{Arena, Run};
use crate::timeline::Timeline;
use crate::{Direction, MediaFact};

/// The number of entries at the beginning of a call that are never dropped: the INVITE and its responses.
pub(crate) const KEPT_FIRST: usize = 16;
/// The number of recent messages that are compared to find retransmissions.
const REPEATS_WITHIN: usize = 16;
/// The most media events of one call. The first few are kept, and the oldest after them is dropped.
const MAX_FACTS: usize = 64;
/// The most different flows in one call.
const MAX_FLOWS: usize = 255;
/// The capacity for messages and media events that a reused trace keeps.
const KEPT_ROOM: usize = 16;

/// The messages and media events of one `Call-ID`. The messages are stored in the arena, which is a parameter of the
/// methods.
#[derive(Default)]
pub(crate) struct CallTrace {
    pub(crate) call_id: Arc<[u8]>,
    /// Changes when the call ends, and when the trace is reused for another `Call-ID`.
    pub(crate) generation: u32,
    /// Whether this is a call of the gateway.
    pub(crate) is_call: bool,
    /// The project for which the call counts.
    pub(crate) project: ProjectId,
    /// Whether the call has begun and not yet ended.
    pub(crate) is_live: bool,
    /// Whether nothing may be recorded for this `Call-ID`.
    pub(crate) is_withheld: bool,
    /// The projects whose calls have had this `Call-ID`.
    pub(crate) claim: Claim,
    /// The number of messages and media events that were dropped because of a limit.
    pub(crate) left_out: u32,
    /// Octets in the arena, in whole blocks.
    pub(crate) arena_octets: usize,
    octets: usize,
    messages: Vec<StoredMessage>,
    /// Media events, each with its nanoseconds since the capture began.
    facts: Vec<(u64, MediaFact)>,
    flows: Vec<Flow>,
    /// `None` for a call without an application.
    pub(crate) timeline: Option<Box<Timeline>>,
    next_serial: u32,
}

/// A recorded message.
#[derive(Clone, Copy)]
pub(crate) struct StoredMessage {
    /// Nanoseconds since the capture began.
    pub(crate) at: u64,
    /// The octets in the arena; empty for a retransmission.
    run: Run,
    serial: u32,
    /// The serial number of the original message, if this is a retransmission.
    repeats: Option<u32>,
    /// An index into the flows of the trace.
    flow: u8,
    pub(crate) direction: Direction,
}

/// A peer chooses its `Call-ID`, so the calls of two projects can share a trace. Then neither may read it.
#[derive(Clone, Copy, PartialEq, Eq, Default, Debug)]
pub(crate) enum Claim {
    #[default]
    None,
    One(ProjectId),
    Several,
}

impl Claim {
    pub(crate) fn add(&mut self, project: ProjectId) {
        *self = if self.allows(project) {
            Self::One(project)
        } else {
            Self::Several
        };
    }

    pub(crate) fn allows(self, project: ProjectId) -> bool {
        self == Self::None || self == Self::One(project)
    }
}

impl CallTrace {
    /// Reuses the trace for another `Call-ID`. Most of its memory is kept.
    pub(crate) fn reset(&mut self, call_id: Arc<[u8]>, arena: &mut Arena) {
        self.give_back(arena);
        self.call_id = call_id;
        self.generation = self.generation.wrapping_add(1);
        self.is_call = false;
        self.is_live = false;
        self.is_withheld = false;
        self.claim = Claim::None;
        self.left_out = 0;
        self.next_serial = 0;
        self.messages.shrink_to(KEPT_ROOM);
        self.facts.clear();
        self.facts.shrink_to(KEPT_ROOM);
        self.flows.clear();
    }

    /// Drops all messages and media events, and keeps later ones out. As after any other change, the store then
    /// updates `arena_octets`.
    pub(crate) fn withhold(&mut self, arena: &mut Arena) {
        self.drop_contents(arena);
        self.facts.clear();
        self.flows.clear();
        self.is_withheld = true;
    }

    /// Clears the trace and frees its memory.
    pub(crate) fn release(&mut self, arena: &mut Arena) {
        self.give_back(arena);
        *self = Self {
            generation: self.generation.wrapping_add(1),
            ..Self::default()
        };
    }

    fn give_back(&mut self, arena: &mut Arena) {
        self.drop_contents(arena);
        self.arena_octets = 0;
    }

    fn drop_contents(&mut self, arena: &mut Arena) {
        for stored in self.messages.drain(..) {
            arena.give_back(stored.run);
        }
        self.octets = 0;
        if let Some(mut timeline) = self.timeline.take() {
            timeline.drop_documents(0, arena);
        }
    }

    /// Octets of memory outside the arena.
    pub(crate) fn size(&self) -> usize {
        size_of::<Self>()
            + self.call_id.len()
            + self.messages.capacity() * size_of::<StoredMessage>()
            + self.facts.capacity() * size_of::<(u64, MediaFact)>()
            + self.flows.capacity() * size_of::<Flow>()
            + self.timeline.as_deref().map_or(0, Timeline::size)
    }

    pub(crate) fn record_message(
        &mut self,
        at: u64,
        direction: Direction,
        flow: Flow,
        octets: &[u8],
        arena: &mut Arena,
    ) {
        let repeats = self.original(direction, octets, arena);
        let run = match repeats {
            Some(_) => Some(Run::EMPTY),
            None => arena.put(octets),
        };
        let Some(run) = run else {
            self.left_out = self.left_out.saturating_add(1);
            return;
        };
        self.octets += run.length as usize;
        let flow = self.intern_flow(flow, arena);
        self.messages.push(StoredMessage {
            at,
            run,
            serial: self.next_serial,
            repeats,
            flow,
            direction,
        });
        self.next_serial = self.next_serial.wrapping_add(1);
    }

    pub(crate) fn record_fact(&mut self, at: u64, fact: MediaFact) {
        if self.facts.len() >= MAX_FACTS {
            self.facts.remove(KEPT_FIRST);
            self.left_out = self.left_out.saturating_add(1);
        }
        self.facts.push((at, fact));
    }

    pub(crate) fn record_step(&mut self, at: u64, step: ApplicationStep, arena: &mut Arena) {
        if self.timeline.get_or_insert_default().push(at, step, arena) {
            self.left_out = self.left_out.saturating_add(1);
        }
    }

    /// Drops messages after the first ones until both limits are met.
    pub(crate) fn shorten(&mut self, most_messages: usize, most_octets: usize, arena: &mut Arena) {
        // The last message always stays.
        while self.messages.len() > 1
            && (self.messages.len() > most_messages || self.octets > most_octets)
        {
            let at = KEPT_FIRST.min(self.messages.len() - 2);
            let gone = self.messages.remove(at);
            self.octets -= gone.run.length as usize;
            arena.give_back(gone.run);
            self.left_out = self.left_out.saturating_add(1);
        }
    }

    pub(crate) fn messages(&self) -> &[StoredMessage] {
        &self.messages
    }

    pub(crate) fn facts(&self) -> &[(u64, MediaFact)] {
        &self.facts
    }

    /// The octets of a message. `None` for a retransmission whose original has been dropped.
    pub(crate) fn octets(&self, stored: &StoredMessage, arena: &Arena) -> Option<Vec<u8>> {
        let stored = match stored.repeats {
            None => stored,
            Some(serial) => self
                .messages
                .iter()
                .find(|message| message.serial == serial)?,
        };
        Some(arena.read(stored.run))
    }

    pub(crate) fn flow_of(&self, stored: &StoredMessage) -> Flow {
        self.flows[usize::from(stored.flow)]
    }

    /// The serial number of a recent message with the same octets and direction.
    fn original(&self, direction: Direction, octets: &[u8], arena: &Arena) -> Option<u32> {
        let recent = self.messages.iter().rev().take(REPEATS_WITHIN);
        let mut same = recent.filter(|stored| {
            stored.direction == direction
                && stored.repeats.is_none()
                && arena.equals(stored.run, octets)
        });
        Some(same.next()?.serial)
    }

    /// Returns the index of a flow, and adds the flow if it is new. A full list of flows may drop old messages.
    fn intern_flow(&mut self, flow: Flow, arena: &mut Arena) -> u8 {
        let index = self
            .flows
            .iter()
            .position(|known| *known == flow)
            .unwrap_or_else(|| {
                if self.flows.len() >= MAX_FLOWS {
                    self.forget_flows(arena);
                }
                self.flows.reserve_exact(1);
                self.flows.push(flow);
                self.flows.len() - 1
            });
        u8::try_from(index).expect("the flows are bounded")
    }

    /// Drops unused flows, and old messages if necessary.
    fn forget_flows(&mut self, arena: &mut Arena) {
        self.shorten(MAX_FLOWS / 2, usize::MAX, arena);
        let old = std::mem::take(&mut self.flows);
        for stored in &mut self.messages {
            let flow = old[usize::from(stored.flow)];
            let index = self
                .flows
                .iter()
                .position(|known| *known == flow)
                .unwrap_or_else(|| {
                    self.flows.push(flow);
                    self.flows.len() - 1
                });
            stored.flow = u8::try_from(index).expect("fewer than there were");
        }
    }
}

impl StoredMessage {
    pub(crate) fn is_repetition(&self) -> bool {
        self.repeats.is_some()
    }
}
