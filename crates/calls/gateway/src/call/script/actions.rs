//! Carries out the actions of a script.

use std::sync::Arc;
use std::time::Instant;

use tandem_call::Input;
use tandem_model::{ApplicationStep, PoolOwner, ReasonCode, StepKind, StreamSpec};
use tandem_telemetry::instruments;
use tandem_twiml::{
    Action, Conversation, ConversationEvent, ListenSpec, Prompt, RecordingScope, RecordingSpec,
    Skipped, StreamEnd, StreamId, Target, Trigger,
};

use super::conversation::{ConversationCall, ConversationSocket};
use super::listening::Recognition;
use super::prompts::Listener;
use super::transcription::MessageTranscription;
use super::webhook::Expected;
use super::{Running, ScriptRunner, fields, recordings, streams};
use crate::call::Side;
use crate::callbacks::Fields;

/// The fewest keys of a `<Gather>` that count as a secret: the security code of a card has three. A choice in a menu has fewer.
const MIN_SECRET_KEYS: usize = 3;

impl ScriptRunner<'_> {
    /// Returns the resulting input for the call's state machine.
    pub(in crate::call) fn carry_out(&mut self, action: Action) -> Option<Input> {
        match action {
            Action::Fetch(target, trigger) => self.fetch(target, &trigger),
            Action::Notify(target, trigger) => self.notify(target, &trigger),
            Action::CancelFetch => self.script.running().webhook.cancel(),
            Action::StartStream {
                id,
                stream,
                is_continued,
            } => self.start_stream(id, *stream, is_continued),
            Action::StopStream(id) => self.script.running().streams.stop(id),
            Action::OpenConversation(settings) => self.open_conversation(*settings),
            Action::ReportConversation(report) => {
                if let Some(socket) = &self.script.running().conversation {
                    socket.send(report);
                }
            }
            Action::CloseConversation => self.script.running().conversation = None,
            Action::Prepare(prompt) => {
                let listener = self.listener();
                self.script
                    .running()
                    .prompter
                    .prepare(prompt, listener, self.services);
            }
            Action::Play {
                prompt,
                is_repeat,
                next,
            } => self.play(prompt, is_repeat, next),
            Action::StopPlaying => self
                .script
                .running()
                .prompter
                .stop(self.media, self.services),
            Action::Listen(spec) => self.listen(*spec),
            Action::StopListening => self
                .script
                .running()
                .listening
                .stop(self.media, self.services),
            Action::StartRecording(scope, spec) => self.start_recording(scope, *spec),
            Action::StopRecording(scope) => self.script.running().recordings.stop(scope),
            Action::ReportConference(report) => {
                let application = self.script.application(self.call, self.services);
                self.script
                    .running()
                    .conference
                    .report(*report, application);
            }
            Action::Answer => return Some(Input::AnswerRequested),
            Action::Notice(reason) => self.note(reason),
            Action::Skip(part) => self.note_skipped(&part),
            Action::NoteVerb(verb) => self.note_step(verb_step(StepKind::Verb, verb, "")),
            Action::NoteUnreached(verb) => {
                let cause = "not reached, because an earlier verb has left the document";
                self.note_step(verb_step(StepKind::Skipped, verb, cause));
            }
            Action::Fail(reason) => return Some(Input::BotFailed(reason)),
            Action::End { status, reason } => return Some(Input::End { status, reason }),
            // These concern other parts, calls or rooms, so `drive.rs` has carried them out.
            Action::Dial(_)
            | Action::CancelDial
            | Action::Continue(_)
            | Action::LeaveMenu(_)
            | Action::Refer(_)
            | Action::Ringback(_)
            | Action::JoinConference(..)
            | Action::LeaveConference
            | Action::SendKeys(_)
            | Action::Screen(_)
            | Action::Attend(_) => {}
        }
        None
    }

    /// Asks the application for TwiML.
    fn fetch(&mut self, target: Target, trigger: &Trigger) {
        tracing::debug!(call = %self.call.id, url = ?target.url, "a script asks for TwiML");
        if matches!(trigger, Trigger::Gather(keys) if keys.len() >= MIN_SECRET_KEYS) {
            self.script.handle_secret();
        }
        let fields = self.webhook_fields(trigger);
        let request = self
            .script
            .application(self.call, self.services)
            .request(target, fields);
        let fallback = self.call.voice_policy().and_then(|policy| {
            Some(Target {
                url: policy.fallback_url?,
                method: policy.fallback_method,
            })
        });
        let expected = if *trigger == Trigger::Wait {
            Expected::TwimlOrAudio
        } else {
            Expected::Twiml { fallback }
        };
        let webhook = &mut self.script.running().webhook;
        webhook.send(request, expected, self.call.slot, self.node);
    }

    fn notify(&mut self, target: Target, trigger: &Trigger) {
        let fields = self.webhook_fields(trigger);
        self.script
            .application(self.call, self.services)
            .notify(target, fields);
    }

    fn webhook_fields(&mut self, trigger: &Trigger) -> Fields {
        let running = self.script.running();
        let has_ended = running.has_call_ended;
        let recording = running.recordings.take_result();
        let of_call = fields::of_webhook(self.call, has_ended, self.services);
        // A lost call may be given up long after its end, and nobody must be billed for that time.
        let call_time = self
            .ended
            .unwrap_or_else(|| self.clock.time_at(Instant::now()));
        [
            of_call,
            fields::of_trigger(trigger, call_time, self.now),
            fields::of_callee(trigger, self.call, self.services),
            recording,
        ]
        .concat()
    }

    fn start_stream(&mut self, id: StreamId, stream: StreamSpec, is_continued: bool) {
        let key = self.script.owner(self.call).key;
        let application = self.script.application(self.call, self.services);
        let leg = self.media.leg();
        let request = leg.and_then(|leg| {
            streams::request(self.call, stream, leg, key, is_continued, self.services)
        });
        let running = self.script.running();
        match request {
            Some(request) => {
                let sid =
                    running
                        .streams
                        .start(id, request, application, self.call.slot, self.node);
                running.script.handle_stream_sid(id, &sid);
            }
            None => {
                let end = StreamEnd::Failed(ReasonCode::Internal);
                running.script.handle_stream_end(id, end, self.now);
            }
        }
    }

    fn open_conversation(&mut self, settings: Conversation) {
        let meter = self.services.speech_meter(self.call.id);
        // Without a recogniser the application would greet the caller, and then never hear a word.
        if let Err(error) = self
            .services
            .transcriber
            .check(&self.call.residency(), &*meter)
        {
            let event = ConversationEvent::Failed(error.reason());
            return self
                .script
                .running()
                .script
                .handle_conversation(event, self.now);
        }
        let of_call = ConversationCall {
            slot: self.call.slot,
            application: self.script.application(self.call, self.services),
            key: self.script.owner(self.call).key,
            owner: self.pool_owner(),
            budget: Arc::clone(
                self.script
                    .running()
                    .conversation_budget
                    .get_or_insert_default(),
            ),
            fields: fields::of_webhook(self.call, false, self.services),
        };
        let socket = ConversationSocket::open(settings, of_call, self.node);
        let running = self.script.running();
        running
            .script
            .handle_conversation(ConversationEvent::Connecting(socket.sid().into()), self.now);
        running.conversation = Some(socket);
    }

    fn listener(&self) -> Listener {
        Listener {
            call: self.call.id.clone(),
            slot: self.call.slot,
            owner: self.pool_owner(),
            residency: self.call.info.residency.clone(),
            timeline: self.script.timeline(self.call, self.services),
        }
    }

    fn play(&mut self, prompt: Prompt, is_repeat: bool, next: Option<Prompt>) {
        let listener = self.listener();
        let prompter = &mut self.script.running().prompter;
        prompter.play(prompt, is_repeat, listener.clone(), self.media, self.node);
        if let Some(next) = next {
            prompter.prepare(next, listener, self.services);
        }
    }

    /// The API key or the rule, in whose share of the node's pools the work of a script counts.
    fn pool_owner(&self) -> PoolOwner {
        let key = self.script.owner(self.call).key;
        let owner = match self.call.side {
            Side::Inbound(inbound) if key.is_empty() => inbound.rule.id.as_str(),
            Side::Inbound(_) | Side::Outbound(_) => &key,
        };
        self.call.id.project().pool_owner(owner)
    }

    fn listen(&mut self, spec: ListenSpec) {
        let recognition = Recognition {
            spec,
            meter: self.services.speech_meter(self.call.id),
            slot: self.call.slot,
            owner: self.pool_owner(),
            timeline: self.script.timeline(self.call, self.services),
        };
        self.script.running().listening.start(
            recognition,
            &self.call.info.residency,
            self.media,
            self.node,
        );
    }

    fn start_recording(&mut self, scope: RecordingScope, spec: RecordingSpec) {
        let announcement = self
            .node
            .config
            .recording_announcement
            .clone()
            .filter(|_| recordings::is_announced(&spec));
        if self.try_recording(scope, spec).is_none() {
            self.note(ReasonCode::RecordingFailed);
            self.script
                .running()
                .script
                .handle_recording_end(scope, self.now);
        } else if let Some(sound) = announcement {
            self.media
                .with_leg(self.services, |media, leg| media.announce(leg, sound));
        }
    }

    fn try_recording(&mut self, scope: RecordingScope, spec: RecordingSpec) -> Option<()> {
        let call = self.call;
        let services = self.services;
        let codec_rate = self.media.stream().map(|stream| stream.codec.sample_rate());
        let owner = self.pool_owner();
        let is_resumed = self.is_resumed;
        let leg = self.media.leg()?;
        let mut request =
            recordings::leg_request(&spec, leg, codec_rate, is_resumed, call, services)?;
        request.is_paused |= self.script.running().recordings.is_call_paused();
        let application = self.script.application(call, services);
        let callback = spec.transcribe_callback.clone();
        let Running {
            script, recordings, ..
        } = self.script.running();
        let recording_url =
            recordings.start(scope, spec, &request, application.clone(), call, self.node)?;
        if scope == RecordingScope::Verb {
            script.handle_message_url(&recording_url);
        }
        if let Some(url) = callback {
            let transcription = MessageTranscription::new(url, owner, application, call, services)?;
            recordings.transcribe_latest(transcription);
        }
        Some(())
    }

    fn note(&self, reason: ReasonCode) {
        instruments::script_fault(reason.code());
        self.services.notice(self.call.id, reason);
    }

    fn note_skipped(&self, part: &Skipped) {
        let step = ApplicationStep {
            line: part.line(),
            ..verb_step(StepKind::Skipped, &part.to_string(), part.cause())
        };
        let timeline = self.script.timeline(self.call, self.services);
        let name = timeline.redacted(step.clone()).element;
        tracing::debug!(call = %self.call.id, %name, "a part of the TwiML is skipped");
        timeline.add(step);
        self.services.plane.calls().update(self.call.id, |record| {
            record.details.application.add_skipped(name)
        });
        self.note(ReasonCode::TwimlVerbSkipped);
    }

    fn note_step(&self, step: ApplicationStep) {
        self.script.timeline(self.call, self.services).add(step);
    }
}

fn verb_step(kind: StepKind, element: &str, detail: &str) -> ApplicationStep {
    ApplicationStep {
        element: element.into(),
        detail: detail.into(),
        ..ApplicationStep::new(kind)
    }
}
