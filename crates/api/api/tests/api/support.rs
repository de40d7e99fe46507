//! Servers on free loopback ports, with a log of their own.

use std::net::SocketAddr;
use std::path::Path;
use std::sync::{Arc, LazyLock};
use std::time::Duration;

use bytes::Bytes;
use http::{HeaderMap, Method, Request, StatusCode};
use http_body_util::{BodyExt as _, Full};
use hyper_util::client::legacy::Client;
use hyper_util::client::legacy::connect::HttpConnector;
use hyper_util::rt::TokioExecutor;
use jsonwebtoken::{EncodingKey, Header, encode};
use serde_json::{Value, json};
use tandem_api::Backends;
use tandem_api::{
    ApiConfig, CallLayout, ForwardService, Keys, Listeners, LocalRecorder, NotifierOwner, Options,
    RecordingsConfig, Running, VideoSdkKeys, serve,
};
use tandem_call_store::{Records, StoreConfig};
use tandem_control_plane::{Config, ControlPlane, ControlPlaneOwner, Vault};
use tandem_failover_io::{HandOver, Replication};
use tandem_http_client::Networks;
use tandem_membership::Membership;
use tandem_membership::nodes::Nodes;
use tandem_model::{IdSuffix, Residency, RoomName};
use tandem_outbound::{Outbound, Ringer};
use tandem_recorder::{Format, PauseKeys, RecorderConfig};
use tandem_registrar_io::phones::PhoneRegistry;
use tandem_replicas::ReplicaTracker;
use tandem_rooms::{
    Bridge, Cluster, Join, Joined, ParticipantKind, ParticipantSink, Replaces, RoomDefaults,
    RoomEvent, Rooms,
};
use tandem_rtp_io::{LegId, MediaConfig, MediaEvent, MediaEvents, MediaOwner, MixId};
use tandem_signing::SigningKeys;
use tandem_sip_proto::RefusedNetworks;
use tandem_streams::{StreamLimits, Streams};
use tandem_tasks::TaskGroup;
use tandem_telemetry::instruments::{self, MetricsPage};
use tandem_test_kit::{TIMEOUT, until_async};
use tandem_usage::Usage;
use tandem_webhooks::WebhooksConfig;
use tandem_wire::internal::forward_server::ForwardServer;
use tempfile::TempDir;

/// The longest body that these servers accept.
pub(crate) const MAX_BODY: usize = 256 << 10;

/// A process can have only one recorder.
static METRICS: LazyLock<MetricsPage> =
    LazyLock::new(|| instruments::install().expect("the first recorder"));

/// Servers, and a client for them.
pub(crate) struct Servers {
    running: Running,
    recorder_tasks: TaskGroup,
    notifier: NotifierOwner,
    owner: ControlPlaneOwner,
    tasks: TaskGroup,
    records: Records,
    media_owner: MediaOwner,
    pub(crate) plane: ControlPlane,
    pub(crate) nodes: Arc<Nodes>,
    pub(crate) rooms: Rooms,
    client: Client<HttpConnector, Full<Bytes>>,
    dir: TempDir,
}

/// A received response.
#[derive(Debug)]
pub(crate) struct Reply {
    pub(crate) status: StatusCode,
    pub(crate) headers: HeaderMap,
    pub(crate) body: Bytes,
}

struct Silent;

impl Bridge for Silent {
    fn join(&self, _: LegId, _: MixId) {}
    fn leave(&self, _: LegId) {}
    fn echo(&self, _: LegId) {}
}

impl MediaEvents for Silent {
    fn media_event(&self, _: u64, _: MediaEvent) {}
}

impl ParticipantSink for Silent {
    fn room_event(&self, _: RoomEvent) {}
}

impl Servers {
    pub(crate) async fn start() -> Self {
        Self::with(false).await
    }

    /// Servers that may show passwords.
    pub(crate) async fn with(reveal_secrets: bool) -> Self {
        Self::with_options(reveal_secrets, Options::default()).await
    }

