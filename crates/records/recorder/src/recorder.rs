//! Starts, pauses, stops and finds the recordings of this node.
//!
//! `Recorder` is the handle for requests. `RecorderOwner` runs a *session*, the task that writes the audio, for each
//! recording, and then its upload. It also runs the periodic *sweeps*, which finish interrupted recordings, repeat
//! failed uploads and deletions, and delete expired files.

use std::collections::{BTreeSet, HashMap};
use std::io;
use std::sync::{Arc, Mutex, MutexGuard};
use std::time::{Duration, Instant};

use futures::StreamExt as _;
use tandem_model::{CallId, ProjectId, RoomName, Timestamp};
use tandem_peers::ClockCheck;
use tandem_rooms::{
    ChangedCall, ChangedCalls, ParticipantHandle, RecorderChange, RecorderSink as _,
    RecordingRequest, Rooms, Subject,
};
use tandem_rtp_io::Media;
use tandem_tasks::{TaskGroup, catch_panic, lock};
use tandem_telemetry::instruments;
use tokio::sync::{mpsc, watch};
use tokio::task::JoinSet;

use crate::archive::Archive;
use crate::budget::LimitsOf;
use crate::cipher::RecordingKeys;
use crate::config::MAX_RECORDINGS;
use crate::error::blocking;
use crate::index::Index;
use crate::participant::Participant;
use crate::recording::{Store, now};
use crate::session::Session;
use crate::socket_session::SocketSession;
use crate::upload_queue::{Endpoint, Upload};
use crate::uploads::Uploads;
use crate::{
    FilePart, Filter, ForeignFiles, Format, Layout, LegRecording, LegRequest, RecorderConfig,
    Recording, RecordingError, RecordingEvents, RecordingId, Request, SampleRate, SharedIndex,
    Status,
};

/// The most uploads that a sweep has found, and the owner has not queued yet.
const MAX_FOUND_UPLOADS: usize = 64;
/// The most endpoints at which expired files are deleted at a time.
const MAX_DELETING_ENDPOINTS: usize = 64;
/// The pause between two rounds of repeated uploads, and between two searches for expired recordings.
const SWEEP_INTERVAL: Duration = Duration::from_secs(30);
/// The most sweeps between two attempts at a deletion, which makes an hour. Object Lock may keep a file for years.
const MAX_DELETION_PAUSE: u32 = 120;
/// The least pause between two recounts of the disk space of projects, which read the whole index.
const RECOUNT_INTERVAL: Duration = Duration::from_secs(600);

/// The recordings of this node. A clone is another handle to the same recordings.
#[derive(Clone)]
pub struct Recorder {
    archive: Arc<Archive>,
    rooms: Rooms,
    live: Arc<Mutex<HashMap<RecordingId, Live>>>,
    sessions: mpsc::Sender<Session>,
}

/// A recording in progress.
#[derive(Clone)]
struct Live {
    room: RoomName,
    /// The call, for the recording of a leg.
    call: Option<CallId>,
    participant: Arc<Participant>,
    saved: watch::Receiver<Recording>,
}

/// Owns the tasks of all recordings.
pub struct RecorderOwner {
    recorder: Recorder,
    sessions: mpsc::Receiver<Session>,
}

impl Recorder {
    /// `keys` encrypt files and the passwords of buckets. Nothing is written until the owner runs.
    #[must_use]
    pub fn new(
        config: RecorderConfig,
        keys: RecordingKeys,
        rooms: Rooms,
        events: Arc<dyn RecordingEvents>,
        shared: Arc<dyn SharedIndex>,
        limits_of: Box<LimitsOf>,
    ) -> (Self, RecorderOwner) {
        let (sender, sessions) = mpsc::channel(MAX_RECORDINGS);
        let recorder = Self {
            archive: Arc::new(Archive::new(config, keys, events, shared, limits_of)),
            rooms,
            live: Arc::default(),
            sessions: sender,
        };
        (recorder.clone(), RecorderOwner { recorder, sessions })
    }

