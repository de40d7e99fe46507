//! HTTP requests that calls send to the servers of applications, without blocking their SIP thread.

use std::sync::Arc;
use std::time::{Duration, Instant};

use bytes::Bytes;
use http::Response;
use http::header::{HeaderValue, USER_AGENT};
use http::uri::Authority;
use tandem_http_client::{ChosenBy, HttpClient, RequestError};
use tandem_pools::{Pool, PoolKind};
use tandem_signing::{SignError, Signer, SigningKeys, UnsignedRequest};
use tandem_tasks::Spawner;
use tokio::task::AbortHandle;

/// How often unused connections are closed.
const SWEEP_INTERVAL: Duration = Duration::from_secs(5);

/// The most requests under way at a node. Each has a socket.
const MAX_REQUESTS: usize = 8_192;

/// Sends requests to URLs that API clients have chosen, under the network rules of webhooks. No request is repeated.
#[derive(Clone)]
pub struct Callbacks(Arc<Inner>);

struct Inner {
    http: Arc<HttpClient>,
    keys: SigningKeys,
    requests: Pool,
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
    /// The response was not complete within this time.
    #[error("the server has not responded within {0:?}")]
    Late(Duration),
    /// The server's address is forbidden or unreachable, or its response is broken or too long.
    #[error("the server has failed: {0}")]
    Request(#[from] RequestError),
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
            tasks: tasks.clone(),
        }))
    }

    /// The keys that sign requests.
    #[must_use]
    pub fn keys(&self) -> &SigningKeys {
        &self.0.keys
    }

    /// Signs and sends a request. Never blocks, and works on any thread.
    ///
    /// `timeout` runs from the signature to the end of the response. A response with 2xx has its body, of at most
    /// `max_body` octets; any other has only its status.
    ///
    /// `on_done` must not block. It runs on the runtime, except for [`CallbackError::Busy`], for which it runs before
    /// this function returns. It may still run just after the request was aborted.
    pub fn send(
        &self,
        request: UnsignedRequest,
        signer: Signer,
        timeout: Duration,
        max_body: usize,
        on_done: impl FnOnce(Result<Response<Bytes>, CallbackError>) + Send + 'static,
    ) -> PendingCallback {
        let server = request.uri().authority().map_or("", Authority::as_str);
        let Some(permit) = self
            .0
            .requests
            .try_acquire(signer.requester().unwrap_or(server))
        else {
            on_done(Err(CallbackError::Busy));
            return PendingCallback(None);
        };

        let http = Arc::clone(&self.0.http);
        let task = async move {
            let response = tokio::time::timeout(timeout, fetch(&http, request, &signer, max_body))
                .await
                .unwrap_or(Err(CallbackError::Late(timeout)));
            drop(permit);
            on_done(response);
        };
        PendingCallback(Some(self.0.tasks.spawn_graceful("callback", task)))
    }
}

async fn close_idle_connections(http: Arc<HttpClient>) {
    let mut ticks = tokio::time::interval(SWEEP_INTERVAL);
    loop {
        ticks.tick().await;
        http.close_idle(Instant::now());
    }
}

async fn fetch(
    http: &HttpClient,
    request: UnsignedRequest,
    signer: &Signer,
    max_body: usize,
) -> Result<Response<Bytes>, CallbackError> {
    let mut request = signer.sign_request(request).await?;
    let agent = HeaderValue::from_static(concat!("tandem/", env!("CARGO_PKG_VERSION")));
    request.headers_mut().entry(USER_AGENT).or_insert(agent);
    Ok(http.fetch(request, ChosenBy::ApiClient, max_body).await?)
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
