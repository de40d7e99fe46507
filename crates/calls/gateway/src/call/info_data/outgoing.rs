//! The data that participants send to the peer.

use std::collections::VecDeque;
use std::time::{Duration, Instant};

use serde_json::json;
use tandem_call::Input;
use tandem_limits::TokenBucket;
use tandem_model::{CallId, InfoTypes};
use tandem_rooms::{RpcError, RpcRequest};
use tandem_sip_proto::{DialogRequest, Method, check_header};

use super::{BURST, MAX_BODY_LEN, MAX_CONTENT_TYPE_LEN, RATE};
use crate::call::PartContext;
use crate::call::part::Part;
use crate::call::room::RoomParticipant;
use crate::call::room::rpc::{self, SendInfo, invalid};
use crate::services::Services;

/// The time for the peer's response. LiveKit's SDKs wait 10 s for the result of an RPC, and SIP would wait 32 s.
const RESPONSE_TIMEOUT: Duration = Duration::from_secs(8);
/// The most requests that wait, with the one that was sent.
const MAX_QUEUED: usize = BURST as usize;

/// The INFO requests with data that await the peer's response, or their turn. Only one is sent at a time: UDP could
/// reorder them, and the dialog must keep room for its other requests.
///
/// They are not saved, because their transactions are not. After a failover, their requesters get a timeout.
#[derive(Default)]
pub(in crate::call) struct OutgoingData {
    queue: VecDeque<Queued>,
    state: State,
    requests: TokenBucket,
}

struct Queued {
    info: DialogRequest,
    requester: RpcRequest,
}

/// The state of the first request in the queue.
#[derive(Clone, Copy, Default)]
enum State {
    #[default]
    Empty,
    Due(Instant),
    Sent {
        until: Instant,
    },
}

impl OutgoingData {
    pub(super) fn push(
        &mut self,
        info: DialogRequest,
        requester: RpcRequest,
        now: Instant,
    ) -> Result<(), RpcError> {
        if self.queue.len() >= MAX_QUEUED || !self.requests.take(RATE, now) {
            return Err(invalid(
                "too many INFO requests: send at most 10 a second, and await their results",
            ));
        }
        if self.queue.is_empty() {
            self.state = State::Due(now);
        }
        self.queue.push_back(Queued { info, requester });
        Ok(())
    }

    /// Whether this request of the dialog is the one that was sent, and not an INFO with a key.
    pub(in crate::call) fn awaits(&self, request: &DialogRequest) -> bool {
        matches!(self.state, State::Sent { .. })
            && self
                .queue
                .front()
                .is_some_and(|first| first.info == *request)
    }

    /// Takes the final status of the request that [`Self::awaits`] it; `None` if it has got no response.
    pub(in crate::call) fn handle_outcome(
        &mut self,
        status: Option<u16>,
        call: &CallId,
        participant: &RoomParticipant,
        services: &Services,
        now: Instant,
    ) {
        tracing::debug!(%call, status, "an INFO with data has its outcome");
        let Some(status) = status else {
            return self.fail("the peer cannot be reached", call, participant, services);
        };
        if let Some(first) = self.queue.pop_front() {
            rpc::respond(
                &first.requester,
                result(status),
                call,
                participant,
                services,
            );
        }
        self.state = if self.queue.is_empty() {
            State::Empty
        } else {
            State::Due(now)
        };
    }

    /// Gives up all requests. Later ones may depend on the first, so they are not sent without it.
    pub(in crate::call) fn fail(
        &mut self,
        cause: &str,
        call: &CallId,
        participant: &RoomParticipant,
        services: &Services,
    ) {
        self.state = State::Empty;
        for queued in std::mem::take(&mut self.queue) {
            rpc::respond(
                &queued.requester,
                Err(invalid(cause)),
                call,
                participant,
                services,
            );
        }
    }
}

impl Part for OutgoingData {
    fn poll_timeout(&self) -> Option<Instant> {
        match self.state {
            State::Empty => None,
            State::Due(until) | State::Sent { until } => Some(until),
        }
    }

    fn handle_timeout(&mut self, call: &mut PartContext<'_>) -> Option<Input> {
        self.poll_timeout().filter(|due| *due <= call.now)?;
        let is_sent = matches!(self.state, State::Due(_))
            && self
                .queue
                .front()
                .is_some_and(|first| call.ask(first.info.clone()));
        if is_sent {
            self.state = State::Sent {
                until: call.now + RESPONSE_TIMEOUT,
            };
        } else {
            tracing::debug!(call = %call.id, "the peer does not respond to an INFO with data");
            let cause = "the peer does not respond to INFO";
            self.fail(cause, call.id, call.participant, call.node.services);
        }
        None
    }
}

/// Checks the payload of `lk.sip.SendInfo`.
pub(super) fn request(info: SendInfo, types: &InfoTypes) -> Result<DialogRequest, RpcError> {
    let SendInfo {
        content_type,
        body,
        headers,
    } = info;
    let is_valid = content_type.len() <= MAX_CONTENT_TYPE_LEN
        && check_header("Content-Type", &content_type).is_ok();
    if !is_valid || !types.accepts(&content_type) {
        return Err(invalid(&format!(
            "content_type is \"{content_type:.64}\": add it to the trunk's info_types or to tandem.info.types, or use one of: {types}"
        )));
    }
    if !(1..=MAX_BODY_LEN).contains(&body.len()) {
        return Err(invalid(&format!(
            "body has {} bytes: send 1 to {MAX_BODY_LEN}",
            body.len()
        )));
    }
    rpc::check_headers(&headers)?;
    Ok(DialogRequest {
        method: Method::Info,
        headers: headers.into_iter().collect(),
        body: Some((content_type.into(), body.into())),
    })
}

/// A rejection is an error, so that a requester that ignores the reply still notices it.
fn result(status: u16) -> Result<String, RpcError> {
    let reply = json!({"status_code": status}).to_string();
    if (200..300).contains(&status) {
        return Ok(reply);
    }
    Err(RpcError {
        data: reply,
        ..invalid(&format!("the peer has rejected the INFO with {status}"))
    })
}
