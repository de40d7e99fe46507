//! Delays and then locks out sources that send wrong passwords. Each project has its own counts, because projects
//! share carriers and choose their user names freely.

use std::collections::BTreeMap;
use std::net::IpAddr;
use std::time::{Duration, Instant};

use tandem_call_log::LockoutEvent;
use tandem_limits::{LockScope, Lockout, LockoutPolicy, Penalty, RecentMap, Source};
use tandem_model::ProjectId;
use tandem_sip_proto::digest::Credentials;
use tandem_sip_proto::{Endpoint, Flow, HeaderName, Message, Reply, ServerTx};
use tandem_telemetry::instruments;

use super::Authenticator;
use crate::edge::Edge;
use crate::sip::request::IncomingRequest;

/// The most delayed requests of a thread. Further ones are checked at once, and so reach the lock-out sooner.
const MAX_DELAYED: usize = 256;
/// A longer user name is cut in an event.
const MAX_USER_OCTETS: usize = 128;
/// The most sources whose last wrong password is remembered.
const MAX_SOURCES: usize = 100_000;

/// The wrong passwords that a node has received.
pub(super) struct WrongPasswords {
    lockout: Lockout<(ProjectId, Source)>,
    /// The last one of each source, in any project. The requests of other sources need no closer look.
    last_at: RecentMap<Source, Option<Instant>>,
}

impl WrongPasswords {
    pub(super) fn new(policy: LockoutPolicy) -> Self {
        Self {
            lockout: Lockout::new(policy),
            last_at: RecentMap::new(MAX_SOURCES),
        }
    }

    /// Returns the lock-out that begins with this failure.
    fn add(
        &mut self,
        project: ProjectId,
        source: Source,
        user: &[u8],
        now: Instant,
    ) -> Option<LockScope> {
        *self.last_at.entry(source) = Some(now);
        self.lockout.record_failure((project, source), user, now)
    }
}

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
    pub(crate) fn delay_of(&self, request: IncomingRequest<'_>, now: Instant) -> Option<Duration> {
        let fields = [HeaderName::ProxyAuthorization, HeaderName::Authorization];
        let mut values = fields
            .into_iter()
            .flat_map(|name| request.message.headers(name))
            .peekable();
        let peer = request.flow.peer.ip();
        if values.peek().is_none() || !self.has_failed_lately(peer, now) {
            return None;
        }
        // The passwords of lent trunks belong to the default project.
        let projects = [
            crate::project::of_request(request, &self.services.plane),
            ProjectId::DEFAULT,
        ];
        values
            .filter_map(|value| Credentials::parse(value).ok())
            .flat_map(|sent| {
                projects.map(|project| self.penalty(project, peer, sent.username(), now))
            })
            .filter_map(|penalty| match penalty {
                Penalty::Delay(delay) => Some(delay),
                Penalty::None | Penalty::Locked(_) => None,
            })
            .max()
    }

    fn has_failed_lately(&self, peer: IpAddr, now: Instant) -> bool {
        let wrong = self.shared.wrong_passwords();
        let last_at = wrong.last_at.get(&peer.into()).copied().flatten();
        last_at.is_some_and(|at| now < at + self.config.edge.lockout.duration)
    }

    fn penalty(&self, project: ProjectId, peer: IpAddr, user: &[u8], now: Instant) -> Penalty {
        self.shared
            .wrong_passwords()
            .lockout
            .penalty((project, peer.into()), user, now)
    }

    /// Whether even the right password must be treated as wrong.
    pub(crate) fn is_locked_out(
        &self,
        project: ProjectId,
        peer: IpAddr,
        user: &[u8],
        now: Instant,
    ) -> bool {
        matches!(self.penalty(project, peer, user, now), Penalty::Locked(_))
    }

    /// Counts credentials with a fresh nonce. Only the owner of an address has received such a nonce, so forged packets
    /// lock out nobody.
    pub(crate) fn count_credentials(
        &self,
        project: ProjectId,
        peer: IpAddr,
        user: &[u8],
        is_right: bool,
        edge: &mut Edge,
        now: Instant,
    ) {
        if is_right {
            self.shared
                .wrong_passwords()
                .lockout
                .record_success((project, peer.into()), user);
            return edge.verify_source(peer, now);
        }
        instruments::auth_failed("sip");
        let begun = self
            .shared
            .wrong_passwords()
            .add(project, peer.into(), user, now);
        if let Some(scope) = begun {
            self.report_lockout(project, peer, user, scope);
        }
    }

    fn report_lockout(&self, project: ProjectId, peer: IpAddr, user: &[u8], scope: LockScope) {
        instruments::locked_out("sip");
        tracing::warn!(%project, ?scope, "a source was locked out after wrong passwords");
        let user = String::from_utf8_lossy(&user[..user.len().min(MAX_USER_OCTETS)]);
        self.services.plane.calls().report_lockout(&LockoutEvent {
            source: Source::from(peer).to_string(),
            interface: "sip",
            user: (scope == LockScope::User).then(|| user.into_owned()),
            duration: self.config.edge.lockout.duration,
        });
    }
}
