//! The *plan* of an outbound call: its attempts in their order, each with its trunk and its gateway, and the obstacle of
//! each one that is left out.
//!
//! The node that is asked for a call carries out the first attempt of its plan. The gateway plans again by its own
//! knowledge, and after each failure. A dry run prints the plan. Nothing here waits, counts or sends.
//!
//! A trunk's *rate* is its limit of calls per second. A *line* is a trunk that one gateway registers at its provider.

use std::sync::Arc;
use std::time::Duration;

use tandem_catalog::{ClusterCatalog, ProjectCatalog};
use tandem_consensus::NodeId;
use tandem_dispatch::placement::{
    DecidingNode, GatewayState, GatewayView, Placed, PlacementReason, PlacementRequest,
    RoomGateway, Unplaced, place,
};
use tandem_dispatch::residency::of_outbound;
use tandem_model::{CallId, OutboundTrunk, ReasonCode, Residency, TrunkId};
use tandem_usage::{Budget, Denied, QuotaOwner};

use crate::OutboundRequest;
use crate::lines::LineGateway;
use crate::pacing::Rate;
use crate::toll::TollPolicy;

/// The point in the life of a call at which it is planned.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Stage {
    /// The call has no gateway yet.
    Placement,
    /// The call is at its gateway, and has not begun.
    FirstAttempt,
    /// Another gateway has passed the call on. It goes nowhere else before its next INVITE, so it cannot circle.
    Arrival,
    /// The call has begun at this gateway, and a trunk has failed.
    Failover,
}

/// The inputs of a plan that change from moment to moment.
pub trait LiveState {
    /// Whether a trunk is down, or its last calls have failed.
    fn is_failing(&self, trunk: &OutboundTrunk) -> bool;

    /// The gateway that has registered a trunk.
    fn line(&self, trunk: &TrunkId) -> LineGateway;

    /// Checks the budgets for which a call is not counted yet.
    ///
    /// # Errors
    /// [`Denied`], with the first limit that is reached.
    fn check_quotas(&self, call: &CallId, budgets: &[Budget]) -> Result<(), Denied>;

    /// The distance of a gateway from the deciding node.
    fn round_trip(&self, node: NodeId) -> Duration;

    /// See [`RoomGateway::unreported_calls`].
    fn unreported_calls(&self, node: NodeId) -> u32;
}

/// All that the plan of a call depends on, beside its request.
pub struct Planner<'a> {
    /// The settings of the cluster.
    pub cluster: Arc<ClusterCatalog>,
    /// The settings of the call's project.
    pub catalog: Arc<ProjectCatalog>,
    /// All gateways.
    pub gateways: Vec<GatewayView>,
    /// The deciding node.
    pub here: DecidingNode,
    /// The health of trunks, and the usage.
    pub state: &'a dyn LiveState,
}

/// The try of one trunk.
pub struct Attempt {
    /// The call over this trunk, with the regions that it then never leaves.
    pub request: OutboundRequest,
    /// The gateway, or why there is none.
    pub placed: Placed,
    /// `None` if only the order of the route set decides the attempt's place.
    pub drawback: Option<Drawback>,
    /// `None` unless the attempt is left out.
    pub obstacle: Option<Obstacle>,
}

/// Why a trunk is only tried when no better one is left. The mildest is first.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub enum Drawback {
    /// The regions of its country have no gateway, so the call would leave from another one.
    FellBack,
    /// It is a line that the call's gateway has not registered.
    Unregistered,
    /// It is down, its last calls have failed, or only a gateway that does not reach it is left.
    Failing,
    /// It is paused, which only an emergency call passes.
    Paused,
}

impl Drawback {
    /// The drawback in words.
    #[must_use]
    pub fn text(self) -> &'static str {
        match self {
            Self::FellBack => "its region has no gateway",
            Self::Unregistered => "not registered",
            Self::Failing => "failing",
            Self::Paused => "paused",
        }
    }
}

/// Why an attempt is left out.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Obstacle {
    /// No gateway can make it.
    NoGateway(Denied),
    /// A setting forbids it.
    Forbidden(Denied),
    /// A quota is used up.
    Quota(Denied),
}

