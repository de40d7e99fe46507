//! The records of a node's calls: live ones in sharded maps, and ended and refused ones in rings of fixed size.

mod retention;
mod routing;
mod search;

use std::cmp::Reverse;
use std::collections::HashMap;
use std::sync::{Arc, Mutex, MutexGuard, OnceLock};

use ahash::RandomState;
use tandem_model::{CallId, ProjectId, ProjectScope, ReasonCode, RoomName, SpeechUsage, Timestamp};
use tandem_tasks::lock;

use crate::ended::{CompactRecord, EndedCalls};
use crate::events::{EventSender, RecordSnapshot};
use crate::outcome::{change_and_report, report_end, report_notice};
use crate::routing_counts::{Position, RoutingCounter};
use crate::sink::OpenState;
use crate::{
    CallEvent, CallFilter, CallKey, CallObserver, CallRecord, CallState, LockoutEvent,
    RecordChange, RecordSink,
};

/// The default number of ended calls that are kept; the oldest are dropped first.
pub const ENDED_CALLS: usize = 10_000;

/// The default number of refused calls that are kept apart from them; the oldest are dropped first.
pub const REFUSED_CALLS: usize = 2_000;

/// Locks over the live calls: enough that writing threads seldom wait for each other.
const SHARDS: usize = 16;

/// The call records of this node. Clones share the records.
#[derive(Clone)]
pub struct CallLog {
    inner: Arc<Inner>,
    /// The projects whose calls this handle finds and erases.
    projects: ProjectScope,
}

/// Lets [`CallLog::add_speech_usage`] find a call however many others end after it, until this is dropped.
#[must_use]
pub struct RecordPin {
    calls: CallLog,
    id: CallId,
}

impl Drop for RecordPin {
    fn drop(&mut self) {
        self.calls.ended().unpin(self.id.as_str());
    }
}

type LiveCalls = HashMap<CallId, Box<CallRecord>, RandomState>;

struct Inner {
    hasher: RandomState,
    live: [Mutex<LiveCalls>; SHARDS],
    ended: Mutex<EndedCalls>,
    /// Calls that were refused at once. Anybody can cause these, so they must not displace the others.
    refused: Mutex<EndedCalls>,
    /// Attempts of a flood, which must not displace the refused calls of real peers either.
    flood: Mutex<EndedCalls>,
    /// Locked after a shard of `live`, and never before one.
    routing: Mutex<RoutingCounter>,
    events: EventSender,
    sink: OnceLock<Box<dyn RecordSink>>,
}

impl Default for CallLog {
    fn default() -> Self {
        Self::new(ENDED_CALLS, REFUSED_CALLS)
    }
}

impl CallLog {
    /// Makes a log that keeps up to `ended` ended calls and, apart from them, up to `refused` refused calls. The oldest
    /// are dropped first. Each record takes about 600 bytes.
    #[must_use]
    pub fn new(ended: usize, refused: usize) -> Self {
        Self {
            projects: ProjectScope::All,
            inner: Arc::new(Inner {
                hasher: RandomState::new(),
                live: std::array::from_fn(|_| Mutex::default()),
                ended: Mutex::new(EndedCalls::new(ended)),
                refused: Mutex::new(EndedCalls::new(refused)),
                flood: Mutex::new(EndedCalls::new(refused)),
                routing: Mutex::new(RoutingCounter::new()),
                events: EventSender::default(),
                sink: OnceLock::new(),
            }),
        }
    }

    /// A handle for which the calls of other projects do not exist.
    #[must_use]
    pub fn of_project(&self, project: ProjectId) -> Self {
        self.of_projects(ProjectScope::One(project))
    }

    /// A handle that finds the calls of these projects.
    #[must_use]
    pub fn of_projects(&self, projects: ProjectScope) -> Self {
        Self {
            inner: Arc::clone(&self.inner),
            projects,
        }
    }

    fn sees(&self, id: &str) -> bool {
        self.projects.contains(CallId::project_of(id))
    }

    /// Adds the record of a new call.
    pub fn begin(&self, record: CallRecord) {
        // Locked before the event, so that no later event of the call can overtake it.
        let mut live = self.shard(&record.id);
        self.inner.events.send(CallEvent::Began, &record);
        live.insert(record.id.clone(), Box::new(record));
    }

