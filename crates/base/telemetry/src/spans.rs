//! The spans that are exported, each defined once with its name and attributes.
//!
//! ```text
//! request ─► request at the leader ─► command ─► log.commit, log.apply
//! request ─► call.offer ─► call.take at the gateway ─► call
//! call ─► invite, match, room.join ─► room.participant at the room's node, media, bye
//! call ─► voice.request, status.callback, routing.callback, bot.connect ─► the application's spans
//! call ─► ring ─► call of each callee
//! ```
//!
//! Without an exporter all spans are disabled: a function here then costs one atomic load, and formats no attribute.
//! Attributes are ids, codes and counts, because the collector may belong to somebody else. Never add a phone number, an
//! identity, a room's name, a URL or any text of a peer.

use std::collections::HashMap;
use std::fmt;

use http::{HeaderMap, HeaderValue, StatusCode};
use opentelemetry::Context;
use opentelemetry::propagation::{Extractor, TextMapPropagator as _};
use opentelemetry_sdk::propagation::TraceContextPropagator;
use tandem_model::{Blame, ReasonCode};
use tonic::metadata::MetadataMap;
use tracing::field::{Empty, display};
use tracing::{Span, info_span};
use tracing_opentelemetry::OpenTelemetrySpanExt as _;

/// The header and gRPC metadata key that links spans of two processes (W3C Trace Context §3.2).
pub const TRACEPARENT: &str = "traceparent";

/// The target of all spans here.
pub(crate) const TARGET: &str = module_path!();

/// The value of [`TRACEPARENT`] for a request that is sent from the current span; `None` without an exporter.
#[must_use]
pub fn traceparent() -> Option<String> {
    traceparent_of(&Span::current())
}

/// The value of [`TRACEPARENT`] that makes other spans the children of `span`; `None` without an exporter. Unlike a clone
/// of the span, it does not delay the span's end.
#[must_use]
pub fn traceparent_of(span: &Span) -> Option<String> {
    if span.is_disabled() {
        return None;
    }
    let mut headers = HashMap::new();
    TraceContextPropagator::new().inject_context(&span.context(), &mut headers);
    headers.remove(TRACEPARENT)
}

/// Adds [`traceparent`] to a gRPC request.
pub fn add_to(metadata: &mut MetadataMap) {
    if let Some(Ok(parent)) = traceparent().map(|parent| parent.parse()) {
        metadata.insert(TRACEPARENT, parent);
    }
}

/// Adds [`traceparent`] to an HTTP request.
pub fn add_header(headers: &mut HeaderMap) {
    if let Some(Ok(parent)) = traceparent().map(HeaderValue::try_from) {
        headers.insert(TRACEPARENT, parent);
    }
}

/// The [`TRACEPARENT`] of a gRPC request; empty without one.
#[must_use]
pub fn sent_with(metadata: &MetadataMap) -> &str {
    let parent = metadata.get(TRACEPARENT);
    parent
        .and_then(|parent| parent.to_str().ok())
        .unwrap_or_default()
}

/// A request of a client or of another node, until its answer. [`method`] names it. `traceparent` may be empty.
#[must_use]
pub fn request(traceparent: &str) -> Span {
    let span = info_span!(parent: None, "request", otel.kind = "server", otel.name = Empty,
        rpc.service = Empty, rpc.method = Empty, error.type = Empty, otel.status_description = Empty);
    linked(span, traceparent)
}

/// Names the current request. `service` and `method` must be names of this program, not text of the client.
pub fn method(service: &str, method: impl fmt::Display) {
    let span = Span::current();
    if !span.is_disabled() {
        span.record("otel.name", display(format_args!("{service}/{method}")));
        span.record("rpc.service", service);
        span.record("rpc.method", display(method));
    }
}

/// Gives a request or a call the status `Error`, with this code.
pub fn failed(span: &Span, code: &'static str) {
    span.record("error.type", code);
    // A description implies the status.
    span.record("otel.status_description", code);
}

/// A change of the catalog, from its arrival at the leader until it is applied there.
#[must_use]
pub fn command() -> Span {
    info_span!("command", event.id = Empty, revision = Empty)
}

/// Records the outcome of a command.
pub fn command_recorded(span: &Span, event: &str, revision: u64) {
    span.record("event.id", event);
    span.record("revision", int(revision));
}

/// The time until a majority has a command on disk.
#[must_use]
pub fn log_commit(command: &Span) -> Span {
    child(command, || info_span!(parent: command, "log.commit"))
}

/// The time from the commit until the leader has applied the command.
#[must_use]
pub fn log_apply(command: &Span) -> Span {
    child(command, || info_span!(parent: command, "log.apply"))
}

/// An outbound call that is offered to the gateway of another node.
#[must_use]
pub fn call_offer(node: u64) -> Span {
    info_span!("call.offer", otel.kind = "client", node.id = int(node))
}

/// The gateway's side of [`call_offer`], until the INVITE is sent.
#[must_use]
pub fn call_take(traceparent: &str) -> Span {
    let span = info_span!(parent: None, "call.take", otel.kind = "server");
    linked(span, traceparent)
}

/// A call, from its INVITE until its resources are released. `requester` is the span of the request that caused it;
/// disabled for an inbound call.
#[must_use]
pub fn call(requester: &Span, id: impl fmt::Display, direction: &'static str) -> Span {
    let span = info_span!(parent: None, "call", call.id = %id, call.direction = direction,
        reason = Empty, sip.status_code = Empty, error.type = Empty, otel.status_description = Empty);
    if !requester.is_disabled() {
        // A child in the sense of `tracing` would delay the export of the request until the call ends.
        let _ = span.set_parent(requester.context());
    }
    span
}

