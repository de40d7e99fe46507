//! The catalog: all settings of the cluster, as the sum of the recorded events.
//!
//! An *envelope* has the events of one change, and applying it advances the *revision* by one. To *fold* an event is to
//! apply it to the maps and to their indexes.
//!
//! Two kinds of index are kept: from phone numbers to objects, and from claims to objects. A *claim* is one combination
//! of PIN, trunk, caller and called number that an inbound trunk or a dispatch rule matches. Two trunks, or two rules,
//! conflict if they share a claim.

mod lending;
mod limits;
pub(crate) mod projects;
pub(crate) mod secrets;
#[cfg(test)]
mod tests;

use std::sync::Arc;

use imbl::OrdMap;
use imbl::ordmap::DiffItem;
use tandem_model::{
    CountryRoute, Destination, DispatchRule, DispatchRuleId, InboundTrunk, OutboundTrunk,
    PhoneNumber, PolicyTest, Project, ProjectId, Revision, RouteSet, Timestamp, TrunkId, Webhook,
    WebhookId, WebhookKey, international_prefix,
};

use self::projects::Projects;
use crate::claims::{Claim, ClaimIndex, Scope};
use crate::delta_chains::DeltaChains;
use crate::joining::Joining;
use crate::lent::LentCarriers;
use crate::log_usage::LogUsage;
use crate::number_owners::NumberOwners;
use crate::numbers::{NumberIndex, contains_number};
use crate::trust::TrustState;
use crate::vault::Rotations;
use crate::{
    Accounts, ApiKeys, Change, Compaction, Cut, Envelope, Event, Object, ObjectId, ProjectEvent,
    TokenRevocations,
};

/// All trunks, route sets, rules, country routes, webhooks and accounts of one project at one revision. Cloning it is cheap: the maps share structure.
#[derive(Clone, Default, Debug)]
pub struct Catalog {
    revision: Revision,
    revisions_since_change: u64,
    compaction: Compaction,
    inbound_trunks: OrdMap<TrunkId, Arc<InboundTrunk>>,
    outbound_trunks: OrdMap<TrunkId, Arc<OutboundTrunk>>,
    route_sets: OrdMap<TrunkId, Arc<RouteSet>>,
    dispatch_rules: OrdMap<DispatchRuleId, Arc<DispatchRule>>,
    country_routes: OrdMap<Destination, Arc<CountryRoute>>,
    webhooks: OrdMap<WebhookId, Arc<Webhook>>,
    joining: Joining,
    trust: TrustState,
    accounts: Accounts,
    api_keys: ApiKeys,
    token_revocations: TokenRevocations,
    webhook_key: Option<Arc<WebhookKey>>,
    rotations: Rotations,
    policy_tests: Arc<[PolicyTest]>,
    trunk_claims: ClaimIndex<TrunkId>,
    rule_claims: ClaimIndex<DispatchRuleId>,
    inbound_numbers: NumberIndex<TrunkId>,
    outbound_numbers: NumberIndex<TrunkId>,
    registered_users: NumberIndex<TrunkId>,
    rule_numbers: NumberIndex<DispatchRuleId>,
    /// `None` in the root catalog.
    project: Option<Arc<Project>>,
    /// Empty unless this is the root catalog.
    projects: Projects,
    /// The operator's trunks and route sets that the project may use. They are not among its objects.
    lent: Arc<LentCarriers>,
    /// Replaces `lent` in [`Self::redacted`], which every request of the project needs.
    lent_redacted: Arc<LentCarriers>,
    /// The numbers that are reserved for the project.
    reserved: NumberOwners,
    /// The rule work of all objects. It is not counted for the default project, which has no limit.
    rule_work: u64,
    /// Empty unless this is the root catalog.
    log_usage: LogUsage,
    /// Empty unless this is the root catalog.
    delta_chains: DeltaChains,
    /// Zero unless this is the root catalog.
    index_updates: u64,
}

impl Catalog {
    /// The revision of these objects.
    #[must_use]
    pub fn revision(&self) -> Revision {
        self.revision
    }

    /// How many of the latest revisions change no setting; see [`Envelope::is_bookkeeping`].
    #[must_use]
    pub fn revisions_since_change(&self) -> u64 {
        self.revisions_since_change
    }

    /// The sum of all compactions of the history; the default before the first.
    #[must_use]
    pub fn compaction(&self) -> &Compaction {
        &self.compaction
    }

