//! The sign-in with a browser on another device (RFC 8628).

use std::thread::sleep;
use std::time::{Duration, Instant};

use serde::Deserialize;
use serde_json::json;

use crate::CliError;
use crate::client::Client;
use crate::client::session::Issued;
use crate::output::table::plain;
use crate::style::Style;

/// The bounds of the time between polls that a provider asks for, in seconds.
const MIN_INTERVAL_S: u64 = 1;
const MAX_INTERVAL_S: u64 = 60;
/// The increase of the interval after `slow_down` (RFC 8628 §3.5).
const SLOW_DOWN: Duration = Duration::from_secs(5);

#[derive(Deserialize)]
struct Authorization {
    device_code: String,
    user_code: String,
    url: String,
    expires_in: u64,
    interval: u64,
}

#[derive(Default, Deserialize)]
#[serde(default)]
struct Poll {
    session: Option<Issued>,
    slow_down: bool,
}

pub(super) fn sign_in(node: &Client) -> Result<Issued, CliError> {
    let begun: Authorization = node.sign_in_step("begin-device", &json!({}))?;
    Style::Bold.report("sign in at", plain(&begun.url));
    Style::Bold.report("with the code", plain(&begun.user_code));

    let request = json!({ "device_code": begun.device_code });
    let mut interval = Duration::from_secs(begun.interval.clamp(MIN_INTERVAL_S, MAX_INTERVAL_S));
    let begun_at = Instant::now();
    while begun_at.elapsed().as_secs() < begun.expires_in {
        sleep(interval);
        let poll: Poll = match node.sign_in_step("poll-device", &request) {
            // The code outlives a restart of the node.
            Err(error) if error.is_transient() => continue,
            answer => answer?,
        };
        if let Some(issued) = poll.session {
            return Ok(issued);
        }
        if poll.slow_down {
            interval += SLOW_DOWN;
        }
    }
    Err(CliError::new(
        "the code has expired",
        "run the command again, and confirm the new code",
    ))
}
