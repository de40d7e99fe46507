//! Which certificate of `[cluster.tls]` belongs to which node.
//!
//! Such a certificate names no node. So a node notes the key that answers at each member's address, and refuses that key
//! when the member is removed.

use std::collections::{BTreeMap, VecDeque};

use serde::{Deserialize, Serialize};
use tandem_catalog::trust::Fingerprint;

/// The keys of removed nodes that a node remembers. The oldest gives way.
const MAX_REMOVED: usize = 1_024;

#[derive(Clone, PartialEq, Eq, Default, Debug, Serialize, Deserialize)]
pub(crate) struct FileKeys {
    members: BTreeMap<u64, Seen>,
    removed: VecDeque<[u8; 32]>,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
struct Seen {
    key: [u8; 32],
    /// The version of the membership at that time.
    membership: u64,
}

impl FileKeys {
    pub(crate) fn of(&self, node: u64) -> Option<Fingerprint> {
        self.members.get(&node).map(|seen| Fingerprint(seen.key))
    }

    /// Notes the key that a member has shown. Returns whether it differs from the one that was known.
    pub(crate) fn learn(&mut self, node: u64, key: Fingerprint, membership: u64) -> bool {
        if self.of(node) == Some(key) {
            return false;
        }
        let key = key.0;
        self.members.insert(node, Seen { key, membership });
        true
    }

    /// Notes the removals that the membership of this version shows.
    pub(crate) fn follow(&mut self, membership: u64, is_member: impl Fn(u64) -> bool) {
        self.members.retain(|node, seen| {
            // A node that receives the log from its start passes through memberships from before the member joined.
            // Those are no removal.
            let stays = is_member(*node) || membership < seen.membership;
            if !stays {
                self.removed.push_front(seen.key);
            }
            stays
        });
        self.removed.truncate(MAX_REMOVED);
    }

    /// Whether the key belongs to a removed node and to no present member. Nodes may share a certificate, and a removed
    /// node may be added again.
    pub(crate) fn is_removed(&self, key: Fingerprint) -> bool {
        self.removed.contains(&key.0) && self.members.values().all(|seen| seen.key != key.0)
    }
}
