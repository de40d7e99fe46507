//! Runs the verbs of a call, one after the other.
//!
//! A *verb* is one instruction of a TwiML *document*, which is fetched from an application or given directly. A
//! `Script` does no I/O: the gateway reports events through the `handle_` methods, and carries out the actions that
//! `poll_action` returns.
//!
//! A *party* is the bot of a `<Connect>` or the callee of a `<Dial>`. If a party fails, the script goes on with its
//! next verb. If it then reaches its end without having connected another party, it returns `Action::Fail`, and the
//! call turns to the fallback of its dispatch rule.

mod interface;
mod streams;
#[cfg(test)]
mod tests;

use std::collections::VecDeque;
use std::time::{Duration, Instant};

use tandem_model::{ReasonCode, StreamSpec};

pub use self::interface::{Action, DialOutcome, ScriptChange, ScriptError, StreamEnd, StreamId};
use self::streams::Streams;
use crate::{Dial, Target, Verb};

/// The most documents that are fetched without a conversation between them. This ends loops of redirects.
const MAX_FETCHES: u8 = 10;
/// A stream or a dialled call that lasts this long counts as a conversation.
const MIN_CONVERSATION: Duration = Duration::from_secs(5);
/// The longest pause after a failed party, or between the end of a bot and that of its call.
const MAX_LAST_PAUSE: Duration = Duration::from_secs(3);
/// The status of a ringing call whose script has ended without answering it.
const UNANSWERED_STATUS: u16 = 480;

/// The verbs and the streams of one call. The default has none, and leaves the call to its room.
///
/// After every method call, drain [`Self::poll_action`] until it returns `None`.
#[derive(Default)]
pub struct Script {
    step: Step,
    /// The verbs after the current one. Those of a document end with [`Verb::Hangup`].
    verbs: VecDeque<Verb>,
    streams: Streams,
    actions: VecDeque<Action>,
    /// How many documents were fetched since the last conversation.
    fetches: u8,
    /// Whether the call is answered, and its audio flows.
    is_active: bool,
    /// Why the last party of the caller has failed, until the next one is connected.
    failure: Option<ReasonCode>,
    /// Whether the next streams are those that a former gateway has had.
    is_resuming: bool,
}

/// The verb that is running.
#[derive(Default)]
enum Step {
    #[default]
    None,
    Fetching(Target),
    Connected {
        stream: StreamId,
        action: Option<Target>,
        since: Instant,
    },
    Dialling {
        dial: Dial,
        answered_at: Option<Instant>,
    },
    PausingUntil(Instant),
}

impl Script {
    /// Continues the verbs of [`Self::save`] for a call that another process has answered.
    #[must_use]
    pub fn resumed(verbs: Vec<Verb>) -> Self {
        Self {
            verbs: verbs.into(),
            is_resuming: true,
            ..Self::default()
        }
    }

    /// The verbs with which another process goes on: the running streams, the current verb and the remaining ones.
    #[must_use]
    pub fn save(&self, now: Instant) -> Vec<Verb> {
        let mut verbs = Vec::from_iter(self.streams.side_streams().cloned().map(Verb::Start));
        match &self.step {
            Step::None => {}
            Step::Fetching(target) => verbs.push(Verb::Redirect(target.clone())),
            Step::Connected { stream, action, .. } => {
                verbs.extend(self.streams.get(*stream).map(|stream| Verb::Connect {
                    stream: stream.clone(),
                    action: action.clone(),
                }));
            }
            // The two calls may be taken over by different gateways. Their room then ends them together.
            Step::Dialling {
                answered_at: Some(_),
                ..
            } => return verbs,
            Step::Dialling { dial, .. } => verbs.push(Verb::Dial(dial.clone())),
            Step::PausingUntil(end) => verbs.push(Verb::Pause(end.saturating_duration_since(now))),
        }
        verbs.extend(self.verbs.iter().cloned());
        verbs
    }

    /// The streams of the call, also those that wait for its answer.
    pub fn streams(&self) -> impl Iterator<Item = &StreamSpec> {
        self.streams.all()
    }

    /// Whether the callee of a `<Dial>` rings or talks.
    #[must_use]
    pub fn is_dialling(&self) -> bool {
        matches!(self.step, Step::Dialling { .. })
    }

    /// Gives the call its first verbs or streams, or changes them for an API client.
    ///
    /// # Errors
    /// [`ScriptError`]. Nothing is changed then.
    pub fn change(&mut self, change: ScriptChange) -> Result<(), ScriptError> {
        match change {
            ScriptChange::Replace(verbs) => {
                self.interrupt();
                self.is_resuming = false;
                self.fetches = 0;
                self.failure = None;
                self.load(verbs);
            }
            ScriptChange::AddStream(stream) => self.streams.add_side(stream, false)?,
            ScriptChange::RemoveStream(name) => {
                let id = self.streams.find(&name).ok_or(ScriptError::UnknownStream)?;
                self.streams.stop(id, &mut self.actions);
                if self.is_connected_to(id) {
                    self.interrupt();
                }
            }
        }
        Ok(())
    }

