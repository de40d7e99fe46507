use std::collections::{HashMap, HashSet};
use std::sync::Arc;
use std::time::Duration;

use tandem_model::TrackId;
use tandem_rooms::{
    Answer, Channel, ParticipantHandle, PeerEvent, PeerId, Permissions, RoomUpdate, Rooms, Rtc,
    Sender, TrackInfo, TrackKind, TrackSource,
};
use tandem_telemetry::instruments;
use tandem_wire::livekit::{DisconnectReason, TrackType};
use tandem_wire::livekit_rtc as wire;
use tokio::sync::{mpsc, watch};
use wire::leave_request::Action;
use wire::request_response::{Reason, Request};
use wire::signal_request::Message as Request_;
use wire::signal_response::Message;

use super::connection::{Connection, Link};
use super::events::{Event, EventSink};
use super::token::TokenRenewal;
use super::{data, to_wire};
use crate::livekit::to_wire::participant;

/// How long a client may be without signalling. Its media continues meanwhile.
const RESUME_TIMEOUT: Duration = Duration::from_secs(60);
/// The interval of the WebSocket's own pings, which keep proxies from closing it.
const PING_INTERVAL: Duration = Duration::from_secs(10);
/// How often a client gets a new token.
const TOKEN_INTERVAL: Duration = Duration::from_secs(5 * 60);
/// The most tracks that a client has announced and not yet offered.
const MAX_PENDING_TRACKS: usize = 20;

/// One client in a room.
pub(crate) struct Session {
    pub(super) rooms: Rooms,
    pub(super) rtc: Rtc,
    pub(super) peers: Peers,
    pub(super) handle: ParticipantHandle,
    pub(super) sender: Sender,
    pub(super) permissions: Permissions,
    pub(super) tokens: TokenRenewal,
    pub(super) sink: Arc<EventSink>,
    pub(super) events: mpsc::Receiver<Event>,
    /// The offer of the request to join.
    pub(super) offer: Option<wire::SessionDescription>,
    /// The tracks of the same request.
    pub(super) announced: Vec<wire::AddTrackRequest>,
    /// Whether media has flowed.
    pub(super) has_connected: bool,
    pub(super) tracks: Tracks,
    /// The number of the last reliable message.
    pub(super) last_sequence: u32,
}

/// The connections of a client.
#[derive(Clone, Copy)]
pub(super) struct Peers {
    pub(super) publishing: PeerId,
    /// Only older clients have a second one.
    pub(super) receiving: Option<PeerId>,
}

impl Peers {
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

/// The tracks of a client, by the ids that the client gives them.
#[derive(Default)]
pub(super) struct Tracks {
    /// Announced, but not yet offered.
    pending: HashMap<String, TrackInfo>,
    published: HashMap<String, TrackId>,
    /// The ids in the last offer.
    offered: Vec<String>,
    /// Tracks that somebody has received.
    heard: HashSet<TrackId>,
}

/// Why a session ends.
enum End {
    /// Tell the client.
    Leave(DisconnectReason, Action),
    /// The client has left, or is gone.
    Gone,
}

impl End {
    /// The cause, for metrics.
    fn label(&self) -> &'static str {
        match self {
            Self::Gone => "left",
            Self::Leave(_, Action::Disconnect) => "removed",
            Self::Leave(DisconnectReason::ServerShutdown, _) => "shutdown",
            Self::Leave(DisconnectReason::StateMismatch, _) => "slow",
            Self::Leave(..) => "lost",
        }
    }
}

