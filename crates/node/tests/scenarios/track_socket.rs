//! `websocket_url` of LiveKit's track egress.

use std::net::{TcpListener, TcpStream};

use serde_json::{Value, json};
use tandem_audio::tone::louder;
use tandem_rtp_proto::Codec;
use tandem_test_kit::{Phone, free_port, talk, until};
use tempfile::{TempDir, tempdir};
use tungstenite::handshake::server::{Request, Response};
use tungstenite::{Message, WebSocket};

use crate::direct;
use crate::receiver::Receiver;
use crate::support::{Node, token_for_room, write_node_config};

const ALLOW_LOOPBACK: &str = "allowed_networks = ['127.0.0.0/8']";
/// 20 ms of two channels at 48 kHz.
const FRAME_OCTETS: usize = 960 * 2 * 2;

/// A node with a caller in the room `desk`.
struct Desk {
    node: Node,
    phone: Phone,
    track: Value,
    _dir: TempDir,
}

impl Desk {
    /// `webhooks` are the lines of that section.
    fn start(webhooks: &str) -> Self {
        let dir = tempdir().expect("a folder");
        let sections = format!("[webhooks]\n{webhooks}");
        let node = Node::serve(&write_node_config(dir.path(), "", &sections));
        node.sip_api("CreateSIPDispatchRule", &direct("desk", ""));
        let mut phone = Phone::new(node.sip, "anna", "100", Codec::Pcmu, 400.0);
        phone.call();
        let track = until("the caller has a track", || {
            let listed = room_api(&node, "ListParticipants", &json!({"room": "desk"}));
            listed.pointer("/participants/0/tracks/0/sid").cloned()
        });
        Self {
            node,
            phone,
            track,
            _dir: dir,
        }
    }

    fn request(&self, port: u16) -> (u16, Value) {
        let url = format!("ws://127.0.0.1:{port}/audio?token=secret");
        let request = json!({"room_name": "desk", "track_id": self.track, "websocket_url": url});
        self.egress_api("StartTrackEgress", &request)
    }

    /// Returns the server's end of the socket, and the `EgressInfo`.
    fn connect(&self) -> (WebSocket<TcpStream>, Value) {
        let listener = TcpListener::bind("127.0.0.1:0").expect("a port");
        let port = listener.local_addr().expect("an address").port();
        let server = std::thread::spawn(move || accept(&listener));
        let (status, info) = self.request(port);
        assert_eq!(status, 200, "{info}");
        (server.join().expect("a handshake"), info)
    }

    fn egress_api(&self, method: &str, request: &Value) -> (u16, Value) {
        let path = format!("/twirp/livekit.Egress/{method}");
        self.node.post(&path, request)
    }

    fn set_muted(&self, is_muted: bool) {
        let request = json!({"room": "desk", "identity": "sip_anna", "track_sid": self.track, "muted": is_muted});
        room_api(&self.node, "MutePublishedTrack", &request);
    }
}

fn room_api(node: &Node, method: &str, request: &Value) -> Value {
    let token = format!("Bearer {}", token_for_room("desk"));
    let path = format!("/twirp/livekit.RoomService/{method}");
    let (status, answer) = node.post_as(&token, &path, request);
    assert_eq!(status, 200, "{answer}");
    answer
}

#[expect(clippy::result_large_err, reason = "the library's signature")]
fn accept(listener: &TcpListener) -> WebSocket<TcpStream> {
    let (stream, _) = listener.accept().expect("a connection");
    let check = |request: &Request, response: Response| {
        assert_eq!(request.uri(), "/audio?token=secret");
        assert_eq!(request.headers()["content-type"], "audio/x-raw");
        Ok(response)
    };
    tungstenite::accept_hdr(stream, check).expect("a WebSocket")
}

/// Returns the left channel of the audio up to the next other message, and that message.
fn read_audio(socket: &mut WebSocket<TcpStream>) -> (Vec<i16>, Message) {
    let mut left = Vec::new();
    loop {
        let message = socket.read().expect("a message");
        let Message::Binary(octets) = message else {
            return (left, message);
        };
        assert_eq!(octets.len(), FRAME_OCTETS);
        for block in octets.chunks(4) {
            assert_eq!(block[..2], block[2..]);
            left.push(i16::from_le_bytes([block[0], block[1]]));
        }
    }
}

#[test]
fn track_is_sent_until_it_is_stopped() {
    let receiver = Receiver::start();
    let mut desk = Desk::start(&format!(
        "{ALLOW_LOOPBACK}\nurls = [{:?}]\ninclude_events = ['egress_started', 'egress_ended']",
        receiver.url()
    ));
    let (mut socket, info) = desk.connect();
    assert_eq!(info["status"], "EGRESS_ACTIVE");
    assert_eq!(receiver.next()["event"], "egress_started");

    talk(&mut [&mut desk.phone], std::time::Duration::from_secs(1));
    desk.set_muted(true);
    let (samples, next) = read_audio(&mut socket);
    assert!(louder(&samples, 400.0, 800.0, 48_000) > 20.0);
    assert_eq!(next, Message::text(r#"{"muted":true}"#));

    let id = json!({"egress_id": info["egress_id"]});
    let (_, stopped) = desk.egress_api("StopEgress", &id);
    assert_eq!(stopped["status"], "EGRESS_COMPLETE");
    assert_eq!(stopped["file_results"], json!([]));
    assert!(read_audio(&mut socket).1.is_close());
    let ended = receiver.next();
    assert_eq!(ended["event"], "egress_ended");
    assert!(!ended.to_string().contains("secret"), "{ended}");
    assert_eq!(desk.egress_api("DeleteEgress", &id).0, 200);
}

#[test]
fn absent_and_vanished_servers_fail_the_egress() {
    let desk = Desk::start(ALLOW_LOOPBACK);
    let (status, refusal) = desk.request(free_port());
    assert_eq!(status, 503, "{refusal}");

    let (socket, info) = desk.connect();
    drop(socket);
    let id = json!({"egress_id": info["egress_id"]});
    until("the egress fails", || {
        let (_, listed) = desk.egress_api("ListEgress", &id);
        (listed["items"][0]["status"] == "EGRESS_FAILED").then_some(())
    });
}

#[test]
fn inner_network_is_refused() {
    let (status, refusal) = Desk::start("").request(free_port());
    assert_eq!(status, 400, "{refusal}");
    assert_eq!(refusal["meta"]["field"], "websocket_url");
}
