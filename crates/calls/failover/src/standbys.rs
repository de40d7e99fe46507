//! Keeps the standbys of this process up to date, and dismisses former ones.
//!
//! A *standby* is a gateway that gets copies of this process's calls in batches, and continues the calls if the batches
//! stop. A `Feed` is the stream of batches to one standby during one *term*, which begins with all calls and ends when
//! a batch fails, the standby is replaced, or no call is left. A former standby is *released*, told to drop its copies,
//! once the present ones have all calls. A *version* counts the changes of the calls.
//!
//! A standby may delete a copy by mistake. So each of its replies has a digest of its copies, and it gets the missing ones again.

use std::collections::{BTreeMap, BTreeSet};
use std::time::{Duration, Instant};

use tandem_model::CallId;

use crate::line::Choice;
use crate::output::Outputs;
use crate::own::{CopyTarget, OwnCall, OwnCalls};
use crate::{Decision, Digest, Member, Members, NodeId, Outgoing, Output, Process, Request, Topic};

/// The most time between two batches while calls last. A standby suspects the primary after two missing ones.
const REFRESH_INTERVAL: Duration = Duration::from_millis(200);
/// How long a busy gateway collects the ends of calls for one batch. Its other changes never wait, because the gateway has
/// already collected them for most of the time that a crash may lose.
const END_PAUSE: Duration = Duration::from_millis(20);
/// A gateway is busy once it is this far ahead of one batch for each [`END_PAUSE`].
const BURST_TOLERANCE: Duration = Duration::from_millis(200);
/// How long a standby may take for one request.
const REQUEST_TIMEOUT: Duration = Duration::from_secs(2);
/// How long other gateways are preferred to one that has failed to store a batch.
const AVOIDANCE: Duration = Duration::from_secs(30);
/// The pause after a failed request. It doubles with each further failure.
const FIRST_RETRY_PAUSE: Duration = Duration::from_millis(200);
/// The longest such pause.
const MAX_RETRY_PAUSE: Duration = Duration::from_secs(5);
/// The least time between two repairs. A standby does not keep the copy of a call that it knows to have moved.
const REPAIR_PAUSE: Duration = Duration::from_millis(500);

/// The nodes that have copies of this process's calls.
#[derive(Default)]
pub(crate) struct Standbys {
    /// The chosen standbys. Without calls, they get nothing.
    chosen: Vec<NodeId>,
    feeds: BTreeMap<NodeId, Feed>,
    /// Nodes without a feed that may still have copies, each with whether its release is on its way.
    former: BTreeMap<NodeId, bool>,
    /// The version at which a feed was last closed.
    closed_at: u64,
    /// The latest version that any standby has had completely.
    best_version: u64,
    failures: BTreeMap<NodeId, Failure>,
    missed: Vec<Missed>,
}

/// A node that may take over calls, because it has not heard this process for a while, or no longer will.
pub(crate) struct Missed {
    pub(crate) node: NodeId,
    /// The node has heard this process at this instant or later.
    pub(crate) heard_at: Instant,
}

/// One term of a standby.
struct Feed {
    term: u64,
    /// When the last batch was sent.
    sent_at: Instant,
    /// When the batches so far would all have been sent, at one for each [`END_PAUSE`].
    paced_until: Instant,
    /// The batch that has no reply yet. There is only one, so that batches cannot overtake each other.
    pending: Option<Sent>,
    /// The last batch that was stored.
    stored: Option<Sent>,
    /// The version of the last complete batch that was stored.
    complete_version: u64,
    /// The calls that the standby has lacked after that batch.
    missing: Digest,
    /// When they are sent again; `None` once that is under way.
    repairs_at: Option<Instant>,
    repaired_at: Option<Instant>,
}

impl Feed {
    /// How long a batch with only ends must still wait.
    fn end_pause(&self, now: Instant) -> Duration {
        self.paced_until
            .saturating_duration_since(now + BURST_TOLERANCE)
    }

    fn is_due(&self, own: &OwnCalls, place: CopyTarget, now: Instant) -> bool {
        let may_wait = own.is_up_to_date(place)
            || (!self.end_pause(now).is_zero() && own.lacks_only_ends(place));
        self.pending.is_none() && (!may_wait || now >= self.sent_at + REFRESH_INTERVAL)
    }

    fn note_batch(&mut self, sent: Sent) {
        self.sent_at = sent.at;
        self.paced_until = self.paced_until.clamp(sent.at, sent.at + BURST_TOLERANCE) + END_PAUSE;
        self.pending = Some(sent);
    }

    /// Whether the standby may have heard nothing from this process for `gap_limit`.
    fn is_overdue(&self, gap_limit: Duration, now: Instant) -> bool {
        let heard = self.stored.or(self.pending);
        heard.is_some_and(|sent| now >= sent.at + gap_limit)
    }
}

