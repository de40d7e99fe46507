//! The one way to find a call, and to list calls, for all APIs.
//!
//! A live call is in the memory of its gateway. An ended one stays there for a while, and is also in that node's database,
//! and in a second node's or in PostgreSQL. After a failover, two nodes may each have a record of their own.

mod cursor;
mod list;
mod merge;

use std::cmp::Reverse;
use std::time::Duration;

use tandem_api_base::auth::Grant;
use tandem_api_base::context::Context;
use tandem_api_base::forward::Forwarder;
use tandem_api_base::missing_nodes::MissingNodes;
use tandem_api_base::request::{ADMIN_SERVICE, Reply, Request};
use tandem_api_base::{ApiError, Handles, Outcome};
use tandem_call_log::{CallRecord, CallState};
use tandem_call_store::CallName;
use tandem_control_plane::ControlPlane;
use tandem_model::CallId;
use tandem_wire::admin as wire;

pub use self::cursor::ExtraFilters;
pub use self::list::{Scan, is_page_token, read_number_search, trunk_filter};
use crate::call_to_wire::unknown;
use crate::call_view::{CallView, RecordDefects};
use crate::records::Records;

/// How long the databases wait for the memory of other nodes. It allows for one round trip to another continent.
const RECENT_TIMEOUT: Duration = Duration::from_millis(500);

/// Reads the calls of one project at all nodes.
#[derive(Clone)]
pub struct CallFinder {
    plane: ControlPlane,
    forwarder: Forwarder,
    records: Records,
}

impl CallFinder {
    /// `records` must be those of the project that `handles` belong to.
    #[must_use]
    pub fn new(handles: &Handles, records: Records) -> Self {
        Self {
            plane: handles.plane.clone(),
            forwarder: handles.forwarder.clone(),
            records,
        }
    }

    /// Finds a live or ended call by its id or its Twilio sid.
    ///
    /// # Errors
    /// `not_found`, or `unavailable` if no node has the call while a database of this one fails.
    pub async fn find(&self, context: &Context, id: &str) -> Result<CallView, ApiError> {
        context.caller.check(Grant::SipRead)?;
        let id = CallId::try_new(id).map_err(|_| unknown())?;
        match self.recent(context, &id) {
            Some(call) => Ok(call),
            // Boxed, so that the future of the usual case stays small.
            None => Box::pin(self.search(context, &id)).await,
        }
    }

    async fn search(&self, context: &Context, id: &CallId) -> Result<CallView, ApiError> {
        if let Some(call) = self.recent_elsewhere(context, id).await {
            return Ok(call);
        }
        let found = self
            .records
            .find(context, &[CallName::Id(id.as_str())])
            .await;
        let here = found.map(|found| {
            let call = found?.call;
            Some(
                CallView::unmasked(&call.record, &call.region)
                    .masked_for(&context.caller)
                    .0,
            )
        });
        match here {
            Ok(Some(call)) if RecordDefects::new(&call).is_empty() => Ok(CallView(call)),
            here => self.best_record(context, id, here).await.map(CallView),
        }
    }

    /// The best of this node's record of a call and those of the other nodes.
    ///
    /// # Errors
    /// If there is none: the error in `here`, or else `not_found`.
    pub async fn best_record(
        &self,
        context: &Context,
        id: &CallId,
        here: Result<Option<wire::Call>, ApiError>,
    ) -> Result<wire::Call, ApiError> {
        // Nodes without the call answer with an error, and those answers are not among the replies.
        let replies = self
            .forwarder
            .ask_other_nodes((ADMIN_SERVICE, "GetCall"), &request_for(context, id))
            .await;
        replies
            .into_iter()
            .flat_map(Reply::read::<wire::Call>)
            .chain(here.clone().unwrap_or_default())
            // A copy may still lack the trace, and then explains less.
            .min_by_key(|call| (RecordDefects::new(call), Reverse(call.cause.len())))
            .ok_or_else(|| here.err().unwrap_or_else(unknown))
    }

    /// A call in this node's memory, unless another node may know more. Only other nodes ask for it.
    ///
    /// # Errors
    /// `not_found` for any other call.
    pub async fn get_recent_call(
        &self,
        context: &Context,
        request: wire::GetCallRequest,
    ) -> Outcome<wire::Call> {
        context.caller.check(Grant::SipRead)?;
        let id = CallId::try_new(&request.call_id).map_err(|_| unknown())?;
        Ok(self.recent(context, &id).ok_or_else(unknown)?.0.into())
    }

    /// The unmasked record of a call that this node carries now, for a request that changes the call.
    #[must_use]
    pub fn live(&self, id: &str) -> Option<CallRecord> {
        let record = self.plane.calls().get(&CallId::try_new(id).ok()?)?;
        (record.state != CallState::Ended).then_some(record)
    }

    /// The record of a call that is not [`live`](Self::live) here, once it is known to be live nowhere. The row of the request
    /// must say `Host`.
    ///
    /// # Errors
    /// Until then, the error that makes the dispatcher ask the other nodes. Afterwards, as [`Self::find`].
    pub async fn ended(&self, context: &Context, id: &str) -> Result<CallView, ApiError> {
        // An ended record proves nothing before that: another node may have taken the call over.
        if !context.has_no_host {
            return Err(unknown());
        }
        Some(self.find(context, id).await?)
            .filter(|call| call.state() == CallState::Ended)
            .ok_or_else(unknown)
    }

    /// A record of this node, as the requester may see it.
    #[must_use]
    pub fn view(&self, context: &Context, record: &CallRecord) -> CallView {
        CallView::unmasked(record, self.records.region()).masked_for(&context.caller)
    }

    fn recent(&self, context: &Context, id: &CallId) -> Option<CallView> {
        let call = self.view(context, &self.plane.calls().get(id)?);
        (call.state() != CallState::Ended || RecordDefects::new(&call).is_empty()).then_some(call)
    }

    /// A shortcut for bots that poll a live call through any node. It reads no database, and waits for no third node.
    async fn recent_elsewhere(&self, context: &Context, id: &CallId) -> Option<CallView> {
        let mut asked = request_for(context, id);
        // A node that fails here is asked again if its record is needed.
        asked.context.missing_nodes = MissingNodes::default();
        let asking =
            self.forwarder
                .to_call_node((ADMIN_SERVICE, "GetRecentCall"), &asked, unknown());
        let reply = tokio::time::timeout(RECENT_TIMEOUT, asking).await.ok()?;
        reply.and_then(Reply::read).map(CallView).ok()
    }
}

fn request_for(context: &Context, id: &CallId) -> Request {
    let call_id = id.to_string();
    Request::protobuf(context, &wire::GetCallRequest { call_id })
}
