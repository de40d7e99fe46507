//! The operator's view of calls. A call's record and trace are on the node that has served it, and on a second
//! one or in PostgreSQL.

mod hang_up;
mod list;
mod trace;

use tandem_api_base::auth::Grant;
use tandem_api_base::call_changes::CallChanges;
use tandem_api_base::context::Context;
use tandem_api_base::forward::Forwarder;
use tandem_api_base::request::{ADMIN_SERVICE, Reply, Request};
use tandem_api_base::{ApiError, Handles, Outcome};
use tandem_api_calls::call_to_wire::unknown;
use tandem_api_calls::records::Records;
use tandem_call_store::CallName;
use tandem_control_plane::ControlPlane;
use tandem_model::CallId;
use tandem_wire::admin as wire;

use crate::explain::ExplainService;

/// The methods that list, trace and end the calls of all nodes.
#[derive(Clone)]
pub(crate) struct CallLogService {
    plane: ControlPlane,
    call_changes: CallChanges,
    forwarder: Forwarder,
    records: Records,
    explain: ExplainService,
}

impl CallLogService {
    pub(crate) fn new(handles: &Handles, records: Records, explain: ExplainService) -> Self {
        Self {
            plane: handles.plane.clone(),
            call_changes: CallChanges::new(handles),
            forwarder: handles.forwarder.clone(),
            records,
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
        let found = self
            .records
            .find(context, &[CallName::Id(id.as_str())])
            .await;
        let mut calls = Vec::new();
        if let Ok(Some(found)) = &found {
            let call = self.explain.explained_call(context, found).await?;
            if found.is_complete {
                return Ok(call.into());
            }
            calls.push(call);
        }
        let asked = Request::protobuf(context, &request);
        let replies = self
            .forwarder
            .ask_other_nodes((ADMIN_SERVICE, "GetCall"), &asked)
            .await;
        // Nodes without the call answer with an error, and those answers are not among the replies.
        calls.extend(replies.into_iter().flat_map(Reply::read::<wire::Call>));
        // A copy may still lack the trace, and then explains less.
        let best = calls.into_iter().max_by_key(|call| {
            (
                !call.end_is_estimated,
                !call.to.is_empty(),
                call.cause.len(),
            )
        });
        best.map(Into::into)
            .ok_or_else(|| found.err().unwrap_or_else(unknown))
    }
}
