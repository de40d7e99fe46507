//! Reads a draft: finds the ids of its objects, resolves their references to trunks, and plans the result.
//!
//! A *draft* lists objects, such as trunks and rules, in the state that they should have. With `prune`, all other
//! objects are deleted. An object may have only a name, and may refer to trunks by name.
//!
//! The steps are: give each object an id; collect the names of the trunks that will exist; replace names by ids, and
//! convert each object; let the catalog *plan* the draft, which validates it and finds its events. Problems are
//! collected along the way, so that one response reports many.

use std::collections::hash_map::Entry;
use std::collections::{BTreeSet, HashMap};
use std::sync::Arc;

use tandem_api_base::commands::targets;
use tandem_api_base::{ApiError, Handles};
use tandem_catalog::{
    ClusterCatalog, Draft, Object, ObjectId, Plan, Problem, ProjectCatalog, Refusal, plan,
    rule_targets,
};
use tandem_control_plane::{ControlPlane, Vault};
use tandem_model::list_entry::{ANY, NONE};
use tandem_model::{ACCOUNTS_TRUNK, AccountId, DispatchRuleId, TrunkId, attribute};
use tandem_sip_proto::RefusedNetworks;
use tandem_telemetry::now;
use tandem_wire::admin as wire;
use tandem_wire::admin::object::Kind;
use tandem_wire::document::{Section, child};

use super::change::change;
use super::deletions::Deletions;
use super::names::{Names, OUTBOUND_TARGETS};
use super::parts::{self, DraftPart};
use super::problems::{position, problem, refused, wrong};
use super::{from_wire, problems, to_wire};

/// The part of a draft in one project, with its plan.
pub(crate) struct PlannedPart {
    /// The catalog that the plan is based on.
    pub(crate) before: Arc<ProjectCatalog>,
    pub(crate) draft: Draft,
    pub(crate) plan: Plan,
    /// The position in the request of each object of `draft.put`.
    pub(crate) positions: Vec<usize>,
    /// The number of deleted objects that the request does not name.
    pub(crate) pruned: usize,
    /// Warnings about objects to delete that do not exist.
    pub(crate) missing: Vec<String>,
}

/// Reads drafts, and plans their changes.
#[derive(Clone)]
pub(crate) struct DraftPlanner {
    plane: ControlPlane,
    refused: RefusedNetworks,
}

impl DraftPlanner {
    pub(crate) fn new(handles: &Handles) -> Self {
        Self {
            plane: handles.plane.clone(),
            refused: handles.refused.clone(),
        }
    }

    /// The catalog as it would be after the changes that a draft makes to its objects.
    ///
    /// # Errors
    /// As [`Self::plan_part`].
    pub(crate) fn drafted_catalog(
        &self,
        catalog: &ProjectCatalog,
        draft: wire::Draft,
    ) -> Result<ProjectCatalog, ApiError> {
        let cluster = self.plane.cluster_catalog();
        let (own, _) = parts::split(draft, catalog.project_id(), cluster.projects());
        let planned = self.plan_part(Arc::new(catalog.clone()), &cluster, own)?;
        Ok(planned.plan.catalog)
    }

    /// Reads and plans a draft. The time grows with the draft, and with the objects that it prunes, so call it on a blocking thread.
    ///
    /// # Errors
    /// `invalid_argument` with the problems of the draft.
    pub(crate) fn plan_part(
        &self,
        catalog: Arc<ProjectCatalog>,
        cluster: &ClusterCatalog,
        part: DraftPart,
    ) -> Result<PlannedPart, ApiError> {
        let Deletions { found, missing } = Deletions::find(&catalog, &part.delete)?;
        let named = found.len();
        let (positions, objects): (Vec<_>, Vec<_>) = part.objects.into_iter().unzip();
        let in_request = |index: u32| position(positions[index as usize]);
        let reader = DraftReader::new(self.plane.vault(), &self.refused, &catalog, cluster);
        let (draft, plan) = reader
            .plan(objects, found, part.prune)
            .map_err(|mut found| {
                for problem in &mut found {
                    problem.index = in_request(problem.index);
                    problem.other_index = problem.other_index.map(in_request);
                }
                problems::error(found)
            })?;
        Ok(PlannedPart {
            before: catalog,
            pruned: draft.delete.len() - named,
            draft,
            plan,
            positions,
            missing,
        })
    }
}

