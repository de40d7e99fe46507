//! Tells a client what the node makes of its token.

use axum::Json;
use axum::extract::State;
use axum::response::{IntoResponse, Response};
use http::{HeaderMap, StatusCode};
use serde_json::json;
use tandem_api_base::context::PROJECT;
use tandem_api_base::http_request::header;

use super::state::Http;

/// `GET /v1/whoami`. It needs a valid token, but no grant.
pub(super) async fn whoami(State(http): State<Http>, headers: HeaderMap) -> Response {
    let caller = match http.callers.caller(header(&headers, "authorization"), "") {
        Ok(caller) if caller.is_known() => caller,
        Ok(_) => return (StatusCode::UNAUTHORIZED, "send a bearer token").into_response(),
        Err(text) => return (StatusCode::UNAUTHORIZED, text).into_response(),
    };
    let caller = match caller.in_named_project(
        header(&headers, PROJECT),
        http.plane.cluster_catalog().projects(),
    ) {
        Ok(caller) => caller,
        Err(error) => return error.into_response(),
    };
    Json(json!({
        "name": caller.person().unwrap_or(caller.key()),
        "is_person": caller.is_person(),
        "subject": caller.identity,
        "role": caller.role().name(),
        "manages_keys": caller.check_manages_keys(&http.plane.catalog_of(caller.project())).is_ok(),
        "all_projects": caller.acts_in_all_projects(),
        "has_projects": !http.plane.cluster_catalog().projects().is_empty(),
        "project": caller.project().to_string(),
        "projects": Vec::from_iter(caller.projects().map(|project| project.to_string())),
        "expires_in": caller.time_left().map(|left| left.as_secs()),
    }))
    .into_response()
}
