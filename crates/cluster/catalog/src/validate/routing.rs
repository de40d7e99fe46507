//! Checks for *routing rules*: dispatch rules that are given by their phone numbers, and name the trunks that have
//! these numbers.

use tandem_model::{DispatchRule, DispatchRuleId, PhoneNumber, RuleDirection, missing_numbers};

use crate::{ProjectCatalog, Refusal};

/// Whether the rule was created as a routing rule: only these have an API key.
pub(crate) fn is_routing_rule(rule: &DispatchRule) -> bool {
    let options = rule.spec.options.as_ref();
    options.is_some_and(|options| !options.api_key.is_empty())
}

/// Refuses a number that another inbound rule has, unless the rule already had it: `kept` are its stored numbers.
pub(crate) fn check_is_free(
    catalog: &ProjectCatalog,
    own_id: Option<&DispatchRuleId>,
    kept: &[PhoneNumber],
    numbers: &[PhoneNumber],
) -> Result<(), Refusal> {
    for number in missing_numbers(numbers, kept) {
        let mut others = catalog
            .rules_of_number(number)
            .filter(|rule| rule.direction() == RuleDirection::Inbound && Some(&rule.id) != own_id);
        if let Some(other) = others.next() {
            let text = format!(
                "Phone number {} is already attached to inbound routing rule {} ({}): detach it there first",
                number.as_str(),
                other.id,
                other.spec.name
            );
            let other = other.id.as_str().to_owned();
            return Err(Refusal::Conflict { other, text });
        }
    }
    Ok(())
}
