//! The waits of a call before its INVITE.
//!
//! A call over a trunk with a limit of calls per second waits for its *turn*, the permit to send one INVITE. A call
//! over a *line*, a trunk that registers at its provider, must leave from the gateway that has registered it, and waits
//! while the line moves to another gateway.

use std::time::{Duration, Instant};

use tandem_consensus::NodeId;
use tandem_dispatch::placement::GatewayState;

use crate::lines::LineGateway;
use crate::pacing::Rate;
use crate::{OutboundRequest, Refusals, TrunkChooser};

/// How long a call waits for its line to be registered again. A silent gateway is given up after three seconds.
const LINE_TIMEOUT: Duration = Duration::from_secs(5);

impl TrunkChooser {
    /// Waits while the line of a call changes its gateway, or must do so because that gateway has refused the call. After the
    /// timeout any gateway may be tried, because many providers admit calls by password.
    pub(crate) async fn wait_for_line(
        &self,
        request: &OutboundRequest,
        refusals: &Refusals,
        since: Instant,
    ) {
        let Some(trunk) = &request.dial.trunk_id else {
            return;
        };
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
        let stays =
            |node: NodeId| matches!(refusals.state_of(node), None | Some(GatewayState::Ready(_)));
        loop {
            match self.lines.gateway_of(trunk) {
                LineGateway::Any => return,
                LineGateway::At(node) if stays(node) => return,
                LineGateway::At(_) | LineGateway::Moving { .. } => {}
            }
            if since.elapsed() >= timeout {
                tracing::debug!(call = %request.call, %trunk, "a call no longer waits for its line");
                return;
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
