//! Sends the text of a `<Record>` to its `transcribeCallback`, usually after the call has ended.

use bytes::Bytes;
use tandem_call_log::CallLog;
use tandem_model::{
    ApplicationStep, CallbackUrl, HttpMethod, PoolOwner, Residency, StepKind, Transcript,
};
use tandem_recorder::{LegRecording, Recorder, RecordingId};
use tandem_transcriber::{PendingMessage, TranscriptionError};
use tandem_twiml::Target;

use super::application::Application;
use super::fields;
use crate::call::options::CallProfile;
use crate::callbacks::{Fields, field};
use crate::services::Services;

/// Only a safeguard, because the transcriber bounds the length of a message. It is the limit of OpenAI's API.
const MAX_FILE_LEN: usize = 25_000_000;

type Outcome = Result<Option<Transcript>, TranscriptionError>;

/// The transcription of a message that is being recorded.
pub(super) struct MessageTranscription {
    /// After a rejection, the application still gets its callback, because some learn of a message only there.
    accepted: Result<PendingMessage, TranscriptionError>,
    residency: Residency,
    recorder: Recorder,
    callback: Callback,
}

struct Callback {
    url: CallbackUrl,
    fields: Fields,
    application: Application,
    calls: CallLog,
}

impl MessageTranscription {
    /// Notes a rejection at once, because the record of an ended call takes no notice. `None` on a node without a recorder.
    pub(super) fn new(
        url: CallbackUrl,
        owner: PoolOwner,
        application: Application,
        call: CallProfile<'_>,
        services: &Services,
    ) -> Option<Self> {
        let recorder = services.recordings.as_ref()?.recorder.clone();
        let residency = call.residency();
        let accepted = services
            .transcriber
            .accept_message(owner, &residency, services.speech_meter(call.id))
            .inspect_err(|error| services.notice(call.id, error.reason()));
        let callback = Callback {
            url,
            fields: fields::of_call(call, services),
            application,
            calls: services.plane.calls().clone(),
        };
        Some(Self {
            accepted,
            residency,
            recorder,
            callback,
        })
    }

    pub(super) fn bind_to(&mut self, residency: &Residency) {
        self.residency.clone_from(residency);
    }

    /// Transcribes a recording that is ending, in a task that may outlive the call. The callback gets its fields too.
    pub(super) fn start(mut self, recording: &LegRecording, recording_fields: Fields) {
        self.callback.fields.extend(recording_fields);
        let callbacks = self.callback.application.callbacks.clone();
        let task = self.run(recording.id(), recording.last_speech_at().is_some());
        callbacks.spawn("transcription of a message", task).detach();
    }

    async fn run(self, id: RecordingId, has_speech: bool) {
        let Self {
            accepted,
            residency,
            recorder,
            callback,
        } = self;
        // Also before a failure is reported, because the application may then download the file.
        let length = recorder
            .ended(id)
            .await
            .ok()
            .and_then(|ended| ended.length());
        let step = callback
            .application
            .timeline
            .begin_step(ApplicationStep::new(StepKind::Transcription));
        let outcome = match (accepted, length) {
            (Err(error), _) => Err(error),
            (Ok(_), None) => Err(TranscriptionError::NoRecording),
            // Many callers hang up after the beep, and recognisers invent words for silence.
            (Ok(_), Some(_)) if !has_speech => Ok(None),
            (Ok(message), Some(length)) => {
                let wav = async {
                    recorder
                        .read_up_to(id, MAX_FILE_LEN)
                        .await
                        .ok()
                        .map(Bytes::from)
                };
                Box::pin(message.transcribe(wav, length, &residency)).await
            }
        };
        step.finish(|step| callback.note(&outcome, step));
        callback.send(id, outcome).await;
    }
}

impl Callback {
    fn note(&self, outcome: &Outcome, step: &mut ApplicationStep) {
        match outcome {
            Ok(Some(transcript)) => {
                self.application.timeline.hide(transcript);
                step.detail = "found words in the message".into();
            }
            Ok(None) => step.detail = "found no words in the message".into(),
            Err(error) => {
                step.fail(error.step_error(), error);
                self.calls.update(&self.application.call, |record| {
                    record.notice(error.reason())
                });
            }
        }
    }

    async fn send(mut self, id: RecordingId, outcome: Outcome) {
        let status = if outcome.is_ok() {
            "completed"
        } else {
            "failed"
        };
        let transcript = outcome.unwrap_or_default();
        let record = self.calls.get(&self.application.call);
        let is_live = record.is_some_and(|record| record.times.ended.is_none());
        self.fields.extend([
            field(
                "CallStatus",
                if is_live { "in-progress" } else { "completed" },
            ),
            // A recording has one transcription, so both have the same digits.
            field("TranscriptionSid", id.to_sid().replacen("RE", "TR", 1)),
            field("TranscriptionStatus", status),
            field(
                "TranscriptionText",
                transcript.as_ref().map_or("", Transcript::reveal),
            ),
        ]);
        let target = Target {
            url: self.url,
            method: HttpMethod::Post,
        };
        let request = self.application.request(target, self.fields);
        Box::pin(request.notify(&self.application.callbacks)).await;
    }
}
