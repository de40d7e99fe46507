//! Sends the single OPTIONS requests with which gateways compare their paths to a carrier.

use std::collections::BTreeMap;
use std::time::{Duration, Instant};

use futures::FutureExt as _;
use futures::future::BoxFuture;
use tandem_dispatch::carrier_paths::{CarrierServer, Suspicion, Symptom};
use tandem_model::{ProjectId, TrunkId};
use tandem_outbound::Prober;
use tandem_sip_io::{CommandSender, Locals};
use tandem_sip_proto::{Endpoint, Failure, Flow, Probe, TlsFailure, Transport};
use tokio::sync::oneshot;

use super::requests::{call_id, is_same};
use crate::command::{GatewayCommand, ProbeOrder};
use crate::config::GatewayConfig;
use crate::token::Token;

/// The most requests without a response yet, and the most requesters of each.
const MAX_PENDING: usize = 1024;
/// A request that is younger than this serves further requesters too.
const MAX_SHARED_AGE: Duration = Duration::from_millis(200);

/// The server at the other end of a flow, for a check of the path there. `None` if only this gateway can send to it.
pub(crate) fn server_of(flow: Flow, locals: &Locals) -> Option<CarrierServer> {
    if flow.transport.is_websocket() || flow.relay().is_some() {
        return None;
    }
    Some(CarrierServer {
        transport: flow.transport,
        address: (flow.peer.ip().to_canonical(), flow.peer.port()).into(),
        tls_name: locals.tls_name(flow.name).unwrap_or_default().into(),
    })
}

/// The reason to check the path of a request that has got no response.
pub(crate) fn unanswered(
    flow: Flow,
    project: ProjectId,
    trunk: Option<&TrunkId>,
    locals: &Locals,
) -> Option<Suspicion> {
    Some(Suspicion {
        server: server_of(flow, locals)?,
        symptom: Symptom::NoResponse,
        project,
        trunk: trunk.cloned(),
        is_floating: locals.floating_ip(flow.advertised.ip()).is_some(),
    })
}

/// Passes requests for a probe to a SIP thread.
pub(super) struct PathProber {
    pub(super) command_sender: CommandSender<GatewayCommand>,
    pub(super) locals: Locals,
}

impl Prober for PathProber {
    fn probe(&self, server: &CarrierServer, timeout: Duration) -> BoxFuture<'static, Option<bool>> {
        let (requester, result) = oneshot::channel();
        // Never from a floating address: its responses go to whichever host has that address.
        let flow = self
            .locals
            .flow(server.transport, server.address, &server.tls_name);
        if let Some(flow) = flow {
            let order = ProbeOrder {
                flow,
                timeout,
                requester,
            };
            // If the queue is full, the order is dropped with its requester.
            let _ = self
                .command_sender
                .post(GatewayCommand::Probe(Box::new(order)));
        }
        result.map(Result::ok).boxed()
    }
}

/// The probes of one SIP thread that wait for their responses.
#[derive(Default)]
pub(crate) struct PathProbes {
    by_token: BTreeMap<u32, PendingProbe>,
    last_token: u32,
}

struct PendingProbe {
    probe: Probe,
    sent_at: Instant,
    deadline: Instant,
    requesters: Vec<oneshot::Sender<bool>>,
}

impl PathProbes {
    pub(crate) fn send(
        &mut self,
        order: ProbeOrder,
        config: &GatewayConfig,
        endpoint: &mut Endpoint,
        now: Instant,
    ) {
        let ProbeOrder {
            flow,
            timeout,
            requester,
        } = order;
        let deadline = now + timeout;
        let shared = self.by_token.values_mut().find(|one| {
            is_same(one.probe.target(), &flow)
                && now < one.sent_at + MAX_SHARED_AGE
                && deadline < one.deadline + MAX_SHARED_AGE
                && one.requesters.len() < MAX_PENDING
        });
        if let Some(shared) = shared {
            return shared.requesters.push(requester);
        }
        if self.by_token.len() >= MAX_PENDING {
            return;
        }
        self.last_token = self.last_token.wrapping_add(1);
        let token = Token::PathProbe(self.last_token).pack();
        let mut probe = Probe::new(
            flow,
            uri(flow),
            timeout,
            token,
            call_id(),
            rand::random(),
            now,
        )
        .with_host_name(config.host_name(None, flow));
        probe.send_options(endpoint, now);
        let pending = PendingProbe {
            probe,
            sent_at: now,
            deadline,
            requesters: vec![requester],
        };
        self.by_token.insert(self.last_token, pending);
    }

    /// Any status shows that the path works.
    pub(crate) fn handle_response(&mut self, token: u32, endpoint: &mut Endpoint) {
        if let Some(pending) = self.by_token.remove(&token) {
            pending.finish(true, endpoint);
        }
    }

    pub(crate) fn handle_failure(&mut self, token: u32, failure: Failure, endpoint: &mut Endpoint) {
        if let Some(pending) = self.by_token.remove(&token) {
            // A failed handshake has crossed the path in both directions.
            pending.finish(!is_silence(failure), endpoint);
        }
    }

    pub(crate) fn poll_timeout(&self) -> Option<Instant> {
        self.by_token.values().map(|one| one.deadline).min()
    }

    pub(crate) fn handle_timeout(&mut self, endpoint: &mut Endpoint, now: Instant) {
        for (_, pending) in self.by_token.extract_if(.., |_, one| one.deadline <= now) {
            pending.finish(false, endpoint);
        }
    }
}

impl PendingProbe {
    fn finish(mut self, has_responded: bool, endpoint: &mut Endpoint) {
        self.probe.withdraw(endpoint);
        for requester in self.requesters {
            // The requester may have got its answer from another gateway.
            let _ = requester.send(has_responded);
        }
    }
}

/// Whether a request has failed without any sign of its server.
pub(crate) fn is_silence(failure: Failure) -> bool {
    matches!(
        failure,
        Failure::Timeout | Failure::Unreachable | Failure::Tls(TlsFailure::NoResponse)
    )
}

fn uri(flow: Flow) -> String {
    if flow.transport == Transport::Udp {
        return format!("sip:{}", flow.peer);
    }
    let transport = flow.transport.as_str().to_ascii_lowercase();
    format!("sip:{};transport={transport}", flow.peer)
}
