//! Builds, stores and opens the two tables of one journal file.
//!
//! `revisions` has a row for each envelope. `versions` has a row for each object that an envelope changes, sorted by
//! object and then by revision. Both point to bytes in the journal file.

use std::fs::File;
use std::io;
use std::os::unix::fs::FileExt as _;
use std::path::{Path, PathBuf};

use tandem_model::Revision;

use super::ObjectKey;
use super::rows::{Extent, RevisionRow, Version};
use super::table::{Table, corrupt};
use crate::JournalError;
use crate::codec::Outline;
use crate::store::journal::{Records, broken, path_of};

const REVISIONS: &str = "revisions";
const VERSIONS: &str = "versions";

/// One file of the journal with its index.
pub(super) struct Segment {
    path: PathBuf,
    /// The first revision of the file.
    pub(super) first: u64,
    pub(super) revisions: Table<RevisionRow>,
    pub(super) versions: Table<Version>,
}

impl Segment {
    pub(super) fn empty(dir: &Path, first: u64) -> Self {
        Self {
            path: path_of(dir, first),
            first,
            revisions: Table::new(Vec::new()),
            versions: Table::new(Vec::new()),
        }
    }

    /// Opens the tables of a file that no longer grows. Missing or invalid tables are built from the file.
    pub(super) fn finished(dir: &Path, first: u64, last: u64) -> Result<Self, JournalError> {
        if let Ok(stored) = Self::open(dir, first, last) {
            return Ok(stored);
        }
        let built = Self::empty(dir, first).extended_to(last)?;
        let stored = built.write().and_then(|()| Self::open(dir, first, last));
        // Operators also need the history while the disk is full.
        Ok(stored.unwrap_or_else(|error| {
            tracing::warn!(%error, "an index of the journal cannot be written, and stays in memory");
            built
        }))
    }

    fn open(dir: &Path, first: u64, last: u64) -> io::Result<Self> {
        let path = path_of(dir, first);
        let segment = Self {
            first,
            revisions: Table::open(&path.with_extension(REVISIONS))?,
            versions: Table::open(&path.with_extension(VERSIONS))?,
            path,
        };
        if segment.last() == last {
            Ok(segment)
        } else {
            Err(corrupt())
        }
    }

    fn write(&self) -> io::Result<()> {
        self.versions.write(&self.path.with_extension(VERSIONS))?;
        self.revisions.write(&self.path.with_extension(REVISIONS))
    }

    /// The last indexed revision.
    pub(super) fn last(&self) -> u64 {
        self.first + self.revisions.count() as u64 - 1
    }

    /// A copy in memory that also has the following revisions, up to `last`.
    pub(super) fn extended_to(&self, last: u64) -> Result<Self, JournalError> {
        let mut revisions = self.revisions.to_vec()?;
        let mut versions = self.versions.to_vec()?;
        let end = revisions.last().map_or(0, |row| row.envelope.end());
        let mut records = Records::open_at(&self.path, end)?;
        for revision in self.last() + 1..=last {
            let record = records.next()?.filter(|(found, _)| *found == revision);
            let (_, envelope) = record.ok_or_else(broken)?;
            let offset = records.offset() - envelope.len() as u64;
            let outline = Outline::of(&envelope).map_err(JournalError::at(Revision(revision)))?;
            let project = outline
                .head()
                .map_err(JournalError::at(Revision(revision)))?
                .actor
                .project;
            let mut kinds = 0;
            // Backwards, so that the last event of an object survives the removal of duplicates.
            for event in outline.events.into_iter().rev() {
                let Some((kind, id)) = event.object else {
                    continue;
                };
                kinds |= kind.bit();
                versions.push(Version {
                    key: ObjectKey::new(project, kind, id),
                    revision,
                    is_deletion: event.is_deletion,
                    event: Extent::new(offset + event.bytes.start as u64, &envelope[event.bytes]),
                });
            }
            let earlier = revisions.last().map_or(0, |row| row.time);
            revisions.push(RevisionRow {
                revision,
                time: outline.recorded_at.max(earlier),
                kinds,
                project: project.to_bytes(),
                envelope: Extent::new(offset, &envelope),
            });
        }
        // The sort must be stable, because the first of equal rows is kept.
        versions.sort_by_key(|version| (version.key, version.revision));
        versions.dedup_by_key(|version| (version.key, version.revision));
        Ok(Self {
            path: self.path.clone(),
            first: self.first,
            revisions: Table::new(revisions),
            versions: Table::new(versions),
        })
    }

    /// The versions of one object from revision `first` to `last`.
    pub(super) fn versions_of(
        &self,
        key: ObjectKey,
        first: u64,
        last: u64,
    ) -> impl DoubleEndedIterator<Item = io::Result<Version>> {
        self.versions
            .range(|row| (row.key, row.revision), (key, first)..=(key, last))
    }

    pub(super) fn read(&self, extent: Extent) -> io::Result<Vec<u8>> {
        let mut bytes = vec![0; extent.length as usize];
        File::open(&self.path)?.read_exact_at(&mut bytes, extent.offset)?;
        if Extent::new(extent.offset, &bytes) == extent {
            Ok(bytes)
        } else {
            Err(broken())
        }
    }
}
