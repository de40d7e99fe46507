//! Chooses the gateway of an outbound call.
//!
//! The catalog's country routes give the allowed regions and their order; heartbeats give the state of each gateway.
//! The live path, the dry run and *explain* share one function, [`place`].
//!
//! `regions_to_try` lists the regions to try, and `choose` takes a gateway of the first region that has a free one: that
//! of the call's room, or else the least loaded. A *country route*, also called an *entry*, lists the regions from which
//! calls to one country may leave. The default route is for countries without their own.

use std::cmp::Reverse;
use std::fmt;
use std::hash::{DefaultHasher, Hash, Hasher};
use std::net::IpAddr;
use std::time::Duration;

use tandem_catalog::ProjectCatalog;
use tandem_model::{CountryCode, ReasonCode, Region, Residency, TrunkId};

use crate::country_routes::CountryRoutes;
pub use crate::country_routes::PlacementReason;

/// The step for comparing loads, in thousandths: loads in the same step count as equal. Heartbeats are up to a second
/// old, so with finer steps all calls of that second would go to one gateway.
const LOAD_STEP: u32 = 50;
/// The share of its limit of calls, in thousandths, from which a gateway leaves the callees of its rooms to others. The
/// rest is kept for inbound calls, which their carrier sends to this gateway whatever its load.
const NEARLY_FULL: u32 = 800;

/// A gateway, as the deciding node knows it from heartbeats.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct GatewayView {
    /// The node's number in the cluster.
    pub node: u64,
    /// The gateway's region; `None` if it reported no valid name.
    pub region: Option<Region>,
    /// The countries that the gateway serves. An empty list serves all countries with a route to its region.
    pub countries: Vec<CountryCode>,
    /// The addresses from which the gateway can send SIP now: its advertised ones, and the floating ones that it has.
    pub source_ips: Vec<IpAddr>,
    /// The outbound trunks whose carriers other gateways reach, and this one does not.
    pub lost_trunks: Vec<TrunkId>,
    /// Whether the gateway accepts calls.
    pub state: GatewayState,
}

/// Whether a gateway accepts calls.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum GatewayState {
    /// The gateway accepts calls unless it is full.
    Ready(Load),
    /// No recent heartbeat arrived, or the gateway did not answer.
    Away,
    /// The gateway has not caught up with the log yet.
    Starting,
    /// The gateway is shutting down.
    Draining,
}

/// The load of a gateway.
#[derive(Clone, Copy, PartialEq, Eq, Default, Debug)]
pub struct Load {
    /// Current calls.
    pub calls: u32,
    /// The limit of concurrent calls.
    pub most_calls: u32,
    /// Processor use, in thousandths of the machine's capacity.
    pub cpu_permille: u32,
    /// Whether the media threads have no time for another call.
    pub is_overloaded: bool,
}

/// The deciding node.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct DecidingNode {
    /// The node's number in the cluster. Among equal gateways, the deciding node is preferred.
    pub node: u64,
    /// The node's region, tried first if no country route restricts the call.
    pub region: Option<Region>,
}

/// The gateway that has the room of a call, or its caller. A call that leaves from there needs no relay for its audio, and
/// depends on no second node.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct RoomGateway {
    /// The gateway's number in the cluster.
    pub node: u64,
    /// The calls that the deciding node has just given to it, and that its [`Load`] may not show yet.
    pub unreported_calls: u32,
}

/// A call that needs a gateway.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct PlacementRequest<'a> {
    /// The stored trunk of the call. A lent one obeys the country routes of its lender.
    pub trunk: Option<&'a TrunkId>,
    /// The destination country, from the request or its trunk.
    pub country: Option<CountryCode>,
    /// The region that the request prefers: tried first if the country routes allow it, else ignored.
    pub region: Option<&'a Region>,
    /// The regions that the call never leaves. A call that continues another one has fewer than its country's route.
    pub residency: &'a Residency,
    /// The address from which the call must leave; `None` for any.
    pub source_ip: Option<IpAddr>,
    /// The gateway that is preferred within its region; `None` if the call opens its room.
    pub room_gateway: Option<RoomGateway>,
    /// The call's id, which spreads calls over equal gateways.
    pub call: &'a str,
}

