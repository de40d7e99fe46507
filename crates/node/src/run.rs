//! The life of a node: it starts its parts in order, waits for a reason to stop, drains, and stops them.
//!
//! Each stage is a type in a module of its own, which also turns the configuration into the settings of its crates.

mod api;
mod banner;
mod certificates;
mod diagnosis;
mod drain;
mod floating;
mod floating_connections;
mod joining;
mod livekit;
mod media;
mod outputs;
mod own_ports;
mod rooms;
mod signalling;
mod signals;
mod sip_addresses;
mod sip_servers;
mod state;
mod stores;
mod systemd;

use std::convert::Infallible;
use std::path::PathBuf;
use std::sync::Arc;
use std::time::Duration;

use anyhow::{Context as _, Result, bail};
use sd_notify::NotifyState;
use tandem_api::{Backends, Listeners, Options, Running};
use tandem_gateway::{Callbacks, DestinationGuard, FinalCallbacks, Recordings, Services};
use tandem_health::Check;
use tandem_membership::enrolment::JoinError;
use tandem_node::certificates::{Reloader, reload};
use tandem_node::config::{Config, Threads, sections, warnings};
use tandem_node::managed::{Managed, NodeFiles};
use tandem_node::member;
use tandem_node::sounds::speak_sounds;
use tandem_prompts::Prompts;
use tandem_rooms::RoomMover;
use tandem_sip_io::SipIo;
use tandem_sip_proto::OwnPort;
use tandem_streams::Streams;
use tandem_tasks::{TaskGroup, coarse_interval, count_panics, critical_panic, supervise};
use tandem_telemetry::{LogConfig, LogFormat, TraceExport, instruments};
use tandem_transcriber::Transcriber;

use self::certificates::Certificates;
use self::floating_connections::FloatingConnections;
use self::joining::Joining;
use self::media::MediaEngine;
use self::outputs::Outputs;
use self::own_ports::refused_networks;
use self::rooms::{RoomHost, WebRtc};
use self::signalling::{LastCalls, Signalling};
pub(crate) use self::signals::exit_if_stopped_while_starting;
use self::signals::{Request, Signals, StartSignals};
use self::state::State;
use self::stores::Stores;
use crate::admission::Admission;
use crate::capture::SipCapture;
use crate::health;
use crate::peers::{ClusterPort, Credentials, advertised_address};
use crate::periodic::{NodeParts, PERIOD, run_periodic_tasks};

/// How long the last BYEs and requests may take at shutdown.
const SHUTDOWN_TIMEOUT: Duration = Duration::from_secs(2);
/// How long a stopping node waits for the texts of its last voicemails.
const TRANSCRIPTION_TIMEOUT: Duration = Duration::from_secs(5);
/// How long a stopping node may copy data whose replica is down. If that is not enough, `cluster remove` refuses the node.
const HAND_OVER_TIMEOUT: Duration = Duration::from_secs(10);
/// How long the node may take to shut down after a critical task or a thread has panicked.
const PANIC_TIMEOUT: Duration = Duration::from_secs(30);
/// The niceness of the node's threads. Those for SIP and media have −15, and so get three times as much of a full machine.
const NICENESS: i32 = -10;

/// The command that has started the node.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Mode {
    /// `tandem dev` ends with its terminal.
    Dev,
    /// `tandem serve` never ends by SIGHUP, which service managers and logrotate send.
    Serve,
}

/// Runs a node until it is stopped.
pub(crate) fn run(config: &Config, managed: Option<Managed>, mode: Mode) -> Result<()> {
    raise_priority();
    // Tokio starts one worker for each core that the process may use.
    let runtime = tokio::runtime::Builder::new_multi_thread()
        .enable_all()
        .build()
        .context("the async runtime")?;
    let logs = {
        // The exporter of spans connects by tasks of this runtime.
        let _entered = runtime.enter();
        tandem_telemetry::init(&log_config(config)?).context("telemetry")?
    };
    raise_descriptor_limit();
    count_panics();
    #[cfg(debug_assertions)]
    if let Some(folder) = std::env::var_os("TANDEM_FAIL_POINTS") {
        tandem_tasks::enable_fail_points(folder.into());
    }
    let node = Box::pin(serve(config, managed, mode));
    let outcome = runtime.block_on(supervise(PANIC_TIMEOUT, node));
    // Also after a failure: the last spans may show its cause.
    logs.flush();
    outcome?
}

