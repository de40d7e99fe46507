//! The guards in the catalog, and the checks of their starts and ends.
//!
//! A guard starts in the envelope of its change, so no change is recorded without it. It ends in the envelope of its undo,
//! or in one of its own, so no change is undone twice. This module only keeps that state, and judges no calls.

use std::sync::Arc;

use tandem_model::{ProjectId, Revision};

use crate::{Envelope, Event, Guard, GuardConclusion, GuardEvent, ObjectId, Refusal};

/// The field that refusals name: the request header.
const FIELD: &str = "tandem-guard";

/// For each running guard, the leader asks all nodes for statistics every few seconds.
const MAX_RUNNING_OF_OPERATOR: usize = 16;
const MAX_RUNNING_OF_CUSTOMER: usize = 4;
const MAX_RUNNING_OF_ALL_CUSTOMERS: usize = 128;
/// The history keeps the outcomes of earlier guards.
const MAX_ENDED_OF_PROJECT: usize = 32;
const MAX_ENDED_OF_ALL_CUSTOMERS: usize = 1_024;

/// The running guards of all projects and their latest outcomes, by ascending revision. Cloning it is cheap.
#[derive(Clone, Default, Debug)]
pub struct Guards(Arc<Vec<Arc<Guard>>>);

impl Guards {
    /// All guards by ascending revision.
    pub fn iter(&self) -> impl DoubleEndedIterator<Item = &Arc<Guard>> {
        self.0.iter()
    }

    /// The guard of a revision; `None` if it had none, or if later guards have displaced its outcome.
    #[must_use]
    pub fn get(&self, revision: Revision) -> Option<&Arc<Guard>> {
        self.iter().find(|guard| guard.revision == revision)
    }

    /// Whether both are certainly equal. It compares only pointers.
    #[must_use]
    pub fn is_clone_of(&self, other: &Self) -> bool {
        Arc::ptr_eq(&self.0, &other.0)
    }

    /// Adds an event to a decided envelope. No guard starts if the envelope changes nothing.
    ///
    /// # Errors
    /// As [`Self::check_start`]. [`Refusal::NotFound`] for the end of a guard that does not run.
    pub fn add_to(&self, envelope: &mut Envelope, event: &GuardEvent) -> Result<(), Refusal> {
        if envelope.events.is_empty() && matches!(event, GuardEvent::Started(_)) {
            return Ok(());
        }
        // Last, because the first event tells a repeated request from another one.
        envelope.events.push(Event::Guard(Box::new(event.clone())));
        self.check(envelope)
    }

    /// Checks the guard event with which an envelope ends, if it has one.
    pub(crate) fn check(&self, envelope: &Envelope) -> Result<(), Refusal> {
        let Some((Event::Guard(event), change)) = envelope.events.split_last() else {
            return Ok(());
        };
        let project = envelope.actor.project;
        let runs = |revision| {
            self.get(revision)
                .is_some_and(|guard| guard.is_running() && guard.project == project)
        };
        match &**event {
            GuardEvent::Started(_) => self.check_start(project, change),
            GuardEvent::Ended(revision, _) if runs(*revision) => Ok(()),
            GuardEvent::Ended(..) | GuardEvent::Restored(_) => Err(Refusal::NotFound {
                text: "this revision has no running guard",
            }),
        }
    }

    /// Checks that a guard can watch these events of a project. No events pass, because they start no guard.
    ///
    /// # Errors
    /// [`Refusal::Invalid`] unless they change the routing of that project alone, and while too many guards run.
    pub fn check_start(&self, project: ProjectId, change: &[Event]) -> Result<(), Refusal> {
        if change.is_empty() {
            return Ok(());
        }
        let routes_calls = |event: &Event| {
            event
                .object_id()
                .is_some_and(|id| !matches!(id, ObjectId::Webhook(_)))
        };
        if change.iter().any(Event::is_of_cluster) || !change.iter().any(routes_calls) {
            let text = "a guard watches only changes of the trunks, rules, route sets, accounts and country routes of one project: \
                        make this change without a guard, or guard those parts by themselves";
            return Err(Refusal::invalid(FIELD, text));
        }
        let running = || self.iter().filter(|guard| guard.is_running());
        let own = running().filter(|guard| guard.project == project).count();
        let is_full = if project.is_default() {
            own >= MAX_RUNNING_OF_OPERATOR
        } else {
            let of_customers = running().filter(|guard| !guard.project.is_default());
            own >= MAX_RUNNING_OF_CUSTOMER || of_customers.count() >= MAX_RUNNING_OF_ALL_CUSTOMERS
        };
        if is_full {
            let text = format!(
                "no further guard can run, and {own} of this project are running: wait for one to end, as `tandem guard list` shows"
            );
            return Err(Refusal::invalid(FIELD, text));
        }
        Ok(())
    }

    /// Applies the guard event of a recorded envelope, which gives it its revision, time and actor.
    pub(crate) fn apply(&mut self, revision: Revision, envelope: &Envelope) {
        match envelope.guard_event() {
            Some(GuardEvent::Started(terms)) => self.restore(Arc::new(Guard {
                revision,
                project: envelope.actor.project,
                author: envelope.actor.key.clone(),
                started_at: envelope.recorded_at,
                terms: *terms,
                conclusion: None,
            })),
            Some(GuardEvent::Ended(guarded, verdict)) => {
                let conclusion = GuardConclusion {
                    revision,
                    at: envelope.recorded_at,
                    verdict: verdict.clone(),
                };
                self.end(*guarded, conclusion);
            }
            Some(GuardEvent::Restored(_)) | None => {}
        }
    }

    /// Adds a guard whose revision follows those of all others.
    pub(crate) fn restore(&mut self, guard: Arc<Guard>) {
        Arc::make_mut(&mut self.0).push(guard);
    }

    /// Drops the selected guards.
    pub(crate) fn forget(&mut self, is_selected: impl Fn(&Guard) -> bool) {
        if self.iter().any(|guard| is_selected(guard)) {
            Arc::make_mut(&mut self.0).retain(|guard| !is_selected(guard));
        }
    }

    fn end(&mut self, revision: Revision, conclusion: GuardConclusion) {
        let mut guards = Arc::make_mut(&mut self.0).iter_mut();
        let Some(guard) = guards.find(|guard| guard.revision == revision) else {
            return;
        };
        Arc::make_mut(guard).conclusion = Some(conclusion);
        let project = guard.project;
        self.bound_ended(MAX_ENDED_OF_PROJECT, |guard| guard.project == project);
        self.bound_ended(MAX_ENDED_OF_ALL_CUSTOMERS, |guard| {
            !guard.project.is_default()
        });
    }

    /// Drops the guard of a group that has ended first, if more than `max` have ended.
    fn bound_ended(&mut self, max: usize, is_in_group: impl Fn(&Guard) -> bool) {
        let ends: Vec<_> = self
            .iter()
            .filter(|guard| is_in_group(guard))
            .filter_map(|guard| Some((guard.conclusion.as_ref()?.revision, guard.revision)))
            .collect();
        if ends.len() > max
            && let Some((_, first)) = ends.into_iter().min()
        {
            self.forget(|guard| guard.revision == first);
        }
    }
}
