//! The actions that the failover protocol asks of `tandem-failover-io`, which does its I/O.
//!
//! The *primary* of a call is the process that carries it, and its *standbys* have copies of it. The *saved state* in a copy
//! is all that is needed to continue the call. Each take-over increases the call's *epoch*.

use std::collections::VecDeque;
use std::net::IpAddr;
use std::time::{Duration, Instant};

use bytes::Bytes;
use tandem_model::{AnchoredClock, CallId};

use crate::{CallCopy, NodeId, Outgoing, Process, Saved};

pub(crate) type Outputs = VecDeque<Output>;

/// An action for the adapter.
pub enum Output {
    /// Send a request to another node.
    Send(Box<Outgoing>),
    /// Restore a call, and send its re-INVITE.
    Resume(Orphan),
    /// Hang up a call that no process continues, and report its end unless that has been done.
    ReportLost(LostCall),
    /// Pass advice to a call.
    Advise(CallId, Advice),
    /// Drop calls without BYE, and let the others act.
    Fence {
        /// The calls that have moved. Each is repeated until it has ended here.
        superseded: Vec<CallId>,
        /// After this instant, calls must hold back their outputs until the next lease.
        lease: Instant,
    },
    /// Write a decision to the log.
    Log(Decision),
}

/// A call that has lost its primary. Not `Debug`, because its saved state contains keys.
pub struct Orphan {
    /// The call's id, which it keeps.
    pub id: CallId,
    /// The state that was saved last.
    pub state: Bytes,
    /// As [`Saved::clock`].
    pub clock: Option<AnchoredClock>,
    /// Epochs since the state was saved, this one included. Each of them may have sent requests.
    pub take_overs: u32,
    /// The time since the primary's last sign of life. A call that cannot be continued has ended then.
    pub outage: Duration,
    /// The way to its peer.
    pub approach: Approach,
    /// The floating address by which the peer knows the call. A gateway whose own address the peer cannot reach must then
    /// give the call back without a re-INVITE.
    pub floating_ip: Option<IpAddr>,
}

/// How a process finds out whether the peer of an orphan talks to it.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Approach {
    /// It sends a re-INVITE from its own address.
    Reinvite,
    /// The primary may only be cut off together with the peer. The peer is probed first, and gets the re-INVITE only if the
    /// primary does not return soon after its response.
    ProbeFirst,
    /// It has the call's floating address, and waits there for a sign of the peer, at most for
    /// [`ADDRESS_CHECK_TIMEOUT`](crate::ADDRESS_CHECK_TIMEOUT).
    AtAddress {
        /// The address.
        ip: IpAddr,
        /// Whether the primary may be running, and have the address too.
        is_shared: bool,
        /// Whether the primary is running, and so may still get the peer's packets.
        is_heard: bool,
    },
}

/// A call that is over, and whose primary could not say so.
pub struct LostCall {
    /// The call's id.
    pub id: CallId,
    /// Its last state; at a node outside the call's regions only the *outline*, which is enough to report the end.
    pub saved: Saved,
    /// As [`Orphan::take_overs`].
    pub take_overs: u32,
    /// As [`Orphan::outage`].
    pub outage: Duration,
    /// Whether another process has reported the end, so that only the BYE is left to send.
    pub is_reported: bool,
}

impl LostCall {
    /// A call that needs only a BYE, this many epochs after that of its copy. `None` if the copy is an outline.
    pub(crate) fn reported(id: CallId, copy: CallCopy, epochs: u32) -> Option<Self> {
        let epoch = copy.epoch.saturating_add(epochs);
        copy.has_state().then(|| Self {
            id,
            take_overs: epoch.saturating_sub(copy.saved_epoch),
            saved: copy.saved,
            outage: Duration::ZERO,
            is_reported: true,
        })
    }
}

/// The details of a failover that a call at this node needs.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Advice {
    /// Another process has the call after all. Send no further re-INVITE, and give the call back unless the peer
    /// accepts one that is on its way.
    Withdraw,
    /// No other process can have the call any more. End it if its peer does not accept the re-INVITE.
    Uncontested,
    /// Another node has tried to take the call over. Skip the CSeq numbers of this many epochs, because the peer refuses
    /// lower ones than it has seen (RFC 3261 §12.2.2).
    Skip(u32),
    /// The call's floating address has arrived. Give the call back at once, so that it can be restored at that address.
    Abandon,
    /// The call's floating address has left this node, or has returned. Send no audio while it is away.
    Address {
        /// Whether this node has the address.
        is_held: bool,
    },
    /// The floating address that the call has left has come to this node, and the peer has not been heard since the call
    /// left. Offer the peer that address again.
    Return(IpAddr),
}

/// A decision that has no other output.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Decision {
    /// A standby gets all calls.
    TermBegun {
        /// The standby.
        node: NodeId,
        /// The new term.
        term: u64,
    },
    /// A standby has failed to store a batch, for the first time in a row.
    StandbyFailed(NodeId),
    /// A standby lacks copies that it had stored, and gets them again.
    CopiesResent {
        /// The standby.
        node: NodeId,
        /// The calls that are sent, which include those that it lacks.
        calls: usize,
    },
    /// This node has deleted its copy of a call.
    CopyDropped {
        /// The call.
        call: CallId,
        /// The process that had sent the copy.
        primary: Process,
        /// The cause.
        reason: DropReason,
    },
    /// A primary is overdue, and witnesses are asked.
    Suspected(NodeId),
    /// The primary, or a standby ahead of this one, still answers some node.
    Postponed(NodeId),
    /// This node takes over calls of a failed primary, or reports them as lost.
    Replaced {
        /// The primary's node.
        node: NodeId,
        /// The number of calls.
        calls: usize,
    },
    /// Another process has taken over a call of this one.
    Superseded(CallId),
    /// Another node has reported the end of a call that this process still carries.
    ReportedElsewhere(CallId),
}

/// Why a standby deletes a copy.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum DropReason {
    /// The primary no longer has the call.
    Ended,
    /// The primary has begun to send all calls anew, and its first batch lacks this one.
    NewTerm,
    /// The primary has other standbys now.
    Released,
    /// This node has answered a survey, and has said that the copy is obsolete.
    Obsolete(NodeId),
    /// The call has moved since the copy was made, or was reported as lost.
    TakenOver,
    /// This process is about to end.
    Stopping,
    /// A test has injected the loss.
    FailPoint,
}
