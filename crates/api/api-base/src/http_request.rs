//! Reads HTTP requests: headers, query parameters, and bodies within limits.

use std::net::IpAddr;
use std::time::Duration;

use axum::body::Body;
use axum::response::{IntoResponse, Response};
use bytes::{Buf, Bytes};
use http::{Extensions, HeaderMap, StatusCode, Uri};
use http_body_util::{BodyExt as _, LengthLimitError, Limited};
use tandem_catalog::{Actor, Origin};

use crate::auth::Caller;
use crate::context::NO_TEXT;
use crate::{ApiError, Code};

/// The longest body of a request without a token, which is refused in any case.
pub const MAX_ANONYMOUS_BODY_LEN: usize = 64 << 10;
/// The most bytes of a refused body that are read before the response.
const DISCARDED_BYTES: usize = 1 << 20;
/// The time limit for reading them.
const DISCARD_TIMEOUT: Duration = Duration::from_secs(1);

/// A header; empty if it is absent.
pub fn header<'a>(headers: &'a HeaderMap, name: &str) -> &'a str {
    headers
        .get(name)
        .map(|value| value.to_str().unwrap_or(NO_TEXT))
        .unwrap_or_default()
}

/// The peer of an HTTP connection, as an extension of its requests.
#[derive(Clone, Copy)]
pub struct ClientAddress(pub IpAddr);

/// The [`ClientAddress`] of a request.
pub fn client_address(extensions: &Extensions) -> Option<IpAddr> {
    extensions.get::<ClientAddress>().map(|client| client.0)
}

/// The requester of a download, as the history names it.
pub fn actor(caller: &Caller, extensions: &Extensions, headers: &HeaderMap) -> Actor {
    let origin = |client| Origin::new(client, &caller.identity, header(headers, "user-agent"));
    Actor {
        key: caller.key().into(),
        origin: client_address(extensions).map(origin),
        project: caller.project(),
    }
}

/// The token of clients that cannot set headers.
pub fn access_token(uri: &Uri) -> String {
    query(uri, "access_token")
}

/// A query parameter, not decoded; empty if it is absent.
pub fn query(uri: &Uri, name: &str) -> String {
    let mut pairs = uri.query().unwrap_or_default().split('&');
    let value = pairs.find_map(|pair| pair.strip_prefix(name)?.strip_prefix('='));
    value.unwrap_or_default().to_owned()
}

/// Reads a body of at most `max_len` bytes.
///
/// # Errors
/// [`body_too_large`], or `malformed` if the connection fails.
pub async fn read_body(mut body: Body, max_len: usize) -> Result<Bytes, ApiError> {
    match Limited::new(&mut body, max_len).collect().await {
        Ok(body) => Ok(body.to_bytes()),
        Err(error) if error.is::<LengthLimitError>() => {
            discard(&mut body).await;
            Err(body_too_large())
        }
        Err(_) => Err(ApiError::new(
            Code::Malformed,
            "the request body could not be read",
        )),
    }
}

/// Reads the rest of a refused body, within limits. A client that is still writing when the connection closes would
/// lose the response.
pub async fn discard(body: &mut Body) {
    let reading = async {
        let mut left = DISCARDED_BYTES;
        while let Some(Ok(frame)) = body.frame().await {
            let octets = frame.data_ref().map_or(0, Buf::remaining);
            left = match left.checked_sub(octets) {
                Some(left) => left,
                None => return,
            };
        }
    };
    // Slower clients may lose the response.
    let _ = tokio::time::timeout(DISCARD_TIMEOUT, reading).await;
}

/// The error for a body that is too long.
pub fn body_too_large() -> ApiError {
    ApiError::new(Code::OutOfRange, "the body is too large")
}

/// An error in Twirp's form, except that [`body_too_large`] is a 413 with plain text, as from LiveKit's server.
pub fn twirp_failure(error: ApiError) -> Response {
    if error == body_too_large() {
        return (StatusCode::PAYLOAD_TOO_LARGE, "request body too large").into_response();
    }
    error.into_response()
}
