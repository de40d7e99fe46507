//! WebRTC clients of LiveKit's SDKs in a room with callers.

use std::fs::File;
use std::io::copy;
use std::net::{Shutdown, SocketAddr, TcpListener, TcpStream};
use std::path::{Path, PathBuf};
use std::process::{Child, Command};
use std::sync::{Arc, Mutex};
use std::time::{Duration, Instant};

use serde_json::json;
use tandem_rtp_proto::Codec;
use tandem_test_kit::{ChildProcess, Phone, free_port, free_ports, require, talk_until, until};

use crate::agents::{ECHO, ROOT, Worker, listed};
use crate::cluster::Cluster;
use crate::support::failover::expect_copies;
use crate::support::{Node, TANDEM, twirp_write};
use crate::{direct, secure};

/// Ends a script that hangs. Each of its steps has a timeout of its own, with a better message. On a slow machine, the
/// hundred steps of a console's test take minutes.
const SCRIPT_TIMEOUT: Duration = Duration::from_secs(420);

/// A running script of an SDK.
pub(crate) struct Script {
    child: Child,
    log: PathBuf,
    errors: PathBuf,
}

impl Script {
    /// Starts a script of `tests/sdks` or `tests/browsers` in a room.
    fn start(node: &Node, folder: &Path, name: &str, room: &str) -> Self {
        Self::start_behind(node.http, node.http, folder, name, room)
    }

    /// The same, with the address of a proxy.
    pub(crate) fn start_behind(
        proxy: SocketAddr,
        node: SocketAddr,
        folder: &Path,
        name: &str,
        room: &str,
    ) -> Self {
        Self::start_at(proxy, &[node], folder, name, room)
    }

    /// The same, for clients that are spread over several nodes.
    pub(crate) fn start_at(
        proxy: SocketAddr,
        nodes: &[SocketAddr],
        folder: &Path,
        name: &str,
        room: &str,
    ) -> Self {
        let urls: Vec<_> = nodes.iter().map(|node| format!("ws://{node}")).collect();
        let root = Path::new(env!("CARGO_MANIFEST_DIR")).join("../..");
        let tools = root.join("target/tools");
        let python = tools.join("python/bin/python").display().to_string();
        let go_client = tools.join("peers/livekit-go").display().to_string();
        let needed = match name {
            "livekit_go.py" => vec![&*python, &*go_client],
            name if name.ends_with(".py") => vec![&*python],
            _ => vec!["node", "chromium", "sipp"],
        };
        needed.iter().copied().for_each(require);
        let scripts = if name.starts_with("livekit_") {
            "tests/sdks"
        } else {
            "tests/browsers"
        };
        let log = folder.join(format!("{name}.log"));
        // Separate files, because the logs of native threads would break into the printed lines.
        let errors = log.with_extension("errors");
        let child = Command::new(needed[0])
            .env("SDK", tools.join("node"))
            .env("GO_CLIENT", &go_client)
            .env("TANDEM", TANDEM)
            .arg(root.join(scripts).join(name))
            .env("LIVEKIT_URL", &urls[0])
            .env("NODES", urls.join(" "))
            .env("LIVEKIT_API_KEY", "devkey")
            .env("LIVEKIT_API_SECRET", "secret")
            .env("ROOM", room)
            .env("PROXY", format!("ws://{proxy}"))
            .stdout(File::create(&log).expect("made"))
            .stderr(File::create(&errors).expect("made"))
            .spawn();
        Self {
            child: child.expect("it runs"),
            log,
            errors,
        }
    }

    /// Whether the script has printed a line. Fails if the script has.
    pub(crate) fn has_printed(&mut self, line: &str) -> bool {
        let log = std::fs::read_to_string(&self.log).expect("readable");
        let ended = self.child.try_wait().expect("a child");
        assert!(
            ended.is_none_or(|status| status.success()),
            "{log}{}",
            std::fs::read_to_string(&self.errors).unwrap_or_default()
        );
        log.lines().any(|other| other == line)
    }

    pub(crate) fn wait_for(&mut self, line: &str) {
        self.wait_until(|script| script.has_printed(line));
    }

    pub(crate) fn wait(mut self) {
        self.wait_until(|script| script.child.try_wait().expect("a child").is_some());
    }

