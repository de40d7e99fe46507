//! One participant's task, from its join to its departure.
//!
//! A *session* serves one WebRTC client. Its loop (`Session::serve`) handles the client's requests (`requests.rs`), and
//! turns the events of the room and of the media into LiveKit's messages. A *peer* is one WebRTC connection of the
//! client. If only the WebSocket is lost, media continues and the client may *resume* the session. Work that the client
//! causes is *charged* to its budget (`budgets.rs`).

mod requests;

use std::collections::{HashSet, VecDeque};
use std::convert::Infallible;
use std::sync::Arc;
use std::time::Duration;

use futures::future::OptionFuture;
use prost::Message as _;
use tandem_api_base::keys::KeyLease;
use tandem_api_base::messages::to_wire::{departed, disconnect_reason, participant, room};
use tandem_model::{RoomSid, TrackId};
use tandem_pools::Permit;
use tandem_rooms::{
    Channel, Departure, Offerer, ParticipantHandle, ParticipantInfo, ParticipantKind, PeerCommand,
    PeerEvent, PeerId, Quality, RoomInfo, RoomUpdate, Rooms, Rtc, Sender,
};
use tandem_tasks::CancellationToken;
use tandem_telemetry::instruments::{self, WebrtcLimit};
use tandem_wire::livekit::DisconnectReason;
use tandem_wire::livekit_rtc as wire;
use tokio::sync::mpsc;
use tokio::time::{Instant, interval_at, sleep, sleep_until, timeout};
use wire::leave_request::Action;
use wire::signal_request::Message as Request;
use wire::signal_response::Message;

use super::bandwidth::AgentBandwidth;
use super::budgets::{Allowance, Resource};
use super::connection::{Connection, Transport};
use super::events::{Event, EventSink};
use super::ice_servers::TurnAccess;
use super::token::TokenRenewal;
use super::tracks::Tracks;
use super::watchdog::Watchdog;
use super::{data, to_wire};

/// How long a client may take from joining until media can flow.
const CONNECT_TIMEOUT: Duration = Duration::from_secs(30);
/// How long a client may be without signalling. Its media continues meanwhile.
const RESUME_TIMEOUT: Duration = Duration::from_secs(60);
/// How long a client may take to read its last messages. Until then it keeps its connections and TURN allocations.
pub(super) const FAREWELL_TIMEOUT: Duration = Duration::from_secs(1);
/// The interval of the WebSocket's own pings, which keep proxies from closing it, and of the room's counts.
const PING_INTERVAL: Duration = Duration::from_secs(5);
/// Seconds between two pings of an agent in a cluster, and until it gives up waiting for an answer. Only this tells it
/// that its node has lost power, while its caller is already waiting on another.
const AGENT_PING_INTERVAL_S: i32 = 1;
const AGENT_PING_TIMEOUT_S: i32 = 4;
/// How often a client gets a new token.
const TOKEN_INTERVAL: Duration = Duration::from_secs(5 * 60);
/// Departures that are repeated to a client that resumes.
const MAX_DEPARTURES: usize = 128;
/// For the budget, sending an update to this many participants counts as much as reading it once.
const COPIES_PER_READ: usize = 8;
/// A shorter copy of a data packet counts as this many bytes, which allows 8,000 copies a second.
const LEAST_COPY_COST: usize = 512;

