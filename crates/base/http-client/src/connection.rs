//! A connection to one server.

use std::io;
use std::net::SocketAddr;
use std::pin::pin;
use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use futures::TryFutureExt as _;
use http::uri::Scheme;
use http::{Request, Response, StatusCode, Uri};
use http_body_util::{BodyExt as _, Full};
use hyper::body::Incoming;
use hyper::client::conn::http1;
use hyper::upgrade::Upgraded;
use hyper_util::rt::TokioIo;
use rustls::ClientConfig;
use rustls::pki_types::ServerName;
use socket2::SockRef;
use tandem_dns::{Connected, ResponseWait, lookup_host};
use tokio::io::{AsyncRead, AsyncWrite};
use tokio::task::JoinSet;
use tokio::time::timeout;
use tokio_rustls::TlsConnector;
use url::Host;

use crate::error::Unresolved;
use crate::socket::{Socket, SocketOptions, WatchedStream};
use crate::{ChosenBy, Networks, RequestError};

/// Says whether a body may reach this length in bytes.
pub type BodyLimit<'a> = &'a mut (dyn FnMut(usize) -> bool + Send);

/// Like [`BodyLimit`], but also sees each piece of the body as it arrives.
pub(crate) type BodyReader<'a> = &'a mut (dyn FnMut(usize, &[u8]) -> bool + Send);

/// How long a host may take to acknowledge a request on a reused connection, besides two round trips. It allows for a delayed
/// ACK and one lost packet, and leaves a routing callback the time for another connection.
const REUSE_ACK_TIMEOUT: Duration = Duration::from_millis(500);
const HTTP_PORT: u16 = 80;
const HTTPS_PORT: u16 = 443;

/// A TCP connection, with or without TLS.
pub trait Transport: AsyncRead + AsyncWrite + Unpin + Send + Sync {}

impl<T: AsyncRead + AsyncWrite + Unpin + Send + Sync> Transport for T {}

/// An extension of the responses that have come from the public network.
#[derive(Clone, Copy, Debug)]
pub struct PublicServer;

/// The outcome of a request to switch protocols.
pub enum Upgrade {
    /// The server has responded with 101.
    Accepted(TokioIo<Upgraded>),
    /// Any other response. Its body is empty if it was too long.
    Declined(Response<Bytes>),
}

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

    pub(crate) fn port(&self) -> u16 {
        self.port
    }

    /// Connects, and does the handshake of TLS if the scheme has it. See [`HttpClient::connect`](crate::HttpClient::connect).
    pub(crate) async fn open(
        &self,
        networks: &Networks,
        tls: &Arc<ClientConfig>,
        ack_timeout: Option<Duration>,
    ) -> Result<Box<dyn Transport>, RequestError> {
        let addresses = self.allowed_addresses(networks).await?;
        let handshake = |connected: Connected| async move {
            SockRef::from(&connected.stream).set_tcp_user_timeout(ack_timeout)?;
            Ok((self.secure(connected.stream, tls).await?, connected.server))
        };
        let (stream, address) = tandem_dns::connect(addresses, handshake).await?;
        Ok(Box::new(WatchedStream::new(stream, address)))
    }

    async fn secure(
        &self,
        stream: impl Transport + 'static,
        tls: &Arc<ClientConfig>,
    ) -> io::Result<Box<dyn Transport>> {
        if !self.is_secure {
            return Ok(Box::new(stream));
        }
        let name = ServerName::try_from(self.host.clone())
            .map_err(|error| io::Error::new(io::ErrorKind::InvalidInput, error))?;
        let connector = TlsConnector::from(Arc::clone(tls));
        // Boxed first, so that TLS is compiled for only one type of stream.
        let stream: Box<dyn Transport> = Box::new(stream);
        Ok(Box::new(connector.connect(name, stream).await?))
    }

    pub(crate) async fn addresses(&self) -> io::Result<Vec<SocketAddr>> {
        let found = lookup_host(&self.host)
            .await
            .map_err(|error| io::Error::other(Unresolved(error)))?;
        Ok(found.into_iter().map(|ip| (ip, self.port).into()).collect())
    }

    /// Connect to exactly these. A second DNS look-up could return an address that is not allowed.
    async fn allowed_addresses(
        &self,
        networks: &Networks,
    ) -> Result<Vec<SocketAddr>, RequestError> {
        let mut addresses = self.addresses().await?;
        if self.chosen_by == ChosenBy::ApiClient {
            addresses.retain(|address| networks.allows(address.ip()));
            if addresses.is_empty() {
                tracing::debug!(
                    "an HTTP request is not sent: its server is in a forbidden network"
                );
                return Err(RequestError::Forbidden);
            }
        }
        Ok(addresses)
    }
}

