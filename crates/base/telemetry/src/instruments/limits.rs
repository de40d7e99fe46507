//! Metrics of the limits of trunks, API keys and clients.

use metrics::counter;

use super::metric;

pub(super) fn start_series() {
    // An alert sees the first increase only if the series exists before.
    for step in ["dialled", "failed"] {
        counter!(metric::EMERGENCY_CALLS, "step" => step).increment(0);
    }
}

/// Counts a call, transfer or redirection that a limit stopped, by its reason code.
pub fn call_limited(reason: &'static str) {
    counter!(metric::CALLS_LIMITED, "reason" => reason).increment(1);
}

/// Counts first calls to a destination. The configuration bounds the keys. A count of 0 creates the series, so that an
/// alert sees the first increase.
pub fn new_destination(key: &str, count: u64) {
    counter!(metric::NEW_DESTINATIONS, "key" => key.to_owned()).increment(count);
}

/// Counts a step of a call to an emergency number: `dialled` or `failed`.
pub fn emergency_call(step: &'static str) {
    counter!(metric::EMERGENCY_CALLS, "step" => step).increment(1);
}

/// Counts a refused API request: `source`, `key` or `lockout`.
pub fn api_limited(limit: &'static str) {
    counter!(metric::API_LIMITED, "limit" => limit).increment(1);
}

/// Counts a connection that was refused or displaced, by the name of its port.
pub fn connection_limited(port: &'static str) {
    counter!(metric::CONNECTIONS_LIMITED, "port" => port).increment(1);
}
