//! The decrypted stream of a TURN connection over TLS: its framing and its session, with and without valid credentials.

use std::net::{IpAddr, Ipv4Addr, SocketAddr};
use std::time::Duration;

use bytes::BytesMut;
use rtc_stun::attributes::{ATTR_NONCE, ATTR_REALM, ATTR_USERNAME, AttrType};
use rtc_stun::message::{MessageType, TransactionId};

use crate::auth::{Authenticator, REALM};
use crate::frame::{MAX_MESSAGE_LEN, split_message};
use crate::refusal::Refusal;
use crate::session::{Action, MediaPort, Session};
use crate::steps::steps;
use crate::stun::{Failure, Incoming, IntegrityKey, Outgoing};

const CLIENT: SocketAddr = SocketAddr::new(IpAddr::V4(Ipv4Addr::new(198, 51, 100, 1)), 5000);
const MEDIA: SocketAddr = SocketAddr::new(IpAddr::V4(Ipv4Addr::new(192, 0, 2, 1)), 7885);
/// A short read, so that most messages arrive in pieces.
const READ_OCTETS: usize = 61;

struct Port;

impl MediaPort for Port {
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

struct Connection {
    auth: Authenticator,
    session: Session<Port>,
    buffer: BytesMut,
    now: Duration,
    has_signed: bool,
}

impl Connection {
    /// A valid signature around any message type and attributes, which a search would never find.
    fn signed(&mut self, participant: &str, data: &[u8]) -> Option<Vec<u8>> {
        let (&[high, low, transaction], attributes) = data.split_first_chunk()?;
        let mut kind = MessageType::default();
        kind.read_value(u16::from_be_bytes([high, low]));
        let mut message = Outgoing::new(kind.method, kind.class, TransactionId([transaction; 12]));
        for (attribute, value) in steps(attributes) {
            message = message.with(AttrType(attribute.into()), value);
        }
        self.has_signed = true;
        let credentials = self.auth.credentials(participant, Duration::ZERO);
        let message = message
            .with(ATTR_USERNAME, &credentials.username)
            .with(ATTR_REALM, REALM)
            .with(ATTR_NONCE, self.auth.nonce(CLIENT, self.now));
        Some(
            message
                .signed(&IntegrityKey::new(
                    &credentials.username,
                    REALM,
                    &credentials.password,
                ))
                .encode(),
        )
    }

    fn read(&mut self, octets: &[u8]) -> Result<(), Refusal> {
        self.buffer.extend_from_slice(octets);
        while let Some(message) = split_message(&mut self.buffer)? {
            match self.session.receive(&message, &self.auth, &Port, self.now) {
                Action::Respond(response, _) => {
                    let response = Incoming::decode(&response).expect("a response is STUN");
                    assert_eq!(response.transaction().0, message[8..20]);
                }
                Action::Relay(data) => {
                    assert!(self.session.relay().is_some() && data.len() < message.len())
                }
                Action::Discard(_) | Action::Ignore => {}
            }
            assert!(
                self.has_signed || self.session.relay().is_none(),
                "an allocation without credentials"
            );
        }
        assert!(self.buffer.len() < MAX_MESSAGE_LEN);
        Ok(())
    }

    /// A datagram of the WebRTC port must be exactly one message of the stream.
    fn relay_to_client(&self, data: &[u8]) {
        let Some(message) = self.session.wrap(data, TransactionId::default) else {
            return;
        };
        let first = split_message(&mut BytesMut::from(&message[..]));
        assert_eq!(first.ok().flatten().as_deref(), Some(&message[..]));
    }
}

pub(super) fn run(octets: &[u8]) {
    let mut connection = Connection {
        auth: Authenticator::new(&[1; 32]),
        session: Session::new(CLIENT),
        buffer: BytesMut::new(),
        now: Duration::ZERO,
        has_signed: false,
    };
    for (action, data) in steps(octets) {
        let stream = match action % 5 {
            0 => Some(data.to_vec()),
            1 => connection.signed("PA_1", data),
            2 => connection.signed("PA_2", data),
            3 => {
                connection.relay_to_client(data);
                None
            }
            _ => {
                connection.now += Duration::from_secs(u64::from(action).pow(2));
                None
            }
        };
        if stream
            .unwrap_or_default()
            .chunks(READ_OCTETS)
            .any(|part| connection.read(part).is_err())
        {
            return;
        }
    }
}
