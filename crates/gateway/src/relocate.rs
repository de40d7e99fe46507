//! Moves a participant and its call to another room: a warm transfer.

use std::time::Instant;

use tandem_call_log::{CallEvent, MoveStep};
use tandem_coordination::outbound::{MoveError, MoveRequest};
use tandem_rooms::{Entering, Join, ParticipantKind, Replaces, RoomEvent};
use tandem_sip_proto::Endpoint;
use tokio::sync::oneshot;

use crate::announcement::Announcement;
use crate::forwarders::sink;
use crate::gateway::Gateway;
use crate::live::{RoomParticipant, Slot};

/// A request to move the participant of a call to another room.
#[derive(Debug)]
pub struct MoveOrder {
    pub(crate) request: MoveRequest,
    pub(crate) requester: oneshot::Sender<Result<(), MoveError>>,
}

impl Gateway {
    pub(crate) fn move_call(&mut self, order: MoveOrder, endpoint: &mut Endpoint, now: Instant) {
        let calls = self.services.plane.calls().clone();
        let id = order.request.call.clone();
        calls.tell(&id, CallEvent::Move(MoveStep::Initiated));
        let moved = self.relocate(order.request, endpoint, now);
        let step = match moved {
            Ok(()) => MoveStep::Completed,
            Err(_) => MoveStep::Failed,
        };
        calls.tell(&id, CallEvent::Move(step));
        // The requester may have disconnected.
        let _ = order.requester.send(moved);
    }

    fn relocate(
        &mut self,
        request: MoveRequest,
        endpoint: &mut Endpoint,
        now: Instant,
    ) -> Result<(), MoveError> {
        let slot = self.slot_by_id.get(request.call.as_str()).copied();
        let slot = slot.ok_or(MoveError::UnknownCall)?;
        let call = self.calls.get(slot).ok_or(MoveError::UnknownCall)?;
        if !call.state_machine.is_answered() {
            return Err(MoveError::NotEstablished);
        }
        self.change_room(slot, request)?;
        self.drive(slot, endpoint, now);
        Ok(())
    }

    /// Enters the new room, then leaves the old one, so that the call stays where it is if the new room is full. If
    /// another node may own the new room, the call is heard in the old room until it has entered, and ends if it cannot
    /// enter.
    pub(crate) fn change_room(
        &mut self,
        slot: Slot,
        request: MoveRequest,
    ) -> Result<(), MoveError> {
        let sink = sink(slot, &self.command_sender);
        let call = self.calls.get_mut(slot).ok_or(MoveError::UnknownCall)?;
        let mut attributes = match call.participant.as_ref().ok_or(MoveError::NotEstablished)? {
            RoomParticipant::Local(handle) => self
                .services
                .rooms
                .attributes(handle)
                .ok_or(MoveError::CallGone)?,
            RoomParticipant::Remote(handle) => {
                request.attributes.unwrap_or_else(|| handle.attributes())
            }
            RoomParticipant::Removed(_) => return Err(MoveError::CallGone),
        };
        // The new room announces its own recording.
        let is_announced = self.config.recording_announcement.is_some();
        let announcement = Announcement::new(&mut attributes, is_announced);
        let join = Join {
            room: request.room.clone(),
            identity: request.identity,
            name: request.name,
            metadata: request.metadata,
            attributes,
            kind: ParticipantKind::Sip,
            leg: call.media.leg,
            client: None,
            room_config: None,
            replaces: Replaces::Anybody,
            sink: sink.clone(),
            at: tandem_telemetry::now(),
        };
        let participant = match self.cluster.enter(join, call.relayed_audio()) {
            Entering::Now(Ok(joined)) => {
                // This ends the wait of a caller, or begins it again.
                sink.room_event(if joined.heard {
                    RoomEvent::Heard
                } else {
                    RoomEvent::Unattended
                });
                RoomParticipant::Local(joined.handle)
            }
            Entering::Now(Err(_)) => return Err(MoveError::Full),
            Entering::Later(handle) => RoomParticipant::Remote(handle),
        };
        match call.participant.replace(participant) {
            Some(RoomParticipant::Local(old)) => match &call.participant {
                Some(RoomParticipant::Local(new)) => self.services.rooms.hand_over_leg(&old, new),
                Some(_) | None => self.services.rooms.leave_with_leg(&old),
            },
            Some(RoomParticipant::Remote(old)) => old.leave_with_leg(),
            Some(RoomParticipant::Removed(_)) | None => {}
        }
        let calls = self.services.plane.calls();
        calls.update(&call.id, |record| record.room = Some(request.room));
        call.failover.has_moved = true;
        let now = Instant::now();
        call.announcement = announcement;
        if call.state_machine.is_answered() {
            call.announcement.call_activated(now);
        }
        self.save_soon(slot, now);
        self.separate_fallback_calls(slot);
        Ok(())
    }
}
