//! Enters the room of a call, with the participant that its rule or request describes.
//!
//! An `Entry` is the name of that room with the participant's identity, name, metadata and attributes. A *resumed* call
//! has been taken over from another process, and enters with the entry that it had there.

use tandem_call::{Call, Input};
use tandem_dispatch::{Entry, has_unique_room};
use tandem_model::{ParticipantSid, ReasonCode, RoomSid, attribute};
use tandem_rooms::{Cluster, Entering, Join, NotEntered, ParticipantKind, RelayedAudio, Replaces};
use tandem_telemetry::spans;

use super::announcement::Announcement;
use super::{RoomParticipant, entry, redispatch, relayed_audio};
use crate::call::node::LocalNode;
use crate::call::{CallContext, LiveCall, Side};
use crate::forwarders::sink;
use crate::services::Services;

impl LiveCall {
    /// Enters the room. If the room may be on another node, the result arrives later as `CallCommand::Room`.
    pub(crate) fn enter(&mut self, cx: &mut CallContext<'_>) -> Option<Input> {
        self.open_leg(cx);
        let keeps_room = redispatch::keep_or_leave_room(self, cx.node());
        if let Some(policy) = self.profile().wait_policy() {
            self.state_machine.set_wait_policy(&policy);
        }
        // A resumed call has rung its callees before the take-over.
        let is_resumed = self.failover.is_reentering();
        if !is_resumed {
            self.apply_ring_policy();
        }
        if let Some(leg) = self.media.leg()
            && self.profile().suppresses_noise()
        {
            cx.services.media.suppress_noise(leg);
        }
        if keeps_room {
            return Some(Input::Entered { heard: false });
        }
        let Some(entry) = self.take_entry(cx.node()) else {
            return Some(Input::NotEntered(ReasonCode::BadRoomName));
        };
        cx.services.plane.calls().update(&self.id, |record| {
            record.room = Some(entry.room.clone());
            record.identity = Some(entry.identity.clone());
            record.hold = self.hold.reported();
        });
        let room_config = if self.failover.has_moved() {
            // The rule's settings and agents are meant for the rule's room, and not for one that the call has moved to.
            None
        } else {
            entry::room_config(self.profile(), &entry.attributes)
        };
        self.join.advance();
        let join = Join {
            room: entry.room,
            identity: entry.identity,
            name: entry.name,
            metadata: entry.metadata,
            attributes: entry.attributes,
            kind: ParticipantKind::Sip,
            leg: self.media.leg(),
            client: None,
            room_config,
            former_room: self.failover.take_room(),
            restrictions: self.failover.take_restrictions(),
            residency: self.info.residency.clone(),
            replaces: entry::replaces(self.profile()),
            sink: sink(self.slot, self.join.number(), cx.command_sender),
            at: tandem_telemetry::now(),
        };
        // Kept so that `handle_refusal` can try again under another identity.
        match (&mut self.side, &join.replaces) {
            (Side::Inbound(inbound), Replaces::SameOrigin(_)) => {
                inbound.pending_join = Some(Box::new(join.clone()));
            }
            (Side::Outbound(outbound), _)
                if (outbound.is_referred() || outbound.request().rings_in_room())
                    && !is_resumed =>
            {
                outbound.pending_join = Some(Box::new(join.clone()));
            }
            (Side::Inbound(_) | Side::Outbound(_), _) => {}
        }
        // The room of a resumed call may still exist, and this call has not drawn its name.
        let is_generated = !is_resumed
            && matches!(&self.side, Side::Inbound(inbound) if has_unique_room(&inbound.rule));
        let enter = if is_generated {
            Cluster::enter_generated
        } else {
            Cluster::enter
        };
        self.join_room(join, enter, cx.cluster, cx.services)
    }

