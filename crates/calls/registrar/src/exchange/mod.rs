//! Shares the records of accounts with a bounded number of nodes.
//!
//! A *record* has the bindings, calls and waiting messages of one account, and belongs to a *shard*, a fixed part of
//! all accounts. Each shard has two *homes* in each region: the nodes that keep its records. A node sends its own
//! changes to all homes. A node that needs a record *wants* it (a `Watch`, unrelated to SIP's) from the homes of
//! its region, which answer with their copy and then pass on each change. So no look-up leaves its region, and nodes
//! without changes send nothing.
//!
//! ```text
//! REGISTER ─► gateway ─┬─► homes in its region ─► nodes that want the record
//!                      └─► homes in each other region ─► nodes that want the record
//! ```

mod homes;
mod link;
mod want;

use std::collections::BTreeMap;
use std::ops::Range;
use std::time::Duration;

use tandem_model::{AccountId, Timestamp};

pub use homes::{Member, MemberState};
pub use want::Lookup;

use crate::location::shard_of;
use crate::time::after;
use crate::{Directory, LocationService, Record, SHARDS};
use homes::Homes;
use link::Link;
use want::Watch;

/// The most records of a batch: some 60 kB.
const BATCH_RECORDS: usize = 256;
/// The search for the records of a batch ends with the shard in which it has seen this many.
const SCANNED_RECORDS: usize = 2048;
/// How long a change counts as recent. Its writer may fail in this time before all homes have it.
const RECENT: Duration = Duration::from_secs(60);
/// How often a node checks whether an account that it wants still has a phone or a call there.
const SERVED_CHECK: Duration = Duration::from_secs(60);

/// A message from one node to another.
#[derive(Clone, Debug)]
pub struct Batch {
    /// The sender.
    pub node: u64,
    /// Differs after each start of the sender.
    pub process: u64,
    /// Grows with each batch for this receiver.
    pub sequence: u64,
    pub records: Vec<(AccountId, Record)>,
    /// The accounts whose records the sender wants now, and with each change.
    pub wanted: Vec<AccountId>,
    pub unwanted: Vec<AccountId>,
}

/// The reply to a [`Batch`].
#[derive(Clone, Debug)]
pub struct BatchReply {
    /// Differs after each start of the replying node.
    pub process: u64,
    /// The wanted records that the node has.
    pub records: Vec<(AccountId, Record)>,
}

/// A batch has come from a node that is not among the members. It must be sent again later.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct UnknownSender;

/// One node's part in the exchange. Each method must get the same [`LocationService`].
pub struct Exchange {
    node: u64,
    members: Vec<Member>,
    homes: Homes,
    /// One for each other member.
    links: BTreeMap<u64, Link>,
    shards: Vec<Shard>,
    /// The shards that [`Self::advance`] has yet to repair since a node has gone away or restarted.
    unrepaired: Range<usize>,
}

#[derive(Default)]
struct Shard {
    wants: BTreeMap<AccountId, Watch>,
    /// The time of each record's last change, while that is recent.
    changed_at: BTreeMap<AccountId, Timestamp>,
}

impl Exchange {
    /// The exchange of a node that is alone, until [`Self::set_members`].
    #[must_use]
    pub fn new(locations: &LocationService) -> Self {
        Self {
            node: locations.node(),
            members: Vec::new(),
            homes: Homes::among(&[]),
            links: BTreeMap::new(),
            shards: (0..SHARDS).map(|_| Shard::default()).collect(),
            unrepaired: 0..0,
        }
    }

    /// Chooses the homes among these members, which include this node, and queues the records for new homes. Returns
    /// whether the members have changed.
    pub fn set_members(&mut self, members: Vec<Member>, locations: &mut LocationService) -> bool {
        if members == self.members {
            return false;
        }
        let own = members.iter().find(|member| member.node == self.node);
        let mut former_links = std::mem::take(&mut self.links);
        for member in members.iter().filter(|member| member.node != self.node) {
            let mut link = former_links.remove(&member.node).unwrap_or_else(Link::new);
            let is_regional = own.is_some_and(|own| own.region == member.region);
            if link.update(member.state, is_regional) {
                self.unrepaired = 0..SHARDS;
            }
            if !link.is_away() {
                locations.forget_lost_node(member.node);
            }
            self.links.insert(member.node, link);
        }
        for removed in former_links.into_keys() {
            locations.forget_lost_node(removed);
        }
        let former_homes = std::mem::replace(&mut self.homes, Homes::among(&members));
        for (node, link) in &mut self.links {
            let is_new = |shard: &usize| {
                self.homes.includes(*shard, *node) && !former_homes.includes(*shard, *node)
            };
            (0..SHARDS)
                .filter(is_new)
                .for_each(|shard| link.send_shard(shard));
        }
        self.members = members;
        true
    }

    /// Whether a node is this one, or a member that is not away.
    #[must_use]
    pub fn can_reach(&self, node: u64) -> bool {
        node == self.node || self.links.get(&node).is_some_and(|link| !link.is_away())
    }

