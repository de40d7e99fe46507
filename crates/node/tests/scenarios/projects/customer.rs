//! A project with its key, and with objects whose texts carry its mark.

use std::net::{SocketAddr, TcpStream};

use base64::prelude::{BASE64_STANDARD, Engine as _};
use jsonwebtoken::{EncodingKey, Header, encode};
use prost::Message as _;
use serde_json::{Value, json};
use tandem_rtp_proto::Codec;
use tandem_test_kit::{Phone, TIMEOUT, until};
use tandem_wire::livekit_rtc::{RegisterWorkerRequest, WorkerMessage, worker_message};
use tungstenite::{Message, WebSocket};

use crate::support::{read_response, send, send_request, twirp_write, write_with_retry};

pub(super) const ADMIN: &str = "tandem.admin.v1.Admin";
pub(super) const SIP: &str = "livekit.SIP";
pub(super) const ROOMS: &str = "livekit.RoomService";
/// The names that all customers use.
pub(super) const ROOM: &str = "desk";
pub(super) const AGENT: &str = "receptionist";
pub(super) const EXTENSION: &str = "101";

#[derive(Clone)]
pub(super) struct Customer {
    pub(super) project: String,
    pub(super) key: String,
    pub(super) secret: String,
    /// Is in all names, and in no data of another customer.
    pub(super) mark: &'static str,
    pub(super) http: SocketAddr,
}

pub(super) fn text(value: &Value) -> String {
    value
        .as_str()
        .unwrap_or_else(|| panic!("{value} is a text"))
        .to_owned()
}

/// A request of the operator, which must succeed.
pub(super) fn operate(http: SocketAddr, method: &str, body: &Value) -> Value {
    twirp_write(http, &format!("/twirp/{ADMIN}/{method}"), body)
}

impl Customer {
    /// The default project, with the operator's key.
    pub(super) fn operator(http: SocketAddr) -> Self {
        Self {
            project: "default".to_owned(),
            key: "devkey".to_owned(),
            secret: "secret".to_owned(),
            mark: "mark-of-operator",
            http,
        }
    }

    /// A new project, with its first key.
    pub(super) fn create(http: SocketAddr, mark: &'static str, settings: &Value) -> Self {
        let body = json!({"settings": settings});
        let created = until("the cluster records a project", || {
            let (status, answer) = Self::operator(http).ask(ADMIN, "CreateProject", &body);
            (status == 200).then_some(answer)
        });
        Self {
            project: text(&created["project"]["id"]),
            key: text(&created["project"]["first_key"]),
            secret: text(&created["secret"]),
            mark,
            http,
        }
    }

    /// The same project with an admin's key, which the operator creates in it.
    pub(super) fn promoted(self) -> Self {
        let fields = format!(
            "Authorization: {}\r\nTandem-Project: {}\r\n",
            Self::operator(self.http).bearer(),
            self.project
        );
        let sent = send(
            self.http,
            "POST",
            &format!("/twirp/{ADMIN}/CreateKey"),
            &fields,
            r#"{"role": "admin"}"#,
        );
        let (_, created) = sent.and_then(read_response).expect("an answer");
        Self {
            key: text(&created["key"]["id"]),
            secret: text(&created["secret"]),
            ..self
        }
    }

    pub(super) fn change(&self, settings: &Value) {
        operate(
            self.http,
            "UpdateProject",
            &json!({"id": self.project, "settings": settings}),
        );
    }

    /// A token with all grants for [`ROOM`], for LiveKit's API and for VideoSDK's.
    pub(super) fn token(&self) -> String {
        let video = json!({
            "roomCreate": true, "roomList": true, "roomRecord": true, "roomAdmin": true, "roomJoin": true, "agent": true,
            "room": ROOM, "destinationRoom": "lobby",
        });
        let claims = json!({
            "iss": self.key, "apikey": self.key, "sub": "clerk", "exp": 4_000_000_000_u64, "permissions": ["allow_join"],
            "sip": {"admin": true, "call": true}, "video": video,
        });
        let secret = EncodingKey::from_secret(self.secret.as_bytes()).expect("a secret");
        encode(&Header::default(), &claims, &secret).expect("a token")
    }

    pub(super) fn bearer(&self) -> String {
        format!("Bearer {}", self.token())
    }

    pub(super) fn basic(&self) -> String {
        format!(
            "Basic {}",
            BASE64_STANDARD.encode(format!("{}:{}", self.key, self.secret))
        )
    }

    pub(super) fn ask(&self, service: &str, method: &str, body: &Value) -> (u16, Value) {
        let path = format!("/twirp/{service}/{method}");
        send_request(self.http, "POST", &path, &self.bearer(), &body.to_string())
            .expect("an answer")
    }

    /// A request that must succeed.
    pub(super) fn call(&self, service: &str, method: &str, body: &Value) -> Value {
        let path = format!("/twirp/{service}/{method}");
        let (status, answer) = write_with_retry(self.http, "POST", &path, &self.bearer(), body);
        assert_eq!(status, 200, "{method}: {answer}");
        answer
    }

    /// Applies the same file for every customer, but for the mark, the number and the receiver of webhooks.
    pub(super) fn furnish(&self, number: &str, receiver: &str) {
        let mark = self.mark;
        let agents = json!([{"agent_name": AGENT, "metadata": mark}]);
        let objects = json!([
            {"inbound_trunk": {"name": "in", "metadata": mark, "numbers": [number]}},
            {"outbound_trunk": {"name": "out", "metadata": mark, "address": "localhost:9", "numbers": [number]}},
            {"dispatch_rule": {"name": "all", "metadata": mark, "rule": {"dispatchRuleDirect": {"roomName": ROOM}}, "room_config": {"metadata": mark, "agents": agents}}},
            {"account": {"user": EXTENSION, "name": mark, "password": format!("password-{mark}")}},
            {"webhook": {"url": receiver, "events": ["livekit", "call-started", "call-hangup"]}},
        ]);
        self.call(ADMIN, "Apply", &json!({"draft": {"objects": objects}}));
    }

    /// A caller whose name has the mark, before it dials.
    pub(super) fn caller(
        &self,
        gateway: SocketAddr,
        name: &str,
        number: &str,
        hertz: f32,
    ) -> Phone {
        Phone::new(
            gateway,
            &format!("{}-{name}", self.mark),
            number,
            Codec::Pcmu,
            hertz,
        )
    }

    pub(super) fn participants(&self) -> Vec<Value> {
        let (_, mut listed) = self.ask(ROOMS, "ListParticipants", &json!({"room": ROOM}));
        serde_json::from_value(listed["participants"].take()).unwrap_or_default()
    }

    /// The error has the status of a refusal.
    pub(super) fn connect(&self, path: &str) -> Result<WebSocket<TcpStream>, String> {
        let stream = TcpStream::connect(self.http).expect("connected");
        stream.set_read_timeout(Some(TIMEOUT)).expect("set");
        let url = format!("ws://{}{path}?access_token={}", self.http, self.token());
        let opened = tungstenite::client(url, stream);
        opened
            .map(|(socket, _)| socket)
            .map_err(|error| error.to_string())
    }

    /// A worker of [`AGENT`], which answers no offer.
    pub(super) fn worker(&self) -> WebSocket<TcpStream> {
        let mut socket = self.connect("/agent").expect("accepted");
        let request = RegisterWorkerRequest {
            agent_name: AGENT.to_owned(),
            ..RegisterWorkerRequest::default()
        };
        let message = Some(worker_message::Message::Register(request));
        socket
            .send(Message::binary(WorkerMessage { message }.encode_to_vec()))
            .expect("sent");
        socket
    }
}
