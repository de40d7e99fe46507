//! Nodes that connect to each other over TLS on the loopback.

use std::convert::Infallible;
use std::time::{Duration, SystemTime};

use bytes::Bytes;
use futures::{SinkExt as _, StreamExt as _};
use http_body_util::{BodyExt as _, StreamBody};
use hyper::body::Frame;
use hyper_util::rt::TokioIo;
use proptest::prelude::*;
use rustls::pki_types::CertificateDer;
use rustls::pki_types::pem::PemObject as _;
use tandem_catalog::trust::{Authorities, Authority};
use tandem_tcp_io::{FairListener, PortLimits};
use tokio::io::AsyncReadExt as _;
use tokio::time::timeout;
use tonic::body::Body;
use tonic::transport::{Channel, Endpoint, Server};
use tonic::{Code, Status};
use tower::ServiceExt as _;

use crate::*;

const DAY: Duration = Duration::from_secs(24 * 3600);
const RAFT: &str = "/tandem.raft.v1.Raft/Append";
const WRITES: &str = "/tandem.internal.v1.Forward/Calls";
const CLIENT: &str = "/tandem.internal.v1.Forward/Signal";
const RENEW: &str = "/tandem.internal.v1.CertificatesService/Renew";
/// The version of the membership that the nodes know at first.
const VERSION: u64 = 10;

/// An authority, and the anchors that accept only it.
struct Signer {
    key: AuthorityKey,
    authority: Authority,
    epoch: u64,
}

struct Node {
    trust: Trust,
    _dir: tempfile::TempDir,
}

impl Signer {
    fn new() -> Self {
        let key = AuthorityKey::generate();
        let authority = key.authority().expect("signed");
        let epoch = 1;
        Self {
            key,
            authority,
            epoch,
        }
    }

    fn successor(&self) -> Self {
        let key = AuthorityKey::generate();
        Self {
            authority: self.key.successor(&self.authority, &key).expect("signed"),
            key,
            epoch: self.epoch + 1,
        }
    }

    fn anchors(&self) -> Anchors {
        let authorities = Authorities {
            epoch: self.epoch,
            active: Some(self.authority.clone()),
            ..Authorities::default()
        };
        Anchors::new(&authorities, Vec::new())
    }

    fn issue(&self, trust: &Trust, claims: &Claims, now: SystemTime) -> Issued {
        let signing = Signing {
            key: &self.key,
            authority: &self.authority,
            now,
            lifetime: DAY,
        };
        let key = trust.next_key().expect("stored").public();
        signing.issue(claims, &key, self.anchors()).expect("signed")
    }

    fn node_at(&self, claims: &Claims, now: SystemTime) -> Node {
        let dir = tempfile::tempdir().expect("a directory");
        let config = TrustConfig {
            directory: Directory::new(dir.path()),
            files: None,
            lifetime: DAY,
        };
        let trust = Trust::open(config).expect("opens");
        let issued = self.issue(&trust, claims, now);
        trust.install(&issued).expect("installed");
        let node = Node { trust, _dir: dir };
        node.set_members(VERSION, &[1, 2]);
        node
    }

    fn node(&self, claims: &Claims) -> Node {
        self.node_at(claims, now())
    }
}

impl Node {
    fn set_members(&self, version: u64, members: &[u64]) {
        self.trust.set_member_list(|| MemberList {
            version,
            addresses: members.iter().map(|id| (*id, id.to_string())).collect(),
            hears_leader: true,
        });
    }

    /// Serves every path by an echo, and returns the address.
    async fn serve(&self) -> String {
        let any_port = ([127, 0, 0, 1], 0).into();
        let listener = FairListener::bind(any_port, "cluster", PortLimits::default()).await;
        let listener = listener.expect("a port");
        let address = listener.address().to_string();
        let echo = tower::service_fn(|request: http::Request<Body>| async {
            Ok::<_, Infallible>(http::Response::new(request.into_body()))
        });
        let server = Server::builder().layer(GateLayer(self.trust.clone()));
        tokio::spawn(server.serve_with_incoming(echo, self.trust.incoming(listener)));
        address
    }

    /// A channel with one connection.
    async fn channel(&self, address: &str) -> Channel {
        let mut stream = Some(self.trust.connect(address).await.expect("connects"));
        let connector = tower::service_fn(move |_| {
            std::future::ready(stream.take().map(TokioIo::new).ok_or("closed"))
        });
        let endpoint = Endpoint::from_static("http://node");
        let channel = endpoint.connect_with_connector(connector).await;
        channel.expect("speaks HTTP/2")
    }
}

