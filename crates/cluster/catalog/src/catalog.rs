//! The catalogs: the settings of one project, and those of the whole cluster, as the sum of the recorded events.
//!
//! An *envelope* has the events of one change, and applying it advances the *revision* by one. To *fold* an event is to
//! apply it to the maps and to their indexes.
//!
//! Indexes lead to objects from phone numbers, from names and references, and from claims. A *claim* is one combination
//! of PIN, trunk, caller and called number that an inbound trunk or a dispatch rule matches. Two rules conflict if
//! they share a claim, and two trunks if they also share a source.

pub(crate) mod cluster;
mod lending;
mod limits;
pub(crate) mod lookup;
pub(crate) mod names;
pub(crate) mod projects;
pub(crate) mod secrets;
pub(crate) mod targets;
#[cfg(test)]
mod tests;

use std::sync::Arc;

use imbl::OrdMap;
use imbl::ordmap::DiffItem;
use tandem_model::list_entry::{ANY, NONE};
use tandem_model::{
    ApiKeyId, CountryRoute, Destination, DispatchRule, DispatchRuleId, InboundTrunk, OutboundTrunk,
    PhoneNumber, PolicyTest, Project, ProjectId, ProjectSpec, ProjectState, Residency, Revision,
    RouteSet, Timestamp, TrunkId, Webhook, WebhookId, WebhookKey, international_prefix,
};

use self::targets::TargetIndex;
use crate::change::changed_keys;
use crate::claims::{Claim, ClaimIndex, Scope};
use crate::hash_index::HashIndex;
use crate::lent::LentCarriers;
use crate::number_owners::{NumberOwners, Pattern};
use crate::numbers::{NumberIndex, contains_number};
use crate::object::stamps;
use crate::{Accounts, Change, Event, Object, ObjectId};

/// The trunks, route sets, rules, country routes, webhooks and accounts of one project at one revision, and the carriers
/// that are lent to it. Cloning it is cheap: the maps share structure.
///
/// No other project can be reached from it. So code that takes one needs no filter, and an id of another project is one
/// that does not exist.
#[derive(Clone, Default, Debug)]
pub struct ProjectCatalog {
    /// `None` for the default project.
    project: Option<Arc<Project>>,
    revision: Revision,
    revisions_since_change: u64,
    inbound_trunks: OrdMap<TrunkId, Arc<InboundTrunk>>,
    outbound_trunks: OrdMap<TrunkId, Arc<OutboundTrunk>>,
    route_sets: OrdMap<TrunkId, Arc<RouteSet>>,
    dispatch_rules: OrdMap<DispatchRuleId, Arc<DispatchRule>>,
    country_routes: OrdMap<Destination, Arc<CountryRoute>>,
    webhooks: OrdMap<WebhookId, Arc<Webhook>>,
    accounts: Accounts,
    webhook_key: Option<Arc<WebhookKey>>,
    policy_tests: Arc<[PolicyTest]>,
    trunk_claims: ClaimIndex<TrunkId>,
    rule_claims: ClaimIndex<DispatchRuleId>,
    inbound_numbers: NumberIndex<TrunkId>,
    outbound_numbers: NumberIndex<TrunkId>,
    registered_users: NumberIndex<TrunkId>,
    rule_numbers: NumberIndex<DispatchRuleId>,
    rule_targets: TargetIndex,
    /// The keys are those of [`lookup`].
    lookup: HashIndex<ObjectId>,
    /// The number of rules that forward to the dialled number.
    dial_out_rules: usize,
    /// The operator's trunks and route sets that the project may use. They are not among its objects.
    lent: Arc<LentCarriers>,
    /// Replaces `lent` in [`Self::redacted`], which every request of the project needs.
    lent_redacted: Arc<LentCarriers>,
    /// The operator's country routes, which bind the calls over lent trunks.
    lender_routes: OrdMap<Destination, Arc<CountryRoute>>,
    /// The numbers that are reserved for the project.
    reserved: NumberOwners,
    /// The rule work of all objects. It is not counted for the default project, which has no limit.
    rule_work: u64,
}

impl ProjectCatalog {
    fn closed(id: ProjectId) -> Self {
        let project = Project {
            id,
            stamps: stamps(None, Timestamp::default()),
            first_key: ApiKeyId::from_random(0),
            spec: ProjectSpec {
                state: ProjectState::Closed,
                ..ProjectSpec::default()
            },
        };
        Self {
            project: Some(Arc::new(project)),
            ..Self::default()
        }
    }

