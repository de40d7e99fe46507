//! Records the steps of a call's application: all of them in its trace, and the failures also in its record.

mod spoken_words;

use std::time::Instant;

use tandem_call_log::CallLog;
use tandem_model::{ApplicationStep, CallId, Digits, HttpMethod, StepKind, Transcript, WebhookUrl};
use tandem_sip_trace::{Capture, TimelineWriter};

pub(crate) use self::spoken_words::SpokenWords;

/// The timeline of one call. It works on any thread, and may outlive the call.
#[derive(Clone)]
pub(crate) struct Timeline {
    call: CallId,
    calls: CallLog,
    /// `None` if the call has no trace.
    trace: Option<TimelineWriter>,
    digits: Digits,
    words: SpokenWords,
}

/// A request that is under way. If it is dropped, as when the caller hangs up on a slow server, it is recorded as abandoned.
pub(crate) struct PendingStep {
    timeline: Timeline,
    step: ApplicationStep,
    since: Instant,
    is_finished: bool,
}

impl Timeline {
    pub(crate) fn new(
        call: &CallId,
        sip_call_id: &[u8],
        calls: &CallLog,
        capture: &Capture,
    ) -> Self {
        Self {
            call: call.clone(),
            calls: calls.clone(),
            trace: capture.timeline(sip_call_id, call.project()),
            digits: Digits::Shown,
            words: SpokenWords::default(),
        }
    }

    pub(crate) fn with_digits(self, digits: Digits) -> Self {
        Self { digits, ..self }
    }

    pub(crate) fn with_words(self, words: SpokenWords) -> Self {
        Self { words, ..self }
    }

    /// Keeps these words out of all later steps of the call. Call it before the application learns them.
    pub(crate) fn hide(&self, transcript: &Transcript) {
        self.words.add(transcript);
    }

    /// The step as it may be stored or logged.
    pub(crate) fn redacted(&self, step: ApplicationStep) -> ApplicationStep {
        self.words.removed_from(step).redacted(self.digits)
    }

    /// Stores a step without its secrets.
    pub(crate) fn add(&self, step: ApplicationStep) {
        let step = self.redacted(step);
        self.update_record(&step);
        if let Some(trace) = &self.trace {
            trace.add(step, Instant::now());
        }
    }

    /// Adds a failure only to the record. An abandoned request adds itself to the trace, but too late for the record.
    pub(crate) fn add_to_record(&self, step: ApplicationStep) {
        self.update_record(&self.redacted(step));
    }

    fn update_record(&self, redacted: &ApplicationStep) {
        let Some(reason) = redacted.reason else {
            return;
        };
        self.calls.update(&self.call, |record| {
            // The script never learns of this failure if the fallback URL responds, or if the caller hangs up.
            if redacted.kind == StepKind::VoiceUrl {
                record.notice(reason);
            }
            record.details.application.add_failure(redacted.clone());
        });
    }

    /// Begins to time a request.
    pub(crate) fn begin(
        &self,
        kind: StepKind,
        method: HttpMethod,
        url: &WebhookUrl,
    ) -> PendingStep {
        self.begin_step(ApplicationStep {
            method: Some(method),
            url: url.as_str().into(),
            ..ApplicationStep::new(kind)
        })
    }

    /// Begins to time any step.
    pub(crate) fn begin_step(&self, step: ApplicationStep) -> PendingStep {
        PendingStep {
            timeline: self.clone(),
            step,
            since: Instant::now(),
            is_finished: false,
        }
    }
}

impl PendingStep {
    /// Records the request, with the outcome that `describe` writes into it. Returns the result of `describe`.
    pub(crate) fn finish<T>(mut self, describe: impl FnOnce(&mut ApplicationStep) -> T) -> T {
        self.is_finished = true;
        self.record(describe)
    }

    fn record<T>(&self, describe: impl FnOnce(&mut ApplicationStep) -> T) -> T {
        let mut step = self.step.clone();
        step.duration = self.since.elapsed();
        let result = describe(&mut step);
        self.timeline.add(step);
        result
    }
}

impl Drop for PendingStep {
    fn drop(&mut self) {
        if !self.is_finished {
            self.record(ApplicationStep::abandon);
        }
    }
}
