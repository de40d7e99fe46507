//! Backups: the whole journal in one file, from which a new cluster can start.
//!
//! ```text
//! "TNDMBACK"  format (u32)  revision (u64)  length of the name (u16)  cluster's name
//! base        only in format 3: its revision (u64), whether it has that envelope (u8), length (u64), the journal's base
//! record…     one for each envelope after the base, or from revision 1 on: length (u32), the envelope as it is recorded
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

/// The format of a history that was never compacted.
const FORMAT_WHOLE: u32 = 1;

/// The format that begins with a base, and the highest that this release reads. 2 marks the index of recordings.
const FORMAT_WITH_BASE: u32 = 3;

const CHECKSUM_BYTES: usize = 32;

/// Bytes of envelopes that are buffered at once; the last envelope may exceed the limit.
const PART_BYTES: usize = 1 << 20;

/// Number of envelopes that are buffered at once.
const PART_ENVELOPES: usize = 4_096;
