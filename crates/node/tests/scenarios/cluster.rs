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
mod source_ip;
mod vault;

use std::net::{IpAddr, SocketAddr, UdpSocket};
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Output, Stdio};
use std::time::{Duration, Instant};

use serde_json::{Value, json};
use tandem_rtp_proto::Codec;
use tandem_test_kit::{Net, Phone, TIMEOUT, Turn, node_log, talk_until, until, wait_until};

use crate::outbound::Provider;
use crate::support::{TANDEM, post, send_request, twirp_write};

/// The nodes of one test, each with its own address in 127.0.0.0/8.
pub(crate) struct Cluster {
    dir: tempfile::TempDir,
    net: Net,
    /// Further environment variables of the nodes.
    environment: Vec<(&'static str, String)>,
    /// The transports of each node's SIP listeners.
    transports: &'static [&'static str],
    /// Further sections of each node's configuration.
    sections: String,
    nodes: Vec<Option<Child>>,
    _turn: Turn,
}

impl Cluster {
    /// Starts three voters in three regions.
    pub(crate) fn start() -> Self {
        Self::start_with(Vec::new())
    }

    /// Like [`Self::start`], with further environment variables.
    pub(crate) fn start_with(environment: Vec<(&'static str, String)>) -> Self {
        Self::launch(environment, &["udp"], String::new())
    }

    /// Like [`Self::start`], with SIP over TCP too.
    pub(crate) fn start_with_tcp() -> Self {
        Self::launch(Vec::new(), &["udp", "tcp"], String::new())
    }

    /// Like [`Self::start`], with further sections of the configuration.
    pub(crate) fn start_with_sections(sections: String) -> Self {
        Self::launch(Vec::new(), &["udp"], sections)
    }

    fn launch(
        environment: Vec<(&'static str, String)>,
        transports: &'static [&'static str],
        sections: String,
    ) -> Self {
        let mut cluster = Self {
            environment,
            transports,
            sections,
            dir: tempfile::tempdir().expect("a folder"),
            net: Net::claim(),
            nodes: Vec::new(),
            _turn: Turn::for_cluster(),
        };
        cluster.certificates("certs", &["n0", "n1", "n2", "n4"]);
        std::fs::write(cluster.dir.path().join("vault.key"), "ab".repeat(32)).expect("written");
        let own = std::os::unix::fs::PermissionsExt::from_mode(0o600);
        std::fs::set_permissions(cluster.dir.path().join("vault.key"), own).expect("set");
        for node in 0..3 {
            cluster.add(node, "test", "certs");
        }
        cluster.tandem(0, &["cluster", "init"]);
        for node in 1..3 {
            // On a busy machine, the cluster may lose its leader meanwhile.
            until("a node joins", || {
                let joined = cluster.try_tandem(0, &["cluster", "join", &cluster.url(node)]);
                joined.status.success().then_some(())
            });
        }
        // Any node may become the leader, and refuses newer fields until it knows the release of every member.
        for node in 0..3 {
            wait_until("all nodes have heard one another", || {
                let members = cluster.status(node).unwrap_or_default()["members"].take();
                (0..3).all(|member| members[member]["load"].is_object())
            });
        }
        cluster
    }

    fn certificates(&self, folder: &str, names: &[&str]) {
        let folder = self.dir.path().join(folder);
        std::fs::create_dir(&folder).expect("made");
        let cert = |arguments: &[&str]| {
            let made = Command::new(TANDEM)
                .args(["cluster", "cert"])
                .args(arguments)
                .arg("--dir")
                .arg(&folder)
                .stdout(Stdio::null())
                .status();
            assert!(made.expect("it runs").success());
        };
        cert(&["ca"]);
        names.iter().for_each(|name| cert(&["node", name]));
    }

    fn ip(&self, node: usize) -> IpAddr {
        self.net.ip(u8::try_from(node).expect("few nodes") + 1)
    }

    fn url(&self, node: usize) -> String {
        format!("http://{}:7880", self.ip(node))
    }

    pub(crate) fn http(&self, node: usize) -> SocketAddr {
        SocketAddr::new(self.ip(node), 7880)
    }

    pub(crate) fn sip(&self, node: usize) -> SocketAddr {
        SocketAddr::new(self.http(node).ip(), 5060)
    }

    /// Address of the HEP collector.
    fn collector(&self) -> SocketAddr {
        SocketAddr::new(self.net.ip(200), 9060)
    }

    /// The folder of the test.
    pub(crate) fn path(&self) -> &Path {
        self.dir.path()
    }

    pub(crate) fn folder(&self, node: usize) -> PathBuf {
        self.dir.path().join(format!("data-{node}"))
    }

    /// Configures and starts a node.
    fn add(&mut self, node: usize, cluster: &str, certs: &str) {
        let (ip, dir) = (self.ip(node), self.dir.path().display().to_string());
        let listener = |transport| {
            format!("[[sip.listeners]]\ntransport = \"{transport}\"\naddress = \"{ip}:5060\"\n")
        };
        let listeners: Vec<_> = self.transports.iter().map(listener).collect();
        let listeners = listeners.concat();
        let config = format!(
            "[node]\nid = {id}\nregion = \"region-{node}\"\n\
             [cluster]\nname = \"{cluster}\"\nlisten = \"{ip}:7883\"\n\
             [cluster.tls]\nca = \"{dir}/{certs}/ca.pem\"\ncert = \"{dir}/{certs}/n{node}.pem\"\nkey = \"{dir}/{certs}/n{node}.key\"\n\
             [http]\nlisten = \"{ip}:7880\"\n[grpc]\nlisten = \"{ip}:7882\"\n\
             [sip]\nanswer = \"at-once\"\ncalls_without_trunk = \"from-loopback\"\n\
             {listeners}\
             [rtp]\nports = \"8000-8999\"\n[webrtc]\nlisten = \"{ip}:7885\"\n\
             [capture]\nhep = \"{collector}\"\nhep_id = {id}\n\
             [storage]\ndir = \"{data}\"\n[secrets]\nkey_file = \"{dir}/vault.key\"\n\
             [api.keys]\ndevkey = \"secret\"\n[api.videosdk_keys]\nvideosdk-devkey = \"videosdk-secret\"\n\
             [webhooks]\nallowed_networks = [\"127.0.0.0/8\"]\n",
            id = node + 1,
            collector = self.collector(),
            data = self.folder(node).display()
        );
        std::fs::write(
            self.dir.path().join(format!("{node}.toml")),
            config + &self.sections,
        )
        .expect("written");
        self.restart(node);
    }

    pub(crate) fn restart(&mut self, node: usize) {
        let child = Command::new(TANDEM)
            .args(["serve", "--config"])
            .arg(self.dir.path().join(format!("{node}.toml")))
            .envs(self.environment.iter().cloned())
            .stdout(Stdio::null())
            .stderr(node_log(&format!("node {node}")))
            .spawn()
            .expect("the node starts");
        if self.nodes.len() <= node {
            self.nodes.resize_with(node + 1, || None);
        }
        self.nodes[node] = Some(child);
        let http = self.http(node);
        until("a node listens", || {
            std::net::TcpStream::connect(http).is_ok().then_some(())
        });
    }

    /// Stops a node with SIGTERM, and waits for its end.
    pub(crate) fn stop(&mut self, node: usize) {
        if let Some(mut child) = self.nodes[node].take() {
            let status = Command::new("kill").arg(child.id().to_string()).status();
            assert!(status.expect("kill runs").success());
            let ended = until("it drains", || child.try_wait().expect("a child"));
            assert!(ended.success(), "{ended:?}");
        }
    }

    /// Sends a signal, such as `STOP` or `CONT`.
    pub(crate) fn signal(&self, node: usize, name: &str) {
        let sent = Command::new("kill")
            .arg(format!("-{name}"))
            .arg(self.pid(node).to_string())
            .status();
        assert!(sent.expect("kill runs").success());
    }

    pub(crate) fn pid(&self, node: usize) -> u32 {
        self.nodes[node].as_ref().expect("it runs").id()
    }

    pub(crate) fn kill(&mut self, node: usize) {
        if let Some(mut child) = self.nodes[node].take() {
            child.kill().expect("it ran");
            child.wait().expect("it ended");
        }
    }

    /// Runs a command against a node, again while the cluster has no leader. The command must succeed.
    pub(crate) fn tandem(&self, node: usize, arguments: &[&str]) -> String {
        let ran = until("the cluster has a leader", || {
            let ran = self.try_tandem(node, arguments);
            let errors = String::from_utf8_lossy(&ran.stderr);
            (!errors.contains("(unavailable)")).then_some(ran)
        });
        let errors = String::from_utf8_lossy(&ran.stderr);
        assert!(ran.status.success(), "{arguments:?}: {errors}");
        String::from_utf8_lossy(&ran.stdout).into_owned()
    }

    pub(crate) fn try_tandem(&self, node: usize, arguments: &[&str]) -> Output {
        let ran = Command::new(TANDEM)
            .args(arguments)
            .env("LIVEKIT_URL", self.url(node))
            .env("LIVEKIT_API_KEY", "devkey")
            .env("LIVEKIT_API_SECRET", "secret")
            .output();
        ran.expect("it runs")
    }

    fn status(&self, node: usize) -> Option<Value> {
        let response = post(
            self.http(node),
            "/twirp/tandem.admin.v1.Admin/ClusterStatus",
            &json!({}),
        );
        response
            .ok()
            .filter(|(code, _)| *code == 200)
            .map(|(_, status)| status)
    }

    /// Calls a Twirp method until it succeeds.
    fn ask(&self, node: usize, method: &str, request: &Value) -> Value {
        until(method, || {
            let (status, answer) =
                post(self.http(node), &format!("/twirp/{method}"), request).ok()?;
            (status == 200).then_some(answer)
        })
    }

    /// The text of a page such as `/readyz`.
    pub(crate) fn page(&self, node: usize, path: &str) -> String {
        let (_, text) = send_request(self.http(node), "GET", path, "", "").expect("it answers");
        text.as_str().unwrap_or_default().to_owned()
    }

    /// Opens a room on a node, so that participants at the others are relayed.
    pub(crate) fn open_room(&self, node: usize, request: &Value) {
        self.ask(node, "livekit.RoomService/CreateRoom", request);
    }

    /// Waits until exactly one node has a room.
    fn room_host(&self) -> usize {
        until("one node has the room", || {
            let has_room = |node: &usize| self.page(*node, "/metrics").contains("tandem_rooms 1");
            let hosts: Vec<_> = (0..3).filter(has_room).collect();
            (hosts.len() == 1).then(|| hosts[0])
        })
    }

    fn revision(&self, node: usize) -> Option<u64> {
        number(&self.status(node)?["revision"])
    }

    /// Returns the leader: the node that names itself in its status.
    pub(crate) fn leader(&self) -> Option<usize> {
        let alive = (0..self.nodes.len()).filter(|node| self.nodes[*node].is_some());
        alive
            .filter_map(|node| self.status(node))
            .find(|status| status["node_id"] == status["leader_id"])
            .and_then(|status| number(&status["node_id"]))
            .map(|id| usize::try_from(id).expect("small") - 1)
    }

    fn rules(&self, node: usize) -> Vec<Value> {
        let path = "/twirp/livekit.SIP/ListSIPDispatchRule";
        let (status, answer) = post(self.http(node), path, &json!({})).expect("it answers");
        assert_eq!(status, 200, "{answer}");
        answer["items"].as_array().cloned().unwrap_or_default()
    }
}

impl Drop for Cluster {
    fn drop(&mut self) {
        (0..self.nodes.len()).for_each(|node| self.kill(node));
    }
}

/// Reads a number; JSON has 64-bit numbers as strings.
pub(crate) fn number(value: &Value) -> Option<u64> {
    let text = value.as_str().and_then(|text| text.parse().ok());
    value.as_u64().or(text)
}

fn create_rule(http: SocketAddr, name: &str) -> std::io::Result<(u16, Value)> {
    let rule = json!({"dispatch_rule": {
        "name": name, "numbers": [format!("+1{name}")],
        "rule": {"dispatchRuleIndividual": {"roomPrefix": "call-"}}}});
    post(http, "/twirp/livekit.SIP/CreateSIPDispatchRule", &rule)
}

/// Asks a node which gateway a call would leave from, and returns its id with the whole response.
pub(crate) fn placement(
    cluster: &Cluster,
    node: usize,
    country: &str,
) -> Option<(Option<u64>, Value)> {
    let response = post(
        cluster.http(node),
        "/twirp/tandem.admin.v1.Admin/ExplainPlacement",
        &json!({"country": country}),
    );
    let (_, answer) = response.ok().filter(|(status, _)| *status == 200)?;
    Some((number(&answer["node_id"]), answer))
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

/// Creates a rule, and waits until every node has it.
pub(crate) fn create_rule_everywhere(cluster: &Cluster, rule: &Value) {
    let path = "/twirp/livekit.SIP/CreateSIPDispatchRule";
    twirp_write(cluster.http(0), path, rule);
    let revision = cluster.revision(0).expect("a revision");
    for node in 0..3 {
        until("the rule is at every node", || {
            cluster.revision(node).filter(|at| *at >= revision)
        });
    }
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
