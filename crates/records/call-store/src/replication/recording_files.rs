//! The recorder's files, as replication needs them. Only the crate `recorder` interprets ids and entries.

use std::io;
use std::path::PathBuf;
use std::time::Instant;

use futures::future::BoxFuture;
use futures::stream::BoxStream;

/// A finished recording whose file is on this node's disk.
pub struct RecordingFile {
    /// Its id.
    pub id: String,
    /// Its entry in the index.
    pub json: String,
    /// The file.
    pub path: PathBuf,
    /// The bytes of the file.
    pub size: u64,
    /// Its start.
    pub started_unix_nanos: u64,
    /// The regions that may have it. Empty for all.
    pub residency: Vec<String>,
    /// The database of the node that has its other copy.
    pub other_database: Option<u64>,
}

/// The recordings of this node: its own, and its copies of others.
pub trait RecordingFiles: Send + Sync {
    /// The recordings that wait for their first attempt at a copy, each with the time since which it waits.
    fn queued(&self) -> Vec<(String, Instant)>;

    /// Waits until a recording has been queued since this future was last ready.
    fn has_queued(&self) -> BoxFuture<'_, ()>;

    /// Takes a recording out of the queue. Until then, it stays there also over a crash.
    fn dequeue<'a>(&'a self, id: &'a str) -> BoxFuture<'a, ()>;

    /// The number of recordings, but at most `max`.
    fn count(&self, max: usize) -> BoxFuture<'_, usize>;

    /// The recordings that began at this time or later. Waits until those that other nodes have deleted are gone.
    fn ids_since(&self, unix_nanos: u64) -> BoxFuture<'_, Vec<String>>;

    /// `None` unless the recording is finished, and its file is on this node's disk.
    fn get<'a>(&'a self, id: &'a str) -> BoxFuture<'a, Option<RecordingFile>>;

    /// Notes the node that has got a copy. If the recording is deleted by now, so is that copy.
    fn note_copy<'a>(&'a self, id: &'a str, node: u64, database: u64) -> BoxFuture<'a, ()>;

    /// Stores the copy that a node sends, and returns its start in Unix nanoseconds.
    fn keep(
        &self,
        json: String,
        node: u64,
        database: u64,
        parts: BoxStream<'static, io::Result<Vec<u8>>>,
    ) -> BoxFuture<'_, io::Result<u64>>;

    /// Returns whether the recording is gone.
    fn delete<'a>(&'a self, id: &'a str) -> BoxFuture<'a, bool>;

    /// Waits for recordings that this node has deleted, and returns each with the node of its other copy. Cancel safe.
    fn next_deletions(&self) -> BoxFuture<'_, Vec<(u64, String)>>;

    /// Whether a file waits for its bucket. With `only_failed`, a first attempt does not count.
    fn has_uploads(&self, only_failed: bool) -> BoxFuture<'_, bool>;
}
