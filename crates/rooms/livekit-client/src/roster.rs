//! The other participants of a caller's room.
//!
//! An audible participant publishes audio, or is a phone. An attendant publishes audio, and is not a phone that rings
//! or has a wait policy.
//!
//! The *mix* is the sum of the tracks that the caller hears, and each track enters it by a *leg* of the media engine. A
//! *bridge* is a group of calls that end together.

use std::collections::BTreeMap;

use tandem_model::{
    Attributes, CallStatus, Hold, OtherParty, ParticipantSid, VoiceRole, WaitPolicy, attribute,
    rings_for_caller,
};
use tandem_rtp_io::{Media, MixId, TrackInput, TrackPacket};
use tandem_wire::livekit as wire;
use wire::participant_info::{Kind, State};

use crate::from_wire;

/// The other participants of a room, and their audio in the caller's mix.
pub(crate) struct Roster {
    media: Media,
    mix: MixId,
    members: BTreeMap<ParticipantSid, Member>,
    tracks: BTreeMap<String, Track>,
}

struct Member {
    identity: String,
    version: u32,
    is_audible: bool,
    is_stream: bool,
    has_encrypted_audio: bool,
    /// Whether its audio ends the wait of a caller. A phone that rings or waits itself does not.
    may_attend: bool,
    /// Its last bridge. Kept, because a call clears the attribute just before it leaves.
    bridge: Option<Box<str>>,
    /// Whether it is a call that its peer has put on hold.
    is_holding: bool,
    /// The bridge of the caller that it sends early media to.
    early_media_for: Option<Box<str>>,
    /// Whether it is a callee that has passed its screening.
    is_accepted: bool,
}

struct Track {
    publisher: ParticipantSid,
    is_requested: bool,
    role: VoiceRole,
    /// The SSRC and its leg, from the first packet on.
    input: Option<(u32, TrackInput)>,
}

impl Roster {
    pub(crate) fn new(media: Media, mix: MixId) -> Self {
        Self {
            media,
            mix,
            members: BTreeMap::new(),
            tracks: BTreeMap::new(),
        }
    }

