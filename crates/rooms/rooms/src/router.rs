//! Turns the media paths of a room into commands for the RTP and WebRTC engines.
//!
//! A leg is one audio stream in the RTP engine: a call, or a client's track. A mix is a set of legs that hear each
//! other. A peer is the connection of a WebRTC client.
//!
//! A *media path* is one connection that the room has decided on: a track to the mix, the mix to a participant, or a
//! track to a participant. The trait `Bridge` is the interface to the engines, and is unrelated to a bridge of calls.

use std::collections::HashMap;
use std::hash::BuildHasherDefault;
use std::sync::{Arc, Weak};

use tandem_model::{ParticipantSid, RoomName, TrackId, VoiceRole};
use tandem_room::MediaPath;
use tandem_rtc_io::{PeerCommand, PeerId, Rtc};
use tandem_rtp_io::{LegId, Media, MixId, TrackInput, VoiceSink};

/// A map by ids that this node has drawn. Peers cannot choose them, so a new room needs no random seeds.
pub(crate) type IdMap<K, V> = HashMap<K, V, BuildHasherDefault<ahash::AHasher>>;

/// The operations of the media engines that rooms need. Called while the room is locked: they must not call back into
/// [`Rooms`](crate::Rooms). Those of WebRTC do nothing by default.
pub trait Bridge: Send + Sync + 'static {
    /// Chooses the threads of a new room, which has a `number` of its own. With `None`, the room uses this bridge, and the mix
    /// with that number.
    fn place(
        &self,
        _room: &RoomName,
        _number: u64,
        _first_leg: Option<LegId>,
    ) -> Option<RoomEngines> {
        None
    }

    /// Adds a leg to a mix: it hears, and is heard by, all other legs in it.
    fn join(&self, leg: LegId, mix: MixId);
    /// Removes a leg from its mix.
    fn leave(&self, leg: LegId);
    /// Returns a leg's own audio to it.
    fn echo(&self, leg: LegId);

    /// Stops or resumes the audio that comes from a leg.
    fn mute(&self, _leg: LegId, _is_muted: bool) {}
    /// Stops or resumes the mix for a leg.
    fn deafen(&self, _leg: LegId, _is_deaf: bool) {}
    /// Leaves these legs, and no others, out of the mix for a leg.
    fn set_unheard(&self, _leg: LegId, _others: &[LegId]) {}
    /// Says whose audio a leg has, so that the conversation can be measured.
    fn set_role(&self, _leg: LegId, _role: VoiceRole) {}
    /// Makes the audio of a leg available as a track; `None` ends that.
    fn set_track(&self, _leg: LegId, _track: Option<&TrackId>) {}

    /// Also sends the decoded audio of a leg to `sink`, until that is dropped.
    fn record(&self, _leg: LegId, _sink: Weak<dyn VoiceSink>) {}
    /// Adds a client's track to a mix and returns its leg there; `None` removes it.
    fn set_mix(&self, _track: &TrackId, _mix: Option<MixId>) -> Option<LegId> {
        None
    }
    /// Sends a track to a client.
    fn subscribe(&self, _peer: PeerId, _publisher: &ParticipantSid, _track: &TrackId) {}
    /// Stops sending a track to a client.
    fn unsubscribe(&self, _peer: PeerId, _track: &TrackId) {}
    /// Stops or resumes a track for all clients.
    fn set_muted(&self, _track: &TrackId, _is_muted: bool) {}
    /// Forgets a track that has ended.
    fn end_track(&self, _track: &TrackId) {}
}

/// The bridge and the mix of one room.
pub struct RoomEngines {
    bridge: Arc<dyn Bridge>,
    mix: MixId,
}

/// The RTP engine alone, for rooms without WebRTC clients.
impl Bridge for Media {
    fn join(&self, leg: LegId, mix: MixId) {
        Media::join(self, leg, mix);
    }

    fn leave(&self, leg: LegId) {
        Media::leave(self, leg);
    }

