//! Serves requests over HTTP, and those that other nodes forward.
//!
//! An HTTP request is matched to its endpoint and authenticated (`respond`). The `Forwarder` then has it served on this
//! node (`serve_here`) or on another one. Between nodes, a request has the *name* `METHOD path?query`.

use std::sync::Arc;

use axum::body::Body;
use axum::response::Response;
use bytes::Bytes;
use futures::future::BoxFuture;
use http::{StatusCode, Uri};
use tandem_api_base::call_scope::CallScope;
use tandem_api_base::commands::Commands;
use tandem_api_base::context::Context;
use tandem_api_base::forward::Forwarder;
use tandem_api_base::forward::other_nodes::is_unknown_call;
use tandem_api_base::http_request::{RequestLimits, client_address, collected, header};
use tandem_api_base::projects::PerProject;
use tandem_api_base::request::{Encoding, Reply, Request};
use tandem_api_base::timeouts::{ANSWER_TIMEOUT, too_slow};
use tandem_api_base::traced::{code_of, traced};
use tandem_api_base::{ApiError, Code, Handles};
use tandem_api_calls::EgressService;
use tandem_model::IdSuffix;
use tandem_telemetry::instruments::ApiRequest;
use tandem_telemetry::spans::{self, TRACEPARENT};

use crate::answer;
use crate::auth::VideoSdkKeys;
use crate::endpoints::{self, Handler, NoRoute, Resources, Route};
use crate::page::Query;
use crate::request::{RestRequest, SERVICE};

/// VideoSDK's API: authenticates a request, and serves it on this node or forwards it to the right one.
#[derive(Clone)]
pub struct VideoSdk {
    commands: Commands,
    forwarder: Forwarder,
    keys: VideoSdkKeys,
    resources: Arc<PerProject<Resources>>,
    scope: CallScope,
}

impl VideoSdk {
    /// VideoSDK's API for tokens of these keys.
    pub fn new(handles: &Handles, egress: EgressService, keys: VideoSdkKeys) -> Self {
        let resources = {
            let keys = keys.clone();
            Arc::new(PerProject::new(handles, move |handles| {
                Resources::new(handles, egress.clone(), &keys)
            }))
        };
        Self {
            commands: handles.commands.clone(),
            forwarder: handles.forwarder.clone(),
            keys,
            resources,
            scope: handles.call_scope.clone(),
        }
    }

