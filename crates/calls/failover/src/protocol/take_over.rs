//! The steps of a take-over, at the new primary and at the former one.
//!
//! A standby takes over a call of a failed primary by sending the peer a re-INVITE, in a new *epoch*. Until the peer
//! accepts, the call is an *orphan*, and the take-over an *attempt*. The attempt is *contested* while another process
//! may still carry the call: if it fails then, the call is given back and not ended. The outcome is kept as a
//! *tombstone*, and sent as a *notice* to the call's *parties*, the nodes that may still have the call or a copy.

use std::cmp::Ordering;
use std::collections::{BTreeMap, BTreeSet};
use std::time::{Duration, Instant};

use tandem_model::CallId;

use super::Protocol;
use crate::held::Setback;
use crate::own::{Attempt, AttemptKind, OwnCall, State};
use crate::probe_round::{Failure, Finding};
use crate::tombstones::Tombstone;
use crate::verdict::{Case, Verdict};
use crate::{
    Advice, Approach, CallCopy, Decision, DropReason, LostCall, NodeId, Notice, NoticeKind, Orphan,
    Output, Process, Report, Survey,
};

/// Whether this process must report the end of a call.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum End {
    /// This process reports the end.
    Report,
    /// Another node has reported it, or will.
    KeepQuiet,
}

/// The outcomes of re-INVITEs, and planned hand-overs.
impl Protocol {
    /// Whether another process may still carry a call whose peer has not accepted this one's re-INVITE.
    #[must_use]
    pub fn is_contested(&self, id: &CallId) -> bool {
        self.own.get(id).is_some_and(|call| {
            let is_contested = call.attempt().is_some_and(|attempt| attempt.is_contested);
            is_contested || call.state == State::Superseded
        })
    }

    /// Whether an orphan whose peer has not accepted the re-INVITE must be given back, and not be ended: another process may
    /// carry it, or its peer has not answered, and gets a further attempt.
    #[must_use]
    pub fn must_give_back(&self, id: &CallId) -> bool {
        let attempt = self.own.get(id).and_then(OwnCall::attempt);
        self.is_contested(id) || attempt.is_some_and(|attempt| self.has_next_attempt(id, attempt))
    }

    fn has_next_attempt(&self, id: &CallId, attempt: Attempt) -> bool {
        let replica = self.held.get(attempt.former);
        let has_copy = replica.is_some_and(|replica| replica.copies().contains_key(id));
        // The last attempt for a peer that has refused must end the call, also if it is not answered.
        let has_refused = replica.and_then(|replica| replica.setback(id)) == Some(Setback::Refused);
        has_copy && !attempt.is_refused && !has_refused && !self.is_removed(attempt.former.node)
    }

    fn is_removed(&self, node: NodeId) -> bool {
        node != self.process.node && self.members.get(node).is_none()
    }

    /// Notes that the peer of an orphan has accepted this process. The former primary must drop the call.
    pub fn confirm(&mut self, id: &CallId) {
        let Some(attempt) = self.own.get(id).and_then(OwnCall::attempt) else {
            return;
        };
        self.own.change(id, |call| call.state = State::Carried);
        if !attempt.is_planned() && self.members.has_ended(attempt.former) {
            self.fence.doubt_former_primary(attempt.former.node);
        }
        if let Some(copy) = self.own.get(id).map(|call| call.copy.clone()) {
            // The doubts of this node's last process have ended with it.
            if attempt.former.node == self.process.node {
                for &node in copy
                    .parties
                    .iter()
                    .filter(|node| !self.members.may_run(**node))
                {
                    self.fence.doubt_former_primary(node);
                }
            }
            self.announce(id, &copy, NoticeKind::Moved, attempt.former.node);
        }
    }

    /// Whether a node that has had a call may still send its audio: the node may be running, and has not received the news
    /// of the move.
    #[must_use]
    pub fn may_former_primary_send(&self, id: &CallId) -> bool {
        let mut parties = self
            .own
            .get(id)
            .into_iter()
            .flat_map(|call| &call.copy.parties);
        parties.any(|&node| self.members.may_run(node) && self.notices.is_undelivered(node, id))
    }