/// The chosen gateway.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Placement {
    /// The gateway's number in the cluster.
    pub node: u64,
    /// The gateway's region.
    pub region: Option<Region>,
    /// Why this region was tried.
    pub reason: PlacementReason,
}

/// The error if no gateway takes a call.
#[derive(Clone, PartialEq, Eq, Debug, thiserror::Error)]
#[error("{text}")]
pub struct Unplaced {
    /// The reason code.
    pub reason: ReasonCode,
    /// The regions in the order tried, with the state of their gateways.
    pub text: String,
}

/// One region of a decision.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Step {
    /// The region; `None` stands for all other regions.
    pub region: Option<Region>,
    /// Why the region was tried.
    pub reason: PlacementReason,
    /// The region's gateways by number, with the result for each. Empty if no gateway is known there.
    pub gateways: Vec<(u64, Outcome)>,
}

/// The result for one gateway.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub enum Outcome {
    /// The gateway gets the call.
    Chosen,
    /// The gateway could take the call, but another one is preferred.
    NotNeeded,
    /// The gateway has the call's room, but keeps its remaining capacity for inbound calls.
    NearlyFull,
    /// The gateway serves only other countries.
    OtherCountries,
    /// The gateway is outside the regions that the call never leaves.
    OutsideRegions,
    /// The gateway does not have the address from which the call must leave.
    LacksSourceIp,
    /// The gateway has lost its path to the trunk's carrier.
    PathLost,
    /// No recent heartbeat arrived, or the gateway did not answer.
    Away,
    /// The gateway has not caught up with the log yet.
    Starting,
    /// The gateway is shutting down.
    Draining,
    /// The gateway has reached its limit of calls, or of load.
    Full,
}

/// A placement decision with its steps.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Placed {
    /// The gateway, or why there is none.
    pub outcome: Result<Placement, Unplaced>,
    /// The regions in the order tried, up to the one with the chosen gateway.
    pub steps: Vec<Step>,
}

/// Chooses a gateway of the first region where one takes the call: that of the call's room unless it is nearly full, or
/// else the least loaded. Among equally loaded gateways the deciding node comes first, then the order given by a hash of
/// the call's id. `round_trip` is the distance of a gateway from the deciding node. A gateway that has lost its path to the
/// carrier is chosen only if no other one is left.
///
/// # Errors
/// [`Unplaced`] in the outcome if no allowed region has a gateway for the call.
#[must_use]
pub fn place(
    catalog: &ProjectCatalog,
    request: &PlacementRequest<'_>,
    gateways: &[GatewayView],
    here: &DecidingNode,
    round_trip: impl Fn(u64) -> Duration,
) -> Placed {
    let placed = place_among(catalog, request, gateways, here, &round_trip);
    if placed.outcome.is_ok() || !gateways.iter().any(|one| one.has_lost(request.trunk)) {
        return placed;
    }
    // The path may have been repaired since its last check.
    let with_all_paths = |gateway: &GatewayView| GatewayView {
        lost_trunks: Vec::new(),
        ..gateway.clone()
    };
    let gateways = Vec::from_iter(gateways.iter().map(with_all_paths));
    place_among(catalog, request, &gateways, here, &round_trip)
}