    /// Records from now on, without waiting for the disk. The room decides whether the recording begins paused. It keeps
    /// `origin`, the request of an API client, for its next node.
    ///
    /// # Errors
    /// [`RecordingError::NoRoom`], [`RecordingError::Limit`] and [`RecordingError::Busy`].
    pub fn start(
        &self,
        request: Request,
        origin: Option<RecordingRequest>,
    ) -> Result<RecordingId, RecordingError> {
        Ok(self.begin(request, origin, None)?.0)
    }

    /// Records the leg of a call of this node, until the result is dropped.
    ///
    /// # Errors
    /// [`RecordingError::Limit`] and [`RecordingError::Busy`].
    pub fn start_leg(
        &self,
        leg: &LegRequest,
        media: &Media,
    ) -> Result<LegRecording, RecordingError> {
        // The tap of a leg has no full band.
        let sample_rate = self
            .archive
            .config
            .call_rate(leg.codec_rate)
            .min(SampleRate::WIDEBAND);
        let request = Request {
            room: leg.room.clone(),
            subject: Subject::Room,
            layout: if leg.is_dual {
                Layout::Alternate
            } else {
                Layout::Mix
            },
            // Applications for Twilio expect WAV.
            format: Format::Wav,
            sample_rate,
            stem: format!("calls/{}", leg.call),
            is_continuation: leg.is_continuation,
            bucket: None,
            socket: None,
            labels: leg.labels.clone(),
        };
        let (id, participant) = self.begin(request, None, Some(leg))?;
        Ok(LegRecording::new(id, participant, leg, sample_rate, media))
    }

    /// With `leg`, the recording does not join its room.
    fn begin(
        &self,
        request: Request,
        origin: Option<RecordingRequest>,
        leg: Option<&LegRequest>,
    ) -> Result<(RecordingId, Arc<Participant>), RecordingError> {
        let archive = Arc::clone(&self.archive);
        let unix_nanos = now();
        let started_at = Instant::now();
        let id = RecordingId::new(unix_nanos, request.room.as_str());
        let project = request.room.project();
        let mut live = self.live();
        if let Err(limit) = archive
            .budget
            .admit(project, || running_count(&live, project))
        {
            tracing::debug!(recording = %id, %project, ?limit, "a recording was rejected: its project is at its limit");
            return Err(limit.into());
        }
        // The place in the queue is reserved first, so that nothing can fail after the recorder has joined the room.
        let permit = self
            .sessions
            .try_reserve()
            .ok()
            .filter(|_| has_share(&live, project));
        let Some((permit, claim)) = permit.zip(archive.claim(id)) else {
            tracing::debug!(recording = %id, "a recording was refused: the node is busy");
            return Err(RecordingError::Busy);
        };
        let participant = Arc::new(Participant::new(
            request.layout.clone(),
            archive.config.pause_keys.clone(),
            started_at,
            leg.is_some_and(|leg| leg.is_paused),
        ));
        participant.state().residency = leg.map(|leg| leg.residency.clone());
        let handle = match leg {
            Some(_) => None,
            None => Some(self.join(id, &request, origin, &participant, unix_nanos)?),
        };
        let sid = handle.as_ref().map(|handle| handle.participant.as_str());
        tracing::debug!(recording = %id, participant = sid, "a recording begins");
        let bucket_location = archive.config.location_of(request.bucket.as_ref()).cloned();
        let store = match request.socket {
            // A streamed recording has no file; `is_streamed` says so.
            Some(_) => Store::Directory,
            None => archive.store(request.bucket.as_ref()),
        };
        let (local_prefix, stem) = file_path(&request, &archive.config);
        let saved = watch::Sender::new(Recording {
            id,
            project: project.to_field(),
            room: request.room.to_string(),
            labels: request.labels,
            status: Status::Starting,
            started_at: unix_nanos,
            ended_at: None,
            format: request.format,
            stem,
            is_encrypted: archive.config.encrypts,
            store,
            is_streamed: request.socket.is_some(),
            location: String::new(),
            size: 0,
            error: None,
            regions: None,
            is_foreign: false,
            replication: crate::Replication::default(),
            // A leg's room may be on another node.
            has_all_voices: leg.is_none(),
            voices: BTreeSet::new(),
            version: None,
            attempts: Vec::new(),
        });
        if request.is_continuation {
            saved.send_modify(Recording::make_name_unique);
        }
        archive.budget.reserve(&saved.borrow());
        live.insert(
            id,
            Live {
                room: request.room.clone(),
                call: leg.map(|leg| leg.call.clone()),
                participant: Arc::clone(&participant),
                saved: saved.subscribe(),
            },
        );
        permit.send(Session {
            bucket_location,
            local_prefix,
            archive,
            claim,
            rooms: self.rooms.clone(),
            room: request.room,
            handle,
            participant: Arc::clone(&participant),
            sample_rate: request.sample_rate,
            socket: request.socket,
            started_at,
            saved,
        });
        Ok((id, participant))
    }

