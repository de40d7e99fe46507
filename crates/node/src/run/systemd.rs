//! Reports the state of the node to systemd. It has no effect outside a unit with `Type=notify`.

use std::time::Duration;

use sd_notify::NotifyState;
use tandem_tasks::coarse_sleep;

const CHECK_INTERVAL: Duration = Duration::from_millis(500);
/// How long systemd waits for the next report once `TimeoutStartSec` has passed: ten minutes.
const EXTENSION_MICROS: u32 = 600_000_000;

/// Reports what the node waits for until `obstacle` returns `None`, and then that it is ready.
pub(super) async fn report_start(
    mut obstacle: impl FnMut() -> Option<String>,
    mut send: impl FnMut(&[NotifyState<'_>]),
) {
    while let Some(reason) = obstacle() {
        send(&[
            // A line break would begin another assignment.
            NotifyState::Status(&reason.replace('\n', " ")),
            // A node that is not ready may already carry calls, so systemd must not end it.
            NotifyState::ExtendTimeoutUsec(EXTENSION_MICROS),
        ]);
        coarse_sleep(CHECK_INTERVAL).await;
    }
    send(&[NotifyState::Status(""), NotifyState::Ready]);
}

pub(super) fn notify(states: &[NotifyState<'_>]) {
    if let Err(error) = sd_notify::notify(states) {
        tracing::warn!(%error, "systemd cannot be notified: check NOTIFY_SOCKET");
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    // In real time: with tokio's `test-util`, `cargo test` would compile most of the binary again.
    #[tokio::test]
    async fn start_timeout_is_extended_until_ready() {
        let mut obstacles = std::iter::repeat_n("no\nleader".to_owned(), 2);
        let mut sent: Vec<Vec<String>> = Vec::new();
        report_start(
            || obstacles.next(),
            |states| sent.push(states.iter().map(ToString::to_string).collect()),
        )
        .await;
        let waiting = ["STATUS=no leader", "EXTEND_TIMEOUT_USEC=600000000"];
        assert_eq!(sent, [waiting, waiting, ["STATUS=", "READY=1"]]);
    }
}
