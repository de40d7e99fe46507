//! Keeps the records of ended calls, their SIP traces, their statistics and the index of recordings in a database.
//!
//! A SIP thread only queues a record. One thread appends the queue to the *outbox* on disk, and others apply the outbox to
//! the node's own SQLite database and to PostgreSQL. `replication` copies it to a second node. Read [`CallStore`]
//! first, and [`Records`] for the store of a running node.

mod applier;
mod backup;
mod codec;
mod config;
mod copies;
mod database;
mod entries;
mod error;
mod feed;
mod flush_schedule;
mod gaps;
mod intake;
mod late_speech;
mod local;
mod outbox;
mod owner;
mod peaks;
mod period;
mod progress;
mod reader;
mod recordings;
mod replay;
mod replication;
mod routing;
mod rule_stats;
mod shed;
mod spool;
mod sql;
mod stats;
mod store;
mod trace_budget;
mod waiting_traces;
mod writer;

pub use backup::{RecordsBackup, count_backed_up_records, restore_records};
pub use codec::details as stored_details;
pub use config::{PostgresConfig, Retention, StoreConfig};
pub use copies::{Copies, Uncopied};
pub use database::{AbandonedCall, CallName, Search, SearchPage, StoredCall, Table};
pub use error::StoreError;
pub use feed::{FeedCursor, FeedItem, FeedPage, MAX_FEED_PAGE};
pub use gaps::{Gap, GapCause};
pub use owner::{StoreNode, StoreOwner};
pub use period::{InvalidPeriod, Period};
pub use reader::Reader;
pub use recordings::{IndexedRecording, RecordingIndex, RecordingSearch};
pub use replication::{
    CallFeed, ClusterStats, RecordPeers, RecordingFile, RecordingFiles, Records, RecordsService,
};
pub use rule_stats::ExitKey;
pub use stats::{Dimension, Stats, Sums};
pub use store::{CallStore, Scope};

#[cfg(test)]
mod round_trip_tests;
