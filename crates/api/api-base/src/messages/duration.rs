//! Durations in messages.

use std::time::Duration;

use tandem_wire::well_known::Duration as WireDuration;

use crate::ApiError;

/// Reads the duration in this field.
///
/// # Errors
/// `invalid_argument` for a negative one.
pub fn duration(
    field: &'static str,
    value: Option<WireDuration>,
) -> Result<Option<Duration>, ApiError> {
    let Some(value) = value else {
        return Ok(None);
    };
    let seconds = u64::try_from(value.seconds);
    let nanos = u32::try_from(value.nanos);
    match (seconds, nanos) {
        (Ok(seconds), Ok(nanos)) => Ok(Some(Duration::new(seconds, nanos))),
        _ => Err(ApiError::invalid(format!("{field} must not be negative")).with("field", field)),
    }
}

/// A duration in a message.
#[must_use]
pub fn wire_duration(time: Duration) -> WireDuration {
    let nanos = i32::try_from(time.subsec_nanos()).unwrap_or(0);
    WireDuration {
        seconds: i64::try_from(time.as_secs()).unwrap_or(i64::MAX),
        nanos,
    }
}
