use std::net::{IpAddr, Ipv4Addr};
use std::time::Duration;

use bytes::BytesMut;
use proptest::collection::vec;
use proptest::prelude::*;
use proptest::sample::{Index, select};

use super::*;
use crate::auth::{Authenticator, CREDENTIALS_LIFETIME, NONCE_LIFETIME};
use crate::frame::split_message;
use crate::session::{ALLOCATION_LIFETIME, Action, MediaPort, Session};
use crate::stun::Failure;

const CLIENT: SocketAddr = SocketAddr::new(IpAddr::V4(Ipv4Addr::new(198, 51, 100, 1)), 5000);
const MEDIA: SocketAddr = SocketAddr::new(IpAddr::V4(Ipv4Addr::new(192, 0, 2, 1)), 7885);
const FORBIDDEN: Action<'_> = Action::Discard(Refusal::ForbiddenPeer);

struct FakePort;

impl MediaPort for FakePort {
    type Relay = ();

    fn number(&self) -> u16 {
        MEDIA.port()
    }

    fn has_ip(&self, ip: IpAddr) -> bool {
        ip == MEDIA.ip()
    }

    fn open_relay(&self, _: IpAddr, _: &str) -> Result<((), SocketAddr), Failure> {
        Ok(((), SocketAddr::new(MEDIA.ip(), 50_000)))
    }
}

struct Fixture {
    session: Session<FakePort>,
    auth: Authenticator,
    credentials: Credentials,
    now: Duration,
}

impl Fixture {
    fn new() -> Self {
        let auth = Authenticator::new(&[1; 32]);
        let now = Duration::ZERO;
        Self {
            session: Session::new(CLIENT),
            credentials: auth.credentials("PA_1", now),
            auth,
            now,
        }
    }

    fn allocated() -> Self {
        let mut fixture = Self::new();
        assert_eq!(fixture.ask(allocate()), Ok(()));
        fixture
    }

    fn receive<'a>(&mut self, octets: &'a [u8]) -> Action<'a> {
        self.session
            .receive(octets, &self.auth, &FakePort, self.now)
    }

    fn response(&mut self, octets: &[u8]) -> Incoming {
        let Action::Respond(response, _) = self.receive(octets) else {
            panic!("no response");
        };
        Incoming::decode(&response).expect("STUN")
    }

    fn sign(&self, request: Outgoing) -> Outgoing {
        sign(
            request,
            &self.credentials,
            &self.auth.nonce(CLIENT, self.now),
        )
    }

    fn ask(&mut self, request: Outgoing) -> Result<(), u16> {
        status(&self.response(&self.sign(request).encode()))
    }
}

#[test]
fn binding_needs_no_credentials() {
    let response = Fixture::new().response(&request(METHOD_BINDING).encode());
    assert_eq!(response.address(ATTR_XORMAPPED_ADDRESS), Ok(CLIENT));
}

#[test]
fn retransmitted_allocate() {
    let mut fixture = Fixture::new();
    let request = fixture.sign(allocate()).encode();
    let first = fixture.receive(&request);
    assert_eq!(fixture.receive(&request), first);
    assert!(
        fixture
            .response(&request)
            .is_signed_with(&key(&fixture.credentials))
    );
    assert_eq!(fixture.ask(allocate()), Err(437));
}

#[test]
fn foreign_and_extended_credentials() {
    let mut fixture = Fixture::new();
    fixture.credentials.username.insert(0, '9');
    assert_eq!(fixture.ask(allocate()), Err(401));
    fixture.credentials = Authenticator::new(&[2; 32]).credentials("PA_1", fixture.now);
    assert_eq!(fixture.ask(allocate()), Err(401));
    assert_eq!(fixture.session.expires_at(), None);
}

#[test]
fn expired_credentials_refresh_but_do_not_allocate() {
    let mut fixture = Fixture::allocated();
    while fixture.now <= CREDENTIALS_LIFETIME {
        fixture.now += ALLOCATION_LIFETIME / 2;
        assert_eq!(fixture.ask(request(METHOD_REFRESH)), Ok(()));
    }
    assert_eq!(
        fixture.session.expires_at(),
        Some(fixture.now + ALLOCATION_LIFETIME)
    );
    assert_eq!(fixture.ask(bind(CHANNEL, MEDIA)), Ok(()));
    assert_eq!(fixture.ask(delete()), Ok(()));
    assert_eq!(fixture.ask(allocate()), Err(401));
}

#[test]
fn nonces_are_bound_to_time_and_address() {
    for (client, age) in [(CLIENT, NONCE_LIFETIME), (MEDIA, Duration::ZERO)] {
        let mut fixture = Fixture::new();
        let nonce = fixture.auth.nonce(client, fixture.now);
        fixture.now += age;
        let stale = fixture.response(&sign(allocate(), &fixture.credentials, &nonce).encode());
        assert_eq!(status(&stale), Err(438));
        let nonce = stale.text(ATTR_NONCE).expect("a new nonce");
        let retry = sign(allocate(), &fixture.credentials, nonce).encode();
        assert_eq!(status(&fixture.response(&retry)), Ok(()));
    }
}

#[test]
fn other_users_cannot_delete_an_allocation() {
    let mut fixture = Fixture::allocated();
    fixture.credentials = fixture.auth.credentials("PA_2", fixture.now);
    assert_eq!(fixture.ask(delete()), Err(441));
}

