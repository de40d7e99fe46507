//! Why a database could not be read or written.

use std::error::Error as _;

use rusqlite::ErrorCode;

/// A failure of a database. Its text never quotes the content of a record.
#[derive(Clone, PartialEq, Eq, Debug, thiserror::Error)]
pub enum StoreError {
    /// A file of SQLite is not what SQLite has written.
    #[error("the file is damaged: Tandem sets it aside and keeps what can be read")]
    Damaged,
    /// The rows of a damaged file are being copied.
    #[error("the file is being repaired: try again later")]
    UnderRepair,
    /// The disk is full, or nearly so.
    #[error("the disk is full: free some space, or lower records.max_bytes")]
    DiskFull,
    /// Another program writes to the file.
    #[error("another program has locked the file: end its transaction")]
    Locked,
    /// The work has reached its limit of time or size.
    #[error("the query takes too long: ask for a shorter period, a trunk or a whole number")]
    TooSlow,
    /// Entries still wait in the outbox.
    #[error("the database is behind: try again later")]
    Behind,
    /// PostgreSQL lacks records that it has had, as after a failover.
    #[error(
        "the server has lost its latest records, which are being written again: try again later"
    )]
    WentBack,
    /// Any other failure, in the words of the database.
    #[error("{0}")]
    Other(String),
}

impl From<rusqlite::Error> for StoreError {
    fn from(error: rusqlite::Error) -> Self {
        match error.sqlite_error_code() {
            Some(ErrorCode::DatabaseCorrupt | ErrorCode::NotADatabase) => Self::Damaged,
            Some(ErrorCode::DiskFull) => Self::DiskFull,
            Some(ErrorCode::DatabaseBusy | ErrorCode::DatabaseLocked) => Self::Locked,
            Some(ErrorCode::OperationInterrupted) => Self::TooSlow,
            _ => Self::Other(error.to_string()),
        }
    }
}

impl From<tokio_postgres::Error> for StoreError {
    fn from(error: tokio_postgres::Error) -> Self {
        if error.code() == Some(&tokio_postgres::error::SqlState::QUERY_CANCELED) {
            return Self::TooSlow;
        }
        // Only the message of a server's error, because its detail quotes the values of a row.
        if let Some(refusal) = error.as_db_error() {
            return Self::Other(refusal.message().to_owned());
        }
        match error.source() {
            Some(cause) => Self::Other(format!("{error}: {cause}")),
            None => Self::Other(error.to_string()),
        }
    }
}

impl From<std::io::Error> for StoreError {
    fn from(error: std::io::Error) -> Self {
        if error.kind() == std::io::ErrorKind::StorageFull {
            return Self::DiskFull;
        }
        Self::Other(error.to_string())
    }
}
