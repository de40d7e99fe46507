//! The participant of a call in its room.

pub(super) mod announcement;
pub(super) mod conference;
mod entering;
pub(super) mod entry;
pub(crate) mod events;
pub(super) mod move_room;
pub(super) mod redispatch;
pub(super) mod rpc;
mod suffix;

use std::sync::Arc;

use tandem_call_log::CallRecord;
use tandem_dispatch::Entry;
use tandem_model::{Attributes, CallId, ParticipantSid, ReasonCode, attribute};
use tandem_rooms::{
    Data, Departure, Key, ParticipantHandle, Redispatch, RelayedAudio, RemoteParticipant,
    Restrictions, SavedParticipant, SavedRoom,
};
use tandem_rtp_proto::Codec;
use tandem_sip_proto::reason_phrase;
use tokio::sync::oneshot;

use super::Side;
use super::media::CallMedia;
use super::node::LocalNode;
use super::options::CallProfile;
use super::script::CallScript;
use crate::call_info::CallInfo;
use crate::services::Services;

/// The participant of a call. Outside a room, changes and messages are ignored.
#[derive(Default)]
pub(crate) enum RoomParticipant {
    /// The call has not entered a room yet, or has left it.
    #[default]
    Absent,
    /// In a room of this node.
    Local(ParticipantHandle),
    /// In a room that may be on another node; it may still be joining. Dropping it leaves the room.
    Remote(RemoteParticipant),
    /// Removed from its room. These were its last attributes.
    Removed(Attributes),
}

impl RoomParticipant {
    /// Whether the call has asked to enter a room, and has not left by itself.
    pub(super) fn exists(&self) -> bool {
        !matches!(self, Self::Absent)
    }

    /// `None` until the room's node has admitted it.
    pub(super) fn id(&self) -> Option<&ParticipantSid> {
        match self {
            Self::Local(handle) => Some(&handle.participant),
            Self::Remote(handle) => handle.participant(),
            Self::Absent | Self::Removed(_) => None,
        }
    }

    /// Becomes [`Self::Local`] if the search for its room has ended on this node.
    fn become_local(&mut self) {
        if let Self::Remote(remote) = self
            && let Some(handle) = remote.take_local()
        {
            *self = Self::Local(handle);
        }
    }

    pub(super) fn attributes(&self, services: &Services) -> Attributes {
        match self {
            Self::Local(handle) => services.rooms.attributes(handle).unwrap_or_default(),
            Self::Remote(handle) => handle.attributes(),
            Self::Removed(attributes) => attributes.clone(),
            Self::Absent => Attributes::new(),
        }
    }

    /// `None` outside a room, and in the room of an external server.
    pub(super) fn saved(&self, services: &Services) -> Option<SavedParticipant> {
        match self {
            Self::Local(handle) => services.rooms.saved_participant(handle),
            Self::Remote(handle) => handle.saved(),
            Self::Absent | Self::Removed(_) => None,
        }
    }

    /// The room and the participant as they are now, with its mute and permissions. `None` if it was removed.
    pub(super) fn save(
        &self,
        call: CallProfile<'_>,
        record: &CallRecord,
        node: LocalNode<'_>,
    ) -> Option<(Entry, Restrictions)> {
        let saved = match (self.saved(node.services), self) {
            (Some(saved), _) => saved,
            // An external server reports only the attributes.
            (None, RoomParticipant::Remote(_)) => {
                let first = entry::first_entry(call, node)?;
                SavedParticipant {
                    name: first.name,
                    metadata: first.metadata,
                    ..SavedParticipant::default()
                }
            }
            (None, _) => return None,
        };
        // Every call has attributes, so a participant without any has just been removed.
        let attributes = Some(self.attributes(node.services)).filter(|all| !all.is_empty())?;
        let entry = Entry {
            room: record.room.clone()?,
            identity: record.identity.clone()?,
            name: saved.name,
            metadata: saved.metadata,
            attributes,
        };
        Some((entry, saved.restrictions))
    }

    /// `None` outside a room, and in the room of an external server.
    pub(super) fn save_room(
        &self,
        record: &CallRecord,
        services: &Services,
    ) -> Option<Arc<SavedRoom>> {
        let here = services.rooms.saved(record.room.as_ref()?);
        match self {
            Self::Absent => None,
            // The search for its room may have led a remote participant to this node.
            Self::Remote(handle) => here.or_else(|| handle.saved_room()),
            Self::Local(_) | Self::Removed(_) => here,
        }
    }

