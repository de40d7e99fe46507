//! The operator's view of calls. A call's record and trace are on the node that has served it, and on a second
//! one or in PostgreSQL.

mod hang_up;
mod trace;

use tandem_api_base::auth::Grant;
use tandem_api_base::call_changes::CallChanges;
use tandem_api_base::context::Context;
use tandem_api_base::forward::Forwarder;
use tandem_api_base::{ApiError, Handles, Outcome};
use tandem_api_calls::CallFinder;
use tandem_api_calls::records::Records;
use tandem_call_store::CallName;
use tandem_control_plane::ControlPlane;
use tandem_model::CallId;
use tandem_wire::admin as wire;

use crate::explain::ExplainService;

/// The methods that read, trace and end the calls of all nodes.
#[derive(Clone)]
pub(crate) struct CallLogService {
    plane: ControlPlane,
    call_changes: CallChanges,
    forwarder: Forwarder,
    records: Records,
    pub(crate) finder: CallFinder,
    explain: ExplainService,
}

impl CallLogService {
    pub(crate) fn new(handles: &Handles, records: Records, explain: ExplainService) -> Self {
        Self {
            plane: handles.plane.clone(),
            call_changes: CallChanges::new(handles),
            forwarder: handles.forwarder.clone(),
            finder: CallFinder::new(handles, records.clone()),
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
        let here = match found {
            Ok(Some(found)) => {
                let call = self.explain.explained_call(context, &found).await?;
                if found.is_complete {
                    return Ok(call.into());
                }
                Ok(Some(call))
            }
            Ok(None) => Ok(None),
            Err(error) => Err(error),
        };
        Ok(self.finder.best_record(context, &id, here).await?.into())
    }
}
