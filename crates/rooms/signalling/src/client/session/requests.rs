//! Requests of a client in its room.
//!
//! Some requests cause more work than their length shows. `Connection::charge` counts that work as bytes against the
//! client's budget, and a client beyond its budget has to wait. A *description* is an SDP offer or answer.

use tandem_api_base::messages::from_wire::track_source;
use tandem_api_base::messages::limits::{MAX_NAME_LEN, check_own_attributes, check_participant};
use tandem_model::TrackId;
use tandem_rooms::{
    Audience, Departure, Description, MediaKind, OpusOptions, ParticipantChange, PeerCommand,
    TrackFeatures, TrackHeader, TrackInfo, TrackKind, TrackPermission,
};
use tandem_telemetry::instruments::{WebrtcLimit, webrtc_limited};
use tandem_wire::livekit::{AudioTrackFeature, DisconnectReason, TrackType};
use tandem_wire::livekit_rtc as wire;
use wire::request_response::{Reason, Request as Answered};
use wire::signal_request::Message as Request;
use wire::signal_response::Message;

use super::{End, Session};
use crate::client::bandwidth::AgentBandwidth;
use crate::client::connection::Connection;
use crate::client::to_wire::now_ms;

/// More candidates than this between two descriptions count as an attack. A host has a few for each interface.
const MAX_CANDIDATES: usize = 256;
/// The most audio features of a track; LiveKit defines seven.
const MAX_FEATURES: usize = 16;
/// A request that other participants notice counts as this many bytes, which allows 64 in a second.
const VISIBLE_COST: usize = 8 << 10;
/// A media section of a description counts as this many bytes, because the thread of all media answers it.
const SECTION_COST: usize = 4 << 10;
/// A track in a request about subscriptions counts as this many bytes, because a change reaches the media threads.
const TRACK_COST: usize = 2 << 10;

impl Session {
    pub(super) async fn handle_request(
        &mut self,
        request: Request,
        connection: &mut Connection,
    ) -> Result<(), End> {
        self.watchdog.heard();
        let is_visible = matches!(
            request,
            Request::AddTrack(_)
                | Request::Mute(_)
                | Request::UpdateMetadata(_)
                | Request::SubscriptionPermission(_)
        );
        if is_visible {
            connection.charge(VISIBLE_COST + self.cost_of_update());
        }
        match request {
            Request::Offer(offer) => {
                let sdp = self.description(&offer.sdp, connection)?;
                let sdp = sdp.with_opus(OpusOptions {
                    uses_dtx: self.tracks.allows_dtx(),
                    max_playback_rate: self.bandwidth.as_mut().and_then(AgentBandwidth::answer),
                });
                self.rtc.command(
                    self.peers.publishing,
                    PeerCommand::Offer { id: offer.id, sdp },
                );
            }
            Request::Answer(answer) => {
                let sdp = self.description(&answer.sdp, connection)?;
                self.rtc.command(
                    self.peers.receiving(),
                    PeerCommand::Answer { id: answer.id, sdp },
                );
            }
            // Candidates are only counted: Tandem learns the addresses of a client from its connectivity checks (RFC
            // 8445 §7.3.1.3).
            Request::Trickle(_) if self.candidates < MAX_CANDIDATES => self.candidates += 1,
            Request::Trickle(_) => webrtc_limited(WebrtcLimit::Candidates),
            Request::AddTrack(request) => {
                connection.send(self.add_track(request)).await;
                self.publish_ready();
            }
            Request::Mute(request) => {
                if !self.set_muted(&request) {
                    connection
                        .send(response(Reason::NotFound, 0, Answered::Mute(request)))
                        .await;
                }
            }
            Request::Subscription(request) => self.set_subscriptions(&request, connection).await,
            Request::SubscriptionPermission(request) => self.set_audience(&request),
            Request::TrackSetting(request) => {
                connection.charge(request.track_sids.len() * TRACK_COST);
                for track in track_ids(&request.track_sids) {
                    self.rtc.command(
                        self.peers.receiving(),
                        PeerCommand::SetPaused(track, request.disabled),
                    );
                }
            }
            Request::UpdateMetadata(request) => {
                connection.send(self.update_metadata(request)).await
            }
            Request::Ping(_) => connection.send(Message::Pong(now_ms())).await,
            Request::PingReq(ping) => {
                let pong = wire::Pong {
                    last_ping_timestamp: ping.timestamp,
                    timestamp: now_ms(),
                };
                connection.send(Message::PongResp(pong)).await;
            }
            Request::Leave(leave) => return Err(End::Left(departure(leave.reason()))),
            Request::PublishDataTrack(request) => {
                let refusal = wire::RequestResponse {
                    request_id: 0,
                    reason: Reason::UnsupportedType.into(),
                    message: "data tracks are not supported: use data packets or streams"
                        .to_owned(),
                    request: Some(Answered::PublishDataTrack(request)),
                };
                connection.send(Message::RequestResponse(refusal)).await;
            }
            // A resumed session has kept its state, and subscribers need no later audio features.
            Request::SyncState(_) | Request::UpdateAudioTrack(_) => {}
        }
        Ok(())
    }

