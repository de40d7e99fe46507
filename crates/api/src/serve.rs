use std::collections::BTreeSet;
use std::io;
use std::net::SocketAddr;
use std::path::PathBuf;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use rustls::ServerConfig;
use tandem_control_plane::ControlPlane;
use tandem_coordination::Coordination;
use tandem_rooms::{Cluster, Rtc};
use tandem_sip_proto::{OwnPort, RefusedNetworks};
use tandem_sip_trace::Capture;
use tandem_tcp_io::{FairListener, PortLimits};
use tandem_telemetry::instruments::MetricsPage;
use tandem_webhooks::WebhooksConfig;
use tandem_wire::DESCRIPTORS;
use tandem_wire::internal::forward_server::ForwardServer;
use tokio::sync::{mpsc, watch};
use tokio::task::JoinSet;
use tokio_stream::wrappers::ReceiverStream;
use tonic::transport::Server;
use tonic::transport::server::Router as GrpcRouter;
use tonic_health::pb::health_server::HealthServer;

use crate::Api;
use crate::access::{AccessConfig, Limiter, limit, sites};
use crate::accounts::servers::SipServers;
use crate::admin::ready::Readiness;
use crate::admin::watch::{WatchBounds, Watchers};
use crate::agents::Agents;
use crate::api::WAIT_TIMEOUT;
use crate::auth::Keys;
use crate::egress::{Recordings, RecordingsConfig};
use crate::forward::forwarder::{FORWARD_TIMEOUT, Forwarder};
use crate::forward::leader_client::LeaderConnection;
use crate::forward::service::ForwardService;
use crate::grpc::health::HealthService;
use crate::grpc::services::{self, Grpc};
use crate::http::listen::serve_http;
use crate::http::router::{metrics_router, router};
use crate::http::state::Http;
use crate::methods::Services;
use crate::request::RequestLimits;
use crate::signal::{IceServers, RelayedParticipants, Signal};
use crate::tls::accept_all;
use crate::videosdk::{SigningKeyGenerator, VideoSdk, VideoSdkKeys};
use crate::webhooks::{LiveKitWebhooks, NotifierOwner};

/// The interval of keep-alive pings on gRPC connections.
const KEEP_ALIVE: Duration = Duration::from_secs(60);
/// The most requests at once on one gRPC connection.
const MOST_STREAMS: u32 = 256;
/// The most accepted connections that wait for the gRPC server.
const MOST_ACCEPTED: usize = 32;
/// The longest request for health or reflection, in octets. These need no token.
const LONGEST_PUBLIC_MESSAGE: usize = 4 << 10;

/// The most octets that a forwarded request adds to its body: claims, headers, names.
const FORWARD_HEADER: usize = 64 << 10;

/// Settings of the servers.
pub struct ApiConfig {
    /// The address of Twirp, VideoSDK's API, health and metrics.
    pub http: SocketAddr,
    /// The address of gRPC.
    pub grpc: SocketAddr,
    /// TLS for HTTP, which must allow `http/1.1`; `None` without.
    pub http_tls: Option<Arc<ServerConfig>>,
    /// TLS for gRPC, which must allow `h2`; `None` without.
    pub grpc_tls: Option<Arc<ServerConfig>>,
    /// API keys for Twirp and gRPC.
    pub keys: Keys,
    /// API keys for VideoSDK's API.
    pub videosdk_keys: VideoSdkKeys,
    /// Limits of clients and keys.
    pub access: AccessConfig,
    /// The longest request body, in octets; usually 10 MiB.
    pub max_body: usize,
    /// The default timeout of a request; usually 30 s.
    pub timeout: Duration,
    /// Whether responses contain passwords.
    pub reveal_secrets: bool,
    pub recordings: RecordingsConfig,
    /// SIP traces of calls.
    pub capture: Capture,
    /// Storage and delivery of all webhook events.
    pub webhooks: WebhooksConfig,
    /// The receivers of webhooks in LiveKit's form.
    pub livekit_webhooks: LiveKitWebhooks,
    /// The media of WebRTC clients; `None` if this node has no rooms.
    pub rtc: Option<Rtc>,
    /// The participants that use `rtc` although their room is on another node.
    pub relayed: RelayedParticipants,
    /// The TURN server of this node, if it has one.
    pub ice_servers: Option<IceServers>,
    /// The SIP address of the test phone. If set, the page for calls is served, which contains the key of `tandem dev`.
    pub test_phone: Option<SocketAddr>,
    /// Addresses that outbound trunks must not have, besides those of the servers themselves.
    pub refused: RefusedNetworks,
    /// The names of this node's sounds. A rule with another one gets a warning.
    pub sounds: BTreeSet<String>,
}

