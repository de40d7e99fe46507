//! The gateway's side of a call that another node hands over.
//!
//! One stream serves one call. The other node sends the request, this node answers `ready`, and the other node confirms
//! with `go`. Only then is the INVITE sent, so that until `go` the other node can choose another gateway without
//! calling twice. This node then reports `placed` and, if the request waits for the answer, `answered` or `failed`.

use std::sync::{Arc, Weak};

use futures::stream::{BoxStream, StreamExt as _, unfold};
use tandem_model::{CallId, EndCause, Q850Cause};
use tandem_peers::upgrade;
use tandem_telemetry::spans;
use tandem_wire::internal as wire;
use tandem_wire::internal::calls_server::{Calls, CallsServer};
use tandem_wire::internal::place_word::Word as ToGateway;
use tandem_wire::internal::placed_word::Word as FromGateway;
use tonic::{Request, Response, Status, Streaming};
use tracing::{Instrument as _, Span};

use crate::gateway::SharedCall;
use crate::{LocalGateway, NotTaken, OutboundRequest, Settlement, from_wire, to_wire};

/// Serves `tandem.internal.v1.Calls`.
/// Requests after its end are refused.
pub struct CallsService {
    gateway: Weak<LocalGateway>,
}

impl LocalGateway {
    /// The service with which other nodes place calls here.
    #[must_use]
    pub fn server(self: &Arc<Self>) -> CallsServer<CallsService> {
        CallsServer::new(CallsService {
            gateway: Arc::downgrade(self),
        })
    }
}

/// The state of a hand-over.
enum HandOverState {
    /// Waits for the request.
    Asked,
    /// Waits for `go`. No INVITE is sent before that.
    Ready(Box<OutboundRequest>),
    /// Waits for the answer.
    Placed(SharedCall),
    Over,
}

/// One hand-over.
struct HandOver {
    gateway: Weak<LocalGateway>,
    messages: Streaming<wire::PlaceWord>,
    state: HandOverState,
    span: Span,
}

impl HandOver {
    /// The next message to the requesting node; `None` at the end, or if that node has disconnected.
    async fn next(mut self) -> Option<(Result<wire::PlacedWord, Status>, Self)> {
        let word = match std::mem::replace(&mut self.state, HandOverState::Over) {
            HandOverState::Asked => self.ready().await?,
            HandOverState::Ready(request) => self.go(*request).await?,
            HandOverState::Placed(shared) => Ok(match shared.wait().await {
                Ok(()) => FromGateway::Answered(wire::Answered {}),
                Err(why) => FromGateway::Failed(to_wire::failed(&why)),
            }),
            HandOverState::Over => return None,
        };
        Some((word.map(|word| wire::PlacedWord { word: Some(word) }), self))
    }

    async fn ready(&mut self) -> Option<Result<FromGateway, Status>> {
        let word = self.messages.message().await.ok()??;
        let Some(ToGateway::Request(request)) = word.word else {
            return Some(Err(Status::invalid_argument(
                "the first message must be a request",
            )));
        };
        let request = match from_wire::request(request) {
            Ok(request) => request,
            Err(field) => {
                let text = format!("{field} is malformed");
                return Some(Err(Status::invalid_argument(text)));
            }
        };
        let accepted = self.gateway.upgrade()?.accepts_call(&request.call);
        Some(Ok(match accepted {
            Ok(()) => {
                tracing::debug!(call = %request.call, "ready for call of another node");
                self.state = HandOverState::Ready(Box::new(request));
                FromGateway::Ready(wire::Ready {})
            }
            Err(why) => {
                tracing::debug!(call = %request.call, reason = %why.reason, "call of another node declined");
                not_taken(&why)
            }
        }))
    }

    async fn go(&mut self, request: OutboundRequest) -> Option<Result<FromGateway, Status>> {
        let word = self.messages.message().await.ok()??;
        let Some(ToGateway::Go(_)) = word.word else {
            return Some(Err(Status::invalid_argument(
                "only one request is allowed in a stream",
            )));
        };
        let waits = request.wait_until_answered;
        let gateway = self.gateway.upgrade()?;
        let begun = gateway.begin(request);
        let begun = begun.instrument(self.span.clone()).await;
        Some(Ok(match begun {
            Ok(shared) => {
                let placed = to_wire::placed(&shared.call);
                if waits {
                    self.state = HandOverState::Placed(shared);
                }
                FromGateway::Placed(placed)
            }
            Err(why) => not_taken(&why),
        }))
    }
}

fn call_id(text: &str) -> Result<CallId, Status> {
    CallId::try_new(text).map_err(|error| Status::invalid_argument(format!("call_id: {error}")))
}

fn not_taken(why: &NotTaken) -> FromGateway {
    FromGateway::NotTaken(to_wire::not_taken(why))
}

impl Calls for CallsService {
    type PlaceStream = BoxStream<'static, Result<wire::PlacedWord, Status>>;

    async fn place(
        &self,
        request: Request<Streaming<wire::PlaceWord>>,
    ) -> Result<Response<Self::PlaceStream>, Status> {
        upgrade(&self.gateway)?;
        let hand_over = HandOver {
            gateway: Weak::clone(&self.gateway),
            span: spans::call_take(spans::sent_with(request.metadata())),
            messages: request.into_inner(),
            state: HandOverState::Asked,
        };
        Ok(Response::new(unfold(hand_over, HandOver::next).boxed()))
    }

    async fn settle(
        &self,
        request: Request<wire::SettleRequest>,
    ) -> Result<Response<wire::SettleReply>, Status> {
        let gateway = upgrade(&self.gateway)?;
        let request = request.into_inner();
        let cause = EndCause {
            q850: Q850Cause::new(request.q850_cause),
            is_completed_elsewhere: request.is_completed_elsewhere,
        };
        let settlement = match request.end_reason.as_str() {
            "" => Settlement::Connect,
            code => Settlement::End(from_wire::reason(code), cause),
        };
        let call = call_id(&request.call_id)?;
        let connected = gateway.settle(&call, settlement).await;
        let placed = connected.as_ref().map(to_wire::placed);
        Ok(Response::new(wire::SettleReply { placed }))
    }

    async fn has_placed(
        &self,
        request: Request<wire::HasPlacedRequest>,
    ) -> Result<Response<wire::HasPlacedReply>, Status> {
        let call = call_id(&request.into_inner().call_id)?;
        let has_placed = upgrade(&self.gateway)?.has_placed(&call);
        Ok(Response::new(wire::HasPlacedReply { has_placed }))
    }
}
