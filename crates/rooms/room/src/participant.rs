//! The state of one participant in a room.
//!
//! A participant is *heard* once the room has something for it to hear: an audio track, or another phone. A caller with
//! a *wait policy* needs an *attendant* for that: an agent or a person with audio who can talk to it. A *bridge* is a
//! group of calls that end together: see `room/bridges.rs`. The state of a call, such as its hold or its bridge, is
//! read from the attributes that its gateway sets.

use std::time::{Duration, Instant};

use tandem_model::{
    CallStatus, ConferenceRole, ConferenceState, ConferenceStatus, Hold, OtherParty,
    ParticipantSid, TrackId, VoiceRole, attribute, is_listening, rings_for_caller,
};

use crate::call_features::CallFeatures;
use crate::output::Outputs;
use crate::track::Track;
use crate::{
    Audience, Halt, MediaPath, Notification, Output, ParticipantInfo, ParticipantKind, Permissions,
    Profile, Reception, Restrictions, TrackInfo, TrackKind, TrackSource,
};

/// One participation, from joining to leaving.
pub(crate) struct Participant {
    profile: Profile,
    features: CallFeatures,
    tracks: Vec<Track>,
    audience: Audience,
    version: u32,
    /// Whether the room has had something for the participant to hear.
    is_heard: bool,
    /// Whether the caller has a wait policy. Then `is_heard` requires an attendant: an agent or a person with audio.
    needs_attendant: bool,
    /// Whether the participant is connected to the room's mix.
    hears_mix: bool,
    /// Whether the participant's media can flow. A client is in the room before that.
    is_connected: bool,
    /// Whether the participant has had [`Notification::EncryptedAudio`].
    knows_encryption: bool,
    /// Whether the participant has had [`Notification::Agent`].
    knows_agent: bool,
    /// The last [`Notification::OtherParty`].
    other_party: OtherParty,
    /// Since when the room has lacked the other party of this call's bridge, and how long the call had waited in earlier rooms.
    alone_since: Option<(Instant, Duration)>,
}

impl Participant {
    pub(crate) fn new(profile: Profile, needs_attendant: bool, is_heard: bool) -> Self {
        Self {
            needs_attendant,
            features: CallFeatures::of(&profile.attributes),
            profile,
            tracks: Vec::new(),
            audience: Audience::All,
            version: 1,
            is_heard,
            hears_mix: false,
            is_connected: false,
            knows_encryption: false,
            knows_agent: false,
            other_party: OtherParty::Normal,
            alone_since: None,
        }
    }

    pub(crate) fn profile(&self) -> &Profile {
        &self.profile
    }

    pub(crate) fn into_profile(self) -> Profile {
        self.profile
    }

    pub(crate) fn sid(&self) -> &ParticipantSid {
        &self.profile.sid
    }

    pub(crate) fn tracks(&self) -> &[Track] {
        &self.tracks
    }

    pub(crate) fn tracks_mut(&mut self) -> &mut [Track] {
        &mut self.tracks
    }

    pub(crate) fn audience(&self) -> &Audience {
        &self.audience
    }

    pub(crate) fn hears_mix(&self) -> bool {
        self.hears_mix
    }

    pub(crate) fn is_connected(&self) -> bool {
        self.is_connected
    }

    /// Whether the participant follows the room by signalling, and not only by its sound.
    pub(crate) fn sees_room(&self) -> bool {
        matches!(self.profile.reception, Reception::Tracks { .. })
    }

    /// Whether the participant is told the changes of others. A recorder reports the muting of its track to a WebSocket.
    pub(crate) fn follows_changes(&self) -> bool {
        self.sees_room() || self.is_recorder()
    }

    /// Whether this is an agent, a stream or a recorder. These do not keep a room open.
    pub(crate) fn is_dependent(&self) -> bool {
        self.profile.kind.is_dependent()
    }

    pub(crate) fn is_recorder(&self) -> bool {
        self.profile.kind == ParticipantKind::Egress
    }

    pub(crate) fn is_stream(&self) -> bool {
        self.profile.kind == ParticipantKind::Stream
    }

