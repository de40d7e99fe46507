//! The node under test, and the objects that requests name.
//!
//! Objects are created when a request first names them, and belong to a *scene*. A request that may have changed something
//! ends the scene, so that each request starts from valid objects.

use std::collections::{BTreeMap, VecDeque};
use std::fs::{self, File};
use std::io::{self, Read as _, Write as _};
use std::net::TcpStream;
use std::path::PathBuf;
use std::rc::Rc;
use std::time::{Duration, Instant};

use base64::prelude::{BASE64_STANDARD, Engine as _};
use jsonwebtoken::{EncodingKey, Header, encode};
use prost::Message as _;
use prost_reflect::MethodDescriptor;
use serde_json::{Value, json};
use tandem_api::Effect;
use tandem_rtp_proto::Codec;
use tandem_test_kit::{Bot, Phone, TIMEOUT, latest_node_log, wait_until};
use tandem_wire::admin::admin_client::AdminClient;
use tempfile::TempDir;

use super::corpus::{CORPUS, parse};
use super::encoding::{self, Assignment};
use super::endpoint::{self, Endpoint, Protocol};
use super::peer::Peer;
use crate::support::{Node, reserve_rtp_ports, write_node_config};

/// An extreme request may wait for minutes, for example for a node that does not exist.
const EXTREME_TIMEOUT: Duration = Duration::from_secs(2);
/// How long a valid request is repeated, because an object may not be ready yet.
const RETRY_TIME: Duration = Duration::from_secs(5);
const RETRY_PAUSE: Duration = Duration::from_millis(20);
/// Rooms are closed after this many scenes, so the calls of earlier ones are still live during a request.
const SCENES_PER_CLEAN_UP: u32 = 16;
const RTP_PORTS: u16 = 400;
/// A panic may follow its request later, so a failure shows several.
const SHOWN_REQUESTS: usize = 6;

pub(super) struct Answer {
    status: u16,
    pub(super) body: String,
}

impl Answer {
    pub(super) fn is_success(&self) -> bool {
        (200..300).contains(&self.status)
    }
}

struct Process {
    node: Node,
    log: File,
    config: PathBuf,
    folder: TempDir,
}

impl Process {
    fn start() -> Self {
        let folder = tempfile::tempdir().expect("a folder");
        reserve_rtp_ports(folder.path(), RTP_PORTS);
        let sip = "trusted_networks = [\"127.0.0.0/8\"]\n";
        let config = write_node_config(folder.path(), sip, &CORPUS.settings);
        Self {
            node: Node::serve(&config),
            log: latest_node_log(),
            config,
            folder,
        }
    }

    /// Starts again without any data. The RTP ports stay, because a long search would otherwise reserve all.
    fn replace(&mut self) {
        self.node.signal("KILL");
        wait_until("the node has ended", || {
            TcpStream::connect(self.node.http).is_err()
        });
        fs::remove_dir_all(self.folder.path().join("data")).expect("removed");
        self.node = Node::serve(&self.config);
        self.log = latest_node_log();
    }
}

pub(super) struct Target {
    process: Process,
    peer: Peer,
    bot: Bot,
    endpoints: Rc<[Endpoint]>,
    scene: u32,
    /// The objects of this scene.
    ids: BTreeMap<String, String>,
    latest_requests: VecDeque<String>,
    requests_by_status: BTreeMap<u16, usize>,
}

impl Target {
    pub(super) fn start() -> Self {
        let process = Process::start();
        let (_, description) = process.node.get_as("", "/v2/openapi.json");
        Self {
            process,
            peer: Peer::start(),
            bot: Bot::start(),
            endpoints: endpoint::all(&description).into(),
            scene: 0,
            ids: BTreeMap::new(),
            latest_requests: VecDeque::new(),
            requests_by_status: BTreeMap::new(),
        }
    }

    pub(super) fn endpoints(&self) -> Rc<[Endpoint]> {
        Rc::clone(&self.endpoints)
    }

