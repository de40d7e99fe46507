//! Requests in Twilio's form, with its redirections, retries and cookies.

use std::fmt::Display;
use std::pin::pin;
use std::sync::{Arc, Mutex};
use std::time::Duration;

use bytes::Bytes;
use http::header::{COOKIE, LOCATION, SET_COOKIE};
use http::{HeaderMap, Response, StatusCode};
use tandem_health::{Check, Incident};
use tandem_http_client::RequestError;
use tandem_model::{CallId, HttpMethod, StepError, StepKind};
use tandem_pools::Permit;
use tandem_signing::{SignError, Signer, UnsignedRequest};
use tandem_tasks::lock;
use tandem_telemetry::spans;
use tandem_twiml::{Cookies, MAX_DOCUMENT_LEN, RequestFailure, RetryPolicy, Target, resolve};
use tandem_webhooks::{Failure, is_temporary};
use tokio::time::{Instant, timeout_at};

use super::attempt::{Attempt, Page};
use super::{CallbackError, Callbacks, traced};
use crate::timeline::{PendingStep, Timeline};

/// As at Twilio.
const MAX_REDIRECTIONS: usize = 10;
/// The fields that name the event of a status callback, the most specific first.
const EVENT_FIELDS: [&str; 7] = [
    "TranscriptionStatus",
    "StreamEvent",
    "RecordingStatus",
    "StatusCallbackEvent",
    "DialCallStatus",
    "CallStatus",
    "AnsweredBy",
];

/// The fields of a form, in any order.
pub(crate) type Fields = Vec<(String, String)>;

/// A request to the application of a call.
#[derive(Clone)]
pub(crate) struct FormRequest {
    pub(crate) call: CallId,
    /// The trace context of the call; `None` without an exporter.
    pub(crate) traceparent: Option<Box<str>>,
    pub(crate) target: Target,
    pub(crate) fields: Fields,
    pub(crate) signer: Signer,
    /// The cookies of the call's script, which the responses change.
    pub(crate) cookies: Arc<Mutex<Cookies>>,
    pub(crate) timeline: Timeline,
}

pub(crate) fn field(name: &str, value: impl Display) -> (String, String) {
    (name.to_owned(), value.to_string())
}

/// The fields that name the call and its account in every status callback.
pub(crate) fn sids(call: &CallId, signer: &Signer) -> [(String, String); 2] {
    [
        field("AccountSid", signer.name()),
        field("CallSid", call.to_sid()),
    ]
}

impl FormRequest {
    /// Asks for a document, which a caller waits for.
    pub(crate) async fn fetch(&self, kind: StepKind, callbacks: &Callbacks) -> Attempt {
        let policy = RetryPolicy::of_document(&self.target.url);
        let span = spans::voice_request(self.traceparent.as_deref());
        traced(
            span,
            pin!(self.send(kind, &policy, callbacks)),
            Attempt::status,
        )
        .await
    }

    /// Sends a status callback until it is accepted, or its retries are used up.
    pub(crate) async fn notify(&self, callbacks: &Callbacks) {
        let url = &self.target.url;
        let policy = RetryPolicy::of_status_callback(url);
        let span = spans::status_callback(self.traceparent.as_deref());
        let sending = pin!(self.send(StepKind::StatusCallback, &policy, callbacks));
        let attempt = traced(span, sending, Attempt::status).await;
        let failure = match self.record(attempt) {
            Ok(status) if status.is_success() => {
                tracing::debug!(call = %self.call, "a status callback is accepted");
                return self.incident().resolve();
            }
            Ok(status) => status.to_string(),
            Err(error) => error.to_string(),
        };
        tracing::warn!(call = %self.call, ?url, %failure, "a status callback has failed");
        self.report_failure(&failure);
    }

