//! Warnings for rules that are valid, but cannot work yet.

use tandem_model::{DispatchRule, Fallback, RECORDING_ATTRIBUTE, WaitPolicy};
use tandem_provisioning::Accounts;

use crate::Api;
use crate::accounts::references;

/// Warnings of one response, and characters of a name in them. Clients limit the size of headers.
pub(crate) const MAX_WARNINGS: usize = 4;
const LONGEST_NAME: usize = 64;

impl Api {
    /// Logs and returns the warnings of a rule: LiveKit's SDKs do not show headers.
    pub(crate) fn warn_about(&self, rule: &DispatchRule) -> Vec<String> {
        let warnings = self.rule_warnings(rule, self.plane.catalog().accounts());
        for warning in &warnings {
            tracing::warn!(rule = %rule.id, warning, "a rule cannot work yet");
        }
        warnings
    }

    /// Lists the agents of a rule that have no worker, its unknown accounts, and its sounds that this node does not have.
    pub(crate) fn rule_warnings(&self, rule: &DispatchRule, accounts: &Accounts) -> Vec<String> {
        let policy = WaitPolicy::of(&rule.spec.attributes)
            .ok()
            .flatten()
            .unwrap_or_default();
        let agents = rule
            .spec
            .room
            .config
            .iter()
            .flat_map(|config| &config.agents);
        let mut agents: Vec<_> = agents
            .map(|agent| (&*agent.agent_name, &*agent.deployment))
            .collect();
        if let Some(Fallback::Agent(name)) = &policy.fallback {
            agents.push((name, ""));
        }
        // An external server does not show its workers.
        let is_external = self.rooms.backend().is_some();
        if is_external {
            agents.clear();
        }
        self.agents.read(|dispatcher| {
            for (_, worker) in dispatcher.workers() {
                agents.retain(|agent| *agent != (&*worker.agent_name, &*worker.deployment));
            }
        });
        let agents = agents.iter().map(|(name, _)| {
            let name = quoted(name);
            format!("no worker is registered for the agent {name}: start one, or callers wait")
        });
        let sounds = policy
            .own_sounds()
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
            .chain(references::of_rule(rule, accounts))
            .take(MAX_WARNINGS)
            .collect()
    }
}

/// A name in printable ASCII, as headers and gRPC metadata require.
pub(crate) fn quoted(name: &str) -> String {
    let escaped: String = name.escape_default().take(LONGEST_NAME).collect();
    format!("\"{escaped}\"")
}
