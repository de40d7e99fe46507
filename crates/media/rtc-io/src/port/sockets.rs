//! The UDP socket and the TCP port of all WebRTC clients. Their thread works in *rounds*, each of which reads the
//! waiting datagrams. With many connections it begins only one round in each *tick* of 5 ms.

use std::io;
use std::net::{TcpListener, UdpSocket};
use std::time::{Duration, Instant};

use nix::sys::epoll::{Epoll, EpollCreateFlags, EpollEvent, EpollFlags, EpollTimeout};
use nix::sys::socket::{setsockopt, sockopt};
use tandem_rtp_io::queue::Receiver;
use tandem_rtp_io::{BATCH, BatchSender, ReceiveBatch};

use super::route::{MAX_DATAGRAM_LEN, Route};
use super::tcp::TcpPort;
use crate::stun::answer_probe;

/// With more than this many connections, a thread collects their datagrams for a tick, as waking for each costs more.
pub(super) const FEW_PEERS: usize = 2;
/// The shortest interval between two rounds of a thread with more connections.
pub(crate) const TICK: Duration = Duration::from_millis(5);
/// Datagrams read in one tick at most, so that timers and commands are never delayed for long.
const MAX_DATAGRAMS: usize = 4096;
/// More datagrams than this in one round, beyond two for each connection, are a flood. The smallest buffer of a socket holds
/// about 100.
const FLOOD_DATAGRAMS: usize = 32;
/// Octets of each buffer of the UDP socket, if the system allows them. Its default holds one tick of 1,000 clients.
const SOCKET_BUFFER: usize = 4 << 20;
/// The epoll tokens.
const UDP: u64 = 0;
const TCP: u64 = 1;
const COMMANDS: u64 = 2;

/// The sockets that all connections share. None of them blocks.
pub(crate) struct Sockets {
    udp: UdpSocket,
    is_ipv4: bool,
    received: ReceiveBatch<MAX_DATAGRAM_LEN>,
    unsent: BatchSender,
    tcp: TcpPort,
    epoll: Epoll,
    /// The datagrams of the last round.
    last_read: usize,
}

/// The sockets that may have input.
#[derive(Clone, Copy)]
pub(crate) struct Readable {
    udp: bool,
    tcp: bool,
}

impl Readable {
    pub(crate) const NONE: Self = Self {
        udp: false,
        tcp: false,
    };
}

impl Sockets {
    /// `commands` end a [`Self::wait`], too.
    pub(crate) fn new<T>(
        udp: UdpSocket,
        tcp: TcpListener,
        commands: &Receiver<T>,
    ) -> io::Result<Self> {
        let tcp = TcpPort::new(tcp)?;
        udp.set_nonblocking(true)?;
        setsockopt(&udp, sockopt::RcvBuf, &SOCKET_BUFFER)?;
        setsockopt(&udp, sockopt::SndBuf, &SOCKET_BUFFER)?;
        let epoll = Epoll::new(EpollCreateFlags::EPOLL_CLOEXEC)?;
        epoll.add(&udp, EpollEvent::new(EpollFlags::EPOLLIN, UDP))?;
        epoll.add(tcp.descriptor(), EpollEvent::new(EpollFlags::EPOLLIN, TCP))?;
        commands.register(&epoll, COMMANDS)?;
        Ok(Self {
            is_ipv4: udp.local_addr()?.is_ipv4(),
            received: ReceiveBatch::default(),
            unsent: BatchSender::new(udp.try_clone()?),
            udp,
            tcp,
            epoll,
            last_read: 0,
        })
    }

    /// Waits until there is a command, a socket is readable or the timeout has passed. May return earlier.
    pub(crate) fn wait<T>(&self, commands: &Receiver<T>, timeout: Duration) -> Readable {
        let timeout = epoll_timeout(timeout);
        let mut events = [EpollEvent::empty(); 3];
        let waited = commands.wait_with(|| self.epoll.wait(&mut events, timeout));
        let may_read = |token| match waited {
            Some(Ok(count)) => events[..count].iter().any(|event| event.data() == token),
            Some(Err(_)) | None => true,
        };
        Readable {
            udp: may_read(UDP),
            tcp: may_read(TCP),
        }
    }

    /// Gives waiting datagrams to `receive`, which returns whether one belongs to a connection.
    pub(crate) fn read(
        &mut self,
        Readable { udp, tcp }: Readable,
        now: Instant,
        mut receive: impl FnMut(&[u8], Route) -> bool,
    ) {
        self.last_read = 0;
        if udp {
            self.read_udp(&mut receive);
        }
        if tcp {
            self.tcp.read(now, receive);
        }
    }

    /// Whether to let datagrams collect for the rest of a [`TICK`].
    pub(crate) fn may_rest(&self, connections: usize) -> bool {
        // A flood would fill the socket's buffer meanwhile, and displace the datagrams of other clients.
        let is_flooded = self.last_read > FLOOD_DATAGRAMS + 2 * connections;
        // While TCP streams cannot be accepted, `wait` returns at once.
        (connections > FEW_PEERS || self.tcp.is_stalled) && !is_flooded
    }

    /// Closes the TCP streams that no connection uses.
    pub(crate) fn close_idle(&mut self, now: Instant) {
        self.tcp.close_idle(now);
    }

    fn read_udp(&mut self, mut receive: impl FnMut(&[u8], Route) -> bool) {
        while self.last_read < MAX_DATAGRAMS {
            let count = self.received.receive(&self.udp, self.is_ipv4);
            self.last_read += count;
            for (datagram, source) in self.received.packets() {
                if let Some(response) = answer_probe(datagram) {
                    self.unsent.push(&response, source);
                } else {
                    receive(datagram, Route::Udp(source));
                }
            }
            if count < BATCH {
                break;
            }
        }
        self.flush();
    }

    /// Sends a datagram; over UDP, with the next [`Self::flush`] at the latest.
    pub(crate) fn send(&mut self, datagram: &[u8], route: Route) {
        match route {
            Route::Udp(address) => self.unsent.push(datagram, address),
            Route::Tcp(address) => self.tcp.send(datagram, address),
        }
    }

    pub(crate) fn flush(&mut self) {
        self.unsent.flush();
    }
}

/// Rounded up, so that a timer is due afterwards.
pub(super) fn epoll_timeout(timeout: Duration) -> EpollTimeout {
    EpollTimeout::try_from(timeout.as_micros().div_ceil(1000)).unwrap_or(EpollTimeout::MAX)
}
