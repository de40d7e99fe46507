//! The counters of one quota owner at one node, and their sum over all nodes.
//!
//! An *owner* is a project, trunk, API key or account. Times are Unix time in milliseconds.

use tandem_model::{Quota, ReasonCode, SpeechLimits, SpeechUsage};

use crate::{Budget, Denied};

pub(crate) const DAY_MS: u64 = 86_400_000;
const MINUTE_MS: u64 = 60_000;
/// The last second slides in steps of this length. A fixed second would allow twice the rate around its end.
const STEP_MS: u64 = 100;
const STEPS: usize = 10;

/// The nodes that are known to have a version of a count.
#[derive(Clone, Copy, PartialEq, Eq, Default, Debug)]
pub(crate) enum Reach {
    /// Only this node, which has counted it.
    #[default]
    Local,
    /// The collector, or some other nodes.
    Partial,
    /// It was sent to all nodes.
    All,
}

/// The calls of one owner at one node.
#[derive(Clone, Copy, Default, Debug)]
pub(crate) struct Count {
    /// Grows with every change, also over a restart.
    pub(crate) version: u64,
    /// The time of the last change or report, by this node's clock.
    pub(crate) updated_at: u64,
    /// Days since 1970.
    pub(crate) day: u64,
    pub(crate) calls: u32,
    pub(crate) talk_ms: u64,
    pub(crate) speech: SpeechUsage,
    pub(crate) live: u32,
    /// The calls that began in each step up to `updated_at`, latest first.
    pub(crate) recent: [u32; STEPS],
    pub(crate) reach: Reach,
    /// Whether it was last sent in an urgent report. The other nodes may reject calls because of that version.
    pub(crate) was_urgent: bool,
    /// The ledger's number of changes when it got this version.
    pub(crate) sequence: u64,
}

impl Count {
    /// The count at a later time. A clock that is set back does not begin the day again.
    pub(crate) fn at(mut self, now: u64) -> Self {
        // A count more than a day ahead comes from a wrong clock, and would otherwise last until that day.
        if self.day < now / DAY_MS || self.day > now / DAY_MS + 1 {
            self.day = now / DAY_MS;
            self.calls = 0;
            self.talk_ms = 0;
            self.speech = SpeechUsage::default();
        }
        let steps = steps_between(self.updated_at, now);
        self.recent.rotate_right(steps);
        self.recent[..steps].fill(0);
        self.updated_at = now;
        self
    }

    /// Takes back a call that began at this time.
    pub(crate) fn remove_call(&mut self, began_at: u64) {
        // A call of yesterday is not among the calls of today.
        if began_at / DAY_MS == self.day {
            self.calls = self.calls.saturating_sub(1);
        }
        if let Some(calls) = self
            .recent
            .get_mut(steps_between(began_at, self.updated_at))
        {
            *calls = calls.saturating_sub(1);
        }
    }
}

fn steps_between(one: u64, other: u64) -> usize {
    let steps = (one / STEP_MS).abs_diff(other / STEP_MS);
    usize::try_from(steps).map_or(STEPS, |steps| steps.min(STEPS))
}

/// The calls of one owner at all nodes.
#[derive(Clone, Copy, PartialEq, Eq, Default, Debug)]
pub struct Totals {
    /// Calls that began since 00:00 UTC.
    pub calls: u64,
    /// Milliseconds of answered calls since 00:00 UTC.
    pub talk_ms: u64,
    /// The work of the speech recogniser and of speech servers since 00:00 UTC. Only projects have any.
    pub speech: SpeechUsage,
    /// Calls that ring or talk.
    pub live: u64,
    pub(crate) last_second: u64,
}

impl Totals {
    /// Checks that the budget covers these totals and `more` new calls.
    pub(crate) fn check(self, Budget { owner, quota }: &Budget, more: u64) -> Result<(), Denied> {
        let limits = [
            (
                ReasonCode::CallsPerDay,
                quota.calls_per_day,
                self.calls + more,
            ),
            (
                ReasonCode::MinutesPerDay,
                quota.minutes_per_day,
                // A call needs at least the rest of one minute.
                self.minutes() + 1,
            ),
            (
                ReasonCode::CallsAtOnce,
                quota.concurrent_calls,
                self.live + more,
            ),
            (
                ReasonCode::CallsPerSecond,
                quota.calls_per_second,
                self.last_second + more,
            ),
        ];
        for (reason, limit, needed) in limits {
            // A limit of 0 means unlimited.
            if limit > 0 && needed > u64::from(limit) {
                let field = reason.code().replace('-', "_");
                let text = format!("{owner} has reached its limit {field} = {limit}");
                return Err(Denied { reason, text });
            }
        }
        Ok(())
    }

    /// Whole minutes of answered calls.
    pub(crate) fn minutes(self) -> u64 {
        self.talk_ms / MINUTE_MS
    }
}

/// All limits of an owner that depend on the counts of other nodes.
#[derive(Clone, Copy, Default, Debug)]
pub(crate) struct Limits {
    quota: Quota,
    speech: SpeechLimits,
}

/// How far an owner is from its limits.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Headroom {
    Unlimited,
    /// It has used less than half of each limit.
    Ample,
    Low,
}

impl Limits {
    pub(crate) fn new(quota: Quota) -> Self {
        Self {
            quota,
            speech: SpeechLimits::default(),
        }
    }

    pub(crate) fn with_speech(self, speech: SpeechLimits) -> Self {
        Self { speech, ..self }
    }

    pub(crate) fn minutes_per_day(self) -> u32 {
        self.quota.minutes_per_day
    }

    pub(crate) fn headroom(self, totals: Totals) -> Headroom {
        let Self { quota, speech } = self;
        let millis = |minutes: u32| u64::from(minutes) * MINUTE_MS;
        let uses = [
            (totals.calls, u64::from(quota.calls_per_day)),
            (totals.talk_ms, millis(quota.minutes_per_day)),
            (totals.live, quota.concurrent_calls.into()),
            (totals.last_second, quota.calls_per_second.into()),
            (
                totals.speech.transcription_ms,
                millis(speech.transcription_minutes_per_day),
            ),
            (
                totals.speech.speech_characters,
                speech.speech_characters_per_day.into(),
            ),
        ];
        let is_half_used = |(used, limit): (u64, u64)| limit > 0 && used >= limit.div_ceil(2);
        if uses.into_iter().any(is_half_used) {
            Headroom::Low
        } else if uses.into_iter().any(|(_, limit)| limit > 0) {
            Headroom::Ample
        } else {
            Headroom::Unlimited
        }
    }
}
