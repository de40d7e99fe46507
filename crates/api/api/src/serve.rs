//! Builds the services, and starts and stops the servers.

use std::net::{IpAddr, Ipv4Addr, Ipv6Addr, SocketAddr};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use tandem_api_accounts::{AccountMethods, SipServers};
use tandem_api_admin::{
    AdminMethods, CallStreams, ClusterMethods, GatewayStreams, GuardSupervisor, HealthChecks,
    NodeDiagnosis, Watchers,
};
use tandem_api_base::Handles;
use tandem_api_base::audit::{Audit, AuditMethods, AuditQueue};
use tandem_api_base::call_scope::CallScope;
use tandem_api_base::commands::Commands;
use tandem_api_base::forward::Forwarder;
use tandem_api_base::forward::answer::LocalMethods;
use tandem_api_base::forward::service::ForwardService;
use tandem_api_base::key_lookup::KeyLookup;
use tandem_api_base::keys::{KeyLeases, KeyUses, LimitsByKey};
use tandem_api_base::listen::grpc::serve_grpc;
use tandem_api_base::listen::http::serve_http;
use tandem_api_base::methods::dispatcher::{Dispatcher, Tables};
use tandem_api_base::secrets::Secrets;
use tandem_api_base::signer::SigningKeyGenerator;
use tandem_api_base::warnings::{KnownWorkers, Warnings};
use tandem_api_calls::records::Records;
use tandem_api_calls::{CallFinder, CallRecordings, EgressService};
use tandem_api_livekit::LiveKitMethods;
use tandem_api_twilio::{Twilio, TwilioMethods};
use tandem_api_videosdk::{VideoSdk, VideoSdkKeys, VideoSdkMethods};
use tandem_call_store::{CallStore, RecordsBackup};
use tandem_oidc::Provider;
use tandem_signalling::{Agents, DispatchService, Signalling};
use tandem_sip_proto::OwnPort;
use tandem_sip_trace::Capture;
use tandem_tasks::{Spawner, TaskGroup};
use tandem_tcp_io::{FairListener, PortLimits};
use tandem_webhooks::Webhooks;
use tandem_wire::DESCRIPTORS;
use tandem_wire::internal::forward_server::ForwardServer;
use tandem_wire::message_size::MAX_MESSAGE_LEN;
use tonic::codec::CompressionEncoding::Gzip;
use tonic::transport::Server;
use tonic::transport::server::Router as GrpcRouter;
use tonic_health::pb::health_server::HealthServer;

use crate::access::callers::Callers;
use crate::access::limiter::Limiter;
use crate::access::middleware::limit;
use crate::access::sites;
use crate::backends::Backends;
use crate::config::{ApiConfig, OidcConfig, Options};
use crate::error::ServeError;
use crate::grpc::health::HealthService;
use crate::grpc::services::{self, Grpc};
use crate::http::router::{metrics_router, router};
use crate::http::state::Http;
use crate::methods::NodeMethods;
use crate::ready::{ProbeObserver, Readiness};

/// The interval of keep-alive pings on gRPC connections.
const KEEP_ALIVE: Duration = Duration::from_secs(60);
/// The most requests at once on one gRPC connection.
const MAX_STREAMS: u32 = 256;
/// The longest request for health or reflection, in bytes. These need no token.
const MAX_PUBLIC_MESSAGE_LEN: usize = 4 << 10;

/// The most bytes that a forwarded request adds to its body: claims, headers, names.
const FORWARD_HEADER: usize = 64 << 10;

/// The running servers.
pub struct Running {
    /// The URL at which clients reach HTTP.
    pub url: String,
    /// Takes this node's part of the answer to `Diagnose`.
    pub diagnosis: NodeDiagnosis,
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
    served: Arc<dyn LocalMethods>,
    sip_servers: SipServers,
    is_draining: Arc<AtomicBool>,
    readiness: Readiness,
    tasks: TaskGroup,
    /// Outlives `tasks`, whose last requests may be forwarded.
    leader_client: TaskGroup,
}

