//! Errors in Twilio's form.

use axum::response::{IntoResponse, Response};
use http::StatusCode;
use http::header::CONTENT_TYPE;
use serde_json::json;
use tandem_api_base::auth::REQUIRED_ROLE;
use tandem_api_base::projects::OPERATOR_ONLY;
use tandem_api_base::{ApiError, Code};
use tandem_model::ReasonCode;

/// The entry of [`ApiError::meta`] in which a [`TwilioCode`] travels between nodes.
const FAULT: &str = "twilio_code";

/// Twilio's codes for a request with status 400.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum TwilioCode {
    InvalidTwiml = 12_100,
    InvalidParameter = 20_001,
    MissingTo = 21_201,
    InvalidUrl = 21_205,
    InvalidTo = 21_211,
    MissingFrom = 21_213,
    UnknownFrom = 21_210,
    CallNotAllowed = 21_215,
    NotInProgress = 21_220,
    InvalidStatusCallback = 21_609,
}

impl TwilioCode {
    pub(crate) fn with_text(self, text: impl Into<String>) -> ApiError {
        self.mark(ApiError::invalid(text))
    }

    /// Attaches this code to an error, so that its response has the code and status 400.
    pub(crate) fn mark(self, error: ApiError) -> ApiError {
        error.with(FAULT, (self as u32).to_string())
    }
}

/// The response to a request that has failed.
///
/// A 401 has no `WWW-Authenticate`. A browser would remember the credentials, and add them to the forms of any page.
#[must_use]
pub fn failure(error: &ApiError) -> Response {
    let (status, code) = status_and_code(error);
    let body = json!({
        "code": code,
        // LiveKit's SDKs expect this prefix, and Twilio's do not.
        "message": error.message.trim_start_matches("twirp error unknown: "),
        "more_info": format!("https://www.twilio.com/docs/errors/{code}"),
        "status": status.as_u16(),
        "details": error.meta.get("reason").map(|reason| json!({"reason": reason})),
    });
    let headers = [(CONTENT_TYPE, "application/json")];
    (status, headers, body.to_string()).into_response()
}

fn status_and_code(error: &ApiError) -> (StatusCode, u32) {
    if let Some(code) = error.meta.get(FAULT).and_then(|code| code.parse().ok()) {
        return (StatusCode::BAD_REQUEST, code);
    }
    let reason = error.meta.get("reason").map(String::as_str);
    match error.code {
        Code::Unauthenticated => (StatusCode::UNAUTHORIZED, 20_003),
        Code::NotFound => (StatusCode::NOT_FOUND, 20_404),
        Code::BadRoute | Code::Unimplemented => (StatusCode::METHOD_NOT_ALLOWED, 20_004),
        Code::ResourceExhausted => (StatusCode::TOO_MANY_REQUESTS, 20_429),
        Code::Unavailable => (StatusCode::SERVICE_UNAVAILABLE, 20_503),
        // Twilio's code for an account that is not active.
        Code::PermissionDenied if reason == Some(ReasonCode::ProjectSuspended.code()) => {
            (StatusCode::UNAUTHORIZED, 20_005)
        }
        Code::PermissionDenied
            if error.meta.contains_key(REQUIRED_ROLE) || reason == Some(OPERATOR_ONLY) =>
        {
            (StatusCode::FORBIDDEN, 20_403)
        }
        Code::PermissionDenied => (StatusCode::BAD_REQUEST, TwilioCode::CallNotAllowed as u32),
        Code::InvalidArgument
        | Code::Malformed
        | Code::OutOfRange
        | Code::AlreadyExists
        | Code::FailedPrecondition
        | Code::Aborted => (StatusCode::BAD_REQUEST, TwilioCode::InvalidParameter as u32),
        Code::Canceled | Code::DeadlineExceeded | Code::Unknown | Code::Internal => {
            (StatusCode::INTERNAL_SERVER_ERROR, 20_500)
        }
    }
}
