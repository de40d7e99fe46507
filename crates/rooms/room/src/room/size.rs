//! The bytes of a room's metadata, now and after a change.

use std::collections::BTreeMap;

use tandem_model::{AgentDispatch, ParticipantSid};

use super::Room;
use crate::Profile;
use crate::metadata::{attribute_bytes, description_bytes, room_bytes};

/// An application's change of a participant. Empty texts change nothing, and an empty value removes its attribute.
#[derive(Clone, Copy)]
pub struct ParticipantChange<'a> {
    pub name: &'a str,
    pub metadata: &'a str,
    pub attributes: &'a BTreeMap<String, String>,
}

impl Room {
    /// The bytes that the room, its dispatches and its participants count for in the limit of their project.
    #[must_use]
    pub fn metadata_bytes(&self) -> usize {
        let egress = self.egress.as_ref().map_or(0, |sealed| sealed.0.len());
        let participants: usize = self
            .participants
            .iter()
            .map(|participant| profile_bytes(participant.profile()))
            .sum();
        egress + participants + self.own_bytes()
    }

    /// The bytes that [`Self::set_metadata`] would add.
    #[must_use]
    pub fn growth_by_metadata(&self, metadata: &str) -> usize {
        room_bytes(metadata, self.requested_agents()).saturating_sub(self.own_bytes())
    }

    /// The bytes that a dispatch of this agent would add.
    #[must_use]
    pub fn growth_by_dispatch(&self, agent: &AgentDispatch) -> usize {
        room_bytes(&self.metadata, self.requested_agents().chain([agent])) - self.own_bytes()
    }

    /// The bytes of a participant before and after a change; `None` if it has left.
    #[must_use]
    pub fn participant_bytes(
        &self,
        participant: &ParticipantSid,
        change: ParticipantChange<'_>,
    ) -> Option<(usize, usize)> {
        let profile = self.participants[self.position(participant)?].profile();
        let text_len = |new: &str, old: &str| if new.is_empty() { old.len() } else { new.len() };
        let kept = profile
            .attributes
            .iter()
            .filter(|(name, _)| !change.attributes.contains_key(&***name))
            .map(|(name, value)| attribute_bytes(name, value));
        let new = change
            .attributes
            .iter()
            .filter(|(_, value)| !value.is_empty())
            .map(|(name, value)| attribute_bytes(name, value));
        let after = profile.identity.len()
            + text_len(change.name, &profile.name)
            + text_len(change.metadata, &profile.metadata)
            + kept.chain(new).sum::<usize>();
        Some((profile_bytes(profile), after))
    }

    fn own_bytes(&self) -> usize {
        room_bytes(&self.metadata, self.requested_agents())
    }

    fn requested_agents(&self) -> impl Iterator<Item = &AgentDispatch> {
        self.dispatches.all().iter().map(|dispatch| &dispatch.agent)
    }
}

fn profile_bytes(profile: &Profile) -> usize {
    description_bytes(
        &[&profile.identity, &profile.name, &profile.metadata],
        &profile.attributes,
    )
}
