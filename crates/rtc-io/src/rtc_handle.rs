use std::collections::BTreeMap;
use std::io;
use std::net::{IpAddr, SocketAddr, TcpListener, UdpSocket};
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::thread::JoinHandle;

use bytes::Bytes;
use tandem_model::{ParticipantSid, TrackId};
use tandem_rtp_io::queue::{Sender, bounded};
use tandem_rtp_io::{TrackInput, TrackPacket, TrackSink};

use crate::engine::Engine;
use crate::local_description::Candidates;
use crate::port::Port;
use crate::tcp::TcpPort;
use crate::{Description, Quality};

/// Commands that may wait for the thread, which takes them every 5 ms. When the queue is full, the sender blocks.
pub const COMMAND_BOUND: usize = 65_536;
/// The most connections of a node.
pub const MAX_PEERS: usize = 10_000;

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

/// Identifies a connection.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub struct PeerId(pub u64);

/// A data channel of LiveKit's clients.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Channel {
    /// Every message arrives, in order.
    Reliable,
    /// Messages may be lost.
    Lossy,
}

/// The answer to an offer.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Answer {
    /// The number that the offer had.
    pub id: u32,
    pub sdp: String,
    /// The media sections in which the client receives tracks.
    pub track_by_mid: BTreeMap<String, TrackId>,
    /// The tracks that the client sends.
    pub published: Vec<OfferedTrack>,
}

/// A track that a client sends according to its offer.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct OfferedTrack {
    /// The client's own id of the track.
    pub client_id: String,
    pub is_video: bool,
}

/// An offer to a client that has two connections.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Offer {
    /// Counts the offers of the connection, from 1.
    pub id: u32,
    pub sdp: String,
    /// The media sections in which the client receives tracks.
    pub track_by_mid: BTreeMap<String, TrackId>,
}

/// The level of a participant's speech.
#[derive(Clone, PartialEq, Debug)]
pub struct Speaker {
    pub participant: ParticipantSid,
    /// 0 to 1, linear.
    pub level: f32,
    pub is_active: bool,
}

/// Receives the events of a connection. Called on the thread of the port; it must not block.
pub trait PeerEvents: Send + Sync + 'static {
    /// Called for each event.
    fn peer_event(&self, event: PeerEvent);
}

/// An event of a connection.
#[derive(Clone, PartialEq, Debug)]
pub enum PeerEvent {
    Answered(Answer),
    /// The client must answer. Only on connections of [`Rtc::open_offering`].
    Offered(Offer),
    /// The node has too many connections. The text says so.
    Rejected(String),
    /// The client must send another offer, with this many additional sections to receive media in.
    SectionsNeeded {
        audio: u32,
        video: u32,
    },
    /// Media can flow.
    Connected,
    /// The connection is lost.
    Failed,
    Data(Channel, Bytes),
    /// Speakers whose level has changed.
    Speakers(Vec<Speaker>),
    /// The quality of the client and of the publishers that it receives, every 5 s.
    Quality(BTreeMap<ParticipantSid, Quality>),
}

pub(crate) enum Command {
    Open {
        peer: PeerId,
        candidates: Candidates,
        events: Arc<dyn PeerEvents>,
        /// Whether this side offers.
        is_offering: bool,
    },
    Offer {
        peer: PeerId,
        id: u32,
        sdp: Description,
    },
    /// The answer to an offer of this side.
    Answer {
        peer: PeerId,
        id: u32,
        sdp: Description,
    },
    RestartIce(PeerId),
    /// The track that a client's own id stands for.
    Publish {
        peer: PeerId,
        participant: ParticipantSid,
        client_id: String,
        track: TrackId,
    },
    Subscribe {
        peer: PeerId,
        publisher: ParticipantSid,
        track: TrackId,
    },
    Unsubscribe(PeerId, TrackId),
    SetPaused(PeerId, TrackId, bool),
    SetMix(TrackId, Option<TrackInput>),
    SetMuted(TrackId, bool),
    /// The next 20 ms of a caller's track.
    Packet(TrackId, TrackPacket),
    /// A message, and the connection that it came from.
    Send(PeerId, Channel, Bytes, Option<PeerId>),
    /// The track has ended.
    End(TrackId),
    Close(PeerId),
    Stop,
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
    let port = Port::new(config.udp, TcpPort::new(config.tcp)?)?;
    let (commands, inbox) = bounded(COMMAND_BOUND)?;
    let engine = Engine::new(port, inbox);
    let thread = std::thread::Builder::new().name("rtc".to_owned());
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