#[derive(Clone, Copy)]
struct Sent {
    at: Instant,
    version: u64,
    /// The calls that the standby must have after the batch. `None` unless the batch is complete.
    digest: Option<Digest>,
}

struct Failure {
    at: Instant,
    pause: Duration,
}

impl Standbys {
    /// Follows changes of the members and the calls, and sends the batches that are due.
    pub(crate) fn advance(
        &mut self,
        primary: Process,
        own: &mut OwnCalls,
        members: &Members,
        now: Instant,
        outputs: &mut Outputs,
    ) {
        // A node that has been away since its failure begins anew.
        self.failures
            .retain(|node, failure| members.is_alive(*node) && now < failure.at + AVOIDANCE);
        let choice = Choice {
            own: primary.node,
            members,
            current: self.feeds.keys().copied().collect(),
            avoided: self.failures.keys().copied().collect(),
        };
        self.chosen = choice.line(own.residencies());
        self.close_needless_feeds(own);
        self.open_feeds(own, now, outputs);
        self.repair(own, now, outputs);
        self.send_batches(primary, own, members, now, outputs);
        // A dead node has lost its copies, and a removed one cannot be reached.
        self.former.retain(|node, _| members.may_run(*node));
        if self.replaces_former(own) {
            self.release_former(primary, own, members, now, outputs);
        }
    }

    /// When the ends that [`Self::advance`] has held back are due.
    pub(crate) fn poll_timeout(&self, own: &OwnCalls, now: Instant) -> Option<Instant> {
        self.feeds
            .iter()
            .filter(|(node, feed)| {
                feed.pending.is_none() && !own.is_up_to_date(CopyTarget::Standby(**node))
            })
            .map(|(_, feed)| now + feed.end_pause(now))
            .min()
    }

    /// Notes that a standby has stored its batch. After a gap of `gap_limit`, it may have taken over calls meanwhile.
    /// `held` is the digest in its reply, which release 0.4.0 lacks.
    pub(crate) fn handle_stored(
        &mut self,
        node: NodeId,
        term: u64,
        held: Option<Digest>,
        gap_limit: Duration,
        now: Instant,
    ) {
        let Some(feed) = self.feeds.get_mut(&node).filter(|feed| feed.term == term) else {
            return;
        };
        let Some(sent) = feed.pending.take() else {
            return;
        };
        let before = feed.stored.replace(sent).unwrap_or(sent);
        if now >= before.at + gap_limit {
            let heard_at = before.at;
            self.missed.push(Missed { node, heard_at });
        }
        if let Some(expected) = sent.digest {
            feed.missing = expected.difference(&held.unwrap_or(expected));
            let due_at = feed.repaired_at.map_or(now, |at| at + REPAIR_PAUSE);
            feed.repairs_at = (!feed.missing.is_empty()).then_some(due_at);
            feed.complete_version = sent.version;
            self.best_version = self.best_version.max(sent.version);
        }
        self.failures.remove(&node);
    }

    /// Ends the term, because the batch may still arrive and must not overwrite later ones.
    pub(crate) fn handle_unstored(
        &mut self,
        node: NodeId,
        term: u64,
        own: &mut OwnCalls,
        now: Instant,
        outputs: &mut Outputs,
    ) {
        if self.feeds.get(&node).is_some_and(|feed| feed.term == term) {
            if !self.failures.contains_key(&node) {
                outputs.push_back(Output::Log(Decision::StandbyFailed(node)));
            }
            self.note_failure(node, now);
            self.dismiss(node, own);
        }
    }

    pub(crate) fn handle_release(&mut self, node: NodeId, term: u64, is_done: bool, now: Instant) {
        // The node may have had another term since the release was sent.
        let Some(is_pending) = self.former.get_mut(&node) else {
            return;
        };
        *is_pending = false;
        if !is_done {
            self.note_failure(node, now);
        } else if term >= self.closed_at {
            self.former.remove(&node);
        }
    }

    /// The standbys in their order, and then the former ones.
    pub(crate) fn line(&self) -> Vec<NodeId> {
        let fed = self
            .chosen
            .iter()
            .filter(|node| self.feeds.contains_key(node));
        fed.chain(self.former.keys()).copied().collect()
    }

    pub(crate) fn fed(&self) -> impl Iterator<Item = NodeId> {
        self.feeds.keys().copied()
    }

    /// The standbys that may have heard nothing from this process for `gap_limit`.
    pub(crate) fn overdue(&self, gap_limit: Duration, now: Instant) -> BTreeSet<NodeId> {
        self.feeds
            .iter()
            .filter(|(_, feed)| feed.is_overdue(gap_limit, now))
            .map(|(node, _)| *node)
            .collect()
    }

