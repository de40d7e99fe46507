//! Protection from toll fraud: applies the [`TollPolicy`] on every path that leads to a call, and counts the call.
//!
//! Every outbound INVITE to a provider passes [`admit_outbound`] or [`admit_attempt`]. Redirections and transfers make a peer call a number,
//! and have their own checks.
//!
//! A call is checked against the limits of its trunk and of its *owner*, the API key or account that it is placed for.
//! A *budget* is one of their quotas. The `check_` functions count nothing. The `reserve` functions count the call in
//! the whole cluster, and must be awaited. The `admit_` functions count it without waiting, so a SIP thread can call
//! them. An *attempt* is the try of one trunk of a route set.

use tandem_call_log::{CarrierCheck, DialAttempt};
use tandem_control_plane::ControlPlane;
use tandem_health::{Check, Incident};
use tandem_model::{CallId, InboundTrunk, ProjectId, ReasonCode, TrunkId};
use tandem_outbound::toll::{
    OperatorCarrier, TollPolicy, inbound_budgets, status_of, takes_header,
};
use tandem_outbound::{OutboundRequest, TransferRequest};
use tandem_telemetry::instruments;
use tandem_usage::{Budget, CallOwner, Denied, NewDestination, QuotaOwner, Usage};

use crate::record;
use crate::services::Services;
use crate::sip::request::Refused;
use crate::stats::count_attempt;

/// Checks a call of the API, and counts it at all nodes. A refusal is recorded.
pub(crate) async fn reserve(
    plane: &ControlPlane,
    usage: &Usage,
    request: &OutboundRequest,
) -> Result<(), Denied> {
    let reserved = reserve_attempt(plane, usage, request).await;
    reserved.inspect_err(|denied| record_refusal(plane, request, denied))
}

/// Like [`reserve`], but a refusal is not recorded, because another trunk of a route set may take the call.
pub(crate) async fn reserve_attempt(
    plane: &ControlPlane,
    usage: &Usage,
    request: &OutboundRequest,
) -> Result<(), Denied> {
    let policy = TollPolicy::of_request(request, &plane.cluster_catalog());
    policy.check_request(request)?;
    if request.earlier_invite().is_some() {
        return usage.reroute(&request.call, &policy.budgets());
    }
    usage.reserve(&request.call, &policy.budgets()).await
}

/// Takes over a call that another gateway has counted for its owner, so that only its next trunk counts it again.
pub(crate) fn adopt(plane: &ControlPlane, usage: &Usage, request: &OutboundRequest) {
    let mut budgets = TollPolicy::of_request(request, &plane.cluster_catalog()).budgets();
    if !request.repeats_invite() {
        budgets.retain(|budget| !matches!(budget.owner, QuotaOwner::Trunk(_)));
    }
    usage.adopt(&request.call, &budgets);
}

/// Whether [`takes_header`] leaves out a field of a call.
pub(crate) fn drops_inherited(request: &OutboundRequest, plane: &ControlPlane) -> bool {
    let mut fields = request.inheritance.fields.iter();
    fields.any(|(name, _)| !takes_header(request, &plane.catalog_of(request.call.project()), name))
}

/// Checks a call that goes on to another trunk of its route set, and counts it for that trunk.
pub(crate) fn admit_attempt(services: &Services, request: &OutboundRequest) -> Result<(), Denied> {
    let policy = TollPolicy::of_request(request, &services.plane.cluster_catalog());
    let destinations = policy.check_request(request)?;
    let usage = &services.usage;
    usage.reroute(&request.call, &policy.budgets())?;
    note_destinations(services, &request.owner, &request.call, &destinations);
    Ok(())
}

/// Checks the destination of a call that any gateway may place, without counting it. A refusal is recorded.
pub(crate) fn check_destination(
    plane: &ControlPlane,
    request: &OutboundRequest,
) -> Result<(), Denied> {
    let policy = TollPolicy::of_request(request, &plane.cluster_catalog());
    policy
        .check_request(request)
        .map(drop)
        .inspect_err(|denied| record_refusal(plane, request, denied))
}

/// Checks and counts an outbound call. A refusal is recorded. A second check does not count the call again.
pub(crate) fn admit_outbound(
    services: &Services,
    request: &OutboundRequest,
    replaces_own_call: bool,
) -> Result<(), Denied> {
    // An attended transfer between two calls of this node reaches no provider, unless a Route leads there.
    if replaces_own_call && request.dial.trunk.custom_route().is_none() {
        return Ok(());
    }
    let plane = &services.plane;
    let policy = TollPolicy::of_request(request, &plane.cluster_catalog());
    let admitted = policy.check_request(request).and_then(|destinations| {
        services.usage.admit(&request.call, &policy.budgets())?;
        note_destinations(services, &request.owner, &request.call, &destinations);
        Ok(())
    });
    admitted.inspect_err(|denied| record_refusal(plane, request, denied))
}

/// Counts an inbound call for the quotas of its trunk and its project, unless it is an emergency call.
pub(crate) fn admit_inbound(
    services: &Services,
    call: &CallId,
    trunk: Option<&InboundTrunk>,
    is_emergency: bool,
) -> Result<(), Refused> {
    if is_emergency {
        return Ok(());
    }
    let budgets = inbound_budgets(
        services.plane.cluster_routing().catalog(),
        call.project(),
        trunk,
    );
    let admitted = budgets.and_then(|budgets| services.usage.admit(call, &budgets));
    admitted.map_err(|denied| {
        instruments::call_limited(denied.reason.code());
        raise_check(call.project(), trunk.map(|trunk| &trunk.id), &denied);
        // Without Retry-After, with which a provider would pause its other trunks to this node too (RFC 3261 §21.5.4).
        Refused::new(status_of(&denied), denied.reason)
    })
}

