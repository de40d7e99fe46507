//! The answer of a call, the release of a greeting, and holds.

use tandem_model::RoomConfig;
use tandem_room::{Notification, ParticipantKind, PlaybackRate, Profile};

use super::support::{Observed, audio, phone, sid, track, video, web};

const AGENT: usize = 1;
const OTHER: usize = 2;

fn hidden(mut profile: Profile) -> Profile {
    profile.permissions.is_hidden = true;
    profile
}

fn with_agent() -> Observed {
    let mut room = Observed::new("r", &RoomConfig::default());
    room.join(web(AGENT), vec![audio(AGENT)]).expect("joined");
    room
}

impl Observed {
    fn set(&mut self, id: usize, name: &str, value: &str) {
        self.change(|room| room.set_attributes(&sid(id), &[(name, value)]))
            .expect("present");
    }

    /// How often a participant has had this notification since the last call.
    fn count(&mut self, id: usize, notification: &Notification) -> usize {
        let all = self.notifications();
        all.iter()
            .filter(|(to, one)| *to == sid(id) && one == notification)
            .count()
    }

    fn playback_rate(&self, recording_rate: u32) -> Option<PlaybackRate> {
        self.room.playback_rate(&sid(AGENT), Some(recording_rate))
    }

    fn greetings(&mut self) -> usize {
        self.count(AGENT, &Notification::Subscribed(track(AGENT)))
    }
}

#[test]
fn greeting_waits_until_audio_reaches_the_phone() {
    let mut room = with_agent();
    room.join(phone(OTHER), vec![audio(OTHER)]).expect("joined");
    for status in ["dialing", "ringing", "automation"] {
        room.set(OTHER, "sip.callStatus", status);
    }
    room.set(OTHER, "sip.hold", "true");
    room.set(OTHER, "sip.callStatus", "active");
    room.change(|room| room.set_subscribed(&sid(OTHER), &track(AGENT), false))
        .expect("allowed");
    room.set(OTHER, "sip.hold", "");
    assert_eq!(room.greetings(), 0);

    room.change(|room| room.set_subscribed(&sid(OTHER), &track(AGENT), true))
        .expect("allowed");
    room.set(OTHER, "topic", "sales");
    assert_eq!(room.greetings(), 1);
}

#[test]
fn late_agent_greets_a_live_phone() {
    let mut room = Observed::new("r", &RoomConfig::default());
    room.join(phone(OTHER), vec![audio(OTHER)]).expect("joined");
    room.set(OTHER, "sip.callStatus", "active");
    room.join(web(AGENT), vec![]).expect("joined");
    room.change(|room| room.publish(&sid(AGENT), audio(AGENT)))
        .expect("allowed");
    assert_eq!(room.greetings(), 1);
}

#[test]
fn only_visible_clients_release_the_greeting() {
    let recorder = Profile {
        kind: ParticipantKind::Egress,
        ..hidden(phone(OTHER))
    };
    for (listener, greetings) in [(recorder, 0), (hidden(web(OTHER)), 0), (web(OTHER), 1)] {
        let mut room = with_agent();
        room.join(listener, vec![]).expect("joined");
        assert_eq!(room.greetings(), 0, "no media flows yet");
        room.change(|room| room.set_connected(&sid(OTHER)));
        assert_eq!(room.greetings(), greetings);
    }
}

#[test]
fn call_rings_until_there_is_something_to_hear() {
    for (other, tracks, is_answered) in [
        (web(OTHER), vec![], false),
        (web(OTHER), vec![video(OTHER)], false),
        (hidden(web(OTHER)), vec![audio(OTHER)], false),
        (web(OTHER), vec![audio(OTHER)], true),
        (phone(OTHER), vec![], true),
    ] {
        let mut room = Observed::new("r", &RoomConfig::default());
        room.join(phone(3), vec![audio(3)]).expect("joined");
        room.join(other, tracks).expect("joined");
        assert_eq!(
            room.count(3, &Notification::Heard),
            usize::from(is_answered)
        );
        room.leave(&sid(3));
        assert_eq!(room.join(phone(4), vec![audio(4)]), Ok(is_answered));
    }
}

#[test]
fn phone_learns_of_an_agent_once() {
    let mut room = with_agent();
    room.join(phone(OTHER), vec![audio(OTHER)]).expect("joined");
    let mut agent = web(3);
    agent.kind = ParticipantKind::Agent;
    agent
        .attributes
        .insert("lk.agent_name".into(), "desk".into());
    room.join(agent, vec![audio(3)]).expect("joined");
    room.set(OTHER, "sip.callStatus", "active");
    let mut agents = room.notifications();
    agents.retain(|(_, one)| matches!(one, Notification::Agent(_)));
    assert_eq!(agents, [(sid(OTHER), Notification::Agent("desk".into()))]);
}

