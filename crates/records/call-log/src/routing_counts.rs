//! Follows live calls from object to object, and counts their steps under a [`RoutingKey`].
//!
//! The calls of strangers are not followed, so that they cannot make a guard undo a change. A source is *identified* if its
//! trunk lists its address or has checked its password. Any other source counts once it has confirmed a call.

use std::net::IpAddr;

use ahash::{HashMap, RandomState};
use tandem_limits::RecentMap;
use tandem_model::{
    AccountId, CallId, DispatchRuleId, ObjectKey, ProjectId, ReasonCode, Revision, RoutingEvent,
    RoutingKey, Timestamp, TrunkId,
};

use crate::{CallRecord, Direction, RecordSink, RoutingCount};

/// The most entries in each table of sources.
const MAX_SOURCES: usize = 20_000;
/// The record of such a call does not show whether it has come from a trunk's carrier.
const NOT_ADMITTED: [ReasonCode; 3] = [
    ReasonCode::NoTrunk,
    ReasonCode::SourceNotAllowed,
    ReasonCode::AuthFailed,
];

/// The INVITE alone decides these, also a forged one. So the judge counts them only as far as good calls have stopped.
const UNMATCHED: [ReasonCode; 3] = [
    ReasonCode::NoRule,
    ReasonCode::NoCommonCodec,
    ReasonCode::NoCommonCrypto,
];

/// The counted calls of this process, and the sources that have confirmed one.
pub(crate) struct RoutingCounter {
    /// The revision of the node's catalog, in which a call finds its next rule.
    revision: Revision,
    calls: HashMap<CallId, CountedCall>,
    hasher: RandomState,
    /// For sources that are not identified, by address and trunk: the revision of the first confirmed call.
    known_since: RecentMap<u64, Option<Revision>>,
    /// For identified sources: the trunk of the last confirmed call, by address and Request-URI, and by address alone.
    trunks: RecentMap<u64, Option<(ProjectId, TrunkId)>>,
}

/// The parts of a record whose change may be a step. Copying them allocates nothing.
#[derive(PartialEq)]
pub(crate) struct Position {
    hops: usize,
    failures: usize,
    trunk: Option<TrunkId>,
    rule: Option<DispatchRuleId>,
}

impl Position {
    pub(crate) fn new(record: &CallRecord) -> Self {
        Self {
            hops: record.details.path.len(),
            failures: record.details.rule_failures.len(),
            trunk: record.trunk().cloned(),
            rule: record.first_rule().cloned(),
        }
    }
}

struct CountedCall {
    /// The last counted step. Its route has every object so far, and the present one last.
    count: RoutingCount,
    /// The last object of the verdict, which a PIN or the next trunk of a route set replaces.
    matched: Option<ObjectKey>,
    hops: usize,
    state: CallProgress,
}

/// The state of a call at its present object.
#[derive(Clone, Copy, PartialEq, Eq)]
enum CallProgress {
    Normal,
    AwaitsAgent,
    Failed,
}

impl RoutingCounter {
    pub(crate) fn new() -> Self {
        Self {
            revision: Revision::ZERO,
            calls: HashMap::default(),
            hasher: RandomState::new(),
            known_since: RecentMap::new(MAX_SOURCES),
            trunks: RecentMap::new(MAX_SOURCES),
        }
    }

    pub(crate) fn set_revision(&mut self, revision: Revision) {
        self.revision = revision;
    }

    pub(crate) fn begin(
        &mut self,
        record: &CallRecord,
        is_identified: bool,
        sink: &dyn RecordSink,
    ) {
        if let Some(call) = self.counted(record, is_identified) {
            call.send(RoutingEvent::Began, sink);
            self.calls.insert(record.id.clone(), call);
        } else if record.trunk().is_some() {
            let event = RoutingEvent::UnknownSource;
            let route = matched_route(record);
            sink.count_routing(self.unfollowed(record.id.project(), route, event, record));
        }
    }

