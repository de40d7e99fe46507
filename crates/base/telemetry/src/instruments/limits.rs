//! Metrics of the limits of trunks, API keys and clients.

use metrics::{Unit, counter, describe_counter};

const CALLS: &str = "tandem_calls_limited_total";
const DESTINATIONS: &str = "tandem_new_destinations_total";
const EMERGENCIES: &str = "tandem_emergency_calls_total";
const REQUESTS: &str = "tandem_api_limited_total";
const CONNECTIONS: &str = "tandem_connections_limited_total";

pub(super) fn describe() {
    describe_counter!(
        CALLS,
        Unit::Count,
        "Calls, transfers and redirections that a limit of a trunk, key or token stopped, by reason"
    );
    describe_counter!(
        DESTINATIONS,
        Unit::Count,
        "First calls of an API key to a destination, by key"
    );
    describe_counter!(
        EMERGENCIES,
        Unit::Count,
        "Calls of phones to emergency numbers, by step: dialled, or failed"
    );
    // An alert sees the first increase only if the series exists before.
    for step in ["dialled", "failed"] {
        counter!(EMERGENCIES, "step" => step).increment(0);
    }
    describe_counter!(
        REQUESTS,
        Unit::Count,
        "API requests that were refused, by limit"
    );
    describe_counter!(
        CONNECTIONS,
        Unit::Count,
        "Connections that were closed to keep a port available, by port"
    );
}

/// Counts a call, transfer or redirection that a limit stopped, by its reason code.
pub fn call_limited(reason: &'static str) {
    counter!(CALLS, "reason" => reason).increment(1);
}

/// Counts first calls to a destination. The configuration bounds the keys. A count of 0 creates the series, so that an
/// alert sees the first increase.
pub fn new_destination(key: &str, count: u64) {
    counter!(DESTINATIONS, "key" => key.to_owned()).increment(count);
}

/// Counts a step of a call to an emergency number: `dialled` or `failed`.
pub fn emergency_call(step: &'static str) {
    counter!(EMERGENCIES, "step" => step).increment(1);
}

/// Counts a refused API request: `source`, `key` or `lockout`.
pub fn api_limited(limit: &'static str) {
    counter!(REQUESTS, "limit" => limit).increment(1);
}

/// Counts a connection that was refused or displaced, by the name of its port.
pub fn connection_limited(port: &'static str) {
    counter!(CONNECTIONS, "port" => port).increment(1);
}
