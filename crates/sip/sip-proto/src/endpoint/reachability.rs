//! Tracks unreachable targets.

use std::collections::HashMap;
use std::net::SocketAddr;
use std::time::{Duration, Instant};

use ahash::RandomState;

use crate::{Flow, PeerName, Transport};

/// Targets that did not respond recently. They are tried last.
#[derive(Default)]
pub(crate) struct UnresponsiveTargets(HashMap<Target, Instant, RandomState>);

/// A target of RFC 3263, regardless of its connection.
type Target = (Transport, SocketAddr, PeerName);

impl UnresponsiveTargets {
    /// The map is cleared when it reaches this size.
    const REMEMBERED: usize = 1024;
    /// How long a target is tried last. Short, so that a target that has recovered is soon used again.
    const PERIOD: Duration = Duration::from_secs(60);

    /// Moves targets that did not respond recently to the end.
    pub(crate) fn prefer_reachable(&self, targets: &mut [Flow], now: Instant) {
        if !self.0.is_empty() {
            // The sort is stable, so the order of RFC 3263 holds within both groups.
            targets.sort_by_key(|flow| self.contains(flow, now));
        }
    }

    /// Records that a target did not respond.
    pub(crate) fn insert(&mut self, flow: &Flow, now: Instant) {
        if self.0.len() >= Self::REMEMBERED {
            self.0.clear();
        }
        self.0.insert(target(flow), now);
    }

    /// Records that a target has responded.
    pub(crate) fn remove(&mut self, flow: &Flow) {
        // This runs for every response to an INVITE, and the map is usually empty.
        if !self.0.is_empty() {
            self.0.remove(&target(flow));
        }
    }

    fn contains(&self, flow: &Flow, now: Instant) -> bool {
        let since = self.0.get(&target(flow));
        since.is_some_and(|since| now.saturating_duration_since(*since) < Self::PERIOD)
    }
}

fn target(flow: &Flow) -> Target {
    (flow.transport, flow.peer, flow.name)
}
