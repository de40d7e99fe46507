//! Streams and WebSockets end with their key.

use std::io::{BufRead as _, BufReader};
use std::net::{SocketAddr, TcpStream};

use jsonwebtoken::get_current_timestamp;
use prost::Message as _;
use serde_json::json;
use tandem_rtp_proto::Codec;
use tandem_test_kit::{Bot, Phone, TIMEOUT, until};
use tandem_wire::livekit::DisconnectReason;
use tandem_wire::livekit_rtc::{
    RegisterWorkerRequest, SignalResponse, WorkerMessage, signal_response, worker_message,
};
use tandem_wire::well_known::Timestamp;
use tungstenite::{Message, WebSocket};

use super::key::{ADMIN, Key, admin, listed};
use crate::direct;
use crate::support::{Node, send};
use crate::twilio::live_call;

/// A reader of `/v1/watch`.
pub(super) struct Watch(BufReader<TcpStream>);

/// The WebSocket of a client or a worker.
pub(super) struct Socket(WebSocket<TcpStream>);

impl Watch {
    pub(super) fn open(http: SocketAddr, key: &Key) -> Self {
        let fields = format!("Authorization: {}\r\n", key.bearer());
        let mut reader = BufReader::new(send(http, "GET", "/v1/watch", &fields, "").expect("sent"));
        let mut status = String::new();
        reader.read_line(&mut status).expect("a response");
        assert!(status.contains("200"), "{status}");
        Self(reader)
    }

    pub(super) fn expect_end(self, cause: &str) {
        let lines = self.0.lines().map(|line| line.expect("the end in time"));
        // A heartbeat shows that the stream has gone on for 15 s.
        let lines: Vec<_> = lines
            .take_while(|line| !line.contains("heartbeat"))
            .collect();
        assert!(lines.iter().any(|line| line.contains(cause)), "{lines:?}");
    }
}

impl Socket {
    /// The error has the status of a refusal.
    fn open(http: SocketAddr, path: &str, token: &str) -> Result<Self, String> {
        let stream = TcpStream::connect(http).expect("connected");
        stream.set_read_timeout(Some(TIMEOUT)).expect("set");
        let opened = tungstenite::client(format!("ws://{http}{path}?access_token={token}"), stream);
        opened
            .map(|(socket, _)| Self(socket))
            .map_err(|error| error.to_string())
    }

    pub(super) fn client(http: SocketAddr, key: &Key) -> Result<Self, String> {
        let token = key.sign(json!({"sub": "ann", "video": {"roomJoin": true, "room": "meeting"}}));
        Self::open(http, "/rtc", &token)
    }

    fn worker(http: SocketAddr, key: &Key) -> Result<Self, String> {
        let mut worker = Self::open(http, "/agent", &key.sign(json!({"video": {"agent": true}})))?;
        let request = RegisterWorkerRequest {
            agent_name: "sales".to_owned(),
            ..RegisterWorkerRequest::default()
        };
        let message = Some(worker_message::Message::Register(request));
        let octets = WorkerMessage { message }.encode_to_vec();
        worker.0.send(Message::binary(octets)).expect("sent");
        Ok(worker)
    }

    /// The next message of a client.
    fn next(&mut self) -> Option<signal_response::Message> {
        let Message::Binary(octets) = self.0.read().expect("a message") else {
            return None;
        };
        SignalResponse::decode(octets).expect("a response").message
    }

    pub(super) fn renewed_token(&mut self) -> String {
        until("a renewed token", || {
            let signal_response::Message::RefreshToken(token) = self.next()? else {
                return None;
            };
            Some(token)
        })
    }

    pub(super) fn expect_removal(&mut self) {
        let reason = until("the client is told to leave", || {
            let signal_response::Message::Leave(leave) = self.next()? else {
                return None;
            };
            Some(leave.reason())
        });
        assert_eq!(reason, DisconnectReason::ParticipantRemoved);
    }

    /// Reading answers the pings, so the node does not close the socket for its silence.
    fn expect_close(&mut self) {
        until("the socket closes", || self.0.read().err());
    }
}

