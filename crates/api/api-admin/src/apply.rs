//! Declarative changes: many objects in one revision.
//!
//! A *draft* lists objects, such as trunks and rules, in the state that they should have. `Apply` plans it against this
//! node's catalog, to find the events and all problems. A dry run then only runs the policy tests; otherwise the draft
//! is submitted to the log. The response lists the changes field by field.

use std::collections::{BTreeMap, HashSet};
use std::iter::repeat;
use std::sync::Arc;

use tandem_api_base::auth::{Caller, Grant};
use tandem_api_base::blocking::on_blocking_thread;
use tandem_api_base::commands::Commands;
use tandem_api_base::context::Context;
use tandem_api_base::rooms::check_own_rooms;
use tandem_api_base::signer::SigningKeyGenerator;
use tandem_api_base::warnings::{Warnings, dependent_rules};
use tandem_api_base::{Answer, ApiError, Code, Handles, Outcome};
use tandem_catalog::{
    Command, Event, Object, ObjectId, ProjectCatalog, ProjectEdit, Refusal, Transaction,
    check_expected,
};
use tandem_control_plane::{ControlPlane, StoredKeys, Vault};
use tandem_dispatch::policy_tests::check_change;
use tandem_model::{ApiKeyForm, PolicyTest, Revision, Role, Timestamp, WebhookKey};
use tandem_rooms::Cluster;
use tandem_wire::admin as wire;
use tandem_wire::document::Section;

use crate::explain::from_wire::policy_tests;
use crate::history::effects;
use crate::history::to_wire::compared_tests;
use crate::objects::change::change;
use crate::objects::draft::{DraftPlanner, PlannedPart};
use crate::objects::parts;
use crate::objects::problems::problem;
use crate::objects::projects::ForeignPlan;
use crate::transactions::check_leader_is_upgraded;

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
    rooms: Cluster,
}

/// A draft with the plans for all its projects.
struct PlannedDraft {
    own: PlannedPart,
    foreign: ForeignPlan,
    /// Whether the draft only stores objects of its own project, so that its plan has passed all checks but the tests.
    is_plain: bool,
    warnings: Vec<wire::Problem>,
}

/// The other project, if any, the kind and the id of an object, as [`wire::ObjectChange`] has them.
type ChangeKey = (Option<String>, String, String);

type Changes = (Revision, Vec<wire::ObjectChange>);

impl PlannedDraft {
    fn parts(&self) -> impl Iterator<Item = &PlannedPart> {
        std::iter::once(&self.own).chain(self.foreign.parts.values())
    }

    /// The objects and projects that the draft defines.
    fn defined(&self) -> HashSet<ChangeKey> {
        let key = |project: Option<String>, object: &Object| {
            let id = object.id();
            (project, id.kind().to_owned(), id.as_str().to_owned())
        };
        let mut keys: HashSet<_> = self
            .own
            .draft
            .put
            .iter()
            .map(|one| key(None, one))
            .collect();
        for (project, part) in &self.foreign.parts {
            keys.extend(
                part.draft
                    .put
                    .iter()
                    .map(|one| key(Some(project.to_string()), one)),
            );
        }
        let kind = Section::PROJECTS.kind;
        keys.extend(
            self.foreign
                .defined
                .iter()
                .map(|id| (None, kind.to_owned(), id.to_string())),
        );
        keys
    }
}