fn place_among(
    catalog: &ProjectCatalog,
    request: &PlacementRequest<'_>,
    gateways: &[GatewayView],
    here: &DecidingNode,
    round_trip: impl Fn(u64) -> Duration,
) -> Placed {
    let routes = CountryRoutes::of_call(catalog, request.trunk, request.country);
    if routes.residency().is_none() {
        let text =
            "the country routes of the project and of the lent trunk have no region in common";
        return Placed {
            outcome: Err(Unplaced {
                reason: ReasonCode::OutsideRegions,
                text: text.to_owned(),
            }),
            steps: Vec::new(),
        };
    }
    // Where the routes leave the choice of the region open, the call stays with its room.
    let home = gateways
        .iter()
        .find(|gateway| request.stays_at(gateway))
        .map_or(here.region.as_ref(), |gateway| gateway.region.as_ref());
    let mut regions = regions_to_try(&routes, request.region, home);
    if routes.falls_back_anywhere() {
        let (named, mut others): (Vec<_>, Vec<_>) = gateways
            .iter()
            .partition(|gateway| regions.iter().any(|(within, _)| within.has(gateway)));
        // The call's own residency does not count, or it would lead calls out of a healthy region.
        let is_healthy = |one: &&GatewayView| {
            judge(one, request.country) == Outcome::NotNeeded && !one.has_lost(request.trunk)
        };
        if !named.iter().any(is_healthy) {
            others.sort_by_cached_key(|one| {
                (one.region.as_ref() != home, round_trip(one.node), one.node)
            });
            for gateway in others {
                if let Some(region) = &gateway.region
                    && !regions.iter().any(|(within, _)| within.has(gateway))
                {
                    let within = RegionFilter::Region(region.clone());
                    regions.push((within, PlacementReason::Nearest));
                }
            }
        }
    }
    choose(regions, request, gateways, here)
}

/// A gateway that would take an inbound call, for *explain*: a live call goes where its carrier sends it. The region of
/// the request is the one in which the call arrives. Without it, all gateways count, those near the deciding node first.
///
/// # Errors
/// [`Unplaced`] in the outcome if all these gateways would refuse the call.
#[must_use]
pub fn place_inbound(
    request: &PlacementRequest<'_>,
    gateways: &[GatewayView],
    here: &DecidingNode,
) -> Placed {
    // Countries reserve a gateway only for outbound calls.
    let for_all_countries = |gateway: &GatewayView| GatewayView {
        countries: Vec::new(),
        ..gateway.clone()
    };
    let gateways: Vec<_> = gateways.iter().map(for_all_countries).collect();
    let mut regions: Vec<&Region> = match request.region {
        Some(region) => vec![region],
        None => gateways
            .iter()
            .filter_map(|gateway| gateway.region.as_ref())
            .collect(),
    };
    regions.sort_by_key(|region| (Some(*region) != here.region.as_ref(), *region));
    regions.dedup();
    let step = |region: &Region| {
        (
            RegionFilter::Region(region.clone()),
            PlacementReason::Inbound,
        )
    };
    let plan = regions.into_iter().map(step).collect();
    choose(plan, request, &gateways, here)
}

/// Tries the regions of a plan in their order.
fn choose(
    plan: Vec<(RegionFilter, PlacementReason)>,
    request: &PlacementRequest<'_>,
    gateways: &[GatewayView],
    here: &DecidingNode,
) -> Placed {
    let mut steps = Vec::new();
    for (within, reason) in plan {
        let there: Vec<&GatewayView> = gateways
            .iter()
            .filter(|gateway| within.has(gateway))
            .collect();
        let chosen = best(&there, request, here);
        let outcome = |one: &&GatewayView| {
            if chosen.is_some_and(|best| best.node == one.node) {
                return (one.node, Outcome::Chosen);
            }
            let outcome = request.judge(one);
            if outcome == Outcome::NotNeeded && request.is_room_gateway(one) {
                return (one.node, Outcome::NearlyFull);
            }
            (one.node, outcome)
        };
        let mut outcomes: Vec<_> = there.iter().map(outcome).collect();
        outcomes.sort_unstable();
        steps.push(Step {
            region: within.region(),
            reason,
            gateways: outcomes,
        });
        if let Some(best) = chosen {
            let placement = Placement {
                node: best.node,
                region: best.region.clone(),
                reason,
            };
            return Placed {
                outcome: Ok(placement),
                steps,
            };
        }
    }
    Placed {
        outcome: Err(unplaced(request, &steps)),
        steps,
    }
}

