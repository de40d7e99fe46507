//! Chooses a gateway for an outbound call, and tries the next one if that gateway is unreachable, full or draining.
//!
//! A remote gateway sends its INVITE only after this node confirms with the message `go`; see `hand_over.rs`.

use std::collections::BTreeMap;
use std::time::Duration;

use futures::FutureExt as _;
use futures::future::{BoxFuture, join_all};
use tandem_consensus::NodeId;
use tandem_dispatch::placement::{
    GatewayState, GatewayView, Placed, PlacementRequest, Unplaced, place,
};
use tandem_model::{CallId, ReasonCode};
use tandem_telemetry::spans;
use tandem_wire::internal as wire;
use tandem_wire::internal::calls_client::CallsClient;
use tokio::time::timeout;
use tracing::Instrument as _;

use super::{CallFailed, NotTaken, OutboundRequest, PlacedCall};
use crate::{CallPlaced, ControlPlane};

/// The maximum number of gateways that a call is offered to, one after the other.
pub const MAX_TRIES: usize = 4;
/// The timeout for asking other nodes whether they have placed a call.
const REPEAT_TIMEOUT: Duration = Duration::from_millis(500);

/// Places outbound calls from any gateway of the cluster.
pub trait PlacesCalls: Send + Sync {
    /// Places a call from a gateway that the country routes allow. Resolves when the call is placed; when it is
    /// answered, if the request waits for the answer.
    fn place_call(&self, request: OutboundRequest)
    -> BoxFuture<'_, Result<PlacedCall, PlaceError>>;
}

/// Why a call was not placed or not answered.
#[derive(Clone, PartialEq, Eq, Debug, thiserror::Error)]
pub enum PlaceError {
    /// No gateway took the call, and no INVITE was sent.
    #[error(transparent)]
    Unplaced(#[from] Unplaced),
    /// The call was placed, and ended before the answer.
    #[error(transparent)]
    Failed(#[from] CallFailed),
    /// The connection to the gateway was lost after `go`. The callee's phone may ring, so no other gateway is tried.
    #[error(
        "the connection to node {node} was lost while it placed the call, and the callee's phone may ring: check before \
         trying again, or try again with the same idempotency key"
    )]
    Unknown {
        /// The gateway.
        node: NodeId,
    },
}

impl PlaceError {
    /// The reason code.
    #[must_use]
    pub fn reason(&self) -> ReasonCode {
        match self {
            Self::Unplaced(unplaced) => unplaced.reason,
            Self::Failed(failed) => failed.reason,
            Self::Unknown { .. } => ReasonCode::GatewaysAway,
        }
    }
}

/// A call whose INVITE was sent.
pub(super) struct RingingCall {
    pub(super) node: NodeId,
    pub(super) call: PlacedCall,
    /// Must only be awaited if the request waits for the answer.
    pub(super) answer: BoxFuture<'static, Result<(), PlaceError>>,
}

impl PlacesCalls for ControlPlane {
    fn place_call(
        &self,
        request: OutboundRequest,
    ) -> BoxFuture<'_, Result<PlacedCall, PlaceError>> {
        self.place_outbound(request).boxed()
    }
}

impl ControlPlane {
    /// Decides the placement of a call without placing it.
    #[must_use]
    pub fn explain_placement(&self, wanted: &PlacementRequest<'_>) -> Placed {
        self.decide_placement(wanted, &BTreeMap::new())
    }

    fn decide_placement(
        &self,
        wanted: &PlacementRequest<'_>,
        tried: &BTreeMap<NodeId, GatewayState>,
    ) -> Placed {
        let mut gateways = self.gateways();
        for GatewayView { node, state, .. } in &mut gateways {
            if let Some(found) = tried.get(node) {
                *state = *found;
            }
        }
        place(&self.catalog(), wanted, &gateways, &self.here())
    }

    async fn place_outbound(&self, request: OutboundRequest) -> Result<PlacedCall, PlaceError> {
        let ringing = self.begin_call(&request, None).await?;
        if request.wait_until_answered {
            ringing.answer.await?;
        }
        Ok(ringing.call)
    }

