//! Tracks unreachable targets.

use std::collections::HashMap;
use std::net::SocketAddr;
use std::time::{Duration, Instant};

use ahash::RandomState;

use super::{Endpoint, Failure};
use crate::{Flow, PeerName, Transport};

/// Targets that did not respond recently. They are tried last.
#[derive(Default)]
pub(super) struct UnresponsiveTargets(HashMap<Target, Instant, RandomState>);

/// A target of RFC 3263, regardless of its connection.
type Target = (Transport, SocketAddr, PeerName);

impl UnresponsiveTargets {
    /// The map is cleared when it reaches this size.
    const REMEMBERED: usize = 1024;
    /// How long a target is tried last. Short, so that a target that has recovered is soon used again.
    const PERIOD: Duration = Duration::from_secs(60);

    fn contains(&self, flow: &Flow, now: Instant) -> bool {
        let since = self.0.get(&target(flow));
        since.is_some_and(|since| now.saturating_duration_since(*since) < Self::PERIOD)
    }
}

fn target(flow: &Flow) -> Target {
    (flow.transport, flow.peer, flow.name)
}

impl Endpoint {
    /// Moves targets that did not respond recently to the end.
    pub(crate) fn prefer_reachable(&self, targets: &mut [Flow], now: Instant) {
        if !self.unresponsive.0.is_empty() {
            targets.sort_by_key(|flow| self.unresponsive.contains(flow, now));
        }
    }

    /// Records that a target did not respond.
    pub(crate) fn mark_unresponsive(&mut self, flow: &Flow, now: Instant) {
        let known = &mut self.unresponsive.0;
        if known.len() >= UnresponsiveTargets::REMEMBERED {
            known.clear();
        }
        known.insert(target(flow), now);
    }

    /// Records that a target has responded.
    pub(crate) fn mark_responsive(&mut self, flow: &Flow) {
        if !self.unresponsive.0.is_empty() {
            self.unresponsive.0.remove(&target(flow));
        }
    }

    /// Handles an ICMP error for datagrams to this peer (RFC 3261 §18.4). Requests without any response fail.
    pub fn handle_refused(&mut self, peer: SocketAddr, now: Instant) {
        let range = (peer, 0)..=(peer, u64::MAX);
        let waiting: Vec<u64> = self.by_peer.range(range).map(|(_, id)| *id).collect();
        for id in waiting {
            self.fail_client(id, Failure::Unreachable, now);
        }
    }

    /// Indexes a request by its connection or peer, so that it can be failed when that is lost.
    pub(super) fn watch_client(&mut self, flow: Flow, id: u64) {
        match flow.transport {
            Transport::Udp => drop(self.by_peer.insert((flow.peer, id))),
            Transport::Tcp | Transport::Tls | Transport::Ws | Transport::Wss => {
                self.watch_connection(flow, id)
            }
        }
    }

    pub(super) fn forget_client(&mut self, flow: Flow, id: u64) {
        match flow.transport {
            Transport::Udp => drop(self.by_peer.remove(&(flow.peer, id))),
            Transport::Tcp | Transport::Tls | Transport::Ws | Transport::Wss => {
                self.forget_connection(flow, id)
            }
        }
    }
}
