use std::time::Duration;

use http::StatusCode;
use tandem_http_client::RequestError;
use tandem_model::{ReasonCode, StepError};

/// Why speech has no text. No variant holds any part of a response's body, which may quote the caller.
#[derive(Debug, thiserror::Error)]
pub enum TranscriptionError {
    /// The node has no recogniser.
    #[error("the gateway has no speech recogniser: set transcription.url")]
    NotConfigured,
    /// The call's audio must not go to the recogniser's region.
    #[error("the speech recogniser is outside the call's regions: see transcription.location")]
    OutsideRegions,
    /// The call's project may not use the recogniser, or has reached its daily limit.
    #[error("{}", .0.cause())]
    Denied(ReasonCode),
    /// The owner has had its share of the requests for the whole wait, or of the waiting messages.
    #[error(
        "too many requests wait for the speech recogniser: see transcription.project_requests and transcription.max_requests"
    )]
    Busy,
    /// The response was not complete within this time.
    #[error("the speech recogniser has not responded within {0:.1?}: see transcription.timeout")]
    Timeout(Duration),
    /// The settings do not fit into a request.
    #[error("transcription.url or transcription.api_key has a character that HTTP does not allow")]
    InvalidSettings,
    /// The server is unreachable, or its response is broken or too long.
    #[error("the speech recogniser has failed: {0}")]
    Request(#[from] RequestError),
    /// The status is 429 or 503, and no time is left to ask again.
    #[error(
        "the speech recogniser has responded with {status}, and is busy for longer than transcription.timeout allows"
    )]
    Overloaded {
        /// The response's status.
        status: StatusCode,
        /// The pause that the server has asked for.
        retry_after: Option<Duration>,
    },
    /// The server does not offer the model.
    #[error(
        "the speech recogniser has rejected the model {model:?} with {status}: see transcription.model"
    )]
    ModelRejected {
        /// The response's status.
        status: StatusCode,
        /// The model of the request.
        model: String,
    },
    /// The status is another one than 2xx.
    #[error("the speech recogniser has responded with {0}")]
    Status(StatusCode),
    /// The body has another form than OpenAI's.
    #[error("the response of the speech recogniser is not JSON with the field \"text\"")]
    InvalidResponse,
    /// A message is longer than this.
    #[error("the message is too long for a transcription: set maxLength to at most {}", .0.as_secs())]
    TooLong(Duration),
    /// The file of a message has failed, or has been deleted.
    #[error("the recording of the message cannot be read")]
    NoRecording,
    /// The node could not wait for the text of a message.
    #[error("the node has shut down before the message was transcribed")]
    Stopping,
}

impl TranscriptionError {
    /// The notice for the call's record.
    #[must_use]
    pub fn reason(&self) -> ReasonCode {
        match self {
            Self::NotConfigured => ReasonCode::TranscriptionNotConfigured,
            Self::OutsideRegions => ReasonCode::TranscriptionOutsideRegions,
            Self::Denied(reason) => *reason,
            Self::Busy => ReasonCode::TranscriptionBusy,
            Self::Timeout(_) | Self::Stopping => ReasonCode::TranscriptionTimeout,
            Self::NoRecording => ReasonCode::RecordingFailed,
            Self::InvalidSettings
            | Self::Request(_)
            | Self::Overloaded { .. }
            | Self::ModelRejected { .. }
            | Self::Status(_)
            | Self::InvalidResponse
            | Self::TooLong(_) => ReasonCode::TranscriptionFailed,
        }
    }

    /// Whether the recogniser or its settings have failed, and not a limit or the audio.
    pub(crate) fn is_of_server(&self) -> bool {
        matches!(
            self,
            Self::Timeout(_)
                | Self::InvalidSettings
                | Self::Request(_)
                | Self::Overloaded { .. }
                | Self::ModelRejected { .. }
                | Self::Status(_)
                | Self::InvalidResponse
        )
    }

    /// The kind of the failure, for the timeline of a call.
    #[must_use]
    pub fn step_error(&self) -> StepError {
        match self {
            Self::OutsideRegions | Self::Denied(_) => StepError::Forbidden,
            Self::Busy => StepError::Busy,
            Self::Timeout(_) | Self::Stopping => StepError::Timeout,
            Self::Request(error) => error.step_error(),
            Self::Overloaded { .. } | Self::ModelRejected { .. } | Self::Status(_) => {
                StepError::Status
            }
            Self::TooLong(_) => StepError::TooLong,
            Self::NotConfigured
            | Self::InvalidSettings
            | Self::InvalidResponse
            | Self::NoRecording => StepError::Invalid,
        }
    }

    /// Whether the way to the server has failed, so that another attempt may succeed. 500 is not among these, because local servers send it for a wrong model or language.
    pub(crate) fn is_transient(&self) -> bool {
        matches!(
            self,
            Self::Request(RequestError::Io(_) | RequestError::Http(_))
        ) || matches!(self, Self::Status(status) if matches!(status.as_u16(), 502 | 504))
    }
}
