//! Builds, stores and opens the two tables of one journal file.
//!
//! `revisions` has a row for each envelope. `versions` has a row for each object that an envelope changes, sorted by
//! object and then by revision. Both point to bytes in the journal file.

use std::fs::File;
use std::io;
use std::os::unix::fs::FileExt as _;
use std::path::{Path, PathBuf};

use tandem_model::{ProjectId, Revision};

use super::ObjectKey;
use super::rows::{Extent, Form, RevisionRow, Version, project_bit};
use super::table::{Table, corrupt};
use crate::JournalError;
use crate::codec::{EventOutline, Outline, Setting};
use crate::store::journal::{Records, broken, path_of};
use crate::store::record_file::Reader;

const REVISIONS: &str = "revisions";
const VERSIONS: &str = "versions";

/// The revision under which the index lists the objects of the base. No envelope has it, so they are found as the
/// earliest versions, and never as changes.
pub(super) const BASE: u64 = 0;

/// One file of the journal with its index.
pub(super) struct Segment {
    path: PathBuf,
    /// Stays open, so that a query can go on while a compaction replaces the file.
    file: File,
    /// The first revision of the file.
    pub(super) first: u64,
    pub(super) revisions: Table<RevisionRow>,
    pub(super) versions: Table<Version>,
}

impl Segment {
    /// A file of which nothing is indexed yet.
    pub(super) fn empty(path: &Path, first: u64) -> io::Result<Self> {
        Ok(Self {
            path: path.to_owned(),
            file: File::open(path)?,
            first,
            revisions: Table::new(Vec::new()),
            versions: Table::new(Vec::new()),
        })
    }

    /// Opens the tables of a file that no longer grows. Missing or invalid tables are built from the file.
    pub(super) fn finished(dir: &Path, first: u64, last: u64) -> Result<Self, JournalError> {
        let path = path_of(dir, first);
        if let Ok(stored) = Self::open(&path, first, last) {
            return Ok(stored);
        }
        Ok(Self::empty(&path, first)?.extended_to(last)?.into_stored())
    }

    /// Like [`Self::finished`], for the base at this revision.
    pub(super) fn base(path: &Path, revision: Revision) -> Result<Self, JournalError> {
        if let Ok(stored) = Self::open(path, BASE, BASE) {
            return Ok(stored);
        }
        let built = Self {
            versions: Table::new(base_versions(path, revision)?),
            ..Self::empty(path, BASE)?
        };
        Ok(built.into_stored())
    }

    fn open(path: &Path, first: u64, last: u64) -> io::Result<Self> {
        let segment = Self {
            revisions: Table::open(&path.with_extension(REVISIONS))?,
            versions: Table::open(&path.with_extension(VERSIONS))?,
            ..Self::empty(path, first)?
        };
        if segment.last() == last {
            Ok(segment)
        } else {
            Err(corrupt())
        }
    }

    /// Moves the tables from memory to the disk.
    fn into_stored(self) -> Self {
        let stored = self
            .write()
            .and_then(|()| Self::open(&self.path, self.first, self.last()));
        // Operators also need the history while the disk is full.
        stored.unwrap_or_else(|error| {
            tracing::warn!(%error, "an index of the journal cannot be written, and stays in memory");
            self
        })
    }

    fn write(&self) -> io::Result<()> {
        self.versions.write(&self.path.with_extension(VERSIONS))?;
        self.revisions.write(&self.path.with_extension(REVISIONS))
    }

    /// The last indexed revision; [`BASE`] for the base.
    pub(super) fn last(&self) -> u64 {
        (self.first + self.revisions.count() as u64).saturating_sub(1)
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
            let mut other_kinds = 0;
            let mut other_projects = 0;
            // Backwards, so that the last event of an object survives the removal of duplicates.
            for event in outline.events.into_iter().rev() {
                if let Some(other) = event.in_project {
                    other_kinds |= event.kind_bit();
                    other_projects |= project_bit(other);
                } else {
                    kinds |= event.kind_bit();
                }
                let Some(key) = ObjectKey::from_event(project, &event) else {
                    continue;
                };
                versions.push(Version {
                    key,
                    revision,
                    form: Form::from_event(&event),
                    event: Extent::new(offset + event.bytes.start as u64, &envelope[event.bytes]),
                });
            }
            let earlier = revisions.last().map_or(0, |row| row.time);
            revisions.push(RevisionRow {
                revision,
                time: outline.recorded_at.max(earlier),
                kinds,
                other_kinds,
                other_projects,
                project: project.to_bytes(),
                envelope: Extent::new(offset, &envelope),
            });
        }
        // The sort must be stable, because the first of equal rows is kept.
        versions.sort_by_key(|version| (version.key, version.revision));
        versions.dedup_by_key(|version| (version.key, version.revision));
        Ok(Self {
            revisions: Table::new(revisions),
            versions: Table::new(versions),
            ..Self::empty(&self.path, self.first)?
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
        self.file.read_exact_at(&mut bytes, extent.offset)?;
        if Extent::new(extent.offset, &bytes) == extent {
            Ok(bytes)
        } else {
            Err(broken())
        }
    }
}

/// Locates the objects in the file of a base, and sorts them.
fn base_versions(path: &Path, revision: Revision) -> Result<Vec<Version>, JournalError> {
    let mut reader = Reader::open(path)?;
    reader.head()?;
    let mut versions = Vec::new();
    let mut project = ProjectId::DEFAULT;
    while let Some(bytes) = reader.next_record()?.map(<[u8]>::to_vec) {
        let event = EventOutline::from_event(&bytes).map_err(JournalError::at(revision))?;
        // The objects of a project follow the event that creates it.
        if let Some(Setting::Project(id)) = event.setting {
            project = ProjectId::parse(&String::from_utf8_lossy(id)).ok_or_else(broken)?;
        }
        if let Some(key) = ObjectKey::from_event(project, &event) {
            versions.push(Version {
                key,
                revision: BASE,
                form: Form::Whole,
                event: Extent::new(reader.offset() - bytes.len() as u64, &bytes),
            });
        }
    }
    reader.verify_checksum()?;
    versions.sort_unstable();
    Ok(versions)
}