/// Starts both servers on the current runtime.
///
/// # Errors
/// [`ServeError`].
pub fn serve(
    config: ApiConfig,
    listeners: Listeners,
    backends: Backends,
    options: Options,
) -> Result<Running, ServeError> {
    let nodes = &backends.membership.nodes;
    let plane = nodes.plane();
    let metrics = backends.metrics.clone();
    let mut config = config.with_stored_keys(plane.stored_keys());
    let url = listeners.url(&config);
    let http = listeners.http.address();
    let grpc = listeners.grpc.address();
    let metrics_address = listeners.metrics.as_ref().map(FairListener::address);
    let queue = AuditQueue::open(config.audit_dir.clone()).map_err(ServeError::Audit)?;
    let tasks = TaskGroup::current();
    let stopping = tasks.stopping();

    let events = backends.events.clone();
    let webhooks = backends.webhooks.clone();
    let recorder = backends.recorder.clone();
    let records = backends.records.clone();
    let (forwarder, leader_connection) = Forwarder::new(
        plane.clone(),
        Arc::clone(nodes),
        config.limits_by_key(),
        options.forward_timeout,
    );
    let leader_client = TaskGroup::current();
    leader_client.spawn("client of the leader", leader_connection);
    let (audit, audit_sender) = Audit::new(queue, Arc::clone(nodes), forwarder.clone());
    backends.replica_tracker.add(audit.replicated_data());
    tasks.spawn("sender of audit entries", audit_sender);
    let agents = Agents::new(
        Arc::clone(nodes),
        backends.rooms.here().clone(),
        config.keys.clone(),
        events.clone(),
        config.region_url.as_deref(),
    );
    let handles = handles(
        &config,
        options,
        [http, grpc],
        backends,
        Writers { forwarder, audit },
        &agents,
    );

    let egress = EgressService::start(
        &handles,
        &config.recordings,
        recorder,
        records.clone(),
        &tasks,
    );
    let (signalling, signalling_tasks) = Signalling::new(
        &handles,
        config.signalling(),
        agents.clone(),
        stopping.clone(),
    );
    for task in signalling_tasks {
        tasks.spawn_graceful("signalling", task);
    }
    let guards = GuardSupervisor::new(&handles, records.clone(), events.clone());
    tasks.spawn("supervisor of guards", guards.run());
    let sip_servers = SipServers::default();
    let diagnosis = NodeDiagnosis::default();
    let health = HealthChecks::new(&handles, diagnosis.clone());
    let call_streams = CallStreams::new(&handles, options.watch, stopping.clone());
    let of_cluster: Tables = vec![
        Box::new(ClusterMethods::new(&handles, diagnosis.clone())),
        Box::new(AuditMethods::new(handles.audit.clone())),
    ];
    let records_backup = RecordsBackup::new(records.clone(), Arc::clone(&handles.replica_tracker));
    let shared = SharedServices {
        egress: egress.clone(),
        agents,
        call_streams: call_streams.clone(),
        health: health.clone(),
        sip_servers: sip_servers.clone(),
        capture: config.capture.clone(),
        records,
        videosdk_keys: config.videosdk_keys.clone(),
        webhooks,
    };
    let dispatcher = Arc::new(Dispatcher::new(
        &handles,
        config.timeout,
        of_cluster,
        move |handles| shared.tables(handles),
    ));

    let provider = config.oidc.take();
    let provider = provider.map(|oidc| start_provider(oidc, &tasks));

    let is_draining = Arc::new(AtomicBool::new(false));
    let callers = Callers::new(config.keys.clone(), provider);
    let limiter = Limiter::new(&config, &handles, callers.clone(), events);
    let state = Http {
        plane: handles.plane.clone(),
        commands: handles.commands.clone(),
        audit: handles.audit.clone(),
        dispatcher: Arc::clone(&dispatcher),
        egress: egress.clone(),
        records_backup,
        videosdk: VideoSdk::new(config.videosdk_keys.clone()),
        twilio: Twilio::new(config.keys.clone()),
        watchers: Watchers::new(&handles, options.watch, stopping.clone()),
        call_streams,
        gateway_streams: GatewayStreams::new(&handles, options.watch, stopping.clone()),
        callers: callers.clone(),
        key_leases: handles.key_leases.clone(),
        health,
        metrics,
        max_body: config.max_body,
        readiness: Readiness::new(
            handles.membership.nodes,
            config.advertised.clone(),
            Arc::clone(&is_draining),
        ),
        test_phone: config.test_phone,
    };
    let readiness = state.readiness.clone();
    listeners.serve(&config, state, signalling.routes(), limiter, &tasks)?;

    let served: Arc<dyn LocalMethods> = Arc::new(NodeMethods {
        plane: handles.plane,
        forwarder: handles.forwarder,
        callers,
        videosdk_keys: config.videosdk_keys,
        key_ring: handles.key_ring,
        key_lookup: handles.key_lookup,
        dispatcher,
        signalling,
    });
    // Weak, so that the open connections of other nodes do not keep the services alive after a shutdown.
    let forward = ForwardServer::new(ForwardService::new(Arc::downgrade(&served)))
        .max_decoding_message_size(MAX_MESSAGE_LEN.max(config.max_body + FORWARD_HEADER));
    Ok(Running {
        readiness,
        url,
        diagnosis,
        http,
        grpc,
        metrics: metrics_address,
        webrtc: config.rtc.map(|rtc| rtc.address()),
        forward,
        served,
        sip_servers,
        is_draining,
        tasks,
        leader_client,
    })
}