/// One client in a room. Dropping it leaves the room, also if the WebSocket never opens.
pub(crate) struct Session {
    pub(super) rooms: Rooms,
    pub(super) rtc: Rtc,
    pub(super) turn: Option<TurnAccess>,
    pub(super) peers: Peers,
    pub(super) handle: ParticipantHandle,
    /// For the log, which must not have the name of a room.
    pub(super) room_sid: RoomSid,
    /// The participant as of the last update.
    pub(super) own: Arc<ParticipantInfo>,
    pub(super) tokens: TokenRenewal,
    pub(super) lease: KeyLease,
    pub(super) sink: Arc<EventSink>,
    pub(super) events: mpsc::Receiver<Event>,
    /// Its offer and tracks are taken at the start.
    pub(super) request: wire::JoinRequest,
    /// Whether the client's descriptions need the corrections for LiveKit's Go SDK.
    pub(super) is_go_sdk: bool,
    /// Whether media has flowed.
    pub(super) has_connected: bool,
    pub(super) tracks: Tracks,
    /// Only agents have one.
    pub(super) bandwidth: Option<AgentBandwidth>,
    pub(super) shown: Shown,
    /// The number of the last reliable message.
    pub(super) last_sequence: u32,
    /// The number of ICE candidates since the client's last session description.
    pub(super) candidates: usize,
    pub(super) watchdog: Watchdog,
    /// Whether another node could continue the room if this one fell silent.
    pub(super) has_other_nodes: bool,
    pub(super) allowance: Allowance,
    /// Count its connections for its project.
    pub(super) _permits: Vec<Permit>,
}

/// The connections of a client.
#[derive(Clone, Copy)]
pub(super) struct Peers {
    pub(super) publishing: PeerId,
    /// Only older clients have a second one.
    pub(super) receiving: Option<PeerId>,
}

impl Peers {
    /// Opens the connections with `open`. After an error, none is left.
    pub(super) fn open<E>(
        rtc: &Rtc,
        has_two: bool,
        open: impl Fn(Offerer) -> Result<PeerId, E>,
    ) -> Result<Self, E> {
        let publishing = open(Offerer::Client)?;
        let receiving = has_two.then(|| open(Offerer::Server)).transpose();
        let receiving = receiving.inspect_err(|_| rtc.close(publishing))?;
        Ok(Self {
            publishing,
            receiving,
        })
    }

    pub(super) fn receiving(self) -> PeerId {
        self.receiving.unwrap_or(self.publishing)
    }

    pub(super) fn close(self, rtc: &Rtc) {
        rtc.close(self.publishing);
        if let Some(receiving) = self.receiving {
            rtc.close(receiving);
        }
    }
}

/// Updates that the client has been sent.
#[derive(Default)]
pub(super) struct Shown {
    room: Option<RoomInfo>,
    /// Own tracks that have had a subscriber.
    subscribed: HashSet<TrackId>,
    /// The latest first.
    departures: VecDeque<(Arc<ParticipantInfo>, Departure)>,
}

impl Shown {
    /// Keeps one departure of each identity, so that a client which joins in a loop takes one place.
    fn note_departure(&mut self, info: &Arc<ParticipantInfo>, reason: Departure) {
        self.departures
            .retain(|(other, _)| other.identity != info.identity);
        self.departures.truncate(MAX_DEPARTURES - 1);
        self.departures.push_front((Arc::clone(info), reason));
    }
}

/// Why a session ends.
pub(super) enum End {
    /// This node ends the session, and tells the client why and whether to join again.
    Leave(DisconnectReason, Action),
    /// The client has said that it leaves.
    Left(Departure),
    /// The client has vanished.
    Gone,
}

impl End {
    /// The cause, for metrics.
    fn label(&self) -> &'static str {
        match self {
            Self::Left(_) => "left",
            Self::Leave(DisconnectReason::DuplicateIdentity, _) => "replaced",
            Self::Leave(DisconnectReason::JoinFailure, _) => "rejected",
            Self::Leave(DisconnectReason::Migration, _) => "moved",
            Self::Leave(DisconnectReason::ServerShutdown, _) => "shutdown",
            Self::Leave(DisconnectReason::StateMismatch, _) => "slow",
            Self::Leave(_, Action::Disconnect) => "removed",
            Self::Gone | Self::Leave(..) => "lost",
        }
    }
}

impl Drop for Session {
    fn drop(&mut self) {
        self.rooms.leave(&self.handle);
        self.peers.close(&self.rtc);
    }
}