/// The gateway that registers an outbound trunk with its provider: a running one of the first region that has any.
/// Nodes with the same view of the cluster choose the same gateway, and the choice changes only if that gateway goes
/// away or a better region comes back.
#[must_use]
pub fn registrar_of(
    catalog: &ProjectCatalog,
    country: Option<CountryCode>,
    trunk: &str,
    gateways: &[GatewayView],
) -> Option<u64> {
    let routes = CountryRoutes::of_call(catalog, None, country);
    let mut regions = regions_to_try(&routes, None, None);
    if routes.falls_back_anywhere() {
        // Distances differ from node to node, so the nearest region cannot decide here.
        let anywhere = RegionFilter::Elsewhere(Vec::new());
        regions.push((anywhere, PlacementReason::Nearest));
    }
    regions.iter().find_map(|(within, _)| {
        let there = gateways.iter().filter(|gateway| within.has(gateway));
        // A full gateway still answers inbound requests.
        let runs =
            |one: &&GatewayView| matches!(judge(one, country), Outcome::NotNeeded | Outcome::Full);
        let best = there.filter(runs);
        let best = best.max_by_key(|one| (weight(trunk, one.node), one.node));
        best.map(|one| one.node)
    })
}

/// Whether the country routes name a gateway's region for calls over a trunk, regardless of its state.
#[must_use]
pub fn may_serve(
    catalog: &ProjectCatalog,
    trunk: Option<&TrunkId>,
    country: Option<CountryCode>,
    gateway: &GatewayView,
) -> bool {
    let routes = CountryRoutes::of_call(catalog, trunk, country);
    let parts = regions_to_try(&routes, None, None);
    judge(gateway, country) != Outcome::OtherCountries
        && parts.iter().any(|(within, _)| within.has(gateway))
}

impl GatewayView {
    /// Whether the gateway has the source address of a trunk. Every gateway fits a trunk without one.
    #[must_use]
    pub fn can_send_from(&self, source_ip: Option<IpAddr>) -> bool {
        source_ip.is_none_or(|ip| self.source_ips.contains(&ip))
    }

    /// Whether the gateway has lost its path to the carrier of a stored trunk.
    #[must_use]
    pub fn has_lost(&self, trunk: Option<&TrunkId>) -> bool {
        trunk.is_some_and(|trunk| self.lost_trunks.contains(trunk))
    }
}

impl PlacementRequest<'_> {
    /// Whether a gateway can take this call: [`Outcome::NotNeeded`] if it can.
    fn judge(&self, gateway: &GatewayView) -> Outcome {
        if !self.residency.allows(gateway.region.as_ref()) {
            return Outcome::OutsideRegions;
        }
        if !gateway.can_send_from(self.source_ip) {
            return Outcome::LacksSourceIp;
        }
        let outcome = judge(gateway, self.country);
        if outcome == Outcome::NotNeeded && gateway.has_lost(self.trunk) {
            return Outcome::PathLost;
        }
        outcome
    }

    fn is_room_gateway(&self, gateway: &GatewayView) -> bool {
        self.room_gateway
            .is_some_and(|room| room.node == gateway.node)
    }

    /// Whether a gateway has the call's room, and should take the call.
    ///
    /// Its use of the processor does not count, because relaying a call's audio costs it as much as carrying the call.
    fn stays_at(&self, gateway: &GatewayView) -> bool {
        self.is_room_gateway(gateway)
            && self.judge(gateway) == Outcome::NotNeeded
            && self
                .load_of(gateway)
                .is_some_and(|load| load.calls_permille() < NEARLY_FULL)
    }

    /// `None` unless the gateway is ready.
    fn load_of(&self, gateway: &GatewayView) -> Option<Load> {
        let GatewayState::Ready(mut load) = gateway.state else {
            return None;
        };
        if let Some(room) = self.room_gateway.filter(|room| room.node == gateway.node) {
            load.calls = load.calls.saturating_add(room.unreported_calls);
        }
        Some(load)
    }
}

