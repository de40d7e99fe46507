//! The latest erasures, which also apply to events that arrive after them: the end of a closed room, or the copies of a
//! lost node.

use std::collections::VecDeque;
use std::time::{Duration, Instant};

use tandem_model::Erasure;
use tokio::sync::oneshot;

/// How long an erasure applies. Later, an idempotency key may give a new call the id of an erased one.
const LIFETIME: Duration = Duration::from_secs(5 * 60);
/// Each erasure costs a search of every new event.
const MAX_ERASURES: usize = 64;

#[derive(Default)]
pub(crate) struct Erasures {
    recent: VecDeque<(Instant, Erasure)>,
    /// The requests that wait until the journal is written anew.
    waiting: Vec<oneshot::Sender<()>>,
}

impl Erasures {
    /// The receiver completes when the journal no longer has the erased events, and fails if it cannot be written.
    pub(crate) fn add(&mut self, erasure: Erasure) -> oneshot::Receiver<()> {
        if self.recent.len() == MAX_ERASURES {
            self.recent.pop_front();
        }
        self.recent.push_back((Instant::now(), erasure));
        let (sender, rewritten) = oneshot::channel();
        self.waiting.push(sender);
        rewritten
    }

    pub(crate) fn any(&mut self, applies: impl Fn(&Erasure) -> bool) -> bool {
        self.recent.retain(|(at, _)| at.elapsed() < LIFETIME);
        self.recent.iter().any(|(_, erasure)| applies(erasure))
    }

    pub(crate) fn take_waiting(&mut self) -> Vec<oneshot::Sender<()>> {
        std::mem::take(&mut self.waiting)
    }
}