    /// Adds the record of a call that another process has begun. There is no event, because that process may keep the call:
    /// [`Self::tell`] sends [`CallEvent::Resumed`] once it has moved.
    pub fn resume(&self, record: CallRecord) {
        let mut live = self.shard(&record.id);
        if record.times.answered.is_some() {
            self.store(RecordChange::Resumed, Box::new(record.clone()));
        }
        live.insert(record.id.clone(), Box::new(record));
    }

    /// Removes the record of a call that goes on at another node, so that requests for it are forwarded there.
    pub fn hand_over(&self, id: &CallId) {
        if let Some(record) = self.shard(id).remove(id) {
            self.count(|counter, sink| counter.end(&record, sink));
            self.inner.events.send(CallEvent::HandedOver, &record);
            self.store(RecordChange::HandedOver, record);
        }
    }

    /// Sets the receiver of the records that are to be stored. It can be set only once.
    pub fn store_in(&self, sink: Box<dyn RecordSink>) {
        let _ = self.inner.sink.set(sink);
    }

    fn store(&self, change: RecordChange, record: Box<CallRecord>) {
        if let Some(sink) = self.inner.sink.get() {
            sink.record_changed(change, record);
        }
    }

    /// Without a sink, no call is followed for the routing counts.
    fn count(&self, step: impl FnOnce(&mut RoutingCounter, &dyn RecordSink)) {
        if let Some(sink) = self.inner.sink.get() {
            step(&mut lock(&self.inner.routing), &**sink);
        }
    }

    /// Sets the observer of call events. It can be set only once. `is_always_enabled` overrides
    /// [`Self::set_events_enabled`], which follows the webhooks of the catalog.
    pub fn observe(&self, observer: Box<dyn CallObserver>, is_always_enabled: bool) {
        self.inner.events.observe(observer, is_always_enabled);
    }

    /// Sends all later call events to a second receiver, whether or not they are turned on for the observer. It can be
    /// set only once.
    pub fn follow(&self, follower: Box<dyn CallObserver>) {
        self.inner.events.follow(follower);
    }

    /// Turns call events on or off; at first they are off.
    pub fn set_events_enabled(&self, is_enabled: bool) {
        self.inner.events.set_enabled(is_enabled);
    }

    /// Sends an event that does not change the record. Ignored if the call is not live.
    pub fn tell(&self, id: &CallId, event: CallEvent) {
        if self.inner.events.is_enabled()
            && let Some(record) = self.shard(id).get(id)
        {
            self.inner.events.send(event, record);
        }
    }

    /// Passes a lock-out to the observer.
    pub fn report_lockout(&self, event: &LockoutEvent) {
        self.inner.events.send_lockout(event);
    }

    /// Changes the record of a call. Ignored if the call is not live.
    pub fn update(&self, id: &CallId, change: impl FnOnce(&mut CallRecord)) {
        if let Some(record) = self.shard(id).get_mut(id) {
            let events = &self.inner.events;
            // The snapshot copies texts, so it is only taken if an event could be sent.
            let before = events.is_enabled().then(|| RecordSnapshot::of(record));
            let stored = OpenState::of(record);
            let position = Position::new(record);
            change_and_report(record, change);
            if Position::new(record) != position {
                self.count(|counter, sink| counter.follow(record, sink));
            }
            if record.times.answered.is_some() && OpenState::of(record) != stored {
                self.store(RecordChange::Opened, record.clone());
            }
            if let Some(event) = before.and_then(|before| before.event_since(record)) {
                events.send(event, record);
            }
        }
    }

    /// Ends a call: applies the last change and moves the record to the ended calls.
    pub fn end(&self, id: &CallId, ended: Timestamp, change: impl FnOnce(&mut CallRecord)) {
        // Held until the record is among the ended calls, so that a reader finds it in one place or the other.
        let mut live = self.shard(id);
        let Some(mut record) = live.remove(id) else {
            return;
        };
        self.finish(&mut record, ended, change);
        let forgotten = self.keep(&self.inner.ended, RecordChange::Ended, record);
        drop(live);
        // Dropped here, so that memory is freed outside the locks.
        drop(forgotten);
    }

    /// Adds a complete record to a ring and to the database. Returns the record that it displaces.
    fn keep(
        &self,
        ring: &Mutex<EndedCalls>,
        change: RecordChange,
        record: Box<CallRecord>,
    ) -> Option<CompactRecord> {
        // Held until the record is queued, so that an erasure which finds it in the ring also finds it there.
        let mut ring = lock(ring);
        let forgotten = ring.push(&record);
        self.store(change, record);
        forgotten
    }

