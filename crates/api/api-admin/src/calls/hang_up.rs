//! Ends a call by its id.

use tandem_api_base::Outcome;
use tandem_api_base::auth::Grant;
use tandem_api_base::context::Context;
use tandem_api_calls::call_to_wire::unknown;
use tandem_call_log::CallRecord;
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
        let was_live = self.finder.live(id.as_str()).is_some();
        // A request that is repeated after `not-copied` finds the call ended here, while a standby may still continue it.
        let was_hung_up = |record: CallRecord| {
            record.reason == Some(ReasonCode::Removed) && record.times.answered.is_some()
        };
        if was_live || self.plane.calls().get(&id).is_some_and(was_hung_up) {
            self.call_changes.hang_up(&id).await?;
        } else {
            self.finder.ended(context, id.as_str()).await?;
        }
        Ok(HangUpCallResponse { was_live }.into())
    }
}
