//! Chooses the RTP port for a new call. A released port is in *quarantine* for a while, because the former peer may
//! still be sending to it. `take` prefers, in this order: an open socket after its quarantine, if there are enough to
//! draw one at random; a port without a socket; any open socket after its quarantine; and an open socket that has
//! received nothing, after a short quarantine.

use std::collections::{HashSet, VecDeque};
use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::{Duration, Instant};

use crate::rtp_socket::RtpSocket;

/// How long a port that another process uses is skipped. Trying one costs a call a few microseconds.
const SKIP_TIME: Duration = Duration::from_secs(60);
/// After a search has failed, further calls are rejected without a search for this long, unless a port is released.
pub(super) const SEARCH_PAUSE: Duration = Duration::from_secs(1);
/// How long the socket of a free port stays open.
pub(crate) const KEEP_TIME: Duration = Duration::from_secs(4);
/// The quarantine of a port that has received nothing, if no other port is free.
pub(super) const SHORT_QUARANTINE: Duration = Duration::from_millis(200);
/// An open socket is drawn from this many, so that a caller cannot tell which call gets its port next.
pub(super) const CHOICES: usize = 32;

/// The free ports. Each queue has the oldest first. No method makes a system call, because the pool is locked.
#[derive(Default)]
pub(super) struct Pool {
    quarantine: Duration,
    /// The limit of `open` and `noisy` together.
    pub(super) max_open: usize,
    /// Ports that calls of other nodes have at the floating address of this pool.
    pub(super) kept_free: HashSet<u16>,
    /// Ports without a socket, each with the start of its quarantine; `None` if it was never used.
    pub(super) closed: VecDeque<(u16, Option<Instant>)>,
    /// Sockets of ended calls, each with the start of its quarantine.
    open: VecDeque<(Arc<RtpSocket>, Instant)>,
    /// Sockets from `open` that were denied the short quarantine, because they have received packets.
    noisy: VecDeque<(Arc<RtpSocket>, Instant)>,
    /// Ports that other processes use, with the time when that was noticed.
    pub(super) taken: VecDeque<(u16, Instant)>,
    /// When a search last found no free port.
    exhausted_at: Option<Instant>,
    pub(super) in_use: usize,
    /// The ports of the range, in any state.
    pub(super) size: usize,
    /// The DSCP of new sockets. It is kept here, because every leg has a handle of the pool.
    pub(super) dscp: u8,
}

pub(super) enum FreePort {
    Open(Arc<RtpSocket>),
    Closed(u16),
}

impl Pool {
    pub(super) fn new(ports: Vec<u16>, quarantine: Duration, max_open: usize) -> Self {
        Self {
            quarantine,
            max_open,
            size: ports.len(),
            closed: ports.into_iter().map(|port| (port, None)).collect(),
            ..Self::default()
        }
    }

    /// Takes a port whose quarantine is over, or else one that has received nothing.
    pub(super) fn take(&mut self, now: Instant) -> Option<FreePort> {
        let is_over = |since: Instant| now - since >= self.quarantine;
        if self
            .open
            .get(CHOICES - 1)
            .is_some_and(|(_, since)| is_over(*since))
        {
            let (socket, _) = self.open.remove(rand::random_range(..CHOICES))?;
            return Some(FreePort::Open(socket));
        }
        while let Some((port, since)) = self
            .taken
            .pop_front_if(|(_, since)| now - *since >= SKIP_TIME)
        {
            self.closed.push_back((port, Some(since)));
        }
        if let Some((port, _)) = self
            .closed
            .pop_front_if(|(_, since)| since.is_none_or(is_over))
        {
            return Some(FreePort::Closed(port));
        }
        if let Some((socket, _)) = self.noisy.pop_front_if(|(_, since)| is_over(*since)) {
            return Some(FreePort::Open(socket));
        }
        let short = SHORT_QUARANTINE.min(self.quarantine);
        loop {
            let (socket, since) = self.open.pop_front_if(|(_, since)| now - *since >= short)?;
            if is_over(since) || !socket.has_received.load(Ordering::Relaxed) {
                return Some(FreePort::Open(socket));
            }
            self.noisy.push_back((socket, since));
        }
    }

    /// Whether [`Self::take`] would succeed more than `count` times.
    pub(super) fn has_more_than(&self, count: usize, now: Instant) -> bool {
        let is_over = |since: Instant| now - since >= self.quarantine;
        let rested = self
            .closed
            .partition_point(|(_, since)| since.is_none_or(is_over))
            + self.noisy.partition_point(|(_, since)| is_over(*since));
        let Some(lacking) = count.checked_sub(rested) else {
            return true;
        };
        self.open
            .iter()
            .take_while(|(_, since)| now - *since >= SHORT_QUARANTINE.min(self.quarantine))
            .filter(|(socket, since)| {
                is_over(*since) || !socket.has_received.load(Ordering::Relaxed)
            })
            .nth(lacking)
            .is_some()
    }

    /// Takes this port if it has no socket, and returns whether it was free. The quarantine does not count, because a call
    /// may return to its own port.
    pub(super) fn take_closed(&mut self, port: u16) -> bool {
        if let Some(index) = self.closed.iter().position(|(free, _)| *free == port) {
            return self.closed.remove(index).is_some();
        }
        let index = self.taken.iter().position(|(free, _)| *free == port);
        index.and_then(|index| self.taken.remove(index)).is_some()
    }

    /// Takes a port that was last used by another process.
    pub(super) fn retry(&mut self, now: Instant) -> Option<FreePort> {
        let may_search = !self.is_search_paused(now);
        let (port, _) = self.taken.pop_front_if(|_| may_search)?;
        Some(FreePort::Closed(port))
    }

    pub(super) fn pause_search(&mut self, now: Instant) {
        if !self.is_search_paused(now) {
            self.exhausted_at = Some(now);
        }
    }

    fn is_search_paused(&self, now: Instant) -> bool {
        self.exhausted_at.is_some_and(|at| now - at < SEARCH_PAUSE)
    }

    /// Begins the quarantine of a port. Only a polled socket stays open: any other would store packets for the next
    /// call.
    pub(super) fn release(&mut self, socket: &Arc<RtpSocket>, now: Instant) {
        self.in_use -= 1;
        if socket.last_use().shard.is_some() && self.open.len() + self.noisy.len() < self.max_open {
            self.open.push_back((Arc::clone(socket), now));
        } else {
            self.release_closed(socket.address.port(), now);
        }
    }

    pub(super) fn release_closed(&mut self, port: u16, since: Instant) {
        self.closed.push_back((port, Some(since)));
    }

    /// Takes a socket that has been free for [`KEEP_TIME`], with the start of its quarantine.
    pub(super) fn take_expired(&mut self, now: Instant) -> Option<(Arc<RtpSocket>, Instant)> {
        [&mut self.noisy, &mut self.open]
            .into_iter()
            .find_map(|sockets| sockets.pop_front_if(|(_, since)| now - *since >= KEEP_TIME))
    }
}
