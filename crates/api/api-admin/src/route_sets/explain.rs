//! Lists the targets that a route set offers for a number.
//!
//! A *route set* has one route for each prefix of called numbers. The *targets* of a route are outbound trunks or other
//! sets, each with a priority and a weight.

use std::collections::HashSet;

use tandem_api_base::ApiError;
use tandem_catalog::ProjectCatalog;
use tandem_dispatch::route_sets::{called_number, matched_form, route_of};
use tandem_model::{PhoneNumber, PrefixRoute, RouteSet, RouteTarget, TrunkId};
use tandem_wire::admin as wire;

use super::from_wire::wrong;

/// The targets for a call to `to`, by priority. Each nested set is followed by its own targets.
pub(super) fn choices(
    catalog: &ProjectCatalog,
    set: &RouteSet,
    to: &str,
) -> Result<Vec<wire::RouteChoice>, ApiError> {
    if to.is_empty() {
        return Err(wrong("to", "it is empty: write the called number"));
    }
    let number = PhoneNumber::read(to).map_err(|error| wrong("to", &error.to_string()))?;
    let mut walk = Walk {
        catalog,
        number: called_number(catalog, set, &number),
        seen: HashSet::new(),
        choices: Vec::new(),
    };
    walk.add_set(set, 0);
    Ok(walk.choices)
}

struct Walk<'a> {
    catalog: &'a ProjectCatalog,
    number: PhoneNumber,
    /// The nested sets that were listed. Each is listed once, which bounds the response.
    seen: HashSet<&'a TrunkId>,
    choices: Vec<wire::RouteChoice>,
}

impl<'a> Walk<'a> {
    fn add_set(&mut self, set: &'a RouteSet, depth: u32) {
        let Some(route) = self.route_in(set) else {
            return;
        };
        let mut targets: Vec<_> = route.targets.iter().collect();
        targets.sort_by_key(|target| target.priority);
        for target in targets {
            self.choices.push(wire::RouteChoice {
                route_set_id: set.id.to_string(),
                prefix: route.prefix.to_string(),
                trunk_id: target.id.to_string(),
                name: self.name_of(&target.id).to_owned(),
                priority: target.priority.into(),
                weight: target.weight.into(),
                share: share(route, target),
                depth,
                obstacle: self.obstacle(&target.id).unwrap_or_default(),
            });
            if let Some(nested) = self.catalog.route_set(&target.id)
                && self.seen.insert(&target.id)
            {
                self.add_set(nested, depth + 1);
            }
        }
    }

    fn route_in(&self, set: &'a RouteSet) -> Option<&'a PrefixRoute> {
        route_of(set, &matched_form(&self.number))
    }

    fn name_of(&self, id: &TrunkId) -> &'a str {
        match self.catalog.route_set(id) {
            Some(set) => &set.spec.name,
            None => self
                .catalog
                .outbound_trunk(id)
                .map_or("", |trunk| &trunk.spec.name),
        }
    }

    /// Why a call to the number cannot use a nested set. The obstacles of trunks are in the call's plan.
    fn obstacle(&self, id: &TrunkId) -> Option<String> {
        let lacks_route = self.route_in(self.catalog.route_set(id)?).is_none();
        lacks_route.then(|| "the set has no route for this number".to_owned())
    }
}

/// The target's share of the calls, from 0 to 1, among the targets with its priority.
fn share(route: &PrefixRoute, target: &RouteTarget) -> f64 {
    let equals = route
        .targets
        .iter()
        .filter(|other| other.priority == target.priority);
    let total: f64 = equals.map(|other| f64::from(other.weight)).sum();
    f64::from(target.weight) / total
}
