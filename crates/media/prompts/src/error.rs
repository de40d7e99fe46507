use std::sync::Arc;

use http::StatusCode;
use tandem_audio::SoundError;
use tandem_http_client::RequestError;
use tandem_model::{ApplicationStep, ReasonCode, StepError};

/// Why a prompt has no sound. The texts contain nothing of its URL or its text, so they may be logged.
#[derive(Clone, Debug, thiserror::Error)]
pub enum PromptError {
    /// The server's address is forbidden or unreachable, or its response is broken or too long.
    #[error("the server has failed: {0}")]
    Request(Arc<RequestError>),
    /// The server has responded with an error, or has redirected too often.
    #[error("the server has responded with {0}")]
    Status(StatusCode),
    /// The speech server does not offer the model.
    #[error("the server has rejected the model with {0}")]
    ModelRejected(StatusCode),
    /// The request cannot be written, as for a redirection to another scheme.
    #[error("the URL or a header field is not valid for HTTP")]
    InvalidRequest,
    /// The sound was not ready in time.
    #[error("the server or this node has taken too long")]
    Late,
    /// The owner has had its share of the requests to the speech server for the whole wait.
    #[error("too many texts wait for the speech server: see speech.project_requests")]
    NoTurn,
    /// The response is no audio.
    #[error("the file cannot be played: {0}")]
    Sound(#[from] SoundError),
    /// The owner has its share of the node's memory for prompts.
    #[error("too many long prompts are being played")]
    Busy,
    /// The decoder or the built-in voice has panicked.
    #[error("the audio could not be computed")]
    Internal,
}

impl PromptError {
    /// Writes the failure into the step of a call's timeline.
    pub fn describe(&self, step: &mut ApplicationStep) {
        let error = match self {
            Self::Request(error) => error.step_error(),
            Self::Status(status) | Self::ModelRejected(status) => {
                step.status = Some(status.as_u16());
                StepError::Status
            }
            Self::InvalidRequest | Self::Sound(_) | Self::Internal => StepError::Invalid,
            Self::Late => StepError::Timeout,
            Self::Busy | Self::NoTurn => StepError::Busy,
        };
        step.fail(error, self);
        step.reason = Some(self.reason());
    }

    /// The notice for the call's record.
    #[must_use]
    pub fn reason(&self) -> ReasonCode {
        if matches!(self, Self::Request(error) if matches!(**error, RequestError::Forbidden)) {
            ReasonCode::UrlForbidden
        } else {
            ReasonCode::PromptFailed
        }
    }
}

impl From<RequestError> for PromptError {
    fn from(error: RequestError) -> Self {
        Self::Request(Arc::new(error))
    }
}

impl From<http::Error> for PromptError {
    fn from(_: http::Error) -> Self {
        Self::InvalidRequest
    }
}
