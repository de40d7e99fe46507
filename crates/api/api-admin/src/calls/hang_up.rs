//! Ends a call by its id.

use tandem_api_base::Outcome;
use tandem_api_base::auth::Grant;
use tandem_api_base::context::Context;
use tandem_api_base::request::{ADMIN_SERVICE, Request};
use tandem_api_calls::call_to_wire::unknown;
use tandem_call_log::CallState;
use tandem_model::{CallId, ReasonCode};
use tandem_wire::admin::{HangUpCallRequest, HangUpCallResponse};

use super::CallLogService;

impl CallLogService {
    pub(crate) async fn hang_up_call(
        &self,
        context: &Context,
        request: HangUpCallRequest,
    ) -> Outcome<HangUpCallResponse> {
        context.caller.check(Grant::CallAdmin)?;
        let id = CallId::try_new(&request.call_id).map_err(|_| unknown())?;
        // The id does not say which node has the call, so all other nodes are asked if this one lacks it.
        let Some(record) = self.plane.calls().get(&id) else {
            let asked = Request::protobuf(context, &request);
            let reply =
                self.forwarder
                    .to_call_node((ADMIN_SERVICE, "HangUpCall"), &asked, unknown());
            return Ok(reply.await?.read::<HangUpCallResponse>()?.into());
        };
        let was_live = record.state != CallState::Ended;
        // A request that is repeated after `not-copied` finds the call ended here, while a standby may still continue it.
        let was_hung_up =
            record.reason == Some(ReasonCode::Removed) && record.times.answered.is_some();
        if was_live || was_hung_up {
            self.call_changes.hang_up(&id).await?;
        }
        Ok(HangUpCallResponse { was_live }.into())
    }
}