impl Obstacle {
    /// The refusal that a call with no other attempt gets.
    #[must_use]
    pub fn refusal(&self) -> &Denied {
        let (Self::NoGateway(denied) | Self::Forbidden(denied) | Self::Quota(denied)) = self;
        denied
    }
}

/// The attempt that a call makes first, or else the one whose obstacle refuses the call.
#[must_use]
pub fn first_attempt(plan: &[Attempt]) -> Option<&Attempt> {
    let possible = plan.iter().find(|attempt| attempt.obstacle.is_none());
    possible.or(plan.first())
}

/// The regions that a new call never leaves: its own, its project's, and those of the most preferred trunk that may carry
/// it. That trunk binds the call even while it is down or paused, so that no outage leads calls out of their regions.
///
/// Regions that have none in common with the others are left out here, and placement then finds no gateway.
#[must_use]
pub fn residency(request: &OutboundRequest, cluster: &ClusterCatalog) -> Residency {
    let catalog = cluster.view_or_closed(request.call.project());
    let own = narrowed(&request.residency, Some(catalog.residency()));
    let of_trunk = |trunk| {
        let wanted = placement_request(request, trunk, &own);
        of_outbound(&catalog, wanted.trunk, wanted.country)
    };
    let trunks = trunks(request, &catalog);
    let may_carry = |trunk: &Option<&OutboundTrunk>| {
        let Some(request) = trunk.map(|trunk| request.over_trunk(trunk)) else {
            return true;
        };
        let checked = TollPolicy::of_request(&request, cluster).check_request(&request);
        !checked.is_err_and(|denied| denied.reason != ReasonCode::TrunkPaused)
    };
    let is_bound = |trunk| of_trunk(trunk).is_some_and(|regions| regions.is_restricted());
    if !trunks.iter().copied().any(is_bound) {
        return own;
    }
    let preferred = trunks.into_iter().find(may_carry);
    narrowed(&own, preferred.and_then(of_trunk))
}

/// A trunk with its gateway, before its limits are checked. `trunk` is as in [`trunks`].
struct Ranked<'a> {
    trunk: Option<&'a OutboundTrunk>,
    placed: Placed,
    drawback: Option<Drawback>,
}

/// The place from which an attempt is planned.
#[derive(Clone, PartialEq)]
struct Origin {
    decider: DecidingNode,
    /// `None` once the call is at another gateway, or has begun. It then stays where it is, if its next trunk allows that.
    room_gateway: Option<NodeId>,
}