    /// The room and the participant: those that a resumed call has had, or new ones. `None` if the rule gives the room no
    /// valid name.
    fn take_entry(&mut self, node: LocalNode<'_>) -> Option<Entry> {
        let is_resumed = self.failover.is_reentering();
        let mut entry = match self.failover.take_entry() {
            Some(former) => *former,
            None => entry::new_entry(self.profile(), node)?,
        };
        entry
            .attributes
            .extend(std::mem::take(&mut self.info.from_headers));
        if let Some(stream) = self.media.stream() {
            let rate = stream.codec.sample_rate().to_string();
            entry
                .attributes
                .insert(attribute::SAMPLE_RATE.into(), rate.into());
        }
        if let Some(parent) = spans::traceparent_of(self.spans.call()) {
            entry
                .attributes
                .insert(attribute::TRACEPARENT.into(), parent.into());
        }
        self.script.carry_pause(&mut entry.attributes);
        // Rules and callbacks give bare names.
        entry.room = entry.room.in_project(self.id.project());
        let is_announced = node.config.recording_announcement.is_some() && !is_resumed;
        self.parts.announcement = Announcement::new(&mut entry.attributes, is_announced);
        self.hold.enter(&entry.attributes, is_resumed);
        Some(entry)
    }

    /// Asks the room to admit the call. `None` if the answer comes later, as a [`RoomEvent`](tandem_rooms::RoomEvent).
    fn join_room(
        &mut self,
        join: Join,
        enter: fn(&Cluster, Join, RelayedAudio) -> Entering,
        cluster: &Cluster,
        services: &Services,
    ) -> Option<Input> {
        let joining = spans::room_join(self.spans.call());
        match joining.in_scope(|| enter(cluster, join, relayed_audio(self.profile(), &self.media)))
        {
            Entering::Now(Ok(joined)) => {
                self.participant = RoomParticipant::Local(joined.handle);
                self.entered(Some(&joined.room_sid));
                Some(Input::Entered {
                    heard: joined.heard,
                })
            }
            Entering::Now(Err(error)) => self.handle_refusal(error.into(), cluster, services),
            Entering::Later(handle) => {
                self.participant = RoomParticipant::Remote(handle);
                self.join.await_entry();
                None
            }
        }
    }

    /// Handles the room's refusal. A caller whose identity is taken tries again with an identity made from the id of
    /// its call: otherwise a stranger could keep the owner of a number out. The target of a transfer also tries again,
    /// because after an attended transfer the call that has replaced a phone still has that phone's identity. So
    /// does a callee that rings in the room, where another caller may have been forwarded to the same number.
    pub(super) fn handle_refusal(
        &mut self,
        refusal: NotEntered,
        cluster: &Cluster,
        services: &Services,
    ) -> Option<Input> {
        let pending = self.side.take_pending_join();
        let Some(mut join) = pending.filter(|_| refusal == NotEntered::IdentityTaken) else {
            return Some(Input::NotEntered(refusal.reason()));
        };
        tracing::debug!(call = %self.id, "the identity of a caller is taken, so it gets its own");
        if let RoomParticipant::Remote(refused) = std::mem::take(&mut self.participant) {
            refused.leave_with_leg();
        }
        join.identity = format!("sip_{}", self.id).into();
        services.plane.calls().update(&self.id, |record| {
            record.identity = Some(join.identity.clone())
        });
        self.join_room(*join, Cluster::enter, cluster, services)
    }

    /// Notes that the room has admitted the call. The node of a remote room does not tell the room's id.
    pub(super) fn entered(&mut self, room: Option<&RoomSid>) {
        self.join.note_entry();
        self.side.take_pending_join();
        // The agent of a former room owes no reply.
        self.parts.agent.excuse();
        // From now on, the call leaves its bridge through its participant.
        self.failover.take_bridge();
        let participant = self.participant.id();
        tracing::debug!(
            call = %self.id,
            room = room.map(RoomSid::as_str),
            participant = participant.map(ParticipantSid::as_str),
            "a call has entered its room"
        );
    }

    /// Tells the state machine whether the rule has callees.
    fn apply_ring_policy(&mut self) {
        let has_callees =
            self.profile().built_in_rule().is_some() || self.profile().ring_policy().is_some();
        let rings_again = self.profile().rings_again();
        // A call that is in a bridge has rung before.
        if let Call::Inbound(call) = &mut self.state_machine
            && has_callees
            && self.info.bridge.is_none()
        {
            if rings_again {
                call.repeat_callees();
            } else {
                call.expect_callees();
            }
        }
    }
}
