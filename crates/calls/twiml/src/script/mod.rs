//! Runs the verbs of a call, one after the other.
//!
//! A *verb* is one instruction of a TwiML *document*, which is fetched from an application or given directly. A
//! `Script` does no I/O: the gateway reports events through the `handle_` methods, and carries out the actions that
//! `poll_action` returns. A verb that takes time is the script's `Step`, and has its state in a file of its own.
//!
//! A *party* is the bot of a `<Connect>`, the callee of a `<Dial>` or the target of a `<Refer>`. If a party fails, the script goes
//! on with its next verb. If it then reaches its end without having served the caller in another way, it returns `Action::Fail`, and the
//! call turns to the fallback of its dispatch rule.

mod conferring;
mod conversing;
mod dialling;
mod events;
mod gathering;
mod interface;
mod playback;
mod step;
mod streams;
#[cfg(test)]
mod tests;
mod timing;
mod turn;
mod voicemail;

use std::collections::VecDeque;
use std::time::{Duration, Instant};

use tandem_model::{Blame, ReasonCode, StreamSpec};

use self::conferring::Conferring;
use self::conversing::Conversing;
use self::dialling::Dialling;
use self::gathering::Gathering;
pub use self::interface::{
    Action, ConferenceReport, ConversationEvent, DialOutcome, RecordingScope, ScriptChange,
    ScriptError, StreamEnd, StreamId, Trigger,
};
use self::playback::Playback;
use self::step::Step;
use self::streams::Streams;
use self::timing::{LAST_WORD_DELAY, sending_time};
use self::voicemail::Voicemail;
use crate::{Cue, Document, RecordingSpec, Refer, ReferOutcome, Skipped, Target, Verb};

/// The most documents that are fetched without progress between them, such as a prompt, a key or a conversation. This ends loops
/// of redirects.
const MAX_FETCHES: u8 = 10;
/// A stream, a dialled call or a conference that lasts this long counts as a conversation.
const MIN_CONVERSATION: Duration = Duration::from_secs(5);
/// The longest pause after a failed party, or between the end of a bot and that of its call.
const MAX_LAST_PAUSE: Duration = Duration::from_secs(3);
/// The most verbs of one document that are noted as not reached.
const MAX_UNREACHED: usize = 8;
/// The status of a ringing call whose script has ended without answering it.
const UNANSWERED_STATUS: u16 = 480;

/// The verbs, the streams and the recording of one call. The default has none, and leaves the call to its room.
///
/// After every method call, drain [`Self::poll_action`] until it returns `None`.
#[derive(Default)]
pub struct Script {
    step: Step,
    /// The verbs after the current one. Those of a document end with [`Verb::End`].
    verbs: VecDeque<Verb>,
    /// The URL whose verbs are to replace these. The caller stays with its party until they have arrived.
    replacement: Option<Target>,
    streams: Streams,
    /// The recording that runs beside the verbs, or waits for the answer.
    recording: Option<RecordingSpec>,
    actions: VecDeque<Action>,
    /// How many documents were fetched since the last progress.
    fetches: u8,
    /// Whether the next verb is the first after a spoken answer.
    follows_speech: bool,
    answer: Answer,
    /// Whether the peer or an API client has put the call on hold.
    is_held: bool,
    /// Why the last party of the caller has failed, until the caller is served in another way.
    failure: Option<ReasonCode>,
    /// Whether the next verbs are those that a former gateway was running.
    is_resuming: bool,
    /// The last [`Action::Attend`].
    is_attending: bool,
    /// Between [`Verb::Screen`] and the end of its documents.
    is_screening: bool,
    /// Whether the next [`Verb::Redirect`] only stands for the URL of a rule or an API client.
    is_url_next: bool,
}

/// How far the call is answered.
#[derive(Clone, Copy, PartialEq, Eq, Default)]
enum Answer {
    #[default]
    Ringing,
    Requested,
    /// Its audio flows.
    Active,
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