    /// Sends a valid request until it gets the expected answer. The error is the last answer.
    pub(super) fn send_until(
        &mut self,
        endpoint: &Endpoint,
        request: &[Assignment],
        is_expected: impl Fn(&Answer) -> bool,
    ) -> Result<(), String> {
        let request = self.prepare(request)?;
        let outcome = self.repeat(endpoint, &request, |answer| {
            is_expected(answer).then_some(())
        });
        self.end_scene(endpoint);
        outcome
    }

    /// Sends a request that may get any answer. Twirp uses protobuf unless `prefers_json` is set, and JSON can hold the values.
    pub(super) fn send(&mut self, endpoint: &Endpoint, request: &[Assignment], prefers_json: bool) {
        // A random request may name objects that exclude each other. The examples have shown that each can be created.
        let Ok(request) = self.prepare(request) else {
            return self.end_scene(endpoint);
        };
        let answer = self.exchange(endpoint, &request, prefers_json, EXTREME_TIMEOUT);
        let status = answer.map_or(0, |answer| answer.status);
        *self.requests_by_status.entry(status).or_default() += 1;
        if !(400..500).contains(&status) {
            self.end_scene(endpoint);
        }
    }

    /// Checks the node for the last time, and returns a summary.
    pub(super) fn finish(mut self) -> String {
        self.check_alive();
        format!(
            "extreme requests by status, with 0 for no answer in time: {:?}",
            self.requests_by_status
        )
    }

    /// Creates the objects of a request. An earlier request may have prevented that by right, so a new node gets a second try.
    fn prepare(&mut self, request: &[Assignment]) -> Result<Vec<Assignment>, String> {
        self.resolve(request).or_else(|error| {
            self.check_alive();
            println!("a new node starts after {error}");
            self.process.replace();
            self.ids.clear();
            self.resolve(request)
        })
    }

    fn resolve(&mut self, request: &[Assignment]) -> Result<Vec<Assignment>, String> {
        let mut resolved = request.to_vec();
        for assignment in &mut resolved {
            if let Some(name) = assignment.value.strip_prefix('$') {
                assignment.value = self.variable(name)?;
            }
        }
        Ok(resolved)
    }

    fn variable(&mut self, name: &str) -> Result<String, String> {
        if let Some(known) = self.ids.get(name).or(CORPUS.constants.get(name)) {
            return Ok(known.clone());
        }
        let object = match name {
            "name" => return Ok(self.name()),
            "number" => return Ok(self.number()),
            "peer" => return Ok(self.peer.address().to_string()),
            "bot" => return Ok(self.bot.url().to_owned()),
            _ => CORPUS.objects.get(name).expect("an object"),
        };
        let request = self.resolve(&parse(&object.request))?;
        let endpoints = self.endpoints();
        let id = self.repeat(find(&endpoints, &object.method), &request, |answer| {
            let body: Value = serde_json::from_str(&answer.body).ok()?;
            let id = body.pointer(&object.id).filter(|_| answer.is_success())?;
            Some(id.as_str()?.to_owned())
        });
        let id = id.map_err(|answer| format!("${name}: {answer}"))?;
        self.ids.insert(name.to_owned(), id.clone());
        Ok(id)
    }

    /// The name of the scene's room and of its objects.
    fn name(&self) -> String {
        format!("scene{}", self.scene)
    }

    fn number(&self) -> String {
        format!("+1415{}", 2_000_000 + self.scene)
    }

    fn repeat<T>(
        &mut self,
        endpoint: &Endpoint,
        request: &[Assignment],
        read: impl Fn(&Answer) -> Option<T>,
    ) -> Result<T, String> {
        let deadline = Instant::now() + RETRY_TIME;
        loop {
            let answer = self.exchange(endpoint, request, true, TIMEOUT);
            let answer = answer.map_err(|error| error.to_string())?;
            if let Some(found) = read(&answer) {
                return Ok(found);
            }
            if Instant::now() > deadline {
                return Err(format!("{} {:.400}", answer.status, answer.body));
            }
            std::thread::sleep(RETRY_PAUSE);
        }
    }