async fn serve(config: &Config, managed: Option<Managed>, mode: Mode) -> Result<()> {
    let handles_hangup = mode == Mode::Serve;
    let signals = StartSignals::install(handles_hangup)?;
    if mode == Mode::Serve {
        for warning in warnings(config) {
            tracing::warn!("{}", warning.text);
        }
    }
    let mut node = Node::start(config, managed).await?;
    // A script may stop the node as soon as it has read the banner.
    let mut signals = signals.handle_stop()?;
    // With port 0 in the configuration, the SIP ports are known only now.
    sip_servers::publish(config, &node);
    diagnosis::publish(config, &node);
    banner::print(config, &node, mode);

    let report = async {
        systemd::report_start(|| node.api.start_obstacle(), systemd::notify).await;
        std::future::pending::<Infallible>().await
    };
    let stop = tokio::select! {
        stop = node.wait_for_stop(&mut signals) => stop,
        never = report => match never {},
    };
    systemd::notify(&[NotifyState::Status(""), NotifyState::Stopping]);
    node.refuse_new_work(&stop.reason).await;
    let last_calls = match stop.reason {
        StopReason::Drain => tokio::select! {
            last_calls = node.hand_over(config.sip.drain_deadline) => last_calls,
            () = signals.interrupted() => LastCalls::End,
        },
        // The calls of the lost thread have their copies, and the other threads can still pass theirs on.
        StopReason::ThreadLost(_) => {
            let hand_over = tokio::time::timeout(PANIC_TIMEOUT, node.hand_over(Duration::ZERO));
            hand_over.await.unwrap_or(LastCalls::End)
        }
        StopReason::Now | StopReason::TaskLost | StopReason::Refused(_) => LastCalls::End,
    };
    node.shut_down(last_calls).await?;
    stop.into_result()
}

/// All parts of a running node.
struct Node {
    api: Running,
    outputs: Outputs,
    signalling: Signalling,
    /// The callbacks and media streams of calls.
    call_tasks: TaskGroup,
    transcriber: Transcriber,
    certificates: Certificates,
    capture: SipCapture,
    media: MediaEngine,
    /// The phone behind the page for test calls; `None` unless the node has the API key of `tandem dev`.
    test_phone: Option<SipIo<Infallible>>,
    state: State,
    stores: Stores,
    rooms: RoomHost,
    /// `None` without a cluster.
    peers: Option<ClusterPort>,
    joining: Joining,
    periodic_tasks: TaskGroup,
    data_dir: PathBuf,
}

