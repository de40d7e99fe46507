//! Turns the caller's speech into events of the script.
//!
//! The call's media leg finds the utterances, and a task for each asks the recogniser. The leg reports none during a sensitive input.

use std::collections::VecDeque;
use std::sync::Arc;

use tandem_audio::{Endpointing, Utterance, VoiceEvent};
use tandem_model::{ApplicationStep, PoolOwner, ReasonCode, Residency, StepKind};
use tandem_rtp_io::{Media, UtteranceSink};
use tandem_sip_io::CommandSender;
use tandem_transcriber::{Transcriber, TranscriptionMeter, TranscriptionRequest, is_hallucination};
use tandem_twiml::{ListenEvent, ListenSpec};

use crate::call::media::CallMedia;
use crate::call::node::LocalNode;
use crate::callbacks::PendingCallback;
use crate::command::{GatewayCommand, ScriptEvent};
use crate::services::Services;
use crate::slot::Slot;
use crate::timeline::Timeline;

/// The most utterances of one call that are recognised at once. A further one fails. A caller who dictates single digits
/// says fewer within the default of `transcription.timeout`.
const MAX_REQUESTS: usize = 16;

/// The speech input of one call. Dropping it cancels its waiting requests, and ignores the results of the others.
#[derive(Default)]
pub(super) struct Listening {
    /// `None` while the script does not listen.
    recognition: Option<Arc<Recognition>>,
    /// Numbers the orders to the leg, because an event of a former one may already be in the mailbox.
    generation: u32,
    /// Numbers the requests, for the same reason.
    last_request: u32,
    events: EventQueue,
}

/// The settings with which the utterances of a call are recognised.
pub(super) struct Recognition {
    pub(super) spec: ListenSpec,
    pub(super) slot: Slot,
    pub(super) owner: PoolOwner,
    pub(super) meter: Arc<dyn TranscriptionMeter>,
    pub(super) timeline: Timeline,
}

/// Posts the events of a leg to its call.
struct Sink {
    generation: u32,
    slot: Slot,
    sender: CommandSender<GatewayCommand>,
}

/// Puts the results of concurrent requests into the order of their utterances.
#[derive(Default)]
struct EventQueue {
    due: VecDeque<ListenEvent>,
    is_speaking: bool,
    utterances: VecDeque<Outcome>,
}

enum Outcome {
    Awaited {
        request: u32,
        _task: PendingCallback,
    },
    Known(ListenEvent),
}

impl Listening {
    /// Begins to listen, or changes the settings.
    pub(super) fn start(
        &mut self,
        recognition: Recognition,
        residency: &Residency,
        media: &CallMedia,
        node: LocalNode<'_>,
    ) {
        if let Err(error) = node
            .services
            .transcriber
            .check(residency, &*recognition.meter)
        {
            return self
                .events
                .due
                .push_back(ListenEvent::Unavailable(error.reason()));
        }
        let endpointing = recognition.endpointing();
        let slot = recognition.slot;
        let former = self.recognition.replace(Arc::new(recognition));
        // A new order makes the leg drop the running utterance, which a change of the language must not do.
        if former.is_some_and(|former| former.endpointing() == endpointing) {
            return;
        }
        self.events.cancel_utterance();
        self.generation = self.generation.wrapping_add(1);
        let sink = Sink {
            generation: self.generation,
            slot,
            sender: node.command_sender.clone(),
        };
        media.with_leg(node.services, |media, leg| {
            media.listen(leg, endpointing, Arc::new(sink))
        });
    }

    pub(super) fn stop(&mut self, media: &CallMedia, services: &Services) {
        self.cancel();
        media.with_leg(services, Media::stop_listening);
    }

    /// Cancels the requests, and ignores the leg from now on.
    pub(super) fn cancel(&mut self) {
        self.recognition = None;
        self.events = EventQueue::default();
    }

    pub(super) fn is_active(&self) -> bool {
        self.recognition.is_some()
    }

    /// Takes the present `residency`, because a room can narrow it while the script listens.
    pub(super) fn handle_voice(
        &mut self,
        generation: u32,
        event: VoiceEvent,
        residency: &Residency,
        node: LocalNode<'_>,
    ) {
        let Some(recognition) = self
            .recognition
            .clone()
            .filter(|_| generation == self.generation)
        else {
            return;
        };
        match event {
            VoiceEvent::Began => self.events.begin_utterance(),
            VoiceEvent::BargeIn => self.events.due.push_back(ListenEvent::BargeIn),
            VoiceEvent::Cancelled => self.events.cancel_utterance(),
            VoiceEvent::Ended(utterance) => {
                let outcome = self.request(recognition, utterance, residency.clone(), node);
                self.events.end_utterance(outcome);
            }
        }
    }