    fn end_scene(&mut self, endpoint: &Endpoint) {
        if endpoint.effect == Effect::Reads {
            return;
        }
        if let Some(undo) = CORPUS.undo.get(&endpoint.name) {
            self.attempt(undo, "");
        }
        if matches!(
            endpoint.effect,
            Effect::ChangesCatalog | Effect::MayChangeCatalog
        ) {
            self.call_through_objects();
        }
        self.scene += 1;
        self.ids.clear();
        if self.scene.is_multiple_of(SCENES_PER_CLEAN_UP) {
            self.clean_up();
        }
    }

    /// A stored value does its harm only when a call uses it.
    fn call_through_objects(&mut self) {
        if !self.ids.contains_key("rule") {
            self.attempt("CreateSIPDispatchRule", &CORPUS.objects["rule"].request);
        }
        self.peer.dial(self.process.node.sip, &self.number());
        if let Some(trunk) = self.ids.get("route_set").or(self.ids.get("outbound")) {
            let request = format!("sip_trunk_id={trunk} sip_call_to=+14155550123 room_name=$name");
            self.attempt("CreateSIPParticipant", &request);
        }
    }

    fn clean_up(&mut self) {
        let listed = self.attempt("ListRooms", "");
        for room in listed["rooms"].as_array().into_iter().flatten() {
            let name = Assignment::new("room", room["name"].as_str().expect("a name"));
            let endpoints = self.endpoints();
            // A room may have closed by itself.
            let _ = self.exchange(find(&endpoints, "DeleteRoom"), &[name], true, TIMEOUT);
        }
        self.attempt("Apply", "draft.prune=true max_deletions=1000000");
        // Requests that name no call meet a live one too. If it cannot be placed, the next request that needs it says why.
        let _ = self.variable("call");
    }

    /// Sends a request that may fail, and returns its answer.
    fn attempt(&mut self, method: &str, request: &str) -> Value {
        let request = self.resolve(&parse(request)).expect("it names no object");
        let endpoints = self.endpoints();
        let answer = self.exchange(find(&endpoints, method), &request, true, TIMEOUT);
        let body = answer.map(|answer| answer.body).unwrap_or_default();
        serde_json::from_str(&body).unwrap_or_default()
    }

    fn exchange(
        &mut self,
        endpoint: &Endpoint,
        request: &[Assignment],
        prefers_json: bool,
        timeout: Duration,
    ) -> io::Result<Answer> {
        if self.latest_requests.len() == SHOWN_REQUESTS {
            self.latest_requests.pop_front();
        }
        self.latest_requests
            .push_back(format!("{} {request:?}", endpoint.name));
        let answer = match &endpoint.protocol {
            Protocol::Twirp(method) => self.twirp(method, request, prefers_json, timeout),
            Protocol::Watch(method) => Ok(self.watch(method, request)),
            Protocol::VideoSdk => {
                let (verb, target, body) = encoding::rest(endpoint, request);
                let head = format!(
                    "{verb} /v2/{target} HTTP/1.1\r\nAuthorization: {}",
                    self.token()
                );
                self.http(&head, "application/json", body.as_bytes(), timeout)
            }
            Protocol::Twilio => {
                let (verb, target, body) = encoding::rest(endpoint, request);
                let key = BASE64_STANDARD.encode("devkey:secret");
                let head =
                    format!("{verb} /2010-04-01/{target} HTTP/1.1\r\nAuthorization: Basic {key}");
                self.http(
                    &head,
                    "application/x-www-form-urlencoded",
                    body.as_bytes(),
                    timeout,
                )
            }
        };
        self.check_log();
        let is_refused = |error: &io::Error| error.kind() == io::ErrorKind::ConnectionRefused;
        assert!(
            !answer.as_ref().is_err_and(is_refused),
            "the node has ended after {:#?}",
            self.latest_requests
        );
        answer
    }

    fn twirp(
        &self,
        method: &MethodDescriptor,
        request: &[Assignment],
        prefers_json: bool,
        timeout: Duration,
    ) -> io::Result<Answer> {
        let message = encoding::message(method.input(), request);
        let head = format!(
            "POST /twirp/{}/{} HTTP/1.1\r\nAuthorization: Bearer {}",
            method.parent_service().full_name(),
            method.name(),
            self.token()
        );
        match serde_json::to_vec(&message).ok().filter(|_| prefers_json) {
            Some(body) => self.http(&head, "application/json", &body, timeout),
            None => self.http(
                &head,
                "application/protobuf",
                &message.encode_to_vec(),
                timeout,
            ),
        }
    }

