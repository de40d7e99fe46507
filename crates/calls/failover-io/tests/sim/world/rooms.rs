//! The rooms of conversations with two calls. The rooms are real; the way in which calls find them is a model.

use std::collections::BTreeMap;
use std::time::Duration;

use tandem_failover::Process;
use tandem_model::{
    CallId, ParticipantSid, ReasonCode, RoomConfig, RoomName, RoomSid, Timestamp, attribute,
};
use tandem_room::{
    ClientFeatures, Departure, Notification, Output, ParticipantKind, Permissions, Profile,
    Reception, RemovalReason, Room, Timeouts,
};

use super::World;

/// The instance of a conversation's room at one process.
pub(super) struct Instance {
    bridge: CallId,
    host: Process,
    room: Room,
    /// The participants, each with its call and that call's gateway.
    legs: BTreeMap<ParticipantSid, (CallId, Process)>,
}

impl World {
    /// Moves each call into the oldest instance of its room that its gateway reaches, and ends those that a room removes.
    pub(super) fn follow_rooms(&mut self) {
        let mut rooms = std::mem::take(&mut self.rooms);
        rooms.retain(|instance| self.runs(instance.host));
        let mut hosts = BTreeMap::new();
        for id in self.calls.ids() {
            if let Some(index) = self.seat(&id, &mut rooms) {
                hosts.insert(id, index);
            }
        }
        for (index, instance) in rooms.iter_mut().enumerate() {
            if self.is_awake(instance.host.node) {
                self.advance_room(instance, |id| hosts.get(id) == Some(&index));
            }
        }
        rooms.retain(|instance| !instance.legs.is_empty());
        self.rooms = rooms;
    }

    /// Returns the instance that a call is in; `None` unless it has another party, and a gateway that is awake.
    fn seat(&mut self, id: &CallId, rooms: &mut Vec<Instance>) -> Option<usize> {
        let call = self.calls.get(id);
        let gateway = call.follows;
        let bridge = call.bridge.clone()?;
        if !self.carries(gateway, id) {
            return None;
        }
        let found = rooms
            .iter()
            .position(|room| room.bridge == bridge && self.reaches(gateway, room.host));
        let index = found.unwrap_or(rooms.len());
        if found.is_none() {
            rooms.push(self.open_room(bridge.clone(), gateway));
        }
        let instance = &mut rooms[index];
        let leg = (id.clone(), gateway);
        if !instance.legs.values().any(|other| *other == leg) {
            let sid = ParticipantSid::from_random(self.next_serial().into());
            let joined = instance.room.join(profile(&sid, id, &bridge), Vec::new());
            joined.expect("a room without a limit");
            instance.legs.insert(sid, leg);
        }
        Some(index)
    }

    fn open_room(&mut self, bridge: CallId, host: Process) -> Instance {
        let timeouts = Timeouts {
            empty: Duration::MAX,
            departure: Duration::MAX,
        };
        let room = Room::new(
            RoomSid::from_random(self.next_serial().into()),
            RoomName::try_new(bridge.as_str()).expect("a name"),
            &RoomConfig::default(),
            timeouts,
            Timestamp::default(),
            self.now,
        );
        Instance {
            bridge,
            host,
            room,
            legs: BTreeMap::new(),
        }
    }

    fn advance_room(&mut self, instance: &mut Instance, is_here: impl Fn(&CallId) -> bool) {
        for (sid, (id, gateway)) in instance.legs.extract_if(.., |_, (id, _)| !is_here(id)) {
            let has_ended = self.runs(gateway) && self.node(gateway.node).gateway.has_ended(&id);
            if has_ended && self.reaches(gateway, instance.host) {
                // The room may have removed the call itself.
                let _ = instance
                    .room
                    .set_attributes(&sid, &[(attribute::BRIDGE_ID, "")]);
            }
            instance.room.leave(&sid, Departure::Rejoining, self.now);
        }
        instance.room.handle_timeout(self.now);
        while let Some(output) = instance.room.poll_output() {
            if let Output::Notify(sid, Notification::Removed { reason, .. }) = output
                && let Some((id, gateway)) = instance.legs.remove(&sid)
                && reason == RemovalReason::BridgeEnded
            {
                self.trace(format_args!("the room at {} ends {id}", instance.host.node));
                let gateway = &mut self.node(gateway.node).gateway;
                gateway.request_end(&id, ReasonCode::OtherPartyHangup);
            }
        }
    }

    fn reaches(&self, one: Process, other: Process) -> bool {
        let is_up = |process: Process| self.runs(process) && self.is_awake(process.node);
        is_up(one) && is_up(other) && self.network.connects(one.node, other.node)
    }
}

/// A call names its other party as in its copy.
fn profile(sid: &ParticipantSid, call: &CallId, bridge: &CallId) -> Profile {
    let attributes = [
        ("sip.callID", call.as_str()),
        (attribute::BRIDGE_ID, bridge.as_str()),
        (attribute::BRIDGED_CALL_ID, "other"),
    ];
    Profile {
        sid: sid.clone(),
        identity: call.as_str().into(),
        name: Box::default(),
        metadata: Box::default(),
        attributes: attributes
            .map(|(name, value)| (name.into(), value.into()))
            .into(),
        kind: ParticipantKind::Sip,
        joined_at: Timestamp::default(),
        permissions: Permissions::default(),
        client: ClientFeatures::default(),
        reception: Reception::Mix,
    }
}
