//! Warnings about settings that are valid, but cannot work yet.
//!
//! ```text
//! any write ─► Commands::execute ─► about_write ─┐
//! Apply and its dry run ─────────────────────────┴─► about ─┐
//! Diagnose, for doctor and status ─► survey ────────────────┴─► problems
//! ```
//!
//! A new check is one line in [`Warnings::problems`], or in [`Warnings::about`] if calls work in spite of it. It reads only
//! the catalog of the object's project, and its time must not grow with that catalog. A survey remembers the results, so a
//! check for a problem must ask for the state of the cluster through a `Need`, and `Suspects` must know which objects it reads.

mod destination;
mod likely_mistakes;
mod pending;
mod references;
mod scope;
mod suspects;

use std::cell::RefCell;
use std::collections::{BTreeSet, HashMap, HashSet};
use std::sync::{Arc, Mutex};

use tandem_catalog::{
    ClusterCatalog, Event, Object, ProjectCatalog, ProjectEvent, attribute_warnings,
    number_warnings, reservation_warning,
};
use tandem_http_client::Networks;
use tandem_membership::nodes::Nodes;
use tandem_model::{
    AgentDispatch, DispatchRule, Fallback, NumberBlock, OutboundTrunk, Project, ProjectId,
    ProjectState, ReasonCode, Region, TrunkId, UrlAttribute, WaitPolicy, attribute,
    missing_numbers,
};
use tandem_ssml::Voices;
use tandem_tasks::lock;

pub use self::pending::PendingWarnings;
pub use self::references::project_option;
use self::references::quoted;
use self::suspects::{Need, Suspects};
use crate::projection::SharedProjection;

/// The most events of one write that are checked. `tandem doctor` finds the problems beyond these bounds.
const MAX_EVENTS: usize = 64;
/// The most rules that one write reads because they name a trunk or account that it has changed or deleted.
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
    suspects: Arc<Mutex<HashMap<ProjectId, SharedProjection<Suspects>>>>,
}

/// The objects of one project that need the operator's attention, each list by ascending id.
pub struct Survey {
    /// The objects with [problems](Warnings::problems).
    pub broken: Vec<Object>,
    /// The inbound trunks that admit calls from every address without a password.
    pub open_trunks: Vec<TrunkId>,
}

