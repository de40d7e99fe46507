//! Each test shares one thread with its server, so a task has counted a refusal before the test sees its effect.

use std::cell::RefCell;
use std::collections::HashMap;
use std::sync::Arc;
use std::time::Duration;

use bytes::BytesMut;
use rustls::crypto::ring::default_provider;
use rustls::pki_types::PrivateKeyDer;
use rustls::{ClientConfig, RootCertStore, ServerConfig};
use tandem_tasks::TaskGroup;
use tokio::io::{AsyncReadExt, AsyncWriteExt, duplex};
use tokio::net::{TcpStream, UdpSocket};
use tokio::time::{self, Instant};
use tokio_rustls::TlsConnector;
use tokio_rustls::client::TlsStream;

use super::*;
use crate::limits::Limits;
use crate::server::start_with_limits;
use crate::session::ALLOCATION_LIFETIME;
use crate::shared::Shared;
use crate::{Lease, Turn, TurnConfig, tls};

/// Timeouts that no slow machine reaches. Tests of timeouts pause the clock.
const LIMITS: Limits = Limits {
    handshake_timeout: Duration::from_hours(1),
    allocate_timeout: Duration::from_hours(3),
    write_timeout: Duration::from_hours(2),
    ..Limits::DEFAULT
};
/// The time after which a test fails instead of hanging.
const DEADLINE: Duration = Duration::from_mins(2);

async fn in_time<T>(future: impl Future<Output = T>) -> T {
    time::timeout(DEADLINE, future)
        .await
        .expect("a result in time")
}

struct Server {
    turn: Turn,
    owner: TaskGroup,
    media: UdpSocket,
    connector: TlsConnector,
    lease_by_participant: RefCell<HashMap<String, Lease>>,
}

enum Transport {
    Udp(UdpSocket),
    Tls(Box<TlsStream<TcpStream>>, BytesMut),
}

struct Client {
    transport: Transport,
    credentials: Credentials,
}

fn tls_settings() -> (ServerConfig, ClientConfig) {
    let identity = rcgen::generate_simple_self_signed(["localhost".to_owned()]).expect("a key");
    let key = PrivateKeyDer::Pkcs8(identity.signing_key.serialize_der().into());
    let mut roots = RootCertStore::empty();
    roots.add(identity.cert.der().clone()).expect("a root");
    let mut server = ServerConfig::builder_with_provider(default_provider().into())
        .with_safe_default_protocol_versions()
        .expect("versions")
        .with_no_client_auth()
        .with_single_cert(vec![identity.cert.der().clone()], key)
        .expect("a certificate");
    server.alpn_protocols = vec![b"h2".to_vec()];
    let mut client = ClientConfig::builder_with_provider(default_provider().into())
        .with_safe_default_protocol_versions()
        .expect("versions")
        .with_root_certificates(roots)
        .with_no_client_auth();
    client.alpn_protocols = vec![b"stun.turn".to_vec()];
    (server, client)
}

impl Server {
    async fn start(limits: Limits) -> Self {
        Self::start_with(limits, |_| {}).await
    }

    async fn start_with(limits: Limits, change: impl FnOnce(&mut TurnConfig)) -> Self {
        let free = address("127.0.0.1:0");
        let media = UdpSocket::bind(free).await.expect("a port");
        let (server, client) = tls_settings();
        let mut config = TurnConfig {
            udp: Some(free),
            tls: Some((free, Arc::new(server))),
            media: media.local_addr().expect("an address"),
            advertised_ip: None,
        };
        change(&mut config);
        let (turn, owner) = start_with_limits(config, limits).await.expect("ports");
        Self {
            turn,
            owner,
            media,
            connector: Arc::new(client).into(),
            lease_by_participant: RefCell::default(),
        }
    }

    fn credentials(&self, participant: &str) -> Credentials {
        let mut leases = self.lease_by_participant.borrow_mut();
        let lease = leases
            .entry(participant.to_owned())
            .or_insert_with(|| self.turn.lease());
        self.turn.credentials(lease)
    }

    async fn udp(&self, participant: &str) -> Client {
        let socket = UdpSocket::bind("127.0.0.1:0").await.expect("a port");
        let server = self.turn.udp_address().expect("UDP");
        socket.connect(server).await.expect("a route");
        Client {
            transport: Transport::Udp(socket),
            credentials: self.credentials(participant),
        }
    }

