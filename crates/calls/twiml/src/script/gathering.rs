//! A running `<Gather>`.
//!
//! With both keys and speech, the first input decides. A sound only proves to be speech when it has been recognised, so until
//! then the timeout and the keys wait. The prompts wait only for a voice.

use std::collections::VecDeque;
use std::time::{Duration, Instant};

use tandem_model::{ReasonCode, Transcript};

use super::playback::Playback;
use super::turn::Turn;
use super::{Action, Trigger};
use crate::{Gather, ListenEvent};

/// After this many utterances without words, a sound neither stops the prompts nor adds time. So a noisy line cannot keep a
/// question open for ever.
const MAX_EMPTY_RESULTS: u8 = 3;
/// The least time that a caller has left after an utterance without words, unless the verb's timeout is shorter.
const TIME_AFTER_EMPTY: Duration = Duration::from_secs(2);
/// Speech that begins this early in a question belongs to the previous answer, because nobody has understood the question yet.
const MIN_REACTION_TIME: Duration = Duration::from_secs(1);

pub(super) struct Gathering {
    pub(super) verb: Box<Gather>,
    pub(super) playback: Playback,
    /// Without the finishing one.
    keys: String,
    key_input: KeyInput,
    speech: Speech,
    turn: Turn,
    /// An utterance that begins before this time is the rest of the previous answer.
    previous_turn_until: Option<Instant>,
    empty_results: u8,
    /// `None` while cues are played.
    deadline: Option<Instant>,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum KeyInput {
    None,
    Begun,
    Complete,
}

enum Speech {
    NotBegun,
    /// With the utterances that have begun and have no result yet, oldest first. The gateway bounds their number.
    Listening(VecDeque<Utterance>),
    Recognised(Transcript),
    Failed(ReasonCode),
    Stopped,
}

#[derive(Clone, Copy)]
struct Utterance {
    since: Instant,
    barges_in: bool,
}

impl Gathering {
    /// `follows_speech` if the caller has heard nothing since a spoken answer.
    pub(super) fn new(verb: Box<Gather>, follows_speech: bool, now: Instant) -> Self {
        Self {
            playback: Playback::new(verb.cues.clone()),
            turn: Turn::default(),
            // A verb without a question only listens on.
            previous_turn_until: (follows_speech && !verb.cues.is_empty())
                .then(|| now + MIN_REACTION_TIME),
            verb,
            keys: String::new(),
            key_input: KeyInput::None,
            speech: Speech::NotBegun,
            empty_results: 0,
            deadline: None,
        }
    }

    /// Returns whether the input is over.
    pub(super) fn advance(&mut self, now: Instant, actions: &mut VecDeque<Action>) -> bool {
        if !self.is_prompt_suspended() && self.playback.advance(now, actions) {
            self.deadline.get_or_insert(now + self.verb.timeout);
            // A very short question has been heard by now.
            self.previous_turn_until = self.previous_turn_until.map(|until| until.min(now));
        }
        if let (Speech::NotBegun, Some(input)) = (&self.speech, &self.verb.speech)
            && (input.barges_in || self.deadline.is_some())
        {
            actions.push_back(Action::Listen(Box::new(input.listen.clone())));
            self.speech = Speech::Listening(VecDeque::new());
        }
        self.is_over(now)
    }

    /// Without a recogniser, keys are the only way to answer, even if the verb asks for speech alone.
    pub(super) fn accepts_keys(&self) -> bool {
        !self.needs_speech() || matches!(self.speech, Speech::Failed(_))
    }

    /// Returns whether the input is over.
    pub(super) fn handle_key(
        &mut self,
        key: char,
        now: Instant,
        actions: &mut VecDeque<Action>,
    ) -> bool {
        self.playback.stop(actions);
        if !self.awaits_result() {
            self.stop_listening(actions);
        }
        if self.key_input == KeyInput::Complete || self.verb.finish_keys.contains(key) {
            self.key_input = KeyInput::Complete;
        } else {
            self.keys.push(key);
            self.deadline = Some(now + self.verb.timeout);
            self.key_input = if self.keys.len() < self.verb.max_keys {
                KeyInput::Begun
            } else {
                KeyInput::Complete
            };
        }
        self.is_over(now)
    }

    /// Returns whether the input is over.
    pub(super) fn handle_listening(
        &mut self,
        event: ListenEvent,
        now: Instant,
        actions: &mut VecDeque<Action>,
    ) -> bool {
        let Speech::Listening(pending) = &mut self.speech else {
            return false;
        };
        match event {
            ListenEvent::Began => pending.push_back(Utterance {
                since: now,
                barges_in: false,
            }),
            ListenEvent::BargeIn => {
                if let Some(utterance) = pending.back_mut() {
                    utterance.barges_in = true;
                }
            }
            ListenEvent::Ended => {}
            ListenEvent::Empty => {
                pending.pop_front();
                self.handle_empty(now, actions);
            }
            ListenEvent::Text(transcript) => {
                let since = pending.pop_front().map_or(now, |utterance| utterance.since);
                self.handle_words(transcript, since, now, actions);
            }
            ListenEvent::Failed(reason) => {
                let is_voice = pending
                    .pop_front()
                    .is_some_and(|utterance| utterance.barges_in);
                // Half of a number is worse than none, but a noise after an answer must not lose it.
                if is_voice || !self.turn.has_words() {
                    return self.fail(reason, now, actions);
                }
                self.turn.add_empty_result();
            }
            ListenEvent::Unavailable(reason) => self.speech = Speech::Failed(reason),
        }
        if let Some(transcript) = self.take_finished_turn() {
            self.stop_listening(actions);
            self.speech = Speech::Recognised(transcript);
            return true;
        }
        if self.is_prompt_suspended() {
            self.playback.suspend(actions);
        }
        self.is_over(now)
    }

