//! The size of *metadata* in the wide sense: all texts that applications attach to rooms, participants and dispatches.

use tandem_model::{AgentDispatch, Attributes, RoomConfig};

/// The memory of an attribute beside its name and value. Without it, thousands of short ones would be almost free.
const ATTRIBUTE_OVERHEAD_BYTES: usize = 64;

/// A change would exceed the project's limit on metadata at this node.
#[derive(Clone, Copy, PartialEq, Eq, Debug, thiserror::Error)]
#[error(
    "the metadata and attributes in the project's rooms would exceed metadata_megabytes, which is {megabytes}: shorten them, delete unused rooms, or ask the operator"
)]
pub struct MetadataLimit {
    /// The project's `metadata_megabytes`.
    pub megabytes: u32,
}

/// The bytes that the texts and attributes of a participant or an agent count for.
#[must_use]
pub fn description_bytes(texts: &[&str], attributes: &Attributes) -> usize {
    attributes
        .iter()
        .map(|(name, value)| attribute_bytes(name, value))
        .chain(texts.iter().map(|text| text.len()))
        .sum()
}

/// The bytes that a new room with these settings counts for.
#[must_use]
pub fn config_bytes(config: &RoomConfig) -> usize {
    let egress = config.egress.as_ref().map_or(0, |sealed| sealed.0.len());
    egress + room_bytes(&config.metadata, &config.agents)
}

/// The job of each agent has a copy of the room's metadata, so that counts once for each agent.
pub(crate) fn room_bytes<'a>(
    metadata: &str,
    agents: impl IntoIterator<Item = &'a AgentDispatch>,
) -> usize {
    let job_bytes = |agent: &AgentDispatch| {
        let texts: [&str; 4] = [
            metadata,
            &agent.agent_name,
            &agent.deployment,
            &agent.metadata,
        ];
        description_bytes(&texts, &agent.attributes)
    };
    metadata.len().max(agents.into_iter().map(job_bytes).sum())
}

pub(crate) fn attribute_bytes(name: &str, value: &str) -> usize {
    ATTRIBUTE_OVERHEAD_BYTES + name.len() + value.len()
}
