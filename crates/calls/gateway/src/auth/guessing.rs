//! Delays and then locks out sources that send wrong passwords.

use std::collections::BTreeMap;
use std::net::IpAddr;
use std::time::{Duration, Instant};

use tandem_call_log::LockoutEvent;
use tandem_limits::{LockScope, Penalty, Source};
use tandem_sip_proto::digest::Credentials;
use tandem_sip_proto::{Endpoint, Flow, HeaderName, Message, Reply, ServerTx};
use tandem_telemetry::instruments;

use super::Authenticator;
use crate::edge::Edge;

/// The most delayed requests of a thread. Further ones are checked at once, and so reach the lock-out sooner.
const MAX_DELAYED: usize = 256;
/// A longer user name is cut in an event.
const MAX_USER_OCTETS: usize = 128;

/// Requests by the end of their delay. The check is delayed, and not the refusal: otherwise a missing response would
/// already tell that the password is wrong.
#[derive(Default)]
pub(crate) struct DelayedRequests(BTreeMap<(Instant, ServerTx), (Message, Flow)>);

impl DelayedRequests {
    pub(crate) fn has_room(&self) -> bool {
        self.0.len() < MAX_DELAYED
    }

    pub(crate) fn insert(&mut self, until: Instant, tx: ServerTx, request: Message, flow: Flow) {
        self.0.insert((until, tx), (request, flow));
    }

    pub(crate) fn poll_timeout(&self) -> Option<Instant> {
        self.0.keys().next().map(|(at, _)| *at)
    }

    /// Removes a request whose delay is over.
    pub(crate) fn pop_due(&mut self, now: Instant) -> Option<(ServerTx, Message, Flow)> {
        let first = self.0.first_entry().filter(|first| first.key().0 <= now)?;
        let ((_, tx), (request, flow)) = first.remove_entry();
        Some((tx, request, flow))
    }

    /// Ends an INVITE, if it is a delayed one.
    pub(crate) fn cancel(&mut self, tx: ServerTx, endpoint: &mut Endpoint, now: Instant) {
        if let Some(key) = self.0.keys().find(|(_, other)| *other == tx).copied() {
            self.0.remove(&key);
            endpoint.respond(tx, &Reply::new(487).to_tag("cancelled"), now);
        }
    }
}

impl Authenticator {
    /// How long a request must wait because of earlier wrong passwords of its sender.
    pub(crate) fn delay_of(
        &self,
        request: &Message,
        peer: IpAddr,
        now: Instant,
    ) -> Option<Duration> {
        let fields = [HeaderName::ProxyAuthorization, HeaderName::Authorization];
        let values = fields.into_iter().flat_map(|name| request.headers(name));
        let delay = |value| {
            let lockout = Some(self.shared.lockout())
                .filter(|lockout| lockout.has_failures(peer.into(), now))?;
            match lockout.penalty(peer.into(), Credentials::parse(value).ok()?.username(), now) {
                Penalty::Delay(delay) => Some(delay),
                Penalty::None | Penalty::Locked(_) => None,
            }
        };
        values.filter_map(delay).max()
    }

    /// Whether even the right password must be treated as wrong.
    pub(crate) fn is_locked_out(&self, peer: IpAddr, user: &[u8], now: Instant) -> bool {
        matches!(
            self.shared.lockout().penalty(peer.into(), user, now),
            Penalty::Locked(_)
        )
    }

    /// Counts credentials with a fresh nonce. Only the owner of an address has received such a nonce, so forged packets
    /// lock out nobody.
    pub(crate) fn count_credentials(
        &self,
        peer: IpAddr,
        user: &[u8],
        is_right: bool,
        edge: &mut Edge,
        now: Instant,
    ) {
        if is_right {
            self.shared.lockout().record_success(peer.into(), user);
            return edge.verify_source(peer, now);
        }
        instruments::auth_failed("sip");
        let begun = self.shared.lockout().record_failure(peer.into(), user, now);
        if let Some(scope) = begun {
            self.report_lockout(peer, user, scope);
        }
    }

    fn report_lockout(&self, peer: IpAddr, user: &[u8], scope: LockScope) {
        instruments::locked_out("sip");
        tracing::warn!(?scope, "a source was locked out after wrong passwords");
        let user = String::from_utf8_lossy(&user[..user.len().min(MAX_USER_OCTETS)]);
        self.services.plane.calls().report_lockout(&LockoutEvent {
            source: Source::from(peer).to_string(),
            interface: "sip",
            user: (scope == LockScope::User).then(|| user.into_owned()),
            duration: self.config.edge.lockout.duration,
        });
    }
}
