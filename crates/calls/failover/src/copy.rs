//! The copy of a call, and the batches in which changes of copies are stored and sent.
//!
//! The *primary* of a call, the process that carries it, sends batches to two kinds of *places*: its own disk, and its
//! *standbys*, the gateways that continue the call if the primary fails. Each take-over of a call increases its *epoch*.

use std::collections::btree_map::Entry;
use std::collections::{BTreeMap, VecDeque};
use std::net::{IpAddr, SocketAddr};
use std::time::Duration;

use bytes::Bytes;
use tandem_model::{AnchoredClock, CallId, Region, Residency};

use crate::tombstones::{Tombstone, Tombstones};
use crate::{Digest, NodeId, Notice, NoticeKind, Process};

/// The most nodes that a copy names as its parties: those of about three take-overs.
const MAX_PARTIES: usize = 8;
/// The most ended calls of a node's last process that are remembered: more than it can end in its last second.
const MAX_LAST_ENDS: usize = 8_192;

/// Copies by the id of their call.
pub type CopyMap = BTreeMap<CallId, CallCopy>;

/// The state of a call, which only the gateway reads. Not `Debug`, because it contains keys.
#[derive(Clone, PartialEq, Eq, Default)]
pub struct Saved {
    /// The call's *saved state*: all that is needed to continue it, as the gateway has encoded it. Empty at a node outside
    /// the residency.
    pub state: Bytes,
    /// The regions that may have the saved state.
    pub residency: Residency,
    /// For a call that is restricted to some regions: enough to report its end, without personal data. Empty for other
    /// calls.
    pub outline: Bytes,
    /// `None` unless the call is at a floating address.
    pub floating_port: Option<FloatingPort>,
    /// The call's own clock, by which all times of day in `state` and `outline` are measured. It runs on at each node that
    /// has the copy, whatever the wall clock shows there. `None` in a copy from release 0.3.0.
    pub clock: Option<AnchoredClock>,
    /// Whether `state` is only enough to end the call, as before its answer.
    pub is_ringing: bool,
}

/// The RTP port of a call at a floating address.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct FloatingPort {
    /// The address to which the peer sends. Behind NAT it is the public one, which is the same for all nodes.
    pub address: SocketAddr,
    /// The primary's private address for it, by which release 0.3.0 names the floating address.
    pub local_ip: IpAddr,
    /// The state of the call at its primary.
    pub state: PortState,
}

/// Whether a second host with the address of a call has a reason to try it.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum PortState {
    /// The call is not answered, and another host could only end it.
    Ringing,
    /// The peer's audio arrives, or none is expected.
    Active,
    /// The audio has stopped or has never begun, as when the peer's packets go to the other host.
    Stalled,
}

/// The last saved state of a call, with its history of primaries.
#[derive(Clone, PartialEq, Eq, Default)]
pub struct CallCopy {
    /// 0 until the first take-over.
    pub epoch: u32,
    /// The last epoch in which a process has carried the call and saved its state.
    pub saved_epoch: u32,
    /// The state.
    pub saved: Saved,
    /// Nodes that may still have the call or a copy of an earlier epoch, the latest last.
    pub parties: Vec<NodeId>,
    /// The floating address that the call has left by re-INVITE, until its peer is heard at the new one. The call returns if
    /// the address arrives before that.
    pub left_ip: Option<IpAddr>,
    /// Whether the call is over, and only its BYE lacks a response: see [`Protocol::save_bye`](crate::Protocol::save_bye).
    pub is_bye: bool,
}

impl CallCopy {
    /// Whether the call can be continued from this copy.
    #[must_use]
    pub fn has_state(&self) -> bool {
        !self.saved.state.is_empty()
    }

    /// The floating address at which the peer was last known to reach the call.
    pub(crate) fn floating_ip(&self) -> Option<IpAddr> {
        let port = self.saved.floating_port;
        port.map(|port| port.address.ip()).or(self.left_ip)
    }

    /// Whether a process has carried the call after this epoch. A take-over that still waits for the peer is copied
    /// too, but does not count, because the call may be given back.
    pub(crate) fn supersedes(&self, epoch: u32) -> bool {
        self.saved_epoch > epoch
    }

    /// The part of the copy that a node of this region may have.
    pub(crate) fn for_region(mut self, region: Option<&Region>) -> Self {
        if !self.saved.residency.allows(region) {
            self.saved.state = Bytes::new();
        }
        self
    }

