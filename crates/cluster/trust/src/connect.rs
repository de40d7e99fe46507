//! Connections to other nodes. Nothing is sent on them before the server is accepted.
//!
//! The TLS handshake accepts any certificate (see `tls.rs`), so each function here verifies the server's chain
//! afterwards. `Trust::connect` and `Trust::secure` are for ordinary requests, `connect_to_voter` for renewing a
//! certificate, and `connect_pinned` for a client without a certificate. The exception is `connect_unverified`, whose
//! caller verifies the server by a shared secret.

use std::io::{self, ErrorKind};
use std::sync::Arc;
use std::time::Duration;

use hyper_util::rt::TokioIo;
use rustls::pki_types::CertificateDer;
use rustls::{ClientConfig, Side};
use tandem_catalog::trust::Fingerprint;
use tandem_dns::connect_by_system_resolver;
use tokio::net::TcpStream;
use tokio::time::timeout;
use tokio_rustls::TlsConnector;
use tokio_rustls::client::TlsStream;
use tonic::transport::{Channel, Endpoint};

use crate::anchors::Root;
use crate::certificate::{Claims, NODE_NAME, now};
use crate::channel_binding::ChannelBinding;
use crate::guarded::{Guarded, refusal_of};
use crate::peer::{Peer, Proof, Verifier, server_name};
use crate::refusal::Refusal;
use crate::state::PeerStatus;
use crate::tls::{self, FILES_NAME, HANDSHAKE_TIMEOUT};
use crate::trust::Trust;

/// Timeout for opening a TCP connection. It outlasts one lost SYN, which TCP repeats after a second (RFC 6298 §2.1).
const CONNECT_TIMEOUT: Duration = Duration::from_secs(2);

/// A connection to a member. It ends when the member is removed.
pub type PeerStream = Guarded<TlsStream<TcpStream>>;

