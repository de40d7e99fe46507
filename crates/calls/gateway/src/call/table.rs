//! The calls of one SIP thread, and the keys by which events find them.
//!
//! A `Slot` is the key of a call in the table, and never refers to a later call. While a call handles an event it is
//! *lent* out of the table, so that it can reach other calls. An ended call is first *released*, after which its id no
//! longer finds it, and later *removed*.

use std::collections::{HashMap, VecDeque};
use std::time::Instant;

use ahash::RandomState;
use slotmap::SlotMap;
use tandem_model::CallId;
use tandem_sip_proto::{Deadlines, ServerTx};

use super::{LiveCall, Side};
use crate::edge::unconfirmed::Unconfirmed;
use crate::slot::Slot;

/// How many ended calls are remembered, so that a late INVITE with Replaces gets 603 in place of 481.
pub(crate) const MAX_ENDED: usize = 1024;

/// The calls of a thread, by slot, id, INVITE and deadline.
#[derive(Default)]
pub(crate) struct CallTable {
    /// `None` while the call is lent out to work.
    calls: SlotMap<Slot, Option<Box<LiveCall>>>,
    /// Calls by their id, with which our dialog tag begins, until they are released.
    slot_by_id: HashMap<CallId, Slot, RandomState>,
    /// Calls by their received INVITEs and re-INVITEs, until the ACK arrives or times out.
    slot_by_invite: HashMap<ServerTx, Slot, RandomState>,
    unconfirmed: Unconfirmed,
    deadlines: Deadlines<Slot>,
    /// Calls that have ended, newest first.
    ended: VecDeque<(Slot, CallId)>,
}

impl CallTable {
    pub(super) fn insert(&mut self, new_call: impl FnOnce(Slot) -> LiveCall) -> Slot {
        self.calls.insert_with_key(|slot| {
            let call = Box::new(new_call(slot));
            self.slot_by_id.insert(call.id.clone(), slot);
            Some(call)
        })
    }

    /// Takes a call out, and keeps its slot.
    pub(super) fn lend(&mut self, slot: Slot) -> Option<Box<LiveCall>> {
        self.calls.get_mut(slot)?.take()
    }

    /// Puts a lent call back, or drops it if it was removed meanwhile.
    pub(super) fn take_back(&mut self, call: Box<LiveCall>) {
        if let Some(place) = self.calls.get_mut(call.slot) {
            *place = Some(call);
        }
    }

    /// Moves an ended call out of the reach of requests. It keeps its slot for the last events of its media leg.
    pub(super) fn release(&mut self, slot: Slot, id: &CallId) {
        self.slot_by_id.remove(id);
        self.ended.truncate(MAX_ENDED - 1);
        self.ended.push_front((slot, id.clone()));
    }

    pub(super) fn remove(&mut self, slot: Slot) {
        self.calls.remove(slot);
    }

    /// `None` also for a call that is lent out.
    pub(super) fn get(&self, slot: Slot) -> Option<&LiveCall> {
        self.calls.get(slot)?.as_deref()
    }

    pub(super) fn iter(&self) -> impl Iterator<Item = &LiveCall> {
        self.calls.values().filter_map(Option::as_deref)
    }

    pub(crate) fn slots(&self) -> Vec<Slot> {
        self.calls.keys().collect()
    }

    pub(super) fn len(&self) -> usize {
        self.calls.len()
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.calls.is_empty()
    }

    pub(super) fn slot_of(&self, id: &str) -> Option<Slot> {
        self.slot_by_id.get(id).copied()
    }

    pub(super) fn slot_of_invite(&self, invite: ServerTx) -> Option<Slot> {
        self.slot_by_invite.get(&invite).copied()
    }

    /// Lets CANCEL and ACK of an INVITE find this call.
    pub(super) fn await_ack(&mut self, invite: ServerTx, slot: Slot) {
        self.slot_by_invite.insert(invite, slot);
    }

    /// Forgets an INVITE, and returns the slot of its call.
    pub(super) fn end_ack_wait(&mut self, invite: ServerTx) -> Option<Slot> {
        let slot = self.slot_by_invite.remove(&invite)?;
        self.unconfirmed.remove(invite);
        Some(slot)
    }

    /// Whether the INVITE that created the dialog of an inbound call has no ACK yet.
    pub(super) fn awaits_first_ack(&self, side: &Side) -> bool {
        side.received_invite()
            .is_some_and(|invite| self.slot_by_invite.contains_key(&invite))
    }

    /// The answered calls whose wait for the ACK may be cut short.
    pub(crate) fn unconfirmed(&mut self) -> &mut Unconfirmed {
        &mut self.unconfirmed
    }

    /// The id of a recently ended call that had this slot.
    pub(super) fn ended_in(&self, slot: Slot) -> Option<&CallId> {
        self.ended
            .iter()
            .find(|(ended, _)| *ended == slot)
            .map(|(_, id)| id)
    }

    /// Whether a call with this id has recently ended.
    pub(super) fn has_ended(&self, id: &str) -> bool {
        self.ended.iter().any(|(_, ended)| ended.as_str() == id)
    }

    /// Whether this thread has the call, or has recently ended it.
    pub(crate) fn knows(&self, id: &str) -> bool {
        self.slot_by_id.contains_key(id) || self.has_ended(id)
    }

    /// Forgets a released call that goes on at another node, so that its messages are passed there.
    pub(super) fn forget_ended(&mut self, id: &CallId) {
        self.ended.retain(|(_, ended)| ended != id);
    }

    /// Replaces a call's deadline. The call keeps `current`, by which its entry is found.
    pub(super) fn set_deadline(
        &mut self,
        slot: Slot,
        current: &mut Option<Instant>,
        next: Option<Instant>,
    ) {
        let former = std::mem::replace(current, next);
        self.deadlines.set(slot, former, next);
    }

    /// Removes the deadline of a call that is due.
    pub(crate) fn pop_due(&mut self, now: Instant) -> Option<Slot> {
        self.deadlines.pop_due(now).map(|(_, slot)| slot)
    }

    pub(crate) fn poll_timeout(&self) -> Option<Instant> {
        self.deadlines.earliest()
    }

    pub(crate) fn poll_unconfirmed(&self) -> Option<Instant> {
        self.unconfirmed.poll_timeout()
    }
}
