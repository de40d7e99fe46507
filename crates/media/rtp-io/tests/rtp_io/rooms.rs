//! Audio in rooms, echo and prompts.

use std::sync::atomic::Ordering;
use std::time::Duration;

use tandem_audio::Prompt;
use tandem_rtp_io::{LegReport, Media, MediaEvent, MixId};
use tandem_rtp_proto::Codec;
use tandem_rtp_proto::sdp::AudioStream;
use tandem_test_kit::wait_until;

use crate::support::{
    Events, ToneLeg, announce_silence, engine, stream, talk, talk_until, wait_for_packets,
};

#[test]
fn two_callers_hear_each_other() {
    for codecs in [
        [Codec::Pcmu, Codec::Pcmu],
        [Codec::Pcma, Codec::G722],
        [Codec::Opus, Codec::Pcmu],
        [Codec::Opus, Codec::Opus],
    ] {
        let (media, owner, events) = engine(|_| {});
        let mut phones = [
            ToneLeg::call(&media, codecs[0], 440.0, 1),
            ToneLeg::call(&media, codecs[1], 1000.0, 2),
        ];
        for phone in &phones {
            media.join(phone.leg, MixId(5));
        }
        talk_until(
            &format!("{codecs:?} hear each other"),
            &mut phones,
            |phones| {
                phones[0].rtp.louder(1000.0, 440.0) > 20.0
                    && phones[1].rtp.louder(440.0, 1000.0) > 20.0
            },
        );
        wait_until("the engine sends a packet for each frame", || {
            phones[0].rtp.listen();
            phones[0].rtp.packets_received() >= 90
        });
        let said = phones[0].packets_sent();
        wait_for_packets(&media, 2 * said);
        media.close(phones[0].leg);
        let (_, closed) =
            events.wait(|(cookie, event)| *cookie == 1 && matches!(event, MediaEvent::Closed(_)));
        let MediaEvent::Closed(report) = closed else {
            panic!("not a report")
        };
        assert!(
            report.packets_in == said && report.lost == 0 && report.foreign == 0,
            "{report:?}"
        );
        owner.shutdown();
        assert_eq!(media.ports_in_use(), 0);
    }
}

#[test]
fn three_callers_hear_each_other() {
    let (media, owner, _) = engine(|_| {});
    let mut phones = [
        ToneLeg::call(&media, Codec::Pcmu, 440.0, 1),
        ToneLeg::call(&media, Codec::Pcma, 1000.0, 2),
        ToneLeg::call(&media, Codec::G722, 1700.0, 3),
    ];
    for phone in &phones {
        media.join(phone.leg, MixId(6));
    }
    let tones = [440.0, 1000.0, 1700.0];
    for own in 0..3 {
        for other in (0..3).filter(|other| *other != own) {
            let what = format!("{own} hears {other}");
            talk_until(&what, &mut phones, |phones| {
                phones[own].rtp.louder(tones[other], tones[own]) > 20.0
            });
        }
    }
    owner.shutdown();
}

#[test]
fn echo_is_heard() {
    let (media, owner, _) = engine(|_| {});
    let mut phones = [ToneLeg::call(&media, Codec::Pcmu, 440.0, 1)];
    media.echo(phones[0].leg);
    talk_until("the echo is heard", &mut phones, |phones| {
        phones[0].rtp.louder(440.0, 1000.0) > 20.0
    });
    owner.shutdown();
}

#[test]
fn prompt_is_heard_and_its_end_reported() {
    let (media, owner, events) = engine(|_| {});
    let mut phones = [ToneLeg::call(&media, Codec::Pcmu, 440.0, 9)];
    media.play(phones[0].leg, Prompt::Joining);
    talk(&mut phones, Duration::from_millis(1200));
    wait_until("the prompt is heard", || {
        phones[0].rtp.listen();
        phones[0].rtp.loudest() > 5000
    });
    events.wait(|event| *event == (9, MediaEvent::PromptDone(Prompt::Joining)));
    owner.shutdown();
}

