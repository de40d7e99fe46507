//! Chooses a gateway for an outbound call, and tries the next one if that gateway is unreachable, full or draining.
//!
//! A remote gateway sends its INVITE only after this node confirms with the message `go`; see `hand_over.rs`.
//!
//! A call may have to wait first: for its *turn*, if its trunk limits the calls per second, and for its *line*, if the
//! trunk is registered at its provider by one gateway, from which the call must then leave.

use std::collections::BTreeMap;
use std::future::pending;
use std::path::Path;
use std::sync::Arc;
use std::time::{Duration, Instant};

use futures::FutureExt as _;
use futures::future::join_all;
use tandem_call_log::trunks::TrunkStates;
use tandem_consensus::NodeId;
use tandem_dispatch::placement::{
    GatewayState, GatewayView, Load, Placed, PlacementRequest, Unplaced, place,
};
use tandem_membership::nodes::Nodes;
use tandem_model::{CallId, ReasonCode, TrunkId};
use tandem_tasks::Spawner;
use tandem_telemetry::spans;
use tandem_usage::Usage;
use tandem_wire::internal as wire;
use tandem_wire::internal::calls_client::CallsClient;
use tracing::Instrument as _;

use crate::hand_over::hand_over;
use crate::lines::{LineGateway, Lines};
use crate::outcome::RingingCall;
use crate::pacing::Pacer;
use crate::{
    CallFailed, CallPlaced, ChosenTrunk, LocalGateway, NotTaken, OutboundRequest, PlaceError,
    PlacedCall, PlacementMetrics, Settlement, TrunkRouter, from_wire,
};
use crate::{TrunkChooser, TrunkHealth};

/// A call is given up when this many gateways have not taken it, and at least ten seconds have passed.
pub const MAX_TRIES: usize = 4;
/// For this time further gateways are tried, each once. The failure detector may need most of it to find that a whole
/// region is gone, whose gateways must not use up the tries.
const MIN_OFFER_TIME: Duration = Duration::from_secs(10);
/// The timeout for asking another node whether it has placed a call, beside the time to connect. It outlasts a lost SYN,
/// because a missing answer may make two calls of one.
const REPEAT_TIMEOUT: Duration = Duration::from_millis(1_500);
/// The timeout for another node's reply. A call that is connected enters its room in this time.
const SETTLE_TIMEOUT: Duration = Duration::from_secs(5);

/// Places outbound calls from any gateway of the cluster.
pub struct Outbound {
    nodes: Arc<Nodes>,
    gateway: Arc<LocalGateway>,
    chooser: Arc<TrunkChooser>,
    trunk_states: TrunkStates,
    metrics: Arc<dyn PlacementMetrics>,
    router: TrunkRouter,
}

impl Outbound {
    /// Reads the saved registrations of trunks from `dir`, which must exist, and starts the tasks. One of them ends the calls
    /// whose minutes in `usage` are used up.
    pub async fn start(
        nodes: Arc<Nodes>,
        usage: &Arc<Usage>,
        dir: &Path,
        metrics: Arc<dyn PlacementMetrics>,
        tasks: &Spawner,
    ) -> Arc<Self> {
        let gateway = Arc::new(LocalGateway::new(Arc::clone(&nodes)));
        let cut_off = {
            let gateway = Arc::clone(&gateway);
            move |call: &_, reason| {
                // A busy gateway is asked again at the next tick.
                let _ = gateway.cut_off(call, reason);
            }
        };
        usage.enforce_minutes(cut_off, tasks);
        let lines = Lines::start(Arc::clone(&nodes), dir.join("lines"), tasks).await;
        let pacer = Pacer::start(Arc::clone(&nodes), tasks);
        let trunk_states = TrunkStates::default();
        let chooser = Arc::new(TrunkChooser {
            nodes: Arc::clone(&nodes),
            lines,
            pacer,
            health: TrunkHealth::new(trunk_states.clone()),
        });
        Arc::new(Self {
            nodes,
            gateway,
            chooser,
            trunk_states,
            metrics,
            router: TrunkRouter::default(),
        })
    }

    /// The calls of this node's gateway.
    #[must_use]
    pub fn gateway(&self) -> &Arc<LocalGateway> {
        &self.gateway
    }

