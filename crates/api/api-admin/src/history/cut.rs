//! Finds the cut for a point of the history, and prepares the command that records it.

use std::time::{Duration, Instant};

use serde_json::json;
use tandem_api_base::ApiError;
use tandem_catalog::{Compaction, Cut};
use tandem_control_plane::history::{Entry, Filter, History};
use tandem_control_plane::{JournalError, Vault};
use tandem_model::{ProjectScope, Revision, Timestamp};
use tandem_wire::hash_chain;

use super::from_wire;
use super::to_wire::{self, SettingsForm};

/// The time after which a step stops short of its cut. Otherwise a long history would exceed the time limit of every request.
const MAX_STEP_TIME: Duration = Duration::from_secs(3);
/// The lead that a client's clock may have, as for its token.
const MAX_CLOCK_SKEW: Duration = Duration::from_secs(60);

/// The cut for the field `before` of a request.
pub(super) fn at_point(history: &History, before: &str) -> Result<Cut, ApiError> {
    if let Ok(number) = before.parse() {
        return Ok(Cut {
            revision: from_wire::revision(history, "before", number)?,
            keeps_envelope: true,
        });
    }
    let time = from_wire::time("before", before)?;
    // A mistyped year must not drop the whole history.
    let lead = time
        .unix_nanos
        .saturating_sub(tandem_telemetry::now().unix_nanos);
    if Duration::from_nanos(lead) > MAX_CLOCK_SKEW {
        let text = format!("before is {before}, which is in the future: write a past time");
        return Err(ApiError::invalid(text).with("field", "before"));
    }
    Ok(at_time(history, time)?)
}

/// The cut that drops all entries up to a time.
pub(super) fn at_time(history: &History, time: Timestamp) -> Result<Cut, JournalError> {
    match history.revision_at(time) {
        Ok(revision) => Ok(Cut {
            revision,
            keeps_envelope: false,
        }),
        Err(JournalError::Compacted { .. }) => Ok(history.cut()),
        Err(error) => Err(error),
    }
}

/// The next compaction on the way to `target`. It continues each project's hash chain over the dropped revisions.
pub(super) fn next_step(
    history: &History,
    vault: &Vault,
    target: Cut,
) -> Result<Compaction, JournalError> {
    let history = history.listing(ProjectScope::All);
    let last = history.compaction();
    let mut step = Compaction {
        revision_time: last.revision_time,
        ..Compaction::from(target)
    };
    let begun = Instant::now();
    for revision in (last.cut.revision.next().0..=target.revision.0).map(Revision) {
        let entry = history.entry(revision, &Filter::default(), usize::MAX)?;
        step.revision_time = step.revision_time.max(entry.envelope.recorded_at);
        let actor = entry.envelope.actor.project;
        let mut link = |project, entry: &Entry| {
            let previous = step
                .export_heads
                .get(&project)
                .or_else(|| last.export_heads.get(&project))
                .map_or_else(hash_chain::first_hash, ToString::to_string);
            let entry = to_wire::entry(vault, revision, entry, SettingsForm::Recorded);
            let hash = hash_chain::next_hash(&previous, &hash_chain::record(&json!(entry)));
            step.export_heads.insert(project, hash.into());
        };
        if entry.other_projects.is_empty() {
            link(actor, &entry);
        } else {
            // The export of each project has only its own part.
            for &project in entry.other_projects.iter().chain([&actor]) {
                let own = history.listing(ProjectScope::One(project));
                link(
                    project,
                    &own.entry(revision, &Filter::default(), usize::MAX)?,
                );
            }
        }
        if begun.elapsed() > MAX_STEP_TIME {
            step.cut.revision = revision;
            break;
        }
    }
    Ok(step)
}
