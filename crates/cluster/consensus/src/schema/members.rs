//! The schema levels of the other members, which decide what the leader may record.
//!
//! A *schema level* is the number of fields and values of the stored events that a release knows; see `schema/mod.rs`.
//! During a rolling upgrade, the leader refuses a change that the member with the lowest level could not read.

use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Duration;

use tandem_catalog::joining::Joining;
use tandem_catalog::{ClusterCatalog, Envelope, has_new_list_entries, shares_numbers};
use tokio::sync::watch;

use super::{LEDGER, SchemaLevel};
use crate::store::blocking;
use crate::{NodeId, NotApplied};

/// The pause after the levels could not be stored.
const RETRY_INTERVAL: Duration = Duration::from_secs(5);

/// The level that each other member reported last. Every node stores its own copy, so that a member that is down still
/// counts as upgraded after restarts and changes of the leader.
pub(crate) struct MemberLevels {
    own: NodeId,
    /// Has a line with id and level for each member.
    path: PathBuf,
    levels: watch::Sender<BTreeMap<NodeId, SchemaLevel>>,
}

impl MemberLevels {
    /// Without a readable file, all members count as old until they report.
    pub(crate) fn open(dir: &Path, own: NodeId) -> Self {
        let path = dir.join("schema-levels");
        let text = fs::read_to_string(&path).unwrap_or_default();
        let levels = text.lines().filter_map(|line| {
            let (node, level) = line.split_once(' ')?;
            Some((node.parse().ok()?, SchemaLevel::new(level.parse().ok()?)))
        });
        Self {
            own,
            path,
            levels: watch::Sender::new(levels.collect()),
        }
    }

    pub(crate) fn set(&self, node: NodeId, level: SchemaLevel) {
        self.levels
            .send_if_modified(|levels| levels.insert(node, level) != Some(level));
    }

    pub(crate) fn reported(&self, node: NodeId) -> Option<SchemaLevel> {
        self.levels.borrow().get(&node).copied()
    }

    fn of(&self, node: NodeId, joining: &Joining) -> SchemaLevel {
        if node == self.own {
            return SchemaLevel::own();
        }
        // A node may vanish between its admission and its first report, and must not block changes until it is removed.
        let enrolled = || Some(SchemaLevel::new(joining.enrolment(node)?.schema_level));
        self.reported(node)
            .or_else(enrolled)
            .unwrap_or(SchemaLevel::FIRST)
    }

    /// The lowest level of this node and of the members that have reported theirs.
    pub(crate) fn lowest_reported(&self, members: impl Iterator<Item = NodeId>) -> SchemaLevel {
        let levels = self.levels.borrow();
        members
            .filter_map(|node| levels.get(&node).copied())
            .fold(SchemaLevel::own(), Ord::min)
    }

    /// Whether no member is at a lower level than this node.
    pub(crate) fn are_upgraded(
        &self,
        mut members: impl Iterator<Item = NodeId>,
        joining: &Joining,
    ) -> bool {
        members.all(|node| self.of(node, joining) >= SchemaLevel::own())
    }

    /// Fails if one of the members cannot read an envelope, or would route calls differently after it. `bytes` is its encoding.
    pub(crate) fn check(
        &self,
        members: impl Iterator<Item = NodeId>,
        before: &ClusterCatalog,
        envelope: &Envelope,
        bytes: &[u8],
    ) -> Result<(), NotApplied> {
        let levels = members.map(|node| (self.of(node, before.joining()), node));
        // Envelopes are parsed only during an upgrade, while some member knows less than this node.
        let lowest = levels
            .min()
            .filter(|(level, _)| *level < SchemaLevel::own());
        let Some((level, node)) = lowest else {
            return Ok(());
        };
        LEDGER
            .check("Envelope", bytes, level)
            .map_err(|field| NotApplied::UpgradeNeeded { node, field })?;
        let check = |key, is_used: fn(&ClusterCatalog, &Envelope) -> bool| match LEDGER
            .check_meaning(key, level)
        {
            Err(field) if is_used(before, envelope) => {
                Err(NotApplied::UpgradeNeeded { node, field })
            }
            Ok(()) | Err(_) => Ok(()),
        };
        check("shared-numbers", shares_numbers)?;
        check("list-entries", has_new_list_entries)
    }

    /// Writes the file after each change, until it is aborted.
    pub(crate) async fn store_changes(self: Arc<Self>) {
        let mut changes = self.levels.subscribe();
        // A member may have reported before this task began.
        if !changes.borrow().is_empty() {
            changes.mark_changed();
        }
        while changes.changed().await.is_ok() {
            let levels = Arc::clone(&self);
            if let Err(error) = blocking(move || levels.store()).await {
                tracing::warn!(%error, "the schema levels of the members could not be stored");
                tokio::time::sleep(RETRY_INTERVAL).await;
                changes.mark_changed();
            }
        }
    }

    fn store(&self) -> std::io::Result<()> {
        let levels = self.levels.borrow().clone();
        let lines = levels
            .iter()
            .map(|(node, level)| format!("{node} {}\n", level.number()));
        tandem_disk::replace(&self.path, lines.collect::<String>().as_bytes())
    }
}
