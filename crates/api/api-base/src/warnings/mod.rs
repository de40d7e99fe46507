//! Warnings about settings that are valid, but cannot work yet.
//!
//! ```text
//! any write ─► Commands::execute ─► about_write ─┐
//! Apply and its dry run ─────────────────────────┴─► about ─┐
//! Diagnose, for doctor and status ──────────────────────────┴─► problems
//! ```
//!
//! A new check is one line in [`Warnings::problems`], or in [`Warnings::about`] if calls work in spite of it. It reads only
//! the catalog of the object's project, and its time must not grow with that catalog.

mod destination;
mod likely_mistakes;
mod pending;
mod references;
mod scope;

use std::collections::BTreeSet;
use std::sync::Arc;

use tandem_catalog::{Event, Object, ProjectCatalog, ProjectEvent, attribute_warnings};
use tandem_http_client::Networks;
use tandem_membership::nodes::Nodes;
use tandem_model::{
    AgentDispatch, DispatchRule, Fallback, OutboundTrunk, Project, ProjectId, ProjectState,
    ReasonCode, Region, TrunkId, UrlAttribute, WaitPolicy, attribute, missing_numbers,
};
use tandem_ssml::Voices;

pub use self::pending::PendingWarnings;
pub use self::references::project_option;
use self::references::quoted;

/// The most events of one write that are checked. `tandem doctor` finds the problems beyond these bounds.
const MAX_EVENTS: usize = 64;
/// The most rules that one write searches for the names of the trunks and accounts that it has changed or deleted.
const MAX_SEARCHED_RULES: usize = 10_000;
/// The most rules that are checked again for that reason.
const MAX_DEPENDENT_RULES: usize = 16;

/// The agent workers of the cluster. The trait keeps the services of rules independent of the signalling.
pub trait KnownWorkers: Send + Sync {
    /// Whether a worker is registered for this agent and deployment.
    fn has_worker(&self, project: ProjectId, agent_name: &str, deployment: &str) -> bool;

    /// The regions with a worker that would take a job of this agent now, or of any agent.
    fn free_regions(&self, project: ProjectId, agent: Option<&AgentDispatch>) -> BTreeSet<Region>;

    /// The API keys with which workers have connected.
    fn api_keys(&self) -> BTreeSet<String>;
}

/// Finds the parts that a setting needs and the cluster does not have.
#[derive(Clone)]
pub struct Warnings {
    nodes: Arc<Nodes>,
    /// `None` if an external server has the rooms.
    workers: Option<Arc<dyn KnownWorkers>>,
    /// The names of this node's sounds.
    sounds: Arc<BTreeSet<String>>,
    /// Whether this node has `transcription.url`.
    has_recogniser: bool,
    voices: Arc<Voices<()>>,
    /// The networks that the URLs of API clients may lead to.
    networks: Arc<Networks>,
}

impl Warnings {
    /// `workers` is `None` if an external server has the rooms.
    #[must_use]
    pub fn new(
        nodes: Arc<Nodes>,
        workers: Option<Arc<dyn KnownWorkers>>,
        sounds: BTreeSet<String>,
        has_recogniser: bool,
        voices: Voices<()>,
        networks: Networks,
    ) -> Self {
        Self {
            nodes,
            workers,
            sounds: Arc::new(sounds),
            has_recogniser,
            voices: Arc::new(voices),
            networks: Arc::new(networks),
        }
    }

