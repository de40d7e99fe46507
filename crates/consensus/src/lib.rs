//! The replicated log of envelopes: openraft on sled, with a journal and snapshots.
//!
//! Records the decisions of `tandem-provisioning` durably and in order, and applies them to the catalog; no other crate
//! calls `Catalog::apply`. The crate makes no decisions and knows no commands. Types of openraft and sled are private,
//! and their formats are used neither on disk nor between nodes. Read [`Consensus`] and [`Observer`] first.

mod backfill;
mod backup;
mod changes;
mod codec;
mod config;
mod consensus;
mod decider;
mod generated;
pub mod history;
mod member;
mod membership;
mod network;
mod open;
pub mod peers;
mod recent;
pub mod rpc;
mod schema;
mod service;
mod snapshot;
mod state_machine;
mod status;
mod store;
mod submit;
mod transfer;
mod types;

pub use backup::{Backup, BackupError, RestoreError, Summary, restore, verify};
pub use codec::{DecodeError, decode, decode_trunk, encode, encode_trunk};
pub use config::{ConsensusConfig, OpenError, Retention, Start, Timing};
pub use consensus::{Consensus, ConsensusOwner, JournalError};
pub use member::{Member, Roles};
pub use membership::MembershipError;
pub use peers::NoPeers;
pub use schema::SchemaLevel;
pub use service::Service;
pub use state_machine::Observer;
pub use status::{MemberStatus, Role, Status};
#[doc(hidden)]
pub use store::SimulatedDisk;
pub use submit::{NotApplied, Recorded, SubmitError, Unknown};
pub use types::NodeId;
