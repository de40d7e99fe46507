//! Refused networks: nothing is sent to their addresses, even if the API, the DNS or a peer's message names them.

use std::net::{SocketAddr, UdpSocket};

use serde_json::json;
use tandem_sip_proto::HeaderName;
use tandem_test_kit::until;

use crate::direct;
use crate::hostile::{SDP, ScriptedAgent, ended, foreign_source, notices};
use crate::outbound::Testbed;
use crate::secure::names::{self, NameServer};
use crate::support::{Node, write_node_config};
use crate::trace;

/// A host in a refused network, which listens for SIP and RTP.
struct Victim {
    socket: UdpSocket,
    address: SocketAddr,
}

impl Victim {
    fn new() -> Self {
        let socket = UdpSocket::bind("127.9.0.1:0").expect("a socket");
        socket.set_nonblocking(true).expect("a socket");
        let address = socket.local_addr().expect("bound");
        Self { socket, address }
    }

    fn assert_nothing_received(&self) {
        assert!(self.socket.recv(&mut [0; 1]).is_err(), "it was sent to");
    }

    /// Returns a session description that directs media to the victim.
    fn description(&self) -> String {
        let (ip, port) = (self.address.ip(), self.address.port());
        SDP.replace("c=IN IP4 127.0.0.1", &format!("c=IN IP4 {ip}"))
            .replace("m=audio 9", &format!("m=audio {port}"))
    }

    /// Returns a route that directs requests to the victim.
    fn record_route(&self) -> String {
        format!("Record-Route: <sip:{};lr>\r\n", self.address)
    }
}

/// Starts a node that refuses the victim's network.
fn node(data: &std::path::Path) -> Node {
    let refused =
        "[sip.outbound]\nrefused_networks = [\"127.9.0.0/16\"]\nredirect_hosts = [\"127.9.0.1\"]\n";
    let node = Node::serve(&write_node_config(data, "", refused));
    node.sip_api("CreateSIPDispatchRule", &direct("meeting", ""));
    node
}

fn assert_refusal_reported(node: &Node, victim: &Victim) {
    let record = ended(node, 1);
    assert_eq!(record["reason"], "removed", "{record}");
    assert!(notices(&record).contains(&"address-refused"), "{record}");
    let ladder = trace::ladder(node, record["call_id"].as_str().expect("an id"));
    let line = format!("RTP is not sent to {}: address-refused", victim.address);
    assert!(ladder.contains(&line), "{ladder}");
}

fn remove(node: &Node, identity: &str) {
    let participant_id = json!({"room": "meeting", "identity": identity});
    let path = "/twirp/livekit.RoomService/RemoveParticipant";
    let (status, answer) = node.post(path, &participant_id);
    assert_eq!(status, 200, "{answer}");
}

#[test]
fn refused_addresses_from_caller() {
    let data = tempfile::tempdir().expect("a folder");
    let node = node(data.path());
    let (caller, victim) = (ScriptedAgent::new(), Victim::new());
    let contact = format!("Contact: <sip:eve@{}>\r\n", victim.address);
    let lines = format!(
        "{contact}{}Content-Type: application/sdp\r\n",
        victim.record_route()
    );
    caller.request(node.sip, "INVITE", "", (&lines, &victim.description()));
    let answer = caller.expect_status(200);
    let tag = answer.to().expect("To").tag().expect("a tag").to_vec();
    let tag = String::from_utf8_lossy(&tag);
    caller.request(node.sip, "ACK", &tag, (&contact, ""));
    let description = String::from_utf8_lossy(answer.body()).into_owned();
    let port = description.split("m=audio ").nth(1).expect("audio");
    let port = port.split(' ').next().and_then(|port| port.parse().ok());
    // The node sends media to the source of the caller's packets.
    let mut media = foreign_source();
    until("the peer receives media", || {
        media.send_tone(SocketAddr::from(([127, 0, 0, 1], port.expect("a port"))));
        media.try_receive()
    });
    remove(&node, "sip_eve");
    let bye = caller.expect("BYE");
    let route = bye.0.header(HeaderName::Route).expect("a route");
    assert!(String::from_utf8_lossy(route).contains(&victim.address.to_string()));
    caller.answer(&bye, 200, "", "");
    assert_refusal_reported(&node, &victim);
    victim.assert_nothing_received();
    node.wait_until_rooms_close();
}

