use metrics::{Unit, counter, describe_counter};

const FAILURES: &str = "tandem_auth_failures_total";
const LOCKOUTS: &str = "tandem_lockouts_total";

pub(super) fn describe() {
    describe_counter!(FAILURES, Unit::Count, "Refused credentials, by interface");
    describe_counter!(LOCKOUTS, Unit::Count, "Lock-outs of sources, by interface");
}

/// Counts refused credentials. Interfaces: `sip` and `api`.
pub fn auth_failed(interface: &'static str) {
    counter!(FAILURES, "interface" => interface).increment(1);
}

/// Counts the beginning of a lock-out. Interfaces: `sip` and `api`.
pub fn locked_out(interface: &'static str) {
    counter!(LOCKOUTS, "interface" => interface).increment(1);
}