    pub(super) fn stop_listening(&mut self, actions: &mut VecDeque<Action>) {
        match self.speech {
            Speech::Listening(_) => actions.push_back(Action::StopListening),
            Speech::NotBegun => {}
            Speech::Recognised(_) | Speech::Failed(_) | Speech::Stopped => return,
        }
        self.speech = Speech::Stopped;
    }

    /// The reason why the caller cannot answer in the way that the verb asks for.
    pub(super) fn failure(&self) -> Option<ReasonCode> {
        let Speech::Failed(reason) = self.speech else {
            return None;
        };
        self.needs_speech().then_some(reason)
    }

    pub(super) fn has_spoken_answer(&self) -> bool {
        matches!(self.speech, Speech::Recognised(_))
    }

    /// The key that the caller has pressed, if it has a target in the menu of the call's rule.
    pub(super) fn menu_choice(&self) -> Option<char> {
        self.keys
            .chars()
            .find(|key| self.verb.menu_keys.contains(*key))
    }

    /// The input for the verb's `action`. `None` if the next verb runs in its place.
    pub(super) fn trigger(&self) -> Option<Trigger> {
        if let Speech::Recognised(transcript) = &self.speech {
            return Some(Trigger::Speech(Some(transcript.clone())));
        }
        if self.keys.is_empty() && !self.verb.reports_empty {
            None
        } else if self.keys.is_empty() && self.verb.speech.is_some() {
            Some(Trigger::Speech(None))
        } else {
            Some(Trigger::Gather(self.keys.as_str().into()))
        }
    }

    pub(super) fn poll_timeout(&self) -> Option<Instant> {
        let of_input = self.deadline.filter(|_| !self.awaits_result());
        let of_cue = self
            .playback
            .poll_timeout()
            .filter(|_| !self.is_prompt_suspended());
        of_input.or(of_cue)
    }

    fn handle_words(
        &mut self,
        transcript: Transcript,
        since: Instant,
        now: Instant,
        actions: &mut VecDeque<Action>,
    ) {
        if self.previous_turn_until.is_none_or(|until| since >= until) {
            return self.turn.add_words(transcript, since);
        }
        actions.push_back(Action::Notice(ReasonCode::AnswerCutOff));
        self.handle_empty(now, actions);
        // The question begins again, and the caller may go on after a further pause.
        self.previous_turn_until =
            (self.empty_results < MAX_EMPTY_RESULTS).then(|| now + MIN_REACTION_TIME);
    }

    /// Returns whether the input is over.
    fn fail(&mut self, reason: ReasonCode, now: Instant, actions: &mut VecDeque<Action>) -> bool {
        self.stop_listening(actions);
        self.speech = Speech::Failed(reason);
        self.extend_deadline(now);
        // The caller has answered, and waits for a reply.
        self.needs_speech() || self.is_over(now)
    }

    fn take_finished_turn(&mut self) -> Option<Transcript> {
        let Speech::Listening(pending) = &self.speech else {
            return None;
        };
        let next = pending.front().map(|utterance| utterance.since);
        let max_length = self.verb.speech.as_ref()?.listen.max_length;
        self.turn.take_finished(next, max_length)
    }

    fn handle_empty(&mut self, now: Instant, actions: &mut VecDeque<Action>) {
        if self.turn.has_words() {
            return self.turn.add_empty_result();
        }
        self.empty_results = self.empty_results.saturating_add(1);
        if self.empty_results <= MAX_EMPTY_RESULTS {
            self.extend_deadline(now);
        }
        // A further utterance may have begun, but too late.
        if self.key_input != KeyInput::None || self.is_late(now) {
            self.stop_listening(actions);
        }
    }

    fn extend_deadline(&mut self, now: Instant) {
        let earliest = now + TIME_AFTER_EMPTY.min(self.verb.timeout);
        self.deadline = self.deadline.map(|deadline| deadline.max(earliest));
    }

    fn needs_speech(&self) -> bool {
        self.verb
            .speech
            .as_ref()
            .is_some_and(|input| !input.accepts_keys)
    }

    fn awaits_result(&self) -> bool {
        matches!(&self.speech, Speech::Listening(pending) if !pending.is_empty())
    }

    fn is_prompt_suspended(&self) -> bool {
        let Speech::Listening(pending) = &self.speech else {
            return false;
        };
        let has_voice = pending.iter().any(|utterance| utterance.barges_in);
        self.turn.has_words() || (has_voice && self.empty_results < MAX_EMPTY_RESULTS)
    }

    fn is_late(&self, now: Instant) -> bool {
        self.deadline.is_some_and(|deadline| deadline <= now)
    }

    fn is_over(&self, now: Instant) -> bool {
        !self.awaits_result() && (self.key_input == KeyInput::Complete || self.is_late(now))
    }
}
