//! The hours whose records have gone to more than one replica.
//!
//! A replica counts the records that it gets, so each has only a part of such an hour. This node therefore sends it its own
//! rows of statistics too.

use std::collections::BTreeSet;
use std::sync::Mutex;

use tandem_tasks::lock;
use tandem_wire::internal as wire;
use tandem_wire::internal::record_entry::Change;
use tokio::sync::Notify;

use crate::period::{HOUR, MINUTE, round_down};

/// All times are Unix seconds.
#[derive(Default)]
pub(super) struct SplitHours {
    state: Mutex<State>,
    changed: Notify,
}

#[derive(Default)]
struct State {
    /// The end of the last hour that was split. Long calls still change earlier ones.
    until: u64,
    /// The minutes of those hours whose statistics have changed.
    minutes: BTreeSet<u64>,
}

impl SplitHours {
    /// Notes that records now go to another replica than before.
    pub(super) fn split(&self) {
        lock(&self.state).until = round_down(now(), HOUR) + HOUR;
    }

    /// Like [`Self::split`], and has the present statistics sent.
    pub(super) fn send_present(&self) {
        self.split();
        self.touch([now()]);
    }

    /// Notes the records that were sent to a replica.
    pub(super) fn note(&self, entries: &[wire::RecordEntry]) {
        self.touch(
            entries
                .iter()
                .filter(|entry| !entry.is_for_postgres)
                .filter_map(|entry| match &entry.change {
                    Some(Change::Ended(record) | Change::Refused(record)) => {
                        Some(record.started_unix_nanos / 1_000_000_000)
                    }
                    Some(_) | None => None,
                }),
        );
    }

    fn touch(&self, times: impl IntoIterator<Item = u64>) {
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

    /// Waits for changed minutes.
    pub(super) async fn take_minutes(&self) -> BTreeSet<u64> {
        self.changed.notified().await;
        std::mem::take(&mut lock(&self.state).minutes)
    }
}

fn now() -> u64 {
    tandem_telemetry::now().unix_nanos / 1_000_000_000
}
