//! The project's HTTP client, in the form that `openidconnect` takes.

use std::time::{Duration, Instant};

use bytes::Bytes;
use futures::future::BoxFuture;
use openidconnect::{AsyncHttpClient, HttpRequest, HttpResponse};
use tandem_http_client::{HttpClient, RequestError};
use tokio::time::timeout;

/// How long the provider may take for one request.
const REQUEST_TIMEOUT: Duration = Duration::from_secs(8);
/// The longest response, in bytes. The largest key sets have some 10 KiB.
const MAX_RESPONSE_LEN: usize = 1 << 20;

#[derive(Debug, thiserror::Error)]
pub(crate) enum TransportError {
    #[error(transparent)]
    Request(#[from] RequestError),
    #[error("it gives no answer in {} s", REQUEST_TIMEOUT.as_secs())]
    Timeout,
}

pub(crate) struct Transport(HttpClient);

impl Transport {
    pub(crate) fn new(client: HttpClient) -> Self {
        Self(client)
    }

    pub(crate) async fn send(&self, request: HttpRequest) -> Result<HttpResponse, TransportError> {
        // Requests are rare, and a firewall may have forgotten an old connection.
        self.0.close_idle(Instant::now());
        let request = request.map(Bytes::from);
        let response = self.0.fetch_with_errors(request, MAX_RESPONSE_LEN);
        let response = timeout(REQUEST_TIMEOUT, response).await;
        let response = response.map_err(|_| TransportError::Timeout)??;
        Ok(response.map(Vec::from))
    }
}

impl<'c> AsyncHttpClient<'c> for Transport {
    type Error = TransportError;
    type Future = BoxFuture<'c, Result<HttpResponse, TransportError>>;

    fn call(&'c self, request: HttpRequest) -> Self::Future {
        Box::pin(self.send(request))
    }
}
