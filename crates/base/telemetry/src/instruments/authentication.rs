use metrics::counter;

use super::metric;

/// Counts refused credentials. Interfaces: `sip` and `api`.
pub fn auth_failed(interface: &'static str) {
    counter!(metric::AUTH_FAILURES, "interface" => interface).increment(1);
}

/// Counts the beginning of a lock-out. Interfaces: `sip` and `api`.
pub fn locked_out(interface: &'static str) {
    counter!(metric::LOCKOUTS, "interface" => interface).increment(1);
}
