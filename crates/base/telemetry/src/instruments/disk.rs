use metrics::{Unit, describe_gauge, gauge};

use super::as_f64;

const FREE: &str = "tandem_disk_free_bytes";

pub(super) fn describe() {
    describe_gauge!(FREE, Unit::Bytes, "Free space for the data directory");
}

/// Sets the free space on the file system of the data directory.
pub fn disk_free(bytes: u64) {
    gauge!(FREE).set(as_f64(usize::try_from(bytes).unwrap_or(usize::MAX)));
}
