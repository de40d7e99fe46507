//! The hashes of an exported history. The command computes them for an export, and the leader for the revisions that a
//! compaction drops.

use serde_json::Value;
use sha2::{Digest as _, Sha256};

use crate::escape_controls;

/// The record before revision 1.
pub const FIRST_RECORD: &str = r#"{"format":"tandem-history/1"}"#;

/// The hash of [`FIRST_RECORD`].
#[must_use]
pub fn first_hash() -> String {
    next_hash("", FIRST_RECORD.as_bytes())
}

/// The SHA-256 of the previous hash followed by a record. Both hashes are hexadecimal.
#[must_use]
pub fn next_hash(previous: &str, record: &[u8]) -> String {
    let hash = Sha256::new_with_prefix(previous).chain_update(record);
    format!("{:x}", hash.finalize())
}

/// The record for the JSON of a [`HistoryEntry`](crate::admin::HistoryEntry).
#[must_use]
pub fn record(entry: &Value) -> Vec<u8> {
    // Standard output escapes control characters, and the hash must be that of the written line.
    escape_controls(&entry.to_string())
        .into_owned()
        .into_bytes()
}
