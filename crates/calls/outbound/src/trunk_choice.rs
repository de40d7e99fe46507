//! Chooses the trunk for the next attempt of a call over a route set.
//!
//! The node that is asked for the call chooses first, because the trunk decides the gateway and the queue. The gateway
//! confirms or changes that choice by its own knowledge, and chooses again after each failure.
//!
//! A *route set* lists trunks to try one after the other. A trunk's *rate* is its limit of calls per second, and a
//! *turn* is the permit to send one INVITE within it. A *line* is a trunk that one gateway registers at its provider.

use std::sync::Arc;
use std::time::{Duration, Instant};

use futures::FutureExt as _;
use futures::future::select_ok;
use tandem_catalog::ProjectCatalog;
use tandem_consensus::NodeId;
use tandem_dispatch::placement::{GatewayState, GatewayView, may_serve};
use tandem_dispatch::residency;
use tandem_membership::nodes::Nodes;
use tandem_model::{OutboundTrunk, ReasonCode, TrunkId};
use tandem_usage::Denied;

use crate::lines::Lines;
use crate::pacing::{Pacer, Permit, Rate};
use crate::{OutboundRequest, TrunkHealth};

/// A trunk is below its rate if a call gets its turn within this time.
const SHORT_WAIT: Duration = Duration::from_secs(1);
/// The longest wait of a first attempt at its gateway. The requesting node waits ten seconds for the INVITE.
const FIRST_ATTEMPT_WAIT: Duration = Duration::from_secs(5);

/// The point in the life of a call at which a trunk is chosen.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum ChoiceStage {
    /// The call has no gateway yet.
    Placement,
    /// The call is at its gateway, and has not begun.
    FirstAttempt,
    /// The call is in its room, and a trunk has failed.
    Failover,
}

/// Checks a call against the lists and quotas of its trunk and its owner, without counting it.
pub type LimitCheck<'a> = &'a (dyn Fn(&OutboundRequest) -> Result<(), Denied> + Sync);

/// A call over the chosen trunk.
pub struct ChosenTrunk {
    /// The request with that trunk.
    pub request: OutboundRequest,
    /// The turn at a trunk with a rate.
    pub turn: Option<Permit>,
}

/// Chooses among the trunks that a call has not tried.
pub struct TrunkChooser {
    pub(crate) nodes: Arc<Nodes>,
    pub(crate) lines: Arc<Lines>,
    pub(crate) pacer: Arc<Pacer>,
    pub(crate) health: TrunkHealth,
}

/// The prospects of a call over a trunk, best first. A trunk is only tried when no better one is left.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Prospect {
    Good,
    /// No gateway for the trunk is ready, or another gateway has registered it, or none has for an emergency call.
    Doubtful,
    Failing,
    /// No ready gateway has the trunk's source address. The trunk is only chosen so that the call fails with this reason.
    LacksSourceIp,
}

struct Candidate {
    /// Its trunk has no limit of calls per second any more, because the call waits for `rate` instead.
    request: OutboundRequest,
    rate: Option<Rate>,
    prospect: Prospect,
}

impl TrunkChooser {
    /// The state of the trunks at this node.
    #[must_use]
    pub fn health(&self) -> &TrunkHealth {
        &self.health
    }

    /// Whether a call that has begun has another trunk which is not known to fail.
    #[must_use]
    pub fn has_working_trunk(&self, request: &OutboundRequest, check: LimitCheck<'_>) -> bool {
        let candidates = self.candidates(request, ChoiceStage::Failover, check);
        candidates.is_ok_and(|all| all.iter().any(|one| one.prospect < Prospect::Failing))
    }