    async fn tcp(&self) -> TcpStream {
        let server = self.turn.tls_address().expect("TLS");
        TcpStream::connect(server).await.expect("a connection")
    }

    async fn tls(&self, participant: &str) -> Client {
        let name = "localhost".try_into().expect("a name");
        let stream = in_time(self.connector.connect(name, self.tcp().await)).await;
        Client {
            transport: Transport::Tls(Box::new(stream.expect("a handshake")), BytesMut::new()),
            credentials: self.credentials(participant),
        }
    }

    /// A client with an allocation for each transport.
    async fn allocated_clients(&self) -> [Client; 2] {
        let mut clients = [self.udp("PA_1").await, self.tls("PA_1").await];
        for client in &mut clients {
            assert_eq!(client.ask(allocate()).await, Ok(()));
        }
        clients
    }

    /// Waits for a datagram at the media port. Others may come from tests that had the port before.
    async fn source_of(&self, datagram: &[u8]) -> SocketAddr {
        let mut buffer = [0; 64];
        loop {
            let received = in_time(self.media.recv_from(&mut buffer)).await;
            let (length, source) = received.expect("a datagram");
            if buffer[..length] == *datagram {
                return source;
            }
        }
    }

    async fn wait_for_allocations(&self, count: usize) {
        in_time(async {
            while self.turn.allocations() != count {
                tokio::task::yield_now().await;
            }
        })
        .await;
    }
}

impl Client {
    async fn send(&mut self, message: &[u8]) {
        match &mut self.transport {
            Transport::Udp(socket) => drop(socket.send(message).await.expect("sent")),
            Transport::Tls(stream, _) => {
                stream.write_all(message).await.expect("written");
                stream.flush().await.expect("flushed");
            }
        }
    }

    /// `None` when the connection has ended.
    async fn receive(&mut self) -> Option<Vec<u8>> {
        match &mut self.transport {
            Transport::Udp(socket) => {
                let mut message = Vec::with_capacity(2048);
                in_time(socket.recv_buf(&mut message)).await.ok()?;
                Some(message)
            }
            Transport::Tls(stream, buffer) => in_time(tls::read_message(stream, buffer))
                .await
                .expect("TURN")
                .map(Vec::from),
        }
    }

    async fn exchange(&mut self, request: Outgoing) -> Incoming {
        self.send(&request.encode()).await;
        Incoming::decode(&self.receive().await.expect("a response")).expect("STUN")
    }

    async fn ask(&mut self, request: Outgoing) -> Result<(), u16> {
        let challenge = self.exchange(allocate()).await;
        assert_eq!(status(&challenge), Err(401));
        let nonce = challenge.text(ATTR_NONCE).expect("a nonce");
        status(&self.exchange(sign(request, &self.credentials, nonce)).await)
    }
}

#[tokio::test]
async fn relays_only_to_and_from_the_media_port() {
    let loopback = [127, 0, 0, 1].into();
    let any = [0; 4].into();
    // The media port does not receive at this address, as behind a NAT without hairpinning.
    let nat = Some([127, 9, 9, 9].into());
    for (bound, advertised_ip) in [(loopback, None), (any, None), (loopback, nat), (any, nat)] {
        let server = Server::start_with(LIMITS, |config| {
            config.media.set_ip(bound);
            config.advertised_ip = advertised_ip;
        })
        .await;
        let port = server.media.local_addr().expect("an address").port();
        let peer = SocketAddr::new(advertised_ip.unwrap_or(loopback), port);
        let stranger = UdpSocket::bind("127.0.0.1:0").await.expect("a port");
        for mut client in server.allocated_clients().await {
            assert_eq!(
                client.ask(permit(address("203.0.113.77:1"))).await,
                Err(403)
            );
            assert_eq!(client.ask(bind(CHANNEL, peer)).await, Ok(()));
            client.send(&channel_data(CHANNEL, b"hello")).await;
            let relay = server.source_of(b"hello").await;
            stranger.send_to(b"forged", relay).await.expect("sent");
            server.media.send_to(b"reply", relay).await.expect("sent");
            assert_eq!(
                client.receive().await,
                Some(channel_data(CHANNEL, b"reply"))
            );
        }
        assert_eq!(server.turn.refusals(Refusal::BadCredentials), 0);
    }
}

