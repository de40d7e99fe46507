//! Regular compaction, for the setting `history.retention`.

use std::time::Duration;

use tandem_api_base::ApiError;
use tandem_catalog::{Actor, Command, Cut};
use tandem_control_plane::history::{Filter, History};
use tandem_control_plane::{ControlPlane, JournalError, Leader};
use tandem_model::{ProjectScope, Revision, Timestamp};

use super::cut;

const ACTOR: &str = "history.retention";

/// Each compaction writes the whole catalog on every node, so revisions may outstay their time by this part of it.
const CHECKS_PER_RETENTION: u32 = 10;
const MIN_INTERVAL: Duration = Duration::from_secs(1);
const MAX_INTERVAL: Duration = Duration::from_hours(1);

/// Drops the revisions that are older than `retention` whenever this node leads, and its clock is confirmed. It runs until it is aborted.
pub async fn compact_regularly(plane: ControlPlane, retention: Duration) {
    let interval = (retention / CHECKS_PER_RETENTION).clamp(MIN_INTERVAL, MAX_INTERVAL);
    loop {
        tokio::time::sleep(interval).await;
        if matches!(plane.leader(), Leader::Here)
            && let Ok(now) = plane.peers().clock().confirmed_now()
            && let Err(error) = compact(&plane, now.saturating_sub(retention)).await
        {
            tracing::warn!(error = %error.message, "the history could not be compacted");
        }
    }
}

async fn compact(plane: &ControlPlane, until: Timestamp) -> Result<(), ApiError> {
    // A running guard needs the state before its change.
    let until = plane
        .cluster_catalog()
        .guards()
        .iter()
        .filter(|guard| guard.is_running())
        .map(|guard| guard.started_at.saturating_sub(Duration::from_nanos(1)))
        .fold(until, Ord::min);
    while let Some(target) = plane
        .read_history(move |history| due_cut(history, until))
        .await?
    {
        let vault = plane.vault().clone();
        let step = plane
            .read_history(move |history| cut::next_step(history, &vault, target))
            .await?;
        plane
            .execute(Actor::new(ACTOR), Command::CompactHistory(Box::new(step)))
            .await?;
    }
    Ok(())
}

/// `None` if only this task's own entries would be dropped: an idle cluster would replace them for ever.
fn due_cut(history: &History, until: Timestamp) -> Result<Option<Cut>, JournalError> {
    let history = history.listing(ProjectScope::All);
    let target = cut::at_time(&history, until)?;
    for revision in history.cut().first_envelope().0..target.first_envelope().0 {
        // Only the envelope is needed, and none of its changes.
        let max_changes = 0;
        let entry = history.entry(Revision(revision), &Filter::default(), max_changes)?;
        if entry.envelope.actor != Actor::new(ACTOR) {
            return Ok(Some(target));
        }
    }
    Ok(None)
}
