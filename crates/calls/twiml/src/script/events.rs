//! The events that a gateway reports to a script.

use std::time::{Duration, Instant};

use tandem_model::{ConferenceState, ConferenceStatus, ReasonCode};

use super::step::Step;
use super::{
    Action, Answer, ConversationEvent, DialOutcome, RecordingScope, Script, StreamEnd, StreamId,
    Trigger,
};
use crate::{DialAnswer, Document, ListenEvent, ReferOutcome, ReferStatuses, SipResponse, Verb};

/// A prompt that lasts this long counts as progress. So no loop of documents sends more than a few requests a second.
const MIN_PROMPT: Duration = Duration::from_millis(500);

/// Events of the call.
impl Script {
    /// The call is answered, and its audio flows.
    pub fn handle_active(&mut self) {
        if std::mem::replace(&mut self.answer, Answer::Active) != Answer::Active
            && let Some(spec) = self.recording.take()
        {
            self.start_recording(spec);
        }
    }

    /// The call is on hold, or is not. A conversation pauses meanwhile. May be repeated.
    pub fn handle_hold(&mut self, is_held: bool) {
        self.is_held = is_held;
    }

    /// The caller has pressed a key.
    pub fn handle_key(&mut self, key: char, now: Instant) {
        let is_over = match &mut self.step {
            Step::Gathering(gathering) if !gathering.accepts_keys() => false,
            Step::Gathering(gathering) => {
                self.fetches = 0;
                self.failure = None;
                gathering.handle_key(key, now, &mut self.actions)
            }
            Step::Recording(voicemail) => {
                voicemail.has_begun() && voicemail.verb.finish_keys.contains(key)
            }
            Step::Conversing(conversing) => {
                conversing.handle_key(key, now, &mut self.actions);
                false
            }
            Step::Dialling(dialling) => key == '*' && dialling.verb.options.ends_on_star,
            Step::Conferring(conferring) => key == '*' && conferring.verb.options.ends_on_star,
            Step::None | Step::Fetching(_) | Step::Connected { .. } => false,
            Step::Playing(_) | Step::Referring(_) | Step::PausingUntil(_) => false,
        };
        if is_over {
            self.complete(Some(key), now);
        }
    }

    /// The call has moved to another room, or to its fallback. Its verbs end, and so do the streams whose bots can
    /// speak. Streams that only listen stay, and so does its recording.
    pub fn handle_move(&mut self) {
        // The second party goes on in the old room, as after a warm transfer.
        let keeps_callee =
            matches!(&self.step, Step::Dialling(dialling) if dialling.verb.answer.is_some());
        if matches!(self.step, Step::Referring(_)) {
            // A transfer to an account moves the call before its outcome is known, and its `action` still gets that.
            self.verbs.clear();
        } else {
            self.interrupt();
        }
        self.actions.retain(|action| {
            *action != Action::LeaveConference && !(keeps_callee && *action == Action::CancelDial)
        });
        self.stop_talkers();
        self.attend(false);
    }

    /// The author of the verbs has lost its rights, so they end. The call stays in its room, with a
    /// callee that has answered or with its conference.
    pub fn handle_revocation(&mut self) {
        let mut has_work = !self.verbs.is_empty();
        self.cancel_replacement();
        self.verbs.clear();
        let options = match &mut self.step {
            Step::Dialling(dialling) if dialling.verb.answer.is_some() => {
                Some(&mut dialling.verb.options)
            }
            Step::Conferring(conferring) => Some(&mut conferring.verb.options),
            Step::None | Step::Fetching(_) | Step::Connected { .. } | Step::PausingUntil(_) => None,
            Step::Playing(_) | Step::Gathering(_) | Step::Recording(_) | Step::Dialling(_) => None,
            Step::Conversing(_) | Step::Referring(_) => None,
        };
        if let Some(options) = options {
            options.action = None;
        } else {
            has_work |= !matches!(self.step, Step::None);
            self.interrupt();
            self.attend(false);
        }
        self.actions.retain(|action| {
            !matches!(
                action,
                Action::Fetch(..) | Action::Dial(_) | Action::Refer(_) | Action::Continue(_)
            )
        });
        if has_work {
            self.actions.push_back(Action::Notice(ReasonCode::KeyEnded));
        }
    }
}

