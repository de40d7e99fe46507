//! Explains the failures of a call's application: which request has failed, how, and what its author can do.
//!
//! The record keeps the failures that have a reason code. The trace, while it exists, adds the others.

use std::time::Duration;

use tandem_call_log::CallRecord;
use tandem_model::{ApplicationStep, ReasonCode, StepError, StepKind};
use tandem_sip_trace::{Captured, TraceEvent};
use tandem_wire::admin as wire;

/// Callers hang up during fast requests too, so a request that was abandoned sooner is not the application's failure.
const MIN_ABANDONED_WAIT: Duration = Duration::from_secs(3);

/// The notices for a part of the TwiML that has had no effect, the gravest first. None of them fails a call.
const SKIPPED_WORK: [ReasonCode; 16] = [
    ReasonCode::TranscriptionNotConfigured,
    ReasonCode::TranscriptionOutsideRegions,
    ReasonCode::TranscriptionForbidden,
    ReasonCode::TranscriptionLimit,
    ReasonCode::TranscriptionFailed,
    ReasonCode::TranscriptionTimeout,
    ReasonCode::TranscriptionBusy,
    ReasonCode::SpeechOutsideRegions,
    ReasonCode::SpeechForbidden,
    ReasonCode::SpeechLimit,
    ReasonCode::SpeechBusy,
    ReasonCode::SpeechFailed,
    ReasonCode::VoiceMissing,
    ReasonCode::TextNotSpoken,
    ReasonCode::TwimlVerbSkipped,
    ReasonCode::SsmlIgnored,
];

/// The failed steps of one call's application.
pub(super) struct ApplicationFailures<'a> {
    record: &'a CallRecord,
    /// All steps of the trace, oldest first.
    timeline: Vec<&'a ApplicationStep>,
}

impl<'a> ApplicationFailures<'a> {
    pub(super) fn new(record: &'a CallRecord, trace: Option<&'a Captured>) -> Self {
        let timeline = trace
            .into_iter()
            .flat_map(|trace| &trace.entries)
            .filter_map(|entry| match &entry.event {
                TraceEvent::Application(step) => Some(&**step),
                TraceEvent::Message(_) | TraceEvent::Media(_) => None,
            })
            .collect();
        Self { record, timeline }
    }

    /// Names each failed step, in the cause or in a notice.
    pub(super) fn amend(&self, answer: &mut wire::ExplainResponse) {
        for (notice, reason) in answer.notices.iter_mut().zip(&self.record.notices) {
            if let Some(explained) = self.explain(*reason) {
                *notice = explained;
            } else if let Some(place) = self.place(*reason) {
                notice.cause += &place;
            }
        }
        let failure = self.record.failure();
        if let Some(explained) = failure.and_then(|reason| self.explain(reason)) {
            // The sentences on routing go, because they name the rule's first URL, which may have worked.
            answer.cause = explained.cause;
            answer.remedy = explained.remedy;
            if self.has_used_fallback() {
                answer.cause += " The call has used its fallback URL.";
            }
            if let Some(end) = self.record.reason.filter(|end| Some(*end) != failure) {
                answer.cause += &format!(" The call ended later, with the reason {end}.");
            }
        } else {
            self.amend_without_request(answer);
        }
        let unexplained = self.steps().filter(|step| !self.has_reason_of(step));
        for step in unexplained.chain(self.unrecorded()) {
            answer.cause += &format!(" {}", sentence(step));
            if let (None, Some(remedy)) = (failure, remedy(step)) {
                remedy.clone_into(&mut answer.remedy);
            }
        }
    }

    /// For a call that no request of [`Self::steps`] has failed.
    fn amend_without_request(&self, answer: &mut wire::ExplainResponse) {
        if let Some(place) = self.record.reason.and_then(|reason| self.place(reason)) {
            answer.cause += &place;
        }
        let skipped = SKIPPED_WORK.iter().find_map(|reason| {
            answer
                .notices
                .iter()
                .find(|notice| notice.reason == reason.code())
        });
        // The remedy of an ordinary end is to do nothing, which would hide a notice that needs one.
        if let Some(failure) = self.record.failure() {
            if self.record.reason != Some(failure) {
                failure.remedy().clone_into(&mut answer.remedy);
            }
        } else if let Some(skipped) = skipped {
            answer.cause += &format!(" {}", skipped.cause);
            answer.remedy.clone_from(&skipped.remedy);
        }
    }

