//! Opens a WebSocket to the server of an application.

use std::io;
use std::time::Duration;

use http::header::InvalidHeaderValue;
use http::{HeaderMap, Uri};
use tandem_http_client::{ChosenBy, HttpClient, RequestError, Transport, add_user_agent};
use tandem_model::{ReasonCode, SocketUrl};
use tandem_signing::SignError;
use tandem_stream_proto::MAX_MESSAGE_LEN;
use tokio_tungstenite::tungstenite::client::IntoClientRequest as _;
use tokio_tungstenite::tungstenite::protocol::WebSocketConfig;
use tokio_tungstenite::{WebSocketStream, client_async_with_config, tungstenite};

/// The most bytes of one read. The library zeroes this buffer before each attempt, so its default of 128 KiB would cost
/// more than all else.
const READ_BUFFER_LEN: usize = 2 << 10;
/// Messages are collected up to this many bytes for one write.
const WRITE_BUFFER_LEN: usize = 8 << 10;
/// Bounds the pongs for a server that sends pings and never reads, in bytes.
const MAX_UNWRITTEN_LEN: usize = 1 << 20;

/// An open WebSocket, with or without TLS.
pub type Socket = WebSocketStream<Box<dyn Transport>>;

/// Why a WebSocket is not open. The texts contain nothing of the URL or of a response but its status, so API clients may
/// see them.
#[derive(Debug, thiserror::Error)]
pub enum ConnectError {
    /// There is no connection to the server.
    #[error(transparent)]
    Connection(#[from] RequestError),
    /// The server has responded with this status, and not with 101.
    #[error("it has refused the WebSocket with the status {0}")]
    Refused(u16),
    /// The server has closed the connection, or its response is malformed.
    #[error("it has not completed the handshake of a WebSocket")]
    Handshake,
}

/// Why the WebSocket of a stream is not open.
#[derive(Debug, thiserror::Error)]
pub(crate) enum OpenError {
    #[error(transparent)]
    Unsigned(#[from] SignError),
    #[error("the signature is not valid in a header field")]
    Signature(#[from] InvalidHeaderValue),
    #[error("the bot has not accepted the WebSocket within {0:?}")]
    Late(Duration),
    #[error("the bot has failed: {0}")]
    Connect(#[from] ConnectError),
}

/// Connects to a URL that an API client has chosen, within the networks that `http` allows. The handshake has `headers`
/// besides those of RFC 6455. The requester limits the time. A message of the server may have 2 MiB.
///
/// # Errors
/// [`ConnectError`].
pub async fn connect(
    http: &HttpClient,
    url: &SocketUrl,
    headers: HeaderMap,
) -> Result<Socket, ConnectError> {
    connect_with(http, url, headers, None).await
}

/// [`connect`], with the `ack_timeout` of [`HttpClient::connect`].
pub(crate) async fn connect_with(
    http: &HttpClient,
    url: &SocketUrl,
    headers: HeaderMap,
    ack_timeout: Option<Duration>,
) -> Result<Socket, ConnectError> {
    let server = uri(url.handshake().as_str())?;
    let transport = http
        .connect(&server, ChosenBy::ApiClient, ack_timeout)
        .await?;
    // The library wants the scheme in lower case, and a path. It does no TLS here, so `ws` serves for both schemes.
    let target = format!(
        "ws://{}{}",
        url.handshake().authority(),
        url.handshake().target()
    );
    let mut request = uri(&target)?.into_client_request()?;
    request.headers_mut().extend(headers);
    add_user_agent(request.headers_mut());
    let (socket, _) = client_async_with_config(request, transport, Some(settings())).await?;
    Ok(socket)
}

fn uri(text: &str) -> Result<Uri, RequestError> {
    Ok(text.parse().map_err(io::Error::other)?)
}

fn settings() -> WebSocketConfig {
    WebSocketConfig::default()
        .read_buffer_size(READ_BUFFER_LEN)
        .write_buffer_size(WRITE_BUFFER_LEN)
        .max_write_buffer_size(MAX_UNWRITTEN_LEN)
        .max_frame_size(Some(MAX_MESSAGE_LEN))
        .max_message_size(Some(MAX_MESSAGE_LEN))
}

impl ConnectError {
    /// The code for the record of a call.
    #[must_use]
    pub fn reason(&self) -> ReasonCode {
        if matches!(self, Self::Connection(RequestError::Forbidden)) {
            ReasonCode::UrlForbidden
        } else {
            ReasonCode::StreamUnreachable
        }
    }
}

impl OpenError {
    pub(crate) fn reason(&self) -> ReasonCode {
        match self {
            Self::Unsigned(_) | Self::Signature(_) => ReasonCode::NotSigned,
            Self::Late(_) => ReasonCode::StreamUnreachable,
            Self::Connect(error) => error.reason(),
        }
    }
}

impl From<tungstenite::Error> for ConnectError {
    fn from(error: tungstenite::Error) -> Self {
        if let tungstenite::Error::Http(response) = error {
            return Self::Refused(response.status().as_u16());
        }
        Self::Handshake
    }
}
