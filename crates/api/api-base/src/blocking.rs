//! Work that is too long for the runtime's threads.

use crate::{ApiError, Code};

/// Runs long work away from the runtime's threads, which also send Raft's heartbeats. `work` gets a clone of `service`.
///
/// # Errors
/// `internal` if the work panics.
pub async fn on_blocking_thread<S, T>(
    service: &S,
    work: impl FnOnce(&S) -> T + Send + 'static,
) -> Result<T, ApiError>
where
    S: Clone + Send + 'static,
    T: Send + 'static,
{
    let service = service.clone();
    tandem_tasks::run_blocking(move || work(&service))
        .await
        .map_err(|error| ApiError::new(Code::Internal, error.to_string()))
}
