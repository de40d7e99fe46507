//! The connections of SIP over TCP, TLS and WebSocket: opening them, splitting their input into messages, buffering
//! their output, and their time limits. All sockets are non-blocking, and belong to the first SIP thread.

mod liveness;
mod proxied;
mod upgraded;

use std::collections::HashMap;
use std::io::{self, Read as _, Write as _};
use std::net::{IpAddr, SocketAddr, TcpListener, TcpStream};
use std::os::fd::AsRawFd as _;
use std::time::{Duration, Instant};

use ahash::RandomState;
use nix::errno::Errno;
use nix::sys::socket::{SockType, SockaddrStorage, connect};
use tandem_limits::{Rate, TokenBucket};
use tandem_sip_proto::{Failure, Flow, Framed, Limits, PeerName, StreamFramer, Transport};

use self::liveness::{Liveness, set_kernel_timers};
use crate::arrival::StampedReader;
use crate::bound::{bind_to, open};
use crate::received::Received;
use crate::tls::{TlsLayer, failure_of};
use crate::websocket::WebSocketLayer;
use crate::{Advertised, Config, Tls};

/// The most unsent octets of a connection. If a slow reader causes more, the connection is closed.
const WRITE_BOUND: usize = 1 << 20;
/// The most octets read from one connection before the others have their turn.
const READ_BUDGET: usize = 64 << 10;
/// More keep-alives close a connection, because each costs a system call. Phones send one in 30 to 120 s.
const KEEP_ALIVES: Rate = Rate::per_second(20, 200);

/// The time limit for opening a connection, with its TLS handshake. The caller's transaction waits for it.
const CONNECT_TIMEOUT: Duration = Duration::from_secs(5);
/// The most flows that are notified if a new connection fails. The transactions of further ones fail by their timers.
const WAITING_FLOWS: usize = 1024;

/// Finds the connections that we opened. The name is part of it because a certificate is only valid for its own names, and
/// our address because the peer may admit or bill requests by it.
type PeerKey = (IpAddr, SocketAddr, Transport, PeerName);

fn peer_key(flow: &Flow, source: IpAddr) -> PeerKey {
    (source, flow.peer, flow.transport, flow.name)
}

/// All TCP and TLS connections of the SIP thread.
pub(crate) struct Connections {
    by_id: HashMap<u64, Connection, RandomState>,
    /// Connections that we opened. A peer has several after one has been silent.
    by_peer: HashMap<PeerKey, Vec<u64>, RandomState>,
    next_id: u64,
    /// The DSCP of the connections that we open.
    dscp: u8,
    limits: Limits,
}

/// A TCP or TLS connection.
pub(crate) struct Connection {
    pub(crate) stream: TcpStream,
    pub(crate) local: SocketAddr,
    /// The port of our listener, for Via and Contact: peers cannot connect to the connection's own port.
    listener_port: u16,
    pub(crate) peer: SocketAddr,
    /// The name that the peer's certificate must have; none if the peer connected to us.
    pub(crate) name: PeerName,
    /// `None` if the peer connected to us.
    key: Option<PeerKey>,
    liveness: Liveness,
    framer: StreamFramer,
    /// Takes the place of `framer` on `ws` and `wss`.
    websocket: Option<Box<WebSocketLayer>>,
    tls: Option<TlsLayer>,
    /// Whether the peer uses TLS up to a proxy in front of the listener.
    is_behind_tls: bool,
    /// The octets of the PROXY header so far, while one is awaited.
    proxy_header: Option<Vec<u8>>,
    /// Octets for the wire, encrypted if the connection uses TLS.
    unsent: Vec<u8>,
    last_read_at: Instant,
    /// When the last octet that was read has entered the socket.
    pub(crate) arrived_at: Instant,
    /// The input of the last call of [`Self::read`].
    pub(crate) last_read: ReadSize,
    keep_alives: TokenBucket,
    /// The start of the current incomplete message or TLS handshake.
    waiting_since: Option<Instant>,
    /// Set while a connection of ours is being established, including its TLS handshake.
    connecting: Option<Connecting>,
}