    /// The settings of an object that make calls or webhooks fail. `catalog` is that of the object's project.
    #[must_use]
    pub fn problems(&self, object: &Object, catalog: &ProjectCatalog) -> Vec<String> {
        let mut found = attribute_warnings(object);
        found.extend(references::unknown_targets(object, catalog));
        match object {
            Object::DispatchRule(rule) => {
                found.extend(destination::shared_room(rule));
                found.extend(references::no_trunk(rule, catalog));
                found.extend(scope::foreign_number(rule, catalog));
                found.extend(scope::disjoint_regions(rule, catalog));
                found.extend(self.empty_regions(rule.residency().regions()));
                found.extend(self.forbidden_urls(rule));
                found.extend(self.lacks_recogniser(rule).then(|| {
"the TwiML of this rule needs speech recognition: set transcription.url on every gateway".to_owned()
}));
                found.extend(self.missing_parts(rule, catalog.project_id()));
                found.extend(references::unknown_accounts(rule, catalog));
            }
            Object::InboundTrunk(trunk) => {
                found.extend(self.empty_regions(trunk.residency().regions()));
            }
            Object::CountryRoute(route) => found.extend(self.empty_regions(&route.spec.regions)),
            Object::Account(account) => {
                found.extend(self.empty_regions(account.spec.options().region.as_slice()));
            }
            Object::Webhook(webhook) => {
                found.extend(self.forbidden_url("url", webhook.spec.url.as_str()));
            }
            Object::OutboundTrunk(_) | Object::RouteSet(_) => {}
        }
        found
    }

    /// The first notice that this node's voices would cause for the texts of a rule, if it takes calls.
    #[must_use]
    pub fn speech_notice(&self, rule: &DispatchRule) -> Option<ReasonCode> {
        destination::spoken_texts(rule)
            .iter()
            .find_map(|text| self.voices.notices(text).pop_first())
            .filter(|_| self.nodes.heartbeat().facts.is_gateway)
    }

    /// The problems of an object, and its likely mistakes. Calls may work in spite of those, so only the writer hears of
    /// them, and `tandem status` does not fail.
    #[must_use]
    pub fn about(&self, object: &Object, catalog: &ProjectCatalog) -> Vec<String> {
        let mut found = self.problems(object, catalog);
        if let Object::DispatchRule(rule) = object {
            found.extend(references::unknown_trunk(rule, catalog));
            found.extend(scope::unlisted_number(rule, catalog));
            found.extend(destination::empty_blocklist(rule));
            found.extend(destination::outranked_blocklist(rule, catalog));
            found.extend(destination::outranked_numbers(rule, catalog));
            found.extend(destination::rejected_application(rule));
            found.extend(destination::forwarding_without_digits(rule));
            found.extend(destination::answered_in_vain(rule));
            found.extend(destination::skipped_twiml(rule));
            found.extend(self.speech_notice(rule).map(|reason| {
                format!(
                    "calls get the notice {reason}. {} {}",
                    reason.cause(),
                    reason.remedy()
                )
            }));
        }
        if let Object::OutboundTrunk(trunk) = object {
            found.extend(references::missing_route(trunk, catalog));
            found.extend(likely_mistakes::wrong_address(trunk));
            found.extend(self.foreign_source_ip(trunk));
        }
        if let Object::Account(account) = object {
            found.extend(likely_mistakes::destinations_without_trunk(account));
        }
        found
    }

    /// The problem of a project's own settings.
    #[must_use]
    pub fn about_project(&self, project: &Project) -> Option<String> {
        if project.spec.state == ProjectState::Closed {
            return None;
        }
        self.empty_regions(project.spec.residency.regions())
    }

    /// The warnings about the settings that some events have stored, and about the rules that they have broken.
    #[must_use]
    pub fn about_write(
        &self,
        events: &[Event],
        before: &ProjectCatalog,
        after: &ProjectCatalog,
    ) -> Vec<String> {
        let cluster = self.nodes.plane().cluster_catalog();
        let mut found = Vec::new();
        for event in events.iter().take(MAX_EVENTS) {
            let subject = event
                .object_id()
                .filter(|_| events.len() > 1)
                .map(|id| format!("{id}: "))
                .unwrap_or_default();
            let mut texts = self.about_event(event, after);
            texts.extend(likely_mistakes::repeated_name(event, after, &cluster));
            found.extend(texts.iter().map(|text| format!("{subject}{text}")));
        }
        found.extend(self.about_dependents(events, before, after));
        found
    }