    fn join(
        &self,
        id: RecordingId,
        request: &Request,
        origin: Option<RecordingRequest>,
        participant: &Arc<Participant>,
        unix_nanos: u64,
    ) -> Result<ParticipantHandle, RecordingError> {
        let identity = id.to_string();
        let joined = self.rooms.add_recorder(
            &request.room,
            &identity,
            request.subject.clone(),
            origin,
            participant.clone(),
            Timestamp { unix_nanos },
        );
        let Ok(handle) = joined else {
            tracing::debug!(recording = %id, "a recording was refused: its room has ended");
            return Err(RecordingError::NoRoom);
        };
        Ok(handle)
    }

    /// Waits until a recording has ended, and its file is complete.
    ///
    /// # Errors
    /// [`RecordingError::Unknown`].
    pub async fn ended(&self, id: RecordingId) -> Result<Recording, RecordingError> {
        self.wait_for(id, |saved| saved.ended_at.is_some()).await
    }

    /// The state of a recording. Waits for the file of one that is starting, or has just been ended.
    ///
    /// # Errors
    /// [`RecordingError::Unknown`].
    pub async fn get(&self, id: RecordingId) -> Result<Recording, RecordingError> {
        let live = self.live().get(&id).cloned();
        if live.is_some_and(|live| live.participant.state().ended_at.is_some()) {
            return self.ended(id).await;
        }
        self.wait_for(id, |saved| saved.status != Status::Starting)
            .await
    }

    /// The latest `limit` recordings that match, the latest first.
    pub async fn list(&self, filter: Filter, limit: usize) -> Vec<Recording> {
        self.archive
            .with_index(move |index| index.list(&filter, limit))
            .await
    }

    /// Whether this node has no recording of any project.
    pub async fn is_empty(&self) -> bool {
        self.archive
            .with_index(|index| index.latest_ids(1).is_empty())
            .await
    }

    /// Ends a recording, and waits until its file is complete. An upload follows later. Also returns the calls of its
    /// room. Their copies for failover must have the stop too, or a take-over would begin the recording again.
    ///
    /// # Errors
    /// [`RecordingError::Unknown`] and [`RecordingError::Ended`].
    pub async fn stop(&self, id: RecordingId) -> Result<(Recording, ChangedCalls), RecordingError> {
        let participant = self.participant(id).await?;
        // First, because an ended recorder leaves its room.
        let calls = self.change(id, RecorderChange::Stop)?;
        participant.end();
        tracing::debug!(recording = %id, "a recording is stopped on request");
        Ok((self.ended(id).await?, calls))
    }

    /// Passes a request to the room of a recording, or to the gateway of its leg.
    fn change(
        &self,
        id: RecordingId,
        change: RecorderChange,
    ) -> Result<ChangedCalls, RecordingError> {
        let live = self.live().get(&id).cloned().ok_or(RecordingError::Ended)?;
        let Some(call) = live.call else {
            let calls = self
                .rooms
                .change_recorder(&live.room, &id.to_string(), change);
            // The client must repeat its request for the recording that continues this one.
            return calls.ok_or_else(|| {
                live.participant.end();
                RecordingError::Ended
            });
        };
        if change != RecorderChange::Stop {
            live.participant
                .request_pause(change == RecorderChange::Pause);
        }
        // The gateway reads the state of a leg's recording whenever it saves the call.
        Ok(ChangedCalls(vec![ChangedCall {
            id: call,
            gateway: None,
            version: Some(0),
        }]))
    }

