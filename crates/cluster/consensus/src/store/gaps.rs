//! Revisions that the journal lacks because a snapshot from another node covered them. They are fetched later.
//!
//! ```text
//! <journal>/missing = the line "tandem missing 1", then one line for each gap: first and last revision
//! ```

use std::fs;
use std::io;
use std::path::{Path, PathBuf};

use super::replace_file;

const HEADER: &str = "tandem missing 1";

/// A range of missing revisions; both ends are included.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) struct Gap {
    pub(crate) first: u64,
    pub(crate) last: u64,
}

/// All gaps in ascending order.
#[derive(Clone, PartialEq, Eq, Default, Debug)]
pub(crate) struct Gaps(Vec<Gap>);

impl Gaps {
    pub(crate) fn read(dir: &Path) -> io::Result<Self> {
        let text = match fs::read_to_string(path(dir)) {
            Ok(text) => text,
            Err(error) if error.kind() == io::ErrorKind::NotFound => return Ok(Self::default()),
            Err(error) => return Err(error),
        };
        let lines = text.strip_prefix(HEADER).map(str::lines);
        // The skipped line is the empty rest of the header.
        let gaps = lines.and_then(|lines| lines.skip(1).map(parse).collect::<Option<_>>());
        gaps.map(Self).ok_or_else(|| broken("it is malformed"))
    }

    /// Replaces the list on disk. The change is durable when this returns.
    pub(crate) fn write(&self, dir: &Path) -> io::Result<()> {
        let mut text = format!("{HEADER}\n");
        for gap in &self.0 {
            text += &format!("{} {}\n", gap.first, gap.last);
        }
        replace_file(&path(dir), text.as_bytes())
    }

    /// The gap that contains a revision.
    pub(crate) fn at(&self, revision: u64) -> Option<Gap> {
        let found = self
            .0
            .iter()
            .find(|gap| (gap.first..=gap.last).contains(&revision));
        found.copied()
    }

    /// The first gap, which is filled next.
    pub(crate) fn first(&self) -> Option<Gap> {
        self.0.first().copied()
    }

    /// Adds a gap after all others. After a crash, the last one may be added again.
    pub(super) fn add(&mut self, gap: Gap) {
        match self.0.last_mut() {
            Some(last) if last.last + 1 >= gap.first => last.last = last.last.max(gap.last),
            Some(_) | None => self.0.push(gap),
        }
    }

    /// Removes the revisions up to that of a base, which are no longer needed.
    pub(super) fn drop_through(&mut self, revision: u64) {
        self.0.retain(|gap| gap.last > revision);
        if let Some(gap) = self.0.first_mut() {
            gap.first = gap.first.max(revision + 1);
        }
    }

    /// Removes revisions that were fetched. They must be the first missing ones.
    pub(super) fn fill(&mut self, first: u64, count: u64) -> io::Result<()> {
        let gap = self.0.first_mut().filter(|gap| gap.first == first);
        let gap = gap.filter(|gap| first + count <= gap.last + 1);
        let gap = gap.ok_or_else(|| broken("the fetched revisions are not in it"))?;
        gap.first += count;
        if gap.first > gap.last {
            self.0.remove(0);
        }
        Ok(())
    }
}

fn path(dir: &Path) -> PathBuf {
    dir.join("missing")
}

fn parse(line: &str) -> Option<Gap> {
    let (first, last) = line.split_once(' ')?;
    Some(Gap {
        first: first.parse().ok()?,
        last: last.parse().ok()?,
    })
}

fn broken(what: &str) -> io::Error {
    let text = format!("the list of missing revisions: {what}");
    io::Error::new(io::ErrorKind::InvalidData, text)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn repeated_gap_is_kept_once() {
        let mut gaps = Gaps::default();
        for last in [7, 7, 9] {
            gaps.add(Gap { first: 3, last });
        }
        assert_eq!(gaps.0, [Gap { first: 3, last: 9 }]);
    }
}
