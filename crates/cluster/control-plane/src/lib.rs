//! The control plane of one node: executes commands, and answers with revisions.
//!
//! This crate submits commands to the replicated log, publishes the catalog and the matcher of the last applied
//! revision, and seals secrets. `tandem-catalog` decides commands, `tandem-consensus` stores the log, and
//! `tandem-peers` carries requests to other nodes. Read [`ControlPlane`] first.

mod backup;
mod changes;
mod config;
mod control_plane;
pub mod history;
mod log_budget;
mod object_budget;
pub mod once;
mod project_writer;
mod required_tests;
mod sealed_decision;
mod stored_keys;
mod vault;
mod view;

pub use backup::restore;
pub use changes::Changes;
pub use config::{ClusterConfig, Config};
pub use control_plane::{Behind, ControlPlane, ControlPlaneOwner, ExecuteError, Receipt, Request};
pub use stored_keys::StoredKeys;
pub use tandem_consensus::rpc::RaftServer;
pub use tandem_consensus::{
    Backup, BackupError, CONTACT_TIMEOUT, Decided, Distance, ForwardError, JournalError, Leader,
    LogHealth, Member, MemberStatus, MembershipError, NodeId, NotApplied, RestoreError, Role,
    Roles, Status, Summary, Timing, Undecided, Unknown, verify,
};
pub use tandem_consensus::{decode as decode_envelope, encode as encode_envelope};
pub use tandem_dispatch::CallsWithoutTrunk;
pub use vault::{InvalidKey, KeyFiles, KeyHolder, KeyRing, Lineage, Unopened, Vault, VaultKey};
pub use view::Metrics;
