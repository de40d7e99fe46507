//! Requests in Twilio's form, with its redirections, retries and cookies.

use std::fmt::Display;
use std::pin::pin;
use std::sync::{Arc, Mutex};
use std::time::Duration;

use bytes::Bytes;
use http::header::{COOKIE, LOCATION, SET_COOKIE};
use http::{HeaderMap, Response, StatusCode};
use tandem_http_client::RequestError;
use tandem_model::{CallId, CallbackUrl, HttpMethod};
use tandem_signing::{Signer, UnsignedRequest};
use tandem_tasks::lock;
use tandem_telemetry::spans;
use tandem_twiml::{Cookies, MAX_DOCUMENT_LEN, RequestFailure, RetryPolicy, Target, resolve};

use super::{CallbackError, Callbacks, traced};

/// As at Twilio.
const MAX_REDIRECTIONS: usize = 10;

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
}

/// The last response to a [`FormRequest`].
pub(crate) struct Page {
    /// The URL that has responded, after all redirections.
    pub(crate) url: CallbackUrl,
    pub(crate) response: Response<Bytes>,
}

impl Page {
    fn status(&self) -> StatusCode {
        self.response.status()
    }
}

pub(crate) fn field(name: &str, value: impl Display) -> (String, String) {
    (name.to_owned(), value.to_string())
}

impl FormRequest {
    /// Asks for a document, which a caller waits for.
    pub(crate) async fn fetch(&self, callbacks: &Callbacks) -> Result<Page, CallbackError> {
        let policy = RetryPolicy::of_document(&self.target.url);
        let span = spans::voice_request(self.traceparent.as_deref());
        traced(span, pin!(self.send(&policy, callbacks)), Page::status).await
    }

    /// Sends a status callback until it is accepted, or its retries are used up.
    pub(crate) async fn notify(&self, callbacks: &Callbacks) {
        let url = &self.target.url;
        let policy = RetryPolicy::of_status_callback(url);
        let span = spans::status_callback(self.traceparent.as_deref());
        let page = traced(span, pin!(self.send(&policy, callbacks)), Page::status).await;
        match page.map(|page| page.response.status()) {
            Ok(status) if status.is_success() => {
                tracing::debug!(call = %self.call, "a status callback is accepted")
            }
            Ok(status) => {
                tracing::warn!(call = %self.call, ?url, %status, "a status callback has failed")
            }
            Err(error) => {
                tracing::warn!(call = %self.call, ?url, %error, "a status callback has failed")
            }
        }
    }

    async fn send(
        &self,
        policy: &RetryPolicy,
        callbacks: &Callbacks,
    ) -> Result<Page, CallbackError> {
        let mut retries = 0;
        loop {
            let attempt =
                tokio::time::timeout(policy.timeout, self.follow(policy.timeout, callbacks));
            let page = attempt
                .await
                .unwrap_or(Err(CallbackError::Late(policy.timeout)));
            let is_repeated =
                failure_of(&page).is_some_and(|failure| policy.allows_retry(failure, retries));
            if !is_repeated || !self.pause(policy.pause * (1 << retries), callbacks).await {
                return page;
            }
            retries += 1;
            tracing::debug!(call = %self.call, retries, "a request to an application is repeated");
        }
    }

    /// Waits before a retry. Returns `false` if the node stops, or if too many requests of this owner wait.
    async fn pause(&self, time: Duration, callbacks: &Callbacks) -> bool {
        let server = self.target.url.endpoint().authority();
        let Some(_permit) = callbacks
            .0
            .retries
            .try_acquire(&self.signer.pool_owner(server))
        else {
            return false;
        };
        let stopping = callbacks.0.tasks.stopping();
        tokio::time::timeout(time, stopping.cancelled())
            .await
            .is_err()
    }

    /// One attempt. Each redirection is signed anew, because the application checks the URL that it is asked at.
    async fn follow(
        &self,
        timeout: Duration,
        callbacks: &Callbacks,
    ) -> Result<Page, CallbackError> {
        let mut target = self.target.clone();
        let mut redirections = 0;
        loop {
            let response = self.exchange(&target, timeout, callbacks).await?;
            let location = response
                .headers()
                .get(LOCATION)
                .and_then(|value| value.to_str().ok());
            let is_followed = response.status().is_redirection() && redirections < MAX_REDIRECTIONS;
            let Some(location) = location.filter(|_| is_followed) else {
                return Ok(Page {
                    url: target.url,
                    response,
                });
            };
            target.url = resolve(&target.url, location).map_err(|_| CallbackError::InvalidUrl)?;
            // Only these two keep the method (RFC 9110 §15.4).
            if !matches!(
                response.status(),
                StatusCode::TEMPORARY_REDIRECT | StatusCode::PERMANENT_REDIRECT
            ) {
                target.method = HttpMethod::Get;
            }
            redirections += 1;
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
            .exchange(request, headers, &self.signer, timeout, MAX_DOCUMENT_LEN)
            .await?;
        for value in response.headers().get_all(SET_COOKIE) {
            lock(&self.cookies).set(url, value.to_str().unwrap_or_default());
        }
        Ok(response)
    }
}

/// `None` for a success, and for a failure that another attempt would meet again.
fn failure_of(page: &Result<Page, CallbackError>) -> Option<RequestFailure> {
    match page.as_ref().map(|page| page.response.status()) {
        Ok(status) if status.is_client_error() => Some(RequestFailure::ClientError),
        Ok(status) => status
            .is_server_error()
            .then_some(RequestFailure::ServerError),
        Err(CallbackError::Late(_)) => Some(RequestFailure::Timeout),
        Err(
            CallbackError::Busy
            | CallbackError::Request(RequestError::Io(_) | RequestError::Http(_)),
        ) => Some(RequestFailure::Connection),
        Err(CallbackError::Request(_) | CallbackError::InvalidUrl | CallbackError::Unsigned(_)) => {
            None
        }
    }
}
