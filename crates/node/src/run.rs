//! A running node: assembled from its configuration, and drained before it stops.

mod banner;
mod drain;
mod failover;
mod livekit;
mod own_ports;
mod rooms;
mod shut_down;
mod sip_servers;

use std::convert::Infallible;
use std::net::IpAddr;
use std::sync::Arc;

use anyhow::{Context as _, Result};
use tandem_api::{ApiConfig, Keys, Running, VideoSdkKeys};
use tandem_control_plane::{CONTACT_TIMEOUT, ControlPlane, ControlPlaneOwner, Metrics};
use tandem_coordination::failover::Failover;
use tandem_coordination::outbound::{CallPlaced, PlacementMetrics};
use tandem_coordination::{Coordination, CoordinationOwner};
use tandem_gateway::{
    Gateway, GatewayCommand, GatewayConfig, MediaEventForwarder, Originator, RedirectPolicy,
    Services, TestPhone, TrunkPlanner,
};
use tandem_model::Revision;
use tandem_node::certificates::{Reloader, reload, sip_tls};
use tandem_node::config::Config;
use tandem_node::config::DEV_KEY;
use tandem_node::config::sections::{Answer, LogFormat as ConfigLogFormat, Role};
use tandem_node::config::values::Secret;
use tandem_node::sounds::{load_recording_announcement, load_sounds};
use tandem_node::{member, private_data};
use tandem_rooms::{Cluster, Rooms};
use tandem_rtp_io::{Media, MediaConfig, MediaOwner, PortRange, Relay, RelayOwner};
use tandem_sip_io::{
    Advertised, CommandSender, Resolver, ResolverConfig, ResolverOwner, SipIo, Tls,
};
use tandem_sip_proto::{EndpointConfig, HostName, Limits, OwnPort, RefusedNetworks};
use tandem_sip_trace::{Capture, HepOwner};
use tandem_telemetry::instruments;
use tandem_telemetry::{LogConfig, LogFormat};
use tokio::signal::unix::{Signal, SignalKind, signal};
use tokio::task::JoinHandle;
use tonic::service::Routes;
use tonic::service::interceptor::InterceptedService;

use self::own_ports::{refused_networks, sip_listeners};
use self::rooms::{WebRtc, open_rooms};
use self::shut_down::shut_down;
use crate::capture::start_capture;
use crate::node_polling::poll_nodes;
use crate::peers::{Credentials, PeerListener, relay_config, require_cluster};
use crate::periodic::{NodeParts, PERIOD, run_periodic_tasks};

/// The command that has started the node.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Mode {
    /// Ends with its terminal, unless it has certificates to reload.
    Dev,
    /// Never ends by SIGHUP, which service managers and logrotate send.
    Serve,
}

/// The signals to which a running node reacts.
struct Signals {
    terminate: Signal,
    interrupt: Signal,
    /// Without a handler, SIGHUP ends the process.
    hangup: Option<Signal>,
}

/// All parts of a node, in the order of their shutdown.
struct Node {
    api: Running,
    sip: SipIo<GatewayCommand>,
    /// SIP certificates; `None` without TLS.
    tls: Option<Tls>,
    resolver_owner: ResolverOwner,
    /// Monitors outbound trunks; `None` unless this node is a gateway.
    trunk_monitor: Option<TrunkPlanner>,
    /// `None` if calls are not copied.
    failover: Option<Failover>,
    /// `None` if nothing is sent to Homer.
    hep_owner: Option<HepOwner>,
    media: Media,
    media_owner: MediaOwner,
    /// `None` without the role `rooms`.
    webrtc: Option<WebRtc>,
    /// Only with the key of `tandem dev`.
    test_phone: Option<SipIo<Infallible>>,
    coordination: Coordination,
    coordination_owner: CoordinationOwner,
    plane: ControlPlane,
    plane_owner: ControlPlaneOwner,
    rooms: Cluster,
    /// `None` without a cluster.
    relay_owner: Option<RelayOwner>,
    /// The server for other nodes and the task that polls them; `None` without a cluster.
    peers: Option<(PeerListener, JoinHandle<()>)>,
    periodic_tasks: JoinHandle<()>,
}

