//! Makes one page from the answers of all databases.

use std::collections::{BTreeMap, BTreeSet, HashMap, HashSet};

use tandem_model::Timestamp;
use tandem_wire::internal as wire;

use super::Source;
use super::cursor::FeedCursor;
use super::version::{FeedItem, Version};

const EXPIRED: &str = "call records were deleted before this cursor reached them: read the feed more often, or keep records longer and raise records.max_bytes";
const UNRELATED: &str = "the cursor is from another cluster, or all its databases were replaced: the feed starts again at the oldest record";
const REPLACED: &str = "a database was replaced during this request: read the feed again";
const BACKFILLING: &str =
    "earlier call records are still being added to the feed: read it again later";

/// One page of the feed.
#[derive(Debug)]
pub struct FeedPage {
    /// Each call is there at most once.
    pub items: Vec<FeedItem>,
    /// The position after these items.
    pub cursor: FeedCursor,
    /// Whether to ask for the next page at once. A page of nothing but copies is empty, and may still have more.
    pub has_more: bool,
    /// The members that have not answered, or whose release has no feed.
    pub missing_nodes: BTreeSet<u64>,
    /// Why calls may be missing for now. Later pages deliver them.
    pub problems: Vec<String>,
    /// Why calls may be missing for good. Only one page reports each loss.
    pub losses: Vec<String>,
}

/// The answers of the first round.
#[derive(Clone, Default)]
pub(crate) struct Listings {
    pub(crate) answered: BTreeMap<Source, wire::FeedListing>,
    /// The databases that exist, but cannot be read now.
    pub(crate) absent: BTreeSet<Source>,
    pub(crate) missing_nodes: BTreeSet<u64>,
    pub(crate) problems: BTreeSet<String>,
}

impl Listings {
    /// Counts a database as absent if it has not answered the second round too. Returns whether all have.
    pub(crate) fn keep_repliers(&mut self, replies: &[wire::FeedVersionsReply]) -> bool {
        let asked = self.answered.len();
        self.answered.retain(|source, listing| {
            let reply = replies.iter().find(|reply| reply.node_id == *source);
            if reply.is_some_and(|reply| reply.feed_id == listing.feed_id) {
                return true;
            }
            self.problems.extend(reply.map(|_| REPLACED.to_owned()));
            self.absent.insert(*source);
            false
        });
        self.answered.len() == asked
    }
}

/// A page between its two rounds.
pub(crate) struct Merge {
    cursor: FeedCursor,
    listings: Listings,
    /// The changes that the page passes, the oldest first.
    changes: Vec<(Source, wire::FeedChange)>,
    calls: HashSet<wire::RecordKey>,
    has_more: bool,
    losses: BTreeSet<&'static str>,
}

impl Merge {
    /// Chooses up to `limit` calls. `listings` must answer the request of this cursor with this limit.
    pub(crate) fn new(asked: &FeedCursor, listings: Listings, limit: usize) -> Self {
        let mut merge = Self {
            cursor: asked.clone(),
            listings,
            changes: Vec::new(),
            calls: HashSet::new(),
            has_more: false,
            losses: BTreeSet::new(),
        };
        if !merge
            .cursor
            .align(&merge.listings.answered, &merge.listings.absent)
        {
            merge.losses.insert(UNRELATED);
        }
        let mut changes = Vec::new();
        for (&source, listing) in &mut merge.listings.answered {
            if merge.cursor.note_expiry(source, listing) {
                merge.losses.insert(EXPIRED);
            }
            if listing.is_backfilling {
                merge.listings.problems.insert(BACKFILLING.to_owned());
            }
            // A database that was replaced or has gone back was asked for the wrong position.
            if merge.cursor.after(source) != asked.after(source) {
                merge.has_more = true;
                continue;
            }
            merge.has_more |= listing.changes.len() >= limit;
            changes.extend(listing.changes.drain(..).map(|change| (source, change)));
        }
        merge.choose(changes, limit);
        merge
    }

