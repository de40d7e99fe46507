//! Offers an outbound call to the gateway that its plan names, and plans again if that one is unreachable, full or draining.
//!
//! A remote gateway sends its INVITE only after this node confirms with the message `go`; see `hand_over.rs`.
//!
//! A call may have to wait first: for its *turn*, if its trunk limits the calls per second, and for its *line*, if the
//! trunk is registered at its provider by one gateway, from which the call must then leave.

use std::future::pending;
use std::path::Path;
use std::pin::pin;
use std::sync::Arc;
use std::time::{Duration, Instant};

use futures::FutureExt as _;
use futures::future::join_all;
use tandem_consensus::NodeId;
use tandem_dispatch::placement::{GatewayState, Placed, Unplaced};
use tandem_membership::nodes::Nodes;
use tandem_model::{CallId, ReasonCode};
use tandem_tasks::Spawner;
use tandem_telemetry::spans;
use tandem_usage::{Denied, Usage};
use tandem_wire::internal as wire;
use tandem_wire::internal::calls_client::CallsClient;
use tracing::Instrument as _;

use crate::hand_over::{hand_over, settle_at};
use crate::lines::Lines;
use crate::outcome::RingingCall;
use crate::pacing::Pacer;
use crate::plan::{self, Attempt, Stage};
use crate::trunk_choice::may_try_another_gateway;
use crate::unreported_calls::UnreportedCalls;
use crate::{
    CallFailed, CallPlaced, Carriers, ChosenTrunk, LocalGateway, NotTaken, OutboundRequest,
    PlaceError, PlacedCall, PlacementMetrics, Refusals, Settlement, TrunkChooser, TrunkRouter,
};

/// A call is given up when this many gateways have not taken it, and at least ten seconds have passed.
pub const MAX_TRIES: usize = 4;
/// For this time further gateways are tried, each once. The failure detector may need most of it to find that a whole
/// region is gone, whose gateways must not use up the tries.
const MIN_OFFER_TIME: Duration = Duration::from_secs(10);
/// The timeout for asking another node whether it has placed a call, beside the time to connect. It outlasts a lost SYN,
/// because a missing answer may make two calls of one.
const REPEAT_TIMEOUT: Duration = Duration::from_millis(1_500);

/// Places outbound calls from any gateway of the cluster.
pub struct Outbound {
    nodes: Arc<Nodes>,
    gateway: Arc<LocalGateway>,
    chooser: Arc<TrunkChooser>,
    metrics: Arc<dyn PlacementMetrics>,
    router: TrunkRouter,
}