impl Session {
    /// Serves the client until it leaves, is removed or is lost.
    pub(crate) async fn run(mut self, transport: Transport, stopping: CancellationToken) {
        instruments::webrtc_began();
        tracing::debug!(room = %self.room_sid, participant = %self.own.sid, "a client has joined");
        let mut connection = Connection::new(transport, self.allowance.clone());
        let sink = Arc::clone(&self.sink);
        // A removed client that does not read blocks `serve` in a send. It must not keep its connections by that.
        let removed_long_ago = async {
            sink.removed().await;
            sleep(FAREWELL_TIMEOUT).await;
        };
        let lease = self.lease.clone();
        let end = tokio::select! {
            // After a stall of this node, the client should still learn its reason.
            biased;
            Err(end) = self.serve(&mut connection) => end,
            () = stopping.cancelled() => End::Leave(DisconnectReason::ServerShutdown, Action::Reconnect),
            _ = lease.ended() => End::Leave(DisconnectReason::ParticipantRemoved, Action::Disconnect),
            () = removed_long_ago => End::Gone,
        };
        instruments::webrtc_ended(end.label());
        tracing::debug!(
            room = %self.room_sid,
            participant = %self.own.sid,
            cause = end.label(),
            "a client has left"
        );
        let departure = match end {
            End::Left(reason) => reason,
            End::Leave(DisconnectReason::Migration, _) => Departure::Left,
            End::Leave(DisconnectReason::ServerShutdown, _) => Departure::Shutdown,
            End::Leave(_, Action::Reconnect) if !self.watchdog.has_waited() => Departure::Rejoining,
            End::Gone | End::Leave(..) => Departure::Lost,
        };
        // The room learns it first, so that the others do not wait for a slow farewell.
        self.rooms.depart(&self.handle, departure);
        let farewell = async {
            if let End::Leave(reason, action) = end {
                connection.send(to_wire::leave(reason, action)).await;
            }
            connection.close().await;
        };
        // A client that does not read loses the message.
        let _ = timeout(FAREWELL_TIMEOUT, farewell).await;
    }

    async fn serve(&mut self, connection: &mut Connection) -> Result<Infallible, End> {
        self.begin(connection).await?;
        self.renew_token(connection).await;
        connection.flush().await;
        let [mut pings, mut renewals] = [PING_INTERVAL, TOKEN_INTERVAL]
            .map(|period| interval_at(Instant::now() + period, period));
        let connects_by = Instant::now() + CONNECT_TIMEOUT;
        // This first value is never used: it is set again when the connection is lost.
        let mut resumes_by = Instant::now();
        while !self.sink.has_lost_event() {
            let was_open = connection.is_open();
            // Only agents are probed, because a caller waits in silence until a dead agent is replaced.
            let is_watched = self.has_connected && self.own.kind == ParticipantKind::Agent;
            // A client with two connections ignores the request for an offer.
            let can_offer = was_open && self.peers.receiving.is_none();
            let outdated =
                OptionFuture::from(self.bandwidth.as_mut().map(AgentBandwidth::outdated));
            tokio::select! {
                request = connection.receive() => match request {
                    Some(request) => self.handle_request(request, connection).await?,
                    // Only the WebSocket is lost. The media continues, and the client may resume.
                    None if self.has_connected => {}
                    None => return Err(End::Gone),
                },
                Some(event) = self.events.recv() => self.handle_event(event, connection).await?,
                Some(()) = outdated, if can_offer => connection.send(to_wire::offer_request(0, 0)).await,
                _ = pings.tick() => {
                    connection.ping().await;
                    self.show_room(connection).await;
                }
                () = sleep_until(self.watchdog.next_probe(was_open)), if is_watched => self.probe(),
                _ = renewals.tick() => self.renew_token(connection).await,
                Some(token) = self.tokens.signed() => connection.send(Message::RefreshToken(token)).await,
                () = sleep_until(connects_by), if !self.has_connected => return Err(self.failed()),
                () = sleep_until(resumes_by), if !was_open => return Err(End::Gone),
            }
            // The messages of one change leave in one system call.
            if self.events.is_empty() {
                connection.flush().await;
            }
            if was_open && !connection.is_open() {
                tracing::debug!(room = %self.room_sid, participant = %self.own.sid, "a client has lost its WebSocket");
                resumes_by = Instant::now() + RESUME_TIMEOUT;
            }
        }
        tracing::warn!("a client was too slow for the events of its room: it must join again");
        Err(End::Leave(
            DisconnectReason::StateMismatch,
            Action::Reconnect,
        ))
    }

