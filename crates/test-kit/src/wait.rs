//! Waiting for a condition.

use std::time::{Duration, Instant};

/// The timeout of every step of a test. It is far longer than a busy machine needs, so only a fault reaches it.
pub const TIMEOUT: Duration = Duration::from_secs(60);

const MIN_PAUSE: Duration = Duration::from_millis(5);
const MAX_PAUSE: Duration = Duration::from_millis(100);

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
    let begun = tokio::time::Instant::now();
    let attempts = async {
        loop {
            if let Some(found) = attempt().await {
                return found;
            }
            tokio::time::sleep(pause_after(begun.elapsed())).await;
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
    let begun = Instant::now();
    loop {
        if let Some(found) = attempt() {
            return found;
        }
        let waited = begun.elapsed();
        assert!(waited < timeout, "{condition}: not in {timeout:?}");
        std::thread::sleep(pause_after(waited));
    }
}

/// Most attempts are requests, which cost a node processor time. So they become rarer, and a wait ends at most a tenth late.
fn pause_after(waited: Duration) -> Duration {
    (waited / 10).clamp(MIN_PAUSE, MAX_PAUSE)
}
