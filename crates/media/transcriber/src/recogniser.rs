//! The server that recognises speech.

use std::time::Duration;

use bytes::Bytes;
use http::Request;
use http::header::{AUTHORIZATION, CONTENT_TYPE};
use tandem_http_client::{ChosenBy, HttpClient};
use tandem_model::{Region, Transcript, WebhookUrl};
use tokio::time::sleep;

use crate::form::Form;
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
    /// Sends a WAV file. After a transient failure, it waits for the next of `retry_pauses`, and sends the file again.
    pub(crate) async fn recognise(
        &self,
        form: Form,
        wav: Bytes,
        retry_pauses: &[Duration],
        http: &HttpClient,
    ) -> Result<Option<Transcript>, TranscriptionError> {
        let request = self
            .request(form, &wav)
            .map_err(|_| TranscriptionError::InvalidSettings)?;
        // The request has a copy, and a message takes megabytes.
        drop(wav);
        for pause in retry_pauses {
            match send(request.clone(), http).await {
                Err(error) if error.is_transient() => {
                    tracing::debug!(%error, "a request to the speech recogniser is repeated");
                    sleep(*pause).await;
                }
                result => return result,
            }
        }
        send(request, http).await
    }

    fn request(&self, form: Form, wav: &[u8]) -> http::Result<Request<Bytes>> {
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
        request.body(form.into_body(wav))
    }
}

async fn send(
    request: Request<Bytes>,
    http: &HttpClient,
) -> Result<Option<Transcript>, TranscriptionError> {
    let response = http
        .fetch(request, ChosenBy::Operator, MAX_RESPONSE_LEN)
        .await?;
    if !response.status().is_success() {
        return Err(TranscriptionError::Status(response.status()));
    }
    parse_response(response.body())
}
