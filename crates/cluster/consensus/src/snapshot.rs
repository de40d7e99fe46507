//! Snapshots: the catalog at one log id, in a file with a checksum (`store/record_file.rs`).

use std::fs::{self, File};
use std::io;
use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, Mutex};

use prost::Message;
use tandem_catalog::{
    ClusterCatalog, DailyWrites, Event, GuardEvent, KeyEvent, LogUsage, ProjectCatalog,
    ProjectEvent,
};
use tandem_model::{EventId, ProjectId, Revision};
use tandem_tasks::lock;

use crate::codec;
use crate::generated::raft as wire;
use crate::store::record_file::{Reader, Writer, corrupt};
use crate::store::{entry, sync_dir};
use crate::types::{LogId, SnapshotMeta, StoredMembership};
use crate::unchanged::UnchangedRequest;

/// The extension of a snapshot that is still being received.
const PARTIAL: &str = "part";

/// The requests whose repeats a node recognises, each list oldest first.
#[derive(Clone, Default)]
pub(crate) struct KnownRequests {
    /// The last one belongs to the revision of the snapshot.
    pub(crate) event_ids: Vec<String>,
    pub(crate) unchanged: Vec<UnchangedRequest>,
}

/// A snapshot file. Clones refer to the same file.
#[derive(Clone, Debug)]
pub(crate) struct SnapshotFile {
    path: Arc<Path>,
}

/// The directory of this node's own snapshot.
#[derive(Clone)]
pub(crate) struct SnapshotDir {
    dir: Arc<Path>,
    /// Number of snapshots received from other nodes since the start, used for file names.
    incoming: Arc<AtomicU64>,
    /// The size of the current snapshot.
    bytes: Arc<AtomicU64>,
    /// Held while the current snapshot is replaced.
    adopting: Arc<Mutex<()>>,
}

impl SnapshotDir {
    /// Opens the directory and removes incomplete files, which a crash may have left.
    pub(crate) fn open(dir: PathBuf) -> io::Result<Self> {
        fs::create_dir_all(&dir)?;
        let opened = Self {
            dir: dir.into(),
            incoming: Arc::default(),
            bytes: Arc::default(),
            adopting: Arc::default(),
        };
        for entry in fs::read_dir(&opened.dir)? {
            let path = entry?.path();
            if path.extension().is_some_and(|extension| extension == "new") {
                fs::remove_file(path)?;
            }
        }
        sync_dir(&opened.dir)?;
        opened.dir.parent().map_or(Ok(()), sync_dir)?;
        opened.measure();
        Ok(opened)
    }

    /// The size of the current snapshot; 0 without one. Does not read the disk.
    pub(crate) fn bytes(&self) -> u64 {
        self.bytes.load(Ordering::Relaxed)
    }

    fn measure(&self) {
        let bytes = fs::metadata(self.file().path).map_or(0, |file| file.len());
        self.bytes.store(bytes, Ordering::Relaxed);
    }

    /// The last complete snapshot, with the metadata from its head.
    pub(crate) fn current(&self) -> io::Result<Option<(SnapshotMeta, SnapshotFile)>> {
        let file = self.file();
        let mut reader = match Reader::open(&file.path) {
            Ok(reader) => reader,
            Err(error) if error.kind() == io::ErrorKind::NotFound => return Ok(None),
            Err(error) => return Err(error),
        };
        let meta = meta_from_wire(&reader.head()?)?;
        Ok(Some((meta, file)))
    }

    /// Verifies the checksum of the current snapshot. Returns its last entry and its revision, both empty without one.
    pub(crate) fn verify(&self) -> io::Result<(Option<LogId>, Revision)> {
        let file = self.file();
        if !file.path.try_exists()? {
            return Ok((None, Revision::ZERO));
        }
        file.verify()?;
        let head = Reader::open(&file.path)?.head()?;
        let last = head.last_log_id.map(entry::log_id_from_wire);
        Ok((last, Revision(head.revision)))
    }

    /// Writes the catalog as the current snapshot. The file is durable when this returns.
    pub(crate) fn write(
        &self,
        meta: &SnapshotMeta,
        catalog: &ClusterCatalog,
        requests: KnownRequests,
    ) -> io::Result<SnapshotFile> {
        let next = self.next_path();
        write_catalog(&next, &head_to_wire(meta, catalog, requests), catalog)?;
        self.adopt(&next)
    }

