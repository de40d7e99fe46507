//! Shares the capacity of a node among the sources of inbound calls.
//!
//! A call is *unconfirmed* from its INVITE to its ACK. A *stranger* is a source that has not yet proved its address, so
//! its INVITEs may be forged. A *share* is how many unconfirmed calls a source may have; it shrinks as the node fills.
//! A stranger's call is *wasted* if it ends unconfirmed, and *overdue* once it has been unconfirmed for long enough to
//! be replaced.
//!
//! `CallShares::decide` checks a new call in this order:
//!
//! 1. A source without a password or a listed address is refused if it has too many calls in all.
//! 2. A source that is no stranger is admitted within its share, and refused beyond it.
//! 3. A stranger that has wasted too many calls is refused.
//! 4. A stranger that has used up its share can only replace an overdue call of its own.
//! 5. Any other stranger is admitted while all strangers together are within their limits. Beyond these, only a few
//!    *exceptions* get in each second.

use std::collections::BTreeSet;
use std::time::{Duration, Instant};

use ahash::{HashMap, RandomState};
use slotmap::SecondaryMap;
use tandem_limits::{Rate, RecentMap, Shares, Source, TokenBucket};
use tandem_model::ProjectId;

use super::unconfirmed::MIN_WAIT;
use crate::config::EdgeConfig;
use crate::slot::Slot;

/// Shares of the node's capacity are never smaller than this, so that one peer can fill a small node.
const MIN_SHARE: usize = 32;
/// All strangers together may have this many more unconfirmed calls than one.
const RESERVED_FOR_OTHERS: usize = 256;
/// A ringing call of a stranger may be replaced after this time.
const MIN_RING: Duration = Duration::from_secs(10);
/// The allowed rate of wasted calls of one stranger. Without this limit, CANCEL would free its share at once.
const WASTED_BY_SOURCE: Rate = Rate::per_second(50, 1200);
/// The same for all strangers together.
const WASTED_BY_ALL: Rate = Rate::per_second(100, 3000);
/// The rate of calls that are admitted beyond a share, so that forged INVITEs have no effect once they stop.
const EXCEPTIONS: Rate = Rate::per_second(10, 20);
/// The same for INVITEs that were retransmitted or came over a connection.
const PERSISTENT_EXCEPTIONS: Rate = Rate::per_second(100, 100);
/// The most ignored INVITEs that are remembered: at least 0.5 s of 100,000 a second.
const MAX_IGNORED: usize = 100_000;
/// The most sources whose unconfirmed calls are remembered after their end.
const MAX_SOURCES: usize = 4096;

/// How far a caller is trusted.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum TrustLevel {
    Stranger,
    Verified,
    /// With a password or a listed address.
    Admitted,
}

impl TrustLevel {
    /// A carrier has a share in each project, so that the ringing calls of one project keep no other from being called.
    /// Any other source has one share in all, because it chooses the projects that it calls.
    fn owner(self, project: ProjectId, source: Source) -> ShareOwner {
        ShareOwner {
            source,
            project: (self == Self::Admitted && !project.is_default()).then_some(project),
        }
    }
}

#[derive(Clone, Copy, PartialEq, Eq, Hash)]
struct ShareOwner {
    source: Source,
    project: Option<ProjectId>,
}

/// A call that asks for a share.
#[derive(Clone, Copy)]
pub(crate) struct ShareRequest<'a> {
    pub(crate) project: ProjectId,
    pub(crate) source: Source,
    pub(crate) trust_level: TrustLevel,
    pub(crate) sip_call_id: &'a [u8],
    pub(crate) has_connection: bool,
}

/// How busy the node is. Its numbers count inbound and outbound calls.
#[derive(Clone, Copy)]
pub(crate) struct Load {
    pub(crate) of_thread: usize,
    pub(crate) of_node: usize,
    pub(crate) capacity: usize,
    /// `false` while messages of known sources wait in this node, which may be the ACKs of their calls.
    pub(crate) has_read_acks: bool,
}

impl Load {
    /// Estimates a count of the node from that of this thread. Calls are spread by a hash, and this needs no lock.
    fn scale(self, count: usize) -> usize {
        count * self.of_node / self.of_thread.max(1)
    }

