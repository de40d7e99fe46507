//! The page of `tandem dev`, with which a browser calls the node and joins rooms. `web/` has its sources.

use axum::extract::{Path, State};
use axum::response::{Html, IntoResponse, Response};
use http::header::ACCEPT;
use http::{HeaderMap, StatusCode};

use super::console::static_file;
use super::state::Http;

const INDEX: &str = include_str!("../../assets/page.html");
const SCRIPT: &[u8] = include_bytes!("../../assets/page.js");
/// LiveKit's JavaScript SDK, as published (Apache-2.0).
const SDK: &[u8] = include_bytes!("../../assets/livekit-client.js");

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
    match (name.as_str(), http.test_phone) {
        ("page.js", Some(_)) => static_file("text/javascript", SCRIPT),
        ("livekit-client.js", Some(_)) => static_file("text/javascript", SDK),
        _ => StatusCode::NOT_FOUND.into_response(),
    }
}