/// Limits of the API, with defaults.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Options {
    /// Limits of the watch.
    pub watch: WatchBounds,
    /// How long a request waits for the revision in `Tandem-Wait-Revision`; 5 s.
    pub wait_timeout: Duration,
    /// How long a write looks for a node that decides it; 3 s, as an election takes a fraction of a second.
    pub forward_timeout: Duration,
}

impl Default for Options {
    fn default() -> Self {
        Self {
            watch: WatchBounds::default(),
            wait_timeout: WAIT_TIMEOUT,
            forward_timeout: FORWARD_TIMEOUT,
        }
    }
}

/// Why the servers cannot start.
#[derive(Debug, thiserror::Error)]
pub enum ServeError {
    /// The address cannot be bound.
    #[error("cannot listen on {address}: {source}")]
    Bind {
        address: SocketAddr,
        /// The error of the operating system.
        source: io::Error,
    },
    /// The file with the webhook events cannot be opened.
    #[error("cannot open {}: {source}", path.display())]
    Journal {
        path: PathBuf,
        /// The error of the operating system.
        source: io::Error,
    },
    /// The protobuf descriptors are invalid.
    #[error("gRPC reflection cannot be served: {0}")]
    Reflection(#[from] tonic_reflection::server::Error),
}

/// The running servers.
pub struct Running {
    /// The bound address of HTTP.
    pub http: SocketAddr,
    /// The bound address of gRPC.
    pub grpc: SocketAddr,
    /// The bound address of `/metrics`, if it has its own.
    pub metrics: Option<SocketAddr>,
    /// The bound address of WebRTC; `None` if it is not served.
    pub webrtc: Option<SocketAddr>,
    /// Serves forwarded requests. Mount it only where other nodes connect, as it trusts their claims.
    pub forward: ForwardServer<ForwardService>,
    /// Keeps `forward` working until shutdown.
    served: Arc<Services>,
    is_draining: Arc<AtomicBool>,
    stop: watch::Sender<bool>,
    tasks: JoinSet<()>,
    notifier: NotifierOwner,
}

/// Starts both servers.
///
/// # Errors
/// [`ServeError`].
pub async fn serve(
    config: ApiConfig,
    coordination: Coordination,
    rooms: Cluster,
    metrics: MetricsPage,
) -> Result<Running, ServeError> {
    serve_with(config, coordination, rooms, metrics, Options::default()).await
}

/// [`serve`] with other limits.
///
/// # Errors
/// As [`serve`].
pub async fn serve_with(
    config: ApiConfig,
    coordination: Coordination,
    rooms: Cluster,
    metrics: MetricsPage,
    options: Options,
) -> Result<Running, ServeError> {
    let plane = coordination.plane().clone();
    let listeners = Listeners::bind(&config).await?;
    let (http, grpc) = (listeners.http.address(), listeners.grpc.address());
    let metrics_address = listeners.metrics.as_ref().map(FairListener::address);
    let (stop, stopped) = watch::channel(false);
    let mut tasks = JoinSet::new();
    let notifier = NotifierOwner::start(&config, &coordination, rooms.here()).await?;
    let watchers = Watchers::new(plane.clone(), options.watch, stopped.clone());
    let (recordings, recorder) =
        Recordings::new(&config, http, &plane, &rooms, &notifier, &stopped);
    tasks.spawn(recorder);
    let forwarder = start_forwarder(plane, options.forward_timeout, &mut tasks);
    let api = new_api(
        &config,
        coordination,
        forwarder,
        rooms,
        recordings,
        [http, grpc],
        &notifier,
        options,
    );
    let (signal, signal_owner) = Signal::new(&config, &api, &stopped);
    let videosdk = VideoSdk::new(api.clone(), config.videosdk_keys.clone());
    let is_draining = Arc::new(AtomicBool::new(false));
    let readiness = Readiness::new(api.clone(), Arc::clone(&is_draining));
    let served = Arc::new(Services {
        api: api.clone(),
        videosdk: videosdk.clone(),
        signal: signal.clone(),
    });
    let forward = forward_service(&served, config.max_body);
    let state = Http {
        api,
        videosdk,
        watchers,
        keys: config.keys.clone(),
        metrics,
        limits: RequestLimits {
            max_body: config.max_body,
            timeout: config.timeout,
        },
        readiness,
        test_phone: config.test_phone,
        signal,
    };
    tasks.spawn(served.api.agents.clone().run(stopped.clone()));
    tasks.spawn(signal_owner.run(stopped.clone()));
    listeners.serve(&config, state, &notifier, &mut tasks, stopped)?;
    Ok(Running {
        http,
        grpc,
        metrics: metrics_address,
        webrtc: config.rtc.map(|rtc| rtc.address()),
        forward,
        served,
        is_draining,
        stop,
        tasks,
        notifier,
    })
}

impl Running {
    /// The list that `ListSIPServer` returns.
    #[must_use]
    pub fn sip_servers(&self) -> &SipServers {
        &self.served.api.sip_servers
    }

