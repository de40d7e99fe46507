//! A Twirp client for one node, and the choice of that node.

pub(crate) mod connection;
pub(crate) mod contexts;
mod error;
pub(crate) mod methods;
mod received;
pub(crate) mod renewing;
pub(crate) mod session;
pub(crate) mod token;

use std::io::Write;
use std::net::IpAddr;
use std::sync::Mutex;
use std::time::Duration;

use bytes::Bytes;
use http::{Request, StatusCode, Uri};
use http_body_util::{BodyExt, Full, Limited};
use hyper_rustls::{FixedServerNameResolver, HttpsConnector, HttpsConnectorBuilder};
use hyper_util::client::legacy::Client as HttpClient;
use hyper_util::rt::TokioExecutor;
use percent_encoding::{AsciiSet, NON_ALPHANUMERIC, utf8_percent_encode};
use serde::Serialize;
use serde::de::DeserializeOwned;
use serde_json::Value;
use tandem_http_client::{OperatorConnector, USER_AGENT};
use tandem_tasks::lock;
use tandem_tls::TrustedCas;
use tokio::runtime::{Builder, Runtime};
use tokio::signal::unix::{SignalKind, signal};
use tokio::time::timeout;

use self::error::refusal;
use self::token::sign;
use crate::style::Style;

pub use self::connection::Connection;
pub use self::error::ClientError;
pub(crate) use self::error::certificate_remedy;
pub(crate) use self::methods::Method;
pub(crate) use self::received::{Received, field, set_field, to_json};

/// A header cannot carry every character of a project's name. Ids stay as they are, for nodes of older releases.
const ESCAPED_IN_NAME: &AsciiSet = &NON_ALPHANUMERIC.remove(b'-');
/// Asks for a guard of this duration. In a response, it has the guarded revision.
pub(crate) const GUARD_HEADER: &str = "tandem-guard";
/// Timeout of most requests.
const REQUEST_TIMEOUT: Duration = Duration::from_secs(30);
/// A smaller body fits into the socket's buffer, so its upload ends before any refusal.
const MIN_LONG_UPLOAD_BYTES: usize = 16 << 10;
/// A node that accepts the size waits for the body, so only this ends the check.
const SIZE_CHECK_TIMEOUT: Duration = Duration::from_secs(3);
/// Timeout of requests that wait until a call is answered: the longest that a node grants.
const ANSWER_TIMEOUT: Duration = Duration::from_secs(600);
/// The node's own timeout is shorter by this margin, so that its error still arrives.
const ANSWER_MARGIN: Duration = Duration::from_secs(5);
/// Maximum size of a response: a million objects in JSON fit.
const MAX_ANSWER_BYTES: usize = 1 << 30;
/// Maximum size of an error response to a download.
const MAX_REFUSAL_BYTES: usize = 1 << 20;

/// The source of the Authorization header.
enum Credentials {
    Fixed(String),
    /// The session in the context with this name. Its token may end between two requests.
    Session(String),
}

/// An API client for one node.
pub struct Client {
    base: String,
    credentials: Credentials,
    /// Further headers of each request.
    headers: Vec<(&'static str, String)>,
    http: HttpClient<HttpsConnector<OperatorConnector>, Full<Bytes>>,
    runtime: Runtime,
    /// The warnings of the last response.
    warnings: Mutex<Vec<String>>,
    /// The revisions whose guards the requests have started.
    guarded: Mutex<Vec<u64>>,
}

impl Client {
    /// Creates a client; nothing is sent yet.
    ///
    /// # Errors
    /// [`ClientError::Connection`] if the URL or the key is unusable.
    pub fn new(connection: &Connection) -> Result<Self, ClientError> {
        Self::for_room(connection, "")
    }

    /// Like [`Self::new`], with a token for one room, as the methods that manage a room require.
    pub(crate) fn for_room(connection: &Connection, room: &str) -> Result<Self, ClientError> {
        Self::for_rooms(connection, room, "")
    }

    /// Like [`Self::for_room`], with a token that may also move participants to `destination`.
    pub(crate) fn for_rooms(
        connection: &Connection,
        room: &str,
        destination: &str,
    ) -> Result<Self, ClientError> {
        let context = connection.resolve()?;
        let client = if context.session.is_some() {
            Self::with_credentials(&context.url, Credentials::Session(context.name))?
        } else {
            let token = sign(&context, room, destination)
                .map_err(|error| ClientError::Connection(error.to_string()))?;
            Self::with_authorization(&context.url, format!("Bearer {token}"))?
        };
        Ok(match connection.project() {
            Some(project) => client.with_header(
                "tandem-project",
                utf8_percent_encode(&project, ESCAPED_IN_NAME).to_string(),
            ),
            None => client,
        })
    }

