//! Makes a call count once in the statistics, although several nodes have written a record of it.
//!
//! Each database lists the calls that may have such *duplicates* (`database/duplicates.rs`). Its node reads their records from all
//! databases, and sends the best one to those that have a duplicate. They replace it, and take it out of their statistics.
//! A call stays listed until every member has answered, and none can write another record of it.

use std::collections::{BTreeMap, HashMap, HashSet};
use std::sync::Arc;
use std::time::Duration;

use futures::future::join_all;
use prost::Message as _;
use tandem_model::Residency;
use tandem_tasks::coarse_sleep;
use tandem_wire::internal as wire;
use tandem_wire::internal::record_entry::Change;

use super::feed::CallFeed;
use super::replicator::Replicator;
use super::service::unfinished_here;
use crate::codec;
use crate::database::duplicates::{Precedence, checked_entry, unchecked};
use crate::sql::Sql;

const CHECK_INTERVAL: Duration = Duration::from_secs(5);
/// The most calls of one check. The records of one reply then have about 500 kB.
const PAGE_CALLS: usize = 500;

/// Runs until it is aborted.
pub(super) async fn remove_duplicates(replicator: Arc<Replicator>) {
    let mut after = wire::RecordKey::default();
    loop {
        coarse_sleep(CHECK_INTERVAL).await;
        let read = move |sql: &mut dyn Sql| unchecked(sql, &after, PAGE_CALLS);
        // The applier reports a database that cannot be read.
        let calls = replicator
            .store()
            .read_local_now(read)
            .await
            .unwrap_or_default();
        after = calls.get(PAGE_CALLS - 1).cloned().unwrap_or_default();
        // Without the log, this node would seem to be the only member.
        if calls.is_empty() || !replicator.peers.nodes().plane().has_log() {
            continue;
        }
        let checked: Vec<_> = check(&replicator, calls)
            .await
            .into_iter()
            .map(checked_entry)
            .collect();
        if !checked.is_empty()
            && let Err(error) = replicator.copies.keep(checked).await
        {
            tracing::debug!(%error, "calls will be checked for duplicates again");
        }
    }
}

/// Replaces the duplicates of these calls in all databases that answer. Returns the calls that need no further check.
async fn check(replicator: &Replicator, calls: Vec<wire::RecordKey>) -> Vec<wire::RecordKey> {
    let peers = &replicator.peers;
    // Asked first, so that the replies below have the records of all other calls.
    let (here, elsewhere) = tokio::join!(
        unfinished_here(peers, calls.clone()),
        peers.unfinished_at_others(&calls)
    );
    let request = wire::KnownCalls { calls };
    let feed = CallFeed::from_store(peers.store().clone());
    let (own, mut others) = tokio::join!(
        feed.own_versions(&request.calls),
        peers.feed_versions(&request, |_| true)
    );
    let has_all_replies = own.is_ok() && others.missing_nodes.is_empty();
    others.replies.extend(own);
    let sends: Vec<_> = corrections(&others.replies)
        .into_iter()
        .map(|(node, entries)| send(replicator, node, entries))
        .collect();
    let is_sent = join_all(sends).await.into_iter().all(|is_stored| is_stored);
    let Some(elsewhere) = elsewhere.filter(|_| has_all_replies && is_sent) else {
        return Vec::new();
    };
    let unfinished: HashSet<_> = here
        .into_iter()
        .chain(elsewhere)
        .map(|key| key.call_id)
        .collect();
    let mut checked = request.calls;
    checked.retain(|key| !unfinished.contains(&key.call_id));
    checked
}

/// Returns whether the node has stored those entries that its region may have.
async fn send(replicator: &Replicator, node: u64, mut entries: Vec<wire::RecordEntry>) -> bool {
    let is_own = node == replicator.peers.nodes().plane().node_id();
    let region = if is_own {
        replicator.peers.nodes().here().region
    } else {
        replicator
            .candidates()
            .get(node)
            .and_then(|member| member.region.clone())
    };
    entries.retain(|entry| {
        Residency::from_names(&entry.residency)
            .is_ok_and(|residency| residency.allows(region.as_ref()))
    });
    if entries.is_empty() {
        return true;
    }
    tracing::debug!(
        node,
        calls = entries.len(),
        "duplicate records are replaced"
    );
    if is_own {
        replicator.copies.keep(entries).await.is_ok()
    } else {
        replicator.peers.copy(node, entries).await.is_ok()
    }
}

/// The record of a call in the database of one node.
struct Held<'a> {
    node: u64,
    writer: &'a wire::RecordWriter,
    record: wire::StoredRecord,
    precedence: Precedence,
}

impl<'a> Held<'a> {
    /// `None` for a tombstone, and for a malformed record.
    fn new(node: u64, version: &'a wire::FeedVersion) -> Option<Self> {
        let encoded = version.record.clone()?;
        let writer = version.writer.as_ref()?;
        let record = wire::StoredRecord::decode(encoded.clone()).ok()?;
        Some(Self {
            node,
            writer,
            precedence: Precedence::new(&codec::record::decode(&record)?, encoded, writer.origin),
            record,
        })
    }

    /// The entry that replaces a duplicate. It adds nothing to the statistics: the receiver may have its origin's rows,
    /// which count the call already, and of several copies of a row the highest is used.
    fn entry(&self) -> wire::RecordEntry {
        let details = self.record.details.as_ref();
        wire::RecordEntry {
            writer: Some(self.writer.clone()),
            residency: details
                .map(|details| details.residency.clone())
                .unwrap_or_default(),
            is_repair: true,
            change: Some(Change::Ended(self.record.clone())),
            ..wire::RecordEntry::default()
        }
    }
}

/// For each node, the best records of the calls that it has from another origin.
fn corrections(replies: &[wire::FeedVersionsReply]) -> BTreeMap<u64, Vec<wire::RecordEntry>> {
    let mut by_call = HashMap::<_, Vec<_>>::new();
    for reply in replies {
        let admitted = reply.versions.iter().filter(|version| !version.is_refused);
        for held in admitted.filter_map(|version| Held::new(reply.node_id, version)) {
            by_call
                .entry((held.record.started_unix_nanos, held.record.call_id.clone()))
                .or_default()
                .push(held);
        }
    }
    let mut corrections = BTreeMap::<_, Vec<_>>::new();
    for records in by_call.values() {
        let Some(best) = records.iter().max_by_key(|&held| &held.precedence) else {
            continue;
        };
        for duplicate in records
            .iter()
            .filter(|held| held.writer.origin != best.writer.origin)
        {
            corrections
                .entry(duplicate.node)
                .or_default()
                .push(best.entry());
        }
    }
    corrections
}
