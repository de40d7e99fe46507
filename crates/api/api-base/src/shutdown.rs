//! The signal that stops the servers and their tasks.

use tokio::sync::watch;

/// Waits until `stopped` is set.
pub async fn until(mut stopped: watch::Receiver<bool>) {
    // A dropped sender stops the server as well.
    let _ = stopped.wait_for(|stopped| *stopped).await;
}
