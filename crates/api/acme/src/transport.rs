//! Sends the requests to the CA with the node's HTTP client.

use std::sync::{Arc, Mutex};
use std::time::Duration;

use anyhow::{Result, ensure};
use bytes::Bytes;
use futures::future::BoxFuture;
use http::header::{RETRY_AFTER, USER_AGENT};
use http::{Request, Response};
use http_body_util::{BodyExt as _, Full};
use instant_acme::{BodyWrapper, BytesResponse, Error};
use tandem_http_client::{HttpClient, parse_retry_after};
use tandem_tasks::lock;
use tokio::time::timeout;

/// The time limit of each request to the CA.
const REQUEST_TIMEOUT: Duration = Duration::from_secs(15);
/// The longest response, in bytes. A chain has about 4 kB.
const MAX_RESPONSE_LEN: usize = 256 << 10;

/// Clones share their connections and the last `Retry-After`.
#[derive(Clone)]
pub(crate) struct Transport {
    http: Arc<HttpClient>,
    /// That of the library's last failed request. Its errors do not have it.
    retry_after: Arc<Mutex<Option<Duration>>>,
}

/// A successful response.
pub(crate) struct Page {
    pub(crate) body: Bytes,
    pub(crate) retry_after: Option<Duration>,
}

impl Transport {
    pub(crate) fn new(http: HttpClient) -> Self {
        Self {
            http: Arc::new(http),
            retry_after: Arc::default(),
        }
    }

    /// The pause that the CA has asked for with an error, since the last call.
    pub(crate) fn take_retry_after(&self) -> Option<Duration> {
        lock(&self.retry_after).take()
    }

    /// Fetches a resource that needs no account.
    pub(crate) async fn get(&self, url: &str) -> Result<Page> {
        let response = self.fetch(Request::get(url).body(Bytes::new())?).await?;
        let status = response.status();
        ensure!(status.is_success(), "it has responded with {status}");
        Ok(Page {
            retry_after: retry_after(&response),
            body: response.into_body(),
        })
    }

    async fn send(self, request: Request<BodyWrapper<Bytes>>) -> Result<BytesResponse> {
        let (mut head, body) = request.into_parts();
        // The library names itself there.
        head.headers.remove(USER_AGENT);
        let request = Request::from_parts(head, body.collect().await?.to_bytes());
        let response = self.fetch(request).await?;
        if !response.status().is_success() {
            *lock(&self.retry_after) = retry_after(&response);
        }
        Ok(response.map(Full::new).into())
    }

    async fn fetch(&self, request: Request<Bytes>) -> Result<Response<Bytes>> {
        let fetching = self.http.fetch_with_errors(request, MAX_RESPONSE_LEN);
        Ok(timeout(REQUEST_TIMEOUT, fetching).await??)
    }
}

fn retry_after(response: &Response<Bytes>) -> Option<Duration> {
    let value = response.headers().get(RETRY_AFTER)?;
    parse_retry_after(value, tandem_telemetry::now())
}

impl instant_acme::HttpClient for Transport {
    fn request(
        &self,
        request: Request<BodyWrapper<Bytes>>,
    ) -> BoxFuture<'static, Result<BytesResponse, Error>> {
        let sending = self.clone().send(request);
        Box::pin(async { sending.await.map_err(|error| Error::Other(error.into())) })
    }
}