    /// Like [`Self::new`], with the whole value of the Authorization header.
    pub(crate) fn with_authorization(
        url: &str,
        authorization: String,
    ) -> Result<Self, ClientError> {
        Self::with_credentials(url, Credentials::Fixed(authorization))
    }

    /// A client without a token, for the steps of a sign-in.
    pub(crate) fn anonymous(url: &str) -> Result<Self, ClientError> {
        Self::with_authorization(url, String::new())
    }

    fn with_credentials(url: &str, credentials: Credentials) -> Result<Self, ClientError> {
        let base = base_url(url)?;
        let unusable = |error: &dyn std::fmt::Display| ClientError::Connection(error.to_string());
        // Fixed, so that the certificate must have this name also after `send_to`.
        let host = base
            .parse::<Uri>()
            .ok()
            .and_then(|url| Some(url.host()?.trim_matches(['[', ']']).to_owned()));
        let name = host
            .unwrap_or_default()
            .try_into()
            .map_err(|error| unusable(&format!("{base}: {error}")))?;
        // Reading the system's CAs would delay each command.
        let cas = if base.starts_with("https:") {
            TrustedCas::public()
        } else {
            TrustedCas::none()
        };
        let connector = HttpsConnectorBuilder::new()
            .with_tls_config(cas.client_config())
            .https_or_http()
            .with_server_name_resolver(FixedServerNameResolver::new(name))
            .enable_http1()
            .wrap_connector(OperatorConnector::CommandLine);
        Ok(Self {
            base,
            headers: vec![("user-agent", USER_AGENT.to_owned())],
            credentials,
            warnings: Mutex::default(),
            guarded: Mutex::default(),
            http: HttpClient::builder(TokioExecutor::new()).build(connector),
            runtime: Builder::new_current_thread()
                .enable_all()
                .build()
                .map_err(|error| unusable(&error))?,
        })
    }

    /// Sets a header of each request.
    #[must_use]
    pub(crate) fn with_header(mut self, name: &'static str, value: impl Into<String>) -> Self {
        self.headers.retain(|(other, _)| *other != name);
        self.headers.push((name, value.into()));
        self
    }

    /// Sends a request, and waits for the response.
    pub(crate) fn call<Req: Serialize, Res: DeserializeOwned + Default>(
        &self,
        method: &Method<Req, Res>,
        request: &Req,
    ) -> Result<Received<Res>, ClientError> {
        self.call_with_json(method, &to_json(request))
    }

    /// Like [`Self::call`], for a request with the fields of a user's files and options.
    pub(crate) fn call_with_json<Req, Res: DeserializeOwned + Default>(
        &self,
        method: &Method<Req, Res>,
        request: &Value,
    ) -> Result<Received<Res>, ClientError> {
        let limit = if method.waits_for_peer() {
            ANSWER_TIMEOUT
        } else {
            REQUEST_TIMEOUT
        };
        Received::decode(self.call_within(limit, &method.path(), request)?)
    }

    /// Like [`Self::call`], for large responses whose JSON is not printed. Building and dropping that is a large part of the
    /// work on them.
    pub(crate) fn call_without_json<Req: Serialize, Res: DeserializeOwned>(
        &self,
        method: &Method<Req, Res>,
        request: &Req,
    ) -> Result<Res, ClientError> {
        self.call_within(REQUEST_TIMEOUT, &method.path(), &to_json(request))
    }

    /// Calls a method by a name such as `livekit.SIP/ListSIPInboundTrunk`, for commands that handle objects as documents.
    pub(crate) fn call_untyped(&self, method: &str, request: &Value) -> Result<Value, ClientError> {
        self.call_within(REQUEST_TIMEOUT, method, request)
    }

    /// Sends one step of a sign-in, such as `begin`.
    pub(crate) fn sign_in_step<Res: DeserializeOwned>(
        &self,
        step: &str,
        request: &Value,
    ) -> Result<Res, ClientError> {
        self.post(REQUEST_TIMEOUT, &format!("/v1/sign-in/{step}"), request)
    }

    /// The host in the node's URL.
    pub(crate) fn host(&self) -> Option<String> {
        self.url().host().map(str::to_owned)
    }

    pub(crate) fn url(&self) -> Uri {
        self.base.parse().expect("`base_url` has parsed it")
    }

    /// Connects to this address in place of the URL's host, like `curl --resolve`.
    pub(crate) fn send_to(&mut self, address: IpAddr) {
        let host = self.host().unwrap_or_default();
        let address = match address {
            IpAddr::V4(ip) => ip.to_string(),
            IpAddr::V6(ip) => format!("[{ip}]"),
        };
        self.base = self
            .base
            .replacen(&format!("//{host}"), &format!("//{address}"), 1);
        self.headers.push(("host", host));
    }

