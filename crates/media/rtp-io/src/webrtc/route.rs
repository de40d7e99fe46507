use std::collections::VecDeque;
use std::time::{Duration, Instant};

use rtc_stun::message::TransactionId;
use tandem_rtp_proto::sdp::IceCredentials;

use super::check::{CheckKind, is_answer, request};

/// The most routes that are remembered as answering. The oldest is forgotten, and must answer again.
const MAX_ANSWERING: usize = 16;
/// The shortest time between two checks. Each one also needs a datagram from the peer.
const CHECK_INTERVAL: Duration = Duration::from_millis(100);

/// The route of the media for a peer of an ICE-lite agent. A route `R` is an address of the peer, with its transport if
/// there are several. A route *answers* once the peer has shown that it receives datagrams there.
///
/// A peer knows the ICE credentials, so it can nominate the address of a victim with a forged check. Therefore media takes
/// a route only after an answer has come from there (RFC 7675 §4): to the DTLS handshake, or to a check of our own.
pub struct MediaRoute<R> {
    chosen: Option<R>,
    current: Option<R>,
    answering: VecDeque<R>,
    handshake: Handshake<R>,
    check: Option<PendingCheck<R>>,
}

/// Where our flights of the DTLS handshake have gone.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Handshake<R> {
    NotBegun,
    OnOneRoute(R),
    /// It is over, or has used several routes.
    ProvesNothing,
}

struct PendingCheck<R> {
    route: R,
    /// Secret, because it is sent on this route only.
    id: TransactionId,
    sent_at: Instant,
}

impl<R> Default for MediaRoute<R> {
    fn default() -> Self {
        Self {
            chosen: None,
            current: None,
            answering: VecDeque::new(),
            handshake: Handshake::NotBegun,
            check: None,
        }
    }
}

impl<R: Copy + Eq> MediaRoute<R> {
    /// The peer's latest choice among the routes that have answered; `None` until one has.
    pub fn current(&self) -> Option<R> {
        self.current
    }

    /// The peer's latest choice, whether or not it has answered.
    pub fn chosen(&self) -> Option<R> {
        self.chosen
    }

    /// Takes the peer's choice. Media keeps its former route until this one has answered.
    pub fn choose(&mut self, route: R) {
        self.chosen = Some(route);
        if self.current != self.chosen && self.answering.contains(&route) {
            self.current = self.chosen;
        }
    }

    /// Notes that a route has answered, as a TCP stream has by its own handshake.
    pub fn confirm(&mut self, route: R) {
        if !self.answering.contains(&route) {
            self.answering.truncate(MAX_ANSWERING - 1);
            self.answering.push_front(route);
        }
        if self.chosen == Some(route) {
            self.current = self.chosen;
        }
    }

    /// Notes the route of a flight of the DTLS handshake.
    pub fn note_flight(&mut self, route: R) {
        self.handshake = match self.handshake {
            Handshake::NotBegun => Handshake::OnOneRoute(route),
            Handshake::OnOneRoute(former) if former == route => self.handshake,
            Handshake::OnOneRoute(_) | Handshake::ProvesNothing => Handshake::ProvesNothing,
        };
    }

    /// Notes that the peer has completed the handshake, which it cannot do without receiving our flights.
    pub fn finish_handshake(&mut self) {
        if let Handshake::OnOneRoute(route) = self.handshake {
            self.confirm(route);
        }
        self.handshake = Handshake::ProvesNothing;
    }

    /// A check for the chosen route, if only that can show that it answers. Call this after each datagram of the peer.
    pub fn poll_check(
        &mut self,
        local: &IceCredentials,
        remote: &IceCredentials,
        now: Instant,
    ) -> Option<(Vec<u8>, R)> {
        let route = self.chosen.filter(|_| self.chosen != self.current)?;
        let awaits_handshake =
            [Handshake::NotBegun, Handshake::OnOneRoute(route)].contains(&self.handshake);
        let is_early = self
            .check
            .as_ref()
            .is_some_and(|check| now < check.sent_at + CHECK_INTERVAL);
        if awaits_handshake || is_early {
            return None;
        }
        // A retransmission keeps its id, or no answer from another continent would ever match.
        let id = self
            .check
            .take()
            .filter(|check| check.route == route)
            .map_or_else(|| TransactionId(rand::random()), |check| check.id);
        self.check = Some(PendingCheck {
            route,
            id,
            sent_at: now,
        });
        Some((request(id, CheckKind::Controlled, local, remote)?, route))
    }

    /// Takes a STUN message that may answer our check. Returns whether it does.
    pub fn receive_answer(&mut self, datagram: &[u8], remote: &IceCredentials) -> bool {
        let answered = self
            .check
            .take_if(|check| is_answer(datagram, check.id, remote));
        answered.map(|check| self.confirm(check.route)).is_some()
    }
}
