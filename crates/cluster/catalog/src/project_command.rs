//! The commands with which the operator manages projects.

use tandem_model::{
    ApiKeyForm, LimitsUpdate, OwnTrunks, PhoneNumber, ProjectId, ProjectSpec, ProjectState,
    Residency, Sealed, ServerAccess, TrunkId,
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

/// A partial change of a project; `None` keeps the field.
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
    /// Its share of the cluster.
    pub limits: LimitsUpdate,
    /// Whether its calls may use the speech recogniser.
    pub transcription: Option<ServerAccess>,
    /// Whether its texts may go to a speech server.
    pub speech_server: Option<ServerAccess>,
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
        self.limits.apply_to(&mut spec.limits);
        let speech = &mut spec.limits.speech;
        set(&mut speech.transcription, self.transcription.as_ref());
        set(&mut speech.speech_server, self.speech_server.as_ref());
        spec.domain.make_ascii_lowercase();
        if spec.state == ProjectState::Closed {
            spec.domain = Box::default();
            spec.numbers.clear();
            spec.carriers.clear();
        }
        spec
    }
}
