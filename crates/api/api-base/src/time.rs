//! Times as texts.

use tandem_model::Timestamp;

use crate::messages::to_wire::timestamp;

/// A time as in the JSON form of protobuf; empty for `None`.
pub fn rfc3339(at: Option<Timestamp>) -> String {
    let wire = at.map(timestamp);
    // The JSON form of a Timestamp is RFC 3339.
    let json = wire.and_then(|wire| serde_json::to_value(wire).ok());
    json.and_then(|json| json.as_str().map(str::to_owned))
        .unwrap_or_default()
}

/// A time in UTC with milliseconds, as in VideoSDK's API.
#[must_use]
pub fn rfc3339_millis(at: Timestamp) -> String {
    format!("{:.3}", at.instant())
}
