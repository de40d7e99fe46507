//! Validates country routes. A *country route* is an entry of the routing table: it names the regions from which calls
//! to one country leave.

use tandem_model::{CountryRouteSpec, Destination, Region, RoutePolicy};

use crate::Refusal;

/// The maximum number of regions of an entry, a trunk or a rule: a call may try all of them, and its copies list them.
const MAX_REGIONS: usize = 16;

/// Checks an entry of the routing table for countries.
pub(crate) fn check(destination: Destination, spec: &CountryRouteSpec) -> Result<(), Refusal> {
    let regions = &spec.regions;
    let refused = |text: String| Err(Refusal::invalid("regions", text));
    if regions.is_empty() {
        return refused(format!(
            "regions is empty: list the regions for calls to {destination}, or delete the entry"
        ));
    }
    check_count("regions", regions)?;
    let twice = (1..regions.len()).find(|at| regions[..*at].contains(&regions[*at]));
    if let Some(at) = twice {
        return refused(format!(
            "regions has {} twice: remove one of them",
            regions[at]
        ));
    }
    if destination == Destination::Default && spec.policy == RoutePolicy::NeverLeave {
        let text = "policy never_leave has no effect on the default entry: leave it out";
        return Err(Refusal::invalid("policy", text));
    }
    Ok(())
}

/// Checks the length of a list of regions.
pub(crate) fn check_count(field: &'static str, regions: &[Region]) -> Result<(), Refusal> {
    if regions.len() <= MAX_REGIONS {
        return Ok(());
    }
    let text = format!(
        "regions has {} names, and the maximum is {MAX_REGIONS}: remove some",
        regions.len()
    );
    Err(Refusal::invalid(field, text))
}
