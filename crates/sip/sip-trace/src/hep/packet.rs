//! Encodes the packets of HEP version 3, which carry captured messages to Homer. A packet is a list of *chunks*, each
//! with a type, a length and a value.

use std::net::{IpAddr, SocketAddr};
use std::time::{SystemTime, UNIX_EPOCH};

use tandem_sip_proto::Transport;

/// The longest packet: its length field has 16 bits.
const MAX_OCTETS: usize = u16::MAX as usize;

/// Chunk types of the generic vendor (HEP3 rev 36 §3).
mod chunk {
    pub(super) const FAMILY: u16 = 0x01;
    pub(super) const PROTOCOL: u16 = 0x02;
    pub(super) const IPV4_SOURCE: u16 = 0x03;
    pub(super) const IPV4_DESTINATION: u16 = 0x04;
    pub(super) const IPV6_SOURCE: u16 = 0x05;
    pub(super) const IPV6_DESTINATION: u16 = 0x06;
    pub(super) const SOURCE_PORT: u16 = 0x07;
    pub(super) const DESTINATION_PORT: u16 = 0x08;
    pub(super) const SECONDS: u16 = 0x09;
    pub(super) const MICROSECONDS: u16 = 0x0a;
    pub(super) const PAYLOAD_TYPE: u16 = 0x0b;
    pub(super) const CAPTURE_ID: u16 = 0x0c;
    pub(super) const PASSWORD: u16 = 0x0e;
    pub(super) const PAYLOAD: u16 = 0x0f;
    pub(super) const CORRELATION_ID: u16 = 0x11;
}

const FAMILY_IPV4: u8 = 2;
const FAMILY_IPV6: u8 = 10;
const PROTOCOL_TCP: u8 = 6;
const PROTOCOL_UDP: u8 = 17;

/// The values of the chunk `PAYLOAD_TYPE`.
#[derive(Clone, Copy)]
pub(super) enum PayloadType {
    Sip = 1,
    /// As JSON.
    Rtcp = 5,
}

/// The contents of one HEP packet.
pub(super) struct Packet<'a> {
    pub(super) transport: Transport,
    pub(super) source: SocketAddr,
    pub(super) destination: SocketAddr,
    pub(super) at: SystemTime,
    pub(super) capture_id: u32,
    pub(super) password: Option<&'a str>,
    pub(super) correlation_id: &'a [u8],
    pub(super) payload_type: PayloadType,
    pub(super) payload: &'a [u8],
}

/// The message does not fit into one packet.
pub(super) struct TooLong;

impl Packet<'_> {
    pub(super) fn encode(&self) -> Result<Vec<u8>, TooLong> {
        let mut out = b"HEP3\0\0".to_vec();
        let is_ipv4 = self.source.is_ipv4();
        let family = if is_ipv4 { FAMILY_IPV4 } else { FAMILY_IPV6 };
        put(&mut out, chunk::FAMILY, &[family])?;
        let protocol = match self.transport {
            Transport::Udp => PROTOCOL_UDP,
            Transport::Tcp | Transport::Tls | Transport::Ws | Transport::Wss => PROTOCOL_TCP,
        };
        put(&mut out, chunk::PROTOCOL, &[protocol])?;
        let address = |out: &mut Vec<u8>, ip: IpAddr, v4: u16, v6: u16| match ip {
            IpAddr::V4(ip) => put(out, v4, &ip.octets()),
            IpAddr::V6(ip) => put(out, v6, &ip.octets()),
        };
        let source = self.source.ip();
        let destination = self.destination.ip();
        address(&mut out, source, chunk::IPV4_SOURCE, chunk::IPV6_SOURCE)?;
        address(
            &mut out,
            destination,
            chunk::IPV4_DESTINATION,
            chunk::IPV6_DESTINATION,
        )?;
        put(
            &mut out,
            chunk::SOURCE_PORT,
            &self.source.port().to_be_bytes(),
        )?;
        put(
            &mut out,
            chunk::DESTINATION_PORT,
            &self.destination.port().to_be_bytes(),
        )?;
        let since = self.at.duration_since(UNIX_EPOCH).unwrap_or_default();
        let seconds = u32::try_from(since.as_secs()).unwrap_or(u32::MAX);
        put(&mut out, chunk::SECONDS, &seconds.to_be_bytes())?;
        put(
            &mut out,
            chunk::MICROSECONDS,
            &since.subsec_micros().to_be_bytes(),
        )?;
        put(&mut out, chunk::PAYLOAD_TYPE, &[self.payload_type as u8])?;
        put(&mut out, chunk::CAPTURE_ID, &self.capture_id.to_be_bytes())?;
        if let Some(password) = self.password {
            put(&mut out, chunk::PASSWORD, password.as_bytes())?;
        }
        put(&mut out, chunk::CORRELATION_ID, self.correlation_id)?;
        put(&mut out, chunk::PAYLOAD, self.payload)?;
        let length = u16::try_from(out.len()).map_err(|_| TooLong)?;
        out[4..6].copy_from_slice(&length.to_be_bytes());
        Ok(out)
    }
}

/// Writes a chunk: vendor (0), type, length including these six octets, value.
fn put(out: &mut Vec<u8>, kind: u16, value: &[u8]) -> Result<(), TooLong> {
    let length = u16::try_from(value.len() + 6).map_err(|_| TooLong)?;
    if out.len() + usize::from(length) > MAX_OCTETS {
        return Err(TooLong);
    }
    out.extend_from_slice(&[0, 0]);
    out.extend_from_slice(&kind.to_be_bytes());
    out.extend_from_slice(&length.to_be_bytes());
    out.extend_from_slice(value);
    Ok(())
}