    /// Whether the former primary of an orphan has been heard again, or another process has the call.
    #[must_use]
    pub fn is_withdrawn(&self, id: &CallId) -> bool {
        self.own.get(id).is_some_and(|call| {
            let is_withdrawn = call.attempt().is_some_and(|attempt| attempt.is_withdrawn);
            is_withdrawn || call.state == State::Superseded
        })
    }

    /// Notes that the peer of an orphan has refused a re-INVITE, and so can be reached from here.
    pub fn note_refusal(&mut self, id: &CallId) {
        if let Some(mut attempt) = self.own.get(id).and_then(OwnCall::attempt) {
            attempt.is_refused = true;
            self.own
                .change(id, |call| call.state = State::Trying(attempt));
        }
    }

    /// Leaves an orphan to its former primary. Its copy stays here, until that primary returns or is given up.
    pub fn give_back(&mut self, id: &CallId) {
        let Some(call) = self.own.remove(id) else {
            return;
        };
        let Some(attempt) = call.attempt() else {
            return;
        };
        if attempt.is_check() {
            match self.held.get_mut(attempt.former) {
                Some(replica) if attempt.is_withdrawn => replica.floating_mut().forget_check(id),
                Some(replica) if attempt.is_refused => replica.give_up_address(id),
                Some(_) | None => {}
            }
            // The peer has seen no new CSeq number, so the primary needs no notice.
            return;
        }
        if !attempt.is_withdrawn
            && !attempt.is_planned()
            && let Some(replica) = self.held.get_mut(attempt.former)
        {
            let setback = if attempt.is_refused {
                Setback::Refused
            } else {
                Setback::Unanswered
            };
            replica.note_setback(id, setback);
        }
        let notice = Notice {
            id: id.clone(),
            epoch: call.copy.epoch,
            kind: NoticeKind::Tried,
        };
        self.notices.add(attempt.former.node, notice, 0);
    }

    /// Removes the copies of a call, so that no process continues it. A contested orphan is given back instead.
    pub fn end(&mut self, id: &CallId) -> End {
        if self.is_contested(id) {
            self.give_back(id);
            return End::KeepQuiet;
        }
        let Some(mut call) = self.own.remove(id) else {
            return End::Report;
        };
        // Another standby may have taken the call over in the same epoch, and must not end it a second time.
        call.copy.epoch = call.copy.epoch.saturating_add(1);
        if let Some(attempt) = call.attempt() {
            self.announce(id, &call.copy, NoticeKind::Lost, attempt.former.node);
        } else if call.state == State::Carried && call.copy.epoch > 1 {
            let tombstone = Tombstone {
                epoch: call.copy.epoch,
                kind: NoticeKind::Moved,
            };
            self.record_own(id, tombstone);
        }
        if call.state == State::Reported {
            End::KeepQuiet
        } else {
            End::Report
        }
    }

    /// The copy of a call for a planned hand-over. `None` unless this process carries the call, and its residency
    /// allows the target's region.
    pub fn offer(&mut self, id: &CallId, target: NodeId) -> Option<CallCopy> {
        let call = self
            .own
            .get(id)
            .filter(|call| call.state == State::Carried)?;
        let region = self.members.get(target)?.region.as_ref();
        if !call.copy.saved.residency.allows(region) {
            return None;
        }
        let mut offered = call.copy.clone();
        offered.add_parties(self.standbys.line());
        // If this process fails meanwhile, its standby must know whom to ask and to tell.
        self.own.change(id, |call| {
            call.offered_to = Some(target);
            call.copy.add_parties([target]);
        });
        Some(offered)
    }

    /// Takes over a call that its primary has offered. The call stays there unless its peer accepts the re-INVITE.
    ///
    /// `None` if this process has the call already, knows of a later epoch, or is outside the call's residency.
    pub fn adopt(&mut self, id: &CallId, copy: CallCopy, primary: Process) -> Option<Orphan> {
        let is_known =
            self.own.get(id).is_some() || self.tombstones.after(id, copy.epoch).is_some();
        if is_known || !copy.saved.residency.allows(self.members.region.as_ref()) {
            return None;
        }
        Some(self.begin_attempt(id, copy, 1, Attempt::planned(primary)))
    }
}