    fn description(&mut self, sdp: &str, connection: &mut Connection) -> Result<Description, End> {
        let description = if self.is_go_sdk {
            Description::parse_from_go_sdk(sdp)
        } else {
            Description::parse(sdp)
        };
        let description = description.map_err(|error| {
            webrtc_limited(WebrtcLimit::Description);
            self.rejected(&error.to_string())
        })?;
        connection.charge(description.section_count() * SECTION_COST);
        self.candidates = 0;
        Ok(description)
    }

    fn add_track(&mut self, mut request: wire::AddTrackRequest) -> Message {
        let source = track_source(request.source());
        let kind = match TrackType::try_from(request.r#type) {
            // A second codec for a video, which no subscriber needs.
            _ if !request.sid.is_empty() => Err(Reason::NotFound),
            _ if !self.own.permissions.allow_source(source) => Err(Reason::NotAllowed),
            _ if self.tracks.is_full()
                || request.name.len().max(request.cid.len()) > MAX_NAME_LEN =>
            {
                Err(Reason::LimitExceeded)
            }
            Ok(TrackType::Audio) => Ok(TrackKind::Audio),
            Ok(TrackType::Video) => Ok(TrackKind::Video),
            Ok(TrackType::Data) | Err(_) => Err(Reason::UnsupportedType),
        };
        let kind = match kind {
            Ok(kind) => kind,
            Err(reason) => return response(reason, 0, Answered::AddTrack(request)),
        };
        if kind == TrackKind::Audio
            && (request.disable_dtx
                || request
                    .audio_features()
                    .any(|feature| feature == AudioTrackFeature::TfNoDtx))
        {
            self.tracks.forbid_dtx();
        }
        request.audio_features.truncate(MAX_FEATURES);
        let info = TrackInfo {
            id: TrackId::from_random(rand::random()),
            name: request.name.into(),
            kind,
            source,
            is_muted: request.muted,
            width: request.width,
            height: request.height,
            features: TrackFeatures {
                encryption: request.encryption,
                audio: request.audio_features,
            },
        };
        let track = Some(tandem_api_base::messages::to_wire::track(&info));
        self.tracks.announce(request.cid.clone(), info);
        Message::TrackPublished(wire::TrackPublishedResponse {
            cid: request.cid,
            track,
        })
    }

    pub(super) fn publish_ready(&mut self) {
        while let Some((client_id, track)) = self.tracks.poll_ready() {
            let id = track.id.clone();
            let header = TrackHeader {
                id: id.clone(),
                publisher: self.own.sid.clone(),
                kind: match track.kind {
                    TrackKind::Audio => MediaKind::Audio,
                    TrackKind::Video => MediaKind::Video,
                },
                is_encrypted: track.features.encryption != 0,
            };
            let command = PeerCommand::Publish {
                track: header,
                client_id,
            };
            // The media thread must know the track before the room subscribes others to it.
            self.rtc.command(self.peers.publishing, command);
            // The permissions may have changed since the announcement.
            if let Err(error) = self.rooms.publish(&self.handle, track) {
                tracing::info!(%error, "a track was not published");
                self.tracks.forget(&id);
            }
        }
    }

