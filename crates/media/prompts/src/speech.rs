//! A server that speaks, in the form of OpenAI's speech API.

use bytes::Bytes;
use http::Request;
use http::header::{AUTHORIZATION, CONTENT_TYPE};
use serde_json::json;
use tandem_health::{Check, Incident};
use tandem_http_client::HttpClient;
use tandem_model::{Region, WebhookUrl};
use tandem_speech_api::rejects_model;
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
    /// The setting that changes `model`, for errors.
    pub model_setting: String,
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
        let response = http.fetch_with_errors(request, MAX_FILE_LEN).await?;
        let status = response.status();
        if rejects_model(status.as_u16(), response.body(), &self.model) {
            return Err(PromptError::ModelRejected(status));
        }
        if !status.is_success() {
            return Err(PromptError::Status(status));
        }
        Ok(response.into_body())
    }

    /// Ends the health problems of the server and of the model.
    pub(crate) fn report_success(&self) {
        for source in [self.url.as_str(), &self.model_source()] {
            Incident::new(Check::ServerFailing, source).resolve();
        }
    }

    /// Raises a health problem with the remedy for this error.
    pub(crate) fn report_failure(&self, error: &PromptError) {
        let Self {
            url,
            model,
            model_setting,
            ..
        } = self;
        if let PromptError::ModelRejected(status) = error {
            Incident::new(Check::ServerFailing, &self.model_source())
                .with_remedy(&format!("Set {model_setting} to a model that the server offers, or use another server."))
                .raise(format_args!("the speech server has rejected the model {model:?} with {status}: see {model_setting}"));
        } else {
            Incident::new(Check::ServerFailing, url.as_str())
                .with_remedy(&format!(
                    "Check that the servers in speech.url and speech.voices run, their api_key and voice, and {model_setting}."
                ))
                .raise(format_args!("the speech server has failed: {error}"));
        }
    }

    /// A model has its own problem, so that a working model at the same server does not end it.
    fn model_source(&self) -> String {
        format!("{} {}", self.url.as_str(), self.model)
    }
}
