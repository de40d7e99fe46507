//! Creates, ends, uploads, reads and deletes the files of recordings, and keeps their entries in the node's index.
//!
//! A file is always written to the node's directory. If its store is an S3 bucket, it is uploaded after its end, and
//! the local file is removed. An *entry* is the saved `Recording`. It stays *open* until its end has been reported, so
//! that a start after a crash finds the unfinished work. A task needs the `Claim` of a recording to change it.

use std::collections::BTreeSet;
use std::fs::{self, File};
use std::io;
use std::ops::Range;
use std::os::unix::fs::FileExt as _;
use std::path::Path;
use std::sync::{Arc, Mutex, MutexGuard};
use std::time::Duration;

use base64::prelude::{BASE64_STANDARD, Engine as _};
use tandem_model::ProjectId;
use tandem_tasks::lock;

use crate::batcher::Batcher;
use crate::budget::{LimitsOf, RecordingBudget};
use crate::cipher::{Cipher, PREAMBLE, RecordingKeys, encrypt};
use crate::connections::Connections;
use crate::copy_queue::CopyQueue;
use crate::error::blocking;
use crate::folders::Folders;
use crate::index::{Index, remove_file};
use crate::objects::Objects;
use crate::publisher::{Publisher, SharedIndex};
use crate::recording::{Store, unix_nanos};
use crate::upload_queue::{Endpoint, Upload};
use crate::{
    Bucket, RecorderConfig, Recording, RecordingError, RecordingEvent, RecordingEvents,
    RecordingId, Status,
};

/// The most stored bytes of a [`FilePart`].
const PART_OCTETS: u64 = 1 << 20;
/// The entries that a recount reads in one step. A shutdown waits for the step.
const RECOUNT_BATCH: usize = 256;
/// How often, and with which pause, a deletion looks whether the task that has ended a recording has finished.
const RELEASE_POLLS: usize = 100;
const RELEASE_PAUSE: Duration = Duration::from_millis(20);

/// A part of an audio file, decrypted.
pub struct FilePart {
    pub data: Vec<u8>,
    /// The position of the next part; `None` after the last.
    pub next: Option<u64>,
}

/// The files of recordings and their index.
pub(crate) struct Archive {
    pub(crate) config: RecorderConfig,
    pub(crate) keys: RecordingKeys,
    pub(crate) publisher: Publisher,
    pub(crate) copies: CopyQueue,
    pub(crate) budget: Arc<RecordingBudget>,
    pub(crate) writes: Batcher,
    /// Apart from `writes`, so that a slow sync keeps no audio in this process.
    pub(crate) syncs: Batcher,
    pub(crate) connections: Connections,
    folders: Arc<Folders>,
    index: Arc<Index>,
    events: Arc<dyn RecordingEvents>,
    claimed: Mutex<BTreeSet<RecordingId>>,
}

/// The exclusive right to change a recording, so that an upload cannot restore one that is being deleted.
pub(crate) struct Claim {
    archive: Arc<Archive>,
    id: RecordingId,
}

impl Drop for Claim {
    fn drop(&mut self) {
        self.archive.claimed().remove(&self.id);
    }
}

impl Archive {
    pub(crate) fn new(
        config: RecorderConfig,
        keys: RecordingKeys,
        events: Arc<dyn RecordingEvents>,
        shared: Arc<dyn SharedIndex>,
        limits_of: Box<LimitsOf>,
    ) -> Self {
        let index = Arc::new(Index::new(config.index_dir.clone()));
        Self {
            publisher: Publisher::new(Arc::clone(&index), shared),
            budget: Arc::new(RecordingBudget::new(config.dir.clone(), limits_of)),
            copies: CopyQueue::new(&config.index_dir),
            connections: Connections::new(&config),
            writes: Batcher::default(),
            syncs: Batcher::default(),
            folders: Arc::new(Folders::new(config.dir.clone())),
            index,
            config,
            keys,
            events,
            claimed: Mutex::default(),
        }
    }

    /// `None` while another task has the claim.
    pub(crate) fn claim(self: &Arc<Self>, id: RecordingId) -> Option<Claim> {
        let is_free = self.claimed().insert(id);
        is_free.then(|| Claim {
            archive: Arc::clone(self),
            id,
        })
    }

