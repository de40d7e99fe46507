use std::io;
use std::net::{IpAddr, SocketAddr, TcpListener, UdpSocket};
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::thread::JoinHandle;

use bytes::Bytes;
use tandem_model::{ParticipantSid, TrackId};
use tandem_rtp_io::queue::{Sender, bounded};
use tandem_rtp_io::{
    Codec, DatagramSink, NoSession, Relay, RelaySession, RelaySide, TrackInput, TrackPacket,
    TrackSink,
};

use crate::command::{COMMAND_BOUND, Command, Offerer};
use crate::engine::Engine;
use crate::local_description::Candidates;
use crate::peer_event::PeerEvents;
use crate::peer_id::PeerId;
use crate::port::Port;
use crate::relay::{End, Link};
use crate::{MediaKind, Outbox, PeerCommand, ReceiverReport, RelayedEvent, TrackHeader};

/// The sockets for WebRTC, which are bound to the same IP address.
#[derive(Debug)]
pub struct RtcConfig {
    /// Carries all connections that can use UDP.
    pub udp: UdpSocket,
    /// Carries the others.
    pub tcp: TcpListener,
    /// The address that clients get. Default: the one that is bound, or the one that reaches the client.
    pub advertised_ip: Option<IpAddr>,
}

/// A handle to the WebRTC port. A clone is another handle to the same port.
#[derive(Clone)]
pub struct Rtc {
    shared: Arc<Shared>,
}

struct Shared {
    commands: Sender<Command>,
    next_peer: AtomicU64,
    address: SocketAddr,
    tcp_port: u16,
    advertised_ip: Option<IpAddr>,
}

/// Owns the thread of the port.
pub struct RtcOwner {
    rtc: Rtc,
    thread: JoinHandle<()>,
}

/// Starts the thread of the sockets.
///
/// # Errors
/// The system cannot configure the sockets or start a thread.
pub fn start(config: RtcConfig) -> io::Result<(Rtc, RtcOwner)> {
    let address = config.udp.local_addr()?;
    let tcp_port = config.tcp.local_addr()?.port();
    let (commands, inbox) = bounded(COMMAND_BOUND)?;
    let port = Port::new(config.udp, config.tcp, &inbox)?;
    let engine = Engine::new(port, inbox);
    let thread = std::thread::Builder::new().name("rtc-0".to_owned());
    let thread = thread.spawn(|| engine.run())?;
    let shared = Shared {
        commands,
        next_peer: AtomicU64::new(1),
        address,
        tcp_port,
        advertised_ip: config.advertised_ip,
    };
    let rtc = Rtc {
        shared: Arc::new(shared),
    };
    Ok((rtc.clone(), RtcOwner { rtc, thread }))
}

impl Rtc {
    /// The address at which a client reaches this node.
    #[must_use]
    pub fn ip_for(&self, client: IpAddr) -> IpAddr {
        self.shared.ip_for(client).to_canonical()
    }

    /// The bound UDP address.
    #[must_use]
    pub fn address(&self) -> SocketAddr {
        self.shared.address
    }

    /// Opens a connection for a client, whose signalling comes from the address `client`.
    #[must_use]
    pub fn open(&self, client: IpAddr, offerer: Offerer, events: Arc<dyn PeerEvents>) -> PeerId {
        let peer = self.next_peer();
        self.open_as(peer, client, offerer, events);
        peer
    }

    /// On the room's node: represents a connection that the client's node opens with [`Self::open_for_node`].
    ///
    /// Its commands go to `commands`, and its tracks travel in `session`. The user passes that node's
    /// [`RelayedEvent`]s on; `events` only gets the failures that this node notices.
    ///
    /// # Errors
    /// [`NoSession`].
    pub fn open_remote(
        &self,
        relay: &Relay,
        session: &RelaySession,
        commands: Box<dyn Outbox<PeerCommand>>,
        events: Arc<dyn PeerEvents>,
    ) -> Result<PeerId, NoSession> {
        self.link(relay, session, End::Room { commands, events })
    }

    /// On the client's node: opens the connection that the room's node has represented with [`Self::open_remote`].
    ///
    /// # Errors
    /// [`NoSession`].
    pub fn open_for_node(
        &self,
        relay: &Relay,
        session: &RelaySession,
        client: IpAddr,
        offerer: Offerer,
        events: Arc<dyn Outbox<RelayedEvent>>,
    ) -> Result<PeerId, NoSession> {
        let end = End::Connection(events);
        let events = end.events();
        let peer = self.link(relay, session, end)?;
        self.open_as(peer, client, offerer, events);
        Ok(peer)
    }

    fn next_peer(&self) -> PeerId {
        PeerId(self.shared.next_peer.fetch_add(1, Ordering::Relaxed))
    }