    /// The call is answered, and its audio flows.
    pub fn handle_active(&mut self) {
        self.is_active = true;
    }

    /// The call has moved to another room, or to its fallback. Its verbs end, and so do the streams whose bots can
    /// speak. Streams that only listen stay.
    pub fn handle_move(&mut self) {
        // The second party goes on in the old room, as after a warm transfer.
        if matches!(self.step, Step::Dialling { answered_at, .. } if answered_at.is_some()) {
            self.step = Step::None;
        }
        self.interrupt();
        for id in self.streams.talkers() {
            self.streams.stop(id, &mut self.actions);
        }
    }

    /// The author of the verbs has lost its rights, so they end. The call stays in its room, with a callee that has answered.
    pub fn handle_revocation(&mut self) {
        let mut has_work = !self.verbs.is_empty();
        if let Step::Dialling {
            dial,
            answered_at: Some(_),
        } = &mut self.step
        {
            dial.action = None;
            self.verbs.clear();
        } else {
            has_work |= !matches!(self.step, Step::None);
            self.interrupt();
        }
        self.actions
            .retain(|action| !matches!(action, Action::Fetch { .. } | Action::Dial(_)));
        if has_work {
            self.actions.push_back(Action::Notice(ReasonCode::KeyEnded));
        }
    }

    /// [`Action::Dial`] is refused, and so would all later ones be.
    pub fn handle_dial_limit(&mut self) {
        self.interrupt();
        self.fail(ReasonCode::TooManyDials);
    }

    /// The result of [`Action::Fetch`].
    pub fn handle_document(&mut self, document: Result<Vec<Verb>, ReasonCode>) {
        if !matches!(self.step, Step::Fetching(_)) {
            return;
        }
        self.step = Step::None;
        match document {
            Ok(verbs) => self.load(verbs),
            Err(reason) => self.fail(reason),
        }
    }

    /// A stream has ended by itself.
    pub fn handle_stream_end(&mut self, id: StreamId, end: StreamEnd, now: Instant) {
        let was_last_talker = self.streams.talkers() == [id];
        if !self.streams.stop(id, &mut self.actions) {
            return;
        }
        if !self.is_connected_to(id) {
            match (end, &mut self.step) {
                // The last bot that could speak has failed. The rest of the pause would be silence, so it ends now.
                (StreamEnd::Failed(reason), Step::PausingUntil(until)) if was_last_talker => {
                    *until = now;
                    self.note_failure(reason);
                }
                (StreamEnd::Failed(reason), _) => self.actions.push_back(Action::Notice(reason)),
                (StreamEnd::Finished | StreamEnd::Removed, _) => {}
            }
            return;
        }
        let Step::Connected { action, since, .. } = std::mem::take(&mut self.step) else {
            return;
        };
        let has_successor = action.is_some() || self.verbs.iter().any(Verb::can_connect);
        match end {
            // An API client that removes the bot has other plans for the caller, such as another agent. So the call
            // stays in its room.
            StreamEnd::Removed => return self.verbs.clear(),
            StreamEnd::Failed(reason) if !has_successor => return self.fail(reason),
            StreamEnd::Failed(reason) => self.note_failure(reason),
            StreamEnd::Finished => self.note_conversation(since, now),
        }
        if !has_successor {
            self.shorten_pauses();
        }
        if let Some(target) = action {
            self.fetch(target, None);
        }
    }

    /// The callee of [`Action::Dial`] has answered.
    pub fn handle_dial_answer(&mut self, now: Instant) {
        if let Step::Dialling { answered_at, .. } = &mut self.step {
            answered_at.get_or_insert(now);
            self.failure = None;
        }
    }

    /// The call of [`Action::Dial`] has ended.
    pub fn handle_dial_end(&mut self, outcome: DialOutcome, now: Instant) {
        let Step::Dialling { dial, answered_at } = &mut self.step else {
            return;
        };
        let action = dial.action.take();
        let answered_at = *answered_at;
        self.step = Step::None;
        self.actions.push_back(Action::CancelDial);
        if let Some(since) = answered_at {
            self.note_conversation(since, now);
        }
        if outcome != DialOutcome::Completed {
            self.note_failure(ReasonCode::DialFailed);
        }
        if let Some(target) = action {
            self.fetch(target, Some(outcome));
        } else if outcome == DialOutcome::Completed && !self.verbs.iter().any(Verb::can_connect) {
            self.end(UNANSWERED_STATUS, ReasonCode::OtherPartyHangup);
        }
    }

    /// The next instant at which [`Self::poll_action`] must run.
    #[must_use]
    pub fn poll_timeout(&self) -> Option<Instant> {
        match self.step {
            Step::PausingUntil(end) => Some(end),
            Step::None | Step::Fetching(_) | Step::Connected { .. } | Step::Dialling { .. } => None,
        }
    }

