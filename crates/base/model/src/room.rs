use std::borrow::Cow;
use std::fmt;

use crate::{Attributes, ProjectId, Sealed};

/// The name of a room: 1 to 256 bytes of text.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct RoomName {
    project: ProjectId,
    name: Box<str>,
}

/// The text is empty or too long for a room name.
#[derive(Clone, PartialEq, Eq, Debug, thiserror::Error)]
#[error("a room name has 1 to {max} bytes, this one has {actual}")]
pub struct InvalidRoomName {
    /// The longest allowed length, in bytes.
    pub max: usize,
    /// The length of the text, in bytes.
    pub actual: usize,
}

impl RoomName {
    /// The longest name, in bytes.
    pub const MAX_BYTES: usize = 256;

    /// Parses a room name of the default project.
    ///
    /// # Errors
    /// [`InvalidRoomName`] when the text is empty or longer than [`Self::MAX_BYTES`].
    pub fn try_new(text: &str) -> Result<Self, InvalidRoomName> {
        if !(1..=Self::MAX_BYTES).contains(&text.len()) {
            return Err(InvalidRoomName {
                max: Self::MAX_BYTES,
                actual: text.len(),
            });
        }
        Ok(Self {
            project: ProjectId::DEFAULT,
            name: text.into(),
        })
    }

    /// The room of this name in a project.
    #[must_use]
    pub fn in_project(self, project: ProjectId) -> Self {
        Self { project, ..self }
    }

    /// The project that has the room.
    #[must_use]
    pub fn project(&self) -> ProjectId {
        self.project
    }

    /// The name with its project, for other nodes.
    #[must_use]
    pub fn qualified(&self) -> Cow<'_, str> {
        self.project.qualify(&self.name)
    }

    /// Reads the output of [`Self::qualified`].
    ///
    /// # Errors
    /// As [`Self::try_new`].
    pub fn from_qualified(text: &str) -> Result<Self, InvalidRoomName> {
        let (project, name) = ProjectId::split(text);
        Ok(Self::try_new(name)?.in_project(project))
    }

    /// The name as clients know it, without the project.
    #[must_use]
    pub fn as_str(&self) -> &str {
        &self.name
    }
}

impl fmt::Display for RoomName {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str(&self.name)
    }
}

impl fmt::Debug for RoomName {
    /// Hides the name, as it may contain the caller's number.
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str("[room]")
    }
}

/// Settings of a room that a call creates.
#[derive(Clone, PartialEq, Eq, Default, Debug)]
pub struct RoomConfig {
    /// The preset's name; stored for clients only.
    pub name: Box<str>,
    /// Seconds that an empty room waits for its first participant; 0 uses the server's default.
    pub empty_timeout_s: u32,
    /// Seconds that a room stays open after the last participant left; 0 uses the server's default.
    pub departure_timeout_s: u32,
    /// Maximum number of participants; 0 sets no limit.
    pub max_participants: u32,
    /// LiveKit's `RoomEgress` message: the recordings of the room. Sealed, because it contains the passwords of
    /// storage services.
    pub egress: Option<Sealed>,
    /// In milliseconds; only an external LiveKit server uses it.
    pub min_playout_delay_ms: u32,
    /// In milliseconds; only an external LiveKit server uses it.
    pub max_playout_delay_ms: u32,
    /// Only an external LiveKit server uses it.
    pub sync_streams: bool,
    /// Agents that are dispatched when the room is created.
    pub agents: Vec<AgentDispatch>,
    /// The room's metadata.
    pub metadata: Box<str>,
    /// Only an external LiveKit server uses it.
    pub tags: Attributes,
}

/// An agent that a new room requests.
#[derive(Clone, PartialEq, Eq, Default, Debug)]
pub struct AgentDispatch {
    /// The name that the worker registered with.
    pub agent_name: Box<str>,
    /// Passed to the agent's job.
    pub metadata: Box<str>,
    /// LiveKit's `JobRestartPolicy`: 0 gives a failed job to another worker, 1 does not.
    pub restart_policy: i32,
    /// Only workers that registered with the same one get the job.
    pub deployment: Box<str>,
    /// Passed to the agent's job.
    pub attributes: Attributes,
}
