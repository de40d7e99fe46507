//! Sends the requests of OTLP/HTTP with the node's own HTTP client.

use std::fmt;
use std::sync::Arc;
use std::time::{Duration, Instant};

use http::{HeaderMap, Request, Response};
use opentelemetry_http::{Bytes, HttpError};
use tandem_http_client::{ChosenBy, HttpClient, Networks};
use tokio::runtime::Handle;

use super::outage::Outage;
use super::settings::TraceExport;
use super::tls::CollectorTls;

/// The most bytes of a response, which has at most a count and a message.
const MAX_RESPONSE_LEN: usize = 64 << 10;

pub(super) struct HttpSender {
    client: Arc<HttpClient>,
    headers: HeaderMap,
    timeout: Duration,
    runtime: Handle,
    outage: Arc<Outage>,
}

impl HttpSender {
    /// Must be called within a Tokio runtime.
    pub(super) fn new(export: &TraceExport, outage: Arc<Outage>) -> Self {
        // The allowed networks do not matter here: they only restrict URLs of API clients, and this is the operator's.
        let networks = Networks::public_and(Vec::new());
        let tls = CollectorTls::for_http(export.tls.as_ref());
        Self {
            client: Arc::new(HttpClient::new(networks, tls)),
            headers: export.headers.clone(),
            timeout: export.timeout,
            runtime: Handle::current(),
            outage,
        }
    }

    async fn send(&self, request: Request<Bytes>) -> Result<Response<Bytes>, HttpError> {
        let client = Arc::clone(&self.client);
        let timeout = self.timeout;
        // The library calls from a thread of its own, which has no runtime for sockets and timers.
        let task = self.runtime.spawn(async move {
            client.close_idle(Instant::now());
            let response = client.fetch(request, ChosenBy::Operator, MAX_RESPONSE_LEN);
            tokio::time::timeout(timeout, response).await
        });
        let response = task.await?.map_err(|_| "it has not answered in time")?;
        Ok(response?)
    }
}

#[async_trait::async_trait]
impl opentelemetry_http::HttpClient for HttpSender {
    async fn send_bytes(&self, mut request: Request<Bytes>) -> Result<Response<Bytes>, HttpError> {
        // The library names itself there.
        request.headers_mut().remove(http::header::USER_AGENT);
        request.headers_mut().extend(self.headers.clone());
        // The library would report only "network error", also for a certificate that is not trusted.
        let response = self.send(request).await;
        response.inspect_err(|error| self.outage.begin(error))
    }
}

impl fmt::Debug for HttpSender {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.debug_struct("HttpSender").finish_non_exhaustive()
    }
}
