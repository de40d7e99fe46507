//! The queue of a bot's audio and marks.

use std::time::Duration;

use tandem_model::{StreamFormat, StreamSides};
use tandem_stream_proto::{
    Command, MAX_MARK_LEN, MAX_MARKS, MAX_QUEUED_AUDIO, ProtocolError, Session, StreamInfo,
};

use crate::{info, running, texts};

fn twilio() -> Session {
    running(info(StreamFormat::Twilio))
}

fn play(session: &mut Session, audio: &[u8]) {
    session
        .handle_command(Command::Audio(audio.to_vec()))
        .expect("room for audio");
}

fn mark(session: &mut Session, name: &str) {
    session
        .handle_command(Command::Mark(name.into()))
        .expect("room for a mark");
}

fn frame(session: &mut Session) -> Option<[u8; 160]> {
    let mut frame = [0x55; 160];
    session.next_frame(&mut frame).then_some(frame)
}

fn returned(session: &mut Session) -> Vec<String> {
    let marks = texts(session).into_iter();
    marks
        .map(|mark| mark["mark"]["name"].as_str().expect("a mark").to_owned())
        .collect()
}

#[test]
fn payloads_of_any_length_are_played_unchanged() {
    let mut session = twilio();
    let audio: Vec<u8> = (0..=250).cycle().take(700).collect();
    for piece in [
        &audio[..1],
        &audio[1..2],
        &audio[2..2],
        &audio[2..333],
        &audio[333..],
    ] {
        play(&mut session, piece);
    }
    let played: Vec<u8> = std::iter::from_fn(|| frame(&mut session))
        .flatten()
        .collect();
    assert_eq!(played, [audio, vec![0xFF; 100]].concat());
}

const WORD: [u8; 160] = [0x20; 160];
const SILENCE: [u8; 160] = [0xFF; 160];

/// A word of 1 s every 2 s, with a mark after it.
fn speak(session: &mut Session, number: usize) {
    play(session, if number % 100 < 50 { &WORD } else { &SILENCE });
    if number % 100 == 49 {
        mark(session, "word");
    }
}

/// The frames of words that are played in 10 s, if frame `n` arrives at `arrival(n)`, and the ticks at which their marks return.
fn conversation(arrival: impl Fn(usize) -> usize) -> (usize, Vec<usize>) {
    let mut session = twilio();
    let mut numbers = (0..500).peekable();
    let mut words = 0;
    let mut marks = Vec::new();
    for tick in 0..500 {
        while let Some(number) = numbers.next_if(|number| arrival(*number) <= tick) {
            speak(&mut session, number);
        }
        words += usize::from(frame(&mut session) == Some(WORD));
        marks.extend(returned(&mut session).iter().map(|_| tick));
    }
    (words, marks)
}

#[test]
fn bot_in_real_time_sheds_a_stall_in_its_pauses() {
    let (words, marks) = conversation(|number| {
        if (120..160).contains(&number) {
            160
        } else {
            number
        }
    });
    assert_eq!(words, 250);
    assert_eq!(marks, [50, 189, 260, 351, 451]);
}

#[test]
fn pauses_of_a_faster_bot_keep_their_length() {
    for speed in [2, 500] {
        let (_, marks) = conversation(|number| 50 + number / speed);
        let steps: Vec<usize> = marks.windows(2).map(|pair| pair[1] - pair[0]).collect();
        assert_eq!(steps[..3], [100; 3], "{speed}");
    }
}

#[test]
fn marks_return_in_order_when_their_audio_has_been_played() {
    let mut session = twilio();
    mark(&mut session, "before");
    play(&mut session, &[1; 161]);
    mark(&mut session, "a");
    mark(&mut session, "b");
    play(&mut session, &[1; 319]);
    mark(&mut session, "c");
    assert_eq!(returned(&mut session), ["before"]);
    for expected in [&[][..], &["a", "b"], &["c"]] {
        frame(&mut session).expect("audio");
        assert_eq!(returned(&mut session), expected);
    }
}

