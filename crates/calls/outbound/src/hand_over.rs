//! The requesting side of a call that another node's gateway places.
//!
//! This node sends the request, the gateway answers `ready`, and this node confirms with `go`. The gateway sends no
//! INVITE before `go`, so until then another gateway can be tried without calling twice.

use std::time::Duration;

use futures::FutureExt as _;
use tandem_consensus::NodeId;
use tandem_membership::nodes::Nodes;
use tandem_model::{CallId, ReasonCode};
use tandem_peers::Peers;
use tandem_wire::internal as wire;
use tandem_wire::internal::calls_client::CallsClient;
use tandem_wire::internal::place_word::Word as ToGateway;
use tandem_wire::internal::placed_word::Word as FromGateway;
use tokio::sync::mpsc;
use tokio::time::timeout;
use tokio_stream::wrappers::ReceiverStream;
use tonic::{Status, Streaming};

use crate::outcome::RingingCall;
use crate::{NotTaken, OutboundRequest, PlaceError, PlacedCall, Settlement, from_wire, to_wire};

/// The timeout for a gateway's `ready`, beside the time to connect; then another gateway is tried.
const READY_TIMEOUT: Duration = Duration::from_secs(2);
/// The timeout from `go` until the call is placed.
const PLACED_TIMEOUT: Duration = Duration::from_secs(10);
/// The timeout for the answer, longer than any ringing timeout.
const ANSWER_TIMEOUT: Duration = Duration::from_secs(24 * 3_600);
/// The timeout for the reply to a settlement. A call that is connected enters its room in this time.
const SETTLE_TIMEOUT: Duration = Duration::from_secs(5);
/// Messages to a gateway for one call: the request and `go`.
const MESSAGES: usize = 2;

/// A stream to a gateway that is ready for the call.
struct GatewayStream {
    sender: mpsc::Sender<wire::PlaceWord>,
    receiver: Streaming<wire::PlacedWord>,
}

/// Lets another node place a call. The inner error is that of a gateway that did not take it.
pub(crate) async fn hand_over(
    nodes: &Nodes,
    node: NodeId,
    request: &OutboundRequest,
) -> Result<Result<RingingCall, NotTaken>, PlaceError> {
    let time_limit = nodes.peers().with_connect_time(node, READY_TIMEOUT);
    let ready = timeout(time_limit, offer_to(nodes.peers(), node, request)).await;
    let timed_out = || gateway_unreachable("it did not answer in time");
    match ready.unwrap_or_else(|_| Err(timed_out())) {
        Err(why) => Ok(Err(why)),
        Ok(stream) => {
            tracing::debug!(call = %request.call, node, "gateway is ready, handing call over");
            stream.go(node).await.inspect_err(|error| {
                tracing::debug!(call = %request.call, node, reason = %error.reason(), "hand-over failed");
            })
        }
    }
}

/// Offers the call to a gateway. The gateway sends no INVITE before [`GatewayStream::go`].
async fn offer_to(
    peers: &Peers,
    node: NodeId,
    request: &OutboundRequest,
) -> Result<GatewayStream, NotTaken> {
    let failed = |status: Status| gateway_unreachable(status.message());
    let channel = peers.channel(node).map_err(failed)?;
    let (sender, messages) = mpsc::channel(MESSAGES);
    let word = ToGateway::Request(to_wire::request(request));
    // Cannot fail: the channel is still empty.
    let _ = sender.try_send(wire::PlaceWord { word: Some(word) });
    let mut receiver = CallsClient::new(channel)
        .place(ReceiverStream::new(messages))
        .await
        .map_err(failed)?
        .into_inner();
    let message = receiver.message().await.map_err(failed)?;
    match message.and_then(|message| message.word) {
        Some(FromGateway::Ready(_)) => Ok(GatewayStream { sender, receiver }),
        Some(FromGateway::NotTaken(why)) => Err(from_wire::not_taken(&why)),
        Some(_) | None => Err(gateway_unreachable("its answer is malformed")),
    }
}

impl GatewayStream {
    async fn go(mut self, node: NodeId) -> Result<Result<RingingCall, NotTaken>, PlaceError> {
        let go = wire::PlaceWord {
            word: Some(ToGateway::Go(wire::Go {})),
        };
        if self.sender.send(go).await.is_err() {
            // The stream was closed before `go` was sent.
            return Ok(Err(gateway_unreachable("the connection was lost")));
        }
        // From here on the INVITE may be out. Only the gateway's own refusal allows trying another one.
        let call = match self.next(PLACED_TIMEOUT).await {
            Some(FromGateway::Placed(placed)) => from_wire::placed(placed),
            Some(FromGateway::NotTaken(why)) => return Ok(Err(from_wire::not_taken(&why))),
            Some(FromGateway::Failed(why)) => return Err(from_wire::failed(why).into()),
            Some(FromGateway::Ready(_) | FromGateway::Answered(_)) | None => None,
        };
        Ok(Ok(RingingCall {
            node,
            call: call.ok_or(PlaceError::Unknown { node })?,
            answer: self.answer(node).boxed(),
        }))
    }

    async fn answer(mut self, node: NodeId) -> Result<(), PlaceError> {
        match self.next(ANSWER_TIMEOUT).await {
            Some(FromGateway::Answered(_)) => Ok(()),
            Some(FromGateway::Failed(why)) => Err(from_wire::failed(why).into()),
            Some(FromGateway::Ready(_) | FromGateway::NotTaken(_) | FromGateway::Placed(_))
            | None => Err(PlaceError::Unknown { node }),
        }
    }

    /// `None` after a timeout, and if the stream has broken or ended. The call's state is then equally unknown.
    async fn next(&mut self, max_wait: Duration) -> Option<FromGateway> {
        let received = timeout(max_wait, self.receiver.message()).await;
        received.ok()?.ok()??.word
    }
}

/// Connects or ends a call at another node. Returns the call if it is now answered and in its room.
pub(crate) async fn settle_at(
    nodes: &Nodes,
    node: NodeId,
    call: &CallId,
    settlement: Settlement,
) -> Option<PlacedCall> {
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
    let Ok(reply) = nodes.peers().call(node, SETTLE_TIMEOUT, settle).await else {
        tracing::debug!(%call, node, "gateway did not confirm settlement");
        return None;
    };
    from_wire::placed(reply.placed?)
}

fn gateway_unreachable(why: &str) -> NotTaken {
    let text = format!("the gateway cannot be reached: {why}");
    NotTaken::new(ReasonCode::GatewaysAway, text)
}
