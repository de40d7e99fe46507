use super::*;
use crate::{parse, write};

const CONNECT: &str = r#"<Connect><Stream url="ws://bot.test" name="bot"/></Connect>"#;
const START: &str = r#"<Start><Stream url="ws://notes.test" name="notes"/></Start>"#;
const REDIRECT: &str = "<Redirect>http://bot.test/next</Redirect>";
const DIAL: &str = "<Dial>+4930</Dial>";
const FIRST: StreamId = StreamId(0);

/// A script with a clock.
struct Call {
    script: Script,
    now: Instant,
}

fn verbs(body: &str) -> Vec<Verb> {
    parse(&format!("<Response>{body}</Response>"), None).expect("valid")
}

impl Call {
    fn new(parts: &[&str]) -> Self {
        let mut script = Script::default();
        let change = ScriptChange::Replace(verbs(&parts.concat()));
        script.change(change).expect("never refused");
        let now = Instant::now();
        Self { script, now }
    }

    /// The actions that are due, in short.
    fn actions(&mut self) -> String {
        let actions = std::iter::from_fn(|| self.script.poll_action(self.now));
        let actions = actions.map(|action| match action {
            Action::Fetch { dialled, .. } => {
                format!("fetch:{}", dialled.map_or("", DialOutcome::as_str))
            }
            Action::CancelFetch => "cancel-fetch".into(),
            Action::StartStream {
                stream,
                is_continued: true,
                ..
            } => format!("continue:{}", stream.name),
            Action::StartStream { stream, .. } => format!("start:{}", stream.name),
            Action::StopStream(_) => "stop".into(),
            Action::Dial(_) => "dial".into(),
            Action::CancelDial => "cancel-dial".into(),
            Action::Answer => "answer".into(),
            Action::Notice(reason) => format!("notice:{reason}"),
            Action::Fail(reason) => format!("fail:{reason}"),
            Action::End { status, reason } => format!("end:{status}:{reason}"),
        });
        Vec::from_iter(actions).join(" ")
    }

    fn end_stream(&mut self, end: StreamEnd) -> String {
        self.actions();
        self.script.handle_stream_end(FIRST, end, self.now);
        self.actions()
    }
}

#[test]
fn finished_bot_ends_the_call() {
    let mut call = Call::new(&["<Say>Hello</Say>", CONNECT]);

    assert_eq!(call.actions(), "notice:twiml-verb-skipped start:bot");
    assert_eq!(
        call.end_stream(StreamEnd::Finished),
        "stop end:480:bot-finished"
    );
}

