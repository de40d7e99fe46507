//! Passes the events of a room to the call of a participant.

use std::time::Instant;

use tandem_call::Input;
use tandem_model::ReasonCode;
use tandem_rooms::{Checkpoint, RemovalReason, RoomEvent, RpcRequest};
use tandem_sip_proto::Endpoint;

use crate::forwarders::sink;
use crate::gateway::Gateway;
use crate::live::{RoomParticipant, Slot};

impl Gateway {
    pub(crate) fn handle_room_event(
        &mut self,
        slot: Slot,
        event: RoomEvent,
        endpoint: &mut Endpoint,
        now: Instant,
    ) {
        let input = match event {
            RoomEvent::Heard => Input::Heard,
            RoomEvent::Unattended => Input::Unattended,
            RoomEvent::Recorded => return self.announce_recording(slot, endpoint, now),
            RoomEvent::Fault(reason) => return self.notice(slot, reason),
            RoomEvent::Entered { heard } => {
                if let Some(call) = self.calls.get_mut(slot) {
                    call.take_pending_join();
                }
                self.ringing.entered(slot);
                Input::Entered { heard }
            }
            RoomEvent::NotEntered(refusal) => {
                let call = self.calls.get_mut(slot);
                match call
                    .and_then(|call| call.handle_refusal(refusal, &self.cluster, &self.services))
                {
                    Some(input) => input,
                    None => return,
                }
            }
            RoomEvent::Lost => Input::NotEntered(ReasonCode::RoomLost),
            RoomEvent::Removed(why) => Input::HangupRequested(reason_of(why)),
        };
        if event == RoomEvent::Removed(RemovalReason::DuplicateIdentity) {
            // The other participant may be this call, at the node that has taken it over.
            self.suspend(slot);
        }
        self.feed(slot, input, endpoint, now);
    }

    pub(crate) fn handle_rpc(
        &mut self,
        slot: Slot,
        request: &RpcRequest,
        endpoint: &mut Endpoint,
        now: Instant,
    ) {
        if let Some(call) = self.calls.get_mut(slot) {
            call.answer_rpc(request, &self.services, now);
            self.drive(slot, endpoint, now);
        }
    }

    /// Follows a change by an API client, which may have put the call on hold.
    pub(crate) fn participant_updated(&mut self, slot: Slot, now: Instant) {
        if let Some(call) = self.calls.get_mut(slot) {
            let attributes = self.services.attributes(call);
            call.hold.take_request(&attributes);
            call.follow_hold(&self.services, &self.config);
        }
        self.save_soon(slot, now);
    }

    /// Enters the call's room again, on the node that it has moved to.
    pub(crate) fn follow_room(&mut self, slot: Slot, checkpoint: Checkpoint) {
        let sink = sink(slot, &self.command_sender);
        if let Some(call) = self.calls.get_mut(slot)
            && let Some(leg) = call.media.leg
        {
            let (audio, now) = (call.relayed_audio(), tandem_telemetry::now());
            let participant = self.cluster.reenter(checkpoint, (leg, audio), sink, now);
            call.participant = participant.map(RoomParticipant::Remote);
        }
    }

    /// The gateway plays this, because its music for a waiting caller would replace a sound from the room's node.
    fn announce_recording(&mut self, slot: Slot, endpoint: &mut Endpoint, now: Instant) {
        if let Some(sound) = self.config.recording_announcement.clone()
            && let Some(call) = self.calls.get_mut(slot)
        {
            call.announcement.began(&sound, now);
            self.with_leg(slot, |media, leg| media.announce(leg, sound));
            self.drive(slot, endpoint, now);
        }
    }
}

fn reason_of(why: RemovalReason) -> ReasonCode {
    match why {
        RemovalReason::DuplicateIdentity => ReasonCode::DuplicateIdentity,
        RemovalReason::ParticipantRemoved => ReasonCode::Removed,
        RemovalReason::BridgeEnded => ReasonCode::OtherPartyHangup,
        RemovalReason::RoomDeleted => ReasonCode::RoomDeleted,
    }
}
