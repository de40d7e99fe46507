//! The task that writes one recording to its file. At each [`WRITE_INTERVAL`] it takes the audio that the recording's participant
//! has collected in the room, and appends it. Beside that, it syncs the file and publishes changes of the status.

use std::fs::File;
use std::io;
use std::sync::Arc;
use std::time::{Duration, Instant};

use futures::FutureExt as _;
use tandem_model::{ReasonCode, Region, Residency, RoomName, SocketUrl};
use tandem_rooms::{Departure, ParticipantHandle, RecorderSink as _, Rooms, VoiceOwner};
use tandem_tasks::coarse_deadline;
use tokio::sync::watch;

use crate::archive::{Archive, Claim};
use crate::audio_file::AudioFile;
use crate::participant::Participant;
use crate::recording::Store;
use crate::timeline::MEDIA_DELAY;
use crate::{Recording, RecordingEvent, RecordingLimit, SampleRate, Status};

/// How often audio is written. With [`MEDIA_DELAY`], this is the most that a killed process loses, which must stay below a second.
const WRITE_INTERVAL: Duration = Duration::from_millis(650);

/// How long the rest of an ended recording waits for a full disk. Shorter than the timeout of a request to stop.
const END_TIMEOUT: Duration = Duration::from_secs(20);

/// Writes one recording, from its start to its end.
pub(crate) struct Session {
    pub(crate) archive: Arc<Archive>,
    /// The exclusive right to change or delete the recording.
    pub(crate) claim: Claim,
    pub(crate) rooms: Rooms,
    pub(crate) room: RoomName,
    /// `None` for the recording of a leg, which is in no room.
    pub(crate) handle: Option<ParticipantHandle>,
    pub(crate) participant: Arc<Participant>,
    pub(crate) sample_rate: SampleRate,
    /// Gets the audio in place of a file.
    pub(crate) socket: Option<SocketUrl>,
    /// The region of the recording's bucket; `None` if it is unknown.
    pub(crate) bucket_location: Option<Region>,
    /// Precedes the file's name in the directory: the project's folder, unless the name includes it.
    pub(crate) local_prefix: String,
    pub(crate) started_at: Instant,
    /// The state as it was last saved.
    pub(crate) saved: watch::Sender<Recording>,
}

impl Session {
    /// Writes until the end, and leaves any fault in the recording.
    pub(crate) async fn write_file(&self, recording: &mut Recording) {
        self.keep_within_regions(recording);
        match self
            .archive
            .create_file(&self.local_prefix, recording)
            .await
        {
            Ok(file) => self.record(Arc::new(file), recording).await,
            Err(error) => {
                recording.report_fault("start", &error);
                recording.error = Some(format!(
                    "the file cannot be created: {error}: check `recordings.dir`"
                ));
            }
        }
    }

    /// Returns the ended recording, which may still need its upload.
    pub(crate) async fn end(self, mut recording: Recording) -> Recording {
        self.participant.end();
        self.note_voices(&mut recording);
        if let Some(handle) = &self.handle {
            // The server of a WebSocket belongs to the application, which gets the error.
            if recording.error.is_some() && self.socket.is_none() {
                self.rooms
                    .report_fault(&self.room, ReasonCode::RecordingInterrupted);
            }
            let reason = if self.participant.state().is_interrupted {
                Departure::Shutdown
            } else {
                Departure::Left
            };
            self.rooms.depart(handle, reason);
        }
        if self.participant.state().timeline.has_dropped() {
            recording
                .labels
                .notices
                .push("some audio is missing: the disk or the processor was too slow".to_owned());
        }
        self.archive.end(&mut recording).await;
        // A client that learns of the end may delete the recording at once.
        drop(self.claim);
        self.saved.send_replace(recording.clone());
        recording
    }

    /// The regions of the recorded room or call; `None` if the room has ended.
    pub(crate) fn residency(&self) -> Option<Residency> {
        let of_call = self.participant.state().residency.clone();
        of_call.or_else(|| self.rooms.residency(&self.room))
    }

    /// Keeps the file on this node if its bucket is not known to be within the room's regions. Called after every write,
    /// because a call that is bound to regions may enter the room later.
    fn keep_within_regions(&self, recording: &mut Recording) {
        let Some(residency) = self.residency() else {
            return;
        };
        recording.bind_to(&residency);
        if recording.store == Store::Directory || residency.allows(self.bucket_location.as_ref()) {
            return;
        }
        tracing::debug!(recording = %recording.id, "a recording stays on its node: its bucket is outside the room's regions");
        recording.store = Store::Directory;
        recording.labels.notices.push(format!(
            "the room never leaves {residency}, so the file stays on its node: use the store of recordings.s3, with a location there"
        ));
    }