    pub(crate) fn can_subscribe(&self) -> bool {
        self.profile.permissions.can_subscribe
    }

    /// Whether the participant is subscribed to a publisher's track without a request. In the room `echo`, participants
    /// receive their own tracks and no others.
    pub(crate) fn auto_subscribes(
        &self,
        publisher: &ParticipantSid,
        kind: TrackKind,
        is_echo: bool,
    ) -> bool {
        let is_wanted = match self.profile.reception {
            Reception::Mix => is_echo && kind == TrackKind::Audio,
            Reception::Tracks { auto_subscribe } => auto_subscribe,
        };
        is_wanted && self.can_subscribe() && (self.profile.sid == *publisher) == is_echo
    }

    pub(crate) fn info(&self) -> ParticipantInfo {
        let profile = &self.profile;
        // A hold is shown as a mute, but the track keeps its own flag, so that an earlier mute outlasts the hold.
        let is_held = self.hold().is_some();
        let shown = |track: &Track| TrackInfo {
            is_muted: track.info.is_muted || is_held,
            ..track.info.clone()
        };
        ParticipantInfo {
            sid: profile.sid.clone(),
            identity: profile.identity.clone(),
            name: profile.name.clone(),
            metadata: profile.metadata.clone(),
            attributes: profile.attributes.clone(),
            kind: profile.kind,
            joined_at: profile.joined_at,
            version: self.version,
            permissions: profile.permissions.clone(),
            client: profile.client.clone(),
            tracks: self.tracks.iter().map(shown).collect(),
        }
    }

    /// `None` unless this is a call. Clients may set their own attributes, and must not end or hold calls that way.
    fn call_features(&self) -> Option<&CallFeatures> {
        (self.profile.kind == ParticipantKind::Sip).then_some(&self.features)
    }

    /// The id of the participant's bridge.
    pub(crate) fn bridge(&self) -> Option<&str> {
        self.call_features()?.bridge.as_deref()
    }

    /// The `sip.callID` of the other party of this call's bridge.
    pub(crate) fn bridged_call(&self) -> Option<&str> {
        self.attribute(attribute::BRIDGED_CALL_ID)
    }

    /// `None` unless this is a call.
    pub(crate) fn call_id(&self) -> Option<&str> {
        self.attribute(attribute::CALL_ID)
            .filter(|_| self.profile.kind == ParticipantKind::Sip)
    }

    /// Only calls hold conferences. Clients may set their own attributes.
    pub(crate) fn conference_role(&self) -> Option<ConferenceRole> {
        self.features
            .conference_role
            .filter(|_| self.call_id().is_some())
    }

    pub(crate) fn conference_status(&self) -> Option<ConferenceStatus> {
        ConferenceStatus::of(&self.profile.attributes)
    }

    /// Whether this call is in a conference, and is muted there or does not take part yet.
    fn is_muted_by_conference(&self) -> bool {
        self.conference_role().is_some_and(|role| {
            let state = self.conference_status().map(|status| status.state);
            role.is_muted || state != Some(ConferenceState::Started)
        })
    }

    /// The bridge of a callee that has passed its screening.
    pub(crate) fn accepted_bridge(&self) -> Option<&str> {
        self.bridge().filter(|_| self.features.is_accepted)
    }

    pub(crate) fn restrictions(&self) -> Restrictions {
        Restrictions {
            is_muted: self.tracks.iter().any(|track| track.info.is_muted),
            permissions: self.profile.permissions.clone(),
        }
    }

    pub(crate) fn version(&self) -> u32 {
        self.version
    }

    /// Whether the call stays in the room when it is the last one of its bridge.
    pub(crate) fn outlasts_bridge(&self) -> bool {
        self.attribute(attribute::OUTLASTS_BRIDGE).is_some()
    }

    /// The id of the call that has transferred its other party to this one.
    pub(crate) fn referrer(&self) -> Option<&str> {
        self.attribute(attribute::REFERRER_CALL_ID)
    }

    pub(crate) fn is_referred_by(&self, other: &Self) -> bool {
        self.referrer().is_some() && self.referrer() == other.attribute(attribute::CALL_ID)
    }

