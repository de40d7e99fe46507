use metrics::gauge;

use super::{as_f64, metric};

/// Sets the free space on the file system of the data directory.
pub fn disk_free(bytes: u64) {
    gauge!(metric::DISK_FREE_BYTES).set(as_f64(usize::try_from(bytes).unwrap_or(usize::MAX)));
}
