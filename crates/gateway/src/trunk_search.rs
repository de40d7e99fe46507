//! Finds the trunk and the addresses for an attempt of a call over a route set.

use std::sync::Arc;
use std::time::{Duration, Instant};

use tandem_control_plane::ControlPlane;
use tandem_coordination::Coordination;
use tandem_coordination::outbound::{ChoiceStage, NotTaken, OutboundRequest, TrunkChooser};
use tandem_coordination::pacing::Turn;
use tandem_coordination::usage::Usage;
use tandem_dispatch::AttemptOutcome;
use tandem_model::ReasonCode;
use tandem_sip_io::{LookupError, Resolver};
use tandem_sip_proto::Flow;
use tokio::sync::oneshot;

use crate::sip::next_hop::{MAX_TARGETS, next_hop};
use crate::toll;

/// A caller notices a failure that takes longer than this.
const NOTICEABLE_DELAY: Duration = Duration::from_secs(1);

/// Searches the trunks that a call has not tried.
#[derive(Clone)]
pub(crate) struct TrunkSearch {
    plane: ControlPlane,
    usage: Arc<Usage>,
    chooser: Arc<TrunkChooser>,
    resolver: Resolver,
}

/// A call over the trunk that was found.
pub struct FoundTrunk {
    pub(crate) request: OutboundRequest,
    pub(crate) targets: Vec<Flow>,
    /// Held until the INVITE has left.
    pub(crate) turn: Option<Turn>,
}

impl std::fmt::Debug for FoundTrunk {
    fn fmt(&self, formatter: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        formatter.write_str("FoundTrunk")
    }
}

impl TrunkSearch {
    pub(crate) fn new(coordination: &Coordination, resolver: Resolver) -> Self {
        Self {
            plane: coordination.plane().clone(),
            usage: Arc::clone(coordination.usage()),
            chooser: Arc::clone(coordination.trunk_chooser()),
            resolver,
        }
    }

    /// Finds the first trunk of a call, and counts the call at all nodes. A refusal by a limit is recorded.
    pub(crate) async fn first(&self, mut request: OutboundRequest) -> Result<FoundTrunk, NotTaken> {
        loop {
            let found = self.find(request, ChoiceStage::FirstAttempt).await?;
            // Another call may have taken the last place since the choice. The next choice then skips the trunk.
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
        self.find(request, ChoiceStage::Failover).await.ok()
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

    /// Tells the circuit breaker of a call's trunk the result of the call.
    pub(crate) fn report(&self, request: &OutboundRequest, outcome: AttemptOutcome) {
        let catalog = self.plane.catalog();
        let id = request.dial.trunk_id.as_ref();
        // A transfer may name another host than the trunk's.
        let id = id.filter(|_| request.dial.own.request_uri.is_none());
        if let Some(trunk) = id.and_then(|id| catalog.outbound_trunk(id)) {
            let health = self.chooser.health();
            health.end_attempt(trunk, outcome, Instant::now());
        }
    }

    /// Each round removes one trunk from the untried ones.
    async fn find(
        &self,
        mut request: OutboundRequest,
        stage: ChoiceStage,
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
            let unresolved = match look_up_targets(&request, &self.resolver).await {
                Ok(targets) => {
                    return Ok(FoundTrunk {
                        request,
                        targets,
                        turn: chosen.turn,
                    });
                }
                Err(unresolved) => unresolved,
            };
            self.report(&request, failure_after(began.elapsed()));
            if !has_untried(&request) {
                return Err(unresolved);
            }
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
    let unresolved = |text: String| refused(ReasonCode::TrunkUnresolved, text);
    let hop = next_hop(request).map_err(unresolved)?;
    let host = hop.host.clone();
    let (reply, found) = oneshot::channel();
    resolver.look_up(hop, |targets| {
        // The requester may have disconnected.
        let _ = reply.send(targets);
    });
    let stopped = |_| refused(ReasonCode::GatewaysDraining, "the gateway is shutting down");
    let found = found.await.map_err(stopped)?;
    let mut targets = found.map_err(|error| {
        let reason = match error {
            LookupError::Refused | LookupError::Own => ReasonCode::AddressRefused,
            LookupError::NoAddress | LookupError::Unanswered | LookupError::Busy => {
                ReasonCode::TrunkUnresolved
            }
        };
        refused(reason, format!("trunk.address is {host:?}: {error}"))
    })?;
    targets.truncate(MAX_TARGETS);
    Ok(targets)
}

pub(crate) fn refused(reason: ReasonCode, text: impl Into<Box<str>>) -> NotTaken {
    let text = text.into();
    NotTaken { reason, text }
}
