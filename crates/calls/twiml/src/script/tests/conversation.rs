//! `<ConversationRelay>`.

use std::time::Duration;

use serde_json::{Value, json};
use tandem_model::{ReasonCode, Transcript};
use tandem_ssml::SpokenText;

use super::{Call, document};
use crate::ListenEvent::{BargeIn, Began, Ended};
use crate::{
    Action, ConversationCommand, ConversationEvent, ConversationReport, ListenEvent, Prompt,
    ScriptChange, parse_saved, write,
};

/// The type of a message, and its values.
pub(super) fn short(report: &ConversationReport) -> String {
    let message: Value = serde_json::from_str(&report.to_json()).expect("JSON");
    let values =
        "type voicePrompt lang digit utteranceUntilInterrupt durationUntilInterruptMs name value"
            .split(' ')
            .filter_map(|name| Some(message.get(name)?.to_string().replace('"', "")));
    Vec::from_iter(values).join(":")
}

fn relay(attributes: &str) -> String {
    format!(
        "<Connect action='http://a.test'><ConversationRelay url='ws://a.test' {attributes}>\
        <Language code='de-DE' voice='Vicki'/><Parameter name='shop' value='7'/></ConversationRelay></Connect>"
    )
}

fn opened(attributes: &str) -> Call {
    let mut call = Call::answered(&[&relay(attributes)]);
    happen(&mut call, ConversationEvent::Opened);
    call
}

fn happen(call: &mut Call, event: ConversationEvent) -> String {
    call.script.handle_conversation(event, call.now);
    call.actions()
}

fn command(message: &Value) -> ConversationEvent {
    ConversationEvent::Command(ConversationCommand::parse(&message.to_string()).expect("valid"))
}

fn send(call: &mut Call, message: &Value) -> String {
    happen(call, command(message))
}

fn token(call: &mut Call, text: &str) -> String {
    send(call, &json!({"type": "text", "token": text}))
}

fn reply(call: &mut Call, text: &str) -> String {
    send(call, &json!({"type": "text", "token": text, "last": true}))
}

/// Begins a sound of two seconds.
fn start_prompt(call: &mut Call) -> String {
    call.script
        .handle_prompt_start(Duration::from_secs(2), call.now);
    call.actions()
}

fn hear(call: &mut Call, events: impl IntoIterator<Item = ListenEvent>) -> String {
    for event in events {
        call.script.handle_listening(event, call.now);
    }
    call.actions()
}

fn utter(call: &mut Call, result: ListenEvent) -> String {
    hear(call, [Began, BargeIn, Ended, result])
}

fn yes() -> ListenEvent {
    ListenEvent::Text(Transcript::new("yes", None))
}

#[test]
fn greeting_waits_for_socket_and_answer() {
    let mut call = Call::new(&[&relay("welcomeGreeting='Hello'")]);

    assert_eq!(call.actions(), "attend:true open");
    assert_eq!(happen(&mut call, ConversationEvent::Opened), "answer");
    call.script.handle_active();
    assert_eq!(call.actions(), "listen say:Hello");
}

#[test]
fn reply_is_spoken_clause_by_clause() {
    let mut call = opened("events='speaker-events tokens-played'");

    assert_eq!(token(&mut call, "One mo"), "");
    assert_eq!(token(&mut call, "ment. Ple"), "say:One moment.");
    assert_eq!(start_prompt(&mut call), "info:agentSpeaking:on");
    assert_eq!(call.wait(1), "");
    assert_eq!(reply(&mut call, "ase"), "prepare");
    assert_eq!(
        call.end_prompt(),
        "info:tokensPlayed:One moment. say:Please"
    );
    assert_eq!(
        call.end_prompt(),
        "info:tokensPlayed:Please info:agentSpeaking:off"
    );
    assert_eq!(
        utter(&mut call, yes()),
        "info:clientSpeaking:on info:clientSpeaking:off prompt:yes:en-US"
    );
}

#[test]
fn reply_without_last_is_spoken_after_a_pause() {
    let mut call = opened("");

    token(&mut call, "Hello");
    assert_eq!(
        call.script.poll_timeout(),
        Some(call.now + Duration::from_millis(300))
    );
    assert_eq!(call.wait(1), "say:Hello");
    assert_eq!(call.script.poll_timeout(), None);
}

