//! The JSON of each step of a sign-in.
//!
//! A *step* is one request to `/v1/sign-in/{step}`. A browser signs in with `begin` and `finish` (OpenID Connect's code
//! flow), and a device without one with `begin-device` and `poll-device` (RFC 8628).

use serde::Deserialize;
use serde::de::DeserializeOwned;
use serde_json::{Value, json};
use tandem_api_base::{ApiError, Code};
use tandem_model::Timestamp;
use tandem_oidc::{Attempt, DevicePoll, Session, SignIn, SignInError};

use super::session_age::{RefreshToken, SessionAge};

#[derive(Deserialize)]
struct Begin {
    redirect_uri: String,
}

#[derive(Deserialize)]
struct Finish {
    code: String,
    attempt: Attempt,
}

#[derive(Deserialize)]
struct Poll {
    device_code: String,
}

#[derive(Deserialize)]
struct WithRefreshToken {
    refresh_token: String,
}

/// Whether the step makes this node send a request to the provider.
pub(super) fn asks_provider(step: &str) -> bool {
    matches!(
        step,
        "finish" | "begin-device" | "poll-device" | "refresh" | "revoke"
    )
}

pub(super) async fn serve(
    sign_in: &SignIn,
    age: &SessionAge<'_>,
    step: &str,
    body: &[u8],
) -> Result<Value, ApiError> {
    let answer = match step {
        "begin" => {
            let Begin { redirect_uri } = read(body)?;
            sign_in.begin(redirect_uri).await.map(|begun| json!(begun))
        }
        "finish" => {
            let Finish { code, attempt } = read(body)?;
            sign_in
                .finish(code, attempt)
                .await
                .map(|session| signed_in(session, tandem_telemetry::now(), age))
        }
        "begin-device" => sign_in.begin_on_device().await.map(|begun| json!(begun)),
        "poll-device" => {
            let Poll { device_code } = read(body)?;
            sign_in
                .poll_device(&device_code)
                .await
                .map(|poll| polled(poll, age))
        }
        "refresh" => {
            let WithRefreshToken { refresh_token } = read(body)?;
            let token = age.open_current(&refresh_token)?;
            sign_in
                .refresh(token.of_provider)
                .await
                .map(|session| signed_in(session, token.signed_in_at, age))
        }
        "revoke" => {
            let WithRefreshToken { refresh_token } = read(body)?;
            let revoked = sign_in.revoke(&age.open(&refresh_token)?.of_provider).await;
            revoked.map(|is_revoked| json!({ "is_revoked": is_revoked }))
        }
        _ => return Err(ApiError::new(Code::BadRoute, "no such step of a sign-in")),
    };
    answer.map_err(|error| {
        let code = code_of(&error);
        // The text is left out, because it may name the person.
        tracing::debug!(step, code = code.name(), "a step of a sign-in has failed");
        ApiError::new(code, error.to_string())
    })
}

fn read<T: DeserializeOwned>(body: &[u8]) -> Result<T, ApiError> {
    serde_json::from_slice(body).map_err(|error| {
        let text = format!("the request is not this step's JSON: {error}");
        ApiError::new(Code::Malformed, text)
    })
}

fn signed_in(session: Session, signed_in_at: Timestamp, age: &SessionAge<'_>) -> Value {
    let seal = |of_provider| {
        age.seal(&RefreshToken {
            signed_in_at,
            of_provider,
        })
    };
    let person = session.person;
    let role = person.role().name();
    tracing::debug!(subject = person.subject, role, "a person has signed in");
    json!({
        "token": session.token, "refresh_token": session.refresh_token.map(seal), "expires_in": session.expires_in,
        "name": person.name, "role": role,
    })
}

fn polled(poll: DevicePoll, age: &SessionAge<'_>) -> Value {
    match poll {
        DevicePoll::Pending => json!({}),
        DevicePoll::SlowDown => json!({ "slow_down": true }),
        DevicePoll::SignedIn(session) => {
            json!({ "session": signed_in(session, tandem_telemetry::now(), age) })
        }
    }
}

/// Clients keep their session after `unavailable`, and try again.
fn code_of(error: &SignInError) -> Code {
    match error {
        SignInError::Unavailable(_) => Code::Unavailable,
        SignInError::Unsupported(_) => Code::FailedPrecondition,
        SignInError::Denied { .. } | SignInError::Refused(_) => Code::PermissionDenied,
    }
}