    /// The new problems of unchanged rules whose trunks or accounts some events have changed or deleted.
    #[must_use]
    pub fn about_dependents(
        &self,
        events: &[Event],
        before: &ProjectCatalog,
        after: &ProjectCatalog,
    ) -> Vec<String> {
        let changed: Vec<_> = events
            .iter()
            .take(MAX_EVENTS)
            .filter_map(|event| {
                let former = before.object(&event.object_id()?)?;
                may_break_rules(&former, event.object().as_ref()).then_some(former)
            })
            .collect();
        let rules = after
            .dispatch_rules()
            .take(MAX_SEARCHED_RULES.checked_div(changed.len()).unwrap_or(0))
            .filter(|rule| changed.iter().any(|former| depends_on(rule, former, after)))
            .filter(|rule| before.dispatch_rule(&rule.id) == Some(*rule))
            .take(MAX_DEPENDENT_RULES);
        let mut found = Vec::new();
        for rule in rules {
            let object = Object::DispatchRule(Arc::clone(rule));
            let known = BTreeSet::from_iter(self.problems(&object, before));
            found.extend(
                self.problems(&object, after)
                    .iter()
                    .filter(|text| !known.contains(*text))
                    .map(|text| format!("rule {}: {text}", rule.id)),
            );
        }
        found
    }

    /// Whether a rule's own TwiML needs a speech recogniser, and this node would take its calls without one.
    #[must_use]
    pub fn lacks_recogniser(&self, rule: &DispatchRule) -> bool {
        !self.has_recogniser
            && destination::needs_recogniser(rule)
            && self.nodes.heartbeat().facts.is_gateway
    }

    /// Logs the missing agents and sounds of a rule, because LiveKit's SDKs do not show headers. Other warnings may quote
    /// phone numbers.
    pub(crate) fn log(&self, rule: &DispatchRule, project: ProjectId) {
        if let Some(warning) = self.missing_parts(rule, project).first() {
            tracing::warn!(rule = %rule.id, warning, "a rule cannot work yet");
        }
    }

    fn about_event(&self, event: &Event, catalog: &ProjectCatalog) -> Vec<String> {
        if let Some(object) = event.object() {
            self.about(&object, catalog)
        } else if let Event::Project(ProjectEvent::Set(project)) = event {
            Vec::from_iter(self.about_project(project))
        } else if let Event::ApiKey(change) = event
            && !change.key().is_revoked()
        {
            references::unknown_allowed_trunks(change.key(), catalog)
        } else {
            Vec::new()
        }
    }

    /// Warns of the regions without a gateway. One that is down counts, because the setting is right then.
    fn empty_regions(&self, regions: &[Region]) -> Option<String> {
        if regions.is_empty() {
            return None;
        }
        let gateways = self.nodes.gateways();
        let known: BTreeSet<_> = gateways
            .iter()
            .filter_map(|gateway| gateway.region.as_ref().map(Region::as_str))
            .collect();
        let empty: Vec<_> = regions
            .iter()
            .map(Region::as_str)
            .filter(|name| !known.contains(name))
            .map(quoted)
            .collect();
        (!empty.is_empty()).then(|| {
            format!(
                "no node takes calls in the region {}: start a gateway there, or choose a region that has one ({})",
                empty.join(" or "),
                Vec::from_iter(known).join(", ")
            )
        })
    }

    fn foreign_source_ip(&self, trunk: &OutboundTrunk) -> Option<String> {
        let ip = trunk.spec.source_ip()?;
        let is_held = self
            .nodes
            .gateways()
            .iter()
            .any(|gateway| gateway.source_ips.contains(&ip));
        (!is_held).then(|| {
            format!("source_ip is {ip}, which no gateway has now, so calls fail: choose an address from `tandem cluster gateways`")
        })
    }

    fn forbidden_urls(&self, rule: &DispatchRule) -> impl Iterator<Item = String> {
        // The prompt of a menu is a URL or a text, in which no host is found.
        UrlAttribute::ALL
            .into_iter()
            .map(UrlAttribute::name)
            .filter_map(move |name| self.forbidden_url(name, rule.spec.attributes.get(name)?))
    }

