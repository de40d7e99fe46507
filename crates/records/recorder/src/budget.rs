//! The limits of projects on their recordings at this node. The default project has none.

use std::collections::HashMap;
use std::fs;
use std::path::PathBuf;
use std::sync::Mutex;
use std::time::{Duration, Instant};

use tandem_disk::Space;
use tandem_model::{ProjectId, ProjectLimits};
use tandem_pools::{BudgetKind, BudgetLimit, ProjectBudget};
use tandem_tasks::lock;
use tokio::sync::Notify;

use crate::{Recording, RecordingId};

/// The least that a file or a folder takes on common file systems.
const BLOCK_BYTES: u64 = 4 << 10;
/// Writes within this time share one measurement of the disk.
const MAX_SPACE_AGE: Duration = Duration::from_millis(100);

/// Returns the present limits of a project; `None` for the default project.
pub type LimitsOf = dyn Fn(ProjectId) -> Option<ProjectLimits> + Send + Sync;

/// The limit of a project that prevents or ends a recording.
#[derive(Clone, Copy, PartialEq, Eq, Debug, thiserror::Error)]
pub enum RecordingLimit {
    /// The project has this many recordings in progress.
    #[error(
        "the project has reached concurrent_recordings, which is {0}: stop a recording, or ask the operator"
    )]
    Concurrent(u32),
    /// Its recordings take this many megabytes.
    #[error(
        "the project's recordings have reached recording_megabytes, which is {0}: delete some, or ask the operator"
    )]
    Megabytes(u32),
    /// Its recordings take its share of the free space.
    #[error(
        "the project's recordings have used its share of the node's free disk space: delete some, or ask the operator"
    )]
    DiskShare,
}

/// Counts the disk space of each project's recordings, and checks their limits.
pub(crate) struct RecordingBudget {
    limits_of: Box<LimitsOf>,
    dir: PathBuf,
    /// The disk of `dir` at the last measurement.
    space: Mutex<Option<Space>>,
    measured_at: Mutex<Option<Instant>>,
    usage_by_project: Mutex<HashMap<ProjectId, Usage>>,
    exceeded: Notify,
}

#[derive(Default)]
struct Usage {
    bytes: u64,
    /// Bounded by the budget, because each recording takes at least a block.
    footprints: HashMap<RecordingId, Footprint>,
}

/// The bytes of one recording on this node's disk.
#[derive(Clone, Copy, Default)]
struct Footprint {
    audio: u64,
    /// Its entry in the index, and its folders. Without them, empty recordings could fill the disk.
    overhead: u64,
}

impl RecordingLimit {
    /// The field of the project's limits that this concerns.
    #[must_use]
    pub fn field(self) -> &'static str {
        match self {
            Self::Concurrent(_) => "concurrent_recordings",
            Self::Megabytes(_) | Self::DiskShare => "recording_megabytes",
        }
    }
}

impl RecordingBudget {
    /// `dir` is the directory of the audio files.
    pub(crate) fn new(dir: PathBuf, limits_of: Box<LimitsOf>) -> Self {
        Self {
            limits_of,
            dir: std::path::absolute(&dir).unwrap_or(dir),
            space: Mutex::default(),
            measured_at: Mutex::default(),
            usage_by_project: Mutex::default(),
            exceeded: Notify::new(),
        }
    }

    /// Checks that a project with `running` recordings may begin another one.
    pub(crate) fn admit(
        &self,
        project: ProjectId,
        running: impl FnOnce() -> usize,
    ) -> Result<(), RecordingLimit> {
        let max = (self.limits_of)(project).map_or(0, |limits| limits.concurrent_recordings);
        if max > 0 && running() >= max as usize {
            return Err(RecordingLimit::Concurrent(max));
        }
        self.check_space(project)
    }

    /// Counts a recording before it has a file, so that a burst of requests cannot outrun the measurements.
    pub(crate) fn reserve(&self, recording: &Recording) {
        self.change(recording.project(), recording.id, |footprint| {
            footprint.overhead = overhead(recording)
        });
    }

    /// Counts a recording as it is on the disk now. Blocks.
    pub(crate) fn measure(&self, recording: &Recording) {
        // A copy counts at the node that has made the recording.
        if recording.project().is_default() || recording.is_copy() {
            return;
        }
        let measured = Footprint {
            // The location of an uploaded file is a URL, which names no file.
            audio: fs::metadata(&recording.location).map_or(0, |file| file.len()),
            overhead: overhead(recording),
        };
        self.change(recording.project(), recording.id, |footprint| {
            *footprint = measured
        });
    }