    /// Makes another node's snapshot, a synced file, the current one. The change is durable when this returns. A file
    /// in this directory is moved, any other is copied.
    pub(crate) fn install(&self, file: &SnapshotFile) -> io::Result<SnapshotFile> {
        if self.is_current(file) {
            return Ok(file.clone());
        }
        if file.path.parent() == Some(&*self.dir) {
            return self.adopt(&file.path);
        }
        let next = self.next_path();
        fs::copy(&file.path, &next)?;
        File::open(&next)?.sync_all()?;
        self.adopt(&next)
    }

    /// Frees the space of a snapshot that could not be written.
    pub(crate) fn remove_incomplete(&self) {
        // The file may not exist. Otherwise the next snapshot replaces it.
        let _ = fs::remove_file(self.next_path());
    }

    /// Whether the file is this node's current snapshot.
    pub(crate) fn is_current(&self, file: &SnapshotFile) -> bool {
        *file.path == *self.file().path
    }

    /// The file that collects the snapshot with this checksum from other nodes. It outlasts connections and restarts.
    pub(crate) fn partial(&self, checksum: &[u8]) -> PathBuf {
        let name = crc32fast::hash(checksum);
        self.dir.join(format!("{name:08x}.{PARTIAL}"))
    }

    /// Removes all partly received snapshots except `kept`.
    pub(crate) fn remove_partials_except(&self, kept: Option<&Path>) -> io::Result<()> {
        for entry in fs::read_dir(&self.dir)? {
            let path = entry?.path();
            if Some(path.as_path()) != kept && path.extension().is_some_and(|end| end == PARTIAL) {
                fs::remove_file(path)?;
                sync_dir(&self.dir)?;
            }
        }
        Ok(())
    }

    /// A new path for a complete snapshot from another node.
    pub(crate) fn incoming(&self) -> PathBuf {
        let number = self.incoming.fetch_add(1, Ordering::Relaxed);
        self.dir.join(format!("incoming-{number}.new"))
    }

    /// Makes a file the current snapshot, unless that is newer. A snapshot of the leader may have been installed while
    /// this node wrote its own, and the log is purged up to the newer one.
    fn adopt(&self, next: &Path) -> io::Result<SnapshotFile> {
        // Poisoning can be ignored: the lock guards no data.
        let _adopting = lock(&self.adopting);
        let file = self.file();
        let offered = SnapshotFile::at(next.to_owned()).meta()?.last_log_id;
        if self
            .current()?
            .is_some_and(|(current, _)| current.last_log_id > offered)
        {
            fs::remove_file(next)?;
            return Ok(file);
        }
        fs::rename(next, &file.path)?;
        self.measure();
        sync_dir(&self.dir)?;
        Ok(file)
    }

    fn file(&self) -> SnapshotFile {
        SnapshotFile {
            path: self.dir.join("catalog").into(),
        }
    }

    fn next_path(&self) -> PathBuf {
        self.dir.join("catalog.new")
    }
}

/// The content of a snapshot.
pub(crate) struct Content {
    pub(crate) meta: SnapshotMeta,
    pub(crate) catalog: ClusterCatalog,
    /// The ids of the newest envelopes, oldest first.
    pub(crate) event_ids: Vec<EventId>,
    /// Oldest first.
    pub(crate) unchanged: Vec<UnchangedRequest>,
}

impl SnapshotFile {
    pub(crate) fn at(path: PathBuf) -> Self {
        Self { path: path.into() }
    }

    pub(crate) fn open(&self) -> io::Result<File> {
        File::open(&self.path)
    }

    /// Reads the metadata from the head.
    pub(crate) fn meta(&self) -> io::Result<SnapshotMeta> {
        meta_from_wire(&Reader::open(&self.path)?.head()?)
    }

    /// Verifies the checksum of the whole file.
    pub(crate) fn verify(&self) -> io::Result<()> {
        Reader::open(&self.path)?.verify_rest()
    }

    /// Reads the whole file and verifies its checksum.
    pub(crate) fn read(&self) -> io::Result<Content> {
        let mut reader = Reader::open(&self.path)?;
        let head = reader.head()?;
        // The catalog is built while the file is read. Its iterator cannot return errors, so they are kept aside.
        let mut failure = None;
        let objects = std::iter::from_fn(|| {
            next_object(&mut reader).unwrap_or_else(|error| {
                failure = Some(error);
                None
            })
        });
        let mut catalog = ClusterCatalog::restored(Revision(head.revision), objects)
            .with_revisions_since_change(head.revisions_since_change);
        if let Some(error) = failure {
            return Err(error);
        }
        reader.verify_checksum()?;
        *catalog.log_usage_mut() = usage_from_wire(&head.project_writes)?;
        *catalog.delta_chains_mut() = head
            .delta_chains
            .iter()
            .map(|chain| (chain.key, chain.length))
            .collect();
        let event_ids = head
            .event_ids
            .iter()
            .map(EventId::try_new)
            .collect::<Result<_, _>>();
        Ok(Content {
            meta: meta_from_wire(&head)?,
            catalog,
            event_ids: event_ids
                .map_err(|_| corrupt("an event id in the snapshot is malformed"))?,
            unchanged: head
                .unchanged_requests
                .iter()
                .map(UnchangedRequest::from_wire)
                .collect::<io::Result<_>>()?,
        })
    }
}

