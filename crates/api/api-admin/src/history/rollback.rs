//! Rollbacks: reads the earlier states of objects from the history, and submits them as a new change. The log refuses
//! it if those states conflict with the present catalog.

use std::collections::BTreeMap;

use tandem_api_base::auth::{Caller, Grant};
use tandem_api_base::blocking::on_blocking_thread;
use tandem_api_base::context::Context;
use tandem_api_base::time::rfc3339;
use tandem_api_base::{Answer, ApiError, Outcome};
use tandem_catalog::{
    Change, Command, Event, ProjectCommand, ProjectEdit, ProjectEvent, ProjectRollback, Refusal,
    Rollback, Transaction, check_expected,
};
use tandem_control_plane::JournalError;
use tandem_control_plane::history::{Entry, Filter, History, ObjectKey, ObjectKind};
use tandem_model::{ProjectId, ProjectScope, ProjectState, Revision};
use tandem_wire::admin as wire;

use super::from_wire::{filter, last_change, point, revision};
use super::undo::check_reversible;
use super::{HistoryService, effects};
use crate::objects::change::change;
use crate::transactions::{check_acts_in, check_leader_is_upgraded, check_manages_projects};

impl HistoryService {
    pub(crate) async fn rollback(
        &self,
        context: &Context,
        request: wire::RollbackRequest,
    ) -> Outcome<wire::RollbackResponse> {
        context.caller.check(Grant::SipAdmin)?;
        // The dispatcher leaves this check to methods that have a dry run.
        if !request.dry_run {
            self.commands.check_key_may_change(&context.caller)?;
        }
        let mut context = context.with_comment(&request.comment)?;
        let is_dry_run = request.dry_run;
        let caller = context.caller.clone();
        let resolved = self
            .plane
            .read_history(move |history| resolve(history, &caller, &request));
        let Resolved {
            command,
            summary,
            warnings,
        } = resolved.await?;
        context.warnings.add(&warnings);
        if !matches!(command, Command::Rollback(_)) {
            check_leader_is_upgraded(&self.plane, "a rollback of projects or policy tests")?;
        }
        context.comment = match &*context.comment {
            "" => summary.into(),
            comment => format!("{comment} ({summary})").into(),
        };
        let outcome = if is_dry_run {
            on_blocking_thread(self, move |this| this.plan(&context, command)).await?
        } else {
            self.record_rollback(&context, command).await
        };
        match outcome {
            Ok(response) => Ok(Answer::at(Revision(response.revision), response)),
            Err(error) => Err(self.with_conflicting_change(error).await),
        }
    }

    fn plan(
        &self,
        context: &Context,
        command: Command,
    ) -> Result<wire::RollbackResponse, ApiError> {
        if let Command::Rollback(rollback) = command {
            return self.plan_objects(context, rollback);
        }
        let (revision, changes) = effects::planned(&self.plane, &self.commands, context, &command)?;
        Ok(wire::RollbackResponse {
            changes,
            revision: revision.0,
            applied: false,
        })
    }

    /// Unlike [`effects::planned`], this also gives the warnings about the restored objects.
    fn plan_objects(
        &self,
        context: &Context,
        mut rollback: Rollback,
    ) -> Result<wire::RollbackResponse, ApiError> {
        let cluster = self.plane.cluster_catalog();
        let catalog = cluster.view_or_closed(self.plane.project()).redacted();
        check_expected(&catalog, context.expected_revision)?;
        let command = Command::Rollback(rollback.clone());
        self.plane
            .vault()
            .resealing(cluster.rotations(), &catalog, |resealing| {
                resealing.rollback(&mut rollback)
            });
        let plan = rollback.plan(&catalog, tandem_telemetry::now())?;
        // The log also checks the required tests, and the projects to which a trunk is lent.
        self.plane
            .dry_run(&cluster, &command, context.expected_revision)?;
        self.commands.check_guard(context, &plan.events)?;
        context.warnings.add(
            &self
                .warnings
                .about_write(&plan.events, &catalog, &plan.catalog),
        );
        let changes = plan.events.iter().filter_map(|event| {
            let before = catalog.object(&event.object_id()?);
            change(self.plane.vault(), before.as_ref(), event.object().as_ref())
        });
        Ok(wire::RollbackResponse {
            changes: changes.collect(),
            revision: catalog.revision().0,
            applied: false,
        })
    }

