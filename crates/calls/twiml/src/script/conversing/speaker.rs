//! Plays the replies of an application, and keeps track of how much the caller has heard.

use std::collections::VecDeque;
use std::time::{Duration, Instant};

use super::queue::{Content, Item, Queue};
use crate::conversation::{InputKinds, Token, clauses};
use crate::script::Action;
use crate::script::timing::sending_time;
use crate::{Conversation, ConversationReport, Prompt, ReplyOptions};

/// The most text of one reply that an `interrupt` repeats, in bytes.
const MAX_HEARD_LEN: usize = 64 << 10;

pub(super) struct Speaker {
    queue: Queue,
    /// The progress of the first item.
    state: State,
    /// Whether the second item has been given to the voice.
    is_next_prepared: bool,
    heard: Heard,
    /// The newest reply at the time of an interruption. Nothing is played until that is confirmed or dismissed.
    interrupted_reply: Option<u64>,
}

#[derive(Clone, Copy)]
enum State {
    Idle,
    Loading,
    Playing { since: Instant, length: Duration },
    SendingDigitsUntil(Instant),
}

/// The finished items of one reply.
#[derive(Default)]
struct Heard {
    reply: u64,
    text: String,
    duration: Duration,
}

/// Replies.
impl Speaker {
    pub(super) fn new(settings: &Conversation) -> Self {
        Self {
            queue: Queue::new(settings),
            state: State::Idle,
            is_next_prepared: false,
            heard: Heard::default(),
            interrupted_reply: None,
        }
    }

    pub(super) fn add_token(
        &mut self,
        token: &Token,
        language: Option<Box<str>>,
        options: ReplyOptions,
        now: Instant,
        actions: &mut VecDeque<Action>,
    ) {
        if !self.queue.has_open_reply() {
            if token.as_str().trim().is_empty() {
                return;
            }
            self.remove(|item| item.is_preemptible, actions);
        }
        self.queue.add_token(token, language, options, now);
    }

    pub(super) fn add_file(
        &mut self,
        file: Content,
        options: ReplyOptions,
        actions: &mut VecDeque<Action>,
    ) {
        self.remove(|item| item.is_preemptible, actions);
        self.queue.add_reply(file, options);
    }

    pub(super) fn add_digits(&mut self, digits: Box<str>) {
        let options = ReplyOptions {
            is_preemptible: Some(false),
            ..ReplyOptions::default()
        };
        self.queue.add_reply(Content::Digits(digits), options);
    }

    pub(super) fn close_reply(&mut self) {
        self.queue.close_reply();
    }

    /// Closes the open reply, and removes these items, also if one is playing.
    pub(super) fn remove(&mut self, is_removed: fn(&Item) -> bool, actions: &mut VecDeque<Action>) {
        self.queue.close_reply();
        if self.queue.get(0).is_some_and(is_removed) {
            self.stop(actions);
        }
        self.queue.remove(is_removed);
    }

    pub(super) fn has_overflowed(&self) -> bool {
        self.queue.has_overflowed()
    }

    pub(super) fn is_done(&self) -> bool {
        self.queue.is_empty() && matches!(self.state, State::Idle)
    }
}

/// Playback.
impl Speaker {
    pub(super) fn poll_timeout(&self) -> Option<Instant> {
        match self.state {
            State::SendingDigitsUntil(end) => Some(end),
            State::Idle | State::Loading | State::Playing { .. } => self.queue.poll_timeout(),
        }
    }

    pub(super) fn handle_timeout(&mut self, now: Instant) {
        if matches!(self.state, State::SendingDigitsUntil(end) if end <= now) {
            self.state = State::Idle;
        }
        if self.queue.poll_timeout().is_some_and(|due| due <= now) {
            self.queue.flush();
        }
    }

    /// Begins the first item, or prepares the second one while the first is heard.
    pub(super) fn play(
        &mut self,
        settings: &Conversation,
        now: Instant,
        actions: &mut VecDeque<Action>,
    ) {
        match self.state {
            State::Idle if self.interrupted_reply.is_none() => self.begin(settings, now, actions),
            State::Playing { .. } if !self.is_next_prepared => {
                if let Some(Content::Clause { text, language }) =
                    self.queue.get(1).map(|item| &item.content)
                {
                    self.is_next_prepared = true;
                    let prompt = Prompt::Text(settings.spoken(text, language.as_deref()));
                    actions.push_back(Action::Prepare(prompt));
                }
            }
            State::Idle | State::Loading | State::Playing { .. } | State::SendingDigitsUntil(_) => {
            }
        }
    }

