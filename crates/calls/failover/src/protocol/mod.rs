//! The state of failover in one process.
//!
//! The *primary* of a call carries it, and sends copies to its *standbys*. A standby that misses the primary sends a
//! *survey* to *witnesses*, nodes that try to reach the primary too, and then takes the calls over by re-INVITE. Each
//! take-over increases the call's *epoch*. The *adapter* is `tandem-failover-io`, which does the I/O.

mod floating;
mod take_over;

use std::collections::BTreeSet;
use std::time::{Duration, Instant};

use tandem_model::CallId;

use crate::fence::Fence;
use crate::held::HeldCopies;
use crate::leftovers::Leftovers;
use crate::members::{MAX_PROBE_TIMEOUT, MIN_PROBE_TIMEOUT};
use crate::notices::Notices;
use crate::output::Outputs;
use crate::own::{CopyTarget, OwnCall, OwnCalls};
use crate::probe_round::witnesses;
use crate::protection::Meter;
use crate::report::Knowledge;
use crate::standbys::Standbys;
use crate::tombstones::Tombstones;
use crate::watchdog::Watchdog;
use crate::{
    Batch, CallCopy, CallProtection, Config, Digest, DropReason, Member, Members, NodeId, Output,
    Ownership, Process, Protection, Recovered, Rejection, Report, Request, Saved, Survey, Topic,
};

pub use take_over::End;

/// The precision of all timeouts.
const TICK: Duration = Duration::from_millis(50);

/// A state of this process's calls that must be copied before a request is acknowledged: see [`Protocol::barrier`].
#[derive(Clone, Copy, Debug)]
pub struct Barrier {
    /// The [`Protocol::version`] of the state.
    pub version: u64,
    /// The last known take-over of the call.
    epoch: u32,
    has_no_copy: bool,
}

/// One process's part in failover: as the primary of its calls, as the standby of other primaries, and as a witness.
///
/// [`Self::advance`] must follow soon after each other input, and at [`Self::poll_timeout`].
pub struct Protocol {
    process: Process,
    config: Config,
    members: Members,
    own: OwnCalls,
    standbys: Standbys,
    meter: Meter,
    fence: Fence,
    held: HeldCopies,
    leftovers: Leftovers,
    watchdog: Watchdog,
    tombstones: Tombstones,
    /// The calls that this node's last process has removed from its disk shortly before its end.
    ended_before: BTreeSet<CallId>,
    notices: Notices,
    /// When the copies are next compared with the floating addresses; `None` for at once.
    follows_addresses_at: Option<Instant>,
    /// Cleared when the process shuts down.
    takes_over: bool,
    outputs: Outputs,
}

/// Time, members, and the requests between nodes.
impl Protocol {
    /// A process without calls, copies or other members.
    #[must_use]
    pub fn new(process: Process, config: Config) -> Self {
        Self {
            process,
            config,
            members: Members::default(),
            own: OwnCalls::default(),
            standbys: Standbys::default(),
            meter: Meter::default(),
            fence: Fence::default(),
            held: HeldCopies::default(),
            leftovers: Leftovers::default(),
            watchdog: Watchdog::default(),
            tombstones: Tombstones::default(),
            ended_before: BTreeSet::new(),
            notices: Notices::default(),
            follows_addresses_at: None,
            takes_over: true,
            outputs: Outputs::new(),
        }
    }

    /// Replaces the view of the cluster.
    pub fn set_members(&mut self, members: Members) {
        self.watchdog.follow_members(&self.members, &members);
        self.members = members;
    }

    /// Adds the calls of this node's last process, after [`Self::set_members`]. This process stands by for them, behind
    /// their other standbys: it continues or ends those that no other node does.
    pub fn recover(&mut self, mut recovered: Recovered, now: Instant) {
        self.tombstones = std::mem::take(&mut recovered.tombstones);
        self.ended_before = recovered.last_ends.drain(..).collect();
        let region = self.members.region.as_ref();
        let byes = self.held.recover(self.process.node, region, recovered, now);
        self.outputs
            .extend(byes.into_iter().map(Output::ReportLost));
    }

    /// The calls of this node's last process whose ends another node reports, by that node's answer to a survey.
    ///
    /// A mere copy of a call that has ended here does not count. Its standby drops it as soon as it asks this node.
    #[must_use]
    pub fn continued_elsewhere(&self, report: Report) -> Vec<CallId> {
        let has_moved: BTreeSet<CallId> = report.superseded.into_iter().collect();
        report
            .claimed
            .into_iter()
            .filter(|id| has_moved.contains(id) || !self.ended_before.contains(id))
            .collect()
    }

