//! The calls of this process, and the changes that its disk and its standbys still lack.
//!
//! A *place* (`CopyTarget`) is the disk or a *standby*, a gateway that continues the calls if this process fails. Each
//! place has a *backlog*: the ids of the calls that have changed since its last batch. A call's *residency* is the
//! set of regions that may have its saved state.

use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::net::IpAddr;
use std::time::Instant;

use tandem_model::{CallId, Residency};

use crate::floating::HeldIps;
use crate::{Batch, CallCopy, Digest, NodeId, Process, Saved};

/// A batch ends after this many bytes of ids and saved state.
const BATCH_OCTETS: usize = 256 << 10;
/// The most changes that wait for a place, beyond one for each call. The place then gets all calls anew.
const MAX_BACKLOG: usize = 65_536;

/// A destination of copies.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum CopyTarget {
    Disk,
    Standby(NodeId),
}

/// A call at this process's gateway.
#[derive(Default)]
pub(crate) struct OwnCall {
    pub(crate) copy: CallCopy,
    pub(crate) state: State,
    /// The version from which on the call was copied.
    pub(crate) copied_since: u64,
    /// The version from which on its copies are enough to continue the call. `None` while they are not.
    pub(crate) continuable_since: Option<u64>,
    /// The round of questions that the call waits for; see `Fence`.
    pub(crate) awaited_round: u64,
    /// The target of a planned hand-over.
    pub(crate) offered_to: Option<NodeId>,
}

#[derive(Clone, Copy, PartialEq, Eq, Default)]
pub(crate) enum State {
    /// The peer talks to this process.
    #[default]
    Carried,
    /// The peer has yet to accept this process's re-INVITE.
    Trying(Attempt),
    /// Carried, but another node has already reported the call's end.
    Reported,
    /// The call has moved, and the gateway has yet to drop it.
    Superseded,
}

/// A take-over that waits for the peer.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) struct Attempt {
    pub(crate) former: Process,
    /// Whether another process may still carry the call. A failure then ends nothing.
    pub(crate) is_contested: bool,
    pub(crate) kind: AttemptKind,
    /// Whether the call has been advised to stop trying.
    pub(crate) is_withdrawn: bool,
    /// Whether the peer has answered a re-INVITE with a refusal.
    pub(crate) is_refused: bool,
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum AttemptKind {
    /// A re-INVITE, because the former primary has failed.
    AfterFailure,
    /// A re-INVITE, because a running primary has asked for it, or has lost the call's floating address.
    Planned,
    /// A re-INVITE, because the peer has accepted this process and another one in the same epoch.
    TieBreak,
    /// The wait for a sign of the peer at the call's floating address.
    Check,
}

impl Attempt {
    pub(crate) fn after_failure(former: Process, is_contested: bool) -> Self {
        Self {
            former,
            is_contested,
            kind: AttemptKind::AfterFailure,
            is_withdrawn: false,
            is_refused: false,
        }
    }

    pub(crate) fn planned(former: Process) -> Self {
        Self {
            kind: AttemptKind::Planned,
            ..Self::after_failure(former, true)
        }
    }

    pub(crate) fn is_planned(self) -> bool {
        matches!(self.kind, AttemptKind::Planned | AttemptKind::TieBreak)
    }

    pub(crate) fn is_check(self) -> bool {
        self.kind == AttemptKind::Check
    }
}

impl OwnCall {
    /// A contested call is not copied: if this process failed, its standby would take the call from a healthy primary.
    pub(crate) fn is_copied(&self) -> bool {
        match self.state {
            State::Carried => true,
            State::Trying(attempt) => !attempt.is_contested,
            State::Reported | State::Superseded => false,
        }
    }

    pub(crate) fn attempt(&self) -> Option<Attempt> {
        match self.state {
            State::Trying(attempt) => Some(attempt),
            State::Carried | State::Reported | State::Superseded => None,
        }
    }
}

