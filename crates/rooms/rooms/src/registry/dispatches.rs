//! The requests of rooms for agents.
//!
//! Such a request is a *dispatch*. The dispatcher of `tandem-agents` is given the snapshots of changed rooms, and finds
//! a worker for each dispatch.

use tandem_model::{
    AgentDispatch, Attributes, DispatchId, ReasonCode, RoomConfig, RoomName, Timestamp, attribute,
};
use tandem_room::{Dispatch, Room, RoomSnapshot, TooManyDispatches};

use super::{ChangeError, NoSuchRoom, Rooms, locked};
use crate::{ChangedRooms, ParticipantHandle, RoomEvent};

/// The changes for a caller that stays in its room, while its call continues at another dispatch rule.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Redispatch {
    /// An empty value removes the attribute.
    pub attributes: Vec<(String, String)>,
    /// Empty keeps the metadata of the participant.
    pub metadata: Box<str>,
    /// Replace the agents of the room. Without any, it gets the automatic dispatch, like a new room.
    pub agents: Vec<AgentDispatch>,
    /// The time of the request.
    pub at: Timestamp,
}

impl Redispatch {
    pub(crate) fn attribute_pairs(&self) -> Vec<(&str, &str)> {
        self.attributes
            .iter()
            .map(|(name, value)| (&**name, &**value))
            .collect()
    }
}

impl Rooms {
    /// Requests an agent for a room.
    ///
    /// # Errors
    /// [`ChangeError`].
    pub fn add_dispatch(&self, name: &RoomName, dispatch: Dispatch) -> Result<(), ChangeError> {
        self.change(name, |room| {
            let growth = room.state().growth_by_dispatch(&dispatch.agent);
            self.shared.budget.check(name.project(), growth)?;
            Ok(room.update(|room| add(room, dispatch))?)
        })
        .ok_or(NoSuchRoom)?
    }

    /// Withdraws a request for an agent.
    pub fn remove_dispatch(&self, name: &RoomName, id: &str) {
        self.change(name, |room| {
            tracing::debug!(room = %room.state().sid(), "a dispatch is withdrawn");
            room.update(|room| room.remove_dispatch(id))
        });
    }

    /// Notes that the agent of a dispatch has placed a call, and must not be requested again if the room moves.
    pub fn mark_dialled(&self, name: &RoomName, id: &DispatchId) {
        self.change(name, |room| {
            tracing::debug!(room = %room.state().sid(), dispatch = %id, "the agent of a dispatch has dialled");
            for phone in room.update(Room::mark_dialled) {
                room.report_update(&phone);
            }
        });
    }

    /// Withdraws the agents of a room, and requests the one with `agent_name` in their place.
    pub fn replace_agents(&self, name: &RoomName, agent_name: Option<&str>, at: Timestamp) {
        let id = DispatchId::from_random(rand::random());
        self.change(name, |room| {
            tracing::debug!(room = %room.state().sid(), dispatch = %id, "the agents of a room are replaced");
room.update(|room| room.replace_agents(agent_name, id, at))
        });
    }

    /// Gives a caller other attributes and agents. [`RoomEvent::Heard`] follows as after a join. Does nothing if the caller
    /// has left.
    pub fn redispatch(&self, caller: &ParticipantHandle, change: &Redispatch) {
        let config = RoomConfig {
            agents: change.agents.clone(),
            ..RoomConfig::default()
        };
        let id = DispatchId::from_random(rand::random());
        self.change_of(caller, |room| {
            tracing::debug!(room = %room.state().sid(), participant = %caller.participant, "a caller gets the settings of another rule");
            room.update(|room| {
                room.set_attributes(&caller.participant, &change.attribute_pairs())?;
                room.replace_agents(None, id, change.at);
                add_configured(room, &config, &Attributes::new(), change.at);
                room.restart_wait(&caller.participant);
                room.set_description(&caller.participant, "", &change.metadata)
            })
        });
    }

    /// Adds a notice to the records of all calls in a room, at whichever gateway they are.
    pub fn report_fault(&self, name: &RoomName, reason: ReasonCode) {
        self.change(name, |room| room.broadcast(RoomEvent::Fault(reason)));
    }

    /// A room of this node with its participants and dispatches.
    #[must_use]
    pub fn snapshot(&self, name: &RoomName) -> Option<RoomSnapshot> {
        self.change(name, |room| room.state().snapshot())
    }

    /// The rooms whose agents may need to change.
    #[must_use]
    pub fn changed(&self) -> &ChangedRooms {
        &self.shared.changed
    }

    /// Counts all rooms as changed, as after a new worker has registered.
    pub fn mark_all_changed(&self) {
        for shard in &self.shared.shards {
            for (name, room) in &locked(shard).rooms_by_name {
                self.changed().add(name, room.state().names_agent());
            }
        }
    }
}

/// Requests an agent for a room, and logs the outcome.
pub(super) fn add(room: &mut Room, dispatch: Dispatch) -> Result<(), TooManyDispatches> {
    let id = dispatch.id.clone();
    let added = room.add_dispatch(dispatch);
    match &added {
        Ok(()) => tracing::debug!(room = %room.sid(), dispatch = %id, "a dispatch is added"),
        Err(_) => {
            tracing::debug!(room = %room.sid(), dispatch = %id, "a dispatch is refused: the room has too many")
        }
    }
    added
}

/// Adds the dispatches of a new room. A room that names no agent gets an automatic dispatch, which is served by workers
/// without a name, as in LiveKit.
pub(super) fn add_configured(
    room: &mut Room,
    config: &RoomConfig,
    first_participant: &Attributes,
    created_at: Timestamp,
) {
    // A call with this attribute opens its room again after a restart, and an agent has dialled in that room before.
    // The room gets no automatic dispatch, because that agent may be one without a name, and would dial again.
    let has_dialled = first_participant.contains_key(attribute::AGENT_DIALLED);
    let is_automatic =
        config.agents.is_empty() && !has_dialled && room.name().as_str() != Room::ECHO;
    let agents = config
        .agents
        .iter()
        .cloned()
        .chain(is_automatic.then(AgentDispatch::default));
    for agent in agents {
        let id = DispatchId::from_random(rand::random());
        if let Err(error) = add(
            room,
            Dispatch {
                id,
                agent,
                created_at,
            },
        ) {
            return tracing::warn!(%error, "some agents of a new room were not requested");
        }
    }
}