    pub(crate) fn refuse(
        &self,
        record: &CallRecord,
        reason: ReasonCode,
        is_identified: bool,
        sink: &dyn RecordSink,
    ) {
        if NOT_ADMITTED.contains(&reason) {
            return self.refuse_carrier(record, reason, sink);
        }
        let Some(call) = self.counted(record, is_identified) else {
            return;
        };
        if UNMATCHED.contains(&reason) {
            return call.send(RoutingEvent::Unmatched(reason), sink);
        }
        call.send(RoutingEvent::Began, sink);
        call.send(RoutingEvent::Failed(reason), sink);
    }

    /// Counts a call for the trunk that has identified its source before. A scanner has no such trunk.
    fn refuse_carrier(&self, record: &CallRecord, reason: ReasonCode, sink: &dyn RecordSink) {
        let keys = self.keys_of_carrier(record);
        let Some((project, trunk)) = keys.iter().find_map(|key| self.trunks.get(key)?.as_ref())
        else {
            return;
        };
        let event = RoutingEvent::Unmatched(reason);
        let route = vec![ObjectKey::new(trunk.as_str())];
        sink.count_routing(self.unfollowed(*project, route, event, record));
    }

    /// The count of an inbound call that is not followed.
    fn unfollowed(
        &self,
        project: ProjectId,
        route: Vec<ObjectKey>,
        event: RoutingEvent,
        record: &CallRecord,
    ) -> RoutingCount {
        RoutingCount {
            project,
            time: record.times.started,
            key: RoutingKey {
                is_outbound: false,
                // The verdict may be that of another project, whose last change is older.
                revision: self.revision,
                known_since: Revision::ZERO,
                event,
                route,
            },
        }
    }

    pub(crate) fn confirm(&mut self, record: &CallRecord, is_identified: bool) {
        if !is_identified {
            let key = self.key_of_caller(record);
            self.known_since.entry(key).get_or_insert(self.revision);
        } else if let Some(trunk) = record.trunk().filter(|_| record.account().is_none()) {
            for key in self.keys_of_carrier(record) {
                *self.trunks.entry(key) = Some((record.id.project(), trunk.clone()));
            }
        }
    }

    /// Counts the steps that a record has made since it was last seen.
    pub(crate) fn follow(&mut self, record: &CallRecord, sink: &dyn RecordSink) {
        if let Some(call) = self.calls.get_mut(&record.id) {
            call.follow(record, self.revision, sink);
        }
    }

    pub(crate) fn set_waiting(&mut self, id: &CallId, is_waiting: bool, sink: &dyn RecordSink) {
        let Some(call) = self.calls.get_mut(id) else {
            return;
        };
        if !is_waiting {
            call.end_wait(sink);
        } else if call.state == CallProgress::Normal {
            call.state = CallProgress::AwaitsAgent;
            call.send(RoutingEvent::WaitBegan, sink);
        }
    }

    /// Counts a call whose agent's workers are full. No later failure at its rule is counted, because the load explains it.
    pub(crate) fn count_full_workers(&mut self, id: &CallId, sink: &dyn RecordSink) {
        if let Some(call) = self.calls.get_mut(id) {
            call.fail(Some(ReasonCode::AgentWorkersFull), sink);
        }
    }

    /// Forgets a call that has ended, or that goes on in another process.
    pub(crate) fn end(&mut self, record: &CallRecord, sink: &dyn RecordSink) {
        if let Some(mut call) = self.calls.remove(&record.id) {
            let failure = record.failed_end().or(record.failure_after(call.hops));
            let unanswered = record.reason.filter(|reason| {
                [ReasonCode::Cancelled, ReasonCode::NotRegistered].contains(reason)
            });
            call.fail(failure.or(unanswered), sink);
            call.end_wait(sink);
        }
    }

    /// `None` for the call of a stranger, and for one without a verdict.
    fn counted(&self, record: &CallRecord, is_identified: bool) -> Option<CountedCall> {
        let known_since = if is_identified {
            Revision::ZERO
        } else {
            (*self.known_since.get(&self.key_of_caller(record))?)?
        };
        let key = RoutingKey {
            is_outbound: record.direction == Direction::Outbound,
            revision: record.verdict.as_ref()?.revision,
            known_since,
            event: RoutingEvent::Began,
            route: matched_route(record),
        };
        Some(CountedCall {
            matched: Some(key.route.last()?.clone()),
            count: RoutingCount {
                project: record.id.project(),
                time: record.times.started,
                key,
            },
            hops: 0,
            state: CallProgress::Normal,
        })
    }

