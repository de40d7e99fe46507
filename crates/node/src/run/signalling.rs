//! The SIP threads with their gateway, and the tasks that place and move calls.

use std::path::PathBuf;
use std::sync::Arc;
use std::time::Duration;

use anyhow::{Context as _, Result};
use tandem_dns::SearchList;
use tandem_failover_io::{Failover, FailoverConfig, HandOver, HandOverOwner};
use tandem_gateway::{
    Gateway, GatewayCommand, GatewayConfig, Mover, Originator, RedirectPolicy, Resumer, Services,
    TrunkPlanner,
};
use tandem_model::CallId;
use tandem_node::config::sections::{Answer, Role};
use tandem_node::config::{Config, Threads};
use tandem_node::sounds::{load_recording_announcement, load_sounds};
use tandem_rooms::Cluster;
use tandem_sip_io::{
    CommandSender, Resolver, ResolverConfig, ResolverOwner, SipIo, StartError, Tls,
};
use tandem_sip_proto::{EndpointConfig, HostName, Limits, RefusedNetworks, Transport};
use tandem_sip_trace::Capture;
use tokio::sync::oneshot;
use tokio::time::Instant;

use super::SHUTDOWN_TIMEOUT;
use super::floating_connections::FloatingConnections;
use super::media::MediaEngine;
use super::own_ports::{advertised, advertised_sip, sip_listeners};
use super::state::State;

/// How often the node checks for remaining calls and registrations while draining.
const DRAIN_POLL_INTERVAL: Duration = Duration::from_millis(50);

/// The SIP side of a node. Without the role `gateway`, it has no listeners.
pub(super) struct Signalling {
    io: SipIo<GatewayCommand>,
    resolver_owner: ResolverOwner,
    /// Monitors outbound trunks; `None` unless this node is a gateway.
    trunk_monitor: Option<TrunkPlanner>,
    /// `None` if calls are not copied.
    failover: Option<Failover>,
    /// `None` if calls are not copied, and once the node stops.
    hand_over: Option<HandOverOwner>,
    /// `None` without floating addresses.
    floating_connections: Option<Arc<FloatingConnections>>,
    /// The file with the copies of calls.
    journal: PathBuf,
}

/// The treatment of the calls that a stopping node still has.
pub(super) enum LastCalls {
    /// All of them end.
    End,
    /// The standby or this node's next process continues them. Those that ring end, and so do the listed ones.
    Leave { except: Vec<CallId> },
}

impl Signalling {
    /// Binds the SIP ports. Calls arrive from now on.
    pub(super) fn start(
        config: &Config,
        gateway: GatewayConfig,
        services: Services,
        rooms: &Cluster,
        media: &MediaEngine,
        tls: Option<Tls>,
        failover: Option<(Failover, &HandOver)>,
    ) -> Result<Self> {
        let sip_config = sip_config(config, tls, &services.capture, services.refused.clone());
        let resolver_config = resolver_config(config, services.refused.clone());

        let gateway = Gateway::for_threads(gateway, services.clone(), rooms.clone());
        let io = tandem_sip_io::start_threads(sip_config, Threads::of(config).sip, gateway)
            .map_err(with_setting)?;
        media.deliver_events_to(&io.command_sender());
        let (resolver, resolver_owner) =
            Resolver::start(resolver_config, io.locals()).context("the resolver of SIP servers")?;
        let trunk_monitor = start_calling(config, &services, rooms, resolver, io.command_sender());
        // The gateway must have its resolver before it takes over calls.
        let mut hand_over = None;
        if let Some((failover, successor)) = &failover {
            let resumer = Resumer::new(services, io.command_sender(), io.locals());
            failover.start(Arc::new(resumer));
            let mover = Arc::new(Mover::new(io.command_sender(), io.locals()));
            hand_over = Some(HandOverOwner::start(successor, mover));
        }
        let floating_connections = (!config.sip.floating_ips.is_empty())
            .then(|| Arc::new(FloatingConnections::new(io.command_sender())));
        Ok(Self {
            io,
            floating_connections,
            resolver_owner,
            trunk_monitor,
            failover: failover.map(|(failover, _)| failover),
            hand_over,
            journal: config.call_journal(),
        })
    }

    pub(super) fn io(&self) -> &SipIo<GatewayCommand> {
        &self.io
    }

    /// `None` if this node takes no part in failover.
    pub(super) fn hand_over(&self) -> Option<&HandOverOwner> {
        self.hand_over.as_ref()
    }

    /// `None` without floating addresses.
    pub(super) fn floating_connections(&self) -> Option<&Arc<FloatingConnections>> {
        self.floating_connections.as_ref()
    }