    /// Sends a status callback once for the queue of webhooks, which has repeated it this often.
    pub(crate) async fn deliver(&self, retries: u8, callbacks: &Callbacks) -> Result<(), Failure> {
        let policy = RetryPolicy::of_final_callback(&self.target.url);
        let span = spans::status_callback(self.traceparent.as_deref());
        let sending = pin!(self.follow(StepKind::StatusCallback, policy.timeout, callbacks));
        let attempt = traced(span, sending, Attempt::status).await;
        let causes = match attempt.status() {
            Ok(status) if is_temporary(status) && status.is_client_error() => {
                vec![RequestFailure::ClientError, RequestFailure::ServerError]
            }
            // The voter that signs may be away for a moment.
            Err(CallbackError::Unsigned(SignError::NoSecret(_))) => {
                vec![RequestFailure::Connection]
            }
            Ok(_) | Err(_) => Vec::from_iter(failure_of(&attempt)),
        };
        let text = match self.record(attempt) {
            Ok(status) if status.is_success() => return Ok(()),
            // The status was a success, and the body does not count.
            Err(CallbackError::Request(RequestError::Body)) => return Ok(()),
            Ok(status) => format!("it answers {status}"),
            Err(error) => error.to_string(),
        };
        if causes
            .into_iter()
            .any(|cause| policy.allows_retry(cause, retries))
        {
            Err(Failure::Temporary(text))
        } else {
            Err(Failure::Permanent(text))
        }
    }

    /// Writes an attempt of a status callback into the timeline.
    fn record(&self, attempt: Attempt) -> Result<StatusCode, CallbackError> {
        attempt.finish(|page, step| {
            if step.error.is_none() {
                step.detail = self.event().unwrap_or_default().into();
            }
            page.map(|page| page.response.status())
        })
    }

    /// Records a status callback that is never sent.
    pub(super) fn discard(&self) {
        tracing::warn!(call = %self.call, "a status callback is dropped: too many wait for its server");
        let failure = "too many callbacks wait for the server";
        self.begin(StepKind::StatusCallback, &self.target)
            .finish(|step| step.fail(StepError::Busy, failure));
        self.report_failure(failure);
    }