/// The parts of a node that the services of all projects share. Each takes the project from the request, or from its handle.
struct SharedServices {
    egress: EgressService,
    agents: Agents,
    call_streams: CallStreams,
    health: HealthChecks,
    sip_servers: SipServers,
    capture: Capture,
    records: CallStore,
    videosdk_keys: VideoSdkKeys,
    webhooks: Webhooks,
}

impl SharedServices {
    /// The methods of the project that `handles` belong to.
    fn tables(&self, handles: &Handles) -> Tables {
        let recordings = CallRecordings::new(self.egress.clone(), handles.plane.project());
        let store = self.records.of_project(handles.plane.project());
        let records = Records::new(handles, store.clone(), self.capture.clone(), recordings);
        let finder = CallFinder::new(handles, records.clone());
        vec![
            Box::new(LiveKitMethods::new(handles, self.egress.clone())),
            Box::new(DispatchService::new(handles, self.agents.clone())),
            Box::new(self.call_streams.clone()),
            Box::new(self.health.clone()),
            Box::new(AccountMethods::new(handles, self.sip_servers.clone())),
            Box::new(AdminMethods::new(
                handles,
                records,
                store,
                self.webhooks.clone(),
                self.call_streams.clone(),
            )),
            Box::new(VideoSdkMethods::new(
                handles,
                finder.clone(),
                self.egress.clone(),
                &self.videosdk_keys,
            )),
            Box::new(TwilioMethods::new(
                handles,
                finder,
                self.egress.clone(),
                self.records.clone(),
            )),
        ]
    }
}

/// The handles that send to the leader. Each has a task that is already running.
struct Writers {
    forwarder: Forwarder,
    audit: Audit,
}

/// Nothing waits for the provider, so a node also starts while that is away.
fn start_provider(config: OidcConfig, tasks: &Spawner) -> Provider {
    let (provider, fetching) = Provider::new(config.settings, config.client);
    tasks.spawn("keys of the identity provider", fetching);
    provider
}

