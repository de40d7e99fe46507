//! Applies the limits to the requests of all protocols.
//!
//! The credentials are classified as valid, missing or forged, and the `Limiter` then admits, delays or refuses the
//! request. A *stranger* is a client without a valid token. Its request is still passed on, with a time limit, and the
//! handler decides whether it needs a token.

use std::sync::Arc;
use std::time::Duration;

use axum::extract::{Request, State};
use axum::middleware::Next;
use axum::response::{IntoResponse, Response};
use http::header::RETRY_AFTER;
use http::{HeaderValue, Method, StatusCode};
use tandem_api_base::http_request::{ClientAddress, discard, header};
use tandem_api_base::{ApiError, Code};
use tandem_model::{ApiKeyId, IdSuffix};
use tandem_tcp_io::Connection;
use tandem_telemetry::instruments;
use tokio::time::{sleep, timeout};

use super::credentials::{Credentials, is_for_twilio, is_for_videosdk, proof};
use super::limiter::{Limited, Limiter};
use super::metrics::is_for_metrics;

/// The delay of a stranger's refusal. An immediate one would only bring its next request sooner.
const REFUSAL_DELAY: Duration = Duration::from_millis(200);
/// The time for a request without a valid token to send its body.
const ANONYMOUS_TIMEOUT: Duration = Duration::from_secs(5);
/// The same for a step of a sign-in, which also waits for the identity provider.
const SIGN_IN_TIMEOUT: Duration = Duration::from_secs(20);

/// Marks a request with a valid token, as its extension.
#[derive(Clone, Copy)]
pub(crate) struct Authenticated;

/// Applies the limits to a request before its body is read.
pub(crate) async fn limit(
    State(limiter): State<Arc<Limiter>>,
    mut request: Request,
    next: Next,
) -> Response {
    let connection = request.extensions().get::<Connection>().cloned();
    let connection = connection.expect("every listener adds the connection to its requests");
    let forwarded_for = request
        .headers()
        .get_all("x-forwarded-for")
        .into_iter()
        .map(HeaderValue::as_bytes);
    let client = limiter
        .proxies
        .client(connection.peer().ip(), forwarded_for);
    request.extensions_mut().insert(ClientAddress(client));
    let credentials = match authenticate(&limiter, &mut request).await {
        Ok(credentials) => credentials,
        Err(error) => {
            let response = in_protocol(&request, error);
            discard(request.body_mut()).await;
            return response;
        }
    };
    let is_valid = matches!(credentials, Credentials::Valid(_));
    match limiter.admit(&credentials, client.into(), &connection) {
        Ok(Duration::ZERO) => {}
        Ok(delay) => sleep(delay).await,
        Err(limited) => {
            let response = refusal(&request, limited);
            discard(request.body_mut()).await;
            if !is_valid {
                sleep(REFUSAL_DELAY).await;
            }
            return response;
        }
    }
    if is_for_metrics(&request) {
        let verifier = &limiter.verifier;
        let caller = verifier.caller(&request).ok().filter(|_| is_valid);
        if let Some(refusal) = verifier.metrics.refusal(&request, client, caller.as_ref()) {
            return refusal;
        }
    }
    if is_valid {
        request.extensions_mut().insert(Authenticated);
        return next.run(request).await;
    }
    serve_anonymous(request, next, &connection).await
}

async fn authenticate(limiter: &Limiter, request: &mut Request) -> Result<Credentials, ApiError> {
    let credentials = limiter.verifier.current_credentials(request).await?;
    if matches!(credentials, Credentials::Forged)
        && let Some((key, _)) = proof(request)
        && ApiKeyId::is_generated(&key)
    {
        // The key may be new, and on its way to this node. Until that is known, its token is not counted as forged.
        limiter.key_lookup.for_client(&key).await?;
        return limiter.verifier.current_credentials(request).await;
    }
    Ok(credentials)
}

async fn serve_anonymous(request: Request, next: Next, connection: &Connection) -> Response {
    // A signed link has no token, and its file may take longer than a stranger is given.
    let is_download =
        request.method() == Method::GET && request.uri().path().starts_with("/v1/recordings/");
    let limit = if request.uri().path().starts_with("/v1/sign-in/") {
        SIGN_IN_TIMEOUT
    } else {
        ANONYMOUS_TIMEOUT
    };
    let response = if is_download {
        next.run(request).await
    } else {
        timeout(limit, next.run(request))
            .await
            .unwrap_or_else(|_| StatusCode::REQUEST_TIMEOUT.into_response())
    };
    // Signed links and WebSockets have checked credentials of their own.
    // `verify` keeps the connections of strangers from evicting this one.
    if response.status() == StatusCode::SWITCHING_PROTOCOLS
        || (is_download && response.status().is_success())
    {
        connection.verify();
    }
    response
}

fn refusal(request: &Request, limited: Limited) -> Response {
    instruments::api_limited(limited.limit);
    let error = ApiError::new(Code::ResourceExhausted, limited.text)
        .with("limit", limited.limit)
        .retry_after(limited.retry_after);
    let mut response = in_protocol(request, error);
    // `Retry-After` has whole seconds (RFC 9110 §10.2.3), and 0 would invite an immediate retry.
    response
        .headers_mut()
        .insert(RETRY_AFTER, limited.retry_after.as_secs().max(1).into());
    response
}

/// The error in the form of the request's protocol.
fn in_protocol(request: &Request, error: ApiError) -> Response {
    if header(request.headers(), "content-type").starts_with("application/grpc") {
        tonic::Status::from(error).into_http()
    } else if is_for_videosdk(request) {
        tandem_api_videosdk::failure(&error, IdSuffix::from_random(rand::random()).as_str())
    } else if is_for_twilio(request) {
        tandem_api_twilio::failure(&error)
    } else {
        error.into_response()
    }
}