impl Session {
    /// Serves the client until it leaves, is removed or is lost.
    pub(crate) async fn run(mut self, link: Link, mut stopped: watch::Receiver<bool>) {
        let mut connection = Connection::new(link);
        connection.send(self.join_response()).await;
        for request in std::mem::take(&mut self.announced) {
            let response = self.add_track(request);
            connection.send(response).await;
        }
        if let Some(offer) = self.offer.take() {
            self.rtc.offer(self.peers.publishing, offer.id, offer.sdp);
        }
        let mut pings = tokio::time::interval(PING_INTERVAL);
        let mut renewals = tokio::time::interval(TOKEN_INTERVAL);
        let mut resumes_by = tokio::time::Instant::now();
        let end = loop {
            let was_connected = connection.is_open();
            let end = tokio::select! {
                request = connection.receive() => match request {
                    Some(request) => self.handle(request, &mut connection).await,
                    // The media tells whether the client still exists.
                    None if self.has_connected => None,
                    None => Some(End::Gone),
                },
                event = self.events.recv() => match event {
                    Some(event) => self.handle_event(event, &mut connection).await,
                    None => Some(End::Gone),
                },
                _ = pings.tick() => {
                    connection.ping().await;
                    None
                }
                _ = renewals.tick() => {
                    self.renew_token(&mut connection).await;
                    None
                }
                () = tokio::time::sleep_until(resumes_by), if !was_connected => Some(End::Gone),
                () = until(&mut stopped) => {
                    Some(End::Leave(DisconnectReason::ServerShutdown, Action::Reconnect))
                }
            };
            if was_connected && !connection.is_open() {
                resumes_by = tokio::time::Instant::now() + RESUME_TIMEOUT;
            }
            if let Some(end) = end {
                break end;
            }
            if self.sink.has_lost() {
                tracing::warn!(
                    "a client was too slow for the events of its room: it must join again"
                );
                break End::Leave(DisconnectReason::StateMismatch, Action::Reconnect);
            }
        };
        instruments::webrtc_ended(end.label());
        if let End::Leave(reason, action) = end {
            connection.send(to_wire::leave(reason, action)).await;
        }
        connection.close().await;
        self.rooms.leave(&self.handle);
        self.peers.close(&self.rtc);
    }

    fn join_response(&self) -> Message {
        let all = self.rooms.list_participants(&self.handle.room);
        let rooms = self.rooms.list_rooms(&[self.handle.room.as_str()]);
        match rooms.first() {
            Some(room) => Message::Join(wire::JoinResponse {
                // The connection that the client waits for.
                subscriber_primary: self.peers.receiving.is_some(),
                ..to_wire::join(room, &all, &self.sender.sid)
            }),
            // Removed since it joined.
            None => to_wire::leave(DisconnectReason::RoomDeleted, Action::Disconnect),
        }
    }

    async fn handle(&mut self, request: Request_, connection: &mut Connection) -> Option<End> {
        match request {
            Request_::Offer(offer) => {
                self.rtc.offer(self.peers.publishing, offer.id, offer.sdp);
            }
            Request_::Answer(answer) => {
                self.rtc
                    .answer(self.peers.receiving(), answer.id, answer.sdp);
            }
            Request_::AddTrack(request) => {
                let response = self.add_track(request);
                connection.send(response).await;
                self.publish_offered();
            }
            Request_::Mute(request) => {
                let track = TrackId::try_new(&request.sid);
                let muted =
                    track.map(|track| self.rooms.set_muted(&self.handle, &track, request.muted));
                if !matches!(muted, Ok(Ok(()))) {
                    let request = Request::Mute(request);
                    connection.send(refused(Reason::NotFound, 0, request)).await;
                }
            }
            Request_::Subscription(request) => self.set_subscriptions(&request, connection).await,
            Request_::UpdateMetadata(request) => {
                let response = self.update_metadata(request);
                connection.send(response).await;
            }
            Request_::Ping(_) => connection.send(Message::Pong(now_ms())).await,
            Request_::PingReq(ping) => {
                let pong = wire::Pong {
                    last_ping_timestamp: ping.timestamp,
                    timestamp: now_ms(),
                };
                connection.send(Message::PongResp(pong)).await;
            }
            Request_::Leave(_) => return Some(End::Gone),
            // The address of a client follows from its connectivity checks. The other requests concern video, or state
            // that has not changed.
            Request_::Trickle(_)
            | Request_::TrackSetting(_)
            | Request_::SyncState(_)
            | Request_::UpdateAudioTrack(_) => {}
        }
        None
    }

    async fn handle_event(&mut self, event: Event, connection: &mut Connection) -> Option<End> {
        match event {
            Event::Peer(event) => return self.handle_peer_event(event, connection).await,
            Event::Room(update) => self.handle_update(update, connection).await,
            Event::Removed(reason) => {
                let reason = to_wire::disconnect_reason(reason);
                return Some(End::Leave(reason, Action::Disconnect));
            }
            Event::Resumed(link) => {
                connection.close().await;
                *connection = Connection::new(*link);
                connection.send(to_wire::reconnect()).await;
                let all = self.rooms.list_participants(&self.handle.room);
                let visible = all.iter().filter(|one| !one.permissions.is_hidden);
                connection
                    .send(to_wire::update(visible.map(participant).collect()))
                    .await;
                if let Some(receiving) = self.peers.receiving {
                    self.rtc.restart_ice(receiving);
                }
            }
        }
        None
    }

