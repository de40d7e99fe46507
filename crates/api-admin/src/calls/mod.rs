//! The operator's view of calls. A call's record and trace are on the node that has served it.

mod hang_up;
mod list;
mod trace;

use std::sync::Arc;

use tandem_api_base::auth::Grant;
use tandem_api_base::call::{ADMIN_SERVICE, Call};
use tandem_api_base::context::Context;
use tandem_api_base::forward::Forwarder;
use tandem_api_base::{ApiError, Handles, Outcome};
use tandem_control_plane::ControlPlane;
use tandem_coordination::outbound::LocalGateway;
use tandem_model::CallId;
use tandem_sip_trace::Capture;
use tandem_wire::admin as wire;

use crate::call_to_wire::unknown;
use crate::explain::ExplainService;

/// The methods that list, trace and end the calls of all nodes.
#[derive(Clone)]
pub(crate) struct CallLogService {
    plane: ControlPlane,
    gateway: Arc<LocalGateway>,
    forwarder: Forwarder,
    capture: Capture,
    explain: ExplainService,
}

impl CallLogService {
    pub(crate) fn new(handles: &Handles, capture: Capture, explain: ExplainService) -> Self {
        Self {
            plane: handles.plane.clone(),
            gateway: handles.coordination.gateway().clone(),
            forwarder: handles.forwarder.clone(),
            capture,
            explain,
        }
    }

    pub(crate) async fn get_call(
        &self,
        context: &Context,
        request: wire::GetCallRequest,
    ) -> Outcome<wire::Call> {
        context.caller.check(Grant::SipRead)?;
        let id = CallId::try_new(&request.call_id)
            .map_err(|error| ApiError::invalid(format!("call_id: {error}")))?;
        if let Some(record) = self.plane.calls().get(&id) {
            return Ok(self.explain.explained_call(record).await?.into());
        }
        let asked = Call::protobuf(context, &request);
        let mut replies = self
            .forwarder
            .ask_other_nodes((ADMIN_SERVICE, "GetCall"), &asked)
            .await;
        // Nodes without the call answer with an error, and those answers are not among the replies.
        let reply = replies.pop().ok_or_else(unknown)?;
        Ok(reply.read::<wire::Call>()?.into())
    }
}
