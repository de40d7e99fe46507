//! Callers that wait for an agent or a person: their music and their fallback.

use std::time::Instant;

use tandem_coordination::outbound::MoveRequest;
use tandem_model::{Fallback, ReasonCode, RoomName, WaitPolicy};
use tandem_sip_proto::Endpoint;
use tandem_telemetry::instruments;

use crate::gateway::Gateway;
use crate::incoming::inbound_entry;
use crate::live::{LiveCall, RoomParticipant, Side, Slot};

impl LiveCall {
    pub(crate) fn wait_policy(&self) -> Option<WaitPolicy> {
        let attributes = match &self.side {
            Side::Inbound(inbound) => &inbound.rule.spec.attributes,
            Side::Outbound(outbound) => &outbound.request.participant.attributes,
        };
        // Only a rule or a request that an earlier release has accepted can be invalid.
        WaitPolicy::of(attributes).ok()?
    }

    /// Passes the wait policy of the rule or request to the state machine.
    pub(crate) fn apply_wait_policy(&mut self) {
        if let Some(policy) = self.wait_policy() {
            self.state_machine.set_wait_policy(&policy);
        }
    }
}

impl Gateway {
    /// Starts or stops the sounds of the wait policy.
    pub(crate) fn set_waiting(&mut self, slot: Slot, is_waiting: bool) {
        if let Some(call) = self.calls.get_mut(slot) {
            call.hold.set_waiting(is_waiting);
            call.follow_hold(&self.services, &self.config);
        }
    }

    pub(crate) fn end_wait(&mut self, slot: Slot, endpoint: &mut Endpoint, now: Instant) {
        self.set_waiting(slot, false);
        self.stop_wait_fallback(slot);
        self.settle_fallback_call(slot, endpoint, now);
    }

    /// Turns to the rule's fallback. If that fails, the caller goes on waiting.
    pub(crate) fn fall_back(&mut self, slot: Slot) {
        let Some(fallback) = self
            .calls
            .get(slot)
            .and_then(|call| call.wait_policy()?.fallback)
        else {
            return;
        };
        self.notice(slot, ReasonCode::WaitTimeout);
        let (kind, begun) = match fallback {
            Fallback::Agent(name) => ("agent", self.replace_agents(slot, Some(&name))),
            Fallback::Number(number, trunk) => {
                ("number", self.order_fallback_call(slot, &number, &trunk))
            }
            Fallback::Account(name) => ("account", self.ring_wait_fallback(slot, &name)),
            Fallback::Room(room) => ("room", self.move_to_fallback(slot, room)),
        };
        instruments::wait_fallback(kind);
        if begun.is_none() {
            self.notice(slot, ReasonCode::FallbackFailed);
        }
    }

    /// Withdraws the agents of the call's room, and may request another one. `None` if the call has no room.
    pub(crate) fn replace_agents(&self, slot: Slot, agent_name: Option<&str>) -> Option<()> {
        let now = tandem_telemetry::now();
        match self.calls.get(slot)?.participant.as_ref()? {
            RoomParticipant::Local(handle) => {
                self.services
                    .rooms
                    .replace_agents(&handle.room, agent_name, now)
            }
            RoomParticipant::Remote(handle) => handle.replace_agents(agent_name, now),
            RoomParticipant::Removed(_) => return None,
        }
        Some(())
    }

    pub(crate) fn move_to_fallback(&mut self, slot: Slot, room: RoomName) -> Option<()> {
        let call = self.calls.get(slot)?;
        // A caller that entered its own room again would replace itself, and be hung up.
        if self.services.plane.calls().get(&call.id)?.room? == room {
            return None;
        }
        let entry = match &call.side {
            Side::Inbound(inbound) => inbound_entry(
                &self.cluster,
                self.services.plane.vault().pseudonym_key(),
                call,
                inbound,
            )?,
            Side::Outbound(outbound) => outbound.entry(&call.id),
        };
        let request = MoveRequest {
            call: call.id.clone(),
            room,
            identity: self.services.plane.calls().get(&call.id)?.identity?,
            name: entry.name,
            metadata: entry.metadata,
            attributes: None,
        };
        self.change_room(slot, request).ok()
    }

    /// Adds a notice to the record of a call.
    pub(crate) fn notice(&self, slot: Slot, reason: ReasonCode) {
        if let Some(call) = self.calls.get(slot) {
            self.services
                .plane
                .calls()
                .update(&call.id, |record| record.notice(reason));
        }
    }
}