    /// Servers with these limits.
    pub(crate) async fn with_options(reveal_secrets: bool, options: Options) -> Self {
        let dir = tempfile::tempdir().expect("a directory");
        let config = Config {
            dir: dir.path().to_owned(),
            node_id: 1,
            ended_calls: tandem_call_log::ENDED_CALLS,
            refused_calls: 100,
            calls_without_trunk: tandem_control_plane::CallsWithoutTrunk::Refuse,
            metrics: Arc::new(()),
        };
        let opened = ControlPlane::open(config, Vault::from_key([7; 32])).await;
        Self::over(opened.expect("opens"), dir, reveal_secrets, options).await
    }

    /// Servers over a control plane.
    pub(crate) async fn over(
        (plane, owner): (ControlPlane, ControlPlaneOwner),
        dir: TempDir,
        reveal_secrets: bool,
        options: Options,
    ) -> Self {
        let rooms = Rooms::new(Arc::new(Silent), RoomDefaults::default());
        let any = SocketAddr::from(([127, 0, 0, 1], 0));
        let loopback = vec!["127.0.0.0/8".parse().expect("a network")];
        let networks = Networks::public_and(loopback);
        let cas = tandem_tls::TrustedCas::none();
        let webhooks = WebhooksConfig::new(dir.path().join("webhooks"), networks.clone(), &cas);
        let media = tandem_rtp_io::start(MediaConfig::default(), Arc::new(Silent));
        let (media, media_owner) = media.expect("the engine starts");
        let tasks = TaskGroup::current();
        let streams = Streams::new(
            StreamLimits::default(),
            tandem_http_client::HttpClient::trusting(networks.clone(), &cas),
            SigningKeys::default(),
            Cluster::alone(rooms.clone()),
            media,
            &tasks,
        );
        let config = ApiConfig {
            oidc: None,
            http: any,
            grpc: any,
            access: tandem_api::AccessConfig {
                keys: [(
                    LIMITED_KEY.to_owned(),
                    tandem_model::KeyLimits {
                        denies_changes: true,
                        ..Default::default()
                    },
                )]
                .into(),
                ..Default::default()
            },
            keys: Keys::new(
                ["devkey", LIMITED_KEY].map(|key| (key.to_owned(), "secret".to_owned())),
            ),
            videosdk_keys: VideoSdkKeys::new([("vskey".to_owned(), "vssecret".to_owned())]),
            max_body: MAX_BODY,
            timeout: TIMEOUT,
            reveal_secrets,
            audit_dir: dir.path().join("audit"),
            recordings: RecordingsConfig {
                recorder: RecorderConfig {
                    dir: dir.path().join("recordings"),
                    index_dir: dir.path().join("recording-index"),
                    bucket: None,
                    aws: tandem_recorder::AwsEnvironment::default(),
                    bucket_location: None,
                    networks,
                    cas,
                    sample_rate: None,
                    encrypts: false,
                    retention: None,
                    pause_keys: PauseKeys::default(),
                },
                layout: CallLayout::Stereo,
                format: Format::Wav,

                public_url: None,
            },
            capture: tandem_sip_trace::Capture::new(tandem_sip_trace::Bounds::default()),
            streams,
            webhooks,
            livekit_webhooks: tandem_api::LiveKitWebhooks::default(),
            refused: RefusedNetworks::default(),
            sounds: [].into(),
            has_recogniser: false,
            voices: tandem_ssml::Voices::default(),
            rtc: None,
            http_tls: None,
            grpc_tls: None,
            test_phone: None,
            advertised: None,
            relayed: tandem_api::RelayedParticipants {
                clients: false,
                agents: false,
            },
            ice_servers: None,
            region_url: None,
        };
        let metrics = METRICS.clone();
        let membership = Membership::start(&plane, &tasks);
        let nodes = || Arc::clone(&membership.nodes);
        let usage = Usage::start(nodes(), dir.path(), &tasks).await;
        let outbound = Outbound::start(nodes(), &usage, dir.path(), Arc::new(()), &tasks).await;
        let phones = PhoneRegistry::start(nodes(), dir.path(), &tasks).await;
        let records = Records::start(
            StoreConfig::new(dir.path().join("records")),
            &nodes(),
            config.capture.clone(),
            |_| false,
        )
        .await
        .expect("opens");
        let replication = Arc::new(Replication::new(nodes(), &outbound));
        let listeners = Listeners::bind(&config).await.expect("binds");
        let notifier = NotifierOwner::start(&config, &plane, &rooms, &usage, &replication)
            .await
            .expect("opens");
        let recorder_tasks = TaskGroup::current();
        let backends = Backends {
            recorder: LocalRecorder::start(
                &config.recordings,
                &listeners.url(&config),
                &plane,
                &Cluster::alone(rooms.clone()),
                notifier.events().clone(),
                records.store().clone(),
                &recorder_tasks,
            ),
            events: notifier.events().clone(),
            webhooks: notifier.webhooks().clone(),
            records: records.store().clone(),
            replica_tracker: ReplicaTracker::start(nodes(), dir.path(), 1, Duration::ZERO, &tasks)
                .await,
            membership: membership.clone(),
            ringer: Arc::new(Ringer::new(
                Arc::clone(&outbound),
                Arc::clone(&phones),
                &tasks,
            )),
            hand_over: Arc::new(HandOver::new(Arc::clone(&replication))),
            replication,
            usage,
            phones,
            outbound,
            rooms: Cluster::alone(rooms.clone()),
            metrics,
        };
        let running = serve(config, listeners, backends, options);
        Self {
            running: running.expect("serves"),
            recorder_tasks,
            notifier,
            owner,
            tasks,
            records,
            media_owner,
            plane,
            nodes: nodes(),
            rooms,
            client: Client::builder(TokioExecutor::new()).build_http(),
            dir,
        }
    }

