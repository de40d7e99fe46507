//! Twirp over HTTP.

use std::time::Duration;

use axum::response::{IntoResponse, Response};
use http::{Method, StatusCode};
use tandem_api_base::context::Context;
use tandem_api_base::http_request::{
    MAX_ANONYMOUS_BODY_LEN, access_token, body_too_large, client_address, discard, header,
    read_body, twirp_failure,
};
use tandem_api_base::methods::dispatcher::RequestHead;
use tandem_api_base::request::Encoding;
use tandem_api_base::{ApiError, Code};
use tandem_telemetry::spans::TRACEPARENT;

use super::state::Http;

/// Serves a request for `route`, which is the service, a slash and the method.
pub(super) async fn serve(
    http: &Http,
    route: &str,
    path: &str,
    request: axum::extract::Request,
) -> Response {
    let answered = respond(http, route, path, request).await;
    answered.unwrap_or_else(twirp_failure)
}

async fn respond(
    http: &Http,
    route: &str,
    path: &str,
    request: axum::extract::Request,
) -> Result<Response, ApiError> {
    let (parts, mut body) = request.into_parts();
    let bad_route = |text: String| {
        ApiError::new(Code::BadRoute, text)
            .with("twirp_invalid_route", format!("{} {}", parts.method, path))
    };
    let declared = header(&parts.headers, "content-length")
        .parse::<usize>()
        .unwrap_or(0);
    if declared > http.max_body {
        // With `Expect: 100-continue` the client has not sent its body, and reading would ask for it (RFC 9110
        // §10.1.1).
        if !parts.headers.contains_key("expect") {
            discard(&mut body).await;
        }
        return Err(body_too_large());
    }
    let caller = match http.callers.caller(
        header(&parts.headers, "authorization"),
        &access_token(&parts.uri),
    ) {
        Ok(caller) => caller,
        // Plain text and not a Twirp error, as from LiveKit's server.
        Err(text) => return Ok((StatusCode::UNAUTHORIZED, text).into_response()),
    };
    if parts.method != Method::POST {
        return Err(bad_route(format!(
            "unsupported method \"{}\" (only POST is allowed)",
            parts.method
        )));
    }
    let (service, method) = route.split_once('/').unwrap_or((route, ""));
    let content_type = header(&parts.headers, "content-type");
    // No `?`: an unknown method is reported before an unknown content type.
    let encoding = Encoding::from_content_type(content_type)
        .ok_or_else(|| bad_route(format!("unexpected Content-Type: \"{content_type}\"")));
    let most = if caller.is_known() {
        http.max_body
    } else {
        http.max_body.min(MAX_ANONYMOUS_BODY_LEN)
    };
    let client = client_address(&parts.extensions);
    let context = Context::read(
        caller,
        http.plane.cluster_catalog().projects(),
        client,
        route,
        |name| header(&parts.headers, name),
    )?;
    let Some(entry) = http.dispatcher.find_rpc((service, method)) else {
        discard(&mut body).await;
        return Err(bad_route(format!("no handler for path \"{path}\"")));
    };
    let head = RequestHead {
        name: method,
        context,
        encoding,
        timeout: header(&parts.headers, "x-twirp-timeout-ms")
            .parse()
            .ok()
            .map(Duration::from_millis),
        traceparent: header(&parts.headers, TRACEPARENT),
    };
    let body = Box::pin(read_body(body, most));
    Ok(http
        .dispatcher
        .serve(entry, head, body)
        .await?
        .into_response())
}