    fn echo(&self, leg: LegId) {
        Media::echo(self, leg);
    }

    fn mute(&self, leg: LegId, is_muted: bool) {
        Media::mute(self, leg, is_muted);
    }

    fn deafen(&self, leg: LegId, is_deaf: bool) {
        Media::deafen(self, leg, is_deaf);
    }

    fn set_unheard(&self, leg: LegId, others: &[LegId]) {
        Media::set_unheard(self, leg, others.into());
    }

    fn set_role(&self, leg: LegId, role: VoiceRole) {
        Media::set_role(self, leg, role);
    }

    fn record(&self, leg: LegId, sink: Weak<dyn VoiceSink>) {
        Media::record(self, leg, sink);
    }
}

/// The engines for calls and for WebRTC clients.
#[derive(Clone)]
pub struct Engines {
    pub media: Media,
    pub rtc: Rtc,
}

impl Bridge for Engines {
    fn place(&self, room: &RoomName, number: u64, first_leg: Option<LegId>) -> Option<RoomEngines> {
        let rtc = self.rtc.for_room(room);
        let mix = self.media.place_mix(number, first_leg);
        rtc.prefer_thread_beside(self.media.thread_of(mix));
        let media = self.media.clone();
        let bridge = Arc::new(Self { media, rtc });
        Some(RoomEngines { bridge, mix })
    }

    fn join(&self, leg: LegId, mix: MixId) {
        self.media.join(leg, mix);
    }

    fn leave(&self, leg: LegId) {
        self.media.leave(leg);
    }

    fn echo(&self, leg: LegId) {
        self.media.echo(leg);
    }

    fn mute(&self, leg: LegId, is_muted: bool) {
        self.media.mute(leg, is_muted);
    }

    fn deafen(&self, leg: LegId, is_deaf: bool) {
        self.media.deafen(leg, is_deaf);
    }

    fn set_unheard(&self, leg: LegId, others: &[LegId]) {
        self.media.set_unheard(leg, others.into());
    }

    fn set_role(&self, leg: LegId, role: VoiceRole) {
        self.media.set_role(leg, role);
    }

    fn set_track(&self, leg: LegId, track: Option<&TrackId>) {
        let sink = track.map(|track| self.rtc.track_sink(track.clone()));
        self.media.set_track(leg, sink);
    }

    fn record(&self, leg: LegId, sink: Weak<dyn VoiceSink>) {
        self.media.record(leg, sink);
    }

    fn set_mix(&self, track: &TrackId, mix: Option<MixId>) -> Option<LegId> {
        let input = mix.map(|mix| {
            let input = self.media.open_track();
            self.media.join(input.leg(), mix);
            input
        });
        let leg = input.as_ref().map(TrackInput::leg);
        self.rtc.set_mix(track.clone(), input);
        leg
    }

    fn subscribe(&self, peer: PeerId, publisher: &ParticipantSid, track: &TrackId) {
        self.rtc.subscribe(peer, publisher.clone(), track.clone());
    }

    fn unsubscribe(&self, peer: PeerId, track: &TrackId) {
        self.rtc
            .command(peer, PeerCommand::Unsubscribe(track.clone()));
    }

    fn set_muted(&self, track: &TrackId, is_muted: bool) {
        self.rtc.set_muted(track.clone(), is_muted);
    }

    fn end_track(&self, track: &TrackId) {
        self.rtc.end_track(track.clone());
    }
}

/// Connects the media paths of a room on the engines that have their ends.
///
/// The leg of a caller carries both directions: the caller's track to the mix, and the mix to the caller. So it is in
/// the mix while either of these paths is connected.
pub(crate) struct MediaRouter {
    bridge: Arc<dyn Bridge>,
    mix: MixId,
    leg_by_participant: IdMap<ParticipantSid, RoutedLeg>,
    peer_by_participant: IdMap<ParticipantSid, PeerId>,
    publisher_by_track: IdMap<TrackId, ParticipantSid>,
    /// The legs of those tracks of clients that are in the mix.
    leg_by_track: IdMap<TrackId, LegId>,
    /// Has no entry for a track that has always been the voice of a person.
    role_by_track: IdMap<TrackId, VoiceRole>,
}