    /// The most unconfirmed calls of one source, or of all strangers together: `ratio` times the free capacity, so that
    /// it shrinks as the node fills.
    fn share(self, ratio: usize) -> usize {
        let free = self.capacity.saturating_sub(self.of_node);
        (ratio * free).max(self.capacity / 4).max(MIN_SHARE)
    }
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Admission {
    Admit,
    /// Admit the call, and end this unconfirmed one.
    Replace(Slot),
    Refuse,
    /// Refuse the call, and blame this node.
    Shed,
    /// Send no response. A real caller retransmits, and is then preferred.
    Ignore,
}

/// The inbound calls of a thread by their source. A call is unconfirmed from its INVITE to its ACK.
pub(crate) struct CallShares {
    max_unconfirmed: usize,
    max_calls: Option<usize>,
    calls: SecondaryMap<Slot, Share>,
    counts: HashMap<ShareOwner, Counts>,
    /// The unconfirmed calls of strangers.
    strangers: Shares<(Instant, Slot)>,
    strangers_by_age: BTreeSet<(Instant, Slot)>,
    wasted_by_source: RecentMap<Source, TokenBucket>,
    wasted_by_all: TokenBucket,
    exceptions_of_sources: TokenBucket,
    exceptions_of_all: TokenBucket,
    persistent_exceptions: TokenBucket,
    hasher: RandomState,
    /// Hashes of the source and Call-ID of INVITEs that needed an exception, by which a retransmission is recognised.
    ignored: RecentMap<u64, ()>,
}

struct Share {
    owner: ShareOwner,
    /// `None` after the ACK.
    unconfirmed_since: Option<Instant>,
    is_flood: bool,
}

#[derive(Clone, Copy, Default)]
struct Counts {
    calls: usize,
    unconfirmed: usize,
}

impl CallShares {
    pub(crate) fn new(config: &EdgeConfig) -> Self {
        Self {
            max_unconfirmed: config.unconfirmed_calls_per_source,
            max_calls: config.calls_per_source,
            calls: SecondaryMap::new(),
            counts: HashMap::default(),
            strangers: Shares::default(),
            strangers_by_age: BTreeSet::new(),
            wasted_by_source: RecentMap::new(MAX_SOURCES),
            wasted_by_all: TokenBucket::default(),
            exceptions_of_sources: TokenBucket::default(),
            exceptions_of_all: TokenBucket::default(),
            persistent_exceptions: TokenBucket::default(),
            hasher: RandomState::new(),
            ignored: RecentMap::new(MAX_IGNORED),
        }
    }

    pub(crate) fn decide(
        &mut self,
        call: ShareRequest<'_>,
        load: Load,
        is_answered: impl Fn(Slot) -> bool,
        now: Instant,
    ) -> Admission {
        let owner = call.trust_level.owner(call.project, call.source);
        let counts = self.counts.get(&owner).copied().unwrap_or_default();
        let max_calls = self
            .max_calls
            .unwrap_or((load.capacity * 9 / 10).max(2 * MIN_SHARE));
        if call.trust_level != TrustLevel::Admitted && load.scale(counts.calls) >= max_calls {
            return Admission::Refuse;
        }
        if call.trust_level == TrustLevel::Stranger {
            let is_overdue = |(since, slot): &(Instant, Slot)| {
                // While its ACK may be waiting in this node, an answered call is kept for as long as a ringing one.
                now - *since
                    >= if load.has_read_acks && is_answered(*slot) {
                        MIN_WAIT
                    } else {
                        MIN_RING
                    }
            };
            return self.decide_stranger(call, load, is_overdue, now);
        }
        if load.scale(counts.unconfirmed) < load.share(2) {
            Admission::Admit
        } else if load.has_read_acks {
            Admission::Refuse
        } else {
            Admission::Shed
        }
    }

