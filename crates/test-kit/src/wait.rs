//! Waiting for a condition.

use std::time::{Duration, Instant};

/// The timeout of every step of a test. It is far longer than a busy machine needs, so only a fault reaches it.
pub const TIMEOUT: Duration = Duration::from_secs(60);

/// Leaves the processor to the nodes between two attempts.
const PAUSE: Duration = Duration::from_millis(5);

/// Retries until `attempt` returns a value.
///
/// # Panics
/// After [`TIMEOUT`], with the text of `condition`.
#[track_caller]
pub fn until<T>(condition: &str, attempt: impl FnMut() -> Option<T>) -> T {
    until_within(TIMEOUT, condition, attempt)
}

/// [`until`] for a condition without a value.
#[track_caller]
pub fn wait_until(condition: &str, mut is_true: impl FnMut() -> bool) {
    until(condition, || is_true().then_some(()));
}

/// [`until`] for a test on tokio's clock. The timeout also ends an attempt that hangs.
pub async fn until_async<T>(condition: &str, mut attempt: impl AsyncFnMut() -> Option<T>) -> T {
    let attempts = async {
        loop {
            if let Some(found) = attempt().await {
                return found;
            }
            tokio::time::sleep(PAUSE).await;
        }
    };
    tokio::time::timeout(TIMEOUT, attempts)
        .await
        .unwrap_or_else(|_| panic!("{condition}: not in {TIMEOUT:?}"))
}

/// [`wait_until`] for a test on tokio's clock.
pub async fn wait_until_async(condition: &str, mut is_true: impl FnMut() -> bool) {
    until_async(condition, async || is_true().then_some(())).await;
}

#[track_caller]
pub(crate) fn until_within<T>(
    timeout: Duration,
    condition: &str,
    mut attempt: impl FnMut() -> Option<T>,
) -> T {
    let deadline = Instant::now() + timeout;
    loop {
        if let Some(found) = attempt() {
            return found;
        }
        assert!(Instant::now() < deadline, "{condition}: not in {timeout:?}");
        std::thread::sleep(PAUSE);
    }
}