/// Why the node stops.
enum StopReason {
    /// SIGTERM: calls may continue until the deadline.
    Drain,
    /// SIGINT: calls end at once.
    Now,
    /// A SIP or media thread has panicked and its calls are lost. The node stops, as only a new process can recover.
    ThreadLost(&'static str),
}

/// Runs a node until it is stopped.
pub(crate) fn run(config: &Config, mode: Mode) -> Result<()> {
    let runtime = tokio::runtime::Builder::new_multi_thread()
        .enable_all()
        .build()
        .context("the async runtime")?;
    let logs = {
        // The exporter of spans connects by tasks of this runtime.
        let _entered = runtime.enter();
        tandem_telemetry::init(&log_config(config)).context("telemetry")?
    };
    raise_descriptor_limit();
    let ended = runtime.block_on(async {
        // These handlers come first, because their signals may arrive during the start.
        let handles_hangup = mode == Mode::Serve || config.sip.tls.is_some();
        let hangup = handles_hangup
            .then(|| signal(SignalKind::hangup()))
            .transpose()?;
        // With a handler, a file size limit fails the write like a full disk, and does not end the process.
        let _file_too_large = signal(SignalKind::from_raw(nix::libc::SIGXFSZ))?;
        let node = build(config).await?;
        // A script may stop the node as soon as it has read the banner.
        let signals = Signals {
            terminate: signal(SignalKind::terminate())?,
            interrupt: signal(SignalKind::interrupt())?,
            hangup,
        };
        sip_servers::publish(&config.sip, &node);
        banner::print(config, &node);
        let (reason, log_stopped) = wait_for_stop(&node, signals).await;
        let lost = match &reason {
            StopReason::Drain | StopReason::Now => None,
            StopReason::ThreadLost(thread) => Some(format!("the {thread} thread panicked")),
        };
        shut_down(node, &reason, config.sip.drain_deadline).await?;
        let stopped = log_stopped.map(|cause| format!("the log stopped: {cause}"));
        lost.or(stopped)
            .map_or(Ok(()), |fault| Err(anyhow::anyhow!(fault)))
    });
    logs.flush();
    ended
}

fn log_config(config: &Config) -> LogConfig {
    LogConfig {
        filter: config.telemetry.log.clone(),
        format: match config.telemetry.log_format {
            ConfigLogFormat::Text => LogFormat::Text,
            ConfigLogFormat::Json => LogFormat::Json,
        },
        // The standard variable of OpenTelemetry, where an empty value counts as none.
        otlp_endpoint: std::env::var("OTEL_EXPORTER_OTLP_ENDPOINT")
            .ok()
            .filter(|endpoint| !endpoint.is_empty()),
        node_id: config.node.id,
    }
}

/// Raises the limit of open files. A call takes two sockets, so the usual soft limit of 1,024 allows only 500 calls.
fn raise_descriptor_limit() {
    use nix::sys::resource::{Resource, getrlimit, setrlimit};
    let resource = Resource::RLIMIT_NOFILE;
    let raised = getrlimit(resource).and_then(|(_, hard)| setrlimit(resource, hard, hard));
    if let Err(error) = raised {
        tracing::warn!(%error, "the limit of open files could not be raised");
    }
}

async fn build(config: &Config) -> Result<Node> {
    let metrics = instruments::install().context("metrics")?;
    let gateway = gateway_config(config)?;
    let credentials = Credentials::read(config)?;
    let (plane, plane_owner) = open_log(config, &credentials).await?;
    let (coordination, coordination_owner) =
        Coordination::start(plane.clone(), &config.log_dir(), Arc::new(NodeMetrics)).await;
    coordination.nodes().introduce(member::facts(config));
    let mut failover = failover::open(config, &coordination).await;
    let media_events = Arc::new(MediaEventForwarder::default());
    let (media, media_owner) = tandem_rtp_io::start(media_config(config), media_events.clone())
        .context("the media engine")?;
    let tls = sip_tls(config).context("sip.tls")?;
    let webrtc = WebRtc::start(config, tls.as_ref()).await?;
    let rooms_here = open_rooms(config, &media, webrtc.as_ref());
    let (rooms, relay_owner) = all_rooms(config, &credentials, &plane, &rooms_here, &media)?;
    let (capture, hep_owner) = start_capture(config).context("the capture")?;
    let mut api = api_config(config, tls.as_ref(), &capture, webrtc.as_ref())?;
    let test_phone = start_test_phone(config, &media, &mut api)?;
    let api = tandem_api::serve(api, coordination.clone(), rooms.clone(), metrics.clone()).await?;
    let refused =
        refused_networks(config).with_own_ports([api.http, api.grpc].map(OwnPort::not_sip));
    let peers = start_peers(config, &credentials, &coordination, &rooms, &api).await?;
    wait_for_recovery(&plane).await;
    let services = Services {
        plane: plane.clone(),
        coordination: coordination.clone(),
        rooms: rooms_here.clone(),
        media: media.clone(),
        capture: capture.clone(),
        refused: refused.clone(),
    };
    let key = plane.vault().digest_nonce_key();
    let sip_config = sip_config(config, tls.clone(), &capture, refused.clone());
    let gateway = Gateway::for_threads(gateway, services, rooms.clone(), key);
    let sip = tandem_sip_io::start_threads(sip_config, config.sip.threads, gateway)?;
    media_events.deliver_to(&sip.command_sender());
    let resolver = Resolver::start(resolver_config(config, refused), sip.locals());
    let (resolver, resolver_owner) = resolver.context("the resolver of SIP servers")?;
    let trunk_monitor = start_calling(
        config,
        &coordination,
        &rooms,
        resolver,
        sip.command_sender(),
    );
    failover::start(failover.as_mut(), &coordination, &sip);
    coordination.nodes().set_ready();
    let parts = NodeParts {
        call_retention: config.limits.call_retention,
        data_dir: config.storage.dir.clone(),
        metrics,
        rooms: rooms_here,
        media: media.clone(),
        coordination: coordination.clone(),
        capture,
        reloader: tls.clone().map(Reloader::new),
        turn: webrtc.as_ref().and_then(WebRtc::turn),
    };
    let periodic_tasks = tokio::spawn(run_periodic_tasks(parts, sip.watcher()));
    Ok(Node {
        api,
        sip,
        tls,
        resolver_owner,
        trunk_monitor,
        failover,
        hep_owner,
        media,
        media_owner,
        webrtc,
        test_phone,
        coordination,
        coordination_owner,
        plane,
        plane_owner,
        rooms,
        relay_owner,
        peers,
        periodic_tasks,
    })
}

/// An earlier call would match the trunks and rules of an older revision. An isolated node admits calls by its own
/// state after the timeout.
async fn wait_for_recovery(plane: &ControlPlane) {
    if !plane.recovered(CONTACT_TIMEOUT).await {
        tracing::warn!("no leader responds: calls may be matched to outdated trunks and rules");
    }
}

/// Starts the phone of the page for calls, if the node accepts the key that the page contains.
fn start_test_phone(
    config: &Config,
    media: &Media,
    api: &mut ApiConfig,
) -> Result<Option<SipIo<Infallible>>> {
    if !config.api.keys.contains_key(DEV_KEY) || config.rooms.livekit.is_some() {
        return Ok(None);
    }
    let phone = TestPhone::start(media.clone()).context("the test phone")?;
    api.test_phone = phone.listeners().first().map(|listener| listener.address);
    Ok(Some(phone))
}

/// Enables outbound calls and monitors outbound trunks, if this node is a gateway.
fn start_calling(
    config: &Config,
    coordination: &Coordination,
    rooms: &Cluster,
    resolver: Resolver,
    command_sender: CommandSender<GatewayCommand>,
) -> Option<TrunkPlanner> {
    if !config.node.has_role(Role::Gateway) {
        return None;
    }
    let originator = Originator::new(
        coordination,
        command_sender.clone(),
        rooms.clone(),
        resolver.clone(),
    );
    coordination.gateway().register(Arc::new(originator));
    for sender in command_sender.to_each() {
        if sender
            .post(GatewayCommand::Resolver(resolver.clone()))
            .is_err()
        {
            tracing::error!("the gateway has no resolver: transfers by REFER fail");
        }
    }
    Some(TrunkPlanner::start(
        coordination.clone(),
        resolver,
        command_sender,
    ))
}

async fn open_log(
    config: &Config,
    credentials: &Credentials,
) -> Result<(ControlPlane, ControlPlaneOwner)> {
    private_data::restrict_new_files();
    private_data::protect(config)
        .with_context(|| format!("storage.dir {}", config.storage.dir.display()))?;
    let vault = tandem_node::secrets::vault(config)?;
    let log = tandem_control_plane::Config {
        dir: config.log_dir(),
        node_id: config.node.id,
        ended_calls: config.limits.ended_calls,
        refused_calls: config.limits.refused_calls,
        calls_without_trunk: config.sip.calls_without_trunk,
        metrics: Arc::new(NodeMetrics),
    };
    let opened = match &config.cluster {
        Some(cluster) => ControlPlane::join(log, vault, credentials.cluster(config, cluster)).await,
        None => ControlPlane::open(log, vault).await,
    };
    let (plane, owner) = opened.context("the log")?;
    if let Err(error) = tandem_node::secrets::check_key(config, &plane) {
        drop(plane);
        owner.shutdown().await;
        return Err(error);
    }
    Ok((plane, owner))
}

/// Returns the rooms of all nodes, and the owner of the audio relay between them.
fn all_rooms(
    config: &Config,
    credentials: &Credentials,
    plane: &ControlPlane,
    here: &Rooms,
    media: &Media,
) -> Result<(Cluster, Option<RelayOwner>)> {
    if let Some(backend) = livekit::start(config, plane, media)? {
        return Ok((Cluster::external(here.clone(), backend), None));
    }
    let Some(cluster) = &config.cluster else {
        return Ok((Cluster::alone(here.clone()), None));
    };
    let relay = Relay::start(relay_config(cluster)?, media.clone());
    let (relay, owner) =
        relay.with_context(|| format!("cluster.listen {} over UDP", cluster.listen))?;
    let dial = Box::new(credentials.dial(cluster));
    let rooms = Cluster::new(config.node.id, here.clone(), media.clone(), relay, dial);
    Ok((rooms, Some(owner)))
}

/// Starts the server for other nodes, and the task that polls them.
async fn start_peers(
    config: &Config,
    credentials: &Credentials,
    coordination: &Coordination,
    rooms: &Cluster,
    api: &Running,
) -> Result<Option<(PeerListener, JoinHandle<()>)>> {
    let Some(cluster) = &config.cluster else {
        return Ok(None);
    };
    let require_cluster = require_cluster(&cluster.name);
    let usage = InterceptedService::new(coordination.usage().server(), require_cluster.clone());
    let nodes = InterceptedService::new(coordination.nodes().server(), require_cluster.clone());
    let phones = InterceptedService::new(coordination.phones().server(), require_cluster.clone());
    let calls = InterceptedService::new(coordination.gateway().server(), require_cluster.clone());
    let standby =
        InterceptedService::new(coordination.replication().server(), require_cluster.clone());
    let mut services = Routes::new(coordination.plane().raft_server())
        .add_service(api.forward.clone())
        .add_service(phones)
        .add_service(usage)
        .add_service(standby)
        .add_service(nodes)
        .add_service(calls);
    if let Some(rooms) = rooms.service() {
        services = services.add_service(InterceptedService::new(rooms, require_cluster));
    }
    let listener = PeerListener::start(cluster.listen, credentials, services).await?;
    let polling = poll_nodes(coordination.clone(), rooms.clone());
    Ok(Some((listener, tokio::spawn(polling))))
}

fn media_config(config: &Config) -> MediaConfig {
    let rtp = &config.rtp;
    MediaConfig {
        ports: PortRange(rtp.ports.first..=rtp.ports.last),
        shared_port: rtp.shared_port,
        shards: rtp.shards,
        quarantine: rtp.quarantine,
        initial_timeout: rtp.initial_timeout,
        media_timeout: rtp.media_timeout,
        hold_timeout: rtp.hold_timeout,
    }
}

fn gateway_config(config: &Config) -> Result<GatewayConfig> {
    let sip = &config.sip;
    Ok(GatewayConfig {
        answer: match sip.answer {
            Answer::WhenHeard => tandem_gateway::AnswerPolicy::WhenHeard,
            Answer::AtOnce => tandem_gateway::AnswerPolicy::AtOnce,
        },
        ringing_timeout: sip.ringing_timeout,
        max_duration: sip.max_call_duration,
        digit_timeout: sip.digit_timeout,
        max_calls: config.limits.calls,
        hide_unmatched: sip.hide_unmatched,
        edge: sip.edge(),
        retry_after_s: u32::try_from(sip.retry_after.as_secs()).unwrap_or(u32::MAX),
        redirects: RedirectPolicy {
            most: sip.outbound.redirects,
            hosts: sip.outbound.host_names(),
        },
        registrar: (&sip.registrar).into(),
        failover: sip.outbound.failover.clone(),
        advertised_media: advertised(config, config.rtp.advertised_ip.or(sip.advertised_ip)),
        advertised_host: HostName::new(sip.advertised_host.as_deref().unwrap_or_default()),
        sounds: load_sounds(config)?,
        recording_announcement: load_recording_announcement(config)?,
        siprec: config.siprec.as_ref().map(Into::into),
        ..GatewayConfig::default()
    })
}

fn resolver_config(config: &Config, refused: RefusedNetworks) -> ResolverConfig {
    ResolverConfig {
        name_servers: config.sip.name_servers.clone(),
        refused,
        ..ResolverConfig::default()
    }
}

/// Returns the addresses that peers receive: `default_ip`, unless `sip.networks` has another one for them.
fn advertised(config: &Config, default_ip: Option<IpAddr>) -> Advertised {
    let networks = config.sip.networks.iter();
    let by_network = networks.map(|one| (one.network.0.network(), one.advertised_ip));
    Advertised::new(default_ip, by_network)
}

fn sip_config(
    config: &Config,
    tls: Option<Tls>,
    capture: &Capture,
    refused: RefusedNetworks,
) -> tandem_sip_io::Config {
    let sip = &config.sip;
    let limits = &sip.limits;
    tandem_sip_io::Config {
        advertised: advertised(config, sip.advertised_ip),
        endpoint: EndpointConfig {
            limits: Limits {
                header_octets: limits.header_bytes,
                body_octets: limits.body_bytes,
                header_lines: limits.header_lines,
            },
            max_transactions: limits.transactions,
            seed: rand::random(),
            refused,
            ..EndpointConfig::default()
        },
        capture: Some(capture.clone()),
        receive_buffer: limits.receive_buffer_bytes,
        max_queue_delay: limits.queue_delay,
        requests_per_stranger: sip.per_source.requests_per_second,
        max_connections: limits.connections,
        max_connections_per_source: limits.connections_per_source,
        message_timeout: limits.message_timeout,
        idle_timeout: limits.idle_timeout,
        websocket_origins: config.sip.websocket_origins.clone().into(),
        local_sites: config.http.local_sites.clone().map(Arc::new),
        tls,
        ..tandem_sip_io::Config::new(sip_listeners(config))
    }
}

fn api_config(
    config: &Config,
    tls: Option<&Tls>,
    capture: &Capture,
    webrtc: Option<&WebRtc>,
) -> Result<ApiConfig> {
    let server = |has_tls: bool, protocols: &[&[u8]]| {
        let tls = tls.filter(|_| has_tls);
        let server = tls.map(|tls| tls.server_config(protocols)).transpose();
        server.context("sip.tls")
    };
    let revealed = |(key, secret): (&String, &Secret)| (key.clone(), secret.reveal().to_owned());
    Ok(ApiConfig {
        http: config.http.listen,
        grpc: config.grpc.listen,
        http_tls: server(config.http.tls, &[b"h2", b"http/1.1"])?,
        grpc_tls: server(config.grpc.tls, &[b"h2"])?,
        keys: Keys::new(config.api.keys.iter().map(revealed)),
        videosdk_keys: VideoSdkKeys::new(config.api.videosdk_keys.iter().map(revealed)),
        access: config.api.access(&config.http, &config.metrics),
        max_body: config.http.max_body_bytes,
        timeout: config.http.request_timeout,
        reveal_secrets: config.api.reveal_secrets,
        recordings: config
            .recordings
            .to_api(&config.storage, config.webhooks.networks()),
        capture: capture.clone(),
        webhooks: config
            .webhooks
            .delivery(config.webhook_journal())
            .context("webhooks.ca")?,
        livekit_webhooks: config.webhooks.livekit(&config.api),
        rtc: webrtc.map(|webrtc| webrtc.rtc.clone()),
        relayed: tandem_api::RelayedParticipants {
            clients: config.webrtc.relay_clients,
            agents: config.webrtc.relay_agents,
        },
        ice_servers: webrtc.and_then(|webrtc| webrtc.ice_servers(config)),
        test_phone: None,
        sounds: config.sounds.keys().cloned().collect(),
        refused: refused_networks(config),
    })
}

/// Passes applied revisions and placed calls on to the metrics.
struct NodeMetrics;

impl PlacementMetrics for NodeMetrics {
    fn placed(&self, placed: CallPlaced) {
        instruments::call_placed(match placed {
            CallPlaced::Chosen => "chosen",
            CallPlaced::FellBack => "fallback",
            CallPlaced::Nowhere => "none",
        });
    }
}

impl Metrics for NodeMetrics {
    fn recorded(&self, revision: Revision, objects: usize) {
        instruments::revision_applied(revision.0, objects);
    }
}

async fn wait_for_stop(node: &Node, signals: Signals) -> (StopReason, Option<String>) {
    let Signals {
        mut terminate,
        mut interrupt,
        mut hangup,
    } = signals;
    let drains =
        drain::follow_admission(&node.coordination, &node.rooms, node.sip.command_sender());
    tokio::pin!(drains);
    let mut log_stopped = None;
    loop {
        tokio::select! {
            () = &mut drains => unreachable!("the control plane outlives this loop"),
            () = next_signal(&mut hangup) => node.tls.iter().for_each(reload),
            _ = terminate.recv() => return (StopReason::Drain, log_stopped),
            _ = interrupt.recv() => return (StopReason::Now, log_stopped),
            thread = lost_thread(node) => {
                tracing::error!(thread, "a thread that carries calls has panicked: this node is shutting down");
                return (StopReason::ThreadLost(thread), log_stopped);
            }
            // The API refuses changes from now on. Calls do not need the log, and continue.
            cause = node.plane_owner.stopped(), if log_stopped.is_none() => {
                tracing::error!(%cause, "the log has stopped: changes are refused, and calls continue");
                node.api.drain();
                log_stopped = Some(cause);
            }
        }
    }
}

/// Waits for a signal; without one, waits for ever.
async fn next_signal(signal: &mut Option<Signal>) {
    match signal {
        Some(signal) => drop(signal.recv().await),
        None => std::future::pending().await,
    }
}

/// Waits until a SIP or media thread has ended, and returns its name.
async fn lost_thread(node: &Node) -> &'static str {
    let mut ticks = tokio::time::interval(PERIOD);
    loop {
        ticks.tick().await;
        if !node.media_owner.is_running() {
            return "media";
        }
        if !node.sip.is_running() {
            return "sip";
        }
        if node
            .webrtc
            .as_ref()
            .is_some_and(|webrtc| !webrtc.owner.is_running())
        {
            return "WebRTC";
        }
    }
}
