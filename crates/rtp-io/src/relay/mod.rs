//! Relays the audio of calls and the tracks of WebRTC clients between nodes, encrypted, over one UDP port on each node.

mod datagrams;
mod seal;

use std::collections::HashMap;
use std::io;
use std::net::{SocketAddr, UdpSocket};
use std::os::fd::AsRawFd as _;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::thread::JoinHandle;
use std::time::{Duration, Instant};

use ahash::RandomState;
use nix::sys::socket::{MsgFlags, SockaddrStorage, recv, sendto, setsockopt, sockopt};
use tandem_rtp_proto::Codec;

use crate::command::Command;
use crate::engine::raise_priority;
use crate::{LegId, Media, MediaEvents};
pub use datagrams::{DatagramSession, DatagramSink};
pub(crate) use seal::{Frame, Kind, MediaFormat};
use seal::{LONGEST, LONGEST_DATAGRAM, Opener, Sealer, session_of};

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
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct RelayConfig {
    /// The UDP address to bind.
    pub listen: SocketAddr,
    /// The address that other nodes send to. Default: the bound address.
    pub announced: Option<SocketAddr>,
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

/// A handle to the relay port of this node. A clone is another handle to the same port.
#[derive(Clone)]
pub struct Relay {
    shared: Arc<Shared>,
    media: Media,
}

/// Owns the thread that reads the port.
pub struct RelayOwner {
    shared: Arc<Shared>,
    thread: JoinHandle<()>,
}

struct Shared {
    socket: UdpSocket,
    announced: SocketAddr,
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
enum Destination {
    Leg(LegId),
    Sink(Arc<dyn DatagramSink>),
}

/// This node's end of a session. The leg owns it; dropping it ends the session.
pub(crate) struct RelayEnd {
    shared: Arc<Shared>,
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

impl Relay {
    /// Binds the port and starts the thread that reads it.
    ///
    /// # Errors
    /// The port is in use, the system cannot start a thread, or the address to announce has no specific IP address or
    /// port.
    pub fn start(config: RelayConfig, media: Media) -> io::Result<(Self, RelayOwner)> {
        let socket = UdpSocket::bind(config.listen)?;
        socket.set_read_timeout(Some(SHUTDOWN_CHECK))?;
        setsockopt(&socket, sockopt::RcvBuf, &SOCKET_BUFFER)?;
        setsockopt(&socket, sockopt::SndBuf, &SOCKET_BUFFER)?;
        let announced = match config.announced {
            Some(announced) => announced,
            None => socket.local_addr()?,
        };
        if announced.ip().is_unspecified() || announced.port() == 0 {
            let text = "the relay listens on all addresses: set cluster.advertised to the address for other nodes";
            return Err(io::Error::new(io::ErrorKind::InvalidInput, text));
        }
        let shared = Arc::new(Shared {
            socket,
            announced,
            sessions: Mutex::default(),
            counters: RelayCounters::default(),
            is_over: AtomicBool::new(false),
        });
        let reader = (Arc::clone(&shared), media.clone());
        let builder = std::thread::Builder::new().name("rtp-relay".to_owned());
        let thread = builder.spawn(move || reader.0.run(&reader.1))?;
        let owner = RelayOwner {
            shared: Arc::clone(&shared),
            thread,
        };
        Ok((Self { shared, media }, owner))
    }

    /// The address that other nodes send to.
    #[must_use]
    pub fn address(&self) -> SocketAddr {
        self.shared.announced
    }

    /// Counters since the start.
    #[must_use]
    pub fn counters(&self) -> &RelayCounters {
        &self.shared.counters
    }

    /// The number of open sessions.
    #[must_use]
    pub fn sessions(&self) -> usize {
        self.shared.locked().len()
    }

    /// The time since the last packet of a session; `None` before the first one, and for an unknown session.
    #[must_use]
    pub fn silence(&self, session: u64) -> Option<Duration> {
        Some(self.shared.locked().get(&session)?.received_at?.elapsed())
    }

    /// On the caller's gateway: relays the leg's audio to and from the room's node. Has no effect on a closed leg.
    ///
    /// # Errors
    /// [`NoSession`].
    pub fn attach(&self, leg: LegId, session: &RelaySession) -> Result<(), NoSession> {
        let end = self
            .shared
            .begin(Destination::Leg(leg), session, RelaySide::Gateway)?;
        self.media.attach(leg, Box::new(end));
        Ok(())
    }

    /// On the room's node: opens a leg for a caller on another node. It sends and receives immediately. `events`
    /// receives its events, including [`crate::MediaEvent::RelayLost`] when the gateway no longer sends anything.
    ///
    /// # Errors
    /// [`NoSession`].
    pub fn open(
        &self,
        session: &RelaySession,
        codec: Codec,
        cookie: u64,
        events: Arc<dyn MediaEvents>,
    ) -> Result<LegId, NoSession> {
        let leg = self.media.next_leg();
        let end = self
            .shared
            .begin(Destination::Leg(leg), session, RelaySide::Room)?;
        let relayed = RelayedLeg {
            end: Some(end),
            codec,
            cookie,
            events,
        };
        self.media.open_relayed(leg, Box::new(relayed));
        Ok(leg)
    }

    /// On the room's node: continues a leg of [`Self::open`] with another session, and ends its former one.
    ///
    /// # Errors
    /// [`NoSession`].
    pub fn reopen(&self, leg: LegId, session: &RelaySession) -> Result<(), NoSession> {
        let end = self
            .shared
            .begin(Destination::Leg(leg), session, RelaySide::Room)?;
        self.media.attach(leg, Box::new(end));
        Ok(())
    }
}

impl RelayOwner {
    /// Ends the thread and joins it. Open sessions receive nothing afterwards.
    pub fn shutdown(self) {
        self.shared.is_over.store(true, Ordering::Relaxed);
        if self.thread.join().is_err() {
            tracing::error!("the relay thread panicked");
        }
    }
}

impl Shared {
    fn begin(
        self: &Arc<Self>,
        destination: Destination,
        session: &RelaySession,
        side: RelaySide,
    ) -> Result<RelayEnd, NoSession> {
        // Both ends are here after this node has taken over a call of one of its rooms. They then need different ids.
        let down_id = if session.peer == self.announced {
            !session.id
        } else {
            session.id
        };
        let (up, down) = (
            (session.id, &session.keys.up),
            (down_id, &session.keys.down),
        );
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
            shared: Arc::clone(self),
            id,
            peer: session.peer,
            sealer: Sealer::new(send_key, send_id),
        })
    }

    fn run(&self, media: &Media) {
        raise_priority();
        // One octet longer than any valid packet, so that longer packets can be detected.
        let mut space = [0; LONGEST_DATAGRAM + 1];
        while !self.is_over.load(Ordering::Relaxed) {
            // Errors are ignored: they are the read timeout, or ICMP errors of a node that is gone, whose session times
            // out.
            let mut received = self.socket.recv(&mut space);
            while let Ok(count) = received {
                self.take(&mut space[..count], media);
                let waiting = recv(self.socket.as_raw_fd(), &mut space, MsgFlags::MSG_DONTWAIT);
                received = waiting.map_err(io::Error::from);
            }
            std::thread::sleep(READ_PAUSE);
        }
    }

    fn take(&self, packet: &mut [u8], media: &Media) {
        let count = |counter: &AtomicU64| {
            counter.fetch_add(1, Ordering::Relaxed);
        };
        let at = Instant::now();
        let mut sessions = self.locked();
        let Some(session) = session_of(packet).and_then(|id| sessions.get_mut(&id)) else {
            return count(&self.counters.foreign);
        };
        let is_delivered = match &session.destination {
            &Destination::Leg(leg) => {
                let Some(frame) = session.opener.open(packet) else {
                    return count(&self.counters.refused);
                };
                session.received_at = Some(at);
                drop(sessions);
                media.deliver(
                    leg,
                    Command::Relayed(leg, Box::new(RelayedFrame { frame, at })),
                )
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
        self.sessions.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl RelayEnd {
    /// Sends a frame with `payload` instead of its own.
    pub(crate) fn send(&mut self, frame: &Frame, payload: &[u8]) {
        let mut space = [0; LONGEST];
        if let Some(packet) = self.sealer.seal(frame, payload, &mut space) {
            self.transmit(packet);
        }
    }

    fn transmit(&self, packet: &[u8]) {
        // A packet that the kernel does not accept immediately is lost: a media thread must not wait.
        let _ = sendto(
            self.shared.socket.as_raw_fd(),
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
        self.shared.locked().remove(&self.id);
    }
}
