//! Answers the surveys of other nodes.
//!
//! A *survey* names a primary and its calls, each with the *epoch* (which grows with each take-over) that the requester
//! knows. It comes from the primary, which asks whether its calls have moved, or from a standby that considers a
//! take-over.

use std::cmp::Reverse;

use tandem_model::CallId;

use crate::held::HeldCopies;
use crate::own::{Attempt, OwnCall, OwnCalls, State};
use crate::standbys::Standbys;
use crate::tombstones::{Tombstone, Tombstones};
use crate::watchdog::Watchdog;
use crate::{Asker, NoticeKind, Process, Report, Survey};

/// All that this process knows about calls.
pub(crate) struct Knowledge<'a> {
    pub(crate) process: Process,
    pub(crate) own: &'a OwnCalls,
    pub(crate) standbys: &'a Standbys,
    pub(crate) held: &'a HeldCopies,
    pub(crate) tombstones: &'a Tombstones,
    pub(crate) watchdog: &'a Watchdog,
}

/// The answer about one call.
enum Answer {
    /// This node knows no reason why the requester should not act on the call.
    Unknown,
    /// This node has the call or a copy of it. A standby that asks must wait.
    Claimed,
    /// The requester's call or copy is obsolete.
    Superseded,
    /// Like `Superseded`, because the call's end has been reported.
    Lost,
}

impl From<Tombstone> for Answer {
    fn from(tombstone: Tombstone) -> Self {
        if tombstone.kind == NoticeKind::Lost {
            Self::Lost
        } else {
            Self::Superseded
        }
    }
}

impl Knowledge<'_> {
    pub(crate) fn report(&self, survey: &Survey) -> Report {
        let mut report = Report {
            is_alive: survey.primary == self.process,
            ..Report::default()
        };
        for (id, epoch) in &survey.epochs {
            let answer = match &survey.asker {
                Some(asker) => self.answer_standby(survey.primary, asker, id, *epoch),
                None => self.answer_primary(id, *epoch),
            };
            if matches!(answer, Answer::Lost) {
                report.lost.push(id.clone());
            }
            if matches!(answer, Answer::Lost | Answer::Superseded) {
                report.superseded.push(id.clone());
            }
            if !matches!(answer, Answer::Unknown) {
                report.claimed.push(id.clone());
            }
        }
        report
    }

    /// Only an accepted re-INVITE supersedes a primary, so a standby that is cut off takes nothing away.
    fn answer_primary(&self, id: &CallId, epoch: u32) -> Answer {
        let copy = self.held.latest(id).map(|(_, copy)| copy);
        match self.tombstones.after(id, epoch) {
            Some(tombstone) => tombstone.into(),
            // A restarted node has forgotten its take-overs, but has their calls on its disk.
            None if copy.is_some_and(|copy| copy.supersedes(epoch)) => Answer::Superseded,
            None if self.own.get(id).is_some() || copy.is_some() => Answer::Claimed,
            None => Answer::Unknown,
        }
    }

    fn answer_standby(&self, primary: Process, asker: &Asker, id: &CallId, epoch: u32) -> Answer {
        let call = self.own.get(id);
        let call = call.filter(|call| call.copy.epoch >= epoch && call.state != State::Superseded);
        if primary == self.process {
            let is_dismissed =
                !asker.may_be_witness && self.standbys.is_dismissed(asker.node, self.own);
            let is_needed = call.is_some_and(OwnCall::is_copied) && !is_dismissed;
            return if is_needed {
                Answer::Claimed
            } else {
                Answer::Superseded
            };
        }
        // A check at a floating address may be repeated without success, and must not hold up the re-INVITE.
        if let Some(call) = call.filter(|call| !call.attempt().is_some_and(Attempt::is_check)) {
            // The requester keeps its copy until this process's standbys have theirs, because this process may fail too.
            let is_safe =
                call.state == State::Carried && call.copied_since <= self.standbys.stored_version();
            return if is_safe {
                Answer::Superseded
            } else {
                Answer::Claimed
            };
        }
        if let Some(tombstone) = self.tombstones.after(id, epoch) {
            return tombstone.into();
        }
        match self.held.latest(id) {
            Some((_, copy)) if copy.supersedes(epoch) => Answer::Superseded,
            Some((_, copy)) if copy.epoch > epoch => Answer::Claimed,
            // Another process that runs has taken the call over in the same epoch.
            Some((replica, copy))
                if copy.saved_epoch == epoch
                    && replica.primary() != primary
                    && !self.watchdog.is_suspect(replica.primary()) =>
            {
                Answer::Superseded
            }
            Some((replica, copy)) if copy.epoch == epoch => {
                // The order is total, so that two standbys never wait for each other.
                let here = (
                    replica.is_unable(id, copy),
                    replica.rank(),
                    Reverse(replica.term()),
                );
                let there = (asker.unable.contains(id), asker.rank, Reverse(asker.term));
                if here < there {
                    Answer::Claimed
                } else {
                    Answer::Unknown
                }
            }
            Some(_) | None => {
                let replica = self.held.get(primary);
                let has_ended =
                    replica.is_some_and(|replica| replica.is_complete_at(asker.version));
                if has_ended {
                    Answer::Superseded
                } else {
                    Answer::Unknown
                }
            }
        }
    }
}
