use tandem_model::{Attributes, Fallback, WaitPolicy};

use crate::{Catalog, Refusal};

const FIELD: &str = "dispatch_rule.attributes";

/// Checks the attributes `tandem.wait.*` of a rule.
pub(crate) fn check(catalog: &Catalog, attributes: &Attributes) -> Result<(), Refusal> {
    let policy = policy(attributes)?;
    if let Some(Fallback::Number(_, trunk)) = policy.and_then(|policy| policy.fallback)
        && catalog.outbound_trunk(&trunk).is_none()
    {
        let text = format!(
            "attribute tandem.wait.trunk is \"{trunk}\": write the id of an outbound trunk"
        );
        return Err(Refusal::invalid(FIELD, text));
    }
    Ok(())
}

/// Reads these attributes, without looking for the trunk that they name.
pub(crate) fn policy(attributes: &Attributes) -> Result<Option<WaitPolicy>, Refusal> {
    WaitPolicy::of(attributes).map_err(|fault| Refusal::invalid(FIELD, fault.to_string()))
}