/// A call that this process has taken over, as a child of its span at the former gateway.
#[must_use]
pub fn resumed_call(
    traceparent: Option<&str>,
    id: impl fmt::Display,
    direction: &'static str,
) -> Span {
    linked(
        call(&Span::none(), id, direction),
        traceparent.unwrap_or_default(),
    )
}

/// Records why a call has ended, and the final status of its INVITE. The span is an error, unless this end is
/// nobody's failure.
pub fn call_ended(call: &Span, reason: ReasonCode, status: u16) {
    if call.is_disabled() {
        return;
    }
    call.record("reason", reason.code());
    call.record("sip.status_code", i64::from(status));
    if reason.blame_with_status(status) != Blame::Nobody {
        failed(call, reason.code());
    }
}

/// The time from the INVITE to its final response.
#[must_use]
pub fn invite(call: &Span) -> Span {
    child(call, || info_span!(parent: call, "invite"))
}

/// The search for the trunk and the rule of an inbound call.
#[must_use]
pub fn matching(call: &Span) -> Span {
    child(
        call,
        || info_span!(parent: call, "match", verdict = Empty, trunk.id = Empty, rule.id = Empty, revision = Empty),
    )
}

/// Records the matcher's verdict, the ids of the trunk and the rule, and the revision of the catalog that was used.
pub fn matched(
    span: &Span,
    verdict: &'static str,
    [trunk, rule]: [Option<&str>; 2],
    revision: u64,
) {
    span.record("verdict", verdict);
    span.record("trunk.id", trunk);
    span.record("rule.id", rule);
    span.record("revision", int(revision));
}

/// The search for the node that has the room, until the caller is in the room.
#[must_use]
pub fn room_join(call: &Span) -> Span {
    child(call, || info_span!(parent: call, "room.join"))
}

/// The time that a caller spends in a room of this node, if the call is on another node.
#[must_use]
pub fn room_participant(traceparent: &str) -> Span {
    let span = info_span!(parent: None, "room.participant", otel.kind = "server");
    linked(span, traceparent)
}

/// The media of a call, from the answer to the end.
#[must_use]
pub fn media(call: &Span) -> Span {
    child(call, || {
        info_span!(parent: call, "media", rtp.received = Empty, rtp.sent = Empty, rtp.lost = Empty,
            rtp.jitter_us = Empty)
    })
}

/// Records the packets that were received, sent and lost, and the last jitter in microseconds.
pub fn media_ended(media: &Span, [received, sent, lost]: [u64; 3], jitter_us: u64) {
    media.record("rtp.received", int(received));
    media.record("rtp.sent", int(sent));
    media.record("rtp.lost", int(lost));
    media.record("rtp.jitter_us", int(jitter_us));
}

/// A BYE, until its response. `sender` is `peer` or `tandem`.
#[must_use]
pub fn bye(call: &Span, sender: &'static str) -> Span {
    child(
        call,
        || info_span!(parent: call, "bye", bye.sender = sender),
    )
}

/// The time in which the callees of a call ring. Their calls are its children.
#[must_use]
pub fn ring(call: &Span) -> Span {
    child(call, || info_span!(parent: call, "ring"))
}

/// A request for TwiML, with its redirections and retries. `call` is the [`traceparent_of`] the call.
#[must_use]
pub fn voice_request(call: Option<&str>) -> Span {
    application_request("voice.request", call)
}

/// A status callback, with its redirections and retries. It may outlive its call.
#[must_use]
pub fn status_callback(call: Option<&str>) -> Span {
    application_request("status.callback", call)
}

/// The request to a rule's routing callback.
#[must_use]
pub fn routing_callback(call: &Span) -> Span {
    application_request("routing.callback", traceparent_of(call).as_deref())
}

/// The WebSocket handshake with a bot. `parent` is the [`traceparent_of`] a call or of an API request.
#[must_use]
pub fn bot_connect(parent: Option<&str>) -> Span {
    application_request("bot.connect", parent)
}

/// Records the last status of a request to an application. Any but 2xx makes the span an error.
pub fn responded(request: &Span, status: StatusCode) {
    request.record("http.response.status_code", i64::from(status.as_u16()));
    if !status.is_success() {
        failed(request, "status");
    }
}

/// Disabled without a parent, so that a request never begins a trace of its own.
fn application_request(name: &'static str, parent: Option<&str>) -> Span {
    let Some(parent) = parent else {
        return Span::none();
    };
    let span = info_span!(parent: None, "application", otel.name = name, otel.kind = "client",
        http.response.status_code = Empty, error.type = Empty, otel.status_description = Empty);
    linked(span, parent)
}

/// Creates a span, unless the parent is disabled: it would have no parent, and begin a trace of its own.
fn child(parent: &Span, create: impl FnOnce() -> Span) -> Span {
    if parent.is_disabled() {
        return Span::none();
    }
    create()
}

/// Makes a new span the child of one in another process. An unreadable value leaves it without a parent.
fn linked(span: Span, traceparent: &str) -> Span {
    if !span.is_disabled() && !traceparent.is_empty() {
        let headers = Header(traceparent);
        let parent = TraceContextPropagator::new().extract_with_context(&Context::new(), &headers);
        // Fails only for a span that is disabled or has children.
        let _ = span.set_parent(parent);
    }
    span
}

/// An attribute's value. Unsigned numbers would be exported as text.
fn int(value: u64) -> i64 {
    i64::try_from(value).unwrap_or(i64::MAX)
}

/// A [`TRACEPARENT`] header, without others.
struct Header<'a>(&'a str);

impl Extractor for Header<'_> {
    fn get(&self, key: &str) -> Option<&str> {
        (key == TRACEPARENT).then_some(self.0)
    }

    fn keys(&self) -> Vec<&str> {
        vec![TRACEPARENT]
    }
}