#[test]
fn clear_drops_the_audio_and_returns_the_marks() {
    let mut session = twilio();
    play(&mut session, &[1; 1_000]);
    mark(&mut session, "a");
    frame(&mut session).expect("audio");
    session.handle_command(Command::Clear).expect("no limit");
    assert_eq!(returned(&mut session), ["a"]);
    assert_eq!(frame(&mut session), None);

    play(&mut session, &[2; 480]);
    assert_eq!(frame(&mut session), Some([2; 160]));
}

#[test]
fn forgotten_marks_never_return() {
    let mut session = twilio();
    play(&mut session, &[1; 480]);
    mark(&mut session, "a");
    session
        .handle_command(Command::ClearMarks)
        .expect("no limit");
    assert_eq!(std::iter::from_fn(|| frame(&mut session)).count(), 3);
    assert!(!session.has_message());
}

#[test]
fn bot_without_lead_may_be_a_frame_late() {
    let mut session = twilio();
    play(&mut session, &[1; 320]);
    assert_eq!(frame(&mut session), None, "the wait after an empty queue");
    assert_eq!(frame(&mut session), Some([1; 160]));
    // The next 40 ms are due now.
    assert_eq!(frame(&mut session), Some([1; 160]));
    play(&mut session, &[2; 320]);
    assert_eq!(frame(&mut session), Some([2; 160]));
}

#[test]
fn greeting_waits_for_the_answer() {
    let mut session = Session::new(info(StreamFormat::Twilio));
    play(&mut session, &[1; 480]);
    assert_eq!(frame(&mut session), None);
    session.begin();
    assert_eq!(frame(&mut session), Some([1; 160]));
}

#[test]
fn listener_is_not_heard() {
    let mut session = running(StreamInfo {
        listen: Some(StreamSides::Inbound),
        ..info(StreamFormat::Twilio)
    });
    play(&mut session, &[1; 480]);
    assert_eq!(frame(&mut session), None);
}

#[test]
fn sample_may_be_split_between_messages() {
    let mut session = running(info(StreamFormat::Pcm(8_000)));
    let mut frame = [9; 4];
    play(&mut session, &[1, 2, 3]);
    assert!(!session.next_frame(&mut frame) && session.next_frame(&mut frame));
    assert_eq!(frame, [1, 2, 0, 0]);
    play(&mut session, &[4]);
    assert!(!session.next_frame(&mut frame) && session.next_frame(&mut frame));
    assert_eq!(frame, [3, 4, 0, 0]);
}

#[test]
fn last_speech_counts_without_the_silence_after_it() {
    let mut session = twilio();
    play(
        &mut session,
        &[vec![0xFF; 160], vec![0x20; 640], vec![0x7E; 800]].concat(),
    );
    play(&mut session, &[0xFF; 16_000]);
    frame(&mut session).expect("audio");
    assert_eq!(session.finish(), Duration::from_millis(80));
    assert_eq!(frame(&mut session), Some([0x20; 160]));

    let mut linear = running(info(StreamFormat::Pcm(8_000)));
    play(
        &mut linear,
        &[[0, 1].repeat(400), [0xFF; 2].repeat(8_000)].concat(),
    );
    assert_eq!(linear.finish(), Duration::from_millis(50));
}

#[test]
fn queue_is_bounded() {
    let mut session = twilio();
    play(
        &mut session,
        &vec![0; 8 * MAX_QUEUED_AUDIO.as_millis() as usize],
    );
    assert_eq!(
        session.handle_command(Command::Audio(vec![0; 160])),
        Err(ProtocolError::TooMuchAudio)
    );
    let long = Command::Mark("a".repeat(MAX_MARK_LEN + 1).into());
    assert_eq!(session.handle_command(long), Err(ProtocolError::MarkName));

    // Marks that have returned count until the bot has read them.
    let mut session = twilio();
    (0..MAX_MARKS).for_each(|_| mark(&mut session, ""));
    assert_eq!(
        session.handle_command(Command::Mark("".into())),
        Err(ProtocolError::TooManyMarks)
    );
}