/// How much one read of a connection has brought.
#[derive(Clone, Copy, Default)]
pub(crate) struct ReadSize {
    pub(crate) octets: usize,
    pub(crate) messages: u32,
}

impl ReadSize {
    /// Whether the read may have left octets in the socket.
    pub(crate) fn has_used_budget(self) -> bool {
        self.octets >= READ_BUDGET
    }
}

struct Connecting {
    since: Instant,
    /// Whether the TCP connection is established.
    is_open: bool,
    /// The flows to notify on failure.
    flows: Vec<Flow>,
}

impl Connections {
    pub(crate) fn new(config: &Config, first_id: u64) -> Self {
        Self {
            by_id: HashMap::default(),
            by_peer: HashMap::default(),
            next_id: first_id,
            limits: config.endpoint.limits,
            dscp: config.dscp,
        }
    }

    /// Accepts a waiting connection.
    pub(crate) fn accept(
        &mut self,
        listener: &TcpListener,
        tls: Option<&Tls>,
        now: Instant,
    ) -> io::Result<u64> {
        let (stream, peer) = listener.accept()?;
        stream.set_nonblocking(true)?;
        set_kernel_timers(&stream, false)?;
        let layer = tls.map(Tls::accepted).transpose()?;
        let listener_port = listener.local_addr()?.port();
        let id = self.insert(stream, listener_port, peer, PeerName::NONE, now)?;
        if let (Some(layer), Some(connection)) = (layer, self.by_id.get_mut(&id)) {
            connection.tls = Some(layer);
            connection.waiting_since = Some(now);
        }
        Ok(id)
    }

    /// Opens a connection from a listener's address to the peer of a flow. Messages may be sent at once, and wait for
    /// it.
    pub(crate) fn open(
        &mut self,
        listener: SocketAddr,
        flow: &Flow,
        tls: Option<TlsLayer>,
        now: Instant,
    ) -> io::Result<u64> {
        let peer = flow.peer;
        let socket = open(peer, SockType::Stream, self.dscp)?;
        bind_to(&socket, SocketAddr::new(listener.ip(), 0))?;
        match connect(socket.as_raw_fd(), &SockaddrStorage::from(peer)) {
            Ok(()) | Err(Errno::EINPROGRESS) => {}
            Err(error) => return Err(error.into()),
        }
        let stream = TcpStream::from(socket);
        set_kernel_timers(&stream, true)?;
        let key = peer_key(flow, listener.ip());
        let id = self.insert(stream, listener.port(), peer, flow.name, now)?;
        if let Some(connection) = self.by_id.get_mut(&id) {
            connection.key = Some(key);
            connection.tls = tls;
            connection.connecting = Some(Connecting {
                since: now,
                is_open: false,
                flows: Vec::new(),
            });
        }
        self.by_peer.entry(key).or_default().push(id);
        Ok(id)
    }

    fn insert(
        &mut self,
        stream: TcpStream,
        listener_port: u16,
        peer: SocketAddr,
        name: PeerName,
        now: Instant,
    ) -> io::Result<u64> {
        // Messages are written whole. Nagle's algorithm would hold one back until the previous one is acknowledged.
        stream.set_nodelay(true)?;
        let connection = Connection {
            local: stream.local_addr()?,
            listener_port,
            stream,
            peer,
            name,
            key: None,
            liveness: Liveness::new(now),
            framer: StreamFramer::new(self.limits),
            websocket: None,
            tls: None,
            is_behind_tls: false,
            proxy_header: None,
            unsent: Vec::new(),
            last_read_at: now,
            arrived_at: now,
            last_read: ReadSize::default(),
            keep_alives: TokenBucket::default(),
            waiting_since: None,
            connecting: None,
        };
        let id = self.next_id;
        self.next_id += 1;
        self.by_id.insert(id, connection);
        Ok(id)
    }

