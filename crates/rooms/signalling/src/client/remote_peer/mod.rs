//! WebRTC connections that are on the client's node, while its room and its session are on another.
//!
//! The room's node opens one stream for each connection. It carries commands and events; media takes the relay port.

mod from_wire;
mod outbox;
mod to_wire;

use std::net::{IpAddr, SocketAddr};
use std::sync::Arc;

use futures::{Stream, StreamExt as _};
use prost::Message as _;
use tandem_api_base::forward::answer::EventStream;
use tandem_peers::{PeerChannel, Purpose};
use tandem_rooms::{
    NoSession, Offerer, ParticipantKind, PeerEvent, PeerEvents, PeerId, Relay, RelayKeys,
    RelaySession, RelayedEvent, Rtc,
};
use tandem_wire::internal as wire;
use tandem_wire::internal::forward_client::ForwardClient;
use tandem_wire::livekit_rtc::IceServer;
use tonic::{Status, Streaming};

use super::Signal;
use super::ice_servers::TurnUser;
use outbox::outbox;

/// The participants whose media a node carries if their room is on another. The rest send it to that node directly.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct RelayedParticipants {
    /// All participants that are not agents.
    pub clients: bool,
    pub agents: bool,
}

impl RelayedParticipants {
    fn includes(self, kind: ParticipantKind) -> bool {
        if kind == ParticipantKind::Agent {
            self.agents
        } else {
            self.clients
        }
    }
}

/// The node that carries the media of a client, as the room's node sees it.
pub(super) struct MediaNode {
    channel: Box<PeerChannel>,
    /// The relay port of this node.
    relay: Relay,
    /// The relay port of the client's node.
    relay_address: SocketAddr,
    pub(super) ice_server: Option<IceServer>,
    turn_lease: String,
}

/// This node's offer to carry the media of a client. Its TURN credentials are valid while the offer is kept, and while a
/// connection that follows from it is open.
pub(super) struct MediaOffer {
    pub(super) node: wire::MediaNode,
    _turn: Option<TurnUser>,
}

/// Closes a connection when its task ends or is cancelled.
struct OpenPeer(Rtc, PeerId);

impl Drop for OpenPeer {
    fn drop(&mut self) {
        self.0.close(self.1);
    }
}

impl Signal {
    /// Offers this node for the media of a client; `None` if it has no WebRTC port, or does not relay for its kind.
    pub(super) fn offer_media(&self, client: IpAddr, kind: ParticipantKind) -> Option<MediaOffer> {
        let rtc = self.rtc.as_ref().filter(|_| self.relayed.includes(kind))?;
        let mut node = wire::MediaNode {
            relay_address: self.rooms.relay()?.address().to_string(),
            ..wire::MediaNode::default()
        };
        let turn = self
            .ice_servers
            .as_ref()
            .map(|servers| servers.admit(rtc.ip_for(client)));
        if let Some(user) = &turn {
            node.ice_server = user.ice_server().encode_to_vec().into();
            user.lease_name().clone_into(&mut node.turn_lease);
        }
        Some(MediaOffer { node, _turn: turn })
    }

    /// Accepts the offer of a client's node; `None` if this node does not know it as a member yet.
    pub(super) fn accept_media(&self, node: u64, offer: wire::MediaNode) -> Option<MediaNode> {
        let ice_server = IceServer::decode(offer.ice_server).ok();
        Some(MediaNode {
            // Not the HTTP/2 connection of the signalling, which clients can fill.
            channel: Box::new(
                self.plane
                    .peers()
                    .for_purpose(Purpose::WebRtc)
                    .channel(node)
                    .ok()?,
            ),
            relay: self.rooms.relay()?.clone(),
            relay_address: offer.relay_address.parse().ok()?,
            ice_server: ice_server.filter(|server| !server.urls.is_empty()),
            turn_lease: offer.turn_lease,
        })
    }