#[test]
fn last_pause_after_a_bot_is_short() {
    let mut call = Call::new(&[CONNECT, r#"<Pause length="40"/>"#]);

    assert_eq!(call.end_stream(StreamEnd::Finished), "stop");
    call.now += MAX_LAST_PAUSE;
    assert_eq!(call.actions(), "end:480:bot-finished");
}

#[test]
fn failed_bot_leads_to_the_next_party_or_the_fallback() {
    let lost = StreamEnd::Failed(ReasonCode::StreamLost);

    let with_party = Call::new(&[CONNECT, DIAL]).end_stream(lost);
    let with_pause = Call::new(&[CONNECT, "<Pause/>"]).end_stream(lost);

    assert_eq!(with_party, "stop notice:stream-lost dial");
    assert_eq!(with_pause, "stop notice:stream-lost fail:stream-lost");
}

#[test]
fn failed_bot_without_a_real_successor_leads_to_the_fallback_soon() {
    let mut call = Call::new(&[CONNECT, r#"<Pause length="600"/>"#, REDIRECT]);
    call.end_stream(StreamEnd::Failed(ReasonCode::StreamLost));

    call.now += MAX_LAST_PAUSE;
    assert_eq!(call.actions(), "fetch:");
    call.script.handle_document(Ok(Vec::new()));
    assert_eq!(call.actions(), "fail:stream-lost");
}

#[test]
fn failed_talker_ends_the_pause_beside_it() {
    let talker = r#"<Start><Stream url="ws://bot.test" bidirectional="true"/></Start>"#;
    let mut call = Call::new(&[talker, r#"<Pause length="600"/>"#]);

    assert_eq!(
        call.end_stream(StreamEnd::Failed(ReasonCode::StreamLost)),
        "stop notice:stream-lost fail:stream-lost"
    );
}

#[test]
fn bot_after_a_failed_dial_ends_the_call_as_usual() {
    let mut call = Call::new(&[DIAL, CONNECT]);
    call.actions();
    call.script.handle_dial_end(DialOutcome::Busy, call.now);

    assert_eq!(
        call.end_stream(StreamEnd::Finished),
        "stop end:480:bot-finished"
    );
}

#[test]
fn removed_bot_leaves_the_call_in_its_room() {
    assert_eq!(
        Call::new(&[CONNECT, DIAL]).end_stream(StreamEnd::Removed),
        "stop"
    );
}

#[test]
fn listener_waits_for_the_answer_and_ends_nothing() {
    let mut call = Call::new(&[START, r#"<Pause length="60"/>"#]);
    assert_eq!(call.actions(), "answer");

    call.script.handle_active();
    assert_eq!(call.actions(), "start:notes");
    let lost = StreamEnd::Failed(ReasonCode::StreamLost);
    assert_eq!(call.end_stream(lost), "stop notice:stream-lost");
}

#[test]
fn loop_of_redirects_fails_despite_pauses() {
    let mut call = Call::new(&[REDIRECT]);

    for _ in 0..MAX_FETCHES {
        assert_eq!(call.actions(), "fetch:");
        call.script
            .handle_document(Ok(verbs(&["<Pause/>", REDIRECT].concat())));
        assert_eq!(call.actions(), "");
        call.now += Duration::from_secs(1);
    }

    assert_eq!(call.actions(), "notice:twiml-loop fail:twiml-loop");
}

#[test]
fn action_of_a_dial_gets_its_outcome() {
    let mut call = Call::new(&[r#"<Dial action="http://a.test">+4930</Dial>"#, CONNECT]);
    assert_eq!(call.actions(), "dial");

    call.script.handle_dial_end(DialOutcome::Busy, call.now);
    assert_eq!(call.actions(), "cancel-dial notice:dial-failed fetch:busy");
    call.script.handle_document(Ok(verbs("<Reject/>")));
    assert_eq!(call.actions(), "end:603:twiml-rejected");
}

#[test]
fn replaced_bot_cannot_end_the_call() {
    let mut call = Call::new(&[CONNECT]);
    call.actions();

    let change = call.script.change(ScriptChange::Replace(verbs(DIAL)));

    assert_eq!(change, Ok(()));
    assert_eq!(call.actions(), "stop dial");
    assert_eq!(call.end_stream(StreamEnd::Finished), "");
}

#[test]
fn only_running_streams_are_continued() {
    let mut call = Call::new(&[START, CONNECT, CONNECT]);
    call.actions();

    let saved = write(&call.script.save(call.now));
    call.script = Script::resumed(parse(&saved, None).expect("valid"));
    call.script.handle_active();

    assert_eq!(call.actions(), "answer continue:notes continue:bot");
    call.script
        .handle_stream_end(StreamId(1), StreamEnd::Finished, call.now);
    assert_eq!(call.actions(), "stop start:bot");
}

#[test]
fn answered_dial_is_not_repeated_after_a_take_over() {
    let mut call = Call::new(&[DIAL]);
    call.actions();
    assert_eq!(call.script.save(call.now).len(), 2);

    call.script.handle_dial_answer(call.now);

    assert_eq!(call.script.save(call.now), []);
}

#[test]
fn move_ends_bots_and_keeps_listeners() {
    let mut call = Call::new(&[START, CONNECT]);
    call.script.handle_active();
    call.actions();

    call.script.handle_move();

    assert_eq!(call.actions(), "stop");
    assert_eq!(call.script.save(call.now), verbs(START));
}
