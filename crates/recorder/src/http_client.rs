//! HTTP for `object_store`. Its own client would add a second HTTP library and a second TLS provider to the build.

use std::io;
use std::time::Duration;

use http::StatusCode;
use http::header::CONTENT_RANGE;
use http_body_util::{BodyExt as _, Limited};
use hyper_rustls::{HttpsConnector, HttpsConnectorBuilder};
use hyper_util::client::legacy::{Client, connect};
use hyper_util::rt::TokioExecutor;
use object_store::ClientOptions;
use object_store::client::{
    self, HttpConnector, HttpError, HttpErrorKind, HttpRequest, HttpRequestBody, HttpResponse,
    HttpService,
};

/// The time limit of one request, which carries at most one part of an upload.
const REQUEST_TIMEOUT: Duration = Duration::from_secs(120);
/// The longest response in octets. Files are read in smaller parts.
const MAX_RESPONSE: usize = 4 << 20;

/// A pool of connections. Clones share it.
#[derive(Clone, Debug)]
pub(crate) struct HttpClient(Client<HttpsConnector<connect::HttpConnector>, HttpRequestBody>);

impl HttpClient {
    /// Reads the certificate authorities of this machine.
    pub(crate) fn new() -> io::Result<Self> {
        let connector = HttpsConnectorBuilder::new()
            .with_provider_and_native_roots(rustls::crypto::ring::default_provider())?;
        Ok(Self(
            Client::builder(TokioExecutor::new())
                .build(connector.https_or_http().enable_http1().build()),
        ))
    }

    async fn exchange(&self, request: HttpRequest) -> Result<HttpResponse, HttpError> {
        let response = self.0.request(request).await;
        let (mut head, body) = response
            .map_err(|error| HttpError::new(HttpErrorKind::Request, error))?
            .into_parts();
        // rclone answers a range with 200 (findings/rclone-s3-range-status.sh). The library still checks the range itself.
        if head.status == StatusCode::OK && head.headers.contains_key(CONTENT_RANGE) {
            head.status = StatusCode::PARTIAL_CONTENT;
        }
        let body = Limited::new(body, MAX_RESPONSE).collect().await;
        let body = body.map_err(|error| HttpError::new_boxed(HttpErrorKind::Interrupted, error))?;
        Ok(HttpResponse::from_parts(head, body.to_bytes().into()))
    }
}

#[async_trait::async_trait]
impl HttpService for HttpClient {
    async fn call(&self, request: HttpRequest) -> Result<HttpResponse, HttpError> {
        let response = tokio::time::timeout(REQUEST_TIMEOUT, self.exchange(request)).await;
        response.map_err(|error| HttpError::new(HttpErrorKind::Timeout, error))?
    }
}

impl HttpConnector for HttpClient {
    fn connect(&self, _options: &ClientOptions) -> object_store::Result<client::HttpClient> {
        Ok(client::HttpClient::new(self.clone()))
    }
}
