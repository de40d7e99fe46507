//! Warnings for rules that are valid, but cannot work yet.
//!
//! A rule may name a missing account: the other accounts ring, or the fallback answers.

use std::collections::BTreeSet;
use std::sync::Arc;

use tandem_catalog::{Accounts, Catalog};
use tandem_control_plane::ControlPlane;
use tandem_model::{
    Account, AgentDispatch, DispatchRule, Fallback, ProjectId, RECORDING_ATTRIBUTE, Region,
    WaitPolicy, normalize,
};

use crate::messages::to_wire::number;

/// The most warnings in one response, and the most characters of a name in them. Clients limit the size of headers.
const MAX_WARNINGS: usize = 4;
const MAX_NAME_LEN: usize = 64;

/// The agent workers of the cluster. The trait keeps the services of rules independent of the signalling.
pub trait KnownWorkers: Send + Sync {
    /// Whether a worker is registered for this agent and deployment.
    fn has_worker(&self, project: ProjectId, agent_name: &str, deployment: &str) -> bool;

    /// The regions with a worker that would take a job of this agent now, or of any agent.
    fn free_regions(&self, project: ProjectId, agent: Option<&AgentDispatch>) -> BTreeSet<Region>;

    /// The API keys with which workers have connected.
    fn api_keys(&self) -> BTreeSet<String>;
}

/// Finds the agents, accounts and sounds that a rule names and the cluster does not have.
#[derive(Clone)]
pub struct RuleWarnings {
    plane: ControlPlane,
    /// `None` if an external server has the rooms.
    workers: Option<Arc<dyn KnownWorkers>>,
    /// The names of this node's sounds.
    sounds: Arc<BTreeSet<String>>,
}

impl RuleWarnings {
    /// The warnings for the project of this handle.
    #[must_use]
    pub fn with_plane(&self, plane: ControlPlane) -> Self {
        Self {
            plane,
            ..self.clone()
        }
    }

    /// `workers` is `None` if an external server has the rooms.
    #[must_use]
    pub fn new(
        plane: ControlPlane,
        workers: Option<Arc<dyn KnownWorkers>>,
        sounds: BTreeSet<String>,
    ) -> Self {
        Self {
            plane,
            workers,
            sounds: Arc::new(sounds),
        }
    }

    /// Logs and returns the warnings of a rule: LiveKit's SDKs do not show headers.
    pub fn warn_about(&self, rule: &DispatchRule) -> Vec<String> {
        let warnings = self.rule_warnings(rule, self.plane.catalog().accounts());
        for warning in &warnings {
            tracing::warn!(rule = %rule.id, warning, "a rule cannot work yet");
        }
        warnings
    }

    /// Lists the agents of a rule that have no worker, its unknown accounts, and its sounds that this node does not have.
    pub fn rule_warnings(&self, rule: &DispatchRule, accounts: &Accounts) -> Vec<String> {
        let policy = rule.spec.attributes.wait_policy();
        let mut agents: Vec<_> = rule
            .spec
            .room
            .config
            .iter()
            .flat_map(|config| &config.agents)
            .map(|agent| (&*agent.agent_name, &*agent.deployment))
            .collect();
        if let Some(Fallback::Agent(name)) = policy.and_then(|policy| policy.fallback.as_ref()) {
            agents.push((name, ""));
        }
        let routing = rule.spec.attributes.routing_policy();
        for agent in routing.iter().flat_map(|routing| &routing.agents) {
            if agent.weight > 0 && agents.iter().all(|(name, _)| *name != &*agent.name) {
                agents.push((&agent.name, ""));
            }
        }
        match &self.workers {
            Some(workers) => agents.retain(|(name, deployment)| {
                !workers.has_worker(self.plane.project(), name, deployment)
            }),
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
        let is_recorded = rule.spec.attributes.contains_key(RECORDING_ATTRIBUTE)
            || rule
                .spec
                .options
                .as_ref()
                .is_some_and(|options| options.recording);
        let recording = (is_external && is_recorded).then(|| {
            "recording has no effect while rooms.backend is \"livekit\": use room_config.egress"
                .to_owned()
        });
        agents
            .chain(sounds)
            .chain(recording)
            .chain(unknown_accounts(rule, accounts))
            .take(MAX_WARNINGS)
            .collect()
    }
}

/// A name in printable ASCII, as headers and gRPC metadata require.
fn quoted(name: &str) -> String {
    let escaped: String = name.escape_default().take(MAX_NAME_LEN).collect();
    format!("\"{escaped}\"")
}

/// A warning for each name in the rule that reaches no account.
fn unknown_accounts(rule: &DispatchRule, accounts: &Accounts) -> impl Iterator<Item = String> {
    unknown_names(rule, accounts).map(|name| warning(rule, &name))
}

/// The warnings of the rules that named an account before it was changed or deleted.
pub fn about_former_account(account: &Account, catalog: &Catalog) -> Vec<String> {
    let was_own = |name: &str| {
        [account.id.as_str(), &account.spec.user].contains(&name)
            || normalize(name) == normalize(number(account))
    };
    let warnings = catalog.dispatch_rules().filter_map(|rule| {
        let name = unknown_names(rule, catalog.accounts()).find(|name| was_own(name))?;
        Some(warning(rule, &name))
    });
    warnings.take(MAX_WARNINGS).collect()
}

fn unknown_names(rule: &DispatchRule, accounts: &Accounts) -> impl Iterator<Item = Box<str>> {
    let ring = rule.spec.attributes.ring_policy();
    let wait = rule.spec.attributes.wait_policy();
    let mut names = ring.map_or_else(Vec::new, |policy| policy.accounts.clone());
    let fallbacks = [
        ring.and_then(|policy| policy.fallback.as_ref()),
        wait.and_then(|policy| policy.fallback.as_ref()),
    ];
    for fallback in fallbacks {
        if let Some(Fallback::Account(name)) = fallback {
            names.push(name.clone());
        }
    }
    names
        .into_iter()
        .filter(|name| accounts.named(name).is_none())
}

fn warning(rule: &DispatchRule, name: &str) -> String {
    let rule = quoted(rule.id.as_str());
    let name = quoted(name);
    format!("rule {rule} rings the unknown account {name}: create the account, or change the rule")
}
