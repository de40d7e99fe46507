use std::collections::BTreeSet;
use std::time::{Duration, SystemTime};

use futures::future::BoxFuture;
use serde::{Deserialize, Serialize};
use tandem_health::{Check, Incident};
use tandem_model::{ProjectId, Region, Residency, RoomName, SocketUrl};
use tandem_rooms::{Subject, VoiceOwner};
use tandem_telemetry::instruments;

use crate::replica::Replication;
use crate::{Bucket, Format, Layout, RecordingId, SampleRate};

/// The most entries of [`Recording::voices`], which are two for each call. An erasure finds further calls by their records.
const MAX_VOICES: usize = 20_000;

/// A request to start a recording.
pub struct Request {
    pub room: RoomName,
    /// The room, call, participant or track that is recorded.
    pub subject: Subject,
    pub layout: Layout,
    pub format: Format,
    pub sample_rate: SampleRate,
    /// The path below the directory or in the bucket, without the extension. It must not be absolute or contain `..`.
    /// If a file has this name already, the id is appended.
    pub stem: String,
    /// Whether another node may have recorded an earlier part under this name. The id is then always appended, because
    /// a bucket shows no object during its upload, and none to credentials that may only write.
    pub is_continuation: bool,
    /// Replaces the store of the node.
    pub bucket: Option<Bucket>,
    /// Gets the audio of [`Layout::Track`] in place of a file. The settings of files then have no effect.
    pub socket: Option<SocketUrl>,
    pub labels: Labels,
}

/// Facts about a recording for API clients; not interpreted. Those that do not apply are empty.
#[derive(Clone, PartialEq, Eq, Default, Serialize, Deserialize)]
#[serde(default)]
pub struct Labels {
    pub room_sid: String,
    pub identity: String,
    pub track: String,
    pub call: String,
    /// The phone number of the call's peer, unless it is hidden.
    pub number: String,
    /// The ways in which the recording differs from its request.
    pub notices: Vec<String>,
}

/// One recording, which has one file unless it is streamed. Its JSON form is the format of the index: new fields need a default.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Recording {
    pub id: RecordingId,
    /// See [`Self::project`].
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub(crate) project: String,
    pub room: String,
    pub labels: Labels,
    pub status: Status,
    /// The time of the first sample, in Unix nanoseconds.
    pub started_at: u64,
    /// In Unix nanoseconds; `None` while audio is recorded.
    pub ended_at: Option<u64>,
    pub format: Format,
    /// As [`Request::stem`].
    pub(crate) stem: String,
    pub(crate) is_encrypted: bool,
    pub(crate) store: Store,
    /// Whether the audio goes to a WebSocket, so that there is no file. The URL is not kept, as it may contain a token.
    #[serde(default)]
    pub is_streamed: bool,
    /// The path or URL at which the file is now.
    pub location: String,
    /// The bytes of the stored file; 0 until the recording has ended.
    pub size: u64,
    /// The reason for [`Status::Failed`], or for a delay in another status.
    pub error: Option<String>,
    /// The regions that the room was bound to, empty for none. `None` until they are noted.
    #[serde(default)]
    pub regions: Option<Vec<String>>,
    /// Whether the entry comes from another node or from a backup, whose `[recordings.s3]` may have named another bucket.
    #[serde(default)]
    pub(crate) is_foreign: bool,
    /// The copies of the file at other nodes.
    #[serde(default, skip_serializing_if = "Replication::is_empty")]
    pub replication: Replication,
    /// Whether [`Self::voices`] has all calls of the recorded room. Earlier releases have noted none.
    #[serde(default)]
    pub has_all_voices: bool,
    /// The id and the [`VoiceOwner::party`] of each call in the file, except that of the labels. The store of call records indexes them.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    pub voices: BTreeSet<String>,
    /// The version of the object at `location`, if its bucket keeps versions and the file is certain to have no other.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) version: Option<String>,
    /// The further places in buckets that may have the file.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub(crate) attempts: Vec<Attempt>,
}

/// An upload whose outcome is unknown. It is saved before its first request that stores audio.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Attempt {
    /// The URL of the bucket.
    pub(crate) bucket: String,
    pub(crate) key: String,
    /// The id of its multipart upload.
    pub(crate) multipart: Option<String>,
}

/// The progress of a recording.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub enum Status {
    /// The file is being created. Audio is already collected.
    Starting,
    Active,
    /// Silence is recorded, so that later audio keeps its place.
    Paused,
    /// The file is complete and waits in the directory for its upload.
    Uploading,
    Complete,
    /// No audio could be written, or the WebSocket has failed.
    Failed,
}

/// The final place of a file.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) enum Store {
    Directory,
    /// The bucket in the node's current settings, so that an operator can correct them.
    NodeBucket,
    /// An encrypted [`Bucket`].
    RequestedBucket(String),
}

/// A change of a recording.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum RecordingEvent {
    Started,
    Updated,
    Ended,
}

/// Receives the changes of recordings.
pub trait RecordingEvents: Send + Sync + 'static {
    /// If the node stops before the future of [`RecordingEvent::Ended`] is ready, the event is repeated at its next start.
    fn recording_event<'a>(
        &'a self,
        event: RecordingEvent,
        recording: &'a Recording,
    ) -> BoxFuture<'a, ()>;
}