    fn decide_stranger(
        &mut self,
        call: ShareRequest<'_>,
        load: Load,
        is_overdue: impl Fn(&(Instant, Slot)) -> bool,
        now: Instant,
    ) -> Admission {
        let wasted = self.wasted_by_source.get(&call.source);
        if wasted.is_some_and(|wasted| !wasted.wait(WASTED_BY_SOURCE, now).is_zero()) {
            return Admission::Refuse;
        }
        // A source at its limit can only replace one of its own calls, so it takes nothing from others.
        if load.scale(self.strangers.count(call.source)) >= load.share(1).min(self.max_unconfirmed)
        {
            let oldest = self.strangers.oldest_of(call.source).filter(is_overdue);
            let oldest = oldest.filter(|_| self.exceptions_of_sources.take(EXCEPTIONS, now));
            return oldest.map_or(Admission::Refuse, |(_, slot)| Admission::Replace(slot));
        }
        let max_of_all = load
            .share(2)
            .min(self.max_unconfirmed + RESERVED_FOR_OTHERS);
        let has_room = load.scale(self.strangers_by_age.len()) < max_of_all;
        if has_room && self.wasted_by_all.wait(WASTED_BY_ALL, now).is_zero() {
            return Admission::Admit;
        }
        // Strangers have used up their common share, perhaps with forged sources. A few calls still get in, at the
        // expense of the source with the most calls, or else of the oldest call.
        let of_largest = self.strangers.largest().map(|(_, oldest)| oldest);
        let overdue = of_largest
            .into_iter()
            .chain(self.strangers_by_age.first().copied())
            .find(is_overdue);
        let exception = if has_room {
            Some(Admission::Admit)
        } else {
            overdue.map(|(_, slot)| Admission::Replace(slot))
        };
        let key = self.hasher.hash_one((call.source, call.sip_call_id));
        // A forger cannot open a connection, and a flood rarely retransmits. Callers that do either get a larger
        // budget.
        let is_persistent = call.has_connection || self.ignored.get(&key).is_some();
        // `entry` inserts the key.
        self.ignored.entry(key);
        let exception = exception.filter(|_| {
            if is_persistent {
                self.persistent_exceptions.take(PERSISTENT_EXCEPTIONS, now)
            } else {
                self.exceptions_of_all.take(EXCEPTIONS, now)
            }
        });
        // Nothing is retransmitted over a connection (RFC 3261 §17.1.1.2), so silence would only make that caller wait.
        exception.unwrap_or(if call.has_connection {
            Admission::Refuse
        } else {
            Admission::Ignore
        })
    }

    pub(crate) fn insert(
        &mut self,
        slot: Slot,
        project: ProjectId,
        source: Source,
        trust_level: TrustLevel,
        is_flood: bool,
        now: Instant,
    ) {
        let owner = trust_level.owner(project, source);
        self.calls.insert(
            slot,
            Share {
                owner,
                unconfirmed_since: Some(now),
                is_flood,
            },
        );
        let counts = self.counts.entry(owner).or_default();
        counts.calls += 1;
        counts.unconfirmed += 1;
        if trust_level == TrustLevel::Stranger {
            self.strangers.insert(source, (now, slot));
            self.strangers_by_age.insert((now, slot));
        }
    }

    /// Whether this is an unconfirmed call of a stranger.
    pub(crate) fn is_replaceable(&self, slot: Slot) -> bool {
        let since = self
            .calls
            .get(slot)
            .and_then(|share| share.unconfirmed_since);
        since.is_some_and(|since| self.strangers_by_age.contains(&(since, slot)))
    }

    /// Whether this is an unconfirmed call of a flood.
    pub(crate) fn is_flood(&self, slot: Slot) -> bool {
        self.calls.get(slot).is_some_and(|share| share.is_flood)
    }

    /// Notes the ACK of a call. Returns whether the call had been taken for part of a flood.
    pub(crate) fn confirm(&mut self, slot: Slot) -> bool {
        self.end_wait(slot);
        self.calls
            .get_mut(slot)
            .is_some_and(|share| std::mem::take(&mut share.is_flood))
    }

    /// Stops counting a call as unconfirmed. Returns its source if that is a stranger.
    pub(crate) fn end_wait(&mut self, slot: Slot) -> Option<Source> {
        let share = self.calls.get_mut(slot)?;
        let item = (share.unconfirmed_since.take()?, slot);
        self.counts.get_mut(&share.owner)?.unconfirmed -= 1;
        self.strangers_by_age.remove(&item);
        self.strangers
            .remove(share.owner.source, item)
            .then_some(share.owner.source)
    }

    /// Removes a call that has ended, and counts it as wasted if it is an unconfirmed call of a stranger. Returns
    /// whether the call was part of a flood.
    pub(crate) fn remove(&mut self, slot: Slot, now: Instant) -> bool {
        if let Some(stranger) = self.end_wait(slot) {
            self.wasted_by_source
                .entry(stranger)
                .take_on_credit(WASTED_BY_SOURCE, now);
            self.wasted_by_all.take_on_credit(WASTED_BY_ALL, now);
        }
        let Some(share) = self.calls.remove(slot) else {
            return false;
        };
        match self.counts.get_mut(&share.owner) {
            Some(counts) if counts.calls > 1 => counts.calls -= 1,
            Some(_) | None => drop(self.counts.remove(&share.owner)),
        }
        share.is_flood
    }
}

#[cfg(test)]
mod tests {
    use std::net::{IpAddr, Ipv4Addr};

