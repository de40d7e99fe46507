//! Reads the journal sequentially. A file is opened and scanned to its position only once, even if it is read in
//! several steps.

use std::io;

use bytes::Bytes;
use tandem_model::Revision;

use super::{Journal, Records, files_of};

/// A position in the journal. It holds no reference to the `Journal`, which is passed to each read.
pub(crate) struct Cursor {
    next: u64,
    /// The file that was read last: its first revision, and a reader at the end of the previous envelope.
    file: Option<(u64, Records)>,
}

impl Cursor {
    /// Positions the cursor before a revision.
    pub(crate) fn at(from: Revision) -> Self {
        Self {
            next: from.0.max(1),
            file: None,
        }
    }

    /// Reads at most `limit` envelopes in order, up to the first gap. The envelope that reaches `max_bytes` is the
    /// last. Returns none at a revision that a cut has dropped. After an error,
    /// the next call continues at the same position.
    pub(crate) fn read(
        &mut self,
        journal: &Journal,
        limit: usize,
        max_bytes: usize,
    ) -> io::Result<Vec<(Revision, Bytes)>> {
        let mut found = Vec::new();
        if journal.is_missing(self.next) || self.next < journal.cut().first_envelope().0 {
            return Ok(found);
        }
        // The newest records may still be buffered, and the cursor reads only files.
        journal.flush()?;
        let last = journal.last().0;
        let mut bytes = 0;
        while found.len() < limit && bytes < max_bytes && self.next <= last {
            let Some(envelope) = self.next_envelope(journal)? else {
                break;
            };
            bytes += envelope.len();
            found.push((Revision(self.next), envelope));
            self.next += 1;
        }
        Ok(found)
    }

    /// Like [`Self::read`], but returns none up to the revision of the base. A cut rewrites the envelope that it keeps,
    /// so that only the later ones have the bytes that the log has recorded.
    pub(crate) fn read_after_base(
        &mut self,
        journal: &Journal,
        limit: usize,
        max_bytes: usize,
    ) -> io::Result<Vec<(Revision, Bytes)>> {
        let from = Revision(self.next);
        let mut found = self.read(journal, limit, max_bytes)?;
        // The check comes last, because a cut may happen during the read.
        if from <= journal.cut().revision {
            *self = Self::at(from);
            found.clear();
        }
        Ok(found)
    }

    fn next_envelope(&mut self, journal: &Journal) -> io::Result<Option<Bytes>> {
        // Taken out, so that after an error the file is opened anew and not read from the middle of a record.
        let mut at = self.file.take();
        loop {
            let (first, mut records) = match at {
                Some(at) => at,
                None => match open_file_of(journal, self.next)? {
                    Some(opened) => opened,
                    None => return Ok(None),
                },
            };
            while let Some((revision, envelope)) = records.next()? {
                if revision > self.next {
                    return Ok(None);
                }
                if revision == self.next {
                    self.file = Some((first, records));
                    return Ok(Some(envelope));
                }
            }
            // The file has ended. If no later file can have the revision, the journal lacks it.
            let _pinned = journal.pin();
            if file_of(journal, self.next)? == Some(first) {
                return Ok(None);
            }
            at = None;
        }
    }
}

fn open_file_of(journal: &Journal, revision: u64) -> io::Result<Option<(u64, Records)>> {
    let _pinned = journal.pin();
    let Some(first) = file_of(journal, revision)? else {
        return Ok(None);
    };
    Ok(Some((first, Records::open(journal.dir(), first)?)))
}

/// Finds the file that contains a revision. Returns the first revision of that file, which identifies it.
fn file_of(journal: &Journal, revision: u64) -> io::Result<Option<u64>> {
    let files = files_of(journal.dir())?;
    let end = files.partition_point(|first| *first <= revision);
    Ok(end.checked_sub(1).map(|last| files[last]))
}