#[test]
fn attributes_after_the_signature_are_ignored() {
    let mut fixture = Fixture::allocated();
    let forged = fixture
        .sign(request(METHOD_REFRESH))
        .with(ATTR_LIFETIME, [0; 4]);
    assert_eq!(status(&fixture.response(&forged.encode())), Ok(()));
    assert!(fixture.session.expires_at().is_some());
}

#[test]
fn unsupported_requests() {
    for (request, code) in [
        (request(METHOD_ALLOCATE), 400),
        (request(METHOD_CONNECT), 400),
        (allocate().with(ATTR_EVEN_PORT, [0]), 420),
        (permit(MEDIA), 437),
        (
            allocate().with(ATTR_REQUESTED_ADDRESS_FAMILY, [2, 0, 0, 0]),
            440,
        ),
        (
            request(METHOD_ALLOCATE).with(ATTR_REQUESTED_TRANSPORT, [6, 0, 0, 0]),
            442,
        ),
    ] {
        assert_eq!(Fixture::new().ask(request), Err(code));
    }
    assert_eq!(Fixture::allocated().ask(bind(0x3fff, MEDIA)), Err(400));
}

#[test]
fn only_the_media_port_is_a_peer() {
    let other_host = address("192.0.2.2:7885");
    let other_port = address("192.0.2.1:5060");
    let mut fixture = Fixture::allocated();
    // The second round has a permission for the media port.
    for _ in 0..2 {
        assert_eq!(fixture.ask(permit(other_host)), Err(403));
        let both = permit(MEDIA).with_address(ATTR_XOR_PEER_ADDRESS, other_host);
        assert_eq!(fixture.ask(both), Err(403));
        for peer in [other_host, other_port] {
            assert_eq!(fixture.ask(bind(CHANNEL, peer)), Err(403));
            assert_eq!(fixture.receive(&send(peer, b"x")), FORBIDDEN);
        }
        assert_eq!(fixture.receive(&channel_data(CHANNEL, b"x")), FORBIDDEN);
        assert_eq!(fixture.ask(permit(other_port)), Ok(()));
    }
}

#[test]
fn indications_need_a_permission() {
    let mut fixture = Fixture::allocated();
    assert_eq!(fixture.receive(&send(MEDIA, b"up")), FORBIDDEN);
    assert_eq!(fixture.session.wrap(b"down", TransactionId::new), None);
    assert_eq!(fixture.ask(permit(MEDIA)), Ok(()));
    assert_eq!(
        fixture.receive(&send(MEDIA, b"up")),
        Action::Relay(b"up".into())
    );
    let wrapped = fixture.session.wrap(b"down", TransactionId::new);
    let indication = Incoming::decode(&wrapped.expect("a message")).expect("STUN");
    assert_eq!(indication.address(ATTR_XOR_PEER_ADDRESS), Ok(MEDIA));
    assert_eq!(indication.text(ATTR_DATA), Ok("down"));
}

#[test]
fn stream_in_chunks_of_any_size() {
    let messages = [
        b"\x40\x01\0\x01x\0\0\0".to_vec(),
        allocate().encode(),
        channel_data(CHANNEL, b""),
    ];
    let octets = messages.concat();
    for size in 1..=octets.len() {
        let mut buffer = BytesMut::new();
        let mut found = Vec::new();
        for chunk in octets.chunks(size) {
            buffer.extend_from_slice(chunk);
            while let Some(message) = split_message(&mut buffer).expect("TURN") {
                found.push(message.to_vec());
            }
        }
        assert_eq!(found, messages);
    }
}

#[test]
fn oversized_and_foreign_streams() {
    for start in [b"\0\x01\x08\0", b"GET ", b"\x80\0\0\0"] {
        assert_eq!(
            split_message(&mut start[..].into()),
            Err(Refusal::BadMessage)
        );
    }
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(1000))]

    #[test]
    fn mutated_messages(changes in vec(any::<(Index, u8)>(), 1..4), cut in any::<Option<Index>>()) {
        let mut fixture = Fixture::allocated();
        let requests = [allocate(), permit(MEDIA), bind(CHANNEL, MEDIA), request(METHOD_REFRESH)];
        let requests = requests.map(|request| fixture.sign(request).encode());
        let data = [send(MEDIA, b"data"), channel_data(CHANNEL, &[0; 16])];
        for mut octets in requests.into_iter().chain(data) {
            // The fingerprint becomes an unknown optional attribute, or it would stop most mutations.
            let fingerprint = octets.len() - 8;
            octets[fingerprint] = 0xff;
            for (index, octet) in &changes {
                *index.get_mut(&mut octets) = *octet;
            }
            if let Some(cut) = cut {
                octets.truncate(cut.index(octets.len()));
            }
            let _ = split_message(&mut octets[..].into());
            fixture.receive(&octets);
        }
        prop_assert_eq!(fixture.ask(bind(CHANNEL, MEDIA)), Ok(()));
    }

    /// Mutations break the signature, so they do not reach the code behind it.
    #[test]
    fn signed_requests_with_any_attributes(
        method in select(&[METHOD_ALLOCATE, METHOD_REFRESH, METHOD_CREATE_PERMISSION, METHOD_CHANNEL_BIND]),
        attributes in vec((select(&[0x06, 0x08, 0x0c, 0x0d, 0x12, 0x17, 0x18, 0x19]), vec(0..3_u8, 0..24)), 0..4),
    ) {
        for mut fixture in [Fixture::new(), Fixture::allocated()] {
            let mut request = request(method);
            for (kind, value) in &attributes {
                request = request.with(AttrType(*kind), value);
            }
            let _ = fixture.ask(request);
            prop_assert_eq!(fixture.session.wrap(b"x", TransactionId::new), None);
        }
    }
}