    /// The gateway that has registered each trunk.
    #[must_use]
    pub fn lines(&self) -> &Arc<Lines> {
        &self.chooser.lines
    }

    /// Lets calls wait for the rate of their trunk.
    #[must_use]
    pub fn pacer(&self) -> &Arc<Pacer> {
        &self.chooser.pacer
    }

    /// Chooses among the trunks of a route set.
    #[must_use]
    pub fn trunk_chooser(&self) -> &Arc<TrunkChooser> {
        &self.chooser
    }

    /// The state of the outbound trunks that this node monitors.
    #[must_use]
    pub fn trunk_states(&self) -> &TrunkStates {
        &self.trunk_states
    }

    /// Resolves the trunks and route sets that calls name.
    #[must_use]
    pub fn router(&self) -> &TrunkRouter {
        &self.router
    }

    pub(crate) fn nodes(&self) -> &Nodes {
        &self.nodes
    }

    /// Decides the placement of a call without placing it.
    #[must_use]
    pub fn explain_placement(&self, wanted: &PlacementRequest<'_>) -> Placed {
        let holder = |trunk| self.chooser.lines.gateway_of(trunk).holder();
        let line = wanted.trunk.and_then(holder);
        self.decide_placement(wanted, &BTreeMap::new(), line)
    }

    /// Whether the gateway `node` could place a call now. False for a call to a phone or over a line, because such a call
    /// needs the gateway that has the registration.
    #[must_use]
    pub fn can_place_at(&self, node: NodeId, request: &OutboundRequest) -> bool {
        let is_line = |trunk: &TrunkId| self.chooser.lines.gateway_of(trunk) != LineGateway::Any;
        if request.dial.phones.is_some() || request.dial.trunk_id.as_ref().is_some_and(is_line) {
            return false;
        }
        self.decide_placement(&placement_request(request), &BTreeMap::new(), Some(node))
            .outcome
            .is_ok()
    }

    fn decide_placement(
        &self,
        wanted: &PlacementRequest<'_>,
        tried: &BTreeMap<NodeId, GatewayState>,
        only: Option<NodeId>,
    ) -> Placed {
        let mut gateways = self.nodes.gateways();
        gateways.retain(|gateway| only.is_none_or(|only| gateway.node == only));
        // A refusal is newer than the last heartbeat of that gateway.
        for GatewayView { node, state, .. } in &mut gateways {
            if let Some(found) = tried.get(node) {
                *state = *found;
            }
        }
        place(
            &self
                .nodes
                .plane()
                .catalog_of(CallId::project_of(wanted.call)),
            wanted,
            &gateways,
            &self.nodes.here(),
        )
    }

    /// Places a call from a gateway that the country routes allow. Resolves when the call is placed; when it is
    /// answered, if the request waits for the answer.
    ///
    /// # Errors
    /// [`PlaceError`], which says whether an INVITE may have been sent.
    pub async fn place_call(&self, request: OutboundRequest) -> Result<PlacedCall, PlaceError> {
        let ringing = self.begin_call(&request, None, pending()).await?;
        if request.wait_until_answered {
            ringing.answer.await?;
        }
        Ok(ringing.call)
    }

    /// Places a call when its turn has come, unless `cancelled` resolves before that.
    pub(crate) async fn begin_call(
        &self,
        request: &OutboundRequest,
        preferred: Option<NodeId>,
        cancelled: impl Future<Output = ()>,
    ) -> Result<RingingCall, PlaceError> {
        // A repeated request whose call is placed needs no turn.
        if (request.rate().is_none() && request.dial.route.is_none())
            || (request.may_be_repeat && self.find_placed(&request.call).await.is_some())
        {
            return self.begin_now(request, preferred).await;
        }
        let ChosenTrunk { request, turn } = tokio::select! {
            chosen = self.chooser.wait_for_trunk(request, &self.gateway) => chosen?,
            () = cancelled => return Err(CallFailed::unavailable(ReasonCode::Cancelled).into()),
        };
        let begun = self.begin_now(&request, preferred).await;
        if let (Some(turn), Err(PlaceError::Unplaced(_))) = (turn, &begun) {
            turn.give_back();
        }
        begun
    }