#[test]
fn revocation_ends_streams_and_no_call() {
    let data = tempfile::tempdir().expect("a folder");
    let node = Node::start(data.path(), &["--answer", "at-once"]);
    node.sip_api("CreateSIPDispatchRule", &direct("meeting", ""));
    let key = Key::create(node.http, &json!({"role": "application"}));
    assert_eq!(listed(node.http, &key.id)["last_used_at"], json!(null));
    let mut phone = Phone::new(node.sip, "anna", "100", Codec::Pcmu, 440.0);
    phone.call();
    let watch = Watch::open(node.http, &key);
    let mut worker = Socket::worker(node.http, &key).expect("accepted");
    let mut client = Socket::client(node.http, &key).expect("accepted");
    let renewed = client.renewed_token();
    assert!(listed(node.http, &key.id)["last_used_at"].is_string());

    key.revoke(node.http);

    watch.expect_end("the API key is revoked");
    worker.expect_close();
    client.expect_removal();
    assert!(Socket::open(node.http, "/rtc", &renewed).is_err_and(|error| error.contains("401")));
    let calls = admin(node.http, "ListCalls", &json!({}));
    assert_eq!(calls["calls"][0]["state"], "active", "{calls}");
    phone.bye();
}

#[test]
fn revocation_ends_media_streams() {
    let data = tempfile::tempdir().expect("a folder");
    let node = Node::start(data.path(), &["--answer", "at-once"]);
    node.sip_api("CreateSIPDispatchRule", &direct("meeting", ""));
    let mut phone = Phone::new(node.sip, "anna", "100", Codec::Pcmu, 440.0);
    phone.call();
    let call = live_call(node.http);
    let listen = |name: &str| {
        let key = Key::create(node.http, &json!({"role": "application"}));
        let token = key.sign(json!({"video": {"roomAdmin": true, "room": "meeting"}}));
        let bot = Bot::start();
        let request = json!({"room": "meeting", "call_id": call, "url": bot.url(), "name": name, "listen": "both"});
        let path = format!("{ADMIN}/AddStream");
        let (status, answer) = node.post_as(&format!("Bearer {token}"), &path, &request);
        assert_eq!(status, 200, "{answer}");
        let stream = bot.stream();
        stream.expect("start");
        (key, stream)
    };
    let (leaked, of_thief) = listen("thief");
    let _other = listen("other");

    leaked.revoke(node.http);

    of_thief.expect("stop");
    let listed = admin(node.http, "ListStreams", &json!({"room": "meeting"}));
    assert_eq!(listed["streams"][0]["name"], "other", "{listed}");
    phone.bye();
}

#[test]
fn demotion_and_expiry_end_streams() {
    let data = tempfile::tempdir().expect("a folder");
    let node = Node::start(data.path(), &[]);
    let key = Key::create(node.http, &json!({"role": "admin"}));
    assert_eq!(key.ask(node.http, "ListKeys", &json!({})).0, 200);
    let watch = Watch::open(node.http, &key);
    let mut client = Socket::client(node.http, &key).expect("accepted");

    key.update(node.http, json!({"role": "viewer"}));

    assert_eq!(key.ask(node.http, "ListKeys", &json!({})).0, 403);
    watch.expect_end("was lowered");
    client.expect_removal();
    for refused in [
        Socket::client(node.http, &key),
        Socket::worker(node.http, &key),
    ] {
        assert!(refused.is_err_and(|error| error.contains("403")));
    }

    let watch = Watch::open(node.http, &key);
    // On a busy machine, the time may have passed before the node decides.
    until("the expiry is set", || {
        let seconds = get_current_timestamp().cast_signed() + 2;
        let change = json!({"id": key.id, "expires_at": Timestamp { seconds, nanos: 0 }});
        (Key::configured().ask(node.http, "UpdateKey", &change).0 == 200).then_some(())
    });
    watch.expect_end("the API key has expired");
    assert_eq!(key.read(node.http), 401);
    key.update(node.http, json!({"never_expires": true}));
    assert_eq!(key.read(node.http), 200);
}
