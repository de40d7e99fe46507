//! Keeps the calls of route sets away from a trunk that keeps failing, and finds out when it works again. A *route set*
//! is a list of outbound trunks that a call tries in turn. While a trunk is failing, a single *trial call* is let
//! through after each pause.
//!
//! Only a call proves that a trunk works. A trial call costs one round trip at a trunk that refuses at once, so trials
//! are frequent there. At a trunk that lets callers wait, OPTIONS requests decide when a trial is worth it.

use std::time::{Duration, Instant};

/// The consecutive failures after which a trunk counts as failing. A single one may be due to the called number.
const MAX_FAILURES: u8 = 3;
/// The time between the trial calls at a trunk that refuses at once.
const REFUSAL_PAUSE: Duration = Duration::from_secs(5);
/// The time until the first trial call at a trunk that answers OPTIONS, but lets calls wait. It doubles with each trial.
const SILENCE_PAUSE: Duration = Duration::from_secs(30);
/// The longest time between trial calls. Some providers never answer OPTIONS.
const MAX_PAUSE: Duration = Duration::from_secs(300);

/// The result of an INVITE, as far as it tells the state of its trunk.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum AttemptOutcome {
    /// The callee was rung, has answered, or has refused the call itself.
    Served,
    /// The trunk has failed without a noticeable delay.
    Refused,
    /// The trunk has failed after the caller had to wait.
    Silent,
}

/// The recent failures of one trunk at one gateway.
#[derive(Clone, Copy, Default, Debug)]
pub struct CircuitBreaker {
    failures: u8,
    outage: Option<Outage>,
}

#[derive(Clone, Copy, Debug)]
struct Outage {
    /// Whether the trunk lets callers wait before it fails. Otherwise it refuses at once.
    is_silent: bool,
    /// The beginning of the outage, or its last trial call.
    since: Instant,
    /// The time from `since` to the next trial call.
    pause: Duration,
    /// Whether the last OPTIONS request has failed.
    is_down: bool,
}

impl CircuitBreaker {
    /// Whether the trunk is failing, even if a trial call is due.
    #[must_use]
    pub fn is_open(&self) -> bool {
        self.outage.is_some()
    }

    /// Whether the trunk should be probed with OPTIONS.
    #[must_use]
    pub fn wants_probes(&self) -> bool {
        self.outage.is_some_and(|outage| outage.is_silent)
    }

    /// Whether the trunk works, or a trial call is due.
    #[must_use]
    pub fn allows_call(&self, now: Instant) -> bool {
        self.outage
            .is_none_or(|outage| now >= outage.since + outage.pause)
    }

    /// Notes that a call is sent to the trunk. If it is the trial call, further calls stay away.
    pub fn begin_attempt(&mut self, now: Instant) {
        let is_trial = self.allows_call(now);
        let Some(outage) = self.outage.as_mut().filter(|_| is_trial) else {
            return;
        };
        outage.since = now;
        if outage.is_silent {
            outage.pause = (outage.pause * 2).clamp(SILENCE_PAUSE, MAX_PAUSE);
        }
    }

    /// Notes the result of a call.
    pub fn end_attempt(&mut self, outcome: AttemptOutcome, now: Instant) {
        if outcome == AttemptOutcome::Served {
            *self = Self::default();
            return;
        }
        self.failures = self.failures.saturating_add(1);
        let is_silent = outcome == AttemptOutcome::Silent;
        // The calls that were under way when the outage began must not prolong it.
        let is_known = self.outage.is_some_and(|one| one.is_silent == is_silent);
        if self.failures >= MAX_FAILURES && !is_known {
            self.outage = Some(Outage {
                is_silent,
                since: now,
                pause: if is_silent {
                    SILENCE_PAUSE
                } else {
                    REFUSAL_PAUSE
                },
                is_down: false,
            });
        }
    }

    /// Notes the result of the latest OPTIONS request. Only a change from down to up shows that the trunk is back.
    pub fn note_probe(&mut self, is_up: bool) {
        let Some(outage) = self.outage.as_mut().filter(|outage| outage.is_silent) else {
            return;
        };
        if !is_up {
            outage.pause = MAX_PAUSE;
        } else if outage.is_down {
            outage.pause = Duration::ZERO;
        }
        outage.is_down = !is_up;
    }
}
