//! Sends a learner one heartbeat a second, and does not cancel a heartbeat whose answer is late.
//!
//! openraft has one interval for all members, and drops a heartbeat that is not answered within it. Learners are often
//! far away, and their answers decide nothing. They need a heartbeat only to learn the leader after a restart, and to
//! show that they have lost entries.

use std::time::Duration;

use openraft::error::{RPCError, Unreachable};
use tokio::task::JoinSet;
use tokio::time::Instant;

use crate::peers::PeerError;
use crate::types::{AppendAnswer, LogId};

const INTERVAL: Duration = Duration::from_secs(1);

/// The heartbeats to one learner.
#[derive(Default)]
pub(crate) struct LearnerHeartbeats {
    /// At most one running heartbeat. Its result is the `prev_log_id` that it has sent, and the learner's answer.
    in_flight: JoinSet<(Option<LogId>, AppendAnswer)>,
    sent_at: Option<Instant>,
}

impl LearnerHeartbeats {
    /// Starts a heartbeat in the background if one is due. Returns the refusal of an earlier one about the same entry,
    /// so that openraft sends the lost entries again.
    ///
    /// No success is ever reported. The learner may be a voter by now, and its answer would then count for the lease.
    pub(crate) fn send(
        &mut self,
        previous: Option<LogId>,
        heartbeat: impl Future<Output = AppendAnswer> + Send + 'static,
    ) -> AppendAnswer {
        let earlier = self.in_flight.try_join_next();
        let is_due = self.sent_at.is_none_or(|at| at.elapsed() >= INTERVAL);
        if is_due && self.in_flight.is_empty() {
            self.sent_at = Some(Instant::now());
            self.in_flight
                .spawn(async move { (previous, heartbeat.await) });
        }
        match earlier {
            Some(Ok((asked, Ok(Err(refusal))))) if asked == previous => Ok(Err(refusal)),
            Some(_) | None => {
                let skipped =
                    PeerError::Unreachable("a learner's answer is not awaited".to_owned());
                Err(RPCError::Unreachable(Unreachable::new(&skipped)))
            }
        }
    }
}
