//! Keeps one peer from using up the gateway. `docs/security.md` describes the effect.
//!
//! A source is *listed* if the operator has named its address, and *verified* once it has confirmed a call, sent a valid
//! digest, or answered a request of ours. Both are *known*. All others are *strangers*, whose address may be forged.

mod call_shares;
mod calls;
mod config;
mod guessing;
mod refusals;

use std::net::IpAddr;
use std::time::{Duration, Instant};

use tandem_limits::{RecentMap, Source};
use tandem_sip_proto::{Endpoint, Event};

use self::call_shares::CallShares;
pub use self::config::EdgeConfig;
use self::guessing::DelayedRequests;
use self::refusals::RefusalBudget;
use crate::gateway::{Gateway, GatewayCommand};
use crate::pending_byes::PendingByes;

/// The most verified sources. The latest half is always kept: enough for 100,000 phones at different addresses.
const MAX_VERIFIED: usize = 220_000;
/// The other threads learn of a verified source at most this often.
const ANNOUNCE_INTERVAL: Duration = Duration::from_secs(60);

/// One thread's accounts of its peers.
pub(crate) struct Edge {
    /// With the time of the last announcement.
    verified: RecentMap<Source, Option<Instant>>,
    calls: CallShares,
    refusals: RefusalBudget,
    delayed: DelayedRequests,
}

impl Edge {
    pub(crate) fn new(config: &EdgeConfig) -> Self {
        Self {
            verified: RecentMap::new(MAX_VERIFIED),
            calls: CallShares::new(config),
            refusals: RefusalBudget::default(),
            delayed: DelayedRequests::default(),
        }
    }

    /// Takes the announcement of another thread.
    pub(crate) fn add_verified(&mut self, peer: IpAddr, now: Instant) {
        *self.verified.entry(peer.into()) = Some(now);
    }

    pub(crate) fn poll_timeout(&self) -> Option<Instant> {
        self.delayed.keys().next().map(|(at, _)| *at)
    }
}

impl Gateway {
    pub(crate) fn is_known(&self, peer: IpAddr) -> bool {
        self.edge.verified.get(&peer.into()).is_some() || self.is_listed(peer)
    }

    pub(crate) fn is_listed(&self, peer: IpAddr) -> bool {
        self.config
            .edge
            .trusted_networks
            .iter()
            .any(|network| network.contains(peer))
            || self.services.plane.matcher().lists_source(peer)
    }

    /// Makes a source known on all threads.
    pub(crate) fn verify_source(&mut self, peer: IpAddr, now: Instant) {
        let announced_at = self.edge.verified.entry(peer.into());
        if announced_at.is_some_and(|at| now - at < ANNOUNCE_INTERVAL) {
            return;
        }
        *announced_at = Some(now);
        let own = self.command_sender.thread();
        for other in self
            .command_sender
            .to_each()
            .filter(|other| other.thread() != own)
        {
            if other.post(GatewayCommand::Verified(peer)).is_err() {
                *announced_at = None;
            }
        }
    }

    /// Updates the accounts, before the event is handled.
    pub(crate) fn observe_at_edge(&mut self, event: &Event, endpoint: &mut Endpoint, now: Instant) {
        match event {
            Event::Accepted { tx, .. } => self.confirm_share(*tx, now),
            Event::Cancelled { tx, .. } | Event::ServerFailed { tx } => {
                self.cancel_delayed(*tx, endpoint, now)
            }
            // A stranger gets a BYE by not confirming its call, which must earn it nothing.
            Event::Response {
                owner,
                message,
                flow,
                ..
            } if message.status() >= 200 && !PendingByes::owns(*owner) => {
                self.verify_source(flow.peer.ip(), now);
            }
            Event::Request { .. }
            | Event::Response { .. }
            | Event::AckTimedOut { .. }
            | Event::Declined { .. }
            | Event::ClientFailed { .. } => {}
        }
    }
}
