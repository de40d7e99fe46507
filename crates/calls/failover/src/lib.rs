//! Decides which process has a call when gateways fail, without I/O. No step needs the log or a quorum.
//!
//! The *primary* of a call is the process that carries it. It sends copies to a *line* of *standbys*: one in its own
//! region, and one in another. A standby that hears nothing from the primary asks *witnesses*, which try to reach the
//! primary too. If they cannot, it sends the call's peer a re-INVITE, and the peer decides who has the call. Each
//! take-over increases the *epoch* of the call, and a process that learns of a later epoch drops the call.
//!
//! | Role | Modules |
//! |---|---|
//! | Primary | `own` has the calls, `line` chooses the standbys, `standbys` feeds them, `digest` shows what they lack, `protection` measures the result, `fence` finds out which calls have moved, `end_guard` holds back their ends, `path` notices peers that are no longer heard, and `lost_paths` remembers them |
//! | Standby | `held` has the copies, `probe_round` asks the witnesses, `verdict` decides on each call, and `floating` follows addresses that move between hosts |
//! | New primary | `tombstones` remembers the take-overs, `notices` tells the other nodes, and `audio_check` makes sure that the audio follows |
//!
//! [`Protocol`] joins them; read it first.

mod audio_check;
mod copy;
mod digest;
mod end_guard;
mod fence;
mod floating;
mod held;
mod leftovers;
mod line;
mod members;
mod message;
mod notices;
mod output;
mod own;
mod path;
mod probe_round;
mod protection;
mod protocol;
mod report;
mod standbys;
mod tombstones;
mod verdict;
mod watchdog;

use std::net::IpAddr;
use std::time::Duration;

pub use audio_check::{AudioCheck, AudioStep, MediaHistory, MovedAudio, Observation, PeerAudio};
pub use copy::{Batch, CallCopy, CopyMap, FloatingPort, PortState, Recovered, Saved};
pub use digest::Digest;
pub use end_guard::EndGuard;
pub use fence::Ownership;
pub use floating::ADDRESS_CHECK_TIMEOUT;
pub use members::{Health, Member, Members};
pub use message::{Asker, Outgoing, Rejection, Report, Request, Survey, Topic};
pub use output::{Advice, Approach, Decision, DropReason, LostCall, Orphan, Output};
pub use path::{CallPath, Outage, PathMonitor, Reception};
pub use protection::{CallProtection, Coverage, Protection};
pub use protocol::{Barrier, End, Protocol};
pub use tombstones::{Notice, NoticeKind};

/// The id of a member of the cluster.
pub type NodeId = u64;

/// One run of a node.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Default, Debug)]
pub struct Process {
    /// The node.
    pub node: NodeId,
    /// Random for each start.
    pub incarnation: u64,
}

/// The timeouts of take-overs.
#[derive(Clone, Copy, Debug)]
pub struct Config {
    /// How long a primary may be silent before its standby sends re-INVITEs. At least 1 s, which is the default, and the
    /// same on all nodes.
    pub silence_timeout: Duration,
    /// How long after a failure calls are still continued; by default a minute.
    pub max_outage: Duration,
    /// How long a floating address may take to reach its next host; by default 25 s. Its calls get no re-INVITE from another
    /// address meanwhile. Must be less than `max_outage`.
    pub address_timeout: Duration,
    /// Whether other nodes may exist. A single node needs no lease.
    pub is_clustered: bool,
}

impl Config {
    /// How long calls wait for this floating address before they get a re-INVITE from another one. If no running node can
    /// get it, as after the loss of its region, they only wait until a restart of their primary would show.
    pub(crate) fn wait_for(&self, ip: IpAddr, members: &Members) -> Duration {
        if members.may_get(ip) {
            self.address_timeout
        } else {
            self.address_timeout.min(2 * self.silence_timeout)
        }
    }

    /// Whether calls are no longer continued after an outage of this length.
    pub(crate) fn is_too_old(&self, outage: Duration) -> bool {
        outage > self.silence_timeout + self.max_outage
    }
}

impl Default for Config {
    fn default() -> Self {
        Self {
            silence_timeout: Duration::from_secs(1),
            max_outage: Duration::from_secs(60),
            address_timeout: Duration::from_secs(25),
            is_clustered: true,
        }
    }
}
