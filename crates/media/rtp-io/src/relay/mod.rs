//! The sessions that carry the audio of calls and the tracks of WebRTC clients between nodes, encrypted, over one UDP
//! port on each node. [`Relay`](crate::Relay) opens them.
//!
//! A *session* serves one call or client. It connects the *gateway*, the node that the caller is connected to, with the
//! node of the caller's room. The two agree on its id and keys beforehand, and each packet names its session.

mod datagrams;
mod seal;

use std::collections::HashMap;
use std::io;
use std::net::{SocketAddr, UdpSocket};
use std::os::fd::AsRawFd as _;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::sync::{Arc, Mutex, MutexGuard};
use std::time::{Duration, Instant};

use ahash::RandomState;
use nix::sys::socket::{MsgFlags, SockaddrStorage, recv, sendto, setsockopt, sockopt};
use seal::{MAX_AUDIO_PACKET_LEN, MAX_DATAGRAM_LEN, Opener, Sealer, session_of};
use tandem_dns::ResolvedAddress;
use tandem_rtp_proto::Codec;
use tandem_tasks::lock;

use crate::priority::raise_priority;
use crate::{LegId, MediaEvents};

pub use datagrams::{DatagramSession, DatagramSink};
pub(crate) use seal::{Frame, Kind, MAX_PAYLOAD_LEN, MediaFormat};

/// Silence of the other node until a relayed leg is lost. A working node sends every 20 ms, or every 500 ms if
/// there is no audio.
pub const RELAY_TIMEOUT: Duration = Duration::from_secs(3);
/// Interval of keep-alives while there is no audio.
pub(crate) const KEEP_ALIVE_INTERVAL: Duration = Duration::from_millis(500);
/// The most sessions of a node.
pub const SESSION_BOUND: usize = 65_536;
/// How often the thread checks for shutdown while no packets arrive.
const SHUTDOWN_CHECK: Duration = Duration::from_millis(200);
/// Octets of each buffer of the socket, if the system allows them. The keyframes of videos arrive in bursts.
const SOCKET_BUFFER: usize = 4 << 20;

/// Pause between two reads of the socket. Waking up for each packet would cost more than all other work of the relay.
const READ_PAUSE: Duration = Duration::from_millis(1);

/// The relay port of this node.
#[derive(Clone, Debug)]
pub struct RelayConfig {
    /// The UDP address to bind.
    pub listen: SocketAddr,
    /// The address that other nodes send to. Default: the bound address.
    pub announced: Option<ResolvedAddress>,
}

/// The keys of a session, one for each direction. They are only transmitted over TLS between the nodes.
#[derive(Clone, Copy, PartialEq, Eq)]
pub struct RelayKeys {
    /// From the caller's gateway to the room's node.
    pub up: [u8; 16],
    /// From the room's node to the caller's gateway.
    pub down: [u8; 16],
}

impl RelayKeys {
    /// New keys, which must serve one session only.
    #[must_use]
    pub fn random() -> Self {
        Self {
            up: rand::random(),
            down: rand::random(),
        }
    }
}

/// The session of one relayed call or connection, identical on both nodes except for `peer`.
#[derive(Clone, Copy, PartialEq, Eq)]
pub struct RelaySession {
    /// Random, and the same on both nodes.
    pub id: u64,
    pub keys: RelayKeys,
    /// The relay address of the other node.
    pub peer: SocketAddr,
}

/// No session can be created: its id is already in use, or the limit of [`SESSION_BOUND`] is reached.
#[derive(Clone, Copy, PartialEq, Eq, Debug, thiserror::Error)]
#[error("the relay has too many sessions, or one with the same id")]
pub struct NoSession;

/// Counters of the relay port.
#[derive(Default, Debug)]
pub struct RelayCounters {
    /// Valid packets.
    pub opened: AtomicU64,
    /// Packets of unknown sessions.
    pub foreign: AtomicU64,
    /// Packets that were forged, truncated or replayed.
    pub refused: AtomicU64,
    /// Packets dropped because the queue of the media thread was full.
    pub dropped: AtomicU64,
}

