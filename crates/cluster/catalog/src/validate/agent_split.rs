//! Checks `agent_split` of a rule, with the limits of LiveKit's server.

use tandem_model::DispatchRuleSpec;

use crate::Refusal;

const MAX_TARGETS: usize = 10;

pub(super) fn check(spec: &DispatchRuleSpec) -> Result<(), Refusal> {
    let targets = &spec.room.agent_split;
    if targets.is_empty() {
        return Ok(());
    }
    let refuse = |text: String| Err(Refusal::invalid("dispatch_rule.agent_split", text));
    if targets.len() > MAX_TARGETS {
        return refuse(format!(
            "agent_split has {} targets: write at most {MAX_TARGETS}",
            targets.len()
        ));
    }
    if let Some(index) = targets
        .iter()
        .position(|target| target.agent.agent_name.is_empty())
    {
        return refuse(format!(
            "agent_split.targets[{index}] has no agent: set agent.agent_name"
        ));
    }
    if targets.iter().all(|target| target.weight == 0) {
        return refuse(
            "agent_split has only weights of 0: give one target a higher weight".to_owned(),
        );
    }
    if spec
        .room
        .config
        .as_ref()
        .is_some_and(|config| !config.agents.is_empty())
    {
        return refuse(
            "agent_split is set together with room_config.agents: remove one of them".to_owned(),
        );
    }
    if spec
        .attributes
        .routing_policy()
        .is_some_and(|policy| !policy.agents.shares().is_empty())
    {
        return refuse("agent_split is set together with the attribute tandem.route.agents: remove one of them".to_owned());
    }
    Ok(())
}
