//! The way of datagrams between the sockets and a WebRTC thread.
//!
//! A single thread reads the [`Sockets`] itself. With several, the [`Reader`] does that, finds the thread of each datagram in the
//! [`Directory`], and passes it to that thread's [`SharedPort`].

mod directory;
mod inbox;
mod reader;
mod route;
mod shared;
mod sockets;
mod tcp;

use std::time::{Duration, Instant};

use tandem_rtp_io::queue::Receiver;

pub(crate) use self::directory::{Directory, Listing, ROUTE_HOLD};
pub(crate) use self::reader::Reader;
pub(crate) use self::route::Route;
pub(crate) use self::shared::{ReaderCommand, SharedPort};
use self::sockets::FEW_PEERS;
pub(crate) use self::sockets::{Readable, Sockets, TICK};

/// The port as one WebRTC thread sees it.
pub(crate) enum Port {
    Own(Box<Sockets>),
    Shared(SharedPort),
}

impl Port {
    /// Waits until there is a command or a datagram, or the timeout has passed. May return earlier.
    pub(crate) fn wait<T>(&self, commands: &Receiver<T>, timeout: Duration) -> Readable {
        match self {
            Self::Own(sockets) => sockets.wait(commands, timeout),
            Self::Shared(port) => {
                port.wait(commands, timeout);
                Readable::NONE
            }
        }
    }

    /// Gives waiting datagrams to `receive`, which returns whether one belongs to a connection. Those that the reader has
    /// passed on are always taken, because that costs no system call.
    pub(crate) fn read(
        &mut self,
        readable: Readable,
        now: Instant,
        receive: impl FnMut(&[u8], Route) -> bool,
    ) {
        match self {
            Self::Own(sockets) => sockets.read(readable, now, receive),
            Self::Shared(port) => port.read(receive),
        }
    }

    /// Whether a thread with this many connections should let datagrams collect for the rest of a [`TICK`], instead of
    /// waking for each.
    pub(crate) fn may_rest(&self, connections: usize) -> bool {
        match self {
            Self::Own(sockets) => sockets.may_rest(connections),
            Self::Shared(_) => connections > FEW_PEERS,
        }
    }

    /// Closes the TCP streams that no connection uses.
    pub(crate) fn close_idle(&mut self, now: Instant) {
        if let Self::Own(sockets) = self {
            sockets.close_idle(now);
        }
    }

    /// Sends the datagrams that have waited for a common system call.
    pub(crate) fn flush(&mut self) {
        match self {
            Self::Own(sockets) => sockets.flush(),
            Self::Shared(port) => port.flush(),
        }
    }

    /// Sends a datagram, with the next [`Self::flush`] at the latest. If the kernel does not take it, it is lost.
    pub(crate) fn send(&mut self, datagram: &[u8], route: Route) {
        match self {
            Self::Own(sockets) => sockets.send(datagram, route),
            Self::Shared(port) => port.send(datagram, route),
        }
    }
}
