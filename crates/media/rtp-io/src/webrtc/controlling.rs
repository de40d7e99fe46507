//! The checks of a controlling ICE agent with one local candidate (RFC 8445 §6.1.4, §8.1.1).

use std::net::SocketAddr;
use std::time::{Duration, Instant};

use rtc_stun::message::TransactionId;
use tandem_rtp_proto::sdp::IceCredentials;

use super::check::{CheckKind, is_answer, request};

/// The most addresses that are checked: the signalled ones, and the sources of the peer's own checks.
const MAX_PAIRS: usize = 16;
/// The time until a check is first repeated. It doubles with each repetition.
const FIRST_INTERVAL: Duration = Duration::from_millis(200);
/// The longest time between two repetitions.
const MAX_INTERVAL: Duration = Duration::from_millis(1_600);
/// The time between checks of the chosen path, in milliseconds (RFC 7675 §5.1). They also show a lite peer that we are there.
const CONSENT_INTERVAL_MS: std::ops::Range<u64> = 4_000..6_000;
/// The chosen path has failed if no check was answered for this long (RFC 7675 §5.1).
const CONSENT_TIMEOUT: Duration = Duration::from_secs(30);

/// Checks the peer's candidates, nominates the first that answers, and then keeps checking that one. Does no I/O.
pub(super) struct ControllingAgent {
    local: IceCredentials,
    remote: IceCredentials,
    /// After the first answer, only the pair that has answered.
    pairs: Vec<Pair>,
    phase: Phase,
    /// The nominated path. It carries the media also during a restart, until there is a new one (RFC 8445 §9).
    path: Option<Path>,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Phase {
    Searching,
    Nominating,
    Connected,
}

/// An address of the peer, and the check that waits for its answer.
struct Pair {
    address: SocketAddr,
    id: TransactionId,
    /// `None` if the check is due at once.
    due: Option<Instant>,
    interval: Duration,
}

struct Path {
    address: SocketAddr,
    answered_at: Instant,
}

impl ControllingAgent {
    pub(super) fn new(local: &IceCredentials, remote: &IceCredentials) -> Self {
        Self {
            local: local.clone(),
            remote: remote.clone(),
            pairs: Vec::new(),
            phase: Phase::Searching,
            path: None,
        }
    }

    /// Takes the credentials of a later offer and answer. New ones restart the search.
    pub(super) fn update(&mut self, local: &IceCredentials, remote: &IceCredentials) {
        if self.local != *local || self.remote != *remote {
            *self = Self {
                path: self.path.take(),
                ..Self::new(local, remote)
            };
        }
    }

    /// Adds a signalled candidate, or the source of a valid check (RFC 8445 §7.3.1.3). Ignored once an address has answered.
    pub(super) fn add_candidate(&mut self, address: SocketAddr) {
        let is_new = self.pairs.iter().all(|pair| pair.address != address);
        if is_new && self.phase == Phase::Searching && self.pairs.len() < MAX_PAIRS {
            self.pairs.push(Pair::new(address, None));
        }
    }

    /// The address for DTLS and media; `None` until the peer has confirmed a nomination.
    pub(super) fn selected(&self) -> Option<SocketAddr> {
        self.path.as_ref().map(|path| path.address)
    }

    pub(super) fn has_answered(&self, source: SocketAddr) -> bool {
        let is_valid = self.phase != Phase::Searching;
        self.selected() == Some(source)
            || (is_valid && self.pairs.iter().any(|pair| pair.address == source))
    }

    /// The check that has been due for longest, and its destination. One call in 20 ms paces the checks (RFC 8445 §14.2).
    pub(super) fn poll_check(&mut self, now: Instant) -> Option<(Vec<u8>, SocketAddr)> {
        let pair = self.pairs.iter_mut().min_by_key(|pair| pair.due)?;
        if pair.due > Some(now) {
            return None;
        }
        pair.due = Some(now + pair.interval);
        pair.interval = MAX_INTERVAL.min(pair.interval * 2);
        let kind = match self.phase {
            Phase::Searching | Phase::Connected => CheckKind::Controlling,
            Phase::Nominating => CheckKind::Nomination,
        };
        Some((
            request(pair.id, kind, &self.local, &self.remote)?,
            pair.address,
        ))
    }

    /// Takes a STUN message that may answer one of our checks. Returns whether it does.
    pub(super) fn receive_answer(
        &mut self,
        datagram: &[u8],
        source: SocketAddr,
        now: Instant,
    ) -> bool {
        // An answer from another address than the checked one does not count (RFC 8445 §7.2.5.2.1).
        let pair = self.pairs.iter().find(|pair| pair.address == source);
        if !pair.is_some_and(|pair| is_answer(datagram, pair.id, &self.remote)) {
            return false;
        }
        if self.phase == Phase::Searching {
            self.phase = Phase::Nominating;
            self.pairs = vec![Pair::new(source, None)];
            return true;
        }
        let pause = Duration::from_millis(rand::random_range(CONSENT_INTERVAL_MS));
        self.phase = Phase::Connected;
        self.pairs = vec![Pair::new(source, Some(now + pause))];
        self.path = Some(Path {
            address: source,
            answered_at: now,
        });
        true
    }

    /// Whether the peer has stopped answering on the chosen path. Returns `true` once, and gives the path up.
    pub(super) fn take_expiry(&mut self, now: Instant) -> bool {
        let is_expired = |path: &mut Path| now >= path.answered_at + CONSENT_TIMEOUT;
        self.path.take_if(is_expired).is_some()
    }
}

impl Pair {
    fn new(address: SocketAddr, due: Option<Instant>) -> Self {
        Self {
            address,
            id: TransactionId(rand::random()),
            due,
            interval: FIRST_INTERVAL,
        }
    }
}
