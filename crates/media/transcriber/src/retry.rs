//! Decides whether a failed request is sent again, and when.

use std::time::Duration;

use tokio::time::{Instant, sleep};

use crate::TranscriptionError;

/// The first pause for a busy server that names none. It doubles with each attempt.
const FIRST_BUSY_PAUSE: Duration = Duration::from_millis(250);

/// The attempts that are left for one text.
pub(crate) struct Retries {
    /// For an unreachable server, which is seldom back within the time of a request.
    pauses: std::slice::Iter<'static, Duration>,
    busy_pause: Duration,
    deadline: Instant,
}

impl Retries {
    /// A busy server is asked until `deadline`. After other transient failures, each of `pauses` is used once.
    pub(crate) fn new(pauses: &'static [Duration], deadline: Instant) -> Self {
        Self {
            pauses: pauses.iter(),
            busy_pause: FIRST_BUSY_PAUSE,
            deadline,
        }
    }

    /// Waits for the next attempt.
    ///
    /// # Errors
    /// Returns `error` at once if no attempt can succeed in time.
    pub(crate) async fn wait(
        &mut self,
        error: TranscriptionError,
    ) -> Result<(), TranscriptionError> {
        let time_left = self.deadline.saturating_duration_since(Instant::now());
        let Some(pause) = self.next_pause(&error).filter(|pause| *pause < time_left) else {
            return Err(error);
        };
        tracing::debug!(%error, ?pause, "a request to the speech recogniser is repeated");
        sleep(pause).await;
        Ok(())
    }

    fn next_pause(&mut self, error: &TranscriptionError) -> Option<Duration> {
        if let TranscriptionError::Overloaded { retry_after, .. } = error {
            let backoff = self.busy_pause;
            self.busy_pause = backoff.saturating_mul(2);
            // A server that says 0 again and again must not be flooded.
            return Some(
                retry_after
                    .filter(|pause| !pause.is_zero())
                    .unwrap_or(backoff),
            );
        }
        self.pauses.next().copied().filter(|_| error.is_transient())
    }
}

#[cfg(test)]
mod tests {
    use http::StatusCode;

    use super::*;

    /// The milliseconds at which a request is repeated within 5 s, if it always fails.
    async fn attempts(error: impl Fn() -> TranscriptionError) -> Vec<u128> {
        const PAUSES: &[Duration] = &[Duration::from_millis(100)];
        let start = Instant::now();
        let mut retries = Retries::new(PAUSES, start + Duration::from_secs(5));
        let mut times = Vec::new();
        while retries.wait(error()).await.is_ok() {
            times.push(start.elapsed().as_millis());
        }
        times
    }

    #[tokio::test(start_paused = true)]
    async fn busy_server_is_asked_again_while_there_is_time() {
        for (seconds, expected) in [
            (Some(2), &[2_000, 4_000][..]),
            (Some(5), &[]),
            (Some(u64::MAX), &[]),
            (Some(0), &[250, 750, 1_750, 3_750]),
            (None, &[250, 750, 1_750, 3_750]),
        ] {
            let busy = || TranscriptionError::Overloaded {
                status: StatusCode::TOO_MANY_REQUESTS,
                retry_after: seconds.map(Duration::from_secs),
            };
            assert_eq!(attempts(busy).await, expected, "{seconds:?}");
        }
    }

    #[tokio::test(start_paused = true)]
    async fn broken_server_is_given_up_quickly() {
        assert_eq!(
            attempts(|| TranscriptionError::Status(StatusCode::BAD_GATEWAY)).await,
            [100]
        );
        assert_eq!(
            attempts(|| TranscriptionError::Status(StatusCode::UNAUTHORIZED)).await,
            [0; 0]
        );
    }
}
