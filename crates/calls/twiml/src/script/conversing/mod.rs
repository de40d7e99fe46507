//! A running `<ConversationRelay>`: the turns of the caller and the application.
//!
//! The caller's voice stops a reply at once, long before its words are known. The reply is dropped when they arrive, and goes on if
//! there are none, as after a cough.

mod queue;
mod speaker;

use std::collections::VecDeque;
use std::time::{Duration, Instant};

use tandem_model::{ReasonCode, Transcript};

use self::queue::{Content, Item};
use self::speaker::Speaker;
use super::timing::LAST_WORD_DELAY;
use super::turn::Turn;
use super::{Action, ConversationEvent};
use crate::conversation::{InputKinds, SessionEnd};
use crate::{
    Conversation, ConversationCommand, ConversationOutcome, ConversationReport, ListenEvent,
    ListenSpec, ReplyOptions, Target, Verb,
};

/// The failures of the recogniser in a row that end a conversation. The caller would otherwise talk to a deaf application for ever.
const MAX_RECOGNITION_FAILURES: u8 = 3;
/// After this many interruptions without words, only words stop the reply. A cough, a baby or music would keep it from ever ending.
const MAX_FALSE_INTERRUPTIONS: u8 = 3;
/// The names of the speaker events.
const AGENT_SPEAKING: &str = "agentSpeaking";
const CLIENT_SPEAKING: &str = "clientSpeaking";

pub(super) struct Conversing {
    /// Follows the application's changes of the languages.
    settings: Conversation,
    action: Option<Target>,
    /// The `sessionId`.
    session: Box<str>,
    since: Instant,
    phase: Phase,
    speaker: Speaker,
    /// `None` while the node does not listen.
    caller: Option<Caller>,
    /// The last value of `agentSpeaking`.
    is_agent_speaking: bool,
    /// The time at which the last sound has reached the caller.
    heard_at: Instant,
}

enum Phase {
    Connecting,
    Open,
    /// The last replies are played, and all input is ignored.
    Ending(SessionEnd),
}

/// The speech of the caller.
#[derive(Default)]
struct Caller {
    /// The utterance in progress.
    speaking: Option<Utterance>,
    /// The utterances that the recogniser has, oldest first. The gateway bounds their number.
    pending: VecDeque<Utterance>,
    turn: Turn,
    /// That of the latest words of the turn.
    language: Box<str>,
    failures: u8,
    /// The interruptions of the present reply that had no words.
    false_interruptions: u8,
}

struct Utterance {
    since: Instant,
    language: Box<str>,
    barges_in: bool,
    /// Whether a reply has gone on from its beginning to its end.
    is_during_reply: bool,
}

/// The course of the verb.
impl Conversing {
    /// `is_continued` if another gateway has run the verb before.
    pub(super) fn new(
        settings: Conversation,
        action: Option<Target>,
        is_continued: bool,
        now: Instant,
        actions: &mut VecDeque<Action>,
    ) -> Self {
        let mut opened = Box::new(settings.clone());
        if is_continued {
            opened.parameters.insert("continued".into(), "true".into());
        }
        actions.push_back(Action::OpenConversation(opened));
        Self {
            speaker: Speaker::new(&settings),
            settings,
            action,
            session: Box::default(),
            since: now,
            phase: Phase::Connecting,
            caller: None,
            is_agent_speaking: false,
            heard_at: now,
        }
    }

    /// The verb with which another process connects again. It has no word of the conversation.
    pub(super) fn to_verb(&self) -> Verb {
        Verb::Conversation {
            settings: Box::new(self.settings.clone()),
            action: self.action.clone(),
        }
    }

    pub(super) fn action(&self) -> &Option<Target> {
        &self.action
    }

    pub(super) fn outcome(&self) -> Box<ConversationOutcome> {
        let end = match &self.phase {
            Phase::Connecting | Phase::Open => SessionEnd::Completed,
            Phase::Ending(end) => end.clone(),
        };
        Box::new(ConversationOutcome {
            end,
            session: self.session.clone(),
            since: self.since,
        })
    }

    pub(super) fn poll_timeout(&self) -> Option<Instant> {
        if self.has_said_all() {
            return Some(self.heard_at);
        }
        self.speaker.poll_timeout()
    }