    fn has_used_fallback(&self) -> bool {
        self.timeline
            .iter()
            .rfind(|step| step.kind == StepKind::FallbackUrl)
            .is_some_and(|step| step.error.is_none())
    }

    /// Leaves out the routing callback, which is explained with the routing.
    fn steps(&self) -> impl Iterator<Item = &ApplicationStep> {
        self.record
            .details
            .application
            .failures()
            .iter()
            .filter(|step| step.kind != StepKind::RoutingCallback)
    }

    /// The latest failure of each kind that only the trace has, such as a status callback, or a request that was repeated.
    fn unrecorded(&self) -> Vec<&ApplicationStep> {
        let recorded = self.record.details.application.failures();
        let mut kinds: Vec<_> = recorded.iter().map(|step| step.kind).collect();
        let mut failures = Vec::new();
        for step in self.timeline.iter().copied().rev() {
            if has_failed(step) && !kinds.contains(&step.kind) {
                kinds.push(step.kind);
                failures.push(step);
            }
        }
        failures.reverse();
        failures
    }

    /// A further sentence that locates a mistake in TwiML whose request has succeeded.
    fn place(&self, reason: ReasonCode) -> Option<String> {
        if reason == ReasonCode::TwimlLoop {
            let url = &last_document(&self.timeline)?.url;
            return Some(format!(" The last document came from {url}."));
        }
        if reason == ReasonCode::BotFinished {
            return last_document(&self.timeline)
                .filter(|step| step.error.is_none() && step.document_bytes == 0)
                .map(|step| format!(" The response of {} was empty.", step.url));
        }
        if reason != ReasonCode::TwimlVerbSkipped {
            return None;
        }
        // A verb that was merely not reached has no line.
        let at = self
            .timeline
            .iter()
            .position(|step| step.kind == StepKind::Skipped && step.line.is_some())?;
        let step = self.timeline[at];
        let document =
            last_document(&self.timeline[..at]).map_or("the document", |request| &*request.url);
        Some(format!(
            " {} is in line {} of {document}: {}.",
            step.element, step.line?, step.detail
        ))
    }

    /// Whether the step has caused the call's failure or one of its notices.
    fn has_reason_of(&self, step: &ApplicationStep) -> bool {
        step.reason.is_some_and(|reason| {
            self.record.failure() == Some(reason) || self.record.notices.contains(&reason)
        })
    }

    /// `None` if no step has this reason. Two have it if the fallback URL has failed too.
    fn explain(&self, reason: ReasonCode) -> Option<wire::Notice> {
        let mut steps: Vec<_> = self
            .steps()
            .filter(|step| step.reason == Some(reason))
            .collect();
        // The request that has led to the fallback URL may have failed with another reason.
        if steps.first()?.kind == StepKind::FallbackUrl
            && let Some(page) = self
                .steps()
                .filter(|step| step.kind == StepKind::VoiceUrl)
                .last()
        {
            steps.insert(0, page);
        }
        // A connection that was closed for an invalid message only repeats that message's error.
        steps.dedup_by(|later, earlier| {
            later.kind == StepKind::BotClose && later.detail == earlier.detail
        });
        let first = steps.first()?;
        let sentences: Vec<_> = steps.iter().copied().map(sentence).collect();
        Some(wire::Notice {
            reason: reason.code().to_owned(),
            cause: sentences.join(" "),
            remedy: remedy(first).unwrap_or(first.reason?.remedy()).to_owned(),
        })
    }
}

fn has_failed(step: &ApplicationStep) -> bool {
    step.error
        .is_some_and(|error| error != StepError::Abandoned || step.duration >= MIN_ABANDONED_WAIT)
}

/// The latest request for TwiML.
fn last_document<'a>(steps: &[&'a ApplicationStep]) -> Option<&'a ApplicationStep> {
    steps
        .iter()
        .copied()
        .rfind(|step| matches!(step.kind, StepKind::VoiceUrl | StepKind::FallbackUrl))
}