    /// The connection whose other end is the flow's peer. It has no index, because only relayed messages need it.
    pub(crate) fn with_peer(&self, flow: &Flow) -> Option<u64> {
        let (id, _) = self.by_id.iter().find(|(_, connection)| {
            canonical(connection.peer) == flow.peer && connection.transport() == flow.transport
        })?;
        Some(*id)
    }

    pub(crate) fn get(&self, id: u64) -> Option<&Connection> {
        self.by_id.get(&id)
    }

    pub(crate) fn get_mut(&mut self, id: u64) -> Option<&mut Connection> {
        self.by_id.get_mut(&id)
    }

    /// Removes a connection. Returns the flows that waited for it.
    pub(crate) fn remove(&mut self, id: u64) -> Option<Vec<Flow>> {
        let mut connection = self.by_id.remove(&id)?;
        connection.finish();
        if let Some(key) = connection.key
            && let Some(ids) = self.by_peer.get_mut(&key)
        {
            ids.retain(|other| *other != id);
            if ids.is_empty() {
                self.by_peer.remove(&key);
            }
        }
        let connecting = connection.connecting;
        Some(connecting.map_or_else(Vec::new, |connecting| connecting.flows))
    }

    pub(crate) fn len(&self) -> usize {
        self.by_id.len()
    }

    /// Connections that have exceeded a time limit: for a message or handshake, for being established, or for silence.
    pub(crate) fn overdue(&self, config: &Config, now: Instant) -> Vec<u64> {
        let is_overdue = |connection: &Connection| {
            let is_slow = connection
                .waiting_since
                .is_some_and(|since| now - since > config.message_timeout);
            let is_connect_overdue = connection
                .connecting
                .as_ref()
                .is_some_and(|connecting| now - connecting.since > CONNECT_TIMEOUT);
            let is_idle = now - connection.last_read_at > config.idle_timeout
                || connection.liveness.is_needless_spare(now);
            is_slow || is_connect_overdue || is_idle
        };
        self.matching(is_overdue)
    }

    /// The IDs of the connections that meet a condition.
    pub(crate) fn matching(&self, is_wanted: impl Fn(&Connection) -> bool) -> Vec<u64> {
        self.by_id
            .iter()
            .filter(|(_, connection)| is_wanted(connection))
            .map(|(id, _)| *id)
            .collect()
    }
}

impl Connection {
    /// The flow of messages on this connection, whose ID is `id`.
    pub(crate) fn flow(&self, id: u64, advertised: &Advertised) -> Flow {
        let peer = canonical(self.peer);
        let listener = SocketAddr::new(self.local.ip(), self.listener_port);
        Flow {
            advertised: advertised.at(self.transport(), listener, peer.ip()),
            connection: id,
            name: self.name,
            ..Flow::new(self.transport(), self.local, peer)
        }
    }

    /// Starts the time limit of a message, so that a connection without any input is closed soon.
    pub(crate) fn expect_input(&mut self, now: Instant) {
        if self.connecting.is_none() {
            self.waiting_since = Some(now);
        }
    }

    pub(crate) fn transport(&self) -> Transport {
        match (&self.websocket, self.tls.is_some() || self.is_behind_tls) {
            (None, false) => Transport::Tcp,
            (None, true) => Transport::Tls,
            (Some(_), false) => Transport::Ws,
            (Some(_), true) => Transport::Wss,
        }
    }

    /// Completes a connection of ours, or returns the error why the peer did not accept it. Begins the TLS handshake.
    pub(crate) fn complete(&mut self) -> io::Result<()> {
        if let Some(connecting) = self.connecting.as_mut().filter(|one| !one.is_open) {
            // A socket also becomes writable when its connection has failed. Only `SO_ERROR` tells the two apart.
            self.stream.take_error()?.map_or(Ok(()), Err)?;
            connecting.is_open = true;
            if let Some(tls) = &mut self.tls {
                tls.drain(&mut self.unsent)?;
            }
            self.finish_connecting();
        }
        self.flush()
    }

