//! Keeps a segment for each file of the journal, and builds them in the background.
//!
//! A *segment* is the index of one file: two sorted tables that locate its revisions and the versions of its objects. A
//! file is *finished* when the journal has begun the next one. The tables of finished files are stored on disk; those
//! of the last file are built in memory when a query needs them.

use std::io;
use std::sync::{Arc, Mutex, MutexGuard};

use tandem_catalog::ClusterCatalog;
use tandem_model::Revision;
use tandem_tasks::lock;

use super::History;
use super::cache::StateCache;
use super::segment::Segment;
use super::versions::Versions;
use crate::JournalError;
use crate::journal_error::missing;
use crate::store::journal::{Journal, files_of, path_of};
use crate::store::{Base, blocking};

/// Files that are indexed in the background without a pause. A shutdown waits for them.
const FILES_A_STEP: usize = 2;

/// The segments of a journal.
#[derive(Default)]
pub(crate) struct Index(Mutex<Segments>);

#[derive(Default)]
struct Segments {
    /// The base with which the indexed files begin.
    base: Base,
    base_segment: Option<Arc<Segment>>,
    finished: Vec<Arc<Segment>>,
    /// The file that still grows, as far as queries have needed it.
    current: Option<Arc<Segment>>,
    cache: Arc<Mutex<StateCache>>,
}

impl Index {
    /// Indexes each file when the journal has finished or fetched it, so that no query has to. Runs until it is aborted.
    pub(crate) async fn maintain(self: Arc<Self>, journal: Arc<Journal>) {
        loop {
            let index = Arc::clone(&self);
            let files = Arc::clone(&journal);
            let step = move || match index.add_finished(&files, FILES_A_STEP) {
                // Not a fault: fetching the missing revisions wakes this task again.
                Err(JournalError::Missing { .. }) => Ok(0),
                added => added.map_err(io::Error::other),
            };
            match blocking(step).await {
                Ok(FILES_A_STEP) => continue,
                Ok(_) => {}
                Err(error) => tracing::warn!(%error, "the journal could not be indexed"),
            }
            journal.file_finished().await;
        }
    }

    /// Writes the tables of all finished files.
    pub(crate) fn build(journal: &Journal) -> Result<(), JournalError> {
        Self::default().add_finished(journal, usize::MAX)?;
        Ok(())
    }

    /// The history that led to a catalog.
    pub(crate) fn history(
        &self,
        journal: &Journal,
        catalog: Arc<ClusterCatalog>,
    ) -> Result<History, JournalError> {
        History::new(self.versions(journal, catalog.revision())?, catalog)
    }

    /// The versions up to at least this revision, which the journal must have.
    pub(super) fn versions(
        &self,
        journal: &Journal,
        needed: Revision,
    ) -> Result<Versions, JournalError> {
        // Each extension copies the last segment, so it takes all revisions and not only the needed ones.
        let last = journal.last();
        // The flush comes first, because it may finish a file.
        journal.flush()?;
        let mut segments = self.segments();
        let _pinned = journal.pin();
        if segments.base.cut != journal.cut() || segments.last() < needed.0 {
            segments.add_finished(journal, usize::MAX)?;
            segments.extend_to(journal, last.0)?;
        }
        let all = segments.iter().cloned().collect();
        Ok(Versions::new(
            segments.base,
            all,
            Arc::clone(&segments.cache),
        ))
    }

    fn add_finished(&self, journal: &Journal, limit: usize) -> Result<usize, JournalError> {
        let mut segments = self.segments();
        let _pinned = journal.pin();
        segments.add_finished(journal, limit)
    }

    fn segments(&self) -> MutexGuard<'_, Segments> {
        lock(&self.0)
    }
}

impl Segments {
    fn iter(&self) -> impl Iterator<Item = &Arc<Segment>> {
        self.base_segment
            .iter()
            .chain(&self.finished)
            .chain(&self.current)
    }

    /// The revision before the first envelope that is not indexed.
    fn last(&self) -> u64 {
        match self.current.as_ref().or(self.finished.last()) {
            Some(segment) => segment.last(),
            None => self.base.first().0 - 1,
        }
    }

    /// Starts over after a compaction, which closes the dropped files and frees their cached objects.
    fn follow_base(&mut self, journal: &Journal) -> Result<(), JournalError> {
        if let Some(base) = journal.base().filter(|base| self.base != *base) {
            *self = Self::default();
            let segment = Segment::base(&journal.base_path(), base.revision())?;
            self.base_segment = Some(Arc::new(segment));
            self.base = base;
        }
        Ok(())
    }

    /// Indexes the file that still grows up to revision `last`.
    fn extend_to(&mut self, journal: &Journal, last: u64) -> Result<(), JournalError> {
        let next = self.last() + 1;
        if next > last {
            return Ok(());
        }
        let extended = match &self.current {
            Some(current) => current.extended_to(last),
            None => Segment::empty(&path_of(journal.dir(), next), next)?.extended_to(last),
        };
        self.current = Some(Arc::new(extended?));
        Ok(())
    }

    /// Adds at most `limit` finished files, and returns their number.
    fn add_finished(&mut self, journal: &Journal, limit: usize) -> Result<usize, JournalError> {
        self.follow_base(journal)?;
        // A file is taken to end where the next one begins, which is wrong across a gap.
        if let Some(gap) = journal.gaps().borrow().first() {
            return Err(missing(gap));
        }
        let known = self.finished.len();
        for pair in files_of(journal.dir())?.windows(2).skip(known).take(limit) {
            let segment = Segment::finished(journal.dir(), pair[0], pair[1] - 1)?;
            self.finished.push(Arc::new(segment));
            // The segment in memory belonged to a file that is finished now.
            self.current = None;
        }
        Ok(self.finished.len() - known)
    }
}
