use std::error::Error;

use http::StatusCode;
use tandem_rooms::{BackendError, NotEntered};
use tandem_rtc_io::DescriptionError;

/// Why a request or a connection has failed.
#[derive(Debug, thiserror::Error)]
pub(crate) enum ServerError {
    #[error("the LiveKit server cannot be reached ({0}): check rooms.livekit.url")]
    Unreachable(String),
    #[error(
        "the LiveKit server refuses the key: check rooms.livekit.api_key, api_secret and both clocks"
    )]
    Unauthorized,
    #[error("the LiveKit server answers {0}: {1}")]
    Status(StatusCode, String),
    #[error("the room has its maximum of participants")]
    Full,
    #[error("the LiveKit server has ended the session with {0}")]
    Dismissed(&'static str),
    #[error(
        "the media of the LiveKit server cannot be reached: check its rtc.node_ip and its UDP ports"
    )]
    NoMedia,
    #[error("media cannot be negotiated with the LiveKit server: {0}")]
    Negotiation(#[from] webrtc::error::Error),
    #[error("media cannot be negotiated with the LiveKit server: {0}")]
    Description(#[from] DescriptionError),
}

impl ServerError {
    /// Names the innermost cause, as the outer ones only say "client error".
    pub(crate) fn unreachable(error: impl Into<Box<dyn Error + Send + Sync>>) -> Self {
        let error: Box<dyn Error> = error.into();
        let causes = std::iter::successors(Some(&*error), |&error| error.source());
        Self::Unreachable(causes.last().unwrap_or(&*error).to_string())
    }

    /// The reason with which a call ends.
    pub(crate) fn reason(&self) -> NotEntered {
        match self {
            Self::Full => NotEntered::Full,
            // Proxies answer like this for a server that is down.
            Self::Status(status, _) if matches!(status.as_u16(), 502..=504) => {
                NotEntered::BackendUnreachable
            }
            Self::Unreachable(_) | Self::NoMedia => NotEntered::BackendUnreachable,
            Self::Unauthorized
            | Self::Status(..)
            | Self::Dismissed(_)
            | Self::Negotiation(_)
            | Self::Description(_) => NotEntered::BackendRefused,
        }
    }
}

impl From<ServerError> for BackendError {
    fn from(error: ServerError) -> Self {
        Self(error.to_string())
    }
}

/// Converts the status 404 to `None`.
pub(crate) fn none_if_not_found<T>(
    result: Result<T, ServerError>,
) -> Result<Option<T>, ServerError> {
    match result {
        Err(ServerError::Status(StatusCode::NOT_FOUND, _)) => Ok(None),
        result => result.map(Some),
    }
}