    async fn handle_peer_event(
        &mut self,
        event: PeerEvent,
        connection: &mut Connection,
    ) -> Option<End> {
        match event {
            PeerEvent::Answered(answer) => {
                self.note_offered(&answer);
                connection.send(to_wire::answer(answer)).await;
                self.publish_offered();
            }
            PeerEvent::Offered(offer) => connection.send(to_wire::offer(offer)).await,
            PeerEvent::Rejected(reason) => {
                tracing::info!(reason, "a client's description was rejected");
                let action = match self.has_connected {
                    true => Action::Reconnect,
                    false => Action::Disconnect,
                };
                return Some(End::Leave(DisconnectReason::JoinFailure, action));
            }
            PeerEvent::SectionsNeeded { audio, video } => {
                let needed = wire::MediaSectionsRequirement {
                    num_audios: audio,
                    num_videos: video,
                };
                connection
                    .send(Message::MediaSectionsRequirement(needed))
                    .await;
            }
            PeerEvent::Connected => self.has_connected = true,
            PeerEvent::Disconnected => {}
            PeerEvent::Failed => {
                let reason = match self.has_connected {
                    true => DisconnectReason::ConnectionTimeout,
                    false => DisconnectReason::JoinFailure,
                };
                return Some(End::Leave(reason, Action::Reconnect));
            }
            PeerEvent::Data(channel, octets) if self.permissions.can_publish_data => {
                let is_reliable = channel == Channel::Reliable;
                let last = &mut self.last_sequence;
                if let Some(data) = data::from_client(&octets, is_reliable, &self.sender, last) {
                    self.rooms.send(&self.handle, data);
                }
            }
            PeerEvent::Data(..) => {}
            PeerEvent::Speakers(speakers) => connection.send(to_wire::speakers(speakers)).await,
        }
        None
    }

    async fn handle_update(&mut self, update: RoomUpdate, connection: &mut Connection) {
        match update {
            RoomUpdate::Changed(info) => {
                connection
                    .send(to_wire::update(vec![participant(&info)]))
                    .await;
                if *info.sid.as_str() == *self.sender.sid && info.permissions != self.permissions {
                    self.permissions.clone_from(&info.permissions);
                    self.renew_token(connection).await;
                }
            }
            RoomUpdate::Left(info, reason) => connection.send(to_wire::left(&info, reason)).await,
            RoomUpdate::Subscribed(track) => {
                if self.tracks.heard.insert(track.clone()) {
                    let track_sid = track.to_string();
                    let subscribed = wire::TrackSubscribed { track_sid };
                    connection.send(Message::TrackSubscribed(subscribed)).await;
                }
            }
            RoomUpdate::Room(info) => {
                let room = Some(crate::livekit::to_wire::room(&info));
                connection
                    .send(Message::RoomUpdate(wire::RoomUpdate { room }))
                    .await;
            }
            RoomUpdate::Muted(track, muted) => {
                let sid = track.to_string();
                connection
                    .send(Message::Mute(wire::MuteTrackRequest { sid, muted }))
                    .await;
            }
            RoomUpdate::Unpublished(track) => {
                self.tracks.published.retain(|_, other| *other != track);
                let track_sid = track.to_string();
                let unpublished = wire::TrackUnpublishedResponse { track_sid };
                connection
                    .send(Message::TrackUnpublished(unpublished))
                    .await;
            }
            RoomUpdate::Data(data) => {
                let channel = match data.is_reliable {
                    true => Channel::Reliable,
                    false => Channel::Lossy,
                };
                self.rtc
                    .send(self.peers.receiving(), channel, data::packet(&data));
            }
        }
    }

    async fn renew_token(&self, connection: &mut Connection) {
        let own = self
            .rooms
            .participant(&self.handle.room, &self.sender.identity);
        if let Some(token) = own.ok().and_then(|own| self.tokens.token(&own)) {
            connection.send(Message::RefreshToken(token)).await;
        }
    }

