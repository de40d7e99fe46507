//! Compares random changes with a model that derives all media paths anew after each change.

use std::collections::BTreeSet;
use std::time::{Duration, Instant};

use proptest::collection::vec;
use proptest::option;
use proptest::prelude::*;
use proptest::sample::{Index, select};

use super::support::{Observed, TIMEOUTS, audio, phone, sid, video};
use tandem_model::{Attributes, ParticipantSid, RoomConfig, TrackId};
use tandem_room::{
    JoinError, MediaPath, Notification, ParticipantInfo, Permissions, Profile, PublishError,
    Publishing, Reception, RemovalReason, SubscribeError, TrackInfo, TrackKind, TrackSource,
};

/// Few identities, so that participants often replace each other.
const IDENTITIES: usize = 5;

#[derive(Clone, Debug)]
enum Step {
    /// Identity, reception, permissions, and whether each track is a video.
    Join(usize, Reception, Permissions, Vec<bool>),
    Leave(Index),
    Remove(usize),
    Publish(Index, bool),
    Unpublish(Index),
    Mute(Index, bool),
    Subscribe(Index, Index, bool),
    Permit(Index, Permissions),
    SetAttribute(Index, &'static str),
    Wait(u64),
    Delete,
}

#[derive(Clone)]
struct Person {
    profile: Profile,
    tracks: Vec<TrackInfo>,
    version: u32,
    is_heard: bool,
}

struct Model {
    is_echo: bool,
    most: usize,
    people: Vec<Person>,
    /// Subscriptions to single tracks.
    subscriptions: BTreeSet<(TrackId, ParticipantSid)>,
    /// Tracks that a phone has unsubscribed from.
    unheard: BTreeSet<(TrackId, ParticipantSid)>,
    notifications: Vec<(ParticipantSid, Notification)>,
    ends_at: Option<Instant>,
    has_ended: bool,
    next_id: usize,
}

impl Model {
    fn hears_mix(&self, person: &Person) -> bool {
        let profile = &person.profile;
        !self.is_echo && profile.permissions.can_subscribe && profile.reception == Reception::Mix
    }

    /// Subscribes each receiver to each track that it wants without a request, if `is_new` accepts the pair.
    fn subscribe(&mut self, is_new: impl Fn(&Person, &TrackInfo) -> bool) {
        for receiver in &self.people {
            for publisher in &self.people {
                let is_own = receiver.profile.sid == publisher.profile.sid;
                for track in &publisher.tracks {
                    let is_wanted = match receiver.profile.reception {
                        Reception::Mix => self.is_echo && track.kind == TrackKind::Audio,
                        Reception::Tracks { auto_subscribe } => auto_subscribe,
                    };
                    let may = receiver.profile.permissions.can_subscribe && is_own == self.is_echo;
                    if may && is_wanted && is_new(receiver, track) {
                        let pair = (track.id.clone(), receiver.profile.sid.clone());
                        self.subscriptions.insert(pair);
                    }
                }
            }
        }
    }

    fn notify_heard(&mut self) {
        for index in 0..self.people.len() {
            // All participants of the model count as phones, whatever they receive.
            let has_other_phone = self.people.len() > 1;
            let person = &mut self.people[index];
            if has_other_phone && !person.is_heard {
                person.is_heard = true;
                let heard = (person.profile.sid.clone(), Notification::Heard);
                self.notifications.push(heard);
            }
        }
    }

    fn drop_subscriptions(&mut self) {
        let tracks: BTreeSet<_> = self
            .people
            .iter()
            .flat_map(|person| &person.tracks)
            .map(|track| track.id.clone())
            .collect();
        let receivers: BTreeSet<_> = self
            .people
            .iter()
            .filter(|person| person.profile.permissions.can_subscribe)
            .map(|person| person.profile.sid.clone())
            .collect();
        for pairs in [&mut self.subscriptions, &mut self.unheard] {
            pairs
                .retain(|(track, receiver)| tracks.contains(track) && receivers.contains(receiver));
        }
    }

    fn remove(&mut self, is_it: impl Fn(&Person) -> bool, reason: Option<RemovalReason>) -> bool {
        let (removed, rest): (Vec<_>, Vec<_>) = self.people.drain(..).partition(|one| is_it(one));
        self.people = rest;
        self.drop_subscriptions();
        for person in &removed {
            let attributes = person.profile.attributes.clone();
            let sid = person.profile.sid.clone();
            let removed = reason.map(|reason| Notification::Removed { reason, attributes });
            self.notifications
                .extend(removed.map(|removed| (sid, removed)));
        }
        !removed.is_empty()
    }