    /// Asks the homes of this region for a record, and keeps it current for `duration`. Call it again to learn the
    /// progress. The records of accounts with a phone or a call at this node stay current anyway.
    pub fn look_up(&mut self, id: &AccountId, duration: Duration, now: Timestamp) -> Lookup {
        if self.links.is_empty() {
            return Lookup::Done;
        }
        let shard = shard_of(id);
        let homes = self
            .links
            .iter_mut()
            .filter(|(node, link)| link.is_regional() && self.homes.includes(shard, **node));
        let wants = &mut self.shards[shard].wants;
        let is_new = !wants.contains_key(id);
        let want = wants.entry(id.clone()).or_insert_with(|| Watch::new(now));
        want.extend(duration, now);
        let mut expects_more = false;
        for (node, link) in homes {
            if is_new {
                link.send_interest(id);
            }
            expects_more |= !link.is_failing() && !want.has_answer_of(*node);
        }
        want.progress(expects_more, self.homes.includes(shard, self.node), now)
    }

    /// Queues some of this node's own changes, and repairs a shard after a failure. Returns whether work is left. It
    /// works in steps, so that the caller can release its lock in between.
    pub fn advance(&mut self, locations: &mut LocationService, now: Timestamp) -> bool {
        if let Some(shard) = self.unrepaired.next() {
            self.repair(shard, locations);
        }
        for _ in 0..BATCH_RECORDS {
            let Some(id) = locations.pop_written() else {
                return !self.unrepaired.is_empty();
            };
            self.spread(&id, None, locations, now);
        }
        true
    }

    /// The nodes for which [`Self::next_batch`] has a batch.
    pub fn due_nodes(&self) -> impl Iterator<Item = u64> {
        let due = self.links.iter().filter(|(_, link)| link.is_due());
        due.map(|(node, _)| *node)
    }

    /// The next batch for a node. [`Self::handle_reply`] or [`Self::handle_failure`] must follow before there is another.
    pub fn next_batch(&mut self, node: u64, locations: &LocationService) -> Option<Batch> {
        let mut link = self.links.remove(&node)?;
        let batch = link
            .is_due()
            .then(|| self.compose(node, &mut link, locations));
        self.links.insert(node, link);
        batch
    }

    /// Merges a batch of another node.
    ///
    /// # Errors
    /// [`UnknownSender`].
    pub fn handle_batch(
        &mut self,
        batch: Batch,
        locations: &mut LocationService,
        directory: &impl Directory,
        now: Timestamp,
    ) -> Result<BatchReply, UnknownSender> {
        let link = self.links.get_mut(&batch.node).ok_or(UnknownSender)?;
        if link.hear(batch.process) {
            self.unrepaired = 0..SHARDS;
        }
        link.receive_interests(batch.sequence, &batch.wanted, &batch.unwanted);
        self.handle_records(batch.node, batch.records, locations, directory, now);
        Ok(BatchReply {
            process: locations.cursor().process,
            records: batch
                .wanted
                .iter()
                .filter_map(|id| locations.copy_of(id))
                .collect(),
        })
    }

    /// Handles the reply to the last batch for a node.
    pub fn handle_reply(
        &mut self,
        node: u64,
        reply: BatchReply,
        locations: &mut LocationService,
        directory: &impl Directory,
        now: Timestamp,
    ) {
        let Some(link) = self.links.get_mut(&node) else {
            return;
        };
        if link.hear(reply.process) {
            self.unrepaired = 0..SHARDS;
        }
        for id in link.finish_batch() {
            // If an interest is queued again, the reply was to the end of an earlier subscription.
            if !link.has_unsent_interest(&id)
                && let Some(want) = self.shards[shard_of(&id)].wants.get_mut(&id)
            {
                want.note_answer(node);
            }
        }
        self.handle_records(node, reply.records, locations, directory, now);
    }

    /// The last batch for a node got no reply. Its contents are queued again, and look-ups no longer wait for the node.
    pub fn handle_failure(&mut self, node: u64) {
        if let Some(link) = self.links.get_mut(&node) {
            link.fail_batch();
        }
    }

    /// Merges records of another node, and passes their changes on within this region.
    fn handle_records(
        &mut self,
        sender: u64,
        records: Vec<(AccountId, Record)>,
        locations: &mut LocationService,
        directory: &impl Directory,
        now: Timestamp,
    ) {
        for (id, record) in records {
            if locations.merge(&id, record, directory) {
                self.spread(&id, Some(sender), locations, now);
            }
        }
    }

    /// Ends the subscriptions of a shard that are over, and drops the records that this node no longer needs. Call it
    /// after each [`LocationService::sweep`].
    pub fn sweep(&mut self, shard: usize, locations: &mut LocationService, now: Timestamp) {
        let Shard { wants, changed_at } = &mut self.shards[shard];
        changed_at.retain(|_, at| now < after(*at, RECENT));
        wants.retain(|id, want| {
            if want.is_over(now) && locations.serves(id) {
                want.extend(SERVED_CHECK, now);
            }
            if !want.is_over(now) {
                return true;
            }
            for (node, link) in &mut self.links {
                if want.has_answer_of(*node)
                    || (link.is_regional() && self.homes.includes(shard, *node))
                {
                    link.send_interest(id);
                }
            }
            false
        });
        if !self.links.is_empty() && !self.homes.includes(shard, self.node) {
            self.drop_unneeded(shard, locations, now);
        }
    }

