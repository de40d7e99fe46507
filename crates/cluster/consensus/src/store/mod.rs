//! The files of a node.
//!
//! ```text
//! <dir>/identity          node id, cluster name and disk id
//! <dir>/watermark         the vote, the last and the committed log id: the evidence for lost entries
//! <dir>/schema-levels     the schema level that each member reported last
//! <dir>/log/              sled: the Raft log, the vote and the purged log id
//! <dir>/log.{new,old}/    its next and its former database, while it is rewritten
//! <dir>/journal/          the envelopes by revision, their index, and after a cut the catalog at the cut
//! <dir>/snapshot/catalog  the catalog at one log id, with a checksum
//! <dir>/repair            a repair that the next start makes
//! <dir>/set-aside-N/      the files above, as they were before a repair or with damage
//! ```

mod durable;
pub(crate) mod entry;
mod gaps;
mod identity;
pub(crate) mod journal;
mod latency;
mod log;
#[cfg(test)]
mod log_tests;
mod pieces;
pub(crate) mod record_file;
mod simulated_disk;
mod space;
#[cfg(test)]
mod suite_tests;
mod tail;
mod watermark;

pub(crate) use durable::{OpenGuard, await_close, remove_path, replace_file};
pub(crate) use gaps::{Gap, Gaps};
pub(crate) use identity::Identity;
pub(crate) use journal::{Base, Cursor, Journal};
pub(crate) use latency::WriteLatency;
pub(crate) use log::{Log, LogFiles, WriterHandle, recover_replacement};
pub use simulated_disk::SimulatedDisk;
pub(crate) use simulated_disk::{blocking, run_blocking_inline};
pub(crate) use space::{DiskSpace, lacks_room};
pub(crate) use tandem_disk::sync_dir;
pub(crate) use watermark::Watermark;

/// The maximum number of entries in one sync, as it determines sled's memory usage.
pub(crate) const MAX_ENTRIES_A_SYNC: usize = 1_000;

/// Capacity of the queue to the log's writer.
const WRITER_QUEUE: usize = 1_024;

/// Number of keys that one step of a purge deletes: a few milliseconds of work.
const PURGE_CHUNK_KEYS: usize = 1_000;

/// Size of sled's page cache for the log, in bytes. Small, because the newest entries are in memory anyway, and older
/// ones are read once: at a start, or for a node that catches up.
const LOG_CACHE_BYTES: u64 = 2 << 20;

#[cfg(test)]
mod round_trip_tests;