/// A subset of the gateways.
enum RegionFilter {
    Region(Region),
    /// All gateways outside these regions.
    Elsewhere(Vec<Region>),
}

impl RegionFilter {
    fn has(&self, gateway: &GatewayView) -> bool {
        match self {
            Self::Region(region) => gateway.region.as_ref() == Some(region),
            Self::Elsewhere(excluded) => {
                let region = gateway.region.as_ref();
                region.is_none_or(|region| !excluded.contains(region))
            }
        }
    }

    fn region(self) -> Option<Region> {
        match self {
            Self::Region(region) => Some(region),
            Self::Elsewhere(_) => None,
        }
    }
}

/// The regions to try for a call, in order and without duplicates. If no route applies, `home` follows the preferred one.
fn regions_to_try(
    routes: &CountryRoutes<'_>,
    preferred: Option<&Region>,
    home: Option<&Region>,
) -> Vec<(RegionFilter, PlacementReason)> {
    let Some(mut all) = routes.regions() else {
        let near = home
            .filter(|near| Some(*near) != preferred)
            .map(|region| (region, PlacementReason::Unrestricted));
        let named = preferred.map(|region| (region, PlacementReason::Preferred));
        let named: Vec<(&Region, PlacementReason)> = named.into_iter().chain(near).collect();
        let excluded = named.iter().map(|(region, _)| (*region).clone()).collect();
        let named = named
            .into_iter()
            .map(|(region, reason)| (RegionFilter::Region(region.clone()), reason));
        return named
            .chain([(
                RegionFilter::Elsewhere(excluded),
                PlacementReason::Unrestricted,
            )])
            .collect();
    };
    if let Some(at) = all
        .iter()
        .position(|(region, _)| Some(*region) == preferred)
    {
        let (region, _) = all.remove(at);
        all.insert(0, (region, PlacementReason::Preferred));
    }
    all.into_iter()
        .map(|(region, reason)| (RegionFilter::Region(region.clone()), reason))
        .collect()
}

/// Whether a gateway can take a call: [`Outcome::NotNeeded`] if it can.
fn judge(gateway: &GatewayView, country: Option<CountryCode>) -> Outcome {
    let serves = |country: CountryCode| gateway.countries.contains(&country);
    if !gateway.countries.is_empty() && !country.is_some_and(serves) {
        return Outcome::OtherCountries;
    }
    match gateway.state {
        GatewayState::Away => Outcome::Away,
        GatewayState::Starting => Outcome::Starting,
        GatewayState::Draining => Outcome::Draining,
        GatewayState::Ready(load) if load.is_full() => Outcome::Full,
        GatewayState::Ready(_) => Outcome::NotNeeded,
    }
}

fn best<'a>(
    gateways: &[&'a GatewayView],
    request: &PlacementRequest<'_>,
    here: &DecidingNode,
) -> Option<&'a GatewayView> {
    let takes = gateways
        .iter()
        .filter(|gateway| request.judge(gateway) == Outcome::NotNeeded);
    let rank = |one: &&&GatewayView| {
        (
            !request.stays_at(one),
            request.load_of(one).map(|load| load.permille() / LOAD_STEP),
            one.node != here.node,
            Reverse(weight(request.call, one.node)),
            one.node,
        )
    };
    takes.min_by_key(rank).copied()
}

impl Load {
    /// Whether the gateway has reached its limit of calls, or of load.
    #[must_use]
    pub fn is_full(self) -> bool {
        self.calls >= self.most_calls || self.is_overloaded
    }

