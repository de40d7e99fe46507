//! The task that finds out which calls this node has lost during a pause or a partition.

use std::sync::Arc;
use std::time::{Duration, Instant};

use tokio::time::{sleep, timeout};

use super::Replication;
use super::Resume;
use super::batch::epochs;
use crate::nodes::NodeState;

/// How often the gateway's lease is renewed.
const RENEWAL_INTERVAL: Duration = Duration::from_millis(500);
/// The least time between two surveys, because callers can cause them.
const SURVEY_PAUSE: Duration = Duration::from_millis(100);
/// How often the other nodes are asked without a known pause. This finds take-overs during a partition.
const SURVEY_INTERVAL: Duration = Duration::from_secs(3);
/// Surveys after a pause that may lack a report before the lease is renewed without it.
const MAX_INCOMPLETE: u32 = 8;

/// Runs until it is aborted. The lease lasts half of `silence_timeout`, so it lapses before a standby acts on a pause.
pub(super) async fn run(
    replication: Arc<Replication>,
    silence_timeout: Duration,
    gateway: Arc<dyn Resume>,
) {
    let mut next_survey = Instant::now();
    let mut lease = next_survey + silence_timeout / 2;
    let mut incomplete = 0;
    loop {
        // Read before the survey, because the next pause may begin during it.
        let now = Instant::now();
        let mut superseded = Vec::new();
        let mut is_complete = true;
        // A lapsed lease means that this node may have been paused for long enough to lose calls.
        if now >= lease.min(next_survey) {
            next_survey = now + SURVEY_INTERVAL;
            let epochs = epochs(replication.copies().own().copies());
            if !epochs.is_empty() {
                let reports = replication.survey(replication.own_process(), &epochs).await;
                is_complete = reports.len() >= possible_rivals(&replication);
                superseded.extend(reports.into_iter().flat_map(|report| report.superseded));
            }
        }
        // A node that has just woken up is busy, and has lost its connections.
        if now >= lease && !is_complete && incomplete < MAX_INCOMPLETE {
            incomplete += 1;
        } else {
            lease = now + silence_timeout / 2;
            incomplete = 0;
        }
        for call in &superseded {
            tracing::debug!(%call, "call was taken over by another node");
        }
        gateway.fence(&superseded, lease);
        sleep(SURVEY_PAUSE).await;
        if timeout(
            RENEWAL_INTERVAL,
            replication.copies().survey_requested.notified(),
        )
        .await
        .is_ok()
        {
            next_survey = now;
        }
    }
}

/// The number of other members that may be running.
fn possible_rivals(replication: &Replication) -> usize {
    let liveness = replication.nodes().watch_liveness();
    let others = liveness.borrow();
    others
        .values()
        .filter(|other| other.state != NodeState::Dead)
        .count()
}
