//! Serves requests over HTTP, and those that other nodes forward.
//!
//! `respond` authenticates a client's request and reads its body. `serve_here` then runs the handler of `calls.rs`, and
//! asks the other nodes if this one does not have the phone call. Between nodes, a request's *name* is its HTTP method,
//! a blank and its path.

use std::sync::Arc;

use axum::body::Body;
use axum::response::{IntoResponse as _, Response};
use futures::future::BoxFuture;
use http::Method;
use http::request::Parts;
use serde::Serialize;
use tandem_api_base::auth::{Caller, Keys};
use tandem_api_base::commands::Commands;
use tandem_api_base::context::Context;
use tandem_api_base::forward::Forwarder;
use tandem_api_base::forward::other_nodes::is_unknown_call;
use tandem_api_base::http_request::{RequestLimits, client_address, collected, header};
use tandem_api_base::projects::PerProject;
use tandem_api_base::request::{Encoding, Reply, Request};
use tandem_api_base::timeouts::too_slow;
use tandem_api_base::traced::{code_of, traced};
use tandem_api_base::{ApiError, Code, Handles};
use tandem_api_calls::EgressService;
use tandem_api_calls::ProjectService;
use tandem_call_store::CallStore;
use tandem_telemetry::instruments::ApiRequest;
use tandem_telemetry::spans::{self, TRACEPARENT};

use crate::accounts::Accounts;
use crate::auth;
use crate::calls::Calls;
use crate::endpoint::{Endpoint, project_of};
use crate::error::failure;
use crate::form::Form;
use crate::numbers::Numbers;
use crate::recordings::Recordings;

/// The service name of these requests in metrics, and between nodes.
pub const SERVICE: &str = "twilio.v2010";

/// Twilio's REST API: authenticates a request, and serves it on this node or on that of its call.
#[derive(Clone)]
pub struct Twilio {
    keys: Keys,
    commands: Commands,
    forwarder: Forwarder,
    resources: Arc<PerProject<Resources>>,
}

/// The resources of one project.
struct Resources {
    calls: Arc<Calls>,
    recordings: Recordings,
    numbers: Numbers,
    accounts: Accounts,
}

impl Twilio {
    /// Twilio's API for the holders of these keys.
    #[must_use]
    pub fn new(handles: &Handles, egress: EgressService, store: CallStore, keys: Keys) -> Self {
        let resources = move |handles: &Handles| {
            let calls = Arc::new(Calls::new(handles));
            Resources {
                recordings: Recordings::new(Arc::clone(&calls), egress.clone()),
                numbers: Numbers::new(handles),
                accounts: Accounts::new(ProjectService::new(handles, store.clone())),
                calls,
            }
        };
        Self {
            keys,
            commands: handles.commands.clone(),
            forwarder: handles.forwarder.clone(),
            resources: Arc::new(PerProject::new(handles, resources)),
        }
    }

    /// Authenticates by the value of `Authorization`.
    ///
    /// # Errors
    /// `unauthenticated`.
    pub fn caller(&self, authorization: &str, path: &str) -> Result<Caller, ApiError> {
        // The key of the main account acts in a subaccount by naming it in the path.
        auth::caller(&self.keys, authorization)?.in_project(&project_of(path))
    }

