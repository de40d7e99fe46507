//! Opus (RFC 7587): only used if listed, with the peer's payload type and preferences.

use super::*;

fn listing_opus() -> Session {
    session(Policy {
        codecs: Codec::ALL.to_vec(),
        ..Policy::default()
    })
}

#[test]
fn opus_offer() {
    let text = listing_opus().offer(here()).expect("nothing is pending");
    let lines = [
        "m=audio 6000 RTP/AVP 111 9 0 8 101 96\r\n",
        "a=rtpmap:111 opus/48000/2\r\na=fmtp:111 useinbandfec=1;stereo=0;sprop-stereo=0;maxplaybackrate=48000\r\n",
        "a=rtpmap:101 telephone-event/8000\r\na=fmtp:101 0-15\r\n",
        "a=rtpmap:96 telephone-event/48000\r\na=fmtp:96 0-15\r\n",
    ];
    for line in lines {
        assert!(text.contains(line), "{line}: {text}");
    }
}

#[test]
fn opus_answer_to_peer_preferences() {
    let dynamic = "m=audio 4000 RTP/AVP 0 107 101\r\na=rtpmap:107 OPUS/48000/2\r\n";
    let default = OpusPreferences::default();
    for (rest, events, preferences) in [
        ("", (None, 0), default),
        (
            "a=rtpmap:101 telephone-event/48000\r\n",
            (Some(101), 48_000),
            default,
        ),
        (
            "a=rtpmap:101 telephone-event/8000\r\n",
            (Some(101), 8_000),
            default,
        ),
        (
            "a=fmtp:107 useinbandfec=1; maxplaybackrate=16000 ;maxaveragebitrate=20000;stereo=1;usedtx=1;x\r\n",
            (None, 0),
            OpusPreferences {
                max_playback_rate: 16_000,
                max_average_bitrate_100: Some(200),
                has_inband_fec: true,
                ..default
            },
        ),
        (
            "a=fmtp:107 maxplaybackrate=9;maxaveragebitrate=4000000000;useinbandfec=2\r\n",
            (None, 0),
            OpusPreferences {
                max_playback_rate: 8_000,
                max_average_bitrate_100: Some(5_100),
                ..default
            },
        ),
        (
            "a=ptime:40\r\na=maxptime:30\r\n",
            (None, 0),
            OpusPreferences {
                has_short_frames: true,
                ..default
            },
        ),
        (
            "a=fmtp:107 maxplaybackrate=-1;=;;\r\na=fmtp:0 useinbandfec=1\r\na=fmtp:107\r\n",
            (None, 0),
            default,
        ),
    ] {
        let mut session = listing_opus();
        let offer = format!("{HEAD}{dynamic}{rest}");
        let stream = session.take_offer(offer.as_bytes()).expect("agreed");
        assert_eq!(stream.codec, Codec::Opus, "{rest}");
        assert_eq!((stream.sends.audio, stream.receives.audio), (107, 107));
        assert_eq!((stream.sends.dtmf, stream.events_clock), events, "{rest}");
        assert_eq!(stream.opus, preferences, "{rest}");
        let answer = session.answer(here()).expect("an answer is due");
        assert!(
            answer.contains("a=rtpmap:107 opus/48000/2\r\na=fmtp:107 useinbandfec=1"),
            "{answer}"
        );
        let events = format!("telephone-event/{}", events.1);
        assert_eq!(
            answer.contains(&events),
            stream.sends.dtmf.is_some(),
            "{answer}"
        );
    }
}

#[test]
fn opus_needs_to_be_listed_and_mapped() {
    let (stream, _) =
        taken("m=audio 4000 RTP/AVP 111 8\r\na=rtpmap:111 opus/48000/2\r\n").expect("agreed");
    assert_eq!(stream.codec, Codec::Pcma);
    let mut session = listing_opus();
    let bare = format!("{HEAD}m=audio 4000 RTP/AVP 111\r\n");
    assert_eq!(
        session.take_offer(bare.as_bytes()),
        Err(Rejected::NoCodec.into())
    );
}

#[test]
fn opus_answer_with_8_khz_events() {
    let mut caller = listing_opus();
    let answer = "m=audio 4000 RTP/AVP 109 110\r\na=rtpmap:109 opus/48000/2\r\na=rtpmap:110 telephone-event/8000\r\n";
    let stream = answered(&mut caller, answer).expect("agreed");
    assert_eq!((stream.codec, stream.events_clock), (Codec::Opus, 8_000));
    assert_eq!((stream.sends.audio, stream.sends.dtmf), (109, Some(110)));
    assert_eq!(
        (stream.receives.audio, stream.receives.dtmf),
        (111, Some(101))
    );
}
