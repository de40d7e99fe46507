//! The way from an HTTP request to the dispatcher, for all REST APIs.

use axum::body::Body;
use axum::response::{IntoResponse as _, Response};
use bytes::Bytes;
use http::request::Parts;
use tandem_telemetry::spans::TRACEPARENT;

use super::dispatcher::{Dispatcher, RequestHead};
use super::route::{RequestLine, Route};
use crate::ApiError;
use crate::auth::Caller;
use crate::context::Context;
use crate::http_request::{client_address, header, read_body};
use crate::request::Encoding;

/// The parts in which REST APIs differ. The handlers in their rows decode requests and encode answers.
pub trait Dialect: Send + Sync {
    /// The service name of its rows.
    fn service(&self) -> &'static str;

    /// The place of a query in a request between nodes.
    fn query_place(&self) -> QueryPlace;

    /// Verifies the value of `Authorization`.
    ///
    /// # Errors
    /// If it is missing or wrong.
    fn authenticate(&self, authorization: &str, path: &str) -> Result<Caller, ApiError>;

    /// The error for a request without a row. It gets the credentials, because some APIs check those first.
    fn no_route(&self, authorization: &str, path: &str) -> ApiError;

    /// Completes a successful response, or writes an error.
    fn respond(&self, served: Result<Response, ApiError>) -> Response;
}

/// Nodes forward a request by name and body, so one of the two must carry the query. Releases must agree on which.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum QueryPlace {
    /// The name is `METHOD path?query`.
    Name,
    /// The name is `METHOD path`, and the query of a `GET` is its body.
    Body,
}

impl Dispatcher {
    /// Serves a request for `path`, which follows the prefix of the dialect. `max_body` is in bytes.
    pub async fn serve_rest(
        &self,
        dialect: &dyn Dialect,
        path: &str,
        request: http::Request<Body>,
        max_body: usize,
    ) -> Response {
        let (parts, body) = request.into_parts();
        let line = RequestLine {
            verb: parts.method.as_str(),
            path,
            query: parts.uri.query().unwrap_or_default(),
        };
        dialect.respond(
            self.try_rest(dialect, line, &parts, read_body(body, max_body))
                .await,
        )
    }

    async fn try_rest(
        &self,
        dialect: &dyn Dialect,
        line: RequestLine<'_>,
        parts: &Parts,
        body: impl Future<Output = Result<Bytes, ApiError>> + Send,
    ) -> Result<Response, ApiError> {
        let RequestLine { verb, path, query } = line;
        let header = |name| header(&parts.headers, name);
        let (entry, route) = self
            .find_route(dialect.service(), line)
            .ok_or_else(|| dialect.no_route(header("authorization"), path))?;
        let caller = match dialect.authenticate(header("authorization"), path) {
            // Credentials are optional here, and only select the project.
            Err(_) if route.is_public => Caller::default(),
            caller => caller?,
        };
        let warnings = route.check_query(query)?;
        let name = match dialect.query_place() {
            QueryPlace::Name => format!("{verb} {path}?{query}"),
            QueryPlace::Body => format!("{verb} {path}"),
        };
        let head = RequestHead {
            name: &name,
            context: Context::read(
                caller,
                self.cluster_catalog().projects(),
                client_address(&parts.extensions),
                &name,
                header,
            )?,
            encoding: Ok(Encoding::Json),
            timeout: None,
            traceparent: header(TRACEPARENT),
        };
        let body = handler_body(route, dialect.query_place(), query, body);
        let mut reply = self.serve(entry, head, Box::pin(body)).await?;
        // A handler that reads the query as a form warns about the same parameters.
        reply.warnings.retain(|warning| !warnings.contains(warning));
        reply.warnings.extend(warnings);
        Ok((route.status, reply).into_response())
    }
}

/// The body as the handler and other nodes get it.
async fn handler_body(
    route: &Route,
    place: QueryPlace,
    query: &str,
    body: impl Future<Output = Result<Bytes, ApiError>>,
) -> Result<Bytes, ApiError> {
    // A client without credentials must not make this node buffer anything.
    if route.is_public {
        return Ok(Bytes::new());
    }
    let body = body.await?;
    route.check_body(&body)?;
    if place == QueryPlace::Body && route.verb == "GET" {
        return Ok(query.to_owned().into());
    }
    Ok(body)
}