impl Planner<'_> {
    /// The attempts of a call. Each is checked against its limits only when it is taken from the iterator, so a call pays
    /// for no trunk that it does not reach.
    pub fn plan<'p>(
        &'p self,
        request: &'p OutboundRequest,
        stage: Stage,
    ) -> impl Iterator<Item = Attempt> + 'p {
        let first = self.origin(request, stage);
        let trunks = trunks(request, &self.catalog).into_iter();
        let mut ranked = Vec::from_iter(
            trunks.map(|trunk| self.rank(request, trunk, &request.residency, stage, &first)),
        );
        // The sort is stable, so priorities and weights decide among equals.
        ranked.sort_by_key(|one| (one.placed.outcome.is_err(), one.drawback));
        let has_begun = stage == Stage::Failover || request.earlier_invite().is_some();
        // The first INVITE fixes the regions of a call, because its room and its copies may then be anywhere in them.
        let mut fixed = has_begun.then(|| request.residency.clone());
        let mut origin = first.clone();
        ranked.into_iter().map(move |mut ranked| {
            let regions = fixed.as_ref().unwrap_or(&request.residency);
            if *regions != request.residency || origin != first {
                ranked = self.rank(request, ranked.trunk, regions, stage, &origin);
            }
            let attempt = self.attempt(request, ranked, fixed.as_ref());
            if let (None, Ok(gateway)) = (&attempt.obstacle, &attempt.placed.outcome) {
                fixed.get_or_insert_with(|| attempt.request.residency.clone());
                // The gateway of one attempt decides about the next one.
                if stage == Stage::Placement {
                    origin.decider = DecidingNode {
                        node: gateway.node,
                        region: gateway.region.clone(),
                    };
                    origin.room_gateway.take_if(|node| *node != gateway.node);
                }
            }
            attempt
        })
    }

    /// The gateway of a call over its present trunk.
    #[must_use]
    pub fn place(&self, request: &OutboundRequest) -> Placed {
        let stage = Stage::Placement;
        let origin = self.origin(request, stage);
        self.rank(request, None, &request.residency, stage, &origin)
            .placed
    }

    fn origin(&self, request: &OutboundRequest, stage: Stage) -> Origin {
        Origin {
            decider: self.here.clone(),
            room_gateway: request.room_gateway.filter(|_| stage == Stage::Placement),
        }
    }

    fn rank<'t>(
        &self,
        request: &OutboundRequest,
        trunk: Option<&'t OutboundTrunk>,
        residency: &Residency,
        stage: Stage,
        origin: &Origin,
    ) -> Ranked<'t> {
        let here = &origin.decider;
        let wanted = PlacementRequest {
            room_gateway: origin.room_gateway.map(|node| RoomGateway {
                node,
                unreported_calls: self.state.unreported_calls(node),
            }),
            ..placement_request(request, trunk, residency)
        };
        let line = wanted
            .trunk
            .map_or(LineGateway::Any, |id| self.state.line(id));
        let holder = line.holder().filter(|node| self.is_ready(*node));
        // The sender has chosen this gateway with knowledge that does not come with the request.
        let was_sent_here = matches!(stage, Stage::FirstAttempt | Stage::Arrival)
            && wanted.trunk == request.dial.trunk_id.as_ref();
        let only = was_sent_here.then_some(here.node).or(holder);
        let mut placed = self.place_at(&wanted, only, here);
        if request.is_emergency && holder.is_some() && placed.outcome.is_err() {
            // The provider may admit the call from another address, which is better than no attempt.
            placed = self.place_at(&wanted, None, here);
        }
        let gateway = placed.outcome.as_ref().ok();
        let has_fallen_back = gateway.is_some_and(|gateway| {
            matches!(
                gateway.reason,
                PlacementReason::FellBack | PlacementReason::Nearest
            )
        });
        let is_registered = match stage {
            // Other calls wait for their line, because the operator prefers it.
            Stage::Placement if !request.is_emergency => true,
            Stage::Placement => {
                line.holder().is_some() || trunk.is_none_or(|trunk| !trunk.spec.is_line())
            }
            Stage::FirstAttempt | Stage::Arrival | Stage::Failover => {
                line == LineGateway::Any || line.holder() == gateway.map(|gateway| gateway.node)
            }
        };
        let lacks_path = gateway.is_some_and(|chosen| {
            let mut gateways = self.gateways.iter();
            gateways.any(|one| one.node == chosen.node && one.has_lost(wanted.trunk))
        });
        let drawback = if trunk.is_some_and(|trunk| request.is_emergency && trunk.spec.is_paused())
        {
            Some(Drawback::Paused)
        } else if trunk.is_some_and(|trunk| lacks_path || self.state.is_failing(trunk)) {
            Some(Drawback::Failing)
        } else if !is_registered {
            Some(Drawback::Unregistered)
        } else {
            (has_fallen_back && !was_sent_here).then_some(Drawback::FellBack)
        };
        if stage == Stage::Arrival && gateway.is_some_and(|gateway| gateway.node != here.node) {
            placed.outcome = Err(Unplaced {
                reason: ReasonCode::NoGateway,
                text: "the trunk needs another gateway".to_owned(),
            });
        }
        Ranked {
            trunk,
            placed,
            drawback,
        }
    }

    fn is_ready(&self, node: NodeId) -> bool {
        let mut gateways = self.gateways.iter();
        gateways.any(|one| one.node == node && matches!(one.state, GatewayState::Ready(_)))
    }

    /// Chooses among all gateways, unless the call can leave from `only` one.
    fn place_at(
        &self,
        wanted: &PlacementRequest<'_>,
        only: Option<NodeId>,
        here: &DecidingNode,
    ) -> Placed {
        let position = self.gateways.iter().position(|one| Some(one.node) == only);
        let gateways = position.map_or(&self.gateways[..], |at| &self.gateways[at..=at]);
        let round_trip = |node| self.state.round_trip(node);
        let of_route = of_outbound(&self.catalog, wanted.trunk, wanted.country);
        let Some(residency) = of_route.and_then(|regions| regions.intersection(wanted.residency))
        else {
            let text =
                "the call's regions and the country routes of its trunk have no region in common";
            return Placed {
                outcome: Err(Unplaced {
                    reason: ReasonCode::OutsideRegions,
                    text: text.to_owned(),
                }),
                steps: Vec::new(),
            };
        };
        let wanted = PlacementRequest {
            residency: &residency,
            ..*wanted
        };
        place(&self.catalog, &wanted, gateways, here, round_trip)
    }

    fn attempt(
        &self,
        request: &OutboundRequest,
        ranked: Ranked<'_>,
        fixed: Option<&Residency>,
    ) -> Attempt {
        let mut request = match ranked.trunk {
            Some(trunk) => request.over_trunk(trunk),
            None => request.clone(),
        };
        let mut placed = ranked.placed;
        let regions = narrowed(
            fixed.unwrap_or(&request.residency),
            request.residency_of_route(&self.catalog),
        );
        if let Some(fixed) = fixed.filter(|fixed| **fixed != regions)
            && placed.outcome.is_ok()
        {
            request.residency = fixed.clone();
            placed.outcome = Err(Unplaced {
                reason: ReasonCode::OutsideRegions,
                text: format!(
                    "calls over this trunk never leave {regions}, and an earlier attempt has not bound the call to that"
                ),
            });
        } else {
            request.residency = regions;
        }
        let obstacle = match &placed.outcome {
            Ok(_) => self.check_limits(&request).err(),
            Err(Unplaced { reason, text }) => Some(Obstacle::NoGateway(Denied {
                reason: *reason,
                text: text.clone(),
            })),
        };
        Attempt {
            request,
            placed,
            drawback: ranked.drawback,
            obstacle,
        }
    }

    fn check_limits(&self, request: &OutboundRequest) -> Result<(), Obstacle> {
        let policy = TollPolicy::of_request(request, &self.cluster);
        policy.check_request(request).map_err(Obstacle::Forbidden)?;
        let mut budgets = policy.budgets();
        // A call above its trunk's rate waits in a queue.
        if let Some(rate) = request.rate() {
            let trunk = QuotaOwner::Trunk(rate.trunk);
            for budget in budgets.iter_mut().filter(|budget| budget.owner == trunk) {
                budget.quota.calls_per_second = Rate::LIFTED;
            }
        }
        let checked = self.state.check_quotas(&request.call, &budgets);
        checked.map_err(Obstacle::Quota)
    }
}