    /// Returns whether the conversation is over. Unless the call `has_audio`, as before its answer or on hold, the replies wait.
    pub(super) fn advance(
        &mut self,
        has_audio: bool,
        now: Instant,
        actions: &mut VecDeque<Action>,
    ) -> bool {
        self.speaker.handle_timeout(now);
        self.set_listening(has_audio && matches!(self.phase, Phase::Open), actions);
        self.yield_to_caller(now, actions);
        if has_audio {
            self.speaker.play(&self.settings, now, actions);
        } else {
            self.speaker.stop(actions);
        }
        if !has_audio || self.speaker.is_done() || self.speaker.is_interrupted() {
            self.set_agent_speaking(false, actions);
        }
        self.has_said_all() && now >= self.heard_at
    }

    /// Releases all that the verb uses.
    pub(super) fn stop(&mut self, actions: &mut VecDeque<Action>) {
        self.speaker.stop(actions);
        self.set_listening(false, actions);
        actions.push_back(Action::CloseConversation);
    }

    fn has_said_all(&self) -> bool {
        matches!(self.phase, Phase::Ending(_)) && self.speaker.is_done()
    }

    /// The first cause counts.
    fn end(&mut self, end: SessionEnd, actions: &mut VecDeque<Action>) {
        if !matches!(self.phase, Phase::Ending(_)) {
            self.phase = Phase::Ending(end);
            self.speaker.confirm_interruption();
            self.speaker.remove(Item::is_endless, actions);
        }
    }
}

/// The application's side.
impl Conversing {
    pub(super) fn handle_event(
        &mut self,
        event: ConversationEvent,
        now: Instant,
        actions: &mut VecDeque<Action>,
    ) {
        match (event, &self.phase) {
            (_, Phase::Ending(_)) => {}
            (ConversationEvent::Connecting(session), _) => self.session = session,
            (ConversationEvent::Opened, _) => self.greet(now, actions),
            (ConversationEvent::Command(command), _) => self.obey(command, now, actions),
            (ConversationEvent::OverBudget, _) => self.overflow(actions),
            (ConversationEvent::DroppedMessage, _) => {
                actions.push_back(Action::Notice(ReasonCode::StreamBadMessage))
            }
            (ConversationEvent::Closed, _) => self.end(SessionEnd::Closed, actions),
            (ConversationEvent::Failed(reason), Phase::Connecting) => {
                self.end(SessionEnd::NotOpened(reason), actions)
            }
            (ConversationEvent::Failed(reason), Phase::Open) => {
                self.end(SessionEnd::Failed(reason), actions)
            }
        }
    }

    pub(super) fn handle_prompt_start(
        &mut self,
        length: Duration,
        now: Instant,
        actions: &mut VecDeque<Action>,
    ) {
        self.speaker.handle_prompt_start(length, now);
        self.set_agent_speaking(true, actions);
    }

    pub(super) fn handle_prompt_end(
        &mut self,
        result: Result<(), ReasonCode>,
        now: Instant,
        actions: &mut VecDeque<Action>,
    ) {
        self.heard_at = now + LAST_WORD_DELAY;
        let played = self.speaker.handle_prompt_end(result.is_err(), now);
        let text = played.as_ref().map_or("", Item::text).trim();
        if self.settings.reports_tokens && !text.is_empty() {
            report(ConversationReport::info("tokensPlayed", text), actions);
        }
        if let Err(reason) = result {
            actions.push_back(Action::Notice(reason));
            report(ConversationReport::failure(reason), actions);
        }
    }

    fn greet(&mut self, now: Instant, actions: &mut VecDeque<Action>) {
        self.phase = Phase::Open;
        // Taken, so that the caller is not welcomed again after a failover.
        let greeting = std::mem::take(&mut self.settings.greeting);
        let command = ConversationCommand::Text {
            token: greeting,
            is_last: true,
            language: None,
            options: ReplyOptions {
                interrupted_by: Some(self.settings.greeting_interrupted_by),
                is_preemptible: None,
            },
        };
        self.obey(command, now, actions);
    }

