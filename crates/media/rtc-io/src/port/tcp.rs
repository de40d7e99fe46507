//! ICE over TCP (RFC 6544), for clients whose network blocks UDP. Each datagram follows its length (RFC 4571 §2).
//!
//! A *stream* is one TCP connection, and a *connection* is a client's WebRTC connection. A stream is *unverified* until
//! it has carried a valid ICE check. Anybody can open such streams, so their number is limited, and they are read
//! slowly.

use std::collections::{BTreeMap, HashMap};
use std::io::{self, ErrorKind, Read as _, Write as _};
use std::net::{SocketAddr, TcpListener, TcpStream};
use std::os::fd::{AsFd as _, BorrowedFd};
use std::time::{Duration, Instant};

use ahash::RandomState;
use nix::sys::epoll::{Epoll, EpollCreateFlags, EpollEvent, EpollFlags, EpollTimeout};
use nix::sys::resource::{Resource, getrlimit};
use nix::sys::socket::{Backlog, listen};
use tandem_limits::Shares;
use tandem_telemetry::instruments::{WebrtcLimit, webrtc_limited};

use super::route::{MAX_DATAGRAM_LEN, Route};
use crate::MAX_PEERS;

/// How long a stream stays open without a datagram of a connection. Clients check a pair in reserve every 25 s.
const IDLE_TIMEOUT: Duration = Duration::from_secs(60);
/// The most streams without a valid check, unless that is more than 1/16 of the limit of open files.
const MAX_UNVERIFIED: usize = 512;
/// The most streams.
const MAX_STREAMS: usize = MAX_PEERS + MAX_UNVERIFIED;
/// Streams that are accepted in one tick at most.
const MAX_ACCEPTED: usize = 64;
/// Streams that are read in one tick at most.
const MAX_READY: usize = 1024;
/// Octets that are read from one stream in one tick at most: 26 Mbit/s.
const READ_OCTETS: usize = 16 << 10;
/// The same before its first valid check.
const SHORT_READ_OCTETS: usize = 256;
/// The epoll token of the listener. Streams count from 1.
const LISTENER: u64 = 0;

/// The listener and its streams.
pub(crate) struct TcpPort {
    listener: TcpListener,
    epoll: Epoll,
    ready: Vec<EpollEvent>,
    streams: BTreeMap<u64, Stream>,
    token_by_address: HashMap<SocketAddr, u64, RandomState>,
    /// The tokens of the streams without a valid check.
    unverified: Shares<u64>,
    /// How many more of them may be open. It is negative for a moment, until one has been closed.
    unverified_left: i64,
    last_token: u64,
    /// A stream could not be accepted, as without file descriptors. The listener then stays ready.
    pub(crate) is_stalled: bool,
}

struct Stream {
    socket: TcpStream,
    address: SocketAddr,
    /// The beginning of a frame.
    received: Vec<u8>,
    /// The end of a frame that the kernel did not take whole.
    unsent: Vec<u8>,
    is_verified: bool,
    expires_at: Instant,
}

impl TcpPort {
    pub(crate) fn new(listener: TcpListener) -> io::Result<Self> {
        listener.set_nonblocking(true)?;
        // A burst overflows the default queue, and a client that meets a full one waits a second.
        listen(&listener, Backlog::MAXALLOWABLE)?;
        let (files, _) = getrlimit(Resource::RLIMIT_NOFILE)?;
        let epoll = Epoll::new(EpollCreateFlags::EPOLL_CLOEXEC)?;
        epoll.add(&listener, EpollEvent::new(EpollFlags::EPOLLIN, LISTENER))?;
        Ok(Self {
            listener,
            epoll,
            ready: vec![EpollEvent::empty(); MAX_READY],
            streams: BTreeMap::new(),
            token_by_address: HashMap::default(),
            unverified: Shares::default(),
            unverified_left: (files / 16).min(MAX_UNVERIFIED as u64).cast_signed(),
            last_token: LISTENER,
            is_stalled: false,
        })
    }

