//! Limits and bills a call's use of the speech recogniser and of speech servers.

use std::sync::Arc;
use std::time::Duration;

use tandem_call_log::RecordPin;
use tandem_control_plane::ControlPlane;
use tandem_model::{CallId, ReasonCode, SpeechLimits, SpeechUsage};
use tandem_prompts::SpeechMeter;
use tandem_transcriber::TranscriptionMeter;
use tandem_usage::{QuotaOwner, Usage};

/// It reads the limits for each request, so that a change reaches live calls. It may outlive its call.
pub(crate) struct CallMeter {
    call: CallId,
    plane: ControlPlane,
    usage: Arc<Usage>,
    _pin: RecordPin,
}

impl CallMeter {
    pub(crate) fn new(call: &CallId, plane: &ControlPlane, usage: &Arc<Usage>) -> Self {
        Self {
            call: call.clone(),
            plane: plane.clone(),
            usage: Arc::clone(usage),
            _pin: plane.calls().pin(call),
        }
    }

    fn check_with(
        &self,
        check: fn(SpeechLimits, SpeechUsage) -> Result<(), ReasonCode>,
    ) -> Result<(), ReasonCode> {
        let project = self.call.project();
        let Some(limits) = self.plane.limits_of(project) else {
            return Ok(());
        };
        let today = self.usage.totals(&QuotaOwner::Project(project)).speech;
        check(limits.speech, today).inspect_err(|reason| {
            tracing::debug!(call = %self.call, %reason, "a project's limits deny a request for speech");
        })
    }

    fn add(&self, usage: SpeechUsage) {
        let project = self.call.project();
        if !project.is_default() {
            self.usage.add_speech(project, usage);
        }
        self.plane.calls().add_speech_usage(&self.call, usage);
    }
}

impl TranscriptionMeter for CallMeter {
    fn check(&self) -> Result<(), ReasonCode> {
        self.check_with(SpeechLimits::check_transcription)
    }

    fn count(&self, audio: Duration) {
        self.add(SpeechUsage {
            transcription_ms: audio.as_millis().try_into().unwrap_or(u64::MAX),
            ..SpeechUsage::default()
        });
    }
}

impl SpeechMeter for CallMeter {
    fn check(&self) -> Result<(), ReasonCode> {
        self.check_with(SpeechLimits::check_speech)
    }

    fn count(&self, characters: usize) {
        self.add(SpeechUsage {
            speech_characters: characters as u64,
            ..SpeechUsage::default()
        });
    }
}