    /// Ignores the result of a cancelled request.
    pub(super) fn handle_result(&mut self, request: u32, result: ListenEvent) {
        self.events.resolve(request, result);
    }

    pub(super) fn poll_event(&mut self) -> Option<ListenEvent> {
        self.events.pop()
    }

    fn request(
        &mut self,
        recognition: Arc<Recognition>,
        utterance: Utterance,
        residency: Residency,
        node: LocalNode<'_>,
    ) -> Outcome {
        if self.events.utterances.len() >= MAX_REQUESTS {
            return Outcome::Known(ListenEvent::Failed(ReasonCode::TranscriptionBusy));
        }
        self.last_request = self.last_request.wrapping_add(1);
        let request = self.last_request;
        let transcriber = node.services.transcriber.clone();
        let sender = node.command_sender.clone();
        let task = async move {
            let result = recognition.run(&utterance, &residency, &transcriber).await;
            ScriptEvent::Transcription(request, result).post(recognition.slot, &sender);
        };
        Outcome::Awaited {
            request,
            _task: node.services.callbacks.spawn("transcription", task),
        }
    }
}

impl Recognition {
    fn endpointing(&self) -> Endpointing {
        Endpointing {
            pause: self.spec.pause,
            max_length: self.spec.max_length,
            min_voice: self.spec.min_voice,
        }
    }

    /// Asks the recogniser, and notes the request in the timeline.
    async fn run(
        &self,
        utterance: &Utterance,
        residency: &Residency,
        transcriber: &Transcriber,
    ) -> ListenEvent {
        let request = TranscriptionRequest {
            samples: utterance.samples(),
            sample_rate: utterance.rate(),
            language: &self.spec.language,
            hints: &self.spec.hints,
            owner: &self.owner,
            meter: &self.meter,
            residency,
        };
        let millis = utterance.samples().len() as u64 * 1_000 / u64::from(utterance.rate());
        let step = self
            .timeline
            .begin_step(ApplicationStep::new(StepKind::Transcription));
        let result = transcriber.transcribe(request).await;
        step.finish(|step| match result {
            Ok(Some(transcript)) if utterance.is_doubtful() && is_hallucination(&transcript) => {
                step.detail = format!(
                    "found only a stock phrase in {millis} ms of audio without a clear voice"
                )
                .into();
                ListenEvent::Empty
            }
            Ok(Some(transcript)) => {
                self.timeline.hide(&transcript);
                step.detail = format!("found words in {millis} ms of audio").into();
                ListenEvent::Text(transcript)
            }
            Ok(None) => {
                step.detail = format!("found no words in {millis} ms of audio").into();
                ListenEvent::Empty
            }
            Err(error) => {
                step.fail(error.step_error(), &error);
                ListenEvent::Failed(error.reason())
            }
        })
    }
}

impl UtteranceSink for Sink {
    fn voice_event(&self, event: VoiceEvent) {
        ScriptEvent::Voice(self.generation, event).post(self.slot, &self.sender);
    }
}

impl EventQueue {
    fn begin_utterance(&mut self) {
        if !std::mem::replace(&mut self.is_speaking, true) {
            self.due.push_back(ListenEvent::Began);
        }
    }

    fn end_utterance(&mut self, outcome: Outcome) {
        self.is_speaking = false;
        self.due.push_back(ListenEvent::Ended);
        self.utterances.push_back(outcome);
    }

    fn cancel_utterance(&mut self) {
        if self.is_speaking {
            self.end_utterance(Outcome::Known(ListenEvent::Empty));
        }
    }

    fn resolve(&mut self, finished: u32, result: ListenEvent) {
        let awaited = self.utterances.iter_mut().find(
            |outcome| matches!(outcome, Outcome::Awaited { request, .. } if *request == finished),
        );
        if let Some(outcome) = awaited {
            *outcome = Outcome::Known(result);
        }
    }

    fn pop(&mut self) -> Option<ListenEvent> {
        while let Some(Outcome::Known(result)) = self.utterances.front() {
            self.due.push_back(result.clone());
            self.utterances.pop_front();
        }
        self.due.pop_front()
    }
}
