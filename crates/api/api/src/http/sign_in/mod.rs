//! The routes by which the console and the command line sign people in. They need no token; see `docs/security/sign-in.md`.

mod budget;
mod session_age;
mod steps;

use std::sync::Arc;

use axum::extract::{Path, Request, State};
use axum::response::{IntoResponse, Response};
use axum::routing::{get, post};
use axum::{Json, Router};
use http::header::CACHE_CONTROL;
use serde_json::{Value, json};
use tandem_api_base::http_request::{client_address, read_body, twirp_failure};
use tandem_api_base::{ApiError, Code};
use tandem_control_plane::Vault;
use tandem_oidc::{Provider, SignIn};

use self::budget::Budget;
use self::session_age::SessionAge;
use crate::access::callers::NO_PROVIDER;

/// The longest request, in bytes. Some providers have refresh tokens of several KiB.
const MAX_BODY_LEN: usize = 32 << 10;

struct Service {
    sign_in: Option<SignIn>,
    budget: Budget,
    vault: Vault,
}

pub(super) fn routes(provider: Option<Provider>, vault: Vault) -> Router {
    let service = Service {
        sign_in: provider.map(SignIn::new),
        budget: Budget::default(),
        vault,
    };
    Router::new()
        .route("/v1/sign-in", get(describe))
        .route("/v1/sign-in/{step}", post(serve))
        .with_state(Arc::new(service))
}

/// Tells the console whether to offer the provider. The issuer is null without one.
async fn describe(State(service): State<Arc<Service>>) -> Json<Value> {
    Json(json!({ "issuer": service.sign_in.as_ref().map(SignIn::issuer) }))
}

async fn serve(
    State(service): State<Arc<Service>>,
    Path(step): Path<String>,
    request: Request,
) -> Result<Response, ApiError> {
    let (parts, body) = request.into_parts();
    let body = match read_body(body, MAX_BODY_LEN).await {
        Ok(body) => body,
        Err(error) => return Ok(twirp_failure(error)),
    };
    let sign_in = service
        .sign_in
        .as_ref()
        .ok_or_else(|| ApiError::new(Code::FailedPrecondition, NO_PROVIDER))?;
    let _permit = if steps::asks_provider(&step) {
        Some(
            service
                .budget
                .take(client_address(&parts.extensions), &step)
                .await?,
        )
    } else {
        None
    };
    let age = SessionAge::new(
        &service.vault,
        sign_in.max_session_age(),
        tandem_telemetry::now(),
    );
    let answer = steps::serve(sign_in, &age, &step, &body).await?;
    // The answers have tokens (RFC 6749 §5.1).
    Ok(([(CACHE_CONTROL, "no-store")], Json(answer)).into_response())
}
