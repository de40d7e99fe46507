//! Participants, tracks and timeouts of one room.

mod abandonment;
mod bridges;
mod conferences;
mod halts;
mod lifecycle;
mod listeners;
mod model;
mod moves;
mod other_party;
mod streams;
mod support;

use std::time::Duration;

use support::{Observed, audio, phone, sid, track, video, web};
use tandem_model::RoomConfig;
use tandem_room::{
    Audience, JoinError, MAX_TRACKS, MediaPath, Notification, Permissions, PublishError,
    Publishing, Subject, SubscribeError, TrackPermission, TrackSource,
};

#[test]
fn phones_share_one_mix() {
    let mut room = Observed::new("r", &RoomConfig::default());
    assert_eq!(room.join(phone(1), vec![audio(1)]), Ok(false));
    assert_eq!(room.paths(), [MediaPath::MixToParticipant(sid(1))]);
    assert_eq!(room.join(phone(2), vec![audio(2)]), Ok(true));
    assert_eq!(
        room.paths(),
        [
            MediaPath::TrackToMix(track(1)),
            MediaPath::TrackToMix(track(2)),
            MediaPath::MixToParticipant(sid(1)),
            MediaPath::MixToParticipant(sid(2)),
        ]
    );
    assert_eq!(room.notifications(), [(sid(1), Notification::Heard)]);
}

#[test]
fn waiting_callers_need_an_audio_track() {
    let mut room = Observed::new("r", &RoomConfig::default());
    for id in [1, 2] {
        let mut caller = phone(id);
        caller
            .attributes
            .insert("tandem.wait.music".into(), "default".into());
        caller
            .attributes
            .insert("sip.callStatus".into(), "active".into());
        assert_eq!(room.join(caller, vec![audio(id)]), Ok(false));
    }
    let mut agent = web(3);
    agent.kind = tandem_room::ParticipantKind::Agent;
    room.join(agent, vec![]).expect("joined");
    assert_eq!(room.notifications(), []);
    room.change(|room| room.publish(&sid(3), audio(3)))
        .expect("allowed");
    assert_eq!(
        room.notifications(),
        [
            (sid(3), Notification::Subscribed(track(3))),
            (sid(1), Notification::Agent("".into())),
            (sid(2), Notification::Agent("".into())),
            (sid(1), Notification::Heard),
            (sid(2), Notification::Heard)
        ]
    );
    room.leave(&sid(3));
    assert_eq!(
        room.notifications(),
        [1, 2].map(|id| (sid(id), Notification::Unattended))
    );
}

#[test]
fn web_clients_need_no_mix() {
    let mut room = Observed::new("r", &RoomConfig::default());
    room.join(web(1), vec![audio(1), video(2)]).expect("joined");
    room.join(web(2), vec![]).expect("joined");
    let direct = [1, 2].map(|id| MediaPath::TrackToParticipant(track(id), sid(2)));
    assert_eq!(room.paths(), direct);
    // A phone hears the audio track only, and its own track reaches both clients.
    room.join(phone(3), vec![audio(3)]).expect("joined");
    let paths = room.paths();
    assert!(paths.contains(&MediaPath::TrackToMix(track(1))));
    assert!(!paths.contains(&MediaPath::TrackToMix(track(2))));
    assert!(!paths.contains(&MediaPath::TrackToMix(track(3))));
    for client in [1, 2] {
        assert!(paths.contains(&MediaPath::TrackToParticipant(track(3), sid(client))));
    }
}

#[test]
fn echo_returns_own_tracks_only() {
    let mut room = Observed::new("echo", &RoomConfig::default());
    assert_eq!(room.join(phone(1), vec![audio(1)]), Ok(true));
    assert_eq!(room.join(web(2), vec![audio(2)]), Ok(true));
    let own = [1, 2].map(|id| MediaPath::TrackToParticipant(track(id), sid(id)));
    assert_eq!(room.paths(), own);
    let subscribed = room.change(|room| room.set_subscribed(&sid(2), &track(1), true));
    assert_eq!(subscribed, Err(SubscribeError::UnknownTrack));
}

