//! The server that recognises speech.

use std::time::Duration;

use bytes::Bytes;
use http::header::{AUTHORIZATION, CONTENT_TYPE, RETRY_AFTER};
use http::{Request, StatusCode};
use tandem_http_client::{ChosenBy, HttpClient};
use tandem_model::{Region, Transcript, WebhookUrl};

use crate::form::Form;
use crate::retry::parse_retry_after;
use crate::{TranscriptionError, parse_response};

/// The most bytes of a response. The longest message takes about 50 KiB as `verbose_json`.
const MAX_RESPONSE_LEN: usize = 256 << 10;

/// The settings of a server in the form of OpenAI's transcription API.
pub struct Recogniser {
    /// The whole URL, which usually ends in `/v1/audio/transcriptions`.
    pub url: WebhookUrl,
    /// The field `model`; empty to leave it out.
    pub model: String,
    /// The bearer token, if the server needs one.
    pub api_key: Option<String>,
    /// The server's region. With `None`, it gets no call that is bound to regions.
    pub location: Option<Region>,
    /// Whether to ask for `verbose_json`, which not every model offers.
    pub reports_confidence: bool,
    /// The time for an utterance. A message gets its own length in addition.
    pub timeout: Duration,
    /// The most requests under way.
    pub max_requests: usize,
    /// The utterances that each project may always have under way. It gets more while the server keeps up.
    pub project_requests: usize,
}

impl Recogniser {
    /// The request for the text of a WAV file. Its clones share the body.
    pub(crate) fn request(
        &self,
        form: Form,
        wav: &[u8],
    ) -> Result<Request<Bytes>, TranscriptionError> {
        let format = if self.reports_confidence {
            "verbose_json"
        } else {
            "json"
        };
        let form = form
            .with("model", &self.model)
            .with("response_format", format);
        let mut request =
            Request::post(self.url.as_str()).header(CONTENT_TYPE, form.content_type());
        if let Some(key) = &self.api_key {
            request = request.header(AUTHORIZATION, format!("Bearer {key}"));
        }
        request
            .body(form.into_body(wav))
            .map_err(|_| TranscriptionError::InvalidSettings)
    }
}

pub(crate) async fn send(
    request: Request<Bytes>,
    http: &HttpClient,
) -> Result<Option<Transcript>, TranscriptionError> {
    let response = http
        .fetch(request, ChosenBy::Operator, MAX_RESPONSE_LEN)
        .await?;
    match response.status() {
        status if status.is_success() => parse_response(response.body()),
        status @ (StatusCode::TOO_MANY_REQUESTS | StatusCode::SERVICE_UNAVAILABLE) => {
            let retry_after = response
                .headers()
                .get(RETRY_AFTER)
                .and_then(|value| parse_retry_after(value, tandem_telemetry::now()));
            Err(TranscriptionError::Overloaded {
                status,
                retry_after,
            })
        }
        status => Err(TranscriptionError::Status(status)),
    }
}