    /// Reports on `/readyz` and in gRPC's health service that this node takes no new work. Requests are still served.
    pub fn drain(&self) {
        self.is_draining.store(true, Ordering::Relaxed);
    }

    /// Stops both servers; requests in progress may take this long, and then the last webhooks.
    pub async fn shutdown(mut self, timeout: Duration) {
        drop(self.served);
        self.stop.send_replace(true);
        let all = async { while self.tasks.join_next().await.is_some() {} };
        if tokio::time::timeout(timeout, all).await.is_err() {
            self.tasks.shutdown().await;
        }
        // Last, because clients that leave cause events.
        self.notifier.shutdown(timeout).await;
    }
}

fn start_forwarder(plane: ControlPlane, timeout: Duration, tasks: &mut JoinSet<()>) -> Forwarder {
    let (leader_client, connection) = LeaderConnection::new(plane.clone());
    tasks.spawn(connection.run());
    Forwarder {
        plane,
        leader_client,
        timeout,
    }
}

fn new_api(
    config: &ApiConfig,
    coordination: Coordination,
    forwarder: Forwarder,
    rooms: Cluster,
    recordings: Recordings,
    own_addresses: [SocketAddr; 2],
    notifier: &NotifierOwner,
    options: Options,
) -> Api {
    Api {
        plane: forwarder.plane.clone(),
        coordination,
        forwarder,
        agents: Agents::new(
            rooms.here().clone(),
            config.keys.clone(),
            notifier.livekit_events(),
        ),
        rooms,
        recordings,
        reveal_secrets: config.reveal_secrets,
        key_limits: Arc::new(config.limits_by_key()),
        capture: config.capture.clone(),
        sip_servers: SipServers::default(),
        webhooks: notifier.webhooks.clone(),
        signing_keys: SigningKeyGenerator::default(),
        wait_timeout: options.wait_timeout,
        refused: config
            .refused
            .clone()
            .with_own_ports(own_addresses.map(OwnPort::not_sip)),
        sounds: Arc::new(config.sounds.clone()),
    }
}

/// The service for requests that other nodes forward.
fn forward_service(served: &Arc<Services>, max_body: usize) -> ForwardServer<ForwardService> {
    let methods = Arc::downgrade(served);
    let service = ForwardServer::new(ForwardService { methods });
    service.max_decoding_message_size(max_body + FORWARD_HEADER)
}

async fn serve_grpc(
    listener: FairListener,
    tls: Option<Arc<ServerConfig>>,
    server: GrpcRouter,
    stopped: watch::Receiver<bool>,
) {
    let (accepted, incoming) = mpsc::channel(MOST_ACCEPTED);
    let accepting = accept_all(listener, tls, accepted, stopped.clone());
    let incoming = ReceiverStream::new(incoming);
    let served = server.serve_with_incoming_shutdown(incoming, until(stopped));
    if let (_, Err(error)) = tokio::join!(accepting, served) {
        tracing::error!(%error, "the gRPC server failed");
    }
}

fn grpc_services(
    config: &ApiConfig,
    api: Api,
    watchers: Watchers,
    health: HealthService,
    limiter: Arc<Limiter>,
) -> Result<GrpcRouter, ServeError> {
    let service = Grpc {
        api,
        watchers,
        keys: config.keys.clone(),
        timeout: config.timeout,
        max_message: config.max_body,
    };
    let reflection = tonic_reflection::server::Builder::configure()
        .register_encoded_file_descriptor_set(DESCRIPTORS)
        .register_encoded_file_descriptor_set(tonic_health::pb::FILE_DESCRIPTOR_SET)
        .build_v1()?;
    let methods = axum::Router::new()
        .fallback(services::serve)
        .layer(axum::middleware::from_fn_with_state(limiter, limit))
        .with_state(Arc::new(service));
    let methods = sites::only_for(config.access.local_sites.as_ref(), methods);
    let server = Server::builder()
        .http2_keepalive_interval(Some(KEEP_ALIVE))
        .max_concurrent_streams(MOST_STREAMS)
        .add_routes(methods.into())
        .add_service(HealthServer::new(health).max_decoding_message_size(LONGEST_PUBLIC_MESSAGE))
        .add_service(reflection.max_decoding_message_size(LONGEST_PUBLIC_MESSAGE));
    Ok(server)
}

/// The bound ports.
struct Listeners {
    http: FairListener,
    grpc: FairListener,
    metrics: Option<FairListener>,
}

impl Listeners {
    async fn bind(config: &ApiConfig) -> Result<Self, ServeError> {
        let limits = PortLimits {
            unverified_per_source: config.access.clients.anonymous_connections,
            ..PortLimits::default()
        };
        let bind = |address, port| async move {
            FairListener::bind(address, port, limits)
                .await
                .map_err(|source| ServeError::Bind { address, source })
        };
        Ok(Self {
            http: bind(config.http, "http").await?,
            grpc: bind(config.grpc, "grpc").await?,
            metrics: match config.access.metrics_address {
                Some(address) => Some(bind(address, "metrics").await?),
                None => None,
            },
        })
    }

