//! Gives the plan of a call its inputs, and waits for the turn of its first attempt.
//!
//! A trunk's *rate* is its limit of calls per second, and a *turn* is the permit to send one INVITE within it.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::{Duration, Instant};

use futures::FutureExt as _;
use futures::future::select_ok;
use tandem_consensus::NodeId;
use tandem_dispatch::placement::{GatewayState, GatewayView, Load};
use tandem_membership::nodes::Nodes;
use tandem_model::{CallId, OutboundTrunk, ReasonCode, TrunkId};
use tandem_usage::{Budget, Denied, Usage};

use crate::lines::{LineGateway, Lines};
use crate::pacing::{Pacer, Permit, Rate};
use crate::passed_calls::PassedCalls;
use crate::plan::{Attempt, Drawback, LiveState, Obstacle, Planner, Stage};
use crate::unreported_calls::UnreportedCalls;
use crate::{Carriers, NotTaken, OutboundRequest};

/// A trunk is below its rate if a call gets its turn within this time.
const SHORT_WAIT: Duration = Duration::from_secs(1);
/// The longest wait of a call whose sender waits for the INVITE, which it does for ten seconds.
const AWAITED_WAIT: Duration = Duration::from_secs(5);

/// A call over the chosen trunk.
pub struct ChosenTrunk {
    /// The request with that trunk, which is the first of its untried ones.
    pub request: OutboundRequest,
    /// The gateway, if that is another node.
    pub elsewhere: Option<NodeId>,
    /// The turn at a trunk with a rate.
    pub turn: Option<Permit>,
}

impl ChosenTrunk {
    /// Passes the turn to the next call, because no INVITE was sent.
    pub fn give_back(self) {
        if let Some(turn) = self.turn {
            turn.give_back();
        }
    }
}

/// The gateways that have not taken a call, each with the state that this shows. It is newer than their last heartbeat.
#[derive(Default)]
pub struct Refusals(BTreeMap<NodeId, GatewayState>);

impl Refusals {
    pub(crate) fn count(&self) -> usize {
        self.0.len()
    }

    /// Notes that a gateway is of no use to the call.
    pub(crate) fn note_away(&mut self, node: NodeId) {
        self.0.insert(node, GatewayState::Away);
    }

    pub(crate) fn state_of(&self, node: NodeId) -> Option<GatewayState> {
        self.0.get(&node).copied()
    }
}

/// Chooses among the trunks that a call has not tried.
pub struct TrunkChooser {
    pub(crate) nodes: Arc<Nodes>,
    pub(crate) usage: Arc<Usage>,
    pub(crate) lines: Arc<Lines>,
    pub(crate) pacer: Arc<Pacer>,
    pub(crate) passed: Arc<PassedCalls>,
    pub(crate) carriers: Arc<Carriers>,
    pub(crate) unreported: UnreportedCalls,
}

impl LiveState for TrunkChooser {
    fn is_failing(&self, trunk: &OutboundTrunk) -> bool {
        !self.carriers.allows_call(trunk, Instant::now())
    }

    fn line(&self, trunk: &TrunkId) -> LineGateway {
        self.lines.gateway_of(trunk)
    }

    fn check_quotas(&self, call: &CallId, budgets: &[Budget]) -> Result<(), Denied> {
        self.usage.check(call, budgets)
    }

    fn round_trip(&self, node: NodeId) -> Duration {
        self.nodes.links().estimate(node).unwrap_or(Duration::MAX)
    }

    fn unreported_calls(&self, node: NodeId) -> u32 {
        if node == self.nodes.plane().node_id() {
            self.unreported.here()
        } else {
            self.unreported.at(node, Instant::now())
        }
    }
}

impl TrunkChooser {
    /// The state of the carriers at this gateway.
    #[must_use]
    pub fn carriers(&self) -> &Carriers {
        &self.carriers
    }

    /// Whether a call that has begun has another trunk which is not known to fail.
    #[must_use]
    pub fn has_working_trunk(&self, request: &OutboundRequest) -> bool {
        let next = self.next_attempt(request, Stage::Failover, &Refusals::default());
        next.is_some_and(|attempt| attempt.drawback < Some(Drawback::Failing))
    }

