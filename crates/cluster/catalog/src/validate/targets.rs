//! Checks the settings of a rule that a menu, or being only a target, would leave without effect.

use tandem_model::{DispatchRuleSpec, attribute};

use crate::Refusal;

pub(super) fn check(spec: &DispatchRuleSpec) -> Result<(), Refusal> {
    let selects_calls = !spec.scope.trunk_ids.is_empty()
        || !spec.scope.numbers.is_empty()
        || spec.selects_callers();
    if spec.is_target_only() && selects_calls {
        let text = format!(
            "attribute {} is \"true\", so the rule matches no call: remove either that, or the rule's trunks, numbers and callers",
            attribute::TARGET_ONLY
        );
        return Err(Refusal::invalid("dispatch_rule.attributes", text));
    }
    if spec.attributes.menu_policy().is_some() && spec.names_agent() {
        let text = format!(
            "the rule has both a menu and an agent, which would talk at once: remove the agent, and give it a key, such as {}1=agent:NAME",
            attribute::MENU_KEY
        );
        return Err(Refusal::invalid("dispatch_rule.room_config.agents", text));
    }
    Ok(())
}