    /// Returns whether the client has the track.
    fn set_muted(&mut self, request: &wire::MuteTrackRequest) -> bool {
        // The room does not know a track that is only announced, so the flag is kept until it is published.
        if let Some(track) = self.tracks.pending(&request.sid) {
            track.is_muted = request.muted;
            return true;
        }
        TrackId::try_new(&request.sid).is_ok_and(|track| {
            self.rooms
                .set_muted(&self.handle, &track, request.muted)
                .is_ok()
        })
    }

    async fn set_subscriptions(
        &mut self,
        request: &wire::UpdateSubscription,
        connection: &mut Connection,
    ) {
        let others = request
            .participant_tracks
            .iter()
            .flat_map(|track| &track.track_sids);
        for track in track_ids(request.track_sids.iter().chain(others)) {
            connection.charge(TRACK_COST);
            let changed = self
                .rooms
                .set_subscribed(&self.handle, &track, request.subscribe);
            if changed.is_err() && request.subscribe {
                let response = wire::SubscriptionResponse {
                    track_sid: track.to_string(),
                    err: wire::subscription_response::Error::SeTrackNotfound.into(),
                };
                connection
                    .send(Message::SubscriptionResponse(response))
                    .await;
            }
        }
    }

    fn set_audience(&self, request: &wire::SubscriptionPermission) {
        if request.all_participants {
            return self.rooms.set_audience(&self.handle, Audience::All);
        }
        let all = self.rooms.list_participants(&self.handle.room);
        let permissions = request.track_permissions.iter().filter_map(|permission| {
            let identity = match permission.participant_identity.as_str() {
                "" => {
                    &all.iter()
                        .find(|other| other.sid.as_str() == permission.participant_sid)?
                        .identity
                }
                identity => identity,
            };
            Some(TrackPermission {
                identity: identity.into(),
                tracks: (!permission.all_tracks).then(|| track_ids(&permission.track_sids)),
            })
        });
        self.rooms
            .set_audience(&self.handle, Audience::Only(permissions.collect()));
    }

    fn update_metadata(&self, request: wire::UpdateParticipantMetadata) -> Message {
        let wire::UpdateParticipantMetadata {
            name,
            metadata,
            attributes,
            ..
        } = &request;
        let current = self.rooms.attributes(&self.handle).unwrap_or_default();
        let is_allowed = self.own.permissions.can_update_metadata
            && check_own_attributes(self.own.kind, attributes, &current).is_ok();
        let change = ParticipantChange {
            name,
            metadata,
            attributes,
        };
        let reason = if !is_allowed {
            Reason::NotAllowed
        } else if check_participant(name, metadata, attributes, &current).is_err()
            || self.rooms.update_participant(&self.handle, change).is_err()
        {
            Reason::LimitExceeded
        } else {
            Reason::Ok
        };
        response(
            reason,
            request.request_id,
            Answered::UpdateMetadata(request),
        )
    }
}

/// The reasons that a client may give for leaving. The others are verdicts of a server, which a client must not fake.
#[expect(
    clippy::wildcard_enum_match_arm,
    reason = "LiveKit's server passes on the same four"
)]
fn departure(reason: DisconnectReason) -> Departure {
    match reason {
        DisconnectReason::UserUnavailable => Departure::Unavailable,
        DisconnectReason::UserRejected => Departure::Rejected,
        DisconnectReason::SipTrunkFailure => Departure::TrunkFailed,
        DisconnectReason::AgentError => Departure::AgentError,
        _ => Departure::Left,
    }
}

fn track_ids<'a>(sids: impl IntoIterator<Item = &'a String>) -> Vec<TrackId> {
    sids.into_iter()
        .filter_map(|sid| TrackId::try_new(sid).ok())
        .collect()
}

/// The result of a request, with a copy of it.
fn response(reason: Reason, request_id: u32, request: Answered) -> Message {
    Message::RequestResponse(wire::RequestResponse {
        request_id,
        reason: reason.into(),
        message: String::new(),
        request: Some(request),
    })
}
