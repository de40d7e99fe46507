//! The copies that this process holds of the calls of other processes.
//!
//! A `Replica` has the copies from one *primary*, the process that carries those calls. The primary's *line* lists its
//! standbys in the order in which they take over. A *term* begins each time that the primary starts to send this node all
//! its calls; it is unrelated to Raft. A *finding* is the result of a probe round, in which this node asks other nodes,
//! the *witnesses*, whether they reach a silent primary.

use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::time::{Duration, Instant};

use tandem_model::{CallId, Region};

use crate::copy::Contents;
use crate::floating::FloatingCopies;
use crate::{
    Batch, CallCopy, CopyMap, Decision, Digest, DropReason, LostCall, NodeId, Process, Recovered,
    Rejection,
};

/// The most replicas without copies that are kept. They still show which calls of their primaries have ended.
const MAX_EMPTY_REPLICAS: usize = 256;
/// The most time between two findings that counts as witnessed. After a longer gap, this process has not been running.
const MAX_WITNESS_GAP: Duration = Duration::from_secs(8);

/// The replicas of this process. The call limit of each primary bounds them.
#[derive(Default)]
pub(crate) struct HeldCopies {
    replicas: BTreeMap<Process, Replica>,
    /// The deletions that have yet to be logged.
    dropped: VecDeque<Decision>,
}

/// The copies of one primary's calls: from that primary, or from this node's disk if the primary was its last process.
pub(crate) struct Replica {
    contents: Contents,
    term: u64,
    /// This node's place in the primary's line. A restarted primary comes after all of its standbys.
    rank: usize,
    refresh_interval: Duration,
    /// The primary's last sign of life, to this node or to a witness.
    heard_at: Instant,
    /// How long the primary had been gone before `heard_at`, when this process began.
    earlier_outage: Duration,
    /// Whether a probe round has found the primary failed since `heard_at`.
    has_failed: bool,
    /// The part of the outage in which witnesses have missed the primary too.
    witnessed_outage: Duration,
    /// The time of the last finding, if a witness has confirmed it.
    witnessed_at: Option<Instant>,
    floating: FloatingCopies,
    /// The calls whose take-over has failed in this outage, each with the last cause and the number of attempts.
    setbacks: BTreeMap<CallId, (Setback, u32)>,
}

/// Why a peer has not followed this process.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Setback {
    Unanswered,
    Refused,
}

impl HeldCopies {
    /// Stores a batch at the node `own`, and returns the digest of all copies from its primary.
    pub(crate) fn store(
        &mut self,
        own: NodeId,
        term: u64,
        refresh_interval: Duration,
        mut batch: Batch,
        now: Instant,
    ) -> Result<Digest, Rejection> {
        let primary = batch.primary;
        let current = self.replicas.get(&primary).map(|replica| replica.term);
        // Only a first batch can begin a term, because the others build on the batches before them.
        let begins_term = batch.is_first && current < Some(term);
        if !begins_term && current != Some(term) {
            return Err(Rejection::StaleTerm);
        }
        if batch.is_first {
            let kept: BTreeSet<&CallId> = batch.saved.iter().map(|(id, _)| id).collect();
            self.remove_all(primary, DropReason::NewTerm, |id| !kept.contains(id));
        }
        for id in &batch.ended {
            self.remove(primary, id, DropReason::Ended);
        }
        let replica = self
            .replicas
            .entry(primary)
            .or_insert_with(|| Replica::new(now));
        replica.term = term;
        replica.rank = batch.line.iter().position(|node| *node == own).unwrap_or(0);
        replica.refresh_interval = refresh_interval;
        replica.correct_clocks(&mut batch);
        replica.floating.apply(&batch, now);
        replica.contents.apply(batch);
        replica.hear_primary(now);
        let digest = replica.contents.digest;
        if begins_term {
            self.forget_oldest_empty();
        }
        Ok(digest)
    }

