//! The shared state of the store's threads: how far each has come, and which ones fail.
//!
//! One thread appends rows to the outbox, the queue on disk. A *position* is the last row that a reader of it is done
//! with: the node's own database, PostgreSQL, or the sender of copies. `head` is the last row written.

use std::collections::BTreeMap;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use strum::IntoStaticStr;
use tandem_health::{Check, Incident};
use tandem_model::Timestamp;
use tandem_telemetry::instruments;
use tokio::sync::watch;

use crate::StoreError;
use crate::gaps::RECORDS_LOST;
use crate::outbox::Positions;

/// A file or a server that has records.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug, IntoStaticStr)]
#[strum(serialize_all = "kebab-case")]
pub(crate) enum Storage {
    Outbox,
    #[strum(serialize = "sqlite")]
    Local,
    Postgres,
}

impl Storage {
    /// The label of metrics.
    fn name(self) -> &'static str {
        self.into()
    }

    fn incident(self) -> Incident<'static> {
        match self {
            Self::Outbox | Self::Local => Incident::new(Check::StorageFailing, self.name()),
            Self::Postgres => Incident::new(Check::ServerFailing, self.name()),
        }
    }

    /// The name for the operator.
    pub(crate) fn title(self) -> &'static str {
        match self {
            Self::Outbox => "records/outbox.db",
            Self::Local => "records/calls.db",
            Self::Postgres => "PostgreSQL",
        }
    }

    /// A sentence for the operator.
    pub(crate) fn describe(self, node_id: u64, error: &StoreError) -> String {
        let verb = if self == Self::Outbox { "write" } else { "use" };
        format!("node {node_id} cannot {verb} {}: {error}", self.title())
    }
}

#[derive(Clone, Default)]
pub(crate) struct State {
    pub(crate) positions: Positions,
    /// The storages whose last write has failed.
    pub(crate) failures: BTreeMap<Storage, StoreError>,
    /// Whether so much waits in the outbox that only the records of admitted calls are added.
    pub(crate) is_backlogged: bool,
    /// Whether the sender of copies waits for a replica, or cannot read the outbox.
    pub(crate) is_copying_stalled: bool,
    /// PostgreSQL has lost some records from before this time, for good.
    pub(crate) lost_until: Option<Timestamp>,
}

impl State {
    /// Whether every reader of the outbox has all of it, or fails.
    pub(crate) fn is_drained(&self) -> bool {
        let is_done = |place| {
            self.position(place) == self.positions.head || self.failures.contains_key(&place)
        };
        // Without PostgreSQL its position is that of the node's own database, whose failure then excuses both.
        let has_own_position = self.positions.postgres != self.positions.local;
        is_done(Storage::Local)
            && (is_done(Storage::Postgres) || !has_own_position)
            && (self.positions.copied == self.positions.head || self.is_copying_stalled)
    }

    pub(crate) fn position(&self, place: Storage) -> u64 {
        match place {
            Storage::Outbox => self.positions.head,
            Storage::Local => self.positions.local,
            Storage::Postgres => self.positions.postgres,
        }
    }
}

/// Tells the operator of records that are lost for good.
pub(crate) fn report_dropped(count: u64) {
    if count > 0 {
        instruments::records("dropped", count);
        RECORDS_LOST
            .raise("call records were dropped, because the disk was full or stalled for too long");
    }
}

pub(crate) struct Progress {
    state: watch::Sender<State>,
    has_postgres: bool,
    is_copied: bool,
    must_reopen: AtomicBool,
    is_damage_seen: AtomicBool,
}

impl Progress {
    pub(crate) fn new(has_postgres: bool, is_copied: bool) -> Self {
        // An alert on an increase needs the series before its first count.
        instruments::records("dropped", 0);
        instruments::records_failing(Storage::Outbox.name(), false);
        instruments::records_failing(Storage::Local.name(), false);
        Self {
            state: watch::Sender::default(),
            has_postgres,
            is_copied,
            must_reopen: AtomicBool::new(false),
            is_damage_seen: AtomicBool::new(false),
        }
    }

    pub(crate) fn state(&self) -> State {
        self.state.borrow().clone()
    }

    /// Takes the positions that the outbox has saved.
    pub(crate) fn restore(&self, saved: Positions) {
        self.advance(|positions| {
            *positions = saved;
            // The operator has given up PostgreSQL, so the entries that waited for it go to the node's own database.
            if !self.has_postgres {
                positions.local = saved.local.min(saved.postgres);
            }
        });
    }

    /// Changes the positions. Readers that do not exist follow the others, so that they hold back no rows.
    pub(crate) fn advance(&self, change: impl FnOnce(&mut Positions)) {
        self.state.send_modify(|state| {
            let positions = &mut state.positions;
            change(positions);
            if !self.has_postgres {
                positions.postgres = positions.local;
            }
            if !self.is_copied {
                positions.copied = positions.head;
            }
        });
    }

    pub(crate) fn set_backlogged(&self, is_backlogged: bool) {
        self.state.send_if_modified(|state| {
            std::mem::replace(&mut state.is_backlogged, is_backlogged) != is_backlogged
        });
    }

    pub(crate) fn set_copying_stalled(&self, is_stalled: bool) {
        self.state.send_if_modified(|state| {
            std::mem::replace(&mut state.is_copying_stalled, is_stalled) != is_stalled
        });
    }

    pub(crate) fn set_lost_until(&self, time: Option<Timestamp>) {
        self.state
            .send_if_modified(|state| std::mem::replace(&mut state.lost_until, time) != time);
    }

    /// Tells the operator when a storage begins to fail, and when it works again.
    pub(crate) fn report(&self, place: Storage, outcome: Result<(), StoreError>) {
        instruments::records_failing(place.name(), outcome.is_err());
        let incident = place.incident();
        match &outcome {
            Ok(()) => incident.resolve(),
            Err(error) => incident.raise(format_args!(
                "call records cannot be written to {}: {error}",
                place.title()
            )),
        }
        self.state.send_if_modified(|state| match outcome {
            Ok(()) => {
                let had_failed = state.failures.remove(&place).is_some();
                if had_failed {
                    tracing::info!(place = place.name(), "call records are written again");
                    // Meanwhile another node may have taken this one for lost, and closed its answered calls.
                    self.reopen_calls();
                }
                had_failed
            }
            Err(error) => {
                if state.failures.get(&place) != Some(&error) {
                    tracing::error!(check = incident.name(), place = place.name(), %error, "call records cannot be written: they wait, and calls go on");
                }
                state.failures.insert(place, error);
                true
            }
        });
    }

    /// Waits until the condition holds, and returns whether it did in time.
    pub(crate) async fn wait(
        &self,
        limit: Duration,
        condition: impl FnMut(&State) -> bool,
    ) -> bool {
        let mut state = self.state.subscribe();
        let waited = tokio::time::timeout(limit, state.wait_for(condition)).await;
        waited.is_ok()
    }

    /// Asks the writer to write all answered calls again.
    pub(crate) fn reopen_calls(&self) {
        self.must_reopen.store(true, Ordering::Relaxed);
    }

    pub(crate) fn take_reopening(&self) -> bool {
        self.must_reopen.swap(false, Ordering::Relaxed)
    }

    /// Asks for a repair of the node's own database. Damage in old pages is only met by searches.
    pub(crate) fn see_damage(&self) {
        self.is_damage_seen.store(true, Ordering::Relaxed);
    }

    pub(crate) fn take_damage(&self) -> bool {
        self.is_damage_seen.swap(false, Ordering::Relaxed)
    }
}
