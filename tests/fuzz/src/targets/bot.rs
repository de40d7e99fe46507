//! The messages of a bot, and the queue of its audio and marks. The first octet is the format, and each line a step.

use tandem_model::StreamFormat;
use tandem_stream_proto::{Command, Session, StreamInfo};

pub(super) fn run(octets: &[u8]) {
    let Some((first, steps)) = octets.split_first() else {
        return;
    };
    let format = if first % 2 == 0 {
        StreamFormat::Twilio
    } else {
        StreamFormat::Pcm(8_000)
    };
    let mut session = Session::new(StreamInfo {
        sid: "MZ1".into(),
        account: "key".into(),
        format,
        listen: None,
        parameters: Default::default(),
        call: None,
    });
    session.begin();
    while session.poll_message().is_some() {}

    let mut frame = [0; 8];
    let mut marks = 0;
    let mut has_forgotten = false;
    for step in steps.split(|octet| *octet == b'\n') {
        let command = match step {
            [] => {
                session.next_frame(&mut frame);
                continue;
            }
            [b'b', audio @ ..] => Command::from_binary(format, audio),
            text => Command::from_text(format, &String::from_utf8_lossy(text)),
        };
        let Ok(command) = command else { continue };
        let is_mark = matches!(command, Command::Mark(_));
        has_forgotten |= command == Command::ClearMarks;
        if session.handle_command(command).is_ok() && is_mark {
            marks += 1;
        }
    }

    // Each mark returns once. The queue is empty after two frames without audio.
    while session.next_frame(&mut frame) || session.next_frame(&mut frame) {}
    let returned = std::iter::from_fn(|| session.poll_message()).count();
    assert!(returned == marks || has_forgotten && returned < marks);
    assert!(session.finish().is_zero());
}