    /// Adds the calls of the last process of the node `own`, which may have been moved to another region since. Returns the
    /// BYEs that were still pending there.
    pub(crate) fn recover(
        &mut self,
        own: NodeId,
        region: Option<&Region>,
        recovered: Recovered,
        now: Instant,
    ) -> Vec<LostCall> {
        let mut contents = recovered.contents;
        contents.primary.node = own;
        let copies = contents.copies.into_iter();
        contents.copies = copies
            .map(|(id, copy)| (id, copy.for_region(region)))
            .collect();
        let mut replica = Replica {
            rank: contents.line.len(),
            contents,
            earlier_outage: recovered.age,
            ..Replica::new(now)
        };
        // A former primary that was down is no standby, but may have restarted and taken its calls back.
        let parties: BTreeSet<NodeId> = replica
            .copies()
            .values()
            .flat_map(|copy| copy.parties.iter().copied())
            .collect();
        for node in parties {
            replica.add_to_line(node);
        }
        let byes = replica.take_byes();
        self.replicas.insert(replica.primary(), replica);
        byes
    }

    /// Drops the copies of terms before this one.
    pub(crate) fn release(&mut self, primary: Process, term: u64) {
        if self.get(primary).is_some_and(|replica| replica.term < term) {
            self.remove_all(primary, DropReason::Released, |_| true);
            self.replicas.remove(&primary);
        }
    }

    /// Drops the copies of a call from epochs before this one.
    pub(crate) fn drop_before(&mut self, id: &CallId, epoch: u32) {
        self.drop_if(id, |copy| copy.epoch < epoch);
    }

    /// Drops the copies of attempts that have a later epoch than this take-over, but began without knowing of it.
    pub(crate) fn drop_rival_attempts(&mut self, id: &CallId, epoch: u32) {
        self.drop_if(id, |copy| copy.saved_epoch < epoch && epoch < copy.epoch);
    }

    fn drop_if(&mut self, id: &CallId, is_obsolete: impl Fn(&CallCopy) -> bool) {
        for replica in self.replicas.values_mut() {
            if replica.copies().get(id).is_some_and(&is_obsolete) {
                self.dropped
                    .extend(replica.remove(id, DropReason::TakenOver));
            }
        }
    }

    pub(crate) fn remove(&mut self, primary: Process, id: &CallId, reason: DropReason) {
        let replica = self.replicas.get_mut(&primary);
        self.dropped
            .extend(replica.and_then(|replica| replica.remove(id, reason)));
    }

    /// Removes those copies from a primary that `is_meant`.
    pub(crate) fn remove_all(
        &mut self,
        primary: Process,
        reason: DropReason,
        is_meant: impl Fn(&CallId) -> bool,
    ) {
        let held = self
            .get(primary)
            .into_iter()
            .flat_map(|replica| replica.copies().keys());
        for id in held.filter(|id| is_meant(id)).cloned().collect::<Vec<_>>() {
            self.remove(primary, &id, reason);
        }
    }

    /// The next deletion for the log.
    pub(crate) fn poll_dropped(&mut self) -> Option<Decision> {
        self.dropped.pop_front()
    }

    pub(crate) fn get(&self, primary: Process) -> Option<&Replica> {
        self.replicas.get(&primary)
    }

    pub(crate) fn get_mut(&mut self, primary: Process) -> Option<&mut Replica> {
        self.replicas.get_mut(&primary)
    }

    /// The replicas that have copies.
    pub(crate) fn replicas(&self) -> impl Iterator<Item = &Replica> {
        self.replicas
            .values()
            .filter(|replica| !replica.copies().is_empty())
    }

    /// The calls of the last process of the node `own`, while any is left.
    pub(crate) fn recovered(&self, own: NodeId) -> Option<&Replica> {
        self.replicas()
            .find(|replica| replica.primary().node == own)
    }

    /// Drops the copies of all nodes but `own`.
    pub(crate) fn keep_only(&mut self, own: NodeId) {
        let others = self.replicas.keys().filter(|primary| primary.node != own);
        for primary in others.copied().collect::<Vec<_>>() {
            self.remove_all(primary, DropReason::Stopping, |_| true);
            self.replicas.remove(&primary);
        }
    }

    /// The copy of a call with the latest epoch, and its replica.
    pub(crate) fn latest(&self, id: &CallId) -> Option<(&Replica, &CallCopy)> {
        self.replicas
            .values()
            .filter_map(|replica| Some((replica, replica.copies().get(id)?)))
            .max_by_key(|(_, copy)| copy.epoch)
    }

    /// Lets every call be checked at its floating address again.
    pub(crate) fn forget_checks(&mut self) {
        for replica in self.replicas.values_mut() {
            replica.floating.forget_checks();
        }
    }

