//! Which connections to a peer still answer, and which of them carries the next request.
//!
//! When a connection stays silent, the copy of a request goes out on a *spare* one. The silent connection is replaced
//! only if the spare answers first, because the peer may just be slow, or accept no connections. Even then it stays open
//! for the responses that other calls expect on it.

use std::collections::VecDeque;
use std::io;
use std::net::{IpAddr, TcpStream};
use std::time::{Duration, Instant};

use nix::sys::socket::{setsockopt, sockopt};
use tandem_sip_proto::{CONNECTION_SILENCE, Flow, Transmit};

use super::{Connection, Connections, peer_key};
use crate::received::Received;

/// The most connections that we keep to one peer. At most one is added in a second, so each has the time to be established.
const MAX_PER_PEER: usize = 8;
/// How long a spare is kept without any response: the life of a transaction.
const SILENT_SPARE_TIMEOUT: Duration = Duration::from_secs(32);
/// How long a spare is kept after its last response. That may have been a provisional one, of a call that still rings.
const IDLE_SPARE_TIMEOUT: Duration = Duration::from_secs(300);
/// The most ACKs that a connection keeps. The loss of further ones is repaired when the peer repeats its 2xx.
const MAX_RECENT_ACKS: usize = 64;

/// The kernel's timers for a connection. It closes one whose data or keep-alives have no acknowledgement by
/// `user_timeout_ms`. That time counts from the last input for keep-alives, so it leaves room for several.
#[derive(Clone, Copy)]
struct KernelTimers {
    idle_s: u32,
    interval_s: u32,
    user_timeout_ms: u32,
}

/// For connections that we open. The keep-alives also keep the entries of firewalls, and no request is delivered after its
/// transaction has ended.
const OWN_TIMERS: KernelTimers = KernelTimers {
    idle_s: 20,
    interval_s: 4,
    user_timeout_ms: 32_000,
};
/// For connections that peers open. A mobile phone wakes its radio for each keep-alive, and must outlast a tunnel.
const ACCEPTED_TIMERS: KernelTimers = KernelTimers {
    idle_s: 120,
    interval_s: 15,
    user_timeout_ms: 180_000,
};
/// The user timeout of a replaced connection. If its requests were never acknowledged, the kernel must not deliver them
/// when the path returns: their calls may be over by then, and the callees would ring again.
const REPLACED_USER_TIMEOUT_MS: u32 = 1000;

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
enum Standing {
    InUse,
    /// Opened for the copy of a request.
    Spare,
    /// Silent, but in use until a spare answers.
    Suspect,
    /// Gets no requests, unless a message arrives on it after all.
    Replaced,
    /// Closed by the peer. Its last messages are being handled.
    Ended,
}

/// The evidence that a connection works, or has fallen silent.
pub(super) struct Liveness {
    standing: Standing,
    opened_at: Instant,
    /// The arrival of the last response.
    answered_at: Option<Instant>,
    /// The suspect connections that this one replaces with its next response.
    suspects: Vec<u64>,
    /// An ACK gets no response, so only a reset shortly afterwards shows that it was lost.
    recent_acks: VecDeque<(Instant, Transmit)>,
}

impl Liveness {
    pub(super) fn new(now: Instant) -> Self {
        Self {
            standing: Standing::InUse,
            opened_at: now,
            answered_at: None,
            suspects: Vec::new(),
            recent_acks: VecDeque::new(),
        }
    }

    pub(super) fn is_needless_spare(&self, now: Instant) -> bool {
        let kept_until = match self.answered_at {
            Some(at) => at + IDLE_SPARE_TIMEOUT,
            None => self.opened_at + SILENT_SPARE_TIMEOUT,
        };
        self.standing == Standing::Spare && now > kept_until
    }

    /// Of the connections to one peer, the one with the highest rank is used, and the one with the lowest is closed.
    fn rank(&self) -> impl Ord + use<> {
        (
            self.standing != Standing::Spare,
            self.answered_at,
            self.opened_at,
        )
    }

    /// Whether the connection is so young, or has answered so recently, that a new one would be no better.
    fn is_fresh(&self, now: Instant) -> bool {
        now < self.answered_at.unwrap_or(self.opened_at) + CONNECTION_SILENCE
    }
}

/// Turns on the kernel's keep-alives and its user timeout.
pub(super) fn set_kernel_timers(stream: &TcpStream, is_own: bool) -> io::Result<()> {
    let timers = if is_own { OWN_TIMERS } else { ACCEPTED_TIMERS };
    setsockopt(stream, sockopt::TcpKeepIdle, &timers.idle_s)?;
    setsockopt(stream, sockopt::TcpKeepInterval, &timers.interval_s)?;
    setsockopt(stream, sockopt::TcpUserTimeout, &timers.user_timeout_ms)?;
    Ok(setsockopt(stream, sockopt::KeepAlive, &true)?)
}

impl Connection {
    /// Whether this node has opened it.
    pub(crate) fn is_own(&self) -> bool {
        self.key.is_some()
    }

    pub(crate) fn takes_requests(&self) -> bool {
        !matches!(self.liveness.standing, Standing::Replaced | Standing::Ended)
    }

    pub(crate) fn is_replaced(&self) -> bool {
        self.liveness.standing == Standing::Replaced
    }