/// The standby's side.
impl Protocol {
    pub(super) fn watch_primaries(&mut self, now: Instant) {
        let own = self.process.node;
        let outputs = &mut self.outputs;
        let findings =
            self.watchdog
                .advance(own, &self.held, &self.members, &self.config, now, outputs);
        for (primary, finding) in findings {
            if let Finding::Failed(failure) = &finding {
                self.replace_primary(primary, failure, now);
                continue;
            }
            self.outputs
                .push_back(Output::Log(Decision::Postponed(primary.node)));
            if let (Finding::Alive, Some(replica)) = (finding, self.held.get_mut(primary)) {
                replica.hear_primary(now);
                self.withdraw_from(primary);
            }
        }
    }

    /// Takes a node's answer in the probe round `number`, and drops the copies that it shows to be obsolete.
    pub(super) fn handle_testimony(
        &mut self,
        number: u64,
        node: NodeId,
        report: Option<Report>,
        now: Instant,
    ) {
        let Some((primary, probe_round)) = self.watchdog.probe_round(number) else {
            return;
        };
        let Report {
            superseded, lost, ..
        } = report.clone().unwrap_or_default();
        probe_round.handle_reply(node, report, now);
        if primary.node == self.process.node {
            for id in &lost {
                self.repeat_bye(id);
            }
        }
        for id in &superseded {
            self.held.remove(primary, id, DropReason::Obsolete(node));
            // The copy from which this process is trying has turned out to be obsolete.
            let attempt = self.own.get(id).and_then(OwnCall::attempt);
            if attempt.is_some_and(|attempt| {
                attempt.former == primary && attempt.is_contested && !attempt.is_planned()
            }) {
                self.withdraw(id);
            }
        }
    }

    /// Hangs up a call of this node's last process that another node has reported as lost. A peer behind NAT has not got the
    /// BYE of that node.
    fn repeat_bye(&mut self, id: &CallId) {
        // An attempt of this process ends by the peer's answer.
        if self.own.get(id).is_some() {
            return;
        }
        let recovered = self.held.recovered(self.process.node);
        let copy = recovered.and_then(|replica| replica.copies().get(id));
        let bye = copy.and_then(|copy| LostCall::reported(id.clone(), copy.clone(), 1));
        self.outputs.extend(bye.map(Output::ReportLost));
    }

    /// Stops the re-INVITEs for the calls of a primary that has been heard again.
    pub(super) fn withdraw_from(&mut self, primary: Process) {
        let is_meant = |attempt: Attempt| attempt.former == primary && !attempt.is_planned();
        let trying = self
            .own
            .iter()
            .filter(|(_, call)| call.attempt().is_some_and(is_meant));
        for id in trying.map(|(id, _)| id.clone()).collect::<Vec<_>>() {
            self.withdraw(&id);
        }
    }

    pub(super) fn withdraw(&mut self, id: &CallId) {
        let attempt = self.own.get(id).and_then(OwnCall::attempt);
        let Some(mut attempt) = attempt.filter(|attempt| !attempt.is_withdrawn) else {
            return;
        };
        attempt.is_withdrawn = true;
        attempt.is_contested = true;
        self.own
            .change(id, |call| call.state = State::Trying(attempt));
        self.outputs
            .push_back(Output::Advise(id.clone(), Advice::Withdraw));
    }

    /// Decides on each call of a failed primary, and carries the verdicts out.
    fn replace_primary(&mut self, primary: Process, failure: &Failure, now: Instant) {
        let is_removed = self.is_removed(primary.node);
        let Some(replica) = self.held.get_mut(primary) else {
            return;
        };
        replica.note_failure(failure.is_witnessed, now);
        // A second BYE does no harm, so no standby waits for another.
        let byes = replica.take_byes();
        self.outputs
            .extend(byes.into_iter().map(Output::ReportLost));
        let case = Case {
            replica,
            failure,
            members: &self.members,
            config: &self.config,
            is_removed,
            now,
        };
        let copies = replica.copies().iter();
        let verdicts: Vec<_> = copies
            .map(|(id, copy)| (id.clone(), case.verdict(id, copy), case.approach(id)))
            .filter(|(_, verdict, _)| *verdict != Verdict::Wait)
            .collect();
        let copies = replica.copies().iter();
        let contested: Vec<_> = copies
            .filter(|(id, copy)| case.is_contested(id, copy))
            .map(|(id, _)| id.clone())
            .collect();
        for id in &contested {
            self.reopen_contest(primary, id);
        }
        let mut calls = 0;
        for (id, verdict, approach) in verdicts {
            calls += usize::from(self.carry_out(primary, &id, verdict, approach, now));
        }
        if calls > 0 {
            let node = primary.node;
            self.outputs
                .push_back(Output::Log(Decision::Replaced { node, calls }));
        }
    }

