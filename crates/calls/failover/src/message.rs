//! The requests between nodes, and their replies.
//!
//! The *primary* of a call sends batches of copies to its *standbys*, which form a *line* in the order in which they take
//! over. A *survey* asks what a node knows of a primary and its calls. Its receiver acts as a *witness* if it is also
//! asked to probe other nodes. Each take-over increases a call's *epoch*.

use std::collections::BTreeSet;
use std::time::Duration;

use tandem_model::CallId;

use crate::{Batch, Digest, NodeId, Notice, Process};

/// A request to send. [`Protocol::handle_reply`](crate::Protocol::handle_reply) must follow, also after a failure.
pub struct Outgoing {
    /// The receiver.
    pub node: NodeId,
    /// Identifies the request when its reply comes.
    pub topic: Topic,
    /// How long to wait for the reply.
    pub timeout: Duration,
    /// The request.
    pub request: Request,
}

/// The reason for a request.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Topic {
    /// A batch for a standby.
    Store {
        /// The term of the batch.
        term: u64,
    },
    /// The dismissal of a former standby.
    Release {
        /// The first term that is not dismissed.
        term: u64,
    },
    /// The question whether a node has taken over calls of this process.
    Fence,
    /// A standby's question about a silent primary.
    ProbeRound {
        /// Counts the probe rounds of this process.
        number: u64,
    },
    /// The outcomes of take-overs.
    Notices,
}

/// A request from one node to another.
#[derive(Clone, PartialEq, Eq)]
pub enum Request {
    /// Stores changes of a primary's calls.
    Store {
        /// Increases each time that the primary begins to send a node all of its calls. Unrelated to Raft's terms.
        term: u64,
        /// The most time until the next batch, while the primary has calls.
        refresh_interval: Duration,
        /// The changes.
        batch: Batch,
    },
    /// Drops the copies of earlier terms.
    Release {
        /// The process that has sent the copies.
        primary: Process,
        /// The first term that stays.
        term: u64,
    },
    /// Asks for a node's knowledge of a process and its calls.
    Survey(Survey),
    /// Tells a node about take-overs.
    Tell {
        /// The sender.
        from: NodeId,
        /// One for each call.
        notices: Vec<Notice>,
    },
}

/// Why a node does not reply to a request.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Rejection {
    /// A batch neither begins a later term nor continues the current one.
    StaleTerm,
    /// A primary asks for a call that this node has taken over in the same epoch. It must stay in doubt until one has won.
    Tie,
}

/// A question about a process and its calls.
#[derive(Clone, PartialEq, Eq, Default)]
pub struct Survey {
    /// The process.
    pub primary: Process,
    /// The calls, each with the epoch that the requester knows.
    pub epochs: Vec<(CallId, u32)>,
    /// `None` unless the requester considers a take-over.
    pub asker: Option<Asker>,
    /// Nodes that the receiver must try to reach before it replies; see [`Self::probe`].
    pub probes: Vec<NodeId>,
}

/// A node that considers a take-over, and the quality of its copies.
#[derive(Clone, PartialEq, Eq, Default)]
pub struct Asker {
    /// The node.
    pub node: NodeId,
    /// Whether `node` may only be a witness that has passed the question on, because the message has not named its author.
    pub may_be_witness: bool,
    /// Its place in the primary's line, from 0.
    pub rank: u32,
    /// The term of its copies.
    pub term: u64,
    /// The version of its last batch.
    pub version: u64,
    /// The calls whose peers have not answered it, or whose state it may not have in its region. Other standbys come
    /// first for these.
    pub unable: BTreeSet<CallId>,
}

impl Survey {
    /// The survey that a witness sends to one of [`Self::probes`]. The primary gets the whole question, so that a standby
    /// behind a broken link still learns which of its copies are obsolete.
    #[must_use]
    pub fn probe(&self, node: NodeId) -> Self {
        let mut probe = Self {
            primary: self.primary,
            ..Self::default()
        };
        if node == self.primary.node {
            probe.epochs.clone_from(&self.epochs);
            probe.asker.clone_from(&self.asker);
        }
        probe
    }
}

/// The reply to a request. That to a batch has only the digest, and that to a release or to notices is empty.
#[derive(Clone, PartialEq, Eq, Default, Debug)]
pub struct Report {
    /// Whether the primary has answered the node's probe, or is the node.
    pub is_alive: bool,
    /// The probed nodes that have answered.
    pub heard: Vec<NodeId>,
    /// Calls of which the requester has an obsolete epoch, or that have ended.
    pub superseded: Vec<CallId>,
    /// Those of `superseded` that were reported as lost, and that no peer has followed.
    pub lost: Vec<CallId>,
    /// Calls that the node continues or ends, or would before the requester.
    pub claimed: Vec<CallId>,
    /// The primary's calls of which the standby has copies, after it has stored a batch.
    pub digest: Option<Digest>,
}

impl Report {
    /// Adds the reply of a node that was probed for a survey about `primary`.
    pub fn add_probe(&mut self, primary: Process, node: NodeId, reply: Self) {
        self.heard.push(node);
        if node == primary.node {
            self.is_alive |= reply.is_alive;
            self.superseded.extend(reply.superseded);
        }
    }
}