/// The problems that an empty cluster would find in these objects, at most one for each.
#[must_use]
pub fn check_objects(objects: Vec<wire::Object>) -> Vec<wire::Problem> {
    // Any key will do, because nothing that is sealed here is stored.
    let vault = Vault::from_key(rand::random());
    let refused = RefusedNetworks::default();
    let cluster = ClusterCatalog::default();
    let prune = false;
    DraftReader::new(&vault, &refused, cluster.default_project(), &cluster)
        .plan(objects, BTreeSet::new(), prune)
        .err()
        .unwrap_or_default()
}

/// Keeps a rule open or closed by hand, unless the draft names that attribute, or removes the rule's target for closed
/// hours. Otherwise each deployment of a file would undo what an operator has just decided.
fn keep_override(message: &mut wire::Object, stored: Option<&Object>) {
    if let (Some(Kind::DispatchRule(rule)), Some(Object::DispatchRule(stored))) =
        (&mut message.kind, stored)
        && let Some(state) = stored.spec.attributes.get(attribute::HOURS_OVERRIDE)
        && rule.attributes.contains_key(attribute::HOURS_CLOSED)
    {
        rule.attributes
            .entry(attribute::HOURS_OVERRIDE.to_owned())
            .or_insert_with(|| state.to_string());
    }
}

struct DraftReader<'a> {
    vault: &'a Vault,
    refused: &'a RefusedNetworks,
    catalog: &'a ProjectCatalog,
    /// Only for the ids that other projects have taken.
    cluster: &'a ClusterCatalog,
    /// The position of each object in the request.
    positions: HashMap<ObjectId, usize>,
    problems: Vec<wire::Problem>,
}

impl<'a> DraftReader<'a> {
    fn new(
        vault: &'a Vault,
        refused: &'a RefusedNetworks,
        catalog: &'a ProjectCatalog,
        cluster: &'a ClusterCatalog,
    ) -> Self {
        Self {
            vault,
            refused,
            catalog,
            cluster,
            positions: HashMap::new(),
            problems: Vec::new(),
        }
    }

    fn plan(
        mut self,
        objects: Vec<wire::Object>,
        deleted: BTreeSet<ObjectId>,
        prune: bool,
    ) -> Result<(Draft, Plan), Vec<wire::Problem>> {
        let draft = self.read(objects, deleted, prune);
        // Planned even if some objects could not be read, so that one response also has the problems of the others.
        match plan(self.catalog, &draft, now()) {
            Ok(plan) if self.problems.is_empty() => return Ok((draft, plan)),
            Ok(_) => {}
            Err(problems) => {
                for Problem { index, refusal } in problems {
                    let object = &draft.put[index];
                    if self.problems.is_empty() || !names_unread_target(object, &draft) {
                        self.refuse(&object.id(), refusal);
                    }
                }
            }
        }
        Err(self.problems)
    }