    pub(crate) async fn with_index<T: Send + 'static>(
        &self,
        work: impl FnOnce(&Index) -> T + Send + 'static,
    ) -> T {
        let index = Arc::clone(&self.index);
        blocking(move || work(&index)).await
    }

    pub(crate) async fn get(&self, id: RecordingId) -> Result<Recording, RecordingError> {
        self.with_index(move |index| index.get(id))
            .await
            .ok_or(RecordingError::Unknown)
    }

    /// Saves a change in the node's index, queues it for the index of all nodes, and reports the event.
    pub(crate) async fn publish(&self, event: RecordingEvent, recording: &Recording) {
        self.report(event, recording).await;
        // The entry is closed only after the report. If the node stops in between, the next start reports the end
        // again.
        if recording.status.is_final() {
            let id = recording.id;
            self.with_index(move |index| index.close(id)).await;
        }
    }

    async fn report(&self, event: RecordingEvent, recording: &Recording) {
        tracing::debug!(recording = %recording.id, status = ?recording.status, "the state of a recording has changed");
        self.save(recording).await;
        self.copies.add_if_finished(recording).await;
        self.events.recording_event(event, recording).await;
    }

    /// Like [`Self::publish`], for a change that is no event.
    pub(crate) async fn save(&self, recording: &Recording) {
        let saved = recording.clone();
        let budget = Arc::clone(&self.budget);
        self.with_index(move |index| {
            index.save(&saved);
            budget.measure(&saved);
        })
        .await;
        self.publisher.note_change(recording.id);
    }

    /// The store for a new recording. A requested bucket is kept encrypted, because it has credentials.
    pub(crate) fn store(&self, requested: Option<&Bucket>) -> Store {
        match (requested, &self.config.bucket) {
            (Some(bucket), _) => {
                let json = serde_json::to_vec(bucket).expect("texts have a form in JSON");
                Store::RequestedBucket(BASE64_STANDARD.encode(encrypt(&self.keys, &json)))
            }
            (None, Some(_)) => Store::NodeBucket,
            (None, None) => Store::Directory,
        }
    }

    /// Creates the file of a recording in the directory, and never replaces another. `prefix` precedes its name.
    pub(crate) async fn create_file(
        &self,
        prefix: &str,
        recording: &mut Recording,
    ) -> io::Result<File> {
        let create = |recording: &Recording| {
            let folders = Arc::clone(&self.folders);
            let project = recording.project();
            let name = format!("{prefix}{}", recording.file_name());
            blocking(move || folders.create(project, &name))
        };
        let (file, path) = match create(recording).await {
            Err(error) if error.kind() == io::ErrorKind::AlreadyExists => {
                recording.make_name_unique();
                create(recording).await?
            }
            created => created?,
        };
        recording.location = path.to_string_lossy().into_owned();
        Ok(file)
    }

    /// Ends a recording whose file is no longer written. Without `ended_at`, the last write counts as its end.
    pub(crate) async fn end(&self, recording: &mut Recording) {
        if recording.is_streamed {
            return self.end_streamed(recording).await;
        }
        let metadata = tokio::fs::metadata(&recording.location).await.ok();
        recording.size = metadata.as_ref().map_or(0, fs::Metadata::len);
        let modified_at = metadata
            .and_then(|metadata| metadata.modified().ok())
            .map_or(0, unix_nanos);
        recording
            .ended_at
            .get_or_insert(modified_at.max(recording.started_at));
        let (status, event) = match (recording.size, &recording.store) {
            (0, _) => (Status::Failed, RecordingEvent::Ended),
            (_, Store::Directory) => (Status::Complete, RecordingEvent::Ended),
            (_, Store::NodeBucket | Store::RequestedBucket(_)) => {
                (Status::Uploading, RecordingEvent::Updated)
            }
        };
        recording.status = status;
        if recording.status == Status::Failed {
            recording
                .error
                .get_or_insert_with(|| "the file is missing or empty".to_owned());
        } else if let Some(error) = recording.error.take() {
            recording
                .labels
                .notices
                .push(format!("the end is missing: {error}"));
        }
        self.publish(event, recording).await;
    }

    async fn end_streamed(&self, recording: &mut Recording) {
        recording.ended_at.get_or_insert(recording.started_at);
        recording.status = match recording.error {
            Some(_) => Status::Failed,
            None => Status::Complete,
        };
        self.publish(RecordingEvent::Ended, recording).await;
    }

    /// Does the remaining work for a recording without a session, after a crash or a failed step. Returns its upload if one
    /// is due.
    pub(crate) async fn complete(self: &Arc<Self>, id: RecordingId) -> Option<Upload> {
        // Without the claim, which the upload may need just now.
        if let Some(upload) = self.due_upload(&self.get(id).await.ok()?) {
            return Some(upload);
        }
        let _claim = self.claim(id)?;
        let mut recording = self.get(id).await.ok()?;
        match recording.status {
            Status::Starting | Status::Active | Status::Paused => {
                tracing::debug!(recording = %id, "an interrupted recording is ended");
                recording
                    .labels
                    .notices
                    .push("the node stopped during the recording".to_owned());
                self.end(&mut recording).await;
            }
            Status::Uploading => {}
            Status::Complete | Status::Failed => self.close(&recording).await,
        }
        self.due_upload(&recording)
    }

    /// Reports or saves a final entry that is still among the open ones.
    async fn close(&self, recording: &Recording) {
        let id = recording.id;
        if self
            .with_index(move |index| index.may_be_unreported(id))
            .await
        {
            self.remove_uploaded_file(recording).await;
            return self.publish(RecordingEvent::Ended, recording).await;
        }
        let recording = recording.clone();
        self.with_index(move |index| {
            index.save(&recording);
            index.close(id);
        })
        .await;
    }

    /// Removes the local file that the node has left if it stopped right after an upload. Only the open entry names it.
    async fn remove_uploaded_file(&self, recording: &Recording) {
        if !recording.is_in_bucket() {
            return;
        }
        let id = recording.id;
        let remove = move |index: &Index| index.get_open(id).as_ref().map_or(Ok(()), delete_local);
        if let Err(error) = self.with_index(remove).await {
            recording.report_fault("delete", &error);
        }
    }

    /// `None` unless the file waits for its bucket.
    pub(crate) fn due_upload(&self, recording: &Recording) -> Option<Upload> {
        (recording.status == Status::Uploading).then(|| Upload {
            id: recording.id,
            endpoint: self.endpoint(recording),
            octets: recording.size,
            is_repeated: recording.error.is_some(),
        })
    }

    pub(crate) fn endpoint(&self, recording: &Recording) -> Endpoint {
        match recording.store {
            Store::Directory | Store::NodeBucket => Endpoint::Node,
            // The upload reports a bucket that cannot be decrypted.
            Store::RequestedBucket(_) => {
                let origin = self
                    .objects()
                    .bucket(recording)
                    .map(|bucket| bucket.origin())
                    .unwrap_or_default();
                Endpoint::Requested(recording.project().pool_owner(&origin))
            }
        }
    }

    /// Makes one attempt to upload a file, unless it has been uploaded or deleted meanwhile.
    pub(crate) async fn move_to_bucket(self: &Arc<Self>, id: RecordingId) {
        let Some(_claim) = self.claim(id) else { return };
        let Ok(
            mut recording @ Recording {
                status: Status::Uploading,
                ..
            },
        ) = self.get(id).await
        else {
            return;
        };
        tracing::debug!(recording = %id, octets = recording.size, "a recording is being uploaded");
        let save = |changed: Recording| async move { self.save(&changed).await };
        match self.objects().upload(&mut recording, save).await {
            Ok(url) => {
                recording.incident("upload").resolve();
                let local = std::mem::replace(&mut recording.location, url);
                recording.status = Status::Complete;
                recording.error = None;
                self.report(RecordingEvent::Ended, &recording).await;
                // Only after the new location is saved, so that the index never names a file that is gone.
                if let Err(error) = tokio::fs::remove_file(&local).await {
                    recording.report_fault("delete", &error);
                }
                self.with_index(move |index| index.close(id)).await;
                self.clean_up(recording.project(), local).await;
            }
            Err(error) => {
                recording.report_fault("upload", &error);
                // Only the first failure is published, because the upload is repeated periodically.
                if recording.error.is_none() {
                    recording.error =
                        Some(format!("the upload failed and will be repeated: {error}"));
                    self.publish(RecordingEvent::Updated, &recording).await;
                }
            }
        }
    }

    /// Deletes the file, then the entry, so that no file is forgotten.
    pub(crate) async fn delete(
        self: &Arc<Self>,
        id: RecordingId,
    ) -> Result<Recording, RecordingError> {
        self.await_release(id).await;
        let _lock = self.copies.lock(id).await;
        let _claim = self.claim(id).ok_or(RecordingError::InProgress)?;
        let recording = self.get(id).await?;
        self.delete_file(&recording)
            .await
            .inspect_err(|error| recording.report_fault("delete", error))?;
        self.with_index(move |index| index.remove(id)).await?;
        self.budget.release(recording.project(), id);
        self.clean_up(recording.project(), recording.location.clone())
            .await;
        // The expiry of a copy must not delete the original, whose node may have a longer retention.
        if !recording.is_copy() {
            self.pass_deletion_on(&recording);
        }
        tracing::debug!(recording = %id, "a recording was deleted");
        Ok(recording)
    }

    /// An upload reports the end before it has removed the local file, and a client may delete the recording right then.
    async fn await_release(&self, id: RecordingId) {
        let has_ended = |one: Recording| matches!(one.status, Status::Complete | Status::Failed);
        for _ in 0..RELEASE_POLLS {
            let is_claimed = self.claimed().contains(&id);
            if !is_claimed || !self.get(id).await.is_ok_and(has_ended) {
                return;
            }
            tokio::time::sleep(RELEASE_PAUSE).await;
        }
    }

    /// Notes a deletion that has failed, so that it is repeated also after a restart.
    pub(crate) async fn delete_later(
        self: &Arc<Self>,
        id: RecordingId,
        cause: &io::Error,
    ) -> io::Result<()> {
        self.with_index(move |index| index.note_deleting(id))
            .await?;
        let _lock = self.copies.lock(id).await;
        let error = Some(format!("the deletion failed and will be repeated: {cause}"));
        if let Some(_claim) = self.claim(id)
            && let Ok(recording) = self.get(id).await
            && recording.error != error
        {
            self.save(&Recording { error, ..recording }).await;
        }
        Ok(())
    }

    /// Queues the deletion of a recording for the index of all nodes, and for its other copy.
    pub(crate) fn pass_deletion_on(&self, recording: &Recording) {
        self.publisher.note_change(recording.id);
        if let Some(replica) = recording.replication.replica {
            self.copies.add_deletion(replica.node, recording.id);
        }
    }

    /// Gives a project the space of a local file that has been removed.
    async fn clean_up(&self, project: ProjectId, location: String) {
        if project.is_default() {
            return;
        }
        let folders = Arc::clone(&self.folders);
        let budget = Arc::clone(&self.budget);
        blocking(move || {
            folders.prune(project, Path::new(&location));
            budget.measure_disk();
        })
        .await;
    }

    /// Counts the recordings of all projects as they are on the disk.
    pub(crate) async fn recount(&self) {
        let budget = Arc::clone(&self.budget);
        // A node without projects need not read its whole index.
        if !blocking(move || budget.has_project_folders()).await {
            return;
        }
        let ids = self.with_index(|index| index.latest_ids(usize::MAX)).await;
        for batch in ids.chunks(RECOUNT_BATCH) {
            let batch = batch.to_vec();
            let budget = Arc::clone(&self.budget);
            self.with_index(move |index| {
                for recording in batch.into_iter().filter_map(|id| index.get(id)) {
                    budget.measure(&recording);
                }
            })
            .await;
        }
    }

    async fn delete_file(&self, recording: &Recording) -> io::Result<()> {
        if !recording.is_in_bucket() {
            let recording = recording.clone();
            blocking(move || delete_local(&recording)).await?;
        }
        self.objects().delete(recording).await
    }

    pub(crate) async fn read(&self, recording: &Recording, position: u64) -> io::Result<FilePart> {
        let start = if recording.is_encrypted {
            position.max(PREAMBLE)
        } else {
            position
        };
        let end = start.saturating_add(PART_OCTETS).min(recording.size);
        let mut data = self.read_stored(recording, start..end).await?;
        let mut next = end;
        if recording.is_encrypted && !data.is_empty() {
            let cipher =
                Cipher::of_file(&self.keys, &self.read_stored(recording, 0..PREAMBLE).await?);
            let stored = std::mem::take(&mut data);
            next = cipher.open(start, &mut stored.as_slice(), &mut data)?;
        }
        let next = (end < recording.size && next > start).then_some(next);
        Ok(FilePart { data, next })
    }

    async fn read_stored(&self, recording: &Recording, range: Range<u64>) -> io::Result<Vec<u8>> {
        if range.is_empty() {
            return Ok(Vec::new());
        }
        if recording.is_in_bucket() {
            return self.objects().read(recording, range).await;
        }
        let path = recording.location.clone();
        blocking(move || {
            let mut data = vec![0; (range.end - range.start) as usize];
            File::open(path)?.read_exact_at(&mut data, range.start)?;
            Ok(data)
        })
        .await
    }

    pub(crate) fn objects(&self) -> Objects<'_> {
        Objects {
            config: &self.config,
            keys: &self.keys,
            connections: &self.connections,
        }
    }

    fn claimed(&self) -> MutexGuard<'_, BTreeSet<RecordingId>> {
        lock(&self.claimed)
    }
}

/// If the operator has moved the file away, a later recording may have taken its name. That one stays.
fn delete_local(recording: &Recording) -> io::Result<()> {
    let is_other = fs::metadata(&recording.location).is_ok_and(|file| {
        file.len() != recording.size && file.created().ok().map(unix_nanos) > recording.ended_at
    });
    if is_other {
        return Ok(());
    }
    remove_file(Path::new(&recording.location))
}