/// The untried trunks of a call's route set. For any other call it has one `None`, which stands for the trunk in the request.
fn trunks<'a>(
    request: &OutboundRequest,
    catalog: &'a ProjectCatalog,
) -> Vec<Option<&'a OutboundTrunk>> {
    let Some(route) = &request.dial.route else {
        return vec![None];
    };
    let stored = route
        .untried
        .iter()
        .filter_map(|id| catalog.outbound_trunk(id));
    stored.map(|trunk| Some(&**trunk)).collect()
}

fn placement_request<'a>(
    request: &'a OutboundRequest,
    trunk: Option<&'a OutboundTrunk>,
    residency: &'a Residency,
) -> PlacementRequest<'a> {
    let present = PlacementRequest {
        trunk: request.dial.trunk_id.as_ref(),
        country: request.country(),
        region: request.region.as_ref(),
        residency,
        source_ip: request.source_ip(),
        room_gateway: None,
        call: request.call.as_str(),
    };
    let route = request.dial.route.as_ref();
    let requested = route.and_then(|route| route.overrides.destination_country);
    trunk.map_or(present, |trunk| PlacementRequest {
        trunk: Some(&trunk.id),
        country: requested.or(trunk.spec.destination_country),
        source_ip: trunk.spec.source_ip(),
        ..present
    })
}

/// `regions` stays as it is if `other` has none in common with it.
fn narrowed(regions: &Residency, other: Option<Residency>) -> Residency {
    let common = other.and_then(|other| regions.intersection(&other));
    common.unwrap_or_else(|| regions.clone())
}