    /// Does all that is due.
    pub fn advance(&mut self, now: Instant) {
        if self.takes_over {
            self.watch_primaries(now);
            self.follow_addresses(now);
        }
        if !self.config.is_clustered {
            return;
        }
        let outputs = &mut self.outputs;
        self.standbys
            .advance(self.process, &mut self.own, &self.members, now, outputs);
        let stored_version = self.standbys.stored_version();
        self.notices.send(
            self.process.node,
            stored_version,
            &self.members,
            now,
            outputs,
        );
        self.advance_fence(now);
        let gap_limit = self.config.silence_timeout;
        self.meter
            .advance(&self.own, &self.standbys, &self.members, gap_limit, now);
    }

    /// When [`Self::advance`] is due without further input. `None` for an idle gateway.
    #[must_use]
    pub fn poll_timeout(&self, now: Instant) -> Option<Instant> {
        let has_copies = self.held.replicas().next().is_some();
        let is_busy =
            !self.own.is_empty() || !self.standbys.is_idle() || self.notices.is_busy(&self.members);
        let tick = (has_copies || (is_busy && self.config.is_clustered)).then(|| now + TICK);
        tick.into_iter()
            .chain(self.standbys.poll_timeout(&self.own, now))
            .min()
    }

    /// The next action for the adapter.
    pub fn poll_output(&mut self) -> Option<Output> {
        self.outputs
            .pop_front()
            .or_else(|| self.held.poll_dropped().map(Output::Log))
    }

    /// Handles the request of another node. For a survey, the adapter first sends its probes, and then adds their replies
    /// to the report.
    ///
    /// # Errors
    /// [`Rejection`].
    pub fn handle_request(&mut self, request: Request, now: Instant) -> Result<Report, Rejection> {
        match request {
            Request::Store {
                term,
                refresh_interval,
                batch,
            } => {
                return Ok(Report {
                    digest: Some(self.store(term, refresh_interval, batch, now)?),
                    ..Report::default()
                });
            }
            Request::Release { primary, term } => self.held.release(primary, term),
            Request::Survey(survey) if self.is_tied(&survey) => return Err(Rejection::Tie),
            Request::Survey(survey) => {
                self.note_rival(&survey);
                return Ok(self.report(&survey));
            }
            Request::Tell { from, notices } => {
                for notice in &notices {
                    self.handle_notice(from, notice);
                }
            }
        }
        Ok(Report::default())
    }

    /// How long this node, as a witness, waits for a member that it probes for a survey about `primary`: 0.3 to 1 s.
    ///
    /// A witness that is a standby too has already waited since the primary's last batch was due.
    #[must_use]
    pub fn probe_timeout(
        &self,
        primary: Process,
        node: NodeId,
        member: &Member,
        now: Instant,
    ) -> Duration {
        let whole = member.probe_timeout();
        let replica = self.held.get(primary);
        let replica =
            replica.filter(|replica| node == primary.node && !replica.copies().is_empty());
        let waited = replica.map(|replica| {
            replica
                .outage(now)
                .saturating_sub(replica.refresh_interval())
        });
        // Batches that have been missing for longer prove nothing: the primary may have chosen another standby.
        let waited = waited.filter(|waited| *waited <= MAX_PROBE_TIMEOUT);
        whole
            .saturating_sub(waited.unwrap_or_default())
            .max(MIN_PROBE_TIMEOUT)
    }

    /// Handles the outcome of a request; `None` if it has failed or timed out.
    pub fn handle_reply(
        &mut self,
        node: NodeId,
        topic: Topic,
        reply: Option<Report>,
        now: Instant,
    ) {
        let is_answered = reply.is_some();
        match topic {
            Topic::Store { term } if is_answered => {
                let held = reply.and_then(|reply| reply.digest);
                self.standbys
                    .handle_stored(node, term, held, self.config.silence_timeout, now);
            }
            Topic::Store { term } => {
                self.standbys
                    .handle_unstored(node, term, &mut self.own, now, &mut self.outputs);
            }
            Topic::Release { term } => self.standbys.handle_release(node, term, is_answered, now),
            Topic::Notices => self.notices.handle_reply(node, is_answered, now),
            Topic::Fence => {
                let epochs = self.fence.handle_reply(node, is_answered, now);
                self.apply_report(&epochs, reply.unwrap_or_default());
            }
            Topic::ProbeRound { number } => self.handle_testimony(number, node, reply, now),
        }
        // At once, because a call may ask for its ownership before the next `advance`.
        self.doubt_missed_standbys(now);
    }

