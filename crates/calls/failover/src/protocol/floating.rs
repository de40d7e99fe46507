//! Lets calls follow their floating address.
//!
//! A standby that has the address of a call *checks* it: it opens the call's RTP port, and waits for a sign of the peer.
//! Only that sign moves the call, because an address alone proves nothing: VRRP also gives it to a host that is cut off.
//! A check changes nothing at the peer, so it needs no witness, and the primary may be running.
//!
//! If the address is late, the call falls back to a re-INVITE from a standby's own address. The peer's 200 does not prove that
//! its audio gets there, so the call remembers the address until it does, and returns if the address arrives first.

use std::net::{IpAddr, SocketAddr};
use std::time::{Duration, Instant};

use tandem_model::CallId;

use super::{Protocol, TICK};
use crate::held::Replica;
use crate::own::{Attempt, AttemptKind, OwnCall, State};
use crate::tombstones::Tombstone;
use crate::{
    ADDRESS_CHECK_TIMEOUT, Advice, Approach, Batch, CallCopy, NoticeKind, Orphan, Output,
    Ownership, PortState, Process,
};

/// For this long after an address has arrived, its calls are checked although their primary seems to have it too. That
/// host may have just lost its power.
const ARRIVAL_TIME: Duration = Duration::from_secs(1);
/// The pause after a check has failed. A re-INVITE from the node's own address gets its turn meanwhile.
const CHECK_PAUSE: Duration = Duration::from_secs(2);

/// The primary of a call, as its standby sees it.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Primary {
    Heard,
    /// It may be paused, cut off or without power.
    Silent,
    Ended,
}

/// The hosts that have the floating address of a call, as far as its standby knows.
#[derive(Clone, Copy)]
enum Place {
    Here,
    AtPrimary,
    AtBoth,
    /// At a third host, or at none.
    Elsewhere,
}

/// A call of another process, of which this one holds a copy.
#[derive(Clone, Copy)]
struct HeldCall<'a> {
    replica: &'a Replica,
    id: &'a CallId,
    copy: &'a CallCopy,
}

/// The next action of a standby for a call at a floating address.
#[derive(Clone, Copy)]
enum Step {
    Check {
        ip: IpAddr,
        is_shared: bool,
    },
    /// Stop the re-INVITE from this node's own address, so that a check can follow.
    Abandon,
    /// The address has left a running primary, and no node has continued the call there.
    Reinvite,
}

impl Protocol {
    /// Replaces the floating addresses that this node has.
    pub fn set_held_ips(&mut self, ips: &[IpAddr], now: Instant) {
        for (id, call) in self.own.iter() {
            let port = call.copy.saved.floating_port;
            if let Some(port) = port.filter(|_| call.attempt().is_none())
                && let is_held = ips.contains(&port.address.ip())
                && is_held != self.own.held_ips().contains(port.address.ip())
            {
                self.outputs
                    .push_back(Output::Advise(id.clone(), Advice::Address { is_held }));
            }
        }
        if self.own.set_held_ips(ips, now) {
            self.held.forget_checks();
            self.follows_addresses_at = None;
        }
    }

    /// The RTP ports that the calls of other processes have at floating addresses. No new call must get one of them.
    #[must_use]
    pub fn floating_ports(&self) -> Vec<SocketAddr> {
        self.held
            .replicas()
            .flat_map(|replica| replica.copies().values())
            .filter_map(|copy| Some(copy.saved.floating_port?.address))
            .collect()
    }

    /// Whether a call has left its floating address, and its peer has not been heard since.
    #[must_use]
    pub fn has_left_address(&self, id: &CallId) -> bool {
        self.own
            .get(id)
            .is_some_and(|call| call.copy.left_ip.is_some())
    }

    /// Notes that the peer's audio arrives, so that the call stays where it is.
    pub fn note_audio(&mut self, id: &CallId) {
        if self.has_left_address(id) {
            self.own.change(id, |call| call.copy.left_ip = None);
        }
    }

    /// Notes that the dialog of a call is over. [`Self::end`] must follow.
    ///
    /// An address may go to another node and return while the two are cut off from each other. That node then has the call
    /// in a later epoch, and must not end it a second time.
    pub fn close_dialog(&mut self, id: &CallId, now: Instant) {
        let is_floating = self.own.get(id).is_some_and(|call| {
            call.state == State::Carried && call.copy.saved.floating_port.is_some()
        });
        if is_floating && self.ownership(id, now) != Ownership::Certain {
            let tombstone = Tombstone {
                epoch: u32::MAX,
                kind: NoticeKind::Moved,
            };
            self.record_own(id, tombstone);
        }
    }

    /// Whether the address of a call has left this node, and another one may still continue the call there.
    pub(super) fn has_lost_address(&self, call: &OwnCall, now: Instant) -> bool {
        let held_ips = self.own.held_ips();
        let port = call.copy.saved.floating_port;
        port.is_some_and(|port| !held_ips.contains(port.address.ip()))
            && held_ips.has_changed_within(self.config.max_outage, now)
            && self.config.is_clustered
    }

