//! Decides when a call over a route set leaves its trunk: after 408, 5xx or silence, but never once the callee has rung.

use std::time::{Duration, Instant};

use tandem_coordination::outbound::{OutboundRequest, TrunkRoute};
use tandem_dispatch::AttemptOutcome;
use tandem_dispatch::route_sets::DEFAULT_ATTEMPT_TIMEOUT;
use tandem_sip_proto::{Refused, RefusedBy, Silence, UacEvent};
use tokio::sync::oneshot;

use crate::trunk_search::{TrunkSearch, failure_after};

/// How long a trunk that has sent 100 may take until the callee rings, unless `attempt_timeout` is longer. Mobile
/// networks need several seconds to find a phone.
const MIN_PROGRESS_TIMEOUT: Duration = Duration::from_secs(8);

/// The attempt of a call at the current trunk of its route set.
pub(super) struct TrunkAttempt {
    search: TrunkSearch,
    timeout: Duration,
    began: Instant,
    state: State,
}

enum State {
    Pending,
    /// The trunk is overdue, and its failure is reported. The call waits on, because no other trunk would do better.
    Overdue,
    /// The callee has rung or has decided, so the call stays with this trunk.
    Served,
    /// The next trunk is being sought. Dropping the sender ends the search.
    Failed {
        outcome: AttemptOutcome,
        _search: oneshot::Sender<()>,
    },
}

impl TrunkAttempt {
    pub(super) fn new(search: TrunkSearch, route: &TrunkRoute, now: Instant) -> Self {
        Self {
            search,
            timeout: route.attempt_timeout.unwrap_or(DEFAULT_ATTEMPT_TIMEOUT),
            began: now,
            state: State::Pending,
        }
    }

    /// Notes that the INVITE is sent to a trunk.
    pub(super) fn begin(&mut self, now: Instant) {
        self.began = now;
        self.state = State::Pending;
    }

    /// Notes an event of the INVITE. Returns the trunk's failure, if another trunk may be tried.
    pub(super) fn handle_event(
        &mut self,
        event: &UacEvent,
        request: &OutboundRequest,
        now: Instant,
    ) -> Option<AttemptOutcome> {
        match event {
            UacEvent::Refused(refused) if is_trunk_failure(refused) => {
                return self.note_failure(request, now);
            }
            // Many trunks refuse emergency numbers. They have not failed, but the call must try the others.
            UacEvent::Refused(refused) if request.is_emergency && is_from_trunk(refused) => {
                let has_not_rung = matches!(self.state, State::Pending | State::Overdue);
                return has_not_rung
                    .then(|| failure_after(now.saturating_duration_since(self.began)));
            }
            UacEvent::Progress(_) | UacEvent::Answered(_) | UacEvent::Refused(_) => {
                self.note_served(request);
            }
            UacEvent::Redirected { .. } => {}
        }
        None
    }

    fn note_served(&mut self, request: &OutboundRequest) {
        if matches!(self.state, State::Pending | State::Overdue) {
            self.state = State::Served;
            self.search.report(request, AttemptOutcome::Served);
        }
    }

    fn note_failure(&self, request: &OutboundRequest, now: Instant) -> Option<AttemptOutcome> {
        let outcome = failure_after(now.saturating_duration_since(self.began));
        match self.state {
            State::Pending => self.search.report(request, outcome),
            State::Overdue => {}
            State::Served | State::Failed { .. } => return None,
        }
        Some(outcome)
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
        self.search.report(request, AttemptOutcome::Silent);
        // After an outage of all trunks, any of them may be the first to return. One that has sent 100 may be that one.
        self.search.has_working_trunk(request)
            || (!silence.has_response && self.search.can_leave_failing_trunk(request))
    }

    /// Notes that the next trunk is being sought. The receiver resolves when the result is no longer needed.
    pub(super) fn begin_search(
        &mut self,
        outcome: AttemptOutcome,
    ) -> (TrunkSearch, oneshot::Receiver<()>) {
        let (_search, ended) = oneshot::channel();
        self.state = State::Failed { outcome, _search };
        (self.search.clone(), ended)
    }

    /// The failure for which the next trunk is being sought.
    pub(super) fn failure(&self) -> Option<AttemptOutcome> {
        match self.state {
            State::Failed { outcome, .. } => Some(outcome),
            State::Pending | State::Overdue | State::Served => None,
        }
    }
}

fn is_from_trunk(refused: &Refused) -> bool {
    matches!(refused.cause, RefusedBy::Peer | RefusedBy::Digest(_))
}

/// Whether the way to the callee has failed. Any other refusal would be the same over the next trunk, or would ring a
/// callee who has declined.
fn is_trunk_failure(refused: &Refused) -> bool {
    match refused.cause {
        RefusedBy::Peer => matches!(refused.status, 408 | 500..=599),
        RefusedBy::Failure(_) => true,
        RefusedBy::Digest(_) | RefusedBy::NoAnswer | RefusedBy::Us | RefusedBy::BrokenAnswer => {
            false
        }
    }
}
