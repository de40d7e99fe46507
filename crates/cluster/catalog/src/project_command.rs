//! The commands with which the operator manages projects.

use tandem_model::{
    ApiKeyForm, OwnTrunks, PhoneNumber, ProjectId, ProjectLimits, ProjectSpec, ProjectState,
    Residency, Sealed, ServerAccess, SpeechLimits, TrunkId,
};

use crate::merge::set;

/// A requested change of the projects.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum ProjectCommand {
    /// Adds a project with these settings in place of the defaults, and its first API key: an editor's, with this secret.
    Create(Box<ProjectUpdate>, Sealed, ApiKeyForm),
    /// Changes the fields that the update sets. Closing a project also revokes its keys, and ends their calls.
    Update(ProjectId, Box<ProjectUpdate>),
    /// Sets whether projects may list only reserved numbers. The numbers that they have listed before stay.
    RequireReservations(bool),
}

/// A partial change of a project; `None` keeps the field, and 0 removes a limit.
#[derive(Clone, PartialEq, Eq, Default, Debug)]
pub struct ProjectUpdate {
    /// A label for people.
    pub name: Option<Box<str>>,
    /// Suspends, resumes or closes the project.
    pub state: Option<ProjectState>,
    /// The SIP domain of its phones.
    pub domain: Option<Box<str>>,
    /// Replaces all reserved numbers.
    pub numbers: Option<Vec<PhoneNumber>>,
    /// Replaces all lent trunks and route sets.
    pub carriers: Option<Vec<TrunkId>>,
    /// Whether it may use trunks of its own.
    pub own_trunks: Option<OwnTrunks>,
    /// The regions that its calls never leave.
    pub residency: Option<Residency>,
    /// Calls that begin in a day.
    pub calls_per_day: Option<u32>,
    /// Minutes of all calls in a day.
    pub minutes_per_day: Option<u32>,
    /// Calls that ring or talk.
    pub concurrent_calls: Option<u32>,
    /// Calls that begin in a second.
    pub calls_per_second: Option<u32>,
    /// Requests to each node.
    pub requests_per_second: Option<u32>,
    /// Open rooms.
    pub rooms: Option<u32>,
    /// Connected agent workers.
    pub workers: Option<u32>,
    /// Objects in its catalog.
    pub objects: Option<u32>,
    /// Size of all its objects and policy tests.
    pub object_megabytes: Option<u32>,
    /// Size of the changes that it adds to the log in a day (UTC).
    pub log_megabytes_per_day: Option<u32>,
    /// Combinations of trunk, caller and called number in all its rules and inbound trunks.
    pub rule_work: Option<u32>,
    /// Size of its webhooks that wait for delivery, at each node.
    pub webhook_megabytes: Option<u32>,
    /// Size of the metadata and attributes in its rooms, at each node.
    pub metadata_megabytes: Option<u32>,
    /// Recordings that run at once, at each node.
    pub concurrent_recordings: Option<u32>,
    /// Size of its recordings on the disk of each node.
    pub recording_megabytes: Option<u32>,
    /// Whether its calls may use the speech recogniser.
    pub transcription: Option<ServerAccess>,
    /// Minutes of transcribed audio in a day (UTC).
    pub transcription_minutes_per_day: Option<u32>,
    /// Whether its texts may go to a speech server.
    pub speech_server: Option<ServerAccess>,
    /// Characters that speech servers speak in a day (UTC).
    pub speech_characters_per_day: Option<u32>,
}

impl ProjectUpdate {
    /// The settings after this change.
    #[must_use]
    pub fn applied_to(&self, stored: &ProjectSpec) -> ProjectSpec {
        let mut spec = stored.clone();
        set(&mut spec.name, self.name.as_ref());
        set(&mut spec.state, self.state.as_ref());
        set(&mut spec.domain, self.domain.as_ref());
        set(&mut spec.numbers, self.numbers.as_ref());
        set(&mut spec.carriers, self.carriers.as_ref());
        set(&mut spec.own_trunks, self.own_trunks.as_ref());
        set(&mut spec.residency, self.residency.as_ref());
        self.set_limits(&mut spec.limits);
        self.set_speech_limits(&mut spec.limits.speech);
        spec.domain.make_ascii_lowercase();
        if spec.state == ProjectState::Closed {
            spec.domain = Box::default();
            spec.numbers.clear();
            spec.carriers.clear();
        }
        spec
    }

    fn set_speech_limits(&self, limits: &mut SpeechLimits) {
        set(&mut limits.transcription, self.transcription.as_ref());
        set(
            &mut limits.transcription_minutes_per_day,
            self.transcription_minutes_per_day.as_ref(),
        );
        set(&mut limits.speech_server, self.speech_server.as_ref());
        set(
            &mut limits.speech_characters_per_day,
            self.speech_characters_per_day.as_ref(),
        );
    }

    fn set_limits(&self, limits: &mut ProjectLimits) {
        set(&mut limits.quota.calls_per_day, self.calls_per_day.as_ref());
        set(
            &mut limits.quota.minutes_per_day,
            self.minutes_per_day.as_ref(),
        );
        set(
            &mut limits.quota.concurrent_calls,
            self.concurrent_calls.as_ref(),
        );
        set(
            &mut limits.quota.calls_per_second,
            self.calls_per_second.as_ref(),
        );
        set(
            &mut limits.requests_per_second,
            self.requests_per_second.as_ref(),
        );
        set(&mut limits.rooms, self.rooms.as_ref());
        set(&mut limits.workers, self.workers.as_ref());
        set(&mut limits.objects, self.objects.as_ref());
        set(&mut limits.object_megabytes, self.object_megabytes.as_ref());
        set(
            &mut limits.log_megabytes_per_day,
            self.log_megabytes_per_day.as_ref(),
        );
        set(&mut limits.rule_work, self.rule_work.as_ref());
        set(
            &mut limits.webhook_megabytes,
            self.webhook_megabytes.as_ref(),
        );
        set(
            &mut limits.metadata_megabytes,
            self.metadata_megabytes.as_ref(),
        );
        set(
            &mut limits.concurrent_recordings,
            self.concurrent_recordings.as_ref(),
        );
        set(
            &mut limits.recording_megabytes,
            self.recording_megabytes.as_ref(),
        );
    }
}