    /// Notes the new length of a running recording's file, and checks that it may go on.
    pub(crate) fn grow(
        &self,
        project: ProjectId,
        id: RecordingId,
        len: u64,
    ) -> Result<(), RecordingLimit> {
        if project.is_default() {
            return Ok(());
        }
        self.change(project, id, |footprint| footprint.audio = len);
        self.check_space(project)
    }

    /// Forgets a deleted recording.
    pub(crate) fn release(&self, project: ProjectId, id: RecordingId) {
        if let Some(usage) = lock(&self.usage_by_project).get_mut(&project) {
            usage.bytes -= usage.footprints.remove(&id).map_or(0, Footprint::bytes);
        }
    }

    /// Blocks.
    pub(crate) fn measure_disk(&self) {
        // The directory is created with its first file.
        let space = self
            .dir
            .ancestors()
            .find_map(|dir| Space::measure(dir).ok());
        *lock(&self.space) = space;
        *lock(&self.measured_at) = Some(Instant::now());
    }

    /// The disk as it was at most [`MAX_SPACE_AGE`] ago; `None` if it cannot be measured. Blocks.
    pub(crate) fn recent_space(&self) -> Option<Space> {
        let measured_at = *lock(&self.measured_at);
        if measured_at.is_none_or(|at| at.elapsed() > MAX_SPACE_AGE) {
            self.measure_disk();
        }
        *lock(&self.space)
    }

    /// Whether a project has ever had a file at this node. Blocks.
    pub(crate) fn has_project_folders(&self) -> bool {
        fs::read_dir(&self.dir)
            .into_iter()
            .flatten()
            .flatten()
            .any(|entry| {
                entry
                    .file_name()
                    .to_str()
                    .and_then(ProjectId::parse)
                    .is_some()
            })
    }

    /// Waits until a project has run out of space since this method last returned.
    pub(crate) async fn exceeded(&self) {
        self.exceeded.notified().await;
    }

    fn check_space(&self, project: ProjectId) -> Result<(), RecordingLimit> {
        let Some(limits) = (self.limits_of)(project) else {
            return Ok(());
        };
        let used = lock(&self.usage_by_project)
            .get(&project)
            .map_or(0, |usage| usage.bytes);
        let share = lock(&self.space).map(|space| space.project_share(used));
        let budget =
            ProjectBudget::new(BudgetKind::Recordings, Some(&limits)).with_disk_share(share);
        // A recording needs room for at least one more byte.
        let limit = match budget.exceeded_limit(used + 1) {
            None => return Ok(()),
            Some(BudgetLimit::Megabytes(megabytes)) => RecordingLimit::Megabytes(megabytes),
            Some(BudgetLimit::DiskShare) => RecordingLimit::DiskShare,
        };
        self.exceeded.notify_one();
        Err(limit)
    }

    fn change(&self, project: ProjectId, id: RecordingId, change: impl FnOnce(&mut Footprint)) {
        if project.is_default() {
            return;
        }
        let mut usage_by_project = lock(&self.usage_by_project);
        let usage = usage_by_project.entry(project).or_default();
        let footprint = usage.footprints.entry(id).or_default();
        usage.bytes -= footprint.bytes();
        change(footprint);
        usage.bytes += footprint.bytes();
    }
}

impl Footprint {
    fn bytes(self) -> u64 {
        self.audio.next_multiple_of(BLOCK_BYTES) + self.overhead
    }
}

fn overhead(recording: &Recording) -> u64 {
    let entry = serde_json::to_vec(recording).map_or(0, |json| json.len() as u64);
    let folders = if recording.is_in_bucket() {
        0
    } else {
        recording.stem.matches('/').count() as u64
    };
    entry.next_multiple_of(BLOCK_BYTES) + folders * BLOCK_BYTES
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn project_gets_a_share_of_a_small_disk() {
        let budget =
            RecordingBudget::new(PathBuf::new(), Box::new(|_| Some(ProjectLimits::default())));
        let [ann, bob] = [1, 2].map(ProjectId::from_random);
        let id = RecordingId::new(0, "desk");
        budget.change(bob, id, |footprint| footprint.audio = 45 << 20);
        *lock(&budget.space) = Some(Space {
            free_bytes: 455 << 20,
            total_bytes: 500 << 20,
        });

        assert_eq!(budget.admit(bob, || 0), Err(RecordingLimit::DiskShare));
        assert_eq!(budget.admit(ann, || 0), Ok(()));
        budget.release(bob, id);
        assert_eq!(budget.admit(bob, || 0), Ok(()));
    }
}
