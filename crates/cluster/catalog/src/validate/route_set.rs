//! Checks the fields of a route set. `crate::route_graph` checks its references.
//!
//! A *route set* chooses the trunk of an outbound call. Each of its *routes* has a prefix of called numbers, and
//! *targets*: outbound trunks or other sets.

use std::collections::HashSet;
use std::ops::RangeInclusive;
use std::time::Duration;

use tandem_model::{PrefixRoute, RouteSetSpec};

use crate::{ProjectCatalog, Refusal};

/// The most route sets. Each write of a set reads all of them, to find loops.
const MAX_SETS: usize = 1_000;
/// The most routes of a set. Each call compares its number with all of them.
const MAX_ROUTES: usize = 1_000;
/// The most targets of a route.
const MAX_TARGETS: usize = 16;
/// The longest name, in bytes.
const MAX_NAME_BYTES: usize = 256;
/// The longest metadata, in bytes.
const MAX_METADATA_BYTES: usize = 64 << 10;
/// An international number has at most 15 digits (E.164).
const PREFIX_DIGITS: RangeInclusive<usize> = 1..=15;
/// From T1, before which a lost INVITE is not even repeated, to timer B, which ends the attempt (RFC 3261 §17.1.1.2).
const ATTEMPT_TIMEOUTS: RangeInclusive<Duration> =
    Duration::from_millis(500)..=Duration::from_secs(32);

/// Checks a set that the catalog does not contain.
pub(crate) fn check_new(catalog: &ProjectCatalog, spec: &RouteSetSpec) -> Result<(), Refusal> {
    if catalog.route_sets().len() >= MAX_SETS {
        let text = format!("{MAX_SETS} route sets is the maximum: delete one first");
        return Err(Refusal::invalid("id", text));
    }
    check(spec)
}

pub(crate) fn check(spec: &RouteSetSpec) -> Result<(), Refusal> {
    check_sizes(spec)?;
    super::check_lines("name", &[&spec.name])?;
    check_timeout(spec.attempt_timeout)?;
    if spec.routes.is_empty() {
        return refuse("routes is empty: add a route with at least one outbound trunk");
    }
    let mut prefixes = HashSet::new();
    for route in &spec.routes {
        check_prefix(&route.prefix)?;
        if !prefixes.insert(&route.prefix) {
            let route = label(route);
            return refuse(format!(
                "{route} is defined twice: list all its targets in one route"
            ));
        }
        check_targets(route)?;
    }
    Ok(())
}

fn check_sizes(spec: &RouteSetSpec) -> Result<(), Refusal> {
    for (field, size, unit, max) in [
        ("name", spec.name.len(), "bytes", MAX_NAME_BYTES),
        ("metadata", spec.metadata.len(), "bytes", MAX_METADATA_BYTES),
        ("routes", spec.routes.len(), "entries", MAX_ROUTES),
    ] {
        if size > max {
            let text = format!("{field} has {size} {unit}: shorten it to at most {max}");
            return Err(Refusal::invalid(field, text));
        }
    }
    Ok(())
}

fn check_timeout(timeout: Option<Duration>) -> Result<(), Refusal> {
    let Some(timeout) = timeout.filter(|timeout| !ATTEMPT_TIMEOUTS.contains(timeout)) else {
        return Ok(());
    };
    let text = format!(
        "attempt_timeout is {timeout:?}: write {:?} to {:?}, or leave it out for the default",
        ATTEMPT_TIMEOUTS.start(),
        ATTEMPT_TIMEOUTS.end()
    );
    Err(Refusal::invalid("attempt_timeout", text))
}

fn check_prefix(prefix: &str) -> Result<(), Refusal> {
    let is_digits = |digits: &str| {
        PREFIX_DIGITS.contains(&digits.len()) && digits.bytes().all(|octet| octet.is_ascii_digit())
    };
    if prefix.is_empty() || prefix.strip_prefix('+').is_some_and(is_digits) {
        return Ok(());
    }
    refuse(format!(
        "prefix is {prefix:?}: write + and 1 to 15 digits, such as +49, or leave it out for the default route"
    ))
}

fn check_targets(route: &PrefixRoute) -> Result<(), Refusal> {
    let label = label(route);
    let count = route.targets.len();
    if !(1..=MAX_TARGETS).contains(&count) {
        return refuse(format!(
            "{label} has {count} targets: list 1 to {MAX_TARGETS}"
        ));
    }
    let mut ids = HashSet::new();
    for target in &route.targets {
        let id = &target.id;
        if !ids.insert(id) {
            return refuse(format!("{label} has the target {id} twice: remove one"));
        }
        if target.weight == 0 {
            return refuse(format!(
                "{label} gives {id} the weight 0: write at least 1, or give a reserve a higher priority value"
            ));
        }
    }
    Ok(())
}

fn label(route: &PrefixRoute) -> String {
    match &*route.prefix {
        "" => "the default route".to_owned(),
        prefix => format!("the route for {prefix}"),
    }
}

fn refuse(text: impl Into<String>) -> Result<(), Refusal> {
    Err(Refusal::invalid("routes", text))
}