    /// The standbys that have confirmed within `gap_limit` that they can continue a call, in their order.
    pub(crate) fn holders(
        &self,
        id: &CallId,
        call: &OwnCall,
        members: &Members,
        gap_limit: Duration,
        now: Instant,
    ) -> impl Iterator<Item = NodeId> {
        let has_copy = move |feed: &Feed| {
            call.continuable_since
                .is_some_and(|since| since <= feed.complete_version)
                && !feed.is_overdue(gap_limit, now)
                && !feed.missing.may_contain(id)
        };
        // Outside the residency, a copy is only an outline.
        let is_allowed = |member: &Member| call.copy.saved.residency.allows(member.region.as_ref());
        self.chosen.iter().copied().filter(move |node| {
            self.feeds.get(node).is_some_and(has_copy) && members.get(*node).is_some_and(is_allowed)
        })
    }

    pub(crate) fn take_missed(&mut self) -> Vec<Missed> {
        std::mem::take(&mut self.missed)
    }

    /// The version up to which every working standby has all changes. Without any, there is nothing to wait for.
    pub(crate) fn stored_version(&self) -> u64 {
        let versions = self.working().map(|feed| feed.complete_version);
        versions.min().unwrap_or(u64::MAX)
    }

    /// Whether some standby has this version, or none is left that could continue a call from an earlier one.
    pub(crate) fn has_any_stored(&self, version: u64) -> bool {
        self.best_version >= version || self.is_idle()
    }

    /// Whether a standby, or a former one, can be told of changes.
    pub(crate) fn has_reachable(&self, members: &Members) -> bool {
        !self.feeds.is_empty() || self.former.keys().any(|node| members.is_alive(*node))
    }

    fn has_working(&self) -> bool {
        self.working().next().is_some()
    }

    /// Whether a node's copies are obsolete, because other standbys have all calls.
    pub(crate) fn is_dismissed(&self, node: NodeId, own: &OwnCalls) -> bool {
        !self.feeds.contains_key(&node) && self.replaces_former(own)
    }

    pub(crate) fn is_idle(&self) -> bool {
        self.feeds.is_empty() && self.former.is_empty()
    }

    /// The standbys that get the copies, or would if this process had calls.
    pub(crate) fn usable(&self) -> impl Iterator<Item = NodeId> {
        self.chosen
            .iter()
            .copied()
            .filter(|node| !self.failures.contains_key(node))
    }

    fn working(&self) -> impl Iterator<Item = &Feed> {
        let working = self
            .feeds
            .iter()
            .filter(|(node, _)| !self.failures.contains_key(node));
        working.map(|(_, feed)| feed)
    }

    /// The new standbys must have all calls before the former ones drop theirs.
    fn replaces_former(&self, own: &OwnCalls) -> bool {
        own.copied() == 0 || (self.has_working() && self.stored_version() >= self.closed_at)
    }

    fn close_needless_feeds(&mut self, own: &mut OwnCalls) {
        for node in self.fed().collect::<Vec<_>>() {
            let place = CopyTarget::Standby(node);
            let is_stored = self.feeds[&node].pending.is_none() && own.is_up_to_date(place);
            if own.copied() == 0 && is_stored {
                // The standby has no copy left, so an idle gateway sends it nothing.
                self.feeds.remove(&node);
                own.restart(place);
            } else if !self.chosen.contains(&node) {
                self.dismiss(node, own);
            }
        }
    }

    fn dismiss(&mut self, node: NodeId, own: &mut OwnCalls) {
        let Some(feed) = self.feeds.remove(&node) else {
            return;
        };
        own.restart(CopyTarget::Standby(node));
        self.former.insert(node, false);
        self.closed_at = own.next_version();
        let heard_at = feed.stored.map_or(feed.sent_at, |sent| sent.at);
        self.missed.push(Missed { node, heard_at });
    }

    fn open_feeds(&mut self, own: &mut OwnCalls, now: Instant, outputs: &mut Outputs) {
        for &node in &self.chosen {
            if own.copied() == 0 || self.feeds.contains_key(&node) || self.must_wait(node, now) {
                continue;
            }
            // The first batch of the new term replaces the node's former copies.
            self.former.remove(&node);
            let term = own.next_version();
            let feed = Feed {
                term,
                sent_at: now,
                paced_until: now,
                pending: None,
                stored: None,
                complete_version: 0,
                missing: Digest::default(),
                repairs_at: None,
                repaired_at: None,
            };
            self.feeds.insert(node, feed);
            outputs.push_back(Output::Log(Decision::TermBegun { node, term }));
        }
    }