    /// A full page still passes the copies of its calls, up to each database's first other call.
    fn choose(&mut self, mut changes: Vec<(Source, wire::FeedChange)>, limit: usize) {
        changes.sort_by_key(|(_, change)| change.position);
        let mut stopped = BTreeSet::new();
        for (source, change) in changes {
            let call = key(&change);
            if self.calls.len() >= limit && !self.calls.contains(&call) {
                stopped.insert(source);
            }
            if !stopped.contains(&source) {
                self.calls.insert(call);
                self.changes.push((source, change));
            }
        }
        self.has_more |= !stopped.is_empty();
    }

    /// The calls to ask for in the second round.
    pub(crate) fn calls(&self) -> Vec<wire::RecordKey> {
        self.calls.iter().cloned().collect()
    }

    /// `replies` must come from all databases that have answered the first round, which began at `asked_at`.
    pub(crate) fn finish(
        mut self,
        replies: &[wire::FeedVersionsReply],
        asked_at: Timestamp,
        oldest_kept: Timestamp,
    ) -> FeedPage {
        let items = self.items(&versions_by_call(replies, oldest_kept));
        for (source, change) in &self.changes {
            self.cursor.advance(*source, change.position);
        }
        self.has_more |= self.cursor.end_page(&self.listings.absent, oldest_kept);
        if !self.has_more && self.listings.absent.is_empty() && self.listings.problems.is_empty() {
            self.cursor.set_complete(asked_at);
        }
        FeedPage {
            items,
            cursor: self.cursor,
            has_more: self.has_more,
            missing_nodes: self.listings.missing_nodes,
            problems: self.listings.problems.into_iter().collect(),
            losses: self.losses.into_iter().map(str::to_owned).collect(),
        }
    }

    fn items(&mut self, versions: &HashMap<wire::RecordKey, Vec<Version>>) -> Vec<FeedItem> {
        let mut items = Vec::new();
        let mut delivered = HashSet::new();
        for (source, change) in &self.changes {
            let Some(versions) = versions.get(&key(change)) else {
                if !self.cursor.has_seen(*source, change.position)
                    && self.cursor.awaits(change.ended_unix_nanos)
                {
                    self.losses.insert(EXPIRED);
                }
                continue;
            };
            if let Some(best) = self.version_to_deliver(*source, change.position, versions)
                && delivered.insert(key(change))
            {
                items.push(best.item.clone());
            }
        }
        items
    }

    /// The best version of a changed call; `None` if the reader has it, or will get it with a later change.
    fn version_to_deliver<'a>(
        &self,
        source: Source,
        position: u64,
        versions: &'a [Version],
    ) -> Option<&'a Version> {
        let best = versions.iter().max_by_key(|&version| &version.rank)?;
        let changed = versions
            .iter()
            .find(|version| version.source == source && version.position == position)?;
        let is_seen = |version: &Version| {
            version.rank == best.rank && self.cursor.has_seen(version.source, version.position)
        };
        // If this database has or had another version, the reader may have got that one last.
        let is_mere_copy = changed.rank == best.rank && !changed.is_replacement;
        let is_known = is_seen(changed) || (is_mere_copy && versions.iter().any(is_seen));
        (!is_known).then_some(best)
    }
}

fn versions_by_call(
    replies: &[wire::FeedVersionsReply],
    oldest_kept: Timestamp,
) -> HashMap<wire::RecordKey, Vec<Version>> {
    let mut versions = HashMap::<_, Vec<_>>::new();
    for reply in replies {
        for stored in &reply.versions {
            if let Some(call) = &stored.call
                && let Some(version) = Version::from_wire(reply.node_id, stored)
                && !version.has_expired(oldest_kept)
            {
                versions.entry(call.clone()).or_default().push(version);
            }
        }
    }
    versions
}

fn key(change: &wire::FeedChange) -> wire::RecordKey {
    wire::RecordKey {
        started_unix_nanos: change.started_unix_nanos,
        call_id: change.call_id.clone(),
    }
}
