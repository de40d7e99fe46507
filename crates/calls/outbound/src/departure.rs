//! The waits of a call before its INVITE.
//!
//! A call over a trunk with a limit of calls per second waits for its *turn*, the permit to send one INVITE. A call
//! over a *line*, a trunk that registers at its provider, must leave from the gateway that has registered it, and waits
//! while the line moves to another gateway.

use std::time::{Duration, Instant};

use tandem_consensus::NodeId;
use tandem_dispatch::placement::{GatewayState, Unplaced};
use tandem_model::ReasonCode;
use tandem_usage::Denied;

use crate::lines::LineGateway;
use crate::pacing::{Permit, Rate};
use crate::{ChoiceStage, ChosenTrunk, LocalGateway, OutboundRequest, TrunkChooser};

/// How long a call waits for its line to be registered again. A silent gateway is given up after three seconds.
const LINE_TIMEOUT: Duration = Duration::from_secs(5);

impl TrunkChooser {
    /// Waits until the call's trunk, or a trunk of its route set, can take it.
    pub(crate) async fn wait_for_trunk(
        &self,
        request: &OutboundRequest,
        gateway: &LocalGateway,
    ) -> Result<ChosenTrunk, Unplaced> {
        if request.dial.route.is_some() {
            let check = |one: &OutboundRequest| gateway.check_attempt(one);
            let chosen = self.choose(request, ChoiceStage::Placement, &check);
            let chosen = chosen.await.inspect_err(|denied| {
                if denied.reason != ReasonCode::GatewaysDraining {
                    gateway.record_refusal(request, denied);
                }
            });
            return chosen.map_err(unplaced);
        }
        let turn = self.turn(request, gateway).await?;
        let mut request = request.clone();
        Rate::lift(&mut request.dial.trunk);
        Ok(ChosenTrunk { request, turn })
    }

    /// Waits for the turn of a call. `None` if its trunk does not pace it.
    async fn turn(
        &self,
        request: &OutboundRequest,
        gateway: &LocalGateway,
    ) -> Result<Option<Permit>, Unplaced> {
        let Some(rate) = request.rate() else {
            return Ok(None);
        };
        // A forbidden call neither waits for its refusal, nor takes a place in the queue.
        gateway.check(request).map_err(unplaced)?;
        // A call with a role rings for a waiting caller, who would not wait behind a dialler's calls.
        let is_urgent = request.role.is_some();
        let turn = self.pacer.turn(&rate, &request.call, is_urgent).await;
        if let Err(denied) = &turn
            && denied.reason == ReasonCode::CallsPerSecond
        {
            gateway.record_refusal(request, denied);
        }
        turn.map(Some).map_err(unplaced)
    }

    /// The gateway of the first trunk that is registered or has a source address, among those that the call may try later.
    pub(crate) fn gateway_of_reserve(&self, request: &OutboundRequest) -> Option<NodeId> {
        let untried = &request.dial.route.as_ref()?.untried;
        untried
            .iter()
            .find_map(|trunk| match self.lines.gateway_of(trunk) {
                LineGateway::At(node) => Some(node),
                LineGateway::Any | LineGateway::Moving { .. } => self.gateway_with_source_ip(trunk),
            })
    }

    /// The only gateway that may place a call; `None` for any. Waits while the line changes its gateway, or must do so
    /// because that gateway has refused this call (`refusal` returns its state then). After the timeout any gateway may
    /// be tried, because many providers admit calls by password.
    pub(crate) async fn wait_for_gateway(
        &self,
        request: &OutboundRequest,
        refusal: impl Fn(NodeId) -> Option<GatewayState>,
        since: Instant,
    ) -> Option<NodeId> {
        let trunk = request.dial.trunk_id.as_ref()?;
        let untried = request
            .dial
            .route
            .as_ref()
            .map_or(0, |route| route.untried.len());
        // Any gateway then takes the call, and chooses another trunk than this one.
        let timeout = if request.is_emergency && untried > 1 {
            Duration::ZERO
        } else {
            LINE_TIMEOUT
        };
        // A full gateway keeps its lines.
        let stays = |node: &NodeId| matches!(refusal(*node), None | Some(GatewayState::Ready(_)));
        loop {
            let holder = match self.lines.gateway_of(trunk) {
                LineGateway::Any => return None,
                LineGateway::At(node) if stays(&node) => return Some(node),
                LineGateway::At(_) => None,
                LineGateway::Moving { from } => from.filter(stays),
            };
            if since.elapsed() >= timeout {
                tracing::debug!(call = %request.call, %trunk, "a call no longer waits for its line");
                return holder;
            }
            self.lines.changed().await;
        }
    }
}

impl OutboundRequest {
    /// The rate that this call must wait for; `None` if it is not paced.
    #[must_use]
    pub fn rate(&self) -> Option<Rate> {
        let trunk = self.dial.trunk_id.as_ref().filter(|_| !self.is_emergency)?;
        Rate::of(trunk, &self.dial.trunk)
    }
}

fn unplaced(Denied { reason, text }: Denied) -> Unplaced {
    Unplaced { reason, text }
}