/// `own_addresses` are those of the servers, which no trunk may have.
fn handles(
    config: &ApiConfig,
    options: Options,
    own_addresses: [SocketAddr; 2],
    backends: Backends,
    writers: Writers,
    agents: &Agents,
) -> Handles {
    let plane = backends.membership.nodes.plane().clone();
    // An external LiveKit server does not show its workers, so the agents of rules are not checked.
    let has_own_rooms = backends.rooms.backend().is_none();
    let workers = has_own_rooms.then(|| Arc::new(agents.clone()) as Arc<dyn KnownWorkers>);
    let endpoints = backends.recorder.endpoints().clone();
    let key_limits = LimitsByKey::new(config.limits_by_key(), plane.stored_keys());
    let key_uses = KeyUses::default();
    let refused = config
        .refused
        .clone()
        .with_own_ports(own_addresses.map(OwnPort::not_sip));
    let warnings = Warnings::new(
        Arc::clone(&backends.membership.nodes),
        workers.clone(),
        config.sounds.clone(),
        config.has_recogniser,
        config.voices.clone(),
        config.recordings.recorder.networks.clone(),
    );
    Handles {
        commands: Commands::new(
            plane.clone(),
            key_limits.clone(),
            refused.clone(),
            endpoints.clone(),
            warnings.clone(),
            options.wait_timeout,
        ),
        secrets: Secrets::new(plane.vault().clone(), config.reveal_secrets),
        warnings,
        workers,
        streams: config.streams.clone(),
        signing_keys: SigningKeyGenerator::default(),
        key_ring: config.keys.ring().clone(),
        key_leases: KeyLeases::new(plane.stored_keys(), key_uses.clone()),
        key_lookup: KeyLookup::new(plane.clone(), writers.forwarder.clone(), key_limits.clone()),
        call_scope: CallScope::new(
            plane.clone(),
            writers.forwarder.clone(),
            key_limits.clone(),
            backends.recorder.handle().clone(),
        ),
        callback_keys: config.callback_keys(plane.stored_keys()),
        key_uses,
        plane,
        membership: backends.membership,
        usage: backends.usage,
        phones: backends.phones,
        outbound: backends.outbound,
        ringer: backends.ringer,
        replication: backends.replication,
        hand_over: backends.hand_over,
        replica_tracker: backends.replica_tracker,
        rooms: backends.rooms,
        forwarder: writers.forwarder,
        audit: writers.audit,
        endpoints,
        key_limits,
        refused,
    }
}

impl Running {
    /// The list that `ListSIPServer` returns.
    #[must_use]
    pub fn sip_servers(&self) -> &SipServers {
        &self.sip_servers
    }

    /// Lets each answer of `/readyz` wait for `observer`. Only the first call has an effect.
    pub fn observe_probes(&self, observer: Arc<dyn ProbeObserver>) {
        self.readiness.set_observer(observer);
    }

    /// The reason why `/readyz` fails; `None` if it succeeds, or if the node is drained.
    #[must_use]
    pub fn start_obstacle(&self) -> Option<String> {
        self.readiness.start_obstacle()
    }

    /// Reports on `/readyz` and in gRPC's health service that this node takes no new work. Requests are still served.
    pub fn drain(&self) {
        self.is_draining.store(true, Ordering::Relaxed);
    }

    /// Stops both servers. Requests in progress get `timeout` to finish.
    pub async fn shutdown(self, timeout: Duration) {
        // Other nodes reach the methods through a weak reference, so their requests are refused from here on.
        drop(self.served);
        self.tasks.shutdown(timeout).await;
        self.leader_client.finish().await;
    }
}

fn grpc_services(
    config: &ApiConfig,
    state: &Http,
    health: HealthService,
    limiter: Arc<Limiter>,
) -> Result<GrpcRouter, ServeError> {
    let service = Grpc {
        dispatcher: Arc::clone(&state.dispatcher),
        watchers: state.watchers.clone(),
        call_streams: state.call_streams.clone(),
        gateway_streams: state.gateway_streams.clone(),
        callers: state.callers.clone(),
        max_message: config.max_body,
    };
    // A client that compresses does so on its whole channel, so every service accepts gzip.
    let health = HealthServer::new(health).accept_compressed(Gzip);
    let reflection_v1 = reflection().build_v1()?.accept_compressed(Gzip);
    // Python's grpcio-reflection and Evans only know this version.
    let reflection_v1alpha = reflection().build_v1alpha()?.accept_compressed(Gzip);
    let methods = axum::Router::new()
        .fallback(services::serve)
        .layer(axum::middleware::from_fn_with_state(limiter, limit))
        .with_state(Arc::new(service));
    let methods = sites::only_for(config.access.local_sites.as_ref(), methods);
    let server = Server::builder()
        .http2_keepalive_interval(Some(KEEP_ALIVE))
        .max_concurrent_streams(MAX_STREAMS)
        .add_routes(methods.into())
        .add_service(health.max_decoding_message_size(MAX_PUBLIC_MESSAGE_LEN))
        .add_service(reflection_v1.max_decoding_message_size(MAX_PUBLIC_MESSAGE_LEN))
        .add_service(reflection_v1alpha.max_decoding_message_size(MAX_PUBLIC_MESSAGE_LEN));
    Ok(server)
}