#[test]
fn lost_permission_unpublishes_tracks() {
    let mut room = Observed::new("r", &RoomConfig::default());
    room.join(web(1), vec![audio(1), video(2)]).expect("joined");
    room.join(web(2), vec![]).expect("joined");
    room.notifications();
    let microphone_only = Permissions {
        publishing: Publishing::Only(vec![TrackSource::Microphone]),
        ..Permissions::default()
    };
    let changed = room.change(|room| room.set_permissions(&sid(1), microphone_only));
    assert_eq!(changed, Ok(()));
    assert_eq!(
        room.notifications(),
        [(sid(1), Notification::Unpublished(track(2)))]
    );
    assert_eq!(
        room.paths(),
        [MediaPath::TrackToParticipant(track(1), sid(2))]
    );
    let published = room.change(|room| room.publish(&sid(1), video(3)));
    assert_eq!(published, Err(PublishError::NotPermitted));
}

#[test]
fn participant_has_limited_tracks() {
    let mut room = Observed::new("r", &RoomConfig::default());
    room.join(web(0), vec![]).expect("joined");
    for id in 0..MAX_TRACKS {
        let published = room.change(|room| room.publish(&sid(0), audio(id)));
        assert_eq!(published, Ok(()));
    }
    let published = room.change(|room| room.publish(&sid(0), audio(MAX_TRACKS)));
    assert_eq!(published, Err(PublishError::TooManyTracks));
}

#[test]
fn full_room_keeps_the_replaced_participant() {
    let config = RoomConfig {
        max_participants: 1,
        ..RoomConfig::default()
    };
    let mut room = Observed::new("r", &config);
    room.join(phone(1), vec![]).expect("joined");
    assert_eq!(
        room.join(phone(2), vec![]),
        Err(JoinError::Full { most: 1 })
    );
    let mut again = phone(3);
    again.identity = phone(1).identity;
    assert_eq!(
        room.join(again, vec![]),
        Ok(false),
        "it takes its own place"
    );
}

#[test]
fn room_ends_after_its_timeout() {
    let mut room = Observed::new("r", &RoomConfig::default());
    room.wait(support::TIMEOUTS.empty - Duration::from_millis(1));
    assert!(!room.has_ended);
    room.join(phone(1), vec![]).expect("joined");
    room.wait(support::TIMEOUTS.empty * 2);
    room.leave(&sid(1));
    assert!(!room.has_ended);
    room.wait(support::TIMEOUTS.departure);
    assert!(room.has_ended);
}

#[test]
fn changes_are_shown_to_clients() {
    let mut room = Observed::new("r", &RoomConfig::default());
    room.join(phone(1), vec![audio(1)]).expect("joined");
    assert_eq!(room.seen, [], "phones see nothing");
    room.join(web(2), vec![]).expect("joined");
    room.change(|room| room.publish(&sid(2), audio(2)))
        .expect("published");
    room.change(|room| room.set_muted(&sid(1), &track(1), true))
        .expect("muted");
    room.change(|room| room.set_description(&sid(1), "Anna", ""))
        .expect("described");
    assert_eq!(room.room.participants()[0].name, "Anna".into());
    let hidden = Permissions {
        is_hidden: true,
        ..Permissions::default()
    };
    room.change(|room| room.set_permissions(&sid(2), hidden))
        .expect("changed");
    room.leave(&sid(1));
    let identity = |id: usize| phone(id).identity.to_string();
    let expected = [
        (identity(2), 1, Some(0)),
        (identity(2), 2, Some(1)),
        (identity(1), 2, Some(1)),
        (identity(1), 3, Some(1)),
        (identity(1), 3, None),
    ];
    assert_eq!(room.seen, expected);
}

