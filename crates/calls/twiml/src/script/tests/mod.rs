mod speech;

mod conversation;

mod refer;

mod rules;

use tandem_model::{CallId, ConferenceEventKind, ConferenceState, ConferenceStatus, Timestamp};

use super::*;
use crate::{DialAnswer, Prompt, parse, parse_saved, write};

const CONNECT: &str = r#"<Connect><Stream url="ws://bot.test" name="bot"/></Connect>"#;
const START: &str = r#"<Start><Stream url="ws://notes.test" name="notes"/></Start>"#;
const REDIRECT: &str = "<Redirect>http://bot.test/next</Redirect>";
const DIAL: &str = "<Dial>+4930</Dial>";
const MENU: &str = r#"<Gather action="http://a.test" numDigits="3"><Say>Menu</Say></Gather>"#;
const CONFERENCE: &str = r#"<Dial><Conference statusCallback="http://a.test" statusCallbackEvent="start end join leave">a</Conference></Dial>"#;
const FIRST: StreamId = StreamId(0);

/// A script with a clock.
struct Call {
    script: Script,
    now: Instant,
    timeline: Vec<String>,
}

fn document(body: &str) -> Document {
    parse(&format!("<Response>{body}</Response>"), None).expect("valid")
}

impl Call {
    fn new(parts: &[&str]) -> Self {
        let mut script = Script::default();
        let change = ScriptChange::Replace(document(&parts.concat()));
        script.change(change).expect("never refused");
        let now = Instant::now();
        Self {
            script,
            now,
            timeline: Vec::new(),
        }
    }

    /// The actions that are due, in short.
    fn actions(&mut self) -> String {
        let actions = std::iter::from_fn(|| self.script.poll_action(self.now));
        let actions = actions.map(|action| match action {
            Action::Fetch(_, trigger) => format!("fetch:{}", short(&trigger)),
            Action::Notify(_, trigger) => format!("notify:{}", short(&trigger)),
            Action::Play {
                prompt: Prompt::Text(text),
                ..
            } => format!("say:{}", text.to_plain()),
            Action::Play {
                prompt: Prompt::File(_),
                ..
            } => "play".into(),
            Action::Play { prompt, .. } => format!("{prompt:?}").to_lowercase(),
            Action::Listen(_) => "listen".into(),
            Action::StopListening => "stop-listening".into(),
            Action::OpenConversation(_) => "open".into(),
            Action::ReportConversation(report) => conversation::short(&report),
            Action::CloseConversation => "close".into(),
            Action::Prepare(_) => "prepare".into(),
            Action::StopPlaying => "hush".into(),
            Action::SendKeys(keys) => format!("keys:{keys}"),
            Action::StartRecording(..) => "record".into(),
            Action::StopRecording(_) => "stop-recording".into(),
            Action::JoinConference(..) => "join".into(),
            Action::LeaveConference => "leave".into(),
            Action::ReportConference(report) => format!("report:{}", report.kind.as_str()),
            Action::Ringback(rings) => format!("ringback:{rings}"),
            Action::Screen(is_screened) => format!("screen:{is_screened}"),
            Action::Attend(is_attending) => format!("attend:{is_attending}"),
            Action::Skip(part) => format!("skip:{part}"),
            Action::NoteVerb(verb) => verb.into(),
            Action::NoteUnreached(verb) => format!("{verb}:unreached"),
            Action::CancelFetch => "cancel-fetch".into(),
            Action::StartStream {
                stream,
                is_continued: true,
                ..
            } => format!("continue:{}", stream.name),
            Action::StartStream { stream, .. } => format!("start:{}", stream.name),
            Action::StopStream(_) => "stop".into(),
            Action::Dial(_) => "dial".into(),
            Action::Refer(refer) if refer.statuses.is_accepted() => "follow-refer".into(),
            Action::Refer(_) => "refer".into(),
            Action::CancelDial => "cancel-dial".into(),
            Action::Answer => "answer".into(),
            Action::Notice(reason) => format!("notice:{reason}"),
            Action::Continue(name) => format!("rule:{name}"),
            Action::LeaveMenu(key) => format!("leave-menu:{}", key.unwrap_or('-')),
            Action::Fail(reason) => format!("fail:{reason}"),
            Action::End { status, reason } => format!("end:{status}:{reason}"),
        });
        let (notes, work): (Vec<String>, _) = actions.partition(|action| action.starts_with('<'));
        self.timeline.extend(notes);
        work.join(" ")
    }

