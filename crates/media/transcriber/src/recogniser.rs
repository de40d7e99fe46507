//! The server that recognises speech.

use std::time::Duration;

use bytes::Bytes;
use http::header::{AUTHORIZATION, CONTENT_TYPE, RETRY_AFTER};
use http::{Request, StatusCode};
use tandem_http_client::{HttpClient, parse_retry_after};
use tandem_model::{Region, Transcript, WebhookUrl};
use tandem_speech_api::rejects_model;

use crate::form::Form;
use crate::{TranscriptionError, parse_response};

/// The most bytes of a response. A minute of speech takes about 40 KiB with `logprobs`.
const MAX_RESPONSE_LEN: usize = 256 << 10;

/// The settings of a server in the form of OpenAI's transcription API.
pub struct Recogniser {
    /// The whole URL, which usually ends in `/v1/audio/transcriptions`.
    pub url: WebhookUrl,
    /// The field `model`, which also decides the names of the other fields; empty to leave it out.
    pub model: String,
    /// The bearer token, if the server needs one.
    pub api_key: Option<String>,
    /// The server's region. With `None`, it gets no call that is bound to regions.
    pub location: Option<Region>,
    /// Whether to ask for the probabilities of an utterance's words, which not every server offers.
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
    model: &str,
    http: &HttpClient,
) -> Result<Option<Transcript>, TranscriptionError> {
    let response = http.fetch_with_errors(request, MAX_RESPONSE_LEN).await?;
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
        status if rejects_model(status.as_u16(), response.body(), model) => {
            Err(TranscriptionError::ModelRejected {
                status,
                model: model.to_owned(),
            })
        }
        status => Err(TranscriptionError::Status(status)),
    }
}
