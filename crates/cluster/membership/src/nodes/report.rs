//! The requests and reports of members, about themselves and about others.
//!
//! A node asks a member for its heartbeat with a `Request`. The `Answer` has the member's own `Report`, and may have
//! *gossip*: the reports of other members that it has learnt. A node's *neighbours* are the few members that it asks
//! all the time.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;

use tandem_consensus::NodeId;

use super::{Heartbeat, Incarnation};

/// A heartbeat in the form in which other members pass it on. Only its own node changes it.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(super) struct Report {
    pub(super) heartbeat: Heartbeat,
    /// Grows with each report that is worth passing on, also over restarts.
    pub(super) version: u64,
    /// The node's neighbours that do not answer it, or pass nothing on.
    pub(super) missed: BTreeSet<NodeId>,
}

/// A point in the sequence of reports that one process has learnt. The default is the beginning.
#[derive(Clone, Copy, PartialEq, Eq, Default, Debug)]
pub(super) struct Cursor {
    pub(super) incarnation: Incarnation,
    pub(super) position: u64,
}

impl Cursor {
    /// Whether a reader with this cursor has not yet read the report at `place`. It has read nothing of a process other
    /// than the one that gave it the cursor.
    pub(super) fn lacks(self, place: Self) -> bool {
        self.incarnation != place.incarnation || self.position < place.position
    }
}

/// A request for a member's heartbeat.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) struct Request {
    pub(super) from: NodeId,
    pub(super) incarnation: Incarnation,
    /// How long the member waits before it answers, unless it has urgent gossip.
    pub(super) hold: Duration,
    /// Asks for the reports that the member has learnt after this point.
    pub(super) gossip_after: Option<Cursor>,
}

/// A member's answer to a [`Request`].
#[derive(Clone, Debug)]
pub(super) struct Answer {
    pub(super) own: Report,
    pub(super) gossip: Vec<(NodeId, Arc<Report>)>,
    /// Where the next request continues; `None` if no gossip was asked for.
    pub(super) gossip_until: Option<Cursor>,
}

/// The end of a [`Request`].
#[derive(Debug)]
pub(super) enum Outcome {
    Answered(Box<Answer>),
    /// The member's machine refuses connections to the port.
    Refused,
    /// Any other failure. It does not show that the member is down: a running member also closes the connections of a
    /// node that was paused.
    Failed,
}