#[test]
fn rooms_on_several_threads_are_separate() {
    let (media, owner, events) = engine(|config| config.shards = 3);
    let tones = [440.0, 1000.0, 1700.0, 2500.0, 620.0, 1330.0];
    let mut phones: Vec<ToneLeg> = (0..)
        .zip(tones)
        .map(|(cookie, tone)| ToneLeg::call(&media, Codec::Pcmu, tone, cookie))
        .collect();
    // Each leg moves to the thread of its room while audio arrives, and some move again.
    talk(&mut phones, Duration::from_millis(200));
    for (phone, mix) in phones.iter().zip([7, 7, 8, 8, 9, 9]) {
        media.join(phone.leg, MixId(mix + 1));
        media.leave(phone.leg);
        media.join(phone.leg, MixId(mix));
    }
    let hears_its_own = |phones: &[ToneLeg], own: usize| {
        let mut strangers = (0..6).filter(|other| *other != own ^ 1);
        strangers.all(|stranger| phones[own].rtp.louder(tones[own ^ 1], tones[stranger]) > 20.0)
    };
    talk_until("each hears its partner alone", &mut phones, |phones| {
        (0..6).all(|own| hears_its_own(phones, own))
    });
    let said = phones[0].packets_sent();
    wait_for_packets(&media, 6 * said);
    for (cookie, phone) in (0..).zip(&phones) {
        media.close(phone.leg);
        let (_, closed) =
            events.wait(|(of, event)| *of == cookie && matches!(event, MediaEvent::Closed(_)));
        let MediaEvent::Closed(report) = closed else {
            panic!("not a report")
        };
        assert!(report.packets_in == said && report.lost == 0, "{report:?}");
    }
    assert_eq!(media.ports_in_use(), 0);
    owner.shutdown();
}

#[test]
fn shutdown_during_moves_closes_every_call() {
    let (media, owner, events) = engine(|config| config.shards = 3);
    let phones: Vec<ToneLeg> = (0..20)
        .map(|cookie| ToneLeg::call(&media, Codec::Pcmu, 440.0, cookie))
        .collect();
    for mix in 0..30 {
        for phone in &phones {
            media.join(phone.leg, MixId(mix));
        }
    }
    owner.shutdown();
    for cookie in 0..20 {
        let closed = |(of, event): &_| *of == cookie && matches!(event, MediaEvent::Closed(_));
        assert_eq!(events.count(closed), 1, "call {cookie}");
    }
    media.join(phones[0].leg, MixId(1));
    assert_eq!(media.ports_in_use(), 0);
    assert_eq!(media.counters().legs.load(Ordering::Relaxed), 0);
}

/// Closes a phone's leg and returns its report.
fn closed(media: &Media, events: &Events, phone: &ToneLeg, own: u64) -> LegReport {
    media.close(phone.leg);
    let (_, closed) =
        events.wait(|(cookie, event)| *cookie == own && matches!(event, MediaEvent::Closed(_)));
    let MediaEvent::Closed(report) = closed else {
        panic!("not a report")
    };
    report
}

#[test]
fn comfort_noise_is_heard_and_not_counted_as_loss() {
    for codecs in [[Codec::Pcmu, Codec::Pcmu], [Codec::G722, Codec::Pcma]] {
        let (media, owner, events) = engine(|_| {});
        let mut phones = [
            ToneLeg::call(&media, codecs[0], 440.0, 1),
            ToneLeg::call(&media, codecs[1], 1000.0, 2),
        ];
        for phone in &phones {
            media.join(phone.leg, MixId(7));
        }
        announce_silence(&mut phones);
        wait_for_packets(&media, phones.iter().map(ToneLeg::packets_sent).sum());
        let report = closed(&media, &events, &phones[0], 1);
        let said = phones[0].packets_sent();
        assert_eq!((report.packets_in, report.lost), (said, 0), "{report:?}");
        // The tone has an amplitude of 8,000, where full scale is 32,768.
        let level = report.level_below;
        assert!(matches!(level, Some(14..=16)), "{codecs:?}: {level:?}");
        owner.shutdown();
    }
}

#[test]
fn audio_level_stated_by_the_peer() {
    let (media, owner, events) = engine(|_| {});
    let mut phone = ToneLeg::call(&media, Codec::Pcmu, 440.0, 1);
    let remote = phone.rtp.address();
    let agreed = AudioStream {
        level_extension: Some(3),
        ..stream(Codec::Pcmu, remote)
    };
    media.update(phone.leg, agreed);
    for _ in 0..20 {
        let mut packet = phone.packet();
        packet[0] |= 0x10;
        // One word: extension number 3, speech at -31 dBov.
        packet.splice(12..12, [0xbe, 0xde, 0, 1, 0x30, 0x80 | 31, 0, 0]);
        phone.send(&packet);
    }
    wait_for_packets(&media, 19);
    let report = closed(&media, &events, &phone, 1);
    assert_eq!(report.level_below, Some(31));
    owner.shutdown();
}
