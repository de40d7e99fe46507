//! How far a follower is behind its leader.
//!
//! The measure is *staleness*: how long ago the leader first announced the oldest commit that this node has not
//! applied. If no leader was heard for `CONTACT_TIMEOUT`, it is at least the length of that silence.

use std::collections::VecDeque;
use std::sync::{Mutex, MutexGuard};
use std::time::Duration;

use tandem_tasks::lock;
use tokio::time::Instant;

/// After this time without a message, a node no longer knows whether it has all changes. Learners hear one each second.
pub const CONTACT_TIMEOUT: Duration = Duration::from_secs(3);

/// The shortest time between two remembered commits, and so the precision of the staleness.
const RESOLUTION: Duration = Duration::from_millis(250);

/// The maximum number of unapplied commits that are remembered.
const MAX_COMMITS: usize = 4_096;

/// The commits that the leader has announced and this node has not applied.
#[derive(Default)]
pub(crate) struct Freshness(Mutex<State>);

#[derive(Default)]
struct State {
    heard_at: Option<Instant>,
    /// The highest index that was announced as committed.
    committed: Option<u64>,
    /// Indexes with the time of their first announcement, the oldest first.
    lacking: VecDeque<(u64, Instant)>,
}

impl Freshness {
    /// Notes a message of the leader with its committed index.
    pub(crate) fn note(&self, committed: Option<u64>, applied: Option<u64>) {
        let now = Instant::now();
        let mut state = self.state();
        state.heard_at = Some(now);
        state.committed = state.committed.max(committed);
        state.forget_up_to(applied);
        let Some(committed) = committed.filter(|committed| Some(*committed) > applied) else {
            return;
        };
        let is_due = |(index, at): &(u64, Instant)| *index < committed && now - *at >= RESOLUTION;
        // The newest commits are left out at the limit, because only the oldest one decides the staleness.
        if state.lacking.back().is_none_or(is_due) && state.lacking.len() < MAX_COMMITS {
            state.lacking.push_back((committed, now));
        }
    }

    /// The time since the last message of a leader; `None` before the first.
    pub(crate) fn silence(&self) -> Option<Duration> {
        self.state().heard_at.map(|heard_at| heard_at.elapsed())
    }

    /// The highest index that a leader has announced as committed.
    pub(crate) fn committed(&self) -> Option<u64> {
        self.state().committed
    }

    /// The age of the oldest commit that is not applied; `None` before the first message.
    pub(crate) fn staleness(&self, applied: Option<u64>) -> Option<Duration> {
        let mut state = self.state();
        state.forget_up_to(applied);
        let oldest = state.lacking.front().map(|(_, at)| at.elapsed());
        let blind = unaware_for(state.heard_at?.elapsed());
        Some(blind.max(oldest.unwrap_or_default()))
    }

    fn state(&self) -> MutexGuard<'_, State> {
        lock(&self.0)
    }
}

impl State {
    fn forget_up_to(&mut self, applied: Option<u64>) {
        let known = self
            .lacking
            .partition_point(|(index, _)| Some(*index) <= applied);
        self.lacking.drain(..known);
    }
}

/// The time in which a node may have missed changes. The usual pause between two heartbeats does not count.
pub(crate) fn unaware_for(silence: Duration) -> Duration {
    if silence < CONTACT_TIMEOUT {
        Duration::ZERO
    } else {
        silence
    }
}

#[cfg(test)]
mod tests {
    use tokio::time::advance;

    use super::*;

    const SECOND: Duration = Duration::from_secs(1);

    #[tokio::test(start_paused = true)]
    async fn heartbeats_do_not_hide_lag() {
        let freshness = Freshness::default();
        for committed in 11..=20 {
            freshness.note(Some(committed), Some(10));
            advance(SECOND).await;
        }
        assert_eq!(freshness.staleness(Some(10)), Some(10 * SECOND));
        assert_eq!(freshness.staleness(Some(16)), Some(4 * SECOND));
        assert_eq!(freshness.staleness(Some(20)), Some(Duration::ZERO));
    }

    #[tokio::test(start_paused = true)]
    async fn long_silence_counts() {
        let freshness = Freshness::default();
        assert_eq!(freshness.staleness(Some(5)), None);
        freshness.note(Some(5), Some(5));
        advance(CONTACT_TIMEOUT).await;
        assert_eq!(freshness.staleness(Some(5)), Some(CONTACT_TIMEOUT));
    }
}