    /// Leaves out the objects with problems.
    fn read(
        &mut self,
        objects: Vec<wire::Object>,
        deleted: BTreeSet<ObjectId>,
        prune: bool,
    ) -> Draft {
        let objects = self.identify(objects);
        for id in &deleted {
            if let Some(&index) = self.positions.get(id) {
                let text = format!(
                    "{id} is both defined and deleted: leave out the deletion, because the definition replaces the stored object"
                );
                self.problems.push(problem(index, &wrong("id", text)));
            }
        }
        let mut draft = Draft::default();
        if prune {
            let stored = self.catalog.objects().map(|stored| stored.id());
            draft.delete = stored
                .filter(|id| !self.positions.contains_key(id))
                .collect();
        } else {
            draft.delete.extend(deleted.iter().cloned());
        }
        // The draft must not refer to the objects that it deletes.
        let kept = (!prune).then_some(self.catalog);
        let mut names = Names::new(self.catalog.project_id(), kept).without(deleted);
        // All trunks are named before any object is read, so that a reference may precede its trunk in the draft.
        for (id, object) in &objects {
            match &object.kind {
                Some(Kind::InboundTrunk(trunk)) => names.insert(id, &trunk.name),
                Some(Kind::OutboundTrunk(trunk)) => names.insert(id, &trunk.name),
                Some(Kind::RouteSet(set)) => names.insert(id, &set.name),
                Some(_) | None => {}
            }
        }
        for lent in self.catalog.lent_objects() {
            names.insert_lent(&lent);
        }
        for (id, object) in objects {
            match self.object(&id, object, &names) {
                Ok(object) => draft.put.push(object),
                Err(error) => {
                    self.problems.push(problem(self.positions[&id], &error));
                    // The draft fails anyway. Its stored version is taken out of the plan, so that the calls which that
                    // version matches cause no false conflicts.
                    draft.delete.push(id);
                }
            }
        }
        draft.normalize(self.catalog);
        // A secret that is sealed again has other bytes, which are not a change.
        for object in &mut draft.put {
            if let Some(stored) = self.catalog.object(&object.id())
                && change(self.vault, Some(&stored), Some(object)).is_none()
            {
                *object = stored;
            }
        }
        draft
    }

    fn identify(&mut self, objects: Vec<wire::Object>) -> Vec<(ObjectId, wire::Object)> {
        let stored = Names::new(self.catalog.project_id(), Some(self.catalog));
        let mut identified = Vec::with_capacity(objects.len());
        for (index, object) in objects.into_iter().enumerate() {
            let id = match &object.kind {
                Some(kind) => stored.identify(kind, self.catalog.accounts(), self.cluster),
                None => Err(wrong(
                    "",
                    "the object is empty: set a trunk, a route set, a rule, an account, a route or a webhook",
                )),
            };
            match id.map(|id| self.positions.entry(id)) {
                Ok(Entry::Vacant(entry)) => {
                    identified.push((entry.key().clone(), object));
                    entry.insert(index);
                }
                Ok(Entry::Occupied(first)) => {
                    let text = format!(
                        "{} is defined twice: remove one, or give each its own id",
                        first.key()
                    );
                    self.problems.push(wire::Problem {
                        other_index: Some(position(*first.get())),
                        ..problem(index, &wrong("id", text))
                    });
                }
                Err(error) => self.problems.push(problem(index, &error)),
            }
        }
        identified
    }

    fn object(
        &self,
        id: &ObjectId,
        mut message: wire::Object,
        names: &Names<'_>,
    ) -> Result<Object, ApiError> {
        // Otherwise a plan without changes would confirm a guess of the operator's password.
        if TrunkId::try_new(id.as_str()).is_ok_and(|id| self.catalog.is_lent(&id)) {
            let text =
                format!("{id} is a lent carrier, which only the operator can change: leave it out");
            return Err(wrong("id", text));
        }
        let stored = self.catalog.object(id);
        for (section, field, text) in references(&mut message) {
            match names.resolve(section, &field, text) {
                Ok(id) => *text = id,
                Err(_) if self.was_dangling(stored.as_ref(), section, text) => {}
                Err(error) => return Err(error),
            }
        }
        keep_override(&mut message, stored.as_ref());
        let object = from_wire::object(self.vault, id.clone(), message, stored.as_ref())?;
        targets::check_object(&object, self.catalog, self.refused)?;
        Ok(object)
    }

    /// Whether the stored object already refers to this missing trunk. Its export must still apply.
    fn was_dangling(&self, stored: Option<&Object>, section: Section, trunk: &str) -> bool {
        let (Some(stored), Ok(id)) = (stored, TrunkId::try_new(trunk)) else {
            return false;
        };
        let exists = if section == Section::INBOUND_TRUNKS {
            self.catalog.inbound_trunk(&id).is_some()
        } else {
            self.catalog.is_outbound_target(&id)
        };
        let mut stored = to_wire::object(self.vault, stored);
        !exists
            && references(&mut stored)
                .iter()
                .any(|(_, _, text)| **text == trunk)
    }

