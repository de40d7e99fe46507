//! The audit entries that the log does not have yet: a folder with one encoded envelope in each file.
//!
//! An *audit entry* records a download or an erasure in the history. Its *envelope* is the form in which the replicated
//! log stores it. An entry waits here until the leader has recorded it, which needs a quorum.

use std::collections::{HashSet, VecDeque};
use std::path::{Path, PathBuf};
use std::sync::{Mutex, MutexGuard};
use std::{fs, io};

use tandem_catalog::Envelope;
use tandem_control_plane::{decode_envelope, encode_envelope};
use tandem_model::EventId;
use tandem_tasks::lock;
use tandem_telemetry::instruments;
use tokio::sync::Notify;

/// The waiting entries. Its methods block on the disk, unless they are `async`.
pub struct AuditQueue {
    dir: PathBuf,
    /// The oldest first. It stays locked while a file changes, so that the list and the folder agree.
    waiting: Mutex<VecDeque<Envelope>>,
    /// The waiting entries that another node has too.
    copied: Mutex<HashSet<EventId>>,
    added: Notify,
}

impl AuditQueue {
    /// Reads the entries in `dir`. The folder is created with the first entry, so that a node with a full disk still starts.
    ///
    /// # Errors
    /// The system's error if `dir` exists and cannot be read.
    pub fn open(dir: PathBuf) -> io::Result<Self> {
        let mut waiting = Vec::new();
        if dir.try_exists()? {
            for file in fs::read_dir(&dir)? {
                waiting.extend(read(&file?.path())?);
            }
        }
        waiting.sort_by_key(|envelope| envelope.recorded_at);
        instruments::audit_entries_waiting(waiting.len());
        Ok(Self {
            dir,
            waiting: Mutex::new(waiting.into()),
            copied: Mutex::default(),
            added: Notify::new(),
        })
    }

    /// Adds an envelope, unless one with its id or with the `earlier` id waits already. Returns the id of the waiting one;
    /// `None` if the queue has `bound` others.
    pub(super) fn add(
        &self,
        envelope: Envelope,
        earlier: Option<&EventId>,
        bound: usize,
    ) -> Option<EventId> {
        let mut waiting = self.lock();
        let id = envelope.event_id.clone();
        let mut ids = waiting.iter().map(|other| &other.event_id);
        if let Some(same) = ids.find(|other| **other == id || Some(*other) == earlier) {
            return Some(same.clone());
        }
        if waiting.len() >= bound {
            return None;
        }
        // Not a refusal: a full or failing disk is just when an operator needs a backup, and deletes recordings.
        if let Err(error) = self.write(&envelope) {
            tracing::error!(%error, event = %id, "an audit entry is only in memory until the cluster records it");
        }
        waiting.push_back(envelope);
        instruments::audit_entries_waiting(waiting.len());
        self.added.notify_one();
        Some(id)
    }

    /// Copies of the `count` oldest entries.
    pub(super) fn oldest(&self, count: usize) -> Vec<Envelope> {
        self.lock().iter().take(count).cloned().collect()
    }

    /// The entries that no other node has.
    pub(super) fn uncopied(&self) -> Vec<Envelope> {
        let waiting = self.lock();
        let copied = lock(&self.copied);
        waiting
            .iter()
            .filter(|envelope| !copied.contains(&envelope.event_id))
            .cloned()
            .collect()
    }

    pub(super) fn set_copied(&self, envelopes: &[Envelope]) {
        lock(&self.copied).extend(envelopes.iter().map(|envelope| envelope.event_id.clone()));
    }

    /// Counts all entries as not copied, because the node that has them too may have left.
    pub(super) fn forget_copies(&self) {
        lock(&self.copied).clear();
    }

    /// Removes entries that the log has.
    pub(super) fn remove(&self, ids: &[EventId]) {
        let mut waiting = self.lock();
        waiting.retain(|envelope| !ids.contains(&envelope.event_id));
        instruments::audit_entries_waiting(waiting.len());
        for id in ids {
            lock(&self.copied).remove(id);
            // A file that stays is sent again after a restart, and the log recognises its id.
            let _ = fs::remove_file(self.dir.join(id.as_str()));
        }
    }

    /// Waits until an entry was added since the last wait.
    pub(super) async fn added(&self) {
        self.added.notified().await;
    }

    fn write(&self, envelope: &Envelope) -> io::Result<()> {
        if !self.dir.try_exists()? {
            fs::create_dir_all(&self.dir)?;
            let parent = self.dir.parent();
            parent.map_or(Ok(()), tandem_disk::sync_dir)?;
        }
        let path = self.dir.join(envelope.event_id.as_str());
        tandem_disk::replace(&path, &encode_envelope(envelope))?;
        tandem_disk::sync_dir(&self.dir)
    }

    fn lock(&self) -> MutexGuard<'_, VecDeque<Envelope>> {
        lock(&self.waiting)
    }
}

/// `None` for a file without an audit entry.
fn read(path: &Path) -> io::Result<Option<Envelope>> {
    // A crash has left this temporary file, before its request was served.
    if path.extension().is_some_and(|extension| extension == "new") {
        fs::remove_file(path)?;
        return Ok(None);
    }
    let envelope = decode_envelope(fs::read(path)?.into()).ok();
    let envelope = envelope.filter(|envelope| envelope.audit_entry().is_some());
    if envelope.is_none() {
        tracing::error!(path = %path.display(), "an audit entry is unreadable, and is not recorded: examine the file, then delete it");
    }
    Ok(envelope)
}

#[cfg(test)]
mod tests {
    use tandem_catalog::{Actor, AuditEntry, AuditedAction, Event};
    use tandem_model::Timestamp;

    use super::*;

    fn envelope(number: u64) -> Envelope {
        let at = Timestamp { unix_nanos: number };
        let entry = AuditEntry {
            action: AuditedAction::CallsErased(number),
            at,
            node_id: 1,
        };
        Envelope {
            event_id: EventId::from_random(number.into()),
            actor: Actor::new("key"),
            recorded_at: at,
            comment: "".into(),
            expected_revision: None,
            events: vec![Event::Audited(entry)],
        }
    }

    #[test]
    fn entries_survive_a_restart_beside_a_damaged_file() {
        let dir = tempfile::tempdir().expect("a folder");
        let open = || AuditQueue::open(dir.path().join("audit")).expect("opens");
        let queue = open();
        for number in 1..=3 {
            queue.add(envelope(number), None, 3).expect("has room");
        }
        queue.remove(&[envelope(2).event_id]);
        fs::write(dir.path().join("audit/damaged"), b"\xff").expect("written");
        assert_eq!(open().oldest(9), [envelope(1), envelope(3)]);
    }

    #[test]
    fn full_outbox_accepts_only_repeats() {
        let dir = tempfile::tempdir().expect("a folder");
        let queue = AuditQueue::open(dir.path().to_owned()).expect("opens");
        let first = queue.add(envelope(1), None, 1);
        assert_eq!(queue.add(envelope(1), None, 1), first);
        assert_eq!(queue.add(envelope(2), first.as_ref(), 1), first);
        assert_eq!(queue.add(envelope(2), None, 1), None);
        assert_eq!(queue.oldest(9), [envelope(1)]);
    }
}
