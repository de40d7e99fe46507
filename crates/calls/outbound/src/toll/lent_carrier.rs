//! The rules for a project's calls over a trunk of the operator, who answers to the carrier for what these calls show.

use std::sync::Arc;

use tandem_catalog::ProjectCatalog;
use tandem_model::{NumberBlock, OutboundTrunk, ReasonCode};
use tandem_usage::Denied;

use crate::{OutboundRequest, TransferRequest};

/// The header fields that a call may add besides those with `X-`. None of them names the caller, or changes the route.
const ALLOWED_HEADERS: [&str; 4] = ["Privacy", "Referred-By", "Replaces", "User-to-User"];

/// Checks that a call over a lent trunk shows a reserved number, and goes where the operator has set. Other calls pass.
pub(super) fn check(request: &OutboundRequest, catalog: &ProjectCatalog) -> Result<(), Denied> {
    let dial = &request.dial;
    let id = dial.trunk_id.as_ref().filter(|id| catalog.is_lent(id));
    let Some(lent) = id.and_then(|id| catalog.outbound_trunk(id)) else {
        return Ok(());
    };
    // A prefix may be reserved too, but is not a number to show.
    if !catalog.has_reserved(&dial.from_number) || NumberBlock::parse(&dial.from_number).is_some() {
        return Err(denied(
            "the caller's number is not reserved for this project",
        ));
    }
    let own = &dial.own;
    let has_own_address = own.request_uri.is_some() || own.to.is_some() || own.from.is_some();
    if has_own_address
        || dial.trunk.address != lent.spec.address
        || dial.trunk.from_host != lent.spec.from_host
    {
        return Err(denied("a call cannot choose its own addresses"));
    }
    let of_carrier = &lent.spec.headers.literal;
    let mut added = dial
        .trunk
        .headers
        .literal
        .iter()
        .filter(|(name, value)| of_carrier.get(*name) != Some(value))
        // These count even with the operator's value, or the outcome would confirm a guess.
        .chain(
            dial.route
                .iter()
                .flat_map(|route| &route.overrides.headers.literal),
        );
    match added.find(|(name, _)| sets_header(lent, name) || !is_allowed(name)) {
        Some((name, _)) => Err(denied_header(name)),
        None => Ok(()),
    }
}

/// Whether the trunk of a call takes an inherited header field. The caller has chosen it, so a lent trunk leaves it out,
/// and does not refuse the call.
#[must_use]
pub fn takes_header(request: &OutboundRequest, catalog: &ProjectCatalog, name: &str) -> bool {
    let trunk = request.dial.trunk_id.as_ref();
    is_allowed(name) || !trunk.is_some_and(|id| catalog.is_lent(id))
}

/// Checks that a transfer names only its target. The headers of a URI would go into the carrier's INVITE (RFC 3261 §19.1.5).
pub(super) fn check_transfer(
    transfer: &TransferRequest,
    trunks: &[Arc<OutboundTrunk>],
) -> Result<(), Denied> {
    if transfer.to.contains('?') {
        return Err(denied("the target of a transfer cannot have headers"));
    }
    let is_operators = |name: &str| trunks.iter().any(|trunk| sets_header(trunk, name));
    match transfer
        .headers
        .iter()
        .find(|(name, _)| is_operators(name) || !is_allowed(name))
    {
        Some((name, _)) => Err(denied_header(name)),
        None => Ok(()),
    }
}

fn sets_header(trunk: &OutboundTrunk, name: &str) -> bool {
    trunk
        .spec
        .headers
        .literal
        .keys()
        .any(|own| own.eq_ignore_ascii_case(name))
}

fn is_allowed(header: &str) -> bool {
    let is_extension = header
        .get(..2)
        .is_some_and(|start| start.eq_ignore_ascii_case("X-"));
    is_extension
        || ALLOWED_HEADERS
            .iter()
            .any(|allowed| allowed.eq_ignore_ascii_case(header))
}

fn denied_header(name: &str) -> Denied {
    denied(&format!("a call cannot set the header {name}"))
}

fn denied(rule: &str) -> Denied {
    Denied {
        reason: ReasonCode::CarrierRestricted,
        text: format!("on a lent carrier, {rule}"),
    }
}