    pub(crate) fn add_parties(&mut self, nodes: impl IntoIterator<Item = NodeId>) {
        for node in nodes {
            self.parties.retain(|party| *party != node);
            self.parties.push(node);
        }
        let excess = self.parties.len().saturating_sub(MAX_PARTIES);
        self.parties.drain(..excess);
    }
}

/// Changes of a primary's calls, for its disk or a standby.
#[derive(Clone, PartialEq, Eq, Default)]
pub struct Batch {
    /// The process that has the calls.
    pub primary: Process,
    /// Counts the primary's changes. Of two places, that with the later version knows more.
    pub version: u64,
    /// Whether the batch replaces all earlier ones.
    pub is_first: bool,
    /// Whether the place has all changes up to `version` after this batch.
    pub is_complete: bool,
    /// The standbys in the order in which they take over, and then former ones that may still have copies.
    pub line: Vec<NodeId>,
    /// The floating addresses that the primary has now.
    pub held_ips: Vec<IpAddr>,
    /// New and changed calls.
    pub saved: Vec<(CallId, CallCopy)>,
    /// Calls that the primary no longer has.
    pub ended: Vec<CallId>,
    /// Only for the disk: how the take-overs of this node have ended.
    pub outcomes: Vec<Notice>,
}

impl Batch {
    /// The last take-over of each saved call that has moved.
    pub(crate) fn moves(&self) -> Vec<(CallId, Tombstone)> {
        self.saved
            .iter()
            .filter(|(_, copy)| copy.supersedes(0) && !copy.is_bye)
            .map(|(id, copy)| {
                let tombstone = Tombstone {
                    epoch: copy.saved_epoch,
                    kind: NoticeKind::Moved,
                };
                (id.clone(), tombstone)
            })
            .collect()
    }
}

/// The batches that a node's last process has left on its disk.
#[derive(Clone, Default)]
pub struct Recovered {
    /// The sum of the batches.
    pub(crate) contents: Contents,
    pub(crate) tombstones: Tombstones,
    /// The calls that have ended or moved last, the oldest first.
    pub(crate) last_ends: VecDeque<CallId>,
    /// The time since the last batch was written.
    pub age: Duration,
}

impl Recovered {
    /// Adds the next batch.
    pub fn apply(&mut self, batch: Batch) {
        for &Notice {
            ref id,
            epoch,
            kind,
        } in &batch.outcomes
        {
            self.tombstones.record(id, Tombstone { epoch, kind });
            self.tombstones.persist(id, Tombstone { epoch, kind });
        }
        self.last_ends.extend(batch.ended.iter().cloned());
        let excess = self.last_ends.len().saturating_sub(MAX_LAST_ENDS);
        self.last_ends.drain(..excess);
        self.contents.apply(batch);
    }

    /// The calls that had not ended.
    #[must_use]
    pub fn copies(&self) -> &CopyMap {
        &self.contents.copies
    }
}

/// The sum of the batches that one place has received.
#[derive(Clone, Default)]
pub(crate) struct Contents {
    pub(crate) primary: Process,
    /// The version of the last batch. No copy here is newer.
    pub(crate) version: u64,
    /// The version of the last complete batch. A call of that time that is missing here is over.
    pub(crate) complete_version: Option<u64>,
    pub(crate) line: Vec<NodeId>,
    pub(crate) copies: CopyMap,
    /// Of the ids in `copies`.
    pub(crate) digest: Digest,
}

impl Contents {
    pub(crate) fn apply(&mut self, batch: Batch) {
        if batch.is_first {
            *self = Self::default();
        }
        self.primary = batch.primary;
        self.version = batch.version;
        if batch.is_complete {
            self.complete_version = Some(batch.version);
        }
        self.line = batch.line;
        for (id, copy) in batch.saved {
            match self.copies.entry(id) {
                Entry::Occupied(mut held) => *held.get_mut() = copy,
                Entry::Vacant(new) => {
                    self.digest.toggle(new.key());
                    new.insert(copy);
                }
            }
        }
        for id in &batch.ended {
            self.remove(id);
        }
    }

    pub(crate) fn remove(&mut self, id: &CallId) -> Option<CallCopy> {
        let copy = self.copies.remove(id)?;
        self.digest.toggle(id);
        Some(copy)
    }
}
