//! A room whose outputs are applied to a set of connected media paths.

use std::collections::BTreeSet;
use std::time::{Duration, Instant};

use tandem_model::{Attributes, ParticipantSid, RoomConfig, RoomName, RoomSid, Timestamp, TrackId};
use tandem_room::{
    ClientFeatures, Departure, JoinError, Lifecycle, MediaPath, Notification, Output,
    ParticipantKind, Permissions, Profile, Reception, Room, Timeouts, TrackFeatures, TrackInfo,
    TrackKind, TrackSource,
};

pub(crate) const TIMEOUTS: Timeouts = Timeouts {
    empty: Duration::from_secs(10),
    departure: Duration::from_secs(5),
};

pub(crate) struct Observed {
    pub(crate) room: Room,
    pub(crate) now: Instant,
    pub(crate) has_ended: bool,
    pub(crate) lifecycle: Vec<Lifecycle>,
    /// Muted tracks, as far as the adapter knows.
    pub(crate) muted: BTreeSet<TrackId>,
    /// Tracks that clients do not get.
    pub(crate) withheld: BTreeSet<TrackId>,
    /// Tracks that are left out of the mix for a phone.
    pub(crate) unheard: BTreeSet<(TrackId, ParticipantSid)>,
    paths: BTreeSet<MediaPath>,
    notifications: Vec<(ParticipantSid, Notification)>,
    /// Participants that no output may mention any more.
    gone: BTreeSet<ParticipantSid>,
    /// The changes that participants have seen, as identity, version and number of tracks. The last is `None` for one
    /// that has left.
    pub(crate) seen: Vec<(String, u32, Option<usize>)>,
}

impl Observed {
    pub(crate) fn new(name: &str, config: &RoomConfig) -> Self {
        let now = Instant::now();
        let sid = RoomSid::try_new("RM_1").expect("an id");
        let name = RoomName::try_new(name).expect("a name");
        Self {
            room: Room::new(sid, name, config, TIMEOUTS, Timestamp::default(), now),
            now,
            has_ended: false,
            lifecycle: Vec::new(),
            muted: BTreeSet::new(),
            withheld: BTreeSet::new(),
            unheard: BTreeSet::new(),
            paths: BTreeSet::new(),
            notifications: Vec::new(),
            gone: BTreeSet::new(),
            seen: Vec::new(),
        }
    }

    /// Changes the room and checks that each output is possible.
    pub(crate) fn change<T>(&mut self, change: impl FnOnce(&mut Room) -> T) -> T {
        let result = change(&mut self.room);
        while let Some(output) = self.room.poll_output() {
            assert!(!self.has_ended, "{output:?} after the end");
            match output {
                Output::Connect(path) => {
                    assert!(!self.mentions_gone(&path), "{path:?} after its removal");
                    assert!(self.paths.insert(path.clone()), "{path:?} is connected");
                }
                Output::Disconnect(path) => {
                    assert!(!self.mentions_gone(&path), "{path:?} after its removal");
                    assert!(self.paths.remove(&path), "{path:?} is not connected");
                }
                Output::SetMuted { track, is_muted } => toggle(&mut self.muted, track, is_muted),
                Output::SetWithheld { track, is_withheld } => {
                    toggle(&mut self.withheld, track, is_withheld)
                }
                Output::SetRole { .. } => {}
                Output::SetUnheard {
                    track,
                    phone,
                    is_unheard,
                } => toggle(&mut self.unheard, (track, phone), is_unheard),
                Output::Changed(info) => {
                    let tracks = Some(info.tracks.len());
                    self.seen.push((info.identity.into(), info.version, tracks));
                }
                Output::RoomChanged => self.seen.push((String::new(), 0, None)),
                Output::Left(info, _) => self.seen.push((info.identity.into(), info.version, None)),
                Output::Notify(participant, notification) => {
                    assert!(!self.gone.contains(&participant), "{notification:?}");
                    if matches!(notification, Notification::Removed { .. }) {
                        self.gone.insert(participant.clone());
                    }
                    self.notifications.push((participant, notification));
                }
                // Applications do not learn of moves.
                Output::Lifecycle(event) if event.is_move => {}
                Output::Lifecycle(event) => self.lifecycle.push(event.change),
                Output::Ended => self.has_ended = true,
            }
        }
        result
    }

    pub(crate) fn join(
        &mut self,
        profile: Profile,
        tracks: Vec<TrackInfo>,
    ) -> Result<bool, JoinError> {
        self.change(|room| room.join(profile, tracks))
    }

    pub(crate) fn leave(&mut self, participant: &ParticipantSid) {
        let now = self.now;
        self.change(|room| room.leave(participant, Departure::Left, now));
        self.gone.insert(participant.clone());
    }

    pub(crate) fn wait(&mut self, time: Duration) {
        self.now += time;
        let now = self.now;
        self.change(|room| room.handle_timeout(now));
    }

    /// The connected paths, sorted.
    pub(crate) fn paths(&self) -> Vec<MediaPath> {
        self.paths.iter().cloned().collect()
    }

    /// Takes the notifications since the last call.
    pub(crate) fn notifications(&mut self) -> Vec<(ParticipantSid, Notification)> {
        std::mem::take(&mut self.notifications)
    }

    fn mentions_gone(&self, path: &MediaPath) -> bool {
        match path {
            MediaPath::TrackToMix(_) => false,
            MediaPath::MixToParticipant(participant)
            | MediaPath::TrackToParticipant(_, participant) => self.gone.contains(participant),
        }
    }
}

/// Adds or removes an item, which must be a change.
fn toggle<T: Ord>(set: &mut BTreeSet<T>, item: T, is_in: bool) {
    let has_changed = if is_in {
        set.insert(item)
    } else {
        set.remove(&item)
    };
    assert!(has_changed);
}

pub(crate) fn sid(id: usize) -> ParticipantSid {
    ParticipantSid::try_new(format!("PA_{id}")).expect("an id")
}

pub(crate) fn track(id: usize) -> TrackId {
    TrackId::try_new(format!("TR_{id}")).expect("an id")
}

pub(crate) fn phone(id: usize) -> Profile {
    Profile {
        sid: sid(id),
        identity: id.to_string().into(),
        name: "".into(),
        metadata: "".into(),
        attributes: Attributes::new(),
        kind: ParticipantKind::Sip,
        joined_at: Timestamp::default(),
        permissions: Permissions::default(),
        client: ClientFeatures::default(),
        reception: Reception::Mix,
    }
}

/// A client that subscribes to all tracks.
pub(crate) fn web(id: usize) -> Profile {
    Profile {
        kind: ParticipantKind::Standard,
        reception: Reception::Tracks {
            auto_subscribe: true,
        },
        ..phone(id)
    }
}

pub(crate) fn audio(id: usize) -> TrackInfo {
    TrackInfo {
        id: track(id),
        name: "".into(),
        kind: TrackKind::Audio,
        source: TrackSource::Microphone,
        is_muted: false,
        width: 0,
        height: 0,
        features: TrackFeatures::default(),
    }
}

pub(crate) fn video(id: usize) -> TrackInfo {
    TrackInfo {
        kind: TrackKind::Video,
        source: TrackSource::Camera,
        ..audio(id)
    }
}