    fn forget_oldest_empty(&mut self) {
        let empty = self
            .replicas
            .values()
            .filter(|replica| replica.copies().is_empty());
        if empty.clone().count() > MAX_EMPTY_REPLICAS
            && let Some(oldest) = empty
                .min_by_key(|replica| replica.heard_at)
                .map(Replica::primary)
        {
            self.replicas.remove(&oldest);
        }
    }
}

impl Replica {
    fn new(now: Instant) -> Self {
        Self {
            contents: Contents::default(),
            term: 0,
            rank: 0,
            refresh_interval: Duration::ZERO,
            heard_at: now,
            earlier_outage: Duration::ZERO,
            has_failed: false,
            witnessed_outage: Duration::ZERO,
            witnessed_at: None,
            floating: FloatingCopies::default(),
            setbacks: BTreeMap::new(),
        }
    }

    /// The clocks in a batch are behind by the time that it has spent on its way, which is long if this process was paused.
    /// An earlier batch may have come more quickly.
    fn correct_clocks(&self, batch: &mut Batch) {
        for (id, copy) in &mut batch.saved {
            let earlier = self
                .copies()
                .get(id)
                .filter(|held| held.epoch == copy.epoch);
            if let Some(known) = earlier.and_then(|held| held.saved.clock) {
                copy.saved.clock = copy.saved.clock.map(|clock| clock.later(known));
            }
        }
    }

    pub(crate) fn primary(&self) -> Process {
        self.contents.primary
    }

    pub(crate) fn copies(&self) -> &CopyMap {
        &self.contents.copies
    }

    pub(crate) fn term(&self) -> u64 {
        self.term
    }

    pub(crate) fn version(&self) -> u64 {
        self.contents.version
    }

    pub(crate) fn rank(&self) -> u32 {
        u32::try_from(self.rank).unwrap_or(u32::MAX)
    }

    pub(crate) fn refresh_interval(&self) -> Duration {
        self.refresh_interval
    }

    /// All nodes that may have copies of the primary's calls.
    pub(crate) fn line(&self) -> &[NodeId] {
        &self.contents.line
    }

    /// Adds a node that has turned out to have copies too. A former standby does not know its successors otherwise.
    pub(crate) fn add_to_line(&mut self, node: NodeId) {
        if node != self.primary().node && !self.contents.line.contains(&node) {
            self.contents.line.push(node);
        }
    }

    /// The standbys that take over before this node.
    pub(crate) fn ahead(&self) -> &[NodeId] {
        &self.contents.line[..self.rank]
    }

    /// The time since the primary's last sign of life.
    pub(crate) fn outage(&self, now: Instant) -> Duration {
        self.earlier_outage + now.saturating_duration_since(self.heard_at)
    }

    /// Whether this replica has all changes up to `version`. If so, a call that another standby had at that version,
    /// and that is missing here, has ended or moved.
    pub(crate) fn is_complete_at(&self, version: u64) -> bool {
        self.contents.complete_version >= Some(version)
    }

    pub(crate) fn setback(&self, id: &CallId) -> Option<Setback> {
        self.setbacks.get(id).map(|(setback, _)| *setback)
    }

    /// The epochs that the next attempt adds to a call. Each standby skips those of the standbys ahead of it, which may have
    /// sent re-INVITEs before they failed. The peer may also have seen those of this node, whose responses were lost.
    pub(crate) fn next_epochs(&self, id: &CallId) -> u32 {
        let skipped = self.rank().saturating_add(self.failed_attempts(id));
        skipped.saturating_add(1)
    }

    pub(crate) fn floating(&self) -> &FloatingCopies {
        &self.floating
    }

    pub(crate) fn floating_mut(&mut self) -> &mut FloatingCopies {
        &mut self.floating
    }

    /// Treats a call like one without a floating address, because it cannot be continued there.
    pub(crate) fn give_up_address(&mut self, id: &CallId) {
        if let Some(copy) = self.contents.copies.get_mut(id) {
            copy.saved.floating_port = None;
            copy.left_ip = None;
        }
    }

    fn failed_attempts(&self, id: &CallId) -> u32 {
        self.setbacks.get(id).map_or(0, |(_, attempts)| *attempts)
    }