    /// Returns whether a take-over has begun, or the call was reported as lost.
    fn carry_out(
        &mut self,
        primary: Process,
        id: &CallId,
        verdict: Verdict,
        approach: Approach,
        now: Instant,
    ) -> bool {
        let Some(replica) = self.held.get(primary) else {
            return false;
        };
        let Some(mut copy) = replica.copies().get(id).cloned() else {
            return false;
        };
        // This process may stand by for two primaries of one call.
        if let Some((_, latest)) = self.held.latest(id)
            && latest.epoch > copy.epoch
        {
            if latest.supersedes(copy.epoch) {
                self.held.drop_before(id, copy.epoch.saturating_add(1));
            }
            return false;
        }
        if verdict == Verdict::Contest && self.awaits_check(replica, id, &copy) {
            return false;
        }
        let epochs = replica.next_epochs(id);
        let outage = replica.outage(now);
        copy.add_parties(replica.line().iter().copied());

        if let Some(call) = self.own.get(id)
            && (call.copy.epoch >= copy.epoch || call.state == State::Superseded)
        {
            if verdict != Verdict::Contest {
                self.end_contest(primary, id);
            }
            return false;
        }
        if verdict == Verdict::Lose {
            copy.epoch = copy.epoch.saturating_add(epochs);
            copy.add_parties([primary.node]);
            self.announce(id, &copy, NoticeKind::Lost, primary.node);
            // A call of an earlier epoch that is still here has moved long ago.
            self.supersede(id);
            self.outputs.push_back(Output::ReportLost(LostCall {
                id: id.clone(),
                take_overs: copy.epoch.saturating_sub(copy.saved_epoch),
                outage,
                saved: copy.saved,
                is_reported: false,
            }));
            return true;
        }
        if verdict == Verdict::TakeOver {
            // This attempt is copied, and must not begin a new wait for the address at the standbys.
            copy.saved.floating_port = None;
        }
        let attempt = Attempt::after_failure(primary, verdict == Verdict::Contest);
        let orphan = Orphan {
            outage,
            approach,
            ..self.begin_attempt(id, copy, epochs, attempt)
        };
        self.outputs.push_back(Output::Resume(orphan));
        true
    }

    /// Keeps all running attempts from ending their calls, because the findings from before a pause are out of date.
    pub(super) fn reopen_contests(&mut self) {
        let mut copies = Vec::new();
        for replica in self.held.replicas().filter(|replica| replica.has_failed()) {
            let ids = replica.copies().keys();
            copies.extend(ids.map(|id| (replica.primary(), id.clone())));
        }
        for (primary, id) in copies {
            self.reopen_contest(primary, &id);
        }
    }

    /// Keeps a running attempt from ending its call, because a node that may continue it has gone out of reach.
    fn reopen_contest(&mut self, primary: Process, id: &CallId) {
        let Some(mut attempt) = self.own.get(id).and_then(OwnCall::attempt) else {
            return;
        };
        if attempt.former == primary && !attempt.is_contested {
            attempt.is_contested = true;
            self.own
                .change(id, |call| call.state = State::Trying(attempt));
        }
    }

    fn end_contest(&mut self, primary: Process, id: &CallId) {
        let Some(mut attempt) = self.own.get(id).and_then(OwnCall::attempt) else {
            return;
        };
        if attempt.former == primary
            && attempt.is_contested
            && !attempt.is_withdrawn
            && !attempt.is_check()
        {
            attempt.is_contested = false;
            self.own.change(id, |call| {
                call.state = State::Trying(attempt);
                call.copy.saved.floating_port = None;
            });
            self.outputs
                .push_back(Output::Advise(id.clone(), Advice::Uncontested));
        }
    }

