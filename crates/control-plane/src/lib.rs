//! The control plane of one node: executes commands, answers with revisions, and keeps the state that the admin API
//! shows.
//!
//! This crate submits commands to the replicated log, publishes the catalog and the matcher of the last applied
//! revision, seals secrets, and keeps call records. `tandem-provisioning` decides commands, `tandem-consensus` stores
//! the log, and `tandem-api` speaks the protocols of clients.
//! Read [`ControlPlane`] and [`CallLog`] first.

mod backup;
pub mod calls;
mod changes;
mod clock;
mod cluster;
mod control_plane;
pub mod failover;
pub mod history;
pub mod nodes;
pub mod once;
pub mod outbound;
pub mod phones;
pub mod trunks;
pub mod usage;
mod vault;
mod view;
mod weak;

pub use backup::restore;
pub use calls::{CallLog, CallRecord};
pub use changes::Changes;
pub use clock::now;
pub use cluster::ClusterConfig;
pub use control_plane::{
    Behind, Config, ControlPlane, ControlPlaneOwner, ExecuteError, Receipt, Request,
};
pub use tandem_consensus::rpc::{Channels, RaftServer};
pub use tandem_consensus::{
    Backup, BackupError, CONTACT_TIMEOUT, Decided, Distance, ForwardError, JournalError, Leader,
    Member, MemberStatus, MembershipError, NodeId, NotApplied, RestoreError, Role, Roles, Status,
    Summary, Timing, Undecided, Unknown, verify,
};
pub use tandem_dispatch::CallsWithoutTrunk;
pub use vault::{InvalidKey, Unopened, Vault};
pub use view::{CallPlaced, Metrics};
pub use weak::WeakControlPlane;
