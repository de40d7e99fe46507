//! Calls that end together: see [`BRIDGE_ATTRIBUTE`].

use tandem_model::{BRIDGE_ATTRIBUTE, REFERRER_ATTRIBUTE};

use crate::participant::Participant;
use crate::{ParticipantKind, RemovalReason, Room};

impl Participant {
    /// Only calls form bridges. Clients may set their own attributes, and must not end calls that way.
    pub(crate) fn bridge(&self) -> Option<&str> {
        let profile = Some(&self.profile).filter(|profile| profile.kind == ParticipantKind::Sip)?;
        profile.attributes.get(BRIDGE_ATTRIBUTE).map(|id| &**id)
    }

    fn is_referred_by(&self, other: &Self) -> bool {
        let referrer = self.profile.attributes.get(REFERRER_ATTRIBUTE);
        referrer.is_some() && referrer == other.profile.attributes.get("sip.callID")
    }
}

impl Room {
    /// Removes the last party of a bridge that another call has left: one call, or a referrer and its transfer target.
    pub(crate) fn end_bridge_if_alone(&mut self, bridge: Option<&str>) {
        let Some(bridge) = bridge else { return };
        let members = || {
            self.participants
                .iter()
                .filter(move |one| one.bridge() == Some(bridge))
        };
        let parties = members()
            .filter(|one| !members().any(|other| one.is_referred_by(other)))
            .take(2)
            .count();
        if parties > 1 {
            return;
        }
        while let Some(index) = self
            .participants
            .iter()
            .position(|one| one.bridge() == Some(bridge))
        {
            self.remove_at(index, RemovalReason::BridgeEnded);
        }
    }
}
