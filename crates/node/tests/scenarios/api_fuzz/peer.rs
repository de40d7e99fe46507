//! The other side of all calls: a carrier that accepts every request, and sends each call's audio back.

use std::net::{SocketAddr, UdpSocket};
use std::sync::{Arc, Weak};
use std::time::Duration;

use bytes::Bytes;
use tandem_sip_proto::{HeaderName, Limits, Message};
use tandem_test_kit::response;

/// How soon the threads end after the peer is dropped.
const READ_TIMEOUT: Duration = Duration::from_millis(100);
/// The last octet of the SSRC in an RTP header (RFC 3550 §5.1).
const SSRC_OCTET: usize = 11;

pub(super) struct Peer {
    sip: Arc<UdpSocket>,
    /// Keeps its thread running.
    _rtp: Arc<UdpSocket>,
    writer: Writer,
}

impl Peer {
    pub(super) fn start() -> Self {
        let [sip, rtp] = [(); 2].map(|()| {
            let socket = UdpSocket::bind("127.0.0.1:0").expect("a port");
            socket.set_read_timeout(Some(READ_TIMEOUT)).expect("set");
            Arc::new(socket)
        });
        let writer = Writer {
            address: sip.local_addr().expect("bound"),
            rtp_port: rtp.local_addr().expect("bound").port(),
        };
        serve(Arc::downgrade(&sip), move |datagram| {
            let message = Message::parse(Bytes::copy_from_slice(datagram), &Limits::default());
            let replies = message.map(|message| writer.replies(&message));
            replies.into_iter().flatten().map(Vec::from).collect()
        });
        serve(Arc::downgrade(&rtp), |datagram| {
            let mut echo = datagram.to_vec();
            if let Some(octet) = echo.get_mut(SSRC_OCTET) {
                *octet = !*octet;
            }
            vec![echo]
        });
        Self {
            sip,
            _rtp: rtp,
            writer,
        }
    }

    pub(super) fn address(&self) -> SocketAddr {
        self.writer.address
    }

    /// Calls a number, which must be a new one each time. The response is acknowledged in the background.
    pub(super) fn dial(&self, node: SocketAddr, number: &str) {
        let Writer { address, .. } = self.writer;
        let invite = format!(
            "INVITE sip:{number}@{node} SIP/2.0\r\nVia: SIP/2.0/UDP {address};branch=z9hG4bK{number}\r\nMax-Forwards: 70\r\n\
             From: <sip:+14155550100@{address}>;tag=peer\r\nTo: <sip:{number}@{node}>\r\nCall-ID: {number}\r\nCSeq: 1 INVITE\r\n{}",
            self.writer.session()
        );
        self.sip.send_to(invite.as_bytes(), node).expect("sent");
    }
}

fn serve(socket: Weak<UdpSocket>, replies: impl Fn(&[u8]) -> Vec<Vec<u8>> + Send + 'static) {
    std::thread::spawn(move || {
        let mut buffer = vec![0; 1 << 16];
        while let Some(socket) = socket.upgrade() {
            if let Ok((length, sender)) = socket.recv_from(&mut buffer) {
                for reply in replies(&buffer[..length]) {
                    // The reply to a huge request may not fit into a datagram.
                    let _ = socket.send_to(&reply, sender);
                }
            }
        }
    });
}

#[derive(Clone, Copy)]
struct Writer {
    address: SocketAddr,
    rtp_port: u16,
}

impl Writer {
    fn replies(self, message: &Message) -> Vec<String> {
        let header = |name| String::from_utf8_lossy(message.header(name).unwrap_or_default());
        let [via, from, to, call_id, cseq] = [
            HeaderName::Via,
            HeaderName::From,
            HeaderName::To,
            HeaderName::CallId,
            HeaderName::CSeq,
        ]
        .map(header);
        if !message.is_request() {
            let needs_ack = message.status() >= 200 && cseq.ends_with("INVITE");
            // The ACK of a 2xx is a transaction of its own (RFC 3261 §17.1.1.3).
            let via = match message.status() {
                200..300 => via.replace("z9hG4bK", "z9hG4bKack"),
                _ => via.into_owned(),
            };
            return Vec::from_iter(needs_ack.then(|| format!(
                "ACK sip:127.0.0.1 SIP/2.0\r\nVia: {via}\r\nMax-Forwards: 70\r\nFrom: {from}\r\nTo: {to}\r\n\
                 Call-ID: {call_id}\r\nCSeq: 1 ACK\r\nContent-Length: 0\r\n\r\n"
            )));
        }
        let tag = if to.contains(";tag=") {
            ""
        } else {
            ";tag=peer"
        };
        let ok = response(message, "200 OK", tag, "");
        match message.method().as_bytes() {
            b"ACK" => Vec::new(),
            b"INVITE" => vec![ok.replace("Content-Length: 0\r\n\r\n", &self.session())],
            b"REFER" => vec![ok, self.notify(&to, &from, &call_id)],
            _ => vec![ok],
        }
    }

    /// Reports that a transfer has succeeded (RFC 3515 §2.4.5).
    fn notify(self, from: &str, to: &str, call_id: &str) -> String {
        let address = self.address;
        let branch: u64 = rand::random();
        let body = "SIP/2.0 200 OK\r\n";
        format!(
            "NOTIFY sip:127.0.0.1 SIP/2.0\r\nVia: SIP/2.0/UDP {address};branch=z9hG4bK{branch}\r\nMax-Forwards: 70\r\n\
             From: {from}\r\nTo: {to}\r\nCall-ID: {call_id}\r\nCSeq: 2 NOTIFY\r\nContact: <sip:{address}>\r\nEvent: refer\r\n\
             Subscription-State: terminated\r\nContent-Type: message/sipfrag\r\nContent-Length: {}\r\n\r\n{body}",
            body.len()
        )
    }

    /// The last headers of an INVITE or of its 200, and the SDP.
    fn session(self) -> String {
        let sdp = format!(
            "v=0\r\no=- 1 1 IN IP4 127.0.0.1\r\ns=-\r\nc=IN IP4 127.0.0.1\r\nt=0 0\r\nm=audio {} RTP/AVP 0 101\r\n\
             a=rtpmap:101 telephone-event/8000\r\n",
            self.rtp_port
        );
        format!(
            "Contact: <sip:{}>\r\nContent-Type: application/sdp\r\nContent-Length: {}\r\n\r\n{sdp}",
            self.address,
            sdp.len()
        )
    }
}
