//! A server that speaks, in the form of OpenAI's speech API.

use bytes::Bytes;
use http::Request;
use http::header::{AUTHORIZATION, CONTENT_TYPE};
use serde_json::json;
use tandem_http_client::{ChosenBy, HttpClient};
use tandem_model::WebhookUrl;

use crate::PromptError;
use crate::files::MAX_FILE_LEN;

/// The settings of a speech service.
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
}

impl SpeechService {
    /// A WAV file with this text.
    pub(crate) async fn request(
        &self,
        text: &str,
        http: &HttpClient,
    ) -> Result<Bytes, PromptError> {
        let body = json!({"model": self.model, "voice": self.voice, "input": text, "response_format": "wav"});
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