    /// See [`FloatingConnections::close`].
    pub(super) async fn close_floating_connections(&self) {
        if let Some(connections) = &self.floating_connections {
            connections.close().await;
        }
    }

    /// Refuses new calls from now on, and removes the registrations of trunks.
    pub(super) async fn drain(&mut self) {
        if !self.post_to_each(|| GatewayCommand::Drain) {
            tracing::warn!("the gateway did not receive the request to drain");
        }
        if let Some(trunk_monitor) = self.trunk_monitor.take() {
            trunk_monitor.shutdown().await;
        }
    }

    /// Hands the calls to other gateways. Those that cannot move may continue here for `grace`.
    ///
    /// If the future is dropped, [`Self::finish_calls`] must follow with [`LastCalls::End`].
    pub(super) async fn move_calls(&mut self, state: &State, grace: Duration) -> LastCalls {
        let deadline = Instant::now() + grace;
        if let Some(hand_over) = self.hand_over.take() {
            let except = hand_over.finish(grace).await;
            // The journal is removed when it cannot be written. A call without a copy would be lost without a BYE.
            if tokio::fs::metadata(&self.journal).await.is_ok() {
                return LastCalls::Leave { except };
            }
        }
        let rest = deadline.saturating_duration_since(Instant::now());
        wait_until(rest, || state.plane().calls().live() == 0).await;
        LastCalls::End
    }

    /// Ends or leaves the remaining calls, and stops copying them. [`Self::drain`] must have run.
    pub(super) async fn finish_calls(&mut self, state: &State, last: LastCalls) {
        self.hand_over = None;
        let has_no_registrations = || !state.outbound.carriers().has_monitored();
        // A draining gateway removes the registrations of its trunks. That needs time even in a stop at once.
        wait_until(SHUTDOWN_TIMEOUT, has_no_registrations).await;
        let left = match last {
            LastCalls::End => {
                tracing::debug!("hanging up the remaining calls");
                self.post_to_each(|| GatewayCommand::HangUpAll);
                0
            }
            LastCalls::Leave { except } => self.leave_calls(except.into()).await,
        };
        wait_until(SHUTDOWN_TIMEOUT, || state.plane().calls().live() <= left).await;
        self.wait_for_byes().await;
        // Failover stops last, so that it still records the end of each call and no node resumes an ended one.
        if let Some(failover) = self.failover.take() {
            failover.shutdown().await;
        }
    }

    /// Blocks until the threads have ended.
    pub(super) fn shutdown(self) {
        self.io.shutdown();
        self.resolver_owner.shutdown();
    }

    /// Sends a command to each SIP thread. Returns whether any has received it.
    fn post_to_each(&self, command: fn() -> GatewayCommand) -> bool {
        let mut is_received = false;
        for thread in self.io.command_sender().to_each() {
            is_received |= thread.post(command()).is_ok();
        }
        is_received
    }

    /// Returns the number of calls that are left to another process.
    async fn leave_calls(&self, ending: Arc<[CallId]>) -> usize {
        let deadline = Instant::now() + SHUTDOWN_TIMEOUT;
        let mut left = 0;
        for thread in self.io.command_sender().to_each() {
            let (requester, count) = oneshot::channel();
            let command = GatewayCommand::LeaveAll(Arc::clone(&ending), requester);
            // The calls of a thread that does not respond have their copies all the same.
            if thread.post(command).is_ok()
                && let Ok(Ok(count)) = tokio::time::timeout_at(deadline, count).await
            {
                left += count;
            }
        }
        if left > 0 {
            tracing::info!(
                calls = left,
                "calls are left to the standby, or to this node's next start"
            );
        }
        left
    }

    /// Waits until the peers have answered every BYE. A peer may challenge a BYE, and keeps the call unless the BYE is
    /// sent again with credentials.
    async fn wait_for_byes(&self) {
        // One deadline for all threads, so that more threads do not prolong the shutdown.
        let deadline = Instant::now() + SHUTDOWN_TIMEOUT;
        for thread in self.io.command_sender().to_each() {
            let (done, is_done) = oneshot::channel();
            if thread.post(GatewayCommand::AwaitByes(done)).is_ok() {
                // Unreachable peers do not delay the shutdown.
                let _ = tokio::time::timeout_at(deadline, is_done).await;
            }
        }
    }
}

/// Polls a condition until it holds, at most for `timeout`.
async fn wait_until(timeout: Duration, is_done: impl Fn() -> bool) {
    let deadline = Instant::now() + timeout;
    while !is_done() && Instant::now() < deadline {
        tokio::time::sleep(DRAIN_POLL_INTERVAL).await;
    }
}

