use std::collections::HashMap;
use std::io;
use std::net::{SocketAddr, UdpSocket};
use std::os::fd::RawFd;
use std::sync::{Arc, Weak};
use std::time::{Duration, Instant};

use ahash::RandomState;
use nix::sys::epoll::{Epoll, EpollCreateFlags, EpollEvent, EpollFlags};

use crate::rtp_socket::RtpSocket;
use crate::sockets::LegSockets;

/// Packets that arrive within this time after the end of a call were already on their way.
const IN_FLIGHT: Duration = Duration::from_millis(500);
/// Late packets are counted until this time after the end of a call.
const WATCH_TIME: Duration = Duration::from_millis(1500);

/// The ports that a media thread (*shard*) polls, and the call (*leg*) on each. An RTP socket stays here after its
/// call, until the pool of free ports closes it. Packets that still arrive on it are counted as *late*.
pub(crate) struct PortTable {
    pub(crate) epoll: Epoll,
    shard: usize,
    ports: HashMap<RawFd, Entry, RandomState>,
    /// Late packets that have not been reported yet, by socket.
    late: HashMap<RawFd, LatePackets, RandomState>,
}

struct Entry {
    socket: Weak<RtpSocket>,
    user: User,
}

#[derive(Clone, Copy)]
enum User {
    /// An index into the engine's legs.
    Leg(usize),
    Ended {
        cookie: u64,
        at: Instant,
    },
}

/// Packets that arrived after the end of a call.
pub(crate) struct LatePackets {
    pub(crate) cookie: u64,
    pub(crate) source: SocketAddr,
    pub(crate) packets: u64,
    report_at: Instant,
}

/// Identifies a socket in epoll.
#[derive(Clone, Copy)]
pub(crate) struct Token {
    /// The [`RtpSocket::id`] of the RTP socket, or [`Self::SHARED`].
    pub(crate) socket: RawFd,
    pub(crate) is_rtcp: bool,
}

impl Token {
    /// Stands for the shared port, at any address.
    pub(crate) const SHARED: RawFd = -1;

    pub(crate) fn of(event: &EpollEvent) -> Self {
        let [socket @ .., _, _, _, is_rtcp] = event.data().to_be_bytes();
        Self {
            socket: RawFd::from_be_bytes(socket),
            is_rtcp: is_rtcp == 1,
        }
    }

    fn event(self) -> EpollEvent {
        let data = u64::from(self.socket.cast_unsigned()) << 32 | u64::from(self.is_rtcp);
        EpollEvent::new(EpollFlags::EPOLLIN, data)
    }
}

impl PortTable {
    pub(crate) fn new(shard: usize) -> io::Result<Self> {
        Ok(Self {
            epoll: Epoll::new(EpollCreateFlags::EPOLL_CLOEXEC)?,
            shard,
            ports: HashMap::default(),
            late: HashMap::default(),
        })
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.ports.is_empty() && self.late.is_empty()
    }

    /// Assigns sockets to the leg at `index`.
    pub(crate) fn insert(&mut self, sockets: &LegSockets, index: usize) {
        if let Some(claim) = sockets.claim() {
            return claim.port.directory().set_shard(claim.leg, self.shard);
        }
        let rtp = sockets.rtp();
        let id = rtp.id();
        // A socket that has served an earlier call is still registered with epoll.
        if rtp.last_use().shard.replace(self.shard).is_none() {
            self.poll(
                &rtp.udp,
                Token {
                    socket: id,
                    is_rtcp: false,
                },
            );
        }
        self.poll_rtcp(sockets);
        let socket = Arc::downgrade(rtp);
        let user = User::Leg(index);
        self.ports.insert(id, Entry { socket, user });
    }

    pub(crate) fn poll_rtcp(&self, sockets: &LegSockets) {
        if let Some(socket) = sockets.rtcp() {
            let id = sockets.rtp().id();
            self.poll(
                socket,
                Token {
                    socket: id,
                    is_rtcp: true,
                },
            );
        }
    }

    pub(crate) fn poll(&self, socket: &UdpSocket, token: Token) {
        if let Err(error) = self.epoll.add(socket, token.event()) {
            tracing::error!(%error, "a media socket cannot be added to epoll");
        }
    }

    /// Stops polling the sockets of a leg that moves to another shard.
    pub(crate) fn remove(&mut self, sockets: &LegSockets) {
        if sockets.claim().is_some() {
            return;
        }
        let rtp = sockets.rtp();
        self.ports.remove(&rtp.id());
        rtp.last_use().shard = None;
        for socket in sockets.rtcp().into_iter().chain([&rtp.udp]) {
            // Fails only if the socket was never registered.
            let _ = self.epoll.delete(socket);
        }
    }

    /// Notes the end of the call on a port.
    pub(crate) fn end(&mut self, id: RawFd, cookie: u64, at: Instant) {
        if let Some(entry) = self.ports.get_mut(&id) {
            entry.user = User::Ended { cookie, at };
        }
    }

    /// The index of the leg on a port.
    pub(crate) fn leg(&self, id: RawFd) -> Option<usize> {
        match self.ports.get(&id)?.user {
            User::Leg(index) => Some(index),
            User::Ended { .. } => None,
        }
    }

    pub(crate) fn socket(&self, id: RawFd) -> Option<Arc<RtpSocket>> {
        self.ports.get(&id)?.socket.upgrade()
    }

    /// Counts an RTP packet on a port without a leg.
    pub(crate) fn count_late(&mut self, id: RawFd, source: SocketAddr, now: Instant) {
        if let Some(User::Ended { cookie, at }) = self.ports.get(&id).map(|entry| entry.user)
            && (IN_FLIGHT..WATCH_TIME).contains(&(now - at))
        {
            let late = self.late.entry(id).or_insert(LatePackets {
                cookie,
                source,
                packets: 0,
                report_at: at + WATCH_TIME,
            });
            late.source = source;
            late.packets += 1;
        }
    }

    /// Forgets closed sockets, and takes the counts of late packets that are complete.
    pub(crate) fn sweep(&mut self, now: Instant) -> impl Iterator<Item = LatePackets> {
        self.ports
            .retain(|_, entry| entry.socket.strong_count() > 0);
        let complete = self.late.extract_if(move |_, late| late.report_at <= now);
        complete.map(|(_, late)| late)
    }
}
