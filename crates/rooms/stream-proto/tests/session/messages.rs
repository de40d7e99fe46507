//! The messages for a bot.

use serde_json::json;
use tandem_model::{StreamFormat, StreamSides};
use tandem_stream_proto::{Command, MAX_UNSENT_MESSAGES, Message, Session, StreamInfo, Track};

use crate::{info, running, texts};

fn listening_to_both(format: StreamFormat) -> StreamInfo {
    StreamInfo {
        listen: Some(StreamSides::Both),
        ..info(format)
    }
}

#[test]
fn whole_stream_in_twilios_form() {
    let mut session = Session::new(info(StreamFormat::Twilio));
    session.handle_frame(Track::Inbound, &[1; 160]);
    assert!(
        !session.has_message(),
        "nothing is sent before the call is answered"
    );
    session.begin();
    session.begin();
    session.handle_frame(Track::Inbound, &[0xFF; 4]);
    session.handle_key('#');
    session
        .handle_command(Command::Mark("a\"".into()))
        .expect("a mark");
    let mut sent = texts(&mut session);
    session.handle_frame(Track::Inbound, &[0; 2]);
    session.stop();
    session.handle_frame(Track::Inbound, &[1; 160]);
    sent.extend(texts(&mut session));

    let expected = [
        json!({"event": "connected", "protocol": "Call", "version": "1.0.0"}),
        json!({"event": "start", "sequenceNumber": "1", "streamSid": "MZ1", "start": {
            "streamSid": "MZ1", "callSid": "SCL_1", "accountSid": "key", "tracks": ["inbound"],
            "mediaFormat": {"encoding": "audio/x-mulaw", "sampleRate": 8000, "channels": 1},
            "customParameters": {"desk": "a \"b\"", "from_number": "+15550111", "to_number": "+15550100"},
        }}),
        json!({"event": "media", "sequenceNumber": "2", "streamSid": "MZ1",
            "media": {"track": "inbound", "chunk": "1", "timestamp": "0", "payload": "/////w=="}}),
        json!({"event": "dtmf", "sequenceNumber": "3", "streamSid": "MZ1",
            "dtmf": {"track": "inbound_track", "digit": "#"}}),
        json!({"event": "mark", "sequenceNumber": "4", "streamSid": "MZ1", "mark": {"name": "a\""}}),
        json!({"event": "media", "sequenceNumber": "5", "streamSid": "MZ1",
            "media": {"track": "inbound", "chunk": "2", "timestamp": "20", "payload": "AAA="}}),
        json!({"event": "stop", "sequenceNumber": "6", "streamSid": "MZ1",
            "stop": {"accountSid": "key", "callSid": "SCL_1"}}),
    ];
    assert_eq!(sent, expected);
}

#[test]
fn each_track_counts_its_own_chunks() {
    let mut session = running(listening_to_both(StreamFormat::Twilio));
    for track in [Track::Inbound, Track::Inbound, Track::Outbound] {
        session.handle_frame(track, &[0]);
    }
    let expected = json!({"track": "outbound", "chunk": "1", "timestamp": "0", "payload": "AA=="});
    assert_eq!(texts(&mut session)[2]["media"], expected);
}

#[test]
fn application_may_set_the_numbers_but_not_the_take_over() {
    let mut info = info(StreamFormat::Twilio);
    info.parameters = [("from_number", "1"), ("continued", "no")]
        .map(|(name, value)| (name.into(), value.into()))
        .into();
    info.call.as_mut().expect("a call").is_continued = true;
    let mut session = Session::new(info);
    session.begin();
    let expected = json!({"from_number": "1", "to_number": "+15550100", "continued": "true"});
    assert_eq!(
        texts(&mut session)[1]["start"]["customParameters"],
        expected
    );
}

#[test]
fn whole_stream_in_jambonzs_form() {
    let mut info = info(StreamFormat::Pcm(16_000));
    info.parameters = [("sampleRate".into(), "1".into())].into();
    let mut session = Session::new(info);
    session.begin();
    session.handle_key('5');
    for command in [
        Command::Mark("heard".into()),
        Command::Audio(vec![1; 640]),
        Command::Mark("cut".into()),
        Command::Clear,
    ] {
        session.handle_command(command).expect("within the limits");
    }
    let expected = [
        json!({"callSid": "SCL_1", "accountSid": "key", "streamSid": "MZ1", "sampleRate": 16000, "mixType": "mono",
            "direction": "inbound", "from": "+15550111", "to": "+15550100",
            "from_number": "+15550111", "to_number": "+15550100"}),
        json!({"event": "dtmf", "dtmf": "5"}),
        json!({"type": "mark", "data": {"name": "heard", "event": "playout"}}),
        json!({"type": "mark", "data": {"name": "cut", "event": "cleared"}}),
    ];
    assert_eq!(texts(&mut session), expected);

    session.handle_frame(Track::Inbound, &[1, 2]);
    session.stop();
    assert_eq!(session.poll_message(), Some(Message::Binary(vec![1, 2])));
    assert_eq!(session.poll_message(), None);
}

#[test]
fn both_sides_are_stereo_in_jambonzs_form() {
    let mut session = running(listening_to_both(StreamFormat::Pcm(8_000)));
    session.handle_frame(Track::Outbound, &[5, 6, 7, 8]);
    session.handle_frame(Track::Inbound, &[1, 2, 3, 4]);
    assert_eq!(
        session.poll_message(),
        Some(Message::Binary(vec![1, 2, 5, 6, 3, 4, 7, 8]))
    );

    for _ in 0..6 {
        assert!(!session.has_message());
        session.handle_frame(Track::Outbound, &[9, 9]);
    }
    assert_eq!(
        session.poll_message(),
        Some(Message::Binary(vec![0, 0, 9, 9]))
    );
}

#[test]
fn unsent_messages_are_bounded() {
    let mut session = running(info(StreamFormat::Twilio));
    for _ in 0..=MAX_UNSENT_MESSAGES {
        assert!(!session.has_overflowed());
        session.handle_frame(Track::Inbound, &[0]);
    }
    assert!(session.has_overflowed());
    assert_eq!(texts(&mut session).len(), MAX_UNSENT_MESSAGES);
}