impl Node {
    /// Starts each part after those that it uses. SIP comes last, so that no call meets half a node.
    async fn start(config: &Config, managed: Option<Managed>) -> Result<Self> {
        let metrics = instruments::install().context("metrics")?;
        instruments::limit_trunks(config.telemetry.max_trunks);
        // Sounds and the cluster's certificates are read first, so that a bad file is reported before any write.
        let mut gateway = signalling::gateway_config(config)?;
        let credentials = Credentials::read(config)?;

        let state = State::open(config, &credentials).await?;
        let failover = signalling::open_failover(config, &state).await;
        let threads = Threads::of(config);
        tracing::debug!(?threads, "starting the threads");
        let media = MediaEngine::start(config, threads.media)?;
        let periodic_tasks = TaskGroup::current();
        floating::AddressWatcher::start(config, &state, &periodic_tasks);
        let certificates = Certificates::start(config, state.plane(), &periodic_tasks).await?;
        let tls = certificates.tls();
        let advertised = advertised_address(config, &periodic_tasks);
        let rooms = RoomHost::start(
            config,
            state.plane(),
            media.handle(),
            tls,
            advertised.clone(),
        )
        .await?;
        let capture = SipCapture::start(&config.capture, &periodic_tasks).context("the capture")?;
        let http = || config.webhooks.http_client();
        let keys = config.webhooks.signing_keys(&config.api);
        let keys = keys.with_store(state.plane().stored_keys());
        let call_tasks = TaskGroup::current();
        let streams = Streams::new(
            (&config.streams).into(),
            http()?,
            keys.clone(),
            rooms.all().clone(),
            media.handle().clone(),
            &call_tasks,
        );

        let mut api = api::api_config(config, tls, capture.handle(), rooms.webrtc(), &streams)?;
        api.advertised.clone_from(&advertised);
        let test_phone = api::start_test_phone(config, media.handle(), &mut api)?;
        let stores = Stores::open(config, &state, capture.handle()).await?;
        let listeners = Listeners::bind(&api).await?;
        let outputs =
            Outputs::start(&api, &listeners.url(&api), &state, rooms.all(), &stores).await?;
        let backends = Backends {
            recorder: outputs.recorder.clone(),
            events: outputs.notifier.events().clone(),
            webhooks: outputs.notifier.webhooks().clone(),
            records: stores.records.store().clone(),
            replica_tracker: Arc::clone(&stores.replica_tracker),
            membership: state.membership.clone(),
            usage: Arc::clone(&state.usage),
            phones: Arc::clone(&state.phones),
            outbound: Arc::clone(&state.outbound),
            ringer: Arc::clone(&state.ringer),
            replication: Arc::clone(&state.replication),
            hand_over: Arc::clone(&state.hand_over),
            rooms: rooms.all().clone(),
            metrics: metrics.clone(),
        };
        let api = tandem_api::serve(api, listeners, backends, Options::default())?;
        let replica_tracker = Arc::clone(&stores.replica_tracker);
        let has_last_copy = move |node| replica_tracker.check_removal_of_stopped(node).is_err();
        let enrolment =
            tandem_membership::enrolment::Admission::new(&state.membership, has_last_copy);
        let peers = ClusterPort::start(
            config,
            state.nodes(),
            certificates
                .add_service(state.services())
                .add_service(outputs.webhook_replication.server())
                .add_service(stores.records.server())
                .add_service(stores.replica_tracker.server()),
            rooms.all(),
            &api,
            &enrolment,
        )
        .await?;
        // A pod's name often resolves only some seconds after its start. `/readyz` says so meanwhile.
        if let Some(address) = advertised {
            address.resolved().await;
        }
        let joining = Joining::start(config, managed, &state, enrolment).await?;
        // The leader reaches this node through the server for other nodes, so that must run first.
        state.wait_for_recovery().await;
        state.nodes().check_releases().await?;
        certificates.wait_for_first_order().await;
        if let Some(url) = member::url(config)
            && let Err(error) = NodeFiles::new(&config.storage.dir).update_url(&url)
        {
            tracing::warn!("the file keeps its former URL: {error:#}");
        }

        let callbacks = Callbacks::start(http()?, keys, &call_tasks);
        let prompts = Prompts::new(
            Arc::clone(callbacks.http()),
            config.voices(),
            config.speech.project_requests,
            &call_tasks,
        );
        let spoken = speak_sounds(config, &prompts).await;
        if let Some(sound) = spoken.get(&config.recordings.announcement) {
            gateway.recording_announcement = Some(sound.clone());
        }
        gateway.sounds.extend(spoken);
        let recogniser = config.transcription.recogniser(&config.node.region);
        let transcriber = Transcriber::new(Arc::clone(callbacks.http()), recogniser, &call_tasks);
        // With port 0 in the configuration, the ports of the API are known only now.
        let api_ports = [api.http, api.grpc].map(OwnPort::not_sip);
        let services = Services {
            plane: state.plane().clone(),
            nodes: Arc::clone(state.nodes()),
            usage: Arc::clone(&state.usage),
            phones: Arc::clone(&state.phones),
            sip_relay: Arc::clone(&state.sip_relay),
            outbound: Arc::clone(&state.outbound),
            ringer: Arc::clone(&state.ringer),
            replication: Arc::clone(&state.replication),
            rooms: rooms.here().clone(),
            media: media.handle().clone(),
            final_callbacks: FinalCallbacks::start(
                outputs.notifier.webhooks().clone(),
                callbacks.clone(),
                state.plane().clone(),
                capture.handle().clone(),
            ),
            callbacks,
            streams,
            prompts,
            transcriber: transcriber.clone(),
            recordings: Some(Recordings {
                recorder: outputs.recorder.handle().clone(),
                base_url: outputs.recorder.base_url().into(),
            }),
            capture: capture.handle().clone(),
            guard: DestinationGuard::new(
                state.plane().clone(),
                refused_networks(config),
                config.sip.outbound.host_names(),
            ),
            refused: refused_networks(config).with_own_ports(api_ports),
        };
        let signalling = Signalling::start(
            config,
            gateway,
            services,
            rooms.all(),
            &media,
            tls.cloned(),
            failover.map(|failover| (failover, &*state.hand_over)),
        )?;
        sip_addresses::publish(config, signalling.io().listeners(), state.nodes());
        if let Some(connections) = signalling.floating_connections() {
            api.observe_probes(Arc::<FloatingConnections>::clone(connections));
        }
        state.nodes().set_ready();

        let parts = NodeParts {
            call_retention: config.limits.call_retention,
            data_dir: config.storage.dir.clone(),
            metrics,
            rooms: rooms.here().clone(),
            media: media.handle().clone(),
            nodes: Arc::clone(state.nodes()),
            phones: Arc::clone(&state.phones),
            carriers: Arc::clone(state.outbound.carriers()),
            capture: capture.handle().clone(),
            reloader: tls.map(|tls| Reloader::new(tls.clone(), config)),
            turn: rooms.webrtc().and_then(|webrtc| webrtc.turn().cloned()),
        };
        let admission = Admission {
            nodes: Arc::clone(state.nodes()),
            media: media.handle().clone(),
            rtc: rooms.webrtc().map(WebRtc::rtc).cloned(),
            cores: threads.cores,
            threads: threads.media + rooms.webrtc().map_or(0, WebRtc::threads),
            max_percent: config.limits.thread_load,
        };
        let periodic = run_periodic_tasks(parts, signalling.io().watcher());

        periodic_tasks.spawn("metrics and expiry", periodic);
        periodic_tasks.spawn("admission control", admission.run());
        Ok(Self {
            api,
            outputs,
            signalling,
            call_tasks,
            transcriber,
            certificates,
            capture,
            media,
            test_phone,
            state,
            stores,
            rooms,
            peers,
            joining,
            periodic_tasks,
            data_dir: config.storage.dir.clone(),
        })
    }

