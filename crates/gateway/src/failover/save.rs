//! Saves the facts of answered calls.

use std::time::{Duration, Instant};

use tandem_call_log::CallRecord;
use tandem_dispatch::Entry;
use tandem_rtp_proto::Trust;

use super::{Failover, SavedCall, to_wire};
use crate::gateway::Gateway;
use crate::incoming::inbound_entry;
use crate::live::{LiveCall, RoomParticipant, Side, Slot};

/// A change is saved after one to two times this delay, together with others. Shorter calls are never saved.
const SAVE_DELAY: Duration = Duration::from_millis(20);

impl Failover {
    pub(crate) fn poll_timeout(&self) -> Option<Instant> {
        self.unsaved
            .front()
            .map(|(changed_at, _)| *changed_at + 2 * SAVE_DELAY)
    }
}

impl Gateway {
    /// Notes that a call may have changed. Calls without an ACK are not saved, because their source may be forged.
    pub(crate) fn save_soon(&mut self, slot: Slot, now: Instant) {
        if let Some(call) = self.calls.get_mut(slot)
            && call.media.trust != Trust::Unconfirmed
            && call.state_machine.is_answered()
            && call.closing.is_none()
            && self.services.coordination.copies().is_enabled()
            && !std::mem::replace(&mut call.failover.is_unsaved, true)
        {
            self.failover.unsaved.push_back((now, slot));
        }
    }

    pub(crate) fn save_due(&mut self, now: Instant) {
        while let Some(&(changed_at, slot)) = self.failover.unsaved.front()
            && now >= changed_at + SAVE_DELAY
        {
            self.failover.unsaved.pop_front();
            if let Some(saved) = self.take_unsaved(slot) {
                let call = &mut self.calls[slot];
                call.failover.has_copy = true;
                self.services
                    .coordination
                    .copies()
                    .save(&call.id, to_wire::call(saved));
            }
        }
    }

    /// Removes the copies of a call that is being released.
    pub(crate) fn end_copies(&mut self, slot: Slot) {
        // Saves the thread a wake-up after a short call.
        if self
            .failover
            .unsaved
            .back()
            .is_some_and(|(_, last)| *last == slot)
        {
            self.failover.unsaved.pop_back();
        }
        if let Some(call) = self
            .calls
            .get_mut(slot)
            .filter(|call| call.failover.has_copy)
        {
            let copies = self.services.coordination.copies();
            if call.failover.reinvite.take().is_some() {
                // A BYE has ended the dialog during the take-over, for the former owner too.
                copies.confirm(&call.id);
            }
            copies.end(&call.id);
        }
    }

    /// `None` if the call has ended, or has no agreed media.
    fn take_unsaved(&mut self, slot: Slot) -> Option<SavedCall> {
        let call = self
            .calls
            .get_mut(slot)
            .filter(|call| call.closing.is_none())?;
        call.failover.is_unsaved = false;
        let session = call.media.session.save(call.media.local)?;
        let dialog = call.dialog()?.save();
        let call = &self.calls[slot];
        let record = self.services.plane.calls().get(&call.id)?;
        let (request, targets) = match &call.side {
            Side::Inbound(_) => (None, &[][..]),
            Side::Outbound(outbound) => (Some(outbound.request.clone()), &outbound.addresses[..]),
        };
        let mut peer_addresses = [targets, &call.peer_addresses].concat();
        peer_addresses.sort_unstable();
        peer_addresses.dedup();
        Some(SavedCall {
            entry: match &call.participant {
                Some(participant) => Some(self.current_entry(call, participant, &record)?),
                None => None,
            },
            record,
            facts: call.facts.clone(),
            dialog,
            session,
            trust: call.media.trust,
            has_moved: call.failover.has_moved,
            request,
            max_duration: call.state_machine.ends_at() - call.began,
            session_expires: call.session.expires_value(),
            tls_name: self
                .resolver
                .as_ref()
                .and_then(|resolver| resolver.locals().tls_name(call.flow.name)),
            peer_addresses,
            has_login: !call.requests.has_no_login(),
        })
    }

    /// `None` if the participant was removed.
    fn current_entry(
        &self,
        call: &LiveCall,
        participant: &RoomParticipant,
        record: &CallRecord,
    ) -> Option<Entry> {
        let (name, metadata, attributes) = match participant {
            RoomParticipant::Local(handle) => {
                let info = self.services.rooms.participant_of(handle)?;
                (info.name, info.metadata, info.attributes)
            }
            RoomParticipant::Remote(handle) => {
                let key = self.services.plane.vault().pseudonym_key();
                let first = match &call.side {
                    Side::Inbound(inbound) => inbound_entry(&self.cluster, key, call, inbound)?,
                    Side::Outbound(outbound) => outbound.entry(&call.id),
                };
                (first.name, first.metadata, handle.attributes())
            }
            RoomParticipant::Removed(_) => return None,
        };
        Some(Entry {
            room: record.room.clone()?,
            identity: record.identity.clone()?,
            name,
            metadata,
            attributes,
        })
    }
}