    /// From now on, Ctrl-C does not end the process. For the last seconds of a command that must clean up.
    pub(crate) fn ignore_interrupt(&self) {
        let _entered = self.runtime.enter();
        // The handler stays after the stream is dropped. Without one, Ctrl-C works as before.
        let _ = signal(SignalKind::interrupt());
    }

    fn call_within<Res: DeserializeOwned>(
        &self,
        limit: Duration,
        method: &str,
        body: &Value,
    ) -> Result<Res, ClientError> {
        self.post(limit, &format!("/twirp/{method}"), body)
    }

    /// May renew a session, and so must not run inside the runtime.
    fn authorization(&self) -> Result<String, ClientError> {
        match &self.credentials {
            Credentials::Fixed(value) => Ok(value.clone()),
            Credentials::Session(context) => Ok(format!("Bearer {}", session::token(context)?)),
        }
    }

    fn post<Res: DeserializeOwned>(
        &self,
        limit: Duration,
        path: &str,
        body: &Value,
    ) -> Result<Res, ClientError> {
        let url = format!("{}{path}", self.base);
        let authorization = self.authorization()?;
        let exchange = self.exchange(&url, &authorization, limit, body);
        let exchange = async { timeout(limit, exchange).await };
        let (status, answer) = match self.runtime.block_on(exchange) {
            Ok(outcome) => outcome.map_err(|reason| ClientError::Unreachable {
                url: url.clone(),
                reason,
            })?,
            Err(_) => {
                let reason = format!("no answer in {} s", limit.as_secs());
                return Err(ClientError::Unreachable { url, reason });
            }
        };
        match serde_json::from_slice(&answer) {
            Ok(value) if status == 200 => Ok(value),
            Err(error) if status == 200 && error.is_data() => Err(ClientError::Unreadable(error)),
            Ok(_) | Err(_) => Err(refusal(url, status, &answer)),
        }
    }

    /// Writes the response for a path such as `/v1/backup`, chunk by chunk. Only the data itself shows whether it is
    /// complete.
    ///
    /// # Errors
    /// [`ClientError`] if the node refuses, does not answer or stalls, or if the data cannot be written.
    pub fn download(&self, path: &str, to: &mut dyn Write) -> Result<(), ClientError> {
        let url = format!("{}{path}", self.base);
        let authorization = self.authorization()?;
        self.runtime.block_on(async {
            let silent = |reason| ClientError::Unreachable {
                url: url.clone(),
                reason,
            };
            let request = self
                .request_with_headers()
                .uri(&url)
                .header("authorization", authorization)
                .body(Full::default())
                .map_err(|error| silent(error.to_string()))?;
            let sending = async {
                self.http
                    .request(request)
                    .await
                    .map_err(|error| root_cause(&error))
            };
            let response = within(sending).await.map_err(silent)?;
            let status = response.status().as_u16();
            let mut body = response.into_body();
            if status != 200 {
                let reading = async {
                    Limited::new(body, MAX_REFUSAL_BYTES)
                        .collect()
                        .await
                        .map_err(|error| error.to_string())
                };
                let answer = within(reading).await.map_err(silent)?.to_bytes();
                return Err(refusal(url.clone(), status, &answer));
            }
            loop {
                let next = async {
                    body.frame()
                        .await
                        .transpose()
                        .map_err(|error| root_cause(&error))
                };
                // The timeout applies to each chunk, because a large download may take any time as a whole.
                let Some(frame) = within(next).await.map_err(silent)? else {
                    return Ok(());
                };
                // Any other frame has trailers, which are not part of the data.
                if let Ok(part) = frame.into_data() {
                    to.write_all(&part).map_err(ClientError::Write)?;
                }
            }
        })
    }

    fn request_with_headers(&self) -> http::request::Builder {
        self.headers
            .iter()
            .fold(Request::builder(), |request, (name, value)| {
                request.header(*name, value)
            })
    }

    async fn exchange(
        &self,
        url: &str,
        authorization: &str,
        limit: Duration,
        body: &Value,
    ) -> Result<(u16, Bytes), String> {
        let granted = limit.saturating_sub(ANSWER_MARGIN).as_millis();
        let head = || {
            self.request_with_headers()
                .header("x-twirp-timeout-ms", granted.to_string())
                .method(http::Method::POST)
                .uri(url)
                .header("content-type", "application/json")
                .header("authorization", authorization)
        };
        let body = body.to_string();
        let len = body.len();
        let request = head()
            .body(Full::from(body))
            .map_err(|error| error.to_string())?;
        let response = match self.http.request(request).await {
            Ok(response) => response,
            Err(error) if !error.is_connect() && self.is_too_large(head(), len).await => {
                return Ok((StatusCode::PAYLOAD_TOO_LARGE.as_u16(), Bytes::new()));
            }
            Err(error) => return Err(root_cause(&error)),
        };
        self.report_warnings(response.headers());
        let guarded = response.headers().get(GUARD_HEADER);
        lock(&self.guarded)
            .extend(guarded.and_then(|value| value.to_str().ok()?.parse::<u64>().ok()));
        let status = response.status().as_u16();
        let answer = Limited::new(response.into_body(), MAX_ANSWER_BYTES)
            .collect()
            .await
            .map_err(|error| error.to_string())?;
        Ok((status, answer.to_bytes()))
    }

