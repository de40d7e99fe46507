//! Rollbacks: reads the earlier states of objects from the history, and submits them as a new change. The log refuses
//! it if those states conflict with the present catalog.

use tandem_api_base::auth::Grant;
use tandem_api_base::blocking::on_blocking_thread;
use tandem_api_base::context::Context;
use tandem_api_base::time::rfc3339;
use tandem_api_base::{Answer, ApiError, Outcome};
use tandem_control_plane::Vault;
use tandem_control_plane::history::{Filter, History, ObjectKey};
use tandem_dispatch::policy_tests::check_change;
use tandem_model::Revision;
use tandem_provisioning::{Command, Refusal, Rollback};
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
        if !request.dry_run {
            self.commands.check_key_may_change(&context.caller)?;
        }
        let mut context = context.with_comment(&request.comment)?;
        let is_dry_run = request.dry_run;
        let expected = context.expected_revision;
        let resolved = self
            .plane
            .read_history(move |history| resolve(history, &request));
        let (rollback, summary) = resolved.await?;
        context.comment = match &*context.comment {
            "" => summary.into(),
            comment => format!("{comment} ({summary})").into(),
        };
        let outcome = if is_dry_run {
            on_blocking_thread(self, move |this| this.plan_rollback(&rollback, expected)).await?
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
        rollback: &Rollback,
        expected: Option<Revision>,
    ) -> Result<wire::RollbackResponse, ApiError> {
        let catalog = self.plane.catalog();
        let actual = catalog.revision();
        if let Some(expected) = expected.filter(|expected| *expected != actual) {
            return Err(Refusal::RevisionMismatch { expected, actual }.into());
        }
        let plan = rollback.plan(&catalog, tandem_telemetry::now())?;
        check_change(&self.plane.routing(), &catalog, &plan.events)?;
        let changes = plan.events.iter().filter_map(|event| {
            let before = catalog.object(&event.object_id()?);
            change(self.plane.vault(), before.as_ref(), event.object().as_ref())
        });
        Ok(wire::RollbackResponse {
            changes: changes.collect(),
            revision: actual.0,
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
            Ok::<_, ApiError>((revision, history.entry(revision, &filter, 0)?.envelope))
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

/// The states that a request asks for, and a description for the history.
fn resolve(
    history: &History,
    request: &wire::RollbackRequest,
) -> Result<(Rollback, String), ApiError> {
    let filter = filter(history, &request.kind, &request.id)?;
    // With only an id, the object's last change is undone. With `to`, no single revision is.
    let undone = match (&*request.to, request.undo) {
        ("", 0) if filter.id.is_some() => last_change(history, &filter)?,
        ("", undo @ 1..) => Some(revision(history, "undo", undo)?),
        (to, 0) if !to.is_empty() => None,
        _ => {
            let text =
                "the rollback needs one target: set either to or undo, or only the id of an object";
            return Err(ApiError::invalid(text).with("field", "to"));
        }
    };
    let (from, to, summary) = match undone {
        Some(undone) => (
            undone,
            Revision(undone.0 - 1),
            format!("undo revision {undone}"),
        ),
        None => {
            let to = point(history, "to", &request.to)?;
            // Revision 0 is the empty catalog. A mistyped date must not delete the objects.
            if to == Revision::ZERO && request.to != "0" {
                let text = format!(
                    "{} is before the first revision: write a later time, or 0 to delete the objects",
                    request.to
                );
                return Err(ApiError::invalid(text).with("field", "to"));
            }
            (
                history.revision(),
                to,
                format!("roll back to revision {to}"),
            )
        }
    };
    if undone.is_none() && filter.selects_all() {
        let objects = history.catalog_at(to)?.objects().collect();
        return Ok((Rollback::Everything(objects), summary));
    }
    let found = history.changes(&filter, from, to, ObjectKey::default())?;
    let changes = found.map(|found| found.map(|(_, change)| change));
    let changes: Vec<_> = changes.collect::<Result<_, _>>()?;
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
