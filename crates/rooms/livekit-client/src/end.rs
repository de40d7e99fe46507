use tandem_rooms::{Departure, RemovalReason};

use crate::error::ServerError;

/// Why a session ends.
pub(crate) enum End {
    /// The call has ended or moved.
    Left(Departure),
    Removed(RemovalReason),
    /// A new session may succeed.
    Failed(ServerError),
}

impl<E: Into<ServerError>> From<E> for End {
    fn from(error: E) -> Self {
        Self::Failed(error.into())
    }
}
