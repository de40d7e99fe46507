//! Finds the statistics that this node must send to its replica as whole rows.
//!
//! Normally none are sent: a replica computes the statistics from the records that it gets. But an hour is *split* if
//! its records have gone to more than one replica. Each replica then has only a part of the sums, and the parts cannot
//! be added, because a repeated request may have brought one record to two replicas.
//!
//! So whenever a record changes a minute of such an hour, this module notes the minute. `stats::keep_copied` then sends
//! this node's own, complete rows for that minute and its hour.

use std::collections::BTreeSet;
use std::sync::Mutex;

use tandem_tasks::lock;
use tandem_wire::internal as wire;
use tandem_wire::internal::record_entry::Change;
use tokio::sync::Notify;

use crate::period::{HOUR, MINUTE, round_down};
use crate::shed;

/// All times are Unix seconds.
#[derive(Default)]
pub(super) struct SplitHours {
    state: Mutex<State>,
    changed: Notify,
}

#[derive(Default)]
struct State {
    /// The end of the last hour that was split. All earlier hours are treated as split too: a call counts in the minute
    /// in which it began, so the end of a long call changes an earlier hour.
    until: u64,
    /// The minutes of those hours whose statistics have changed.
    minutes: BTreeSet<u64>,
}

impl SplitHours {
    /// Marks the current hour as split, because records now go to another replica than before.
    pub(super) fn split(&self) {
        lock(&self.state).until = round_down(now(), HOUR) + HOUR;
    }

    /// Like [`Self::split`], and also marks the current minute as changed, so that its rows are sent without waiting
    /// for another record.
    pub(super) fn send_present(&self) {
        self.split();
        self.mark_changed([now()]);
    }

    /// Notes the start minutes of the records that go to a replica, if they are in split hours.
    pub(super) fn note(&self, entries: &[wire::RecordEntry]) {
        self.mark_changed(
            entries
                .iter()
                .filter(|entry| !entry.is_for_postgres)
                .filter_map(|entry| match &entry.change {
                    Some(Change::Ended(record) | Change::Refused(record)) => {
                        Some(record.started_unix_nanos / 1_000_000_000)
                    }
                    Some(Change::Peak(total)) if shed::is_dimension(&total.dimension) => {
                        Some(entry.unix_nanos / 1_000_000_000)
                    }
                    Some(_) | None => None,
                }),
        );
    }

    pub(super) fn mark_changed(&self, times: impl IntoIterator<Item = u64>) {
        let mut state = lock(&self.state);
        let until = state.until;
        state.minutes.extend(
            times
                .into_iter()
                .filter(|time| *time < until)
                .map(|time| round_down(time, MINUTE)),
        );
        if !state.minutes.is_empty() {
            self.changed.notify_one();
        }
    }

    /// Waits for changed minutes, and takes them.
    pub(super) async fn take_minutes(&self) -> BTreeSet<u64> {
        self.changed.notified().await;
        std::mem::take(&mut lock(&self.state).minutes)
    }
}

fn now() -> u64 {
    tandem_telemetry::now().unix_nanos / 1_000_000_000
}