    /// The project that has this catalog; `None` for the default project.
    #[must_use]
    pub fn project(&self) -> Option<&Arc<Project>> {
        self.project.as_ref()
    }

    /// The id of the project that has this catalog.
    #[must_use]
    pub fn project_id(&self) -> ProjectId {
        self.project().map(|project| project.id).unwrap_or_default()
    }

    /// Whether this API key was created with the catalog's project. It may manage the keys of agents and viewers.
    #[must_use]
    pub fn is_first_key(&self, key: &str) -> bool {
        self.project()
            .is_some_and(|project| project.first_key.as_str() == key)
    }

    /// The regions that the calls of this catalog's project never leave.
    #[must_use]
    pub fn residency(&self) -> Residency {
        self.project()
            .map(|project| project.spec.residency.clone())
            .unwrap_or_default()
    }

    /// Whether the operator has reserved this number, prefix or range for the catalog's project.
    #[must_use]
    pub fn has_reserved(&self, entry: &PhoneNumber) -> bool {
        Pattern::of(entry)
            .iter()
            .all(|pattern| self.reserved.owner(pattern).is_some())
    }

    /// The revision of these objects.
    #[must_use]
    pub fn revision(&self) -> Revision {
        self.revision
    }

    /// How many of the latest revisions change no setting of the project: those of other projects, and
    /// [bookkeeping](crate::Envelope::is_bookkeeping).
    #[must_use]
    pub fn revisions_since_change(&self) -> u64 {
        self.revisions_since_change
    }

    /// The inbound trunk of this id, which may be a lent one.
    #[must_use]
    pub fn inbound_trunk(&self, id: &TrunkId) -> Option<&Arc<InboundTrunk>> {
        self.inbound_trunks
            .get(id)
            .or_else(|| self.lent.inbound_trunks().get(id))
    }

    /// The outbound trunk of this id, which may be a lent one.
    #[must_use]
    pub fn outbound_trunk(&self, id: &TrunkId) -> Option<&Arc<OutboundTrunk>> {
        self.outbound_trunks
            .get(id)
            .or_else(|| self.lent.outbound_trunks().get(id))
    }

    /// The route set of this id, which may be a lent one.
    #[must_use]
    pub fn route_set(&self, id: &TrunkId) -> Option<&Arc<RouteSet>> {
        self.route_sets
            .get(id)
            .or_else(|| self.lent.route_sets().get(id))
    }

    /// Route sets by ascending id.
    pub fn route_sets(
        &self,
    ) -> impl DoubleEndedIterator<Item = &Arc<RouteSet>> + ExactSizeIterator {
        self.route_sets.values()
    }

    /// Whether calls can leave through this id: it belongs to an outbound trunk or to a route set that the project may choose.
    #[must_use]
    pub fn is_outbound_target(&self, id: &TrunkId) -> bool {
        (self.outbound_trunk(id).is_some() || self.route_set(id).is_some())
            && !self.is_lent_indirectly(id)
    }

    /// Trunks of both directions and route sets share one space of ids.
    pub(crate) fn is_free_trunk_id(&self, id: &TrunkId) -> bool {
        ![NONE, ANY].contains(&id.as_str())
            && !self.inbound_trunks.contains_key(id)
            && !self.is_outbound_target(id)
    }

    /// Whether any object but a country route has this id.
    pub(crate) fn has_id(&self, id: &str) -> bool {
        self.inbound_trunks.contains_key(id)
            || self.outbound_trunks.contains_key(id)
            || self.route_sets.contains_key(id)
            || self.dispatch_rules.contains_key(id)
            || self.webhooks.contains_key(id)
            || self.accounts.by_id(id).is_some()
    }

    /// The dispatch rule of this id.
    #[must_use]
    pub fn dispatch_rule(&self, id: &DispatchRuleId) -> Option<&Arc<DispatchRule>> {
        self.dispatch_rules.get(id)
    }

    /// The entry for exactly this destination, without falling back to the default entry.
    #[must_use]
    pub fn country_route(&self, destination: Destination) -> Option<&Arc<CountryRoute>> {
        self.country_routes.get(&destination)
    }

    /// Whether an own inbound trunk lists a number, or one with the same hash. It does not read the trunk's list.
    #[must_use]
    pub fn may_list_number(&self, trunk: &TrunkId, number: &PhoneNumber) -> bool {
        self.inbound_numbers.is_candidate(trunk, number)
    }