    pub(super) fn handle_prompt_start(&mut self, length: Duration, now: Instant) {
        if let State::Loading = self.state {
            self.state = State::Playing { since: now, length };
        }
    }

    /// Returns the item if it has now been heard to its end. One that has failed is left out.
    pub(super) fn handle_prompt_end(&mut self, has_failed: bool, now: Instant) -> Option<Item> {
        match self.state {
            State::Idle | State::SendingDigitsUntil(_) => return None,
            State::Loading => {}
            State::Playing { since, .. } => self.heard.duration += now - since,
        }
        self.state = State::Idle;
        if !has_failed && self.queue.count_playback() {
            return None;
        }
        let item = self.queue.pop().filter(|_| !has_failed)?;
        if self.heard.text.len() < MAX_HEARD_LEN {
            self.heard.text.push_str(item.text());
        }
        Some(item)
    }

    /// Stops the sound. Its item stays in the queue, and is played from its beginning later.
    pub(super) fn stop(&mut self, actions: &mut VecDeque<Action>) {
        if let State::Loading | State::Playing { .. } = self.state {
            self.state = State::Idle;
            actions.push_back(Action::StopPlaying);
        }
    }

    fn begin(&mut self, settings: &Conversation, now: Instant, actions: &mut VecDeque<Action>) {
        let Some(item) = self.queue.get(0) else {
            return;
        };
        self.heard.turn_to(item.reply);
        let prompt = match &item.content {
            Content::Clause { text, language } => {
                Prompt::Text(settings.spoken(text, language.as_deref()))
            }
            Content::File { source, .. } => Prompt::File(source.clone()),
            Content::Digits(digits) => {
                self.state = State::SendingDigitsUntil(now + sending_time(digits));
                actions.push_back(Action::SendKeys(digits.clone()));
                // Digits cannot be stopped, and must never be sent twice.
                self.queue.pop();
                return;
            }
        };
        self.state = State::Loading;
        self.is_next_prepared = false;
        actions.push_back(Action::Play {
            prompt,
            is_repeat: matches!(item.content, Content::File { played: 1.., .. }),
            next: None,
        });
    }
}

/// Interruptions.
impl Speaker {
    /// The input that would stop the sound that is playing or about to begin. `None` if there is no such sound.
    pub(super) fn interrupted_by(&self) -> Option<InputKinds> {
        let item = self.queue.get(0).filter(|_| !self.is_interrupted())?;
        let sends_digits = matches!(item.content, Content::Digits(_))
            || matches!(self.state, State::SendingDigitsUntil(_));
        (!sends_digits).then_some(item.interrupted_by)
    }

    pub(super) fn is_interrupted(&self) -> bool {
        self.interrupted_reply.is_some()
    }

    /// Stops the reply, and tells the application how far it has come. The share of the running clause is estimated by time.
    pub(super) fn interrupt(&mut self, now: Instant, actions: &mut VecDeque<Action>) {
        let Some(item) = self.queue.get(0) else {
            return;
        };
        self.heard.turn_to(item.reply);
        let mut text = self.heard.text.clone();
        let mut duration = self.heard.duration;
        if let State::Playing { since, length } = self.state {
            let share = (now - since).div_duration_f32(length).min(1.0);
            text.push_str(clauses::beginning(item.text(), share));
            duration += now - since;
        }
        self.stop(actions);
        self.interrupted_reply = Some(self.queue.last_reply());
        actions.push_back(Action::ReportConversation(ConversationReport::interrupt(
            &text, duration,
        )));
    }

    /// The caller has taken a turn, so the interrupted replies are dropped. Replies that have begun since then are kept.
    pub(super) fn confirm_interruption(&mut self) {
        if let Some(reply) = self.interrupted_reply.take() {
            self.queue.remove_through(reply);
        }
        // The replies of an application that never sends `last` end here.
        if self.queue.is_empty() {
            self.queue.close_reply();
        }
    }

    /// The interruption had no words, so the reply goes on.
    pub(super) fn dismiss_interruption(&mut self) {
        self.interrupted_reply = None;
    }
}

impl Heard {
    fn turn_to(&mut self, reply: u64) {
        if self.reply != reply {
            *self = Self {
                reply,
                ..Self::default()
            };
        }
    }
}