    /// Follows signals and the operator's Drain and Undrain, until the node must stop.
    async fn wait_for_stop(&self, signals: &mut Signals) -> Stop {
        // Created outside the loop, so that a SIGHUP does not cancel a transfer of leadership that is under way.
        let drains = drain::follow_admission(&self.state, self.rooms.all(), &self.signalling);
        tokio::pin!(drains);
        let mut log_failure = None;
        let reason = loop {
            tokio::select! {
                () = &mut drains => unreachable!("the control plane outlives this loop"),
                request = signals.next() => match request {
                    Request::Reload => self.certificates.tls().into_iter().for_each(reload),
                    Request::Drain => break StopReason::Drain,
                    Request::StopNow => break StopReason::Now,
                },
                refusal = self.joining.refused() => break StopReason::Refused(refusal),
                _ = critical_panic() => break StopReason::TaskLost,
                thread = self.lost_thread() => {
                    tracing::error!(thread, "a thread that carries calls has panicked: this node is shutting down");
                    break StopReason::ThreadLost(thread);
                }
                // The API refuses changes from now on. Calls do not need the log, and continue.
                cause = self.state.log_stopped(), if log_failure.is_none() => {
                    tracing::error!(check = Check::WritesRefused.name(), %cause, "the log has stopped: changes are refused, and calls continue");
                    log_failure = Some(cause);
                }
            }
        };
        Stop {
            reason,
            log_failure,
        }
    }