/// Says whether the cluster has a part.
type IsMet<'a> = &'a dyn Fn(&Need) -> bool;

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
            suspects: Arc::default(),
        }
    }

    /// The settings of an object that make calls or webhooks fail. `catalog` is that of the object's project.
    #[must_use]
    pub fn problems(&self, object: &Object, catalog: &ProjectCatalog) -> Vec<String> {
        self.problems_given(object, catalog, &|need| {
            self.is_met(need, catalog.project_id())
        })
    }

    fn problems_given(
        &self,
        object: &Object,
        catalog: &ProjectCatalog,
        is_met: IsMet<'_>,
    ) -> Vec<String> {
        let mut found = catalog_problems(object, catalog);
        match object {
            Object::DispatchRule(rule) => {
                found.extend(self.empty_regions(rule.residency().regions(), is_met));
                found.extend(self.forbidden_urls(rule));
                if destination::needs_recogniser(rule) && !is_met(&Need::Recogniser) {
                    let text = "the TwiML of this rule needs speech recognition: set transcription.url on every gateway";
                    found.push(text.to_owned());
                }
                found.extend(self.missing_parts(rule, is_met));
                found.extend(references::unknown_accounts(rule, catalog));
            }
            Object::InboundTrunk(trunk) => {
                found.extend(self.empty_regions(trunk.residency().regions(), is_met));
            }
            Object::CountryRoute(route) => {
                found.extend(self.empty_regions(&route.spec.regions, is_met))
            }
            Object::Account(account) => {
                found.extend(self.empty_regions(account.spec.options().region.as_slice(), is_met));
            }
            Object::Webhook(webhook) => {
                found.extend(self.forbidden_url("url", webhook.spec.url.as_str()));
            }
            Object::OutboundTrunk(_) | Object::RouteSet(_) => {}
        }
        found
    }

    /// Finds up to `max` objects of each kind that need attention. The time grows with the changes since the project's last
    /// survey, and at first with its catalog, so call it on a blocking thread.
    #[must_use]
    pub fn survey(&self, catalog: &ProjectCatalog, max: usize) -> Survey {
        let project = catalog.project_id();
        let suspects = lock(&self.suspects).entry(project).or_default().clone();
        suspects.read(
            catalog,
            |suspects, difference| {
                suspects.update(difference, |object, catalog| self.needs(object, catalog))
            },
            |suspects| Survey {
                broken: suspects
                    .broken(|need| self.is_met(need, project), max)
                    .iter()
                    .filter_map(|id| catalog.object(id))
                    .collect(),
                open_trunks: suspects.open_trunks().take(max).cloned().collect(),
            },
        )
    }

    /// Frees the memory of the surveys of projects that no longer have a catalog.
    pub fn forget_closed_projects(&self, cluster: &ClusterCatalog) {
        lock(&self.suspects).retain(|id, _| cluster.of_project(*id).is_some());
    }

    /// Runs the checks as if the cluster had every part, and notes the parts that they ask for.
    fn needs(&self, object: &Object, catalog: &ProjectCatalog) -> Vec<Need> {
        let needs = RefCell::new(Vec::new());
        let problems = self.problems_given(object, catalog, &|need| {
            needs.borrow_mut().push(need.clone());
            true
        });
        let mut needs = needs.into_inner();
        needs.extend(problems.first().map(|_| Need::Repair));
        needs
    }

    fn is_met(&self, need: &Need, project: ProjectId) -> bool {
        match need {
            Need::Repair => false,
            Need::Recogniser => self.has_recogniser || !self.nodes.heartbeat().facts.is_gateway,
            // A gateway that is down counts, because the setting is right then.
            Need::Gateway(region) => self
                .nodes
                .gateways()
                .iter()
                .any(|gateway| gateway.region.as_ref() == Some(region)),
            // An external server does not show its workers.
            Need::Worker {
                agent_name,
                deployment,
            } => self
                .workers
                .as_ref()
                .is_none_or(|workers| workers.has_worker(project, agent_name, deployment)),
        }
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
            found.extend(destination::unused_media(rule));
            found.extend(destination::unsent_headers(rule));
            let regions = destination::regions_of_shares(rule, catalog);
            found.extend(
                self.empty_regions(&regions, &|need| self.is_met(need, catalog.project_id())),
            );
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
        self.empty_regions(project.spec.residency.regions(), &|need| {
            self.is_met(need, project.id)
        })
        .or_else(|| reservation_warning(project))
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
        let mut found = Vec::new();
        for rule in dependent_rules(events, before, after) {
            let object = Object::DispatchRule(Arc::clone(&rule));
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
        destination::needs_recogniser(rule) && !self.is_met(&Need::Recogniser, ProjectId::DEFAULT)
    }

    /// Logs the missing agents and sounds of a rule, because LiveKit's SDKs do not show headers. Other warnings may quote
    /// phone numbers.
    pub(crate) fn log(&self, rule: &DispatchRule, project: ProjectId) {
        if let Some(warning) = self
            .missing_parts(rule, &|need| self.is_met(need, project))
            .first()
        {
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

    /// Warns of the regions without a gateway.
    fn empty_regions(&self, regions: &[Region], is_met: IsMet<'_>) -> Option<String> {
        let empty: Vec<_> = regions
            .iter()
            .filter(|region| !is_met(&Need::Gateway(Region::clone(region))))
            .map(|region| quoted(region.as_str()))
            .collect();
        (!empty.is_empty()).then(|| {
            let gateways = self.nodes.gateways();
            let known: BTreeSet<_> = gateways
                .iter()
                .filter_map(|gateway| gateway.region.as_ref().map(Region::as_str))
                .collect();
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
    fn missing_parts(&self, rule: &DispatchRule, is_met: IsMet<'_>) -> Vec<String> {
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
        for agent in routing.iter().flat_map(|routing| routing.agents.shares()) {
            if agent.weight > 0 && agents.iter().all(|(name, _)| *name != &*agent.name) {
                agents.push((&agent.name, ""));
            }
        }
        agents.retain(|&(name, deployment)| {
            !is_met(&Need::Worker {
                agent_name: name.into(),
                deployment: deployment.into(),
            })
        });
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

/// The problems that follow from the catalog alone, except for unknown accounts, which are reported last.
fn catalog_problems(object: &Object, catalog: &ProjectCatalog) -> Vec<String> {
    let mut found = attribute_warnings(object);
    found.extend(number_warnings(object, catalog));
    found.extend(references::unknown_targets(object, catalog));
    if let Object::DispatchRule(rule) = object {
        found.extend(destination::shared_room(rule));
        found.extend(references::no_trunk(rule, catalog));
        found.extend(scope::foreign_number(rule, catalog));
        found.extend(scope::disjoint_regions(rule, catalog));
    }
    found
}

/// The first unchanged rules that some events may have broken, by changing or deleting their trunks or accounts.
#[must_use]
pub fn dependent_rules(
    events: &[Event],
    before: &ProjectCatalog,
    after: &ProjectCatalog,
) -> Vec<Arc<DispatchRule>> {
    let changed: Vec<_> = events
        .iter()
        .take(MAX_EVENTS)
        .filter_map(|event| {
            let former = before.object(&event.object_id()?)?;
            may_break_rules(&former, event.object().as_ref()).then_some(former)
        })
        .collect();
    let mut seen = HashSet::new();
    changed
        .iter()
        .flat_map(|former| {
            rules_to_check(former, after)
                .take(MAX_SEARCHED_RULES / changed.len())
                .filter(move |rule| depends_on(rule, former, after))
        })
        .filter(|rule| before.dispatch_rule(&rule.id) == Some(rule) && seen.insert(rule.id.clone()))
        .take(MAX_DEPENDENT_RULES)
        .collect()
}

/// The rules that name an object. For a trunk that has only lost single numbers, the rules of those numbers.
fn rules_to_check<'a>(
    former: &'a Object,
    catalog: &'a ProjectCatalog,
) -> Box<dyn Iterator<Item = Arc<DispatchRule>> + 'a> {
    if let Object::InboundTrunk(former) = former
        && let Some(current) = catalog.inbound_trunk(&former.id)
        && let lost = missing_numbers(&former.spec.numbers, &current.spec.numbers)
        && !lost.is_empty()
        && lost.iter().all(|number| NumberBlock::of(number).is_none())
    {
        let rules = lost
            .into_iter()
            .flat_map(|number| catalog.rules_of_number(number));
        return Box::new(rules.cloned());
    }
    Box::new(references::users(former, catalog).filter_map(Object::into_rule))
}

/// Spares most writes the search for rules. `current` is `None` for a deleted object.
fn may_break_rules(former: &Object, current: Option<&Object>) -> bool {
    match (former, current) {
        (Object::Account(former), Some(Object::Account(current))) => {
            !references::has_same_names(former, current)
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
