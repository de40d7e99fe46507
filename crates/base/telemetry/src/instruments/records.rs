//! Metrics of the storage of call records. The *outbox* is a queue on disk, in which records wait for a database or for
//! a second node.

use metrics::{Unit, counter, describe_counter, describe_gauge, gauge};

const RECORDS: &str = "tandem_records_total";
const FAILING: &str = "tandem_records_failing";
const WAITING: &str = "tandem_records_waiting_bytes";

pub(super) fn describe() {
    describe_counter!(
        RECORDS,
        Unit::Count,
        "Records of ended calls, by outcome: written, dropped, without-trace or without-copy"
    );
    describe_gauge!(
        FAILING,
        "1 while call records cannot be written, by place: outbox, sqlite or postgres"
    );
    describe_gauge!(
        WAITING,
        Unit::Bytes,
        "Call records that wait on disk for a database or for a second node"
    );
}

/// Counts records of ended calls: `written`, `dropped`, `without-trace` or `without-copy`.
pub fn records(outcome: &'static str, count: u64) {
    counter!(RECORDS, "outcome" => outcome).increment(count);
}

/// Sets whether the last write to the `outbox`, to `sqlite` or to `postgres` has failed.
pub fn records_failing(place: &'static str, is_failing: bool) {
    gauge!(FAILING, "place" => place).set(u8::from(is_failing));
}

/// Sets the size of the entries in the outbox.
pub fn records_waiting(bytes: u64) {
    gauge!(WAITING).set(bytes as f64);
}