    fn incident(&self) -> Incident<'_> {
        Incident::new(
            Check::WebhookFailing,
            self.target.url.endpoint().authority(),
        )
        .in_project(self.call.project())
        .with_remedy("Repair that server. `tandem call trace ID` shows the callbacks of a call.")
    }

    fn report_failure(&self, failure: &str) {
        let server = self.target.url.endpoint().authority();
        self.incident()
            .raise(format_args!("status callbacks to {server} fail: {failure}"));
    }

    /// The event of a status callback, such as `CallStatus=ringing`.
    fn event(&self) -> Option<String> {
        let find = |wanted: &str| self.fields.iter().find(|(name, _)| name == wanted);
        let (name, value) = EVENT_FIELDS.into_iter().find_map(find)?;
        Some(format!("{name}={value}"))
    }

    fn begin(&self, kind: StepKind, target: &Target) -> PendingStep {
        self.timeline
            .begin(kind, target.method, target.url.endpoint())
    }

    /// Returns the last attempt. The earlier ones are in the timeline.
    async fn send(&self, kind: StepKind, policy: &RetryPolicy, callbacks: &Callbacks) -> Attempt {
        let mut retries = 0;
        loop {
            let attempt = self.follow(kind, policy.timeout, callbacks).await;
            let is_repeated =
                failure_of(&attempt).is_some_and(|failure| policy.allows_retry(failure, retries));
            let Some(_permit) = is_repeated.then(|| self.retry_permit(callbacks)).flatten() else {
                return attempt;
            };
            attempt.finish(|_, _| ());
            let stopping = callbacks.0.tasks.stopping();
            let pause = policy.pause * (1 << retries);
            if tokio::time::timeout(pause, stopping.cancelled())
                .await
                .is_ok()
            {
                return self.attempt(Err(CallbackError::Stopping), self.begin(kind, &self.target));
            }
            retries += 1;
            tracing::debug!(call = %self.call, retries, "a request to an application is repeated");
        }
    }

    /// `None` if too many requests of this owner wait for a retry.
    fn retry_permit(&self, callbacks: &Callbacks) -> Option<Permit> {
        let server = self.target.url.endpoint().authority();
        callbacks
            .0
            .retries
            .try_acquire(&self.signer.pool_owner(server))
    }

    /// One attempt. Each redirection is signed anew, because the application checks the URL that it is asked at.
    async fn follow(&self, kind: StepKind, timeout: Duration, callbacks: &Callbacks) -> Attempt {
        let deadline = Instant::now() + timeout;
        let mut target = self.target.clone();
        let mut redirections = 0;
        loop {
            let step = self.begin(kind, &target);
            let exchange = timeout_at(deadline, self.exchange(&target, timeout, callbacks)).await;
            let response = match exchange.unwrap_or(Err(CallbackError::Late(timeout))) {
                Ok(response) => response,
                Err(error) => return self.attempt(Err(error), step),
            };
            let status = response.status();
            let location = response
                .headers()
                .get(LOCATION)
                .and_then(|value| value.to_str().ok());
            let is_followed = status.is_redirection() && redirections < MAX_REDIRECTIONS;
            let Some(location) = location.filter(|_| is_followed) else {
                let url = target.url;
                return self.attempt(Ok(Page { url, response }), step);
            };
            let Ok(url) = resolve(&target.url, location) else {
                return self.attempt(Err(CallbackError::InvalidUrl), step);
            };
            step.finish(|step| step.status = Some(status.as_u16()));
            target.url = url;
            // Only these two keep the method (RFC 9110 §15.4).
            if !matches!(
                status,
                StatusCode::TEMPORARY_REDIRECT | StatusCode::PERMANENT_REDIRECT
            ) {
                target.method = HttpMethod::Get;
            }
            redirections += 1;
        }
    }

    fn attempt(&self, page: Result<Page, CallbackError>, step: PendingStep) -> Attempt {
        Attempt {
            page,
            step,
            project: self.call.project(),
        }
    }

    async fn exchange(
        &self,
        target: &Target,
        timeout: Duration,
        callbacks: &Callbacks,
    ) -> Result<Response<Bytes>, CallbackError> {
        let url = target.url.endpoint();
        let request =
            UnsignedRequest::twilio(target, &self.fields).map_err(|_| CallbackError::InvalidUrl)?;
        let cookie = lock(&self.cookies)
            .header(url)
            .and_then(|text| text.try_into().ok());
        let headers = HeaderMap::from_iter(cookie.map(|value| (COOKIE, value)));
        // Applications respond to status callbacks with TwiML too.
        let response = callbacks
            .exchange(
                request,
                headers,
                &self.signer,
                timeout,
                MAX_DOCUMENT_LEN,
                |_| (),
            )
            .await?;
        for value in response.headers().get_all(SET_COOKIE) {
            lock(&self.cookies).set(url, value.to_str().unwrap_or_default());
        }
        Ok(response)
    }
}

/// `None` for a success, and for a failure that another attempt would meet again.
fn failure_of(attempt: &Attempt) -> Option<RequestFailure> {
    match attempt.status() {
        Ok(status) if status.is_client_error() => Some(RequestFailure::ClientError),
        Ok(status) => status
            .is_server_error()
            .then_some(RequestFailure::ServerError),
        Err(CallbackError::Late(_)) => Some(RequestFailure::Timeout),
        Err(
            CallbackError::Busy
            | CallbackError::Request(RequestError::Io(_) | RequestError::Http(_)),
        ) => Some(RequestFailure::Connection),
        Err(
            CallbackError::Request(_)
            | CallbackError::InvalidUrl
            | CallbackError::Stopping
            | CallbackError::Unsigned(_),
        ) => None,
    }
}
