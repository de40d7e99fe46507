//! Webhooks: management, delivery and signatures.

use std::net::SocketAddr;

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use bytes::Bytes;
use http::{HeaderMap, Method, Response};
use http_body_util::{BodyExt as _, Full};
use hyper::service::service_fn;
use hyper_util::rt::TokioIo;
use ring::signature::{RSA_PKCS1_2048_8192_SHA256, UnparsedPublicKey};
use rsa::RsaPublicKey;
use rsa::pkcs1::EncodeRsaPublicKey as _;
use rsa::pkcs8::DecodePublicKey as _;
use serde_json::{Value, json};
use tandem_call_log::{
    CallEvent, CallRecord, CallState, Direction, MoveStep, Parties, Times, TransferStep,
    VerdictRecord,
};
use tandem_model::{CallId, PhoneNumber, Revision, RoomName, TrunkId};
use tandem_test_kit::TIMEOUT;
use tokio::net::TcpListener;
use tokio::sync::mpsc;
use tokio::task::JoinSet;

use super::failure;
use crate::cluster::Nodes;
use crate::support::Servers;

const PATH: &str = "sip/webhooks";
const MOST_RECEIVED: usize = 100;
/// The header in which the receiver notes the path and query of a request.
const TARGET: &str = "x-target";

/// An HTTP endpoint that receives call events.
struct Receiver {
    address: SocketAddr,
    received: mpsc::Receiver<(HeaderMap, Bytes)>,
    _tasks: JoinSet<()>,
}

impl Receiver {
    async fn start() -> Self {
        let listener = TcpListener::bind("127.0.0.1:0").await.expect("a port");
        let address = listener.local_addr().expect("an address");
        let (sender, received) = mpsc::channel(MOST_RECEIVED);
        let mut tasks = JoinSet::new();
        tasks.spawn(async move {
            let mut connections = JoinSet::new();
            loop {
                let (stream, _) = listener.accept().await.expect("a connection");
                let sender = sender.clone();
                let service = service_fn(move |request: http::Request<hyper::body::Incoming>| {
                    let sender = sender.clone();
                    async move {
                        let (mut parts, body) = request.into_parts();
                        let target = parts.uri.to_string();
                        let target = target.parse().expect("a URI is ASCII");
                        parts.headers.insert(TARGET, target);
                        let body = body.collect().await?.to_bytes();
                        let _ = sender.send((parts.headers, body)).await;
                        Ok::<_, hyper::Error>(Response::new(Full::new(Bytes::new())))
                    }
                });
                let server = hyper::server::conn::http1::Builder::new();
                let serving = server.serve_connection(TokioIo::new(stream), service);
                connections.spawn(async move { drop(serving.await) });
            }
        });
        Self {
            address,
            received,
            _tasks: tasks,
        }
    }

    async fn next(&mut self) -> (HeaderMap, Bytes) {
        let received = tokio::time::timeout(TIMEOUT, self.received.recv()).await;
        received.expect("in time").expect("it listens")
    }
}

/// Verifies a base64 signature of this text by a public key in PEM.
fn is_signed(pem: &str, signature: &str, text: &[u8]) -> bool {
    let key = RsaPublicKey::from_public_key_pem(pem).expect("a key");
    let key = key.to_pkcs1_der().expect("DER");
    let key = UnparsedPublicKey::new(&RSA_PKCS1_2048_8192_SHA256, key.as_bytes());
    let signature = STANDARD.decode(signature).expect("base64");
    key.verify(text, &signature).is_ok()
}

/// A ringing call that a trunk has admitted.
pub(crate) fn record(servers: &Servers, number: u128) -> CallRecord {
    let now = tandem_telemetry::now();
    CallRecord {
        id: CallId::from_random(number),
        sip_call_id: "1@example.test".into(),
        direction: Direction::Inbound,
        parties: Parties {
            from: PhoneNumber::new("+15550100"),
            to: PhoneNumber::new("+15550199"),
            source: servers.http(),
            transport: "UDP",
        },
        state: CallState::Ringing,
        times: Times {
            started: now,
            ringing: None,
            answered: None,
            ended: None,
        },
        final_status: None,
        reason: None,
        peer_reason: None,
        verdict: Some(VerdictRecord {
            pin: tandem_model::PinInput::NotAsked,
            is_private: false,
            code: "enter",
            trunk: Some(TrunkId::from_random(1)),
            rule: None,
            revision: Revision(1),
            account: None,
        }),
        room: None,
        identity: None,
        codec: None,
        media_encryption: None,
        media: None,
        notices: Vec::new(),
        hold: None,
        former_sip_call_ids: Vec::new(),
        details: tandem_call_log::CallDetails::default(),
    }
}