    /// Pauses or resumes a recording. `Self::list` shows the new status only once the session has saved it.
    ///
    /// # Errors
    /// As [`Self::stop`].
    pub async fn set_paused(
        &self,
        id: RecordingId,
        is_paused: bool,
    ) -> Result<(Recording, ChangedCalls), RecordingError> {
        let participant = self.participant(id).await?;
        let change = if is_paused {
            RecorderChange::Pause
        } else {
            RecorderChange::Resume
        };
        let calls = self.change(id, change)?;
        // Another recording may keep the call paused.
        let is_paused = participant.state().is_paused;
        let recording = self.get(id).await?;
        let status = if is_paused {
            Status::Paused
        } else {
            Status::Active
        };
        if recording.ended_at.is_some() {
            return Err(RecordingError::Ended);
        }
        Ok((
            Recording {
                status,
                ..recording
            },
            calls,
        ))
    }

    /// Deletes an ended recording with its file. If the disk or the bucket fails, the node keeps trying.
    ///
    /// # Errors
    /// [`RecordingError::Unknown`], [`RecordingError::InProgress`] and [`RecordingError::Storage`].
    pub async fn delete(&self, id: RecordingId) -> Result<Recording, RecordingError> {
        let recording = match self.archive.delete(id).await {
            Err(RecordingError::Storage(cause))
                if self.archive.delete_later(id, &cause).await.is_ok() =>
            {
                let text = format!("{cause}. The node keeps trying");
                return Err(io::Error::new(cause.kind(), text).into());
            }
            deleted => deleted?,
        };
        if recording.is_copy() {
            self.archive.pass_deletion_on(&recording);
        }
        Ok(recording)
    }

    /// Reads a part of an ended recording. `position` is 0 or [`FilePart::next`].
    ///
    /// # Errors
    /// As [`Self::delete`].
    pub async fn read(&self, id: RecordingId, position: u64) -> Result<FilePart, RecordingError> {
        let recording = self.get(id).await?;
        recording.ended_at.ok_or(RecordingError::InProgress)?;
        match self.archive.read(&recording, position).await {
            // The file may have moved to its bucket meanwhile.
            Err(_) if recording.status == Status::Uploading => Ok(self
                .archive
                .read(&self.archive.get(id).await?, position)
                .await?),
            part => Ok(part?),
        }
    }

    /// Reads an ended recording into memory, and stops after the part that reaches `max_len` bytes.
    ///
    /// # Errors
    /// As [`Self::read`].
    pub async fn read_up_to(
        &self,
        id: RecordingId,
        max_len: usize,
    ) -> Result<Vec<u8>, RecordingError> {
        let mut file = Vec::new();
        let mut position = Some(0);
        while let Some(next) = position.filter(|_| file.len() < max_len) {
            let part = self.read(id, next).await?;
            file.extend(part.data);
            position = part.next;
        }
        Ok(file)
    }

    /// Sends the changes so far to the [`SharedIndex`].
    ///
    /// # Errors
    /// If that index lacks some of this node's recordings.
    pub async fn publish(&self) -> io::Result<()> {
        self.archive.publisher.settle().await
    }

    /// The files that this node shares with others.
    #[must_use]
    pub fn copies(&self) -> crate::Copies {
        crate::Copies(Arc::clone(&self.archive))
    }

    /// The files that other nodes have uploaded.
    #[must_use]
    pub fn foreign_files(&self) -> ForeignFiles {
        ForeignFiles(Arc::clone(&self.archive))
    }