    /// Whether the trunk of a call is known to fail, and the call has another one, which can be no worse.
    #[must_use]
    pub fn can_leave_failing_trunk(&self, request: &OutboundRequest) -> bool {
        let catalog = self.nodes.plane().catalog_of(request.call.project());
        let id = request.dial.trunk_id.as_ref();
        let trunk = id.and_then(|id| catalog.outbound_trunk(id));
        trunk.is_some_and(|trunk| self.is_failing(trunk))
            && self
                .next_attempt(request, Stage::Failover, &Refusals::default())
                .is_some()
    }

    /// Whether the plan of a call without a gateway now begins with another trunk than its own.
    pub(crate) fn prefers_another(&self, request: &OutboundRequest, refusals: &Refusals) -> bool {
        let next = self.next_attempt(request, Stage::Placement, refusals);
        next.is_some_and(|attempt| attempt.request.dial.trunk_id != request.dial.trunk_id)
    }

    /// Chooses the first attempt of the plan that can be made now. Waits for a turn only if all are at their rate.
    ///
    /// At [`Stage::Placement`], a call without any possible attempt goes on with its first one. Its gateway then refuses it,
    /// and so the record is made within the call's regions.
    ///
    /// # Errors
    /// [`Denied`], with the obstacle of the first attempt, or the refusal of its queue.
    pub async fn choose(
        &self,
        request: &OutboundRequest,
        stage: Stage,
        refusals: &Refusals,
    ) -> Result<ChosenTrunk, Denied> {
        let candidates = self.candidates(request, stage, refusals)?;
        let mut chosen = self.first_with_turn(&candidates, stage).await?;
        let dial = &mut chosen.request.dial;
        if let (Some(id), Some(route)) = (&dial.trunk_id, &mut dial.route) {
            tracing::debug!(call = %request.call, set = %route.set, trunk = %id, ?stage, "a route set has chosen a trunk");
            route.untried.retain(|other| other != id);
            route.untried.insert(0, id.clone());
            if stage != Stage::Placement && chosen.elsewhere.is_none() {
                self.carriers.begin_attempt(id, Instant::now());
            }
        }
        Ok(chosen)
    }

    /// Notes that a gateway has not taken a call. Returns whether another one might.
    pub(crate) fn note_refusal(
        &self,
        node: NodeId,
        request: &OutboundRequest,
        why: &NotTaken,
        refusals: &mut Refusals,
    ) -> bool {
        if !may_try_another_gateway(why.reason) {
            tracing::debug!(node, call = %request.call, %why, "a gateway has refused a call");
            return false;
        }
        tracing::warn!(node, call = %request.call, %why, "a gateway did not accept a call");
        let state = if why.reason == ReasonCode::GatewaysDraining {
            GatewayState::Draining
        } else if why.reason == ReasonCode::GatewaysFull {
            // A limit of zero calls counts as full.
            GatewayState::Ready(Load::default())
        } else {
            GatewayState::Away
        };
        refusals.0.insert(node, state);
        if why.reason == ReasonCode::GatewaysAway {
            self.nodes.doubt(node);
        }
        true
    }