    /// Whether a standby that has just come back into reach may be checking a call whose audio does not arrive here. It may
    /// have the address too, and its answer that it has not taken the call over says nothing about its next check.
    pub(super) fn may_be_checked(&self, call: &OwnCall, now: Instant) -> bool {
        let port = call.copy.saved.floating_port;
        port.is_some_and(|port| port.state == PortState::Stalled)
            && self
                .fence
                .has_settled_within(CHECK_PAUSE + ADDRESS_CHECK_TIMEOUT, now)
    }

    /// Whether this node has the address of a call, and has yet to check it there.
    pub(super) fn awaits_check(&self, replica: &Replica, id: &CallId, copy: &CallCopy) -> bool {
        let port = copy.saved.floating_port;
        port.is_some_and(|port| self.own.held_ips().contains(port.address.ip()))
            && !replica.floating().is_checked(id)
    }

    /// Stops the checks whose calls have changed or ended at their primary, so that no outdated state is continued.
    pub(super) fn abandon_outdated_checks(&mut self, batch: &Batch) {
        let changed = batch.saved.iter().filter(|(id, copy)| {
            self.own
                .get(id)
                .is_some_and(|call| call.copy.saved.state != copy.saved.state)
        });
        let outdated: Vec<&CallId> = changed.map(|(id, _)| id).chain(&batch.ended).collect();
        for id in outdated {
            let attempt = self.own.get(id).and_then(OwnCall::attempt);
            if attempt.is_some_and(|attempt| attempt.is_check() && attempt.former == batch.primary)
            {
                self.withdraw(id);
            }
        }
    }

    pub(super) fn follow_addresses(&mut self, now: Instant) {
        // This reads all copies, and a busy gateway advances far more often than every tick.
        if self.follows_addresses_at.is_some_and(|at| now < at) {
            return;
        }
        self.follows_addresses_at = Some(now + TICK);
        let mut steps = Vec::new();
        for replica in self.held.replicas() {
            for (id, copy) in replica.copies() {
                let call = HeldCall { replica, id, copy };
                if self.is_continuable(call, now)
                    && let Some(step) = self.next_step(call, now)
                    && let Some((latest, _)) = self.held.latest(id)
                    && latest.primary() == replica.primary()
                {
                    steps.push((replica.primary(), id.clone(), step));
                }
            }
        }
        for (primary, id, step) in steps {
            self.take_step(primary, &id, step, now);
        }
        self.return_own_calls(now);
    }

    fn return_own_calls(&mut self, now: Instant) {
        let timeout = self.config.address_timeout;
        // This spares a walk over all calls in every tick.
        if !self.own.held_ips().has_changed_within(timeout, now) {
            return;
        }
        let returning: Vec<(CallId, IpAddr)> = self
            .own
            .iter()
            .filter(|(_, call)| call.state == State::Carried)
            .filter_map(|(id, call)| Some((id.clone(), self.returned_address(&call.copy, now)?)))
            .collect();
        for (id, ip) in returning {
            self.own.change(&id, |call| call.copy.left_ip = None);
            self.outputs
                .push_back(Output::Advise(id, Advice::Return(ip)));
        }
    }

    /// The address that a call has left, if that has lately come to this node. A node that has had it all along has let the
    /// call go on purpose.
    fn returned_address(&self, copy: &CallCopy, now: Instant) -> Option<IpAddr> {
        let here = self.own.held_ips();
        let is_new = here.has_changed_within(self.config.address_timeout, now);
        let has_left = copy.saved.floating_port.is_none();
        copy.left_ip
            .filter(|ip| has_left && is_new && here.contains(*ip))
    }

    fn next_step(&self, call: HeldCall<'_>, now: Instant) -> Option<Step> {
        if let Some(ip) = self.returned_address(call.copy, now) {
            return self.check(call, ip, false, now);
        }
        let port = call.copy.saved.floating_port?;
        let ip = port.address.ip();
        let primary = self.primary_status(call.replica, now);
        let place = self.place(call.replica, ip);
        match (primary, place) {
            (_, Place::AtPrimary) | (Primary::Silent | Primary::Ended, Place::Elsewhere) => None,
            (Primary::Heard, Place::Elsewhere) => self.reinvite(call, ip, now),
            (Primary::Heard, Place::Here) => self
                .follow(call, ip, false, now)
                .or_else(|| self.reinvite(call, ip, now)),
            (Primary::Heard, Place::AtBoth) => self
                .check(call, ip, true, now)
                .filter(|_| self.may_have_moved(port.state, now)),
            (Primary::Silent, Place::AtBoth) => self.follow(call, ip, true, now),
            (Primary::Silent, Place::Here) | (Primary::Ended, Place::Here | Place::AtBoth) => {
                self.follow(call, ip, false, now)
            }
        }
    }