/// Writes and syncs the base of a journal.
pub(crate) fn write_base(
    path: &Path,
    base: wire::BaseHead,
    catalog: &ClusterCatalog,
) -> io::Result<()> {
    let head = wire::SnapshotHead {
        base: Some(base),
        ..head_to_wire(&SnapshotMeta::default(), catalog, KnownRequests::default())
    };
    write_catalog(path, &head, catalog)
}

/// Writes and syncs a file with all objects of a catalog.
fn write_catalog(
    path: &Path,
    head: &wire::SnapshotHead,
    catalog: &ClusterCatalog,
) -> io::Result<()> {
    let mut writer = Writer::create(path)?;
    writer.record(&head.encode_to_vec())?;
    let mut buffer = Vec::new();
    for object in all_objects(catalog) {
        codec::encode_object(&object, &mut buffer);
        writer.record(&buffer)?;
    }
    writer.finish()
}

fn next_object(reader: &mut Reader) -> io::Result<Option<Event>> {
    reader
        .next_record()?
        .map(codec::decode_object)
        .transpose()
        .map_err(|error| io::Error::new(io::ErrorKind::InvalidData, error))
}

/// The default project, and then each other one with its objects, as [`ClusterCatalog::restored`] expects them.
fn all_objects(cluster: &ClusterCatalog) -> impl Iterator<Item = Event> {
    let reservations = cluster
        .projects()
        .requires_reservations()
        .then_some(ProjectEvent::ReservationsRequired(true));
    let of_projects = cluster.of_each_project().flat_map(|catalog| {
        let project = catalog.project().cloned().map(ProjectEvent::Set);
        project
            .map(Event::Project)
            .into_iter()
            .chain(objects(cluster, catalog))
    });
    let guards = cluster.guards().iter().cloned().map(GuardEvent::Restored);
    // The compaction comes first, where it finds nothing to forget.
    cluster
        .cut()
        .map(|_| Event::HistoryCompacted(Box::new(cluster.compaction().clone())))
        .into_iter()
        .chain(of_projects)
        .chain(reservations.map(Event::Project))
        .chain(guards.map(Box::new).map(Event::Guard))
}

/// Converts each object of a project to the event that would create it. The cluster's own settings are stored among the
/// objects of the default project.
fn objects(cluster: &ClusterCatalog, catalog: &ProjectCatalog) -> impl Iterator<Item = Event> {
    let cluster = catalog
        .project_id()
        .is_default()
        .then_some(cluster)
        .into_iter();
    let inbound = catalog.inbound_trunks().cloned();
    let outbound = catalog.outbound_trunks().cloned();
    let rules = catalog.dispatch_rules().cloned();
    let routes = catalog.country_routes().cloned();
    let key = catalog.webhook_key().cloned().into_iter();
    let webhooks = catalog.webhooks().cloned();
    let trust = cluster.clone().flat_map(|cluster| cluster.trust().events());
    let rotations = cluster
        .clone()
        .flat_map(|cluster| cluster.rotations().events());
    let joining = cluster
        .clone()
        .flat_map(|cluster| cluster.joining().events());
    let tests = Some(catalog.policy_tests()).filter(|tests| !tests.is_empty());
    let api_keys = cluster
        .clone()
        .flat_map(|cluster| cluster.api_keys().iter());
    let revocations = cluster.flat_map(|cluster| cluster.token_revocations().events());
    inbound
        .map(Event::InboundTrunkCreated)
        .chain(outbound.map(Event::OutboundTrunkCreated))
        .chain(catalog.route_sets().cloned().map(Event::RouteSetCreated))
        .chain(rules.map(Event::DispatchRuleCreated))
        .chain(routes.map(Event::CountryRouteSet))
        .chain(trust.map(Event::Trust))
        .chain(key.map(Event::WebhookKeySet))
        .chain(rotations.map(Box::new).map(Event::Vault))
        .chain(webhooks.map(Event::WebhookCreated))
        .chain(joining.map(Event::Joining))
        .chain(api_keys.cloned().map(KeyEvent::Created).map(Event::ApiKey))
        .chain(revocations.map(Box::new).map(Event::TokensRevoked))
        .chain(
            catalog
                .accounts()
                .iter()
                .cloned()
                .map(Event::AccountCreated),
        )
        .chain(tests.cloned().map(Event::PolicyTestsSet))
}

