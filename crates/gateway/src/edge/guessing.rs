//! Delays and then locks out sources that send wrong passwords.

use std::collections::BTreeMap;
use std::net::IpAddr;
use std::time::{Duration, Instant};

use tandem_call_log::LockoutEvent;
use tandem_limits::{LockScope, Penalty, Source};
use tandem_sip_proto::digest::Credentials;
use tandem_sip_proto::{Endpoint, Flow, HeaderName, Message, Reply, ServerTx};
use tandem_telemetry::instruments;

use crate::gateway::Gateway;

/// The most delayed requests of a thread. Further ones are checked at once, and so reach the lock-out sooner.
const MAX_DELAYED: usize = 256;
/// A longer user name is cut in an event.
const MAX_USER_OCTETS: usize = 128;

/// Requests by the end of their delay. The check is delayed, and not the refusal: otherwise a missing response would
/// already tell that the password is wrong.
pub(super) type DelayedRequests = BTreeMap<(Instant, ServerTx), (Message, Flow)>;

impl Gateway {
    /// Handles a request now, or after the delay of its sender.
    pub(crate) fn screen_request(
        &mut self,
        tx: ServerTx,
        request: Message,
        flow: Flow,
        endpoint: &mut Endpoint,
        now: Instant,
    ) {
        match self.delay_of(&request, flow.peer.ip(), now) {
            Some(delay) if self.edge.delayed.len() < MAX_DELAYED => {
                self.edge.delayed.insert((now + delay, tx), (request, flow));
            }
            Some(_) | None => self.serve_request(tx, &request, flow, endpoint, now),
        }
    }

    fn delay_of(&self, request: &Message, peer: IpAddr, now: Instant) -> Option<Duration> {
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

    pub(crate) fn delayed_requests_due(&mut self, endpoint: &mut Endpoint, now: Instant) {
        while let Some(first) = self
            .edge
            .delayed
            .first_entry()
            .filter(|first| first.key().0 <= now)
        {
            let ((_, tx), (request, flow)) = first.remove_entry();
            self.serve_request(tx, &request, flow, endpoint, now);
        }
    }

    /// Ends an INVITE, if it is a delayed one.
    pub(super) fn cancel_delayed(&mut self, tx: ServerTx, endpoint: &mut Endpoint, now: Instant) {
        if let Some(key) = self
            .edge
            .delayed
            .keys()
            .find(|(_, other)| *other == tx)
            .copied()
        {
            self.edge.delayed.remove(&key);
            endpoint.respond(tx, &Reply::new(487).to_tag("cancelled"), now);
        }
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
        &mut self,
        peer: IpAddr,
        user: &[u8],
        is_right: bool,
        now: Instant,
    ) {
        if is_right {
            self.shared.lockout().record_success(peer.into(), user);
            return self.verify_source(peer, now);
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