    fn open_as(&self, peer: PeerId, client: IpAddr, offerer: Offerer, events: Arc<dyn PeerEvents>) {
        let candidates = Candidates {
            ip: self.ip_for(client),
            udp_port: self.shared.address.port(),
            tcp_port: self.shared.tcp_port,
        };
        self.send_command(Command::Open {
            peer,
            candidates,
            events,
            offerer,
        });
    }

    fn link(&self, relay: &Relay, session: &RelaySession, end: End) -> Result<PeerId, NoSession> {
        let side = match end {
            End::Room { .. } => RelaySide::Room,
            End::Connection(_) => RelaySide::Gateway,
        };
        let peer = self.next_peer();
        let commands = self.shared.commands.clone();
        let session =
            relay.open_datagrams(session, side, Arc::new(LinkInput { commands, peer }))?;
        self.send_command(Command::Link(peer, Box::new(Link::new(end, session))));
        Ok(peer)
    }

    /// Passes a command to a connection, on this node or on another. It is ignored if the connection has closed.
    pub fn command(&self, peer: PeerId, command: PeerCommand) {
        self.send_command(Command::Peer(peer, command));
    }

    /// Sends a track of `publisher` to a client. It is a caller's audio, unless a client has published it.
    pub fn subscribe(&self, peer: PeerId, publisher: ParticipantSid, id: TrackId) {
        let kind = MediaKind::Audio;
        self.command(
            peer,
            PeerCommand::Subscribe(TrackHeader {
                id,
                publisher,
                kind,
                is_encrypted: false,
            }),
        );
    }

    /// Takes a report about a connection of [`Self::open_remote`].
    pub fn report(&self, peer: PeerId, report: ReceiverReport) {
        self.send_command(Command::Report(peer, report));
    }

    /// Adds the audio of a track to a mix; `None` removes it.
    pub fn set_mix(&self, track: TrackId, input: Option<TrackInput>) {
        self.send_command(Command::SetMix(track, input));
    }

    /// Stops or resumes a track for all who receive it.
    pub fn set_muted(&self, track: TrackId, is_muted: bool) {
        self.send_command(Command::SetMuted(track, is_muted));
    }

    /// Forgets a track that is no longer published.
    pub fn end_track(&self, track: TrackId) {
        self.send_command(Command::End(track));
    }

    /// Returns where the audio of a caller goes, to be sent as this track.
    #[must_use]
    pub fn track_sink(&self, track: TrackId) -> Arc<dyn TrackSink> {
        Arc::new(CallerTrack {
            shared: Arc::clone(&self.shared),
            track,
        })
    }

    /// Closes a connection. No event follows.
    pub fn close(&self, peer: PeerId) {
        self.send_command(Command::Close(peer));
    }

    fn send_command(&self, command: Command) {
        // These take effect with a later offer or packet, which wakes the thread.
        let can_wait = matches!(
            command,
            Command::Open {
                offerer: Offerer::Client,
                ..
            } | Command::Peer(_, PeerCommand::Publish { .. })
                | Command::SetMix(_, Some(_))
                | Command::SetMuted(..)
        );
        if can_wait {
            self.shared.commands.send_lazily(command)
        } else {
            self.shared.commands.send(command)
        }
    }
}

impl Shared {
    fn ip_for(&self, client: IpAddr) -> IpAddr {
        let bound = self.address.ip();
        if let Some(ip) = self.advertised_ip {
            return ip;
        }
        if !bound.is_unspecified() {
            return bound;
        }
        // Connecting a UDP socket sends nothing, but selects the address of the route.
        let route = UdpSocket::bind((bound, 0)).and_then(|socket| {
            socket.connect((client, 9))?;
            socket.local_addr()
        });
        route.map_or(client, |address| address.ip())
    }
}

impl RtcOwner {
    /// Whether the thread is running. If it has ended before [`Self::shutdown`], it has panicked.
    #[must_use]
    pub fn is_running(&self) -> bool {
        !self.thread.is_finished()
    }

    /// Closes all connections and joins the thread.
    pub fn shutdown(self) {
        self.rtc.send_command(Command::Stop);
        if self.thread.join().is_err() {
            tracing::error!("the WebRTC thread panicked");
        }
    }
}

struct CallerTrack {
    shared: Arc<Shared>,
    track: TrackId,
}

impl TrackSink for CallerTrack {
    fn track_packet(&self, packet: TrackPacket) {
        if packet.codec != Codec::Opus {
            return;
        }
        let command = Command::Packet(self.track.clone(), packet);
        // A packet that the thread cannot take is lost: a media thread must not wait.
        let _ = self.shared.commands.try_send_lazily(command);
    }

    fn needs_opus(&self, _original: Codec) -> bool {
        true
    }

    fn flush(&self) {
        self.shared.commands.wake();
    }
}

struct LinkInput {
    commands: Sender<Command>,
    peer: PeerId,
}

impl DatagramSink for LinkInput {
    fn datagram(&self, contents: &[u8]) -> bool {
        let command = Command::Datagram(self.peer, Bytes::copy_from_slice(contents));
        self.commands.try_send(command).is_ok()
    }
}
