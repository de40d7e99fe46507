//! Responses and errors of VideoSDK's API.

use axum::response::{IntoResponse, Response};
use http::StatusCode;
use http::header::{CONTENT_TYPE, ETAG, HeaderValue, RETRY_AFTER};
use serde::Serialize;
use tandem_api_base::request::{Encoding, Reply};
use tandem_api_base::time::rfc3339_millis;
use tandem_api_base::{Answer, ApiError, Code};
use tandem_model::Timestamp;
use utoipa::ToSchema;

/// The `Retry-After` of responses 429 and 503, in seconds.
const RETRY_AFTER_S: u64 = 1;

/// A confirmation.
#[derive(Serialize, ToSchema)]
pub(crate) struct Message {
    pub(super) message: &'static str,
}

/// The reason why a request failed.
#[derive(Serialize, ToSchema)]
#[serde(rename_all = "camelCase")]
#[schema(as = Error)]
pub(crate) struct Failure {
    status_code: u16,
    message: String,
    code: String,
    request_id: String,
    /// The wrong field of the request.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schema(nullable = false)]
    field: Option<String>,
    /// The id of the object with which the request conflicts.
    #[serde(rename = "conflicts_with", skip_serializing_if = "Option::is_none")]
    #[schema(nullable = false)]
    conflicts_with: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schema(nullable = false)]
    revision: Option<String>,
    /// Whether an undecided write was applied: `no` or `unknown`.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schema(nullable = false)]
    applied: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schema(nullable = false)]
    sip_status_code: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schema(nullable = false)]
    sip_status: Option<String>,
}

/// A time in UTC, with milliseconds.
#[derive(Clone, Serialize, ToSchema)]
#[schema(format = DateTime)]
pub(crate) struct Time(String);

pub(crate) fn time(at: Timestamp) -> Time {
    Time(rfc3339_millis(at))
}

/// Encodes the answer of a handler.
pub(crate) fn encode<T: Serialize>(answer: Answer<T>) -> Reply {
    Reply {
        guard: None,
        encoding: Encoding::Json,
        body: to_json(&answer.message).into(),
        revision: answer.revision,
        warnings: answer.warnings,
    }
}

/// The detour over a `Value` sorts the fields by name, so their order in a struct does not show on the wire.
fn to_json(body: &impl Serialize) -> String {
    let value = serde_json::to_value(body).expect("the keys of all maps are strings");
    value.to_string()
}

/// An error response; the SDKs show `message`.
pub fn failure(error: &ApiError, request_id: &str) -> Response {
    let status = status(error);
    let meta = |key: &str| error.meta.get(key).cloned();
    let body = Failure {
        status_code: status.as_u16(),
        message: error.message.clone(),
        code: meta("reason").unwrap_or_else(|| error.code.name().to_owned()),
        request_id: request_id.to_owned(),
        field: meta("field"),
        conflicts_with: meta("conflicts_with"),
        revision: meta("revision"),
        applied: meta("applied"),
        sip_status_code: meta("sip_status_code"),
        sip_status: meta("sip_status"),
    };
    let kind = [(CONTENT_TYPE, "application/json")];
    let mut response = (status, kind, to_json(&body)).into_response();
    if status == StatusCode::TOO_MANY_REQUESTS || status == StatusCode::SERVICE_UNAVAILABLE {
        let headers = response.headers_mut();
        headers.insert(RETRY_AFTER, HeaderValue::from(RETRY_AFTER_S));
    }
    with_request_id(response, request_id)
}

pub(crate) fn with_request_id(mut response: Response, request_id: &str) -> Response {
    if let Ok(id) = HeaderValue::try_from(request_id) {
        response.headers_mut().insert("x-request-id", id);
    }
    if response.status().is_client_error() || response.status().is_server_error() {
        response.headers_mut().remove(ETAG);
    }
    response
}

/// The status depends on the reaction of clients: VideoSDK's SDKs repeat every request on 429 and take 404 for a
/// missing room, others repeat on 408, 409 and 5xx. No client repeats on 422, and so none calls a busy peer again.
fn status(error: &ApiError) -> StatusCode {
    if error.comes_after_calling() {
        return StatusCode::UNPROCESSABLE_ENTITY;
    }
    match error.code {
        // The revision in `If-Match` is not the current one.
        Code::Aborted => StatusCode::PRECONDITION_FAILED,
        Code::FailedPrecondition => StatusCode::CONFLICT,
        Code::DeadlineExceeded => StatusCode::GATEWAY_TIMEOUT,
        Code::OutOfRange => StatusCode::PAYLOAD_TOO_LARGE,
        Code::BadRoute => StatusCode::METHOD_NOT_ALLOWED,
        Code::InvalidArgument
        | Code::Malformed
        | Code::Canceled
        | Code::NotFound
        | Code::Unauthenticated
        | Code::PermissionDenied
        | Code::AlreadyExists
        | Code::ResourceExhausted
        | Code::Unimplemented
        | Code::Unavailable
        | Code::Unknown
        | Code::Internal => error.code.status(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn placed_calls_are_not_retried() {
        for code in [
            Code::ResourceExhausted,
            Code::Canceled,
            Code::DeadlineExceeded,
            Code::NotFound,
            Code::FailedPrecondition,
            Code::Unknown,
        ] {
            let error = ApiError::new(code, "").after_calling();
            assert_eq!(status(&error), StatusCode::UNPROCESSABLE_ENTITY);
        }
        let too_fast = ApiError::new(Code::ResourceExhausted, "");
        assert_eq!(status(&too_fast), StatusCode::TOO_MANY_REQUESTS);
    }

    #[test]
    fn times_have_milliseconds() {
        let at = Timestamp {
            unix_nanos: 1_778_493_600_007_999_999,
        };
        assert_eq!(time(at).0, "2026-05-11T10:00:00.007Z");
    }
}