    /// Sends a message without content. The connection fails unless the client acknowledges one in time.
    fn probe(&mut self) {
        self.watchdog.probed();
        let peer = self.peers.receiving();
        let message = PeerCommand::Send {
            channel: Channel::Lossy,
            octets: data::probe(),
            from: None,
        };
        self.rtc.command(peer, message);
        self.rtc.command(peer, PeerCommand::ExpectTraffic);
    }

    /// Answers the request to join, with its tracks and its offer.
    async fn begin(&mut self, connection: &mut Connection) -> Result<(), End> {
        let deleted = End::Leave(DisconnectReason::RoomDeleted, Action::Disconnect);
        let info = self.rooms.room(&self.handle.room).ok_or(deleted)?;
        let mut response = wire::JoinResponse {
            // With two connections, the client waits for the receiving one.
            subscriber_primary: self.peers.receiving.is_some(),
            ice_servers: self.ice_servers(),
            ..to_wire::join(&info, &self.own, &self.others())
        };
        if self.has_other_nodes && self.own.kind == ParticipantKind::Agent {
            response.ping_interval = AGENT_PING_INTERVAL_S;
            response.ping_timeout = AGENT_PING_TIMEOUT_S;
        }
        self.shown.room = Some(info);
        // Twice the cost of an update, because the others are shown both its arrival and its departure.
        connection.charge(2 * self.cost_of_update() + response.encoded_len() / COPIES_PER_READ);
        connection.send(Message::Join(response)).await;
        let request = std::mem::take(&mut self.request);
        let tracks = request
            .add_track_requests
            .into_iter()
            .map(Request::AddTrack);
        for request in tracks.chain(request.publisher_offer.map(Request::Offer)) {
            self.handle_request(request, connection).await?;
        }
        Ok(())
    }

    /// Sends the whole state, because messages before the interruption may be lost.
    async fn resume(&mut self, connection: &mut Connection) {
        connection
            .send(to_wire::reconnect(self.ice_servers(), self.last_sequence))
            .await;
        let mut all = self.others();
        all.push(ParticipantInfo::clone(&self.own));
        let departures = self.shown.departures.iter();
        // A participant that has joined again must not be reported as gone.
        let gone =
            departures.filter(|(left, _)| all.iter().all(|one| one.identity != left.identity));
        let gone = gone.map(|(left, reason)| departed(left, *reason));
        let update = to_wire::update(all.iter().map(participant).chain(gone).collect());
        connection.charge(update.encoded_len() / COPIES_PER_READ);
        connection.send(update).await;
        // An agent that has missed this message would never speak.
        for track in &self.shown.subscribed {
            connection.send(to_wire::subscribed(track)).await;
        }
        // Makes `show_room` send the room even if it has not changed.
        self.shown.room = None;
        self.show_room(connection).await;
        if let Some(receiving) = self.peers.receiving {
            // The client's address may have changed. On this connection Tandem offers, so Tandem has to restart ICE.
            self.rtc.command(receiving, PeerCommand::RestartIce);
        }
    }

    /// The bytes that a change of this participant counts as. Each update repeats its metadata and attributes.
    pub(super) fn cost_of_update(&self) -> usize {
        let attributes = self
            .own
            .attributes
            .iter()
            .map(|(name, value)| name.len() + value.len());
        let octets = self.own.metadata.len() + attributes.sum::<usize>();
        let copies = self
            .shown
            .room
            .as_ref()
            .map_or(0, |room| room.participants as usize);
        octets + octets * copies / COPIES_PER_READ
    }

    /// The participants that the client sees.
    fn others(&self) -> Vec<ParticipantInfo> {
        let mut all = self.rooms.list_participants(&self.handle.room);
        all.retain(|one| one.sid != self.own.sid && !one.permissions.is_hidden);
        all
    }

    fn ice_servers(&self) -> Vec<wire::IceServer> {
        self.turn.iter().map(TurnAccess::ice_server).collect()
    }