    /// Writing and syncing run side by side: a disk that takes seconds to sync must not keep audio in this process.
    async fn record(&self, file: Arc<File>, recording: &mut Recording) {
        let keys = recording.is_encrypted.then_some(&self.archive.keys);
        let audio = AudioFile::new(
            Arc::clone(&file),
            recording.format,
            self.participant.layout.channels(),
            self.sample_rate,
            keys,
        );
        let (written, writes) = watch::channel(Ok(()));
        let ((ended_at, limit), ()) = tokio::join!(
            self.write(Box::new(audio), written),
            self.sync(&file, writes, recording)
        );
        if let Some(limit) = limit {
            tracing::debug!(recording = %recording.id, ?limit, "a recording was ended: its project is at its limit");
            recording
                .labels
                .notices
                .push(format!("the end is missing: {limit}"));
            self.rooms
                .report_fault(&self.room, ReasonCode::RecordingLimit);
        }
        if recording.error.is_none() {
            let length = u64::try_from((ended_at - self.started_at).as_nanos()).unwrap_or_default();
            recording.ended_at = Some(recording.started_at + length);
        }
    }

    /// Writes until the end, and returns its time and the limit that has caused it, if any.
    /// `written` gets the result of each write.
    async fn write(
        &self,
        mut audio: Box<AudioFile>,
        written: watch::Sender<Result<(), Arc<io::Error>>>,
    ) -> (Instant, Option<RecordingLimit>) {
        let id = self.saved.borrow().id;
        let project = self.room.project();
        let mut exceeded = None;
        loop {
            // Recordings wake together, so that their writes form batches.
            let next_at = coarse_deadline(WRITE_INTERVAL);
            let ended_at = self.participant.state().ended_at;
            let participant = Arc::clone(&self.participant);
            let budget = Arc::clone(&self.archive.budget);
            let write = move || {
                let until = ended_at.unwrap_or_else(|| Instant::now() - MEDIA_DELAY);
                for frame in std::iter::from_fn(|| participant.state().timeline.pop(until)) {
                    audio.add(&frame);
                }
                let flushed = audio.flush(ended_at.is_some(), budget.recent_space());
                (flushed, budget.grow(project, id, audio.written()), audio)
            };
            let (flushed, counted, returned) = self.archive.writes.run(write).await;
            audio = returned;
            let is_written = flushed.is_ok();
            written.send_modify(|last| *last = flushed.map_err(Arc::new));
            if let Some(ended_at) = ended_at.filter(|at| is_written || at.elapsed() > END_TIMEOUT) {
                return (ended_at, exceeded);
            }
            if let Err(limit) = counted
                && ended_at.is_none()
            {
                exceeded = Some(limit);
                self.participant.end();
            }
            if audio.is_congested() && ended_at.is_none() {
                tracing::debug!(recording = %id, "a recording ends: its audio cannot be written");
                self.participant.end();
            }
            tokio::time::timeout_at(next_at, self.participant.changed.notified())
                .map(drop)
                .await;
        }
    }

    /// After each write, makes it durable and publishes changes of the state.
    async fn sync(
        &self,
        file: &Arc<File>,
        mut writes: watch::Receiver<Result<(), Arc<io::Error>>>,
        recording: &mut Recording,
    ) {
        while writes.changed().await.is_ok() {
            let written = writes.borrow_and_update().clone();
            self.keep_within_regions(recording);
            let file = Arc::clone(file);
            let synced = self.archive.syncs.run(move || file.sync_data()).await;
            let error = written.and(synced.map_err(Arc::new)).err();
            if let (Some(error), None) = (&error, &recording.error) {
                recording.report_fault("write", error);
            }
            recording.error = error.map(|error| format!("the file cannot be written: {error}"));
            self.publish_changes(recording).await;
        }
    }

    /// Updates the status of a running recording, and publishes the recording if it has changed.
    pub(crate) async fn publish_changes(&self, recording: &mut Recording) {
        let event = if recording.status == Status::Starting {
            RecordingEvent::Started
        } else {
            RecordingEvent::Updated
        };
        recording.status = if self.participant.state().is_paused {
            Status::Paused
        } else {
            Status::Active
        };
        let has_changed = *self.saved.borrow() != *recording;
        let has_new_voices = self.note_voices(recording);
        if has_changed {
            self.archive.publish(event, recording).await;
        } else if has_new_voices {
            self.archive.save(recording).await;
        } else {
            return;
        }
        self.saved.send_replace(recording.clone());
    }

    /// Returns whether the recording has new voices.
    fn note_voices(&self, recording: &mut Recording) -> bool {
        let taken = std::mem::take(&mut self.participant.state().new_owners);
        let present = self.present_phones(recording);
        let owners = taken.iter().map(AsRef::as_ref).chain(&present);
        owners.filter(|owner| recording.add_voice(owner)).count() > 0
    }

    /// The phones that count although no frame has named them.
    fn present_phones(&self, recording: &Recording) -> Vec<VoiceOwner> {
        if recording.status == Status::Paused {
            return Vec::new();
        }
        if self.handle.is_none() {
            // The audio of a leg is mixed already.
            let room = self.participant.state().room.clone();
            return self
                .rooms
                .audible_phones(room.as_ref().unwrap_or(&self.room));
        }
        if !recording.labels.identity.is_empty() {
            return Vec::new();
        }
        // The others in a room also talk to a caller who only listens.
        let participants = self.rooms.list_participants(&self.room);
        participants.iter().filter_map(VoiceOwner::of).collect()
    }
}