    /// Waits until a SIP, media or WebRTC thread has ended, and returns its name.
    async fn lost_thread(&self) -> &'static str {
        let mut ticks = coarse_interval(PERIOD);
        loop {
            ticks.tick().await;
            if !self.media.is_running() {
                return "media";
            }
            if !self.signalling.io().is_running() {
                return "sip";
            }
            if self
                .rooms
                .webrtc()
                .is_some_and(|webrtc| !webrtc.is_running())
            {
                return "WebRTC";
            }
        }
    }

    /// Refuses new calls with 503, opens no more rooms, and gives up the leadership.
    async fn refuse_new_work(&mut self, reason: &StopReason) {
        // The registrations of trunks move first, because providers send calls here until other gateways have
        // registered.
        self.state.outbound.lines().hand_over().await;
        tracing::info!(calls = self.state.plane().calls().live(), "draining");
        // Before `/readyz` fails. Calls that end here still need their connections for the BYE.
        if reason.keeps_calls() && !self.state.nodes().must_keep_floating_ip() {
            self.signalling.close_floating_connections().await;
        }
        self.api.drain();
        self.rooms.all().set_draining(true);
        self.state.nodes().drain();
        // Otherwise the leadership could come back to this node because of its region.
        self.state.plane().decline_lead(true);
        self.signalling.drain().await;
        drain::transfer_leadership(self.state.nodes()).await;
    }

    /// Moves the rooms, calls and replicated data to other nodes. Calls that cannot move may continue here for `grace`.
    async fn hand_over(&mut self, grace: Duration) -> LastCalls {
        // The servers still run meanwhile: the remaining calls need them for their agents and for rooms on other nodes.
        // The rooms go first, so that the next gateway of each call finds its room at its new place.
        let rooms = RoomMover::new(self.rooms.all());
        rooms.move_all().await;
        let last_calls = tokio::select! {
            last_calls = self.signalling.move_calls(&self.state, grace) => last_calls,
            never = rooms.keep_moving() => match never {},
        };
        // The replica may have begun to stop at the same moment.
        self.state.nodes().fetch_heartbeats().await;
        // The node may never come back.
        self.stores
            .replica_tracker
            .hand_over(HAND_OVER_TIMEOUT)
            .await;
        self.joining.note_hand_over();
        last_calls
    }

    /// Deals with the remaining calls, and stops all parts.
    async fn shut_down(mut self, last_calls: LastCalls) -> Result<()> {
        self.signalling.finish_calls(&self.state, last_calls).await;
        self.signalling.close_floating_connections().await;
        // Before the recorder stops, which has the files of the messages.
        self.transcriber.shutdown(TRANSCRIPTION_TIMEOUT).await;

        tracing::debug!("stopping the servers");
        self.periodic_tasks.finish().await;
        health::save_losses(self.data_dir).await;
        let departure = self.joining.shutdown().await;
        self.api.shutdown(SHUTDOWN_TIMEOUT).await;
        // After the servers, because clients that leave cause events.
        self.outputs.shutdown(SHUTDOWN_TIMEOUT).await;
        let copied_files = self
            .stores
            .shutdown(SHUTDOWN_TIMEOUT, departure.is_some())
            .await;
        // Last, because other nodes take no copies from one that has left.
        if let Some(presence) = departure {
            joining::leave(presence, copied_files).await;
        }
        self.call_tasks.shutdown(SHUTDOWN_TIMEOUT).await;
        if let Some(peers) = self.peers {
            peers.shutdown().await;
        }
        let room_threads = self.rooms.close().await;

        tracing::debug!("stopping the threads");
        // Joining a thread blocks. The media engine is the last, because the others use it.
        tokio::task::spawn_blocking(move || {
            self.signalling.shutdown();
            self.capture.shutdown();
            room_threads.shutdown();
            if let Some(phone) = self.test_phone {
                phone.shutdown();
            }
            self.media.shutdown();
        })
        .await
        .context("closing sockets")?;

        tracing::debug!("closing the log");
        self.state.shutdown().await;
        Ok(())
    }
}

/// Why a node stops, and whether its log had failed before.
struct Stop {
    reason: StopReason,
    /// Why the log had stopped earlier, if it had.
    log_failure: Option<String>,
}

/// Why the node stops.
enum StopReason {
    /// SIGTERM: calls move to other nodes, or wait on disk for the next start.
    Drain,
    /// SIGINT: calls end at once.
    Now,
    /// A SIP, media or WebRTC thread has panicked outside any call, so the state of all its calls may be broken. They
    /// move to other nodes, or wait on disk for the next start.
    ThreadLost(&'static str),
    /// A critical task has panicked. [`supervise`] returns the error.
    TaskLost,
    /// The node is no member of its cluster and cannot return, and its last call has ended.
    Refused(JoinError),
}

impl StopReason {
    fn keeps_calls(&self) -> bool {
        matches!(self, Self::Drain | Self::ThreadLost(_))
    }
}

impl Stop {
    /// A failure makes the exit code 1, even if the node went on serving calls after it.
    fn into_result(self) -> Result<()> {
        if let StopReason::ThreadLost(thread) = self.reason {
            bail!("the {thread} thread panicked");
        }
        if let StopReason::Refused(refusal) = self.reason {
            return Err(refusal.into());
        }
        if let Some(cause) = self.log_failure {
            bail!("the log stopped: {cause}");
        }
        Ok(())
    }
}

fn log_config(config: &Config) -> Result<LogConfig> {
    let variable = |name: &str| Some(std::env::var_os(name)?.to_string_lossy().into_owned());
    Ok(LogConfig {
        filter: config.telemetry.log.clone(),
        format: match config.telemetry.log_format {
            sections::LogFormat::Text => LogFormat::Text,
            sections::LogFormat::Json => LogFormat::Json,
        },
        export: TraceExport::read(&variable)?,
        node_id: config.node.id,
    })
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

/// Keeps busy media threads from starving the heartbeats of Raft and failover. Only threads that start later inherit it.
fn raise_priority() {
    // Without the privilege, the media threads have the normal priority too.
    let _ = rustix::process::setpriority_process(None, NICENESS);
}
