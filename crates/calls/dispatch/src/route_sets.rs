//! Orders the trunks of a route set for one call: by the longest prefix, then by priority, then by weight.
//!
//! The state of the trunks is not known here. A gateway takes the first trunk of the order that can take the call, which
//! keeps the ratio of the weights among the remaining trunks.
//!
//! A *route set* can be called in place of an outbound trunk. It has *routes*, each for one prefix of called numbers;
//! the default route has the empty prefix. The *targets* of a route are trunks or further sets, each with a priority
//! (lowest first) and a weight.

use std::sync::Arc;
use std::time::Duration;

use tandem_catalog::ProjectCatalog;
use tandem_model::{
    DialledNumber, OutboundTrunk, PhoneNumber, PrefixRoute, RouteSet, RouteTarget, TrunkId,
    international_prefix,
};

/// How long a trunk may leave an INVITE without any response, unless its set has an `attempt_timeout`. Over UDP, the
/// INVITE is sent three times in this time.
pub const DEFAULT_ATTEMPT_TIMEOUT: Duration = Duration::from_secs(2);

/// The most trunks in the order of one call.
pub const MAX_TRUNKS: usize = 32;

/// 2^64 divided by the golden ratio. Its multiples spread more evenly than random numbers, so that the weights already
/// hold for a hundred calls.
const GOLDEN_STEP: u64 = 0x9e37_79b9_7f4a_7c15;

/// The number that a call over this set dials. A national number is read once, by the set's first trunk, because the trunks of
/// other countries would take it for another subscriber's.
#[must_use]
pub fn called_number(
    catalog: &ProjectCatalog,
    set: &RouteSet,
    dialled: &PhoneNumber,
) -> PhoneNumber {
    let Some(trunk) = catalog.first_trunk(&set.id) else {
        return dialled.clone();
    };
    let number = dialled.without_prefix(international_prefix(trunk.spec.options.as_deref()));
    if !number.as_str().bytes().all(|octet| octet.is_ascii_digit()) {
        return number;
    }
    let read = DialledNumber::new(number.as_str(), trunk.spec.home_country());
    // An international number without its plus stays as it is, because some providers expect that form.
    read.international_form()
        .filter(|international| *international != number.normalized())
        .map_or(number, |international| PhoneNumber::new(&international))
}

/// The route with the longest prefix of a number in E.164.
#[must_use]
pub fn route_of<'a>(set: &'a RouteSet, number: &str) -> Option<&'a PrefixRoute> {
    set.spec
        .routes
        .iter()
        .filter(|route| number.starts_with(&*route.prefix))
        .max_by_key(|route| route.prefix.len())
}

/// The trunks for a call to a [`called_number`], each once and the preferred first. Empty if no route matches.
///
/// `turn` counts the calls of the route: consecutive values share the calls by weight.
#[must_use]
pub fn trunks_of<'a>(
    catalog: &'a ProjectCatalog,
    set: &'a RouteSet,
    number: &PhoneNumber,
    turn: u64,
) -> Vec<&'a Arc<OutboundTrunk>> {
    let matched = matched_form(number);
    let mut order = Order {
        catalog,
        number: Some(&matched),
        sets: Vec::new(),
        trunks: Vec::new(),
    };
    order.add_set(set, turn.wrapping_mul(GOLDEN_STEP));
    order.trunks
}

/// The trunks of all routes of a set, each once: those of the default route first, and within a route by priority.
#[must_use]
pub fn all_trunks<'a>(
    catalog: &'a ProjectCatalog,
    set: &'a RouteSet,
) -> Vec<&'a Arc<OutboundTrunk>> {
    let mut order = Order {
        catalog,
        number: None,
        sets: Vec::new(),
        trunks: Vec::new(),
    };
    order.add_set(set, 0);
    order.trunks
}

/// The spelling that prefixes are compared with. It is empty for a short code, which thus takes the default route: 911
/// must not match +91, the prefix of India.
#[must_use]
pub fn matched_form(number: &PhoneNumber) -> String {
    if number.as_str().starts_with('+') || number.country().is_some() {
        return number.normalized().into_owned();
    }
    String::new()
}

struct Order<'a, 'n> {
    catalog: &'a ProjectCatalog,
    /// `None` takes all routes.
    number: Option<&'n str>,
    /// The sets that were entered. A set that is named twice adds nothing the second time.
    sets: Vec<&'a TrunkId>,
    trunks: Vec<&'a Arc<OutboundTrunk>>,
}

impl<'a> Order<'a, '_> {
    /// Appends the trunks of a set. `point` takes the place of a random number in the weighted draws, as a fraction of
    /// 2^64.
    fn add_set(&mut self, set: &'a RouteSet, point: u64) {
        if self.sets.contains(&&set.id) {
            return;
        }
        self.sets.push(&set.id);
        let mut routes: Vec<&PrefixRoute> = match self.number {
            Some(number) => route_of(set, number).into_iter().collect(),
            None => set.spec.routes.iter().collect(),
        };
        routes.sort_by_key(|route| route.prefix.len());
        for route in routes {
            self.add_route(route, point);
        }
    }

    fn add_route(&mut self, route: &PrefixRoute, point: u64) {
        let mut targets: Vec<&RouteTarget> = route.targets.iter().collect();
        targets.sort_by_key(|target| target.priority);
        for equals in targets.chunk_by(|one, other| one.priority == other.priority) {
            let mut left = equals.to_vec();
            let mut point = point;
            while let Some(target) = draw(&mut left, &mut point) {
                self.add_target(&target.id, point);
            }
        }
    }

    fn add_target(&mut self, id: &TrunkId, point: u64) {
        if self.trunks.len() >= MAX_TRUNKS {
            return;
        }
        if let Some(set) = self.catalog.route_set(id) {
            self.add_set(set, point);
        } else if self.trunks.iter().all(|known| known.id != *id) {
            self.trunks.extend(self.catalog.outbound_trunk(id));
        }
    }
}

/// Removes the target in whose share of the weights `point` lies. The position within that share becomes the next point,
/// so that the next draw is independent of this one.
fn draw<'a>(targets: &mut Vec<&'a RouteTarget>, point: &mut u64) -> Option<&'a RouteTarget> {
    let weight = |target: &RouteTarget| u128::from(target.weight.max(1));
    let total: u128 = targets.iter().map(|target| weight(target)).sum();
    let mut position = u128::from(*point) * total;
    for index in 0..targets.len() {
        let weight = weight(targets[index]);
        match position.checked_sub(weight << 64) {
            Some(beyond) => position = beyond,
            None => {
                *point = u64::try_from(position / weight).unwrap_or(u64::MAX);
                return Some(targets.remove(index));
            }
        }
    }
    None
}
