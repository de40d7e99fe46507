//! Streams that the API adds, lists and removes.

use serde_json::{Value, json};
use tandem_rtp_proto::Codec;
use tandem_test_kit::{Bot, BotStream, Phone, free_port, until};

use crate::cluster::{Cluster, create_rule_everywhere};
use crate::direct;
use crate::support::{Node, post, token_for_room};
use crate::twilio::live_call;

const ADD: &str = "/twirp/tandem.admin.v1.Admin/AddStream";
const LIST: &str = "/twirp/tandem.admin.v1.Admin/ListStreams";

/// Lists the streams in pages of one.
fn names(cluster: &Cluster, node: usize) -> Vec<Value> {
    let mut request = json!({"room": "meeting", "limit": 1});
    let mut names = Vec::new();
    while request["page_token"] != "" {
        let (_, page) = post(cluster.http(node), LIST, &request).expect("a response");
        let streams = page["streams"].as_array().expect("a list");
        assert!(streams.len() <= 1, "{page}");
        names.extend(streams.iter().map(|stream| stream["name"].clone()));
        request["page_token"] = page["next_page_token"].clone();
    }
    names
}

/// Adds a stream through the second node.
fn add(cluster: &Cluster, name: &str, more: &[&str]) -> BotStream {
    let bot = Bot::start();
    let url = format!("{}?token=secret", bot.url());
    let command = ["stream", "add", &url, "--room", "meeting", "--name", name];
    let shown = cluster.tandem(1, &[&command, more].concat());
    assert!(shown.contains(name) && !shown.contains("secret"), "{shown}");
    bot.stream()
}

#[test]
fn streams_of_a_room_and_its_call_through_other_nodes() {
    let cluster = Cluster::start();
    create_rule_everywhere(&cluster, &direct("meeting", ""));
    cluster.open_room(2, &json!({"name": "meeting"}));
    let of_room = add(&cluster, "of-room", &["--parameter", "team=sales"]);
    assert_eq!(
        of_room.expect("start")["start"]["customParameters"]["team"],
        "sales"
    );

    let mut anna = Phone::new(cluster.sip(0), "anna", "100", Codec::Pcmu, 440.0);
    anna.call();
    let call = live_call(cluster.http(0));
    let talker = add(&cluster, "talker", &[]);
    let listener = add(&cluster, "listener", &["--listen", "both", "--call", &call]);
    assert_eq!(
        crate::twiml::id_of(&talker.expect("start")["start"]["callSid"]),
        call
    );
    assert_eq!(
        listener.expect("start")["start"]["tracks"],
        json!(["inbound", "outbound"])
    );
    assert_eq!(names(&cluster, 1), ["of-room", "listener", "talker"]);

    talker.close(1000);
    for (name, bot) in [("of-room", &of_room), ("listener", &listener)] {
        cluster.tandem(1, &["stream", "remove", name, "--room", "meeting"]);
        bot.expect("stop");
    }
    until("no stream is left", || {
        names(&cluster, 2).is_empty().then_some(())
    });
    assert_eq!(live_call(cluster.http(0)), call);
    anna.bye();
}

#[test]
fn refused_streams() {
    let data = tempfile::tempdir().expect("a folder");
    let node = Node::start(data.path(), &["--answer", "at-once"]);
    let url = format!("ws://127.0.0.1:{}", free_port());
    let request = json!({"room": "meeting", "url": url});
    assert_eq!(node.post(ADD, &request).1["code"], "not_found");

    node.post(
        "/twirp/livekit.RoomService/CreateRoom",
        &json!({"name": "meeting"}),
    );
    assert_eq!(
        node.post(ADD, &request).1["meta"]["reason"],
        "stream-unreachable"
    );
    assert_eq!(node.post(LIST, &request).1["streams"], json!([]));

    node.sip_api("CreateSIPDispatchRule", &direct("meeting", ""));
    let mut phones =
        ["anna", "bert"].map(|name| Phone::new(node.sip, name, "100", Codec::Pcmu, 440.0));
    phones.iter_mut().for_each(Phone::call);
    assert_eq!(node.post(ADD, &request).1["meta"]["field"], "call_id");

    // The grant for one room must not reach the calls of another.
    let of_other = json!({"room": "other", "url": url, "call_id": live_call(node.http)});
    let bearer = format!("Bearer {}", token_for_room("other"));
    assert_eq!(node.post_as(&bearer, ADD, &of_other).1["code"], "not_found");
}
