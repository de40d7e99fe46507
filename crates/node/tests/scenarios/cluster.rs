//! Clusters of several processes, connected with TLS.

mod certificates;
mod gateways;
mod line_provider;
mod lines;
mod maintenance;
mod pacing;
mod regions;
mod relayed_clients;
mod replication;
mod revoked_tokens;
mod room_loss;
mod same_gateway;
mod source_ip;
mod vault;

use std::net::{SocketAddr, UdpSocket};
use std::time::{Duration, Instant};

use serde_json::{Value, json};
use tandem_rtp_proto::Codec;
use tandem_sip_proto::Message;
use tandem_test_kit::{Phone, TIMEOUT, response, talk_until, until};

use crate::outbound::Provider;
pub(crate) use crate::support::cluster::{Cluster, create_rule_everywhere, number, placement};
use crate::support::{post, twirp_write};

fn create_rule(http: SocketAddr, name: &str) -> std::io::Result<(u16, Value)> {
    let rule = json!({"dispatch_rule": {
        "name": name, "numbers": [format!("+1{name}")],
        "rule": {"dispatchRuleIndividual": {"roomPrefix": "call-"}}}});
    post(http, "/twirp/livekit.SIP/CreateSIPDispatchRule", &rule)
}

/// Creates a rule, again while the cluster has no leader. A try with an unknown outcome may have created it already.
fn make_rule(cluster: &Cluster, node: usize, name: &str) {
    until("a rule is made", || {
        let made = create_rule(cluster.http(node), name).ok()?;
        let is_there = || cluster.rules(node).iter().any(|rule| rule["name"] == name);
        (made.0 == 200 || is_there()).then_some(())
    });
}

/// How long the nodes may take to learn of all callers in a room.
const KNOWN_WITHIN: Duration = Duration::from_secs(10);

/// Calls the room `meeting` until every node knows all callers. On a busy machine, nodes that have not heard of each
/// other may each open such a room. If these rooms do not merge in time, all phones call again.
pub(crate) fn call_one_room(cluster: &Cluster, callers: impl Fn() -> Vec<Phone>) -> Vec<Phone> {
    until("all are in one room", || {
        let mut phones = callers();
        phones.iter_mut().for_each(Phone::call);
        let until = Instant::now() + KNOWN_WITHIN;
        let room = json!({"room": "meeting"});
        while Instant::now() < until {
            let knows_all = |node| {
                let path = "/twirp/livekit.RoomService/ListParticipants";
                let answer = post(cluster.http(node), path, &room);
                answer.is_ok_and(|(_, people)| {
                    let people = people["participants"].as_array();
                    people.is_some_and(|people| people.len() == phones.len())
                })
            };
            if (0..3).all(knows_all) {
                return Some(phones);
            }
        }
        for node in 0..3 {
            // This succeeds only if the room exists.
            let path = "/twirp/livekit.RoomService/DeleteRoom";
            let _ = post(cluster.http(node), path, &room);
        }
        wait_until_rooms_close(cluster);
        None
    })
}

/// Waits until no node lists a room.
pub(crate) fn wait_until_rooms_close(cluster: &Cluster) {
    for node in 0..3 {
        until("no room is left", || {
            let path = "/twirp/livekit.RoomService/ListRooms";
            let (_, list) = post(cluster.http(node), path, &json!({})).ok()?;
            let rooms = list["rooms"].as_array();
            rooms.is_none_or(Vec::is_empty).then_some(())
        });
    }
}

/// One of the strangers calls the room's node, and two call other gateways.
#[test]
fn shown_number_replaces_no_caller_of_another_trunk() {
    let cluster = Cluster::start();
    for number in ["100", "200", "201", "202"] {
        let trunk = json!({"trunk": {"numbers": [number]}});
        twirp_write(
            cluster.http(0),
            "/twirp/livekit.SIP/CreateSIPInboundTrunk",
            &trunk,
        );
    }
    create_rule_everywhere(&cluster, &crate::direct("meeting", ""));
    let anna =
        |node, number: &str, tone| Phone::new(cluster.sip(node), "anna", number, Codec::Pcmu, tone);
    let tones = [700.0, 1000.0, 1700.0];
    let mut phones = call_one_room(&cluster, || {
        let strangers = (0..3).map(|node| anna(node, &format!("20{node}"), tones[node]));
        std::iter::once(anna(0, "100", 440.0))
            .chain(strangers)
            .collect()
    });
    let mut phones: Vec<_> = phones.iter_mut().collect();
    talk_until("the first caller hears the others", &mut phones, |phones| {
        tones
            .iter()
            .all(|tone| phones[0].louder(*tone, 440.0) >= 20.0)
    });
}