    /// The share of calls or of the processor in use, whichever is higher, in thousandths.
    #[must_use]
    pub fn permille(self) -> u32 {
        self.calls_permille().max(self.cpu_permille)
    }

    fn calls_permille(self) -> u32 {
        let most = u64::from(self.most_calls.max(1));
        u32::try_from(u64::from(self.calls) * 1_000 / most).unwrap_or(u32::MAX)
    }
}

/// Rendezvous hashing: a gateway that joins or leaves moves no call between the others.
fn weight(call: &str, node: u64) -> u64 {
    let mut hasher = DefaultHasher::new();
    (call, node).hash(&mut hasher);
    hasher.finish()
}

fn unplaced(request: &PlacementRequest<'_>, steps: &[Step]) -> Unplaced {
    let outcomes = steps.iter().flat_map(|step| &step.gateways);
    // `Outcome` is ordered so that its greatest value is the obstacle that is likely to end soonest. That one is
    // reported.
    let reason = match outcomes.map(|(_, outcome)| *outcome).max() {
        Some(Outcome::Full) => ReasonCode::GatewaysFull,
        Some(Outcome::Draining) => ReasonCode::GatewaysDraining,
        // The last heartbeat of a failed gateway still lists its addresses.
        Some(Outcome::Away) if request.source_ip.is_some() => ReasonCode::SourceIpUnavailable,
        Some(Outcome::LacksSourceIp) => ReasonCode::SourceIpUnavailable,
        Some(Outcome::Away | Outcome::Starting | Outcome::PathLost) => ReasonCode::GatewaysAway,
        Some(Outcome::OutsideRegions) => ReasonCode::OutsideRegions,
        Some(
            Outcome::Chosen | Outcome::NotNeeded | Outcome::NearlyFull | Outcome::OtherCountries,
        )
        | None => ReasonCode::NoGateway,
    };
    let call = request.country.map_or_else(
        || "the call".to_owned(),
        |country| format!("the call to {country}"),
    );
    let source = request
        .source_ip
        .map_or_else(String::new, |ip| format!(" from source_ip {ip}"));
    let steps: Vec<String> = steps.iter().map(ToString::to_string).collect();
    Unplaced {
        reason,
        text: format!(
            "no gateway is available for {call}{source}: {}",
            steps.join("; ")
        ),
    }
}

impl fmt::Display for Step {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        match &self.region {
            Some(region) => write!(formatter, "{region}: ")?,
            None => formatter.write_str("elsewhere: ")?,
        }
        if self.gateways.is_empty() {
            return formatter.write_str("none is known");
        }
        let mut outcomes: Vec<Outcome> = self.gateways.iter().map(|(_, one)| *one).collect();
        outcomes.sort_unstable();
        for (at, equal) in outcomes.chunk_by(PartialEq::eq).enumerate() {
            let comma = if at > 0 { ", " } else { "" };
            write!(formatter, "{comma}{} {}", equal.len(), equal[0])?;
        }
        Ok(())
    }
}

impl fmt::Display for Outcome {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str(match self {
            Self::Chosen => "chosen",
            Self::NotNeeded => "not needed",
            Self::NearlyFull => "nearly full",
            Self::OtherCountries => "for other countries only",
            Self::OutsideRegions => "outside the call's regions",
            Self::LacksSourceIp => "without the source address",
            Self::PathLost => "without a path to the carrier",
            Self::Away => "not responding",
            Self::Starting => "starting",
            Self::Draining => "draining",
            Self::Full => "full",
        })
    }
}

impl fmt::Display for PlacementReason {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str(match self {
            Self::Preferred => "preferred by the request",
            Self::Entry => "entry",
            Self::DefaultEntry => "default entry",
            Self::FellBack => "fall-back to the default entry",
            Self::Nearest => "fall-back to the nearest region",
            Self::Unrestricted => "no entry restricts it",
            Self::Inbound => "the carrier chooses",
        })
    }
}