    fn start_timeout(&mut self, now: Instant) {
        self.ends_at = self.people.is_empty().then(|| now + TIMEOUTS.departure);
    }

    fn join(&mut self, profile: Profile, tracks: Vec<TrackInfo>) -> Result<bool, JoinError> {
        let is_same = |person: &Person| person.profile.identity == profile.identity;
        let replaces = !self.is_echo && self.people.iter().any(is_same);
        if self.most > 0 && self.people.len() - usize::from(replaces) >= self.most {
            let most = u32::try_from(self.most).expect("small");
            return Err(JoinError::Full { most });
        }
        if replaces {
            self.remove(is_same, Some(RemovalReason::DuplicateIdentity));
        }
        let is_heard = self.is_echo || !self.people.is_empty();
        let allowed = tracks
            .into_iter()
            .filter(|track| profile.permissions.allow_source(track.source));
        let person = Person {
            tracks: allowed.collect(),
            version: 1,
            is_heard,
            profile,
        };
        let sid = person.profile.sid.clone();
        let ids = person.tracks.clone();
        self.people.push(person);
        self.subscribe(|receiver, track| receiver.profile.sid == sid || ids.contains(track));
        self.notify_heard();
        self.ends_at = None;
        Ok(is_heard)
    }

    fn permit(&mut self, index: usize, permissions: Permissions) {
        let person = &mut self.people[index];
        let sid = person.profile.sid.clone();
        let gains = permissions.can_subscribe && !person.profile.permissions.can_subscribe;
        let allows = |track: &TrackInfo| permissions.allow_source(track.source);
        let (kept, lost) = person.tracks.drain(..).partition(allows);
        let lost: Vec<TrackInfo> = lost;
        person.tracks = kept;
        person.profile.permissions = permissions;
        person.version += 1;
        let lost = lost.into_iter();
        self.notifications
            .extend(lost.map(|track| (sid.clone(), Notification::Unpublished(track.id))));
        self.drop_subscriptions();
        if gains {
            self.subscribe(|receiver, _| receiver.profile.sid == sid);
        }
        self.notify_heard();
    }

    fn paths(&self) -> Vec<MediaPath> {
        let mut paths = BTreeSet::new();
        for person in &self.people {
            if self.hears_mix(person) {
                paths.insert(MediaPath::MixToParticipant(person.profile.sid.clone()));
            }
            let mut people = self.people.iter();
            let is_other = |one: &Person| one.profile.sid != person.profile.sid;
            let is_mixed = people.any(|one| is_other(one) && self.hears_mix(one));
            let audio = person
                .tracks
                .iter()
                .filter(|track| is_mixed && track.kind == TrackKind::Audio);
            paths.extend(audio.map(|track| MediaPath::TrackToMix(track.id.clone())));
        }
        let direct = self.subscriptions.iter().cloned();
        paths.extend(direct.map(|(track, sid)| MediaPath::TrackToParticipant(track, sid)));
        paths.into_iter().collect()
    }

    fn infos(&self) -> Vec<ParticipantInfo> {
        let info = |person: &Person| {
            let Person {
                profile, tracks, ..
            } = person.clone();
            ParticipantInfo {
                sid: profile.sid,
                identity: profile.identity,
                name: profile.name,
                metadata: profile.metadata,
                attributes: profile.attributes,
                kind: profile.kind,
                joined_at: profile.joined_at,
                version: person.version,
                permissions: profile.permissions,
                client: profile.client,
                tracks,
            }
        };
        let mut infos: Vec<_> = self.people.iter().map(info).collect();
        infos.sort_by(|one, other| one.sid.cmp(&other.sid));
        infos
    }

    fn new_track(&mut self, is_video: bool) -> TrackInfo {
        self.next_id += 1;
        let track = if is_video {
            video(self.next_id)
        } else {
            audio(self.next_id)
        };
        TrackInfo {
            is_muted: self.next_id.is_multiple_of(3),
            ..track
        }
    }

    /// A published track with its publisher's and its own position.
    fn track(&self, index: &Index) -> Option<(usize, usize, TrackId)> {
        let tracks = self.people.iter().enumerate().flat_map(|(person, one)| {
            one.tracks
                .iter()
                .enumerate()
                .map(move |(position, track)| (person, position, track.id.clone()))
        });
        let tracks: Vec<_> = tracks.collect();
        (!tracks.is_empty()).then(|| index.get(&tracks).clone())
    }