/// All event names.
const EVENTS: [&str; 15] = [
    "call-started",
    "call-answered",
    "call-hangup",
    "call-transferred",
    "call-missed",
    "call-update",
    "call-ringing",
    "call-transfer-initiated",
    "call-transfer-accepted",
    "call-transferring",
    "call-transfer-ringing",
    "call-transfer-failed",
    "switch-room-initiated",
    "switch-room-completed",
    "switch-room-failed",
];

impl Servers {
    pub(crate) async fn webhook(&self, url: &str, events: &[&str]) -> Value {
        let body = json!({"url": url, "events": events});
        let reply = self.v2(Method::POST, PATH, &body).await;
        assert_eq!(reply.status, 200, "{}", reply.text());
        reply.json()
    }

    async fn public_key(&self) -> String {
        // The key can be read without a token.
        let reply = self
            .send(Method::GET, "/v2/public/rsa-public-key", &[], "")
            .await;
        assert_eq!(reply.status, 200, "{}", reply.text());
        let key = reply.json()["publicKey"].as_str().map(str::to_owned);
        key.expect("a key")
    }
}

#[tokio::test]
async fn webhook_lifecycle() {
    let servers = Servers::start().await;
    let made = servers
        .webhook("https://a.example/hook?token=x", &["call-started"])
        .await;
    let id = made["id"].as_str().expect("an id");
    assert_eq!(made["webhookId"], id);
    assert_eq!(made["url"], "https://a.example/hook?token=***");
    let path = format!("{PATH}/{id}");
    assert_eq!(
        servers.v2(Method::GET, &path, &Value::Null).await.json(),
        made
    );
    let second = servers.webhook("http://b.example", &EVENTS).await;
    for (query, total) in [
        ("", 2),
        ("?search=B.EXAMPLE", 1),
        ("?perPage=1", 2),
        ("?search=none", 0),
    ] {
        let page = servers
            .v2(Method::GET, &format!("{PATH}{query}"), &Value::Null)
            .await
            .json();
        assert_eq!(page["pageInfo"]["total"], total, "{query}");
    }
    let body = json!({"url": "https://c.example/", "events": ["call-hangup", "call-missed"]});
    let now = servers.v2(Method::PATCH, &path, &body).await;
    assert_eq!(now.status, 200);
    assert_eq!(
        (&now.json()["url"], &now.json()["events"]),
        (&body["url"], &body["events"])
    );
    assert_eq!(now.json()["createdAt"], made["createdAt"]);
    let again = servers.v2(Method::PATCH, &path, &body).await;
    assert_eq!(again.json(), now.json());
    assert_eq!(again.headers["etag"], now.headers["etag"]);
    for (path, id) in [
        (path.clone(), id),
        (
            format!("{PATH}/{}", second["id"].as_str().expect("an id")),
            "",
        ),
    ] {
        let gone = servers.v2(Method::DELETE, &path, &Value::Null).await;
        assert_eq!(gone.status, 200, "{id}");
        assert_eq!(gone.json()["message"], "Webhook deleted successfully");
        for method in [Method::GET, Method::PATCH, Method::DELETE] {
            let body = if method == Method::PATCH {
                body.clone()
            } else {
                Value::Null
            };
            let missing = servers.v2(method, &path, &body).await;
            assert_eq!(failure(&missing), (404, "Webhook not found".to_owned()));
        }
    }
    servers.stop().await;
}

