use std::sync::Arc;

use tandem_model::{
    AGENT_DIALLED_ATTRIBUTE, AgentDispatch, CallStatus, DispatchId, ParticipantSid, Timestamp,
};

use crate::{Departure, ParticipantInfo, ParticipantKind, Profile, Room, RoomInfo};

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
    /// The agents that have left by themselves and have not returned, oldest first; 64 at most.
    pub departed_agents: Vec<AgentDeparture>,
    /// The outbound calls that have begun in the room, including those that have ended.
    pub dialled_calls: u64,
}

/// Why an agent is no longer in its room.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct AgentDeparture {
    pub identity: Box<str>,
    pub reason: Departure,
}

/// Past events that decide whether an agent is started again. A snapshot may come too late to see them itself.
#[derive(Default)]
pub(crate) struct AgentHistory {
    departures: Vec<AgentDeparture>,
    dialled_calls: u64,
    dialling_dispatches: Vec<DispatchId>,
}

impl AgentHistory {
    pub(crate) fn note_join(&mut self, profile: &mut Profile) {
        self.departures
            .retain(|gone| gone.identity != profile.identity);
        if profile.kind != ParticipantKind::Sip {
            return;
        }
        // A call that is moved into the room, or continued after a failover, has been answered.
        if CallStatus::of(&profile.attributes) == Some(CallStatus::Dialing) {
            self.dialled_calls += 1;
        }
        if !self.dialling_dispatches.is_empty() {
            profile
                .attributes
                .insert(AGENT_DIALLED_ATTRIBUTE.into(), "true".into());
        }
    }

    pub(crate) fn note_departure(&mut self, profile: &Profile, reason: Departure) {
        if profile.kind != ParticipantKind::Agent {
            return;
        }
        if self.departures.len() == MAX_DISPATCHES {
            self.departures.remove(0);
        }
        let identity = profile.identity.clone();
        self.departures.push(AgentDeparture { identity, reason });
    }

    pub(crate) fn has_dialled(&self, dispatch: &DispatchId) -> bool {
        self.dialling_dispatches.contains(dispatch)
    }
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

    /// Notes that the agent of a dispatch has placed a call. [`Self::config`] then leaves it out, because on the room's
    /// next node it would dial again. Returns the phones, which now have [`AGENT_DIALLED_ATTRIBUTE`].
    pub fn mark_dialled(&mut self, id: &DispatchId) -> Vec<ParticipantSid> {
        let marked = &mut self.agent_history.dialling_dispatches;
        marked.retain(|other| other != id && self.dispatches.iter().any(|one| one.id == *other));
        marked.push(id.clone());

        let profiles = self.participants.iter().map(|one| &one.profile);
        let phones: Vec<_> = profiles
            .filter(|profile| profile.kind == ParticipantKind::Sip)
            .map(|profile| profile.sid.clone())
            .collect();
        for phone in &phones {
            self.set_attributes(phone, &[(AGENT_DIALLED_ATTRIBUTE, "true")])
                .expect("the phone is in the room");
        }
        phones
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
            departed_agents: self.agent_history.departures.clone(),
            dialled_calls: self.agent_history.dialled_calls,
        }
    }
}
