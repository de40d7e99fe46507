//! A separate node for each test, and requests to its API. The programs `smoke` and `scenarios` share this module.

pub(crate) mod cluster;
pub(crate) mod failover;

use std::cell::RefCell;
use std::collections::HashMap;
use std::io::{BufRead as _, BufReader, Read as _, Write as _};
use std::net::{SocketAddr, TcpStream};
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};
use std::sync::atomic::{AtomicU16, Ordering};
use std::thread::JoinHandle;

use jsonwebtoken::{EncodingKey, Header, encode};
use nix::sys::signal::{Signal, kill};
use nix::unistd::Pid;
use serde_json::{Value, json};
use tandem_sip_proto::Message;
use tandem_test_kit::{
    MEDIA_PORTS_PER_NODE, SipSocket, TIMEOUT, media_ports, node_log, response, until,
};

pub(crate) const TANDEM: &str = env!("CARGO_BIN_EXE_tandem");

thread_local! {
    static RTP_PORTS_BY_FOLDER: RefCell<HashMap<PathBuf, String>> = RefCell::default();
}

/// The RTP ports of the node in `folder`, as `first-last`. They stay the same, so that calls continue after a restart.
pub(crate) fn rtp_ports(folder: &Path) -> String {
    reserve_rtp_ports(folder, MEDIA_PORTS_PER_NODE)
}

/// Gives the node in `folder` more ports than usual. Call it before the node starts.
pub(crate) fn reserve_rtp_ports(folder: &Path, count: u16) -> String {
    RTP_PORTS_BY_FOLDER.with_borrow_mut(|by_folder| {
        let reserved = by_folder.entry(folder.to_owned()).or_insert_with(|| {
            let ports = media_ports(count);
            format!("{}-{}", ports.start(), ports.end())
        });
        reserved.clone()
    })
}

/// A running node.
pub(crate) struct Node {
    child: Child,
    pub(crate) http: SocketAddr,
    pub(crate) grpc: SocketAddr,
    pub(crate) sip: SocketAddr,
    /// SIP listeners by transport.
    listeners: Vec<(String, SocketAddr)>,
}

impl Node {
    pub(crate) fn start(data: &Path, more: &[&str]) -> Self {
        Self::start_by(Command::new(TANDEM), data, more)
    }

    /// Like [`Self::start`], with a command that executes the node; the node's arguments are appended.
    pub(crate) fn start_by(mut command: Command, data: &Path, more: &[&str]) -> Self {
        let ports = ["--http-port", "--grpc-port", "--webrtc-port", "--sip-port"];
        let unchosen = ports.into_iter().filter(|port| !more.contains(port));
        command
            .arg("dev")
            .args(unchosen.flat_map(|port| [port, "0"]))
            .arg("--data-dir")
            .arg(data)
            .args(["--rtp-ports", &rtp_ports(data)])
            .args(["--sip-threads", &sip_threads()])
            .args(more);
        Self::run(command)
    }

    /// Starts a node with a configuration file.
    pub(crate) fn serve(config: &Path) -> Self {
        let mut command = Command::new(TANDEM);
        command.args(["serve", "--config"]).arg(config);
        Self::run(command)
    }

    fn run(mut command: Command) -> Self {
        let mut child = command
            .stdout(Stdio::piped())
            .stderr(node_log("the node"))
            .spawn()
            .expect("the node starts");
        let lines = BufReader::new(child.stdout.take().expect("a pipe")).lines();
        let banner: Vec<String> = lines
            .map_while(Result::ok)
            .take_while(|line| !line.contains("RTP "))
            .collect();
        let words = banner
            .iter()
            .map(|line| line.split_whitespace().collect::<Vec<_>>());
        let (mut http, mut grpc) = (None, None);
        let mut listeners = Vec::new();
        for line in words {
            match line[..] {
                ["HTTP", url] => {
                    let (_, address) = url.split_once("://").expect("a URL");
                    http = address.parse().ok();
                }
                ["gRPC", address] => grpc = address.parse().ok(),
                ["SIP", transport, address] => {
                    let address = address.parse().expect("an address");
                    listeners.push((transport.to_owned(), address));
                }
                _ => {}
            }
        }
        Self {
            child,
            http: http.expect("an address in the banner"),
            grpc: grpc.expect("an address in the banner"),
            sip: listeners.first().expect("an address in the banner").1,
            listeners,
        }
    }

    /// Returns the listener with this transport and IP family.
    pub(crate) fn listener(&self, transport: &str, is_ipv4: bool) -> SocketAddr {
        let fits = |(other, address): &&(String, SocketAddr)| {
            other == transport && address.is_ipv4() == is_ipv4
        };
        self.listeners.iter().find(fits).expect("it listens").1
    }