    fn wait_until(&mut self, condition: impl Fn(&mut Self) -> bool) {
        let deadline = Instant::now() + SCRIPT_TIMEOUT;
        while !condition(self) {
            assert!(
                Instant::now() < deadline,
                "{:?}",
                std::fs::read_to_string(&self.log)
            );
            std::thread::sleep(Duration::from_millis(20));
        }
        // Checks the exit status.
        self.has_printed("");
    }
}

impl Drop for Script {
    fn drop(&mut self) {
        // It may have ended already.
        let _ = self.child.kill();
        let _ = self.child.wait();
    }
}

#[test]
#[ignore = "needs LiveKit's SDKs"]
fn clients_and_caller_talk() {
    let data = tempfile::tempdir().expect("a folder");
    let node = Node::start(data.path(), &["--answer", "at-once"]);
    node.sip_api("CreateSIPDispatchRule", &direct("web", ""));
    let mut clients = Script::start(&node, data.path(), "livekit_room.py", "web");
    let mut caller = Phone::new(node.sip, "anna", "100", Codec::Pcmu, 440.0);
    caller.call();
    let tones = [700.0, 1000.0, 1300.0, 1700.0];
    talk_until(
        "the caller hears all clients",
        &mut [&mut caller],
        |phones| {
            tones
                .iter()
                .all(|hertz| phones[0].louder(*hertz, 2500.0) >= 20.0)
        },
    );
    let clients_log = std::cell::RefCell::new(&mut clients);
    talk_until("all hear the caller", &mut [&mut caller], |_| {
        clients_log.borrow_mut().has_printed("heard")
    });
    caller.dial("12#");
    talk_until("all checks pass", &mut [&mut caller], |_| {
        clients_log.borrow_mut().has_printed("done")
    });
    caller.bye();
    clients.wait();
    node.wait_until_rooms_close();
}

#[test]
#[ignore = "needs LiveKit's SDKs"]
fn node_clients_and_caller_talk() {
    let data = tempfile::tempdir().expect("a folder");
    let node = Node::start(data.path(), &["--answer", "at-once"]);
    node.sip_api("CreateSIPDispatchRule", &direct("web", ""));
    let clients = Script::start(&node, data.path(), "livekit_node.mjs", "web");
    let mut caller = Phone::new(node.sip, "anna", "100", Codec::Pcmu, 440.0);
    caller.call();
    let clients = std::cell::RefCell::new(clients);
    talk_until("they hear one another", &mut [&mut caller], |phones| {
        clients.borrow_mut().has_printed("done") && phones[0].louder(700.0, 1500.0) >= 20.0
    });
    caller.bye();
    clients.into_inner().wait();
}

#[test]
#[ignore = "needs LiveKit's SDKs"]
fn browser_page_and_caller() {
    let data = tempfile::tempdir().expect("a folder");
    let node = Node::start(data.path(), &["--answer", "at-once"]);
    let mut page = Script::start(&node, data.path(), "page.mjs", "lobby");
    until("the page admits calls", || {
        page.has_printed("ready").then_some(())
    });
    let mut caller = Phone::new(node.sip, "anna", "100", Codec::G722, 440.0);
    caller.call();
    let page = std::cell::RefCell::new(page);
    talk_until("the page plays the caller", &mut [&mut caller], |phones| {
        page.borrow_mut().has_printed("heard") && phones[0].loudest() > 1000
    });
    caller.dial("7");
    talk_until("all checks pass", &mut [&mut caller], |_| {
        page.borrow_mut().has_printed("done")
    });
    caller.bye();
    let mut page = page.into_inner();
    until("the test call ends", || {
        page.has_printed("alone").then_some(())
    });
    let (sip, media) = (free_port(), free_ports(4));
    let arguments = format!(
        "-sn uac {} -i 127.0.0.1 -p {sip} -mp {media} -rtp_echo -m 1 -d 120000 -nostdin",
        node.sip
    );
    let _sipp = ChildProcess::start(
        "sipp",
        &arguments.split(' ').collect::<Vec<_>>(),
        data.path(),
    );
    page.wait();
}

