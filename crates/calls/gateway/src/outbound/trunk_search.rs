//! Finds the trunk and the addresses for an attempt of a call over a route set.
//!
//! A *route set* is an ordered choice of outbound trunks, and an *attempt* is the try of one of them. The request
//! carries the trunks that are still untried. A trunk whose address cannot be looked up counts as a failed attempt, and
//! the search goes on with the next.

use std::sync::Arc;
use std::time::{Duration, Instant};

use tandem_call_log::DialAttempt;
use tandem_control_plane::ControlPlane;
use tandem_dispatch::AttemptOutcome;
use tandem_model::{OutboundTrunk, ReasonCode};
use tandem_outbound::{ChoiceStage, NotTaken, OutboundRequest, TrunkChooser, TrunkFailure};
use tandem_sip_io::{LookupError, Resolver};
use tandem_sip_proto::Flow;
use tandem_usage::Usage;
use tokio::sync::oneshot;

use crate::command::orders::FoundTrunk;
use crate::guard::DestinationGuard;
use crate::record::steps;
use crate::services::Services;
use crate::sip::next_hop::{MAX_TARGETS, next_hop};
use crate::toll;

/// A caller notices a failure that takes longer than this.
const NOTICEABLE_DELAY: Duration = Duration::from_secs(1);
/// The status of an attempt at a trunk without an address, as for any server that cannot be reached (RFC 3261 §8.1.3.1).
const UNRESOLVED_STATUS: u16 = 503;

/// Searches the trunks that a call has not tried.
#[derive(Clone)]
pub(crate) struct TrunkSearch {
    plane: ControlPlane,
    usage: Arc<Usage>,
    chooser: Arc<TrunkChooser>,
    guard: DestinationGuard,
    resolver: Resolver,
}

impl TrunkSearch {
    pub(crate) fn new(services: &Services, resolver: Resolver) -> Self {
        Self {
            plane: services.plane.clone(),
            usage: Arc::clone(&services.usage),
            chooser: Arc::clone(services.outbound.trunk_chooser()),
            guard: services.guard.clone(),
            resolver,
        }
    }

    /// Finds the first trunk of a call, and counts the call against its quotas in the whole cluster. A refusal is
    /// recorded. Trunks without an address are added to `unresolved`.
    pub(crate) async fn first(
        &self,
        mut request: OutboundRequest,
        unresolved: &mut Vec<DialAttempt>,
    ) -> Result<FoundTrunk, NotTaken> {
        loop {
            let found = self
                .find(request, ChoiceStage::FirstAttempt, unresolved)
                .await?;
            // Another call may have used up a quota of the trunk since it was chosen. The next choice then skips the
            // trunk.
            let Err(denied) = toll::reserve_attempt(&self.plane, &self.usage, &found.request).await
            else {
                return Ok(found);
            };
            request = found.request;
            if !has_untried(&request) {
                toll::record_refusal(&self.plane, &request, &denied);
                return Err(denied.into());
            }
        }
    }

    /// Finds the next trunk of a call whose trunk has failed. The call is not counted for it yet.
    pub(crate) async fn next(&self, request: OutboundRequest) -> Option<FoundTrunk> {
        let call = request.call.clone();
        let mut unresolved = Vec::new();
        let found = self
            .find(request, ChoiceStage::Failover, &mut unresolved)
            .await;
        let calls = self.plane.calls();
        calls.update(&call, |record| steps::add_attempts(record, unresolved));
        found.ok()
    }

    /// Whether a call has another trunk that is neither failing nor at a limit.
    pub(crate) fn has_working_trunk(&self, request: &OutboundRequest) -> bool {
        let check = |one: &OutboundRequest| toll::check_attempt(&self.plane, &self.usage, one);
        self.chooser.has_working_trunk(request, &check)
    }

    /// Whether the trunk of a call is known to fail, and the call has another one that is not at a limit.
    pub(crate) fn can_leave_failing_trunk(&self, request: &OutboundRequest) -> bool {
        let check = |one: &OutboundRequest| toll::check_attempt(&self.plane, &self.usage, one);
        self.chooser.can_leave_failing_trunk(request, &check)
    }

    /// Tells the circuit breaker of a call's trunk that the call has reached its callee.
    pub(crate) fn report_served(&self, request: &OutboundRequest) {
        if let Some(trunk) = self.called_trunk(request) {
            self.chooser.health().note_served(&trunk.id);
        }
    }

    /// Tells the circuit breaker of a call's trunk that the call has failed there.
    pub(crate) fn report_failure(&self, request: &OutboundRequest, failure: TrunkFailure) {
        if let Some(trunk) = self.called_trunk(request) {
            let health = self.chooser.health();
            health.note_failure(&trunk, failure, Instant::now());
        }
    }

