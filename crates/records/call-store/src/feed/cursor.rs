//! The position of a reader in every database.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use serde::{Deserialize, Serialize};
use tandem_model::{ProjectScope, Timestamp};
use tandem_wire::internal as wire;

use super::Source;
use crate::config::DAY;

/// A record that a database gets this long after the call's end is a copy. Failover reports an end within a day.
const MAX_REPORT_DELAY: Duration = DAY.saturating_mul(2);
/// How far a reader goes back in a database whose positions and clock have both gone back: five minutes.
const REWIND_MICROS: u64 = 300_000_000;

/// The position of a reader of the feed. It is valid at every node, and has one entry for each member.
///
/// A cursor grants nothing, so a forged one only makes its own reader skip or repeat calls.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct FeedCursor {
    /// `None` for all projects.
    #[serde(rename = "p")]
    project: Option<String>,
    #[serde(rename = "d")]
    positions: BTreeMap<Source, Position>,
    /// Calls that ended before this time, in Unix nanoseconds, had expired when the reader began. `None` until then.
    #[serde(rename = "o")]
    oldest_end: Option<u64>,
    /// In Unix nanoseconds.
    #[serde(rename = "c")]
    complete_at: Option<u64>,
}

/// A reader's progress in one database. `confirmed <= after <= seen`.
#[derive(Clone, Copy, Default, PartialEq, Eq, Debug, Serialize, Deserialize)]
struct Position {
    #[serde(rename = "i")]
    feed_id: u64,
    /// The changes up to here were compared with the versions of all other databases.
    #[serde(rename = "c")]
    confirmed: u64,
    /// The next page begins after this position.
    #[serde(rename = "a")]
    after: u64,
    /// The reader has got the changes up to here, or better versions of their calls.
    #[serde(rename = "s")]
    seen: u64,
    /// The expiry of the changes up to here needs no further report.
    #[serde(rename = "e")]
    expired: u64,
    /// Whether the last page was made without this database, although the reader has calls from it.
    #[serde(rename = "m")]
    was_missed: bool,
}

impl FeedCursor {
    /// A cursor before the oldest record of these projects.
    #[must_use]
    pub fn new(projects: ProjectScope) -> Self {
        Self {
            project: project_field(projects),
            positions: BTreeMap::new(),
            oldest_end: None,
            complete_at: None,
        }
    }

    /// Whether the cursor was made for these projects. With others, it would skip calls.
    #[must_use]
    pub fn is_for(&self, projects: ProjectScope) -> bool {
        self.project == project_field(projects)
    }

    /// When the reader last had everything that all databases held; `None` if it never has.
    #[must_use]
    pub fn complete_at(&self) -> Option<Timestamp> {
        self.complete_at.map(|unix_nanos| Timestamp { unix_nanos })
    }

    /// The first round of the next page. The projects are a parameter, because the cursor comes from the client.
    pub(crate) fn request(&self, projects: ProjectScope, limit: usize) -> wire::FeedChangesRequest {
        wire::FeedChangesRequest {
            project: project_field(projects),
            after: self
                .positions
                .iter()
                .map(|(source, position)| (*source, position.after))
                .collect(),
            limit: limit as u32,
        }
    }

    pub(super) fn after(&self, source: Source) -> u64 {
        self.positions
            .get(&source)
            .map_or(0, |position| position.after)
    }

    /// Keeps a position for exactly the databases that exist now. Returns `false` if the cursor knew only other ones.
    pub(super) fn align(
        &mut self,
        listings: &BTreeMap<Source, wire::FeedListing>,
        absent: &BTreeSet<Source>,
    ) -> bool {
        let former = self.positions.clone();
        self.positions.retain(|source, _| absent.contains(source));
        let mut is_related = former.is_empty() || !self.positions.is_empty();
        for (source, listing) in listings {
            // A database keeps its positions if its node gets another id.
            let known = former
                .get(source)
                .into_iter()
                .chain(former.values())
                .find(|position| position.feed_id == listing.feed_id);
            is_related |= known.is_some();
            let mut position = known.copied().unwrap_or_default();
            position.feed_id = listing.feed_id;
            if position.seen > listing.head {
                position.rewind(listing.head.saturating_sub(REWIND_MICROS));
            }
            self.positions.insert(*source, position);
        }
        is_related
    }

    /// Position 0 means that a change has none yet.
    pub(super) fn has_seen(&self, source: Source, position: u64) -> bool {
        self.positions
            .get(&source)
            .is_some_and(|own| (1..=own.seen).contains(&position))
    }

    /// Whether it is a loss if an unread record with this end has expired. It is none for a new reader, nor for the copy
    /// that a repair has made of an old record.
    pub(super) fn awaits(&self, ended_nanos: u64) -> bool {
        let reported_until = self
            .complete_at()
            .unwrap_or_default()
            .saturating_sub(MAX_REPORT_DELAY);
        self.oldest_end
            .is_some_and(|oldest| ended_nanos > oldest.max(reported_until.unix_nanos))
    }

    /// Returns whether the database has deleted unread calls since the last page.
    pub(super) fn note_expiry(&mut self, source: Source, listing: &wire::FeedListing) -> bool {
        let position = self.positions.entry(source).or_default();
        let is_unread = listing.expired_position > position.seen.max(position.expired);
        position.expired = listing.expired_position;
        is_unread && self.awaits(listing.expired_ended_unix_nanos)
    }

    pub(super) fn advance(&mut self, source: Source, to: u64) {
        let position = self.positions.entry(source).or_default();
        position.after = to;
        position.seen = position.seen.max(to);
    }

    /// Ends a page, and returns whether changes must be read again.
    ///
    /// While a database is absent, a worse version of one of its calls can pass for the best. So when it returns, the
    /// changes of that time are compared again, and the reader gets the better version back.
    pub(super) fn end_page(&mut self, absent: &BTreeSet<Source>, oldest_kept: Timestamp) -> bool {
        self.oldest_end.get_or_insert(oldest_kept.unix_nanos);
        let mut has_returned = false;
        for (source, position) in &mut self.positions {
            has_returned |= position.was_missed && !absent.contains(source);
            position.was_missed = absent.contains(source) && position.seen > 0;
        }
        let misses_any = self.positions.values().any(|position| position.was_missed);
        for position in self.positions.values_mut() {
            if has_returned {
                position.after = position.confirmed;
            } else if !misses_any {
                position.confirmed = position.after;
            }
        }
        has_returned
    }

    pub(super) fn set_complete(&mut self, now: Timestamp) {
        self.complete_at = Some(now.unix_nanos);
    }
}

impl Position {
    fn rewind(&mut self, to: u64) {
        self.confirmed = self.confirmed.min(to);
        self.after = self.after.min(to);
        self.seen = to;
    }
}

fn project_field(projects: ProjectScope) -> Option<String> {
    match projects {
        ProjectScope::One(project) => Some(project.to_field()),
        ProjectScope::All => None,
    }
}
