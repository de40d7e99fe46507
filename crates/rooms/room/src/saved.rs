//! The state that survives the loss of a room's node. A caller's gateway keeps it, and brings it along when the caller
//! joins again. The old node also sends it to the new one in a planned move.

use std::sync::Arc;

use tandem_model::{Residency, RoomConfig, RoomSid, Timestamp};

use crate::{Dispatch, HaltedRecordings, JobRecord, Permissions, RecordingRequest};

/// The mute and the permissions of a caller or a stream. By default, nothing is forbidden.
#[derive(Clone, PartialEq, Eq, Default, Debug)]
pub struct Restrictions {
    /// Unlike the flag of a shown track, this is not set by a hold.
    pub is_muted: bool,
    pub permissions: Permissions,
}

/// The state of a caller that API clients can change, beside its attributes.
#[derive(Clone, PartialEq, Eq, Default, Debug)]
pub struct SavedParticipant {
    pub name: Box<str>,
    pub metadata: Box<str>,
    pub restrictions: Restrictions,
    /// [`ParticipantInfo::version`](crate::ParticipantInfo::version); 0 before the room has admitted the caller.
    pub version: u32,
}

/// A room without its participants, as another node or process continues it.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct SavedRoom {
    pub sid: RoomSid,
    pub created_at: Timestamp,
    /// Without agents: those are in `dispatches`.
    pub config: RoomConfig,
    /// The regions in which the room may continue.
    pub residency: Residency,
    pub dispatches: Vec<Arc<Dispatch>>,
    pub jobs: Vec<JobRecord>,
    /// The recordings that API clients have started. Automatic ones follow from `config` and from the callers.
    pub recordings: Vec<RecordingRequest>,
    pub halted_recordings: HaltedRecordings,
}

impl SavedRoom {
    /// The bytes of the texts that applications have chosen. No encoding of the room is shorter.
    #[must_use]
    pub fn text_len(&self) -> usize {
        let of_agents = self.dispatches.iter().flat_map(|dispatch| {
            let agent = &dispatch.agent;
            agent
                .attributes
                .iter()
                .map(|(name, value)| name.len() + value.len())
                .chain([agent.agent_name.len(), agent.metadata.len()])
        });
        let of_recordings = self.recordings.iter().map(|one| one.message.len());
        self.config.metadata.len() + of_agents.chain(of_recordings).sum::<usize>()
    }

    /// The part that the agent of a job may know: that job and its dispatch. `None` if the room has no such job.
    #[must_use]
    pub fn for_agent(&self, job: &str) -> Option<Self> {
        let job = self.jobs.iter().find(|one| one.id.as_str() == job)?;
        let dispatch = self
            .dispatches
            .iter()
            .find(|dispatch| dispatch.id == job.dispatch)?;
        Some(Self {
            sid: self.sid.clone(),
            created_at: self.created_at,
            config: RoomConfig::default(),
            residency: self.residency.clone(),
            dispatches: vec![Arc::clone(dispatch)],
            jobs: vec![job.clone()],
            recordings: Vec::new(),
            halted_recordings: HaltedRecordings::default(),
        })
    }
}