    /// Serves a path after [`PATH_PREFIX`](crate::PATH_PREFIX).
    ///
    /// Boxed, so that its code is compiled in this crate.
    pub fn serve<'a>(
        &'a self,
        path: &'a str,
        request: axum::extract::Request,
        limits: RequestLimits,
    ) -> BoxFuture<'a, Response> {
        Box::pin(async move {
            let (parts, body) = request.into_parts();
            // The timeout includes reading the body, which a client could otherwise delay for ever.
            let responding = self.respond(path, &parts, body, limits);
            let responded = tokio::time::timeout(limits.timeout, responding).await;
            responded
                .unwrap_or_else(|_| Err(too_slow()))
                .unwrap_or_else(|error| {
                    // Only the code is logged, because the text may quote a phone number.
                    tracing::debug!(
                        code = error.code.name(),
                        "a request of Twilio's API has failed"
                    );
                    failure(&error)
                })
        })
    }

    /// Serves the request of another node on this one. `name` is its name between nodes.
    pub fn serve_for_node<'a>(
        &'a self,
        name: &'a str,
        call: Request,
    ) -> BoxFuture<'a, Result<Reply, ApiError>> {
        Box::pin(self.serve_here(name, call))
    }

    async fn respond(
        &self,
        path: &str,
        parts: &Parts,
        mut body: Body,
        limits: RequestLimits,
    ) -> Result<Response, ApiError> {
        let header = |name| header(&parts.headers, name);
        let caller = self.caller(header("authorization"), path)?;
        // Nodes forward a request by name and body, so the name must carry the method and the path.
        let name = format!("{} {path}", parts.method);
        let endpoint = Endpoint::find(&name)?;
        let context = Context::read(caller, client_address(&parts.extensions), &name, header)?;
        let body = collected(&mut body, limits.max_body)
            .await
            .map_err(|refusal| {
                // The ready-made response is plain text, but the errors of this API are JSON.
                let too_large = || ApiError::new(Code::OutOfRange, "the body is too large");
                refusal.err().unwrap_or_else(too_large)
            })?;
        // A query has the form of a body, and travels to other nodes as one.
        let body = match parts.uri.query() {
            Some(query) if parts.method == Method::GET => query.to_owned().into(),
            Some(_) | None => body,
        };
        let call = Request {
            encoding: Ok(Encoding::Json),
            body,
            context: context.with_timeout(limits.timeout),
        };

        let request = ApiRequest::begin(SERVICE, endpoint.label());
        let here = |call| self.serve_here(&name, call);
        let serving = self.forwarder.serve((SERVICE, &name), call, here);
        let served = traced(spans::request(header(TRACEPARENT)), serving).await;
        request.answered(code_of(&served));
        Ok((endpoint.status(), served?).into_response())
    }

    /// Serves one request on this node. If that does not have the request's call, the other nodes are asked.
    async fn serve_here(&self, name: &str, call: Request) -> Result<Reply, ApiError> {
        let endpoint = Endpoint::find(name)?;
        spans::method(SERVICE, endpoint.label());
        self.commands.wait_for_revision(&call.context).await?;
        if let Endpoint::UpdateNumber(_) | Endpoint::CreateAccount | Endpoint::UpdateAccount(_) =
            endpoint
        {
            return self
                .commands
                .decide_here(&call.context, self.reply(endpoint, &call))
                .await;
        }
        match self.reply(endpoint, &call).await {
            Err(error) if is_unknown_call(&error) => {
                self.forwarder
                    .to_call_node((SERVICE, name), &call, error)
                    .await
            }
            reply => reply,
        }
    }

    async fn reply(&self, endpoint: Endpoint<'_>, call: &Request) -> Result<Reply, ApiError> {
        let context = &call.context;
        let mut form = Form::decode(&call.body)?;
        let resources = self.resources.of(&context.caller)?;
        let Resources {
            calls,
            recordings,
            numbers,
            accounts,
        } = &*resources;
        let body = match endpoint {
            Endpoint::CreateCall => json(&calls.create(context, &mut form).await?),
            Endpoint::UpdateCall(sid) => json(&calls.update(context, sid, &mut form).await?),
            Endpoint::FetchCall(sid) => json(&calls.fetch(context, sid)?),
            Endpoint::StopStream(call, name) => {
                json(&calls.stop_stream(context, call, name, &mut form).await?)
            }
            Endpoint::StartRecording(call) => {
                json(&recordings.start(context, call, &mut form).await?)
            }
            Endpoint::UpdateRecording(call, sid) => {
                json(&recordings.update(context, call, sid, &mut form).await?)
            }
            Endpoint::ListRecordings(call) => {
                json(&recordings.list(context, call, &mut form).await?)
            }
            Endpoint::FetchRecording(sid) => json(&recordings.fetch(context, sid).await?),
            Endpoint::DeleteRecording(sid) => {
                recordings.delete(context, sid).await.map(|()| Vec::new())?
            }
            Endpoint::CreateAccount => json(&accounts.create(context, &mut form).await?),
            Endpoint::ListAccounts => json(&accounts.list(context, &mut form).await?),
            Endpoint::FetchAccount(sid) => json(&accounts.fetch(context, sid).await?),
            Endpoint::UpdateAccount(sid) => json(&accounts.update(context, sid, &mut form).await?),
            Endpoint::ListUsage(sid) => json(&accounts.usage(context, sid, &mut form).await?),
            Endpoint::ListNumbers => json(&numbers.list(context, &mut form)?),
            Endpoint::FetchNumber(sid) => json(&numbers.fetch(context, sid)?),
            Endpoint::UpdateNumber(sid) => json(&numbers.update(context, sid, &mut form).await?),
        };
        Ok(Reply {
            encoding: Encoding::Json,
            body: body.into(),
            revision: None,
            warnings: form.into_warnings(),
        })
    }
}

fn json(resource: &impl Serialize) -> Vec<u8> {
    serde_json::to_vec(resource).expect("texts have a JSON form")
}
