use metrics::{Unit, describe_gauge, gauge};

use super::as_f64;

const WAITING: &str = "tandem_audit_entries_waiting";

pub(super) fn describe() {
    describe_gauge!(
        WAITING,
        Unit::Count,
        "Downloads and erasures at this node that the history does not have yet"
    );
}

/// Sets the number of audit entries in this node's outbox.
pub fn audit_entries_waiting(count: usize) {
    gauge!(WAITING).set(as_f64(count));
}
