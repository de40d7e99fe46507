use std::collections::HashMap;
use std::time::Instant;

use ahash::RandomState;
use tandem_model::TrackId;

use super::{End, Link, RelayedEvent, RelayedPacket, Uplink};
use crate::track::{Forwarded, MediaPacket, Track};
use crate::{PeerCommand, PeerId};

/// The links of all clients that have either their room or their connection on another node. A link is this node's end
/// of the path between those two nodes.
#[derive(Default)]
pub(crate) struct Links {
    pub(crate) by_peer: HashMap<PeerId, Link, RandomState>,
}

impl Links {
    /// The way to a client's connection; `None` if that is on this node.
    pub(crate) fn to_connection(&self, peer: PeerId) -> Option<&dyn Uplink<PeerCommand>> {
        match &self.by_peer.get(&peer)?.end {
            End::Room { commands, .. } => Some(&**commands),
            End::Connection(_) => None,
        }
    }

    /// The way to a client's room; `None` if that is on this node.
    pub(crate) fn to_room(&self, peer: PeerId) -> Option<&dyn Uplink<RelayedEvent>> {
        match &self.by_peer.get(&peer)?.end {
            End::Room { .. } => None,
            End::Connection(events) => Some(&**events),
        }
    }

    /// Sends a packet from the publisher's node to the room's node, or from there to the other nodes with subscribers.
    ///
    /// A node gets one copy, on the link of its oldest subscriber that wants the packet's codec. The publisher's node
    /// gets none, because it has already served its own subscribers.
    pub(crate) fn forward(
        &mut self,
        id: &TrackId,
        track: &Track,
        media: &MediaPacket,
        is_muted: bool,
        now: Instant,
    ) -> Forwarded {
        let mut forwarded = Forwarded::Done;
        if self.by_peer.is_empty() {
            return forwarded;
        }
        let packet = || RelayedPacket {
            track: id.clone(),
            media: media.clone(),
            is_muted,
        };
        let mut served = Vec::new();
        if let Some(link) = track.peer.and_then(|peer| self.by_peer.get_mut(&peer)) {
            match link.end {
                End::Connection(_) => {
                    link.send(packet(), now);
                    return forwarded;
                }
                End::Room { .. } => served.push(link.node()),
            }
        }
        for subscriber in &track.subscribers {
            let link = self.by_peer.get_mut(subscriber);
            let Some(link) = link.filter(|link| matches!(link.end, End::Room { .. })) else {
                continue;
            };
            forwarded = forwarded.max(Forwarded::to(link.kept_codecs, media));
            if link.kept_codecs.selects(media.encoding) && !served.contains(&link.node()) {
                served.push(link.node());
                link.send(packet(), now);
            }
        }
        forwarded
    }
}
