//! Counts the races that a run has met, so that a test can assert that it still tests its own.

use std::collections::BTreeMap;

use tandem_failover::{NodeId, Orphan, Process};
use tandem_model::CallId;

use super::World;
use crate::gateway::SavedState;

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub(crate) enum Race {
    /// A standby tries a call that another standby has taken over out of its reach.
    RivalOutOfReach,
    /// A standby tries a call that its restarted primary has taken back out of its reach.
    PrimaryOutOfReach,
    /// Two processes try a call in the same epoch.
    SameEpoch,
    /// Two processes try a call, and both are first in their lines.
    BothFirst,
    /// A process tries a call that another running one has tried in vain.
    NextTurn,
    /// A primary wants to end a call that a stopped node has taken over, or has tried.
    EndOfCallOnDisk,
    /// A node is cut off from another host during an attempt.
    CutDuringAttempt,
    /// A partition heals during an attempt for a call that is over.
    HealDuringAttempt,
    /// A restarted primary carries a call that a paused node is trying.
    PausedAttempt,
    /// A restarted primary carries a call whose attempt is on the disk of a stopped node.
    AttemptOnDisk,
    /// A peer that has moved sends its audio to the former primary, which wants to end the call.
    LatchedToFormerPrimary,
    /// A standby stores the batch of a gateway that has a request for a call that has moved.
    RequestAfterMove,
    /// Two processes carry a call at its floating address.
    TwoAtAddress,
    /// A primary answers a standby's question that a witness has passed on.
    RelayedSurvey,
}

#[derive(Default)]
pub(super) struct Races {
    counts: BTreeMap<Race, usize>,
    attempts: BTreeMap<CallId, Vec<Attempt>>,
    /// The processes that each call's peer has followed at the start of an attempt.
    primaries: BTreeMap<CallId, Vec<Process>>,
}

#[derive(Clone, Copy)]
struct Attempt {
    process: Process,
    /// The CSeq number in the copy, and that of the re-INVITE.
    saved_sequence: u32,
    sequence: u32,
    is_first: bool,
}

impl World {
    pub(crate) fn races(&self) -> &BTreeMap<Race, usize> {
        &self.races.counts
    }

    pub(crate) fn count(&mut self, race: Race) {
        let count = self.races.counts.entry(race).or_default();
        *count += 1;
        if *count == 1 {
            self.trace(format_args!("the first {race:?}"));
        }
    }

    pub(super) fn observe_attempt(&mut self, process: Process, orphan: &Orphan) {
        let id = &orphan.id;
        let state = SavedState::read(&orphan.state).expect("state");
        let attempt = Attempt {
            process,
            saved_sequence: state.sequence,
            sequence: state.skip(orphan.take_overs).sequence,
            is_first: orphan.take_overs == 1,
        };
        let call = self.calls.get(id);
        let (follows, has_moved) = (call.follows, state.sequence < call.accepted_sequence);
        if has_moved
            && self.carries(follows, id)
            && !self.network.connects(process.node, follows.node)
        {
            let race = if self.is_taken_back(id) {
                Race::PrimaryOutOfReach
            } else {
                Race::RivalOutOfReach
            };
            self.count(race);
        }
        let earlier = self.races.attempts.get(id).cloned().unwrap_or_default();
        for other in earlier.iter().filter(|other| other.process != process) {
            if other.sequence == attempt.sequence {
                self.count(Race::SameEpoch);
            }
            let is_same_copy = other.saved_sequence == attempt.saved_sequence;
            if is_same_copy && other.is_first && attempt.is_first {
                self.count(Race::BothFirst);
            }
            let has_given_back =
                self.runs(other.process) && !self.node(other.process.node).gateway.has(id);
            if is_same_copy && !has_moved && has_given_back {
                self.count(Race::NextTurn);
            }
        }
        self.races
            .attempts
            .entry(id.clone())
            .or_default()
            .push(attempt);
        self.races
            .primaries
            .entry(id.clone())
            .or_default()
            .push(follows);
    }

    /// Call it after a fault, with the number of cut links before it.
    pub(crate) fn observe_links(&mut self, cuts_before: usize) {
        for (node, id) in self.attempts() {
            let is_cut_off = self
                .members()
                .iter()
                .any(|other| !self.network.connects(node, *other));
            if self.network.cuts() > cuts_before && is_cut_off {
                self.count(Race::CutDuringAttempt);
            }
            if self.network.cuts() < cuts_before && self.calls.get(&id).is_over {
                self.count(Race::HealDuringAttempt);
            }
        }
    }

    /// Finds the races that last for a while.
    pub(super) fn observe_state(&mut self) {
        for (node, id) in self.attempts() {
            if !self.is_awake(node) && self.is_taken_back(&id) {
                self.count(Race::PausedAttempt);
            }
        }
        let running = self.hosts.values().filter_map(|host| host.node.as_ref());
        let carried: Vec<(Process, CallId, bool)> = running
            .flat_map(|node| {
                node.gateway
                    .carried()
                    .map(|(id, is_ending)| (node.process, id.clone(), is_ending))
            })
            .collect();
        for (process, id, is_ending) in carried {
            // The epochs of a copy that a stopped node has left: that of its last take-over, and that of its state.
            let left = self
                .hosts
                .values()
                .filter_map(|host| host.left_on_disk.get(&id));
            let epochs: Vec<_> = left.map(|copy| (copy.epoch, copy.saved_epoch)).collect();
            let call = self.calls.get(&id);
            let (follows, is_heard, is_floating) = (
                call.follows,
                call.sends_to == Some(process),
                call.is_floating,
            );
            if is_ending && epochs.iter().any(|(epoch, _)| *epoch > 0) {
                self.count(Race::EndOfCallOnDisk);
            }
            if epochs.iter().any(|(epoch, saved)| epoch > saved) && self.is_taken_back(&id) {
                self.count(Race::AttemptOnDisk);
            }
            if follows != process && is_heard && is_ending {
                self.count(Race::LatchedToFormerPrimary);
            }
            if follows != process && is_floating && self.carries(follows, &id) {
                self.count(Race::TwoAtAddress);
            }
        }
    }

    fn attempts(&self) -> Vec<(NodeId, CallId)> {
        let running = self.hosts.values().filter_map(|host| host.node.as_ref());
        running
            .flat_map(|node| {
                node.gateway
                    .attempts()
                    .map(|id| (node.process.node, id.clone()))
            })
            .collect()
    }

    /// Whether the call is carried by a later process of a node that has had it.
    fn is_taken_back(&mut self, id: &CallId) -> bool {
        let follows = self.calls.get(id).follows;
        let mut primaries = self.races.primaries.get(id).into_iter().flatten();
        self.carries(follows, id)
            && primaries.any(|one| one.node == follows.node && *one != follows)
    }
}
