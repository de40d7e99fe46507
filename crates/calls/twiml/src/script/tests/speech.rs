//! `<Gather>` with speech.

use tandem_model::{ReasonCode, Transcript};

use super::{Call, MAX_FETCHES, REDIRECT, document};
use crate::ListenEvent::{self, BargeIn, Began, Empty, Ended, Failed, Text, Unavailable};

const SPEECH: &str = "input='speech'";
const BOTH: &str = "input='dtmf speech' numDigits='1'";

fn question(attributes: &str) -> String {
    format!("<Gather action='http://a.test' {attributes}><Say>Who?</Say></Gather>{REDIRECT}")
}

fn ask(attributes: &str) -> Call {
    Call::answered(&[&question(attributes)])
}

fn hear(call: &mut Call, events: &[ListenEvent]) -> String {
    for event in events {
        call.script.handle_listening(event.clone(), call.now);
    }
    call.actions()
}

fn words(text: &str) -> ListenEvent {
    Text(Transcript::new(text, None))
}

fn sales() -> ListenEvent {
    words("sales")
}

#[test]
fn timeout_waits_for_the_recogniser() {
    let mut call = ask(SPEECH);
    call.end_prompt();
    hear(&mut call, &[Began, Ended]);

    assert_eq!(call.script.poll_timeout(), None);
    assert_eq!(call.wait(9), "");
    assert_eq!(hear(&mut call, &[sales()]), "stop-listening fetch:sales");
}

#[test]
fn cough_keeps_the_prompt_and_the_question() {
    let mut call = ask("input='speech' actionOnEmptyResult='true'");

    assert_eq!(hear(&mut call, &[Began]), "");
    assert_eq!(hear(&mut call, &[BargeIn]), "hush");
    assert_eq!(hear(&mut call, &[Ended, Empty]), "say:Who?");
    call.end_prompt();
    hear(&mut call, &[Began, Ended]);
    call.wait(6);
    assert_eq!(hear(&mut call, &[Empty]), "");
    assert_eq!(call.wait(2), "stop-listening fetch:silence");
}

#[test]
fn word_that_does_not_interrupt_answers_the_question() {
    let mut call = ask(SPEECH);

    assert_eq!(hear(&mut call, &[Began, Ended]), "");
    assert_eq!(
        hear(&mut call, &[sales()]),
        "stop-listening hush fetch:sales"
    );
}

#[test]
fn speech_after_a_pause_belongs_to_the_answer() {
    let failed = Failed(ReasonCode::TranscriptionFailed);
    for (rest, expected) in [
        (vec![BargeIn, Ended, words("0122")], "fetch:415 0122"),
        (vec![BargeIn, Ended, Empty], "fetch:415"),
        (vec![Ended, failed.clone()], "fetch:415"),
        (vec![BargeIn, Ended, failed], "fetch:"),
    ] {
        let mut call = ask(SPEECH);
        call.end_prompt();

        assert_eq!(
            hear(&mut call, &[Began, BargeIn, Ended, Began, words("415")]),
            ""
        );
        assert_eq!(call.wait(9), "");
        let actions = hear(&mut call, &rest);
        assert!(actions.ends_with(expected), "{actions}");
    }
}

#[test]
fn part_that_has_begun_in_time_is_awaited() {
    let mut call = ask("input='speech' maxSpeechTime='5'");
    hear(&mut call, &[Began, BargeIn, Ended, Began, words("415")]);
    call.wait(6);

    assert_eq!(hear(&mut call, &[Ended]), "");
    assert_eq!(
        hear(&mut call, &[words("0122")]),
        "stop-listening fetch:415 0122"
    );
}

