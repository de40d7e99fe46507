//! Messages of a client, for the tests of the protocol and of the sockets.

mod protocol;
mod sockets;

use std::net::SocketAddr;

use rtc_stun::attributes::*;
use rtc_stun::message::*;

use crate::auth::REALM;
use crate::frame::ChannelData;
use crate::stun::{Incoming, IntegrityKey, Outgoing};
use crate::{Credentials, Refusal};

const CHANNEL: u16 = 0x4001;

fn address(text: &str) -> SocketAddr {
    text.parse().expect("an address")
}

fn request(method: Method) -> Outgoing {
    Outgoing::new(method, CLASS_REQUEST, TransactionId::new())
}

fn allocate() -> Outgoing {
    request(METHOD_ALLOCATE).with(ATTR_REQUESTED_TRANSPORT, [17, 0, 0, 0])
}

fn delete() -> Outgoing {
    request(METHOD_REFRESH).with(ATTR_LIFETIME, [0; 4])
}

fn permit(peer: SocketAddr) -> Outgoing {
    request(METHOD_CREATE_PERMISSION).with_address(ATTR_XOR_PEER_ADDRESS, peer)
}

fn bind(channel: u16, peer: SocketAddr) -> Outgoing {
    request(METHOD_CHANNEL_BIND)
        .with(
            ATTR_CHANNEL_NUMBER,
            (u32::from(channel) << 16).to_be_bytes(),
        )
        .with_address(ATTR_XOR_PEER_ADDRESS, peer)
}

fn send(peer: SocketAddr, data: &[u8]) -> Vec<u8> {
    Outgoing::new(METHOD_SEND, CLASS_INDICATION, TransactionId::new())
        .with_address(ATTR_XOR_PEER_ADDRESS, peer)
        .with(ATTR_DATA, data)
        .encode()
}

fn channel_data(channel: u16, data: &[u8]) -> Vec<u8> {
    ChannelData { channel, data }.encode().expect("short data")
}

fn key(credentials: &Credentials) -> IntegrityKey {
    IntegrityKey::new(&credentials.username, REALM, &credentials.password)
}

fn sign(request: Outgoing, credentials: &Credentials, nonce: &str) -> Outgoing {
    request
        .with(ATTR_USERNAME, &credentials.username)
        .with(ATTR_REALM, REALM)
        .with(ATTR_NONCE, nonce)
        .signed(&key(credentials))
}

/// The error code of a response, if it has one.
fn status(response: &Incoming) -> Result<(), u16> {
    match response.value(ATTR_ERROR_CODE) {
        Some(value) => Err(100 * u16::from(value[2]) + u16::from(value[3])),
        None => Ok(()),
    }
}