    /// Whether the trunk of a call is known to fail, and the call has another one, which can be no worse.
    #[must_use]
    pub fn can_leave_failing_trunk(
        &self,
        request: &OutboundRequest,
        check: LimitCheck<'_>,
    ) -> bool {
        let catalog = self.nodes.plane().catalog_of(request.call.project());
        let id = request.dial.trunk_id.as_ref();
        let trunk = id.and_then(|id| catalog.outbound_trunk(id));
        let is_failing = trunk.is_some_and(|trunk| !self.health.allows_call(trunk, Instant::now()));
        is_failing
            && self
                .candidates(request, ChoiceStage::Failover, check)
                .is_ok()
    }

    /// Chooses the first trunk that can take the call now. Waits for a turn only if all are at their rate.
    ///
    /// # Errors
    /// [`Denied`], with the limit of the preferred trunk.
    pub async fn choose(
        &self,
        request: &OutboundRequest,
        stage: ChoiceStage,
        check: LimitCheck<'_>,
    ) -> Result<ChosenTrunk, Denied> {
        let candidates = self.candidates(request, stage, check)?;
        let mut chosen = self.first_with_turn(&candidates, stage).await?;
        let dial = &mut chosen.request.dial;
        if let (Some(id), Some(route)) = (&dial.trunk_id, &mut dial.route) {
            tracing::debug!(call = %request.call, set = %route.set, trunk = %id, ?stage, "a route set has chosen a trunk");
            route.untried.retain(|other| other != id);
            if stage == ChoiceStage::Placement {
                route.untried.insert(0, id.clone());
            } else {
                self.health.begin_attempt(id, Instant::now());
            }
        }
        Ok(chosen)
    }

    /// A ready gateway that has the source address of a stored trunk; `None` if the trunk names no address.
    pub(crate) fn gateway_with_source_ip(&self, id: &TrunkId) -> Option<NodeId> {
        let catalog = self.nodes.plane().cluster_catalog();
        let trunk = catalog.containing(id.as_str()).outbound_trunk(id)?;
        let ip = trunk.spec.source_ip()?;
        self.nodes
            .gateways()
            .iter()
            .filter(|gateway| matches!(gateway.state, GatewayState::Ready(_)))
            .find(|gateway| gateway.source_ips.contains(&ip))
            .map(|gateway| gateway.node)
    }

    /// The allowed trunks with the best prospect, up to the first that has no rate. At least one.
    fn candidates(
        &self,
        request: &OutboundRequest,
        stage: ChoiceStage,
        check: LimitCheck<'_>,
    ) -> Result<Vec<Candidate>, Denied> {
        let mut candidates: Vec<Candidate> = Vec::new();
        let mut refusal = None;
        for (prospect, trunk) in self.ranked(request, stage) {
            let is_settled = |last: &Candidate| last.rate.is_none() || last.prospect < prospect;
            if candidates.last().is_some_and(is_settled) {
                break;
            }
            let mut request = request.over_trunk(&trunk);
            let rate = request.rate();
            if rate.is_some() {
                Rate::lift(&mut request.dial.trunk);
            }
            match check(&request) {
                Ok(()) => candidates.push(Candidate {
                    request,
                    rate,
                    prospect,
                }),
                Err(denied) => {
                    tracing::debug!(call = %request.call, trunk = %trunk.id, reason = %denied.reason, "a route set skips a trunk");
                    refusal.get_or_insert(denied);
                }
            }
        }
        if candidates.is_empty() {
            return Err(refusal.unwrap_or_else(|| Denied {
                reason: ReasonCode::NoGateway,
                text: "no trunk of the route set may be used from this gateway".to_owned(),
            }));
        }
        Ok(candidates)
    }

    fn ranked(
        &self,
        request: &OutboundRequest,
        stage: ChoiceStage,
    ) -> Vec<(Prospect, Arc<OutboundTrunk>)> {
        let catalog = self.nodes.plane().catalog_of(request.call.project());
        let gateways = self.nodes.gateways();
        let untried = request.dial.route.iter().flat_map(|route| &route.untried);
        let rank = |id| {
            let trunk = catalog.outbound_trunk(id)?;
            let prospect = self.prospect(request, trunk, stage, &catalog, &gateways)?;
            Some((prospect, Arc::clone(trunk)))
        };
        let mut ranked: Vec<_> = untried.filter_map(rank).collect();
        // The sort is stable, so priorities and weights decide among equal prospects.
        ranked.sort_by_key(|(prospect, _)| *prospect);
        ranked
    }