#[test]
fn endless_answer_is_cut() {
    for (attributes, result, seconds) in [
        (SPEECH, words("and"), 30),
        ("input='speech' maxSpeechTime='10'", words("and"), 10),
        (SPEECH, Empty, 6),
    ] {
        let mut call = ask(attributes);
        hear(&mut call, &[Began, BargeIn, Ended, Began, words("So")]);

        let answered = (2..100).step_by(2).find(|_| {
            call.wait(2);
            hear(&mut call, &[Ended, Began, result.clone()]).contains("fetch:So")
        });

        assert_eq!(answered, Some(seconds), "{attributes}");
    }
}

#[test]
fn rest_of_an_answer_does_not_answer_the_next_question() {
    for (seconds, expected) in [
        (0, "hush notice:answer-cut-off say:Who?"),
        (1, "hush stop-listening fetch:0122"),
    ] {
        let mut call = ask(SPEECH);
        hear(&mut call, &[Began, BargeIn, Ended, words("415")]);
        // The application takes its time.
        call.wait(2);
        call.script
            .handle_document(Ok(document(&question(SPEECH))), call.now);
        call.actions();
        call.wait(seconds);

        assert_eq!(
            hear(&mut call, &[Began, BargeIn, Ended, words("0122")]),
            expected
        );
    }
}

#[test]
fn endless_noise_ends_the_question() {
    let mut call = ask(SPEECH);
    hear(&mut call, &[Began, BargeIn]);
    let overlapping = [Ended, Began, BargeIn, Empty];

    for expected in ["", "", "say:Who?", ""] {
        assert_eq!(hear(&mut call, &overlapping), expected);
    }
    call.end_prompt();
    call.wait(5);
    assert_eq!(hear(&mut call, &overlapping), "stop-listening fetch:");
}

#[test]
fn without_barge_in_listening_follows_the_prompt() {
    assert_eq!(ask("input='speech' bargeIn='false'").end_prompt(), "listen");
}

#[test]
fn first_input_decides() {
    assert_eq!(ask(SPEECH).press("1#"), "");
    assert_eq!(ask("input='speech dtmf'").press("1"), "hush stop-listening");
    for (result, expected) in [
        (sales(), "stop-listening fetch:sales"),
        (Empty, "stop-listening fetch:1"),
    ] {
        let mut call = ask(BOTH);
        hear(&mut call, &[Began, BargeIn]);
        assert_eq!(call.press("12"), "");
        assert_eq!(hear(&mut call, &[Ended, result]), expected);
    }
}

#[test]
fn failed_recogniser_leaves_the_keys_or_the_next_verb() {
    let failure = [
        Began,
        BargeIn,
        Ended,
        Failed(ReasonCode::TranscriptionFailed),
    ];
    let noted = "hush notice:transcription-failed stop-listening";
    let mut with_keys = ask(BOTH);

    assert_eq!(hear(&mut ask(SPEECH), &failure), format!("{noted} fetch:"));
    assert_eq!(hear(&mut with_keys, &failure), format!("{noted} say:Who?"));
    assert_eq!(with_keys.press("1"), "hush fetch:1");
}

#[test]
fn only_an_answer_keeps_a_loop_going() {
    let missing = Unavailable(ReasonCode::TranscriptionNotConfigured);
    for (events, failure) in [
        (&[missing][..], Some("transcription-not-configured")),
        (&[Began, Ended, sales()], None),
    ] {
        let mut call = ask(SPEECH);
        let mut actions = String::new();
        for _ in 0..=MAX_FETCHES {
            actions += &[hear(&mut call, events), call.end_prompt(), call.wait(5)].concat();
            call.script
                .handle_document(Ok(document(&question(SPEECH))), call.now);
            call.actions();
        }
        assert_eq!(actions.split("fail:").nth(1), failure, "{actions}");
    }
}

#[test]
fn question_is_asked_again_after_a_failover() {
    let events = [Began, Ended, sales()];
    for count in 0..=events.len() {
        let mut call = ask(SPEECH);
        hear(&mut call, &events[..count]);
        assert_eq!(call.take_over(), "attend:true say:Who? listen");
    }
}
