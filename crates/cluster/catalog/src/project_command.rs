//! The commands with which the operator manages projects.

use tandem_model::{
    ApiKeyForm, PhoneNumber, ProjectId, ProjectSpec, ProjectState, Residency, Sealed, TrunkId,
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
    /// Replaces all lent trunks.
    pub carriers: Option<Vec<TrunkId>>,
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
        set(&mut spec.residency, self.residency.as_ref());
        let limits = &mut spec.limits;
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
        spec.domain.make_ascii_lowercase();
        if spec.state == ProjectState::Closed {
            spec.domain = Box::default();
            spec.numbers.clear();
            spec.carriers.clear();
        }
        spec
    }
}
