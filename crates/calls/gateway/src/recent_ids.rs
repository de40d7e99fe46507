//! Remembers the latest of some identifiers, for all SIP threads.

use std::collections::VecDeque;
use std::sync::Mutex;

use ahash::RandomState;
use bytes::Bytes;
use tandem_sip_proto::{Limits, Message};
use tandem_tasks::lock;

use crate::sip::headers;

/// How many identifiers are remembered: the calls of several seconds at a busy gateway.
const MAX_IDS: usize = 4_096;

/// The identifiers that were added last. It keeps only their hashes, because peers choose their length.
#[derive(Default)]
pub(crate) struct RecentIds {
    hasher: RandomState,
    /// Newest first.
    hashes: Mutex<VecDeque<u64>>,
}

impl RecentIds {
    pub(crate) fn insert(&self, id: &str) {
        let hash = self.hasher.hash_one(id);
        let mut hashes = lock(&self.hashes);
        hashes.truncate(MAX_IDS - 1);
        hashes.push_front(hash);
    }

    pub(crate) fn contains(&self, id: &str) -> bool {
        let hash = self.hasher.hash_one(id);
        lock(&self.hashes).contains(&hash)
    }
}

/// The INVITEs that were added last.
#[derive(Default)]
pub(crate) struct RecentInvites {
    call_ids: RecentIds,
    branches: RecentIds,
}

impl RecentInvites {
    pub(crate) fn insert(&self, invite: &Message) {
        self.branches.insert(&branch(invite));
        self.call_ids
            .insert(&headers::text(invite.call_id().unwrap_or_default()));
    }

    /// Whether one of them is a retransmission of the INVITE with this Call-ID and head. A retry at another gateway keeps the
    /// Call-ID, but has a new branch (RFC 3263 §4.3). Without a readable head, the Call-ID decides.
    pub(crate) fn contains(&self, sip_call_id: &str, head: Option<&Bytes>) -> bool {
        self.call_ids.contains(sip_call_id)
            && head
                .and_then(|head| Message::parse(head.clone(), &Limits::default()).ok())
                .is_none_or(|invite| self.branches.contains(&branch(&invite)))
    }
}

fn branch(invite: &Message) -> Box<str> {
    let branch = invite.top_via().ok().and_then(|via| via.branch());
    headers::text(branch.unwrap_or_default())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn oldest_id_is_forgotten() {
        let ids = RecentIds::default();
        for number in 0..=MAX_IDS {
            ids.insert(&number.to_string());
        }
        assert!(!ids.contains("0"));
        assert!(ids.contains("1") && ids.contains(&MAX_IDS.to_string()));
    }

    #[test]
    fn retry_with_a_new_branch_is_another_invite() {
        let [first, retry] = [1, 2].map(|number| {
            Bytes::from(format!(
                "INVITE sip:a@h SIP/2.0\r\nVia: SIP/2.0/UDP h;branch=z9hG4bK{number}\r\nCall-ID: c\r\n\r\n"
            ))
        });
        let invites = RecentInvites::default();
        invites.insert(&Message::parse(first.clone(), &Limits::default()).expect("a message"));

        assert!(invites.contains("c", Some(&first)));
        assert!(!invites.contains("c", Some(&retry)));
        assert!(invites.contains("c", Some(&Bytes::new())));
        assert!(!invites.contains("d", None));
    }
}