    fn called_trunk(&self, request: &OutboundRequest) -> Option<Arc<OutboundTrunk>> {
        let id = request.dial.trunk_id.as_ref();
        // A transfer may name another host than the trunk's.
        let id = id.filter(|_| request.dial.own.request_uri.is_none())?;
        self.plane
            .catalog_of(request.call.project())
            .outbound_trunk(id)
            .cloned()
    }

    async fn allowed_targets(&self, request: &mut OutboundRequest) -> Result<Vec<Flow>, NotTaken> {
        let mut targets = look_up_targets(request, &self.resolver).await?;
        self.guard.wait_for_carriers(request, &self.resolver).await;
        self.guard.admit_call(request, None, &mut targets)?;
        Ok(targets)
    }

    /// Chooses trunks until one has an address. The loop ends, because each round removes one trunk from the untried
    /// ones.
    async fn find(
        &self,
        mut request: OutboundRequest,
        stage: ChoiceStage,
        unresolved: &mut Vec<DialAttempt>,
    ) -> Result<FoundTrunk, NotTaken> {
        let check = |one: &OutboundRequest| toll::check_attempt(&self.plane, &self.usage, one);
        loop {
            let chosen = self.chooser.choose(&request, stage, &check).await;
            let chosen = chosen.inspect_err(|denied| {
                if stage == ChoiceStage::FirstAttempt {
                    toll::record_refusal(&self.plane, &request, denied);
                }
            })?;
            request = chosen.request;
            let began = Instant::now();
            let started = tandem_telemetry::now();
            let error = match self.allowed_targets(&mut request).await {
                Ok(targets) => {
                    return Ok(FoundTrunk {
                        request,
                        targets,
                        permit: chosen.turn,
                    });
                }
                Err(error) => error,
            };
            let failure = TrunkFailure {
                outcome: failure_after(began.elapsed()),
                reason: error.reason,
                status: None,
            };
            // A number that this call must not show says nothing about the trunk, which other projects may use too.
            if error.reason != ReasonCode::CarrierRestricted {
                self.report_failure(&request, failure);
            }
            unresolved.push(DialAttempt {
                started,
                trunk: request.dial.trunk_id.clone(),
                target: request.dial.trunk.address.clone(),
                status: Some(UNRESOLVED_STATUS),
            });
            if has_untried(&request) {
                continue;
            }
            if stage == ChoiceStage::FirstAttempt {
                toll::record_unplaced(
                    &self.plane,
                    &request,
                    error.reason,
                    std::mem::take(unresolved),
                );
            }
            return Err(error);
        }
    }
}

/// Whether the route set of a call has further trunks.
pub(crate) fn has_untried(request: &OutboundRequest) -> bool {
    let route = request.dial.route.as_ref();
    route.is_some_and(|route| !route.untried.is_empty())
}

/// The outcome of an attempt that has failed after this time.
pub(crate) fn failure_after(delay: Duration) -> AttemptOutcome {
    if delay > NOTICEABLE_DELAY {
        AttemptOutcome::Silent
    } else {
        AttemptOutcome::Refused
    }
}

/// Looks up the targets of the INVITE, in order of preference.
pub(crate) async fn look_up_targets(
    request: &OutboundRequest,
    resolver: &Resolver,
) -> Result<Vec<Flow>, NotTaken> {
    let unresolved = |text: String| NotTaken::new(ReasonCode::TrunkUnresolved, text);
    let hop = next_hop(request).map_err(unresolved)?;
    let host = hop.host.clone();
    let (reply, found) = oneshot::channel();
    let dial = &request.dial;
    let may_choose_host = dial.trunk_id.is_none() || dial.trunk.custom_route().is_some();
    let key: &str = &request.owner.key;
    let owner = (may_choose_host && !key.is_empty()).then_some(key);
    let resolver = resolver.with_source(request.source_ip());
    resolver.look_up_for(request.call.project(), owner, hop, |targets| {
        // The requester may have disconnected.
        let _ = reply.send(targets);
    });
    let stopped = |_| NotTaken::new(ReasonCode::GatewaysDraining, "the gateway is shutting down");
    let found = found.await.map_err(stopped)?;
    let mut targets = found.map_err(|error| {
        let reason = match error {
            LookupError::Refused | LookupError::Restricted | LookupError::Own => {
                ReasonCode::AddressRefused
            }
            LookupError::NoAddress
            | LookupError::NoListener(_)
            | LookupError::Unanswered
            | LookupError::Busy => ReasonCode::TrunkUnresolved,
        };
        NotTaken::new(reason, format!("trunk.address is {host:?}: {error}"))
    })?;
    targets.truncate(MAX_TARGETS);
    Ok(targets)
}