    async fn record_rollback(
        &self,
        context: &Context,
        command: Command,
    ) -> Result<wire::RollbackResponse, ApiError> {
        let receipt = self.commands.execute(context, command).await?;
        let revision = receipt.revision;
        let mut response = wire::RollbackResponse {
            changes: Vec::new(),
            revision: revision.0,
            applied: !receipt.envelope.events.is_empty(),
        };
        if response.applied {
            response.changes = effects::recorded(&self.plane, revision).await?;
        }
        Ok(response)
    }

    /// Adds to a conflict the revision and the requester of the other object's last change.
    async fn with_conflicting_change(&self, mut error: ApiError) -> ApiError {
        let Some(other) = error.meta.get("conflicts_with").cloned() else {
            return error;
        };
        let filter = Filter {
            kinds: &[],
            id: Some(other.clone()),
        };
        let found = self.plane.read_history(move |history| {
            let revision = last_change(history, &filter)?.unwrap_or_default();
            // Only the envelope is needed, and none of its changes.
            let max_changes = 0;
            Ok::<_, ApiError>((
                revision,
                history.entry(revision, &filter, max_changes)?.envelope,
            ))
        });
        // The conflict is the error to report, even without these details.
        let Ok((revision, envelope)) = found.await else {
            return error;
        };
        let key = envelope.actor.key;
        let time = rfc3339(Some(envelope.recorded_at));
        error.message +=
            &format!(". {other} was last changed in revision {revision}, by {key} at {time}");
        let remedy = format!(
            "change {other} or roll it back first; `tandem history {other}` shows its changes"
        );
        error
            .with("conflicting_revision", revision.to_string())
            .with("remedy", remedy)
    }
}

/// Where a rollback leads.
#[derive(Clone, Copy)]
enum Target {
    /// To the states before this revision, for the objects that it changed.
    Undo(Revision),
    /// To the states at this revision.
    To(Revision),
}

impl Target {
    fn of(
        history: &History,
        request: &wire::RollbackRequest,
        filter: &Filter,
    ) -> Result<Self, ApiError> {
        let has_to = !request.to.is_empty();
        let has_undo = request.undo > 0;
        if has_to && !has_undo {
            return Self::to(history, &request.to);
        }
        if has_undo && !has_to {
            return Self::undo(history, request.undo, filter);
        }
        // With only an id, the object's last change is undone.
        if !has_to && filter.id.is_some() {
            // An object without a change is older than the history.
            let last = last_change(history, filter)?.unwrap_or_default();
            check_former_state(history, last)?;
            // Only the envelope is needed, and none of its changes.
            let max_changes = 0;
            check_reversible(last, &history.entry(last, filter, max_changes)?)?;
            return Ok(Self::Undo(last));
        }
        let text =
            "the rollback needs one target: set either to or undo, or only the id of an object";
        Err(ApiError::invalid(text).with("field", "to"))
    }

    fn undo(history: &History, number: u64, filter: &Filter) -> Result<Self, ApiError> {
        let undone = revision(history, "undo", number)?;
        check_former_state(history, undone)?;
        // Only the envelope is needed, and none of its changes.
        let max_changes = 0;
        let whole = history.entry(undone, &Filter::default(), max_changes)?;
        let has_objects = whole.left_out > 0 || !whole.other_projects.is_empty();
        if !has_objects && whole.envelope.events.is_empty() {
            let text = format!(
                "revision {undone} has changed nothing in this project: find the change with `tandem history`, or choose its project"
            );
            return Err(ApiError::invalid(text).with("field", "undo"));
        }
        // A filter can leave out the part that is irreversible, as in a draft that has also created a project.
        if filter.selects_all() || !has_objects {
            check_reversible(undone, &whole)?;
        } else {
            check_reversible(undone, &history.entry(undone, filter, max_changes)?)?;
        }
        Ok(Self::Undo(undone))
    }