/// Why there is no connection to a node.
#[derive(Debug, thiserror::Error)]
pub enum ConnectError {
    /// The server does not answer, or does not speak TLS.
    #[error(transparent)]
    Unreachable(#[from] io::Error),
    /// This node does not accept the server.
    #[error(transparent)]
    Refused(#[from] Refusal),
}

impl Trust {
    /// Makes the handshake on a connection to `address`, which is written as in the membership.
    ///
    /// # Errors
    /// [`ConnectError`], also if the server is no member, or another member than the one with this address.
    pub async fn secure(&self, address: &str, tcp: TcpStream) -> Result<PeerStream, ConnectError> {
        let stream = handshake(self.client()?, NODE_NAME, tcp).await?;
        let peer = self.check_dates(self.verify(chain(&stream), Side::Server));
        if let (Ok(Proof::File), Some(key)) = (&peer.proof, &peer.key) {
            self.learn_file_key(address, key.fingerprint());
        }
        if let Err(refusal) = self.check_server(address, &peer) {
            tracing::debug!(address, %refusal, "refused a server");
            return Err(refusal.into());
        }
        let end = refusal_of(Arc::new(peer), self.subscribe());
        Ok(Guarded::new(stream, (), end))
    }

    /// Opens a connection to `address`, and makes the handshake.
    ///
    /// # Errors
    /// As [`Self::secure`].
    pub async fn connect(&self, address: &str) -> Result<PeerStream, ConnectError> {
        self.secure(address, dial(address).await?).await
    }

    fn check_server(&self, address: &str, peer: &Peer) -> Result<(), Refusal> {
        let state = self.state();
        if let PeerStatus::Refused(refusal) = state.peer_status(peer) {
            return Err(refusal);
        }
        // If no member has this address, any member may answer: the leader may be about to change a member's address to
        // it.
        let expected = state.member_list.members_at(address);
        let is_expected = |node: &u64| {
            expected.is_empty() || expected.contains(node) || state.invited.contains(node)
        };
        let node = peer.claims().map(|claims| claims.node);
        let other = node.filter(|node| !is_expected(node));
        other.map_or(Ok(()), |node| Err(Refusal::OtherNode(node)))
    }

    fn client(&self) -> io::Result<Arc<ClientConfig>> {
        let identity = self.identity();
        let identity = identity.ok_or_else(|| io::Error::other("this node has no certificate"))?;
        Ok(Arc::clone(&identity.client))
    }
}

/// Connects to a voter for a renewal. The dates of its certificate do not count, so that a wrong clock can be told from
/// a wrong server. Any voter may answer at `address`, so this also returns its id, unless it has a certificate file.
///
/// # Errors
/// [`ConnectError`], also if the server may not vote, or has been removed.
pub async fn connect_to_voter(
    trust: &Trust,
    address: &str,
) -> Result<(Channel, Option<u64>), ConnectError> {
    // A node that still accepts the certificate files of `[cluster.tls]` asks for the server's file. The cluster may
    // have changed to its own authority while this node was away, and this node could not verify a certificate of that
    // one.
    let accepts_files = trust.files().is_some() && trust.state().anchors.accepts_files();
    let name = if accepts_files { FILES_NAME } else { NODE_NAME };
    let stream = handshake(trust.client()?, name, dial(address).await?).await?;
    let peer = trust.verify(chain(&stream), Side::Server);
    if let PeerStatus::Refused(refusal) = trust.state().peer_status(&peer) {
        return Err(refusal.into());
    }
    if let Some(claims) = peer.claims().filter(|claims| !claims.may_vote) {
        return Err(Refusal::NoVoter(claims.node).into());
    }
    let voter = peer.claims().map(|claims| claims.node);
    Ok((channel(stream).await?, voter))
}

/// Connects without a certificate to a node of one of these authorities, or of a successor. Also returns what the
/// server's certificate says. The channel does not connect again.
///
/// # Errors
/// [`ConnectError`]
pub async fn connect_pinned(
    address: &str,
    authorities: &[Fingerprint],
) -> Result<(Channel, Claims), ConnectError> {
    let stream = handshake(tls::client(None), NODE_NAME, dial(address).await?).await?;
    // The server sends the certificates of its authorities, and the fingerprints say which of them to believe.
    let sent = chain(&stream).iter().cloned().filter_map(Root::new);
    let roots: Vec<_> = sent.filter(|root| authorities.contains(&root.id)).collect();
    let verifier = Verifier {
        roots: &roots,
        file_roots: &[],
        side: Side::Server,
    };
    let peer = verifier.verify(chain(&stream)).at(now());
    let Proof::Node { certificate, .. } = peer.proof? else {
        return Err(Refusal::OtherAuthority.into());
    };
    Ok((channel(stream).await?, certificate.claims))
}

/// Connects without a certificate, and accepts any server. Believe nothing that it says, and send it no secret, until it
/// has given a proof that covers the returned binding. The channel does not connect again.
///
/// # Errors
/// The server does not answer, or does not speak TLS 1.3.
pub async fn connect_unverified(address: &str) -> io::Result<(Channel, ChannelBinding)> {
    let stream = handshake(tls::client(None), NODE_NAME, dial(address).await?).await?;
    let (_, session) = stream.get_ref();
    let binding = ChannelBinding::from_session(session)
        .ok_or_else(|| io::Error::other("the server does not speak TLS 1.3"))?;
    Ok((channel(stream).await?, binding))
}

async fn dial(address: &str) -> io::Result<TcpStream> {
    let connected = timeout(CONNECT_TIMEOUT, connect_by_system_resolver(address)).await??;
    Ok(connected.stream)
}

async fn handshake(
    config: Arc<ClientConfig>,
    name: &'static str,
    tcp: TcpStream,
) -> io::Result<TlsStream<TcpStream>> {
    let connecting = TlsConnector::from(config).connect(server_name(name), tcp);
    timeout(HANDSHAKE_TIMEOUT, connecting).await?
}

fn chain(stream: &TlsStream<TcpStream>) -> &[CertificateDer<'static>] {
    let (_, session) = stream.get_ref();
    session.peer_certificates().unwrap_or_default()
}

/// A channel on one verified connection.
async fn channel(stream: TlsStream<TcpStream>) -> io::Result<Channel> {
    let mut unused = Some(TokioIo::new(stream));
    let connector = tower::service_fn(move |_| {
        let closed = || io::Error::from(ErrorKind::ConnectionAborted);
        std::future::ready(unused.take().ok_or_else(closed))
    });
    // With `https`, tonic would make a handshake of its own.
    let endpoint = Endpoint::from_static("http://tandem-node");
    let channel = endpoint.connect_with_connector(connector).await;
    channel.map_err(io::Error::other)
}