fn head_to_wire(
    meta: &SnapshotMeta,
    catalog: &ClusterCatalog,
    requests: KnownRequests,
) -> wire::SnapshotHead {
    let membership = &meta.last_membership;
    wire::SnapshotHead {
        last_log_id: meta.last_log_id.as_ref().map(entry::log_id_to_wire),
        membership_log_id: membership.log_id().as_ref().map(entry::log_id_to_wire),
        membership: Some(entry::membership_to_wire(membership.membership())),
        revision: catalog.revision().0,
        revisions_since_change: catalog.default_project().revisions_since_change(),
        project_writes: usage_to_wire(catalog.log_usage()),
        delta_chains: catalog
            .delta_chains()
            .iter()
            .map(|(key, length)| wire::DeltaChain { key, length })
            .collect(),
        event_ids: requests.event_ids,
        unchanged_requests: requests
            .unchanged
            .iter()
            .map(UnchangedRequest::to_wire)
            .collect(),
        base: None,
    }
}

fn usage_to_wire(usage: &LogUsage) -> Vec<wire::ProjectWrites> {
    usage
        .iter()
        .map(|(project, writes)| wire::ProjectWrites {
            project: project.to_string(),
            day: writes.day,
            change_bytes: writes.change_bytes,
            bookkeeping_bytes: writes.bookkeeping_bytes,
        })
        .collect()
}

fn usage_from_wire(messages: &[wire::ProjectWrites]) -> io::Result<LogUsage> {
    let mut usage = LogUsage::default();
    for message in messages {
        let project = ProjectId::parse(&message.project)
            .ok_or_else(|| corrupt("a project id in the snapshot is malformed"))?;
        let writes = DailyWrites {
            day: message.day,
            change_bytes: message.change_bytes,
            bookkeeping_bytes: message.bookkeeping_bytes,
        };
        usage.restore(project, writes);
    }
    Ok(usage)
}

fn meta_from_wire(head: &wire::SnapshotHead) -> io::Result<SnapshotMeta> {
    let membership = head.membership.clone().unwrap_or_default();
    let membership_log_id = head.membership_log_id.map(entry::log_id_from_wire);
    Ok(SnapshotMeta {
        last_log_id: head.last_log_id.map(entry::log_id_from_wire),
        last_membership: StoredMembership::new(
            membership_log_id,
            entry::membership_from_wire(membership)?,
        ),
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::types::log_id;

    #[test]
    fn older_snapshot_does_not_replace_newer() {
        let dir = tempfile::tempdir().expect("a directory");
        let snapshots = SnapshotDir::open(dir.path().to_owned()).expect("opens");
        for index in [9, 5] {
            let meta = SnapshotMeta {
                last_log_id: Some(log_id(1, index)),
                ..SnapshotMeta::default()
            };
            snapshots
                .write(&meta, &ClusterCatalog::default(), KnownRequests::default())
                .expect("written");
        }
        assert_eq!(snapshots.verify().expect("whole").0, Some(log_id(1, 9)));
    }

    #[test]
    fn snapshot_keeps_the_writes_of_projects() {
        let dir = tempfile::tempdir().expect("a directory");
        let snapshots = SnapshotDir::open(dir.path().to_owned()).expect("a directory");
        let project = ProjectId::from_random(1);
        let writes = DailyWrites {
            day: 1,
            change_bytes: 2,
            bookkeeping_bytes: 3,
        };
        let mut catalog = ClusterCatalog::default();
        catalog.log_usage_mut().restore(project, writes);
        catalog.delta_chains_mut().lengthen(7);
        let meta = SnapshotMeta {
            last_log_id: None,
            last_membership: StoredMembership::default(),
        };

        let file = snapshots
            .write(&meta, &catalog, KnownRequests::default())
            .expect("written");

        let restored = file.read().expect("read").catalog;
        assert_eq!(
            Vec::from_iter(restored.log_usage().iter()),
            [(project, writes)]
        );
        assert_eq!(restored.delta_chains().length(7), 1);
    }
}
