//! The ways in which a *routing callback* gives no usable answer. That is the HTTP server which a rule asks how to
//! route a call.

use http::StatusCode;
use tandem_http_client::RequestError;
use tandem_model::{ApplicationStep, ReasonCode, StepError};

use crate::callbacks::CallbackError;
use crate::routing::answer::BadAnswer;

/// Why a call follows its unchanged rule in place of the callback's answer. The text is for the call's record.
#[derive(Debug, thiserror::Error)]
pub(super) enum Failure {
    #[error("the server was not asked, because the call is part of a flood from unknown addresses")]
    Flood,
    #[error("tandem.route.url is invalid: {0}")]
    Url(#[from] http::Error),
    #[error(transparent)]
    Request(#[from] CallbackError),
    #[error("the server has responded with {0}")]
    Status(StatusCode),
    #[error(transparent)]
    Answer(#[from] BadAnswer),
}

impl Failure {
    /// Writes the failure into the step of the call's timeline.
    pub(super) fn describe(&self, step: &mut ApplicationStep) {
        let error = match self {
            Self::Flood => StepError::Busy,
            Self::Request(error) => error.step_error(),
            Self::Status(_) => StepError::Status,
            Self::Url(_) | Self::Answer(_) => StepError::Invalid,
        };
        let (_, reason) = self.kind();
        step.fail(error, self);
        step.reason = Some(reason);
    }

    /// The outcome for the metric and the record, and the notice.
    pub(super) fn kind(&self) -> (&'static str, ReasonCode) {
        match self {
            Self::Flood => ("flood", ReasonCode::RouteUnreachable),
            Self::Request(CallbackError::Busy | CallbackError::Stopping) => {
                ("busy", ReasonCode::RouteUnreachable)
            }
            Self::Request(CallbackError::Late(_)) => ("late", ReasonCode::RouteLate),
            Self::Request(CallbackError::Request(RequestError::Forbidden)) => {
                ("forbidden", ReasonCode::UrlForbidden)
            }
            Self::Request(CallbackError::Request(RequestError::Body)) => {
                ("too-large", ReasonCode::RouteBadAnswer)
            }
            Self::Request(CallbackError::Request(RequestError::Io(_) | RequestError::Http(_)))
            | Self::Request(CallbackError::InvalidUrl)
            | Self::Url(_) => ("unreachable", ReasonCode::RouteUnreachable),
            Self::Request(CallbackError::Unsigned(_)) => ("unreachable", ReasonCode::NotSigned),
            Self::Status(_) => ("error-status", ReasonCode::RouteUnreachable),
            Self::Answer(_) => ("bad-answer", ReasonCode::RouteBadAnswer),
        }
    }
}
