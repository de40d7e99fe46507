//! Decides when a call over a route set leaves its trunk: after its carrier has failed or refused it, but never once
//! the callee has rung.
//!
//! A *route set* is a group of outbound trunks that a call may try one after another. Each trunk's success or failure
//! is also reported through `TrunkSearch`, which finds the next trunk.

use std::time::{Duration, Instant};

use tandem_dispatch::AttemptOutcome;
use tandem_dispatch::route_sets::DEFAULT_ATTEMPT_TIMEOUT;
use tandem_model::{FailoverPolicy, ReasonCode};
use tandem_outbound::{CallFailed, OutboundRequest, TrunkFailure, TrunkRoute};
use tandem_sip_proto::{Refused, RefusedBy, Silence};

use crate::outbound::trunk_search::{TrunkSearch, failure_after};
use crate::sip::outcome::has_cause_of_callee;

/// How long a trunk that has sent 100 may take until the callee rings, unless `attempt_timeout` is longer. Mobile
/// networks need several seconds to find a phone.
const MIN_PROGRESS_TIMEOUT: Duration = Duration::from_secs(8);

/// The attempt of a call at the current trunk of its route set.
pub(super) struct TrunkAttempt {
    search: TrunkSearch,
    timeout: Duration,
    policy: FailoverPolicy,
    began: Instant,
    state: State,
}

enum State {
    Pending,
    /// The trunk is overdue, and its failure is reported. The call waits on, because no other trunk would do better.
    Overdue,
    /// The callee has rung or has decided, so the call stays with this trunk.
    Served,
    /// The trunk has failed the call.
    Failed,
}

impl TrunkAttempt {
    pub(super) fn new(search: TrunkSearch, route: &TrunkRoute, now: Instant) -> Self {
        Self {
            search,
            timeout: route.attempt_timeout.unwrap_or(DEFAULT_ATTEMPT_TIMEOUT),
            policy: route.failover.clone(),
            began: now,
            state: State::Pending,
        }
    }

    /// Notes that the INVITE is sent to a trunk.
    pub(super) fn begin(&mut self, now: Instant) {
        self.began = now;
        self.state = State::Pending;
    }

    /// Notes a provisional response above 100.
    pub(super) fn handle_progress(&mut self, status: u16, request: &OutboundRequest) {
        if status == 180 || !self.policy.follows_early_media() {
            self.note_served(request);
        }
    }

    /// Notes that the callee has rung or has decided.
    pub(super) fn note_served(&mut self, request: &OutboundRequest) {
        if self.is_open() {
            self.state = State::Served;
            self.search.report_served(request);
        }
    }

    /// Reports a refusal as the trunk's failure or as the callee's decision. Returns the failure if another trunk may
    /// be tried.
    pub(super) fn handle_refusal(
        &mut self,
        refused: &Refused,
        why: &CallFailed,
        request: &OutboundRequest,
        now: Instant,
    ) -> Option<AttemptOutcome> {
        let failure = TrunkFailure {
            outcome: failure_after(now.saturating_duration_since(self.began)),
            reason: why.reason,
            status: why.sip_status,
        };
        // Many trunks refuse emergency numbers. They have not failed, but the call must try the others.
        let is_exempt = request.is_emergency && is_from_trunk(refused);
        if !is_exempt && !self.is_trunk_failure(refused) {
            self.note_served(request);
        }
        if !is_exempt && matches!(self.state, State::Pending) {
            self.search.report_failure(request, failure);
        }
        self.is_open().then_some(failure.outcome)
    }

    fn is_open(&self) -> bool {
        matches!(self.state, State::Pending | State::Overdue)
    }

    /// Whether the way to the callee has failed. Any other refusal would be the same over the next trunk, or would ring a
    /// callee who has declined.
    fn is_trunk_failure(&self, refused: &Refused) -> bool {
        match refused.cause {
            RefusedBy::Peer => self.policy.counts(refused.status) && !has_cause_of_callee(refused),
            // Some carriers refuse a barred destination in the same way, so the operator may leave this status out.
            RefusedBy::Digest(_) if refused.status == 403 => self.policy.counts(403),
            RefusedBy::Failure(_) | RefusedBy::Digest(_) => true,
            RefusedBy::NoAnswer | RefusedBy::Us | RefusedBy::BrokenAnswer => false,
        }
    }

    /// When the trunk has been silent for too long.
    pub(super) fn deadline(&self, silence: Silence) -> Option<Instant> {
        let timeout = if silence.has_response {
            self.timeout.max(MIN_PROGRESS_TIMEOUT)
        } else {
            self.timeout
        };
        matches!(self.state, State::Pending).then(|| silence.since + timeout)
    }

    /// Notes that the deadline has passed. Returns whether the INVITE should be given up for another trunk.
    pub(super) fn handle_silence(&mut self, request: &OutboundRequest, silence: Silence) -> bool {
        self.state = State::Overdue;
        let failure = TrunkFailure {
            outcome: AttemptOutcome::Silent,
            reason: ReasonCode::TrunkSilent,
            status: None,
        };
        self.search.report_failure(request, failure);
        // After an outage of all trunks, any of them may be the first to return. One that has sent 100 may be that one.
        self.search.has_working_trunk(request)
            || (!silence.has_response && self.search.can_leave_failing_trunk(request))
    }

    /// Notes that the call leaves its trunk.
    pub(super) fn leave(&mut self) {
        self.state = State::Failed;
    }
}

fn is_from_trunk(refused: &Refused) -> bool {
    matches!(refused.cause, RefusedBy::Peer | RefusedBy::Digest(_))
}