struct RoutedLeg {
    id: LegId,
    connected_paths: usize,
    /// Clients that receive the caller's audio as a track.
    subscribers: usize,
    /// Whether a client has ever subscribed to it, so that the WebRTC engine must be told when the track ends.
    has_been_track: bool,
    /// Whether it has been muted or deafened, which must end when it moves to another room.
    is_restricted: bool,
    /// Whether clients get none of its audio.
    is_withheld: bool,
    /// The tracks that are left out of its mix.
    unheard: Vec<TrackId>,
}

impl MediaRouter {
    /// `number` must differ from that of every other room.
    pub(crate) fn new(
        bridge: &Arc<dyn Bridge>,
        room: &RoomName,
        number: u64,
        first_leg: Option<LegId>,
    ) -> Self {
        let RoomEngines { bridge, mix } =
            bridge
                .place(room, number, first_leg)
                .unwrap_or_else(|| RoomEngines {
                    bridge: Arc::clone(bridge),
                    mix: MixId(number),
                });
        Self {
            bridge,
            mix,
            leg_by_participant: IdMap::default(),
            peer_by_participant: IdMap::default(),
            publisher_by_track: IdMap::default(),
            leg_by_track: IdMap::default(),
            role_by_track: IdMap::default(),
        }
    }

    /// Adds the leg of a caller and its track. The leg stays where it is until a path is connected.
    pub(crate) fn add(&mut self, participant: ParticipantSid, track: TrackId, id: LegId) {
        let leg = RoutedLeg {
            id,
            connected_paths: 0,
            subscribers: 0,
            has_been_track: false,
            is_restricted: false,
            is_withheld: false,
            unheard: Vec::new(),
        };
        self.publisher_by_track.insert(track, participant.clone());
        self.leg_by_participant.insert(participant, leg);
    }

    /// Adds the connection of a client.
    pub(crate) fn add_peer(&mut self, participant: ParticipantSid, peer: PeerId) {
        self.peer_by_participant.insert(participant, peer);
    }

    /// Adds a track of a client, before its paths are connected.
    pub(crate) fn add_track(&mut self, participant: ParticipantSid, track: TrackId) {
        self.publisher_by_track.insert(track, participant);
    }

    /// Forgets a client's track, after its paths have been disconnected.
    pub(crate) fn end_track(&mut self, track: &TrackId) {
        self.role_by_track.remove(track);
        if self.publisher_by_track.remove(track).is_some() {
            self.bridge.end_track(track);
        }
    }

    /// Lifts this room's restrictions of a leg, which may live on in a room of another node.
    pub(crate) fn release(&mut self, participant: &ParticipantSid) {
        let Some(leg) = self.leg_by_participant.get(participant) else {
            return;
        };
        if !leg.unheard.is_empty() {
            self.bridge.set_unheard(leg.id, &[]);
        }
        if leg.is_restricted {
            self.restrict(participant, false, false);
        }
    }

    /// Replaces the restrictions that another room of this node has left on a leg.
    pub(crate) fn adopt(&mut self, participant: &ParticipantSid, is_muted: bool) {
        self.restrict(participant, is_muted, false);
        if let Some(leg) = self.leg_by_participant.get(participant) {
            self.apply_unheard(leg);
        }
    }

    /// Forgets a participant. Its leg stays where it is.
    pub(crate) fn remove(&mut self, participant: &ParticipantSid) {
        let leg = self.leg_by_participant.remove(participant);
        let is_known = leg.is_none_or(|leg| leg.has_been_track);
        self.peer_by_participant.remove(participant);
        let ended = self
            .publisher_by_track
            .extract_if(|_, publisher| publisher == participant);
        for (track, _) in ended {
            self.role_by_track.remove(&track);
            if is_known {
                self.bridge.end_track(&track);
            }
        }
    }

