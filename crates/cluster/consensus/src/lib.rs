//! The replicated log of envelopes: openraft on sled, with a journal and snapshots.
//!
//! Records the decisions of `tandem-catalog` durably and in order, and applies them to the catalog; no other crate
//! calls `ClusterCatalog::apply`. The crate makes no decisions and knows no commands. Types of openraft and sled are private,
//! and their formats are used neither on disk nor between nodes. Read [`Consensus`] and [`Observer`] first.

mod backfill;
mod backup;
mod batch;
mod changes;
mod codec;
mod compaction;
mod config;
mod consensus;
mod context;
mod decider;
mod describe;
mod elections;
mod findings;
mod freshness;
mod generated;
mod hashes;
mod heartbeat;
pub mod history;
mod journal_error;
mod journal_upkeep;
mod lead;
mod log_upkeep;
mod member;
mod members;
mod network;
mod object_kind;
mod open;
mod own_state;
mod pace;
pub mod peers;
mod quorum_contact;
mod raft_codec;
mod recent;
mod repair;
mod revocable;
pub mod rpc;
mod runtime;
mod schema;
mod service;
mod snapshot;
mod snapshot_schedule;
mod state_machine;
mod status;
mod storage;
mod store;
mod submit;
mod tie_break;
mod timers;
mod transfer;
mod types;
mod unchanged;

pub use backup::{Backup, BackupError, RestoreError, Summary, restore, verify};
pub use codec::{
    DecodeError, decode, decode_after, decode_trunk, encode, encode_trunk, encoded_len,
};
pub use config::{ConsensusConfig, OpenError, Profile, Retention, SavedJournal, Start, Timing};
pub use consensus::{
    Consensus, ConsensusOwner, Decided, ForwardError, Forwarding, Leader, MembershipError,
    RepairOrdered, Undecided,
};
pub use describe::NotAdmitted;
pub use freshness::CONTACT_TIMEOUT;
pub use journal_error::JournalError;
pub use lead::Lead;
pub use member::{Member, Roles};
pub use members::Members;
pub use pace::Distance;
pub use peers::NoPeers;
pub use repair::save_journal;
pub use schema::SchemaLevel;
pub use service::Service;
pub use state_machine::Observer;
pub use status::{LogHealth, MemberStatus, Role, Status};
#[doc(hidden)]
pub use store::SimulatedDisk;
pub use submit::{NotApplied, Recorded, SubmitError, Unknown};
pub use types::{DiskId, NodeId};
pub use unchanged::UnchangedRequest;

#[cfg(test)]
mod round_trip_tests;