    pub(crate) fn http(&self) -> SocketAddr {
        self.running.http
    }

    /// Whether a file of the log, the journal or the snapshots contains this text.
    pub(crate) fn data_holds(&self, text: &str) -> bool {
        holds(self.dir.path(), text.as_bytes())
    }

    pub(crate) fn grpc(&self) -> String {
        format!("http://{}", self.running.grpc)
    }

    /// The service for requests of other nodes.
    pub(crate) fn forward(&self) -> ForwardServer<ForwardService> {
        self.running.forward.clone()
    }

    pub(crate) fn drain(&self) {
        self.running.drain();
    }

    pub(crate) async fn stop(self) {
        self.running.shutdown(TIMEOUT).await;
        self.recorder_tasks.shutdown(TIMEOUT).await;
        self.notifier.shutdown(TIMEOUT).await;
        drop((self.plane, self.nodes, self.client));
        self.records.shutdown(TIMEOUT).await;
        self.tasks.finish().await;
        self.owner.shutdown().await;
        self.media_owner.shutdown();
    }

    pub(crate) async fn send(
        &self,
        method: Method,
        path: &str,
        headers: &[(&str, &str)],
        body: impl Into<Bytes>,
    ) -> Reply {
        let uri = format!("http://{}{path}", self.http());
        let mut request = Request::builder().method(method).uri(uri);
        for (name, value) in headers {
            request = request.header(*name, *value);
        }
        let request = request.body(Full::new(body.into())).expect("a request");
        let response = tokio::time::timeout(TIMEOUT, self.client.request(request)).await;
        let (parts, body) = response.expect("in time").expect("an answer").into_parts();
        let body = body.collect().await.expect("a body").to_bytes();
        Reply {
            status: parts.status,
            headers: parts.headers,
            body,
        }
    }

    /// Status and text of `/readyz`.
    pub(crate) async fn readiness(&self) -> (u16, String) {
        let reply = self.send(Method::GET, "/readyz", &[], "").await;
        (reply.status.as_u16(), reply.text().to_owned())
    }

    /// Waits until the node is ready, and returns the text of `/readyz`.
    pub(crate) async fn ready(&self) -> String {
        until_async("the node is ready", async || {
            let (status, text) = self.readiness().await;
            (status == 200).then_some(text)
        })
        .await
    }

    /// Posts JSON with a token that has all grants.
    pub(crate) async fn post(&self, path: &str, body: impl Into<Bytes>) -> Reply {
        let bearer = format!("Bearer {}", all_grants());
        let headers = [
            ("authorization", bearer.as_str()),
            ("content-type", "application/json"),
        ];
        let path = format!("/twirp/{path}");
        self.send(Method::POST, &path, &headers, body).await
    }