    fn obey(&mut self, command: ConversationCommand, now: Instant, actions: &mut VecDeque<Action>) {
        match command {
            ConversationCommand::Text {
                token,
                is_last,
                language,
                options,
            } => {
                let language = language.or_else(|| self.settings.tts_language.clone());
                self.speaker
                    .add_token(&token, language, options, now, actions);
                if is_last {
                    self.speaker.close_reply();
                }
            }
            ConversationCommand::Play {
                source,
                times,
                options,
            } => {
                self.speaker
                    .add_file(Content::file(source, times), options, actions);
            }
            ConversationCommand::SendDigits(digits) => self.speaker.add_digits(digits),
            ConversationCommand::Language { tts, transcription } => {
                if tts.is_some() {
                    self.settings.tts_language = tts;
                }
                if let Some(language) = transcription {
                    self.settings.transcription_language = language;
                    actions.extend(self.caller.is_some().then(|| self.listen_action()));
                }
            }
            ConversationCommand::End(data) => self.end(SessionEnd::Ended(data), actions),
        }
        if self.speaker.has_overflowed() {
            self.overflow(actions);
        }
    }

    /// Fails the session at once, because its replies would take an hour to speak.
    fn overflow(&mut self, actions: &mut VecDeque<Action>) {
        let reason = ReasonCode::StreamOverflow;
        report(ConversationReport::failure(reason), actions);
        self.speaker.remove(|_| true, actions);
        self.end(SessionEnd::Failed(reason), actions);
    }

    fn set_agent_speaking(&mut self, is_speaking: bool, actions: &mut VecDeque<Action>) {
        if std::mem::replace(&mut self.is_agent_speaking, is_speaking) != is_speaking {
            self.report_speaker(AGENT_SPEAKING, is_speaking, actions);
        }
    }

    fn report_speaker(&self, name: &str, is_speaking: bool, actions: &mut VecDeque<Action>) {
        if self.settings.reports_speakers {
            report(ConversationReport::speaker(name, is_speaking), actions);
        }
    }
}

/// The caller's side.
impl Conversing {
    pub(super) fn handle_key(&mut self, key: char, now: Instant, actions: &mut VecDeque<Action>) {
        if self.caller.is_none() {
            return;
        }
        let interrupted_by = self.speaker.interrupted_by();
        if interrupted_by.is_some_and(InputKinds::has_dtmf) {
            self.speaker.interrupt(now, actions);
        } else if interrupted_by.is_some() && !self.settings.reported_during_reply.has_dtmf() {
            return;
        }
        self.speaker.confirm_interruption();
        if self.settings.reports_dtmf {
            report(ConversationReport::dtmf(key), actions);
        }
    }

    pub(super) fn handle_listening(
        &mut self,
        event: ListenEvent,
        now: Instant,
        actions: &mut VecDeque<Action>,
    ) {
        let Some(caller) = &mut self.caller else {
            return;
        };
        let present = Utterance {
            since: now,
            language: self.settings.transcription_language.clone(),
            barges_in: false,
            is_during_reply: self.speaker.interrupted_by().is_some(),
        };
        match event {
            ListenEvent::Began => {
                caller.speaking = Some(present);
                self.report_speaker(CLIENT_SPEAKING, true, actions);
            }
            ListenEvent::BargeIn => caller.speaking.get_or_insert(present).barges_in = true,
            ListenEvent::Ended => {
                caller.end_utterance(present);
                self.report_speaker(CLIENT_SPEAKING, false, actions);
            }
            ListenEvent::Text(words) => {
                caller.failures = 0;
                let utterance = caller.pending.pop_front().unwrap_or(present);
                self.handle_words(words, utterance, now, actions);
            }
            ListenEvent::Empty => {
                caller.failures = 0;
                caller.drop_utterance(self.speaker.is_interrupted());
            }
            ListenEvent::Failed(reason) => {
                caller.failures += 1;
                caller.drop_utterance(self.speaker.is_interrupted());
                report(ConversationReport::failure(reason), actions);
                if caller.failures == MAX_RECOGNITION_FAILURES {
                    self.end(SessionEnd::Failed(reason), actions);
                }
            }
            ListenEvent::Unavailable(reason) => self.end(SessionEnd::Failed(reason), actions),
        }
        if let Some(caller) = &mut self.caller {
            let next = caller.pending.front().or(caller.speaking.as_ref());
            caller.report_turn(next.map(|utterance| utterance.since), actions);
        }
    }

