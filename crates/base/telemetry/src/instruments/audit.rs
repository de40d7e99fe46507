use metrics::gauge;

use super::{as_f64, metric};

/// Sets the number of audit entries in this node's outbox.
pub fn audit_entries_waiting(count: usize) {
    gauge!(metric::AUDIT_ENTRIES_WAITING).set(as_f64(count));
}
