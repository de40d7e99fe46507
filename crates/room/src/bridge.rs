//! Calls that end together: see [`BRIDGE_ATTRIBUTE`].

use tandem_model::BRIDGE_ATTRIBUTE;

use crate::participant::Participant;
use crate::{ParticipantKind, RemovalReason, Room};

impl Participant {
    /// Only calls form bridges. Clients may set their own attributes, and must not end calls that way.
    pub(crate) fn bridge(&self) -> Option<&str> {
        let profile = Some(&self.profile).filter(|profile| profile.kind == ParticipantKind::Sip)?;
        profile.attributes.get(BRIDGE_ATTRIBUTE).map(|id| &**id)
    }
}

impl Room {
    /// Removes the last call of a bridge that another call has left.
    pub(crate) fn end_bridge_if_alone(&mut self, bridge: Option<&str>) {
        let Some(bridge) = bridge else { return };
        let indexes = 0..self.participants.len();
        let mut members =
            indexes.filter(|index| self.participants[*index].bridge() == Some(bridge));
        if let (Some(last), None) = (members.next(), members.next()) {
            self.remove_at(last, RemovalReason::BridgeEnded);
        }
    }
}