    /// Places a call from the `preferred` gateway if that takes it, else from one that placement chooses.
    async fn begin_now(
        &self,
        request: &OutboundRequest,
        preferred: Option<NodeId>,
    ) -> Result<RingingCall, PlaceError> {
        if request.may_be_repeat
            && let Some(node) = self.find_placed(&request.call).await
        {
            tracing::debug!(call = %request.call, node, "repeated request joins its call");
            // A repeat is not counted in the metrics, because its first request was.
            return match self.offer(node, request).await? {
                Ok(call) => Ok(call),
                // That gateway has placed the call before, so no other one may be tried.
                Err(_) => Err(PlaceError::Unknown { node }),
            };
        }
        let mut metric = CallPlaced::Nowhere;
        let placed = self
            .offer_to_gateways(request, preferred, &mut metric)
            .await;
        self.metrics.placed(metric);
        if let Err(PlaceError::Unplaced(unplaced)) = &placed {
            let trunk = request.dial.trunk_id.as_ref();
            tandem_call_log::report_unplaced(request.call.project(), trunk, unplaced.reason);
        }
        placed
    }

    /// Offers a call to one gateway after the other. `metric` is set to the metric for this request, which does not
    /// depend on the outcome of the call.
    async fn offer_to_gateways(
        &self,
        request: &OutboundRequest,
        mut preferred: Option<NodeId>,
        metric: &mut CallPlaced,
    ) -> Result<RingingCall, PlaceError> {
        let mut tried = BTreeMap::new();
        let wanted = placement_request(request);
        let lacks_gateway = |placed: &Placed| {
            let outcome = placed.outcome.as_ref();
            outcome.is_err_and(|why| may_try_another_gateway(why.reason))
        };
        let began = Instant::now();
        loop {
            let refusal = |node| tried.get(&node).copied();
            let line = self.chooser.wait_for_gateway(request, refusal, began).await;
            // All attempts leave from one gateway, so the gateway that a later trunk of the route set needs is preferred.
            let reserve = self.chooser.gateway_of_reserve(request);
            let mut placed = self.decide_placement(&wanted, &tried, line.or(reserve));
            if line.is_none() && reserve.is_some() && placed.outcome.is_err() {
                placed = self.decide_placement(&wanted, &tried, None);
            }
            if preferred.is_none() && lacks_gateway(&placed) {
                // A gateway may have become free since its last heartbeat.
                self.nodes.refresh_heartbeats().await;
                placed = self.decide_placement(&wanted, &tried, line);
            }
            if request.is_emergency && line.is_some() && placed.outcome.is_err() {
                // The provider may admit the call from another address, which is better than no attempt.
                placed = self.decide_placement(&wanted, &tried, None);
            }
            *metric = CallPlaced::of(&placed);
            // An emergency call exceeds the limits of its phone's gateway if no other one takes it.
            let own_node = self.nodes.plane().node_id();
            if request.is_emergency
                && lacks_gateway(&placed)
                && !tried.contains_key(&own_node)
                && self.nodes.can_send_from(wanted.source_ip)
            {
                preferred = Some(own_node);
            }
            // The preferred gateway holds the flow of a phone, and is tried once, before the choice of placement.
            let node = match preferred.take() {
                Some(node) => node,
                None => placed.outcome.inspect_err(|unplaced| {
                    tracing::debug!(call = %request.call, reason = %unplaced.reason, "no gateway for call");
                })?.node,
            };
            tracing::debug!(call = %request.call, node, attempt = tried.len() + 1, "gateway chosen");
            let not_taken = match self.offer(node, request).await? {
                Ok(call) => return Ok(call),
                Err(not_taken) => not_taken,
            };
            *metric = CallPlaced::Nowhere;
            tracing::warn!(node, call = %request.call, why = %not_taken, "a gateway did not accept a call");
            if !may_try_another_gateway(not_taken.reason) {
                return Err(PlaceError::Unplaced(Unplaced {
                    reason: not_taken.reason,
                    text: not_taken.text.into(),
                }));
            }
            tried.insert(node, state_of(&not_taken));
            if not_taken.reason == ReasonCode::GatewaysAway {
                self.nodes.doubt(node);
            }
            if tried.len() >= MAX_TRIES && began.elapsed() >= MIN_OFFER_TIME {
                return Err(PlaceError::Unplaced(Unplaced {
                    reason: not_taken.reason,
                    text: format!(
                        "{} gateways did not accept the call; the last error is: {not_taken}",
                        tried.len()
                    ),
                }));
            }
        }
    }