/// An open request to the echo.
struct Echo {
    sent: futures::channel::mpsc::Sender<Bytes>,
    received: Body,
}

impl Echo {
    async fn open(channel: &Channel, path: &str) -> Result<Self, Status> {
        let (sent, frames) = futures::channel::mpsc::channel(1);
        let frames = frames.map(|bytes| Ok::<_, Status>(Frame::data(bytes)));
        let request = http::Request::post(path).body(Body::new(StreamBody::new(frames)));
        let response = channel.clone().oneshot(request.expect("a path")).await;
        let response = response.map_err(|error| Status::aborted(error.to_string()))?;
        if let Some(status) = Status::from_header_map(response.headers()) {
            return Err(status);
        }
        let received = response.into_body();
        Ok(Self { sent, received })
    }

    async fn answers(&mut self) -> bool {
        self.sent.send(Bytes::from_static(b"ping")).await.is_ok()
            && matches!(self.received.frame().await, Some(Ok(frame)) if frame.is_data())
    }
}

async fn outcome(channel: &Channel, path: &str) -> Code {
    let opened = Echo::open(channel, path).await;
    opened.map_or_else(|status| status.code(), |_| Code::Ok)
}

fn voter(node: u64, membership: u64) -> Claims {
    Claims {
        cluster: "test".to_owned(),
        node,
        may_vote: true,
        membership,
    }
}

fn gateway(node: u64, membership: u64) -> Claims {
    Claims {
        may_vote: false,
        ..voter(node, membership)
    }
}

#[tokio::test]
async fn removed_node_loses_its_streams_and_connections() {
    let signer = Signer::new();
    let server = signer.node(&voter(1, VERSION));
    let client = signer.node(&voter(2, VERSION));
    let address = server.serve().await;
    let channel = client.channel(&address).await;
    let mut stream = Echo::open(&channel, CLIENT).await.expect("admitted");
    assert!(stream.answers().await);
    let mut idle = server.trust.connect(&client.serve().await).await;
    let idle = idle.as_mut().expect("connects");

    server.set_members(VERSION + 1, &[1]);
    assert!(!stream.answers().await);
    assert_ne!(outcome(&channel, RAFT).await, Code::Ok);
    assert_ne!(
        outcome(&client.channel(&address).await, RAFT).await,
        Code::Ok
    );
    let as_server = server.trust.connect(&client.serve().await).await;
    assert!(matches!(
        as_server,
        Err(ConnectError::Refused(Refusal::Removed))
    ));
    let ended = timeout(Duration::from_secs(60), idle.read_to_end(&mut Vec::new())).await;
    let error = ended.expect("the connection ends").expect_err("aborted");
    assert_eq!(error.kind(), std::io::ErrorKind::ConnectionAborted);
}

#[tokio::test]
async fn unknown_node_brings_only_the_log() {
    let signer = Signer::new();
    let lagging = signer.node(&voter(1, VERSION));
    let address = lagging.serve().await;
    let new_voter = signer.node(&voter(3, VERSION + 1));
    let new_voter = new_voter.channel(&address).await;
    let new_gateway = signer.node(&gateway(4, VERSION + 2));
    let new_gateway = new_gateway.channel(&address).await;
    assert_eq!(outcome(&new_voter, RAFT).await, Code::Ok);
    let refused = tokio::join!(outcome(&new_voter, WRITES), outcome(&new_gateway, RAFT));
    assert_eq!(refused, (Code::Unavailable, Code::Unavailable));

    // A snapshot shows that node 3 has come and gone.
    lagging.set_members(VERSION + 3, &[1, 2, 4]);
    assert_ne!(outcome(&new_voter, RAFT).await, Code::Ok);
    assert_eq!(outcome(&new_gateway, WRITES).await, Code::Ok);
}