    async fn participant(&self, id: RecordingId) -> Result<Arc<Participant>, RecordingError> {
        let live = self.live().get(&id).cloned();
        match live.filter(|live| live.saved.borrow().ended_at.is_none()) {
            Some(live) => Ok(live.participant),
            None => self.archive.get(id).await.and(Err(RecordingError::Ended)),
        }
    }

    async fn wait_for(
        &self,
        id: RecordingId,
        condition: impl FnMut(&Recording) -> bool,
    ) -> Result<Recording, RecordingError> {
        let live = self.live().get(&id).cloned();
        if let Some(mut live) = live {
            // An error means that the session has ended.
            let _ = live.saved.wait_for(condition).await;
        }
        self.archive.get(id).await
    }

    fn live(&self) -> MutexGuard<'_, HashMap<RecordingId, Live>> {
        lock(&self.live)
    }
}

impl RecorderOwner {
    /// Runs until `stop`, then ends all recordings and uploads them. If the future is dropped before that, the next start
    /// of the node does the rest. No recording expires while `clock` has a doubt.
    pub async fn run(mut self, clock: ClockCheck, stop: impl Future<Output = ()>) {
        let archive = Arc::clone(&self.recorder.archive);
        let sweeps = TaskGroup::current();
        let (found, mut found_uploads) = mpsc::channel(MAX_FOUND_UPLOADS);
        sweeps.spawn(
            "completion of recordings",
            complete_open(Arc::clone(&archive), found),
        );
        sweeps.spawn(
            "failed deletions of recordings",
            repeat_deletions(self.recorder.clone()),
        );
        sweeps.spawn("recount of recordings", keep_counting(Arc::clone(&archive)));
        let publishing = Arc::clone(&archive);
        sweeps.spawn("publisher of recordings", async move {
            publishing.publisher.run().await
        });
        if let Some(retention) = archive.config.retention {
            sweeps.spawn(
                "expiry of recordings",
                delete_expired(Arc::clone(&archive), retention, clock),
            );
        }
        let mut sessions = JoinSet::new();
        let mut uploads = Uploads::new(Arc::clone(&archive));
        tokio::pin!(stop);
        loop {
            instruments::recordings_active(sessions.len());
            tokio::select! {
                () = &mut stop, if !self.sessions.is_closed() => {
                    self.sessions.close();
                    self.recorder.live().values().for_each(|live| live.participant.interrupt());
                }
                Some(session) = self.sessions.recv() => drop(sessions.spawn(run_session(session))),
                Some(ended) = sessions.join_next() => {
                    // `has_changed` fails once a session has ended and dropped its sender.
                    self.recorder.live().retain(|_, live| live.saved.has_changed().is_ok());
                    if let Some(upload) = ended.ok().and_then(|ended| archive.due_upload(&ended)) {
                        uploads.add(upload);
                    }
                }
                Some(upload) = found_uploads.recv(), if !self.sessions.is_closed() => uploads.add(upload),
                Some(id) = uploads.finish_one(), if !self.sessions.is_closed() || !uploads.has_only_repetitions() => {
                    tracing::debug!(recording = %id, "an attempt to upload a recording ended");
                }
                else => break,
            }
        }
        sweeps.finish().await;
        if let Err(error) = archive.publisher.settle().await {
            tracing::debug!(%error, "the next start publishes the latest recordings");
        }
    }
}

/// Returns the ended recording.
async fn run_session(session: Session) -> Recording {
    let mut recording = session.saved.borrow().clone();
    match &session.socket {
        Some(url) => SocketSession::new(&session, &mut recording).run(url).await,
        None => session.write_file(&mut recording).await,
    }
    session.end(recording).await
}

/// Completes the recordings that a crash or a failed upload has left, at the start and periodically.
async fn complete_open(archive: Arc<Archive>, uploads: mpsc::Sender<Upload>) {
    loop {
        let budget = Arc::clone(&archive.budget);
        blocking(move || budget.measure_disk()).await;
        for id in archive.with_index(Index::open_ids).await {
            // One damaged file must not stop the node after each start.
            let completion = catch_panic("completion of a recording", archive.complete(id));
            if let Some(upload) = completion.await.flatten() {
                // Cannot fail, because the owner ends this task first.
                let _ = uploads.send(upload).await;
            }
        }
        archive.connections.close_idle();
        tokio::time::sleep(SWEEP_INTERVAL).await;
    }
}