    use slotmap::SlotMap;

    use super::TrustLevel::{Admitted, Stranger, Verified};
    use super::*;

    /// A node for 300 calls, which it answers at once.
    struct Node {
        project: ProjectId,
        shares: CallShares,
        calls: SlotMap<Slot, ()>,
        now: Instant,
    }

    impl Node {
        fn new() -> Self {
            Self {
                project: ProjectId::DEFAULT,
                shares: CallShares::new(&EdgeConfig::default()),
                calls: SlotMap::with_key(),
                now: Instant::now(),
            }
        }

        fn decide(&mut self, host: u32, trust_level: TrustLevel, has_read_acks: bool) -> Admission {
            let call = ShareRequest {
                project: self.project,
                source: IpAddr::from(Ipv4Addr::from_bits(host)).into(),
                trust_level,
                sip_call_id: b"1",
                has_connection: false,
            };
            let load = Load {
                of_thread: self.calls.len(),
                of_node: self.calls.len(),
                capacity: 300,
                has_read_acks,
            };
            self.shares.decide(call, load, |_| true, self.now)
        }

        fn call(&mut self, host: u32, trust_level: TrustLevel) -> Option<Slot> {
            let source = IpAddr::from(Ipv4Addr::from_bits(host)).into();
            match self.decide(host, trust_level, true) {
                Admission::Admit => {}
                Admission::Replace(slot) => self.end(slot),
                Admission::Refuse | Admission::Shed | Admission::Ignore => return None,
            }
            let slot = self.calls.insert(());
            self.shares
                .insert(slot, self.project, source, trust_level, false, self.now);
            Some(slot)
        }

        fn end(&mut self, slot: Slot) {
            self.shares.remove(slot, self.now);
            self.calls.remove(slot);
        }
    }

    #[test]
    fn unconfirmed_calls_of_one_source_leave_room() {
        for (trust_level, share) in [(Stranger, 150), (Verified, 200), (Admitted, 200)] {
            let mut node = Node::new();
            assert_eq!(
                (0..300).filter_map(|_| node.call(1, trust_level)).count(),
                share
            );
            assert!(node.call(2, Stranger).is_some());
        }
    }

    #[test]
    fn carrier_is_not_blamed_for_unread_acks() {
        let mut node = Node::new();
        while node.call(1, Admitted).is_some() {}
        assert_eq!(node.decide(1, Admitted, true), Admission::Refuse);
        assert_eq!(node.decide(1, Admitted, false), Admission::Shed);
    }

    #[test]
    fn only_an_admitted_source_may_fill_the_node() {
        for (trust_level, share) in [(Verified, 270), (Admitted, 300)] {
            let mut node = Node::new();
            let confirmed = |_| {
                node.call(1, trust_level)
                    .map(|slot| node.shares.confirm(slot))
            };
            assert_eq!((0..300).filter_map(confirmed).count(), share);
        }
    }

    #[test]
    fn retransmitted_invite_passes_a_flood_of_forged_sources() {
        let mut node = Node::new();
        assert_eq!(
            (10..5000)
                .filter_map(|host| node.call(host, Stranger))
                .count(),
            200
        );
        node.now += MIN_WAIT;
        assert_eq!(
            (5000..9000)
                .filter_map(|host| node.call(host, Stranger))
                .count(),
            20
        );
        assert!(node.call(1, Stranger).is_none());
        assert!(node.call(1, Stranger).is_some());
        assert_eq!(node.calls.len(), 200);
    }

    #[test]
    fn forged_invites_do_not_keep_the_share_of_an_address() {
        let mut node = Node::new();
        while node.call(1, Stranger).is_some() {}
        node.now += MIN_WAIT;
        assert!(node.call(1, Stranger).is_some());
    }

    #[test]
    fn cancelled_calls_use_up_the_share() {
        let mut node = Node::new();
        assert_eq!(
            (0..2000)
                .filter_map(|_| node.call(1, Stranger).map(|slot| node.end(slot)))
                .count(),
            1200
        );
        assert!(node.shares.counts.is_empty());
        assert!(node.call(2, Stranger).is_some());
    }

    #[test]
    fn only_a_carrier_has_a_share_in_each_project() {
        for trust_level in [Stranger, Verified, Admitted] {
            let mut node = Node::new();
            node.project = ProjectId::from_random(1);
            while node.call(1, trust_level).is_some() {}
            node.project = ProjectId::from_random(2);
            assert_eq!(node.call(1, trust_level).is_some(), trust_level == Admitted);
        }
    }
}
