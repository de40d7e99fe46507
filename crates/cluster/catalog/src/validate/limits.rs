use std::time::Duration;

use tandem_model::CallLimits;

use crate::Refusal;

/// The longest ringing time and the longest call.
const MAX_LIMIT: Duration = Duration::from_secs(24 * 60 * 60);

pub(super) fn check(limits: CallLimits) -> Result<(), Refusal> {
    check_one("trunk.ringing_timeout", limits.ringing_timeout)?;
    check_status(limits.ringing_timeout_status)?;
    check_one("trunk.max_call_duration", limits.max_call_duration)
}

fn check_status(status: Option<u16>) -> Result<(), Refusal> {
    let fault = match status {
        // These need a challenge (RFC 3261 §22), and make the caller send the INVITE again.
        Some(status @ (401 | 407)) => format!("{status}, which asks for credentials"),
        None | Some(400..=699) => return Ok(()),
        Some(status) => format!("{status}, which is not a failure"),
    };
    let text = format!(
        "ringing_timeout_status is {fault}: write a status such as 486 or 503, or leave it out for 480"
    );
    Err(Refusal::invalid("trunk.ringing_timeout_status", text))
}

fn check_one(field: &'static str, limit: Option<Duration>) -> Result<(), Refusal> {
    let Some(limit) = limit.filter(|limit| *limit > MAX_LIMIT) else {
        return Ok(());
    };
    let name = field.strip_prefix("trunk.").unwrap_or(field);
    let text = format!(
        "{name} is {}s, and the maximum is {}s (24 hours): shorten it, or leave it out for the server's default",
        limit.as_secs_f64(),
        MAX_LIMIT.as_secs()
    );
    Err(Refusal::invalid(field, text))
}