    /// Whether this node cannot continue a call: its copy lacks the call's state, or the peer has not answered it. It
    /// then leaves the call to every standby that has not tried it yet.
    pub(crate) fn is_unable(&self, id: &CallId, copy: &CallCopy) -> bool {
        match self.setback(id) {
            _ if !copy.has_state() => true,
            Some(Setback::Unanswered) => true,
            // Such a call waits for its address, and the node that gets it must be free to end the call.
            Some(Setback::Refused) => copy.saved.floating_port.is_some(),
            None => false,
        }
    }

    pub(crate) fn note_setback(&mut self, id: &CallId, setback: Setback) {
        if self.copies().contains_key(id) {
            let attempts = self.failed_attempts(id).saturating_add(1);
            self.setbacks.insert(id.clone(), (setback, attempts));
        }
    }

    pub(crate) fn has_failed(&self) -> bool {
        self.has_failed
    }

    pub(crate) fn note_failure(&mut self, is_witnessed: bool, now: Instant) {
        self.has_failed = true;
        if is_witnessed && let Some(last) = self.witnessed_at {
            self.witnessed_outage += MAX_WITNESS_GAP.min(now - last);
        }
        self.witnessed_at = is_witnessed.then_some(now);
    }

    /// The outage without the time in which this node was cut off or paused itself. The primary may have worked then.
    pub(crate) fn witnessed_outage(&self) -> Duration {
        self.witnessed_outage
    }

    /// Removes the copies of BYEs, and returns those that can be sent from here.
    pub(crate) fn take_byes(&mut self) -> Vec<LostCall> {
        let epochs = self.rank().saturating_add(1);
        let byes = self.contents.copies.extract_if(.., |_, copy| copy.is_bye);
        byes.inspect(|(id, _)| self.contents.digest.toggle(id))
            .filter_map(|(id, copy)| LostCall::reported(id, copy, epochs))
            .collect()
    }

    /// Ends the outage. After the next one, every call is tried again.
    pub(crate) fn hear_primary(&mut self, now: Instant) {
        self.heard_at = now;
        self.has_failed = false;
        self.witnessed_outage = Duration::ZERO;
        self.witnessed_at = None;
        self.setbacks.clear();
    }

    /// Returns the entry for the log, if there was a copy.
    fn remove(&mut self, id: &CallId, reason: DropReason) -> Option<Decision> {
        self.contents.remove(id)?;
        self.setbacks.remove(id);
        self.floating.remove(id);
        Some(Decision::CopyDropped {
            call: id.clone(),
            primary: self.primary(),
            reason,
        })
    }
}

#[cfg(test)]
mod tests {
    use tandem_model::{AnchoredClock, Timestamp};

    use super::*;

    #[test]
    fn late_batch_does_not_set_a_call_back() {
        let id = CallId::from_random(1);
        let mut held = HeldCopies::default();
        let sent_at = Instant::now();
        let arrivals = [sent_at, sent_at + Duration::from_secs(40)];
        let clocks = arrivals.map(|at| AnchoredClock::new(Timestamp { unix_nanos: 7 }, at));
        for (term, clock) in (1..).zip(clocks) {
            let mut copy = CallCopy::default();
            copy.saved.clock = Some(clock);
            let batch = Batch {
                is_first: true,
                saved: vec![(id.clone(), copy)],
                ..Batch::default()
            };
            held.store(2, term, Duration::ZERO, batch, clock.read_at())
                .expect("a later term");
        }
        let (_, copy) = held.latest(&id).expect("a copy");
        assert_eq!(copy.saved.clock, Some(clocks[0]));
    }

    #[test]
    fn batches_of_other_terms_are_refused() {
        let id = |term: u64| CallId::from_random(term.into());
        let mut held = HeldCopies::default();
        let mut store = |term, is_first| {
            let batch = Batch {
                is_first,
                saved: vec![(id(term), CallCopy::default())],
                ..Batch::default()
            };
            held.store(2, term, Duration::ZERO, batch, Instant::now())
                .map(drop)
        };
        assert_eq!(store(1, false), Err(Rejection::StaleTerm));
        assert_eq!(store(1, true), Ok(()));
        assert_eq!(store(3, true), Ok(()));
        assert_eq!(store(2, true), Err(Rejection::StaleTerm));
        assert_eq!(store(1, false), Err(Rejection::StaleTerm));
        held.release(Process::default(), 3);
        assert!(held.latest(&id(3)).is_some() && held.latest(&id(1)).is_none());
        held.release(Process::default(), 4);
        assert!(held.latest(&id(3)).is_none());
    }
}