    /// The inbound trunks that name a number, by ascending id, and then such lent ones.
    pub fn inbound_trunks_of_number<'a>(
        &'a self,
        number: &'a PhoneNumber,
    ) -> impl Iterator<Item = &'a Arc<InboundTrunk>> {
        let trunks = self.inbound_numbers.candidates(number);
        let trunks = trunks.filter_map(|id| self.inbound_trunks.get(id));
        let trunks = trunks.chain(self.lent_inbound_trunks());
        trunks.filter(move |trunk| contains_number(&trunk.spec.numbers, number))
    }

    /// The outbound trunks that name a number, by ascending id, and then such lent ones.
    pub fn outbound_trunks_of_number<'a>(
        &'a self,
        number: &'a PhoneNumber,
    ) -> impl Iterator<Item = &'a Arc<OutboundTrunk>> {
        let trunks = self.outbound_numbers.candidates(number);
        let trunks = trunks.filter_map(|id| self.outbound_trunks.get(id));
        let trunks = trunks.chain(self.lent_trunks());
        trunks.filter(move |trunk| contains_number(&trunk.spec.numbers, number))
    }

    /// Whether an outbound trunk registers with this user in its Contact.
    #[must_use]
    pub fn registers_as(&self, user: &str) -> bool {
        self.registered_users
            .candidates(&PhoneNumber::new(user))
            .filter_map(|id| self.outbound_trunks.get(id))
            .any(|trunk| trunk.spec.registered_user() == Some(user))
    }

    /// The rules of either direction that name a number, by ascending id.
    pub fn rules_of_number<'a>(
        &'a self,
        number: &'a PhoneNumber,
    ) -> impl Iterator<Item = &'a Arc<DispatchRule>> {
        let rules = self.rule_numbers.candidates(number);
        let rules = rules.filter_map(|id| self.dispatch_rules.get(id));
        rules.filter(move |rule| contains_number(&rule.spec.scope.numbers, number))
    }

    /// Inbound trunks by ascending id.
    pub fn inbound_trunks(
        &self,
    ) -> impl DoubleEndedIterator<Item = &Arc<InboundTrunk>> + ExactSizeIterator {
        self.inbound_trunks.values()
    }

    /// Outbound trunks by ascending id.
    pub fn outbound_trunks(
        &self,
    ) -> impl DoubleEndedIterator<Item = &Arc<OutboundTrunk>> + ExactSizeIterator {
        self.outbound_trunks.values()
    }

    /// The trunk with this id, or the first trunk of the set with this id, preferably of its default route. It stands for the
    /// set wherever the called number is not known yet, as for the country of national numbers.
    #[must_use]
    pub fn first_trunk(&self, id: &TrunkId) -> Option<&Arc<OutboundTrunk>> {
        let mut id = id;
        for _ in 0..RouteSet::MAX_DEPTH {
            let Some(set) = self.route_set(id) else {
                break;
            };
            let routes = &set.spec.routes;
            let default = routes.iter().find(|route| route.prefix.is_empty());
            let targets = &default.or(routes.first())?.targets;
            id = &targets.iter().min_by_key(|target| target.priority)?.id;
        }
        self.outbound_trunk(id)
    }

    /// The numbers of all inbound trunks, and then those of all outbound ones. A number may occur several times.
    pub fn trunk_numbers(&self) -> impl Iterator<Item = &PhoneNumber> {
        let inbound = self
            .inbound_trunks()
            .chain(self.lent_inbound_trunks())
            .flat_map(|trunk| &trunk.spec.numbers);
        inbound.chain(self.outbound_trunks().flat_map(|trunk| &trunk.spec.numbers))
    }

    /// Dispatch rules by ascending id.
    pub fn dispatch_rules(
        &self,
    ) -> impl DoubleEndedIterator<Item = &Arc<DispatchRule>> + ExactSizeIterator {
        self.dispatch_rules.values()
    }

    /// The table of countries and regions: the default entry first, then by country.
    pub fn country_routes(&self) -> impl DoubleEndedIterator<Item = &Arc<CountryRoute>> {
        self.country_routes.values()
    }

    /// The webhook of this id.
    #[must_use]
    pub fn webhook(&self, id: &WebhookId) -> Option<&Arc<Webhook>> {
        self.webhooks.get(id)
    }

    /// Webhooks by ascending id.
    pub fn webhooks(&self) -> impl DoubleEndedIterator<Item = &Arc<Webhook>> + ExactSizeIterator {
        self.webhooks.values()
    }

    /// The key pair that signs webhook requests; set by the first webhook.
    #[must_use]
    pub fn webhook_key(&self) -> Option<&Arc<WebhookKey>> {
        self.webhook_key.as_ref()
    }

    /// The SIP accounts.
    #[must_use]
    pub fn accounts(&self) -> &Accounts {
        &self.accounts
    }

    /// The tests that every change must pass.
    #[must_use]
    pub fn policy_tests(&self) -> &Arc<[PolicyTest]> {
        &self.policy_tests
    }

    /// The object of this kind and id.
    #[must_use]
    pub fn object(&self, id: &ObjectId) -> Option<Object> {
        Some(match id {
            ObjectId::InboundTrunk(id) => Object::InboundTrunk(self.inbound_trunk(id)?.clone()),
            ObjectId::OutboundTrunk(id) => Object::OutboundTrunk(self.outbound_trunk(id)?.clone()),
            ObjectId::RouteSet(id) => Object::RouteSet(self.route_set(id)?.clone()),
            ObjectId::DispatchRule(id) => Object::DispatchRule(self.dispatch_rule(id)?.clone()),
            ObjectId::CountryRoute(id) => Object::CountryRoute(self.country_route(*id)?.clone()),
            ObjectId::Webhook(id) => Object::Webhook(self.webhook(id)?.clone()),
            ObjectId::Account(id) => Object::Account(self.accounts().by_id(id.as_str())?.clone()),
        })
    }

    /// All objects by ascending [`ObjectId`].
    pub fn objects(&self) -> impl Iterator<Item = Object> {
        let inbound = self.inbound_trunks().cloned().map(Object::InboundTrunk);
        inbound
            .chain(self.outbound_trunks().cloned().map(Object::OutboundTrunk))
            .chain(self.route_sets().cloned().map(Object::RouteSet))
            .chain(self.dispatch_rules().cloned().map(Object::DispatchRule))
            .chain(self.country_routes().cloned().map(Object::CountryRoute))
            .chain(self.webhooks().cloned().map(Object::Webhook))
            .chain(self.accounts().iter().cloned().map(Object::Account))
    }

    /// The number of inbound trunks, including lent ones, and of dispatch rules.
    #[must_use]
    pub fn inbound_object_count(&self) -> usize {
        self.inbound_trunks.len() + self.lent.inbound_trunks().len() + self.dispatch_rules.len()
    }

    /// How many trunks, route sets, rules, country routes, webhooks and accounts there are.
    #[must_use]
    pub fn object_count(&self) -> usize {
        self.inbound_trunks.len()
            + self.outbound_trunks.len()
            + self.route_sets.len()
            + self.dispatch_rules.len()
            + self.country_routes.len()
            + self.webhooks.len()
            + self.accounts.len()
    }

    fn index_updates(&self) -> u64 {
        self.trunk_claims.updates()
            + self.rule_claims.updates()
            + self.inbound_numbers.updates()
            + self.outbound_numbers.updates()
            + self.rule_numbers.updates()
    }

    /// Applies events without advancing the revision.
    pub(crate) fn apply_events(&mut self, events: &[Event]) {
        for event in events {
            self.fold(event);
        }
    }

    /// A copy with the objects of another revision, to which `changes` lead. Other settings stay as they are.
    #[must_use]
    pub fn rewound(&self, revision: Revision, changes: &[Change]) -> Self {
        let mut catalog = self.clone();
        for change in changes {
            catalog.fold(&change.event());
        }
        catalog.revision = revision;
        catalog.revisions_since_change = 0;
        catalog
    }

    /// A copy at the same revision, with events that are not recorded yet. Those of the cluster have no effect on it.
    #[must_use]
    pub fn assuming(&self, events: &[Event]) -> Self {
        let mut catalog = self.clone();
        catalog.apply_events(events);
        catalog
    }

    /// The events that lead from these inbound trunks and rules to those of `other`.
    ///
    /// Shared parts of the maps are skipped: if one catalog was made from the other, the time depends only on the
    /// number of changes.
    #[must_use]
    pub fn inbound_changes_to(&self, other: &Self) -> Vec<Event> {
        let rules = self.dispatch_rules.diff(&other.dispatch_rules);
        let rules = rules.map(|item| match item {
            DiffItem::Add(_, rule) => Event::DispatchRuleCreated(rule.clone()),
            DiffItem::Update { new, .. } => Event::DispatchRuleUpdated(new.1.clone()),
            DiffItem::Remove(id, _) => Event::DispatchRuleDeleted(id.clone()),
        });
        let trunks = self.inbound_trunks.diff(&other.inbound_trunks);
        let trunks = trunks.map(|item| match item {
            DiffItem::Add(_, trunk) => Event::InboundTrunkCreated(trunk.clone()),
            DiffItem::Update { new, .. } => Event::InboundTrunkUpdated(new.1.clone()),
            DiffItem::Remove(id, _) => Event::InboundTrunkDeleted(id.clone()),
        });
        rules.chain(trunks).collect()
    }

    /// The own objects that differ in `other`. The time is that of [`Self::inbound_changes_to`].
    pub(crate) fn changes_to(&self, other: &Self) -> Vec<Change> {
        let inbound = changed_keys(&self.inbound_trunks, &other.inbound_trunks).cloned();
        let outbound = changed_keys(&self.outbound_trunks, &other.outbound_trunks).cloned();
        let sets = changed_keys(&self.route_sets, &other.route_sets).cloned();
        let rules = changed_keys(&self.dispatch_rules, &other.dispatch_rules).cloned();
        let routes = changed_keys(&self.country_routes, &other.country_routes).copied();
        let webhooks = changed_keys(&self.webhooks, &other.webhooks).cloned();
        let accounts = self.accounts.changed_ids(&other.accounts).cloned();
        inbound
            .map(ObjectId::InboundTrunk)
            .chain(outbound.map(ObjectId::OutboundTrunk))
            .chain(sets.map(ObjectId::RouteSet))
            .chain(rules.map(ObjectId::DispatchRule))
            .chain(routes.map(ObjectId::CountryRoute))
            .chain(webhooks.map(ObjectId::Webhook))
            .chain(accounts.map(ObjectId::Account))
            .filter_map(|id| Change::new(self.own_object(&id), other.own_object(&id)))
            .collect()
    }

    /// Whether the project's settings and its lent carriers are certainly the same in `other`.
    pub(crate) fn has_same_project(&self, other: &Self) -> bool {
        self.project == other.project && Arc::ptr_eq(&self.lent, &other.lent)
    }

    /// The international prefix of a trunk of either direction; empty for a missing trunk.
    pub(crate) fn trunk_prefix(&self, id: &TrunkId) -> &str {
        let inbound = self.inbound_trunk(id).map(|trunk| &trunk.spec.options);
        let outbound = || self.outbound_trunk(id).map(|trunk| &trunk.spec.options);
        let options = inbound.or_else(outbound);
        international_prefix(options.and_then(|options| options.as_deref()))
    }

    /// The own inbound trunks that have a claim, or one with the same hash.
    pub(crate) fn trunks_claiming(&self, claim: Claim<'_>) -> impl Iterator<Item = &TrunkId> {
        self.trunk_claims.candidates(claim)
    }

    /// The first rule other than `own_id` that has a claim of `scope`.
    pub(crate) fn rule_conflict(
        &self,
        scope: Scope<'_>,
        own_id: Option<&DispatchRuleId>,
    ) -> Option<&DispatchRule> {
        self.rule_claims
            .conflict(&self.dispatch_rules, scope, own_id, |_, rule| rule)
    }

    /// Frees the claims and names that a stored object gives up when it becomes `next`. The catalog is incomplete
    /// until `next` is stored.
    ///
    /// Trunks and rules stay, so that their unchanged numbers need not be indexed again. Other objects are deleted.
    pub(crate) fn release_for(&mut self, next: &Object) {
        match next {
            Object::InboundTrunk(next) => {
                let stored = self.inbound_trunks.get(&next.id);
                let sources = &next.spec.allowed_addresses;
                // Another trunk may take over the former addresses, for any of the numbers.
                if stored.is_some_and(|stored| stored.spec.allowed_addresses != *sources) {
                    self.fold(&Event::InboundTrunkDeleted(next.id.clone()));
                } else {
                    self.trunk_claims.release(&next.id, stored, Some(next));
                }
            }
            Object::DispatchRule(next) => {
                let stored = self.dispatch_rules.get(&next.id);
                self.rule_claims.release(&next.id, stored, Some(next));
            }
            Object::OutboundTrunk(_) => {}
            Object::RouteSet(_)
            | Object::CountryRoute(_)
            | Object::Webhook(_)
            | Object::Account(_) => {
                self.fold(&Event::deleted(next.id()));
            }
        }
    }

    fn fold(&mut self, event: &Event) {
        self.count_rule_work(event);
        self.update_lookup(event);
        match event {
            Event::InboundTrunkCreated(trunk) | Event::InboundTrunkUpdated(trunk) => {
                self.fold_inbound_trunk(&trunk.id, Some(trunk));
            }
            Event::InboundTrunkDeleted(id) => self.fold_inbound_trunk(id, None),
            Event::OutboundTrunkCreated(trunk) | Event::OutboundTrunkUpdated(trunk) => {
                self.fold_outbound_trunk(&trunk.id, Some(trunk));
            }
            Event::OutboundTrunkDeleted(id) => self.fold_outbound_trunk(id, None),
            Event::DispatchRuleCreated(rule) | Event::DispatchRuleUpdated(rule) => {
                self.fold_dispatch_rule(&rule.id, Some(rule));
            }
            Event::DispatchRuleDeleted(id) => self.fold_dispatch_rule(id, None),
            Event::RouteSetCreated(set) | Event::RouteSetUpdated(set) => {
                self.route_sets.insert(set.id.clone(), Arc::clone(set));
            }
            Event::RouteSetDeleted(id) => {
                self.route_sets.remove(id);
            }
            Event::CountryRouteSet(route) => {
                self.country_routes
                    .insert(route.destination, Arc::clone(route));
            }
            Event::CountryRouteDeleted(destination) => {
                self.country_routes.remove(destination);
            }
            Event::WebhookCreated(webhook) | Event::WebhookUpdated(webhook) => {
                self.webhooks
                    .insert(webhook.id.clone(), Arc::clone(webhook));
            }
            Event::WebhookDeleted(id) => {
                self.webhooks.remove(id);
            }
            Event::AccountCreated(account) | Event::AccountUpdated(account) => {
                self.accounts.insert(account);
            }
            Event::AccountDeleted(id) => self.accounts.remove(id),
            Event::WebhookKeySet(key) => self.webhook_key = Some(Arc::clone(key)),
            Event::PolicyTestsSet(tests) => self.policy_tests = Arc::clone(tests),
            Event::Project(_)
            | Event::InProject(..)
            | Event::Trust(_)
            | Event::Joining(_)
            | Event::Audited(_)
            | Event::HistoryCompacted(_)
            | Event::Guard(_)
            | Event::TokensRevoked(_)
            | Event::Vault(_)
            | Event::ApiKey(_) => {}
        }
    }

    /// Stores the trunk, or deletes it if `now` is `None`. The next two functions work alike.
    fn fold_inbound_trunk(&mut self, id: &TrunkId, now: Option<&Arc<InboundTrunk>>) {
        let before = match now {
            Some(now) => self.inbound_trunks.insert(id.clone(), Arc::clone(now)),
            None => self.inbound_trunks.remove(id),
        };
        let before = before.as_ref();
        self.trunk_claims.replace(id, before, now);
        let [old, new] =
            [before, now].map(|trunk| trunk.map_or(&[][..], |trunk| &trunk.spec.numbers));
        self.inbound_numbers.replace(id, old, new);
    }

    fn fold_outbound_trunk(&mut self, id: &TrunkId, now: Option<&Arc<OutboundTrunk>>) {
        let before = match now {
            Some(now) => self.outbound_trunks.insert(id.clone(), Arc::clone(now)),
            None => self.outbound_trunks.remove(id),
        };
        let versions = [before.as_ref(), now];
        let [old, new] = versions.map(|trunk| trunk?.spec.registered_user().map(PhoneNumber::new));
        self.registered_users
            .replace(id, old.as_slice(), new.as_slice());
        let [old, new] = versions.map(|trunk| trunk.map_or(&[][..], |trunk| &trunk.spec.numbers));
        self.outbound_numbers.replace(id, old, new);
    }

    fn fold_dispatch_rule(&mut self, id: &DispatchRuleId, now: Option<&Arc<DispatchRule>>) {
        let before = match now {
            Some(now) => self.dispatch_rules.insert(id.clone(), Arc::clone(now)),
            None => self.dispatch_rules.remove(id),
        };
        let before = before.as_ref();
        let [dialled_out, dials_out] =
            [before, now].map(|rule| rule.is_some_and(|rule| rule.spec.forwards_to_dialled()));
        self.dial_out_rules =
            self.dial_out_rules + usize::from(dials_out) - usize::from(dialled_out);
        self.rule_claims.replace(id, before, now);
        self.rule_targets
            .replace(before.map(Arc::as_ref), now.map(Arc::as_ref));
        let [old, new] =
            [before, now].map(|rule| rule.map_or(&[][..], |rule| &rule.spec.scope.numbers));
        self.rule_numbers.replace(id, old, new);
    }
}
