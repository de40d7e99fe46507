//! Declarative changes: many objects in one revision.
//!
//! A *draft* lists objects, such as trunks and rules, in the state that they should have. `Apply` plans it against this
//! node's catalog, to find the events and all problems. A dry run then only runs the policy tests; otherwise the draft
//! is submitted to the log. The response lists the changes field by field.

use std::collections::HashSet;
use std::iter::repeat;
use std::sync::Arc;

use tandem_api_base::auth::Grant;
use tandem_api_base::blocking::on_blocking_thread;
use tandem_api_base::commands::Commands;
use tandem_api_base::context::Context;
use tandem_api_base::signer::SigningKeyGenerator;
use tandem_api_base::warnings::{Warnings, dependent_rules};
use tandem_api_base::{Answer, ApiError, Code, Handles, Outcome};
use tandem_catalog::{
    Command, Draft, Event, Object, ObjectId, Plan, ProjectCatalog, Refusal, check_expected,
};
use tandem_control_plane::{ControlPlane, Vault};
use tandem_dispatch::policy_tests::check_change;
use tandem_model::Revision;
use tandem_wire::admin as wire;

use crate::explain::from_wire::policy_tests;
use crate::history::to_wire::setting;
use crate::objects::change::change;
use crate::objects::draft::DraftPlanner;
use crate::objects::problems::problem;

/// The most warnings in a response.
const MAX_WARNINGS: usize = 20;
/// So many objects of a draft get their warnings even if they are unchanged. `tandem doctor` finds the problems of the others.
const MAX_ALWAYS_CHECKED: usize = 100;

/// The method `Apply`.
#[derive(Clone)]
pub(crate) struct DraftService {
    plane: ControlPlane,
    commands: Commands,
    warnings: Warnings,
    signing_keys: SigningKeyGenerator,
    planner: DraftPlanner,
}

impl DraftService {
    pub(crate) fn new(handles: &Handles) -> Self {
        Self {
            plane: handles.plane.clone(),
            commands: handles.commands.clone(),
            warnings: handles.warnings.clone(),
            signing_keys: handles.signing_keys.clone(),
            planner: DraftPlanner::new(handles),
        }
    }

    pub(crate) async fn apply(
        &self,
        context: &Context,
        request: wire::ApplyRequest,
    ) -> Outcome<wire::ApplyResponse> {
        // Also for a dry run, whose plan reveals whether a guessed password is the stored one.
        context.caller.check(Grant::SipAdmin)?;
        let mut context = context.with_comment(&request.comment)?;
        let expected = request.expected_revision.map(Revision);
        context.expected_revision = expected.or(context.expected_revision);
        let catalog = if request.dry_run {
            self.plane.catalog()
        } else {
            self.commands.catalog_before(&context).await?
        };
        self.check_expected(&context, &catalog)?;
        let base = Arc::clone(&catalog);
        let message = request.draft.unwrap_or_default();
        // Planned here to report all problems at once. The log decides the draft again, against its pending changes.
        let planned = on_blocking_thread(self, move |this| {
            this.planner
                .plan_draft(&base, message)
                .map(|(draft, plan)| {
                    let warnings = this.draft_warnings(&draft, &base, &plan);
                    (draft, plan, warnings)
                })
        });
        let (mut draft, plan, warnings) = planned.await??;
        let mut unchanged: HashSet<_> = draft.put.iter().map(Object::id).collect();
        // A rule that is not in the draft has no position there, so its warning is a header. Pruning leaves no such rule.
        if draft.delete.is_empty() {
            context.warnings.add(&self.warnings.about_dependents(
                &plan.events,
                &catalog,
                &plan.catalog,
            ));
        }
        let tests = request
            .required_tests
            .map(|file| policy_tests(self.plane.vault(), file.tests))
            .transpose()?;
        let (revision, events) = if request.dry_run {
            let base = Arc::clone(&catalog);
            let mut events = plan.events;
            events.extend(tests.map(|tests| Event::PolicyTestsSet(tests.into())));
            // A real change is tested when the log decides it. A dry run never gets there, so it runs the tests itself.
            let checked = on_blocking_thread(self, move |this| {
                check_change(&this.plane.routing(), &base, &events).map(|()| events)
            });
            (catalog.revision(), checked.await??)
        } else {
            // Not for a dry run, which is how the client learns what would be deleted.
            check_deletions(&draft, request.max_deletions)?;
            // The first webhook creates the cluster's signing key. The log's decision cannot generate it.
            if draft.needs_webhook_key(&catalog) {
                let key = self.signing_keys.key(self.plane.vault()).await?;
                draft.webhook_key = Some(Box::new(key));
            }
            let mut command = Command::Apply(Box::new(draft));
            if let Some(tests) = tests {
                // One envelope for both, so that the new objects must pass the new tests, and not the old ones.
                command = Command::All(vec![command, Command::SetPolicyTests(tests)]);
            }
            let receipt = self
                .commands
                .execute_without_warnings(&context, command)
                .await?;
            (receipt.revision, receipt.envelope.events.clone())
        };
        // Not every event is about a drafted object: other rules follow the new name of their target.
        for id in events.iter().filter_map(Event::object_id) {
            unchanged.remove(&id);
        }
        let changes = on_blocking_thread(self, move |this| {
            let changes = events
                .iter()
                .filter_map(|event| change_of(this.plane.vault(), &catalog, event));
            changes.collect::<Vec<_>>()
        })
        .await?;
        let message = wire::ApplyResponse {
            recorded: !request.dry_run && !changes.is_empty(),
            changes,
            unchanged: u32::try_from(unchanged.len()).unwrap_or(u32::MAX),
            revision: revision.0,
            warnings,
        };
        Ok(Answer::at(revision, message))
    }

