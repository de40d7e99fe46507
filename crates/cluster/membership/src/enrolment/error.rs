//! Why a step of joining has failed, on either side of the connection.

use std::fmt::Display;

use tandem_catalog::joining::JoinRefusal;
use tandem_control_plane::{ExecuteError, MembershipError, NotApplied};
use tonic::{Code, Status};

/// Why a node has not joined. The texts name the cause and the remedy.
#[derive(Clone, PartialEq, Eq, Debug, thiserror::Error)]
pub enum JoinError {
    /// The cluster cannot be reached or cannot decide now; try again.
    #[error("{0}")]
    Unavailable(String),
    /// The server has not proved that it is the cluster, or a clock is wrong. No secret was sent.
    #[error("{0}")]
    Untrusted(String),
    /// The cluster refuses the node.
    #[error("{0}")]
    Refused(String),
}

impl JoinError {
    pub(crate) fn unavailable(cause: impl Display) -> Self {
        Self::Unavailable(cause.to_string())
    }
}

impl From<JoinRefusal> for JoinError {
    fn from(refusal: JoinRefusal) -> Self {
        Self::Refused(refusal.to_string())
    }
}

impl From<ExecuteError> for JoinError {
    fn from(error: ExecuteError) -> Self {
        match error {
            ExecuteError::Refused(refusal) => Self::Refused(refusal.to_string()),
            // Every step may be repeated, also one whose outcome is unknown.
            ExecuteError::NameTaken(_)
            | ExecuteError::ReceiptDropped(_)
            | ExecuteError::NotApplied(_)
            | ExecuteError::Unknown(_) => Self::unavailable(error),
        }
    }
}

impl From<NotApplied> for JoinError {
    fn from(error: NotApplied) -> Self {
        Self::unavailable(error)
    }
}

impl From<MembershipError> for JoinError {
    fn from(error: MembershipError) -> Self {
        Self::unavailable(error)
    }
}

impl From<JoinError> for Status {
    fn from(error: JoinError) -> Self {
        match error {
            JoinError::Unavailable(text) => Self::unavailable(text),
            JoinError::Untrusted(text) | JoinError::Refused(text) => Self::permission_denied(text),
        }
    }
}

impl From<Status> for JoinError {
    fn from(status: Status) -> Self {
        let text = status.message().to_owned();
        if status.code() == Code::PermissionDenied {
            Self::Refused(text)
        } else {
            Self::Unavailable(text)
        }
    }
}