    pub(crate) fn pid(&self) -> u32 {
        self.child.id()
    }

    pub(crate) fn signal(&self, name: &str) {
        send_signal(self.pid(), name);
    }

    /// Waits until the node ends by itself, and returns its exit code.
    pub(crate) fn wait(mut self) -> Option<i32> {
        until("the node ends", || self.child.try_wait().expect("a child")).code()
    }

    pub(crate) fn post(&self, path: &str, body: &Value) -> (u16, Value) {
        post(self.http, path, body).expect("the node answers")
    }

    /// Sends a POST with `token` as the whole Authorization header.
    pub(crate) fn post_as(&self, token: &str, path: &str, body: &Value) -> (u16, Value) {
        send_request(self.http, "POST", path, token, &body.to_string()).expect("the node answers")
    }

    /// Sends a GET with `token` as the whole Authorization header.
    pub(crate) fn get_as(&self, token: &str, path: &str) -> (u16, Value) {
        send_request(self.http, "GET", path, token, "").expect("the node answers")
    }

    pub(crate) fn sip_api(&self, method: &str, body: &Value) -> Value {
        let (status, answer) = self.post(&format!("/twirp/livekit.SIP/{method}"), body);
        assert_eq!(status, 200, "{method}: {answer}");
        answer
    }

    pub(crate) fn rooms(&self) -> Vec<Value> {
        let (_, answer) = self.post("/twirp/livekit.RoomService/ListRooms", &json!({}));
        answer["rooms"].as_array().expect("a list").clone()
    }

    /// Waits until no room is left.
    pub(crate) fn wait_until_rooms_close(&self) {
        until("no room is left", || self.rooms().is_empty().then_some(()));
    }
}

/// Sends a signal such as `TERM`.
fn send_signal(pid: u32, name: &str) {
    let signal: Signal = format!("SIG{name}").parse().expect("a signal");
    let pid = Pid::from_raw(pid.try_into().expect("a process id"));
    kill(pid, signal).expect("the process exists");
}

/// A request for a rule that sends every call to one room.
pub(crate) fn direct(room: &str, pin: &str) -> Value {
    json!({"dispatch_rule": {"name": "r", "rule": {"dispatchRuleDirect": {"roomName": room, "pin": pin}}}})
}

/// The text of the Reason header.
pub(crate) fn reason(message: &Message) -> String {
    String::from_utf8_lossy(message.header_by_text(b"Reason").unwrap_or_default()).into_owned()
}

/// Most tests have a rule and no trunk.
pub(crate) const ADMIT_CALLS_WITHOUT_TRUNK: &str = "calls_without_trunk = \"from-loopback\"\n";

/// The SIP threads of single nodes.
fn sip_threads() -> String {
    std::env::var("SIP_THREADS").unwrap_or_else(|_| "1".to_owned())
}

/// Writes a configuration for `tandem serve` with free ports, calls answered at once, and further lines of `[sip]` and
/// further sections.
pub(crate) fn write_node_config(folder: &Path, sip: &str, sections: &str) -> PathBuf {
    let threads = if sip.contains("threads") {
        String::new()
    } else {
        format!("threads = {}\n", sip_threads())
    };
    let rtp = rtp_ports(folder);
    let dir = folder.display();
    let listener = |transport: &str| {
        format!("[[sip.listeners]]\ntransport = \"{transport}\"\naddress = \"127.0.0.1:0\"\n")
    };
    let text = format!(
        "[http]\nlisten = \"127.0.0.1:0\"\n[grpc]\nlisten = \"127.0.0.1:0\"\n[storage]\ndir = \"{dir}/data\"\n\
         [rtp]\nports = \"{rtp}\"\n[api.keys]\ndevkey = \"secret\"\n[sip]\nanswer = \"at-once\"\n{threads}{ADMIT_CALLS_WITHOUT_TRUNK}{sip}{}{}{sections}",
        listener("udp"),
        listener("tcp"),
    );
    let file = folder.join("node.toml");
    std::fs::write(&file, text).expect("written");
    file
}

/// Returns whether a UDP socket is bound to this port of 127.0.0.1.
pub(crate) fn has_udp(port: u16) -> bool {
    let udp = std::fs::read_to_string("/proc/net/udp").expect("Linux");
    let own = format!("0100007F:{port:04X}");
    let mut locals = udp.lines().map(|line| line.split_whitespace().nth(1));
    locals.any(|local| local == Some(&own))
}

impl Drop for Node {
    fn drop(&mut self) {
        // The process may have ended already.
        let _ = self.child.kill();
        let _ = self.child.wait();
    }
}

pub(crate) fn token() -> String {
    token_for_room("meeting")
}