    /// Runs the verbs that are due, and returns the next action to carry out.
    pub fn poll_action(&mut self, now: Instant) -> Option<Action> {
        if self.poll_timeout().is_some_and(|end| end <= now) {
            self.step = Step::None;
        }
        loop {
            let action = self.actions.pop_front();
            let action = action.or_else(|| self.streams.start_next(self.is_active));
            if action.is_some() || !matches!(self.step, Step::None) {
                return action;
            }
            let verb = self.verbs.pop_front()?;
            self.run(verb, now);
        }
    }

    fn run(&mut self, verb: Verb, now: Instant) {
        let is_continued = self.is_resuming;
        // A saved script has its running streams first, and then the verb that was running.
        self.is_resuming &= matches!(verb, Verb::Start(_));
        match verb {
            Verb::Connect { stream, action } => {
                self.failure = None;
                self.step = Step::Connected {
                    stream: self.streams.add_connected(stream, is_continued),
                    action,
                    since: now,
                };
            }
            Verb::Start(stream) => {
                self.actions.push_back(Action::Answer);
                // `NameTaken` is ignored: a document may be fetched again while its stream is still running.
                if self.streams.add_side(stream, is_continued) == Err(ScriptError::TooManyStreams) {
                    self.actions
                        .push_back(Action::Notice(ReasonCode::TooManyStreams));
                }
            }
            Verb::Dial(dial) => {
                self.actions.push_back(Action::Dial(dial.clone()));
                self.step = Step::Dialling {
                    dial,
                    answered_at: None,
                };
            }
            Verb::Pause(length) if self.failure.is_some() => {
                self.step = Step::PausingUntil(now + length.min(MAX_LAST_PAUSE));
            }
            Verb::Pause(length) => self.step = Step::PausingUntil(now + length),
            Verb::Reject(status) => self.end(status, ReasonCode::TwimlRejected),
            Verb::Hangup => self.hang_up(),
            Verb::Redirect(target) => self.fetch(target, None),
            Verb::Unsupported => self
                .actions
                .push_back(Action::Notice(ReasonCode::TwimlVerbSkipped)),
        }
    }

    /// Replaces the remaining verbs. A call ends after the last verb of a document, so a `<Hangup>` is added.
    fn load(&mut self, verbs: Vec<Verb>) {
        self.verbs = verbs.into();
        self.verbs.push_back(Verb::Hangup);
    }

    fn fetch(&mut self, target: Target, dialled: Option<DialOutcome>) {
        if self.fetches == MAX_FETCHES {
            return self.fail(ReasonCode::TwimlLoop);
        }
        self.fetches += 1;
        self.verbs.clear();
        self.step = Step::Fetching(target.clone());
        self.actions.push_back(Action::Fetch { target, dialled });
    }

    /// Ends the current verb, and forgets the remaining ones.
    fn interrupt(&mut self) {
        self.verbs.clear();
        match std::mem::take(&mut self.step) {
            Step::None | Step::PausingUntil(_) => {}
            Step::Fetching(_) => self.actions.push_back(Action::CancelFetch),
            Step::Connected { stream, .. } => {
                self.streams.stop(stream, &mut self.actions);
            }
            Step::Dialling { .. } => self.actions.push_back(Action::CancelDial),
        }
    }

    /// Ends the call, or leaves it to its fallback if no party has followed a failed one.
    fn hang_up(&mut self) {
        let Some(reason) = self.failure.take() else {
            return self.end(UNANSWERED_STATUS, ReasonCode::BotFinished);
        };
        self.verbs.clear();
        self.actions.push_back(Action::Fail(reason));
    }

    fn note_failure(&mut self, reason: ReasonCode) {
        self.failure = Some(reason);
        self.actions.push_back(Action::Notice(reason));
    }

    fn fail(&mut self, reason: ReasonCode) {
        self.verbs.clear();
        self.actions.push_back(Action::Notice(reason));
        self.actions.push_back(Action::Fail(reason));
    }

    fn end(&mut self, status: u16, reason: ReasonCode) {
        self.verbs.clear();
        self.actions.push_back(Action::End { status, reason });
    }

    fn is_connected_to(&self, id: StreamId) -> bool {
        matches!(self.step, Step::Connected { stream, .. } if stream == id)
    }

    /// Resets the count of fetched documents, if the party that has just left has stayed long enough.
    fn note_conversation(&mut self, since: Instant, now: Instant) {
        if now >= since + MIN_CONVERSATION {
            self.fetches = 0;
        }
    }

    fn shorten_pauses(&mut self) {
        for verb in &mut self.verbs {
            if let Verb::Pause(length) = verb {
                *length = MAX_LAST_PAUSE.min(*length);
            }
        }
    }
}