    /// Records a call that was refused before it had a dialog. Such records are kept apart from ended calls.
    pub fn refuse(
        &self,
        mut record: CallRecord,
        ended: Timestamp,
        change: impl FnOnce(&mut CallRecord),
    ) {
        self.inner.events.send(CallEvent::Began, &record);
        self.finish(&mut record, ended, change);
        self.keep(&self.inner.refused, RecordChange::Refused, Box::new(record));
    }

    /// Like [`Self::refuse`], but without events, so that a flood does not fill the journal of webhooks.
    pub fn refuse_in_flood(
        &self,
        mut record: CallRecord,
        ended: Timestamp,
        change: impl FnOnce(&mut CallRecord),
    ) {
        complete(&mut record, ended, change);
        self.keep(&self.inner.flood, RecordChange::Flooded, Box::new(record));
    }

    /// Like [`Self::end`], for a call that was never confirmed. The record counts among the refused calls.
    pub fn end_in_flood(
        &self,
        id: &CallId,
        ended: Timestamp,
        change: impl FnOnce(&mut CallRecord),
    ) {
        let Some(mut record) = self.shard(id).remove(id) else {
            return;
        };
        self.finish(&mut record, ended, change);
        self.keep(&self.inner.flood, RecordChange::Flooded, record);
    }

    fn finish(
        &self,
        record: &mut CallRecord,
        ended: Timestamp,
        change: impl FnOnce(&mut CallRecord),
    ) {
        complete(record, ended, change);
        self.count(|counter, sink| counter.end(record, sink));
        self.inner.events.send(CallEvent::Ended, record);
    }

    /// Adds an irregularity to an ended call.
    pub fn notice_after_end(&self, id: &CallId, reason: ReasonCode) {
        if let Some(record) = self.ended().notice(id.as_str(), reason) {
            report_notice(&record, reason);
            self.store(RecordChange::Amended, Box::new(record));
        }
    }

    /// Keeps the record of a live call in memory for work that may end after the call. An erasure still removes it.
    pub fn pin(&self, id: &CallId) -> RecordPin {
        self.ended().pin(id.clone());
        RecordPin {
            calls: self.clone(),
            id: id.clone(),
        }
    }

    /// Adds work of a speech server or recogniser to a call. The call may have ended, as it usually has when its message is
    /// transcribed. If the call has moved to another node or was erased, the work is billed to its project without a record.
    pub fn add_speech_usage(&self, id: &CallId, usage: SpeechUsage) {
        if let Some(record) = self.shard(id).get_mut(id) {
            record.details.speech.add(usage);
            return;
        }
        // Held until the record is queued, so that an earlier sum cannot overtake this one.
        let mut ended = self.ended();
        if let Some(record) = ended.add_speech_usage(id.as_str(), usage) {
            self.store(RecordChange::Amended, Box::new(record));
        } else if let Some(sink) = self.inner.sink.get() {
            sink.add_late_speech(id.project(), usage);
        }
    }

    /// Counts a call in the statistics, without a record.
    pub fn count_shed(&self, call: crate::ShedCall) {
        if let Some(sink) = self.inner.sink.get() {
            sink.count_shed(call);
        }
    }

    /// Sets the number of RTP packets that arrived after the end of a call. Returns the `Call-ID` if the record still
    /// exists.
    pub fn heard_after_end(&self, id: &CallId, packets: u64) -> Option<Box<str>> {
        let record = self.ended().heard_after_end(id.as_str(), packets)?;
        self.store(RecordChange::Amended, Box::new(record.clone()));
        Some(record.sip_call_id)
    }

    /// Reads from the record of a live call, without copying the record. `read` must not use the call log.
    pub fn read_live<T>(&self, id: &CallId, read: impl FnOnce(&CallRecord) -> T) -> Option<T> {
        if !self.sees(id.as_str()) {
            return None;
        }
        self.shard(id).get(id).map(|record| read(record))
    }

    /// The record of a call, live or ended. Takes a linear search over the ended calls.
    #[must_use]
    pub fn get(&self, id: &CallId) -> Option<CallRecord> {
        if !self.sees(id.as_str()) {
            return None;
        }
        if let Some(record) = self.shard(id).get(id) {
            return Some(CallRecord::clone(record));
        }
        self.stores().find_map(|store| {
            let ended = lock(store);
            let mut candidates = ended.latest_that_may_have(id.as_str());
            let found = candidates.find(|record| record.id() == id.as_str());
            found.map(|record| record.to_record())
        })
    }

