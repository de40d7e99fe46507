use std::sync::Arc;

use tandem_model::{AgentDispatch, DispatchId, Timestamp};

use crate::{ParticipantInfo, Room, RoomInfo};

/// The most dispatches of a room.
const MAX_DISPATCHES: usize = 64;

/// A room's request for an agent.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Dispatch {
    pub id: DispatchId,
    /// Without a name, it is for workers that serve all rooms.
    pub agent: AgentDispatch,
    pub created_at: Timestamp,
}

impl Dispatch {
    /// The restart policy of an agent that gets one job only: LiveKit's `JRP_NEVER`.
    pub const RESTART_NEVER: i32 = 1;
}

/// The facts of a room from which the jobs of its agents follow.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct RoomSnapshot {
    pub info: RoomInfo,
    pub participants: Vec<ParticipantInfo>,
    pub dispatches: Vec<Arc<Dispatch>>,
}

/// The room cannot request another agent.
#[derive(Clone, PartialEq, Eq, Debug, thiserror::Error)]
#[error("the room has its maximum of {MAX_DISPATCHES} dispatches: delete one")]
pub struct TooManyDispatches;

impl Room {
    /// Requests an agent.
    ///
    /// # Errors
    /// [`TooManyDispatches`].
    pub fn add_dispatch(&mut self, dispatch: Dispatch) -> Result<(), TooManyDispatches> {
        if self.dispatches.len() >= MAX_DISPATCHES {
            return Err(TooManyDispatches);
        }
        self.dispatches.push(Arc::new(dispatch));
        Ok(())
    }

    /// Withdraws a request for an agent. Does nothing if the room does not have it.
    pub fn remove_dispatch(&mut self, id: &str) {
        self.dispatches
            .retain(|dispatch| dispatch.id.as_str() != id);
    }

    /// Withdraws all requests for agents, except for `agent_name`. If that agent is new, it is requested with `id`, and
    /// with the metadata and attributes of the room's first agent.
    pub fn replace_agents(
        &mut self,
        agent_name: Option<&str>,
        id: DispatchId,
        created_at: Timestamp,
    ) {
        let first = self.dispatches.first().map(|first| first.agent.clone());
        self.dispatches
            .retain(|dispatch| Some(&*dispatch.agent.agent_name) == agent_name);
        if let Some(name) = agent_name.filter(|_| self.dispatches.is_empty()) {
            let agent = AgentDispatch {
                agent_name: name.into(),
                deployment: "".into(),
                ..first.unwrap_or_default()
            };
            self.dispatches.push(Arc::new(Dispatch {
                id,
                agent,
                created_at,
            }));
        }
    }

    /// Whether a dispatch names its agent.
    #[must_use]
    pub fn names_agent(&self) -> bool {
        self.dispatches
            .iter()
            .any(|dispatch| !dispatch.agent.agent_name.is_empty())
    }

    /// The room with its participants and dispatches.
    #[must_use]
    pub fn snapshot(&self) -> RoomSnapshot {
        RoomSnapshot {
            info: self.info(),
            participants: self.participants(),
            dispatches: self.dispatches.clone(),
        }
    }
}