#[test]
fn refused_addresses_from_callee() {
    let data = tempfile::tempdir().expect("a folder");
    let node = node(data.path());
    let (callee, victim) = (ScriptedAgent::new(), Victim::new());
    let path = "/twirp/livekit.SIP/CreateSIPParticipant";
    let more = json!({"wait_until_answered": false});
    let (status, info) = node.post(path, &Testbed::request(callee.address, &more));
    assert_eq!(status, 200, "{info}");
    let invite = callee.expect("INVITE");
    let contact = format!("Contact: <sip:callee@{}>\r\n", victim.address);
    let lines = contact + &victim.record_route();
    callee.answer_with(&invite, 200, "a", (&lines, &victim.description()));
    callee.expect("ACK");
    remove(&node, "callee");
    let bye = callee.expect("BYE");
    callee.answer(&bye, 200, "", "");
    assert_refusal_reported(&node, &victim);
    victim.assert_nothing_received();
    node.wait_until_rooms_close();
}

#[test]
fn redirection_to_refused_network() {
    let data = tempfile::tempdir().expect("a folder");
    let node = node(data.path());
    let (callee, victim) = (ScriptedAgent::new(), Victim::new());
    let request = Testbed::request(callee.address, &json!({"wait_until_answered": true}));
    let (status, error) = std::thread::scope(|scope| {
        let path = "/twirp/livekit.SIP/CreateSIPParticipant";
        let asking = scope.spawn(|| node.post(path, &request));
        let invite = callee.expect("INVITE");
        let contact = format!("Contact: <sip:callee@{}>\r\n", victim.address);
        callee.answer_with(&invite, 302, "a", (&contact, ""));
        callee.expect("ACK");
        asking.join().expect("it answers")
    });
    let outcome = (status, &error["meta"]["reason"]);
    assert_eq!(outcome, (404, &json!("redirected")), "{error}");
    victim.assert_nothing_received();
}

#[test]
fn refused_call_targets() {
    let data = tempfile::tempdir().expect("a folder");
    let callee = ScriptedAgent::new();
    // The name resolves to the loopback, which is refused.
    let names = NameServer::start(vec![names::host("inner.test")]);
    let lines = format!("name_servers = \"{}\"\n", names.address);
    let refused = "[sip.outbound]\nrefused_networks = [\"127.0.0.1\", \"10.0.0.0/8\"]\n";
    let file = write_node_config(data.path(), &lines, refused);
    let node = Node::serve(&file);
    let port = callee.address.port();
    for more in [
        json!({"trunk": {"hostname": callee.address.to_string()}}),
        json!({"trunk": {"hostname": "10.1.2.3"}}),
        json!({"trunk": {"hostname": format!("inner.test:{port}")}}),
        json!({"trunk": {"hostname": "0.0.0.0"}}),
        json!({"trunk": {"hostname": "192.0.2.1"}, "headers": {"Route": format!("<sip:inner.test:{port};lr>")}}),
        json!({"trunk": {"hostname": "192.0.2.1"}, "sip_request_uri": {"raw": format!("sip:a@127.0.0.1:{port}")}}),
    ] {
        let path = "/twirp/livekit.SIP/CreateSIPParticipant";
        let (status, error) = node.post(path, &Testbed::request(callee.address, &more));
        let outcome = (status, &error["code"], &error["meta"]["reason"]);
        let wanted = (400, &json!("invalid_argument"), &json!("address-refused"));
        assert_eq!(outcome, wanted, "{more}: {error}");
    }
    assert!(
        callee.socket.try_receive_datagram().is_none(),
        "nothing was sent"
    );
}