    /// The latest live call that meets the criterion, or else the latest ended one.
    #[must_use]
    pub fn find(&self, key: CallKey<'_>) -> Option<CallRecord> {
        let is_meant = |record: &CallRecord| {
            let room = record.room.as_ref().map_or("", RoomName::as_str);
            key.matches(
                record.sip_call_ids(),
                record.identity.as_deref().unwrap_or_default(),
                room,
            )
        };
        let latest = |shard: &Mutex<LiveCalls>| {
            let live = lock(shard);
            let found = live
                .values()
                .filter(|record| self.sees(record.id.as_str()) && is_meant(record))
                .max_by_key(|record| record.times.started);
            found.map(|record| CallRecord::clone(record))
        };
        // The shards are keyed by the call's id, so any of them may have a match.
        self.inner
            .live
            .iter()
            .filter_map(latest)
            .max_by_key(|record| record.times.started)
            .or_else(|| {
                let ended = self.stores().filter_map(|store| {
                    let ended = lock(store);
                    let found = ended
                        .latest_that_may_have(key.name())
                        .find(|record| self.sees(record.id()) && record.matches(key));
                    found.map(|record| record.to_record())
                });
                ended.max_by_key(|record| record.times.started)
            })
    }

    /// Up to `limit` calls, latest start first. Refused calls take at most half of the list while there are others, so
    /// that a network scan does not hide real calls.
    #[must_use]
    pub fn list(&self, filter: CallFilter, limit: usize) -> Vec<CallRecord> {
        let mut records = Vec::new();
        if matches!(filter, CallFilter::Live | CallFilter::All) {
            for shard in &self.inner.live {
                let live = lock(shard);
                let own = live.values().filter(|record| self.sees(record.id.as_str()));
                records.extend(own.map(|record| CallRecord::clone(record)));
            }
        }
        if matches!(filter, CallFilter::Ended | CallFilter::All) {
            let ended = self.ended();
            let latest = ended
                .latest()
                .filter(|record| self.sees(record.id()))
                .take(limit);
            records.extend(latest.map(|record| record.to_record()));
            drop(ended);
            // Refused calls may also fill the places that the other calls leave free.
            let max_refused = (limit / 2).max(limit.saturating_sub(records.len()));
            records.extend(self.latest_refused(max_refused));
        }
        records.sort_by_key(|record| Reverse(record.times.started));
        records.truncate(limit);
        records
    }

    /// The latest refused calls, in floods and outside them.
    fn latest_refused(&self, limit: usize) -> Vec<CallRecord> {
        let mut records = Vec::new();
        for store in [&self.inner.refused, &self.inner.flood] {
            records.extend(
                lock(store)
                    .latest()
                    .filter(|record| self.sees(record.id()))
                    .take(limit)
                    .map(|record| record.to_record()),
            );
        }
        records.sort_by_key(|record| Reverse(record.times.started));
        records.truncate(limit);
        records
    }

    /// Whether this call is live on this node.
    #[must_use]
    pub fn has_live(&self, id: &CallId) -> bool {
        self.sees(id.as_str()) && self.shard(id).contains_key(id)
    }

    /// The number of live calls.
    #[must_use]
    pub fn live(&self) -> usize {
        self.inner.live.iter().map(|shard| lock(shard).len()).sum()
    }

    fn shard(&self, id: &CallId) -> MutexGuard<'_, LiveCalls> {
        let hash = self.inner.hasher.hash_one(id);
        // Each shard's map has a hasher of its own, so choosing the shard by these bits does not skew its buckets.
        lock(&self.inner.live[hash as usize % SHARDS])
    }

    fn ended(&self) -> MutexGuard<'_, EndedCalls> {
        lock(&self.inner.ended)
    }

    fn stores(&self) -> impl Iterator<Item = &Mutex<EndedCalls>> {
        [&self.inner.ended, &self.inner.refused, &self.inner.flood].into_iter()
    }
}

/// Applies the last change to a record, and reports the call's outcome to the health checks.
fn complete(record: &mut CallRecord, ended: Timestamp, change: impl FnOnce(&mut CallRecord)) {
    record.state = CallState::Ended;
    record.times.ended = Some(ended);
    change_and_report(record, change);
    report_end(record);
}

#[cfg(test)]
pub(crate) mod tests;