#[test]
fn publisher_restricts_its_audience() {
    let mut room = Observed::new("r", &RoomConfig::default());
    room.join(web(1), vec![audio(1)]).expect("joined");
    room.join(web(2), vec![]).expect("joined");
    room.join(phone(3), vec![]).expect("joined");
    let only = Audience::Only(vec![TrackPermission {
        identity: web(4).identity,
        tracks: None,
    }]);
    room.change(|room| room.set_audience(&sid(1), only))
        .expect("set");
    room.join(web(4), vec![]).expect("joined");
    room.change(|room| room.set_subscribed(&sid(2), &track(1), true))
        .expect("remembered");
    let to = |id| MediaPath::TrackToParticipant(track(1), sid(id));
    let mix = MediaPath::MixToParticipant(sid(3));
    assert_eq!(room.paths(), [mix.clone(), to(4)]);
    room.notifications();
    room.change(|room| room.set_audience(&sid(1), Audience::All))
        .expect("set");
    assert_eq!(
        room.paths(),
        [MediaPath::TrackToMix(track(1)), mix, to(2), to(4)]
    );
    let allowed = Notification::SubscriptionAllowed {
        publisher: sid(1),
        track: track(1),
        is_allowed: true,
    };
    assert_eq!(room.notifications(), [(sid(2), allowed)]);
}

#[test]
fn encrypted_audio_is_not_mixed() {
    let mut room = Observed::new("r", &RoomConfig::default());
    let mut encrypted = audio(1);
    encrypted.features.encryption = 1;
    room.join(web(1), vec![encrypted]).expect("joined");
    room.join(phone(2), vec![]).expect("joined");
    assert_eq!(room.paths(), [MediaPath::MixToParticipant(sid(2))]);
}

#[test]
fn agents_neither_fill_nor_keep_a_room() {
    let config = RoomConfig {
        max_participants: 1,
        ..RoomConfig::default()
    };
    let mut room = Observed::new("r", &config);
    let mut agent = web(1);
    agent.kind = tandem_room::ParticipantKind::Agent;
    room.join(agent, vec![audio(1)]).expect("joined");
    room.join(phone(2), vec![audio(2)]).expect("joined");
    room.leave(&sid(2));
    room.wait(support::TIMEOUTS.departure);
    assert!(room.has_ended);
    assert_eq!(room.room.participant_count(), 0);
}

#[test]
fn participant_that_hides_is_shown_as_left() {
    let mut room = Observed::new("r", &RoomConfig::default());
    room.join(web(1), vec![]).expect("joined");
    room.join(web(2), vec![]).expect("joined");
    let hidden = Permissions {
        is_hidden: true,
        ..Permissions::default()
    };
    room.change(|room| room.set_permissions(&sid(2), hidden))
        .expect("changed");
    assert_eq!(room.seen.last(), Some(&(web(2).identity.into(), 2, None)));
}

#[test]
fn recorder_neither_answers_nor_keeps_a_room() {
    let mut room = Observed::new("r", &RoomConfig::default());
    let mut recorder = phone(1);
    recorder.kind = tandem_room::ParticipantKind::Egress;
    room.join(recorder, vec![]).expect("joined");
    assert_eq!(room.join(phone(2), vec![audio(2)]), Ok(false));
    assert!(room.paths().contains(&MediaPath::TrackToMix(track(2))));
    room.leave(&sid(2));
    room.wait(support::TIMEOUTS.departure);
    assert!(room.has_ended);
}

#[test]
fn call_is_a_subject_once_from_answer_to_end() {
    let mut room = Observed::new("r", &RoomConfig::default());
    room.join(phone(1), vec![audio(1)]).expect("joined");
    room.join(web(2), vec![audio(2)]).expect("joined");
    let all = [
        Subject::Call(sid(1)),
        Subject::CallSpeaker(sid(1)),
        Subject::CallSpeaker(sid(2)),
    ];
    for (status, new, continues) in [
        ("ringing", &[][..], false),
        ("active", &all, true),
        ("active", &[], true),
        ("hangup", &[], false),
    ] {
        let attributes = [("sip.recording", "true"), ("sip.callStatus", status)];
        room.change(|room| room.set_attributes(&sid(1), &attributes))
            .expect("changed");
        assert_eq!(room.room.take_new_subjects(), new, "{status}");
        assert!(
            all.iter()
                .all(|subject| room.room.has_subject(subject) == continues),
            "{status}"
        );
    }
}