    /// The time until which it counts as answering, if that is in the future.
    pub(crate) fn answers_until(&self, now: Instant) -> Option<Instant> {
        Some(self.liveness.answered_at? + CONNECTION_SILENCE).filter(|until| now < *until)
    }

    pub(crate) fn mark_spare(&mut self) {
        self.liveness.standing = Standing::Spare;
    }

    /// Keeps a spare open, because a request now depends on it.
    pub(crate) fn promote(&mut self) {
        if self.liveness.standing == Standing::Spare {
            self.liveness.standing = Standing::InUse;
        }
    }

    pub(crate) fn mark_ended(&mut self) {
        self.liveness.standing = Standing::Ended;
    }

    pub(crate) fn note_ack(&mut self, ack: Transmit, now: Instant) {
        let acks = &mut self.liveness.recent_acks;
        acks.retain(|(sent_at, _)| now < *sent_at + CONNECTION_SILENCE);
        if acks.len() < MAX_RECENT_ACKS {
            acks.push_back((now, ack));
        }
    }

    /// The ACKs that the peer may not have read, if this error is a reset.
    pub(crate) fn take_lost_acks(&mut self, error: &io::Error, now: Instant) -> Vec<Transmit> {
        let is_reset = matches!(
            error.kind(),
            io::ErrorKind::ConnectionReset | io::ErrorKind::BrokenPipe
        );
        self.liveness
            .recent_acks
            .drain(..)
            .filter(|(sent_at, _)| is_reset && now < *sent_at + CONNECTION_SILENCE)
            .map(|(_, ack)| ack)
            .collect()
    }

    fn mark_replaced(&mut self) {
        self.liveness.standing = Standing::Replaced;
        // Without it, the ordinary user timeout applies.
        let _ = setsockopt(
            &self.stream,
            sockopt::TcpUserTimeout,
            &REPLACED_USER_TIMEOUT_MS,
        );
    }

    fn mark_alive(&mut self) {
        if self.is_replaced() {
            // A connection that times out too early is only replaced again.
            let _ = set_kernel_timers(&self.stream, self.is_own());
        }
        if matches!(
            self.liveness.standing,
            Standing::Suspect | Standing::Replaced
        ) {
            self.liveness.standing = Standing::InUse;
        }
    }
}

impl Connections {
    /// The best connection that we opened from `source` to the peer of this flow.
    pub(crate) fn opened_to(&self, flow: &Flow, source: IpAddr) -> Option<u64> {
        self.all_opened_to(flow, source)
            .filter(|(_, connection)| connection.takes_requests())
            .max_by_key(|(_, connection)| connection.liveness.rank())
            .map(|(id, _)| id)
    }

    /// Like [`Self::opened_to`], for a request whose connection has failed. All such requests of one second share a new
    /// connection.
    pub(crate) fn fresh_to(&self, flow: &Flow, source: IpAddr, now: Instant) -> Option<u64> {
        self.all_opened_to(flow, source)
            .filter(|(_, one)| one.takes_requests() && one.liveness.is_fresh(now))
            .max_by_key(|(_, connection)| connection.liveness.rank())
            .map(|(id, _)| id)
    }

    /// The connection to close before another one is opened to this peer.
    pub(crate) fn excess_to(&self, flow: &Flow, source: IpAddr) -> Option<u64> {
        if self.all_opened_to(flow, source).count() < MAX_PER_PEER {
            return None;
        }
        self.all_opened_to(flow, source)
            .min_by_key(|(_, connection)| connection.liveness.rank())
            .map(|(id, _)| id)
    }

    fn all_opened_to(
        &self,
        flow: &Flow,
        source: IpAddr,
    ) -> impl Iterator<Item = (u64, &Connection)> {
        self.by_peer
            .get(&peer_key(flow, source))
            .into_iter()
            .flatten()
            .filter_map(|id| Some((*id, self.by_id.get(id)?)))
    }

    /// Lets `successor` replace `silent`, if it is the first of the two to answer.
    pub(crate) fn suspect(&mut self, silent: u64, successor: u64) {
        if let Some(connection) = self.get_mut(silent).filter(|one| one.takes_requests()) {
            connection.liveness.standing = Standing::Suspect;
        }
        if let Some(connection) = self.get_mut(successor)
            && !connection.liveness.suspects.contains(&silent)
        {
            connection.liveness.suspects.push(silent);
        }
    }

    /// Takes messages as signs of life. Only a response proves that our requests arrive.
    pub(crate) fn note_received(&mut self, id: u64, received: &[Received], now: Instant) {
        let Some(connection) = self.get_mut(id).filter(|_| !received.is_empty()) else {
            return;
        };
        connection.mark_alive();
        let is_response =
            |one: &Received| matches!(one, Received::Message(message) if !message.is_request());
        if !received.iter().any(is_response) {
            return;
        }
        connection.liveness.answered_at = Some(now);
        for suspect in std::mem::take(&mut connection.liveness.suspects) {
            match self.get_mut(suspect) {
                Some(silent) if silent.liveness.standing == Standing::Suspect => {
                    tracing::debug!(
                        connection = suspect,
                        by = id,
                        "a silent SIP connection was replaced"
                    );
                    silent.mark_replaced();
                }
                // It has answered first, so the peer was only slow.
                Some(slow) if slow.takes_requests() => continue,
                Some(_) | None => {}
            }
            if let Some(successor) = self.get_mut(id) {
                successor.promote();
            }
        }
    }
}