    /// The last cut of the history; `None` before the first.
    #[must_use]
    pub fn cut(&self) -> Option<Cut> {
        Some(self.compaction.cut).filter(|cut| *cut != Cut::default())
    }

    /// Clears the names and settings of the projects, API keys and join tokens that had ended by this time. Their ids stay,
    /// because call records and nodes refer to them.
    ///
    /// A compaction does this with its [`Compaction::revision_time`]. The journal must do the same to the catalog with which
    /// it then begins.
    pub fn forget_ended(&mut self, until: Timestamp) {
        self.projects.forget_closed(until);
        self.api_keys.forget_revoked(until);
        self.joining.forget_spent_tokens(until);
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
        !self.inbound_trunks.contains_key(id) && !self.is_outbound_target(id)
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
    pub fn inbound_trunks(&self) -> impl DoubleEndedIterator<Item = &Arc<InboundTrunk>> {
        self.inbound_trunks.values()
    }

    /// Outbound trunks by ascending id.
    pub fn outbound_trunks(&self) -> impl DoubleEndedIterator<Item = &Arc<OutboundTrunk>> {
        self.outbound_trunks.values()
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
    pub fn dispatch_rules(&self) -> impl DoubleEndedIterator<Item = &Arc<DispatchRule>> {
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

    /// The join tokens, and the nodes that have joined with them.
    #[must_use]
    pub fn joining(&self) -> &Joining {
        &self.joining
    }

    /// The vault keys that have been in use.
    #[must_use]
    pub fn rotations(&self) -> &Rotations {
        &self.rotations
    }

    /// An empty catalog with the vault keys of this one.
    #[must_use]
    pub fn only_rotations(&self) -> Self {
        Self {
            rotations: self.rotations.clone(),
            ..Self::default()
        }
    }

    /// The authorities of the nodes' certificates, and the keys of the nodes.
    #[must_use]
    pub fn trust(&self) -> &TrustState {
        &self.trust
    }

    /// The SIP accounts.
    #[must_use]
    pub fn accounts(&self) -> &Accounts {
        &self.accounts
    }

    /// The API keys. They are not objects, so drafts and rollbacks never change them.
    #[must_use]
    pub fn api_keys(&self) -> &ApiKeys {
        &self.api_keys
    }

    /// The revoked tokens of room participants.
    #[must_use]
    pub fn token_revocations(&self) -> &TokenRevocations {
        &self.token_revocations
    }

    /// The bytes that the projects have added to the log.
    #[must_use]
    pub fn log_usage(&self) -> &LogUsage {
        &self.log_usage
    }

    /// Only the log calls this, because only it knows the encoded size of an envelope.
    pub fn log_usage_mut(&mut self) -> &mut LogUsage {
        &mut self.log_usage
    }

    /// The numbers of deltas since the objects were last stored whole.
    #[must_use]
    pub fn delta_chains(&self) -> &DeltaChains {
        &self.delta_chains
    }

    /// Only the log calls this, because only it knows how an event is stored.
    pub fn delta_chains_mut(&mut self) -> &mut DeltaChains {
        &mut self.delta_chains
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

    /// Applies a recorded envelope. Only the log's state machine calls this.
    pub fn apply(&mut self, envelope: &Envelope) {
        let project = envelope.actor.project;
        let updates_before = self.objects_of(project).own_index_updates();
        for event in &envelope.events {
            self.fold_in(project, event);
        }
        self.index_updates += self
            .objects_of(project)
            .own_index_updates()
            .saturating_sub(updates_before);
        self.revision = self.revision.next();
        if !envelope.is_bookkeeping() {
            self.note_change_of(project, self.revision);
        }
        // The change of another project must not invalidate the revision that a client of this one expects.
        self.revisions_since_change = if envelope.is_bookkeeping() || !project.is_default() {
            self.revisions_since_change + 1
        } else {
            0
        };
    }

    /// The number of index entries that [`Self::apply`] has added or removed in all projects: a measure of its work.
    /// Each process counts for itself, so only the difference between two revisions has a meaning.
    #[must_use]
    pub fn index_updates(&self) -> u64 {
        self.index_updates
    }

    fn own_index_updates(&self) -> u64 {
        self.trunk_claims.updates()
            + self.rule_claims.updates()
            + self.inbound_numbers.updates()
            + self.outbound_numbers.updates()
            + self.rule_numbers.updates()
    }

    /// Applies events without advancing the revision, to decide the next command of the same envelope.
    pub(crate) fn apply_events(&mut self, events: &[Event]) {
        for event in events {
            self.fold(event);
        }
    }

    /// Rebuilds the catalog of a snapshot from the events that would create its objects. Only the log's state machine
    /// calls this.
    #[must_use]
    pub fn restored(revision: Revision, objects: impl IntoIterator<Item = Event>) -> Self {
        let mut catalog = Self::default();
        let mut project = ProjectId::DEFAULT;
        for object in objects {
            catalog.fold_in(project, &object);
            // The objects of a project follow the event that creates it.
            if let Event::Project(ProjectEvent::Set(next)) = &object {
                project = next.id;
                catalog.note_change_of(project, revision);
            }
        }
        catalog.revision = revision;
        catalog
    }

    /// Completes [`Self::restored`] with the [`Self::revisions_since_change`] of the snapshot.
    #[must_use]
    pub fn with_revisions_since_change(mut self, count: u64) -> Self {
        self.revisions_since_change = count;
        self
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

    /// A copy at the same revision, with events that are not recorded yet.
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

    /// The international prefix of a trunk of either direction; empty for a missing trunk.
    pub(crate) fn trunk_prefix(&self, id: &TrunkId) -> &str {
        let inbound = self.inbound_trunk(id).map(|trunk| &trunk.spec.options);
        let outbound = || self.outbound_trunk(id).map(|trunk| &trunk.spec.options);
        let options = inbound.or_else(outbound);
        international_prefix(options.and_then(|options| options.as_deref()))
    }

    /// Finds the first claim of `scope` that a trunk other than `own_id` also has, and passes the claim and that trunk
    /// to `report`.
    pub(crate) fn trunk_conflict<R>(
        &self,
        scope: Scope<'_>,
        own_id: Option<&TrunkId>,
        report: impl Fn(Claim<'_>, &InboundTrunk) -> R,
    ) -> Option<R> {
        self.trunk_claims
            .conflict(&self.inbound_trunks, scope, own_id, report)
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
                self.trunk_claims.release(&next.id, stored, Some(next));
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

    /// Applies an event that was decided in a project to the root catalog.
    pub(crate) fn fold_in(&mut self, project: ProjectId, event: &Event) {
        if project.is_default() || event.is_of_cluster() {
            return self.fold(event);
        }
        self.projects.fold_in(project, event);
    }

    fn fold(&mut self, event: &Event) {
        self.count_rule_work(event);
        match event {
            Event::Project(event) => self.fold_project(event),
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
                self.update_borrowers(&set.id);
            }
            Event::RouteSetDeleted(id) => {
                self.route_sets.remove(id);
                self.update_borrowers(id);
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
            Event::Trust(event) => self.trust.fold(event),
            Event::WebhookDeleted(id) => {
                self.webhooks.remove(id);
            }
            Event::Joining(event) => self.joining.fold(event),
            Event::AccountCreated(account) | Event::AccountUpdated(account) => {
                self.accounts.insert(account);
            }
            Event::AccountDeleted(id) => self.accounts.remove(id),
            Event::Audited(_) => {}
            Event::HistoryCompacted(next) => {
                self.compaction.fold(next);
                self.forget_ended(self.compaction.revision_time);
            }
            Event::TokensRevoked(event) => self.token_revocations.fold(event),
            Event::Vault(event) => {
                self.rotations.fold(event);
                self.replace_secrets(event);
            }
            Event::ApiKey(event) => self.api_keys.fold(event),
            Event::WebhookKeySet(key) => self.webhook_key = Some(Arc::clone(key)),
            Event::PolicyTestsSet(tests) => self.policy_tests = Arc::clone(tests),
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
        self.update_borrowers(id);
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
        self.update_borrowers(id);
    }

    fn fold_dispatch_rule(&mut self, id: &DispatchRuleId, now: Option<&Arc<DispatchRule>>) {
        let before = match now {
            Some(now) => self.dispatch_rules.insert(id.clone(), Arc::clone(now)),
            None => self.dispatch_rules.remove(id),
        };
        let before = before.as_ref();
        self.rule_claims.replace(id, before, now);
        let [old, new] =
            [before, now].map(|rule| rule.map_or(&[][..], |rule| &rule.spec.scope.numbers));
        self.rule_numbers.replace(id, old, new);
    }
}