#[test]
fn speech_drops_the_reply_and_its_late_tokens() {
    let mut call = opened("");
    token(&mut call, "Hello. We open at nine today. And");
    start_prompt(&mut call);
    call.end_prompt();
    start_prompt(&mut call);
    call.wait(1);

    assert_eq!(
        hear(&mut call, [Began, BargeIn]),
        "hush interrupt:Hello. We open at:2000"
    );
    assert_eq!(token(&mut call, " more. And"), "");
    assert_eq!(hear(&mut call, [Ended, yes()]), "prompt:yes:en-US");
    assert_eq!(reply(&mut call, "Fine"), "say:Fine");
}

#[test]
fn reply_goes_on_after_a_cough() {
    let mut call = opened("welcomeGreeting='Hello'");

    assert_eq!(
        utter(&mut call, ListenEvent::Empty),
        "hush interrupt::0 say:Hello"
    );
}

#[test]
fn only_words_stop_a_reply_after_three_coughs() {
    let mut call = opened("welcomeGreeting='Hello'");
    let coughed = "hush interrupt::0 say:Hello";

    for expected in [coughed, coughed, coughed, "", ""] {
        assert_eq!(utter(&mut call, ListenEvent::Empty), expected);
    }
    assert_eq!(hear(&mut call, [Began, BargeIn, Ended]), "");
    assert_eq!(
        hear(&mut call, [yes()]),
        "hush interrupt::0 prompt:yes:en-US"
    );
    reply(&mut call, "Hello");
    assert_eq!(utter(&mut call, ListenEvent::Empty), coughed);
}

#[test]
fn overlapping_noises_let_the_reply_go_on() {
    let mut call = opened("welcomeGreeting='Hello'");
    hear(&mut call, [Began, BargeIn]);

    for expected in ["", "", "say:Hello", ""] {
        assert_eq!(
            hear(&mut call, [Ended, Began, BargeIn, ListenEvent::Empty]),
            expected
        );
    }
}

#[test]
fn word_that_does_not_interrupt_is_reported_on_request() {
    for (attributes, expected) in [
        ("", ""),
        ("reportInputDuringAgentSpeech='speech'", "prompt:yes:en-US"),
    ] {
        let mut call = opened(attributes);
        reply(&mut call, "Well");

        assert_eq!(hear(&mut call, [Began, Ended, yes()]), expected);
    }
}

#[test]
fn speech_after_a_pause_belongs_to_the_prompt() {
    let speaking_again = || {
        let mut call = opened("");
        assert_eq!(hear(&mut call, [Began, BargeIn, Ended, Began, yes()]), "");
        call
    };

    assert_eq!(
        hear(&mut speaking_again(), [BargeIn, Ended, yes()]),
        "prompt:yes yes:en-US"
    );
    let mut held = speaking_again();
    held.script.handle_hold(true);
    assert_eq!(held.actions(), "prompt:yes:en-US stop-listening");
}

#[test]
fn reply_does_not_talk_over_the_caller() {
    let mut call = opened("");
    hear(&mut call, [Began, BargeIn]);

    assert_eq!(reply(&mut call, "Well"), "interrupt::0");
}

#[test]
fn input_during_a_reply_follows_the_attributes() {
    for (attributes, after_key, after_speech) in [
        (
            "",
            "hush interrupt::0",
            "hush interrupt::0 prompt:yes:en-US",
        ),
        (
            "dtmfDetection='true' interruptible='dtmf'",
            "hush interrupt::0 dtmf:1",
            "",
        ),
        ("dtmfDetection='true' interruptible='false'", "", ""),
        (
            "dtmfDetection='true' interruptible='none' reportInputDuringAgentSpeech='any'",
            "dtmf:1",
            "prompt:yes:en-US",
        ),
        (
            "welcomeGreeting='Hello' welcomeGreetingInterruptible='none'",
            "",
            "",
        ),
    ] {
        let speaking = || {
            let mut call = opened(attributes);
            reply(&mut call, "Well");
            call
        };
        assert_eq!(speaking().press("1"), after_key, "{attributes}");
        assert_eq!(utter(&mut speaking(), yes()), after_speech, "{attributes}");
    }
}

#[test]
fn files_digits_and_texts_share_one_queue() {
    let mut call = opened("");

    assert_eq!(
        send(
            &mut call,
            &json!({"type": "play", "source": "http://a.test", "loop": 2})
        ),
        "play"
    );
    assert_eq!(
        send(&mut call, &json!({"type": "sendDigits", "digits": "1w"})),
        ""
    );
    assert_eq!(reply(&mut call, "Done"), "");
    assert_eq!(call.end_prompt(), "play");
    assert_eq!(call.end_prompt(), "keys:1w");
    assert_eq!(call.wait(1), "say:Done");
}

