use Speaker::{Agent, Other, Peer};

use super::*;

const TIMEOUT: Duration = Duration::from_secs(20);
const BEGIN_DELAY: Duration = Duration::from_millis(80);
const END_DELAY: Duration = Duration::from_millis(400);

/// An utterance with its beginning and its end, in tenths of a second.
type Speech = (Speaker, u64, u64);

fn tenths(count: u64) -> Duration {
    Duration::from_millis(count * 100)
}

/// Plays a call of a minute, with the delays of a detector. Returns its figures, and when the agent has counted as silent.
fn run(speech: &[Speech]) -> (Conversation, Vec<Duration>) {
    let start = Instant::now();
    let mut events = Vec::new();
    for &(speaker, began, ended) in speech {
        let length = tenths(ended - began);
        events.push((
            tenths(began) + BEGIN_DELAY,
            Some(SpeechEvent::Began {
                speaker,
                age: BEGIN_DELAY,
            }),
        ));
        events.push((
            tenths(ended) + END_DELAY,
            Some(SpeechEvent::Ended {
                speaker,
                age: END_DELAY,
                length,
            }),
        ));
    }
    events.extend((0..600).map(|tick| (tenths(tick), None)));
    events.sort_by_key(|(at, _)| *at);

    let mut conversation = Conversation::default();
    let mut meter = ConversationMeter::new(start, TIMEOUT, &conversation);
    let mut silences = Vec::new();
    for (at, event) in events {
        if let Some(event) = event {
            meter.handle_event(event, &mut conversation, start + at);
        }
        silences.extend(
            meter
                .handle_timeout(&mut conversation, start + at)
                .then_some(at),
        );
    }
    meter.finish(&mut conversation, start + tenths(600));
    (conversation, silences)
}

fn silences(speech: &[Speech]) -> Vec<Duration> {
    run(speech).1
}

#[test]
fn replies_count_from_the_last_word() {
    let (conversation, silences) = run(&[
        (Agent, 0, 20),
        (Peer, 30, 40),
        (Peer, 48, 60),
        (Agent, 78, 100),
        (Peer, 110, 120),
        (Agent, 121, 140),
    ]);

    assert_eq!(conversation.reply_times, [tenths(18), tenths(1)]);
    assert_eq!(conversation.longest_wait, tenths(18));
    assert_eq!(
        (conversation.peer_talk_time, conversation.agent_talk_time),
        (tenths(32), tenths(61))
    );
    assert_eq!(
        conversation.utterances[1],
        Utterance {
            is_agent: false,
            offset: tenths(30),
            length: tenths(10)
        }
    );
    assert_eq!(silences, []);
}

#[test]
fn only_a_sentence_that_the_agent_talks_through_is_ignored() {
    let ignored = |speech: &[Speech]| run(speech).0.ignored_interruptions;

    assert_eq!(ignored(&[(Agent, 0, 100), (Peer, 20, 40)]), 1);
    assert_eq!(ignored(&[(Agent, 0, 100), (Peer, 20, 24)]), 0);
    assert_eq!(ignored(&[(Agent, 0, 28), (Peer, 20, 40)]), 0);
}

#[test]
fn silent_agent_is_reported_once() {
    let (conversation, silences) = run(&[
        (Agent, 0, 20),
        (Peer, 30, 40),
        (Peer, 80, 90),
        (Peer, 300, 310),
        (Peer, 350, 360),
    ]);

    assert_eq!(silences, [tenths(240)]);
    assert_eq!(conversation.longest_wait, tenths(560));
}

#[test]
fn late_question_gets_time_of_its_own() {
    let thanks = [(Agent, 0, 20), (Peer, 30, 40), (Peer, 300, 310)];

    assert_eq!(silences(&thanks), [tenths(410)]);
    assert_eq!(silences(&[&thanks[..], &[(Agent, 390, 400)]].concat()), []);
}

#[test]
fn healthy_silences() {
    let questions = [(Peer, 50, 60), (Peer, 90, 100)];
    let with = |others: &[Speech]| silences(&[&questions, others].concat());
    let dictation = Vec::from_iter((1..14).map(|part| (Peer, part * 40, part * 40 + 30)));

    assert_eq!(with(&[]), [], "it only listens");
    assert_eq!(
        with(&[(Agent, 0, 20), (Agent, 250, 270)]),
        [],
        "it waits for a tool"
    );
    assert_eq!(
        with(&[(Agent, 0, 20), (Other, 25, 40)]),
        [],
        "a person has taken over"
    );
    assert_eq!(
        with(&[(Other, 0, 590), (Agent, 10, 30)]),
        [],
        "it plays music"
    );
    assert_eq!(silences(&[&[(Agent, 0, 20)], &dictation[..]].concat()), []);
}

#[test]
fn transfer_is_looked_for_before_the_agent_counts_as_silent() {
    let start = Instant::now();
    let mut conversation = Conversation::default();
    let mut meter = ConversationMeter::new(start, TIMEOUT, &conversation);
    for (speaker, end) in [(Agent, 10), (Peer, 30), (Peer, 60)] {
        let length = tenths(10);
        let began = SpeechEvent::Began {
            speaker,
            age: length,
        };
        let ended = SpeechEvent::Ended {
            speaker,
            age: Duration::ZERO,
            length,
        };
        for event in [began, ended] {
            meter.handle_event(event, &mut conversation, start + tenths(end));
        }
    }

    assert_eq!(meter.poll_timeout(), Some(start + tenths(180)));
    assert!(!meter.handle_timeout(&mut conversation, start + tenths(180)));
    assert_eq!(meter.poll_timeout(), Some(start + tenths(230)));
}
