use std::net::SocketAddr;

use md5::{Digest as _, Md5};
use tandem_sip_proto::{Message, Method};
use tandem_test_kit::{SipSocket, response, until};

/// A phone behind NAT, with the weakest digest: MD5 without `qop`.
pub(crate) struct Client {
    socket: SipSocket,
    pub(super) node: SocketAddr,
    user: &'static str,
    pub(crate) password: &'static str,
    pub(crate) to: String,
    cseq: u32,
}

pub(super) fn field(message: &Message, name: &str) -> String {
    String::from_utf8_lossy(message.header_by_text(name.as_bytes()).unwrap_or_default())
        .into_owned()
}

pub(super) fn text(message: &Message) -> String {
    String::from_utf8_lossy(message.bytes()).into_owned()
}

impl Client {
    pub(crate) fn new(node: SocketAddr, user: &'static str) -> Self {
        Self {
            socket: SipSocket::localhost(),
            node,
            user,
            password: super::PASSWORD,
            to: format!("<sip:{user}@pbx>"),
            cseq: 0,
        }
    }

    /// The socket at which the registered phone is called.
    pub(crate) fn into_socket(self) -> SipSocket {
        self.socket
    }

    pub(super) fn request(&mut self, method: &str, lines: &str) -> String {
        self.cseq += 1;
        let Self { user, to, cseq, .. } = &*self;
        let port = self.socket.address().port();
        format!(
            "{method} sip:pbx SIP/2.0\r\nVia: SIP/2.0/UDP 10.0.0.2;rport;branch=z9hG4bK{port}-{cseq}\r\n\
             From: <sip:{user}@pbx>;tag=a\r\nTo: {to}\r\nCall-ID: {port}\r\nCSeq: {cseq} {method}\r\n\
             Contact: <sip:{user}@10.0.0.2>\r\n{lines}Content-Length: 0\r\n\r\n"
        )
    }

    pub(super) fn send(&self, octets: &[u8]) {
        self.socket.send(octets, self.node);
    }

    pub(super) fn receive(&self) -> Vec<u8> {
        self.socket.receive_datagram().to_vec()
    }

    /// Waits for a message, and answers NOTIFYs meanwhile.
    pub(super) fn expect(&self, is_wanted: impl Fn(&Message) -> bool) -> Message {
        until("the message arrives", || {
            let message = self.socket.receive_if_sip()?;
            if message.is_request() && message.method() == Method::Notify {
                self.send(response(&message, "200 OK", "", "").as_bytes());
            }
            Some(message).filter(&is_wanted)
        })
    }

    pub(super) fn expect_request_with(&self, part: &str) -> Message {
        self.expect(|message| message.is_request() && text(message).contains(part))
    }

    pub(super) fn exchange(&self, request: &str) -> Message {
        self.send(request.as_bytes());
        self.expect(|message| !message.is_request())
    }

    /// Fetches a challenge, and returns the request that answers it.
    pub(super) fn authorized(&mut self, method: &str, lines: &str) -> String {
        let first = self.request(method, lines);
        let challenge = field(&self.exchange(&first), "WWW-Authenticate");
        let quoted: Vec<_> = challenge.split('"').collect();
        let (user, realm, nonce) = (self.user, quoted[1], quoted[3]);
        let md5 = |parts: &[&str]| format!("{:x}", Md5::digest(parts.join(":")));
        let digest = md5(&[
            &md5(&[user, realm, self.password]),
            nonce,
            &md5(&[method, "sip:pbx"]),
        ]);
        let credentials = format!(
            r#"username="{user}",realm="{realm}",nonce="{nonce}",uri="sip:pbx",response="{digest}""#
        );
        self.request(
            method,
            &format!("{lines}Authorization: Digest {credentials}\r\n"),
        )
    }

    pub(super) fn ask(&mut self, method: &str, lines: &str) -> Message {
        let request = self.authorized(method, lines);
        self.exchange(&request)
    }

    pub(crate) fn register(&mut self) -> u16 {
        self.ask("REGISTER", "").status()
    }
}
