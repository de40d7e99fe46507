//! HTTP for `object_store`. Its own client would follow redirections, use proxies and reach every network.

use std::sync::{Arc, Mutex, MutexGuard};
use std::time::Duration;
use std::{fmt, io};

use http::header::CONTENT_RANGE;
use http::{Method, StatusCode};
use http_body_util::BodyExt as _;
use object_store::ClientOptions;
use object_store::client::{
    self, HttpConnector, HttpError, HttpErrorKind, HttpRequest, HttpRequestBody, HttpResponse,
    HttpService,
};
use tandem_http_client::{ChosenBy, HttpClient, RequestError};
use tandem_tasks::lock;
use tokio::time::timeout;

/// The time limit of one request, which carries at most one part of an upload.
const REQUEST_TIMEOUT: Duration = Duration::from_secs(120);
/// The longest response in bytes. Files are read in smaller parts.
const MAX_RESPONSE: usize = 4 << 20;

/// Sends the requests of one operation on a bucket, and remembers what the library does not pass on. Clones share that.
#[derive(Clone)]
pub(crate) struct Transport {
    client: Arc<HttpClient>,
    chosen_by: ChosenBy,
    outcome: Arc<Mutex<Outcome>>,
}

/// The version that a request has made or met, in a bucket that keeps versions.
pub(crate) enum Version {
    Object,
    /// A delete marker with this id.
    Marker(String),
}

/// All fields but `has_failed` describe the last request.
#[derive(Default)]
struct Outcome {
    fault: Option<io::Error>,
    is_refused: bool,
    version: Option<Version>,
    /// Whether any request has got no response, or a server's error.
    has_failed: bool,
}

impl Transport {
    pub(crate) fn new(client: Arc<HttpClient>, chosen_by: ChosenBy) -> Self {
        Self {
            client,
            chosen_by,
            outcome: Arc::default(),
        }
    }

    /// The reason for a failed operation. Replaces the library's errors, which quote the bodies and header fields of
    /// responses.
    pub(crate) fn fault(&self) -> io::Error {
        self.outcome().fault.take().unwrap_or_else(|| {
            io::Error::other("the store does not answer like S3: check the endpoint")
        })
    }

    pub(crate) fn version(&self) -> Option<Version> {
        self.outcome().version.take()
    }

    pub(crate) fn is_refused(&self) -> bool {
        self.outcome().is_refused
    }

    pub(crate) fn has_failed(&self) -> bool {
        self.outcome().has_failed
    }

    /// Sends a request without a body to a signed URL. `None` if no response has come.
    pub(crate) async fn send(&self, method: Method, url: &str) -> Option<(StatusCode, String)> {
        let request = http::Request::builder().method(method).uri(url);
        let request = request.body(HttpRequestBody::empty()).ok()?;
        let (head, body) = self.call(request).await.ok()?.into_parts();
        let body = body.bytes().await.ok()?;
        Some((head.status, String::from_utf8_lossy(&body).into_owned()))
    }

    async fn exchange(&self, request: HttpRequest) -> Result<HttpResponse, RequestError> {
        let (head, body) = request.into_parts();
        let body = body.collect().await.map_err(io::Error::other)?.to_bytes();
        let request = http::Request::from_parts(head, body);
        let fetch = self.client.fetch(request, self.chosen_by, MAX_RESPONSE);
        let mut response = timeout(REQUEST_TIMEOUT, fetch)
            .await
            .map_err(io::Error::from)??;
        // rclone answers a range with 200 (tests/upstream/rclone-s3-range-status.sh). The library still checks the range itself.
        if response.status() == StatusCode::OK && response.headers().contains_key(CONTENT_RANGE) {
            *response.status_mut() = StatusCode::PARTIAL_CONTENT;
        }
        Ok(response.map(Into::into))
    }

    fn outcome(&self) -> MutexGuard<'_, Outcome> {
        lock(&self.outcome)
    }
}

#[async_trait::async_trait]
impl HttpService for Transport {
    async fn call(&self, request: HttpRequest) -> Result<HttpResponse, HttpError> {
        let result = self.exchange(request).await;
        let status = result.as_ref().ok().map(HttpResponse::status);
        let mut outcome = self.outcome();
        *outcome = Outcome {
            fault: match &result {
                Ok(response) => status_fault(response.status()),
                Err(error) => Some(request_fault(error)),
            },
            is_refused: status.is_some_and(|one| one.is_redirection() || one.is_client_error()),
            version: result.as_ref().ok().and_then(version),
            has_failed: outcome.has_failed || status.is_none_or(|one| one.is_server_error()),
        };
        result.map_err(|error| HttpError::new(error_kind(&error), error))
    }
}

impl HttpConnector for Transport {
    fn connect(&self, _options: &ClientOptions) -> object_store::Result<client::HttpClient> {
        Ok(client::HttpClient::new(self.clone()))
    }
}

impl fmt::Debug for Transport {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str("Transport")
    }
}

fn version(response: &HttpResponse) -> Option<Version> {
    let field = |name| response.headers().get(name)?.to_str().ok();
    let id = field("x-amz-version-id");
    if field("x-amz-delete-marker") == Some("true") {
        // While versioning is suspended, a marker has this id.
        return Some(Version::Marker(id.unwrap_or("null").to_owned()));
    }
    id.filter(|id| *id != "null").map(|_| Version::Object)
}

fn status_fault(status: StatusCode) -> Option<io::Error> {
    let remedy = match status.as_u16() {
        200..300 => return None,
        300..400 => "redirections are not followed, so check the endpoint and the region",
        401 | 403 => "check access_key, secret and their permissions",
        404 => "check the name of the bucket",
        400..500 => "check the endpoint and the region",
        _ => "look at the log of the store",
    };
    Some(io::Error::other(format!(
        "the store answers {status}: {remedy}"
    )))
}

fn request_fault(error: &RequestError) -> io::Error {
    let kind = match error {
        RequestError::Io(error) => error.kind(),
        RequestError::Forbidden => io::ErrorKind::PermissionDenied,
        RequestError::Http(_) | RequestError::Body => io::ErrorKind::InvalidData,
    };
    io::Error::new(kind, format!("the store cannot be used, because {error}"))
}

/// The library repeats a request at once unless the kind is `Unknown`.
fn error_kind(error: &RequestError) -> HttpErrorKind {
    match error {
        RequestError::Forbidden => HttpErrorKind::Unknown,
        RequestError::Io(error) if error.kind() == io::ErrorKind::TimedOut => {
            HttpErrorKind::Timeout
        }
        RequestError::Io(_) | RequestError::Http(_) => HttpErrorKind::Request,
        RequestError::Body => HttpErrorKind::Interrupted,
    }
}