    fn end_stream(&mut self, end: StreamEnd) -> String {
        self.actions();
        self.script.handle_stream_end(FIRST, end, self.now);
        self.actions()
    }

    /// An answered call that has begun its first verb.
    fn answered(parts: &[&str]) -> Self {
        let mut call = Self::new(parts);
        call.script.handle_active();
        call.actions();
        call
    }

    fn wait(&mut self, seconds: u64) -> String {
        self.now += Duration::from_secs(seconds);
        self.actions()
    }

    /// Ends the running prompt after a second.
    fn end_prompt(&mut self) -> String {
        self.now += Duration::from_secs(1);
        self.script.handle_prompt_end(Ok(()), self.now);
        self.actions()
    }

    fn press(&mut self, keys: &str) -> String {
        for key in keys.chars() {
            self.script.handle_key(key, self.now);
        }
        self.actions()
    }

    fn answer_dial(&mut self) -> String {
        let answer = DialAnswer {
            call: CallId::from_random(1),
            at: Timestamp { unix_nanos: 1 },
        };
        self.script.handle_dial_answer(answer, self.now);
        self.actions()
    }

    /// Shows the conference to its reporter, after these events.
    fn show_conference(
        &mut self,
        state: ConferenceState,
        events: &[ConferenceEventKind],
    ) -> String {
        let mut status = ConferenceStatus::new("SCL_a");
        status.state = state;
        status.size = 2;
        status.is_reporter = true;
        for kind in events {
            status.push(*kind, "SCL_a");
        }
        self.script.handle_conference(Some(status), self.now);
        self.actions()
    }

    /// Continues the script in another process.
    fn take_over(&mut self) -> String {
        let saved = write(&self.script.save(self.now));
        self.script = Script::resumed(parse_saved(&saved).expect("valid"));
        self.script.handle_active();
        self.actions()
    }

    /// The last request of a process that has restored the script, and whose call ends before any verb runs.
    fn end_during_take_over(&self) -> Option<Trigger> {
        let saved = write(&self.script.save(self.now));
        match &Script::resumed(parse_saved(&saved).expect("valid")).finish()[..] {
            [] => None,
            [Action::Notify(_, trigger)] => Some(trigger.clone()),
            other => panic!("{other:?}"),
        }
    }
}

fn short(trigger: &Trigger) -> &str {
    match trigger {
        Trigger::Redirect => "",
        Trigger::Speech(Some(transcript)) => transcript.reveal(),
        Trigger::Speech(None) => "silence",
        Trigger::Wait => "wait",
        Trigger::Conversation(outcome) => outcome.end.status(),
        Trigger::Gather(keys) | Trigger::Record(keys) => keys,
        Trigger::SavedRecord(url) => url,
        Trigger::SavedConversation => "saved-conversation",
        Trigger::Dial(outcome, ..) => outcome.as_str(),
        Trigger::Refer(outcome, _) => outcome.as_str(),
    }
}

#[test]
fn finished_bot_ends_the_call() {
    let mut call = Call::new(&["<Sms>Hello</Sms>", CONNECT]);

    assert_eq!(call.actions(), "skip:<Sms> start:bot");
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
    call.script
        .handle_document(Ok(Document::default()), call.now);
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
            .handle_document(Ok(document(&["<Pause/>", REDIRECT].concat())), call.now);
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
    call.script
        .handle_document(Ok(document("<Reject/>")), call.now);
    assert_eq!(call.actions(), "end:603:twiml-rejected");
}

#[test]
fn replaced_bot_cannot_end_the_call() {
    let mut call = Call::new(&[CONNECT]);
    call.actions();

    let change = call.script.change(ScriptChange::Replace(document(DIAL)));

    assert_eq!(change, Ok(()));
    assert_eq!(call.actions(), "stop dial");
    assert_eq!(call.end_stream(StreamEnd::Finished), "");
}

#[test]
fn only_running_streams_are_continued() {
    let mut call = Call::new(&[START, CONNECT, CONNECT]);
    call.actions();

    assert_eq!(call.take_over(), "answer continue:notes continue:bot");
    call.script
        .handle_stream_end(StreamId(1), StreamEnd::Finished, call.now);
    assert_eq!(call.actions(), "stop start:bot");
}