fn reflection() -> tonic_reflection::server::Builder<'static> {
    tonic_reflection::server::Builder::configure()
        .register_encoded_file_descriptor_set(DESCRIPTORS)
        .register_encoded_file_descriptor_set(tonic_health::pb::FILE_DESCRIPTOR_SET)
}

/// The bound ports of the API, which are not served yet.
pub struct Listeners {
    http: FairListener,
    grpc: FairListener,
    metrics: Option<FairListener>,
    local: Option<FairListener>,
}

impl Listeners {
    /// Binds all ports. With port 0 in the configuration, the URL of the node is known only after this.
    ///
    /// # Errors
    /// [`ServeError::Bind`].
    pub async fn bind(config: &ApiConfig) -> Result<Self, ServeError> {
        let limits = PortLimits {
            unverified_per_source: config.access.clients.anonymous_connections,
            ..PortLimits::default()
        };
        let bind = |address, port, setting| async move {
            let listener = FairListener::bind(address, port, limits)
                .await
                .map_err(|source| ServeError::Bind {
                    setting,
                    address,
                    source,
                })?;
            Ok::<_, ServeError>(listener.behind(config.access.trusted_proxies.clone()))
        };
        Ok(Self {
            http: bind(config.http, "http", "http.listen").await?,
            grpc: bind(config.grpc, "grpc", "grpc.listen").await?,
            metrics: match config.access.metrics_address {
                Some(address) => Some(bind(address, "metrics", "metrics.listen").await?),
                None => None,
            },
            local: match config.access.local_address {
                Some(address) => Some(bind(address, "http", "http.local_listen").await?),
                None => None,
            },
        })
    }

    /// The URL at which clients reach HTTP.
    #[must_use]
    pub fn url(&self, config: &ApiConfig) -> String {
        let scheme = if config.http_tls.is_some() {
            "https"
        } else {
            "http"
        };
        let own = || format!("{scheme}://{}", connectable(self.http.address()));
        config.access.public_url.clone().unwrap_or_else(own)
    }

    /// Starts a task for each port.
    fn serve(
        self,
        config: &ApiConfig,
        state: Http,
        signalling: axum::Router,
        limiter: Arc<Limiter>,
        tasks: &Spawner,
    ) -> Result<(), ServeError> {
        let stopping = tasks.stopping();
        let health = HealthService::new(state.readiness.clone(), stopping.clone());
        let grpc = grpc_services(config, &state, health, Arc::clone(&limiter))?;
        let app = router(
            state.clone(),
            signalling,
            Arc::clone(&limiter),
            self.metrics.is_none(),
        );
        let app = sites::only_for(config.access.local_sites.as_ref(), app);
        if let Some(listener) = self.metrics {
            tasks.spawn_graceful(
                "metrics server",
                serve_http(
                    listener,
                    metrics_router(state, limiter),
                    None,
                    stopping.clone(),
                ),
            );
        }
        if let Some(listener) = self.local {
            tasks.spawn_graceful(
                "local HTTP server",
                serve_http(listener, app.clone(), None, stopping.clone()),
            );
        }
        tasks.spawn_graceful(
            "HTTP server",
            serve_http(self.http, app, config.http_tls.clone(), stopping.clone()),
        );
        tasks.spawn_graceful(
            "gRPC server",
            serve_grpc(self.grpc, config.grpc_tls.clone(), grpc, stopping),
        );
        Ok(())
    }
}

/// An address for URLs: that of a listener, or the loopback if it listens on all addresses. Browsers refuse `0.0.0.0`.
#[must_use]
pub fn connectable(listener: SocketAddr) -> SocketAddr {
    let ip = match listener.ip() {
        IpAddr::V4(Ipv4Addr::UNSPECIFIED) => Ipv4Addr::LOCALHOST.into(),
        IpAddr::V6(Ipv6Addr::UNSPECIFIED) => Ipv6Addr::LOCALHOST.into(),
        ip @ (IpAddr::V4(_) | IpAddr::V6(_)) => ip,
    };
    SocketAddr::new(ip, listener.port())
}
