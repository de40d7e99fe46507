//! Twirp over HTTP.

use std::time::Duration;

use axum::response::{IntoResponse, Response};
use http::{HeaderMap, Method, StatusCode};
use tandem_api_base::context::Context;
use tandem_api_base::http_request::{
    MAX_ANONYMOUS_BODY_LEN, access_token, client_address, collected, discard, header, too_large,
};
use tandem_api_base::request::{Encoding, Request};
use tandem_api_base::timeouts::{MAX_TIMEOUT, default_timeout, too_slow};
use tandem_api_base::traced::traced;
use tandem_api_base::{ApiError, Code};
use tandem_telemetry::spans::{self, TRACEPARENT};

use super::state::Http;

/// Serves a request for `route`, which is the service, a slash and the method.
pub(super) async fn serve(
    http: &Http,
    route: &str,
    path: &str,
    request: axum::extract::Request,
) -> Response {
    let answered = respond(http, route, path, request).await;
    answered.unwrap_or_else(IntoResponse::into_response)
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
    if declared > http.limits.max_body {
        // With `Expect: 100-continue` the client has not sent its body, and reading would ask for it (RFC 9110
        // §10.1.1).
        if !parts.headers.contains_key("expect") {
            discard(&mut body).await;
        }
        return Ok(too_large());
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
        http.limits.max_body
    } else {
        http.limits.max_body.min(MAX_ANONYMOUS_BODY_LEN)
    };
    let timeout = requested_timeout(&parts.headers, default_timeout(method, http.limits.timeout));
    let client = client_address(&parts.extensions);
    let context = Context::read(caller, client, route, |name| header(&parts.headers, name))?;
    let context = context.with_timeout(timeout);
    // Reading the body counts towards the timeout, so that a slow sender cannot hold the request open.
    let answer = async {
        let body = match collected(&mut body, most).await {
            Ok(body) => body,
            Err(answer) => return answer,
        };
        let call = Request {
            encoding,
            body,
            context,
        };
        let no_handler = || bad_route(format!("no handler for path \"{path}\""));
        let span = spans::request(header(&parts.headers, TRACEPARENT));
        let answered = traced(span, async {
            http.dispatcher
                .serve((service, method), call)
                .ok_or_else(no_handler)?
                .await
        });
        Ok(answered.await?.into_response())
    };
    tokio::time::timeout(timeout, answer)
        .await
        .unwrap_or_else(|_| Err(too_slow()))
}

/// The timeout that the client sets, up to a limit, or the default.
fn requested_timeout(headers: &HeaderMap, default: Duration) -> Duration {
    let asked = header(headers, "x-twirp-timeout-ms").parse().ok();
    asked.map_or(default, |asked| {
        Duration::from_millis(asked).min(MAX_TIMEOUT)
    })
}
