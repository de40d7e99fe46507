//! A connection to one receiver.

use std::io;
use std::net::SocketAddr;
use std::sync::Arc;

use bytes::Bytes;
use http::{Request, StatusCode};
use http_body_util::{BodyExt as _, Full, Limited};
use hyper::client::conn::http1;
use hyper_util::rt::TokioIo;
use rustls::pki_types::ServerName;
use tandem_model::WebhookUrl;
use tokio::io::{AsyncRead, AsyncWrite};
use tokio::net::{TcpStream, lookup_host};
use tokio::task::JoinSet;
use tokio_rustls::TlsConnector;

use crate::{Target, WebhooksConfig};

/// Maximum number of addresses to try for one name.
const MAX_ADDRESSES: usize = 4;

/// Maximum length of a response body that is read and ignored to keep the connection.
const MAX_IGNORED_BODY: usize = 64 << 10;

/// Why a request failed.
#[derive(Debug, thiserror::Error)]
pub(crate) enum RequestError {
    /// All addresses of the receiver are in networks that are not allowed.
    #[error("its address is in a forbidden network: add the network to webhooks.allowed_networks")]
    Refused,
    /// The receiver cannot be found or reached, or it closed the connection.
    #[error("it cannot be reached: {0}")]
    Io(#[from] io::Error),
    /// The response is not valid HTTP.
    #[error("its answer is not valid HTTP: {0}")]
    Http(#[from] hyper::Error),
}

/// An open connection, which later requests reuse.
pub(crate) struct Connection {
    to: WebhookUrl,
    requests: http1::SendRequest<Full<Bytes>>,
    /// The task that does the connection's I/O. Aborted on drop.
    task: JoinSet<()>,
}

impl Connection {
    /// Connects to the host of a URL, with TLS for `https`.
    pub(crate) async fn open(
        target: &Target,
        config: &WebhooksConfig,
    ) -> Result<Self, RequestError> {
        let to = &target.url;
        let stream = connect(target, config).await?;
        if !to.is_secure() {
            return Self::over(to, stream).await;
        }
        let name = ServerName::try_from(to.host().to_owned());
        let name = name.map_err(|error| io::Error::new(io::ErrorKind::InvalidInput, error))?;
        let connector = TlsConnector::from(Arc::clone(&config.tls));
        Self::over(to, connector.connect(name, stream).await?).await
    }

    async fn over(
        to: &WebhookUrl,
        stream: impl AsyncRead + AsyncWrite + Unpin + Send + 'static,
    ) -> Result<Self, RequestError> {
        let (requests, connection) = http1::handshake(TokioIo::new(stream)).await?;
        let mut tasks = JoinSet::new();
        tasks.spawn(async move {
            // The pending request returns the error.
            let _ = connection.await;
        });
        Ok(Self {
            to: to.clone(),
            requests,
            task: tasks,
        })
    }

    /// Whether the connection is open and leads to the host of this URL.
    pub(crate) fn connects_to(&self, url: &WebhookUrl) -> bool {
        let is_same_authority = self.to.authority() == url.authority();
        is_same_authority && self.to.is_secure() == url.is_secure() && self.requests.is_ready()
    }

    /// Sends a request, and returns the status of the response. The connection is unusable after an error.
    pub(crate) async fn send(
        &mut self,
        request: Request<Full<Bytes>>,
    ) -> Result<StatusCode, RequestError> {
        self.requests.ready().await?;
        let answer = self.requests.send_request(request).await?;
        let status = answer.status();
        let rest = Limited::new(answer.into_body(), MAX_IGNORED_BODY).collect();
        // The body is ignored. If it is too long to skip, close the connection.
        if rest.await.is_err() {
            self.task.abort_all();
        }
        Ok(status)
    }
}

/// Connects to an address that was checked. A second DNS look-up could return an address that is not allowed.
async fn connect(target: &Target, config: &WebhooksConfig) -> Result<TcpStream, RequestError> {
    let found = lookup_host((target.url.host(), target.url.port())).await?;
    let found: Vec<SocketAddr> = found.collect();
    let allowed = found
        .iter()
        .filter(|address| target.is_trusted || config.networks.allows(address.ip()));
    let mut fault = match found.is_empty() {
        true => RequestError::Io(io::ErrorKind::NotFound.into()),
        false => RequestError::Refused,
    };
    for address in allowed.take(MAX_ADDRESSES) {
        match TcpStream::connect(address).await {
            Ok(stream) => {
                stream.set_nodelay(true)?;
                return Ok(stream);
            }
            Err(error) => fault = error.into(),
        }
    }
    Err(fault)
}