    fn is_continuable(&self, call: HeldCall<'_>, now: Instant) -> bool {
        let HeldCall { replica, copy, .. } = call;
        // The copies on this node's disk may be obsolete, until the other nodes have been asked.
        let is_unverified = replica.primary().node == self.process.node && !replica.has_failed();
        copy.has_state()
            && !copy.is_bye
            && !is_unverified
            && !self.config.is_too_old(replica.outage(now))
    }

    fn primary_status(&self, replica: &Replica, now: Instant) -> Primary {
        let primary = replica.primary();
        if primary.node == self.process.node || self.members.has_ended(primary) {
            Primary::Ended
        } else if replica.outage(now) < self.config.silence_timeout {
            Primary::Heard
        } else {
            Primary::Silent
        }
    }

    fn place(&self, replica: &Replica, ip: IpAddr) -> Place {
        let is_here = self.own.held_ips().contains(ip);
        let is_at_primary = replica.floating().at_primary().contains(ip);
        match (is_here, is_at_primary) {
            (true, true) => Place::AtBoth,
            (true, false) => Place::Here,
            (false, true) => Place::AtPrimary,
            (false, false) => Place::Elsewhere,
        }
    }

    /// Whether the peer's packets may come here, although the running primary has the address too.
    fn may_have_moved(&self, state: PortState, now: Instant) -> bool {
        match state {
            PortState::Ringing => false,
            PortState::Active => self.own.held_ips().has_changed_within(ARRIVAL_TIME, now),
            PortState::Stalled => true,
        }
    }

    /// Checks a call that its primary cannot carry. A re-INVITE from this node's own address must make way first.
    fn follow(
        &self,
        call: HeldCall<'_>,
        ip: IpAddr,
        is_shared: bool,
        now: Instant,
    ) -> Option<Step> {
        let attempt = self.own.get(call.id).and_then(OwnCall::attempt);
        let is_inviting = attempt.is_some_and(|attempt| !attempt.is_check());
        if is_inviting && self.awaits_check(call.replica, call.id, call.copy) {
            return Some(Step::Abandon);
        }
        self.check(call, ip, is_shared, now)
    }

    fn check(&self, call: HeldCall<'_>, ip: IpAddr, is_shared: bool, now: Instant) -> Option<Step> {
        let pause = if self.expects_packets(call.replica, now) {
            Duration::ZERO
        } else {
            CHECK_PAUSE
        };
        let is_due = call.replica.floating().is_check_due(call.id, pause, now);
        (is_due && self.own.get(call.id).is_none()).then_some(Step::Check { ip, is_shared })
    }

    /// Whether packets may begin to arrive at any moment. A cloud reports an address at its new host before it sends the
    /// packets there, or leaves it on all hosts.
    fn expects_packets(&self, replica: &Replica, now: Instant) -> bool {
        let timeout = self.config.address_timeout;
        match self.primary_status(replica, now) {
            Primary::Heard => self.own.held_ips().has_changed_within(timeout, now),
            Primary::Silent | Primary::Ended => replica.outage(now) < timeout,
        }
    }

    /// Moves a call whose address has left its running primary, and has not brought the call to another node in time.
    fn reinvite(&self, call: HeldCall<'_>, ip: IpAddr, now: Instant) -> Option<Step> {
        let floating = call.replica.floating();
        let timeout = self.config.wait_for(ip, &self.members);
        let is_due = !floating.at_primary().has_changed_within(timeout, now)
            && call.replica.rank() == 0
            && !floating.is_reinvited(call.id);
        (is_due && self.own.get(call.id).is_none()).then_some(Step::Reinvite)
    }

    fn take_step(&mut self, primary: Process, id: &CallId, step: Step, now: Instant) {
        let is_heard = self
            .held
            .get(primary)
            .is_some_and(|replica| self.primary_status(replica, now) == Primary::Heard);
        let Some(replica) = self.held.get_mut(primary) else {
            return;
        };
        let Some(mut copy) = replica.copies().get(id).cloned() else {
            return;
        };
        copy.add_parties(replica.line().iter().copied());
        let output = match step {
            Step::Abandon => Output::Advise(id.clone(), Advice::Abandon),
            Step::Reinvite => {
                replica.floating_mut().note_reinvite(id);
                Output::Resume(self.begin_attempt(id, copy, 1, Attempt::planned(primary)))
            }
            Step::Check { ip, is_shared } => {
                replica.floating_mut().note_check(id, now);
                // Each standby, and the restarted primary, may have sent a re-INVITE while the address was late.
                let rivals = u32::try_from(replica.line().len() + 1).unwrap_or(u32::MAX);
                let epochs = replica.next_epochs(id).saturating_add(rivals);
                let attempt = Attempt {
                    kind: AttemptKind::Check,
                    ..Attempt::after_failure(primary, true)
                };
                Output::Resume(Orphan {
                    outage: replica.outage(now),
                    approach: Approach::AtAddress {
                        ip,
                        is_shared,
                        is_heard,
                    },
                    ..self.begin_attempt(id, copy, epochs, attempt)
                })
            }
        };
        self.outputs.push_back(output);
    }
}
