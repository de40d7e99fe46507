//! The commands with which the operator manages projects.

use std::sync::Arc;

use tandem_model::{
    ApiKeyForm, LimitsUpdate, OwnTrunks, PhoneNumber, Project, ProjectId, ProjectSpec,
    ProjectState, Residency, Sealed, ServerAccess, TrunkId, missing_numbers, with_project_limits,
};

use crate::ListChange;
use crate::list_change::change_list;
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

/// The change of one project in a [`Transaction`](crate::Transaction). It never closes the project.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum ProjectEdit {
    /// As [`ProjectCommand::Create`], with a chosen id. If the project exists by now, it is updated.
    Create(Box<ProjectUpdate>, Sealed),
    /// Changes the fields that the update sets.
    Update(Box<ProjectUpdate>),
    /// Restores earlier settings.
    Rollback(ProjectRollback),
}

/// Takes back the differences between two states of a project, and keeps its other settings. So the undo of a dropped number
/// neither ends a later suspension, nor drops the numbers that were added since.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct ProjectRollback {
    /// The state that the requester wants to undo.
    pub undone: Arc<Project>,
    /// The state before it.
    pub earlier: Arc<Project>,
    /// Discards later changes of the same settings.
    pub force: bool,
}

impl ProjectRollback {
    /// The settings after the rollback. The error names a setting that has changed again.
    pub(crate) fn applied_to(&self, stored: &ProjectSpec) -> Result<ProjectSpec, &'static str> {
        let mut spec = stored.with_numbers(self.numbers(&stored.numbers));
        let undone = &self.undone.spec;
        let earlier = &self.earlier.spec;
        macro_rules! restore {
            ($($name:ident ($($path:ident).+) $details:tt)+) => {$(
                if undone.$($path).+ != earlier.$($path).+ && spec.$($path).+ != earlier.$($path).+ {
                    if !self.force && spec.$($path).+ != undone.$($path).+ {
                        return Err(stringify!($name));
                    }
                    set(&mut spec.$($path).+, Some(&earlier.$($path).+));
                }
            )+};
        }
        restore! {
            name (name) ()
            state (state) ()
            domain (domain) ()
            carriers (carriers) ()
            own_trunks (own_trunks) ()
            regions (residency) ()
            transcription (limits.speech.transcription) ()
            speech_server (limits.speech.speech_server) ()
        }
        macro_rules! restore_limits {
            ($($name:ident ($($path:ident).+) $details:tt)+) => {
                restore! { $($name (limits.$($path).+) ())+ }
            };
        }
        with_project_limits!(restore_limits);
        Ok(spec)
    }

    fn numbers(&self, stored: &[PhoneNumber]) -> Vec<PhoneNumber> {
        let undone = &self.undone.spec.numbers;
        let earlier = &self.earlier.spec.numbers;
        // The order counts too, because a lent trunk shows the first number.
        if stored == undone {
            return earlier.clone();
        }
        let change = ListChange {
            set: Vec::new(),
            add: missing_numbers(earlier, undone)
                .into_iter()
                .cloned()
                .collect(),
            remove: missing_numbers(undone, earlier)
                .into_iter()
                .cloned()
                .collect(),
            clear: false,
        };
        let mut numbers = stored.to_vec();
        change_list(&mut numbers, Some(&change));
        numbers
    }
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
    /// Removes reserved numbers, after `numbers`.
    pub removed_numbers: Vec<PhoneNumber>,
    /// Appends the numbers that the list then lacks.
    pub added_numbers: Vec<PhoneNumber>,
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
        self.applied_knowing(stored, |_| true)
    }

    /// As [`Self::applied_to`]. `may_have` is false for a number that the stored list certainly lacks, which spares a search.
    pub(crate) fn applied_knowing(
        &self,
        stored: &ProjectSpec,
        may_have: impl Fn(&PhoneNumber) -> bool,
    ) -> ProjectSpec {
        let mut spec = stored.with_numbers(self.numbers_after(&stored.numbers, may_have));
        set(&mut spec.name, self.name.as_ref());
        set(&mut spec.state, self.state.as_ref());
        set(&mut spec.domain, self.domain.as_ref());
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

    fn numbers_after(
        &self,
        stored: &[PhoneNumber],
        may_have: impl Fn(&PhoneNumber) -> bool,
    ) -> Vec<PhoneNumber> {
        let kept = self.numbers.as_deref().unwrap_or(stored);
        let mut numbers = Vec::with_capacity(kept.len() + self.added_numbers.len());
        let change = ListChange {
            set: Vec::new(),
            add: self.added_numbers.clone(),
            remove: self.removed_numbers.clone(),
            clear: false,
        };
        if self.numbers.is_none() && change.remove.is_empty() && !change.add.iter().any(may_have) {
            let mut added = Vec::new();
            change_list(&mut added, Some(&change));
            numbers.extend_from_slice(kept);
            numbers.append(&mut added);
        } else {
            numbers.extend_from_slice(kept);
            change_list(&mut numbers, Some(&change));
        }
        numbers
    }
}
