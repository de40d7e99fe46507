//! The latest erasures, which also apply to events that arrive after them: those that still waited to be converted, the
//! end of a closed room, or the copies of a lost node.

use std::collections::VecDeque;
use std::time::{Duration, Instant};

use tandem_model::Erasure;
use tokio::sync::oneshot;

use crate::Delivery;

/// How long an erasure applies. Later, an idempotency key may give a new call the id of an erased one.
const LIFETIME: Duration = Duration::from_secs(5 * 60);
/// Each erasure costs a search of every new event.
const MAX_ERASURES: usize = 64;

#[derive(Default)]
pub(crate) struct Erasures {
    recent: VecDeque<Recent>,
    /// The requests that wait until the journal is written anew.
    waiting: Vec<oneshot::Sender<()>>,
}

struct Recent {
    erasure: Erasure,
    at: Instant,
    /// The same time on the clock of events.
    unix_nanos: u64,
}

impl Erasures {
    /// The receiver completes when the journal no longer has the erased events, and fails if it cannot be written.
    pub(crate) fn add(&mut self, erasure: Erasure) -> oneshot::Receiver<()> {
        if self.recent.len() == MAX_ERASURES {
            self.recent.pop_front();
        }
        self.recent.push_back(Recent {
            erasure,
            at: Instant::now(),
            unix_nanos: tandem_telemetry::now().unix_nanos,
        });
        let (sender, rewritten) = oneshot::channel();
        self.waiting.push(sender);
        rewritten
    }

    pub(crate) fn any(&mut self, applies: impl Fn(&Erasure) -> bool) -> bool {
        self.recent.retain(|recent| recent.at.elapsed() < LIFETIME);
        self.recent.iter().any(|recent| applies(&recent.erasure))
    }

    /// Whether an erasure would have removed this delivery, had it arrived when its event happened.
    pub(crate) fn have_missed(&self, delivery: &Delivery) -> bool {
        self.recent.iter().any(|recent| {
            delivery.created_at <= recent.unix_nanos && delivery.is_covered_by(&recent.erasure)
        })
    }

    pub(crate) fn take_waiting(&mut self) -> Vec<oneshot::Sender<()>> {
        std::mem::take(&mut self.waiting)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn number_counts_only_in_events_from_before_the_erasure() {
        let event = |created_at| Delivery {
            created_at,
            body: "call_+49305550177_x".into(),
            ..Delivery::default()
        };
        let before = tandem_telemetry::now().unix_nanos;
        let mut erasures = Erasures::default();

        drop(erasures.add(Erasure::new("49305550177")));

        assert!(erasures.have_missed(&event(before)));
        assert!(!erasures.have_missed(&event(u64::MAX)));
    }
}
