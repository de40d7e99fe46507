//! The least of a SIP phone over UDP that one call to a node needs.

use std::io::{self, ErrorKind};
use std::net::{IpAddr, Ipv4Addr, Ipv6Addr, SocketAddr, UdpSocket};
use std::time::{Duration, Instant};

use bytes::Bytes;
use tandem_sip_proto::{HeaderName, Limits, Message};

/// The pause before a request is sent again: T1 of RFC 3261.
const RETRANSMIT_INTERVAL: Duration = Duration::from_millis(500);
const RESPONSE_TIMEOUT: Duration = Duration::from_secs(4);
const MAX_DATAGRAM_LEN: usize = 4096;

/// A socket that has reached a node.
pub(super) struct Phone {
    socket: UdpSocket,
    local: SocketAddr,
    node: SocketAddr,
    /// This machine's address as the node sees it (RFC 3261 §18.2.1).
    seen_as: IpAddr,
}

impl Phone {
    /// Sends OPTIONS. Any response will do.
    pub(super) fn connect(node: SocketAddr) -> io::Result<Self> {
        let socket = connect_udp(node)?;
        let local = socket.local_addr()?;
        let mut phone = Self {
            socket,
            local,
            node,
            seen_as: local.ip(),
        };
        let response = phone.dialog_to("doctor").request("OPTIONS", "")?;
        phone.seen_as = response
            .top_via()
            .ok()
            .and_then(|via| via.received())
            .unwrap_or(local.ip());
        Ok(phone)
    }

    pub(super) fn local_ip(&self) -> IpAddr {
        self.local.ip()
    }

    pub(super) fn seen_as(&self) -> IpAddr {
        self.seen_as
    }

    pub(super) fn dialog_to(&self, user: &str) -> Dialog<'_> {
        let uri = format!("sip:{user}@{}", self.node);
        Dialog {
            phone: self,
            id: format!("{:016x}", rand::random::<u64>()),
            sequence: 0,
            to: format!("<{uri}>"),
            uri,
        }
    }
}

/// Requests with one Call-ID. All go to the address that was dialled, so that a wrong Contact leaves no call behind.
pub(super) struct Dialog<'a> {
    phone: &'a Phone,
    /// The Call-ID, and our tag.
    id: String,
    sequence: u32,
    uri: String,
    to: String,
}

impl Dialog<'_> {
    /// Returns the final response, and acknowledges that of an INVITE.
    pub(super) fn request(&mut self, method: &str, sdp: &str) -> io::Result<Message> {
        self.sequence += 1;
        let branch = format!("z9hG4bK{}.{}", self.id, self.sequence);
        let response = exchange(
            &self.phone.socket,
            self.write(method, &branch, sdp).as_bytes(),
            |datagram| {
                let response =
                    Message::parse(Bytes::copy_from_slice(datagram), &Limits::default()).ok()?;
                let is_own = response.top_via().ok()?.branch()? == branch.as_bytes();
                (is_own && response.status() >= 200).then_some(response)
            },
        )?;
        if method == "INVITE" {
            self.to = String::from_utf8_lossy(response.header(HeaderName::To).unwrap_or_default())
                .into_owned();
            // Only the ACK of a success is a transaction of its own (RFC 3261 §17.1.1.3).
            let branch = if response.status() == 200 {
                branch + ".ack"
            } else {
                branch
            };
            self.phone
                .socket
                .send(self.write("ACK", &branch, "").as_bytes())?;
        }
        Ok(response)
    }

    fn write(&self, method: &str, branch: &str, sdp: &str) -> String {
        let Self {
            phone,
            id,
            sequence,
            uri,
            to,
        } = self;
        let local = phone.local;
        format!(
            "{method} {uri} SIP/2.0\r\nVia: SIP/2.0/UDP {local};rport;branch={branch}\r\nMax-Forwards: 70\r\n\
             From: <sip:doctor@{local}>;tag={id}\r\nTo: {to}\r\nCall-ID: {id}\r\nCSeq: {sequence} {method}\r\n\
             Contact: <sip:doctor@{local}>\r\nUser-Agent: tandem doctor\r\n\
             Content-Type: application/sdp\r\nContent-Length: {}\r\n\r\n{sdp}",
            sdp.len()
        )
    }
}

pub(super) fn connect_udp(peer: SocketAddr) -> io::Result<UdpSocket> {
    let any: IpAddr = if peer.is_ipv4() {
        Ipv4Addr::UNSPECIFIED.into()
    } else {
        Ipv6Addr::UNSPECIFIED.into()
    };
    let socket = UdpSocket::bind((any, 0))?;
    socket.connect(peer)?;
    socket.set_read_timeout(Some(RETRANSMIT_INTERVAL))?;
    Ok(socket)
}

/// Repeats a request until `read` accepts a datagram.
pub(super) fn exchange<T>(
    socket: &UdpSocket,
    request: &[u8],
    read: impl Fn(&[u8]) -> Option<T>,
) -> io::Result<T> {
    let deadline = Instant::now() + RESPONSE_TIMEOUT;
    let mut datagram = [0; MAX_DATAGRAM_LEN];
    socket.send(request)?;
    while Instant::now() < deadline {
        match socket.recv(&mut datagram).map(|len| read(&datagram[..len])) {
            Ok(Some(response)) => return Ok(response),
            Ok(None) => {}
            Err(error) if error.kind() == ErrorKind::WouldBlock => drop(socket.send(request)?),
            Err(error) => return Err(error),
        }
    }
    Err(io::Error::new(ErrorKind::TimedOut, "no response"))
}
