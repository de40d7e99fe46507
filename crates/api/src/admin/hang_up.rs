//! Ends a call by its id.

use tandem_call_log::CallState;
use tandem_model::CallId;
use tandem_wire::admin::{HangUpCallRequest, HangUpCallResponse};

use super::calls::{SERVICE, unknown};
use crate::auth::Grant;
use crate::call::Call;
use crate::context::Context;
use crate::{Answer, Api, ApiError, Code};

impl Api {
    pub(crate) async fn hang_up_call(
        &self,
        context: &Context,
        request: HangUpCallRequest,
    ) -> Result<Answer<HangUpCallResponse>, ApiError> {
        context.caller.check(Grant::SipAdmin)?;
        let id = CallId::try_new(&request.call_id).map_err(|_| unknown())?;
        let Some(record) = self.plane.calls().get(&id) else {
            let asked = Call::protobuf(context, &request);
            let reply = self
                .forwarder
                .to_call_node((SERVICE, "HangUpCall"), &asked, unknown());
            return Ok(reply.await?.read::<HangUpCallResponse>()?.into());
        };
        let was_live = record.state != CallState::Ended;
        self.coordination
            .gateway()
            .hang_up(&id)
            .map_err(|busy| ApiError::new(Code::Unavailable, busy.to_string()))?;
        Ok(HangUpCallResponse { was_live }.into())
    }
}
