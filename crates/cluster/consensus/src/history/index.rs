//! Keeps a segment for each file of the journal, and builds them in the background.
//!
//! A *segment* is the index of one file: two sorted tables that locate its revisions and the versions of its objects. A
//! file is *finished* when the journal has begun the next one. The tables of finished files are stored on disk; those
//! of the last file are built in memory when a query needs them.

use std::io;
use std::sync::{Arc, Mutex, MutexGuard};

use tandem_catalog::Catalog;
use tandem_tasks::lock;

use super::History;
use super::segment::Segment;
use crate::JournalError;
use crate::journal_error::missing;
use crate::store::blocking;
use crate::store::journal::{Journal, files_of};

/// Files that are indexed in the background without a pause. A shutdown waits for them.
const FILES_A_STEP: usize = 2;

/// The segments of a journal.
#[derive(Default)]
pub(crate) struct Index(Mutex<Segments>);

#[derive(Default)]
struct Segments {
    finished: Vec<Arc<Segment>>,
    /// The file that still grows, as far as queries have needed it.
    current: Option<Arc<Segment>>,
}

impl Index {
    /// Indexes each file when the journal has finished or fetched it, so that no query has to. Runs until it is aborted.
    pub(crate) async fn maintain(self: Arc<Self>, journal: Arc<Journal>) {
        loop {
            let index = Arc::clone(&self);
            let files = Arc::clone(&journal);
            let step = move || match index.segments().add_finished(&files, FILES_A_STEP) {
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
        Segments::default().add_finished(journal, usize::MAX)?;
        Ok(())
    }

    /// The history that led to a catalog.
    pub(crate) fn history(
        &self,
        journal: &Journal,
        catalog: Arc<Catalog>,
    ) -> Result<History, JournalError> {
        // The flush comes first, because it may finish a file.
        journal.flush()?;
        let mut segments = self.segments();
        segments.add_finished(journal, usize::MAX)?;
        let first = segments.finished.last().map_or(1, |one| one.last() + 1);
        let empty = || Arc::new(Segment::empty(journal.dir(), first));
        let current = segments.current.get_or_insert_with(empty);
        if current.last() < catalog.revision().0 {
            *current = Arc::new(current.extended_to(catalog.revision().0)?);
        }
        let all = segments.finished.iter().chain(&segments.current);
        Ok(History::new(all.cloned().collect(), catalog))
    }

    fn segments(&self) -> MutexGuard<'_, Segments> {
        lock(&self.0)
    }
}

impl Segments {
    /// Adds at most `limit` finished files, and returns their number.
    fn add_finished(&mut self, journal: &Journal, limit: usize) -> Result<usize, JournalError> {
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