    /// The verbs with which another process goes on: the running streams and recording, the current verb from its beginning, and the
    /// remaining ones. The caller's keys and words are never saved, so a `<Gather>` asks again.
    #[must_use]
    pub fn save(&self, now: Instant) -> Vec<Verb> {
        let mut verbs = Vec::from_iter(self.is_screening.then_some(Verb::Screen));
        verbs.extend(self.streams.side_streams().cloned().map(Verb::Start));
        verbs.extend(self.recording.clone().map(Verb::StartRecording));
        if let Some(target) = &self.replacement {
            verbs.extend([Verb::Redirect(target.clone()), Verb::End]);
            return verbs;
        }
        match &self.step {
            Step::None => {}
            Step::Fetching(verb) => verbs.extend([Verb::clone(verb), Verb::End]),
            Step::Connected { stream, action, .. } => {
                verbs.extend(self.streams.get(*stream).map(|stream| Verb::Connect {
                    stream: stream.clone(),
                    action: action.clone(),
                }));
            }
            Step::Conversing(conversing) => verbs.push(conversing.to_verb()),
            Step::Playing(playback) => verbs.extend(playback.remaining().map(Verb::from)),
            Step::Gathering(gathering) => verbs.push(Verb::Gather(gathering.verb.clone())),
            Step::Recording(voicemail) => verbs.push(Verb::Record(voicemail.verb.clone())),
            Step::Dialling(dialling) => verbs.push(Verb::Dial(dialling.verb.clone())),
            Step::Conferring(conferring) => verbs.push(Verb::Conference(conferring.verb.clone())),
            Step::Referring(refer) => verbs.push(Verb::Refer(refer.clone())),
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
        matches!(self.step, Step::Dialling(_))
    }

    /// Whether the menu of the call's rule waits for a key.
    #[must_use]
    pub fn is_in_menu(&self) -> bool {
        matches!(&self.step, Step::Gathering(gathering) if !gathering.verb.menu_keys.is_empty())
    }

    /// Whether the pending [`Action::Fetch`] is for verbs that an API client has named. If it fails, the present verbs go on.
    #[must_use]
    pub fn awaits_replacement(&self) -> bool {
        self.replacement.is_some()
    }

    /// Whether the call is a callee that hears its screening, so that its keys are not for its caller.
    #[must_use]
    pub fn is_screening(&self) -> bool {
        self.is_screening
    }

    /// Gives the call its first verbs or streams, or changes them for an API client.
    ///
    /// # Errors
    /// [`ScriptError`]. Nothing is changed then.
    pub fn change(&mut self, change: ScriptChange) -> Result<(), ScriptError> {
        match change {
            ScriptChange::Replace(document) => match &document.verbs[..] {
                [Verb::Redirect(target)] if self.has_party() => {
                    self.replacement = Some(target.clone());
                    self.actions
                        .push_back(Action::Fetch(target.clone(), Trigger::Redirect));
                }
                _ => self.replace(document),
            },
            ScriptChange::AddStream(stream) => self.streams.add_side(stream, false)?,
            ScriptChange::RemoveStream(name) => {
                let id = self.streams.find(&name).ok_or(ScriptError::UnknownStream)?;
                self.streams.stop(id, &mut self.actions);
                if self.is_connected_to(id) {
                    self.interrupt();
                }
            }
            ScriptChange::StartRecording(_) if self.answer != Answer::Active => {
                return Err(ScriptError::NotInProgress);
            }
            ScriptChange::StartRecording(_) if self.recording.is_some() => {
                return Err(ScriptError::AlreadyRecorded);
            }
            ScriptChange::StartRecording(spec) => self.start_recording(spec),
        }
        Ok(())
    }

    /// Ends the script with its call, and returns the last actions. Among them is the request to the `action` of a running
    /// `<Dial>`, `<Refer>`, `<Record>` or `<ConversationRelay>`.
    #[must_use]
    pub fn finish(mut self) -> Vec<Action> {
        // The call may end during a take-over, before the saved verbs run again.
        if self.is_resuming {
            let running = self.verbs.iter().find(|verb| !is_saved_first(verb));
            self.actions.extend(running.and_then(report_of_saved));
        }
        self.report_interruption(true);
        self.interrupt();
        self.actions.into()
    }

    /// The next instant at which [`Self::poll_action`] must run.
    #[must_use]
    pub fn poll_timeout(&self) -> Option<Instant> {
        self.step.poll_timeout()
    }

    /// Runs the verbs that are due, and returns the next action to carry out.
    pub fn poll_action(&mut self, now: Instant) -> Option<Action> {
        loop {
            let action = self.actions.pop_front();
            let action = action.or_else(|| self.streams.start_next(self.answer == Answer::Active));
            if action.is_some() {
                return action;
            }
            if !matches!(self.step, Step::None) {
                self.advance(now);
                if self.actions.is_empty() && !matches!(self.step, Step::None) {
                    return None;
                }
            } else if self.answer != Answer::Active && self.verbs.front()?.needs_answer() {
                let former = std::mem::replace(&mut self.answer, Answer::Requested);
                return (former == Answer::Ringing).then_some(Action::Answer);
            } else {
                let verb = self.verbs.pop_front()?;
                self.run(verb, now);
            }
        }
    }

    /// Begins a verb.
    fn run(&mut self, verb: Verb, now: Instant) {
        self.note_verb(&verb);
        let is_continued = self.is_resuming;
        self.is_resuming &= is_saved_first(&verb);
        let follows_speech = std::mem::take(&mut self.follows_speech);
        if verb.needs_answer() {
            self.attend(true);
        }
        match verb {
            Verb::Connect { stream, action } => {
                self.attend(false);
                self.failure = None;
                self.step = Step::Connected {
                    stream: self.streams.add_connected(stream, is_continued),
                    action,
                    since: now,
                };
            }
            Verb::Conversation { settings, action } => {
                self.attend(true);
                self.failure = None;
                let conversing =
                    Conversing::new(*settings, action, is_continued, now, &mut self.actions);
                self.step = Step::Conversing(Box::new(conversing));
            }
            Verb::Start(stream) => {
                self.actions.push_back(Action::Answer);
                // `NameTaken` is ignored: a document may be fetched again while its stream is still running.
                if self.streams.add_side(stream, is_continued) == Err(ScriptError::TooManyStreams) {
                    self.actions
                        .push_back(Action::Notice(ReasonCode::TooManyStreams));
                }
            }
            // A stream that has ended by itself needs no stop.
            Verb::Stop(name) => {
                if let Some(id) = self.streams.find(&name) {
                    self.streams.stop(id, &mut self.actions);
                }
            }
            Verb::StartRecording(_) if self.recording.is_some() => {}
            Verb::StartRecording(spec) => self.start_recording(spec),
            Verb::StopRecording => {
                self.recording = None;
                self.actions
                    .push_back(Action::StopRecording(RecordingScope::Call));
            }
            Verb::Play(play) => self.play(Cue::Play(play)),
            Verb::SendKeys(keys) => {
                self.step = Step::PausingUntil(now + sending_time(&keys));
                self.fetches = 0;
                self.actions.push_back(Action::SendKeys(keys));
            }
            Verb::Gather(gather) => {
                self.step = Step::Gathering(Gathering::new(gather, follows_speech, now))
            }
            Verb::Record(record) => {
                self.failure = None;
                self.step = Step::Recording(Voicemail::new(record));
            }
            Verb::Dial(dial) => {
                self.attend(false);
                self.step = Step::Dialling(Dialling::new(dial, now, &mut self.actions));
            }
            Verb::Conference(conference) => {
                self.failure = None;
                // A bot that talks would stay behind in the call's former room.
                self.stop_talkers();
                let conferring = Conferring::new(conference, is_continued, now, &mut self.actions);
                self.step = Step::Conferring(Box::new(conferring));
            }
            Verb::Refer(refer) => {
                self.actions.push_back(Action::Refer(refer.clone()));
                self.step = Step::Referring(refer);
            }
            Verb::Pause(length) if self.failure.is_some() => {
                self.step = Step::PausingUntil(now + length.min(MAX_LAST_PAUSE));
            }
            Verb::Pause(length) => self.step = Step::PausingUntil(now + length),
            Verb::Reject(status) => self.end(status, ReasonCode::TwimlRejected),
            Verb::Redirect(target) => self.fetch(target, Trigger::Redirect),
            Verb::Continue(name) => self.leave_rule(Action::Continue(name)),
            Verb::LeaveMenu => self.leave_rule(Action::LeaveMenu(None)),
            Verb::Unsupported => self.failure = Some(ReasonCode::TwimlVerbSkipped),
            Verb::Screen => self.set_screening(true),
            Verb::End if self.is_screening => self.set_screening(false),
            Verb::Hangup | Verb::End => self.hang_up(),
        }
    }

    fn note_verb(&mut self, verb: &Verb) {
        let is_url = matches!(verb, Verb::Redirect(_)) && std::mem::take(&mut self.is_url_next);
        // Prompts are noted by their `Playback`, which also has those that follow or are nested.
        if !is_url && !matches!(verb, Verb::Play(_)) {
            self.actions.extend(verb.element().map(Action::NoteVerb));
        }
    }

    /// Forgets the remaining verbs, and notes them as not reached.
    fn leave_document(&mut self) {
        let unreached = self
            .verbs
            .drain(..)
            .filter_map(|verb| verb.element())
            .take(MAX_UNREACHED)
            .map(Action::NoteUnreached);
        self.actions.extend(unreached);
    }

    /// Plays a prompt together with the prompts that follow it, so that each text is prepared during the one before.
    fn play(&mut self, first: Cue) {
        let more = self
            .verbs
            .iter()
            .take_while(|verb| matches!(verb, Verb::Play(_)))
            .count();
        let others = self.verbs.drain(..more).filter_map(Verb::into_cue);
        self.step = Step::Playing(Playback::new([first].into_iter().chain(others)));
    }

    /// Lets the running verb go on, and ends it if its time is over.
    fn advance(&mut self, now: Instant) {
        let actions = &mut self.actions;
        let is_over = match &mut self.step {
            Step::Conversing(conversing) => {
                let has_audio = self.answer == Answer::Active && !self.is_held;
                conversing.advance(has_audio, now, actions)
            }
            Step::Playing(playback) => playback.advance(now, actions),
            Step::Gathering(gathering) => gathering.advance(now, actions),
            Step::Recording(voicemail) => voicemail.advance(now, actions),
            Step::Conferring(conferring) => conferring.advance(now, actions),
            Step::Dialling(_) | Step::PausingUntil(_) => {
                self.poll_timeout().is_some_and(|end| end <= now)
            }
            Step::None | Step::Fetching(_) | Step::Connected { .. } | Step::Referring(_) => false,
        };
        if is_over {
            self.complete(None, now);
        }
    }

    /// Ends the running verb by its own rules, which may name a key.
    fn complete(&mut self, key: Option<char>, now: Instant) {
        match self.take_step() {
            Step::Playing(_)
                if self
                    .verbs
                    .front()
                    .is_some_and(|next| matches!(next, Verb::Hangup | Verb::End)) =>
            {
                self.step = Step::PausingUntil(now + LAST_WORD_DELAY);
            }
            Step::Conversing(conversing) => self.complete_conversation(&conversing, now),
            Step::Gathering(gathering) => self.complete_gather(gathering),
            Step::Recording(voicemail) => {
                // As at Twilio, silence alone is no message.
                let has_message = voicemail.has_speech() || key.is_some();
                if let Some(target) = voicemail.verb.action.filter(|_| has_message) {
                    self.fetches = 0;
                    self.fetch(
                        target,
                        Trigger::Record(key.map(String::from).unwrap_or_default().into()),
                    );
                }
            }
            Step::Dialling(dialling) => self.complete_dial(&dialling, DialOutcome::Canceled, now),
            Step::Conferring(conferring) => {
                self.complete_conference(&conferring, DialOutcome::Answered, now)
            }
            Step::None | Step::Fetching(_) | Step::Connected { .. } => {}
            Step::Playing(_) | Step::Referring(_) | Step::PausingUntil(_) => {}
        }
    }

    fn complete_conversation(&mut self, conversing: &Conversing, now: Instant) {
        let outcome = conversing.outcome();
        match outcome.end.failure() {
            Some(reason) => self.note_failure(reason),
            None => self.note_conversation(outcome.since, now),
        }
        let trigger = Trigger::Conversation(outcome);
        let action = conversing.action().clone();
        if self.await_replacement() {
            self.actions
                .extend(action.map(|target| Action::Notify(target, trigger)));
        } else if let Some(target) = action {
            self.fetch(target, trigger);
            // The hand-off data is not saved, and the `action` cannot do without it.
            if let Step::Fetching(again) = &mut self.step {
                **again = conversing.to_verb();
            }
        } else if self.failure.is_some() && !self.verbs.iter().any(Verb::is_audible) {
            self.hang_up();
        } else {
            self.shorten_last_pauses();
        }
    }

    /// Shortens the pauses that nothing audible follows.
    fn shorten_last_pauses(&mut self) {
        for verb in self
            .verbs
            .iter_mut()
            .rev()
            .take_while(|verb| !verb.is_audible())
        {
            if let Verb::Pause(length) = verb {
                *length = MAX_LAST_PAUSE.min(*length);
            }
        }
    }

    /// Ends the verbs without ending the call, which gets those of its next rule.
    fn leave_rule(&mut self, action: Action) {
        self.leave_document();
        self.attend(false);
        self.actions.push_back(action);
    }

    fn complete_gather(&mut self, gathering: Gathering) {
        if let Some(key) = gathering.menu_choice() {
            // Otherwise the timeline would list the menu's repetitions as verbs that were not reached.
            self.verbs.clear();
            self.leave_rule(Action::LeaveMenu(Some(key)));
        } else if let Some((target, trigger)) =
            gathering.verb.action.clone().zip(gathering.trigger())
        {
            self.fetch(target, trigger);
            if let Step::Fetching(again) = &mut self.step {
                **again = Verb::Gather(gathering.verb);
            }
        }
    }

    /// `unconnected` is the outcome unless the parties have heard each other.
    fn complete_dial(&mut self, dialling: &Dialling, unconnected: DialOutcome, now: Instant) {
        match dialling.connected_at() {
            Some(since) => {
                self.failure = None;
                self.note_conversation(since, now);
            }
            None => self.note_failure(ReasonCode::DialFailed),
        }
        self.after_party(
            dialling.verb.options.action.clone(),
            dialling.trigger(unconnected),
        );
    }

    fn complete_conference(&mut self, conferring: &Conferring, outcome: DialOutcome, now: Instant) {
        self.note_conversation(conferring.entered_at, now);
        if outcome == DialOutcome::Failed {
            self.note_failure(ReasonCode::DialFailed);
        }
        self.after_party(
            conferring.verb.options.action.clone(),
            Trigger::Dial(outcome, None, None),
        );
        // A call that ends now needs no other room, and its record then names the conference.
        if matches!(self.actions.back(), Some(Action::End { .. })) {
            self.actions
                .retain(|action| *action != Action::LeaveConference);
        }
    }

    fn complete_refer(&mut self, refer: Refer, outcome: ReferOutcome, now: Instant) {
        let trigger = Trigger::Refer(outcome, refer.statuses);
        // Without its end, the document was dropped: the call has moved, as it does to the phone of an account.
        let has_moved = self.verbs.is_empty();
        if outcome != ReferOutcome::Answered && !has_moved {
            self.note_failure(ReasonCode::ReferFailed);
            return self.after_party(refer.action, trigger);
        }
        self.actions
            .extend(refer.action.map(|target| Action::Notify(target, trigger)));
        if !has_moved {
            // The transfer ends the call within a second. These verbs do it if another gateway takes the call over first.
            self.failure = None;
            self.leave_document();
            self.step = Step::PausingUntil(now + MAX_LAST_PAUSE);
            self.verbs.push_back(Verb::End);
        }
    }

    /// Asks the `action` of a `<Dial>` or `<Refer>`, or ends a call that has nothing left to hear.
    fn after_party(&mut self, action: Option<Target>, trigger: Trigger) {
        if self.await_replacement() {
            self.actions
                .extend(action.map(|target| Action::Notify(target, trigger)));
        } else if let Some(target) = action {
            self.fetch(target, trigger);
        } else if self.failure.is_none() && !self.verbs.iter().any(Verb::is_audible) {
            self.end(UNANSWERED_STATUS, ReasonCode::OtherPartyHangup);
        }
    }

    /// Ends the running verb, and goes on with those of an API client.
    fn replace(&mut self, document: Document) {
        self.report_interruption(false);
        self.interrupt();
        self.is_resuming = false;
        self.fetches = 0;
        self.failure = None;
        self.is_url_next = matches!(
            document.verbs[..],
            [Verb::Redirect(_)] | [Verb::Screen, Verb::Redirect(_)]
        );
        self.load(document);
    }

    /// After the caller's party has left, makes a pending replacement the running verb. Returns whether there is one.
    fn await_replacement(&mut self) -> bool {
        let Some(target) = self.replacement.take() else {
            return false;
        };
        self.verbs.clear();
        self.failure = None;
        self.step = Step::Fetching(Box::new(Verb::Redirect(target)));
        true
    }

    fn cancel_replacement(&mut self) {
        if self.replacement.take().is_some() {
            self.actions.push_back(Action::CancelFetch);
        }
    }

    /// Replaces the remaining verbs.
    fn load(&mut self, mut document: Document) {
        if self.is_screening && !document.verbs.iter().all(Verb::may_screen) {
            document.verbs.retain(Verb::may_screen);
            document.skipped.push(Skipped::in_screening());
        }
        self.actions
            .extend(document.skipped.into_iter().map(Action::Skip));
        self.verbs = document.verbs.into();
        self.verbs.push_back(Verb::End);
    }

    fn fetch(&mut self, target: Target, trigger: Trigger) {
        if self.fetches == MAX_FETCHES {
            // An application that asks again because this node cannot serve it has made no mistake.
            let cause = self.failure.filter(|reason| reason.blame() == Blame::Node);
            return self.fail(cause.unwrap_or(ReasonCode::TwimlLoop));
        }
        self.fetches += 1;
        self.leave_document();
        self.step = Step::Fetching(Box::new(Verb::Redirect(target.clone())));
        self.actions.push_back(Action::Fetch(target, trigger));
    }

    fn start_recording(&mut self, spec: RecordingSpec) {
        if self.answer == Answer::Active {
            self.actions.push_back(Action::StartRecording(
                RecordingScope::Call,
                Box::new(spec.clone()),
            ));
        }
        self.recording = Some(spec);
    }

    /// Tells the `action` of the running verb that it is cut short. Applications log and bill their calls there.
    fn report_interruption(&mut self, has_call_ended: bool) {
        let (action, trigger) = match &self.step {
            Step::Dialling(dialling) => (
                &dialling.verb.options.action,
                dialling.trigger(DialOutcome::Canceled),
            ),
            Step::Conferring(conferring) => (
                &conferring.verb.options.action,
                Trigger::Dial(DialOutcome::Answered, None, None),
            ),
            Step::Referring(refer) => {
                let outcome = if has_call_ended {
                    refer.statuses.outcome_at_hangup()
                } else {
                    ReferOutcome::Canceled
                };
                (&refer.action, Trigger::Refer(outcome, refer.statuses))
            }
            Step::Conversing(conversing) => (
                conversing.action(),
                Trigger::Conversation(conversing.outcome()),
            ),
            Step::Recording(voicemail) if voicemail.has_begun() => {
                (&voicemail.verb.action, Trigger::Record("hangup".into()))
            }
            // The beep is repeated after a take-over, so the caller may have left a message before it.
            Step::Recording(voicemail) => {
                let Some(url) = voicemail.verb.recording_url.clone() else {
                    return;
                };
                (&voicemail.verb.action, Trigger::SavedRecord(url))
            }
            Step::None | Step::Fetching(_) | Step::Connected { .. } | Step::PausingUntil(_) => {
                return;
            }
            Step::Playing(_) | Step::Gathering(_) => return,
        };
        let notification = action.clone().map(|target| Action::Notify(target, trigger));
        // First, so that the request names a recording that has ended.
        self.take_step();
        self.actions.extend(notification);
    }

    /// Ends the current verb, and forgets the remaining ones.
    fn interrupt(&mut self) {
        self.cancel_replacement();
        self.verbs.clear();
        self.take_step();
    }

    /// Takes the running verb, and releases all that it uses.
    fn take_step(&mut self) -> Step {
        let mut step = std::mem::take(&mut self.step);
        let actions = &mut self.actions;
        if let Some(playback) = step.playback() {
            playback.stop(actions);
        }
        if matches!(step, Step::Recording(_))
            || step.dial_recording().is_some_and(|spec| spec.is_some())
        {
            actions.push_back(Action::StopRecording(RecordingScope::Verb));
        }
        match &mut step {
            Step::Fetching(_) => actions.push_back(Action::CancelFetch),
            Step::Connected { stream, .. } => drop(self.streams.stop(*stream, actions)),
            Step::Conversing(conversing) => conversing.stop(actions),
            Step::Dialling(_) => actions.push_back(Action::CancelDial),
            Step::Conferring(conferring) => {
                conferring.leave(actions);
                actions.push_back(Action::LeaveConference);
            }
            Step::None | Step::Referring(_) | Step::PausingUntil(_) => {}
            Step::Gathering(gathering) => gathering.stop_listening(actions),
            Step::Playing(_) | Step::Recording(_) => {}
        }
        step
    }

    fn stop_talkers(&mut self) {
        for id in self.streams.talkers() {
            self.streams.stop(id, &mut self.actions);
        }
    }

    fn attend(&mut self, is_attending: bool) {
        if std::mem::replace(&mut self.is_attending, is_attending) != is_attending {
            self.actions.push_back(Action::Attend(is_attending));
        }
    }

    fn set_screening(&mut self, is_screening: bool) {
        self.is_screening = is_screening;
        self.actions.push_back(Action::Screen(is_screening));
    }

    /// Ends the call, or leaves it to its fallback if nothing has made up for a failed party.
    fn hang_up(&mut self) {
        let Some(reason) = self.failure.take() else {
            return self.end(UNANSWERED_STATUS, ReasonCode::BotFinished);
        };
        self.leave_document();
        self.attend(false);
        self.actions.push_back(Action::Fail(reason));
    }

    fn note_failure(&mut self, reason: ReasonCode) {
        self.failure = Some(reason);
        self.actions.push_back(Action::Notice(reason));
    }

    fn fail(&mut self, reason: ReasonCode) {
        self.note_failure(reason);
        self.hang_up();
    }

    fn end(&mut self, status: u16, reason: ReasonCode) {
        self.leave_document();
        self.actions.push_back(Action::End { status, reason });
    }

    fn has_party(&self) -> bool {
        matches!(
            self.step,
            Step::Connected { .. } | Step::Conversing(_) | Step::Dialling(_)
        )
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
}

/// The request to the `action` of a verb that a former gateway was running when its call ended.
#[expect(
    clippy::wildcard_enum_match_arm,
    reason = "the other verbs report no hang-up"
)]
fn report_of_saved(verb: &Verb) -> Option<Action> {
    let (action, trigger) = match verb {
        Verb::Dial(dial) => {
            let outcome = if dial.answer.is_some() {
                DialOutcome::Completed
            } else {
                DialOutcome::Canceled
            };
            let trigger = Trigger::Dial(outcome, dial.answer.clone(), dial.response.clone());
            (&dial.options.action, trigger)
        }
        Verb::Conference(conference) => (
            &conference.options.action,
            Trigger::Dial(DialOutcome::Answered, None, None),
        ),
        Verb::Refer(refer) => (
            &refer.action,
            Trigger::Refer(refer.statuses.outcome_at_hangup(), refer.statuses),
        ),
        Verb::Conversation { action, .. } => (action, Trigger::SavedConversation),
        Verb::Record(record) => (
            &record.action,
            Trigger::SavedRecord(record.recording_url.clone()?),
        ),
        _ => return None,
    };
    Some(Action::Notify(action.clone()?, trigger))
}

/// Whether a saved script has this verb before the one that was running.
fn is_saved_first(verb: &Verb) -> bool {
    matches!(
        verb,
        Verb::Screen | Verb::Start(_) | Verb::StartRecording(_)
    )
}