    /// Like [`Self::attributes`], but without a copy if the room is on this node.
    pub(super) fn read_attributes<T: Default>(
        &self,
        services: &Services,
        read: fn(&Attributes) -> T,
    ) -> T {
        match self {
            Self::Local(handle) => services
                .rooms
                .read_attributes(handle, read)
                .unwrap_or_default(),
            Self::Remote(handle) => read(&handle.attributes()),
            Self::Removed(attributes) => read(attributes),
            Self::Absent => T::default(),
        }
    }

    pub(super) fn is_recording_paused(&self, services: &Services) -> bool {
        self.read_attributes(services, |all| {
            all.contains_key(attribute::RECORDING_PAUSED)
        })
    }

    /// Keeps the pause of the call in step with that of its script's recordings, and tells them its room.
    pub(super) fn share_pause(&mut self, script: &mut CallScript, services: &Services) {
        if !script.shares_pause() || self.id().is_none() {
            return;
        }
        if let Self::Local(handle) = self {
            script.follow_room(&handle.room);
        }
        if let Some(is_paused) = script.poll_pause()
            && is_paused != self.is_recording_paused(services)
        {
            let value = if is_paused { "true" } else { "" };
            self.set_attributes(&[(attribute::RECORDING_PAUSED, value)], services);
        }
        // The room may have kept the pause for a recording of its own.
        script.follow_pause(self.is_recording_paused(services));
    }

    /// For a call that leaves for another room: notes in its record if an API client records it in this one.
    fn note_recordings_left(&self, call: &CallId, services: &Services) {
        let record = services.plane.calls().get(call);
        let room = record.and_then(|record| self.save_room(&record, services));
        let mut requests = room.iter().flat_map(|room| &room.recordings);
        if requests.any(|request| request.concerns(call.as_str())) {
            services.notice(call, ReasonCode::RecordingLeftBehind);
        }
    }

    /// Changes attributes. An empty value removes one.
    pub(super) fn set_attributes(&mut self, attributes: &[(&str, &str)], services: &Services) {
        match self {
            Self::Local(handle) => services.rooms.set_attributes(handle, attributes),
            Self::Remote(handle) => handle.set_attributes(attributes),
            Self::Absent | Self::Removed(_) => {}
        }
    }

    /// For a call that is about to leave on purpose: lets the call that it is bridged with stay in the room. Calls in a
    /// bridge otherwise end together.
    pub(super) fn part(&mut self, info: &CallInfo, services: &Services) {
        if info.bridge.is_some() {
            self.set_attributes(&[(attribute::BRIDGED_CALL_ID, "")], services);
        }
    }

    /// Sends a DTMF key of the peer to the other participants.
    pub(super) fn send_key(&self, key: Key, services: &Services) {
        match self {
            Self::Local(handle) => {
                services.rooms.send(handle, key.into());
            }
            Self::Remote(handle) => handle.send_key(key),
            Self::Absent | Self::Removed(_) => {}
        }
    }

    pub(super) fn send_packet(&self, data: Data, services: &Services) {
        match self {
            Self::Local(handle) => {
                services.rooms.send(handle, data);
            }
            Self::Remote(handle) => handle.send_packet(data),
            Self::Absent | Self::Removed(_) => {}
        }
    }

    /// Sends data to everybody. The result is an error unless it is delivered.
    pub(super) fn send_to_clients(&self, data: Data, services: &Services) -> oneshot::Receiver<()> {
        let (receipt, delivery) = oneshot::channel();
        match self {
            Self::Local(handle) => {
                if services.rooms.send_to_clients(handle, data) {
                    // The receiver is still here.
                    let _ = receipt.send(());
                }
            }
            Self::Remote(handle) => handle.send_to_clients(data, receipt),
            Self::Absent | Self::Removed(_) => {}
        }
        delivery
    }