    fn repair(&mut self, own: &mut OwnCalls, now: Instant, outputs: &mut Outputs) {
        for (&node, feed) in &mut self.feeds {
            if feed.repairs_at.take_if(|at| now >= *at).is_some() {
                feed.repaired_at = Some(now);
                let calls = own.resend(CopyTarget::Standby(node), &feed.missing);
                outputs.push_back(Output::Log(Decision::CopiesResent { node, calls }));
            }
        }
    }

    /// A batch without changes is the primary's sign of life.
    fn send_batches(
        &mut self,
        primary: Process,
        own: &mut OwnCalls,
        members: &Members,
        now: Instant,
        outputs: &mut Outputs,
    ) {
        let line = self.line();
        for (&node, feed) in &mut self.feeds {
            let place = CopyTarget::Standby(node);
            if !feed.is_due(own, place, now) {
                continue;
            }
            let region = members.get(node).and_then(|member| member.region.as_ref());
            let mut batch = own.next_batch(place);
            batch.primary = primary;
            batch.line.clone_from(&line);
            let saved = batch.saved.into_iter();
            batch.saved = saved
                .map(|(id, copy)| (id, copy.for_region(region)))
                .collect();
            feed.note_batch(Sent {
                at: now,
                version: batch.version,
                digest: batch.is_complete.then(|| own.digest()),
            });
            let term = feed.term;
            outputs.push_back(Output::Send(Box::new(Outgoing {
                node,
                topic: Topic::Store { term },
                timeout: REQUEST_TIMEOUT,
                request: Request::Store {
                    term,
                    refresh_interval: REFRESH_INTERVAL,
                    batch,
                },
            })));
        }
    }

    fn release_former(
        &mut self,
        primary: Process,
        own: &OwnCalls,
        members: &Members,
        now: Instant,
        outputs: &mut Outputs,
    ) {
        let term = own.version();
        for node in self.former.keys().copied().collect::<Vec<_>>() {
            if self.former[&node] || !members.is_alive(node) || self.must_wait(node, now) {
                continue;
            }
            self.former.insert(node, true);
            outputs.push_back(Output::Send(Box::new(Outgoing {
                node,
                topic: Topic::Release { term },
                timeout: REQUEST_TIMEOUT,
                request: Request::Release { primary, term },
            })));
        }
    }

    fn must_wait(&self, node: NodeId, now: Instant) -> bool {
        let failure = self.failures.get(&node);
        failure.is_some_and(|failure| now < failure.at + failure.pause)
    }

    fn note_failure(&mut self, node: NodeId, now: Instant) {
        let before = self.failures.get(&node);
        let pause = before.map_or(FIRST_RETRY_PAUSE, |before| {
            MAX_RETRY_PAUSE.min(before.pause * 2)
        });
        self.failures.insert(node, Failure { at: now, pause });
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::Saved;
    use crate::members::tests::members;

    const STEP: Duration = Duration::from_millis(5);

    /// A primary with one standby, which answers at once.
    struct Primary {
        standbys: Standbys,
        own: OwnCalls,
        now: Instant,
    }

    fn id(number: u32) -> CallId {
        CallId::try_new(format!("SCL_{number}")).expect("an id")
    }

    impl Primary {
        fn with_calls(count: u32) -> Self {
            let mut primary = Self {
                standbys: Standbys::default(),
                own: OwnCalls::default(),
                now: Instant::now(),
            };
            for number in 0..count {
                primary.own.save(&id(number), Saved::default());
            }
            assert!(primary.step());
            primary
        }

        /// Returns whether a batch is sent.
        fn step(&mut self) -> bool {
            self.now += STEP;
            let mut outputs = Outputs::new();
            let members = members(11, &[12]);
            self.standbys.advance(
                Process::default(),
                &mut self.own,
                &members,
                self.now,
                &mut outputs,
            );
            let feed = &self.standbys.feeds[&12];
            let (term, has_sent) = (feed.term, feed.pending.is_some());
            self.standbys
                .handle_stored(12, term, None, Duration::from_secs(1), self.now);
            has_sent
        }

        fn end(&mut self, number: u32) -> bool {
            self.own.remove(&id(number));
            self.step()
        }
    }

    #[test]
    fn only_a_busy_gateway_collects_ends() {
        let mut primary = Primary::with_calls(1_000);
        assert!((0..10).all(|number| primary.end(number)));
        for number in 10..100 {
            primary.end(number);
        }
        let sent = Vec::from_iter((100..300).map(|number| primary.end(number)));
        assert!(
            sent.chunks(4)
                .all(|steps| steps.iter().filter(|is_sent| **is_sent).count() == 1)
        );

        for number in 1_000..1_100 {
            primary.own.save(&id(number), Saved::default());
            assert!(primary.step(), "the state of a call waits");
        }
        assert!(!primary.end(300));
        let due_at = primary.standbys.poll_timeout(&primary.own, primary.now);
        assert_eq!(due_at, Some(primary.now + END_PAUSE - STEP));
    }
}