#[test]
fn room_spans_gateways() {
    let mut cluster = Cluster::start();
    let rule = json!({"dispatch_rule": {"rule": {"dispatchRuleDirect": {"roomName": "meeting"}}}});
    create_rule_everywhere(&cluster, &rule);
    let collector = UdpSocket::bind(cluster.collector()).expect("a free address");
    collector.set_read_timeout(Some(TIMEOUT)).expect("a socket");
    let tones = [440.0, 1000.0, 1700.0];
    let mut phones = call_one_room(&cluster, || {
        let phone = |(node, tone)| {
            let name = format!("phone{node}");
            Phone::new(cluster.sip(node), &name, "100", Codec::Pcmu, tone)
        };
        (0..3).zip(tones).map(phone).collect()
    });
    let [anna, bert, cora] = &mut phones[..] else {
        panic!("three phones")
    };
    talk_until(
        "each hears both others",
        &mut [anna, bert, cora],
        |phones| {
            let hears = |own: usize, other: usize| {
                own == other || phones[own].louder(tones[other], tones[own]) >= 20.0
            };
            (0..9).all(|pair| hears(pair / 3, pair % 3))
        },
    );
    // Any node can remove a participant.
    let (status, answer) = post(
        cluster.http(0),
        "/twirp/livekit.RoomService/RemoveParticipant",
        &json!({"room": "meeting", "identity": "sip_phone2"}),
    )
    .expect("it answers");
    assert_eq!(status, 200, "{answer}");
    phones[2].expect("BYE", |message| {
        message.is_request() && message.method().as_bytes() == b"BYE"
    });
    phones[0].bye();
    phones[1].bye();
    // Each node has sent the messages of its call to the collector.
    for phone in &phones {
        let call_id = phone.call_id().as_bytes();
        let mut packet = [0; 4096];
        loop {
            let (length, _) = collector.recv_from(&mut packet).expect("a packet");
            assert!(packet.starts_with(b"HEP3"));
            let mut parts = packet[..length].windows(call_id.len());
            if parts.any(|part| part == call_id) {
                break;
            }
        }
    }
    // Any node can show the trace of a call at another one.
    for node in 0..3 {
        let path = "/twirp/tandem.admin.v1.Admin/TraceCall";
        let traced = [phones[1].call_id(), "sip_phone1"].map(|name| {
            let (status, trace) =
                post(cluster.http(node), path, &json!({"call": name})).expect("it answers");
            assert_eq!((status, &trace["node_id"]), (200, &json!("2")), "{trace}");
            trace
        });
        let trace = &traced[0];
        let entries = trace["entries"].as_array().map(Vec::len);
        assert!(entries.is_some_and(|entries| entries >= 6), "{trace}");
        let call = json!({"call_id": trace["call"]["call_id"]});
        let path = "/twirp/tandem.admin.v1.Admin/GetCall";
        let (status, call) = post(cluster.http(node), path, &call).expect("it answers");
        assert_eq!((status, &call["from"]), (200, &json!("phone1")), "{call}");
    }
    wait_until_rooms_close(&cluster);
    cluster.kill(0);
}

/// A 200 to an INVITE, with audio at this port of the loopback address.
pub(crate) fn accept(invite: &Message, port: u16) -> String {
    let sdp = format!(
        "v=0\r\no=- 1 1 IN IP4 127.0.0.1\r\ns=-\r\nc=IN IP4 127.0.0.1\r\nt=0 0\r\nm=audio {port} RTP/AVP 0\r\n"
    );
    let fields = "Contact: <sip:127.0.0.1>\r\nContent-Type: application/sdp\r\n";
    let length = format!("Content-Length: {}", sdp.len());
    response(invite, "200 OK", ";tag=p", fields).replace("Content-Length: 0", &length) + &sdp
}

/// Places a call to the provider through a node.
pub(crate) fn call_out(
    cluster: &Cluster,
    node: usize,
    country: &str,
    provider: &Provider,
) -> (u16, Value) {
    let request = json!({"sip_call_to": "+49", "sip_number": "+1", "room_name": "meeting",
        "participant_identity": "callee", "wait_until_answered": true,
        "trunk": {"hostname": provider.address.to_string(), "destination_country": country}});
    let path = "/twirp/livekit.SIP/CreateSIPParticipant";
    post(cluster.http(node), path, &request).expect("it answers")
}

pub(crate) fn hang_up(cluster: &Cluster, node: usize, provider: Provider) {
    let participant_id = json!({"room": "meeting", "identity": "callee"});
    let path = "/twirp/livekit.RoomService/RemoveParticipant";
    // Nodes look for rooms in different places until all of them know that one has left.
    until("the callee is removed", || {
        let removed = post(cluster.http(node), path, &participant_id).ok()?;
        (removed.0 == 200).then_some(())
    });
    provider.assert_success();
}
