//! A client may be connected to another node than its room. Both nodes then have a `Link` for it, which carries media
//! packets and keep-alives over UDP. Commands and events travel separately, through an `Uplink`.

use std::collections::HashSet;
use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Instant;

use bytes::Bytes;
use tandem_rtp_io::DatagramSession;
use tandem_telemetry::instruments::{WebrtcLimit, webrtc_limited};

use super::datagram::{Datagram, RelayedPacket};
use super::repair::Repair;
use super::{RelayedEvent, Uplink};
use crate::encoding::PhoneCodecs;
use crate::{PeerCommand, PeerEvent, PeerEvents, PeerId};

/// A link has failed after this many keep-alive intervals without a datagram, which is 8 s. The intervals are counted,
/// not timed, so that a node that was paused does not blame the other.
const MAX_SILENT_INTERVALS: u32 = 20;

/// This node's end of the path between a client's connection and its room.
pub(crate) struct Link {
    pub(crate) end: End,
    /// The client's last [`ReceiverReport::VideoBitrate`](super::ReceiverReport::VideoBitrate).
    pub(crate) video_bitrate: Option<u32>,
    /// On the room's node: the codecs in which the client gets callers unchanged, as of the last keep-alive.
    pub(super) kept_codecs: PhoneCodecs,
    session: DatagramSession,
    repair: Repair,
    silent_intervals: u32,
    /// The senders whose messages have met congestion since the last keep-alive.
    slowed: HashSet<PeerId>,
}

/// The part of a client that this node has.
pub(crate) enum End {
    /// This node has the room, and sends commands to the node with the connection.
    Room {
        commands: Box<dyn Uplink<PeerCommand>>,
        events: Arc<dyn PeerEvents>,
    },
    /// This node has the connection, and sends events to the node with the room.
    Connection(Arc<dyn Uplink<RelayedEvent>>),
}

impl Link {
    pub(crate) fn new(end: End, session: DatagramSession) -> Self {
        Self {
            end,
            video_bitrate: None,
            kept_codecs: PhoneCodecs::NONE,
            session,
            repair: Repair::default(),
            silent_intervals: 0,
            slowed: HashSet::new(),
        }
    }

    /// Identifies the other node.
    pub(super) fn node(&self) -> SocketAddr {
        self.session.peer()
    }

    pub(super) fn send(&mut self, packet: RelayedPacket, now: Instant) {
        self.repair
            .send(packet, now, |datagram| self.session.send(datagram));
    }

    /// Returns the packet in a datagram of the other node, if it has a new one.
    pub(crate) fn receive(&mut self, datagram: Bytes) -> Option<RelayedPacket> {
        self.silent_intervals = 0;
        let datagram = Datagram::decode(datagram)?;
        if let Datagram::KeepAlive(codecs) = datagram {
            self.kept_codecs = codecs;
        }
        self.repair
            .receive(datagram, |datagram| self.session.send(datagram))
    }

    /// Notes that `sender` sends data messages too fast, and returns whether the other node must be told. That is so
    /// once between two keep-alives, because the sender is then slowed down for longer than their 400 ms.
    pub(crate) fn must_slow_down(&mut self, sender: PeerId) -> bool {
        self.slowed.insert(sender)
    }

    /// Sends a keep-alive, and reports once that the other node sends none. Called every 400 ms.
    pub(crate) fn keep_alive(&mut self, kept_codecs: PhoneCodecs, now: Instant) {
        self.session
            .send(&Datagram::KeepAlive(kept_codecs).encode());
        self.repair.expire(now);
        self.slowed.clear();
        self.silent_intervals = self.silent_intervals.saturating_add(1);
        if self.silent_intervals == MAX_SILENT_INTERVALS {
            tracing::warn!(
                node = %self.node(),
                "a client's media does not arrive from another node: check that UDP reaches cluster.listen"
            );
            webrtc_limited(WebrtcLimit::RelayTimeout);
            self.end.events().peer_event(PeerEvent::Failed);
        }
    }
}

impl End {
    /// The receiver of the client's events.
    pub(crate) fn events(&self) -> Arc<dyn PeerEvents> {
        match self {
            Self::Room { events, .. } => Arc::clone(events),
            Self::Connection(outbox) => Arc::new(ToRoom(Arc::clone(outbox))),
        }
    }
}

struct ToRoom(Arc<dyn Uplink<RelayedEvent>>);

impl PeerEvents for ToRoom {
    fn peer_event(&self, event: PeerEvent) {
        self.0.post(RelayedEvent::Peer(event));
    }
}
