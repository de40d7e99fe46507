//! The page of `tandem dev`, with which a browser joins rooms.

use axum::extract::{Path, State};
use axum::response::{Html, IntoResponse, Response};
use http::header::{ACCEPT, CACHE_CONTROL, CONTENT_TYPE};
use http::{HeaderMap, StatusCode};

use super::state::Http;

const INDEX: &str = include_str!("../page/index.html");
const STYLE: &str = include_str!("../page/page.css");
const SCRIPT: &str = include_str!("../page/page.js");
/// LiveKit's JavaScript SDK 2.25.0, as published (Apache-2.0).
const SDK: &str = include_str!("../page/livekit-client.umd.js");

/// Answers browsers with the page, and programs that check the node with `OK`.
pub(crate) async fn index(State(http): State<Http>, headers: HeaderMap) -> Response {
    let accept = headers.get(ACCEPT);
    let accept = accept.and_then(|accept| accept.to_str().ok());
    let is_browser = accept.is_some_and(|accept| accept.contains("text/html"));
    match http.test_phone.filter(|_| is_browser) {
        Some(phone) => Html(INDEX.replace("{test_phone}", &phone.to_string())).into_response(),
        None => "OK".into_response(),
    }
}

pub(crate) async fn file(State(http): State<Http>, Path(name): Path<String>) -> Response {
    let (kind, text) = match name.as_str() {
        "page.css" => ("text/css", STYLE),
        "page.js" => ("text/javascript", SCRIPT),
        "livekit-client.js" => ("text/javascript", SDK),
        _ => return StatusCode::NOT_FOUND.into_response(),
    };
    if http.test_phone.is_none() {
        return StatusCode::NOT_FOUND.into_response();
    }
    // A newer node may have a newer page.
    ([(CONTENT_TYPE, kind), (CACHE_CONTROL, "no-cache")], text).into_response()
}