/// Results of actions.
impl Script {
    /// The result of [`Action::Fetch`].
    pub fn handle_document(&mut self, document: Result<Document, ReasonCode>, now: Instant) {
        if self.replacement.take().is_some() {
            return match document {
                Ok(document) if document.is_complete() => self.replace(document),
                Ok(document) => self
                    .actions
                    .extend(document.skipped.into_iter().map(Action::Skip)),
                Err(reason) => self.actions.push_back(Action::Notice(reason)),
            };
        }
        if let Step::Conferring(conferring) = &mut self.step {
            return conferring.handle_document(document.ok().map(|document| document.verbs), now);
        }
        if !matches!(self.step, Step::Fetching(_)) {
            return;
        }
        self.step = Step::None;
        match document {
            Ok(document) => self.load(document),
            Err(reason) => self.fail(reason),
        }
    }

    /// An event of [`Action::OpenConversation`].
    pub fn handle_conversation(&mut self, event: ConversationEvent, now: Instant) {
        let Step::Conversing(conversing) = &mut self.step else {
            return;
        };
        // The call is answered only now, so that a carrier can still try another route if the application is down.
        if matches!(event, ConversationEvent::Opened) && self.answer == Answer::Ringing {
            self.answer = Answer::Requested;
            self.actions.push_back(Action::Answer);
        }
        conversing.handle_event(event, now, &mut self.actions);
    }

    /// The sound of an [`Action::Play`] has been loaded, and begins.
    pub fn handle_prompt_start(&mut self, length: Duration, now: Instant) {
        if let Step::Conversing(conversing) = &mut self.step {
            conversing.handle_prompt_start(length, now, &mut self.actions);
        }
    }

    /// The result of [`Action::Play`]. A prompt that has failed is left out, as at Twilio.
    pub fn handle_prompt_end(&mut self, result: Result<(), ReasonCode>, now: Instant) {
        if let Step::Conversing(conversing) = &mut self.step {
            return conversing.handle_prompt_end(result, now, &mut self.actions);
        }
        let Some(playback) = self.step.playback() else {
            return;
        };
        // Apologies for a party that fails again and again are no progress.
        if playback.handle_prompt_end(result.is_err(), now) >= MIN_PROMPT && self.failure.is_none()
        {
            self.fetches = 0;
        }
        self.actions.extend(result.err().map(Action::Notice));
    }

    /// An event of [`Action::Listen`].
    pub fn handle_listening(&mut self, event: ListenEvent, now: Instant) {
        match event {
            ListenEvent::Text(_) => {
                self.fetches = 0;
                self.failure = None;
            }
            ListenEvent::Failed(reason) | ListenEvent::Unavailable(reason) => {
                self.actions.push_back(Action::Notice(reason))
            }
            ListenEvent::Began | ListenEvent::BargeIn | ListenEvent::Ended | ListenEvent::Empty => {
            }
        }
        if let Step::Conversing(conversing) = &mut self.step {
            conversing.handle_listening(event, now, &mut self.actions);
            // A voice must interrupt, also if its end is reported before the next poll.
            self.advance(now);
        } else if let Step::Gathering(gathering) = &mut self.step {
            let is_over = gathering.handle_listening(event, now, &mut self.actions);
            self.follows_speech = gathering.has_spoken_answer();
            // A question that cannot be answered is no progress, so its loop ends at the rule's fallback.
            self.failure = gathering.failure().or(self.failure);
            if is_over {
                self.complete(None, now);
            }
        }
    }

    /// The stream of an [`Action::StartStream`] has got this sid.
    pub fn handle_stream_sid(&mut self, id: StreamId, sid: &str) {
        self.streams.set_sid(id, sid);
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
        if self.await_replacement() {
            return;
        }
        let has_successor = action.is_some() || self.verbs.iter().any(Verb::is_audible);
        match end {
            // An API client that removes the bot has other plans for the caller, such as another agent. So the call
            // stays in its room.
            StreamEnd::Removed => return self.verbs.clear(),
            StreamEnd::Failed(reason) if !has_successor => return self.fail(reason),
            StreamEnd::Failed(reason) => self.note_failure(reason),
            StreamEnd::Finished => self.note_conversation(since, now),
        }
        match action {
            Some(target) => self.fetch(target, Trigger::Redirect),
            None => self.shorten_last_pauses(),
        }
    }