    pub(crate) fn planner(&self, request: &OutboundRequest, refusals: &Refusals) -> Planner<'_> {
        let mut gateways = self.nodes.gateways();
        for gateway in &mut gateways {
            gateway.state = refusals.state_of(gateway.node).unwrap_or(gateway.state);
        }
        let cluster = self.nodes.plane().cluster_catalog();
        Planner {
            catalog: cluster.view_or_closed(request.call.project()),
            cluster,
            gateways,
            here: self.nodes.here(),
            state: self,
        }
    }

    /// For a call that this gateway has accepted. It counts as idle, so that the call stays here if its region allows that.
    pub(crate) fn planner_at_gateway(
        &self,
        request: &OutboundRequest,
        refusals: &Refusals,
    ) -> Planner<'_> {
        let mut planner = self.planner(request, refusals);
        let state = GatewayState::Ready(Load {
            most_calls: u32::MAX,
            ..Load::default()
        });
        let node = planner.here.node;
        match planner.gateways.iter_mut().find(|one| one.node == node) {
            Some(own) => own.state = state,
            None => planner.gateways.push(GatewayView {
                node,
                region: planner.here.region.clone(),
                countries: Vec::new(),
                source_ips: Vec::new(),
                lost_trunks: Vec::new(),
                state,
            }),
        }
        planner
    }

    fn planner_for(
        &self,
        request: &OutboundRequest,
        stage: Stage,
        refusals: &Refusals,
    ) -> Planner<'_> {
        if stage == Stage::Placement {
            self.planner(request, refusals)
        } else {
            self.planner_at_gateway(request, refusals)
        }
    }

    fn next_attempt(
        &self,
        request: &OutboundRequest,
        stage: Stage,
        refusals: &Refusals,
    ) -> Option<Attempt> {
        let planner = self.planner_for(request, stage, refusals);
        let mut plan = planner.plan(request, stage);
        plan.find(|attempt| attempt.obstacle.is_none())
    }

    /// The possible attempts with the mildest drawback, up to the first that has no rate. At least one.
    fn candidates(
        &self,
        request: &OutboundRequest,
        stage: Stage,
        refusals: &Refusals,
    ) -> Result<Vec<Attempt>, Denied> {
        let planner = self.planner_for(request, stage, refusals);
        let mut candidates: Vec<Attempt> = Vec::new();
        let mut left_out = None;
        for attempt in planner.plan(request, stage) {
            if candidates
                .last()
                .is_some_and(|last| last.drawback < attempt.drawback)
            {
                break;
            }
            if let Some(obstacle) = &attempt.obstacle {
                let trunk = attempt.request.dial.trunk_id.as_ref().map(TrunkId::as_str);
                tracing::debug!(call = %request.call, trunk, reason = %obstacle.refusal().reason, "a plan leaves out a trunk");
                left_out.get_or_insert(attempt);
                continue;
            }
            let has_queue = attempt.request.rate().is_some();
            candidates.push(attempt);
            if !has_queue {
                break;
            }
        }
        if !candidates.is_empty() {
            return Ok(candidates);
        }
        match left_out {
            Some(attempt) if stage == Stage::Placement => Ok(vec![attempt]),
            Some(Attempt {
                obstacle: Some(obstacle),
                ..
            }) => Err(obstacle.refusal().clone()),
            Some(_) | None => Err(Denied {
                reason: ReasonCode::NoOutboundTrunk,
                text: "the route set has no further trunk".to_owned(),
            }),
        }
    }

    /// The first candidate that is below its rate, or else the one whose turn comes first.
    async fn first_with_turn(
        &self,
        candidates: &[Attempt],
        stage: Stage,
    ) -> Result<ChosenTrunk, Denied> {
        if candidates.len() > 1 {
            for candidate in candidates {
                if let Ok(chosen) = self.take_turn(candidate, stage, SHORT_WAIT).await {
                    return Ok(chosen);
                }
            }
        }
        let max_wait = match stage {
            Stage::FirstAttempt | Stage::Arrival => AWAITED_WAIT,
            Stage::Placement | Stage::Failover => Duration::MAX,
        };
        let turns = candidates
            .iter()
            .map(|candidate| self.take_turn(candidate, stage, max_wait).boxed());
        // Dropping the other futures leaves their queues.
        select_ok(turns).await.map(|(chosen, _)| chosen)
    }

    async fn take_turn(
        &self,
        attempt: &Attempt,
        stage: Stage,
        max_wait: Duration,
    ) -> Result<ChosenTrunk, Denied> {
        let mut request = attempt.request.clone();
        let waits = match attempt.obstacle {
            // A gateway may be back by the call's turn.
            None | Some(Obstacle::NoGateway(_)) => true,
            // So may a place among the concurrent calls of a dialler's trunk.
            Some(Obstacle::Quota(_)) => request.dial.route.is_none(),
            Some(Obstacle::Forbidden(_)) => false,
        };
        let mut turn = None;
        if let Some(mut rate) = request.rate().filter(|_| waits) {
            rate.max_wait = rate.max_wait.min(max_wait);
            // A call that is at its gateway has waited once already, and a branch rings for a caller.
            let is_urgent = stage != Stage::Placement || request.role.is_some();
            turn = Some(self.pacer.turn(&rate, &request.call, is_urgent).await?);
            Rate::lift(&mut request.dial.trunk);
        }
        let gateway = attempt.placed.outcome.as_ref().ok();
        let node = gateway.map(|gateway| gateway.node);
        Ok(ChosenTrunk {
            request,
            elsewhere: node.filter(|node| *node != self.nodes.plane().node_id()),
            turn,
        })
    }
}

/// Whether another gateway might take a call that was refused for this reason.
pub(crate) fn may_try_another_gateway(reason: ReasonCode) -> bool {
    matches!(
        reason,
        ReasonCode::GatewaysAway
            | ReasonCode::GatewaysDraining
            | ReasonCode::GatewaysFull
            | ReasonCode::SourceIpUnavailable
    )
}