#[test]
#[ignore = "needs LiveKit's SDKs"]
fn browser_page_calls_an_agent() {
    let data = tempfile::tempdir().expect("a folder");
    let node = Node::start(data.path(), &[]);
    let routing = format!("{ROOT}/examples/voice-agent/routing.yaml");
    let applied = Command::new(TANDEM)
        .args(["apply", "--file", &routing])
        .env("LIVEKIT_URL", format!("http://{}", node.http))
        .env("LIVEKIT_API_KEY", "devkey")
        .env("LIVEKIT_API_SECRET", "secret")
        .output()
        .expect("it runs");
    assert!(applied.status.success(), "{applied:?}");
    let _worker = Worker::start(node.http, ECHO, "receptionist");
    listed(node.http, "workers", 1);
    Script::start(&node, data.path(), "page_phone.mjs", "").wait();
}

#[test]
#[ignore = "needs LiveKit's SDKs"]
fn browser_page_sends_keys_after_a_crash() {
    let data = tempfile::tempdir().expect("a folder");
    let [http, ws] = [free_port(), free_port()].map(|port| port.to_string());
    let options = [
        "--answer",
        "at-once",
        "--http-port",
        &http,
        "--sip-ws-port",
        &ws,
    ];
    let node = Node::start(data.path(), &options);
    node.sip_api("CreateSIPDispatchRule", &direct("web", ""));
    let mut page = Script::start(&node, data.path(), "page_keys.mjs", "web");
    page.wait_for("restart");
    expect_copies(node.http, "owner", 1);
    drop(node);
    let _node = Node::start(data.path(), &options);
    page.wait();
}

#[test]
fn permissions_of_a_caller() {
    let data = tempfile::tempdir().expect("a folder");
    let node = Node::start(data.path(), &["--answer", "at-once"]);
    node.sip_api("CreateSIPDispatchRule", &direct("meeting", ""));
    let mut anna = Phone::new(node.sip, "anna", "100", Codec::Pcmu, 440.0);
    let mut bert = Phone::new(node.sip, "bert", "100", Codec::Pcmu, 700.0);
    anna.call();
    bert.call();
    for (hears, is_heard) in [(true, false), (false, true), (false, false), (true, true)] {
        let permission = json!({"can_subscribe": hears, "can_publish": is_heard});
        let request = json!({"room": "meeting", "identity": "sip_anna", "permission": permission});
        assert_eq!(
            node.post("/twirp/livekit.RoomService/UpdateParticipant", &request)
                .0,
            200
        );
        talk_until(
            &permission.to_string(),
            &mut [&mut anna, &mut bert],
            |phones| (phones[0].loudest() > 1000, phones[1].loudest() > 1000) == (hears, is_heard),
        );
    }
}

/// Runs a script that needs no caller.
fn run_alone(name: &str) {
    let data = tempfile::tempdir().expect("a folder");
    let node = Node::start(data.path(), &[]);
    Script::start(&node, data.path(), name, "web").wait();
}

#[test]
#[ignore = "needs LiveKit's SDKs"]
fn go_client_returns_voice_and_messages() {
    run_alone("livekit_go.py");
}

#[test]
#[ignore = "needs LiveKit's SDKs"]
fn room_service_from_python() {
    run_alone("livekit_room_service.py");
}

#[test]
#[ignore = "needs LiveKit's SDKs"]
fn room_service_from_node() {
    run_alone("livekit_room_service.mjs");
}

#[test]
#[ignore = "needs LiveKit's SDKs"]
fn clients_see_videos() {
    run_alone("livekit_video.py");
}

#[test]
#[ignore = "needs LiveKit's SDKs"]
fn hostile_clients_disturb_no_others() {
    run_alone("livekit_hostile.py");
}

#[test]
#[ignore = "needs LiveKit's SDKs"]
fn browsers_connect_over_tcp_and_turn() {
    let folder = secure::signed();
    let file = secure::write_config(folder.path(), None);
    let turn = "[webrtc.turn]\nlisten = \"127.0.0.1:0\"\ntls_listen = \"127.0.0.1:0\"\n";
    std::fs::write(
        &file,
        std::fs::read_to_string(&file).expect("readable") + turn,
    )
    .expect("written");
    let node = Node::serve(&file);
    Script::start(&node, folder.path(), "livekit_firewall.mjs", "web").wait();
}

/// A TCP proxy whose connections can be interrupted.
pub(crate) struct Proxy {
    pub(crate) address: SocketAddr,
    target: Arc<Mutex<SocketAddr>>,
    /// The open connections; `None` while new ones are closed at once.
    streams: Arc<Mutex<Option<Vec<TcpStream>>>>,
}