    fn forbidden_url(&self, field: &str, url: &str) -> Option<String> {
        let host = quoted(&self.networks.forbidden_host(url)?);
        Some(format!(
            "{field} leads to {host}, which is in a forbidden network, so no request is sent: use a public address, or add the network to webhooks.allowed_networks"
        ))
    }

    /// Lists the agents of a rule that have no worker, and its sounds that this node does not have.
    fn missing_parts(&self, rule: &DispatchRule, project: ProjectId) -> Vec<String> {
        let policy = rule.spec.attributes.wait_policy();
        let mut agents: Vec<_> = rule
            .spec
            .room
            .config
            .iter()
            .flat_map(|config| &config.agents)
            .map(|agent| (&*agent.agent_name, &*agent.deployment))
            .collect();
        for (_, target) in rule.spec.exits() {
            if let Fallback::Agent(name) = target
                && !agents.contains(&(&**name, ""))
            {
                agents.push((name, ""));
            }
        }
        let routing = rule.spec.attributes.routing_policy();
        for agent in routing.iter().flat_map(|routing| &routing.agents) {
            if agent.weight > 0 && agents.iter().all(|(name, _)| *name != &*agent.name) {
                agents.push((&agent.name, ""));
            }
        }
        match &self.workers {
            Some(workers) => {
                agents.retain(|(name, deployment)| !workers.has_worker(project, name, deployment))
            }
            // An external server does not show its workers.
            None => agents.clear(),
        }
        let is_external = self.workers.is_none();
        let agents = agents.iter().map(|(name, _)| {
            let name = quoted(name);
            format!("no worker is registered for the agent {name}: start one, or callers wait")
        });
        let sounds = policy
            .into_iter()
            .flat_map(WaitPolicy::own_sounds)
            .filter(|name| !self.sounds.contains(*name))
            .map(|name| {
                let name = quoted(name);
                format!("the sound {name} is unknown: add it to [sounds] of every gateway")
            });
        let is_recorded = rule.spec.attributes.contains_key(attribute::RECORDING)
            || rule
                .spec
                .options
                .as_ref()
                .is_some_and(|options| options.recording);
        let recording = (is_external && is_recorded).then(|| {
            "recording has no effect while rooms.backend is \"livekit\": use room_config.egress"
                .to_owned()
        });
        agents.chain(sounds).chain(recording).collect()
    }
}

/// Spares most writes the search for rules. `current` is `None` for a deleted object.
fn may_break_rules(former: &Object, current: Option<&Object>) -> bool {
    match (former, current) {
        (Object::Account(former), Some(Object::Account(current))) => {
            former.spec.user != current.spec.user || former.spec.number != current.spec.number
        }
        (Object::InboundTrunk(former), Some(Object::InboundTrunk(current))) => {
            let former = &former.spec.numbers;
            let current = &current.spec.numbers;
            // A trunk without numbers accepts all, so its first number takes the others away.
            former.is_empty() != current.is_empty() || !missing_numbers(former, current).is_empty()
        }
        (Object::Account(_) | Object::InboundTrunk(_) | Object::OutboundTrunk(_), None) => true,
        _ => false,
    }
}

/// Whether a rule needs something of an object's former state that `catalog` may lack.
fn depends_on(rule: &Arc<DispatchRule>, former: &Object, catalog: &ProjectCatalog) -> bool {
    let scope = &rule.spec.scope;
    let lists_numbers = |id: &TrunkId| {
        catalog
            .inbound_trunk(id)
            .is_some_and(|trunk| scope::unlisted(&scope.numbers, trunk, catalog).is_empty())
    };
    match former {
        Object::Account(account) => references::rings(rule, account),
        Object::InboundTrunk(trunk) => {
            scope.trunk_ids.contains(&trunk.id) && !lists_numbers(&trunk.id)
        }
        Object::OutboundTrunk(trunk) => Object::DispatchRule(Arc::clone(rule))
            .outbound_references()
            .contains(&trunk.id.as_str()),
        Object::RouteSet(_)
        | Object::DispatchRule(_)
        | Object::CountryRoute(_)
        | Object::Webhook(_) => false,
    }
}
