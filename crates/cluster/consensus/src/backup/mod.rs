//! Backups: the whole journal in one file, from which a new cluster can start.
//!
//! ```text
//! "TNDMBACK"  format (u32)  revision (u64)  length of the name (u16)  cluster's name
//! record…     one for each envelope, from revision 1 on: length (u32), the envelope as it is recorded
//! SHA-256     of all bytes before it
//! ```
//!
//! All numbers are little-endian. Secrets stay sealed, as in the log. A second line in the name may have the id of the
//! vault key.

mod read;
mod restore;
mod write;

pub use read::{BackupError, Summary, verify};
pub(crate) use restore::populate_dir;
pub use restore::{RestoreError, restore};
pub use write::Backup;

const MAGIC: &[u8; 8] = b"TNDMBACK";

/// The format version that this release writes, and the highest that it reads.
const FORMAT: u32 = 1;

const CHECKSUM_BYTES: usize = 32;

/// Bytes of envelopes that are buffered at once; the last envelope may exceed the limit.
const PART_BYTES: usize = 1 << 20;

/// Number of envelopes that are buffered at once.
const PART_ENVELOPES: usize = 4_096;