impl Proxy {
    pub(crate) fn start(target: SocketAddr) -> Self {
        let listener = TcpListener::bind("127.0.0.1:0").expect("a port");
        let address = listener.local_addr().expect("bound");
        let streams = Arc::new(Mutex::new(Some(Vec::new())));
        let target = Arc::new(Mutex::new(target));
        let (open, current) = (Arc::clone(&streams), Arc::clone(&target));
        std::thread::spawn(move || {
            for client in listener.incoming().map_while(Result::ok) {
                if let Some(open) = &mut *open.lock().expect("no panics") {
                    let Ok(server) = TcpStream::connect(*current.lock().expect("no panics")) else {
                        continue;
                    };
                    for (from, to) in [(&client, &server), (&server, &client)] {
                        let clone = |stream: &TcpStream| stream.try_clone().expect("one more");
                        let (mut from, mut to) = (clone(from), clone(to));
                        open.push(clone(&from));
                        std::thread::spawn(move || {
                            // Either side may close the connection.
                            let _ = copy(&mut from, &mut to);
                            let _ = to.shutdown(Shutdown::Both);
                        });
                    }
                }
            }
        });
        Self {
            address,
            target,
            streams,
        }
    }

    /// Sends new connections to another node, as a load balancer may.
    pub(crate) fn switch_to(&self, target: SocketAddr) {
        *self.target.lock().expect("no panics") = target;
    }

    /// Closes all connections, and refuses new ones until [`Self::repair`].
    pub(crate) fn interrupt(&self) {
        let streams = self.streams.lock().expect("no panics").take();
        for stream in streams.into_iter().flatten() {
            // The peer may have closed it.
            let _ = stream.shutdown(Shutdown::Both);
        }
    }

    pub(crate) fn repair(&self) {
        *self.streams.lock().expect("no panics") = Some(Vec::new());
    }
}

#[test]
#[ignore = "needs LiveKit's SDKs"]
fn interrupted_client_returns() {
    let data = tempfile::tempdir().expect("a folder");
    let node = Node::start(data.path(), &[]);
    let proxy = Proxy::start(node.http);
    let name = "livekit_resume.py";
    let client = Script::start_behind(proxy.address, node.http, data.path(), name, "web");
    let mut client = client;
    client.wait_for("talking");
    proxy.interrupt();
    proxy.repair();
    client.wait_for("resumed");
    proxy.interrupt();
    client.wait_for("heard meanwhile");
    // A long interruption. The SDK tries for longer than this.
    std::thread::sleep(Duration::from_secs(5));
    proxy.repair();
    client.wait();
}

#[test]
#[ignore = "needs LiveKit's SDKs"]
fn browser_and_callers_at_three_nodes() {
    let cluster = Cluster::start();
    let path = "/twirp/livekit.SIP/CreateSIPDispatchRule";
    twirp_write(cluster.http(0), path, &direct("web", ""));
    until("all nodes have the rule", || {
        let has_rule = |node| cluster.tandem(node, &["rule", "list"]).contains("web");
        (0..3).all(has_rule).then_some(())
    });
    // The client's signalling and one caller's audio are relayed.
    cluster.open_room(0, &json!({"name": "web"}));
    let (folder, name) = (cluster.path(), "livekit_browser.mjs");
    let http = cluster.http(2);
    let client = Script::start_behind(http, http, folder, name, "web");
    let mut anna = Phone::new(cluster.sip(0), "anna", "100", Codec::Pcmu, 440.0);
    let mut bert = Phone::new(cluster.sip(1), "bert", "100", Codec::Pcma, 2100.0);
    anna.call();
    bert.call();
    let client = std::cell::RefCell::new(client);
    talk_until(
        "all hear one another",
        &mut [&mut anna, &mut bert],
        |phones| {
            let hears = |phone: &Phone, other| {
                phone.louder(700.0, 1500.0) >= 20.0 && phone.louder(other, 1500.0) >= 20.0
            };
            let is_heard = hears(phones[0], 2100.0) && hears(phones[1], 440.0);
            client.borrow_mut().has_printed("heard") && is_heard
        },
    );
    anna.dial("7");
    bert.dial("8");
    talk_until(
        "keys arrive both ways",
        &mut [&mut anna, &mut bert],
        |phones| phones.iter().all(|phone| phone.last_key == Some(5)),
    );
    anna.bye();
    bert.bye();
    client.into_inner().wait();
}