    async fn handle_event(&mut self, event: Event, connection: &mut Connection) -> Result<(), End> {
        match event {
            Event::Peer(event) => self.handle_peer_event(event, connection).await,
            Event::Room(update) => self.handle_update(update, connection).await,
            Event::Removed(reason) => {
                Err(End::Leave(disconnect_reason(reason), Action::Disconnect))
            }
            Event::RoomMoved => {
                // The token takes the participant's state to the next node, and must outlast a slow way there.
                self.renew_token(connection).await;
                Err(End::Leave(DisconnectReason::Migration, Action::Reconnect))
            }
            Event::Resumed(transport) => {
                tracing::debug!(room = %self.room_sid, participant = %self.own.sid, "a client has resumed");
                connection.resume(*transport);
                self.watchdog.heard();
                self.resume(connection).await;
                Ok(())
            }
        }
    }

    async fn handle_peer_event(
        &mut self,
        event: PeerEvent,
        connection: &mut Connection,
    ) -> Result<(), End> {
        let message = match event {
            PeerEvent::Answered(mut answer) => {
                for track in self.tracks.offer(std::mem::take(&mut answer.published)) {
                    self.shown.subscribed.remove(&track);
                    self.rooms.unpublish(&self.handle, &track);
                }
                self.publish_ready();
                to_wire::answer(answer)
            }
            PeerEvent::Offered(offer) => to_wire::offer(offer),
            PeerEvent::SectionsNeeded { audio, video } => to_wire::offer_request(audio, video),
            PeerEvent::Connected => {
                self.has_connected = true;
                self.rooms.set_connected(&self.handle);
                to_wire::quality([(self.own.sid.clone(), Quality::Excellent)].into())
            }
            PeerEvent::Speakers(speakers) => to_wire::speakers(speakers),
            PeerEvent::Quality(qualities) => to_wire::quality(qualities),
            PeerEvent::Rejected(reason) => return Err(self.rejected(&reason)),
            PeerEvent::Failed => return Err(self.failed()),
            PeerEvent::Data(channel, octets) => {
                self.forward_data(channel, &octets);
                return Ok(());
            }
        };
        connection.send(message).await;
        Ok(())
    }

    fn forward_data(&mut self, channel: Channel, octets: &[u8]) {
        let own = &self.own;
        // The packets of a hidden participant must not reveal it.
        let (sid, identity) = if own.permissions.is_hidden {
            ("", "")
        } else {
            (own.sid.as_str(), &*own.identity)
        };
        let sender = Sender {
            sid: sid.into(),
            identity: identity.into(),
            peer: Some(self.peers.publishing),
        };
        let is_reliable = channel == Channel::Reliable;
        let is_agent = own.kind == ParticipantKind::Agent;
        if own.permissions.can_publish_data
            && let Some(data) = data::from_client(
                octets,
                is_reliable,
                &sender,
                is_agent,
                &mut self.last_sequence,
            )
        {
            let copies = self.rooms.send(&self.handle, data);
            self.charge_copies(copies * octets.len().max(LEAST_COPY_COST));
        }
    }

    /// Beyond its budget, the client's further data packets wait in SCTP, whose flow control slows it down.
    fn charge_copies(&self, octets: usize) {
        let now = Instant::now().into_std();
        self.allowance.spend(Resource::Data, octets, now);
        if let Some(until) = self.allowance.overdrawn_until(Resource::Data, now) {
            instruments::webrtc_limited(WebrtcLimit::DataRate);
            self.rtc
                .command(self.peers.publishing, PeerCommand::PauseData(until - now));
        }
    }

    /// The end after a session description that cannot be used. A client that has never connected is not told to try
    /// again, because it would send the same description.
    pub(super) fn rejected(&self, reason: &str) -> End {
        tracing::info!(reason, "a client's description was rejected");
        if self.has_connected {
            End::Leave(DisconnectReason::JoinFailure, Action::Reconnect)
        } else {
            End::Leave(DisconnectReason::JoinFailure, Action::Disconnect)
        }
    }