    /// Drops copies that nobody keeps current: one of them could bring back a binding whose removal is long forgotten.
    fn drop_unneeded(&mut self, shard: usize, locations: &mut LocationService, now: Timestamp) {
        let Shard { wants, changed_at } = &self.shards[shard];
        let is_needed = |id: &AccountId, record: &Record| {
            wants.contains_key(id)
                || changed_at.contains_key(id)
                || self.is_stranded(record)
                || self.links.values().any(|link| link.is_sending(id, shard))
        };
        let records = locations.records(shard);
        let unneeded = records.filter(|(id, record)| !is_needed(id, record));
        for id in unneeded.map(|(id, _)| id.clone()).collect::<Vec<_>>() {
            // A restart has kept the binding of this phone, but not the subscription.
            if locations.serves(&id) {
                self.look_up(&id, SERVED_CHECK, now);
            } else {
                locations.forget(&id);
            }
        }
    }

    /// Queues a changed record. `sender` is `None` for a change that this node has made itself.
    fn spread(
        &mut self,
        id: &AccountId,
        sender: Option<u64>,
        locations: &LocationService,
        now: Timestamp,
    ) {
        if self.links.is_empty() {
            return;
        }
        let shard = shard_of(id);
        self.shards[shard].changed_at.insert(id.clone(), now);
        if locations.serves(id) {
            self.look_up(id, SERVED_CHECK, now);
        }
        let is_for_region = locations
            .record(id)
            .is_some_and(|record| self.is_for_region(shard, record));
        for (node, link) in &mut self.links {
            // Changes by other nodes are passed on to the homes of this region, in case the writer has chosen other
            // ones.
            let is_home =
                self.homes.includes(shard, *node) && (sender.is_none() || link.is_regional());
            let is_concerned = is_home || link.watches(id) || (is_for_region && link.is_regional());
            if is_concerned && sender != Some(*node) {
                link.send_record(id);
            }
        }
    }

    /// Does the work of a failed node in one shard: its last changes may have reached only some of their homes, and its
    /// phones may turn to any other gateway.
    fn repair(&mut self, shard: usize, locations: &mut LocationService) {
        for (node, link) in &mut self.links {
            if link.is_away() {
                locations.handle_node_lost(*node, shard);
            } else if self.homes.includes(shard, *node) {
                let recent = self.shards[shard].changed_at.keys();
                recent.for_each(|id| link.send_record(id));
            }
        }
        for (id, record) in locations.records(shard) {
            if self.is_for_region(shard, record) {
                let regional = self.links.values_mut().filter(|link| link.is_regional());
                regional.for_each(|link| link.send_record(id));
            }
        }
    }

    fn compose(&self, node: u64, link: &mut Link, locations: &LocationService) -> Batch {
        let mut scanned = 0;
        while scanned < SCANNED_RECORDS
            && let Some(shard) = link.pop_shard(BATCH_RECORDS)
        {
            scanned += self.queue_shard(shard, node, link, locations);
        }
        let (sequence, contents) = link.begin_batch(BATCH_RECORDS);
        let is_wanted = |id: &AccountId| self.shards[shard_of(id)].wants.contains_key(id);
        let (wanted, unwanted) = contents.interests.into_iter().partition(is_wanted);
        Batch {
            node: self.node,
            process: locations.cursor().process,
            sequence,
            records: contents
                .records
                .iter()
                .filter_map(|id| locations.copy_of(id))
                .collect(),
            wanted,
            unwanted,
        }
    }

    /// Queues everything of a shard that concerns a node. Returns the number of records that it has examined.
    fn queue_shard(
        &self,
        shard: usize,
        node: u64,
        link: &mut Link,
        locations: &LocationService,
    ) -> usize {
        let is_home = self.homes.includes(shard, node);
        if is_home && link.is_regional() {
            let wants = self.shards[shard].wants.keys();
            wants.for_each(|id| link.send_interest(id));
        }
        let mut scanned = 0;
        for (id, record) in locations.records(shard) {
            scanned += 1;
            // A gateway that has lost its disk learns here whose NAT it must keep open.
            let is_concerned = is_home || link.watches(id) || record.is_registered_at(node);
            if is_concerned || (link.is_regional() && self.is_for_region(shard, record)) {
                link.send_record(id);
            }
        }
        scanned
    }

    /// Whether this node must give a record to all nodes of its region. A keep-alive names no account, so the gateway that
    /// gets one from a stranded phone could not ask for the record.
    fn is_for_region(&self, shard: usize, record: &Record) -> bool {
        self.homes.includes(shard, self.node) && self.is_stranded(record)
    }

    /// Whether the account has a *stranded* phone: one behind NAT whose gateway is away.
    fn is_stranded(&self, record: &Record) -> bool {
        record.bindings.iter().any(|binding| {
            !binding.is_removed
                && binding.is_behind_nat()
                && self.links.get(&binding.node).is_some_and(Link::is_away)
        })
    }
}
