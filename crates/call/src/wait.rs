//! Tracks how long a caller has been without an attendant: an agent or a person that publishes audio in its room.

use std::time::{Duration, Instant};

use tandem_model::WaitPolicy;

/// The wait of a caller for an agent or a person.
pub(crate) struct Wait {
    /// The call must be answered, so that the caller hears the rule's sounds.
    pub(crate) has_sound: bool,
    has_fallback: bool,
    /// `None` once it has passed: a call has one fallback.
    timeout: Option<Duration>,
    state: State,
}

/// The consequence of waiting for too long.
pub(crate) enum WaitTimeout {
    FallBack,
    End,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum State {
    Entering,
    WaitingSince(Instant),
    Attended,
}

impl Wait {
    pub(crate) fn new(policy: &WaitPolicy) -> Self {
        Self {
            has_sound: policy.announcement.is_some() || policy.music.is_some(),
            has_fallback: policy.fallback.is_some(),
            timeout: policy.timeout,
            state: State::Entering,
        }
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
        matches!(
            std::mem::replace(&mut self.state, State::Attended),
            State::WaitingSince(_)
        )
    }

    /// Reports once that the wait has reached its timeout.
    pub(crate) fn handle_timeout(&mut self, now: Instant) -> Option<WaitTimeout> {
        self.deadline().filter(|at| *at <= now)?;
        self.timeout = None;
        Some(if self.has_fallback {
            WaitTimeout::FallBack
        } else {
            WaitTimeout::End
        })
    }

    pub(crate) fn deadline(&self) -> Option<Instant> {
        match self.state {
            State::WaitingSince(since) => Some(since + self.timeout?),
            State::Entering | State::Attended => None,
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