    /// Can be read while the listener or a stream can.
    pub(crate) fn descriptor(&self) -> BorrowedFd<'_> {
        self.epoll.0.as_fd()
    }

    /// Accepts streams, and gives their datagrams to `receive`, which returns whether one belongs to a connection.
    pub(crate) fn read(&mut self, now: Instant, mut receive: impl FnMut(&[u8], Route) -> bool) {
        let count = self.epoll.wait(&mut self.ready, EpollTimeout::ZERO);
        for index in 0..count.unwrap_or_default() {
            let token = self.ready[index].data();
            if token == LISTENER {
                let accepted = (0..MAX_ACCEPTED).try_for_each(|_| self.accept(now));
                self.is_stalled =
                    accepted.is_err_and(|error| error.kind() != ErrorKind::WouldBlock);
            } else if let Some(stream) = self.streams.get_mut(&token) {
                let was_verified = stream.is_verified;
                let read = stream.read(now, &mut receive);
                if stream.is_verified && !was_verified {
                    let address = stream.address;
                    self.remove_unverified(address, token);
                }
                if read.is_err_and(|error| error.kind() != ErrorKind::WouldBlock) {
                    self.close(token);
                }
            }
        }
    }

    pub(crate) fn send(&mut self, datagram: &[u8], address: SocketAddr) {
        let token = self.token_by_address.get(&address);
        if let Some(stream) = token.and_then(|token| self.streams.get_mut(token)) {
            stream.send(datagram);
        }
    }

    pub(crate) fn close_idle(&mut self, now: Instant) {
        let idle = self
            .streams
            .iter()
            .filter(|(_, stream)| stream.expires_at <= now);
        for token in idle.map(|(token, _)| *token).collect::<Vec<_>>() {
            self.close(token);
        }
    }

    fn accept(&mut self, now: Instant) -> io::Result<()> {
        let (socket, address) = self.listener.accept()?;
        if self.streams.len() >= MAX_STREAMS {
            webrtc_limited(WebrtcLimit::Connections);
            return Ok(());
        }
        socket.set_nonblocking(true)?;
        socket.set_nodelay(true)?;
        self.last_token += 1;
        let token = self.last_token;
        self.epoll
            .add(&socket, EpollEvent::new(EpollFlags::EPOLLIN, token))?;
        // A route is only an address, so the newer stream replaces an older one from there.
        if let Some(earlier) = self.token_by_address.insert(address, token) {
            self.streams.remove(&earlier);
            self.remove_unverified(address, earlier);
        }
        self.streams
            .insert(token, Stream::new(socket, address, now));
        self.unverified.insert(address.ip().into(), token);
        self.unverified_left -= 1;
        // The source with the most unverified streams loses its oldest one, so that strangers cannot keep clients out.
        if self.unverified_left < 0
            && let Some((_, oldest)) = self.unverified.largest()
        {
            webrtc_limited(WebrtcLimit::Connections);
            self.close(oldest);
        }
        Ok(())
    }

    fn close(&mut self, token: u64) {
        if let Some(stream) = self.streams.remove(&token) {
            self.token_by_address.remove(&stream.address);
            self.remove_unverified(stream.address, token);
        }
    }

    fn remove_unverified(&mut self, address: SocketAddr, token: u64) {
        self.unverified_left += i64::from(self.unverified.remove(address.ip().into(), token));
    }
}

impl Stream {
    fn new(socket: TcpStream, address: SocketAddr, now: Instant) -> Self {
        Self {
            socket,
            address,
            received: Vec::new(),
            unsent: Vec::new(),
            is_verified: false,
            expires_at: now + IDLE_TIMEOUT,
        }
    }

    fn read(
        &mut self,
        now: Instant,
        receive: &mut impl FnMut(&[u8], Route) -> bool,
    ) -> io::Result<()> {
        let mut buffer = [0; READ_OCTETS];
        let most = if self.is_verified {
            READ_OCTETS
        } else {
            SHORT_READ_OCTETS
        };
        match self.socket.read(&mut buffer[..most])? {
            0 => return Err(ErrorKind::UnexpectedEof.into()),
            count => self.received.extend(&buffer[..count]),
        }
        let mut rest = &self.received[..];
        while let Some(datagram) = take_frame(&mut rest)? {
            if receive(datagram, Route::Tcp(self.address)) {
                self.is_verified = true;
                self.expires_at = now + IDLE_TIMEOUT;
            }
        }
        self.received.drain(..self.received.len() - rest.len());
        Ok(())
    }

    /// Drops the datagram while the kernel's buffer is full: late media is useless, and SCTP repeats messages.
    fn send(&mut self, datagram: &[u8]) {
        if self.flush()
            && let Ok(length) = u16::try_from(datagram.len())
        {
            self.unsent.extend(length.to_be_bytes());
            self.unsent.extend(datagram);
            self.flush();
        }
    }

    /// Returns whether everything is sent. A broken stream is closed when it is read.
    fn flush(&mut self) -> bool {
        if !self.unsent.is_empty()
            && let Ok(count) = self.socket.write(&self.unsent)
        {
            self.unsent.drain(..count);
        }
        self.unsent.is_empty()
    }
}

/// Takes the first frame from `octets`; `None` while it is incomplete.
fn take_frame<'a>(octets: &mut &'a [u8]) -> io::Result<Option<&'a [u8]>> {
    let Some((length, rest)) = octets.split_first_chunk() else {
        return Ok(None);
    };
    let length = usize::from(u16::from_be_bytes(*length));
    if length > MAX_DATAGRAM_LEN {
        return Err(ErrorKind::InvalidData.into());
    }
    let Some((frame, rest)) = rest.split_at_checked(length) else {
        return Ok(None);
    };
    *octets = rest;
    Ok(Some(frame))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn frames_of_a_stream() {
        let mut octets = &[0, 2, 7, 8, 0, 0, 0, 3, 9][..];
        assert_eq!(take_frame(&mut octets).ok(), Some(Some(&[7, 8][..])));
        assert_eq!(take_frame(&mut octets).ok(), Some(Some(&[][..])));
        assert_eq!(take_frame(&mut octets).ok(), Some(None));
        assert_eq!(octets, [0, 3, 9]);
        assert!(take_frame(&mut &b"GET / HTTP/1.1"[..]).is_err());
    }
}