    fn http(
        &self,
        head: &str,
        content_type: &str,
        body: &[u8],
        timeout: Duration,
    ) -> io::Result<Answer> {
        let mut stream = TcpStream::connect(self.process.node.http)?;
        stream.set_read_timeout(Some(timeout))?;
        let head = format!(
            "{head}\r\nHost: localhost\r\nConnection: close\r\nContent-Type: {content_type}\r\nContent-Length: {}\r\n\r\n",
            body.len()
        );
        stream.write_all(&[head.as_bytes(), body].concat())?;
        let mut response = Vec::new();
        stream.read_to_end(&mut response)?;
        let response = String::from_utf8_lossy(&response);
        let answer = response.split_once("\r\n\r\n").and_then(|(head, body)| {
            Some(Answer {
                status: head.split(' ').nth(1)?.parse().ok()?,
                body: body.to_owned(),
            })
        });
        answer.ok_or_else(|| io::ErrorKind::UnexpectedEof.into())
    }

    /// Opens a stream, and closes it again.
    fn watch(&self, method: &MethodDescriptor, request: &[Assignment]) -> Answer {
        let body = encoding::message(method.input(), request).encode_to_vec();
        let opened = tokio::runtime::Builder::new_current_thread()
            .enable_all()
            .build()
            .expect("a runtime")
            .block_on(async {
                let url = format!("http://{}", self.process.node.grpc);
                let mut client = AdminClient::connect(url).await.expect("the node runs");
                match method.name() {
                    "Watch" => client.watch(self.grpc(&body)).await.map(drop),
                    "WatchCalls" => client.watch_calls(self.grpc(&body)).await.map(drop),
                    "WatchGateways" => client.watch_gateways(self.grpc(&body)).await.map(drop),
                    other => panic!("add the stream {other} here"),
                }
            });
        Answer {
            status: if opened.is_ok() { 200 } else { 400 },
            body: format!("{opened:?}"),
        }
    }

    fn grpc<T: prost::Message + Default>(&self, body: &[u8]) -> tonic::Request<T> {
        let mut request = tonic::Request::new(T::decode(body).expect("the method's message"));
        let bearer = format!("Bearer {}", self.token()).parse().expect("ASCII");
        request.metadata_mut().insert("authorization", bearer);
        request
    }

    /// A token with all grants for the scene's room, for LiveKit's API and for VideoSDK's.
    fn token(&self) -> String {
        let video = json!({
            "roomCreate": true, "roomList": true, "roomRecord": true, "roomAdmin": true, "room": self.name(),
            "destinationRoom": "lobby",
        });
        let claims = json!({
            "iss": "devkey", "apikey": "devkey", "exp": 4_000_000_000_u64, "permissions": ["allow_join"],
            "sip": {"admin": true, "call": true}, "video": video,
        });
        let secret = EncodingKey::from_secret(b"secret").expect("a secret");
        encode(&Header::default(), &claims, &secret).expect("a token")
    }

    /// The node survives most panics, so only its log shows them.
    fn check_log(&mut self) {
        let mut new = Vec::new();
        self.process.log.read_to_end(&mut new).expect("the log");
        let new = String::from_utf8_lossy(&new);
        if let Some(start) = new.find("panicked") {
            let requests = &self.latest_requests;
            panic!("the node {:.1000}\nafter {requests:#?}", &new[start..]);
        }
    }

    /// Checks that neither the SIP thread nor the API hangs.
    fn check_alive(&mut self) {
        let node = &self.process.node;
        let phone = Phone::new(node.sip, "probe", "0", Codec::Pcmu, 440.0);
        phone.invite(1, "");
        phone.expect("a response", |message| !message.is_request());
        assert_eq!(node.get_as("", "/healthz").0, 200);
        self.check_log();
    }
}

fn find<'a>(endpoints: &'a [Endpoint], name: &str) -> &'a Endpoint {
    let found = endpoints.iter().find(|endpoint| endpoint.name == name);
    found.unwrap_or_else(|| panic!("no method is named {name}"))
}
