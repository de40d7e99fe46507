//! Failures of a sign-in.

use std::error::Error;

use openidconnect::{ErrorResponse, RequestTokenError};
use serde::Deserialize;

use crate::refusal::Refusal;

/// The most characters of a provider's text that are passed on.
const MAX_TEXT_CHARS: usize = 300;

/// Why a sign-in or its renewal failed. The text names the remedy, and has no secret.
#[derive(Debug, thiserror::Error)]
pub enum SignInError {
    /// A later attempt may succeed.
    #[error("the identity provider cannot be used: {0}")]
    Unavailable(String),
    /// The provider has refused the request (RFC 6749 §5.2).
    #[error("the identity provider refuses with {code}{description}: {}", remedy(.code))]
    Denied { code: String, description: String },
    /// The provider lacks a feature, or the request is malformed.
    #[error("{0}")]
    Unsupported(String),
    /// The provider has issued a token that this node does not accept.
    #[error(transparent)]
    Refused(#[from] Refusal),
}

/// The body of an error response (RFC 6749 §5.2).
#[derive(Deserialize)]
struct ErrorBody {
    error: String,
    error_description: Option<String>,
}

impl SignInError {
    /// Reads the body of a response that is not a success.
    pub(crate) fn of_body(body: &[u8]) -> Self {
        let Ok(body) = serde_json::from_slice::<ErrorBody>(body) else {
            return Self::Unavailable("it answers with an error that is not OAuth's".to_owned());
        };
        if matches!(&*body.error, "server_error" | "temporarily_unavailable") {
            return Self::Unavailable(format!("it answers with {}", body.error));
        }
        let description = body.error_description.as_deref().map(bounded);
        Self::Denied {
            code: bounded(&body.error),
            description: description.map_or_else(String::new, |text| format!(" ({text})")),
        }
    }
}

impl<E: Error, R: ErrorResponse> From<RequestTokenError<E, R>> for SignInError {
    fn from(error: RequestTokenError<E, R>) -> Self {
        match error {
            RequestTokenError::ServerResponse(response) => {
                Self::of_body(&serde_json::to_vec(&response).unwrap_or_default())
            }
            RequestTokenError::Request(error) => Self::Unavailable(error.to_string()),
            // The parser's text may quote a token.
            RequestTokenError::Parse(error, _) => {
                Self::Unavailable(format!("its answer is unreadable at `{}`", error.path()))
            }
            RequestTokenError::Other(text) => Self::Unavailable(bounded(&text)),
        }
    }
}

fn remedy(code: &str) -> &'static str {
    match code {
        "invalid_client" => "check oidc.client_id, oidc.client_secret and oidc.secret_in_body",
        "invalid_scope" => "check oidc.scopes",
        "unauthorized_client" | "unsupported_grant_type" | "invalid_request" => {
            "check which grant types the provider allows this client"
        }
        _ => "sign in again",
    }
}

/// The beginning of another party's text, without control characters.
pub(crate) fn bounded(text: &str) -> String {
    let printable = text.chars().filter(|letter| !letter.is_control());
    printable.take(MAX_TEXT_CHARS).collect()
}