    /// Refuses to plan against another revision than the expected one. The log checks again when it decides.
    fn check_expected(&self, context: &Context, catalog: &ProjectCatalog) -> Result<(), Refusal> {
        // A repeated request has advanced the revision itself.
        let is_repeat = context
            .event_id
            .as_ref()
            .is_some_and(|id| self.plane.has_recorded(id));
        check_expected(catalog, context.expected_revision.filter(|_| !is_repeat))
    }

    /// Each warning once, for the first object that has it.
    fn draft_warnings(
        &self,
        draft: &Draft,
        before: &ProjectCatalog,
        plan: &Plan,
    ) -> Vec<wire::Problem> {
        let after = &plan.catalog;
        let affected: HashSet<_> = dependent_rules(&plan.events, before, after)
            .iter()
            .map(|rule| ObjectId::DispatchRule(rule.id.clone()))
            .chain(plan.events.iter().filter_map(Event::object_id))
            .collect();
        let mut seen = HashSet::new();
        draft
            .put
            .iter()
            .enumerate()
            .filter(|(index, object)| {
                *index < MAX_ALWAYS_CHECKED || affected.contains(&object.id())
            })
            .flat_map(|(index, object)| repeat(index).zip(self.warnings.about(object, after)))
            .filter(|(_, text)| seen.insert(text.clone()))
            .take(MAX_WARNINGS)
            .map(|(index, text)| problem(index, &ApiError::invalid(text)))
            .collect()
    }
}

fn check_deletions(draft: &Draft, max: u32) -> Result<(), ApiError> {
    let count = draft.delete.len();
    if count <= max as usize {
        return Ok(());
    }
    let text = format!(
        "pruning would delete {count} objects, and max_deletions is {max}: review the plan, then raise the limit"
    );
    Err(ApiError::new(Code::FailedPrecondition, text)
        .with("field", "max_deletions")
        .with("deletions", count.to_string()))
}

fn change_of(vault: &Vault, before: &ProjectCatalog, event: &Event) -> Option<wire::ObjectChange> {
    if let Event::PolicyTestsSet(tests) = event {
        return setting(event).filter(|_| before.policy_tests() != tests);
    }
    let id = event.object_id()?;
    let after = event.object();
    change(vault, before.object(&id).as_ref(), after.as_ref()).or_else(|| {
        // The request is a repeat, and `before` already has the result of the event, so the former values are unknown.
        let action = match after.clone().map(Event::created) {
            Some(created) if created == *event => "create",
            Some(_) => "update",
            None => "delete",
        };
        Some(wire::ObjectChange {
            action: action.to_owned(),
            kind: id.kind().to_owned(),
            id: id.as_str().to_owned(),
            name: after.as_ref().map_or("", Object::name).to_owned(),
            fields: Vec::new(),
        })
    })
}