    pub(crate) fn has_leg(&self, participant: &ParticipantSid) -> bool {
        self.leg_by_participant.contains_key(participant)
    }

    /// Stops either direction of a caller's leg, which stays in the mix for the other.
    pub(crate) fn restrict(&mut self, participant: &ParticipantSid, is_muted: bool, is_deaf: bool) {
        if let Some(leg) = self.leg_by_participant.get_mut(participant) {
            leg.is_restricted = true;
            self.bridge.mute(leg.id, is_muted);
            self.bridge.deafen(leg.id, is_deaf);
        }
    }

    /// All tracks that have a leg, with their publishers.
    pub(crate) fn audio_legs(&self) -> impl Iterator<Item = (&ParticipantSid, &TrackId, LegId)> {
        self.publisher_by_track
            .iter()
            .filter_map(|(track, publisher)| Some((publisher, track, self.leg_of_track(track)?)))
    }

    /// The leg of a caller's track, or of a client's track that is in the mix.
    fn leg_of_track(&self, track: &TrackId) -> Option<LegId> {
        let of_caller = self
            .leg_by_participant
            .get(self.publisher_by_track.get(track)?);
        of_caller
            .map(|leg| leg.id)
            .or(self.leg_by_track.get(track).copied())
    }

    pub(crate) fn record(&self, leg: LegId, sink: Weak<dyn VoiceSink>) {
        self.bridge.record(leg, sink);
    }

    pub(crate) fn set_role(&mut self, track: &TrackId, role: VoiceRole) {
        self.role_by_track.insert(track.clone(), role);
        self.apply_role(track);
    }

    fn apply_role(&self, track: &TrackId) {
        if let Some((leg, role)) = self.leg_of_track(track).zip(self.role_by_track.get(track)) {
            self.bridge.set_role(leg, *role);
        }
    }

    /// Stops or resumes a caller's track for clients.
    pub(crate) fn set_withheld(&mut self, track: &TrackId, is_withheld: bool) {
        let publisher = self.publisher_by_track.get(track);
        if let Some(leg) = publisher.and_then(|sid| self.leg_by_participant.get_mut(sid)) {
            leg.is_withheld = is_withheld;
            self.bridge.set_muted(track, is_withheld);
        }
    }

    /// Leaves a track out of the mix for one phone, or puts it back.
    pub(crate) fn set_unheard(
        &mut self,
        phone: &ParticipantSid,
        track: &TrackId,
        is_unheard: bool,
    ) {
        let Some(leg) = self.leg_by_participant.get_mut(phone) else {
            return;
        };
        leg.unheard.retain(|other| other != track);
        if is_unheard {
            leg.unheard.push(track.clone());
        }
        self.apply_unheard(&self.leg_by_participant[phone]);
    }

    fn apply_unheard(&self, leg: &RoutedLeg) {
        let others: Vec<_> = leg
            .unheard
            .iter()
            .filter_map(|track| self.leg_of_track(track))
            .collect();
        self.bridge.set_unheard(leg.id, &others);
    }

    /// Stops or resumes the media of a track where it enters.
    pub(crate) fn set_muted(&mut self, track: &TrackId, is_muted: bool) {
        let publisher = self.publisher_by_track.get(track);
        match publisher.and_then(|sid| self.leg_by_participant.get_mut(sid)) {
            Some(leg) => {
                leg.is_restricted = true;
                self.bridge.mute(leg.id, is_muted);
            }
            None => self.bridge.set_muted(track, is_muted),
        }
    }

