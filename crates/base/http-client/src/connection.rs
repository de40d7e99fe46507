//! A connection to one server.

use std::io;
use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use http::uri::Scheme;
use http::{Request, Response, Uri};
use http_body_util::{BodyExt as _, Full};
use hyper::body::Incoming;
use hyper::client::conn::http1;
use hyper_util::rt::TokioIo;
use rustls::ClientConfig;
use rustls::pki_types::ServerName;
use socket2::SockRef;
use tandem_dns::lookup_host;
use tokio::io::{AsyncRead, AsyncWrite};
use tokio::net::TcpStream;
use tokio::task::JoinSet;
use tokio::time::timeout;
use tokio_rustls::TlsConnector;
use url::Host;

use crate::error::Unresolved;
use crate::{ChosenBy, Networks, RequestError};

/// Says whether a body may reach this length in bytes.
pub type BodyLimit<'a> = &'a mut (dyn FnMut(usize) -> bool + Send);

/// Maximum number of addresses to try for one name.
const MAX_ADDRESSES: usize = 4;
/// How long one address may take to accept a connection.
const CONNECT_TIMEOUT: Duration = Duration::from_secs(10);
const HTTP_PORT: u16 = 80;
const HTTPS_PORT: u16 = 443;

/// A TCP connection, with or without TLS.
pub trait Transport: AsyncRead + AsyncWrite + Unpin + Send + Sync {}

impl<T: AsyncRead + AsyncWrite + Unpin + Send + Sync> Transport for T {}

/// An extension of the responses that have come from the public network.
#[derive(Clone, Copy, Debug)]
pub struct PublicServer;

/// The other end of a connection. Requests for equal servers may share one.
#[derive(PartialEq, Eq)]
pub(crate) struct Server {
    host: String,
    port: u16,
    is_secure: bool,
    /// Part of the comparison, because an API client's URL must not reuse a connection whose address was never checked.
    chosen_by: ChosenBy,
}

impl Server {
    pub(crate) fn of(url: &Uri, chosen_by: ChosenBy) -> io::Result<Self> {
        let is_secure = url.scheme() == Some(&Scheme::HTTPS);
        let default_port = if is_secure { HTTPS_PORT } else { HTTP_PORT };
        let host = url.host().ok_or(io::ErrorKind::InvalidInput)?;
        // Turns the other spellings of an IPv4 address, such as `0x7f.1`, into the usual one.
        let host = Host::parse(host).map_err(io::Error::other)?.to_string();
        Ok(Self {
            // A URL has an IPv6 address in brackets (RFC 3986 §3.2.2), which neither the resolver nor TLS accepts.
            host: host.trim_matches(['[', ']']).to_owned(),
            port: url.port_u16().unwrap_or(default_port),
            is_secure,
            chosen_by,
        })
    }

    /// Connects, and does the handshake of TLS if the scheme has it. See [`HttpClient::connect`](crate::HttpClient::connect).
    pub(crate) async fn open(
        &self,
        networks: &Networks,
        tls: &Arc<ClientConfig>,
        ack_timeout: Option<Duration>,
    ) -> Result<Box<dyn Transport>, RequestError> {
        let stream = self.connect(networks).await?;
        if ack_timeout.is_some() {
            SockRef::from(&stream).set_tcp_user_timeout(ack_timeout)?;
        }
        self.secure(stream, tls).await
    }

    async fn secure(
        &self,
        stream: TcpStream,
        tls: &Arc<ClientConfig>,
    ) -> Result<Box<dyn Transport>, RequestError> {
        if !self.is_secure {
            return Ok(Box::new(stream));
        }
        let name = ServerName::try_from(self.host.clone())
            .map_err(|error| io::Error::new(io::ErrorKind::InvalidInput, error))?;
        let connector = TlsConnector::from(Arc::clone(tls));
        Ok(Box::new(connector.connect(name, stream).await?))
    }

    /// Connects to an address that was checked. A second DNS look-up could return an address that is not allowed.
    async fn connect(&self, networks: &Networks) -> Result<TcpStream, RequestError> {
        let mut addresses = lookup_host(&self.host)
            .await
            .map_err(|error| io::Error::other(Unresolved(error)))?;
        if self.chosen_by == ChosenBy::ApiClient {
            addresses.retain(|address| networks.allows(*address));
            if addresses.is_empty() {
                tracing::debug!(
                    "an HTTP request is not sent: its server is in a forbidden network"
                );
                return Err(RequestError::Forbidden);
            }
        }
        let mut fault = io::Error::from(io::ErrorKind::NotFound);
        for address in addresses.into_iter().take(MAX_ADDRESSES) {
            match timeout(CONNECT_TIMEOUT, TcpStream::connect((address, self.port))).await {
                Ok(Ok(stream)) => {
                    stream.set_nodelay(true)?;
                    return Ok(stream);
                }
                Ok(Err(error)) => fault = error,
                Err(elapsed) => fault = elapsed.into(),
            }
        }
        Err(fault.into())
    }
}

/// An open connection, which later requests reuse.
pub(crate) struct Connection {
    server: Server,
    is_public: bool,
    requests: http1::SendRequest<Full<Bytes>>,
    /// The task that does the connection's I/O. Aborted on drop.
    task: JoinSet<()>,
}

impl Connection {
    pub(crate) async fn open(
        server: Server,
        networks: &Networks,
        tls: &Arc<ClientConfig>,
    ) -> Result<Self, RequestError> {
        let stream = server.connect(networks).await?;
        let is_public = networks.is_public(stream.peer_addr()?.ip());
        let stream = server.secure(stream, tls).await?;
        let (requests, connection) = http1::handshake(TokioIo::new(stream)).await?;
        let mut task = JoinSet::new();
        task.spawn(async move {
            // The pending request returns the error.
            let _ = connection.await;
        });
        Ok(Self {
            server,
            is_public,
            requests,
            task,
        })
    }

    pub(crate) fn server(&self) -> &Server {
        &self.server
    }

    /// The body is `None` if it is incomplete or `may_hold` has refused it. The connection is unusable after that,
    /// and after an error.
    pub(crate) async fn send(
        &mut self,
        request: Request<Bytes>,
        may_hold: BodyLimit<'_>,
    ) -> Result<Response<Option<Bytes>>, RequestError> {
        self.requests.ready().await?;
        let response = self.requests.send_request(request.map(Full::new)).await?;
        let (mut head, body) = response.into_parts();
        if self.is_public {
            head.extensions.insert(PublicServer);
        }
        let body = read_body(body, may_hold).await;
        // The unread rest of the body would be taken for the next response.
        if body.is_none() {
            self.task.abort_all();
        }
        Ok(Response::from_parts(head, body))
    }
}

async fn read_body(mut body: Incoming, may_hold: BodyLimit<'_>) -> Option<Bytes> {
    let mut whole = Vec::new();
    while let Some(frame) = body.frame().await {
        // Other frames are trailers.
        if let Ok(data) = frame.ok()?.into_data() {
            may_hold(whole.len() + data.len()).then_some(())?;
            whole.extend_from_slice(&data);
        }
    }
    Some(whole.into())
}