/// The search of one call for its gateway.
#[derive(Default)]
struct GatewaySearch {
    /// The gateway that has the flow of a phone. It is tried once, before that of the plan.
    preferred: Option<NodeId>,
    refusals: Refusals,
    /// `None` while the call waits for its first turn.
    began: Option<Instant>,
    /// `None` until a gateway is sought. It does not depend on the outcome of the call.
    metric: Option<CallPlaced>,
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
        let passed = Arc::default();
        let gateway = Arc::new(LocalGateway::new(Arc::clone(&nodes), Arc::clone(&passed)));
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
        let chooser = Arc::new(TrunkChooser {
            nodes: Arc::clone(&nodes),
            usage: Arc::clone(usage),
            lines,
            pacer,
            passed,
            carriers: Carriers::start(Arc::clone(&nodes), tasks),
            unreported: UnreportedCalls::default(),
        });
        Arc::new(Self {
            nodes,
            gateway,
            chooser,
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

    /// The state of the carriers at this gateway.
    #[must_use]
    pub fn carriers(&self) -> &Arc<Carriers> {
        &self.chooser.carriers
    }

    /// Resolves the trunks and route sets that calls name.
    #[must_use]
    pub fn router(&self) -> &TrunkRouter {
        &self.router
    }

    pub(crate) fn nodes(&self) -> &Nodes {
        &self.nodes
    }

    /// The plan that [`Self::place_call`] would carry out now.
    #[must_use]
    pub fn plan(&self, request: &OutboundRequest) -> Vec<Attempt> {
        let mut request = request.clone();
        request.residency = plan::residency(&request, &self.nodes.plane().cluster_catalog());
        let planner = self.chooser.planner(&request, &Refusals::default());
        planner.plan(&request, Stage::Placement).collect()
    }

    /// Whether the plan of a call lets it leave from this gateway, over its present trunk.
    #[must_use]
    pub fn leaves_from_here(&self, request: &OutboundRequest) -> bool {
        let refusals = Refusals::default();
        let as_loaded = self.chooser.planner(request, &refusals).place(request);
        // If no gateway has room, this one judges its own load, and records the refusal.
        let outcome = as_loaded.outcome.or_else(|_| {
            let as_idle = self.chooser.planner_at_gateway(request, &refusals);
            as_idle.place(request).outcome
        });
        outcome.is_ok_and(|gateway| gateway.node == self.nodes.plane().node_id())
    }

    /// Places a call from a gateway that the country routes allow. Resolves when the call is placed; when it is
    /// answered, if the request waits for the answer.
    ///
    /// # Errors
    /// [`PlaceError`], which says whether an INVITE may have been sent.
    pub async fn place_call(&self, request: OutboundRequest) -> Result<PlacedCall, PlaceError> {
        let waits_for_answer = request.wait_until_answered;
        let ringing = self.begin_call(request, None, pending()).await?;
        if waits_for_answer {
            ringing.answer.await?;
        }
        Ok(ringing.call)
    }

    /// Places a call when its turn has come, unless `cancelled` resolves before that. The `preferred` gateway is tried first.
    pub(crate) async fn begin_call(
        &self,
        mut request: OutboundRequest,
        preferred: Option<NodeId>,
        cancelled: impl Future<Output = ()>,
    ) -> Result<RingingCall, PlaceError> {
        // A repeat needs no turn. It is not counted in the metrics, because its first request was.
        if let Some(joined) = self.join_placed(&request).await {
            return joined;
        }
        request.residency = plan::residency(&request, &self.nodes.plane().cluster_catalog());
        let mut search = GatewaySearch {
            preferred,
            ..GatewaySearch::default()
        };
        let begun = if request.rate().is_none() && request.dial.route.is_none() {
            self.offer_over_trunk(&request, &mut search).await
        } else {
            self.offer_in_turn(&request, &mut search, cancelled).await
        };
        if let Some(metric) = search.metric {
            self.metrics.placed(metric);
            if let Err(PlaceError::Unplaced(unplaced)) = &begun {
                let trunk = request.dial.trunk_id.as_ref();
                tandem_call_log::report_unplaced(request.call.project(), trunk, unplaced.reason);
                // A gateway counts the calls that it refuses itself.
                if unplaced.reason.blame() == tandem_model::Blame::Node {
                    self.nodes.plane().calls().count_failed_attempt(
                        &request.call,
                        trunk,
                        request.revision,
                        unplaced.reason,
                        tandem_telemetry::now(),
                    );
                }
            }
        }
        begun
    }

    /// The call of an earlier request with the same id; `None` if no gateway has placed it.
    async fn join_placed(
        &self,
        request: &OutboundRequest,
    ) -> Option<Result<RingingCall, PlaceError>> {
        if !request.may_be_repeat {
            return None;
        }
        let node = self.find_placed(&request.call).await?;
        tracing::debug!(call = %request.call, node, "repeated request joins its call");
        let offered = self.offer(node, request).await;
        // That gateway has placed the call before, so no other one may be tried.
        Some(offered.and_then(|offered| offered.map_err(|_| PlaceError::Unknown { node })))
    }

    /// Offers a call that has neither a choice of trunks nor a queue to one gateway after the other.
    async fn offer_over_trunk(
        &self,
        request: &OutboundRequest,
        search: &mut GatewaySearch,
    ) -> Result<RingingCall, PlaceError> {
        loop {
            if let Some(call) = self.offer_to_next(request, search).await? {
                return Ok(call);
            }
        }
    }

    /// Waits for the turn of the plan's first attempt, and offers that to one gateway after the other. A refusal may put another
    /// trunk first.
    async fn offer_in_turn(
        &self,
        request: &OutboundRequest,
        search: &mut GatewaySearch,
        cancelled: impl Future<Output = ()>,
    ) -> Result<RingingCall, PlaceError> {
        let mut cancelled = pin!(cancelled);
        loop {
            let chosen = tokio::select! {
                chosen = self.chooser.choose(request, Stage::Placement, &search.refusals) => chosen,
                () = &mut cancelled => return Err(CallFailed::unavailable(ReasonCode::Cancelled).into()),
            };
            let chosen = chosen.map_err(|denied| self.refuse_in_queue(request, denied))?;
            // Another request with the same id may have had its turn meanwhile.
            if chosen.turn.is_some()
                && let Some(joined) = self.join_placed(request).await
            {
                chosen.give_back();
                return joined;
            }
            match self.offer_while_first(&chosen, search).await {
                Ok(Some(call)) => return Ok(call),
                Ok(None) => chosen.give_back(),
                Err(error @ PlaceError::Unplaced(_)) => {
                    chosen.give_back();
                    return Err(error);
                }
                Err(error) => return Err(error),
            }
        }
    }

    /// `None` once the refusals of gateways have put another trunk first.
    async fn offer_while_first(
        &self,
        chosen: &ChosenTrunk,
        search: &mut GatewaySearch,
    ) -> Result<Option<RingingCall>, PlaceError> {
        loop {
            let call = self.offer_to_next(&chosen.request, search).await?;
            if call.is_some()
                || self
                    .chooser
                    .prefers_another(&chosen.request, &search.refusals)
            {
                return Ok(call);
            }
        }
    }

    fn refuse_in_queue(&self, request: &OutboundRequest, denied: Denied) -> Unplaced {
        if denied.reason != ReasonCode::GatewaysDraining {
            self.gateway.record_refusal(request, &denied);
        }
        Unplaced {
            reason: denied.reason,
            text: denied.text,
        }
    }

    /// Offers a call to its next gateway. `None` if that has not taken it, and another one may.
    async fn offer_to_next(
        &self,
        request: &OutboundRequest,
        search: &mut GatewaySearch,
    ) -> Result<Option<RingingCall>, PlaceError> {
        let began = *search.began.get_or_insert_with(Instant::now);
        self.chooser
            .wait_for_line(request, &search.refusals, began)
            .await;
        let node = self.next_gateway(request, search).await?;
        tracing::debug!(call = %request.call, node, attempt = search.refusals.count() + 1, "gateway chosen");
        let not_taken = match self.offer(node, request).await? {
            Ok(call) => return Ok(Some(call)),
            Err(not_taken) => not_taken,
        };
        search.metric = Some(CallPlaced::Nowhere);
        let reason = not_taken.reason;
        if !self
            .chooser
            .note_refusal(node, request, &not_taken, &mut search.refusals)
        {
            let text = not_taken.text.into();
            return Err(Unplaced { reason, text }.into());
        }
        let tries = search.refusals.count();
        if tries >= MAX_TRIES && began.elapsed() >= MIN_OFFER_TIME {
            let text =
                format!("{tries} gateways did not accept the call; the last error is: {not_taken}");
            return Err(Unplaced { reason, text }.into());
        }
        Ok(None)
    }

    async fn next_gateway(
        &self,
        request: &OutboundRequest,
        search: &mut GatewaySearch,
    ) -> Result<NodeId, Unplaced> {
        let place = || {
            self.chooser
                .planner(request, &search.refusals)
                .place(request)
        };
        let lacks_gateway = |placed: &Placed| {
            let outcome = placed.outcome.as_ref();
            outcome.is_err_and(|why| may_try_another_gateway(why.reason))
        };
        let mut placed = place();
        if search.preferred.is_none() && lacks_gateway(&placed) {
            // A gateway may have become free since its last heartbeat.
            self.nodes.refresh_heartbeats().await;
            placed = place();
        }
        search.metric = Some(CallPlaced::of(&placed));
        // An emergency call exceeds the limits of its phone's gateway if no other one takes it.
        let own_node = self.nodes.plane().node_id();
        if request.is_emergency
            && lacks_gateway(&placed)
            && search.refusals.state_of(own_node).is_none()
            && self.nodes.can_send_from(request.source_ip())
        {
            search.preferred = Some(own_node);
        }
        match search.preferred.take() {
            Some(node) => Ok(node),
            None => placed.outcome.map(|gateway| gateway.node).inspect_err(|unplaced| {
                tracing::debug!(call = %request.call, reason = %unplaced.reason, "no gateway for call");
            }),
        }
    }

    /// Offers a call to one gateway. The inner error is that of a gateway that did not take it.
    async fn offer(
        &self,
        node: NodeId,
        request: &OutboundRequest,
    ) -> Result<Result<RingingCall, NotTaken>, PlaceError> {
        if node != self.nodes.plane().node_id() {
            if request.room_gateway == Some(node) {
                self.chooser.unreported.add_at(node, Instant::now());
            }
            let handed_over = hand_over(&self.nodes, node, request);
            return handed_over.instrument(spans::call_offer(node)).await;
        }
        if let Err(why) = self.gateway.accepts_call(&request.call)
            && !(request.is_emergency && why.reason == ReasonCode::GatewaysFull)
        {
            return Ok(Err(why));
        }
        let _beginning = self.chooser.unreported.add_here();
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
        settle_at(&self.nodes, node, call, settlement).await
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