    /// Starts a task for each port.
    fn serve(
        self,
        config: &ApiConfig,
        state: Http,
        notifier: &NotifierOwner,
        tasks: &mut JoinSet<()>,
        stopped: watch::Receiver<bool>,
    ) -> Result<(), ServeError> {
        let limiter = Limiter::new(config, notifier.events.clone());
        let health = HealthService::new(state.readiness.clone(), stopped.clone());
        let grpc = grpc_services(
            config,
            state.api.clone(),
            state.watchers.clone(),
            health,
            Arc::clone(&limiter),
        )?;
        let app = router(state.clone(), Arc::clone(&limiter), self.metrics.is_none());
        let app = sites::only_for(config.access.local_sites.as_ref(), app);
        if let Some(listener) = self.metrics {
            tasks.spawn(serve_http(
                listener,
                metrics_router(state, limiter),
                None,
                stopped.clone(),
            ));
        }
        tasks.spawn(serve_http(
            self.http,
            app,
            config.http_tls.clone(),
            stopped.clone(),
        ));
        tasks.spawn(serve_grpc(
            self.grpc,
            config.grpc_tls.clone(),
            grpc,
            stopped,
        ));
        Ok(())
    }
}

pub(crate) async fn until(mut stopped: watch::Receiver<bool>) {
    // A dropped sender stops the server as well.
    let _ = stopped.wait_for(|stopped| *stopped).await;
}