    /// The end after the connection for media has failed, or was not established in time.
    fn failed(&self) -> End {
        if self.has_connected {
            return End::Leave(DisconnectReason::ConnectionTimeout, Action::Reconnect);
        }
        instruments::webrtc_limited(WebrtcLimit::ConnectTimeout);
        End::Leave(DisconnectReason::JoinFailure, Action::Reconnect)
    }

    async fn handle_update(
        &mut self,
        update: RoomUpdate,
        connection: &mut Connection,
    ) -> Result<(), End> {
        let message = match update {
            RoomUpdate::Changed(info) => {
                if info.sid == self.own.sid {
                    self.change_own(Arc::clone(&info), connection).await;
                }
                to_wire::update(vec![participant(&info)])
            }
            // The client has become hidden. To the others it has left, but it is still in the room.
            RoomUpdate::Left(info, _) if info.sid == self.own.sid => return Ok(()),
            RoomUpdate::Left(info, reason) => {
                self.shown.note_departure(&info, reason);
                to_wire::update(vec![departed(&info, reason)])
            }
            RoomUpdate::Subscribed(track) => {
                self.shown.subscribed.insert(track.clone());
                to_wire::subscribed(&track)
            }
            RoomUpdate::SubscriptionAllowed {
                publisher,
                track,
                is_allowed,
            } => Message::SubscriptionPermissionUpdate(wire::SubscriptionPermissionUpdate {
                participant_sid: publisher.to_string(),
                track_sid: track.to_string(),
                allowed: is_allowed,
            }),
            RoomUpdate::Room(info) => Message::RoomUpdate(wire::RoomUpdate {
                room: Some(room(&info)),
            }),
            RoomUpdate::Muted(track, muted) => Message::Mute(wire::MuteTrackRequest {
                sid: track.to_string(),
                muted,
            }),
            RoomUpdate::Unpublished(track) => {
                self.tracks.forget(&track);
                self.shown.subscribed.remove(&track);
                Message::TrackUnpublished(wire::TrackUnpublishedResponse {
                    track_sid: track.to_string(),
                })
            }
            RoomUpdate::Moved(destination) => return self.move_to(&destination, connection).await,
            // `EventSink` sends data packets directly to the WebRTC connection.
            RoomUpdate::Data(_) => return Ok(()),
        };
        connection.send(message).await;
        Ok(())
    }

    /// The client joins again with its last token, so that must have its current state.
    async fn change_own(&mut self, new: Arc<ParticipantInfo>, connection: &mut Connection) {
        let old = std::mem::replace(&mut self.own, Arc::clone(&new));
        if (&old.permissions, &old.name, &old.metadata, &old.attributes)
            != (&new.permissions, &new.name, &new.metadata, &new.attributes)
        {
            self.renew_token(connection).await;
        }
    }

    /// Gives the client a token for another room, and makes it join again.
    async fn move_to(
        &self,
        destination: &RoomInfo,
        connection: &mut Connection,
    ) -> Result<(), End> {
        let Some(token) = self
            .tokens
            .token(&self.own, &destination.name, &self.rooms)
            .await
        else {
            return Ok(());
        };
        // Some SDKs take the token only from the first message, others only from the second.
        connection.send(Message::RefreshToken(token.clone())).await;
        let moved = wire::RoomMovedResponse {
            room: Some(room(destination)),
            token,
            participant: Some(participant(&self.own)),
        };
        connection.send(Message::RoomMoved(moved)).await;
        Err(End::Leave(DisconnectReason::Migration, Action::Reconnect))
    }

    async fn show_room(&mut self, connection: &mut Connection) {
        if let Some(info) = self.rooms.room(&self.handle.room)
            && self.shown.room.as_ref() != Some(&info)
        {
            let room = Some(room(self.shown.room.insert(info)));
            connection
                .send(Message::RoomUpdate(wire::RoomUpdate { room }))
                .await;
        }
    }

    async fn renew_token(&mut self, connection: &mut Connection) {
        if let Some(token) = self.tokens.renew(&self.own, &self.handle.room, &self.rooms) {
            connection.send(Message::RefreshToken(token)).await;
        }
    }
}
