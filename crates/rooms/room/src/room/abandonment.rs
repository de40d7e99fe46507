//! Tells a phone that it is alone, and that the agent of its room is not coming.
//!
//! Such a phone is *abandoned*. Its gateway decides what follows, because only that knows the call's direction, its wait
//! policy and its script.

use std::time::{Duration, Instant};

use tandem_model::{ParticipantSid, ReasonCode};

use super::Room;
use crate::Notification;
use crate::participant::Participant;

/// How long a phone is alone after its agent has failed for good. An application that learns of the failure by its
/// webhook can send another agent meanwhile, or move the call.
pub const FAILED_AGENT_TIMEOUT: Duration = Duration::from_secs(5);
/// How long a phone is alone while no worker takes the job. That is enough for the restart of a worker.
pub const NO_WORKER_TIMEOUT: Duration = Duration::from_secs(30);
/// How long the participants of a lost room may take to join its next instance, which does not know them.
const REASSEMBLY_TIME: Duration = Duration::from_secs(15);
/// The notification is repeated, because the call may be busy with a fallback, or between two gateways.
const REPEAT_INTERVAL: Duration = Duration::from_secs(5);

/// An abandoned phone.
pub(super) struct Abandonment {
    phone: ParticipantSid,
    reason: ReasonCode,
    notifies_at: Instant,
}

impl Room {
    /// Whether [`Self::handle_timeout`] must run, because a phone has begun or ceased to be abandoned, or is to be told.
    /// Ask about once a second.
    #[must_use]
    pub fn has_due_abandonment(&self, now: Instant) -> bool {
        let known = self.abandonment.as_ref();
        self.abandoned_phone() != known.map(|one| (&one.phone, one.reason))
            || known.is_some_and(|one| one.notifies_at <= now)
    }

    pub(super) fn notify_abandoned(&mut self, now: Instant) {
        let former = self.abandonment.take();
        let Some((phone, reason)) = self.abandoned_phone() else {
            return;
        };
        let phone = phone.clone();
        let mut notifies_at = former
            .filter(|former| former.phone == phone && former.reason == reason)
            .map_or_else(|| self.first_notice(reason, now), |same| same.notifies_at);
        if notifies_at <= now {
            notifies_at = now + REPEAT_INTERVAL;
            self.outputs
                .notify(phone.clone(), Notification::Abandoned(reason));
        }
        self.abandonment = Some(Abandonment {
            phone,
            reason,
            notifies_at,
        });
    }

    fn first_notice(&self, reason: ReasonCode, now: Instant) -> Instant {
        if reason == ReasonCode::NoAgentWorker {
            now + NO_WORKER_TIMEOUT
        } else if self.predecessor.is_some() {
            (now + FAILED_AGENT_TIMEOUT).max(self.opened_at + REASSEMBLY_TIME)
        } else {
            now + FAILED_AGENT_TIMEOUT
        }
    }

    fn abandoned_phone(&self) -> Option<(&ParticipantSid, ReasonCode)> {
        let reason = self.dispatches.missing_agent()?;
        // Recorders, listening streams and supervisors are hidden. Anybody else may speak, even without a track yet.
        let is_visible = |one: &&Participant| !one.profile().permissions.is_hidden;
        let mut visible = self.participants.iter().filter(is_visible);
        let phone = visible.next()?;
        let is_alone = visible.next().is_none() && !self.is_gathering();
        // A call that misses its other party has the timeout of its bridge.
        (is_alone && phone.is_answered_call() && phone.bridged_call().is_none())
            .then(|| (phone.sid(), reason))
    }
}
