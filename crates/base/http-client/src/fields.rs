//! Header fields that all requests and responses have in common.

use std::time::{Duration, UNIX_EPOCH};

use http::{HeaderMap, HeaderValue, header};
use tandem_model::Timestamp;

/// The product in the `User-Agent` of all requests.
pub const USER_AGENT: &str = concat!("tandem/", env!("CARGO_PKG_VERSION"));

/// Adds `User-Agent` unless the request has one. Web firewalls refuse a request without it.
pub fn add_user_agent(headers: &mut HeaderMap) {
    headers
        .entry(header::USER_AGENT)
        .or_insert(HeaderValue::from_static(USER_AGENT));
}

/// Reads a `Retry-After` field, which has seconds or a date (RFC 9110 §10.2.3).
#[must_use]
pub fn parse_retry_after(value: &HeaderValue, now: Timestamp) -> Option<Duration> {
    let text = value.to_str().ok()?;
    if let Ok(seconds) = text.parse() {
        return Some(Duration::from_secs(seconds));
    }
    let now = UNIX_EPOCH + Duration::from_nanos(now.unix_nanos);
    httpdate::parse_http_date(text)
        .ok()?
        .duration_since(now)
        .ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn forms_of_retry_after() {
        let now = Timestamp {
            unix_nanos: 60_000_000_000,
        };
        for (text, seconds) in [
            ("3", Some(3)),
            ("Thu, 01 Jan 1970 00:01:02 GMT", Some(2)),
            ("Thu, 01 Jan 1970 00:00:59 GMT", None),
            ("soon", None),
        ] {
            let pause = parse_retry_after(&HeaderValue::from_static(text), now);
            assert_eq!(pause, seconds.map(Duration::from_secs), "{text}");
        }
    }
}