    /// Asks whether a body of `len` bytes would be refused, and never sends it (RFC 9110 §10.1.1). A node closes the
    /// connection during an upload that is too large, and the failed write then hides its response.
    async fn is_too_large(&self, head: http::request::Builder, len: usize) -> bool {
        let question = head
            .header("content-length", len)
            .header("expect", "100-continue")
            .body(Full::default());
        let Some(question) = question.ok().filter(|_| len >= MIN_LONG_UPLOAD_BYTES) else {
            return false;
        };
        let response = timeout(SIZE_CHECK_TIMEOUT, self.http.request(question)).await;
        matches!(response, Ok(Ok(response)) if response.status() == StatusCode::PAYLOAD_TOO_LARGE)
    }

    /// The warnings of the last response.
    pub(crate) fn warnings(&self) -> Vec<String> {
        lock(&self.warnings).clone()
    }

    /// The revisions whose guards the requests of this client have started.
    pub(crate) fn guarded_revisions(&self) -> Vec<u64> {
        lock(&self.guarded).clone()
    }

    /// Leaves out those of the previous response, which a command that polls or reads pages would repeat.
    fn report_warnings(&self, headers: &http::HeaderMap) {
        let values = headers.get_all("tandem-warning").iter();
        let current: Vec<String> = values
            .map(|value| String::from_utf8_lossy(value.as_bytes()).into_owned())
            .collect();
        let mut previous = lock(&self.warnings);
        for text in current.iter().filter(|text| !previous.contains(text)) {
            Style::Warn.report("warning", text);
        }
        *previous = current;
    }
}

/// Limits the wait for a response, or for one chunk of it, to [`REQUEST_TIMEOUT`].
async fn within<T>(answer: impl Future<Output = Result<T, String>>) -> Result<T, String> {
    let late = |_| Err(format!("no answer in {} s", REQUEST_TIMEOUT.as_secs()));
    timeout(REQUEST_TIMEOUT, answer).await.unwrap_or_else(late)
}

/// Converts any URL that LiveKit's clients accept to an HTTP URL.
pub(crate) fn base_url(url: &str) -> Result<String, ClientError> {
    let url = match url.split_once("://") {
        None => format!("http://{}", url.trim_end_matches('/')),
        Some(("ws" | "http", rest)) => format!("http://{}", rest.trim_end_matches('/')),
        Some(("wss" | "https", rest)) => format!("https://{}", rest.trim_end_matches('/')),
        Some((scheme, _)) => {
            let text =
                format!("{url}: {scheme} is not supported: use a URL with http, https, ws or wss");
            return Err(ClientError::Connection(text));
        }
    };
    let has_host = url
        .parse::<Uri>()
        .is_ok_and(|uri| uri.host().is_some_and(|host| !host.is_empty()));
    if !has_host {
        let text = format!("{url} is not a URL: write one such as http://127.0.0.1:7880");
        return Err(ClientError::Connection(text));
    }
    Ok(url)
}

/// Returns the innermost cause, which is the most specific: "connection refused", not "client error".
fn root_cause(error: &(dyn std::error::Error + 'static)) -> String {
    let mut cause = error;
    while let Some(inner) = cause.source() {
        cause = inner;
    }
    cause.to_string()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn url_forms() {
        let cases = [
            ("ws://127.0.0.1:7880", Some("http://127.0.0.1:7880")),
            ("http://127.0.0.1:7880/", Some("http://127.0.0.1:7880")),
            ("localhost:7880", Some("http://localhost:7880")),
            ("http://[::1]:7880", Some("http://[::1]:7880")),
            ("wss://example.com", Some("https://example.com")),
            ("sip://example.com", None),
            ("http://", None),
            ("", None),
        ];
        for (given, expected) in cases {
            assert_eq!(base_url(given).ok().as_deref(), expected, "{given}");
        }
    }

    #[test]
    fn missing_api_key() {
        let connection = Connection::new("http://127.0.0.1:1", "", "");
        let error = Client::new(&connection).err().expect("there is no key");
        assert!(error.to_string().contains("LIVEKIT_API_KEY"));
    }
}
