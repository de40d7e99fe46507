//! The messages of a bot.

use tandem_model::StreamFormat;
use tandem_stream_proto::{Command, ProtocolError};

#[test]
fn twilios_form() {
    for (text, expected) in [
        (
            r#"{"event":"media","streamSid":"any","media":{"payload":"/wA="}}"#,
            Ok(Command::Audio(vec![0xFF, 0])),
        ),
        (
            r#"{"media":{"payload":"\/wA"},"event":"media"}"#,
            Ok(Command::Audio(vec![0xFF, 0])),
        ),
        (
            r#"{"event":"mark","mark":{"name":"a\n"}}"#,
            Ok(Command::Mark("a\n".into())),
        ),
        (r#"{"event":"clear"}"#, Ok(Command::Clear)),
        (
            r#"{"label":"rtvi-ai","type":"mark","data":[1]}"#,
            Ok(Command::Unknown),
        ),
        (
            r#"{"event":"other","media":{"payload":"!"}}"#,
            Ok(Command::Unknown),
        ),
        (r#"{"event":7}"#, Ok(Command::Unknown)),
        (
            r#"{"event":"media","media":{"payload":"!"}}"#,
            Err(ProtocolError::Base64),
        ),
        (
            r#"{"event":"media","media":{}}"#,
            Err(ProtocolError::Field("media.payload")),
        ),
        (
            r#"{"event":"mark"}"#,
            Err(ProtocolError::Field("mark.name")),
        ),
        (r#"{"event":"clear""#, Err(ProtocolError::Json)),
    ] {
        assert_eq!(
            Command::from_text(StreamFormat::Twilio, text),
            expected,
            "{text}"
        );
    }
    assert_eq!(
        Command::from_binary(StreamFormat::Twilio, &[0]),
        Err(ProtocolError::Binary)
    );
}

#[test]
fn jambonzs_form() {
    for (text, expected) in [
        (
            r#"{"type":"mark","data":{"name":"a"}}"#,
            Ok(Command::Mark("a".into())),
        ),
        (
            r#"{"type":"mark","name":"a"}"#,
            Ok(Command::Mark("a".into())),
        ),
        (r#"{"type": "killAudio"}"#, Ok(Command::Clear)),
        (r#"{"type":"clearMarks"}"#, Ok(Command::ClearMarks)),
        (r#"{"type": "disconnect"}"#, Ok(Command::Disconnect)),
        (
            r#"{"type":"transcription","data":"a"}"#,
            Ok(Command::Unknown),
        ),
        (
            r#"{"type":"playAudio","data":{}}"#,
            Err(ProtocolError::PlayAudio),
        ),
        ("killAudio", Err(ProtocolError::Json)),
    ] {
        assert_eq!(
            Command::from_text(StreamFormat::Pcm(8_000), text),
            expected,
            "{text}"
        );
    }
}
