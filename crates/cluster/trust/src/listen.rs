//! Connections from other nodes.
//!
//! The handshake may also succeed for a *stranger*: a client that is not accepted as a member, such as a node that
//! wants to join or whose certificate has expired. Its connection is closed after a timeout or after its first refused
//! request, unless it has become a member by then.

use std::io;
use std::net::IpAddr;
use std::sync::Arc;
use std::time::Duration;

use futures::{Stream, StreamExt as _};
use rustls::server::Acceptor;
use rustls::{ServerConfig, Side};
use tandem_tcp_io::{Connection, FairListener, FairStream};
use tokio::sync::Notify;
use tokio::time::timeout;
use tokio_rustls::LazyConfigAcceptor;
use tokio_rustls::server::TlsStream;

use crate::channel_binding::ChannelBinding;
use crate::guarded::{Guarded, refusal_of};
use crate::peer::Peer;
use crate::state::PeerStatus;
use crate::tls::{FILES_NAME, HANDSHAKE_TIMEOUT};
use crate::trust::Trust;

/// The handshakes that run at once. The listener evicts the connections of strangers long before this many are open.
const MAX_HANDSHAKES: usize = 1 << 16;

/// How long a client that is not accepted may stay, to join the cluster or to renew its certificate.
const STRANGER_TIMEOUT: Duration = Duration::from_secs(30);

/// The client of a connection. tonic adds it to each request.
#[derive(Clone)]
pub struct Client {
    pub(crate) peer: Arc<Peer>,
    pub(crate) connection: Connection,
    /// Signals that a request was refused. The client's next connection may have a better certificate.
    pub(crate) dismissal: Arc<Notify>,
    binding: Option<ChannelBinding>,
}

impl Client {
    /// The address that the connection comes from.
    #[must_use]
    pub fn ip(&self) -> IpAddr {
        self.connection.peer().ip()
    }

    /// Identifies the TLS session; `None` if that is older than TLS 1.3.
    #[must_use]
    pub fn channel_binding(&self) -> Option<ChannelBinding> {
        self.binding
    }
}

/// A connection after its handshake.
type Accepted = Guarded<TlsStream<FairStream>, Client>;

impl Trust {
    /// The connections of a listener, for a tonic server. Strangers are among them: serve them only behind a
    /// [`GateLayer`](crate::GateLayer).
    pub fn incoming(
        &self,
        listener: FairListener,
    ) -> impl Stream<Item = io::Result<Accepted>> + use<> {
        let trust = self.clone();
        let handshakes = listener.into_stream().map(move |tcp| {
            let trust = trust.clone();
            async move { timeout(HANDSHAKE_TIMEOUT, trust.accept(tcp?)).await? }
        });
        let accepted = handshakes.buffer_unordered(MAX_HANDSHAKES);
        accepted.filter(|accepted| {
            if let Err(error) = accepted {
                tracing::debug!(%error, "a handshake with a client has failed");
            }
            std::future::ready(accepted.is_ok())
        })
    }

    async fn accept(&self, tcp: FairStream) -> io::Result<Accepted> {
        let connection = tcp.connection().clone();
        let hello = LazyConfigAcceptor::new(Acceptor::default(), tcp).await?;
        let config = self.server(hello.client_hello().server_name());
        let config = config.ok_or_else(|| io::Error::other("this node has no certificate"))?;
        let stream = hello.into_stream(config).await?;
        let (_, session) = stream.get_ref();
        let chain = session.peer_certificates().unwrap_or_default();
        let client = Client {
            peer: Arc::new(self.check_dates(self.verify(chain, Side::Client))),
            connection,
            dismissal: Arc::default(),
            binding: ChannelBinding::from_session(session),
        };
        let is_stranger = matches!(
            self.state().peer_status(&client.peer),
            PeerStatus::Refused(_)
        );
        let dismissal = Arc::clone(&client.dismissal);
        let refusal = refusal_of(Arc::clone(&client.peer), self.subscribe());
        let end = async move {
            if is_stranger {
                // Both outcomes end the stranger's time.
                let _ = timeout(STRANGER_TIMEOUT, dismissal.notified()).await;
            }
            refusal.await;
        };
        Ok(Guarded::new(stream, client, end))
    }

    /// The TLS settings for a client that asks for this server name. With an authority of the cluster's own, the node
    /// shows its certificate file only to a client that asks for `FILES_NAME`, or while it has no other certificate.
    fn server(&self, name: Option<&str>) -> Option<Arc<ServerConfig>> {
        let is_managed = self.state().anchors.epoch() > 0;
        match self.files() {
            Some(files) if !is_managed => Some(Arc::clone(&files.closed_server)),
            Some(files) if name == Some(FILES_NAME) => Some(Arc::clone(&files.identity.server)),
            Some(_) | None => Some(Arc::clone(&self.identity()?.server)),
        }
    }
}
