//! HTTP requests that calls send to the servers of applications, without blocking their SIP thread.

mod attempt;
mod form;
mod queue;
mod rule_documents;

use std::pin::{Pin, pin};
use std::sync::Arc;
use std::time::{Duration, Instant};

use bytes::Bytes;
use http::uri::Authority;
use http::{HeaderMap, Response, StatusCode};
use tandem_http_client::{HttpClient, RequestError};
use tandem_model::StepError;
use tandem_pools::{Pool, PoolKind};
use tandem_signing::{SignError, Signer, SigningKeys, UnsignedRequest};
use tandem_tasks::Spawner;
use tandem_telemetry::spans;
use tokio::task::AbortHandle;
use tracing::{Instrument as _, Span};

pub(crate) use self::attempt::Page;
pub(crate) use self::form::{Fields, FormRequest, field, sids};
pub(crate) use self::queue::CallbackQueue;
use self::rule_documents::RuleDocuments;

/// How often unused connections are closed.
const SWEEP_INTERVAL: Duration = Duration::from_secs(5);

/// The most requests under way at a node. Each has a socket.
const MAX_REQUESTS: usize = 8_192;
/// The most requests that wait for their next attempt.
const MAX_RETRIES: usize = 4_096;

/// Sends requests to URLs that API clients have chosen, under the network rules of webhooks.
#[derive(Clone)]
pub struct Callbacks(Arc<Inner>);

struct Inner {
    http: Arc<HttpClient>,
    keys: SigningKeys,
    requests: Pool,
    retries: Pool,
    documents: RuleDocuments,
    tasks: Spawner,
}

/// A request that is under way. Dropping it aborts the request.
#[must_use = "dropping it aborts the request"]
pub struct PendingCallback(Option<AbortHandle>);

