//! WebRTC clients at other nodes than that of their room.

use super::*;
use crate::caller_codecs;
use crate::web_clients::{Proxy, Script};

/// Creates the room `web`. Returns its node, and then the two others.
fn nodes_of_room(cluster: &Cluster) -> [usize; 3] {
    cluster.ask(0, "livekit.RoomService/CreateRoom", &json!({"name": "web"}));
    let host = cluster.room_host();
    [host, (host + 1) % 3, (host + 2) % 3]
}

/// Changes the configuration of a node, and waits until it is back in the cluster.
fn reconfigure(cluster: &mut Cluster, node: usize, from: &str, to: &str) {
    let file = cluster.path().join(format!("{node}.toml"));
    let config = std::fs::read_to_string(&file).expect("readable");
    assert!(config.contains(from), "{config}");
    std::fs::write(file, config.replace(from, to)).expect("written");
    cluster.stop(node);
    cluster.restart(node);
    cluster.ask(node, "livekit.RoomService/ListRooms", &json!({}));
}

#[test]
#[ignore = "needs LiveKit's SDKs"]
fn each_node_serves_its_clients() {
    let mut cluster = Cluster::start();
    let [host, near, far] = nodes_of_room(&cluster);
    let proxy = Proxy::start(cluster.http(far));
    let nodes = [host, near, far].map(|node| cluster.http(node));
    let mut script = Script::start_at(
        proxy.address,
        &nodes,
        cluster.path(),
        "livekit_nodes.py",
        "web",
    );
    script.wait_for("talking");
    proxy.switch_to(cluster.http(near));
    proxy.interrupt();
    proxy.repair();
    script.wait_for("resumed");
    cluster.kill(far);
    script.wait();
}

#[test]
#[ignore = "needs LiveKit's SDKs"]
fn callers_keep_their_codecs_across_nodes() {
    let cluster = Cluster::start();
    let rule = caller_codecs::rule(&json!({}));
    cluster.ask(0, "livekit.SIP/CreateSIPDispatchRule", &rule);
    let [_, near, far] = nodes_of_room(&cluster);
    until("the gateway has the rule", || {
        let rules = cluster.tandem(near, &["rule", "list"]);
        rules.contains("web").then_some(())
    });
    let http = cluster.http(far);
    let mut script = Script::start_behind(http, http, cluster.path(), "livekit_codecs.py", "web");
    script.wait_for("joined");
    caller_codecs::check_listeners(cluster.sip(near), script, &["ben", "cleo"]);
}

#[test]
#[ignore = "needs LiveKit's SDKs"]
fn videos_cross_nodes() {
    let cluster = Cluster::start();
    let [host, near, far] = nodes_of_room(&cluster).map(|node| cluster.http(node));
    // The last client joins a node that has the video already, so only its own request can bring it a keyframe.
    Script::start_at(
        host,
        &[near, far, far],
        cluster.path(),
        "livekit_video.py",
        "web",
    )
    .wait();
}

#[test]
#[ignore = "needs LiveKit's SDKs"]
fn relay_can_be_turned_off() {
    let mut cluster = Cluster::start();
    for node in 0..3 {
        reconfigure(
            &mut cluster,
            node,
            "[webrtc]\n",
            "[webrtc]\nrelay_clients = false\n",
        );
    }
    let [host, near, _] = nodes_of_room(&cluster).map(|node| cluster.http(node));
    Script::start_at(near, &[host], cluster.path(), "livekit_direct.py", "web").wait();
}
