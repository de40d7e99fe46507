//! Copies of live calls, from which another process continues them. `tandem-failover` decides; this crate does its I/O.
//!
//! ```text
//! gateway ─► CallCopies ─► Protocol ─┬─► writer ─► journal on disk ─► the next process of this node
//!    ▲                        ▲      └─► driver ─► requests to standbys and witnesses
//!    │                        └── service ◄─ requests of other nodes
//!    └── Resume ◄─ driver: calls to continue, to drop, and to report as lost
//! ```
//!
//! A gateway's *standby* is a node that has the copies of its calls. A *witness* is a node that the standby asks
//! whether it can still reach the gateway.
//!
//! Only the gateway reads the *saved state* in a copy, from which the call is continued.

mod backlogs;
mod client;
mod copies;
mod driver;
mod flush;
pub mod from_wire;
mod hand_over;
mod journal;
mod members;
mod path_watch;
mod protection;
mod purge;
mod replication;
#[cfg(test)]
mod round_trip_tests;
mod service;
mod standing;
mod tasks;
#[cfg(test)]
mod tests;
pub mod to_wire;
mod uptime;
mod writer;

use std::net::SocketAddr;
use std::path::PathBuf;
use std::time::{Duration, Instant};

use tandem_model::CallId;

pub use copies::CallCopies;
pub use flush::NotCopied;
pub use hand_over::{
    AudioOutcome, HandOver, HandOverOwner, LocalCall, Mobility, MovableCalls, MoveAttempt,
    MoveObstacle, OfferOutcome, SuccessorService,
};
pub use purge::NotPurged;
pub use replication::Replication;
pub use service::StandbyService;
pub use standing::Standing;
pub use tandem_failover::{
    ADDRESS_CHECK_TIMEOUT, Advice, Approach, AudioCheck, AudioStep, CallProtection, End, EndGuard,
    FloatingPort, LostCall, MediaHistory, MovedAudio, Observation, Orphan, Ownership, PeerAudio,
    PortState, Reception, Saved,
};
pub use tasks::Failover;

/// Settings of the copies and of take-overs.
#[derive(Clone, Debug)]
pub struct FailoverConfig {
    /// The file with the copies of this node's calls.
    pub journal: PathBuf,
    /// How long a node may be silent before its standby sends re-INVITEs; at least 1 s, and the same on all nodes.
    pub silence_timeout: Duration,
    /// How long after a failure calls are still continued.
    pub max_outage: Duration,
    /// How long a floating address may take to reach its next host; less than `max_outage`.
    pub address_timeout: Duration,
}

/// The gateway of this node. No method blocks for long.
pub trait Resume: Send + Sync {
    /// Continues a call. [`CallCopies::end`] must follow when the call ends, or cannot be continued.
    fn resume(&self, orphan: Orphan);

    /// Hangs up a call that no process continues, and records its end.
    fn report_lost(&self, call: LostCall);

    /// Passes advice to a call, unless it has ended.
    fn advise(&self, id: CallId, advice: Advice);

    /// Gives no new call one of these RTP ports, which calls of other nodes have at floating addresses. Replaces the last list.
    fn keep_ports_free(&self, ports: &[SocketAddr]);

    /// Drops calls that another node has taken over. No other call can be taken over before `lease`.
    fn fence(&self, superseded: &[CallId], lease: Instant);
}
