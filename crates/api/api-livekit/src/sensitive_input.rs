//! The methods for sensitive inputs, during which a call's voice and keys are kept from its room.

use std::sync::Arc;

use tandem_api_base::auth::Grant;
use tandem_api_base::call_changes::CallChanges;
use tandem_api_base::context::Context;
use tandem_api_base::forward::other_nodes::unknown_call;
use tandem_api_base::rooms::check_own_rooms;
use tandem_api_base::{ApiError, Code, Handles, Outcome};
use tandem_api_calls::with_details;
use tandem_model::CallId;
use tandem_outbound::{LocalGateway, SensitiveInputChange, SensitiveInputError};
use tandem_rooms::Cluster;
use tandem_wire::livekit as wire;
use wire::SensitiveInputErrorReason as Reason;

/// Starts, stops and lists the sensitive inputs of this node's calls.
pub(crate) struct SensitiveInputService {
    gateway: Arc<LocalGateway>,
    call_changes: CallChanges,
    rooms: Cluster,
}

impl SensitiveInputService {
    pub(crate) fn new(handles: &Handles) -> Self {
        Self {
            gateway: Arc::clone(handles.outbound.gateway()),
            call_changes: CallChanges::new(handles),
            rooms: handles.rooms.clone(),
        }
    }

    pub(crate) async fn start(
        &self,
        context: &Context,
        request: wire::StartSipSensitiveInputRequest,
    ) -> Outcome<wire::SensitiveInputInfo> {
        context.caller.check(Grant::SipCall)?;
        if check_own_rooms(&self.rooms).is_err() {
            let text = "rooms.backend is \"livekit\", whose server would give the keys to every participant: use Tandem's own rooms";
            return Err(with_reason(
                ApiError::new(Code::FailedPrecondition, text),
                Reason::SieDisabled,
            ));
        }
        let change = Some(SensitiveInputChange::Start);
        let mut inputs = self.change(context, &request.sip_call_id, change).await?;
        Ok(inputs.pop().unwrap_or_default().into())
    }

    pub(crate) async fn stop(
        &self,
        context: &Context,
        request: wire::StopSipSensitiveInputRequest,
    ) -> Outcome<wire::StopSensitiveInputResponse> {
        context.caller.check(Grant::SipCall)?;
        let change = SensitiveInputChange::Stop(request.sensitive_input_id.as_str().into());
        self.change(context, &request.sip_call_id, Some(change))
            .await?;
        Ok(wire::StopSensitiveInputResponse {}.into())
    }

    pub(crate) async fn list(
        &self,
        context: &Context,
        request: wire::ListSipSensitiveInputsRequest,
    ) -> Outcome<wire::ListSensitiveInputsResponse> {
        context.caller.check(Grant::SipCall)?;
        let sensitive_inputs = self.change(context, &request.sip_call_id, None).await?;
        Ok(wire::ListSensitiveInputsResponse { sensitive_inputs }.into())
    }

    /// Changes a call of this node, and returns its inputs, oldest first.
    async fn change(
        &self,
        context: &Context,
        call: &str,
        change: Option<SensitiveInputChange>,
    ) -> Result<Vec<wire::SensitiveInputInfo>, ApiError> {
        let call = CallId::try_new(call)
            .ok()
            .filter(|call| call.project() == context.project())
            .ok_or_else(|| error(SensitiveInputError::UnknownCall))?;
        let is_change = change.is_some();
        let ids = self
            .gateway
            .change_sensitive_inputs(&call, change)
            .await
            .map_err(error)?;
        // The caller begins to type after the response, so a gateway that takes the call over must know of the input by then.
        if is_change {
            self.call_changes.flush_saved_state(&call).await?;
        }
        let info = |id: Box<str>| wire::SensitiveInputInfo {
            sensitive_input_id: id.into(),
        };
        Ok(ids.into_iter().map(info).collect())
    }
}

fn error(error: SensitiveInputError) -> ApiError {
    let text = error.to_string();
    let (error, reason) = match error {
        SensitiveInputError::UnknownCall => (unknown_call(text), Reason::SieCallNotFound),
        SensitiveInputError::UnknownInput => (
            ApiError::new(Code::NotFound, text),
            Reason::SieInputNotFound,
        ),
        SensitiveInputError::NotAnswered => (
            ApiError::new(Code::FailedPrecondition, text),
            Reason::SieCallNotAnswered,
        ),
        SensitiveInputError::TooMany => (
            ApiError::new(Code::FailedPrecondition, text),
            Reason::SieUnknown,
        ),
        SensitiveInputError::Busy => return ApiError::new(Code::Unavailable, text),
    };
    with_reason(error, reason)
}

fn with_reason(error: ApiError, reason: Reason) -> ApiError {
    with_details(error.with("sensitive_input_reason", reason.as_str_name()))
}