    /// Offers a call to one gateway. The inner error is that of a gateway that did not take it.
    async fn offer(
        &self,
        node: NodeId,
        request: &OutboundRequest,
    ) -> Result<Result<RingingCall, NotTaken>, PlaceError> {
        if node != self.nodes.plane().node_id() {
            let handed_over = hand_over(&self.nodes, node, request);
            return handed_over.instrument(spans::call_offer(node)).await;
        }
        if let Err(why) = self.gateway.accepts_call(&request.call)
            && !(request.is_emergency && why.reason == ReasonCode::GatewaysFull)
        {
            return Ok(Err(why));
        }
        let shared = match self.gateway.begin(request.clone()).await {
            Ok(shared) => shared,
            Err(why) => return Ok(Err(why)),
        };
        let call = shared.call.clone();
        let answer = async { Ok(shared.wait().await?) }.boxed();
        Ok(Ok(RingingCall { node, call, answer }))
    }

    /// Connects or ends, at its gateway, one of several calls that ring for one answer. Returns the call if it is now
    /// answered and in its room.
    pub(crate) async fn settle(
        &self,
        node: NodeId,
        call: &CallId,
        settlement: Settlement,
    ) -> Option<PlacedCall> {
        tracing::debug!(%call, node, ?settlement, "settling branch");
        if node == self.nodes.plane().node_id() {
            return self.gateway.settle(call, settlement).await;
        }
        let mut request = wire::SettleRequest {
            call_id: call.to_string(),
            ..wire::SettleRequest::default()
        };
        if let Settlement::End(reason, cause) = settlement {
            request.end_reason = reason.code().to_owned();
            request.q850_cause = cause.q850.map_or(0, u32::from);
            request.is_completed_elsewhere = cause.is_completed_elsewhere;
        }
        let settle = |channel| async { CallsClient::new(channel).settle(request).await };
        let Ok(reply) = self.nodes.peers().call(node, SETTLE_TIMEOUT, settle).await else {
            tracing::debug!(%call, node, "gateway did not confirm settlement");
            return None;
        };
        from_wire::placed(reply.placed?)
    }

    /// Finds the gateway that has already placed a call.
    async fn find_placed(&self, call: &CallId) -> Option<NodeId> {
        if self.gateway.has_placed(call) {
            return Some(self.nodes.plane().node_id());
        }
        // A gateway that is away is not asked, because each request would wait for its timeout.
        let others = self
            .nodes
            .gateways()
            .into_iter()
            .filter(|gateway| gateway.node != self.nodes.plane().node_id())
            .filter(|other| other.state != GatewayState::Away);
        let asked = others.map(|one| async move {
            let request = wire::HasPlacedRequest { call_id: call.to_string() };
            let ask = |channel| async { CallsClient::new(channel).has_placed(request).await };
            let Ok(reply) = self.nodes.peers().call(one.node, REPEAT_TIMEOUT, ask).await else {
                tracing::debug!(%call, node = one.node, "gateway did not say whether it has the call");
                return None;
            };
            reply.has_placed.then_some(one.node)
        });
        join_all(asked).await.into_iter().flatten().next()
    }
}

fn placement_request(request: &OutboundRequest) -> PlacementRequest<'_> {
    PlacementRequest {
        trunk: request.dial.trunk_id.as_ref(),
        country: request.country(),
        region: request.region.as_ref(),
        residency: &request.residency,
        source_ip: request.source_ip(),
        call: request.call.as_str(),
    }
}

/// Whether another gateway might take a call that was refused for this reason.
fn may_try_another_gateway(reason: ReasonCode) -> bool {
    matches!(
        reason,
        ReasonCode::GatewaysAway
            | ReasonCode::GatewaysDraining
            | ReasonCode::GatewaysFull
            | ReasonCode::SourceIpUnavailable
    )
}

/// The state to assume for a gateway that did not take a call, while another one is chosen.
fn state_of(not_taken: &NotTaken) -> GatewayState {
    if not_taken.reason == ReasonCode::GatewaysDraining {
        GatewayState::Draining
    } else if not_taken.reason == ReasonCode::GatewaysFull {
        // A limit of zero calls counts as full.
        GatewayState::Ready(Load::default())
    } else {
        GatewayState::Away
    }
}
