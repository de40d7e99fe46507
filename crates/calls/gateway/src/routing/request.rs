//! Writes the request of a routing callback, in the form of LiveKit's webhooks so that its SDKs can verify it.

use std::collections::BTreeMap;
use std::net::IpAddr;

use http::Request;
use http::header::CONTENT_TYPE;
use serde::Serialize;
use tandem_model::{Timestamp, WebhookUrl};
use tandem_signing::UnsignedRequest;

/// Not `application/json`, so that web frameworks leave the body unparsed for its verification.
const WEBHOOK_JSON: &str = "application/webhook+json";

/// The facts of a call, with the names of its record. Those that would show a hidden number are empty.
#[derive(Serialize)]
pub(crate) struct CallToRoute<'a> {
    pub(crate) call_id: &'a str,
    pub(crate) from: &'a str,
    pub(crate) to: &'a str,
    pub(crate) number_is_hidden: bool,
    pub(crate) participant_identity: &'a str,
    pub(crate) source_ip: Option<IpAddr>,
    pub(crate) transport: &'a str,
    pub(crate) trunk_id: &'a str,
    pub(crate) rule_id: &'a str,
    pub(crate) sip_account_id: &'a str,
    pub(crate) headers: BTreeMap<String, String>,
}

/// The SDKs read the first three fields as a `WebhookEvent`, and ignore the call.
#[derive(Serialize)]
struct Body<'a> {
    event: &'static str,
    id: &'a str,
    /// A string, as JSON has the 64-bit numbers of protobuf.
    created_at: String,
    call: &'a CallToRoute<'a>,
}

/// Fails for a URL that HTTP cannot carry.
pub(crate) fn unsigned(
    url: &WebhookUrl,
    call: &CallToRoute<'_>,
    now: Timestamp,
) -> http::Result<UnsignedRequest> {
    let now_s = now.unix_nanos / 1_000_000_000;
    let body = Body {
        event: "call_routing",
        id: call.call_id,
        created_at: now_s.to_string(),
        call,
    };
    let body = serde_json::to_vec(&body).expect("all keys are strings");
    let scheme = if url.is_secure() { "https" } else { "http" };
    Request::post(format!("{scheme}://{}{}", url.authority(), url.target()))
        .header(CONTENT_TYPE, WEBHOOK_JSON)
        .body(body.into())
        .map(UnsignedRequest::livekit)
}
