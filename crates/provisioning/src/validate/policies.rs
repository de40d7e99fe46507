//! Checks the attributes `tandem.wait.*` and `tandem.ring.*` of a rule.

use tandem_model::{Fallback, RuleAttributes, TrunkId};

use crate::{Catalog, Refusal};

const FIELD: &str = "dispatch_rule.attributes";

/// Checks that the policies are well-formed, and that the trunks of their fallbacks exist.
pub(crate) fn check(catalog: &Catalog, attributes: &RuleAttributes) -> Result<(), Refusal> {
    check_syntax(attributes)?;
    for (policy, trunk) in fallback_trunks(attributes) {
        if catalog.outbound_trunk(trunk).is_none() {
            let text = format!(
                "attribute tandem.{policy}.trunk is \"{trunk}\": write the id of an outbound trunk"
            );
            return Err(Refusal::invalid(FIELD, text));
        }
    }
    Ok(())
}

/// Checks the policies without looking for the trunks that they name.
pub(crate) fn check_syntax(attributes: &RuleAttributes) -> Result<(), Refusal> {
    attributes
        .check()
        .map_err(|fault| Refusal::invalid(FIELD, fault.to_string()))
}

/// The trunks over which fallback numbers are called, each with the name of its policy.
pub(crate) fn fallback_trunks(
    attributes: &RuleAttributes,
) -> impl Iterator<Item = (&'static str, &TrunkId)> {
    let wait = attributes
        .wait_policy()
        .and_then(|policy| policy.fallback.as_ref());
    let ring = attributes
        .ring_policy()
        .and_then(|policy| policy.fallback.as_ref());
    [("wait", wait), ("ring", ring)]
        .into_iter()
        .filter_map(|(policy, fallback)| match fallback? {
            Fallback::Number(_, trunk) => Some((policy, trunk)),
            Fallback::Agent(_) | Fallback::Account(_) | Fallback::Room(_) => None,
        })
}