    /// Whether this participant gives the others something to hear, so that a ringing call is answered. Another phone
    /// counts while it rings, or two callers would wait for each other. A callee that rings for its caller does not.
    pub(crate) fn is_audible(&self) -> bool {
        let is_phone = self.profile.kind == ParticipantKind::Sip;
        !self.profile.permissions.is_hidden
            && (is_phone || self.has_audio_track())
            && !(is_phone && rings_for_caller(&self.profile.attributes))
    }

    /// The name of an agent or a stream that phones can hear; `None` for all other participants.
    pub(crate) fn audible_agent(&self) -> Option<&str> {
        if !self.profile.kind.is_bot() || !self.is_audible() {
            return None;
        }
        if self.is_stream() {
            return Some(&self.profile.name);
        }
        let name = self.profile.attributes.get(attribute::AGENT_NAME);
        Some(name.map_or("", |name| name))
    }

    fn has_audio_track(&self) -> bool {
        self.tracks
            .iter()
            .any(|track| track.info.kind == TrackKind::Audio)
    }

    /// Whether this is a phone that the audio of its room reaches now.
    pub(crate) fn is_listening_phone(&self) -> bool {
        self.profile.kind == ParticipantKind::Sip
            && self.hears_mix
            && is_listening(&self.profile.attributes)
    }

    pub(crate) fn has_encrypted_audio(&self) -> bool {
        let mut infos = self.tracks.iter().map(|track| &track.info);
        infos.any(|info| info.kind == TrackKind::Audio && info.features.encryption != 0)
    }

    fn hold(&self) -> Option<Hold> {
        self.call_features()?.hold
    }

    pub(crate) fn is_held_by_peer(&self) -> bool {
        self.hold() == Some(Hold::ByPeer)
    }

    /// The bridge of the caller that this ringing call sends early media to.
    pub(crate) fn early_media_for(&self) -> Option<&str> {
        self.call_features()?.early_media_for.as_deref()
    }

    pub(crate) fn is_answered_call(&self) -> bool {
        self.profile.kind == ParticipantKind::Sip
            && CallStatus::of(&self.profile.attributes).is_some_and(CallStatus::is_answered)
    }

    pub(crate) fn is_recorded_call(&self) -> bool {
        self.requests_recording() && self.is_answered_call()
    }

    pub(crate) fn requests_recording(&self) -> bool {
        self.features.requests_recording
    }

    /// Whether this is a call whose recording is paused or stopped. A call can be both.
    pub(crate) fn has_halt(&self, halt: Halt) -> bool {
        self.call_features().is_some_and(|features| match halt {
            Halt::Paused => features.is_recording_paused,
            Halt::Stopped => features.is_recording_stopped,
        })
    }

    pub(crate) fn attribute(&self, name: &str) -> Option<&str> {
        self.profile.attributes.get(name).map(AsRef::as_ref)
    }

    /// The tracks that can be decoded.
    pub(crate) fn audio_tracks(&self) -> impl Iterator<Item = &TrackId> {
        let infos = self.tracks.iter().map(|track| &track.info);
        infos
            .filter(|info| info.kind == TrackKind::Audio && info.features.encryption == 0)
            .map(|info| &info.id)
    }

    /// Whether the participant can talk to waiting callers. Presence is not enough: an agent may join and do nothing,
    /// and a phone is in the room while it rings.
    pub(crate) fn is_attendant(&self) -> bool {
        let profile = &self.profile;
        let status = CallStatus::of(&profile.attributes);
        !self.needs_attendant
            && !profile.permissions.is_hidden
            && self.has_audio_track()
            && (profile.kind != ParticipantKind::Sip || status == Some(CallStatus::Active))
    }

    pub(crate) fn is_heard(&self) -> bool {
        self.is_heard
    }

    /// Whether this is a caller with a wait policy that has no attendant.
    pub(crate) fn is_waiting(&self) -> bool {
        self.needs_attendant && !self.is_heard
    }
}

/// Changes.
impl Participant {
    /// Increments the version, by which clients recognise outdated updates.
    pub(crate) fn mark_changed(&mut self) {
        self.version += 1;
    }

