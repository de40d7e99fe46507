//! The errors of requests that did not reach their node, or got no answer from it.

use std::error::Error;
use std::sync::{Arc, Weak};

use tokio::time::error::Elapsed;
use tonic::Status;

/// The source of a status for which no connection was even tried.
#[derive(Debug, thiserror::Error)]
#[error("there is no channel")]
struct NoChannel;

pub(crate) fn no_channel(message: String) -> Status {
    let mut status = Status::unavailable(message);
    status.set_source(Arc::new(NoChannel));
    status
}

pub(crate) fn timed_out(elapsed: Elapsed) -> Status {
    let mut status = Status::deadline_exceeded("the node did not answer in time");
    status.set_source(Arc::new(elapsed));
    status
}

/// Whether the request has certainly not reached the node, so that it is safe to send it elsewhere.
#[must_use]
pub fn is_unsent(status: &Status) -> bool {
    std::iter::successors(status.source(), |error| Error::source(*error))
        .any(|error| error.is::<NoChannel>() || error.is::<tonic::ConnectError>())
}

/// Whether the status comes from the connection or the timeout, and not from the node.
#[must_use]
pub fn is_unanswered(status: &Status) -> bool {
    status.source().is_some()
}

/// The state of a service, for one request. Services hold it weakly, because a connection may outlive the server, and the
/// log closes only with its last handle.
///
/// # Errors
/// `UNAVAILABLE` after the shutdown has begun.
pub fn upgrade<T: ?Sized>(state: &Weak<T>) -> Result<Arc<T>, Status> {
    state
        .upgrade()
        .ok_or_else(|| Status::unavailable("this node is shutting down"))
}