#[test]
fn only_the_next_reply_cuts_a_preemptible_one() {
    let mut call = opened("preemptible='true'");

    assert_eq!(token(&mut call, "Wait. "), "say:Wait.");
    assert_eq!(reply(&mut call, "Please."), "");
    assert_eq!(reply(&mut call, ""), "");
    assert_eq!(reply(&mut call, "Found"), "hush say:Found");
    assert_eq!(call.end_prompt(), "");
}

#[test]
fn hold_pauses_the_conversation() {
    let mut call = opened("welcomeGreeting='Hello'");

    call.script.handle_hold(true);
    assert_eq!(call.actions(), "stop-listening hush");
    call.script.handle_hold(false);
    assert_eq!(call.actions(), "listen say:Hello");
}

#[test]
fn end_waits_for_the_goodbye_but_not_for_music() {
    let mut call = opened("");
    send(
        &mut call,
        &json!({"type": "play", "source": "http://a.test", "loop": 0}),
    );
    token(&mut call, "Bye");

    assert_eq!(
        send(&mut call, &json!({"type": "end"})),
        "hush stop-listening say:Bye"
    );
    assert_eq!(happen(&mut call, ConversationEvent::Closed), "");
    assert_eq!(call.end_prompt(), "");
    assert_eq!(call.wait(1), "close fetch:ended");
}

#[test]
fn new_verbs_complete_the_session() {
    let mut call = opened("");

    let change = ScriptChange::Replace(document("<Say>Next</Say>"));
    call.script.change(change).expect("never refused");
    assert_eq!(
        call.actions(),
        "stop-listening close notify:completed say:Next"
    );
}

#[test]
fn unreachable_application_leads_to_the_fallback() {
    let mut call = Call::new(&["<Connect><ConversationRelay url='ws://a.test'/></Connect>"]);
    call.actions();

    assert_eq!(
        happen(
            &mut call,
            ConversationEvent::Failed(ReasonCode::StreamUnreachable)
        ),
        "close notice:stream-unreachable attend:false fail:stream-unreachable"
    );
}

#[test]
fn third_failure_of_the_recogniser_ends_the_session() {
    let mut call = opened("");
    let mut fail = || {
        utter(
            &mut call,
            ListenEvent::Failed(ReasonCode::TranscriptionFailed),
        )
    };

    assert!(fail().ends_with("error"));
    assert!(fail().ends_with("error"));
    assert!(fail().ends_with("fetch:failed"));
}

#[test]
fn flood_of_text_ends_the_session() {
    assert_eq!(
        reply(&mut opened(""), &"More. ".repeat(2_000)),
        "error stop-listening close notice:stream-overflow fetch:failed"
    );
}

#[test]
fn exceeded_budget_ends_the_session() {
    let mut call = opened("");
    reply(&mut call, "Hello. More.");

    assert_eq!(
        happen(&mut call, ConversationEvent::OverBudget),
        "error hush stop-listening close notice:stream-overflow fetch:failed"
    );
}

#[test]
fn failover_keeps_the_languages_and_does_not_greet_again() {
    let mut call = opened("welcomeGreeting='Hello' voice='Joanna'");
    let change =
        json!({"type": "language", "ttsLanguage": "de-DE", "transcriptionLanguage": "de-AT"});
    assert_eq!(send(&mut call, &change), "listen");

    assert_eq!(call.take_over(), "attend:true open");
    assert_eq!(happen(&mut call, ConversationEvent::Opened), "listen");
    assert_eq!(utter(&mut call, yes()), "prompt:yes:de-AT");
    call.script.handle_conversation(
        command(&json!({"type": "text", "token": "Gut", "last": true})),
        call.now,
    );
    let german = Prompt::Text(SpokenText::from_markup("Gut", Some("de-DE"), Some("Vicki")));
    assert!(
        matches!(call.script.poll_action(call.now), Some(Action::Play { prompt, .. }) if prompt == german)
    );
}

#[test]
fn all_attributes_are_read_and_saved() {
    let document = document(&relay(
        "welcomeGreeting='Hi' welcomeGreetingInterruptible='dtmf' interruptible='speech' reportInputDuringAgentSpeech='true' \
        dtmfDetection='true' preemptible='true' speechTimeout='900' interruptSensitivity='low' language='en-GB' \
        transcriptionLanguage='multi' voice='Amy' ttsProvider='Amazon' hints='a, b' debug='speaker-events tokens-played' \
        partialPrompts='true' ignoreBackchannel='false'",
    ));

    assert_eq!(
        Vec::from_iter(document.skipped.iter().map(ToString::to_string)),
        ["<ConversationRelay partialPrompts>"]
    );
    assert_eq!(parse_saved(&write(&document.verbs)), Some(document.verbs));
}