    /// The members whose silence must be noticed within a second: those that this process shares copies with.
    #[must_use]
    pub fn watched(&self) -> BTreeSet<NodeId> {
        let mut watched: BTreeSet<NodeId> = self.standbys.fed().collect();
        for replica in self.held.replicas() {
            watched.insert(replica.primary().node);
            // They may have failed together with the primary.
            if self.watchdog.is_suspect(replica.primary()) {
                watched.extend(replica.ahead());
            }
        }
        watched.retain(|node| self.members.get(*node).is_some());
        watched
    }

    /// The running members that this process would ask if a primary of its copies fell silent: at most six for each primary.
    #[must_use]
    pub fn witnesses(&self) -> BTreeSet<NodeId> {
        let replicas = self.held.replicas();
        replicas
            .flat_map(|replica| witnesses(replica.primary().node, &self.members))
            .filter(|node| self.members.is_alive(*node))
            .collect()
    }

    /// Begins no further take-over, because this process is about to end. It drops its copies of other nodes' calls.
    pub fn stop_taking_over(&mut self) {
        self.takes_over = false;
        self.held.keep_only(self.process.node);
    }

    /// Whether the standbys have all changes, and all running nodes their notices.
    #[must_use]
    pub fn is_flushed(&self) -> bool {
        self.standbys.stored_version() >= self.own.version() && !self.notices.is_busy(&self.members)
    }

    /// How well this process's calls were protected at the last measurement, at most half a second ago.
    #[must_use]
    pub fn protection(&self) -> Protection {
        self.meter.protection(&self.standbys, &self.members)
    }

    /// The standbys that can continue a call of this process.
    #[must_use]
    pub fn protection_of(&self, id: &CallId, now: Instant) -> CallProtection {
        let Some(call) = self.own.get(id) else {
            return CallProtection::default();
        };
        let gap_limit = self.config.silence_timeout;
        let holders = || {
            self.standbys
                .holders(id, call, &self.members, gap_limit, now)
        };
        CallProtection {
            standbys: holders().collect(),
            has_far_standby: holders().any(|node| !self.members.is_near(node)),
        }
    }

    /// Deletes the copies from a primary without cause, so that a test can watch their repair.
    pub fn lose_copies(&mut self, primary: Process) {
        self.held
            .remove_all(primary, DropReason::FailPoint, |_| true);
    }

    /// The number of copies of other processes' calls.
    #[must_use]
    pub fn held_calls(&self) -> usize {
        let replicas = self.held.replicas();
        replicas.map(|replica| replica.copies().len()).sum()
    }

    fn store(
        &mut self,
        term: u64,
        refresh_interval: Duration,
        mut batch: Batch,
        now: Instant,
    ) -> Result<Digest, Rejection> {
        if !self.takes_over {
            return Err(Rejection::StaleTerm);
        }
        let primary = batch.primary;
        // A primary that this node was never a standby of has no other reason to ask it.
        for (id, copy) in &batch.saved {
            self.check_primary(primary.node, id, copy);
        }
        let region = self.members.region.as_ref();
        let saved = batch.saved.into_iter();
        batch.saved = saved
            // A primary that has just woken up still sends calls that have moved.
            .filter(|(id, copy)| self.tombstones.after(id, copy.epoch).is_none())
            // The primary may not know yet that this node has restarted in another region.
            .map(|(id, copy)| (id, copy.for_region(region)))
            .collect();
        self.abandon_outdated_checks(&batch);
        let moves = batch.moves();
        let digest = self
            .held
            .store(self.process.node, term, refresh_interval, batch, now)?;
        // The copy goes when the call ends, and its primary may fail before the former standbys have heard of the move.
        for (id, tombstone) in moves {
            self.record(&id, tombstone);
        }
        if self.watchdog.is_suspect(primary) {
            self.watchdog.acquit(primary);
            self.withdraw_from(primary);
        }
        Ok(digest)
    }

    /// The requester may act on this node's answer, so this node must not end a call without asking it in turn.
    fn note_rival(&mut self, survey: &Survey) {
        if let Some(asker) = &survey.asker
            && self.members.get(asker.node).is_some()
            && let Some(replica) = self.held.get_mut(survey.primary)
        {
            replica.add_to_line(asker.node);
            self.watchdog.note_asker(survey.primary, asker.node);
        }
    }