    /// Places a call from the `preferred` gateway if that takes it, else from one that placement chooses.
    pub(super) async fn begin_call(
        &self,
        request: &OutboundRequest,
        preferred: Option<NodeId>,
    ) -> Result<RingingCall, PlaceError> {
        if request.may_be_repeat
            && let Some(node) = self.find_placed(&request.call).await
        {
            return match self.offer(node, request).await? {
                Ok(call) => Ok(call),
                Err(_) => Err(PlaceError::Unknown { node }),
            };
        }
        let mut metric = CallPlaced::Nowhere;
        let placed = self
            .offer_to_gateways(request, preferred, &mut metric)
            .await;
        self.metrics().placed(metric);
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
        let wanted = PlacementRequest {
            country: request.country(),
            region: request.region.as_ref(),
            call: request.call.as_str(),
        };
        loop {
            let placed = self.decide_placement(&wanted, &tried);
            *metric = CallPlaced::of(&placed);
            let node = match preferred.take() {
                Some(node) => node,
                None => placed.outcome?.node,
            };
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
            if tried.len() == MAX_TRIES {
                return Err(PlaceError::Unplaced(Unplaced {
                    reason: not_taken.reason,
                    text: format!(
                        "{MAX_TRIES} gateways did not accept the call; the last error is: {not_taken}"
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
        if node != self.node_id() {
            let handed_over = self.hand_over(node, request);
            return handed_over.instrument(spans::call_offer(node)).await;
        }
        if let Err(why) = self.takes_call(&request.call) {
            return Ok(Err(why));
        }
        let shared = match self.pending_calls().begin(request.clone()).await {
            Ok(shared) => shared,
            Err(why) => return Ok(Err(why)),
        };
        let call = shared.call.clone();
        let answer = async { Ok(shared.wait().await?) }.boxed();
        Ok(Ok(RingingCall { node, call, answer }))
    }

    /// Whether this node's gateway accepts a call now. Repeated requests for a placed call are always accepted.
    pub(crate) fn takes_call(&self, call: &CallId) -> Result<(), NotTaken> {
        if self.has_placed(call) {
            return Ok(());
        }
        let no = |reason, text: &str| {
            Err(NotTaken {
                reason,
                text: text.into(),
            })
        };
        match self.pulse().state(Duration::ZERO) {
            GatewayState::Draining => {
                no(ReasonCode::GatewaysDraining, "the gateway is shutting down")
            }
            GatewayState::Ready(load) if load.is_full() => no(
                ReasonCode::GatewaysFull,
                "the gateway has reached its limit of calls",
            ),
            GatewayState::Ready(_) if self.pending_calls().has_gateway() => Ok(()),
            GatewayState::Ready(_) | GatewayState::Starting | GatewayState::Away => {
                no(ReasonCode::GatewaysAway, "the gateway is still starting")
            }
        }
    }

    /// A live call counts even if its request is forgotten, as after a take-over.
    pub(crate) fn has_placed(&self, call: &CallId) -> bool {
        self.pending_calls().contains(call) || self.calls().has_live(call)
    }

    /// Finds the gateway that has already placed a call.
    async fn find_placed(&self, call: &CallId) -> Option<NodeId> {
        if self.has_placed(call) {
            return Some(self.node_id());
        }
        let others = self.gateways().into_iter();
        let others = others.filter(|one| one.node != self.node_id());
        let others = others.filter(|one| one.state != GatewayState::Away);
        let asked = others.map(|one| async move {
            let channel = self.channel_to(one.node)?;
            let request = self.to_node(wire::HasPlacedRequest {
                call_id: call.to_string(),
            });
            let mut client = CallsClient::new(channel);
            let answer = timeout(REPEAT_TIMEOUT, client.has_placed(request)).await;
            let has = answer.ok()?.ok()?.into_inner().has_placed;
            has.then_some(one.node)
        });
        join_all(asked).await.into_iter().flatten().next()
    }
}

/// Whether another gateway might take a call that was refused for this reason.
fn may_try_another_gateway(reason: ReasonCode) -> bool {
    matches!(
        reason,
        ReasonCode::GatewaysAway | ReasonCode::GatewaysDraining | ReasonCode::GatewaysFull
    )
}

/// The state to assume for a gateway that did not take a call, while another one is chosen.
fn state_of(not_taken: &NotTaken) -> GatewayState {
    use tandem_dispatch::placement::Load;
    if not_taken.reason == ReasonCode::GatewaysDraining {
        GatewayState::Draining
    } else if not_taken.reason == ReasonCode::GatewaysFull {
        // A limit of zero calls counts as full.
        GatewayState::Ready(Load::default())
    } else {
        GatewayState::Away
    }
}
