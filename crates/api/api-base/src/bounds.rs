//! The bounds that hold for the requests of every API: the length of lists, the size of texts, and durations.
//!
//! Stored objects have narrower bounds, which the catalog checks. Twilio's `Form` and VideoSDK's `Body` read each number
//! with its range.

use std::collections::BTreeMap;
use std::time::Duration;

use tandem_wire::well_known::Duration as WireDuration;
use tandem_wire::{Undecoded, request_lists};

use crate::request::{Encoding, MethodName, Request};
use crate::{ApiError, Code};

/// The range of `google.protobuf.Duration`, 10,000 years. Adding it to an `Instant` or a `SystemTime` cannot overflow.
const MAX_DURATION: Duration = Duration::from_secs(315_576_000_000);
/// The most bytes of a field that a call keeps. The SIP thread copies such fields whenever it saves the call.
const MAX_FIELD_LEN: usize = 1 << 20;
/// The most bytes of a field that becomes part of a SIP message, as for the value of a custom header.
const MAX_SIP_TEXT_LEN: usize = 4 << 10;
/// The most items of a list or map that the SIP thread, or the holder of a room's lock, goes through.
const MAX_ITEMS: usize = 10_000;

/// Reads the duration in this field.
///
/// # Errors
/// It is negative, or longer than 10,000 years.
pub fn read_duration(
    field: &'static str,
    value: Option<WireDuration>,
) -> Result<Option<Duration>, ApiError> {
    let duration = tandem_settings::read_duration(field, value)?;
    if let Some(excessive) = duration.filter(|duration| *duration > MAX_DURATION) {
        let text = format!(
            "{field} is {}s, and the maximum is {}s: shorten it, or leave it out for the server's default",
            excessive.as_secs(),
            MAX_DURATION.as_secs()
        );
        return Err(ApiError::invalid(text).with("field", field));
    }
    Ok(duration)
}

/// Reads a duration that can only lower another limit. Clients write the largest value for "no limit", so it is not refused.
///
/// # Errors
/// It is negative.
pub fn read_limit(
    field: &'static str,
    value: Option<WireDuration>,
) -> Result<Option<Duration>, ApiError> {
    let limit = tandem_settings::read_duration(field, value)?;
    Ok(limit.map(|limit| limit.min(MAX_DURATION)))
}

/// Checks the size in bytes of a field that has no narrower limit.
///
/// # Errors
/// It is larger than 1 MiB.
pub fn check_size(field: &'static str, len: usize) -> Result<(), ApiError> {
    check_amount(field, len, MAX_FIELD_LEN, "bytes")
}

/// Checks the size of a number, a host or a credential, which the SIP thread writes into messages and parses again.
///
/// # Errors
/// It is larger than 4 KiB.
pub fn check_sip_text(field: &'static str, text: &str) -> Result<(), ApiError> {
    check_amount(field, text.len(), MAX_SIP_TEXT_LEN, "bytes")
}

/// Checks the length of a list that has no narrower limit.
///
/// # Errors
/// It has more than 10,000 items.
pub fn check_count(field: &'static str, count: usize) -> Result<(), ApiError> {
    check_amount(field, count, MAX_ITEMS, "items")
}

/// Checks headers or attributes.
///
/// # Errors
/// As [`check_count`], and as [`check_size`] for all names and values together.
pub fn check_map(field: &'static str, map: &BTreeMap<String, String>) -> Result<(), ApiError> {
    check_count(field, map.len())?;
    let len = map
        .iter()
        .map(|(name, value)| name.len() + value.len())
        .sum();
    check_size(field, len)
}

fn check_amount(
    field: &'static str,
    amount: usize,
    max: usize,
    unit: &str,
) -> Result<(), ApiError> {
    if amount > max {
        let text = format!("{field} has {amount} {unit}, and the maximum is {max}: send fewer");
        return Err(ApiError::invalid(text).with("field", field));
    }
    Ok(())
}

/// Refuses a request that would take far more memory than its body once it is decoded.
pub(crate) fn check_lists(method: MethodName<'_>, request: &Request) -> Result<(), ApiError> {
    let (service, name) = method;
    let checked = match request.encoding {
        Ok(Encoding::Json) => request_lists::check_json(&request.body),
        Ok(Encoding::Protobuf) => request_lists::check_protobuf(service, name, &request.body),
        // The body will not be decoded.
        Err(_) => Ok(()),
    };
    checked.map_err(|error| {
        tracing::debug!(method = name, "a request was refused before it was decoded");
        let text = format!("the request {error}");
        match error {
            Undecoded::TooManyItems { field, .. } => ApiError::invalid(text).with("field", field),
            Undecoded::Malformed | Undecoded::TooManyFields => ApiError::new(Code::Malformed, text),
        }
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    fn seconds(seconds: i64) -> Option<WireDuration> {
        Some(WireDuration { seconds, nanos: 0 })
    }

    #[test]
    fn endless_duration_is_refused() {
        let longest = read_duration("ringing_timeout", seconds(315_576_000_000));
        assert_eq!(longest.ok(), Some(Some(MAX_DURATION)));
        let error = read_duration("ringing_timeout", seconds(i64::MAX)).expect_err("too long");
        let text = "ringing_timeout is 9223372036854775807s, and the maximum is 315576000000s";
        assert!(error.to_string().contains(text), "{error}");
    }

    #[test]
    fn maps_have_a_size_and_a_length() {
        let map = |count: usize, len| {
            let names = (0..count).map(|index| index.to_string());
            BTreeMap::from_iter(names.map(|name| (name, "a".repeat(len))))
        };
        assert_eq!(check_map("headers", &map(MAX_ITEMS, 10)), Ok(()));
        for (map, text) in [
            (
                map(MAX_ITEMS + 1, 0),
                "headers has 10001 items, and the maximum is 10000",
            ),
            (
                map(1, MAX_FIELD_LEN),
                "headers has 1048577 bytes, and the maximum is 1048576",
            ),
        ] {
            let error = check_map("headers", &map).expect_err(text);
            assert!(error.message.starts_with(text), "{error}");
        }
    }

    #[test]
    fn endless_limit_is_shortened() {
        let limit = read_limit("max_call_duration", seconds(i64::MAX));
        assert_eq!(limit.ok(), Some(Some(MAX_DURATION)));
    }
}
