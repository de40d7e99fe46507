//! Exponential backoff.

use std::time::Duration;

/// The pauses between retries: each is twice as long as the one before, up to a maximum.
///
/// Declare one as a constant, and copy it for each series of retries.
#[derive(Clone, Copy, Debug)]
pub struct Backoff {
    next: Duration,
    max: Duration,
}

impl Backoff {
    /// A series that begins with a pause of `first`.
    #[must_use]
    pub const fn new(first: Duration, max: Duration) -> Self {
        Self { next: first, max }
    }

    /// Sleeps for the next pause.
    pub async fn wait(&mut self) {
        tokio::time::sleep(self.next).await;
        self.next = self.max.min(self.next.saturating_mul(2));
    }
}

#[cfg(test)]
mod tests {
    use tokio::time::Instant;

    use super::*;

    #[tokio::test(start_paused = true)]
    async fn pauses_double_up_to_the_maximum() {
        let mut backoff = Backoff::new(Duration::from_secs(1), Duration::from_secs(5));
        for seconds in [1, 2, 4, 5, 5] {
            let began = Instant::now();
            backoff.wait().await;
            assert_eq!(began.elapsed().as_secs(), seconds);
        }
    }
}
