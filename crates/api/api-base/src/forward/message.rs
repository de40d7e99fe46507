//! Requests and answers as the nodes exchange them.
//!
//! The sending node has verified the client's token, and passes on its claims. The request's metadata travels as headers.

use std::collections::BTreeMap;
use std::sync::Arc;

use base64::prelude::{BASE64_STANDARD, Engine as _};
use tandem_catalog::Origin;
use tandem_membership::enrolment::Secret;
use tandem_model::{EventId, Revision};
use tandem_peers::is_unsent;
use tandem_telemetry::spans::{self, TRACEPARENT};
use tandem_wire::internal as wire;
use tandem_wire::internal::call_response::Outcome;
use tandem_wire::message_size::{MAX_MESSAGE_LEN, PAGE_LEN};
use tonic::Status;

use super::key_limits;
use crate::auth::Caller;
use crate::context::{COMMENT, Context, GUARD, guard_duration};
use crate::request::{Encoding, MethodName, Reply, Request};
use crate::{ApiError, Code};

/// The longest body of an answer, in bytes. It leaves room for the other answers of its batch.
const MAX_ANSWER_LEN: usize = MAX_MESSAGE_LEN - 2 * PAGE_LEN;

const EVENT_ID: &str = "tandem-event-id";
const MAY_BE_REPEAT: &str = "tandem-may-be-repeat";
const REQUEST_SECRET: &str = "tandem-request-secret";
const ORIGIN: &str = "tandem-origin";
const EXPECTED: &str = "tandem-expected-revision";

/// Precedes the service of a request with a guard. Release 0.4.0 would ignore the header and make the change without its
/// guard, but it refuses an unknown service.
pub(super) const GUARDED: &str = "guarded:";

/// The forwarded form of a request, and the encoding of its answer.
///
/// # Errors
/// An unknown content type.
pub(super) fn write_request(
    name: MethodName<'_>,
    request: &Request,
) -> Result<(Encoding, wire::CallRequest), ApiError> {
    let (service, method) = name;
    let encoding = request.encoding.clone()?;
    let prefix = request.context.guard.map_or("", |_| GUARDED);
    let message = wire::CallRequest {
        service: [prefix, service].concat(),
        method: method.to_owned(),
        content_type: encoding.name().to_owned(),
        body: request.body.clone(),
        claims: Some(request.context.caller.to_wire()),
        headers: headers(&request.context),
        token: String::new(),
        relay_to: None,
    };
    Ok((encoding, message))
}

fn headers(context: &Context) -> BTreeMap<String, String> {
    let expected = context.expected_revision;
    let comment = Some(&*context.comment).filter(|comment| !comment.is_empty());
    let secret = context.request_secret.as_ref().map(Secret::reveal);
    let headers = [
        (
            REQUEST_SECRET,
            secret.map(|bytes| BASE64_STANDARD.encode(bytes)),
        ),
        (EVENT_ID, context.event_id.as_ref().map(ToString::to_string)),
        (EXPECTED, expected.map(|revision| revision.to_string())),
        (MAY_BE_REPEAT, context.has_idempotency_key.then(String::new)),
        (ORIGIN, context.origin.as_ref().map(Origin::encode)),
        (COMMENT, comment.map(str::to_owned)),
        (
            GUARD,
            context
                .guard
                .map(|duration| format!("{}s", duration.as_secs())),
        ),
        (TRACEPARENT, spans::traceparent()),
    ];
    headers
        .into_iter()
        .filter_map(|(name, value)| Some((name.to_owned(), value?)))
        .collect()
}

