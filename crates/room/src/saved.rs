use std::sync::Arc;

use tandem_model::{Residency, RoomConfig, RoomSid, Timestamp};

use crate::{Dispatch, JobRecord};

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
}

impl SavedRoom {
    /// The part that the agent of a job may know: that job and its dispatch. `None` if the room has no such job.
    #[must_use]
    pub fn for_agent(&self, job: &str) -> Option<Self> {
        let job = self.jobs.iter().find(|one| one.id.as_str() == job)?;
        let dispatch = self.dispatches.iter().find(|one| one.id == job.dispatch)?;
        Some(Self {
            sid: self.sid.clone(),
            created_at: self.created_at,
            config: RoomConfig::default(),
            residency: self.residency.clone(),
            dispatches: vec![Arc::clone(dispatch)],
            jobs: vec![job.clone()],
        })
    }
}
