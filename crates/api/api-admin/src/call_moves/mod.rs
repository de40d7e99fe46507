//! Moves one live call to another gateway, so that an operator learns before a failure whether its carrier follows.

mod report;

use std::sync::Arc;

use tandem_api_base::commands::Commands;
use tandem_api_base::context::Context;
use tandem_api_base::forward::Forwarder;
use tandem_api_base::projects::OPERATOR_ONLY;
use tandem_api_base::request::{ADMIN_SERVICE, Request};
use tandem_api_base::{ApiError, Code, Handles, Outcome};
use tandem_api_calls::call_to_wire::unknown;
use tandem_control_plane::ControlPlane;
use tandem_failover_io::{HandOver, MoveObstacle, OfferOutcome};
use tandem_model::CallId;
use tandem_wire::admin::{GetCallRequest, MoveCallRequest, MoveCallResponse};

use crate::calls::CallLogService;

/// Serves `MoveCall`.
#[derive(Clone)]
pub(crate) struct CallMoveService {
    plane: ControlPlane,
    commands: Commands,
    forwarder: Forwarder,
    hand_over: Arc<HandOver>,
    calls: CallLogService,
}

impl CallMoveService {
    pub(crate) fn new(handles: &Handles, calls: CallLogService) -> Self {
        Self {
            plane: handles.plane.clone(),
            commands: handles.commands.clone(),
            forwarder: handles.forwarder.clone(),
            hand_over: Arc::clone(&handles.hand_over),
            calls,
        }
    }

    pub(crate) async fn move_call(
        &self,
        context: &Context,
        request: MoveCallRequest,
    ) -> Outcome<MoveCallResponse> {
        self.check_operator(context)?;
        let id = CallId::try_new(&request.call_id).map_err(|_| unknown())?;
        let target = Some(request.to_node_id).filter(|node| *node != 0);
        let record = self.plane.calls().get(&id);
        if record.is_some_and(|record| record.reason.is_none()) {
            return Ok(self.move_from_here(context, id, target).await?.into());
        }
        // A request to all nodes at once could reach the new gateway after the move, and move the call again.
        let lookup = GetCallRequest {
            call_id: request.call_id.clone(),
        };
        let call = self.calls.get_call(context, lookup).await?.message;
        if call.state == "ended" || call.node_id == self.plane.node_id() || context.is_forwarded {
            return Err(report::obstacle(
                MoveObstacle::CallGone,
                call.node_id,
                target,
            ));
        }
        let forwarded = Request::protobuf(context, &request);
        let reply = self
            .forwarder
            .to_node(call.node_id, (ADMIN_SERVICE, "MoveCall"), &forwarded)
            .await
            .map_err(|error| report::forwarding_error(error, call.node_id))?;
        Ok(reply.read::<MoveCallResponse>()?.into())
    }

    /// The call belongs to a project, but its place in the cluster is the operator's business.
    fn check_operator(&self, context: &Context) -> Result<(), ApiError> {
        self.commands.check_operator(&context.caller)?;
        if context.caller.is_operator() {
            return Ok(());
        }
        let text =
            "only an operator of the cluster moves calls between its gateways: ask the operator";
        Err(ApiError::new(Code::PermissionDenied, text).with("reason", OPERATOR_ONLY))
    }

    async fn move_from_here(
        &self,
        context: &Context,
        call: CallId,
        target: Option<u64>,
    ) -> Result<MoveCallResponse, ApiError> {
        let here = self.plane.node_id();
        if target == Some(here) {
            return Err(report::same_gateway(here));
        }
        tracing::info!(%call, key = context.caller.key(), "an operator moves a call");
        let attempt = self
            .hand_over
            .move_call(call.clone(), target)
            .await
            .map_err(|obstacle| report::obstacle(obstacle, here, target))?;
        let result = if attempt.outcome == OfferOutcome::Moved {
            let audio = self.hand_over.await_audio(&call, attempt.node).await;
            report::moved(audio, attempt.node)
        } else {
            report::not_moved(attempt, here)
        };
        Ok(MoveCallResponse {
            call_id: call.to_string(),
            from_node_id: here,
            to_node_id: attempt.node,
            ..result
        })
    }
}