/// Why a request has no response. The texts contain nothing of the URL or the response, so records may have them.
#[derive(Debug, thiserror::Error)]
pub enum CallbackError {
    /// The request was not sent, because its API key or its server has its share of the node's requests.
    #[error("too many requests are under way")]
    Busy,
    /// The request was not repeated.
    #[error("the node is shutting down")]
    Stopping,
    /// The response was not complete within this time.
    #[error("the server has not responded within {0:?}")]
    Late(Duration),
    /// The server's address is forbidden or unreachable, or its response is broken or too long.
    #[error("the server has failed: {0}")]
    Request(#[from] RequestError),
    /// The request cannot be written, as for a redirection to another scheme.
    #[error("the URL is not valid for HTTP")]
    InvalidUrl,
    /// The request was not sent, because its API key cannot sign.
    #[error(transparent)]
    Unsigned(#[from] SignError),
}

impl Callbacks {
    /// The shutdown of `tasks` lets the requests that are under way finish.
    #[must_use]
    pub fn start(http: HttpClient, keys: SigningKeys, tasks: &Spawner) -> Self {
        let http = Arc::new(http);
        tasks.spawn(
            "idle connections of callbacks",
            close_idle_connections(Arc::clone(&http)),
        );
        Self(Arc::new(Inner {
            http,
            keys,
            requests: Pool::new(PoolKind::Callbacks, MAX_REQUESTS),
            retries: Pool::new(PoolKind::Retries, MAX_RETRIES),
            documents: RuleDocuments::default(),
            tasks: tasks.clone(),
        }))
    }

    /// The keys that sign requests.
    #[must_use]
    pub fn keys(&self) -> &SigningKeys {
        &self.0.keys
    }

    /// The client of the requests, whose idle connections are closed in time.
    #[must_use]
    pub fn http(&self) -> &Arc<HttpClient> {
        &self.0.http
    }

    /// The inline TwiML that rules have in place of a voice URL.
    pub(crate) fn rule_documents(&self) -> &RuleDocuments {
        &self.0.documents
    }

    /// Signs and sends a request, once. Never blocks, and works on any thread.
    ///
    /// `timeout` runs from the signature to the end of the response. The body of a response has at most `max_body` octets. The request is traced as `span`.
    ///
    /// `on_done` also gets the part of the body that has arrived, even if the request has failed. It must not block. It runs on the runtime. It may still run just after the request was aborted.
    pub fn send(
        &self,
        request: UnsignedRequest,
        signer: Signer,
        timeout: Duration,
        max_body: usize,
        span: Span,
        on_done: impl FnOnce(Result<Response<Bytes>, CallbackError>, &[u8]) + Send + 'static,
    ) -> PendingCallback {
        let callbacks = self.clone();
        self.spawn("callback", async move {
            let mut received = Vec::new();
            let result = {
                let keep = |data: &[u8]| received.extend_from_slice(data);
                let exchange =
                    callbacks.exchange(request, HeaderMap::new(), &signer, timeout, max_body, keep);
                traced(span, pin!(exchange), |result| {
                    result.as_ref().map(Response::status)
                })
                .await
            };
            on_done(result, &received);
        })
    }

    /// Runs work for a call that must not block its SIP thread. A shutdown lets it finish.
    pub(crate) fn spawn(
        &self,
        name: &'static str,
        task: impl Future<Output = ()> + Send + 'static,
    ) -> PendingCallback {
        PendingCallback(Some(self.0.tasks.spawn_transient_graceful(name, task)))
    }

    /// One request and its response. `headers` are added to the request, and are not signed.
    async fn exchange(
        &self,
        request: UnsignedRequest,
        headers: HeaderMap,
        signer: &Signer,
        timeout: Duration,
        max_body: usize,
        mut on_data: impl FnMut(&[u8]) + Send,
    ) -> Result<Response<Bytes>, CallbackError> {
        let server = request.uri().authority().map_or("", Authority::as_str);
        let permit = self.0.requests.try_acquire(&signer.pool_owner(server));
        let _permit = permit.ok_or(CallbackError::Busy)?;
        let exchange = async {
            let mut request = signer.sign_request(request).await?;
            request.headers_mut().extend(headers);
            spans::add_header(request.headers_mut());
            Ok(self
                .0
                .http
                .fetch_page(request, max_body, &mut on_data)
                .await?)
        };
        tokio::time::timeout(timeout, exchange)
            .await
            .unwrap_or(Err(CallbackError::Late(timeout)))
    }
}

/// Runs a request within its span, which the server gets as the parent of its own, and records the outcome. The
/// request is borrowed, because this future would otherwise hold its large state twice.
async fn traced<T>(
    span: Span,
    request: Pin<&mut impl Future<Output = T>>,
    status: fn(&T) -> Result<StatusCode, &CallbackError>,
) -> T {
    let result = request.instrument(span.clone()).await;
    match status(&result) {
        Ok(status) => spans::responded(&span, status),
        Err(error) => spans::failed(&span, error.step_error().as_str()),
    }
    result
}

async fn close_idle_connections(http: Arc<HttpClient>) {
    let mut ticks = tokio::time::interval(SWEEP_INTERVAL);
    loop {
        ticks.tick().await;
        http.close_idle(Instant::now());
    }
}

impl CallbackError {
    pub(crate) fn step_error(&self) -> StepError {
        match self {
            Self::Busy => StepError::Busy,
            Self::Stopping => StepError::Abandoned,
            Self::Late(_) => StepError::Timeout,
            Self::Request(error) => error.step_error(),
            Self::InvalidUrl => StepError::Invalid,
            Self::Unsigned(_) => StepError::Unsigned,
        }
    }
}

impl PendingCallback {
    /// Lets the request finish on its own.
    pub fn detach(mut self) {
        self.0 = None;
    }
}

impl Drop for PendingCallback {
    fn drop(&mut self) {
        if let Some(task) = &self.0 {
            task.abort();
        }
    }
}