impl DraftService {
    pub(crate) fn new(handles: &Handles) -> Self {
        Self {
            plane: handles.plane.clone(),
            commands: handles.commands.clone(),
            warnings: handles.warnings.clone(),
            signing_keys: handles.signing_keys.clone(),
            planner: DraftPlanner::new(handles),
            rooms: handles.rooms.clone(),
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
        let message = request.draft.unwrap_or_default();
        if parts::needs_upgrade(&message) {
            check_leader_is_upgraded(&self.plane, "a draft with projects or deletions")?;
        }
        let caller = context.caller.clone();
        let is_repeat = !request.dry_run && self.is_repeat(&context);
        // Planned here to report all problems at once. The log decides the draft again, against its pending changes.
        let planned = on_blocking_thread(self, move |this| {
            this.plan(&caller, catalog, message, is_repeat)
        });
        let mut planned = planned.await??;
        self.warn(&context, &planned);
        let warnings = std::mem::take(&mut planned.warnings);
        let mut unchanged = planned.defined();
        let tests = request
            .required_tests
            .map(|file| policy_tests(self.plane.vault(), file.tests))
            .transpose()?;
        let (revision, changes) = if request.dry_run {
            self.dry_run(&context, planned, tests).await?
        } else {
            // Not for a dry run, which is how the client learns what would be deleted.
            check_deletions(planned.own.pruned, request.max_deletions)?;
            self.record(&context, planned, tests).await?
        };
        // Not every change is of a drafted object: other rules follow the new name of their target.
        for change in &changes {
            unchanged.remove(&(
                change.in_project.clone(),
                change.kind.clone(),
                change.id.clone(),
            ));
        }
        let message = wire::ApplyResponse {
            recorded: !request.dry_run && !changes.is_empty(),
            changes,
            unchanged: u32::try_from(unchanged.len()).unwrap_or(u32::MAX),
            revision: revision.0,
            warnings,
        };
        Ok(Answer::at(revision, message))
    }

    fn plan(
        &self,
        caller: &Caller,
        catalog: Arc<ProjectCatalog>,
        draft: wire::Draft,
        is_repeat: bool,
    ) -> Result<PlannedDraft, ApiError> {
        let cluster = self.plane.cluster_catalog();
        let (own, foreign) = parts::split(draft, catalog.project_id(), cluster.projects());
        let has_deletions = own.has_deletions();
        let own = self.planner.plan_part(catalog, &cluster, own)?;
        let is_plain = foreign.is_empty() && !has_deletions && own.pruned == 0;
        let foreign = match ForeignPlan::new(&self.planner, caller, &cluster, &own, foreign) {
            // The other projects may have changed since the first attempt. The log answers with the result of that one.
            Err(_) if is_repeat => ForeignPlan::default(),
            foreign => foreign?,
        };
        if !foreign.created.is_empty() {
            // An external server has one namespace of rooms.
            check_own_rooms(&self.rooms)?;
        }
        let mut planned = PlannedDraft {
            own,
            foreign,
            is_plain,
            warnings: Vec::new(),
        };
        planned.warnings = planned
            .parts()
            .flat_map(|part| self.draft_warnings(part))
            .take(MAX_WARNINGS)
            .collect();
        Ok(planned)
    }

    /// Adds the warnings that have no position among the draft's objects, and so are headers.
    fn warn(&self, context: &Context, planned: &PlannedDraft) {
        for part in planned.parts() {
            context.warnings.add(&part.missing);
            // Pruning leaves no rule that is not in the draft.
            if part.pruned == 0 {
                let PlannedPart { plan, before, .. } = part;
                let warnings = self
                    .warnings
                    .about_dependents(&plan.events, before, &plan.catalog);
                context.warnings.add(&warnings);
            }
        }
        for id in planned.foreign.created.keys() {
            context.warnings.add(&[format!(
                "the secret of the new project's first key is not shown: an admin can create a key with `tandem --project {id} key create`"
            )]);
        }
    }

    async fn dry_run(
        &self,
        context: &Context,
        planned: PlannedDraft,
        tests: Option<Vec<PolicyTest>>,
    ) -> Result<Changes, ApiError> {
        if !planned.is_plain {
            let command = self
                .command(planned, tests, SigningKeys::Placeholders)
                .await?;
            let context = context.clone();
            let plan = move |this: &Self| {
                effects::planned(&this.plane, &this.commands, &context, &command)
            };
            return on_blocking_thread(self, plan).await?;
        }
        let PlannedPart { before, plan, .. } = planned.own;
        let mut events = plan.events;
        events.extend(tests.map(|tests| Event::PolicyTestsSet(tests.into())));
        self.commands.check_guard(context, &events)?;
        // A real change is tested when the log decides it. A dry run never gets there, so it runs the tests itself.
        let test = move |this: &Self| -> Result<Changes, ApiError> {
            check_change(&this.plane.routing(), &before, &events)?;
            Ok((
                before.revision(),
                changes_of(this.plane.vault(), &before, &events),
            ))
        };
        on_blocking_thread(self, test).await?
    }

    async fn record(
        &self,
        context: &Context,
        planned: PlannedDraft,
        tests: Option<Vec<PolicyTest>>,
    ) -> Result<Changes, ApiError> {
        let before = Arc::clone(&planned.own.before);
        let command = self.command(planned, tests, SigningKeys::Generated).await?;
        let receipt = self
            .commands
            .execute_without_warnings(context, command)
            .await?;
        let envelope = receipt.envelope;
        let is_foreign = |event: &Event| matches!(event, Event::Project(_) | Event::InProject(..));
        let changes = if envelope.events.iter().any(is_foreign) {
            effects::recorded(&self.plane, receipt.revision).await?
        } else {
            let compare =
                move |this: &Self| changes_of(this.plane.vault(), &before, &envelope.events);
            on_blocking_thread(self, compare).await?
        };
        Ok((receipt.revision, changes))
    }

    async fn command(
        &self,
        planned: PlannedDraft,
        tests: Option<Vec<PolicyTest>>,
        keys: SigningKeys,
    ) -> Result<Command, ApiError> {
        let vault = self.plane.vault();
        let mut own = apply_command(planned.own, keys, &self.signing_keys, vault).await?;
        if let Some(tests) = tests {
            // One envelope for both, so that the new objects must pass the new tests, and not the old ones.
            own = Command::All(vec![own, Command::SetPolicyTests(tests)]);
        }
        let mut projects = BTreeMap::new();
        for (id, update) in planned.foreign.updated {
            projects.insert(id, ProjectEdit::Update(Box::new(update)));
        }
        for (id, settings) in planned.foreign.created {
            let secret =
                vault.seal_api_secret(&StoredKeys::new_secret(ApiKeyForm::LiveKit), Role::Editor);
            projects.insert(id, ProjectEdit::Create(Box::new(settings), secret));
        }
        let mut parts = BTreeMap::new();
        for (id, part) in planned.foreign.parts {
            // No two projects may sign with the same key.
            let generator = SigningKeyGenerator::default();
            parts.insert(id, apply_command(part, keys, &generator, vault).await?);
        }
        Ok(Transaction {
            own,
            projects,
            parts,
        }
        .into_command())
    }

    fn is_repeat(&self, context: &Context) -> bool {
        context
            .event_id
            .as_ref()
            .is_some_and(|id| self.plane.has_recorded(id) || self.plane.unchanged_at(id).is_some())
    }

    /// Refuses to plan against another revision than the expected one. The log checks again when it decides.
    fn check_expected(&self, context: &Context, catalog: &ProjectCatalog) -> Result<(), Refusal> {
        // A repeated request has advanced the revision itself.
        let is_repeat = self.is_repeat(context);
        check_expected(catalog, context.expected_revision.filter(|_| !is_repeat))
    }

    /// Each warning once, for the first object that has it.
    fn draft_warnings(&self, part: &PlannedPart) -> Vec<wire::Problem> {
        let plan = &part.plan;
        let after = &plan.catalog;
        let affected: HashSet<_> = dependent_rules(&plan.events, &part.before, after)
            .iter()
            .map(|rule| ObjectId::DispatchRule(rule.id.clone()))
            .chain(plan.events.iter().filter_map(Event::object_id))
            .collect();
        let mut seen = HashSet::new();
        part.positions
            .iter()
            .zip(&part.draft.put)
            .filter(|(index, object)| {
                **index < MAX_ALWAYS_CHECKED || affected.contains(&object.id())
            })
            .flat_map(|(index, object)| repeat(*index).zip(self.warnings.about(object, after)))
            .filter(|(_, text)| seen.insert(text.clone()))
            .take(MAX_WARNINGS)
            .map(|(index, text)| problem(index, &ApiError::invalid(text)))
            .collect()
    }
}

/// The signing key that the first webhook of a project creates. The log's decision cannot generate it.
#[derive(Clone, Copy)]
enum SigningKeys {
    Generated,
    /// For a dry run, because the generation takes up to seconds.
    Placeholders,
}

async fn apply_command(
    part: PlannedPart,
    keys: SigningKeys,
    generator: &SigningKeyGenerator,
    vault: &Vault,
) -> Result<Command, ApiError> {
    let mut draft = part.draft;
    if draft.needs_webhook_key(&part.before) {
        draft.webhook_key = Some(Box::new(match keys {
            SigningKeys::Generated => generator.key(vault).await?,
            SigningKeys::Placeholders => WebhookKey {
                public: Box::default(),
                private: vault.seal_signing_key(""),
                created_at: Timestamp::default(),
            },
        }));
    }
    Ok(Command::Apply(Box::new(draft)))
}

fn check_deletions(count: usize, max: u32) -> Result<(), ApiError> {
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

fn changes_of(vault: &Vault, before: &ProjectCatalog, events: &[Event]) -> Vec<wire::ObjectChange> {
    events
        .iter()
        .filter_map(|event| change_of(vault, before, event))
        .collect()
}

fn change_of(vault: &Vault, before: &ProjectCatalog, event: &Event) -> Option<wire::ObjectChange> {
    if let Event::PolicyTestsSet(tests) = event {
        let former = before.policy_tests();
        return (former != tests).then(|| compared_tests(former, tests));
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
            ..wire::ObjectChange::default()
        })
    })
}
