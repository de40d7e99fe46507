//! Addresses and host names that a node announces, targets that it refuses to call, and numbers in any notation.

use std::io::{Read as _, Write as _};
use std::net::{SocketAddr, TcpListener, TcpStream};

use serde_json::{Value, json};
use tandem_sip_proto::{Framed, HeaderName, Limits, Message, StreamFramer};
use tandem_test_kit::{TIMEOUT, free_port, response, until};

use crate::direct;
use crate::hostile::{SDP, ScriptedAgent, foreign_source};
use crate::outbound::Testbed;
use crate::secure::names::{self, NameServer};
use crate::support::{Node, write_node_config};

const CALL: &str = "/twirp/livekit.SIP/CreateSIPParticipant";

fn text(message: &Message, name: HeaderName) -> String {
    String::from_utf8_lossy(message.header(name).unwrap_or_default()).into_owned()
}

fn tag(message: &Message) -> String {
    let to = message.to().expect("To");
    String::from_utf8_lossy(to.tag().expect("a tag")).into_owned()
}

fn remove(node: &Node, identity: &str) {
    let participant_id = json!({"room": "meeting", "identity": identity});
    let path = "/twirp/livekit.RoomService/RemoveParticipant";
    let (status, answer) = node.post(path, &participant_id);
    assert_eq!(status, 200, "{answer}");
}

#[test]
fn wildcard_node_announces_called_address() {
    let data = tempfile::tempdir().expect("a folder");
    let arguments = ["--answer", "at-once", "--bind", "0.0.0.0"];
    let node = Node::start(data.path(), &arguments);
    node.sip_api("CreateSIPDispatchRule", &direct("meeting", ""));
    for host in ["127.0.0.1", "127.0.0.7"] {
        let called = SocketAddr::new(host.parse().expect("an address"), node.sip.port());
        let caller = ScriptedAgent::new();
        // The kernel then drops packets from any other address, as a NAT does.
        caller.socket.connect(called);
        caller.request(
            called,
            "INVITE",
            "",
            ("Content-Type: application/sdp\r\n", SDP),
        );
        let answer = caller.expect_status(200);
        let contact = text(&answer, HeaderName::Contact);
        assert_eq!(contact, format!("<sip:{called}>"));
        let body = String::from_utf8_lossy(answer.body()).into_owned();
        assert!(body.contains(&format!("c=IN IP4 {host}\r\n")), "{body}");
        caller.request(called, "ACK", &tag(&answer), ("", ""));
        let port = body
            .split("m=audio ")
            .nth(1)
            .and_then(|rest| rest.split(' ').next());
        let port = port.and_then(|port| port.parse().ok()).expect("a port");
        let media = SocketAddr::new(called.ip(), port);
        let mut voice = foreign_source();
        voice.socket().connect(media).expect("loopback");
        until("audio comes from the called address", || {
            voice.send_tone(media);
            voice.try_receive()
        });
        caller.request(called, "BYE", &tag(&answer), ("", ""));
        caller.expect_status(200);
        node.wait_until_rooms_close();
    }
}

#[test]
fn callee_with_contact_of_node_gets_bye() {
    let data = tempfile::tempdir().expect("a folder");
    for bind in ["127.0.0.1", "0.0.0.0"] {
        let node = Node::start(data.path(), &["--bind", bind]);
        let callee = ScriptedAgent::new();
        let more = json!({"wait_until_answered": false});
        let (status, info) = node.post(CALL, &Testbed::request(callee.address, &more));
        assert_eq!(status, 200, "{info}");
        let invite = callee.expect("INVITE");
        let contact = format!("Contact: {}\r\n", text(&invite.0, HeaderName::Contact));
        callee.answer_with(&invite, 200, "a", (&contact, SDP));
        callee.expect("ACK");
        remove(&node, "callee");
        let bye = callee.expect("BYE");
        callee.answer(&bye, 200, "", "");
        node.wait_until_rooms_close();
    }
}

/// Reads the SIP messages of one TCP connection.
struct FramedConnection(TcpStream, StreamFramer);

impl FramedConnection {
    fn next(&mut self) -> Message {
        let mut octets = [0; 4096];
        loop {
            match self.1.next_frame().expect("it speaks SIP") {
                Some(Framed::Message(message)) => return message,
                Some(Framed::Ping) => {}
                None => {
                    let count = self.0.read(&mut octets).expect("the node sends");
                    self.1.push(&octets[..count]);
                }
            }
        }
    }
}

