//! Asks an application for TwiML.

use std::time::{Duration, Instant};

use tandem_http_client::RequestError;
use tandem_model::{ApplicationStep, ReasonCode, StepError, StepKind};
use tandem_twiml::{Document, Target};

use crate::call::node::LocalNode;
use crate::callbacks::{CallbackError, Callbacks, FormRequest, Page, PendingCallback, field};
use crate::command::ScriptEvent;
use crate::slot::Slot;
use crate::timeline::Timeline;

/// Twilio's `ErrorCode` for a URL that has failed.
const RETRIEVAL_FAILURE: u32 = 11_200;
/// The same for invalid TwiML.
const PARSE_FAILURE: u32 = 12_100;
/// A caller who hangs up after waiting this long for a document has given up on the application.
const OVERDUE_AFTER: Duration = Duration::from_secs(3);

/// The response that a request should get.
pub(super) enum Expected {
    /// If the request fails, the same is sent to `fallback`.
    Twiml { fallback: Option<Target> },
    /// The `waitUrl` of a conference may be a file, which is no failure of the application.
    TwimlOrAudio,
}

/// The pending request of a call.
#[derive(Default)]
pub(super) struct VoiceWebhook {
    pending: Option<PendingCallback>,
    /// `None` without a pending request, and for a `waitUrl`, which may be a long file.
    awaited: Option<Awaited>,
    /// Numbers the requests, because the response to a cancelled one may already be in the mailbox.
    sequence: u32,
}

/// A document for which the caller waits.
struct Awaited {
    target: Target,
    timeline: Timeline,
    since: Instant,
}

impl VoiceWebhook {
    /// Sends a request. [`ScriptEvent::Document`] follows.
    pub(super) fn send(
        &mut self,
        request: FormRequest,
        expected: Expected,
        slot: Slot,
        node: LocalNode<'_>,
    ) {
        self.cancel();
        self.awaited = matches!(expected, Expected::Twiml { .. }).then(|| Awaited {
            target: request.target.clone(),
            timeline: request.timeline.clone(),
            since: Instant::now(),
        });
        let sequence = self.sequence;
        let sender = node.command_sender.clone();
        let callbacks = node.services.callbacks.clone();
        // The document is parsed by the task of the request, and not on the SIP thread.
        let task = async move {
            let document = match expected {
                Expected::Twiml { fallback } => fetch_twiml(request, fallback, &callbacks).await,
                Expected::TwimlOrAudio => fetch_wait_url(&request, &callbacks).await,
            };
            ScriptEvent::Document(sequence, document).post(slot, &sender);
        };
        self.pending = Some(node.services.callbacks.spawn("voice webhook", task));
    }

    /// Cancels the request of an ended call. Callers give up on a server that hangs before the request times out, so an
    /// overdue request counts as failed.
    pub(super) fn abandon(&mut self) {
        if let Some(awaited) = self.awaited.take()
            && awaited.since.elapsed() >= OVERDUE_AFTER
        {
            let mut step = ApplicationStep {
                method: Some(awaited.target.method),
                url: awaited.target.url.endpoint().as_str().into(),
                duration: awaited.since.elapsed(),
                reason: Some(ReasonCode::VoiceUrlFailed),
                ..ApplicationStep::new(StepKind::VoiceUrl)
            };
            step.abandon();
            awaited.timeline.add_to_record(step);
        }
        self.cancel();
    }

    pub(super) fn cancel(&mut self) {
        self.pending = None;
        self.awaited = None;
        self.sequence = self.sequence.wrapping_add(1);
    }

    /// Ends the pending request if it has this sequence number, and returns whether it has.
    pub(super) fn finish(&mut self, sequence: u32) -> bool {
        let is_awaited = sequence == self.sequence;
        if is_awaited {
            self.cancel();
        }
        is_awaited
    }
}

fn for_fallback(mut request: FormRequest, fallback: Target, reason: ReasonCode) -> FormRequest {
    let failed = std::mem::replace(&mut request.target, fallback);
    let code = if reason == ReasonCode::TwimlInvalid {
        PARSE_FAILURE
    } else {
        RETRIEVAL_FAILURE
    };
    request.fields.push(field("ErrorCode", code));
    request
        .fields
        .push(field("ErrorUrl", failed.url.endpoint().as_str()));
    request
}

async fn fetch_twiml(
    request: FormRequest,
    fallback: Option<Target>,
    callbacks: &Callbacks,
) -> Result<Document, ReasonCode> {
    match (
        fetch(&request, StepKind::VoiceUrl, callbacks).await,
        fallback,
    ) {
        (Err(reason), Some(fallback)) => {
            fetch(
                &for_fallback(request, fallback, reason),
                StepKind::FallbackUrl,
                callbacks,
            )
            .await
        }
        (document, _) => document,
    }
}

async fn fetch(
    request: &FormRequest,
    kind: StepKind,
    callbacks: &Callbacks,
) -> Result<Document, ReasonCode> {
    let attempt = request.fetch(kind, callbacks).await;
    attempt.finish(|page, step| {
        read(request, page, step).inspect_err(|reason| step.reason = Some(*reason))
    })
}

async fn fetch_wait_url(
    request: &FormRequest,
    callbacks: &Callbacks,
) -> Result<Document, ReasonCode> {
    let attempt = request.fetch(StepKind::VoiceUrl, callbacks).await;
    attempt.finish(|page, step| {
        let document = read(request, page, step);
        if matches!(step.error, Some(StepError::Invalid | StepError::TooLong))
            && step.document.is_empty()
        {
            step.error = None;
            step.line = None;
            step.detail = "the response is not TwiML, so it is tried as an audio file".into();
        }
        document
    })
}

/// Parses a response, and writes the mistake of a broken document into `step`.
fn read(
    request: &FormRequest,
    page: Result<Page, CallbackError>,
    step: &mut ApplicationStep,
) -> Result<Document, ReasonCode> {
    let call = &request.call;
    let url = &request.target.url;
    let Page { url, response } = page.map_err(|error| {
        tracing::warn!(%call, ?url, %error, "the voice URL has failed");
        if matches!(error, CallbackError::Request(RequestError::Forbidden)) {
            ReasonCode::UrlForbidden
        } else if matches!(error, CallbackError::Unsigned(_)) {
            ReasonCode::NotSigned
        } else {
            ReasonCode::VoiceUrlFailed
        }
    })?;
    if !response.status().is_success() {
        tracing::warn!(%call, ?url, status = %response.status(), "the voice URL has failed");
        return Err(ReasonCode::VoiceUrlFailed);
    }
    let text = tandem_user_files::decode(response.body()).map_err(|error| {
        step.fail(StepError::Invalid, "this is not UTF-8: save it as UTF-8");
        step.line = error.line.try_into().ok();
        tracing::warn!(%call, ?url, %error, "the voice URL has sent invalid TwiML");
        ReasonCode::TwimlInvalid
    })?;
    // Handlers of an `action` often respond with nothing.
    if text.trim_ascii().is_empty() {
        return Ok(Document::default());
    }
    tandem_twiml::parse(text, Some(&url)).map_err(|error| {
        step.fail(StepError::Invalid, error.problem);
        step.line = error.line;
        step.element = error.element.unwrap_or_default().into();
        let ApplicationStep { detail, element, line, .. } = request.timeline.redacted(step.clone());
        tracing::warn!(%call, ?url, error = %detail, %element, line, "the voice URL has sent invalid TwiML");
        ReasonCode::TwimlInvalid
    })
}
