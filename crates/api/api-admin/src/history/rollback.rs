//! Rollbacks: reads the earlier states of objects from the history, and submits them as a new change. The log refuses
//! it if those states conflict with the present catalog.

use tandem_api_base::auth::Grant;
use tandem_api_base::blocking::on_blocking_thread;
use tandem_api_base::context::Context;
use tandem_api_base::time::rfc3339;
use tandem_api_base::{Answer, ApiError, Outcome};
use tandem_catalog::{Command, Event, Rollback, check_expected};
use tandem_control_plane::history::{Filter, History, ObjectKey};
use tandem_control_plane::{JournalError, Vault};
use tandem_dispatch::policy_tests::check_change;
use tandem_model::Revision;
use tandem_wire::admin as wire;

use super::from_wire::{filter, last_change, point, revision};
use super::{HistoryService, to_wire};
use crate::objects::change::change;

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
        let resolved = self
            .plane
            .read_history(move |history| resolve(history, &request));
        let (rollback, summary) = resolved.await?;
        context.comment = match &*context.comment {
            "" => summary.into(),
            comment => format!("{comment} ({summary})").into(),
        };
        let outcome = if is_dry_run {
            on_blocking_thread(self, move |this| this.plan_rollback(&context, rollback)).await?
        } else {
            self.record_rollback(&context, rollback).await
        };
        match outcome {
            Ok(response) => Ok(Answer::at(Revision(response.revision), response)),
            Err(error) => Err(self.with_conflicting_change(error).await),
        }
    }

    fn plan_rollback(
        &self,
        context: &Context,
        mut rollback: Rollback,
    ) -> Result<wire::RollbackResponse, ApiError> {
        let cluster = self.plane.cluster_catalog();
        let catalog = cluster.view_or_closed(self.plane.project()).redacted();
        check_expected(&catalog, context.expected_revision)?;
        self.plane
            .vault()
            .resealing(cluster.rotations(), &catalog, |resealing| {
                resealing.rollback(&mut rollback)
            });
        let plan = rollback.plan(&catalog, tandem_telemetry::now())?;
        check_change(&self.plane.routing(), &catalog, &plan.events)?;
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
        rollback: Rollback,
    ) -> Result<wire::RollbackResponse, ApiError> {
        let receipt = self
            .commands
            .execute(context, Command::Rollback(rollback))
            .await?;
        let revision = receipt.revision;
        let mut response = wire::RollbackResponse {
            changes: Vec::new(),
            revision: revision.0,
            applied: !receipt.envelope.events.is_empty(),
        };
        if response.applied {
            // Other writes may have come between, so only the history knows the replaced states.
            let read = move |history: &History, vault: &Vault| {
                let entry = history.entry(revision, &Filter::default(), usize::MAX)?;
                Ok(to_wire::entry(vault, revision, &entry).changes)
            };
            let read = self.query(context, read).await;
            // The rollback is recorded even if this read fails, and the client must not take it for refused.
            response.changes = read.map_err(|error| error.with("applied", "yes"))?.message;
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
            return Self::undo(history, request.undo);
        }
        // With only an id, the object's last change is undone.
        if !has_to && filter.id.is_some() {
            // An object without a change is older than the history.
            let last = last_change(history, filter)?.unwrap_or_default();
            check_former_state(history, last)?;
            return Ok(Self::Undo(last));
        }
        let text =
            "the rollback needs one target: set either to or undo, or only the id of an object";
        Err(ApiError::invalid(text).with("field", "to"))
    }

    fn undo(history: &History, number: u64) -> Result<Self, ApiError> {
        let undone = revision(history, "undo", number)?;
        check_former_state(history, undone)?;
        // Only the envelope is needed, and none of its changes.
        let max_changes = 0;
        let entry = history.entry(undone, &Filter::default(), max_changes)?;
        // "No changes" would let a script believe that it has undone the latest change.
        if entry.envelope.audit_entry().is_some() {
            let text = format!(
                "revision {undone} is a download or an erasure, which cannot be undone: find the change with `tandem history`"
            );
            return Err(ApiError::invalid(text).with("field", "undo"));
        }
        if matches!(entry.envelope.events[..], [Event::HistoryCompacted(_)]) {
            let text = format!(
                "revision {undone} is a compaction, which cannot be undone: find the change with `tandem history`"
            );
            return Err(ApiError::invalid(text).with("field", "undo"));
        }
        let mut events = entry.envelope.events.iter();
        if events.any(|event| matches!(event, Event::ApiKey(_))) {
            let text = format!(
                "revision {undone} changes an API key, which a rollback never does: use `tandem key`"
            );
            return Err(ApiError::invalid(text).with("field", "undo"));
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

/// The states that a request asks for, and a description for the history.
fn resolve(
    history: &History,
    request: &wire::RollbackRequest,
) -> Result<(Rollback, String), ApiError> {
    let filter = filter(history, &request.kind, &request.id)?;
    let target = Target::of(history, request, &filter)?;
    let summary = target.summary();
    let (later, earlier) = match target {
        Target::To(to) if filter.selects_all() => {
            let objects = history.catalog_at(to)?.objects().collect();
            return Ok((Rollback::Everything(objects), summary));
        }
        Target::To(to) => (history.revision(), to),
        Target::Undo(undone) => (undone, Revision(undone.0 - 1)),
    };
    let mut changes = Vec::new();
    for found in history.changes(&filter, later, earlier, ObjectKey::default())? {
        let (_key, change) = found?;
        changes.push(change);
    }
    if let Some(id) = filter.id.as_ref().filter(|_| changes.len() > 1) {
        let text = format!("several objects have the id {id}: add the kind, such as trunk or rule");
        return Err(ApiError::invalid(text).with("field", "kind"));
    }
    let rollback = Rollback::Objects {
        changes,
        force: request.force,
    };
    Ok((rollback, summary))
}
