//! Phones that connect to another node during a call.

use std::io::{Read as _, Write as _};
use std::net::{SocketAddr, TcpStream};

use serde_json::json;
use tandem_sip_proto::{Framed, Limits, Message, Method, StreamFramer};
use tandem_test_kit::{TIMEOUT, response, until};

use super::client::{Client, field};
use super::{admin, await_gateways, create};
use crate::cluster::Cluster;
use crate::failover::copies;
use crate::support::twirp_write;

const CONTACT: &str = "Contact: <sip:ann@10.0.0.2;transport=tcp>\r\n";
const SDP: &str = "v=0\r\no=- 1 1 IN IP4 127.0.0.1\r\ns=-\r\nc=IN IP4 127.0.0.1\r\nt=0 0\r\nm=audio 9 RTP/AVP 0\r\n";

/// One TCP connection of Ann's phone, which accepts none itself.
struct Connection {
    stream: TcpStream,
    framer: StreamFramer,
    node: SocketAddr,
    /// Messages that nothing has asked for yet. A re-INVITE on a new binding may overtake the 200 to its REGISTER.
    unread: Vec<Message>,
}

impl Connection {
    fn open(node: SocketAddr) -> Self {
        let stream = TcpStream::connect(node).expect("loopback");
        stream.set_read_timeout(Some(TIMEOUT)).expect("a timeout");
        let framer = StreamFramer::new(Limits::default());
        Self {
            stream,
            framer,
            node,
            unread: Vec::new(),
        }
    }

    fn send(&mut self, text: &str) {
        self.stream.write_all(text.as_bytes()).expect("loopback");
    }

    #[track_caller]
    fn expect(&mut self, is_wanted: impl Fn(&Message) -> bool) -> Message {
        if let Some(index) = self.unread.iter().position(&is_wanted) {
            return self.unread.remove(index);
        }
        loop {
            match self.framer.next_frame().expect("SIP") {
                Some(Framed::Message(message)) if is_wanted(&message) => return message,
                Some(Framed::Message(message)) => self.unread.push(message),
                Some(_) => {}
                None => {
                    let mut buffer = [0; 4096];
                    let count = self.stream.read(&mut buffer).expect("the message arrives");
                    assert_ne!(count, 0, "the node has closed the connection");
                    self.framer.push(&buffer[..count]);
                }
            }
        }
    }

    #[track_caller]
    fn expect_request(&mut self, method: Method<'_>) -> Message {
        self.expect(|message| message.is_request() && message.method() == method)
    }

    fn exchange(&mut self, request: &str) -> u16 {
        self.send(request);
        self.expect(|message| !message.is_request() && message.status() >= 200)
            .status()
    }

    fn register(mut self) -> Self {
        let request =
            Client::new(self.node, "ann").authorized("REGISTER", "Supported: outbound\r\n");
        let outbound = "10.0.0.2>;reg-id=1;+sip.instance=\"<urn:uuid:1>\"";
        let request = request
            .replace("/UDP", "/TCP")
            .replace("10.0.0.2>", outbound);
        assert_eq!(self.exchange(&request), 200);
        self
    }

    /// Waits for an INVITE, answers it, and returns it after its ACK. `tag` is appended to To.
    fn answer(&mut self, tag: &str) -> Message {
        let invite = self.expect_request(Method::Invite);
        let body = format!(
            "Content-Type: application/sdp\r\nContent-Length: {}\r\n\r\n{SDP}",
            SDP.len()
        );
        self.send(
            &response(&invite, "200 OK", tag, CONTACT).replace("Content-Length: 0\r\n\r\n", &body),
        );
        self.expect_request(Method::Ack);
        invite
    }
}

/// An UPDATE in the dialog of an INVITE that the phone has answered.
fn update(invite: &Message, cseq: u32) -> String {
    format!(
        "UPDATE sip:pbx SIP/2.0\r\nVia: SIP/2.0/TCP 10.0.0.2;branch=z9hG4bK{cseq}\r\nFrom: {};tag=b\r\nTo: {}\r\n\
         Call-ID: {}\r\nCSeq: {cseq} UPDATE\r\n{CONTACT}Content-Length: 0\r\n\r\n",
        field(invite, "To"),
        field(invite, "From"),
        field(invite, "Call-ID"),
    )
}

#[test]
fn call_follows_its_phone_from_node_to_node() {
    let mut cluster = Cluster::start_with_tcp();
    create(cluster.http(0), "ann");
    (0..3).for_each(|node| await_gateways(cluster.http(node), &[]));
    let mut phone = Connection::open(cluster.sip(0)).register();
    let call = json!({"sip_trunk_id": "accounts", "sip_call_to": "ann", "room_name": "desk"});
    let placed = twirp_write(
        cluster.http(0),
        "/twirp/livekit.SIP/CreateSIPParticipant",
        &call,
    );
    let invite = phone.answer(";tag=b");

    // Only the connection breaks.
    phone = Connection::open(cluster.sip(1));
    let forged = update(&invite, 1).replace("\r\nCall-ID", "x\r\nCall-ID");
    assert_eq!(phone.exchange(&forged), 481);
    assert_eq!(phone.exchange(&update(&invite, 2)), 200);

    // The call's gateway fails, and the phone does no more than register.
    until("a copy", || {
        (1..3).find(|node| copies(cluster.http(*node), "standby") == Some(1))
    });
    cluster.kill(0);
    phone = Connection::open(cluster.sip(2)).register();
    let moved = phone.answer("");
    assert_eq!(field(&moved, "Call-ID"), field(&invite, "Call-ID"));

    // Whichever node has the call now, either that re-INVITE or this BYE passes through the other one.
    phone = Connection::open(cluster.sip(1)).register();
    admin(
        cluster.http(1),
        "HangUpCall",
        &json!({"call_id": placed["sip_call_id"]}),
    );
    phone.expect_request(Method::Bye);
}
