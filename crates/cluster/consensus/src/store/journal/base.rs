//! The *base* of a compacted journal: the whole catalog at the cut, in the format of a snapshot. It replaces the
//! envelopes up to that revision.
//!
//! ```text
//! base                    the catalog at revision R; the files `base.*` are derived from it
//! incoming-base           the next base, while it is built or fetched
//! <first revision>.cut-R  a staged file of the journal, which counts as soon as the base is at R
//! ```
//!
//! Renaming the incoming base commits a cut. All files are written before that, so a full disk leaves the journal as it
//! was. Files are only renamed and removed after it, and each start repeats those steps.

use std::ffi::OsStr;
use std::fs;
use std::io::{self, Write as _};
use std::path::{Path, PathBuf};

use bytes::Bytes;
use tandem_catalog::Cut;
use tandem_model::Revision;

use super::{EXTENSION, FETCHED, Records, files_of, path_of, write_record};
use crate::store::record_file::{Reader, corrupt};
use crate::store::sync_dir;

pub(super) const BASE: &str = "base";
pub(super) const INCOMING_BASE: &str = "incoming-base";

/// The extension of a staged file begins with this.
const STAGED: &str = "cut-";

/// The facts in the head of a base. The default describes a journal that was never compacted.
#[derive(Clone, Copy, PartialEq, Eq, Default, Debug)]
pub(crate) struct Base {
    pub(crate) cut: Cut,
    /// The running hash of the journal at the cut's revision.
    pub(crate) hash: u64,
    /// The latest time of all revisions up to the cut's, as Unix time in nanoseconds.
    pub(crate) time: u64,
}

impl Base {
    /// The revision of the catalog in the base.
    pub(crate) fn revision(self) -> Revision {
        self.cut.revision
    }

    /// The revision with which the journal's files begin.
    pub(crate) fn first(self) -> Revision {
        self.cut.first_envelope()
    }

    /// Verifies a whole file. Also returns the envelope of its revision, which is empty unless the cut keeps it.
    pub(super) fn read(path: &Path) -> io::Result<(Self, Bytes)> {
        let mut reader = Reader::open(path)?;
        let head = reader.head()?;
        reader.verify_rest()?;
        // The upper bound leaves room to count on.
        let is_in_range = (1..u64::MAX / 2).contains(&head.revision);
        let stored = head
            .base
            .filter(|_| is_in_range)
            .ok_or_else(|| corrupt("the file is not the base of a journal"))?;
        let base = Self {
            cut: Cut {
                revision: Revision(head.revision),
                keeps_envelope: !stored.envelope.is_empty(),
            },
            hash: stored.hash,
            time: stored.time,
        };
        Ok((base, stored.envelope))
    }

    /// Reads the base of a journal that is being opened, and completes or undoes a cut that a crash has interrupted.
    pub(super) fn recover(dir: &Path) -> io::Result<Option<Self>> {
        let base = match Self::read(&dir.join(BASE)) {
            Ok((base, _)) => Some(base),
            Err(error) if error.kind() == io::ErrorKind::NotFound => None,
            Err(error) => return Err(io::Error::new(error.kind(), format!("its base: {error}"))),
        };
        // The former process may have ended before its commit was durable.
        sync_dir(dir)?;
        base.unwrap_or_default().finish(dir)?;
        Ok(base)
    }

    /// Writes the kept envelope into a file of its own.
    pub(super) fn stage_envelope(self, dir: &Path, envelope: &[u8]) -> io::Result<()> {
        let mut record = Vec::new();
        write_record(&mut record, self.revision().0, envelope);
        self.stage(dir, self.revision().0, &record)
    }

    /// Copies the records after the cut out of the file that also has earlier ones. That file must be finished.
    pub(super) fn stage_rest(self, dir: &Path) -> io::Result<()> {
        let next = self.revision().next().0;
        let source = files_of(dir)?
            .into_iter()
            .rfind(|first| *first <= next)
            .filter(|first| *first < next);
        let Some(source) = source else {
            return Ok(());
        };
        let mut records = Records::open(dir, source)?;
        let mut rest = Vec::new();
        while let Some((revision, envelope)) = records.next()? {
            if revision >= next {
                write_record(&mut rest, revision, &envelope);
            }
        }
        if rest.is_empty() {
            return Ok(());
        }
        self.stage(dir, next, &rest)
    }

    fn stage(self, dir: &Path, first: u64, records: &[u8]) -> io::Result<()> {
        let temporary = dir.join(format!("partial.{STAGED}new"));
        let path = self.staged_path(dir, first);
        tandem_disk::replace_via(&path, &temporary, |file| file.write_all(records))?;
        Ok(())
    }

    fn staged_path(self, dir: &Path, first: u64) -> PathBuf {
        path_of(dir, first).with_extension(format!("{STAGED}{}", self.revision().0))
    }

    /// Makes the incoming base the journal's base.
    pub(super) fn commit(dir: &Path) -> io::Result<()> {
        // This also makes the names of the staged files durable.
        remove_files(dir, |path| is_derived_from(path, Path::new(BASE)))?;
        fs::rename(dir.join(INCOMING_BASE), dir.join(BASE))?;
        sync_dir(dir)
    }

    /// Moves the staged files of this base into place, and removes all earlier files with their indexes.
    pub(super) fn finish(self, dir: &Path) -> io::Result<()> {
        for first in self.first().0..=self.revision().next().0 {
            let staged = self.staged_path(dir, first);
            if staged.try_exists()? {
                remove_files(dir, |path| is_derived_from(path, &staged))?;
                fs::rename(&staged, path_of(dir, first))?;
            }
        }
        remove_files(dir, |path| {
            is_uncommitted(path) || first_revision(path).is_some_and(|first| first < self.first().0)
        })
    }
}

/// The number in the name of a file of the journal, or of its index.
pub(super) fn first_revision(path: &Path) -> Option<u64> {
    path.file_stem()?.to_str()?.parse().ok()
}

/// Whether a file was left by a cut or a fetch that did not complete.
pub(super) fn is_uncommitted(path: &Path) -> bool {
    path.ends_with(INCOMING_BASE) || path.ends_with(FETCHED) || extension(path).starts_with(STAGED)
}

/// Whether a file is an index of `source`.
fn is_derived_from(path: &Path, source: &Path) -> bool {
    path.file_stem() == source.file_stem()
        && ![EXTENSION, extension(source)].contains(&extension(path))
}

fn extension(path: &Path) -> &str {
    path.extension().and_then(OsStr::to_str).unwrap_or_default()
}

/// Removes the matching files, and syncs the directory.
pub(super) fn remove_files(dir: &Path, matches: impl Fn(&Path) -> bool) -> io::Result<()> {
    for entry in fs::read_dir(dir)? {
        let path = entry?.path();
        if matches(&path) {
            fs::remove_file(path)?;
        }
    }
    sync_dir(dir)
}