/// The calls of this process.
#[derive(Default)]
pub(crate) struct OwnCalls {
    calls: BTreeMap<CallId, OwnCall>,
    /// Increases with each change of a copy, and with each term.
    version: u64,
    /// The residencies of the copied calls, each with the number of its calls.
    residencies: Vec<(Residency, usize)>,
    /// Of the copied calls.
    digest: Digest,
    superseded: BTreeSet<CallId>,
    /// A place without a backlog needs all calls.
    backlogs: BTreeMap<CopyTarget, VecDeque<CallId>>,
    /// The floating addresses that this node has.
    held_ips: HeldIps,
}

impl OwnCalls {
    pub(crate) fn get(&self, id: &CallId) -> Option<&OwnCall> {
        self.calls.get(id)
    }

    pub(crate) fn iter(&self) -> impl Iterator<Item = (&CallId, &OwnCall)> {
        self.calls.iter()
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.calls.is_empty()
    }

    /// The number of calls that are copied.
    pub(crate) fn copied(&self) -> usize {
        self.residencies.iter().map(|(_, calls)| calls).sum()
    }

    pub(crate) fn residencies(&self) -> impl Iterator<Item = &Residency> {
        self.residencies.iter().map(|(residency, _)| residency)
    }

    pub(crate) fn digest(&self) -> Digest {
        self.digest
    }

    pub(crate) fn superseded(&self) -> Vec<CallId> {
        self.superseded.iter().cloned().collect()
    }

    pub(crate) fn held_ips(&self) -> &HeldIps {
        &self.held_ips
    }

    /// Returns whether the addresses differ from the former ones.
    pub(crate) fn set_held_ips(&mut self, ips: &[IpAddr], now: Instant) -> bool {
        self.held_ips.replace(ips, now)
    }

    pub(crate) fn version(&self) -> u64 {
        self.version
    }

    pub(crate) fn next_version(&mut self) -> u64 {
        self.version += 1;
        self.version
    }

    /// Replaces the state of a call, which keeps its epoch. Returns whether it differs.
    pub(crate) fn save(&mut self, id: &CallId, saved: Saved) -> bool {
        if self.get(id).is_some_and(|call| call.copy.saved == saved) {
            return false;
        }
        let before = self.take(id);
        let was_copied = before.as_ref().is_some_and(OwnCall::is_copied);
        let mut call = before.unwrap_or_default();
        if saved.floating_port.is_some() {
            call.copy.left_ip = None;
        }
        call.copy.saved = saved;
        // An attempt may still be given back, so its copies must not make the earlier ones obsolete.
        if call.attempt().is_none() {
            call.copy.saved_epoch = call.copy.epoch;
        }
        self.put(id, call, was_copied);
        true
    }

    /// Adds a call, or replaces an earlier epoch of it.
    pub(crate) fn insert(&mut self, id: &CallId, call: OwnCall) {
        self.remove(id);
        self.put(id, call, false);
    }

    /// Changes a call, unless it has ended.
    pub(crate) fn change(&mut self, id: &CallId, change: impl FnOnce(&mut OwnCall)) {
        if let Some(mut call) = self.take(id) {
            let was_copied = call.is_copied();
            change(&mut call);
            self.put(id, call, was_copied);
        }
    }

    pub(crate) fn await_round(&mut self, id: &CallId, round: u64) {
        if let Some(call) = self.calls.get_mut(id) {
            call.awaited_round = round;
        }
    }

    pub(crate) fn remove(&mut self, id: &CallId) -> Option<OwnCall> {
        let call = self.take(id)?;
        if call.is_copied() {
            self.note_change(id);
        }
        Some(call)
    }

    /// Makes the next batches for a place, if it gets any, contain all calls.
    pub(crate) fn restart(&mut self, place: CopyTarget) {
        self.backlogs.remove(&place);
    }

    /// Makes the next batches for a place contain the calls that it may lack, and returns their number. Unlike
    /// [`Self::restart`], this leaves the place its other copies meanwhile.
    pub(crate) fn resend(&mut self, place: CopyTarget, missing: &Digest) -> usize {
        let Some(backlog) = self.backlogs.get_mut(&place) else {
            return 0;
        };
        let before = backlog.len();
        backlog.extend(
            self.calls
                .keys()
                .filter(|id| missing.may_contain(id))
                .cloned(),
        );
        backlog.len() - before
    }