/// The TCP connection under a [`Connection`].
struct Link {
    address: SocketAddr,
    round_trip: Duration,
    options: SocketOptions,
}

/// An open connection, which later requests reuse.
pub(crate) struct Connection {
    server: Server,
    link: Link,
    is_public: bool,
    is_used: bool,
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
        let addresses = server.allowed_addresses(networks).await?;
        let handshake = |connected: Connected| {
            let (socket, options) = Socket::new(connected.stream);
            let link = Link {
                address: connected.server,
                round_trip: connected.round_trip,
                options,
            };
            server.secure(socket, tls).map_ok(|stream| (stream, link))
        };
        let (stream, link) = tandem_dns::connect(addresses, handshake).await?;
        let (requests, connection) = http1::handshake(TokioIo::new(stream)).await?;
        let mut task = JoinSet::new();
        task.spawn(async move {
            // The pending request returns the error.
            let _ = connection.with_upgrades().await;
        });
        Ok(Self {
            server,
            is_public: networks.is_public(link.address.ip()),
            link,
            is_used: false,
            requests,
            task,
        })
    }

    pub(crate) fn address(&self) -> SocketAddr {
        self.link.address
    }

    pub(crate) fn server(&self) -> &Server {
        &self.server
    }

    /// The body is `None` if it is incomplete or `may_hold` has refused it. The connection is unusable after that,
    /// and after an error.
    pub(crate) async fn send(
        &mut self,
        request: Request<Bytes>,
        may_hold: BodyReader<'_>,
    ) -> Result<Response<Option<Bytes>>, RequestError> {
        let (mut head, body) = self.response(request).await?.into_parts();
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

    pub(crate) async fn upgrade(
        mut self,
        request: Request<Bytes>,
        may_hold: BodyReader<'_>,
    ) -> Result<Upgrade, RequestError> {
        let response = self.response(request).await?;
        if response.status() == StatusCode::SWITCHING_PROTOCOLS {
            let stream = hyper::upgrade::on(response).await?;
            return Ok(Upgrade::Accepted(TokioIo::new(stream)));
        }
        let (head, body) = response.into_parts();
        let body = read_body(body, may_hold).await.unwrap_or_default();
        Ok(Upgrade::Declined(Response::from_parts(head, body)))
    }

    async fn response(
        &mut self,
        request: Request<Bytes>,
    ) -> Result<Response<Incoming>, RequestError> {
        let mut wait = ResponseWait::new(self.link.address);
        self.requests.ready().await?;
        let requests = &mut self.requests;
        let response = async { requests.send_request(request.map(Full::new)).await };
        let response = if std::mem::replace(&mut self.is_used, true) {
            self.link.while_acknowledged(response).await?
        } else {
            response.await?
        };
        wait.end();
        Ok(response)
    }
}

impl Link {
    /// Fails soon if the server's host, or the path to it, was lost while the connection was idle. A slow application is
    /// not affected, because its kernel acknowledges the request.
    async fn while_acknowledged<T>(
        &self,
        response: impl Future<Output = hyper::Result<T>>,
    ) -> Result<T, RequestError> {
        let limit = REUSE_ACK_TIMEOUT + 2 * self.round_trip;
        self.options.set_ack_timeout(Some(limit))?;
        let mut response = pin!(response);
        // The kernel counts from its first retransmission, so a dead connection may take longer than `limit` to fail.
        let early = timeout(3 * limit, &mut response).await;
        // A long upload must survive a lossy moment. If the connection has ended, the response tells how.
        let _ = self.options.set_ack_timeout(None);
        match early {
            Ok(response) => Ok(response?),
            Err(_) => Ok(response.await?),
        }
    }
}

async fn read_body(mut body: Incoming, may_hold: BodyReader<'_>) -> Option<Bytes> {
    let mut whole = Vec::new();
    while let Some(frame) = body.frame().await {
        // Other frames are trailers.
        if let Ok(data) = frame.ok()?.into_data() {
            may_hold(whole.len() + data.len(), &data).then_some(())?;
            whole.extend_from_slice(&data);
        }
    }
    Some(whole.into())
}
