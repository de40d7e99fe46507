//! The HTTP routes of clients.

use axum::extract::ws::WebSocketUpgrade;
use axum::extract::ws::rejection::WebSocketUpgradeRejection;
use axum::extract::{MatchedPath, Query, State};
use axum::response::{IntoResponse, Response};
use axum::routing::get;
use axum::{Extension, Router};
use http::header::AUTHORIZATION;
use http::{HeaderMap, StatusCode};
use serde_json::{Map, Value};
use tandem_api_base::auth::check_role;
use tandem_api_base::http_request::ClientAddress;
use tandem_api_base::rooms::check_own_rooms;
use tandem_telemetry::instruments::{WebrtcLimit, webrtc_limited};

use super::connection::Transport;
use super::join::{Refusal, issuer};
use super::request::{ClientRequest, Parameters};
use super::{LEAST_ROLE, MAX_MESSAGE_LEN, Requester, Signal};

/// The path of clients with one connection.
const PATH: &str = "/rtc/v1";
/// The path of older clients.
const OLDER_PATH: &str = "/rtc";
/// Bytes of a WebSocket's read buffer. The default of 128 KiB is cleared for every read.
const READ_BUFFER: usize = 4 << 10;
/// Bytes of short messages that are collected for one write. The buffer never shrinks, so with the default of 128 KiB one
/// burst of updates in a large room would cost that much for each client.
const WRITE_BUFFER: usize = 4 << 10;

/// Both paths, also after a second slash, as users configure URLs that end in one.
pub(crate) fn routes() -> Router<Signal> {
    let paths = [PATH, OLDER_PATH].map(|path| [path.to_owned(), format!("/{path}")]);
    paths.iter().flatten().fold(Router::new(), |router, path| {
        router
            .route(path, get(connect))
            .route(&format!("{path}/validate"), get(validate))
    })
}

/// Checks a request to join without joining. Browsers ask for the reason of a failure here.
async fn validate(
    State(signal): State<Signal>,
    path: MatchedPath,
    Query(parameters): Query<Parameters>,
    headers: HeaderMap,
) -> Response {
    let checked = signal.claims(&headers, &parameters).and_then(|claims| {
        let request = || request(&path, &parameters);
        signal.admit(claims, request).map(drop)
    });
    match checked {
        Ok(()) => "success".into_response(),
        Err(refusal) => refusal.into_response(),
    }
}

/// Joins a client to a room, or resumes its session.
async fn connect(
    State(signal): State<Signal>,
    Extension(client): Extension<ClientAddress>,
    path: MatchedPath,
    Query(parameters): Query<Parameters>,
    headers: HeaderMap,
    upgrade: Result<WebSocketUpgrade, WebSocketUpgradeRejection>,
) -> Response {
    let Ok(upgrade) = upgrade else {
        return StatusCode::NOT_FOUND.into_response();
    };

    // The client joins before the upgrade, so that a refusal can still be an HTTP status with a text.
    let accepted = async {
        let claims = signal.claims(&headers, &parameters)?;
        let request = || request(&path, &parameters);
        signal
            .accept(claims, request, client.0, Requester::Client)
            .await
    };
    match accepted.await {
        Ok(accepted) => limited(upgrade).on_upgrade(async move |socket| {
            signal
                .serve(accepted, Transport::WebSocket(Box::new(socket)))
                .await;
        }),
        Err(refusal) => {
            webrtc_limited(match refusal.0 {
                StatusCode::UNAUTHORIZED => WebrtcLimit::Token,
                StatusCode::TOO_MANY_REQUESTS => WebrtcLimit::JoinRate,
                _ => WebrtcLimit::Join,
            });
            refusal.into_response()
        }
    }
}

/// Limits the messages and buffers of a WebSocket.
pub(crate) fn limited(upgrade: WebSocketUpgrade) -> WebSocketUpgrade {
    upgrade
        .max_message_size(MAX_MESSAGE_LEN)
        .max_frame_size(MAX_MESSAGE_LEN)
        .read_buffer_size(READ_BUFFER)
        .write_buffer_size(WRITE_BUFFER)
}

fn request(path: &MatchedPath, parameters: &Parameters) -> Result<ClientRequest, Refusal> {
    if path.as_str().contains(PATH) {
        parameters.request()
    } else {
        parameters.older_request()
    }
}

impl Signal {
    /// The claims of the client's token; empty without a token. If the rooms are on an external LiveKit server, clients
    /// and workers are refused.
    pub(crate) fn claims(
        &self,
        headers: &HeaderMap,
        parameters: &Parameters,
    ) -> Result<Map<String, Value>, Refusal> {
        let authorization = headers
            .get(AUTHORIZATION)
            .and_then(|value| value.to_str().ok())
            .unwrap_or_default();
        let claims = self
            .keys
            .claims(authorization, &parameters.access_token)
            .map_err(|text| (StatusCode::UNAUTHORIZED, text))?;
        if let Some(claims) = &claims {
            let role = self.keys.role(issuer(claims)).unwrap_or_default();
            check_role(role, LEAST_ROLE).map_err(|error| (error.code.status(), error.message))?;
        }
        if claims.is_some()
            && let Err(error) = check_own_rooms(&self.rooms)
        {
            return Err((error.code.status(), error.message));
        }
        Ok(claims.unwrap_or_default())
    }
}
