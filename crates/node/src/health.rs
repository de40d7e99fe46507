//! The part of the health checks that needs a timer: it notices a lasting obstacle to changes and outdated members, and keeps losses over a restart.

use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};
use std::{fs, io};

use serde::{Deserialize, Serialize};
use tandem_health::{Check, Incident, Problem};
use tandem_membership::nodes::Nodes;
use tandem_model::{ProjectId, Timestamp};
use tandem_tasks::coarse_interval;
use tokio::task::spawn_blocking;

const PERIOD: Duration = Duration::from_secs(1);
/// A shorter obstacle is an election, which takes up to 6 s between regions.
const MAX_WRITE_PAUSE: Duration = Duration::from_secs(10);
/// Each look copies the heartbeats of all members.
const RELEASE_PERIOD: Duration = Duration::from_secs(5);
const LOSSES_FILE: &str = "losses.json";

/// Runs until it is dropped.
pub(crate) async fn watch(nodes: &Nodes, data_dir: PathBuf) {
    let file = LossFile::open(data_dir.join(LOSSES_FILE));
    // Apart, so that a stalled disk does not hide that it stops the changes.
    tokio::join!(
        watch_writes(nodes),
        watch_releases(nodes),
        file.keep_current()
    );
}

/// Saves the losses once more, after the last call has ended.
pub(crate) async fn save_losses(data_dir: PathBuf) {
    let path = data_dir.join(LOSSES_FILE);
    // An acknowledgement may have left no loss, so the file is compared by its content.
    let saved = LossFile::read(&path);
    LossFile { path, saved }.save().await;
}

async fn watch_writes(nodes: &Nodes) {
    let mut ticks = coarse_interval(PERIOD);
    let mut obstructed_since = None;
    loop {
        ticks.tick().await;
        // A node that is still joining has a check of its own.
        let obstacle = nodes.known_write_obstacle();
        let Some(obstacle) = obstacle.filter(|_| nodes.plane().has_log()) else {
            obstructed_since = None;
            continue;
        };
        if obstructed_since.get_or_insert_with(Instant::now).elapsed() >= MAX_WRITE_PAUSE {
            Incident::new(Check::WritesRefused, "")
                .hold(format_args!("changes cannot be recorded: {obstacle}"));
        }
    }
}

async fn watch_releases(nodes: &Nodes) {
    let mut ticks = coarse_interval(RELEASE_PERIOD);
    loop {
        ticks.tick().await;
        if let Some(member) = nodes.outdated_member() {
            Incident::new(Check::MemberOutdated, "").raise(format_args!("{member}"));
        }
    }
}

/// The losses that this node has reported. Without the file, a node that crashes again and again would seem well.
struct LossFile {
    path: PathBuf,
    saved: Vec<Problem>,
}

#[derive(Serialize, Deserialize)]
struct SavedLoss {
    check: String,
    project: String,
    source: String,
    text: String,
    remedy: String,
    count: u64,
    occurred_unix_nanos: u64,
}

impl LossFile {
    /// Raises the losses of the former process again.
    fn open(path: PathBuf) -> Self {
        let saved = Self::read(&path);
        saved.iter().cloned().for_each(tandem_health::restore);
        Self { path, saved }
    }

    fn read(path: &Path) -> Vec<Problem> {
        // A damaged file costs only a warning that would have expired soon.
        let losses: Vec<SavedLoss> = fs::read(path)
            .ok()
            .and_then(|json| serde_json::from_slice(&json).ok())
            .unwrap_or_default();
        losses
            .into_iter()
            .filter_map(SavedLoss::into_problem)
            .collect()
    }

    async fn keep_current(mut self) {
        let mut ticks = coarse_interval(PERIOD);
        loop {
            ticks.tick().await;
            self.save().await;
        }
    }

    async fn save(&mut self) {
        let losses = tandem_health::recent_losses();
        if counts(&losses).eq(counts(&self.saved)) {
            return;
        }
        match self.write(&losses).await {
            Ok(()) => self.saved = losses,
            // The writers of more important data on this disk report its failure.
            Err(error) => tracing::debug!(%error, "the losses of this node cannot be saved"),
        }
    }

    async fn write(&self, losses: &[Problem]) -> io::Result<()> {
        let losses: Vec<_> = losses.iter().map(SavedLoss::new).collect();
        let json = serde_json::to_vec(&losses)?;
        let path = self.path.clone();
        spawn_blocking(move || tandem_disk::replace(&path, &json)).await?
    }
}

/// Each further occurrence changes these.
fn counts(problems: &[Problem]) -> impl Iterator<Item = (&str, u64)> {
    problems
        .iter()
        .map(|problem| (problem.text.as_str(), problem.count))
}

impl SavedLoss {
    fn new(problem: &Problem) -> Self {
        let occurred = tandem_telemetry::now().saturating_sub(problem.age);
        Self {
            check: problem.check.name().to_owned(),
            project: problem.project.to_field(),
            source: problem.source.clone(),
            text: problem.text.clone(),
            remedy: problem.remedy.clone(),
            count: problem.count,
            occurred_unix_nanos: occurred.unix_nanos,
        }
    }

    fn into_problem(self) -> Option<Problem> {
        let Timestamp { unix_nanos: now } = tandem_telemetry::now();
        Some(Problem {
            check: Check::parse(&self.check)?,
            project: ProjectId::from_field(&self.project)?,
            source: self.source,
            text: self.text,
            remedy: self.remedy,
            count: self.count,
            age: Duration::from_nanos(now.saturating_sub(self.occurred_unix_nanos)),
        })
    }
}