    fn report(&self, survey: &Survey) -> Report {
        let knowledge = Knowledge {
            process: self.process,
            own: &self.own,
            standbys: &self.standbys,
            held: &self.held,
            tombstones: &self.tombstones,
            watchdog: &self.watchdog,
        };
        knowledge.report(survey)
    }

    fn advance_fence(&mut self, now: Instant) {
        self.doubt_missed_standbys(now);
        // The lease lapses well before a standby acts on a pause.
        let lease = self.config.silence_timeout / 2;
        if self.fence.notice_pause(lease, &self.config, now) {
            let mut nodes = self.standbys.overdue(self.config.silence_timeout, now);
            // A former primary that has not heard of a move may have restarted meanwhile, and taken its call back.
            nodes.extend(self.notices.unreached());
            let round = self.fence.ask(nodes, self.own.version(), now);
            self.fence.withhold_lease(round, now);
            self.reopen_contests();
        }
        self.fence
            .follow_members(&self.own, &self.members, &self.config, now);
        let outputs = &mut self.outputs;
        self.fence
            .send_questions(self.process, &self.own, now, outputs);
        self.fence.renew(&self.own, lease, now, outputs);
    }

    fn doubt_missed_standbys(&mut self, now: Instant) {
        for missed in self.standbys.take_missed() {
            let acts_from = missed.heard_at + self.config.silence_timeout;
            self.fence
                .doubt(missed.node, self.own.version(), acts_from, now);
        }
    }
}

/// The calls of this process, and their copies on its disk.
impl Protocol {
    /// Replaces the state of a call. Returns whether it differs.
    pub fn save(&mut self, id: &CallId, saved: Saved) -> bool {
        self.own.save(id, saved)
    }

    /// The last state of a call of this process.
    #[must_use]
    pub fn saved(&self, id: &CallId) -> Option<Saved> {
        Some(self.own.get(id)?.copy.saved.clone())
    }

    /// Copies a call once more, under the new id `bye`, while its BYE waits for a response. If this process fails before
    /// [`Self::end_bye`], others send the BYE. Returns `false` for a call without a copy.
    ///
    /// Under its own id the call must be missing, because that tells a standby with an older copy that it has ended.
    pub fn save_bye(&mut self, call: &CallId, bye: &CallId) -> bool {
        let Some(call) = self.own.get(call) else {
            return false;
        };
        let copy = CallCopy {
            is_bye: true,
            ..call.copy.clone()
        };
        let pending = OwnCall {
            copy,
            ..OwnCall::default()
        };
        self.own.insert(bye, pending);
        true
    }

    /// Removes the copies of a BYE that has been answered, or given up.
    pub fn end_bye(&mut self, bye: &CallId) {
        self.own.remove(bye);
    }

    /// Asks the nodes that may have taken a call over. Until they have answered, it is [`Ownership::Asking`].
    /// [`Output::Fence`] follows in any case.
    pub fn question(&mut self, id: &CallId, now: Instant) {
        // A standby that has heard this process lately cannot have acted, so usually nobody is asked.
        let mut nodes = self.standbys.overdue(self.config.silence_timeout, now);
        nodes.extend(self.own.get(id).and_then(|call| call.offered_to));
        // A standby that has got a floating address does not wait for silence.
        nodes.extend(
            self.standbys
                .fed()
                .filter(|node| self.members.shares_floating_ip(*node)),
        );
        let round = self.fence.ask(nodes, self.own.version(), now);
        self.own.await_round(id, round);
    }

    /// Whether a call still belongs to this process.
    #[must_use]
    pub fn ownership(&self, id: &CallId, now: Instant) -> Ownership {
        let Some(call) = self.own.get(id) else {
            return Ownership::Certain;
        };
        let ownership = self.fence.ownership(call);
        // A standby may act before the batch that it has missed times out here.
        let overdue = self.standbys.overdue(self.config.silence_timeout, now);
        let may_move = !overdue.is_empty()
            || self.has_lost_address(call, now)
            || self.may_be_checked(call, now)
            || self.has_uninformed_party(id, call, now);
        if ownership == Ownership::Certain && may_move {
            return Ownership::InDoubt;
        }
        ownership
    }

