//! A cluster of several processes, connected with TLS.

use std::net::{IpAddr, SocketAddr};
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Output, Stdio};

use serde_json::{Value, json};
use tandem_test_kit::{Net, Turn, node_log, until, wait_until};

use super::{TANDEM, post, send_request, send_signal, twirp_write};

/// The nodes of one test, each with its own address in 127.0.0.0/8.
pub(crate) struct Cluster {
    dir: tempfile::TempDir,
    pub(crate) net: Net,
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

    pub(crate) fn certificates(&self, folder: &str, names: &[&str]) {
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

    pub(crate) fn ip(&self, node: usize) -> IpAddr {
        self.net.ip(u8::try_from(node).expect("few nodes") + 1)
    }

    pub(crate) fn url(&self, node: usize) -> String {
        format!("http://{}:7880", self.ip(node))
    }

    pub(crate) fn http(&self, node: usize) -> SocketAddr {
        SocketAddr::new(self.ip(node), 7880)
    }

    pub(crate) fn sip(&self, node: usize) -> SocketAddr {
        SocketAddr::new(self.http(node).ip(), 5060)
    }

    /// Address of the HEP collector.
    pub(crate) fn collector(&self) -> SocketAddr {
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
    pub(crate) fn add(&mut self, node: usize, cluster: &str, certs: &str) {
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
        self.restart_by(Command::new(TANDEM), node);
    }

    /// Like [`Self::restart`], with a command that has its own environment or working directory.
    pub(crate) fn restart_by(&mut self, mut command: Command, node: usize) {
        let child = self
            .serve(&mut command, node)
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

    /// Makes a command of the binary run a node.
    pub(crate) fn serve<'a>(&self, command: &'a mut Command, node: usize) -> &'a mut Command {
        command
            .args(["serve", "--config"])
            .arg(self.dir.path().join(format!("{node}.toml")))
            .envs(self.environment.iter().cloned())
            .stdout(Stdio::null())
    }

    /// Stops a node with SIGTERM, and waits for its end.
    pub(crate) fn stop(&mut self, node: usize) {
        if let Some(mut child) = self.nodes[node].take() {
            send_signal(child.id(), "TERM");
            let ended = until("it drains", || child.try_wait().expect("a child"));
            assert!(ended.success(), "{ended:?}");
        }
    }

    /// Sends a signal, such as `STOP` or `CONT`.
    pub(crate) fn signal(&self, node: usize, name: &str) {
        send_signal(self.pid(node), name);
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

    pub(crate) fn status(&self, node: usize) -> Option<Value> {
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
    pub(crate) fn ask(&self, node: usize, method: &str, request: &Value) -> Value {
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
    pub(crate) fn room_host(&self) -> usize {
        until("one node has the room", || {
            let has_room = |node: &usize| self.page(*node, "/metrics").contains("tandem_rooms 1");
            let hosts: Vec<_> = (0..3).filter(has_room).collect();
            (hosts.len() == 1).then(|| hosts[0])
        })
    }

    pub(crate) fn revision(&self, node: usize) -> Option<u64> {
        number(&self.status(node)?["revision"])
    }

    /// Waits until every running node has what the node `source` has applied.
    pub(crate) fn wait_for_changes_of(&self, source: usize) {
        let revision = self.revision(source).expect("a revision");
        for node in (0..self.nodes.len()).filter(|node| self.nodes[*node].is_some()) {
            until("every node has the changes", || {
                self.revision(node).filter(|at| *at >= revision)
            });
        }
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

    pub(crate) fn rules(&self, node: usize) -> Vec<Value> {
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

/// Creates a rule, and waits until every node has it.
pub(crate) fn create_rule_everywhere(cluster: &Cluster, rule: &Value) {
    let path = "/twirp/livekit.SIP/CreateSIPDispatchRule";
    twirp_write(cluster.http(0), path, rule);
    cluster.wait_for_changes_of(0);
}
