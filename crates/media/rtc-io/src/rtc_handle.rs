//! Starts the WebRTC threads, and sends them commands. A *peer* is the connection of one client. A *caller* is a
//! participant on the phone, and the *mix* is the audio that the callers of a room hear.

use std::io;
use std::net::{IpAddr, SocketAddr, TcpListener, UdpSocket};
use std::num::NonZero;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

use ahash::RandomState;
use bytes::Bytes;
use ipnet::IpNet;
use tandem_model::{ParticipantSid, RoomName, TrackId};
use tandem_rtp_io::queue::Sender;
use tandem_rtp_io::{
    Codec, DatagramSink, NoSession, Relay, RelaySession, RelaySide, TrackInput, TrackPacket,
    TrackSink,
};

use crate::caller_track::CallerTrack;
use crate::command::{Command, Offerer};
use crate::local_description::Candidates;
use crate::peer_event::PeerEvents;
use crate::peer_id::PeerId;
use crate::relay::{End, Link};
use crate::room_threads::{RoomKey, RoomThread, RoomThreads};
use crate::threads::RtcOwner;
use crate::{MediaKind, PeerCommand, ReceiverReport, RelayedEvent, TrackHeader, Uplink};

/// The sockets for WebRTC, which are bound to the same IP address.
#[derive(Debug)]
pub struct RtcConfig {
    /// Carries all connections that can use UDP.
    pub udp: UdpSocket,
    /// Carries the others.
    pub tcp: TcpListener,
    /// The address that clients get. Default: the one that is bound, or the one that reaches the client.
    pub advertised_ip: Option<IpAddr>,
    /// Clients in these networks get the socket's own address beside the advertised one.
    pub local_networks: Vec<IpNet>,
    /// The threads that share the rooms. From two on, one more reads the sockets.
    pub threads: NonZero<usize>,
}

/// A handle to the WebRTC port, for the connections and tracks of one room. A clone is another handle for the same room.
///
/// Each room is on one thread. So a connection or track must always be used with a handle that [`Self::for_room`] has
/// returned for its room, and a handle must be kept for as long as the room has either.
#[derive(Clone)]
pub struct Rtc {
    node: Arc<Node>,
    room: Arc<RoomThread>,
}

struct Node {
    /// The command queue of each thread.
    threads: Vec<Sender<Command>>,
    rooms: RoomThreads,
    addresses: Addresses,
    /// Seeded at random, so that nobody can choose names that have the same key.
    hasher: RandomState,
    next_peer: AtomicU64,
}

struct Addresses {
    address: SocketAddr,
    tcp_port: u16,
    advertised_ip: Option<IpAddr>,
    local_networks: Vec<IpNet>,
}

/// Starts the threads. The handle is that for the default [`RoomKey`].
///
/// # Errors
/// The system cannot configure the sockets or start a thread.
pub fn start(config: RtcConfig) -> io::Result<(Rtc, RtcOwner)> {
    let address = config.udp.local_addr()?;
    let tcp_port = config.tcp.local_addr()?.port();
    let owner = RtcOwner::start(config.udp, config.tcp, config.threads)?;
    let node = Node {
        threads: owner.senders().collect(),
        rooms: RoomThreads::new(config.threads.get()),
        addresses: Addresses {
            address,
            tcp_port,
            advertised_ip: config.advertised_ip,
            local_networks: config.local_networks,
        },
        hasher: RandomState::new(),
        next_peer: AtomicU64::new(1),
    };
    let rtc = Rtc {
        room: node.rooms.get_or_insert(RoomKey::default()),
        node: Arc::new(node),
    };
    Ok((rtc, owner))
}

impl Rtc {
    /// The handle for a room of this node.
    #[must_use]
    pub fn for_room(&self, name: &RoomName) -> Self {
        self.for_key(RoomKey(self.node.hasher.hash_one(name)))
    }

    /// The handle for a room of another node, whose handle there has this [`Self::room_key`].
    #[must_use]
    pub fn for_key(&self, room: RoomKey) -> Self {
        Self {
            node: Arc::clone(&self.node),
            room: self.node.rooms.get_or_insert(room),
        }
    }

    /// Names the media thread of this handle's room. Under load, each media thread then exchanges its batches with few
    /// WebRTC threads.
    pub fn prefer_thread_beside(&self, media_thread: usize) {
        self.room.prefer(media_thread % self.node.threads.len());
    }

    /// Steers new rooms by the load of the threads; see [`tandem_rtp_io::Placement::record_loads`].
    pub fn record_loads(&self, loads: &[f64], max_load: f64) {
        self.node.rooms.record_loads(loads, max_load);
    }

    /// The key of this handle's room.
    #[must_use]
    pub fn room_key(&self) -> RoomKey {
        self.room.key
    }

    /// The address at which a client reaches this node.
    #[must_use]
    pub fn ip_for(&self, client: IpAddr) -> IpAddr {
        self.node.addresses.ip_for(client).to_canonical()
    }

    /// The bound UDP address.
    #[must_use]
    pub fn address(&self) -> SocketAddr {
        self.node.addresses.address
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
        commands: Box<dyn Uplink<PeerCommand>>,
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
        events: Arc<dyn Uplink<RelayedEvent>>,
    ) -> Result<PeerId, NoSession> {
        let end = End::Connection(events);
        let events = end.events();
        let peer = self.link(relay, session, end)?;
        self.open_as(peer, client, offerer, events);
        Ok(peer)
    }

    fn commands(&self) -> &Sender<Command> {
        &self.node.threads[self.room.index()]
    }

    fn next_peer(&self) -> PeerId {
        PeerId(self.node.next_peer.fetch_add(1, Ordering::Relaxed))
    }

    fn open_as(&self, peer: PeerId, client: IpAddr, offerer: Offerer, events: Arc<dyn PeerEvents>) {
        let candidates = Candidates {
            ip: self.ip_for(client),
            private_ip: self.node.addresses.private_ip_for(client),
            udp_port: self.node.addresses.address.port(),
            tcp_port: self.node.addresses.tcp_port,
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
        let commands = self.commands().clone();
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
        Arc::new(CallerInput {
            commands: self.commands().clone(),
            track: CallerTrack::new(track),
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
            self.commands().send_lazily(command)
        } else {
            self.commands().send(command)
        }
    }
}

impl Addresses {
    fn ip_for(&self, client: IpAddr) -> IpAddr {
        self.advertised_ip
            .unwrap_or_else(|| self.own_ip_for(client))
    }

    /// Many NATs do not lead from their inner network back into it (hairpinning, RFC 4787 §6).
    fn private_ip_for(&self, client: IpAddr) -> Option<IpAddr> {
        let advertised = self.advertised_ip?;
        self.local_networks
            .iter()
            .any(|network| network.contains(&client))
            .then(|| self.own_ip_for(client).to_canonical())
            .filter(|own| *own != advertised)
    }

    fn own_ip_for(&self, client: IpAddr) -> IpAddr {
        let bound = self.address.ip();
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

struct CallerInput {
    commands: Sender<Command>,
    track: Arc<CallerTrack>,
}

impl TrackSink for CallerInput {
    fn track_packet(&self, packet: TrackPacket) {
        if packet.codec == packet.original {
            self.track.count_original();
        }
        let command = Command::Packet(Arc::clone(&self.track), packet);
        // A packet that the thread cannot take is lost: a media thread must not wait.
        let _ = self.commands.try_send_lazily(command);
    }

    fn needs_opus(&self, original: Codec) -> bool {
        self.track.needs_opus(original)
    }

    fn flush(&self) {
        self.commands.wake();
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