    /// Notes that the other party of the bridge is missing, and returns for how long it has been, including the time in
    /// earlier rooms.
    pub(crate) fn note_alone(&mut self, now: Instant) -> Duration {
        let saved = self.saved_wait();
        let (since, earlier) = *self.alone_since.get_or_insert((now, saved));
        earlier.saturating_add(now - since)
    }

    /// How long the call has waited for its other party, as last written to `attribute::BRIDGE_WAIT_SECONDS`.
    pub(crate) fn saved_wait(&self) -> Duration {
        let seconds = self.attribute(attribute::BRIDGE_WAIT_SECONDS);
        let seconds = seconds.and_then(|seconds| seconds.parse().ok());
        Duration::from_secs(seconds.unwrap_or_default())
    }

    pub(crate) fn forget_alone(&mut self) {
        self.alone_since = None;
    }

    /// Continues a participation that has begun on another node. Clients ignore updates with a lower version.
    pub(crate) fn continue_from(&mut self, former: &ParticipantInfo) {
        self.profile.joined_at = former.joined_at;
        self.version = former.version.saturating_add(1);
    }

    /// An empty value removes the attribute.
    pub(crate) fn merge_attributes(&mut self, changes: &[(&str, &str)]) {
        let attributes = &mut self.profile.attributes;
        for (name, value) in changes {
            if value.is_empty() {
                attributes.remove(*name);
            } else if let Some(old) = attributes.get_mut(*name) {
                // Unlike `insert`, this does not allocate the name again.
                *old = (*value).into();
            } else {
                attributes.insert((*name).into(), (*value).into());
            }
        }
        self.features = CallFeatures::of(attributes);
    }

    pub(crate) fn set_halt(&mut self, halt: Halt, is_set: bool) {
        let name = match halt {
            Halt::Paused => attribute::RECORDING_PAUSED,
            Halt::Stopped => attribute::RECORDING_STOPPED,
        };
        self.merge_attributes(&[(name, if is_set { "true" } else { "" })]);
    }

    /// Empty texts change nothing.
    pub(crate) fn set_description(&mut self, name: &str, metadata: &str) {
        if !name.is_empty() {
            self.profile.name = name.into();
        }
        if !metadata.is_empty() {
            self.profile.metadata = metadata.into();
        }
    }

    /// Returns the former permissions.
    pub(crate) fn replace_permissions(&mut self, permissions: Permissions) -> Permissions {
        std::mem::replace(&mut self.profile.permissions, permissions)
    }

    pub(crate) fn set_audience(&mut self, audience: Audience) {
        self.audience = audience;
    }

    /// Notes that the participant's media can flow. Returns whether that is new.
    pub(crate) fn set_connected(&mut self) -> bool {
        !std::mem::replace(&mut self.is_connected, true)
    }

    /// Returns the position of the new track.
    pub(crate) fn add_track(&mut self, info: TrackInfo) -> usize {
        self.tracks.push(Track::new(info));
        self.tracks.len() - 1
    }

    pub(crate) fn remove_track(&mut self, position: usize) -> Track {
        self.tracks.remove(position)
    }

    pub(crate) fn remove_all_tracks(&mut self) -> Vec<Track> {
        std::mem::take(&mut self.tracks)
    }

    /// Removes the tracks that the permissions do not allow.
    pub(crate) fn remove_forbidden_tracks(&mut self) -> Vec<Track> {
        let permissions = &self.profile.permissions;
        let is_forbidden = |track: &mut Track| !permissions.allow_source(track.info.source);
        self.tracks.extract_if(.., is_forbidden).collect()
    }

    pub(crate) fn connect_mix(&mut self, outputs: &mut Outputs) {
        self.hears_mix = true;
        outputs.connect(MediaPath::MixToParticipant(self.sid().clone()));
    }

    /// Does nothing unless the participant hears the mix.
    pub(crate) fn disconnect_mix(&mut self, outputs: &mut Outputs) {
        if std::mem::take(&mut self.hears_mix) {
            outputs.disconnect(MediaPath::MixToParticipant(self.sid().clone()));
        }
    }