fn sentence(step: &ApplicationStep) -> String {
    let summary = match step.kind {
        StepKind::VoiceUrl if step.reason == Some(ReasonCode::TwimlInvalid) => {
            "The response is not valid TwiML"
        }
        StepKind::VoiceUrl => "A request for TwiML failed",
        StepKind::FallbackUrl => "The fallback URL failed too",
        StepKind::StatusCallback => "A status callback failed",
        StepKind::RoutingCallback => "The routing callback failed",
        StepKind::AudioFile => "An audio file was not played",
        StepKind::BotConnect => "The WebSocket to the bot could not be opened",
        StepKind::BotMessage => "The bot sent an invalid message",
        StepKind::BotClose => "The WebSocket to the bot ended with an error",
        StepKind::Transcription => return format!("Speech was not recognised: {}.", step.detail),
        StepKind::Verb => "A verb failed",
        StepKind::Skipped => "A part of the TwiML was skipped",
    };
    format!("{summary}: {step}.")
}

/// `None` where the general remedy of the reason code says as much.
fn remedy(step: &ApplicationStep) -> Option<&'static str> {
    let is_connected_bot = matches!(step.kind, StepKind::BotMessage | StepKind::BotClose);
    Some(match step.error? {
        StepError::Closed if is_connected_bot => {
            "Check whether the bot has crashed, or a proxy has cut its connection. A bot that has finished must close its WebSocket with the code 1000."
        }
        _ if is_connected_bot => return None,
        error if step.kind == StepKind::Transcription => return transcription_remedy(error),
        StepError::Dns => "Correct the host name in the URL, or add the name to your DNS.",
        StepError::Refused => "Start your server, or correct the host and the port in the URL.",
        StepError::Unreachable => {
            "Check the host in the URL, and that your firewall admits the gateways."
        }
        StepError::Certificate => {
            "Give your server a current certificate for the host in the URL, from a CA that the gateway trusts, and let it send the whole chain."
        }
        StepError::Tls | StepError::Protocol => {
            "Check that the scheme and the port in the URL fit your server: https and wss use TLS, while http and ws do not."
        }
        StepError::Timeout | StepError::Abandoned => {
            "Let your server respond at once, and do slow work afterwards. If it never saw the request, check its firewall."
        }
        StepError::Closed => {
            "Check whether your server has crashed during the request, or a proxy has cut the connection."
        }
        StepError::Invalid if step.detail.contains("malformed entity reference") => {
            "Write each & in the document as &amp;, also in URLs."
        }
        StepError::Invalid if step.line == Some(1) && step.element.is_empty() => {
            "Respond with XML whose root is <Response>. Your server may have sent HTML, JSON or plain text."
        }
        StepError::Status => status_remedy(step.status?, step.kind),
        StepError::Forbidden
        | StepError::TooLong
        | StepError::Invalid
        | StepError::Unsigned
        | StepError::Busy => return None,
    })
}

/// A message may fail after its call has ended, when no notice can bring the remedy. The other errors name their own.
fn transcription_remedy(error: StepError) -> Option<&'static str> {
    match error {
        StepError::Timeout | StepError::Abandoned => {
            Some(ReasonCode::TranscriptionTimeout.remedy())
        }
        StepError::Dns
        | StepError::Refused
        | StepError::Unreachable
        | StepError::Certificate
        | StepError::Tls
        | StepError::Closed
        | StepError::Protocol
        | StepError::Status => Some(ReasonCode::TranscriptionFailed.remedy()),
        StepError::Forbidden
        | StepError::TooLong
        | StepError::Invalid
        | StepError::Unsigned
        | StepError::Busy => None,
    }
}

fn status_remedy(status: u16, kind: StepKind) -> &'static str {
    match (status, kind) {
        (401 | 403, StepKind::AudioFile) => {
            "Make the file public, or put valid credentials into its URL."
        }
        (401 | 403, _) => {
            "Check the credentials in the URL. If your server verifies signatures, it needs the secret of the signing API key, and the URL as Tandem requests it, before any proxy."
        }
        (404 | 410, StepKind::AudioFile) => {
            "Put the file at this URL, or correct the URL in <Play>."
        }
        (404 | 410, _) => "Correct the path in the URL, or add that route to your server.",
        (502..=504, _) => {
            "Check that your application runs behind its proxy or load balancer, and is not overloaded."
        }
        (500.., _) => "Look for the error in your server's own log, at the time of this request.",
        (_, StepKind::BotConnect) => {
            "Use the URL at which your bot accepts WebSockets, and let its proxy pass the Upgrade header on."
        }
        (300..=399, _) => {
            "Check that your server does not redirect in a loop, or use the final URL."
        }
        (405, _) => "Let your server accept this HTTP method at the URL.",
        _ => "Let your server respond to this request with a status of 2xx.",
    }
}