    pub(super) fn begin_attempt(
        &mut self,
        id: &CallId,
        mut copy: CallCopy,
        epochs: u32,
        attempt: Attempt,
    ) -> Orphan {
        copy.epoch = copy.epoch.saturating_add(epochs);
        copy.add_parties([attempt.former.node]);
        copy.left_ip = copy.floating_ip();
        let orphan = Orphan {
            id: id.clone(),
            state: copy.saved.state.clone(),
            clock: copy.saved.clock,
            take_overs: copy.epoch.saturating_sub(copy.saved_epoch),
            outage: Duration::ZERO,
            approach: Approach::Reinvite,
            floating_ip: copy.left_ip,
        };
        let call = OwnCall {
            copy,
            state: State::Trying(attempt),
            ..OwnCall::default()
        };
        self.own.insert(id, call);
        orphan
    }

    /// Records the outcome of this process's take-over, and tells the call's parties.
    fn announce(&mut self, id: &CallId, copy: &CallCopy, kind: NoticeKind, former: NodeId) {
        let epoch = copy.epoch;
        self.record_own(id, Tombstone { epoch, kind });
        for &node in &copy.parties {
            // The other standbys keep their copies until this process's standbys have the call.
            let is_urgent = node == former || kind == NoticeKind::Lost;
            let after_version = if is_urgent { 0 } else { self.own.version() };
            let id = id.clone();
            self.notices
                .add(node, Notice { id, epoch, kind }, after_version);
        }
    }

    pub(super) fn record_own(&mut self, id: &CallId, tombstone: Tombstone) {
        self.record(id, tombstone);
        self.tombstones.persist(id, tombstone);
    }

    pub(super) fn record(&mut self, id: &CallId, tombstone: Tombstone) {
        self.tombstones.record(id, tombstone);
        self.held.drop_before(id, tombstone.epoch);
        // A later tombstone may mean that the peer has accepted such an attempt.
        if self.tombstones.after(id, tombstone.epoch).is_none() {
            self.held.drop_rival_attempts(id, tombstone.epoch);
        }
    }
}

/// The former primary's side.
impl Protocol {
    pub(super) fn handle_notice(&mut self, from: NodeId, notice: &Notice) {
        let Notice { id, epoch, kind } = notice;
        let tombstone = Tombstone {
            epoch: *epoch,
            kind: *kind,
        };
        let Some(call) = self.own.get(id) else {
            if *kind == NoticeKind::Lost {
                self.repeat_bye(id);
            }
            if *kind != NoticeKind::Tried {
                self.correct(from, id, *epoch);
                self.record(id, tombstone);
            }
            return;
        };
        if *kind == NoticeKind::Tried {
            let epochs = epoch
                .saturating_sub(call.copy.saved_epoch)
                .saturating_add(1);
            return self
                .outputs
                .push_back(Output::Advise(id.clone(), Advice::Skip(epochs)));
        }
        match epoch.cmp(&call.copy.epoch) {
            Ordering::Greater => self.yield_to(id, *kind),
            // This process's re-INVITE may still win. Otherwise the call is the sender's.
            Ordering::Less | Ordering::Equal if call.attempt().is_some() => self.withdraw(id),
            Ordering::Less => self.correct(from, id, *epoch),
            Ordering::Equal if *kind == NoticeKind::Moved && call.state == State::Carried => {
                self.break_tie(from, notice);
            }
            Ordering::Equal => {}
        }
        self.record(id, tombstone);
    }

    /// Applies the answer to a question about the calls in `epochs`.
    pub(super) fn apply_report(&mut self, epochs: &BTreeMap<CallId, u32>, report: Report) {
        let lost: BTreeSet<CallId> = report.lost.into_iter().collect();
        for id in &report.superseded {
            // The call may have come back since the question was sent.
            let epoch = self.own.get(id).map(|call| call.copy.epoch);
            if epoch.is_some() && epoch == epochs.get(id).copied() {
                let kind = if lost.contains(id) {
                    NoticeKind::Lost
                } else {
                    NoticeKind::Moved
                };
                self.yield_to(id, kind);
            }
        }
    }