/// Reads a forwarded request. Its body stays encoded.
///
/// # Errors
/// [`unreadable`].
pub(super) fn read_request(message: wire::CallRequest) -> Result<Request, ApiError> {
    let header = |name: &str| message.headers.get(name);
    let event_id = header(EVENT_ID).map(EventId::try_new).transpose();
    let expected_revision = header(EXPECTED).map(|text| text.parse()).transpose();
    let mut caller = Caller::from_wire(message.claims.unwrap_or_default());
    let limits = key_limits::read(&message.headers).map_err(|_| unreadable("limits"))?;
    caller.forwarded_limits = limits.map(Arc::new);
    let context = Context {
        caller,
        expected_revision: expected_revision
            .map_err(|_| unreadable("revision"))?
            .map(Revision),
        origin: header(ORIGIN).and_then(|text| Origin::decode(text)),
        comment: header(COMMENT).map_or("", String::as_str).into(),
        guard: guard_duration(header(GUARD).map_or("", String::as_str))?,
        // The node that the client has asked has waited for the revision already.
        wait_revision: None,
        event_id: event_id.map_err(|_| unreadable("name"))?,
        has_idempotency_key: header(MAY_BE_REPEAT).is_some(),
        request_secret: header(REQUEST_SECRET)
            .and_then(|text| Secret::from_bytes(&BASE64_STANDARD.decode(text).ok()?)),
        is_forwarded: true,
        ..Context::default()
    };
    let encoding = Encoding::from_content_type(&message.content_type);
    Ok(Request {
        encoding: encoding.ok_or_else(|| unreadable("content type")),
        body: message.body,
        context,
    })
}

/// The error of a request that this release does not know, as the nodes may run different ones. Nothing was applied.
pub(super) fn unreadable(part: &str) -> ApiError {
    ApiError::not_applied(format!(
        "the leader cannot read the {part} of a forwarded request"
    ))
}

/// The answer to a forwarded request.
pub(super) fn answer(served: Result<Reply, ApiError>) -> wire::CallResponse {
    let outcome = match served {
        // Otherwise the stream would break, with all requests that wait on it.
        Ok(reply) if reply.body.len() > MAX_ANSWER_LEN => {
            Outcome::Error(error_to_wire(too_long(&reply)))
        }
        Ok(reply) => Outcome::Answer(wire::Answer {
            body: reply.body,
            revision: reply.revision.map(|revision| revision.0),
            guard: reply.guard.map(|revision| revision.0),
            warnings: reply.warnings,
        }),
        Err(error) => Outcome::Error(error_to_wire(error)),
    };
    let outcome = Some(outcome);
    wire::CallResponse { outcome }
}

fn too_long(reply: &Reply) -> ApiError {
    let text = format!(
        "the answer has {} bytes, and nodes pass on at most {MAX_ANSWER_LEN}: ask for less",
        reply.body.len()
    );
    let error = ApiError::new(Code::ResourceExhausted, text);
    match reply.revision {
        Some(revision) => error
            .with("applied", "yes")
            .with("revision", revision.to_string()),
        None => error,
    }
}

/// Reads an answer.
///
/// # Errors
/// The error of the other node.
pub(super) fn read_answer(
    encoding: Encoding,
    response: wire::CallResponse,
) -> Result<Reply, ApiError> {
    match response.outcome {
        Some(Outcome::Answer(answer)) => Ok(Reply {
            encoding,
            body: answer.body,
            revision: answer.revision.map(Revision),
            guard: answer.guard.map(Revision),
            warnings: answer.warnings,
        }),
        Some(Outcome::Error(error)) => Err(error_from_wire(error)),
        None => Err(ApiError::unknown("the node's answer is malformed")),
    }
}

/// Without a connection the request was not sent. After any other failure its outcome is unknown.
pub(super) fn unreachable(status: &Status) -> ApiError {
    let text = format!("the node cannot be reached: {}", status.message());
    if is_unsent(status) {
        return ApiError::not_applied(format!("nothing was changed, because {text}"));
    }
    ApiError::unknown(text)
}

fn error_to_wire(error: ApiError) -> wire::Error {
    let meta = error.meta.into_iter();
    wire::Error {
        code: error.code.name().to_owned(),
        message: error.message,
        meta: meta.map(|(key, value)| (key.into_owned(), value)).collect(),
    }
}

fn error_from_wire(error: wire::Error) -> ApiError {
    // A later release may send a code that this one does not know.
    let code = Code::of_name(&error.code).unwrap_or(Code::Internal);
    error
        .meta
        .into_iter()
        .fold(ApiError::new(code, error.message), |error, (key, value)| {
            error.with(key, value)
        })
}