    fn to(history: &History, text: &str) -> Result<Self, ApiError> {
        let to = point(history, "to", text)?;
        // Revision 0 is the empty catalog. A mistyped date must not delete the objects.
        if to == Revision::ZERO && text != "0" {
            let text = format!(
                "{text} is before the first revision: write a later time, or 0 to delete the objects"
            );
            return Err(ApiError::invalid(text).with("field", "to"));
        }
        Ok(Self::To(to))
    }

    /// The description of the rollback in the history.
    fn summary(self) -> String {
        match self {
            Self::Undo(undone) => format!("undo revision {undone}"),
            Self::To(to) => format!("roll back to revision {to}"),
        }
    }
}

/// Fails if a compaction has dropped the state before a revision.
fn check_former_state(history: &History, undone: Revision) -> Result<(), ApiError> {
    let oldest = history.cut().revision;
    if undone > oldest {
        return Ok(());
    }
    let mut error = ApiError::from(JournalError::Compacted { oldest });
    error.message =
        format!("the state before this change was compacted, and the oldest revision is {oldest}");
    Err(error.with(
        "remedy",
        "undo a later revision, or change the object by hand",
    ))
}

/// The command for a request.
struct Resolved {
    command: Command,
    /// A description for the history.
    summary: String,
    warnings: Vec<String>,
}

fn resolve(
    history: &History,
    caller: &Caller,
    request: &wire::RollbackRequest,
) -> Result<Resolved, ApiError> {
    let filter = filter(history, &request.kind, &request.id)?;
    let target = Target::of(history, request, &filter)?;
    let force = request.force;
    let (later, earlier) = match target {
        Target::To(to) => (history.revision(), to),
        Target::Undo(undone) => (undone, Revision(undone.0 - 1)),
    };
    let restores_all = matches!(target, Target::To(_)) && filter.selects_all();
    let objects = if restores_all {
        Rollback::Everything(history.catalog_at(earlier)?.objects().collect())
    } else {
        let changes = object_changes(history, &filter, later, earlier)?;
        Rollback::Objects { changes, force }
    };
    let mut transaction = Transaction {
        own: Command::Rollback(objects),
        projects: project_edits(history, &filter, later, earlier, force || restores_all)?,
        parts: BTreeMap::new(),
    };
    if let Target::Undo(undone) = target
        && filter.selects_all()
    {
        // `Target::undo` has checked that the revision belongs to this project, or has a part in it.
        let listed = if caller.project().is_default() {
            ProjectScope::All
        } else {
            ProjectScope::One(caller.project())
        };
        let entry = history.listing(listed).entry(undone, &filter, usize::MAX)?;
        transaction.own = with_settings(transaction.own, history, caller, undone, &entry, force)?;
        transaction.parts = other_parts(entry, force);
    }
    let mut warnings = Vec::new();
    let concerns_projects = !transaction.projects.is_empty()
        || !transaction.parts.is_empty()
        || filter.kinds == [ObjectKind::Project];
    match check_manages_projects(caller) {
        // An editor must still be able to restore the trunks and rules in an emergency.
        Err(_) if concerns_projects && restores_all => {
            transaction.projects.clear();
            let text = "projects have changed since that revision, and stay as they are: only a key that may call UpdateProject restores them";
            warnings.push(text.to_owned());
        }
        Err(denied) if concerns_projects => return Err(denied),
        Ok(()) | Err(_) => {}
    }
    for project in transaction.parts.keys() {
        check_acts_in(caller, *project)?;
    }
    Ok(Resolved {
        command: transaction.into_command(),
        summary: target.summary(),
        warnings,
    })
}