    /// A call that was only reported as lost goes on, because its peer may still be talking to this process.
    fn yield_to(&mut self, id: &CallId, kind: NoticeKind) {
        let state = self.own.get(id).map(|call| call.state);
        if kind == NoticeKind::Moved || matches!(state, Some(State::Trying(_))) {
            self.supersede(id);
        } else if state == Some(State::Carried) {
            self.own.change(id, |call| call.state = State::Reported);
            self.outputs
                .push_back(Output::Log(Decision::ReportedElsewhere(id.clone())));
        }
    }

    fn supersede(&mut self, id: &CallId) {
        if self
            .own
            .get(id)
            .is_some_and(|call| call.state != State::Superseded)
        {
            self.own.change(id, |call| call.state = State::Superseded);
            self.fence.renew_soon();
            self.outputs
                .push_back(Output::Log(Decision::Superseded(id.clone())));
        }
    }

    /// Tells a node that has sent the copy of a call if it is not the call's only primary.
    pub(super) fn check_primary(&mut self, node: NodeId, id: &CallId, copy: &CallCopy) {
        self.correct(node, id, copy.epoch);
        // Before any take-over, two nodes have a call only while one passes it on to the gateway of its next trunk.
        if copy.saved_epoch == 0 {
            return;
        }
        // Both nodes have taken the call over in one epoch, without knowing of each other.
        let is_rival =
            |call: &OwnCall| call.state == State::Carried && call.copy.epoch == copy.saved_epoch;
        if self.own.get(id).is_some_and(is_rival) {
            let notice = Notice {
                id: id.clone(),
                epoch: copy.saved_epoch,
                kind: NoticeKind::Moved,
            };
            self.notices.add(node, notice, 0);
        }
    }

    /// Tells a node of a later take-over than the one that it has announced.
    fn correct(&mut self, node: NodeId, id: &CallId, epoch: u32) {
        if let Some(Tombstone { epoch, kind }) = self.tombstones.after(id, epoch) {
            let id = id.clone();
            self.notices.add(node, Notice { id, epoch, kind }, 0);
        }
    }

    /// Whether a primary asks for a call that the peer has also let this process take over, in the same epoch.
    pub(super) fn is_tied(&self, survey: &Survey) -> bool {
        let is_tied = |(id, epoch): &(CallId, u32)| {
            let own_move = self.tombstones.after(id, 0);
            self.own.get(id).is_some_and(|call| match call.state {
                State::Carried => call.copy.epoch == *epoch && *epoch > 0,
                State::Trying(attempt) => attempt.kind == AttemptKind::TieBreak,
                State::Reported | State::Superseded => false,
            }) && own_move.is_some_and(|tombstone| tombstone.epoch == *epoch)
        };
        survey.asker.is_none() && survey.epochs.iter().any(is_tied)
    }

    /// The peer has accepted two nodes in one epoch, and nobody knows which it has followed last. The node with the
    /// lower id asks it again.
    fn break_tie(&mut self, other: NodeId, notice: &Notice) {
        if other < self.process.node {
            return self.notices.add(other, notice.clone(), 0);
        }
        let Some(mut copy) = self.own.get(&notice.id).map(|call| call.copy.clone()) else {
            return;
        };
        copy.add_parties([other]);
        // A re-INVITE could lose such a call. If the other node gets the peer's packets, its next check wins the call back.
        if copy.saved.floating_port.is_some() {
            copy.epoch = copy.epoch.saturating_add(1);
            self.own.change(&notice.id, |call| call.copy = copy.clone());
            return self.announce(&notice.id, &copy, NoticeKind::Moved, other);
        }
        let rival = Process {
            node: other,
            ..Process::default()
        };
        let attempt = Attempt {
            kind: AttemptKind::TieBreak,
            ..Attempt::planned(rival)
        };
        let orphan = self.begin_attempt(&notice.id, copy, 1, attempt);
        self.outputs.push_back(Output::Resume(orphan));
    }
}