    /// On the room's node: opens a connection on the client's node. `events` gets `Failed` if that node is lost.
    ///
    /// # Errors
    /// [`NoSession`].
    pub(super) fn open_remote(
        &self,
        rtc: &Rtc,
        node: &MediaNode,
        client: IpAddr,
        offerer: Offerer,
        events: Arc<dyn PeerEvents>,
    ) -> Result<PeerId, NoSession> {
        let session = RelaySession {
            id: rand::random(),
            keys: RelayKeys::random(),
            peer: node.relay_address,
        };
        let (outbox, commands) = outbox();
        let peer = rtc.open_remote(&node.relay, &session, Box::new(outbox), Arc::clone(&events))?;
        let open = to_wire::open(client, offerer, &session, node, rtc.room_key());
        let commands = futures::stream::iter([open]).chain(commands.map(to_wire::command));
        let rtc = rtc.clone();
        let channel = PeerChannel::clone(&node.channel);
        // If the task cannot start, the link gets no keep-alives and times out.
        self.try_spawn(async move {
            if let Err(status) = pass_events(&rtc, peer, channel, commands, &*events).await {
                tracing::info!(
                    reason = status.message(),
                    "the node of a client's connection is lost"
                );
            }
            // Also after a clean end of the stream: the connection is gone in both cases.
            events.peer_event(PeerEvent::Failed);
        });
        Ok(peer)
    }

    /// On the client's node: serves a connection for the room's node, until that ends the stream.
    ///
    /// # Errors
    /// The first command is not a valid `open`, or this node cannot open the connection.
    pub(crate) async fn serve_peer(
        &self,
        mut commands: Streaming<wire::PeerCommand>,
    ) -> Result<EventStream, Status> {
        let open = commands
            .message()
            .await?
            .and_then(from_wire::open)
            .ok_or_else(|| Status::invalid_argument("the first command must be a valid `open`"))?;
        // The room's node sends each track once, so all clients of a room must be on one thread here, too.
        let rtc = self.rtc.as_ref().map(|rtc| rtc.for_key(open.room));
        let ports = rtc.zip(self.rooms.relay());
        let (rtc, relay) =
            ports.ok_or_else(|| Status::unavailable("this node has no WebRTC port"))?;
        let (outbox, events) = outbox();
        let peer = rtc.open_for_node(
            relay,
            &open.session,
            open.client,
            open.offerer,
            Arc::new(outbox),
        );
        let peer = OpenPeer(
            rtc,
            peer.map_err(|error| Status::resource_exhausted(error.to_string()))?,
        );
        let lease = self
            .ice_servers
            .as_ref()
            .and_then(|servers| servers.turn.find_lease(&open.turn_lease));
        self.spawn(async move {
            // The connection outlasts interruptions of the signalling, and so must its allocations.
            let _lease = lease;
            let OpenPeer(rtc, id) = &peer;
            while let Ok(Some(message)) = commands.message().await {
                if let Some(command) = from_wire::command(message) {
                    rtc.command(*id, command);
                }
            }
        })
        .await;
        Ok(events.map(|event| Ok(to_wire::event(event))).boxed())
    }
}

/// Sends the commands of a connection, and passes its events on until the other node closes it.
async fn pass_events(
    rtc: &Rtc,
    peer: PeerId,
    channel: PeerChannel,
    commands: impl Stream<Item = wire::PeerCommand> + Send + 'static,
    session: &dyn PeerEvents,
) -> Result<(), Status> {
    let mut events = ForwardClient::new(channel)
        .peer(commands)
        .await?
        .into_inner();
    while let Some(event) = events.message().await? {
        match from_wire::event(event) {
            Some(RelayedEvent::Peer(event)) => session.peer_event(event),
            Some(RelayedEvent::Report(report)) => rtc.report(peer, report),
            None => {}
        }
    }
    Ok(())
}

#[cfg(test)]
mod round_trip_tests;
#[cfg(test)]
mod tests;