    /// Reports the audio tracks whose role has changed.
    pub(crate) fn update_roles(&mut self, outputs: &mut Outputs) {
        let is_audio = |track: &Track| track.info.kind == TrackKind::Audio;
        for position in 0..self.tracks.iter().filter(|track| is_audio(track)).count() {
            let infos = self
                .tracks
                .iter()
                .filter(|track| is_audio(track))
                .map(|track| &track.info);
            let tracks = infos.map(|info| (&*info.name, info.source == TrackSource::Microphone));
            let role = VoiceRole::of_track(position, tracks, self.profile.kind.is_bot());
            if let Some(track) = self
                .tracks
                .iter_mut()
                .filter(|track| is_audio(track))
                .nth(position)
                && std::mem::replace(&mut track.role, role) != role
            {
                let track = track.info.id.clone();
                outputs.push(Output::SetRole { track, role });
            }
        }
    }

    /// Stops or resumes the tracks after a change.
    pub(crate) fn update_muting(&mut self, outputs: &mut Outputs) {
        let hold = self.hold();
        let is_silenced = hold == Some(Hold::ByApplication) || self.is_muted_by_conference();
        for track in &mut self.tracks {
            let is_muted = track.info.is_muted || is_silenced;
            if track.is_stopped != is_muted {
                track.is_stopped = is_muted;
                let track = track.info.id.clone();
                outputs.push(Output::SetMuted { track, is_muted });
            }
            // An agent would take the peer's music for speech, but a person at another phone expects to hear it.
            let is_withheld = hold == Some(Hold::ByPeer);
            if track.is_withheld != is_withheld {
                track.is_withheld = is_withheld;
                let track = track.info.id.clone();
                outputs.push(Output::SetWithheld { track, is_withheld });
            }
        }
    }

    /// Tells the participant once that the room has something to hear. A caller with a wait policy needs more than that:
    /// see [`Self::set_attended`].
    pub(crate) fn notify_heard(&mut self, outputs: &mut Outputs) {
        if !self.needs_attendant && !self.is_heard {
            self.is_heard = true;
            outputs.notify(self.sid().clone(), Notification::Heard);
        }
    }

    /// Forgets that the caller has been heard, and has met an agent.
    pub(crate) fn restart_wait(&mut self, outputs: &mut Outputs) {
        self.needs_attendant = self.profile.has_wait_policy();
        self.knows_agent = false;
        if std::mem::take(&mut self.is_heard) {
            outputs.notify(self.sid().clone(), Notification::Unattended);
        }
    }

    /// Tells a caller with a wait policy that it has got an attendant, or has lost it.
    pub(crate) fn set_attended(&mut self, is_attended: bool, outputs: &mut Outputs) {
        if !self.needs_attendant || self.is_heard == is_attended {
            return;
        }
        self.is_heard = is_attended;
        let notification = if is_attended {
            Notification::Heard
        } else {
            Notification::Unattended
        };
        outputs.notify(self.sid().clone(), notification);
    }

    /// Tells a phone the state of the other calls, if it has changed.
    pub(crate) fn set_other_party(&mut self, state: OtherParty, outputs: &mut Outputs) {
        if self.profile.kind == ParticipantKind::Sip && self.other_party != state {
            self.other_party = state;
            outputs.notify(self.sid().clone(), Notification::OtherParty(state));
        }
    }

    /// Tells a phone once that the room has an agent.
    pub(crate) fn notify_agent(&mut self, name: &str, outputs: &mut Outputs) {
        if self.profile.kind == ParticipantKind::Sip && !self.knows_agent {
            self.knows_agent = true;
            outputs.notify(self.sid().clone(), Notification::Agent(name.into()));
        }
    }

    /// Tells a phone once that the room has audio which it cannot hear.
    pub(crate) fn notify_encrypted(&mut self, outputs: &mut Outputs) {
        if self.profile.kind == ParticipantKind::Sip && !self.knows_encryption {
            self.knows_encryption = true;
            outputs.notify(self.sid().clone(), Notification::EncryptedAudio);
        }
    }
}