#[tokio::test]
async fn allocation_limits() {
    let limits = Limits {
        allocations: 3,
        allocations_per_participant: 2,
        ..LIMITS
    };
    let server = Server::start(limits).await;
    let [mut first, _second] = server.allocated_clients().await;
    assert_eq!(server.udp("PA_1").await.ask(allocate()).await, Err(486));
    let mut third = server.udp("PA_2").await;
    assert_eq!(third.ask(allocate()).await, Ok(()));
    assert_eq!(server.udp("PA_2").await.ask(allocate()).await, Err(508));
    assert_eq!(server.turn.refusals(Refusal::ParticipantLimit), 1);
    assert_eq!(server.turn.refusals(Refusal::AllocationLimit), 1);
    assert_eq!(first.ask(delete()).await, Ok(()));
    assert_eq!(first.ask(allocate()).await, Ok(()));
}

#[tokio::test]
async fn largest_user_gives_way() {
    let server = Server::start(Limits {
        allocations: 2,
        ..LIMITS
    })
    .await;
    let mut oldest = server.tls("PA_1").await;
    assert_eq!(oldest.ask(allocate()).await, Ok(()));
    assert_eq!(server.udp("PA_1").await.ask(allocate()).await, Ok(()));
    assert_eq!(server.udp("PA_2").await.ask(allocate()).await, Ok(()));
    assert_eq!(oldest.receive().await, None);
    assert_eq!(server.udp("PA_3").await.ask(allocate()).await, Err(508));
}

#[tokio::test]
async fn credentials_and_allocations_end_with_their_participant() {
    let server = Server::start(LIMITS).await;
    let [mut over_udp, mut over_tls] = server.allocated_clients().await;
    server.lease_by_participant.borrow_mut().clear();
    assert_eq!(over_tls.receive().await, None);
    assert_eq!(server.turn.allocations(), 0);
    assert_eq!(over_udp.ask(allocate()).await, Err(401));
}

#[tokio::test]
async fn allocations_expire() {
    let server = Server::start(LIMITS).await;
    let _clients = server.allocated_clients().await;
    time::pause();
    time::advance(ALLOCATION_LIFETIME).await;
    time::resume();
    server.wait_for_allocations(0).await;
}

#[tokio::test]
async fn disconnecting_deletes_the_allocation() {
    let server = Server::start(LIMITS).await;
    let [_udp, tls] = server.allocated_clients().await;
    drop(tls);
    server.wait_for_allocations(1).await;
}

#[tokio::test]
async fn shutdown_ends_allocations_and_connections() {
    let server = Server::start(LIMITS).await;
    let [_udp, mut tls] = server.allocated_clients().await;
    in_time(server.owner.finish()).await;
    assert_eq!(server.turn.allocations(), 0);
    assert_eq!(tls.receive().await, None);
}

#[tokio::test]
async fn connection_limits() {
    for (connections, connections_per_network) in [(1, 9), (9, 1)] {
        let server = Server::start(Limits {
            connections,
            connections_per_network,
            ..LIMITS
        })
        .await;
        let mut first = server.tls("PA_1").await;
        assert!(in_time(server.tcp().await.read_u8()).await.is_err());
        assert_ne!(server.turn.refusals(Refusal::ConnectionLimit), 0);
        first.send(b"GET / HTTP/1.1").await;
        assert_eq!(first.receive().await, None);
        assert_eq!(server.tls("PA_1").await.ask(allocate()).await, Ok(()));
    }
}

#[tokio::test]
async fn handshake_timeout() {
    let server = Server::start(Limits {
        handshake_timeout: Duration::ZERO,
        ..LIMITS
    })
    .await;
    assert!(in_time(server.tcp().await.read_u8()).await.is_err());
    assert_ne!(server.turn.refusals(Refusal::Timeout), 0);
}

#[tokio::test(start_paused = true)]
async fn allocate_and_write_timeouts() {
    let media = address("127.0.0.1:7885");
    let config = TurnConfig {
        udp: None,
        tls: None,
        media,
        advertised_ip: None,
    };
    let shared = Shared::new(&config, LIMITS);
    let binding = request(METHOD_BINDING).encode();
    // The response is longer than the request, so only the first capacity holds it.
    for (capacity, timeout) in [
        (1024, LIMITS.allocate_timeout),
        (binding.len(), LIMITS.write_timeout),
    ] {
        let (mut client, stream) = duplex(capacity);
        client.write_all(&binding).await.expect("written");
        let start = Instant::now();
        let ended = tls::serve(stream, address("127.0.0.1:5000"), &shared, || {}).await;
        assert_eq!((ended, start.elapsed()), (Err(Refusal::Timeout), timeout));
    }
}