#[tokio::test]
async fn rotation_ends_all_but_the_streams_of_calls() {
    let old = Signer::new();
    let server = old.node(&voter(1, VERSION));
    let client = old.node(&gateway(2, VERSION));
    let address = server.serve().await;
    let channel = client.channel(&address).await;
    let mut call = Echo::open(&channel, CLIENT).await.expect("admitted");
    let mut writes = Echo::open(&channel, WRITES).await.expect("admitted");

    // The client misses several rotations, and still recognizes the server.
    let new = (0..4).fold(old.successor(), |signer, _| signer.successor());
    let issued = new.issue(&server.trust, &voter(1, VERSION), now());
    server.trust.install(&issued).expect("installed");
    assert!(call.answers().await);
    assert!(!writes.answers().await);
    assert_eq!(outcome(&channel, CLIENT).await, Code::Unavailable);
    let fresh = client.channel(&address).await;
    assert_eq!(outcome(&fresh, RENEW).await, Code::Ok);
    assert_eq!(outcome(&fresh, CLIENT).await, Code::PermissionDenied);

    // A node that applies the log from its start does not go back.
    server.trust.adopt(&old.anchors()).expect("ignored");
    assert_eq!(server.trust.anchors(), new.anchors());
}

#[tokio::test]
async fn certificate_out_of_date_may_only_renew() {
    let signer = Signer::new();
    let server = signer.node(&voter(1, VERSION));
    let address = server.serve().await;
    for signed_at in [now() - 2 * DAY, now() + DAY] {
        let client = signer.node_at(&gateway(2, VERSION), signed_at);
        let channel = client.channel(&address).await;
        assert_eq!(outcome(&channel, RENEW).await, Code::Ok);
        let refusal = Echo::open(&channel, WRITES).await.err().expect("refused");
        assert!(refusal.message().contains("a clock is wrong"), "{refusal}");
        assert!(server.trust.out_of_date(2).is_some());
        let issued = signer.issue(&client.trust, &gateway(2, VERSION), signed_at);
        assert!(issued.check_clock().is_err());
    }
}

#[tokio::test]
async fn server_must_be_the_expected_one() {
    let signer = Signer::new();
    let client = signer.node(&voter(1, VERSION));
    let server = signer.node(&gateway(2, VERSION));
    let address = server.serve().await;
    let refusal = |error| match error {
        Some(ConnectError::Refused(refusal)) => refusal,
        other => panic!("{other:?}"),
    };
    let tcp = tokio::net::TcpStream::connect(&address)
        .await
        .expect("listens");
    let as_node_1 = client.trust.secure("1", tcp).await;
    assert_eq!(refusal(as_node_1.err()), Refusal::OtherNode(2));
    let as_voter = connect_to_voter(&client.trust, &address).await;
    assert_eq!(refusal(as_voter.err()), Refusal::NoVoter(2));
    let other = Signer::new().authority.id;
    let pinned = connect_pinned(&address, &[other]).await;
    assert_eq!(refusal(pinned.err()), Refusal::OtherAuthority);

    let pinned = connect_pinned(&address, &[other, signer.authority.id]).await;
    let (anonymous, claims) = pinned.expect("verified");
    assert_eq!(claims, gateway(2, VERSION));
    assert_eq!(outcome(&anonymous, RAFT).await, Code::PermissionDenied);
}

#[tokio::test]
async fn renewal_names_the_voter_that_answers() {
    let signer = Signer::new();
    let client = signer.node(&gateway(2, VERSION));
    let server = signer.node(&voter(1, VERSION));
    let address = server.serve().await;
    let connected = connect_to_voter(&client.trust, &address).await;
    let (_, voter) = connected.expect("verified");
    assert_eq!(voter, Some(1));
}

#[tokio::test]
async fn copied_authority_certificate_proves_nothing() {
    let real = Signer::new();
    let mut forger = Signer::new();
    forger.authority.lineage = vec![real.authority.certificate.clone()];
    let server = forger.node(&voter(1, VERSION));
    let pinned = connect_pinned(&server.serve().await, &[real.authority.id]).await;
    assert!(matches!(
        pinned,
        Err(ConnectError::Refused(Refusal::OtherAuthority))
    ));
}

#[test]
fn damaged_certificate_is_refused_without_panic() {
    let signer = Signer::new();
    let node = signer.node(&voter(1, VERSION));
    let issued = signer.issue(&node.trust, &voter(1, VERSION), now());
    let whole = CertificateDer::from_pem_slice(issued.chain().as_bytes()).expect("PEM");
    proptest!(|(place in 0..whole.len(), change in 1..=u8::MAX)| {
        let mut der = whole.to_vec();
        der[place] ^= change;
        let peer = node.trust.verify(&[der.into()], rustls::Side::Client);
        prop_assert!(peer.proof.is_err());
    });
}
