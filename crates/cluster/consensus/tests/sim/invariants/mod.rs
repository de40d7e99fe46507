//! The invariants of every schedule, one in each file.

use crate::history::History;

mod acknowledged_is_kept;
mod equal_catalogs;
mod event_is_recorded_once;
mod linearizable;
mod refused_is_not_recorded;
mod revision_is_monotonic;
mod single_leader;
mod snapshot_matches_revision;
mod watch_is_gapless;

pub(crate) fn check(history: &History) {
    single_leader::check(history);
    equal_catalogs::check(history);
    event_is_recorded_once::check(history);
    revision_is_monotonic::check(history);
    snapshot_matches_revision::check(history);
    acknowledged_is_kept::check(history);
    refused_is_not_recorded::check(history);
    watch_is_gapless::check(history);
    linearizable::check(history);
}