    fn person(&self, index: &Index) -> Option<(usize, ParticipantSid)> {
        let count = self.people.len();
        (count > 0).then(|| {
            let index = index.index(count);
            (index, self.people[index].profile.sid.clone())
        })
    }
}

/// Applies a step that concerns participants to the room and the model.
fn run(room: &mut Observed, model: &mut Model, step: Step) {
    let now = room.now;
    match step {
        Step::Join(identity, reception, permissions, tracks) => {
            model.next_id += 1;
            let profile = Profile {
                sid: sid(model.next_id),
                reception,
                permissions,
                ..phone(identity)
            };
            let tracks: Vec<_> = tracks
                .into_iter()
                .map(|is_video| model.new_track(is_video))
                .collect();
            let joined = room.join(profile.clone(), tracks.clone());
            assert_eq!(joined, model.join(profile, tracks));
        }
        Step::Leave(index) => {
            if let Some((_, sid)) = model.person(&index) {
                room.leave(&sid);
                model.remove(|person| person.profile.sid == sid, None);
                model.start_timeout(now);
            }
        }
        Step::Remove(identity) => {
            let identity = phone(identity).identity;
            let removed = room.change(|room| room.remove(&identity, now));
            let reason = Some(RemovalReason::ParticipantRemoved);
            let has_removed = model.remove(|person| person.profile.identity == identity, reason);
            assert_eq!(removed.is_ok(), has_removed);
            if has_removed {
                model.start_timeout(now);
            }
        }
        Step::Permit(index, permissions) => {
            if let Some((index, sid)) = model.person(&index) {
                let changed = permissions.clone();
                let changed = room.change(|room| room.set_permissions(&sid, changed));
                assert_eq!(changed, Ok(()));
                model.permit(index, permissions);
            }
        }
        Step::SetAttribute(index, value) => {
            if let Some((index, sid)) = model.person(&index) {
                let changed = room.change(|room| room.set_attributes(&sid, &[("key", value)]));
                assert_eq!(changed, Ok(()));
                let person = &mut model.people[index];
                let pair = Some(("key".into(), value.into())).filter(|_| !value.is_empty());
                person.profile.attributes = Attributes::from_iter(pair);
                person.version += 1;
            }
        }
        Step::Wait(seconds) => {
            room.wait(Duration::from_secs(seconds));
            model.has_ended = model.ends_at.is_some_and(|ends_at| ends_at <= room.now);
        }
        Step::Delete => {
            room.change(tandem_room::Room::delete);
            model.remove(|_| true, Some(RemovalReason::RoomDeleted));
            model.has_ended = true;
        }
        Step::Publish(..) | Step::Unpublish(_) | Step::Mute(..) | Step::Subscribe(..) => {
            run_on_track(room, model, &step);
        }
    }
}

/// Applies a step that concerns one track to the room and the model.
fn run_on_track(room: &mut Observed, model: &mut Model, step: &Step) {
    if let Step::Publish(index, is_video) = step
        && let Some((index, sid)) = model.person(index)
    {
        let track = model.new_track(*is_video);
        let published = room.change(|room| room.publish(&sid, track.clone()));
        let person = &mut model.people[index];
        if !person.profile.permissions.allow_source(track.source) {
            return assert_eq!(published, Err(PublishError::NotPermitted));
        }
        assert_eq!(published, Ok(()));
        person.version += 1;
        person.tracks.push(track.clone());
        model.subscribe(|_, other| other.id == track.id);
    }
    if let Step::Unpublish(index) | Step::Mute(index, _) = step
        && let Some((person, position, track)) = model.track(index)
    {
        let person = &mut model.people[person];
        let sid = person.profile.sid.clone();
        if let Step::Mute(_, is_muted) = step {
            let muted = room.change(|room| room.set_muted(&sid, &track, *is_muted));
            assert_eq!(muted, Ok(()));
            let was_muted = std::mem::replace(&mut person.tracks[position].is_muted, *is_muted);
            person.version += u32::from(was_muted != *is_muted);
        } else {
            let unpublished = room.change(|room| room.unpublish(&sid, &track));
            assert_eq!(unpublished, Ok(()));
            person.tracks.remove(position);
            person.version += 1;
            model.drop_subscriptions();
        }
    }
    if let Step::Subscribe(subscriber, index, is_subscribed) = step
        && let Some((subscriber, sid)) = model.person(subscriber)
        && let Some((publisher, position, track)) = model.track(index)
    {
        let changed = room.change(|room| room.set_subscribed(&sid, &track, *is_subscribed));
        let hears_mix = model.hears_mix(&model.people[subscriber]);
        let profile = &model.people[subscriber].profile;
        let is_video = model.people[publisher].tracks[position].kind == TrackKind::Video;
        let expected = if !profile.permissions.can_subscribe {
            Err(SubscribeError::NotPermitted)
        } else if (publisher == subscriber) != model.is_echo {
            Err(SubscribeError::UnknownTrack)
        } else if profile.reception == Reception::Mix && is_video && *is_subscribed {
            Err(SubscribeError::NotAudio)
        } else {
            Ok(())
        };
        assert_eq!(changed, expected);
        let pairs = if hears_mix {
            &mut model.unheard
        } else {
            &mut model.subscriptions
        };
        if expected.is_ok() && *is_subscribed != hears_mix {
            pairs.insert((track, sid));
        } else if expected.is_ok() {
            pairs.remove(&(track, sid));
        }
    }
}

fn assert_same(room: &mut Observed, model: &mut Model) {
    assert_eq!(room.has_ended, model.has_ended);
    assert_eq!(room.paths(), model.paths());
    assert_eq!(room.unheard, model.unheard);
    for track in model.people.iter().flat_map(|person| &person.tracks) {
        assert_eq!(room.muted.contains(&track.id), track.is_muted);
    }
    let mut infos = room.room.participants();
    infos.sort_by(|one, other| one.sid.cmp(&other.sid));
    assert_eq!(infos, model.infos());
    let by_text = |one: &(ParticipantSid, Notification)| format!("{one:?}");
    let mut received = room.notifications();
    let mut expected = std::mem::take(&mut model.notifications);
    received.sort_by_key(by_text);
    expected.sort_by_key(by_text);
    assert_eq!(received, expected);
    if !model.has_ended {
        assert_eq!(room.room.poll_timeout(), model.ends_at);
    }
}

fn some_permissions() -> impl Strategy<Value = Permissions> {
    let publishing = prop_oneof![
        3 => Just(Publishing::All),
        1 => Just(Publishing::Only(vec![TrackSource::Microphone])),
        1 => Just(Publishing::Forbidden),
    ];
    (prop::bool::weighted(0.7), publishing).prop_map(|(can_subscribe, publishing)| Permissions {
        can_subscribe,
        publishing,
        ..Permissions::default()
    })
}

fn a_step() -> impl Strategy<Value = Step> {
    let reception = select(vec![
        Reception::Mix,
        Reception::Tracks {
            auto_subscribe: true,
        },
        Reception::Tracks {
            auto_subscribe: false,
        },
    ]);
    let index = any::<Index>;
    let joiner = (
        0..IDENTITIES,
        reception,
        some_permissions(),
        vec(any::<bool>(), 0..3),
    );
    prop_oneof![
        6 => joiner.prop_map(|(identity, reception, permissions, tracks)| {
            Step::Join(identity, reception, permissions, tracks)
        }),
        2 => index().prop_map(Step::Leave),
        1 => (0..IDENTITIES).prop_map(Step::Remove),
        3 => (index(), any::<bool>()).prop_map(|(one, video)| Step::Publish(one, video)),
        2 => index().prop_map(Step::Unpublish),
        2 => (index(), any::<bool>()).prop_map(|(track, muted)| Step::Mute(track, muted)),
        3 => (index(), index(), any::<bool>())
            .prop_map(|(one, track, subscribed)| Step::Subscribe(one, track, subscribed)),
        3 => (index(), some_permissions()).prop_map(|(one, permissions)| Step::Permit(one, permissions)),
        1 => (index(), select(vec!["a", ""])).prop_map(|(one, value)| Step::SetAttribute(one, value)),
        1 => (0..8_u64).prop_map(Step::Wait),
        1 => Just(Step::Delete),
    ]
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(1_000))]

    #[test]
    fn room_matches_naive_model(
        steps in vec(a_step(), 1..60),
        is_echo in prop::bool::weighted(0.2),
        most in option::of(1..5_u32),
    ) {
        let config = RoomConfig {
            max_participants: most.unwrap_or_default(),
            ..RoomConfig::default()
        };
        let mut room = Observed::new(if is_echo { "echo" } else { "r" }, &config);
        let mut model = Model {
            is_echo,
            most: usize::try_from(most.unwrap_or_default()).expect("small"),
            people: Vec::new(),
            subscriptions: BTreeSet::new(),
            unheard: BTreeSet::new(),
            notifications: Vec::new(),
            ends_at: Some(room.now + TIMEOUTS.empty),
            has_ended: false,
            next_id: 0,
        };
        for step in steps {
            run(&mut room, &mut model, step);
            assert_same(&mut room, &mut model);
            if model.has_ended {
                break;
            }
        }
    }
}