    pub(crate) fn connect(&mut self, path: &MediaPath) {
        if self.set_client_path(path, true) {
            return;
        }
        let Some(leg) = self.leg(path) else { return };
        leg.connected_paths += 1;
        // A leg carries both directions, so the first path has already put it into the mix.
        if leg.connected_paths > 1 {
            return;
        }
        let id = leg.id;
        match path {
            MediaPath::TrackToMix(_) | MediaPath::MixToParticipant(_) => {
                self.bridge.join(id, self.mix);
            }
            MediaPath::TrackToParticipant(..) => self.bridge.echo(id),
        }
    }

    pub(crate) fn disconnect(&mut self, path: &MediaPath) {
        if self.set_client_path(path, false) {
            return;
        }
        let Some(leg) = self.leg(path) else { return };
        leg.connected_paths -= 1;
        if leg.connected_paths == 0 {
            let id = leg.id;
            self.bridge.leave(id);
        }
    }

    /// Connects or disconnects a path that begins or ends at a client. Returns `false` for other paths.
    fn set_client_path(&mut self, path: &MediaPath, is_connected: bool) -> bool {
        match path {
            MediaPath::TrackToMix(track) => {
                let publisher = self.publisher_by_track.get(track);
                let is_client =
                    publisher.is_some_and(|sid| self.peer_by_participant.contains_key(sid));
                if is_client {
                    let mix = is_connected.then_some(self.mix);
                    match self.bridge.set_mix(track, mix) {
                        Some(leg) => self.leg_by_track.insert(track.clone(), leg),
                        None => self.leg_by_track.remove(track),
                    };
                    // The track has another leg each time that it enters the mix.
                    self.apply_role(track);
                    for leg in self
                        .leg_by_participant
                        .values()
                        .filter(|leg| leg.unheard.contains(track))
                    {
                        self.apply_unheard(leg);
                    }
                }
                is_client
            }
            MediaPath::MixToParticipant(_) => false,
            MediaPath::TrackToParticipant(track, subscriber) => {
                let peer = self.peer_by_participant.get(subscriber).copied();
                if let Some(peer) = peer {
                    self.set_subscription(track, peer, is_connected);
                }
                peer.is_some()
            }
        }
    }

    fn set_subscription(&mut self, track: &TrackId, peer: PeerId, is_subscribed: bool) {
        let Some(publisher) = self.publisher_by_track.get(track) else {
            return;
        };
        if !is_subscribed {
            self.bridge.unsubscribe(peer, track);
        }
        if let Some(leg) = self.leg_by_participant.get_mut(publisher) {
            // The caller's audio is encoded once for all clients, and only while there are any.
            // The mix encodes it, so the clients together count as one path of the leg.
            match (is_subscribed, leg.subscribers) {
                (true, 0) => {
                    self.bridge.set_track(leg.id, Some(track));
                    if leg.connected_paths == 0 {
                        self.bridge.join(leg.id, self.mix);
                    }
                    leg.connected_paths += 1;
                }
                (false, 1) => {
                    self.bridge.set_track(leg.id, None);
                    leg.connected_paths -= 1;
                    if leg.connected_paths == 0 {
                        self.bridge.leave(leg.id);
                    }
                }
                _ => {}
            }
            leg.has_been_track = true;
            leg.subscribers = if is_subscribed {
                leg.subscribers + 1
            } else {
                leg.subscribers.saturating_sub(1)
            };
        }
        if is_subscribed {
            self.bridge.subscribe(peer, publisher, track);
            // The engine knows a caller's track only while it has subscribers.
            if self
                .leg_by_participant
                .get(publisher)
                .is_some_and(|leg| leg.is_withheld)
            {
                self.bridge.set_muted(track, true);
            }
        }
    }

    /// The leg at the caller's end of a path. Callers receive single tracks only in the room `echo`: their own.
    fn leg(&mut self, path: &MediaPath) -> Option<&mut RoutedLeg> {
        let participant = match path {
            MediaPath::TrackToMix(track) => self.publisher_by_track.get(track)?,
            MediaPath::MixToParticipant(participant)
            | MediaPath::TrackToParticipant(_, participant) => participant,
        };
        self.leg_by_participant.get_mut(participant)
    }
}