    /// Serves a path under `/v2/`.
    ///
    /// Boxed, so that its code is compiled in this crate.
    pub fn serve<'a>(
        &'a self,
        path: &'a str,
        request: axum::extract::Request,
        limits: RequestLimits,
    ) -> BoxFuture<'a, Response> {
        Box::pin(self.serve_http(path, request, limits))
    }

    /// Serves the request of another node on this one. `method` is its name between nodes.
    pub fn serve_for_node<'a>(
        &'a self,
        method: &'a str,
        call: Request,
    ) -> BoxFuture<'a, Result<Reply, ApiError>> {
        Box::pin(self.serve_here(method, call))
    }

    async fn serve_http(
        &self,
        path: &str,
        request: axum::extract::Request,
        limits: RequestLimits,
    ) -> Response {
        let suffix = IdSuffix::from_random(rand::random());
        let request_id = suffix.as_str();
        match self.respond(path, request, limits).await {
            Ok((status, reply)) => answer::success(status, reply, request_id),
            Err(error) => {
                // Only the code is logged, because the text may quote a phone number.
                tracing::debug!(
                    request = request_id,
                    code = error.code.name(),
                    "request failed"
                );
                answer::failure(&error, request_id)
            }
        }
    }

    async fn respond(
        &self,
        path: &str,
        request: axum::extract::Request,
        limits: RequestLimits,
    ) -> Result<(StatusCode, Reply), ApiError> {
        let (parts, body) = request.into_parts();
        let Route { endpoint, .. } =
            endpoints::find(parts.method.as_str(), path).map_err(no_route)?;
        let status = endpoint.operation.status();
        if let Handler::Public(handler) = endpoint.handler {
            // A token is optional here, and only selects the project.
            let caller = self
                .keys
                .caller(header(&parts.headers, "authorization"))
                .unwrap_or_default();
            return Ok((status, handler(&*self.resources.of(&caller)?)?));
        }
        let caller = self.keys.caller(header(&parts.headers, "authorization"))?;
        let timeout = if endpoint.operation.waits_for_answer() {
            limits.timeout.max(ANSWER_TIMEOUT)
        } else {
            limits.timeout
        };
        // Nodes forward a request by name and body, so the name must carry the method, the path and the query.
        let name = request_name(parts.method.as_str(), path, &parts.uri);
        let client = client_address(&parts.extensions);
        let context = Context::read(caller, client, &name, |name| header(&parts.headers, name))?;
        let context = context.with_timeout(timeout);
        // The timeout includes reading the body, which a client could otherwise delay for ever.
        let answered = async {
            let call = Request {
                encoding: Ok(Encoding::Json),
                body: read_body(body, limits.max_body).await?,
                context,
            };
            let here = |call| self.serve_here(&name, call);
            let forwarder = &self.forwarder;
            let span = spans::request(header(&parts.headers, TRACEPARENT));
            let request = ApiRequest::begin(SERVICE, format!("{:?}", endpoint.operation));
            let served = traced(span, forwarder.serve((SERVICE, &name), call, here)).await;
            request.answered(code_of(&served));
            served
        };
        let reply = tokio::time::timeout(timeout, answered)
            .await
            .unwrap_or_else(|_| Err(too_slow()))?;
        Ok((status, reply))
    }

    /// Serves one request on this node. `name` consists of its method, path and query.
    async fn serve_here(&self, name: &str, call: Request) -> Result<Reply, ApiError> {
        let unknown = || no_route(NoRoute::Path);
        let (method, rest) = name.split_once(' ').ok_or_else(unknown)?;
        let (path, query) = rest.split_once('?').ok_or_else(unknown)?;
        let Route { endpoint, id } = endpoints::find(method, path).map_err(no_route)?;
        spans::method(SERVICE, format_args!("{:?}", endpoint.operation));
        self.commands.wait_for_revision(&call.context).await?;
        if method != "GET" && self.scope.limits(&call.context.caller) {
            // The handler reports a body that is not JSON.
            let json = serde_json::from_slice(&call.body).unwrap_or_default();
            self.scope.check_request(&call.context, &json).await?;
        }
        let is_write = method != "GET" && !endpoint.operation.runs_on_any_node();
        let request = RestRequest {
            name,
            id: &id,
            query: Query::read(query),
            context: call.context,
            body: &call.body,
        };
        let reply = self.reply(endpoint.handler, &request);
        if is_write {
            return self.commands.decide_here(&request.context, reply).await;
        }
        reply.await
    }

    /// Runs the handler. If the request concerns a phone call that this node does not know, the other nodes are asked.
    async fn reply(&self, handler: Handler, request: &RestRequest<'_>) -> Result<Reply, ApiError> {
        let resources = self.resources.of(&request.context.caller)?;
        let reply = match handler {
            Handler::Public(handler) => handler(&resources),
            Handler::Authenticated(handler) => handler(&resources, request).await,
        };
        match reply {
            Err(error) if is_unknown_call(&error) => {
                let named = (SERVICE, request.name);
                let forwarder = &self.forwarder;
                forwarder
                    .to_call_node(named, &request.to_call(), error)
                    .await
            }
            reply => reply,
        }
    }
}

async fn read_body(mut body: Body, max_len: usize) -> Result<Bytes, ApiError> {
    match collected(&mut body, max_len).await {
        Ok(bytes) => Ok(bytes),
        // The ready-made response is plain text, but the errors of this API are JSON.
        Err(Ok(_)) => Err(ApiError::new(Code::OutOfRange, "the body is too large")),
        Err(Err(error)) => Err(error),
    }
}

fn no_route(fault: NoRoute) -> ApiError {
    match fault {
        NoRoute::Path => ApiError::new(
            Code::NotFound,
            "unknown path: /v2/openapi.json lists all paths",
        ),
        NoRoute::Method => ApiError::new(Code::BadRoute, "this path does not support this method"),
    }
}

/// The request's name between nodes.
fn request_name(method: &str, path: &str, uri: &Uri) -> String {
    let query = uri.query().unwrap_or_default();
    format!("{method} {path}?{query}")
}