    /// Adds or changes a participant. The server batches some updates, so an older one may follow a newer one.
    pub(crate) fn update(&mut self, sid: &ParticipantSid, info: &wire::ParticipantInfo) {
        if self
            .members
            .get(sid)
            .is_some_and(|known| known.version > info.version)
        {
            return;
        }
        // Audio with end-to-end encryption would be noise.
        let audio = info
            .tracks
            .iter()
            .filter(|track| track.r#type() == wire::TrackType::Audio && track.encryption == 0);
        self.tracks
            .retain(|id, track| track.publisher != *sid || audio.clone().any(|one| one.sid == *id));
        let is_agent = info.kind() == Kind::Agent || from_wire::is_stream(info);
        let sources = audio.clone().map(|track| {
            (
                &*track.name,
                track.source() == wire::TrackSource::Microphone,
            )
        });
        for (position, track) in audio.enumerate() {
            let role = VoiceRole::of_track(position, sources.clone(), is_agent);
            let known = self
                .tracks
                .entry(track.sid.clone())
                .or_insert_with(|| Track {
                    publisher: sid.clone(),
                    is_requested: false,
                    role,
                    input: None,
                });
            if std::mem::replace(&mut known.role, role) != role
                && let Some((_, input)) = &known.input
            {
                self.media.set_role(input.leg(), role);
            }
        }
        let is_audio = |track: &&wire::TrackInfo| track.r#type() == wire::TrackType::Audio;
        let attributes = from_wire::attributes(info.attributes.clone());
        let is_active = CallStatus::of(&attributes) == Some(CallStatus::Active);
        let bridge = attributes
            .get(attribute::BRIDGE_ID)
            .filter(|_| info.kind() == Kind::Sip);
        let is_call = info.kind() == Kind::Sip;
        let member = Member {
            is_holding: is_call && Hold::of(&attributes) == Some(Hold::ByPeer),
            is_accepted: is_call && attributes.contains_key(attribute::ACCEPTED),
            early_media_for: attributes
                .get(attribute::EARLY_MEDIA_FOR)
                .filter(|_| is_call)
                .cloned(),
            bridge: bridge
                .or_else(|| self.members.get(sid)?.bridge.as_ref())
                .cloned(),
            may_attend: info.kind() != Kind::Sip || (is_active && !has_wait_policy(&attributes)),
            is_stream: from_wire::is_stream(info),
            identity: info.identity.clone(),
            version: info.version,
            is_audible: if is_call {
                !rings_for_caller(&attributes)
            } else {
                info.tracks.iter().any(|track| is_audio(&track))
            },
            has_encrypted_audio: info
                .tracks
                .iter()
                .filter(is_audio)
                .any(|track| track.encryption != 0),
        };
        self.members.insert(sid.clone(), member);
    }

    pub(crate) fn remove(&mut self, sid: &ParticipantSid) {
        self.members.remove(sid);
        self.tracks.retain(|_, track| track.publisher != *sid);
    }

    /// The participants that are gone without notice: `infos` have their identity under another id, or are the complete
    /// room without them.
    pub(crate) fn vanished(
        &self,
        infos: &[wire::ParticipantInfo],
        is_complete: bool,
    ) -> Vec<ParticipantSid> {
        let gone = self.members.iter().filter(|(sid, member)| {
            let is_replaced = infos.iter().any(|info| {
                info.identity == member.identity && info.state() != State::Disconnected
            });
            (is_complete || is_replaced) && infos.iter().all(|info| info.sid != sid.as_str())
        });
        gone.map(|(sid, _)| sid.clone()).collect()
    }

    /// Whether another call is in this bridge.
    pub(crate) fn has_bridge(&self, bridge: &str) -> bool {
        self.members
            .values()
            .any(|member| member.bridge.as_deref() == Some(bridge))
    }

    /// The state of the other calls, for a caller in this bridge.
    pub(crate) fn other_party(&self, bridge: Option<&str>) -> OtherParty {
        let mut members = self.members.values();
        let mut audible = members.clone().filter(|member| member.is_audible);
        let has_accepted =
            |member: &Member| member.is_accepted && member.bridge.as_deref() == bridge;
        if bridge.is_some() && members.any(|member| member.early_media_for.as_deref() == bridge) {
            OtherParty::EarlyMedia
        } else if self.has_audible() && audible.all(|member| member.is_holding) {
            OtherParty::Holding
        } else if bridge.is_some() && self.members.values().any(has_accepted) {
            OtherParty::Accepted
        } else {
            OtherParty::Normal
        }
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.members.is_empty()
    }

    pub(crate) fn has_audible(&self) -> bool {
        self.members.values().any(|member| member.is_audible)
    }

    pub(crate) fn has_encrypted_audio(&self) -> bool {
        self.members
            .values()
            .any(|member| member.has_encrypted_audio)
    }

    /// The identities of the streams in the room.
    pub(crate) fn streams(&self) -> impl Iterator<Item = &str> {
        let streams = self.members.values().filter(|member| member.is_stream);
        streams.map(|member| member.identity.as_str())
    }

    /// Whether a participant can talk to a caller with a [`WaitPolicy`].
    pub(crate) fn has_attendant(&self) -> bool {
        self.tracks
            .values()
            .filter_map(|track| self.members.get(&track.publisher))
            .any(|member| member.may_attend)
    }

    /// Returns each track once, to be subscribed to.
    pub(crate) fn take_unrequested(&mut self) -> Vec<String> {
        self.tracks
            .iter_mut()
            .filter_map(|(id, track)| {
                (!std::mem::replace(&mut track.is_requested, true)).then(|| id.clone())
            })
            .collect()
    }

    /// After an interruption: marks the tracks that have delivered no audio as not requested, so that they are
    /// subscribed to again.
    pub(crate) fn forget_requests(&mut self) {
        for track in self.tracks.values_mut() {
            track.is_requested = track.input.is_some();
        }
    }

    /// Gives a packet to the mix, and returns its publisher; `None` if the track has ended.
    pub(crate) fn play(
        &mut self,
        track: &str,
        ssrc: u32,
        packet: &TrackPacket,
    ) -> Option<&ParticipantSid> {
        let track = self.tracks.get_mut(track)?;
        // A new SSRC has its own sequence numbers and timestamps, so it needs a new leg.
        track.input.take_if(|(known, _)| *known != ssrc);
        let (_, input) = track.input.get_or_insert_with(|| {
            let input = self.media.open_track();
            self.media.set_role(input.leg(), track.role);
            self.media.join(input.leg(), self.mix);
            (ssrc, input)
        });
        input.push(packet);
        input.flush();
        Some(&track.publisher)
    }
}

pub(crate) fn has_wait_policy(attributes: &Attributes) -> bool {
    matches!(WaitPolicy::of(attributes), Ok(Some(_)))
}