/// A token with all grants, of which those for rooms apply to `room`.
pub(crate) fn token_for_room(room: &str) -> String {
    let claims = json!({
        "iss": "devkey", "sub": "test", "exp": 4_000_000_000_u64,
        "sip": {"admin": true, "call": true},
        "video": {"roomList": true, "roomRecord": true, "roomCreate": true, "roomAdmin": true, "room": room,
            "destinationRoom": "office"},
    });
    encode(
        &Header::default(),
        &claims,
        &EncodingKey::from_secret(b"secret").expect("a secret"),
    )
    .expect("a token")
}

/// Sends a POST over its own HTTP/1.1 connection.
pub(crate) fn post(http: SocketAddr, path: &str, body: &Value) -> std::io::Result<(u16, Value)> {
    let authorization = format!("Bearer {}", token());
    send_request(http, "POST", path, &authorization, &body.to_string())
}

pub(crate) fn send_request(
    http: SocketAddr,
    method: &str,
    path: &str,
    authorization: &str,
    body: &str,
) -> std::io::Result<(u16, Value)> {
    let fields = format!("Authorization: {authorization}\r\n");
    read_response(send(http, method, path, &fields, body)?)
}

/// Writes through a node of a cluster. Retries with the same idempotency key while the cluster has no leader, as may
/// happen on a busy machine.
pub(crate) fn write_with_retry(
    http: SocketAddr,
    method: &str,
    path: &str,
    authorization: &str,
    body: &Value,
) -> (u16, Value) {
    static KEYS: AtomicU16 = AtomicU16::new(0);
    let key = KEYS.fetch_add(1, Ordering::Relaxed);
    let fields = format!("Authorization: {authorization}\r\nIdempotency-Key: key-{key}\r\n");
    until("the cluster has a leader", || {
        let sent = send(http, method, path, &fields, &body.to_string());
        let (status, answer) = sent.and_then(read_response).ok()?;
        (status != 503).then_some((status, answer))
    })
}

/// [`write_with_retry`] for Twirp methods, which must succeed.
pub(crate) fn twirp_write(http: SocketAddr, path: &str, body: &Value) -> Value {
    let authorization = format!("Bearer {}", token());
    let (status, answer) = write_with_retry(http, "POST", path, &authorization, body);
    assert_eq!(status, 200, "{path}: {answer}");
    answer
}

pub(crate) fn read_response(mut stream: TcpStream) -> std::io::Result<(u16, Value)> {
    let mut answer = String::new();
    stream.read_to_string(&mut answer)?;
    let broken = || std::io::Error::from(std::io::ErrorKind::InvalidData);
    let (head, body) = answer.split_once("\r\n\r\n").ok_or_else(broken)?;
    let status = head
        .split(' ')
        .nth(1)
        .and_then(|status| status.parse().ok())
        .ok_or_else(broken)?;
    Ok((
        status,
        serde_json::from_str(body).unwrap_or(Value::String(body.to_owned())),
    ))
}

/// Sends a POST without reading the response. The client disconnects when the stream is dropped.
pub(crate) fn post_without_reading(
    http: SocketAddr,
    path: &str,
    body: &Value,
) -> std::io::Result<TcpStream> {
    let fields = format!("Authorization: Bearer {}\r\n", token());
    send(http, "POST", path, &fields, &body.to_string())
}

pub(crate) fn send(
    http: SocketAddr,
    method: &str,
    path: &str,
    fields: &str,
    body: &str,
) -> std::io::Result<TcpStream> {
    let mut stream = TcpStream::connect(http)?;
    stream.set_read_timeout(Some(TIMEOUT))?;
    write!(
        stream,
        "{method} {path} HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n{fields}\
         Content-Type: application/json\r\nContent-Length: {}\r\n\r\n{body}",
        body.len()
    )?;
    Ok(stream)
}

/// Starts a callee that refuses one call. The thread ends with the ACK.
pub(crate) fn refusing_callee(status: &'static str) -> (SocketAddr, JoinHandle<()>) {
    let callee = SipSocket::localhost();
    let address = callee.address();
    let called = std::thread::spawn(move || {
        loop {
            let (request, node) = callee.receive();
            if request.method().as_bytes() == b"ACK" {
                return;
            }
            callee.send(response(&request, status, ";tag=b", ""), node);
        }
    });
    (address, called)
}

/// The files below a folder that contain a text.
pub(crate) fn files_with(folder: &Path, text: &str) -> Vec<String> {
    let found = Command::new("grep")
        .args(["-rlaF", text])
        .arg(folder)
        .output()
        .expect("grep runs");
    String::from_utf8_lossy(&found.stdout)
        .lines()
        .map(str::to_owned)
        .collect()
}