#[tokio::test]
async fn url_tokens_are_sealed() {
    let servers = Servers::start().await;
    let mut receiver = Receiver::start().await;
    let url = format!("http://{}/hook?token=s3cr3t", receiver.address);
    let made = servers.webhook(&url, &["call-started"]).await;
    let shown = url.replace("s3cr3t", "***");
    assert_eq!(made["url"], shown);
    // A client that changes the events sends back the URL from the response.
    let path = format!("{PATH}/{}", made["id"].as_str().expect("an id"));
    let change = json!({"url": shown, "events": ["call-started", "call-hangup"]});
    let changed = servers.v2(Method::PATCH, &path, &change).await;
    assert_eq!(changed.status, 200, "{}", changed.text());
    assert!(!servers.data_holds("s3cr3t"), "it is sealed on disk");
    servers.plane.calls().begin(record(&servers, 1));
    let (headers, _) = receiver.next().await;
    assert_eq!(headers[TARGET], "/hook?token=s3cr3t");

    let lacking = json!({"url": "https://a.example/?token=***", "events": ["call-started"]});
    for (method, path) in [(Method::POST, PATH), (Method::PATCH, &path)] {
        let refused = servers.v2(method, path, &lacking).await;
        let (status, text) = failure(&refused);
        assert_eq!(
            (status, text.contains("complete URL")),
            (400, true),
            "{text}"
        );
    }
    servers.stop().await;
}

#[tokio::test]
async fn invalid_webhooks() {
    let servers = Servers::start().await;
    let url = "https://a.example";
    for (body, said) in [
        (json!({"events": ["call-started"]}), "url is required"),
        (
            json!({"url": 1, "events": ["call-started"]}),
            "url must be a string",
        ),
        (
            json!({"url": "ftp://a", "events": ["call-started"]}),
            "url must begin",
        ),
        (
            json!({"url": "http://u:p@a", "events": ["call-started"]}),
            "url must have a host",
        ),
        (json!({"url": url}), "events is required"),
        (json!({"url": url, "events": []}), "events is empty"),
        (
            json!({"url": url, "events": ["call-began"]}),
            "events has \"call-began\"",
        ),
        (
            json!({"url": url, "events": ["call-hangup", "call-hangup"]}),
            "events has call-hangup twice",
        ),
        (json!([]), "the body must be a JSON object"),
    ] {
        let refused = servers.v2(Method::POST, PATH, &body).await;
        let (status, text) = failure(&refused);
        assert_eq!(status, 400, "{body}");
        assert!(text.starts_with(said), "{text}");
    }
    servers.stop().await;
}

#[tokio::test]
async fn webhook_idempotency() {
    let servers = Servers::start().await;
    let body = |url: &str| json!({"url": url, "events": ["call-started"]});
    let (first, other) = (body("https://a.example"), body("https://b.example"));
    let key = [("idempotency-key", "one")];
    // The first webhook also creates the signing keys, which precede it in the log.
    let made = servers.v2_with(Method::POST, PATH, &key, &first).await;
    let again = servers.v2_with(Method::POST, PATH, &key, &first).await;
    assert_eq!((made.status.as_u16(), again.json()), (200, made.json()));
    let taken = servers.v2_with(Method::POST, PATH, &key, &other).await;
    assert_eq!(failure(&taken).0, 409);

    let revision = made.headers["etag"].to_str().expect("text").to_owned();
    let path = format!("{PATH}/{}", made.json()["id"].as_str().expect("an id"));
    let upon = [("if-match", revision.as_str())];
    let changed = servers.v2_with(Method::PATCH, &path, &upon, &other).await;
    assert_eq!(changed.status, 200, "{}", changed.text());
    let late = servers.v2_with(Method::PATCH, &path, &upon, &first).await;
    assert_eq!(failure(&late).0, 412);
    servers.stop().await;
}