    /// Whether the former primary of a call, or another of its standbys, has not heard that this process has taken it over,
    /// and may do so itself. It can only begin within `max_outage`, and the peer then tells of the move.
    fn has_uninformed_party(&self, id: &CallId, call: &OwnCall, now: Instant) -> bool {
        let max_age = self.config.max_outage * 2;
        call.copy.parties.iter().any(|&node| {
            self.members.may_run(node) && self.notices.has_missed(node, id, max_age, now)
        })
    }

    /// Marks the present state of all calls, just after a request has changed or ended this one.
    #[must_use]
    pub fn barrier(&self, id: &CallId, now: Instant) -> Barrier {
        // A call that has begun since the last standby went out of reach has no copy that could be outdated.
        let has_no_copy = self.own.get(id).is_some()
            && self.ownership(id, now) == Ownership::Certain
            && !self.standbys.has_reachable(&self.members);
        Barrier {
            version: self.own.version(),
            epoch: self
                .tombstones
                .after(id, 0)
                .map_or(0, |tombstone| tombstone.epoch),
            has_no_copy,
        }
    }

    /// Whether the standbys have all changes up to the barrier of a call, so that no take-over undoes them. `is_closed`
    /// says that the peer has answered the call's BYE.
    #[must_use]
    pub fn has_passed(&self, id: &CallId, barrier: Barrier, is_closed: bool, now: Instant) -> bool {
        // Such a peer would refuse a take-over, so a region that is cut off can end its calls.
        if barrier.has_no_copy || (is_closed && !self.standbys.has_reachable(&self.members)) {
            return true;
        }
        // A standby that has missed this process stores its batches, too, although it may have taken the call over.
        let may_have_moved = self.ownership(id, now) == Ownership::Moved
            || self
                .own
                .get(id)
                .is_some_and(|call| self.has_lost_address(call, now))
            || self.tombstones.after(id, barrier.epoch).is_some()
            || self.standbys.fed().any(|node| self.fence.doubts(node));
        !may_have_moved
            && self.standbys.stored_version() >= barrier.version
            && self.standbys.has_any_stored(barrier.version)
    }

    /// Increases with each change of a call.
    #[must_use]
    pub fn version(&self) -> u64 {
        self.own.version()
    }

    /// Whether another process could continue a call of this one from its copies.
    #[must_use]
    pub fn is_copied(&self, id: &CallId) -> bool {
        self.own.get(id).is_some_and(OwnCall::is_copied)
    }

    /// The number of this process's calls that are copied.
    #[must_use]
    pub fn own_calls(&self) -> usize {
        self.own.copied()
    }

    /// The next changes for the disk. A batch without any records that the calls still last.
    pub fn next_disk_batch(&mut self) -> Batch {
        let mut batch = Batch {
            primary: self.process,
            line: self.standbys.line(),
            ..self.own.next_batch(CopyTarget::Disk)
        };
        batch.outcomes = self.tombstones.take_unwritten(batch.is_first);
        let recovered = self.held.recovered(self.process.node);
        self.leftovers.add_to(&mut batch, recovered, &self.own);
        batch
    }

    /// Makes the next batches for the disk contain all calls.
    pub fn restart_disk(&mut self) {
        self.own.restart(CopyTarget::Disk);
    }

    /// Whether the disk has been given all changes.
    #[must_use]
    pub fn is_disk_up_to_date(&self) -> bool {
        let recovered = self.held.recovered(self.process.node);
        self.own.is_up_to_date(CopyTarget::Disk)
            && self.leftovers.is_up_to_date(recovered)
            && self.tombstones.is_written()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn next_gateway_of_a_passed_call_is_no_rival() {
        let id = CallId::from_random(1);
        let mut protocol = Protocol::new(Process::default(), Config::default());
        protocol.save(&id, Saved::default());
        protocol.check_primary(2, &id, &CallCopy::default());
        assert!(protocol.own.get(&id).is_some());
        assert!(!protocol.notices.is_undelivered(2, &id));
    }

    #[test]
    fn outdated_copy_does_not_continue_an_ended_call() {
        let [ended, moved, unwritten] = [1, 2, 3].map(CallId::from_random);
        let mut recovered = Recovered::default();
        recovered.apply(Batch {
            ended: vec![ended.clone(), moved.clone()],
            ..Batch::default()
        });
        let mut protocol = Protocol::new(Process::default(), Config::default());
        protocol.recover(recovered, Instant::now());
        let report = Report {
            claimed: vec![ended, moved.clone(), unwritten.clone()],
            superseded: vec![moved.clone()],
            ..Report::default()
        };
        assert_eq!(protocol.continued_elsewhere(report), [moved, unwritten]);
    }
}
