//! A server that speaks, in the form of OpenAI's speech API.

use bytes::Bytes;
use http::Request;
use http::header::{AUTHORIZATION, CONTENT_TYPE};
use serde_json::json;
use tandem_http_client::{ChosenBy, HttpClient};
use tandem_model::{Region, WebhookUrl};
use tandem_ssml::NORMAL_RATE;

use crate::PromptError;
use crate::files::MAX_FILE_LEN;

/// One voice of a speech server.
#[derive(Clone)]
pub struct SpeechService {
    /// The whole URL, which usually ends in `/v1/audio/speech`.
    pub url: WebhookUrl,
    /// The field `model`.
    pub model: String,
    /// The field `voice`.
    pub voice: String,
    /// The bearer token, if the server needs one.
    pub api_key: Option<String>,
    /// The server's region. Without one, the server gets no text of a call that is bound to regions.
    pub location: Option<Region>,
}

impl SpeechService {
    /// Tells this voice from all others in the cache.
    pub(crate) fn identity(&self) -> [&str; 3] {
        [self.url.as_str(), &self.model, &self.voice]
    }

    /// A WAV file with this text, at `rate` percent of the normal speed.
    pub(crate) async fn request(
        &self,
        text: &str,
        rate: u16,
        http: &HttpClient,
    ) -> Result<Bytes, PromptError> {
        let mut body = json!({"model": self.model, "voice": self.voice, "input": text, "response_format": "wav"});
        if rate != NORMAL_RATE {
            body["speed"] = json!(f64::from(rate) / f64::from(NORMAL_RATE));
        }
        let mut request = Request::post(self.url.as_str()).header(CONTENT_TYPE, "application/json");
        if let Some(key) = &self.api_key {
            request = request.header(AUTHORIZATION, format!("Bearer {key}"));
        }
        let request = request.body(body.to_string().into())?;
        let response = http
            .fetch(request, ChosenBy::Operator, MAX_FILE_LEN)
            .await?;
        if !response.status().is_success() {
            return Err(PromptError::Status(response.status()));
        }
        Ok(response.into_body())
    }
}