#[tokio::test]
async fn signed_call_events_in_order() {
    let servers = Servers::start().await;
    let mut receiver = Receiver::start().await;
    let url = format!("http://{}/hook", receiver.address);
    servers.webhook(&url, &EVENTS).await;
    let calls = servers.plane.calls();
    // A call that matched no trunk and no rule causes no events.
    let mut stranger = record(&servers, 2);
    stranger.verdict = None;
    calls.begin(stranger);
    let call = record(&servers, 1);
    let id = call.id.clone();
    calls.begin(call);
    calls.tell(&id, CallEvent::Rings);
    calls.update(&id, |call| call.room = RoomName::try_new("desk").ok());
    calls.update(&id, |call| {
        call.state = CallState::Active;
        call.times.answered = Some(tandem_telemetry::now());
    });
    for step in [
        TransferStep::Initiated,
        TransferStep::Accepted,
        TransferStep::Trying,
        TransferStep::Ringing,
        TransferStep::Failed,
        TransferStep::Completed,
    ] {
        calls.tell(&id, CallEvent::Transfer(step));
    }
    for step in [MoveStep::Initiated, MoveStep::Failed, MoveStep::Completed] {
        calls.tell(&id, CallEvent::Move(step));
    }
    calls.end(&id, tandem_telemetry::now(), |_| {});

    let key = servers.public_key().await;
    for (event, status) in [
        ("call-started", "incoming"),
        ("call-ringing", "ringing"),
        ("call-update", "incoming"),
        ("call-answered", "answered"),
        ("call-transfer-initiated", "transfer-initiated"),
        ("call-transfer-accepted", "transfer-accepted"),
        ("call-transferring", "transferring"),
        ("call-transfer-ringing", "transfer-ringing"),
        ("call-transfer-failed", "transfer-failed"),
        ("call-transferred", "transferred"),
        ("switch-room-initiated", "switch-room-initiated"),
        ("switch-room-failed", "switch-room-failed"),
        ("switch-room-completed", "switch-room-completed"),
        ("call-hangup", "ended"),
    ] {
        let (headers, body) = receiver.next().await;
        let payload: Value = serde_json::from_slice(&body).expect("JSON");
        assert_eq!(
            (&payload["webhookType"], &payload["data"]["status"]),
            (&json!(event), &json!(status))
        );
        assert_eq!(payload["data"]["callId"], id.as_str());
        let header = |name: &str| headers[name].to_str().expect("text").to_owned();
        assert!(is_signed(&key, &header("videosdk-signature"), &body));
        assert!(!is_signed(&key, &header("videosdk-signature"), b"{}"));
        let timed = [header("tandem-timestamp").as_bytes(), b".", &body].concat();
        assert!(is_signed(&key, &header("tandem-signature"), &timed));
    }
    servers.stop().await;
}

#[tokio::test]
async fn only_selected_events_are_sent() {
    let servers = Servers::start().await;
    let mut receiver = Receiver::start().await;
    let url = format!("http://{}/hook", receiver.address);
    let made = servers.webhook(&url, &["call-missed"]).await;
    let calls = servers.plane.calls();
    let ended = |number: u128| {
        let call = record(&servers, number);
        let id = call.id.clone();
        calls.begin(call);
        let now = tandem_telemetry::now();
        calls.end(&id, now, |call| call.final_status = Some(487));
        id
    };
    let missed = ended(1);
    let (_, body) = receiver.next().await;
    let payload: Value = serde_json::from_slice(&body).expect("JSON");
    assert_eq!(
        (&payload["webhookType"], &payload["data"]["status"]),
        (&json!("call-missed"), &json!("missed"))
    );
    assert_eq!(payload["data"]["id"], missed.as_str());

    // After the change the former event is not sent any more: the next request is about the third call.
    let path = format!("{PATH}/{}", made["id"].as_str().expect("an id"));
    let body = json!({"url": url, "events": ["call-answered"]});
    assert_eq!(servers.v2(Method::PATCH, &path, &body).await.status, 200);
    ended(2);
    let third = record(&servers, 3);
    let id = third.id.clone();
    calls.begin(third);
    calls.update(&id, |call| call.state = CallState::Active);
    let (_, body) = receiver.next().await;
    let payload: Value = serde_json::from_slice(&body).expect("JSON");
    assert_eq!(payload["data"]["id"], id.as_str());
    servers.stop().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn webhooks_work_on_every_node() {
    let nodes = Nodes::start(3).await;
    let leader = &nodes.at(nodes.leader().expect("a leader")).servers;
    let follower = &nodes.at(nodes.follower()).servers;
    let mut receiver = Receiver::start().await;
    let url = format!("http://{}/hook", receiver.address);
    follower.webhook(&url, &["call-started"]).await;
    let key = follower.public_key().await;
    assert_eq!(key, leader.public_key().await);
    let call = record(follower, 1);
    let id = call.id.clone();
    follower.plane.calls().begin(call);
    let (headers, body) = receiver.next().await;
    let payload: Value = serde_json::from_slice(&body).expect("JSON");
    assert_eq!(payload["data"]["id"], id.as_str());
    let signature = headers["videosdk-signature"].to_str().expect("text");
    assert!(is_signed(&key, signature, &body));
    nodes.stop_all().await;
}
