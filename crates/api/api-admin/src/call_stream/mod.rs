//! `WatchCalls`: the events of the calls of all nodes, as one stream that can be resumed at any node.
//!
//! ```text
//! CallLog ─► Ring, at each node ─► ReadCallEvents ─► Merge, at the client's node ─► client
//!                                                    └─ Cursor: a position for each node, which is the resume token
//! ```
//!
//! No node keeps anything for a reader that has left. Read `cursor.rs` first.

mod cursor;
mod local;
mod merge;
mod ring;
mod to_wire;

use futures::FutureExt as _;
use futures::StreamExt as _;
use futures::stream::{BoxStream, unfold};
use tandem_api_base::auth::{Caller, Grant};
use tandem_api_base::context::Context;
use tandem_api_base::forward::Forwarder;
use tandem_api_base::projects::{admit, read_scope};
use tandem_api_base::{ApiError, Handles, Outcome, method_table};
use tandem_api_calls::hidden_numbers::as_seen_by;
use tandem_control_plane::ControlPlane;
use tandem_model::{CallId, Erasure, ProjectScope};
use tandem_tasks::CancellationToken;
use tandem_wire::admin as wire;
use tokio::time::{Instant, sleep_until};

use self::cursor::Cursor;
use self::local::LocalEvents;
use self::merge::Merge;
use crate::readers::{Ending, Reader, Readers, WatchBounds};

/// The responses for one reader. An error is the last item.
pub type CallStream = BoxStream<'static, Result<wire::WatchCallsResponse, ApiError>>;

/// The method `WatchCalls`, and this node's part of the streams at other nodes.
#[derive(Clone)]
pub struct CallStreams {
    plane: ControlPlane,
    local: LocalEvents,
    forwarder: Forwarder,
    readers: Readers,
}

impl CallStreams {
    /// All streams end when `stopping` is cancelled.
    #[must_use]
    pub fn new(handles: &Handles, bounds: WatchBounds, stopping: CancellationToken) -> Self {
        Self {
            local: LocalEvents::new(&handles.plane, bounds.call_events, stopping.clone()),
            plane: handles.plane.clone(),
            forwarder: handles.forwarder.clone(),
            readers: Readers::new(bounds, handles.key_leases.clone(), stopping),
        }
    }

    /// Begins after the response with the request's token, or now if it is empty.
    ///
    /// # Errors
    /// A missing grant, an unreadable token, or too many readers.
    pub fn open(
        &self,
        context: &Context,
        request: &wire::WatchCallsRequest,
    ) -> Result<CallStream, ApiError> {
        context.caller.check(Grant::SipRead)?;
        admit(&self.plane, &context.caller)?;
        let projects = read_scope(&context.caller, request.all_projects)?;
        let cursor = Cursor::read(&request.resume_token)?;
        let reader = self.readers.admit(context)?;
        let merge = Merge::new(self.local.clone(), self.forwarder.clone(), context, cursor);
        let subscription = Subscription {
            reader,
            merge,
            caller: context.caller.clone(),
            projects,
        };
        let responses = unfold(Some(subscription), async |open| {
            let mut subscription = open?;
            let response = subscription.next().await;
            let open = response.is_ok().then_some(subscription);
            Some((response, open))
        });
        Ok(responses.boxed())
    }

    /// Removes all but the ids from this node's events of the ended calls of a phone number. `number` is complete,
    /// without its leading `+`.
    pub(crate) fn erase_number(&self, erasure: &Erasure) -> usize {
        self.local.erase(erasure)
    }

    async fn read_call_events(
        &self,
        context: &Context,
        request: wire::ReadCallEventsRequest,
    ) -> Outcome<wire::ReadCallEventsResponse> {
        context.caller.check(Grant::SipRead)?;
        Ok(self.local.read(request.start).await?.into())
    }
}

/// The state of one stream.
struct Subscription {
    reader: Reader,
    merge: Merge,
    caller: Caller,
    projects: ProjectScope,
}

impl Subscription {
    async fn next(&mut self) -> Result<wire::WatchCallsResponse, ApiError> {
        // A late reader may go on: nothing piles up for it, and it gets a gap if it has missed events.
        self.reader.begin_wait();
        let response = tokio::select! {
            // In this order, so that a backlog of events cannot delay a shutdown or outlast the token.
            biased;
            ending = self.reader.ending() => Err(resumable(ending)),
            response = next_in_scope(&mut self.merge, &self.reader, self.projects) => Ok(response),
        };
        // A shutdown between the two branches would make this node report itself as unreachable.
        let ending = self.reader.ending().now_or_never();
        self.reader.end_wait();
        if let Some(ending) = ending {
            return Err(resumable(ending));
        }
        let mut response = response?;
        for event in &mut response.events {
            event.call = event.call.take().map(|call| as_seen_by(&self.caller, call));
        }
        Ok(response)
    }
}

/// The next events of these projects, or none when the heartbeat is due. Nodes exchange the events of all projects, because a
/// position counts them all. Cancelling this loses only events of other projects.
async fn next_in_scope(
    merge: &mut Merge,
    reader: &Reader,
    projects: ProjectScope,
) -> wire::WatchCallsResponse {
    let is_in_scope = |event: &wire::CallEvent| {
        event
            .call
            .as_ref()
            .is_none_or(|call| projects.contains(CallId::project_of(&call.call_id)))
    };
    let due_at = reader.heartbeat().deadline();
    loop {
        let mut response = merge.next(sleep_until(due_at)).await;
        let had_events = !response.events.is_empty();
        response.events.retain(is_in_scope);
        let is_due = due_at <= Instant::now();
        if !had_events || !response.events.is_empty() || is_due || !response.gaps.is_empty() {
            return response;
        }
    }
}

fn resumable(ending: Ending) -> ApiError {
    let Ending { code, text } = ending;
    let text = format!("{text}: resume with the resume_token of the last response");
    ApiError::new(code, text)
}

method_table! {
    CallStreams;
    "tandem.admin.v1.Admin" {
        "ReadCallEvents" => read_call_events, Internal Reads;
    }
}