#[test]
fn phone_learns_of_encrypted_audio_once() {
    let mut room = Observed::new("r", &RoomConfig::default());
    let mut encrypted = audio(AGENT);
    encrypted.features.encryption = 1;
    room.join(web(AGENT), vec![encrypted]).expect("joined");
    room.join(phone(OTHER), vec![audio(OTHER)]).expect("joined");
    room.set(OTHER, "sip.callStatus", "active");
    assert_eq!(room.count(OTHER, &Notification::EncryptedAudio), 1);
}

#[test]
fn hold_mutes_the_track_and_keeps_an_earlier_mute() {
    let mut room = with_agent();
    room.join(phone(OTHER), vec![audio(OTHER)]).expect("joined");
    // Whether the track is shown as muted, stopped for clients, and stopped for all.
    let state = |room: &Observed| {
        let info = room.room.participant("2").expect("present");
        [
            info.tracks[0].is_muted,
            !room.withheld.is_empty(),
            !room.muted.is_empty(),
        ]
    };
    room.set(OTHER, "sip.hold", "true");
    assert_eq!(state(&room), [true, true, false]);
    room.set(OTHER, "tandem.hold", "jazz");
    assert_eq!(state(&room), [true, false, true]);
    room.set(OTHER, "sip.hold", "");
    room.set(OTHER, "tandem.hold", "false");
    assert_eq!(state(&room), [false, false, false]);

    room.change(|room| room.set_muted(&sid(OTHER), &track(OTHER), true))
        .expect("published");
    room.set(OTHER, "tandem.hold", "true");
    room.set(OTHER, "tandem.hold", "");
    assert_eq!(state(&room), [true, false, true]);
}

#[test]
fn clients_cannot_hold_themselves() {
    let mut room = with_agent();
    room.set(AGENT, "tandem.hold", "true");
    assert!(room.muted.is_empty());
}

#[test]
fn greeting_follows_the_announcement_of_a_recording() {
    for (is_recorded, greetings_before) in [("true", 0), ("false", 1)] {
        let mut room = with_agent();
        room.join(phone(OTHER), vec![audio(OTHER)]).expect("joined");
        room.set(OTHER, "sip.recording", is_recorded);
        room.set(OTHER, "sip.announcementPending", "true");
        room.set(OTHER, "sip.callStatus", "active");
        assert_eq!(room.greetings(), greetings_before);
        room.set(OTHER, "sip.announcementPending", "");
        assert_eq!(room.greetings(), 1 - greetings_before);
    }
}

fn with_g711_caller() -> Observed {
    let mut room = with_agent();
    room.join(phone(OTHER), vec![audio(OTHER)]).expect("joined");
    room.set(OTHER, "sip.sampleRate", "8000");
    room
}

#[test]
fn playback_rate_is_that_of_the_widest_listener() {
    assert_eq!(with_agent().playback_rate(16_000), None);
    let mut room = with_g711_caller();
    room.join(phone(3), vec![audio(3)]).expect("joined");
    for (hertz, expected) in [
        ("", PlaybackRate::Full),
        ("48000", PlaybackRate::Full),
        ("1", PlaybackRate::Full),
        ("16000", PlaybackRate::Limited(16_000)),
        ("8000", PlaybackRate::Limited(8_000)),
    ] {
        room.set(3, "sip.sampleRate", hertz);
        assert_eq!(room.playback_rate(16_000), Some(expected), "{hertz:?}");
    }

    room.join(hidden(web(4)), Vec::new()).expect("joined");
    room.set(4, "sip.sampleRate", "8000");
    assert_eq!(room.playback_rate(16_000), Some(PlaybackRate::Full));
    room.leave(&sid(4));
    assert_eq!(
        room.playback_rate(16_000),
        Some(PlaybackRate::Limited(8_000))
    );
}

#[test]
fn rule_or_wider_recording_lifts_the_playback_rate() {
    let mut room = with_g711_caller();
    room.set(OTHER, "sip.recording", "true");
    assert_eq!(room.playback_rate(16_000), Some(PlaybackRate::Full));
    assert_eq!(
        room.playback_rate(8_000),
        Some(PlaybackRate::Limited(8_000))
    );
    assert_eq!(
        room.room.playback_rate(&sid(AGENT), None),
        Some(PlaybackRate::Limited(8_000))
    );

    room.set(OTHER, "tandem.agent.bandwidth", "full");
    assert_eq!(room.playback_rate(8_000), Some(PlaybackRate::Full));
}
