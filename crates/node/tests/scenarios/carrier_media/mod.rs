//! The media of carriers: ICE with DTLS-SRTP, the choice of codecs, DSCP marks, and answering machines.

mod beep;
mod codecs;
mod dscp;
mod ice;
mod machine;
mod pages;

use std::net::SocketAddr;

use serde_json::{Value, json};
use tandem_sip_proto::{HeaderName, Message, Method};
use tandem_test_kit::{SipSocket, response};

use crate::direct;
use crate::support::Node;

const OWN_NUMBER: &str = "+15105550100";

/// A node whose calls all meet in one room, and the SIP socket of its carrier.
struct Line {
    node: Node,
    carrier: SipSocket,
    _data: tempfile::TempDir,
}

impl Line {
    fn new(arguments: &[&str]) -> Self {
        let data = tempfile::tempdir().expect("a folder");
        let node = Node::start(data.path(), &[&["--answer", "at-once"], arguments].concat());
        node.sip_api("CreateSIPDispatchRule", &direct("meeting", ""));
        Self {
            node,
            carrier: SipSocket::localhost(),
            _data: data,
        }
    }

    /// Creates the inbound trunk of [`OWN_NUMBER`], and returns its id.
    fn inbound_trunk(&self, media: &Value) -> Value {
        let trunk = json!({"trunk": {"name": "in", "numbers": [OWN_NUMBER], "media": media}});
        self.node.sip_api("CreateSIPInboundTrunk", &trunk)["sip_trunk_id"].clone()
    }

    fn outbound_trunk(&self, media: &Value) -> Value {
        let trunk = json!({"trunk": {"name": "out", "address": self.carrier.address().to_string(),
            "numbers": [OWN_NUMBER], "media": media}});
        self.node.sip_api("CreateSIPOutboundTrunk", &trunk)["sip_trunk_id"].clone()
    }

    /// Lets the carrier send an INVITE, whose Call-ID is `id`.
    fn invite(&self, id: &str, offer: &str) {
        let to = format!("<sip:{OWN_NUMBER}@{}>", self.node.sip);
        self.request("INVITE", id, &to, offer);
    }

    /// Lets the carrier call, and returns the final response. A 200 is acknowledged.
    fn call(&self, id: &str, offer: &str) -> Message {
        self.invite(id, offer);
        let answer = self.final_response(id);
        if answer.status() == 200 {
            self.acknowledge(id, &answer);
        }
        answer
    }

    fn final_response(&self, id: &str) -> Message {
        self.carrier.expect("a final response", |message| {
            message.status() >= 200 && message.header(HeaderName::CallId) == Some(id.as_bytes())
        })
    }

    fn acknowledge(&self, id: &str, answer: &Message) {
        let to = String::from_utf8_lossy(answer.header(HeaderName::To).expect("To"));
        self.request("ACK", id, &to, "");
    }

    fn request(&self, method: &str, id: &str, to: &str, body: &str) {
        let own = self.carrier.address();
        let node = self.node.sip;
        let text = format!(
            "{method} sip:{OWN_NUMBER}@{node} SIP/2.0\r\nVia: SIP/2.0/UDP {own};branch=z9hG4bK{id}{method}\r\n\
             Max-Forwards: 70\r\nFrom: <sip:{id}@{own}>;tag={id}\r\nTo: {to}\r\nCall-ID: {id}\r\nCSeq: 1 {method}\r\n\
             Contact: <sip:{own}>\r\nContent-Type: application/sdp\r\nContent-Length: {}\r\n\r\n{body}",
            body.len()
        );
        self.carrier.send(text, node);
    }

    /// Calls out over a new trunk with these media options, and returns the INVITE.
    fn dial(&self, media: &Value) -> Message {
        self.node.sip_api(
            "CreateSIPParticipant",
            &dial_request(&self.outbound_trunk(media)),
        );
        self.expect_invite()
    }

    fn expect_invite(&self) -> Message {
        let is_invite =
            |message: &Message| message.is_request() && message.method() == Method::Invite;
        self.carrier.expect("an INVITE", is_invite)
    }

    fn pick_up(&self, invite: &Message, answer: &str) {
        let lines = format!(
            "Contact: <sip:{}>\r\nContent-Type: application/sdp\r\n",
            self.carrier.address()
        );
        let end = format!("Content-Length: {}\r\n\r\n{answer}", answer.len());
        let text = response(invite, "200 OK", ";tag=carrier", &lines)
            .replace("Content-Length: 0\r\n\r\n", &end);
        self.carrier.send(text, self.node.sip);
        self.carrier.expect("ACK", |message| {
            message.is_request() && message.method() == Method::Ack
        });
    }
}

fn dial_request(trunk: &Value) -> Value {
    json!({"sip_trunk_id": trunk, "sip_call_to": "+14155550123", "room_name": "meeting", "participant_identity": "callee"})
}

fn body(message: &Message) -> String {
    String::from_utf8_lossy(message.body()).into_owned()
}

/// A description of audio at `address`. `rest` follows the port.
fn description(address: SocketAddr, rest: &str) -> String {
    let ip = address.ip();
    let port = address.port();
    format!(
        "v=0\r\no=- 1 1 IN IP4 {ip}\r\ns=-\r\nc=IN IP4 {ip}\r\nt=0 0\r\nm=audio {port} {rest}\r\n"
    )
}

/// The words after `m=audio` in a message of the node: the port, the profile and the formats.
fn audio_line(message: &Message) -> Vec<String> {
    let text = body(message);
    let line = text.lines().find_map(|line| line.strip_prefix("m=audio "));
    line.expect("audio").split(' ').map(str::to_owned).collect()
}