/// Whether a call may follow a redirection to this URI. A refusal becomes a notice in its record.
pub(crate) fn may_redirect(services: &Services, request: &OutboundRequest, uri: &[u8]) -> bool {
    let checked =
        TollPolicy::of_request(request, &services.plane.cluster_catalog()).check_address(uri);
    note_outcome(services, &request.owner, &request.call, checked).is_ok()
}

/// Checks the target of a transfer, which the provider bills to the trunk, and counts it as one call. Its minutes
/// cannot be counted, because it does not pass this node.
pub(crate) fn admit_transfer(
    services: &Services,
    policy: &TollPolicy<'_>,
    carrier: Option<&OperatorCarrier>,
    transfer: &TransferRequest,
) -> Result<(), Denied> {
    let checked = check_transfer(services, policy, carrier, transfer).and_then(
        |(destination, mut budgets)| {
            for budget in &mut budgets {
                // The new call takes the place of the transferred one.
                budget.quota.concurrent_calls = 0;
            }
            let usage = &services.usage;
            let id = CallId::from_random(rand::random());
            usage.admit(&id, &budgets)?;
            usage.end(&id);
            Ok(destination)
        },
    );
    note_outcome(services, &transfer.owner, &transfer.call, checked)
}

/// Checks the target of a transfer. Returns its destination if it has one, and the budgets that it would count for.
pub(crate) fn check_transfer(
    services: &Services,
    policy: &TollPolicy<'_>,
    carrier: Option<&OperatorCarrier>,
    transfer: &TransferRequest,
) -> Result<(Option<String>, Vec<Budget>), Denied> {
    policy.check_project()?;
    policy.check_trunk()?;
    let destination = policy.check_address(transfer.to.as_bytes())?;
    let mut budgets = policy.budgets();
    if let Some(carrier) = carrier {
        let catalog = services.plane.catalog_of(transfer.call.project());
        budgets.extend(carrier.check_transfer(policy, transfer, &catalog)?);
    }
    Ok((destination, budgets))
}

fn note_outcome(
    services: &Services,
    owner: &CallOwner,
    call: &CallId,
    checked: Result<Option<String>, Denied>,
) -> Result<(), Denied> {
    let destination = checked.inspect_err(|denied| {
        report(call, owner, denied);
        services
            .plane
            .calls()
            .update(call, |record| record.notice(denied.reason));
    })?;
    note_destinations(services, owner, call, destination.as_slice());
    Ok(())
}

fn note_destinations(
    services: &Services,
    owner: &CallOwner,
    call: &CallId,
    destinations: &[String],
) {
    let quota_owner = match &owner.account {
        Some(account) => QuotaOwner::Account(account.clone()),
        None if owner.key.is_empty() => return,
        None => QuotaOwner::Key(owner.key.clone()),
    };
    for destination in destinations {
        services.usage.note_destination(NewDestination {
            owner: &quota_owner,
            destination,
            call,
        });
    }
}

pub(crate) fn record_refusal(plane: &ControlPlane, request: &OutboundRequest, denied: &Denied) {
    report(&request.call, &request.owner, denied);
    raise_check(
        request.call.project(),
        request.dial.trunk_id.as_ref(),
        denied,
    );
    record_unplaced(plane, request, denied.reason, Vec::new());
}

/// Records an outbound call that has ended before any INVITE.
pub(crate) fn record_unplaced(
    plane: &ControlPlane,
    request: &OutboundRequest,
    reason: ReasonCode,
    attempts: Vec<DialAttempt>,
) {
    // The gateway that has passed the call on still has it.
    if request.earlier.is_some() {
        return;
    }
    let mut entry = record::unplaced(request);
    record::steps::add_attempts(&mut entry, attempts);
    plane.calls().count_refusal(&entry, reason, true);
    // Until it begins, a call that continues another one only has the regions of that call.
    let of_route = request.residency_of_route(&plane.catalog_of(request.call.project()));
    match of_route.and_then(|of_route| request.residency.intersection(&of_route)) {
        Some(residency) => entry.details.residency = residency,
        None => record::anonymize(&mut entry),
    }
    plane
        .calls()
        .refuse(entry, tandem_telemetry::now(), |record| {
            record.reason = Some(reason);
            count_attempt(record);
        });
}

/// Tells the health checks of a call that the quota of its project or of its trunk has refused.
fn raise_check(project: ProjectId, trunk: Option<&TrunkId>, denied: &Denied) {
    if denied.is_by_quota_of(&QuotaOwner::Project(project)) {
        Incident::new(Check::ProjectLimitReached, "")
            .in_project(project)
            .raise(format_args!(
                "calls were refused with {}: {denied}",
                denied.reason
            ));
    } else if let Some(trunk) = trunk
        && denied.is_by_quota_of(&QuotaOwner::Trunk(trunk.clone()))
    {
        CarrierCheck::new(project, trunk.as_str())
            .count_call(denied.reason, format_args!("The {denied}"));
    }
}

fn report(call: &CallId, owner: &CallOwner, denied: &Denied) {
    instruments::call_limited(denied.reason.code());
    tracing::info!(
        %call,
        key = &*owner.key,
        reason = %denied.reason,
        why = %denied,
        "a limit stopped a call"
    );
}