fn with_setting(error: StartError) -> anyhow::Error {
    let setting = match error {
        StartError::Bind {
            transport: Transport::Tls,
            ..
        } => "sip.tls.listen",
        StartError::Bind { .. } => "sip.listeners",
        StartError::System(_) => "sip.threads",
    };
    anyhow::Error::new(error).context(setting)
}

/// Opens the journal of calls; `None` if this node takes no part in failover.
pub(super) async fn open_failover(config: &Config, state: &State) -> Option<Failover> {
    if !config.failover.enabled || !config.node.has_role(Role::Gateway) {
        Failover::remove_journal(config.call_journal()).await;
        return None;
    }
    let settings = FailoverConfig {
        journal: config.call_journal(),
        silence_timeout: config.failover.silence_timeout,
        max_outage: config.failover.max_outage,
        address_timeout: config.failover.effective_address_timeout(),
    };
    Some(Failover::open(Arc::clone(&state.replication), settings).await)
}

/// Enables outbound calls and monitors outbound trunks, if this node is a gateway.
fn start_calling(
    config: &Config,
    services: &Services,
    rooms: &Cluster,
    resolver: Resolver,
    command_sender: CommandSender<GatewayCommand>,
) -> Option<TrunkPlanner> {
    if !config.node.has_role(Role::Gateway) {
        return None;
    }
    let originator = Originator::new(
        services,
        command_sender.clone(),
        rooms.clone(),
        resolver.clone(),
    );
    services.outbound.gateway().register(Arc::new(originator));
    for sender in command_sender.to_each() {
        if sender
            .post(GatewayCommand::Resolver(resolver.clone()))
            .is_err()
        {
            tracing::error!("the gateway has no resolver: transfers by REFER fail");
        }
    }
    Some(TrunkPlanner::start(
        Arc::clone(&services.nodes),
        Arc::clone(&services.outbound),
        services.guard.clone(),
        resolver,
        command_sender,
    ))
}

/// Returns the settings of the gateway, with its sounds read from their files.
pub(super) fn gateway_config(config: &Config) -> Result<GatewayConfig> {
    let sip = &config.sip;
    Ok(GatewayConfig {
        answer: match sip.answer {
            Answer::WhenHeard => tandem_gateway::AnswerPolicy::WhenHeard,
            Answer::AtOnce => tandem_gateway::AnswerPolicy::AtOnce,
        },
        ringing_timeout: sip.ringing_timeout,
        max_duration: sip.max_call_duration,
        silent_agent_timeout: sip.silent_agent_timeout,
        digit_timeout: sip.digit_timeout,
        max_calls: config.limits.calls,
        hide_unmatched: sip.hide_unmatched,
        edge: sip.edge(),
        retry_after_s: u32::try_from(sip.retry_after.as_secs()).unwrap_or(u32::MAX),
        max_dials: sip.outbound.max_dials,
        redirects: RedirectPolicy {
            most: sip.outbound.redirects,
            hosts: sip.outbound.host_names(),
        },
        registrar: (&sip.registrar).into(),
        failover: sip.outbound.failover.clone(),
        advertised_media: advertised(config, config.rtp.advertised_ip.or(sip.advertised_ip)),
        local_browser_ip: Some(config.webrtc.listen.ip())
            .filter(|ip| !ip.is_loopback() && !ip.is_unspecified()),
        advertised_host: HostName::new(sip.advertised_host.as_deref().unwrap_or_default()),
        sounds: load_sounds(config)?,
        own_calls_keys: config.api.own_calls_keys().cloned().collect(),
        recording_announcement: load_recording_announcement(config)?,
        siprec: config.siprec.as_ref().map(Into::into),
        ..GatewayConfig::default()
    })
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
        advertised: advertised_sip(config),
        trusted_proxies: sip
            .trusted_proxies
            .iter()
            .map(|network| network.0.network())
            .collect(),
        endpoint: EndpointConfig {
            limits: Limits {
                header_octets: limits.header_bytes,
                body_octets: limits.body_bytes,
                header_lines: limits.header_lines,
            },
            max_transactions: limits.transactions,
            // Branches and tags contain the seed, and must be unique across nodes and restarts (RFC 3261 §8.1.1.7,
            // §19.3).
            seed: rand::random(),
            refused,
            ..EndpointConfig::default()
        },
        capture: Some(capture.clone()),
        receive_buffer: limits.receive_buffer_bytes,
        dscp: sip.dscp,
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

fn resolver_config(config: &Config, refused: RefusedNetworks) -> ResolverConfig {
    ResolverConfig {
        name_servers: config.sip.name_servers.clone(),
        search_list: SearchList::from_system(),
        refused,
        ..ResolverConfig::default()
    }
}
