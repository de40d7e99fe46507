//! The statistics of calls by trunk and direction. `docs/reference/monitoring.md` derives ASR, NER and ACD from them.

use std::collections::HashMap;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::{Arc, LazyLock, Mutex, OnceLock};
use std::time::Duration;

use arc_swap::ArcSwap;
use metrics::{Counter, Gauge, Histogram, counter, gauge, histogram};
use tandem_model::{Blame, TrunkId};
use tandem_tasks::lock;

use super::metric;

/// The number of trunks with series of their own, unless [`limit_trunks`] sets another.
pub const DEFAULT_MAX_TRUNKS: u16 = 100;

/// The label of all further trunks.
const OTHER: &str = "other";

static TRUNKS: LazyLock<Trunks> = LazyLock::new(Trunks::default);
static MAX_TRUNKS: AtomicUsize = AtomicUsize::new(DEFAULT_MAX_TRUNKS as usize);

/// Sets how many trunks get series of their own, in the order of their first calls.
pub fn limit_trunks(count: u16) {
    MAX_TRUNKS.store(count.into(), Ordering::Relaxed);
}

/// The series of one trunk.
pub struct TrunkSeries {
    answered: Counter,
    unanswered: Counter,
    application_failed: Counter,
    failed: Counter,
    concurrent: Gauge,
    pdd: Histogram,
    duration: Histogram,
    mos: Histogram,
}

impl TrunkSeries {
    /// The series of an inbound trunk. Only the first call of a trunk takes a lock and allocates.
    #[must_use]
    pub fn inbound(trunk: &TrunkId) -> &'static Self {
        TRUNKS.find(trunk, "inbound", &TRUNKS.other_inbound)
    }

    /// Like [`Self::inbound`], for an outbound trunk.
    #[must_use]
    pub fn outbound(trunk: &TrunkId) -> &'static Self {
        TRUNKS.find(trunk, "outbound", &TRUNKS.other_outbound)
    }

    /// All series begin at 0, so that a ratio exists before the first failure.
    fn register(trunk: &'static str, direction: &'static str) -> Self {
        let attempts = |outcome: &'static str| counter!(metric::CALL_ATTEMPTS, "trunk" => trunk, "direction" => direction, "outcome" => outcome);
        Self {
            answered: attempts("answered"),
            unanswered: attempts("unanswered"),
            application_failed: attempts("application-failed"),
            failed: attempts("failed"),
            concurrent: gauge!(metric::CALLS_CONCURRENT, "trunk" => trunk, "direction" => direction),
            pdd: histogram!(metric::CALL_PDD_SECONDS, "trunk" => trunk, "direction" => direction),
            duration: histogram!(metric::CALL_DURATION_SECONDS, "trunk" => trunk, "direction" => direction),
            mos: histogram!(metric::CALL_TRUNK_MOS, "trunk" => trunk, "direction" => direction),
        }
    }

    /// Counts a call as in progress, until the result is dropped.
    #[must_use]
    pub fn begin_call(&'static self) -> TrunkCall {
        self.concurrent.increment(1.0);
        TrunkCall { series: self }
    }

    /// Records the end of an answered call, with the time since its answer.
    pub fn ended_answered(&self, duration: Duration) {
        self.answered.increment(1);
        self.duration.record(duration);
    }

    /// Records the end of a call that was never answered.
    pub fn ended_unanswered(&self, blame: Blame) {
        let outcome = match blame {
            Blame::Nobody => &self.unanswered,
            Blame::Application => &self.application_failed,
            Blame::Caller | Blame::Carrier | Blame::Node => &self.failed,
        };
        outcome.increment(1);
    }

    /// Adds the post-dial delay of an ended call.
    pub fn record_pdd(&self, delay: Duration) {
        self.pdd.record(delay);
    }

    /// Records the mean opinion score of a call's received audio, 1 to 4.5.
    pub fn record_mos(&self, score: f32) {
        self.mos.record(score);
    }
}

/// A call in progress.
pub struct TrunkCall {
    series: &'static TrunkSeries,
}

impl Drop for TrunkCall {
    fn drop(&mut self) {
        self.series.concurrent.decrement(1.0);
    }
}

/// The series of all trunks. They last as long as the process, because the recorder cannot remove a series.
#[derive(Default)]
struct Trunks {
    /// A trunk has one direction, so its id is enough.
    known: ArcSwap<HashMap<TrunkId, &'static TrunkSeries>>,
    /// Held while a trunk is added.
    adding: Mutex<()>,
    other_inbound: OnceLock<TrunkSeries>,
    other_outbound: OnceLock<TrunkSeries>,
}

impl Trunks {
    fn find(
        &self,
        trunk: &TrunkId,
        direction: &'static str,
        other: &'static OnceLock<TrunkSeries>,
    ) -> &'static TrunkSeries {
        let known = self.known.load();
        if let Some(series) = known.get(trunk) {
            return series;
        }
        // Checked before the lock too, because every call of a further trunk comes here.
        if has_room(known.len())
            && let Some(series) = self.add(trunk, direction)
        {
            return series;
        }
        other.get_or_init(|| TrunkSeries::register(OTHER, direction))
    }

    fn add(&self, trunk: &TrunkId, direction: &'static str) -> Option<&'static TrunkSeries> {
        let _adding = lock(&self.adding);
        let mut known = HashMap::clone(&self.known.load());
        // Another SIP thread may have added this trunk, or taken the last place.
        if !known.contains_key(trunk) && has_room(known.len()) {
            let label = trunk.as_str().to_owned().leak();
            let series = Box::new(TrunkSeries::register(label, direction));
            known.insert(trunk.clone(), Box::leak(series));
        }
        let series = known.get(trunk).copied();
        self.known.store(Arc::new(known));
        series
    }
}

fn has_room(trunks: usize) -> bool {
    trunks < MAX_TRUNKS.load(Ordering::Relaxed)
}