    /// [`Action::Dial`] or [`Action::Refer`] is refused, and so would all later ones be.
    pub fn handle_dial_limit(&mut self) {
        self.interrupt();
        self.fail(ReasonCode::TooManyDials);
    }

    /// The response that decides [`Action::Dial`]. It must precede the answer or the end.
    pub fn handle_dial_response(&mut self, response: SipResponse) {
        if let Step::Dialling(dialling) = &mut self.step {
            dialling.verb.response = Some(Box::new(response));
        }
    }

    /// A callee of [`Action::Dial`] has answered.
    pub fn handle_dial_answer(&mut self, answer: DialAnswer, now: Instant) {
        if let Step::Dialling(dialling) = &mut self.step {
            dialling.handle_answer(answer, now, &mut self.actions);
        }
    }

    /// The callee has passed its screening.
    pub fn handle_dial_acceptance(&mut self, now: Instant) {
        if let Step::Dialling(dialling) = &mut self.step {
            dialling.handle_acceptance(now, &mut self.actions);
        }
    }

    /// The call of [`Action::Dial`] has ended. `unconnected` is its outcome unless the parties have heard each other.
    pub fn handle_dial_end(&mut self, unconnected: DialOutcome, now: Instant) {
        if self.is_dialling()
            && let Step::Dialling(dialling) = self.take_step()
        {
            self.complete_dial(&dialling, unconnected, now);
        }
    }

    /// The state of [`Action::Refer`]. `outcome` is `None` while the transfer is pending. May be repeated.
    pub fn handle_refer(
        &mut self,
        statuses: ReferStatuses,
        outcome: Option<ReferOutcome>,
        now: Instant,
    ) {
        let Step::Referring(refer) = &mut self.step else {
            return;
        };
        refer.statuses = statuses;
        if let Some(outcome) = outcome
            && let Step::Referring(refer) = self.take_step()
        {
            self.complete_refer(*refer, outcome, now);
        }
    }

    /// The room shows this status of the call's conference. `None` if [`Action::JoinConference`] has failed.
    pub fn handle_conference(&mut self, status: Option<ConferenceStatus>, now: Instant) {
        let Step::Conferring(conferring) = &mut self.step else {
            return;
        };
        let state = status.as_ref().map(|status| status.state);
        if let Some(status) = status {
            conferring.handle_status(status, &mut self.actions);
        }
        let outcome = match state {
            Some(ConferenceState::Waiting | ConferenceState::Started) => return,
            Some(ConferenceState::Ended) => DialOutcome::Answered,
            Some(ConferenceState::Full) | None => DialOutcome::Failed,
        };
        if let Step::Conferring(conferring) = self.take_step() {
            self.complete_conference(&conferring, outcome, now);
        }
    }

    /// The caller of a `<Record>` has last spoken at this time.
    pub fn handle_speech(&mut self, at: Instant) {
        if let Step::Recording(voicemail) = &mut self.step {
            voicemail.handle_speech(at);
        }
    }

    /// A recording is paused or runs again, as it will after a take-over.
    pub fn handle_recording_pause(&mut self, scope: RecordingScope, is_paused: bool) {
        let spec = match (scope, &mut self.step) {
            (RecordingScope::Call, _) => self.recording.as_mut(),
            (RecordingScope::Verb, Step::Recording(voicemail)) => {
                Some(&mut voicemail.verb.recording)
            }
            (RecordingScope::Verb, step) => step.dial_recording().and_then(Option::as_mut),
        };
        if let Some(spec) = spec {
            spec.is_paused = is_paused;
        }
    }

    /// The `RecordingUrl` of the recording that a running `<Record>` has begun.
    pub fn handle_message_url(&mut self, url: &str) {
        if let Step::Recording(voicemail) = &mut self.step {
            voicemail.verb.recording_url = Some(url.into());
        }
    }

    /// A recording has failed, or an API client has stopped it. It does not begin again after a take-over.
    pub fn handle_recording_end(&mut self, scope: RecordingScope, now: Instant) {
        match (scope, &mut self.step) {
            (RecordingScope::Call, _) => self.recording = None,
            (RecordingScope::Verb, Step::Recording(_)) => self.complete(None, now),
            (RecordingScope::Verb, step) => drop(step.dial_recording().map(Option::take)),
        }
    }
}