/// The UDP socket of the relay port, and its sessions.
pub(crate) struct RelaySocket {
    udp: UdpSocket,
    bound: SocketAddr,
    announced: ResolvedAddress,
    sessions: Mutex<HashMap<u64, Session, RandomState>>,
    counters: RelayCounters,
    is_over: AtomicBool,
}

/// An end of a session.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum RelaySide {
    /// The node that the caller or the client is connected to.
    Gateway,
    Room,
}

struct Session {
    destination: Destination,
    opener: Opener,
    received_at: Option<Instant>,
}

/// The receiver of a session's packets on this node.
pub(crate) enum Destination {
    Leg(LegId),
    Sink(Arc<dyn DatagramSink>),
}

/// This node's end of a session. The leg owns it; dropping it ends the session.
pub(crate) struct RelayEnd {
    socket: Arc<RelaySocket>,
    id: u64,
    peer: SocketAddr,
    sealer: Sealer,
}

/// A received frame and its time of arrival.
pub(crate) struct RelayedFrame {
    pub(crate) frame: Frame,
    pub(crate) at: Instant,
}

/// The initial settings of a leg whose caller is connected to another node.
pub(crate) struct RelayedLeg {
    /// `None` for a track of a WebRTC participant.
    pub(crate) end: Option<RelayEnd>,
    pub(crate) codec: Codec,
    /// An opaque value that is returned with every event of the leg.
    pub(crate) cookie: u64,
    pub(crate) events: Arc<dyn MediaEvents>,
}

impl RelaySocket {
    pub(crate) fn bind(config: RelayConfig) -> io::Result<Self> {
        let udp = UdpSocket::bind(config.listen)?;
        udp.set_read_timeout(Some(SHUTDOWN_CHECK))?;
        setsockopt(&udp, sockopt::RcvBuf, &SOCKET_BUFFER)?;
        setsockopt(&udp, sockopt::SndBuf, &SOCKET_BUFFER)?;
        let bound = udp.local_addr()?;
        let announced = config.announced.unwrap_or_else(|| bound.into());
        // Other nodes send to exactly this address, wherever our packets come from.
        let is_unusable =
            |address: SocketAddr| address.ip().is_unspecified() || address.port() == 0;
        if announced.current().is_some_and(is_unusable) {
            let text = "the relay listens on all addresses: set cluster.advertised to the address for other nodes";
            return Err(io::Error::new(io::ErrorKind::InvalidInput, text));
        }
        Ok(Self {
            udp,
            bound,
            announced,
            sessions: Mutex::default(),
            counters: RelayCounters::default(),
            is_over: AtomicBool::new(false),
        })
    }

    pub(crate) fn announced(&self) -> SocketAddr {
        self.announced.current().unwrap_or(self.bound)
    }

    pub(crate) fn counters(&self) -> &RelayCounters {
        &self.counters
    }

    pub(crate) fn sessions(&self) -> usize {
        self.locked().len()
    }

    /// The time since the last packet of a session.
    pub(crate) fn silence(&self, session: u64) -> Option<Duration> {
        Some(self.locked().get(&session)?.received_at?.elapsed())
    }

    /// Makes [`Self::run`] return within [`SHUTDOWN_CHECK`].
    pub(crate) fn stop(&self) {
        self.is_over.store(true, Ordering::Relaxed);
    }

