use std::time::{Duration, Instant};

/// A longer time between two ticks means that this node's process was stopped or starved.
const PAUSE: Duration = Duration::from_secs(2);
/// How long agents may take to come back after a pause. LiveKit's SDKs wait up to 7 s between two attempts.
const RECOVERY: Duration = Duration::from_secs(15);

/// Notices pauses of this node. Agents give up their connections during one, and that is no fault of theirs.
#[derive(Default)]
pub(crate) struct PauseDetector {
    last_tick: Option<Instant>,
    recovers_at: Option<Instant>,
}

impl PauseDetector {
    pub(crate) fn tick(&mut self, now: Instant) {
        if self.has_missed_ticks(now) {
            self.recovers_at = Some(now + RECOVERY);
        }
        self.last_tick = Some(now);
    }

    /// Whether a pause has ended so recently that missing agents may still return.
    pub(crate) fn is_recovering(&self, now: Instant) -> bool {
        // After a pause, a room may report a lost agent before the first tick has run.
        self.has_missed_ticks(now) || self.recovers_at.is_some_and(|at| now < at)
    }

    fn has_missed_ticks(&self, now: Instant) -> bool {
        self.last_tick.is_some_and(|last| now > last + PAUSE)
    }
}
