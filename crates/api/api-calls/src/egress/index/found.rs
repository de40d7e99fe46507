//! Merges the replies of all nodes to a search for recordings.
//!
//! An *entry* describes one recording. The node that made the recording stores the entry, and other nodes may hold
//! copies. An *origin* is the random id of a node's database: a row has that of the database that wrote it, and a reply
//! that of the database that answered. If the two differ, the row is a copy.

use std::collections::BTreeMap;

use tandem_recorder::{Recording, RecordingId, Status};
use tandem_wire::internal::{FindRecordingsReply, RecordingRow};

/// The state of the node that has written an entry.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Owner {
    /// It has the entry, and serves the recording itself.
    Present,
    /// It has deleted the recording, and the holder of a copy has missed that.
    Deleted,
    /// It is a member, but has not answered, or cannot read its database.
    Silent,
    /// It has left the cluster, or has lost its disk.
    Lost,
}

pub(super) struct Entry {
    pub(super) recording: Recording,
    pub(super) node_id: u64,
    pub(super) owner: Owner,
}

impl Entry {
    /// Whether other nodes serve the recording in place of its own.
    pub(super) fn is_orphan(&self) -> bool {
        match self.owner {
            Owner::Lost if self.recording.status == Status::Failed => true,
            Owner::Silent | Owner::Lost => self.recording.is_in_bucket(),
            Owner::Present | Owner::Deleted => false,
        }
    }

    /// A recording that has not ended before its node was lost has no second copy. It stays in the list, so that the loss shows.
    fn fail_if_lost(mut self) -> Self {
        let recording = &mut self.recording;
        if self.owner == Owner::Lost && !recording.status.is_final() {
            recording.status = Status::Failed;
            recording.ended_at.get_or_insert(recording.started_at);
            recording.error = Some(format!("the file was lost with node {}", self.node_id));
        }
        self
    }

    /// Whether some node serves the recording.
    pub(super) fn is_available(&self) -> bool {
        self.owner == Owner::Present || self.is_orphan()
    }

    /// Of several rows for one recording, the highest rank wins: the owner's own row, and then one with a final status,
    /// because a copy may be out of date.
    fn rank(&self) -> (bool, bool) {
        let is_final = self.recording.status.is_final();
        (self.owner == Owner::Present, is_final)
    }
}

/// One entry for each recording, the latest first.
pub(super) fn merge(
    replies: &[FindRecordingsReply],
    is_member: impl Fn(u64) -> bool,
) -> Vec<Entry> {
    let mut entries = BTreeMap::<RecordingId, Entry>::new();
    for reply in replies {
        for row in &reply.rows {
            let Ok(recording) = serde_json::from_str::<Recording>(&row.json) else {
                continue;
            };
            let entry = Entry {
                recording,
                // A node that has joined a restored cluster has a new id.
                node_id: if row.origin == reply.origin {
                    reply.node_id
                } else {
                    row.node_id
                },
                owner: owner(row, reply, replies, &is_member),
            };
            let other = entries.get(&entry.recording.id);
            if other.is_none_or(|other| other.rank() < entry.rank()) {
                entries.insert(entry.recording.id, entry);
            }
        }
    }
    entries
        .into_values()
        .rev()
        .map(Entry::fail_if_lost)
        .collect()
}

/// The state of the node that wrote `row`, which came in the reply `holder`. A copy gets `Deleted` if its origin has
/// answered. If the origin still has the entry, its own row is `Present`, and outranks the copy in `merge`.
fn owner(
    row: &RecordingRow,
    holder: &FindRecordingsReply,
    replies: &[FindRecordingsReply],
    is_member: impl Fn(u64) -> bool,
) -> Owner {
    if row.origin == holder.origin {
        return Owner::Present;
    }
    let of_origin = replies.iter().find(|reply| reply.origin == row.origin);
    match of_origin.or_else(|| replies.iter().find(|reply| reply.node_id == row.node_id)) {
        Some(reply) if !reply.problems.is_empty() => Owner::Silent,
        Some(reply) if reply.origin == row.origin => Owner::Deleted,
        None if is_member(row.node_id) => Owner::Silent,
        Some(_) | None => Owner::Lost,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// An entry without regions.
    const JSON: &str = r#"{"id": "EG_000000000000000000000001", "room": "a", "labels": {}, "status": "Complete",
        "started_at": 1, "ended_at": 2, "format": "wav", "stem": "a", "is_encrypted": false, "store": "NodeBucket",
        "location": "", "size": 1, "error": null}"#;

    fn reply(node_id: u64, origin: u64, has_row: bool) -> FindRecordingsReply {
        let row = RecordingRow {
            node_id: 1,
            origin: 10,
            json: JSON.to_owned(),
        };
        FindRecordingsReply {
            node_id,
            origin,
            rows: Vec::from_iter(has_row.then_some(row)),
            problems: Vec::new(),
        }
    }

    #[test]
    fn unfinished_recording_of_a_lost_node_is_listed_as_failed() {
        let mut copy = reply(2, 20, true);
        copy.rows[0].json = JSON.replace("Complete", "Active");
        for (is_member, status) in [(true, Status::Active), (false, Status::Failed)] {
            let entry = &merge(&[copy.clone()], |_| is_member)[0];
            assert_eq!(
                (entry.recording.status, entry.is_orphan()),
                (status, !is_member)
            );
        }
    }

    #[test]
    fn copy_counts_only_without_its_origin() {
        for (first, is_member, expected) in [
            (Some(reply(1, 10, true)), true, Owner::Present),
            (Some(reply(1, 10, false)), true, Owner::Deleted),
            (Some(reply(1, 11, false)), true, Owner::Lost),
            (None, true, Owner::Silent),
            (None, false, Owner::Lost),
        ] {
            let mut replies = vec![reply(2, 20, true)];
            replies.extend(first);
            let entries = merge(&replies, |_| is_member);
            let owners: Vec<_> = entries.iter().map(|entry| entry.owner).collect();
            assert_eq!(owners, [expected]);
        }
    }
}