    /// Opens this node's end of a session.
    pub(crate) fn begin(
        self: &Arc<Self>,
        destination: Destination,
        session: &RelaySession,
        side: RelaySide,
    ) -> Result<RelayEnd, NoSession> {
        // Both ends are here after this node has taken over a call of one of its rooms. They then need different ids.
        let down_id = if session.peer == self.announced() {
            !session.id
        } else {
            session.id
        };
        let up = (session.id, &session.keys.up);
        let down = (down_id, &session.keys.down);
        let ((send_id, send_key), (id, receive_key)) = match side {
            RelaySide::Gateway => (up, down),
            RelaySide::Room => (down, up),
        };
        let mut sessions = self.locked();
        if sessions.len() >= SESSION_BOUND || sessions.contains_key(&id) {
            return Err(NoSession);
        }
        let opener = Opener::new(receive_key);
        sessions.insert(
            id,
            Session {
                destination,
                opener,
                received_at: None,
            },
        );
        Ok(RelayEnd {
            socket: Arc::clone(self),
            id,
            peer: session.peer,
            sealer: Sealer::new(send_key, send_id),
        })
    }

    /// Reads the socket until [`Self::stop`]. `deliver` takes the audio for a leg, and returns `false` if it had to drop it.
    pub(crate) fn run(&self, deliver: impl Fn(LegId, RelayedFrame) -> bool) {
        raise_priority();
        // One octet longer than any valid packet, so that longer packets can be detected.
        let mut space = [0; MAX_DATAGRAM_LEN + 1];
        while !self.is_over.load(Ordering::Relaxed) {
            // Errors are ignored: they are the read timeout, or ICMP errors of a node that is gone, whose session times
            // out.
            let mut received = self.udp.recv(&mut space);
            while let Ok(count) = received {
                self.take(&mut space[..count], &deliver);
                let waiting = recv(self.udp.as_raw_fd(), &mut space, MsgFlags::MSG_DONTWAIT);
                received = waiting.map_err(io::Error::from);
            }
            std::thread::sleep(READ_PAUSE);
        }
    }

    fn take(&self, packet: &mut [u8], deliver: impl Fn(LegId, RelayedFrame) -> bool) {
        let count = |counter: &AtomicU64| {
            counter.fetch_add(1, Ordering::Relaxed);
        };
        let at = Instant::now();
        let mut sessions = self.locked();
        // Packets of unknown sessions are dropped before any decryption, so that they cost little.
        let Some(session) = session_of(packet).and_then(|id| sessions.get_mut(&id)) else {
            return count(&self.counters.foreign);
        };
        let is_delivered = match &session.destination {
            &Destination::Leg(leg) => {
                let Some(frame) = session.opener.open(packet) else {
                    return count(&self.counters.refused);
                };
                session.received_at = Some(at);
                // Delivery takes the router's lock. A command that is dropped under that lock ends its session, which
                // takes the lock of `sessions`. Holding both here could deadlock.
                drop(sessions);
                deliver(leg, RelayedFrame { frame, at })
            }
            Destination::Sink(sink) => {
                let Some(contents) = session.opener.decrypt(packet) else {
                    return count(&self.counters.refused);
                };
                session.received_at = Some(at);
                let sink = Arc::clone(sink);
                drop(sessions);
                sink.datagram(contents)
            }
        };
        if !is_delivered {
            count(&self.counters.dropped);
        }
        count(&self.counters.opened);
    }

    fn locked(&self) -> MutexGuard<'_, HashMap<u64, Session, RandomState>> {
        lock(&self.sessions)
    }
}

impl RelayEnd {
    /// Sends a frame with `payload` instead of its own.
    pub(crate) fn send(&mut self, frame: &Frame, payload: &[u8]) {
        let mut space = [0; MAX_AUDIO_PACKET_LEN];
        if let Some(packet) = self.sealer.seal(frame, payload, &mut space) {
            self.transmit(packet);
        }
    }

    fn transmit(&self, packet: &[u8]) {
        // A packet that the kernel does not accept immediately is lost: a media thread must not wait.
        let _ = sendto(
            self.socket.udp.as_raw_fd(),
            packet,
            &SockaddrStorage::from(self.peer),
            MsgFlags::MSG_DONTWAIT,
        );
    }

    pub(crate) fn peer(&self) -> SocketAddr {
        self.peer
    }
}

impl Drop for RelayEnd {
    fn drop(&mut self) {
        self.socket.locked().remove(&self.id);
    }
}