/// Repeats the deletions that have failed, at the start and after pauses that double.
async fn repeat_deletions(recorder: Recorder) {
    let mut sweeps_by_id = HashMap::<RecordingId, u32>::new();
    loop {
        let ids = recorder.archive.with_index(Index::deleting_ids).await;
        sweeps_by_id.retain(|id, _| ids.contains(id));
        for id in ids {
            let sweeps = sweeps_by_id.entry(id).or_default();
            *sweeps += 1;
            let is_due = sweeps.is_power_of_two() || sweeps.is_multiple_of(MAX_DELETION_PAUSE);
            // The archive reports faults. Only a crash leaves the note of an unknown recording.
            if is_due && let Err(RecordingError::Unknown) = recorder.delete(id).await {
                let _ = recorder
                    .archive
                    .with_index(move |index| index.remove(id))
                    .await;
            }
        }
        tokio::time::sleep(SWEEP_INTERVAL).await;
    }
}

/// Counts at the start, and again when a project is out of space, because the operator may have moved files away.
async fn keep_counting(archive: Arc<Archive>) {
    loop {
        archive.recount().await;
        tokio::time::sleep(RECOUNT_INTERVAL).await;
        archive.budget.exceeded().await;
    }
}

async fn delete_expired(archive: Arc<Archive>, retention: Duration, clock: ClockCheck) {
    loop {
        let limit = clock
            .wait_for_confirmation()
            .await
            .saturating_sub(retention)
            .unix_nanos;
        let mut ids_by_endpoint: HashMap<Endpoint, Vec<RecordingId>> = HashMap::new();
        for id in archive
            .with_index(move |index| index.ended_before(limit))
            .await
        {
            if let Ok(recording) = archive.get(id).await {
                ids_by_endpoint
                    .entry(archive.endpoint(&recording))
                    .or_default()
                    .push(id);
            }
        }
        futures::stream::iter(ids_by_endpoint.into_values())
            .for_each_concurrent(MAX_DELETING_ENDPOINTS, |ids| {
                delete_at_endpoint(&archive, ids)
            })
            .await;
        tokio::time::sleep(SWEEP_INTERVAL.min(retention)).await;
    }
}

/// The archive reports faults, and the next round tries again.
async fn delete_at_endpoint(archive: &Arc<Archive>, ids: Vec<RecordingId>) {
    for id in ids {
        // Each further file would cost another timeout, and delay the next round for all endpoints.
        if let Err(RecordingError::Storage(error)) = archive.delete(id).await
            && error.kind() == io::ErrorKind::TimedOut
        {
            return;
        }
    }
}

/// Whether a project may begin another recording. All but the default one get one only while they have fewer than are free.
fn has_share(live: &HashMap<RecordingId, Live>, project: ProjectId) -> bool {
    let free = MAX_RECORDINGS.saturating_sub(live.len());
    if project.is_default() {
        return free > 0;
    }
    running_count(live, project) < free
}

fn running_count(live: &HashMap<RecordingId, Live>, project: ProjectId) -> usize {
    live.values()
        .filter(|other| other.room.project() == project && other.saved.borrow().ended_at.is_none())
        .count()
}

/// A prefix that only the local file has, and the stem. A project has a folder in every store that it shares with others.
/// In a bucket of its own it needs none, but the file waits in the shared directory first.
fn file_path(request: &Request, config: &RecorderConfig) -> (String, String) {
    let mut path = request.room.project().qualify(&request.stem).into_owned();
    if request
        .bucket
        .as_ref()
        .is_none_or(|bucket| config.is_own(bucket))
    {
        return (String::new(), path);
    }
    let stem = path.split_off(path.len() - request.stem.len());
    (path, stem)
}