fn object_changes(
    history: &History,
    filter: &Filter,
    later: Revision,
    earlier: Revision,
) -> Result<Vec<Change>, ApiError> {
    let mut changes = Vec::new();
    for found in history.changes(filter, later, earlier, ObjectKey::default())? {
        let (_key, change) = found?;
        changes.push(change);
    }
    if let Some(id) = filter.id.as_ref().filter(|_| changes.len() > 1) {
        let text = format!("several objects have the id {id}: add the kind, such as trunk or rule");
        return Err(ApiError::invalid(text).with("field", "kind"));
    }
    Ok(changes)
}

/// Leaves out the projects that were created or closed in between, unless the filter names one.
fn project_edits(
    history: &History,
    filter: &Filter,
    later: Revision,
    earlier: Revision,
    force: bool,
) -> Result<BTreeMap<ProjectId, ProjectEdit>, ApiError> {
    let mut edits = BTreeMap::new();
    for found in history.project_changes(filter, later, earlier, ObjectKey::default())? {
        let (_key, change) = found?;
        let undone = change
            .before
            .filter(|undone| undone.spec.state != ProjectState::Closed);
        match (undone.zip(change.after), &filter.id) {
            (Some((undone, earlier)), _) if undone.spec != earlier.spec => {
                let rollback = ProjectRollback {
                    undone,
                    earlier,
                    force,
                };
                edits.insert(rollback.undone.id, ProjectEdit::Rollback(rollback));
            }
            (None, Some(id)) => {
                let text = format!(
                    "the project {id} was created or closed after revision {earlier}, and a rollback neither closes nor reopens one: see `tandem history project {id}`"
                );
                return Err(ApiError::invalid(text).with("field", "to"));
            }
            (Some(_) | None, _) => {}
        }
    }
    Ok(edits)
}

/// Adds the commands that undo the policy tests and the rule for reservations that a revision has set.
fn with_settings(
    objects: Command,
    history: &History,
    caller: &Caller,
    undone: Revision,
    entry: &Entry,
    force: bool,
) -> Result<Command, ApiError> {
    for event in &entry.envelope.events {
        // The command of this event makes no other.
        if let Event::Project(ProjectEvent::ReservationsRequired(is_required)) = event {
            caller.check(Grant::Operate)?;
            return Ok(Command::Project(ProjectCommand::RequireReservations(
                !is_required,
            )));
        }
        if let Event::PolicyTestsSet(tests) = event {
            let earlier = history.policy_tests_at(Revision(undone.0 - 1))?;
            let present = history.policy_tests_at(history.revision())?;
            if !force && present != *tests && present != earlier {
                return Err(Refusal::Conflict {
                    other: "policy_tests".to_owned(),
                    text: "the required policy tests have changed again: force the rollback to discard that change".to_owned(),
                }
                .into());
            }
            return Ok(Command::All(vec![
                objects,
                Command::SetPolicyTests(earlier.to_vec()),
            ]));
        }
    }
    Ok(objects)
}

/// The rollbacks of a revision's changes in other projects.
fn other_parts(entry: Entry, force: bool) -> BTreeMap<ProjectId, Command> {
    let mut by_project: BTreeMap<_, Vec<_>> = BTreeMap::new();
    for (project, Change { id, before, after }) in entry.other_changes {
        by_project.entry(project).or_default().push(Change {
            id,
            before: after,
            after: before,
        });
    }
    by_project
        .into_iter()
        .map(|(project, mut changes)| {
            // Trunks come before the rules that name them.
            changes.sort_by(|one, other| one.id.cmp(&other.id));
            (
                project,
                Command::Rollback(Rollback::Objects { changes, force }),
            )
        })
        .collect()
}