#[test]
fn tcp_via_names_listener() {
    let data = tempfile::tempdir().expect("a folder");
    let node = Node::start(data.path(), &[]);
    let listener = TcpListener::bind("127.0.0.1:0").expect("a port");
    let own = listener.local_addr().expect("bound");
    let trunk = json!({"hostname": own.to_string(), "transport": "SIP_TRANSPORT_TCP"});
    let more = json!({"wait_until_answered": false, "trunk": trunk});
    let (status, info) = node.post(CALL, &Testbed::request(own, &more));
    assert_eq!(status, 200, "{info}");
    let (stream, _) = listener.accept().expect("it calls");
    stream.set_read_timeout(Some(TIMEOUT)).expect("set");
    let mut callee = FramedConnection(stream, StreamFramer::new(Limits::default()));
    let via = format!("SIP/2.0/TCP {};", node.listener("TCP", true));
    let invite = callee.next();
    let contact =
        format!("Contact: <sip:callee@{own};transport=tcp>\r\nContent-Type: application/sdp\r\n");
    let answer = response(&invite, "200 OK", ";tag=a", &contact);
    let answer = answer.replace(
        "Content-Length: 0",
        &format!("Content-Length: {}", SDP.len()),
    );
    callee.0.write_all((answer + SDP).as_bytes()).expect("sent");
    let ack = callee.next();
    remove(&node, "callee");
    let bye = callee.next();
    for request in [&invite, &ack, &bye] {
        let header = text(request, HeaderName::Via);
        assert!(header.starts_with(&via), "{}: {header}", request.method());
    }
    let answer = response(&bye, "200 OK", "", "");
    callee.0.write_all(answer.as_bytes()).expect("sent");
    node.wait_until_rooms_close();
}

#[test]
fn advertised_host_in_via_and_contact() {
    let data = tempfile::tempdir().expect("a folder");
    let setting = "advertised_host = \"sbc.example.com\"\n";
    let node = Node::serve(&write_node_config(data.path(), setting, ""));
    let port = node.sip.port();
    for (own, name) in [
        ("", "sbc.example.com"),
        ("teams.example.com", "teams.example.com"),
    ] {
        let callee = ScriptedAgent::new();
        let trunk = json!({"trunk": {"name": "t", "address": callee.address.to_string(),
            "numbers": ["+4930111"], "advertised_host": own}});
        let trunk = node.sip_api("CreateSIPOutboundTrunk", &trunk);
        let more = json!({"wait_until_answered": false, "trunk": null,
            "sip_trunk_id": trunk["sip_trunk_id"]});
        let (status, info) = node.post(CALL, &Testbed::request(callee.address, &more));
        assert_eq!(status, 200, "{info}");
        let invite = callee.expect("INVITE");
        let via = text(&invite.0, HeaderName::Via);
        assert!(
            via.starts_with(&format!("SIP/2.0/UDP {name}:{port};")),
            "{via}"
        );
        assert_eq!(
            text(&invite.0, HeaderName::Contact),
            format!("<sip:{name}:{port}>")
        );
        let from = text(&invite.0, HeaderName::From);
        assert!(from.contains(&format!("@{name}>")), "{from}");
        callee.answer(&invite, 486, "a", "");
        callee.expect("ACK");
        // Inbound calls get the same name.
        let called = format!("trunk-{}", own.len());
        let trunk = json!({"trunk": {"name": "t", "numbers": [called], "advertised_host": own}});
        let trunk = node.sip_api("CreateSIPInboundTrunk", &trunk);
        let mut rule = direct("meeting", "");
        rule["dispatch_rule"]["trunk_ids"] = json!([trunk["sip_trunk_id"]]);
        node.sip_api("CreateSIPDispatchRule", &rule);
        let caller = ScriptedAgent::new();
        let invite = format!(
            "INVITE sip:{called}@{sip} SIP/2.0\r\nVia: SIP/2.0/UDP {own};branch=z9hG4bK1;rport\r\nMax-Forwards: 70\r\n\
             From: <sip:eve@{own}>;tag=f\r\nTo: <sip:{called}@{sip}>\r\nCall-ID: {own}\r\nCSeq: 1 INVITE\r\n\
             Contact: <sip:eve@{own}>\r\nContent-Type: application/sdp\r\nContent-Length: {}\r\n\r\n{SDP}",
            SDP.len(),
            sip = node.sip,
            own = caller.address,
        );
        caller.socket.send(invite, node.sip);
        let answer = caller.expect_status(200);
        assert_eq!(
            text(&answer, HeaderName::Contact),
            format!("<sip:{name}:{port}>")
        );
        caller.request(node.sip, "ACK", &tag(&answer), ("", ""));
        caller.request(node.sip, "BYE", &tag(&answer), ("", ""));
        caller.expect_status(200);
    }
    node.wait_until_rooms_close();
}