    /// Drops the waiting flows once the connection is established, including its TLS handshake.
    fn finish_connecting(&mut self) {
        let is_handshaking = self.tls.as_ref().is_some_and(TlsLayer::is_handshaking);
        let is_open = self.connecting.as_ref().is_some_and(|one| one.is_open);
        if is_open && !is_handshaking {
            self.connecting = None;
        }
    }

    /// The failure to report to waiting flows, after an error or (`None`) a timeout.
    pub(crate) fn failure(&self, error: Option<&io::Error>) -> Failure {
        let is_handshaking = self.connecting.as_ref().is_some_and(|one| one.is_open);
        failure_of(error, is_handshaking)
    }

    /// Adds a flow to notify if the connection is not established.
    pub(crate) fn notify_on_failure(&mut self, flow: Flow) {
        if let Some(Connecting { flows, .. }) = &mut self.connecting
            && flows.len() < WAITING_FLOWS
            && !flows.contains(&flow)
        {
            flows.push(flow);
        }
    }

    /// Reads the available messages, and the arrival of each. After an `Err` the connection is over.
    pub(crate) fn read(
        &mut self,
        received: &mut Vec<Received>,
        arrivals: &mut Vec<Instant>,
        now: Instant,
    ) -> io::Result<()> {
        let read = self.read_chunks(received, arrivals, now);
        arrivals.resize(received.len(), self.arrived_at);
        read
    }

    /// Leaves out the arrivals of the last chunk's messages.
    fn read_chunks(
        &mut self,
        received: &mut Vec<Received>,
        arrivals: &mut Vec<Instant>,
        now: Instant,
    ) -> io::Result<()> {
        let mut chunk = [0; 8 << 10];
        let mut taken = 0;
        loop {
            arrivals.resize(received.len(), self.arrived_at);
            let count = match self.read_octets(&mut chunk, taken < READ_BUDGET) {
                Ok(0) => return Err(io::ErrorKind::UnexpectedEof.into()),
                Ok(count) => count,
                Err(error) if error.kind() == io::ErrorKind::WouldBlock => break,
                Err(error) if error.kind() == io::ErrorKind::Interrupted => continue,
                Err(error) => return Err(error),
            };
            taken += count;
            self.last_read_at = now;
            if let Some(websocket) = &mut self.websocket {
                let mut reply = Vec::new();
                let read = websocket.read(&chunk[..count], received, &mut reply);
                let keep_alives = self.send_octets(&reply).and(read)?;
                if !(0..keep_alives).all(|_| self.keep_alives.take(KEEP_ALIVES, now)) {
                    return Err(io::ErrorKind::QuotaExceeded.into());
                }
                continue;
            }
            self.framer.push(&chunk[..count]);
            loop {
                match self.framer.next_frame() {
                    Ok(Some(Framed::Message(message))) => received.push(Received::Message(message)),
                    // A double CRLF is answered with a single one (RFC 5626 §3.5.1).
                    Ok(Some(Framed::Ping)) if self.keep_alives.take(KEEP_ALIVES, now) => {
                        self.send(b"\r\n")?
                    }
                    Ok(Some(Framed::Ping)) => return Err(io::ErrorKind::QuotaExceeded.into()),
                    Ok(None) => break,
                    Err(malformed) => {
                        received.push(Received::Malformed(malformed));
                        return Ok(());
                    }
                }
            }
        }
        self.last_read = ReadSize {
            octets: taken,
            messages: u32::try_from(received.len()).unwrap_or(u32::MAX),
        };
        // Each message has its own time limit, even if every read of a busy connection ends inside one.
        self.waiting_since.take_if(|_| !received.is_empty());
        self.finish_connecting();
        let is_handshaking = self.tls.as_ref().is_some_and(TlsLayer::is_handshaking);
        let is_waiting = match &self.websocket {
            Some(websocket) => websocket.is_waiting(),
            None => self.framer.is_waiting(),
        };
        self.waiting_since =
            (is_handshaking || is_waiting).then(|| self.waiting_since.unwrap_or(now));
        self.flush()
    }