    /// `None` if the country or the source address of the trunk forbids the call here.
    fn prospect(
        &self,
        request: &OutboundRequest,
        trunk: &OutboundTrunk,
        stage: ChoiceStage,
        catalog: &ProjectCatalog,
        gateways: &[GatewayView],
    ) -> Option<Prospect> {
        let own = request.dial.route.as_ref()?.overrides.destination_country;
        let country = own.or(trunk.spec.destination_country);
        let of_country = residency::of_outbound(catalog, Some(&trunk.id), country)?;
        let regions = request.residency.intersection(&of_country)?;
        // The room and the copies of a call that has begun may be anywhere within its regions already.
        if stage == ChoiceStage::Failover && regions != request.residency {
            return None;
        }
        let source_ip = trunk.spec.source_ip();
        let serves = |gateway: &GatewayView| {
            may_serve(catalog, Some(&trunk.id), country, gateway)
                && gateway.can_send_from(source_ip)
        };
        let is_reachable = if stage == ChoiceStage::Placement {
            let is_ready = |one: &&GatewayView| matches!(one.state, GatewayState::Ready(_));
            let has_gateway = gateways.iter().filter(is_ready).any(serves);
            if source_ip.is_some() && !has_gateway {
                return Some(Prospect::LacksSourceIp);
            }
            // Other calls wait for their line, because the operator prefers it.
            let would_wait = request.is_emergency && self.lines.is_down(&trunk.id);
            !would_wait && has_gateway
        } else {
            let own = self.nodes.plane().node_id();
            if gateways
                .iter()
                .any(|gateway| gateway.node == own && !serves(gateway))
            {
                return None;
            }
            self.lines.may_call_here(&trunk.id)
        };
        Some(if !self.health.allows_call(trunk, Instant::now()) {
            Prospect::Failing
        } else if is_reachable {
            Prospect::Good
        } else {
            Prospect::Doubtful
        })
    }

    /// The first candidate that is below its rate, or else the one whose turn comes first.
    async fn first_with_turn(
        &self,
        candidates: &[Candidate],
        stage: ChoiceStage,
    ) -> Result<ChosenTrunk, Denied> {
        if candidates.len() > 1 {
            for candidate in candidates {
                if let Ok(chosen) = self.take_turn(candidate, stage, SHORT_WAIT).await {
                    return Ok(chosen);
                }
            }
        }
        let max_wait = match stage {
            ChoiceStage::FirstAttempt => FIRST_ATTEMPT_WAIT,
            ChoiceStage::Placement | ChoiceStage::Failover => Duration::MAX,
        };
        let turns = candidates
            .iter()
            .map(|candidate| self.take_turn(candidate, stage, max_wait).boxed());
        // Dropping the other futures leaves their queues.
        select_ok(turns).await.map(|(chosen, _)| chosen)
    }

    async fn take_turn(
        &self,
        candidate: &Candidate,
        stage: ChoiceStage,
        max_wait: Duration,
    ) -> Result<ChosenTrunk, Denied> {
        let request = candidate.request.clone();
        let mut turn = None;
        if let Some(mut rate) = candidate.rate.clone() {
            rate.max_wait = rate.max_wait.min(max_wait);
            // A call that is at its gateway has waited once already, and a branch rings for a caller.
            let is_urgent = stage != ChoiceStage::Placement || request.role.is_some();
            turn = Some(self.pacer.turn(&rate, &request.call, is_urgent).await?);
        }
        Ok(ChosenTrunk { request, turn })
    }
}