fn trunk(address: &str) -> Value {
    json!({"trunk": {"name": "t", "address": address, "numbers": ["+4930111"]}})
}

#[test]
fn trunk_to_own_node_or_local_service_refused() {
    let data = tempfile::tempdir().expect("a folder");
    let names = NameServer::start(vec![names::host("inner.test")]);
    let port = free_port();
    let lines = format!("name_servers = \"{}\"\n", names.address);
    let more = format!(
        "[[sip.listeners]]\ntransport = \"udp\"\naddress = \"127.0.0.1:{port}\"\n\
         [sip.outbound]\nallowed_networks = [\"169.254.7.0/24\"]\n"
    );
    let node = Node::serve(&write_node_config(data.path(), &lines, &more));
    let path = "/twirp/livekit.SIP/CreateSIPOutboundTrunk";
    for address in [
        format!("127.0.0.1:{port}"),
        node.http.to_string(),
        "169.254.169.254".to_owned(),
        "[fe80::1]:5060".to_owned(),
    ] {
        let (status, error) = node.post(path, &trunk(&address));
        assert_eq!(
            (status, &error["code"]),
            (400, &json!("invalid_argument")),
            "{error}"
        );
        let message = error["msg"].as_str().expect("a text");
        assert!(
            message.contains("trunk.address") && message.contains(&address),
            "{message}"
        );
    }
    for address in ["169.254.7.1", "127.0.0.1:9"] {
        assert_eq!(node.post(path, &trunk(address)).0, 200, "{address}");
    }
    // A name is resolved only when it is called.
    for host in [format!("inner.test:{port}"), node.sip.to_string()] {
        let more = json!({"trunk": {"hostname": host}});
        let (status, error) = node.post(CALL, &Testbed::request(node.sip, &more));
        let outcome = (status, &error["meta"]["reason"]);
        assert_eq!(outcome, (400, &json!("address-refused")), "{error}");
    }
}

#[test]
fn pasted_numbers_normalized() {
    let data = tempfile::tempdir().expect("a folder");
    let node = Node::start(data.path(), &[]);
    let callee = ScriptedAgent::new();
    let trunk = json!({"trunk": {"name": "t", "address": callee.address.to_string(), "numbers": ["+4930111"],
        "international_prefix": "00"}});
    let trunk = node.sip_api("CreateSIPOutboundTrunk", &trunk);
    let call = |number: &str| {
        let more = json!({"wait_until_answered": false, "trunk": null, "sip_call_to": number,
            "sip_trunk_id": trunk["sip_trunk_id"]});
        node.post(CALL, &Testbed::request(callee.address, &more))
    };
    for pasted in [
        "\u{202d}+1 (555)\u{a0}0300\u{202c}",
        "tel:+1-555-0300",
        "001 555 0300",
    ] {
        let (status, info) = call(pasted);
        assert_eq!(status, 200, "{info}");
        let invite = callee.expect("INVITE");
        let uri = String::from_utf8_lossy(invite.0.request_uri()).into_owned();
        assert_eq!(
            uri,
            format!("sip:+15550300@{}", callee.address),
            "{pasted:?}"
        );
        callee.answer(&invite, 486, "a", "");
        callee.expect("ACK");
        node.wait_until_rooms_close();
    }
    let (status, error) = call("+1555O300");
    assert_eq!(status, 400, "{error}");
    assert!(
        error["msg"]
            .as_str()
            .is_some_and(|text| text.contains("'O'")),
        "{error}"
    );
}