    pub(crate) fn is_up_to_date(&self, place: CopyTarget) -> bool {
        self.backlogs.get(&place).is_some_and(VecDeque::is_empty)
    }

    /// Whether a place lacks no more than ends of calls and their BYEs.
    pub(crate) fn lacks_only_ends(&self, place: CopyTarget) -> bool {
        let is_end = |id| self.calls.get(id).is_none_or(|call| call.copy.is_bye);
        self.backlogs
            .get(&place)
            .is_some_and(|backlog| backlog.iter().all(is_end))
    }

    /// The next changes for a place, which may be none. The caller fills in the primary and its line.
    pub(crate) fn next_batch(&mut self, place: CopyTarget) -> Batch {
        let mut batch = Batch {
            version: self.version,
            is_first: !self.backlogs.contains_key(&place),
            held_ips: self.held_ips.all().to_vec(),
            ..Batch::default()
        };
        let backlog = self.backlogs.entry(place);
        let backlog = backlog.or_insert_with(|| self.calls.keys().cloned().collect());
        let mut octets = 0;
        while octets < BATCH_OCTETS
            && let Some(id) = backlog.pop_front()
        {
            octets += id.as_str().len();
            // The backlog has only ids, so a batch always carries the newest state of a call.
            match self.calls.get(&id).filter(|call| call.is_copied()) {
                Some(call) => {
                    octets += call.copy.saved.state.len();
                    batch.saved.push((id, call.copy.clone()));
                }
                None => batch.ended.push(id),
            }
        }
        batch.is_complete = backlog.is_empty();
        batch
    }

    /// Removes a call and its part of the counts, without noting a change.
    fn take(&mut self, id: &CallId) -> Option<OwnCall> {
        let call = self.calls.remove(id)?;
        self.superseded.remove(id);
        if call.is_copied() {
            self.digest.toggle(id);
            *self.calls_within(&call.copy.saved.residency) -= 1;
            self.residencies.retain(|(_, calls)| *calls > 0);
        }
        Some(call)
    }

    fn put(&mut self, id: &CallId, mut call: OwnCall, was_copied: bool) {
        if was_copied || call.is_copied() {
            self.note_change(id);
        }
        if !was_copied {
            call.copied_since = self.version;
        }
        let is_continuable = call.is_copied() && !call.copy.saved.is_ringing && !call.copy.is_bye;
        call.continuable_since =
            is_continuable.then(|| call.continuable_since.unwrap_or(self.version));
        if call.is_copied() {
            self.digest.toggle(id);
            *self.calls_within(&call.copy.saved.residency) += 1;
        }
        if call.state == State::Superseded {
            self.superseded.insert(id.clone());
        }
        self.calls.insert(id.clone(), call);
    }

    fn calls_within(&mut self, residency: &Residency) -> &mut usize {
        let known = self.residencies().position(|known| known == residency);
        let index = known.unwrap_or_else(|| {
            self.residencies.push((residency.clone(), 0));
            self.residencies.len() - 1
        });
        &mut self.residencies[index].1
    }

    fn note_change(&mut self, id: &CallId) {
        self.version += 1;
        let limit = self.calls.len() + MAX_BACKLOG;
        self.backlogs.retain(|_, backlog| {
            backlog.push_back(id.clone());
            backlog.len() <= limit
        });
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::Recovered;

    #[test]
    fn overflowing_backlog_loses_no_end() {
        let id = |number: usize| CallId::from_random(number as u128);
        let mut own = OwnCalls::default();
        let mut disk = Recovered::default();
        own.save(&id(0), Saved::default());
        disk.apply(own.next_batch(CopyTarget::Disk));
        for call in 0..MAX_BACKLOG {
            own.remove(&id(call));
            own.save(&id(call + 1), Saved::default());
        }
        disk.apply(own.next_batch(CopyTarget::Disk));
        assert!(disk.copies().keys().eq([&id(MAX_BACKLOG)]));
        assert!(own.is_up_to_date(CopyTarget::Disk));
    }
}
