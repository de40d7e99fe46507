//! The watches as server-sent events (WHATWG HTML §9.2). The `id` is the revision or the resume token, so that browsers
//! resume by themselves.
//!
//! A *watch* is an endless response: `/v1/watch` streams the changes of the catalog, `/v1/watch/calls` the events of
//! calls, and `/v1/watch/gateways` the ready gateways. The event `resume` carries the error that ends a stream.

use std::convert::Infallible;

use axum::extract::{Request, State};
use axum::response::sse::{Event, Sse};
use axum::response::{IntoResponse, Response};
use futures::StreamExt as _;
use http::StatusCode;
use http::header::{HeaderName, HeaderValue};
use tandem_api_admin::Step;
use tandem_api_base::context::{Context, PROJECT};
use tandem_api_base::http_request::{access_token, header, query};
use tandem_api_base::{ApiError, Code};
use tandem_wire::admin::{
    ListGatewaysResponse, WatchCallsRequest, WatchCallsResponse, WatchRequest,
};

use super::state::Http;

/// Tells nginx not to buffer the events.
const UNBUFFERED: (HeaderName, HeaderValue) = (
    HeaderName::from_static("x-accel-buffering"),
    HeaderValue::from_static("no"),
);

/// `GET /v1/watch?from=REVISION`.
pub(crate) async fn watch(State(http): State<Http>, request: Request) -> Response {
    let context = match context(&http, &request) {
        Ok(context) => context,
        Err(text) => return (StatusCode::UNAUTHORIZED, text).into_response(),
    };
    let from = first(
        &query(request.uri(), "from"),
        header(request.headers(), "last-event-id"),
    );
    let opened = from.and_then(|from| {
        let all_projects = all_projects(&request)?;
        http.watchers
            .watch(&context, WatchRequest { from, all_projects })
    });
    let watch = match opened {
        Ok(watch) => watch,
        Err(error) => return refusal(error),
    };
    ([UNBUFFERED], Sse::new(watch.into_stream(event))).into_response()
}

/// `GET /v1/watch/calls?resume_token=TOKEN`.
pub(crate) async fn watch_calls(State(http): State<Http>, request: Request) -> Response {
    let context = match context(&http, &request) {
        Ok(context) => context,
        Err(text) => return (StatusCode::UNAUTHORIZED, text).into_response(),
    };
    // A reconnecting browser sends both values, and the last event ID is newer than the URL.
    let resume_token = match header(request.headers(), "last-event-id") {
        "" => query(request.uri(), "resume_token"),
        last_seen => last_seen.to_owned(),
    };
    let opened = all_projects(&request).and_then(|all_projects| {
        let wanted = WatchCallsRequest {
            resume_token,
            all_projects,
        };
        http.call_streams.open(&context, &wanted)
    });
    match opened {
        Ok(responses) => ([UNBUFFERED], Sse::new(responses.map(call_event))).into_response(),
        Err(error) => refusal(error),
    }
}

/// `GET /v1/watch/gateways?region=REGION`.
pub(crate) async fn watch_gateways(State(http): State<Http>, request: Request) -> Response {
    let context = match context(&http, &request) {
        Ok(context) => context,
        Err(text) => return (StatusCode::UNAUTHORIZED, text).into_response(),
    };
    let region = query(request.uri(), "region");
    match http.gateway_streams.open(&context, &region) {
        Ok(lists) => ([UNBUFFERED], Sse::new(lists.map(gateways_event))).into_response(),
        Err(error) => refusal(error),
    }
}

/// The error is the text for an invalid token.
fn context(http: &Http, request: &Request) -> Result<Context, String> {
    let authorization = header(request.headers(), "authorization");
    let caller = http
        .callers
        .caller(authorization, &access_token(request.uri()))?;
    let caller = caller
        .in_named_project(
            header(request.headers(), PROJECT),
            http.plane.cluster_catalog().projects(),
        )
        .map_err(|error| error.message)?;
    Ok(Context {
        caller,
        ..Context::default()
    })
}

/// The query parameter of that name; `false` if it is absent.
fn all_projects(request: &Request) -> Result<bool, ApiError> {
    match query(request.uri(), "all_projects").as_str() {
        "" | "false" => Ok(false),
        "true" => Ok(true),
        other => {
            let text = format!("all_projects: {other:?} is unknown: write true or false");
            Err(ApiError::invalid(text).with("field", "all_projects"))
        }
    }
}

/// The revision to begin with. A reconnecting browser sends both values, and the last event ID is newer than the URL.
fn first(from: &str, last_seen: &str) -> Result<u64, ApiError> {
    let number = |name: &'static str, text: &str| {
        text.parse::<u64>().map_err(|_| {
            ApiError::invalid(format!(
                "{name}: {text:?} is not a revision: send a whole number"
            ))
            .with("field", name)
        })
    };
    match (from, last_seen) {
        ("", "") => Ok(0),
        (from, "") => number("from", from),
        // The client has this revision already, and `from` names the first one to send.
        (_, last_seen) => Ok(number("Last-Event-ID", last_seen)?.saturating_add(1)),
    }
}

fn refusal(error: ApiError) -> Response {
    let is_full = error.code == Code::ResourceExhausted;
    let mut response = error.into_response();
    if is_full {
        // 429 would blame the client, but the node is full.
        *response.status_mut() = StatusCode::SERVICE_UNAVAILABLE;
    }
    response
}

fn event(step: Step) -> Result<Event, Infallible> {
    Ok(match step {
        Step::Change(change) => Event::default().id(change.revision.to_string()).data(
            serde_json::to_string(&change).expect("a message has a JSON form with text as keys"),
        ),
        Step::Heartbeat(_) => Event::default().comment("heartbeat"),
        Step::End(error) => Event::default().event("resume").data(error.body()),
    })
}

fn call_event(response: Result<WatchCallsResponse, ApiError>) -> Result<Event, Infallible> {
    Ok(match response {
        Ok(response) => Event::default().id(&response.resume_token).data(
            serde_json::to_string(&response).expect("a message has a JSON form with text as keys"),
        ),
        Err(error) => Event::default().event("resume").data(error.body()),
    })
}

/// The event needs no id, because each stream begins with the whole list.
fn gateways_event(list: Result<ListGatewaysResponse, ApiError>) -> Result<Event, Infallible> {
    Ok(match list {
        Ok(list) => Event::default().data(
            serde_json::to_string(&list).expect("a message has a JSON form with text as keys"),
        ),
        Err(error) => Event::default().event("resume").data(error.body()),
    })
}