    /// Reads from the socket if `may_fetch` is set, and otherwise only octets that TLS has buffered: the kernel does
    /// not report these as readable.
    fn read_octets(&mut self, chunk: &mut [u8], may_fetch: bool) -> io::Result<usize> {
        let mut stream = StampedReader {
            stream: &self.stream,
            arrived_at: &mut self.arrived_at,
        };
        match &mut self.tls {
            Some(tls) => {
                let read = tls.read(&mut stream, chunk, may_fetch, &mut self.unsent);
                if self.unsent.len() > WRITE_BOUND {
                    return Err(io::ErrorKind::OutOfMemory.into());
                }
                read
            }
            None if may_fetch => stream.read(chunk),
            None => Err(io::ErrorKind::WouldBlock.into()),
        }
    }

    /// Sends the TLS close notification, if the peer still reads.
    fn finish(&mut self) {
        if let Some(tls) = &mut self.tls
            && tls.finish(&mut self.unsent).is_ok()
        {
            // The peer may be gone already.
            let _ = self.flush();
        }
    }

    /// Sends a message, or keeps it until the peer reads. After an `Err` the connection is over.
    pub(crate) fn send(&mut self, message: &[u8]) -> io::Result<()> {
        self.queue(message)?;
        self.flush_if_open()
    }

    /// Adds a 503 for overload to the next [`Self::flush`]. If the peer reads too slowly, the 503 is dropped, so that the
    /// connection stays open for the admitted calls.
    pub(crate) fn queue_refusal(&mut self, message: &[u8]) -> io::Result<()> {
        if self.unsent.len() > WRITE_BOUND / 2 {
            return Ok(());
        }
        self.queue(message)
    }

    fn queue(&mut self, message: &[u8]) -> io::Result<()> {
        match &mut self.websocket {
            Some(websocket) => {
                let frame = websocket.frame(message)?;
                self.queue_octets(&frame)
            }
            None => self.queue_octets(message),
        }
    }

    fn send_octets(&mut self, octets: &[u8]) -> io::Result<()> {
        self.queue_octets(octets)?;
        self.flush_if_open()
    }

    fn queue_octets(&mut self, octets: &[u8]) -> io::Result<()> {
        if self.unsent.len() + octets.len() > WRITE_BOUND {
            return Err(io::ErrorKind::OutOfMemory.into());
        }
        match &mut self.tls {
            Some(tls) => tls.write(octets, &mut self.unsent)?,
            None => self.unsent.extend_from_slice(octets),
        }
        Ok(())
    }

    fn flush_if_open(&mut self) -> io::Result<()> {
        if self.connecting.as_ref().is_some_and(|one| !one.is_open) {
            return Ok(());
        }
        self.flush()
    }

    pub(crate) fn has_unsent(&self) -> bool {
        !self.unsent.is_empty()
    }

    pub(crate) fn flush(&mut self) -> io::Result<()> {
        while !self.unsent.is_empty() {
            match self.stream.write(&self.unsent) {
                Ok(0) => return Err(io::ErrorKind::WriteZero.into()),
                Ok(count) => drop(self.unsent.drain(..count)),
                Err(error) if error.kind() == io::ErrorKind::WouldBlock => return Ok(()),
                Err(error) if error.kind() == io::ErrorKind::Interrupted => {}
                Err(error) => return Err(error),
            }
        }
        Ok(())
    }
}

/// Converts an IPv4 address that is mapped into IPv6 back to IPv4.
pub(crate) fn canonical(address: SocketAddr) -> SocketAddr {
    let ip: IpAddr = address.ip().to_canonical();
    SocketAddr::new(ip, address.port())
}