#[test]
fn answered_dial_goes_on_after_a_take_over() {
    let mut call = Call::answered(&[r#"<Dial action="http://a.test" record="true">+4930</Dial>"#]);
    assert_eq!(call.take_over(), "dial");
    assert_eq!(call.answer_dial(), "record");

    assert_eq!(call.take_over(), "record");
    call.script.handle_dial_end(DialOutcome::NoAnswer, call.now);
    assert_eq!(call.actions(), "stop-recording cancel-dial fetch:completed");
}

#[test]
fn move_ends_bots_and_keeps_listeners() {
    let mut call = Call::new(&[START, CONNECT]);
    call.script.handle_active();
    call.actions();

    call.script.handle_move();

    assert_eq!(call.actions(), "stop");
    assert_eq!(call.script.save(call.now), document(START).verbs);
}

#[test]
fn prompt_answers_and_ends_before_the_hangup() {
    let mut call = Call::new(&[r#"<Say loop="2">One</Say><Play>http://a.test/a.wav</Play>"#]);
    assert_eq!(call.actions(), "answer");
    assert_eq!(call.actions(), "");

    call.script.handle_active();
    assert_eq!(call.actions(), "attend:true say:One");
    assert_eq!(call.end_prompt(), "say:One");
    assert_eq!(call.end_prompt(), "play");
    assert_eq!(call.end_prompt(), "");
    assert_eq!(call.wait(1), "end:480:bot-finished");
}

#[test]
fn long_text_is_spoken_in_sentences() {
    let sentence = "word ".repeat(50) + "end. ";
    let mut call = Call::new(&["<Say>Hello. ", &sentence, &sentence, "</Say>"]);
    call.script.handle_active();

    assert_eq!(call.actions(), "attend:true say:Hello. ");
    assert_eq!(call.end_prompt(), format!("say:{sentence}"));
    assert_eq!(call.end_prompt(), format!("say:{}", sentence.trim_end()));
}

#[test]
fn failed_prompt_is_left_out() {
    let mut call = Call::answered(&[r#"<Play loop="0">http://a.test/a.wav</Play><Say>Next</Say>"#]);
    call.script
        .handle_prompt_end(Err(ReasonCode::PromptFailed), call.now);
    assert_eq!(call.actions(), "notice:prompt-failed");
    assert_eq!(call.wait(1), "say:Next");
}

#[test]
fn first_key_stops_the_prompt_and_counts() {
    let mut call = Call::answered(&[MENU]);

    assert_eq!(call.press("4"), "hush");
    assert_eq!(call.wait(4), "");
    assert_eq!(call.press("2"), "");
    assert_eq!(call.wait(4), "");
    assert_eq!(call.wait(1), "fetch:42");
}

#[test]
fn gather_ends_with_its_count_or_its_key() {
    assert_eq!(Call::answered(&[MENU]).press("1234"), "hush fetch:123");
    assert_eq!(Call::answered(&[MENU]).press("1#"), "hush fetch:1");
    assert_eq!(
        Call::answered(&[MENU, "<Say>Bye</Say>"]).press("#"),
        "hush say:Bye"
    );
}

#[test]
fn menu_is_no_loop() {
    let mut call = Call::answered(&[MENU, REDIRECT]);

    for _ in 0..2 * MAX_FETCHES {
        assert_eq!(call.end_prompt(), "");
        assert_eq!(call.wait(5), "fetch:");
        call.script
            .handle_document(Ok(document(&[MENU, REDIRECT].concat())), call.now);
        assert_eq!(call.actions(), "say:Menu");
    }
}

#[test]
fn menu_asks_again_after_a_take_over() {
    let mut call = Call::answered(&[MENU]);
    call.press("987");

    assert!(!write(&call.script.save(call.now)).contains("987"));
    assert_eq!(call.take_over(), "attend:true say:Menu");
}

#[test]
fn failed_bot_is_followed_by_an_apology_and_the_fallback() {
    let mut call = Call::answered(&[CONNECT, "<Say>Sorry</Say>"]);
    let lost = StreamEnd::Failed(ReasonCode::StreamLost);

    assert_eq!(
        call.end_stream(lost),
        "stop notice:stream-lost attend:true say:Sorry"
    );
    call.end_prompt();
    assert_eq!(call.wait(1), "attend:false fail:stream-lost");
}

#[test]
fn unsupported_transfer_leads_to_the_fallback() {
    let mut call = Call::new(&["<Enqueue>support</Enqueue>"]);
    assert_eq!(call.actions(), "skip:<Enqueue> fail:twiml-verb-skipped");
}

#[test]
fn stopped_stream_ends_nothing_else() {
    let stop = r#"<Pause/><Stop><Stream name="notes"/></Stop><Play digits="w1"/>"#;
    let mut call = Call::answered(&[START, stop, CONNECT]);

    assert_eq!(call.wait(1), "stop attend:true keys:w1");
    assert_eq!(call.wait(1), "attend:false start:bot");
}

#[test]
fn voicemail_ends_with_silence_after_speech() {
    let mut call = Call::answered(&[r#"<Record action="http://a.test"/>"#]);
    assert_eq!(call.end_prompt(), "record");

    call.script.handle_speech(call.now + Duration::from_secs(3));
    assert_eq!(call.wait(7), "");
    assert_eq!(call.wait(1), "stop-recording fetch:");
}

#[test]
fn empty_voicemail_runs_the_next_verb() {
    let mut call =
        Call::answered(&[r#"<Record action="http://a.test" playBeep="false"/><Say>Nothing</Say>"#]);
    assert_eq!(call.wait(5), "stop-recording say:Nothing");
}

#[test]
fn action_is_told_of_a_hangup() {
    let last = |verb| {
        let mut call = Call::answered(&[verb]);
        call.answer_dial();
        match call.script.finish().pop() {
            Some(Action::Notify(_, trigger)) => short(&trigger).to_owned(),
            other => panic!("{other:?}"),
        }
    };

    assert_eq!(
        last(r#"<Record action="http://a.test" playBeep="false"/>"#),
        "hangup"
    );
    assert_eq!(
        last(r#"<Dial action="http://a.test">+4930</Dial>"#),
        "completed"
    );
}

#[test]
fn end_during_a_take_over_reports_the_saved_dial() {
    let mut call = Call::answered(&[START, r#"<Dial action="http://a.test">+4930</Dial>"#]);
    assert_eq!(
        call.end_during_take_over(),
        Some(Trigger::Dial(DialOutcome::Canceled, None, None))
    );

    call.answer_dial();
    assert!(matches!(
        call.end_during_take_over(),
        Some(Trigger::Dial(DialOutcome::Completed, Some(_), None))
    ));
}

#[test]
fn end_during_a_take_over_reports_a_conference_or_a_conversation() {
    let conference = r#"<Dial action="http://a.test"><Conference>a</Conference></Dial>"#;
    assert_eq!(
        Call::answered(&[conference]).end_during_take_over(),
        Some(Trigger::Dial(DialOutcome::Answered, None, None))
    );

    let conversation =
        r#"<Connect action="http://a.test"><ConversationRelay url="ws://bot.test"/></Connect>"#;
    assert_eq!(
        Call::answered(&[conversation]).end_during_take_over(),
        Some(Trigger::SavedConversation)
    );
}

#[test]
fn message_of_a_former_gateway_is_reported() {
    let mut call = Call::answered(&[r#"<Record action="http://a.test"/>"#]);
    assert_eq!(call.end_during_take_over(), None);

    call.end_prompt();
    call.script.handle_message_url("http://node.test/RE1");
    let message = Trigger::SavedRecord("http://node.test/RE1".into());
    assert_eq!(call.end_during_take_over().as_ref(), Some(&message));

    // The caller hangs up during the second beep.
    call.take_over();
    let last = call.script.finish().pop();
    assert!(matches!(last, Some(Action::Notify(_, trigger)) if trigger == message));
}

#[test]
fn dial_ends_with_its_time_limit_or_a_star() {
    let answered = || {
        let mut call = Call::answered(&[
            r#"<Dial timeLimit="60" hangupOnStar="true">+4930</Dial><Say>Bye</Say>"#,
        ]);
        call.answer_dial();
        call
    };

    assert_eq!(answered().press("1"), "");
    assert_eq!(answered().press("*"), "cancel-dial attend:true say:Bye");
    assert_eq!(answered().wait(59), "");
    assert_eq!(answered().wait(60), "cancel-dial attend:true say:Bye");
}

#[test]
fn screened_callee_counts_once_it_accepts() {
    let ringing = || {
        let mut call = Call::answered(&[
            r#"<Dial action="http://a.test"><Number url="http://a.test">+4930</Number></Dial>"#,
        ]);
        assert_eq!(call.answer_dial(), "ringback:true");
        call
    };
    let mut declined = ringing();
    let mut accepted = ringing();

    accepted.script.handle_dial_acceptance(accepted.now);
    for call in [&mut declined, &mut accepted] {
        call.script.handle_dial_end(DialOutcome::NoAnswer, call.now);
    }
    assert_eq!(
        declined.actions(),
        "cancel-dial notice:dial-failed fetch:no-answer"
    );
    assert_eq!(
        accepted.actions(),
        "ringback:false cancel-dial fetch:completed"
    );
}

#[test]
fn screening_cannot_dial_and_ends_in_the_call() {
    let mut call = Call::answered(&["<Pause/>"]);
    let verbs = [vec![Verb::Screen], document(REDIRECT).verbs].concat();
    call.script
        .change(ScriptChange::Replace(verbs.into()))
        .expect("never refused");
    assert_eq!(call.actions(), "screen:true fetch:");

    call.script.handle_document(Ok(document(DIAL)), call.now);
    assert_eq!(call.actions(), "skip:<Number url> screen:false");
}

#[test]
fn conference_plays_music_until_it_starts() {
    use ConferenceEventKind::{Beep, Join, Start};
    let mut call = Call::answered(&[CONFERENCE, "<Say>Bye</Say>"]);

    assert_eq!(
        call.show_conference(ConferenceState::Waiting, &[Join]),
        "report:join music"
    );
    let started = [Join, Join, Start, Beep];
    assert_eq!(
        call.show_conference(ConferenceState::Started, &started),
        "hush report:join report:start beep"
    );
    assert_eq!(call.take_over(), "attend:true join");
    assert_eq!(call.show_conference(ConferenceState::Started, &started), "");
    assert_eq!(
        call.show_conference(ConferenceState::Ended, &started),
        "leave say:Bye"
    );
}

#[test]
fn call_ends_in_the_room_of_its_last_conference() {
    let mut call = Call::answered(&[CONFERENCE]);
    assert_eq!(
        call.show_conference(ConferenceState::Ended, &[]),
        "end:480:other-party-hangup"
    );
}

#[test]
fn wait_url_is_asked_at_a_bounded_rate() {
    let mut call = Call::answered(&[
        r#"<Dial><Conference waitUrl="http://a.test/wait">a</Conference></Dial>"#,
    ]);
    assert_eq!(
        call.show_conference(ConferenceState::Waiting, &[]),
        "fetch:wait"
    );

    call.script
        .handle_document(Ok(document("<Say>Hold</Say>")), call.now);
    assert_eq!(call.actions(), "say:Hold");
    assert_eq!(call.end_prompt(), "");
    assert_eq!(call.wait(4), "fetch:wait");
}

#[test]
fn stopped_recording_stays_stopped_and_a_paused_one_paused() {
    let mut call = Call::answered(&[r#"<Start><Recording/></Start><Pause length="60"/>"#]);

    call.script
        .handle_recording_pause(RecordingScope::Call, true);
    assert_eq!(call.take_over(), "record");
    assert!(
        call.script
            .recording
            .as_ref()
            .is_some_and(|spec| spec.is_paused)
    );
    call.script
        .handle_recording_end(RecordingScope::Call, call.now);
    assert_eq!(call.take_over(), "");
}

#[test]
fn bot_stays_until_its_replacement_has_arrived() {
    let replace = |fetched| {
        let mut call = Call::answered(&[CONNECT]);
        let change = ScriptChange::Replace(document(REDIRECT));
        call.script.change(change).expect("never refused");
        assert_eq!(call.actions(), "fetch:");
        call.script.handle_document(fetched, call.now);
        call.actions()
    };

    assert_eq!(replace(Ok(document(DIAL))), "stop dial");
    assert_eq!(
        replace(Ok(document("<Enqueue>a</Enqueue>"))),
        "skip:<Enqueue>"
    );
    assert_eq!(
        replace(Err(ReasonCode::VoiceUrlFailed)),
        "notice:voice-url-failed"
    );
}

#[test]
fn call_outlasts_a_bot_that_leaves_before_its_replacement() {
    let mut call = Call::answered(&[CONNECT]);
    let change = ScriptChange::Replace(document(REDIRECT));
    call.script.change(change).expect("never refused");

    assert_eq!(call.script.save(call.now)[..1], document(REDIRECT).verbs);
    assert_eq!(call.end_stream(StreamEnd::Finished), "stop");
    call.script.handle_document(Ok(document(DIAL)), call.now);
    assert_eq!(call.actions(), "dial");
}

#[test]
fn timeline_has_verbs_that_ran_and_those_not_reached() {
    let mut call = Call::answered(&[REDIRECT]);
    let page = document(&[r#"<Say loop="2">Hello</Say>"#, MENU, REDIRECT].concat());
    call.script.handle_document(Ok(page), call.now);
    call.actions();
    call.end_prompt();
    call.end_prompt();
    call.press("123");

    assert_eq!(
        call.timeline,
        ["<Say>", "<Gather>", "<Say>", "<Redirect>:unreached"]
    );
}