    fn key_of_caller(&self, record: &CallRecord) -> u64 {
        self.hasher.hash_one((source(record), record.trunk()))
    }

    /// The more exact key is the first. It has the URI and not the number, because the trunk decides how that is read.
    fn keys_of_carrier(&self, record: &CallRecord) -> [u64; 2] {
        [record.details.to_uri.as_deref(), None]
            .map(|uri| self.hasher.hash_one((source(record), uri)))
    }
}

impl CountedCall {
    fn follow(&mut self, record: &CallRecord, revision: Revision, sink: &dyn RecordSink) {
        let mut route = matched_route(record);
        if route.last() != self.matched.as_ref() {
            self.matched = route.pop();
            self.end_wait(sink);
            self.count.key.route = route;
            // A wrong PIN leaves the call without a rule.
            if let Some(next) = self.matched.clone().filter(|_| has_destination(record)) {
                self.go_to(next, record.times.started, revision, sink);
            }
        }
        self.fail(record.failure_after(self.hops), sink);
        for hop in record.details.path.iter().skip(self.hops) {
            self.hops += 1;
            if let Some(next) = &hop.next_rule {
                self.go_to(ObjectKey::new(next.as_str()), hop.time, revision, sink);
            }
            self.fail(record.failure_after(self.hops), sink);
        }
    }

    fn go_to(
        &mut self,
        next: ObjectKey,
        time: Timestamp,
        revision: Revision,
        sink: &dyn RecordSink,
    ) {
        self.end_wait(sink);
        let key = &mut self.count.key;
        let is_first_visit = !key.route.contains(&next);
        key.route.retain(|object| *object != next);
        key.route.push(next);
        // A caller who returns to a menu counts there only once.
        if is_first_visit {
            key.revision = revision.max(key.revision);
            self.count.time = time;
            self.state = CallProgress::Normal;
            self.send(RoutingEvent::Continued, sink);
        }
    }

    fn fail(&mut self, failure: Option<ReasonCode>, sink: &dyn RecordSink) {
        if let Some(reason) = failure.filter(|_| self.state != CallProgress::Failed) {
            self.end_wait(sink);
            self.state = CallProgress::Failed;
            self.send(RoutingEvent::Failed(reason), sink);
        }
    }

    fn end_wait(&mut self, sink: &dyn RecordSink) {
        if self.state == CallProgress::AwaitsAgent {
            self.state = CallProgress::Normal;
            self.send(RoutingEvent::WaitEnded, sink);
        }
    }

    fn send(&self, event: RoutingEvent, sink: &dyn RecordSink) {
        let mut count = self.count.clone();
        count.key.event = event;
        // A long route keeps its trunk and its latest rules.
        let excess = count
            .key
            .route
            .len()
            .saturating_sub(RoutingKey::MAX_ROUTE_LEN);
        if excess > 0 {
            count.key.route.drain(1..=excess);
        }
        sink.count_routing(count);
    }
}

/// The objects of a call's verdict, in the order in which they have routed it.
fn matched_route(record: &CallRecord) -> Vec<ObjectKey> {
    let trunk = record.trunk().map(TrunkId::as_str);
    let rule = record.first_rule().map(DispatchRuleId::as_str);
    let route_set = record.details.route_set.as_ref().map(TrunkId::as_str);
    let ids = match record.direction {
        Direction::Inbound => [trunk, record.account().map(AccountId::as_str), rule],
        Direction::Outbound => [rule, route_set, trunk],
    };
    ids.into_iter().flatten().map(ObjectKey::new).collect()
}

fn has_destination(record: &CallRecord) -> bool {
    record.direction == Direction::Outbound || record.first_rule().is_some()
}

fn source(record: &CallRecord) -> IpAddr {
    record.parties.source.ip().to_canonical()
}
