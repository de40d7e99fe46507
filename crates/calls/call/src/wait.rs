//! Tracks how long a caller has been without an attendant: an agent or a person that publishes audio in its room.
//!
//! The wait policy of the call gives the sounds, the timeout and the *fallback*: another agent, a phone or a room to
//! try after the timeout. Without a fallback, the timeout ends the call.

use std::time::{Duration, Instant};

use tandem_model::WaitPolicy;

/// How long a caller without music waits for the fallback of a failed bot. It must not hear silence without end.
const LAST_TIMEOUT: Duration = Duration::from_secs(60);

/// The wait of a caller for an agent or a person. By default the call has no policy, and never waits.
#[derive(Default)]
pub(crate) struct Wait {
    /// The call must be answered, so that the caller hears the rule's sounds.
    pub(crate) has_sound: bool,
    has_music: bool,
    has_fallback: bool,
    /// `None` if the policy has no timeout, or if it has passed: a call falls back only once.
    timeout: Option<Duration>,
    /// A second party rings, which has a timeout of its own, or the call's script speaks.
    is_suspended: bool,
    state: State,
}

/// The consequence of waiting for too long.
pub(crate) enum WaitTimeout {
    FallBack,
    End,
}

#[derive(Clone, Copy, PartialEq, Eq, Default)]
enum State {
    #[default]
    NoPolicy,
    Entering,
    WaitingSince(Instant),
    Attended,
}

impl Wait {
    pub(crate) fn new(policy: &WaitPolicy) -> Self {
        Self {
            has_sound: policy.announcement.is_some() || policy.music.is_some(),
            has_music: policy.music.is_some(),
            is_suspended: false,
            has_fallback: policy.fallback.is_some(),
            timeout: policy.timeout,
            state: State::Entering,
        }
    }

    pub(crate) fn has_policy(&self) -> bool {
        self.state != State::NoPolicy
    }

    /// The caller has entered a room without an attendant. Returns whether the wait begins: it may be running already.
    pub(crate) fn begin(&mut self, now: Instant) -> bool {
        self.begin_if_in(State::Entering, now) || self.resume(now)
    }

    /// The agent has left. Returns whether the wait begins again.
    pub(crate) fn resume(&mut self, now: Instant) -> bool {
        self.begin_if_in(State::Attended, now)
    }

    /// An attendant is there. Returns whether the caller was waiting.
    pub(crate) fn end(&mut self) -> bool {
        self.has_policy()
            && matches!(
                std::mem::replace(&mut self.state, State::Attended),
                State::WaitingSince(_)
            )
    }

    /// With `true`, stops the timeout. With `false`, starts it again from the beginning.
    pub(crate) fn suspend(&mut self, is_suspended: bool, now: Instant) {
        self.is_suspended = is_suspended;
        self.restart(now);
    }

    /// Uses the fallback before the timeout. Returns `false` if there is none, or if it has been used.
    pub(crate) fn take_fallback(&mut self, now: Instant) -> bool {
        if !std::mem::take(&mut self.has_fallback) {
            return false;
        }
        self.timeout = (!self.has_music).then_some(LAST_TIMEOUT);
        self.restart(now);
        true
    }

    /// Whether a peer that is alone has a reason to stay: its script serves it, a timeout decides, or it queues with
    /// music for an agent that may still come.
    pub(crate) fn goes_on(&self, may_get_agent: bool) -> bool {
        self.is_suspended || self.deadline().is_some() || (self.has_music && may_get_agent)
    }

    /// Ends the wait after this time from now, unless it has another timeout.
    pub(crate) fn limit(&mut self, timeout: Duration, now: Instant) {
        self.timeout.get_or_insert(timeout);
        self.restart(now);
    }

    /// Reports once that the wait has reached its timeout.
    pub(crate) fn handle_timeout(&mut self, now: Instant) -> Option<WaitTimeout> {
        self.deadline().filter(|at| *at <= now)?;
        self.timeout = None;
        Some(if std::mem::take(&mut self.has_fallback) {
            WaitTimeout::FallBack
        } else {
            WaitTimeout::End
        })
    }

    /// The start of a wait whose timeout runs.
    pub(crate) fn timed_since(&self) -> Option<Instant> {
        Some(self.deadline()? - self.timeout?)
    }

    pub(crate) fn deadline(&self) -> Option<Instant> {
        match self.state {
            State::WaitingSince(since) if !self.is_suspended => Some(since + self.timeout?),
            State::WaitingSince(_) | State::NoPolicy | State::Entering | State::Attended => None,
        }
    }

    fn restart(&mut self, now: Instant) {
        if let State::WaitingSince(since) = &mut self.state {
            *since = now;
        }
    }

    fn begin_if_in(&mut self, expected: State, now: Instant) -> bool {
        let begins = self.state == expected;
        if begins {
            self.state = State::WaitingSince(now);
        }
        begins
    }
}
