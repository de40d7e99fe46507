use tandem_model::{Attributes, Fallback, InvalidAttribute, RingPolicy, WaitPolicy};

use crate::{Catalog, Refusal};

const FIELD: &str = "dispatch_rule.attributes";

/// Checks the attributes `tandem.wait.*` and `tandem.ring.*` of a rule.
pub(crate) fn check(catalog: &Catalog, attributes: &Attributes) -> Result<(), Refusal> {
    for (policy, fallback) in fallbacks(attributes)? {
        if let Some(Fallback::Number(_, trunk)) = fallback
            && catalog.outbound_trunk(&trunk).is_none()
        {
            let text = format!(
                "attribute tandem.{policy}.trunk is \"{trunk}\": write the id of an outbound trunk"
            );
            return Err(Refusal::invalid(FIELD, text));
        }
    }
    Ok(())
}

/// Reads these attributes, without looking for the trunks that they name. Returns each policy's name and fallback.
pub(crate) fn fallbacks(
    attributes: &Attributes,
) -> Result<[(&'static str, Option<Fallback>); 2], Refusal> {
    let invalid = |fault: InvalidAttribute| Refusal::invalid(FIELD, fault.to_string());
    let wait = WaitPolicy::of(attributes).map_err(invalid)?;
    let ring = RingPolicy::of(attributes).map_err(invalid)?;
    Ok([
        ("wait", wait.and_then(|policy| policy.fallback)),
        ("ring", ring.and_then(|policy| policy.fallback)),
    ])
}
