//! Remembers the periods in which calls may be missing from the statistics, so that nobody bills by them unawares.
//!
//! A gap is first an empty file beside the databases, which can be created on a full disk and by `tandem restore`. The
//! writer turns that file into a row of the table `stats`. So a gap is copied and kept like the sums that it concerns.

use std::fs::{self, File};
use std::io;
use std::path::{Path, PathBuf};

use strum::{EnumString, IntoStaticStr};
use tandem_health::{Check, Incident};
use tandem_model::Timestamp;
use tandem_wire::internal as wire;

use crate::period::{HOUR, round_down};

/// The dimension of these rows. It belongs to no project.
pub(crate) const GAP_DIMENSION: &str = "gap";
const FILE_SUFFIX: &str = ".gap";
const NANOS_PER_HOUR: u64 = HOUR * 1_000_000_000;
/// The beginning of a gap that may concern any earlier call.
pub(crate) const EPOCH: Timestamp = Timestamp { unix_nanos: 0 };
pub(crate) const RECORDS_LOST: Incident<'_> = Incident::new(Check::RecordsLost, "");

/// Why calls may be missing.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug, IntoStaticStr, EnumString)]
#[strum(serialize_all = "kebab-case")]
pub enum GapCause {
    /// The configuration has outlived the records, as after the restore of a backup.
    Restored,
    /// A file was damaged.
    Damaged,
    /// Records were dropped, because the disk was full or stalled.
    Dropped,
    /// Records wait in memory for the disk. They count as dropped if the process ends first.
    Unsaved,
}

impl GapCause {
    fn name(self) -> &'static str {
        self.into()
    }

    /// The cause of a later release reads as `Dropped`, so that its gap is still reported.
    fn parse(name: &str) -> Self {
        name.parse().unwrap_or(Self::Dropped)
    }
}

/// Calls that began between two times may be missing.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Gap {
    /// Why they may be missing.
    pub cause: GapCause,
    /// A whole hour; 1970 if any earlier call may be missing.
    pub since: Timestamp,
    /// When the gap was stored.
    pub until: Timestamp,
}

impl Gap {
    /// A peak is the one entry that adds a row of statistics without a call, also at a node with release 0.2.0.
    pub(crate) fn to_peak(self) -> wire::StoredPeak {
        wire::StoredPeak {
            dimension: GAP_DIMENSION.to_owned(),
            key: format!("{}-{}", stem(self.cause, self.since), self.until.unix_nanos),
            calls: 1,
            ..wire::StoredPeak::default()
        }
    }

    /// Reads the key of [`Self::to_peak`].
    pub(crate) fn from_key(key: &str) -> Option<Self> {
        let (stem, until) = key.rsplit_once('-')?;
        Self::from_stem(stem, parse_time(until)?)
    }

    fn from_stem(stem: &str, until: Timestamp) -> Option<Self> {
        let (cause, since) = stem.rsplit_once('-')?;
        Some(Self {
            cause: GapCause::parse(cause),
            since: parse_time(since)?,
            until,
        })
    }
}

/// The name of a gap's file without its suffix. Rounding bounds the files to one for each cause and hour.
fn stem(cause: GapCause, since: Timestamp) -> String {
    format!(
        "{}-{}",
        cause.name(),
        round_down(since.unix_nanos, NANOS_PER_HOUR)
    )
}

fn parse_time(text: &str) -> Option<Timestamp> {
    text.parse().ok().map(|unix_nanos| Timestamp { unix_nanos })
}

/// The gaps that are not in the outbox yet.
#[derive(Clone)]
pub(crate) struct GapFiles {
    dir: PathBuf,
}

impl GapFiles {
    /// `dir` is the folder of the node's records. It need not exist.
    pub(crate) fn in_dir(dir: &Path) -> Self {
        Self {
            dir: dir.to_owned(),
        }
    }

    /// Notes that the node starts without the records of its cluster's calls that began at `since` or later.
    pub(crate) fn note_restore(&self, since: Timestamp) -> io::Result<()> {
        self.create(GapCause::Restored, since)
    }

    /// Notes that calls which began at `since` or later may be missing. A failure is only logged, because calls go on.
    pub(crate) fn note(&self, cause: GapCause, since: Timestamp) {
        if cause == GapCause::Damaged {
            RECORDS_LOST.raise("a file of call records was damaged, so records may be missing");
        }
        if let Err(error) = self.create(cause, since) {
            // The outbox is on the same disk, and reports its failure.
            tracing::debug!(%error, ?cause, "a gap in the call records cannot be noted");
        }
    }

    /// The noted gaps, each of which ends now.
    pub(crate) fn list(&self) -> Vec<Gap> {
        let now = tandem_telemetry::now();
        fs::read_dir(&self.dir)
            .into_iter()
            .flatten()
            .flatten()
            .filter_map(|file| {
                Gap::from_stem(file.file_name().to_str()?.strip_suffix(FILE_SUFFIX)?, now)
            })
            .collect()
    }

    pub(crate) fn remove(&self, gap: Gap) {
        // A file that stays is stored again, which only widens its gap.
        let _ = fs::remove_file(self.path(gap.cause, gap.since));
    }

    /// Call it when the waiting records have reached the disk after all.
    pub(crate) fn forget_unsaved(&self) {
        self.unsaved().for_each(|gap| self.remove(gap));
    }

    /// Call it at a start: the records that waited in the former process are lost.
    pub(crate) fn give_up_unsaved(&self) {
        for gap in self.unsaved() {
            RECORDS_LOST
                .raise("call records were lost in a restart, because the disk had not taken them");
            if self.create(GapCause::Dropped, gap.since).is_ok() {
                self.remove(gap);
            }
        }
    }

    fn unsaved(&self) -> impl Iterator<Item = Gap> {
        self.list()
            .into_iter()
            .filter(|gap| gap.cause == GapCause::Unsaved)
    }

    fn create(&self, cause: GapCause, since: Timestamp) -> io::Result<()> {
        let path = self.path(cause, since);
        if path.exists() {
            return Ok(());
        }
        fs::create_dir_all(&self.dir)?;
        File::create(path)?;
        File::open(&self.dir)?.sync_all()
    }

    fn path(&self, cause: GapCause, since: Timestamp) -> PathBuf {
        self.dir.join(stem(cause, since) + FILE_SUFFIX)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn unsaved_records_leave_a_gap_only_after_a_restart() {
        let dir = tempfile::tempdir().unwrap();
        let files = GapFiles::in_dir(dir.path());
        let started = Timestamp {
            unix_nanos: NANOS_PER_HOUR + 7,
        };
        files.note(GapCause::Unsaved, started);
        files.forget_unsaved();
        assert!(files.list().is_empty());

        files.note(GapCause::Unsaved, started);
        files.give_up_unsaved();
        files.forget_unsaved();
        let gap = files.list()[0];
        assert_eq!(gap.cause, GapCause::Dropped);
        assert_eq!(gap.since.unix_nanos, NANOS_PER_HOUR);
        assert_eq!(Gap::from_key(&gap.to_peak().key), Some(gap));
    }
}