    /// Announces a track. It is published when it has been offered, too.
    fn add_track(&mut self, request: wire::AddTrackRequest) -> Message {
        let source = match request.source {
            1 => TrackSource::Camera,
            2 => TrackSource::Microphone,
            3 => TrackSource::ScreenShare,
            4 => TrackSource::ScreenShareAudio,
            _ => TrackSource::Unknown,
        };
        let kind = match TrackType::try_from(request.r#type) {
            Ok(TrackType::Audio) => TrackKind::Audio,
            Ok(TrackType::Video) => TrackKind::Video,
            _ => return refused(Reason::UnsupportedType, 0, Request::AddTrack(request)),
        };
        let reason = if !self.permissions.allow_source(source) {
            Some(Reason::NotAllowed)
        } else if self.tracks.pending.len() >= MAX_PENDING_TRACKS {
            Some(Reason::LimitExceeded)
        } else {
            None
        };
        if let Some(reason) = reason {
            return refused(reason, 0, Request::AddTrack(request));
        }
        let info = TrackInfo {
            id: TrackId::from_random(rand::random()),
            name: request.name.into(),
            kind,
            source,
            is_muted: request.muted,
            width: request.width,
            height: request.height,
        };
        let track = crate::livekit::to_wire::track(&info);
        self.tracks.pending.insert(request.cid.clone(), info);
        Message::TrackPublished(wire::TrackPublishedResponse {
            cid: request.cid,
            track: Some(track),
        })
    }

    /// Ends the tracks that a new offer no longer has.
    fn note_offered(&mut self, answer: &Answer) {
        self.tracks.offered.clone_from(&answer.published);
        let offered = &self.tracks.offered;
        let ended = self
            .tracks
            .published
            .extract_if(|cid, _| !offered.contains(cid));
        for (_, track) in ended {
            self.rooms.unpublish(&self.handle, &track);
        }
    }

    /// Publishes the tracks that are both announced and offered, which may happen in either order.
    fn publish_offered(&mut self) {
        let Tracks {
            pending,
            published,
            offered,
            ..
        } = &mut self.tracks;
        for (cid, track) in pending.extract_if(|cid, _| offered.contains(cid)) {
            let (id, sid) = (track.id.clone(), self.handle.participant.clone());
            self.rtc
                .publish(self.peers.publishing, sid, cid.clone(), id.clone());
            match self.rooms.publish(&self.handle, track) {
                Ok(()) => drop(published.insert(cid, id)),
                // The permissions have changed since the announcement.
                Err(error) => tracing::info!(%error, "a track was not published"),
            }
        }
    }

    async fn set_subscriptions(
        &mut self,
        request: &wire::UpdateSubscription,
        connection: &mut Connection,
    ) {
        let others = request
            .participant_tracks
            .iter()
            .flat_map(|one| &one.track_sids);
        for track_sid in request.track_sids.iter().chain(others) {
            let changed = TrackId::try_new(track_sid).ok().and_then(|track| {
                let changed = self
                    .rooms
                    .set_subscribed(&self.handle, &track, request.subscribe);
                changed.ok()
            });
            if changed.is_none() && request.subscribe {
                let response = wire::SubscriptionResponse {
                    track_sid: track_sid.clone(),
                    err: wire::subscription_response::Error::SeTrackNotfound.into(),
                };
                connection
                    .send(Message::SubscriptionResponse(response))
                    .await;
            }
        }
    }

    fn update_metadata(&mut self, request: wire::UpdateParticipantMetadata) -> Message {
        let id = request.request_id;
        if !self.permissions.can_update_metadata {
            return refused(Reason::NotAllowed, id, Request::UpdateMetadata(request));
        }
        if !request.name.is_empty() || !request.metadata.is_empty() {
            self.rooms
                .set_description(&self.handle, &request.name, &request.metadata);
        }
        let attributes = request.attributes.iter();
        let attributes: Vec<_> = attributes
            .map(|(name, value)| (&**name, &**value))
            .collect();
        if !attributes.is_empty() {
            self.rooms.set_attributes(&self.handle, &attributes);
        }
        refused(Reason::Ok, id, Request::UpdateMetadata(request))
    }
}

async fn until(stopped: &mut watch::Receiver<bool>) {
    // A dropped sender stops the sessions as well.
    let _ = stopped.wait_for(|stopped| *stopped).await;
}

/// The result of a request, with a copy of it.
fn refused(reason: Reason, request_id: u32, request: Request) -> Message {
    Message::RequestResponse(wire::RequestResponse {
        request_id,
        reason: reason.into(),
        message: String::new(),
        request: Some(request),
    })
}

fn now_ms() -> i64 {
    let nanos = tandem_control_plane::now().unix_nanos;
    i64::try_from(nanos / 1_000_000).unwrap_or(i64::MAX)
}