    fn refuse(&mut self, id: &ObjectId, refusal: Refusal) {
        let other = match (&refusal, id) {
            (Refusal::Conflict { other, .. }, ObjectId::DispatchRule(_)) => {
                DispatchRuleId::try_new(other)
                    .ok()
                    .map(ObjectId::DispatchRule)
            }
            (Refusal::Conflict { other, .. }, ObjectId::Account(_)) => {
                AccountId::try_new(other).ok().map(ObjectId::Account)
            }
            (Refusal::Conflict { other, .. }, _) => {
                // Trunks conflict over called numbers, which only inbound trunks claim.
                TrunkId::try_new(other).ok().map(ObjectId::InboundTrunk)
            }
            _ => None,
        };
        let other = other.and_then(|other| self.positions.get(&other).copied());
        self.problems.push(wire::Problem {
            other_index: other.map(position),
            ..problem(self.positions[id], &refused(id, refusal))
        });
    }
}

/// Whether a route set or a rule may have a target that could not be read, and that the plan therefore takes for missing.
fn names_unread_target(object: &Object, draft: &Draft) -> bool {
    // The plan does not know the name of an unread rule, so any target may be meant.
    if let Object::DispatchRule(rule) = object {
        return !rule_targets(&rule.spec).is_empty();
    }
    let Object::RouteSet(set) = object else {
        return false;
    };
    let is_unread = |id: &TrunkId| draft.delete.iter().any(|gone| gone.as_str() == id.as_str());
    set.spec.target_ids().any(is_unread)
}

/// The fields that refer to trunks: the kind of trunk, the field's path and its value.
fn references(object: &mut wire::Object) -> Vec<(Section, String, &mut String)> {
    let mut found = Vec::new();
    let (field, outbound) = match &mut object.kind {
        Some(Kind::InboundTrunk(trunk)) => {
            ("refer_trunk_id".to_owned(), trunk.refer_trunk_id.as_mut())
        }
        Some(Kind::OutboundTrunk(trunk)) => {
            ("refer_trunk_id".to_owned(), trunk.refer_trunk_id.as_mut())
        }
        Some(Kind::DispatchRule(rule)) => {
            let section = if object
                .rule_options
                .as_ref()
                .is_some_and(|options| options.outbound)
            {
                Section::OUTBOUND_TRUNKS
            } else {
                Section::INBOUND_TRUNKS
            };
            let ids = rule.trunk_ids.iter_mut().enumerate();
            // No trunk has these ids, so they cannot be resolved.
            let ids = ids.filter(|(_, id)| ![ACCOUNTS_TRUNK, ANY, NONE].contains(&id.as_str()));
            found.extend(ids.map(|(index, id)| (section, child("trunk_ids", index), id)));
            for (key, id) in &mut rule.attributes {
                if attribute::names_trunk(key) && !id.is_empty() {
                    found.push((OUTBOUND_TARGETS, child("attributes", key), id));
                }
            }
            return found;
        }
        Some(Kind::RouteSet(set)) => return targets_of(set),
        Some(Kind::Account(account)) => (
            "outbound_trunk_id".to_owned(),
            Some(&mut account.outbound_trunk_id),
        ),
        Some(Kind::CountryRoute(_) | Kind::Webhook(_) | Kind::Project(_)) | None => return found,
    };
    let outbound = outbound.filter(|id| !id.is_empty());
    found.extend(outbound.map(|id| (OUTBOUND_TARGETS, field, id)));
    found
}

fn targets_of(set: &mut wire::RouteSet) -> Vec<(Section, String, &mut String)> {
    let mut found = Vec::new();
    for (route_index, route) in set.routes.iter_mut().enumerate() {
        for (index, target) in route.targets.iter_mut().enumerate() {
            let field = format!("routes.{route_index}.targets.{index}.trunk_id");
            found.push((OUTBOUND_TARGETS, field, &mut target.trunk_id));
        }
    }
    found
}