    /// Opens a connection for a client, whose signalling comes from the address `client`. The client offers.
    #[must_use]
    pub fn open(&self, client: IpAddr, events: Arc<dyn PeerEvents>) -> PeerId {
        self.open_as(client, events, false)
    }

    /// Opens a connection on which a client only receives. [`PeerEvent::Offered`] follows now, and whenever its tracks
    /// have changed.
    #[must_use]
    pub fn open_offering(&self, client: IpAddr, events: Arc<dyn PeerEvents>) -> PeerId {
        self.open_as(client, events, true)
    }

    fn open_as(&self, client: IpAddr, events: Arc<dyn PeerEvents>, is_offering: bool) -> PeerId {
        let peer = PeerId(self.shared.next_peer.fetch_add(1, Ordering::Relaxed));
        let candidates = Candidates {
            ip: self.ip_for(client),
            udp_port: self.shared.address.port(),
            tcp_port: self.shared.tcp_port,
        };
        self.send_command(Command::Open {
            peer,
            candidates,
            events,
            is_offering,
        });
        peer
    }

    /// Answers an offer. [`PeerEvent::Answered`] follows.
    pub fn offer(&self, peer: PeerId, id: u32, sdp: Description) {
        self.send_command(Command::Offer { peer, id, sdp });
    }

    /// Takes the answer to [`PeerEvent::Offered`].
    pub fn answer(&self, peer: PeerId, id: u32, sdp: Description) {
        self.send_command(Command::Answer { peer, id, sdp });
    }

    /// Offers again, so that a client whose network has changed finds this node. Only for [`Self::open_offering`].
    pub fn restart_ice(&self, peer: PeerId) {
        self.send_command(Command::RestartIce(peer));
    }

    /// Names a track that a client publishes; `client_id` is the one in its offers.
    pub fn publish(
        &self,
        peer: PeerId,
        participant: ParticipantSid,
        client_id: String,
        track: TrackId,
    ) {
        self.send_command(Command::Publish {
            peer,
            participant,
            client_id,
            track,
        });
    }

    /// Sends a track of `publisher` to a client. [`PeerEvent::SectionsNeeded`] follows if the client must offer first.
    pub fn subscribe(&self, peer: PeerId, publisher: ParticipantSid, track: TrackId) {
        self.send_command(Command::Subscribe {
            peer,
            publisher,
            track,
        });
    }

    /// Stops sending a track to a client.
    pub fn unsubscribe(&self, peer: PeerId, track: TrackId) {
        self.send_command(Command::Unsubscribe(peer, track));
    }

    /// Stops or resumes the packets of a track for one subscriber, without another offer.
    pub fn set_paused(&self, peer: PeerId, track: TrackId, is_paused: bool) {
        self.send_command(Command::SetPaused(peer, track, is_paused));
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

    /// Sends a message on a data channel. A slow client slows down the connection `from`. Messages are lost if 8 MiB wait
    /// all the same, and so are lossy ones for a client that has not opened the channel yet.
    pub fn send(&self, peer: PeerId, channel: Channel, octets: Bytes, from: Option<PeerId>) {
        self.send_command(Command::Send(peer, channel, octets, from));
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
                is_offering: false,
                ..
            } | Command::Publish { .. }
                | Command::SetMix(_, Some(_))
                | Command::SetMuted(..)
        );
        match can_wait {
            true => self.shared.commands.send_lazily(command),
            false => self.shared.commands.send(command),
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
        // A packet that the thread cannot take is lost: a media thread must not wait.
        let _ = self
            .shared
            .commands
            .try_send(Command::Packet(self.track.clone(), packet));
    }
}