    /// Withdraws the agents of the room, and may request another one. Returns `false` if it is in no room.
    pub(super) fn replace_agents(
        &self,
        call: &CallId,
        agent_name: Option<&str>,
        services: &Services,
    ) -> bool {
        tracing::debug!(%call, has_successor = agent_name.is_some(), "a call withdraws the agents of its room");
        let now = tandem_telemetry::now();
        match self {
            Self::Local(handle) => services.rooms.replace_agents(&handle.room, agent_name, now),
            Self::Remote(handle) => handle.replace_agents(agent_name, now),
            Self::Absent | Self::Removed(_) => return false,
        }
        true
    }

    /// Gives the participant the attributes and the agents of another rule.
    fn redispatch(&mut self, change: Redispatch, services: &Services) {
        match self {
            Self::Local(handle) => services.rooms.redispatch(handle, &change),
            Self::Remote(handle) => handle.redispatch(change),
            Self::Absent | Self::Removed(_) => {}
        }
    }

    /// Takes the place of the call's participant in its former room, and takes over its media leg.
    fn succeed(&self, former: Self, services: &Services) {
        match (former, self) {
            (Self::Local(former), Self::Local(new)) => services.rooms.hand_over_leg(&former, new),
            (Self::Local(former), _) => services.rooms.leave_with_leg(&former),
            (Self::Remote(former), _) => former.leave_with_leg(),
            (Self::Absent | Self::Removed(_), _) => {}
        }
    }

    /// Shows the outcome of the call in its attributes, and leaves the room. `final_status` is 0 if there was none.
    pub(super) fn depart(
        &mut self,
        side: &Side,
        final_status: u16,
        reason: ReasonCode,
        services: &Services,
    ) {
        // Empty values set no attribute.
        let status = Some(final_status).filter(|status| *status != 0);
        let code = status.map(|status| status.to_string()).unwrap_or_default();
        let outcome = [
            (attribute::STATUS_CODE, &*code),
            (attribute::STATUS_PHRASE, status.map_or("", reason_phrase)),
            (attribute::END_REASON, reason.code()),
        ];
        // After a take-over, the participant belongs to the call at the other node.
        if reason != ReasonCode::TakenOver {
            self.set_attributes(&outcome, services);
        }
        let is_reached = matches!(side, Side::Inbound(_)) || (200..300).contains(&final_status);
        self.leave(departure(reason, is_reached), services);
    }

    /// Leaves the room like a call that goes on at another gateway, and keeps the attributes for the record.
    pub(super) fn step_out(&mut self, services: &Services) {
        let attributes = self.attributes(services);
        self.leave(Departure::Rejoining, services);
        *self = Self::Removed(attributes);
    }

    fn leave(&mut self, departure: Departure, services: &Services) {
        match std::mem::take(self) {
            Self::Local(handle) => services.rooms.depart(&handle, departure),
            Self::Remote(handle) => handle.depart(departure),
            Self::Absent | Self::Removed(_) => {}
        }
    }
}

/// Audio settings for a room on another node. Before the answer the codec is a guess, which later packets correct.
fn relayed_audio(call: CallProfile<'_>, media: &CallMedia) -> RelayedAudio {
    RelayedAudio {
        codec: media.stream().map_or(Codec::Pcmu, |stream| stream.codec),
        suppresses_noise: call.suppresses_noise(),
    }
}

/// The reason for leaving that the room shows. `is_reached` unless the call is outbound and was never answered.
/// Diallers count [`Departure::Left`] as a conversation.
#[expect(
    clippy::wildcard_enum_match_arm,
    reason = "LiveKit has no value for the other reasons"
)]
fn departure(reason: ReasonCode, is_reached: bool) -> Departure {
    match reason {
        ReasonCode::Busy
        | ReasonCode::Declined
        | ReasonCode::TrunkAuthFailed
        | ReasonCode::TrunkRefused
        | ReasonCode::NoCommonCodec
        | ReasonCode::NoCommonCrypto
        | ReasonCode::BadSdp => Departure::Rejected,
        ReasonCode::TrunkFailed
        | ReasonCode::TrunkUnresolved
        | ReasonCode::TrunkUntrusted
        | ReasonCode::TrunkTlsFailed => Departure::TrunkFailed,
        // LiveKit's agents end their session on this reason, which an agent expects after it has requested the end.
        ReasonCode::EndRequested => Departure::Left,
        // The call goes on, and its agent must not end its session.
        ReasonCode::TakenOver => Departure::Rejoining,
        _ if is_reached => Departure::Left,
        _ => Departure::Unavailable,
    }
}
