//! The changes of metadata that applications request, within the limit of their project.

use tandem_model::{ProjectId, ProjectLimits, RoomName};
use tandem_room::{MetadataLimit, ParticipantChange, RoomInfo, config_bytes, description_bytes};

use super::{ChangeError, NoSuchRoom, Rooms};
use crate::join::{Join, ParticipantHandle};

impl Rooms {
    /// Sets the source of the projects' limits, which is asked while a room is locked. Only the first call has an effect.
    pub fn set_limits(
        &self,
        limits_of: impl Fn(ProjectId) -> Option<ProjectLimits> + Send + Sync + 'static,
    ) {
        self.shared.budget.set_limits(Box::new(limits_of));
    }

    pub(crate) fn metadata_limit(&self, project: ProjectId) -> MetadataLimit {
        self.shared.budget.limit(project)
    }

    /// Replaces the metadata of a room.
    ///
    /// # Errors
    /// [`ChangeError`].
    pub fn set_room_metadata(
        &self,
        name: &RoomName,
        metadata: &str,
    ) -> Result<RoomInfo, ChangeError> {
        self.change(name, |room| {
            let growth = room.state().growth_by_metadata(metadata);
            self.shared.budget.check(name.project(), growth)?;
            room.update(|room| room.set_metadata(metadata));
            Ok(room.state().info())
        })
        .ok_or(NoSuchRoom)?
    }

    /// Changes a participant on behalf of an API client, or of itself. Does nothing if it has left.
    ///
    /// # Errors
    /// [`MetadataLimit`], and then nothing changes.
    pub fn update_participant(
        &self,
        handle: &ParticipantHandle,
        change: ParticipantChange<'_>,
    ) -> Result<(), MetadataLimit> {
        let sizes = self.change_of(handle, |room| {
            room.state().participant_bytes(&handle.participant, change)
        });
        let Some((before, after)) = sizes.flatten() else {
            return Ok(());
        };
        self.shared
            .budget
            .check_participant(handle.room.project(), before, after)?;
        if !change.name.is_empty() || !change.metadata.is_empty() {
            self.set_description(handle, change.name, change.metadata);
        }
        if !change.attributes.is_empty() {
            let pairs = change
                .attributes
                .iter()
                .map(|(name, value)| (&**name, &**value));
            self.set_attributes(handle, &pairs.collect::<Vec<_>>());
        }
        Ok(())
    }

    /// Checks the metadata of a new participant, and of its room if it opens that.
    pub(super) fn check_join(&self, join: &Join, opens_room: bool) -> Result<(), MetadataLimit> {
        let project = join.room.project();
        // A call with a former room was admitted at another node, or before a restart.
        if project.is_default() || join.former_room.is_some() || join.is_emergency_call() {
            return Ok(());
        }
        let config = join.room_config.as_deref().filter(|_| opens_room);
        let bytes = description_bytes(
            &[&join.identity, &join.name, &join.metadata],
            &join.attributes,
        ) + config.map_or(0, config_bytes);
        self.shared.budget.check_participant(project, 0, bytes)
    }
}
