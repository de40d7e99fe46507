//! A k-way merge of the segments' tables, for queries over many objects.
//!
//! A *segment* is the index of one journal file. A *version* is the event that changed one object in one revision. Each
//! segment lists its versions sorted by object, then by revision.

use std::cmp::Reverse;
use std::collections::BinaryHeap;
use std::io;

use super::rows::Version;

/// Merges the sorted versions of several segments, and yields only the last version of each object.
pub(super) struct LastVersions<I> {
    sources: Vec<I>,
    /// The next version of each source, with the source's position.
    heads: BinaryHeap<Reverse<(Version, usize)>>,
}

impl<I: Iterator<Item = io::Result<Version>>> LastVersions<I> {
    pub(super) fn new(mut sources: Vec<I>) -> io::Result<Self> {
        let mut heads = BinaryHeap::new();
        for (position, source) in sources.iter_mut().enumerate() {
            if let Some(version) = source.next() {
                heads.push(Reverse((version?, position)));
            }
        }
        Ok(Self { sources, heads })
    }
}

impl<I: Iterator<Item = io::Result<Version>>> Iterator for LastVersions<I> {
    type Item = io::Result<Version>;

    fn next(&mut self) -> Option<Self::Item> {
        loop {
            let Reverse((mut last, source)) = self.heads.pop()?;
            // The revisions of segments do not overlap, so further versions of this object need not pass the heap.
            for version in &mut self.sources[source] {
                match version {
                    Ok(version) if version.key == last.key => last = version,
                    Ok(version) => {
                        self.heads.push(Reverse((version, source)));
                        break;
                    }
                    Err(error) => return Some(Err(error)),
                }
            }
            let next = self.heads.peek();
            if next.is_none_or(|Reverse((next, _))| next.key != last.key) {
                return Some(Ok(last));
            }
        }
    }
}