    fn handle_words(
        &mut self,
        words: Transcript,
        utterance: Utterance,
        now: Instant,
        actions: &mut VecDeque<Action>,
    ) {
        let is_interruptible = self.is_interruptible();
        let Some(caller) = &mut self.caller else {
            return;
        };
        let interrupts_late = utterance.barges_in && is_interruptible && !caller.may_interrupt();
        if interrupts_late {
            self.speaker.interrupt(now, actions);
        }
        if interrupts_late || !utterance.is_during_reply {
            caller.false_interruptions = 0;
            self.speaker.confirm_interruption();
        } else if !self.settings.reported_during_reply.has_speech() {
            return;
        }
        caller.turn.add_words(words, utterance.since);
        caller.language = utterance.language;
    }

    /// Stops the reply for the caller's voice, and lets it go on when no words can follow.
    fn yield_to_caller(&mut self, now: Instant, actions: &mut VecDeque<Action>) {
        let Some(caller) = &mut self.caller else {
            return self.speaker.dismiss_interruption();
        };
        if self.speaker.is_done() {
            caller.false_interruptions = 0;
        }
        let is_voice = |utterance: &Utterance| utterance.barges_in && caller.may_interrupt();
        if caller.speaking.as_ref().is_some_and(is_voice) {
            // This also holds back a reply that arrives while the caller is speaking.
            if self.is_interruptible() {
                self.speaker.interrupt(now, actions);
            }
        } else if !caller.pending.iter().any(is_voice) {
            self.speaker.dismiss_interruption();
        }
    }

    fn is_interruptible(&self) -> bool {
        self.speaker
            .interrupted_by()
            .is_some_and(InputKinds::has_speech)
    }

    fn is_caller_speaking(&self) -> bool {
        self.caller
            .as_ref()
            .is_some_and(|caller| caller.speaking.is_some())
    }

    fn set_listening(&mut self, listens: bool, actions: &mut VecDeque<Action>) {
        if listens == self.caller.is_some() {
            return;
        }
        if self.is_caller_speaking() {
            self.report_speaker(CLIENT_SPEAKING, false, actions);
        }
        // A hold must not lose the words that have been recognised.
        if let Some(caller) = &mut self.caller {
            caller.report_turn(None, actions);
        }
        self.caller = listens.then(Caller::default);
        actions.push_back(if listens {
            self.listen_action()
        } else {
            Action::StopListening
        });
    }

    fn listen_action(&self) -> Action {
        let default = ListenSpec::default();
        Action::Listen(Box::new(ListenSpec {
            language: self.settings.transcription_language.clone(),
            hints: self.settings.hints.clone(),
            pause: self.settings.pause.unwrap_or(default.pause),
            min_voice: self.settings.min_voice.unwrap_or(default.min_voice),
            ..default
        }))
    }
}

impl Caller {
    fn may_interrupt(&self) -> bool {
        self.false_interruptions < MAX_FALSE_INTERRUPTIONS
    }

    /// `present` describes the reply and the language at the end of the utterance.
    fn end_utterance(&mut self, present: Utterance) {
        let utterance = match self.speaking.take() {
            Some(beginning) => Utterance {
                language: present.language,
                is_during_reply: beginning.is_during_reply && present.is_during_reply,
                ..beginning
            },
            None => present,
        };
        self.pending.push_back(utterance);
    }

    /// The oldest utterance has no words.
    fn drop_utterance(&mut self, is_reply_stopped: bool) {
        let utterance = self.pending.pop_front();
        if is_reply_stopped && utterance.is_some_and(|utterance| utterance.barges_in) {
            self.false_interruptions += 1;
        }
        self.turn.add_empty_result();
    }

    /// Sends the words, unless the utterance that has begun at `next` belongs to them.
    fn report_turn(&mut self, next: Option<Instant>, actions: &mut VecDeque<Action>) {
        if let Some(words) = self.turn.take_finished(next, ListenSpec::MAX_LENGTH) {
            report(ConversationReport::prompt(&words, &self.language), actions);
        }
    }
}

fn report(message: ConversationReport, actions: &mut VecDeque<Action>) {
    actions.push_back(Action::ReportConversation(message));
}