    /// [`Self::post`] with one more header.
    pub(crate) async fn post_with(&self, path: &str, header: (&str, &str), body: &Value) -> Reply {
        let bearer = format!("Bearer {}", all_grants());
        let headers = [
            ("authorization", bearer.as_str()),
            ("content-type", "application/json"),
            header,
        ];
        let path = format!("/twirp/{path}");
        self.send(Method::POST, &path, &headers, body.to_string())
            .await
    }

    /// Calls a method of `livekit.SIP` that must succeed.
    pub(crate) async fn sip(&self, method: &str, body: &Value) -> Value {
        let reply = self
            .post(&format!("livekit.SIP/{method}"), body.to_string())
            .await;
        assert_eq!(reply.status, StatusCode::OK, "{method}: {}", reply.text());
        reply.json()
    }

    /// Calls a method of `livekit.SIP` that must fail; returns status, code and message.
    pub(crate) async fn sip_error(&self, method: &str, body: &Value) -> (u16, String, String) {
        self.post(&format!("livekit.SIP/{method}"), body.to_string())
            .await
            .error()
    }

    /// Adds a caller to a room.
    pub(crate) fn add_caller(&self, room: &str, identity: &str) -> Joined {
        let join = Join {
            room: RoomName::try_new(room).expect("a name"),
            identity: identity.into(),
            name: format!("Phone {identity}").into(),
            metadata: "".into(),
            attributes: [("sip.callID".into(), "SCL_1".into())].into(),
            kind: ParticipantKind::Sip,
            leg: None,
            client: None,
            room_config: None,
            former_room: None,
            restrictions: tandem_rooms::Restrictions::default(),
            residency: Residency::ANYWHERE,
            replaces: Replaces::Anybody,
            sink: Arc::new(Silent),
            at: tandem_telemetry::now(),
        };
        self.rooms.join(join).expect("a seat")
    }
}

impl Reply {
    pub(crate) fn text(&self) -> &str {
        std::str::from_utf8(&self.body).expect("text")
    }

    pub(crate) fn json(&self) -> Value {
        serde_json::from_slice(&self.body).unwrap_or_else(|_| panic!("{}", self.text()))
    }

    pub(crate) fn header(&self, name: &str) -> &str {
        let value = self.headers.get(name).map(|value| value.to_str());
        value.transpose().expect("text").unwrap_or_default()
    }

    /// Status, code and message of a Twirp error.
    pub(crate) fn error(&self) -> (u16, String, String) {
        assert_eq!(
            self.header("content-type"),
            "application/json",
            "{}",
            self.text()
        );
        let body = self.json();
        let text = |name: &str| body[name].as_str().expect(name).to_owned();
        (self.status.as_u16(), text("code"), text("msg"))
    }
}

fn holds(path: &Path, text: &[u8]) -> bool {
    if path.is_dir() {
        let entries = std::fs::read_dir(path).expect("a directory");
        return entries.flatten().any(|entry| holds(&entry.path(), text));
    }
    // The store may delete its files at any time.
    let octets = std::fs::read(path).unwrap_or_default();
    octets.windows(text.len()).any(|window| window == text)
}

/// A token of the development key, with these claims in addition to the usual ones.
pub(crate) fn token(claims: &Value) -> String {
    let mut all = json!({"iss": "devkey", "sub": "tester", "exp": 4_000_000_000_u64});
    for (name, value) in claims.as_object().expect("claims") {
        all[name] = value.clone();
    }
    let key = EncodingKey::from_secret(b"secret").expect("a secret");
    encode(&Header::default(), &all, &key).expect("a token")
}

/// A second API key, with `deny_changes`.
pub(crate) const LIMITED_KEY: &str = "limited";

pub(crate) fn all_grants() -> String {
    token(&json!({
        "sip": {"admin": true, "call": true},
        "video": {"roomCreate": true, "roomList": true, "roomAdmin": true, "room": "r"},
    }))
}

/// The `invalid_argument` error with this text.
pub(crate) fn invalid(text: &str) -> (u16, String, String) {
    (400, "invalid_argument".to_owned(), text.to_owned())
}

/// Whether an ID consists of this prefix and twelve characters.
pub(crate) fn is_id(value: &Value, prefix: &str) -> bool {
    let text = value.as_str().unwrap_or_default();
    text.starts_with(prefix) && text.len() == prefix.len() + IdSuffix::LENGTH
}
