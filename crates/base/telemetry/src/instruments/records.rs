//! Metrics of the storage of call records. The *outbox* is a queue on disk, in which records wait for a database or for
//! a second node.

use metrics::{counter, gauge};

use super::metric;

/// Counts records of ended calls: `written`, `dropped`, `without-trace` or `without-copy`.
pub fn records(outcome: &'static str, count: u64) {
    counter!(metric::RECORDS, "outcome" => outcome).increment(count);
}

/// Sets whether the last write to the `outbox`, to `sqlite` or to `postgres` has failed.
pub fn records_failing(place: &'static str, is_failing: bool) {
    gauge!(metric::RECORDS_FAILING, "place" => place).set(u8::from(is_failing));
}

/// Sets the size of the entries in the outbox.
pub fn records_waiting(bytes: u64) {
    gauge!(metric::RECORDS_WAITING_BYTES).set(bytes as f64);
}
