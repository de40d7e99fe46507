//! Makes random calls, counts them as gateways do, and asks for verdicts as the leader does.

use std::collections::BTreeMap;
use std::ops::Range;

use tandem_canary::{
    CONFIRMATION_DELAY, Count, Counts, GuardedRevision, Judgement, Verdict, judge,
};
use tandem_catalog::{Change, ClusterCatalog, Event};
use tandem_model::{
    ObjectKey, ProjectId, ReasonCode, Revision, RoutingEvent, RoutingKey, Timestamp,
};

use crate::changes::{self, CANARY, MAIN, OTHER};

const STEP: i64 = RoutingKey::STEP.as_secs() as i64;
pub(crate) const GUARDED: Revision = Revision(9);
/// An earlier change that its guard has undone.
pub(crate) const UNDONE: Revision = Revision(5);
/// All times are seconds since the change.
pub(crate) const ALWAYS: Range<i64> = i64::MIN..i64::MAX;
pub(crate) const BEFORE: Range<i64> = i64::MIN..0;
pub(crate) const AFTER: Range<i64> = 0..i64::MAX;

/// SplitMix64.
pub(crate) struct Random(pub(crate) u64);

impl Random {
    /// From 0 to below 1.
    pub(crate) fn share(&mut self) -> f64 {
        self.0 = self.0.wrapping_add(0x9e37_79b9_7f4a_7c15);
        let mixed = (self.0 ^ (self.0 >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
        let mixed = (mixed ^ (mixed >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
        ((mixed ^ (mixed >> 31)) >> 11) as f64 / (1_u64 << 53) as f64
    }

    pub(crate) fn within(&mut self, range: Range<i64>) -> i64 {
        range.start + (self.share() * (range.end - range.start) as f64) as i64
    }

    fn poisson(&mut self, mean: f64) -> u64 {
        let mut left = mean;
        let arrivals = std::iter::from_fn(|| {
            left += (1.0 - self.share()).ln();
            (left > 0.0).then_some(())
        });
        arrivals.count() as u64
    }
}

/// Random calls on one route. A route whose trunk ends with `out` is outbound.
#[derive(Clone)]
pub(crate) struct Calls {
    route: Vec<ObjectKey>,
    per_second: f64,
    during: Range<i64>,
    /// The counts of each call, with their delays.
    events: Vec<(RoutingEvent, i64)>,
    troubles: Vec<Trouble>,
    pub(crate) known_since: Revision,
    /// Of the calls before the change.
    pub(crate) revision: Revision,
}

#[derive(Clone)]
struct Trouble {
    share: f64,
    during: Range<i64>,
    events: Vec<(RoutingEvent, i64)>,
}

impl Calls {
    pub(crate) fn new(route: &[&str], per_second: f64, during: Range<i64>) -> Self {
        Self {
            route: route.iter().map(|id| ObjectKey::new(id)).collect(),
            per_second,
            during,
            events: vec![(RoutingEvent::Began, 0)],
            troubles: Vec::new(),
            known_since: Revision::ZERO,
            revision: Revision(8),
        }
    }

    /// Counts each call with this event, in place of its beginning.
    pub(crate) fn counted_as(mut self, event: RoutingEvent) -> Self {
        self.events = vec![(event, 0)];
        self
    }

    pub(crate) fn failing(
        self,
        share: f64,
        reason: ReasonCode,
        delay: i64,
        during: Range<i64>,
    ) -> Self {
        self.with_trouble(share, vec![(RoutingEvent::Failed(reason), delay)], during)
    }

    /// The agent comes after this time.
    pub(crate) fn waiting(self, seconds: i64, during: Range<i64>) -> Self {
        let events = vec![
            (RoutingEvent::WaitBegan, 0),
            (RoutingEvent::WaitEnded, seconds),
        ];
        self.with_trouble(1.0, events, during)
    }

    fn with_trouble(
        mut self,
        share: f64,
        events: Vec<(RoutingEvent, i64)>,
        during: Range<i64>,
    ) -> Self {
        self.troubles.push(Trouble {
            share,
            during,
            events,
        });
        self
    }

    /// The counts of one step, each with the time at which it is known.
    fn counts(&self, start: i64, random: &mut Random) -> Vec<(i64, Count)> {
        if !self.during.contains(&start) {
            return Vec::new();
        }
        let calls = random.poisson(self.per_second * STEP as f64);
        let mut groups = vec![(&self.events, calls)];
        let mut untroubled = calls;
        for trouble in self
            .troubles
            .iter()
            .filter(|trouble| trouble.during.contains(&start))
        {
            let hit = (0..untroubled)
                .filter(|_| random.share() < trouble.share)
                .count() as u64;
            untroubled -= hit;
            groups.push((&trouble.events, hit));
        }
        let count = |event, calls| Count {
            project: ProjectId::DEFAULT,
            start: time(start),
            key: RoutingKey {
                is_outbound: self.route[0].as_str().ends_with("out"),
                revision: if start < 0 { self.revision } else { GUARDED },
                known_since: self.known_since,
                event,
                route: self.route.clone(),
            },
            calls,
        };
        let groups = groups.into_iter().filter(|(_, calls)| *calls > 0);
        groups
            .flat_map(|(events, calls)| {
                events
                    .iter()
                    .map(move |(event, delay)| (*event, *delay, calls))
            })
            .map(|(event, delay, calls)| (start + STEP + delay, count(event, calls)))
            .collect()
    }
}

fn time(seconds: i64) -> Timestamp {
    Timestamp {
        unix_nanos: (1_800_000_000 + seconds).unsigned_abs() * 1_000_000_000,
    }
}

/// Simulates `period`, and returns the last judgement with its time. The first confirmed [`Verdict::Worse`] ends it.
pub(crate) fn run(
    change: Change,
    traffic: &[Calls],
    period: Range<i64>,
    seed: u64,
) -> (i64, Judgement) {
    let mut random = Random(seed);
    let rules = [MAIN, OTHER, CANARY].map(|id| Event::created(changes::rule(id, &[])));
    let edited = Event::created(changes::edited_rule(time(1)));
    let catalog = ClusterCatalog::restored(GUARDED, rules.into_iter().chain([edited]));
    let guarded = GuardedRevision {
        revision: GUARDED,
        changed_at: time(0),
        changes: vec![(ProjectId::DEFAULT, change)],
    };
    let mut due = BTreeMap::<i64, Vec<Count>>::new();
    let mut counts = Counts::default();
    counts.undone.push(UNDONE..UNDONE.next());
    let mut worse_at = Vec::new();
    let mut last = Judgement::default();
    for start in period.clone().step_by(STEP as usize) {
        for (known_at, count) in traffic
            .iter()
            .flat_map(|calls| calls.counts(start, &mut random))
        {
            due.entry(known_at).or_default().push(count);
        }
        let now = start + STEP;
        let later = due.split_off(&(now + 1));
        for count in std::mem::replace(&mut due, later).into_values().flatten() {
            add(&mut counts, count);
        }
        if now <= 0 {
            continue;
        }
        last = judge(&guarded, &counts, &catalog, time(now));
        if last.verdict == Verdict::Worse {
            if worse_at.contains(&(now - CONFIRMATION_DELAY.as_secs() as i64)) {
                return (now, last);
            }
            worse_at.push(now);
        }
    }
    (period.end, last)
}

fn add(counts: &mut Counts, count: Count) {
    let is_before = count.key.revision < GUARDED;
    if is_before && count.start >= time(0).saturating_sub(Counts::LATEST) {
        counts.latest.push(count.clone());
    }
    let totals = if is_before {
        &mut counts.before
    } else {
        &mut counts.after
    };
    match totals.iter_mut().find(|total| total.key == count.key) {
        Some(total) => total.calls += count.calls,
        None => totals.push(count),
    }
}