impl Status {
    /// Whether the recording no longer changes.
    #[must_use]
    pub fn is_final(self) -> bool {
        matches!(self, Self::Complete | Self::Failed)
    }
}

impl Recording {
    /// `None` while the recording runs, and if it has failed.
    #[must_use]
    pub fn length(&self) -> Option<Duration> {
        let ended_at = self.ended_at.filter(|_| self.status != Status::Failed)?;
        Some(Duration::from_nanos(
            ended_at.saturating_sub(self.started_at),
        ))
    }

    /// The project of its room.
    #[must_use]
    pub fn project(&self) -> ProjectId {
        ProjectId::from_field(&self.project).unwrap_or_default()
    }

    /// The path below the directory or in the bucket.
    #[must_use]
    pub fn file_name(&self) -> String {
        let suffix = if self.is_encrypted { ".enc" } else { "" };
        format!("{}.{}{suffix}", self.stem, self.format.extension())
    }

    /// Takes a name that no other file has.
    pub(crate) fn make_name_unique(&mut self) {
        let suffix = format!("-{}", self.id);
        if !self.stem.ends_with(&suffix) {
            self.stem.push_str(&suffix);
        }
    }

    /// Whether the file has been uploaded, and so outlives its node.
    #[must_use]
    pub fn is_in_bucket(&self) -> bool {
        self.store != Store::Directory && self.status == Status::Complete
    }

    /// Whether a bucket may have the file, also from an upload that has not ended.
    #[must_use]
    pub fn may_be_in_bucket(&self) -> bool {
        self.is_in_bucket() || !self.attempts.is_empty()
    }

    /// Returns whether the entry has changed.
    pub(crate) fn add_voice(&mut self, owner: &VoiceOwner) -> bool {
        if self.is_streamed || owner.call == self.labels.call || self.voices.contains(&owner.call) {
            return false;
        }
        if self.voices.len() >= MAX_VOICES {
            return std::mem::take(&mut self.has_all_voices);
        }
        self.voices.insert(owner.call.clone());
        self.voices.extend(owner.party.clone());
        true
    }

    /// The size by which its objects are told from those of another file with the same name. `None` if the name has an id.
    pub(crate) fn telling_size(&self) -> Option<u64> {
        let has = |id: &str| !id.is_empty() && self.stem.contains(id);
        let is_own_name = has(&self.id.to_string()) || has(&self.labels.call);
        (!is_own_name).then_some(self.size)
    }

    /// Whether the file is complete and stays on a node's disk, so that it needs a second copy in a cluster.
    #[must_use]
    pub fn is_finished_on_disk(&self) -> bool {
        self.store == Store::Directory && self.status == Status::Complete && !self.is_streamed
    }

    /// Whether another node has made the recording, and this entry is that of its second copy.
    #[must_use]
    pub fn is_copy(&self) -> bool {
        self.replication.origin.is_some()
    }

    /// Whether a node of this region may keep the entry.
    #[must_use]
    pub fn may_be_kept_in(&self, region: &str) -> bool {
        let region = Region::try_new(region).ok();
        self.residency().allows(region.as_ref())
    }

    /// The regions that may keep the entry, as far as they are known.
    #[must_use]
    pub fn residency(&self) -> Residency {
        let names = self.regions.iter().flatten();
        Residency::within(names.filter_map(|name| Region::try_new(name).ok()))
    }

    /// Narrows the regions that may keep the recording. They never widen, because the file still has the audio of a
    /// restricted call after that call has left the room.
    pub(crate) fn bind_to(&mut self, residency: &Residency) {
        if let Some(common) = self.residency().intersection(residency) {
            self.regions = Some(common.names());
        }
    }

    pub(crate) fn to_foreign(&self) -> Self {
        Self {
            is_foreign: true,
            ..self.clone()
        }
    }

    /// Logs and counts a failed step.
    pub(crate) fn report_fault(&self, step: &'static str, error: &std::io::Error) {
        instruments::recording_fault(step);
        // The full text of a store's error has the file's name, which may contain a phone number.
        let cause = error.kind();
        let incident = self.incident(step);
        tracing::error!(check = incident.name(), recording = %self.id, step, %cause, "a recording has a fault: `tandem recording list` shows it");
        incident.raise(format_args!("recordings fail at the step {step}: {cause}"));
    }

    /// The health check that watches a step.
    pub(crate) fn incident(&self, step: &'static str) -> Incident<'static> {
        if step != "upload" {
            return Incident::new(Check::StorageFailing, "recordings.dir").with_remedy(
                "Check the free space and the permissions of recordings.dir. `tandem recording list` shows each error.",
            );
        }
        let bucket = match self.store {
            Store::Directory | Store::NodeBucket => Incident::new(Check::ServerFailing, "bucket"),
            Store::RequestedBucket(_) => Incident::new(Check::ServerFailing, "bucket of a request")
                .in_project(self.project()),
        };
        bucket.with_remedy(
            "Check the address and the credentials of the bucket. `tandem recording list` shows each error.",
        )
    }
}

pub(crate) fn unix_nanos(time: SystemTime) -> u64 {
    let since = time
        .duration_since(SystemTime::UNIX_EPOCH)
        .unwrap_or_default();
    u64::try_from(since.as_nanos()).unwrap_or(u64::MAX)
}

pub(crate) fn now() -> u64 {
    tandem_telemetry::now().unix_nanos
}
