//! Finds the parts of a sequence that a former sequence also has, in linear time.
//!
//! As in rsync, the former sequence is indexed in blocks, and each match is extended in both directions. The result is
//! not always the shortest, but it also finds parts that have moved.

use std::collections::HashMap;
use std::hash::Hash;
use std::ops::Range;

/// A match spans several blocks, so that one of them is likely to be unique.
const BLOCKS_PER_MATCH: usize = 8;

/// Consecutive items of the new sequence.
#[derive(PartialEq, Eq, Debug)]
pub(super) enum Run {
    /// Positions in the former sequence.
    Kept(Range<usize>),
    /// Positions in the new sequence.
    Added(Range<usize>),
}

/// Describes `new` as runs, which use no former item twice. Between the common beginning and the common end, a match
/// needs at least `min_length` items, which must not be 0.
pub(super) fn runs<T: Eq + Hash>(former: &[T], new: &[T], min_length: usize) -> Vec<Run> {
    let block = min_length.div_ceil(BLOCKS_PER_MATCH);
    // Most changes are in one place, and then nearly nothing is left to be hashed.
    let prefix = common_length(former.iter(), new.iter());
    let suffix = common_length(former[prefix..].iter().rev(), new[prefix..].iter().rev());
    let former_end = former.len() - suffix;
    let new = &new[..new.len() - suffix];
    let mut unused = UnusedItems::new(&former[prefix..former_end], block);

    let mut runs = vec![Run::Kept(0..prefix)];
    let mut described = prefix;
    let mut position = prefix;
    while let Some(window) = new.get(position..position + block) {
        let Some(found) = unused.find(window) else {
            position += 1;
            continue;
        };
        let before = unused.matching((0..found).rev(), new[described..position].iter().rev());
        let after = unused.matching(found..former_end - prefix, new[position..].iter());
        if before + after < min_length {
            // The windows inside this match would only find it again.
            position += after.saturating_sub(block) + 1;
            continue;
        }
        unused.take(found - before..found + after);
        runs.push(Run::Added(described..position - before));
        runs.push(Run::Kept(prefix + found - before..prefix + found + after));
        position += after;
        described = position;
    }
    runs.push(Run::Added(described..new.len()));
    runs.push(Run::Kept(former_end..former.len()));
    runs.retain(|(Run::Kept(range) | Run::Added(range))| !range.is_empty());
    runs
}

pub(super) fn common_length<T: Eq>(
    one: impl Iterator<Item = T>,
    other: impl Iterator<Item = T>,
) -> usize {
    one.zip(other)
        .take_while(|(one, other)| one == other)
        .count()
}

/// The former items that no run has taken yet.
struct UnusedItems<'a, T> {
    items: &'a [T],
    is_used: Vec<bool>,
    /// The positions of equal blocks, descending.
    blocks: HashMap<&'a [T], Vec<usize>>,
}

impl<'a, T: Eq + Hash> UnusedItems<'a, T> {
    fn new(items: &'a [T], block: usize) -> Self {
        let mut blocks: HashMap<_, Vec<_>> = HashMap::with_capacity(items.len() / block);
        for (index, content) in items.chunks_exact(block).enumerate().rev() {
            blocks.entry(content).or_default().push(index * block);
        }
        Self {
            items,
            is_used: vec![false; items.len()],
            blocks,
        }
    }

    /// The position of the first unused block with this content.
    fn find(&mut self, content: &[T]) -> Option<usize> {
        let positions = self.blocks.get_mut(content)?;
        while self.is_used[*positions.last()?] {
            positions.pop();
        }
        positions.last().copied()
    }

    /// Counts the items at these positions for as long as they are unused and equal to the wanted ones.
    fn matching(
        &self,
        positions: impl Iterator<Item = usize>,
        wanted: impl Iterator<Item = &'a T>,
    ) -> usize {
        let unused = positions
            .take_while(|position| !self.is_used[*position])
            .map(|position| &self.items[position]);
        common_length(unused, wanted)
    }

    fn take(&mut self, positions: Range<usize>) {
        self.is_used[positions].fill(true);
    }
}
