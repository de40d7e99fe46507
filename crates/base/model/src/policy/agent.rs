use super::{InvalidAttribute, read_policy};
use crate::{Attributes, attribute};

/// The audio that a call asks of the agent in its room. A rule or a request sets it by the attributes `tandem.agent.*`.
#[derive(Clone, Copy, PartialEq, Eq, Default, Debug)]
pub struct AgentPolicy {
    /// Whether the agent sends all frequencies. By default, it leaves out those that the caller's codec cannot carry.
    pub is_full_band: bool,
}

impl AgentPolicy {
    /// Reads the attributes of a rule or a request. `None` if they set no policy. Empty values count as absent.
    ///
    /// # Errors
    /// [`InvalidAttribute`] for the first wrong attribute.
    pub fn of(attributes: &Attributes) -> Result<Option<Self>, InvalidAttribute> {
        read_policy(attribute::AGENT_PREFIX, attributes, Self::set)
    }

    fn set(&mut self, name: &str, value: &str, _: &Attributes) -> Result<(), String> {
        self.is_full_band = match (name, value) {
            (attribute::AGENT_BANDWIDTH, "caller") => false,
            (attribute::AGENT_BANDWIDTH, "full") => true,
            (attribute::AGENT_BANDWIDTH, _) => return Err("write caller or full".into()),
            _ => return Err(attribute::unknown_name(name)),
        };
        Ok(())
    }
}
