//! A pool of memory for captured SIP messages. It is divided into *blocks* of 512 bytes. A message takes a chain of
//! blocks, in which each block has a *link*: the index of the next one.

/// Octets of a block, including its link. A call of seven messages takes eight or nine blocks. Each block is a cache
/// miss, so smaller ones would cost more time than they save memory.
const BLOCK: usize = 512;
const PAYLOAD: usize = BLOCK - size_of::<u32>();
/// The link of the last block in a chain.
const END: u32 = u32::MAX;

/// The memory of all messages, in chains of blocks.
///
/// The memory is reserved once, so that a message needs no allocation. The kernel provides its pages as they are written.
pub(crate) struct Arena {
    /// The blocks that have been used.
    blocks: Vec<[u8; PAYLOAD]>,
    /// The link of each block. Apart from the blocks, so that dropping an old message reads none of them.
    links: Vec<u32>,
    /// The chain of free blocks, without those that were never used.
    free: u32,
    count: usize,
    count_of_free: usize,
}

/// The chain of blocks with one message.
#[derive(Clone, Copy)]
pub(crate) struct Run {
    first: u32,
    pub(crate) length: u32,
}

impl Run {
    pub(crate) const EMPTY: Self = Self {
        first: END,
        length: 0,
    };
}

impl Arena {
    /// Creates an arena of this many octets, rounded down to whole blocks; at most a terabyte.
    pub(crate) fn new(octets: usize) -> Self {
        let count = (octets / BLOCK).min(END as usize);
        Self {
            blocks: Vec::with_capacity(count),
            links: Vec::new(),
            free: END,
            count,
            count_of_free: count,
        }
    }

    pub(crate) fn has_room(&self, length: usize) -> bool {
        length.div_ceil(PAYLOAD) <= self.count_of_free
    }

    /// Octets in use, in whole blocks.
    pub(crate) fn used(&self) -> usize {
        (self.count - self.count_of_free) * BLOCK
    }

    /// Stores octets. `None` if there is no room.
    pub(crate) fn put(&mut self, octets: &[u8]) -> Option<Run> {
        let length = u32::try_from(octets.len()).ok()?;
        if !self.has_room(octets.len()) {
            return None;
        }
        let mut first = END;
        for piece in octets.chunks(PAYLOAD).rev() {
            let at = self.take_block();
            self.blocks[at as usize][..piece.len()].copy_from_slice(piece);
            self.links[at as usize] = std::mem::replace(&mut first, at);
        }
        Some(Run { first, length })
    }

    fn take_block(&mut self) -> u32 {
        self.count_of_free -= 1;
        if let Some(next) = self.links.get(self.free as usize) {
            return std::mem::replace(&mut self.free, *next);
        }
        self.blocks.push([0; PAYLOAD]);
        self.links.push(END);
        u32::try_from(self.links.len() - 1).expect("at most as many as links tell apart")
    }

    pub(crate) fn give_back(&mut self, run: Run) {
        let mut at = run.first;
        while at != END {
            let next = std::mem::replace(&mut self.links[at as usize], self.free);
            self.free = at;
            self.count_of_free += 1;
            at = next;
        }
    }

    pub(crate) fn read(&self, run: Run) -> Vec<u8> {
        let mut octets = Vec::with_capacity(run.length as usize);
        for piece in self.pieces(run) {
            octets.extend_from_slice(piece);
        }
        octets
    }

    pub(crate) fn equals(&self, run: Run, octets: &[u8]) -> bool {
        run.length as usize == octets.len()
            && self
                .pieces(run)
                .zip(octets.chunks(PAYLOAD))
                .all(|(kept, piece)| kept == piece)
    }

    fn pieces(&self, run: Run) -> impl Iterator<Item = &[u8]> {
        let mut at = run.first;
        let mut left = run.length as usize;
        std::iter::from_fn(move || {
            if at == END {
                return None;
            }
            let block = &self.blocks[at as usize];
            let length = left.min(PAYLOAD);
            left -= length;
            at = self.links[at as usize];
            Some(&block[..length])
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn stored_octets_and_freed_blocks() {
        let mut arena = Arena::new(64 * BLOCK + 17);
        let lengths = [0, 1, PAYLOAD - 1, PAYLOAD, PAYLOAD + 1, 10 * PAYLOAD];
        for round in 0..50_u8 {
            let texts = lengths.map(|length| vec![round; length]);
            let runs = texts.each_ref().map(|text| arena.put(text).expect("room"));
            for (text, run) in texts.iter().zip(runs) {
                assert_eq!(arena.read(run), *text);
                assert!(arena.equals(run, text));
                assert!(!arena.equals(run, &[text.as_slice(), b"x"].concat()));
            }
            assert_eq!(arena.used(), 15 * BLOCK);
            runs.into_iter().for_each(|run| arena.give_back(run));
            assert_eq!(arena.used(), 0);
        }
    }

    #[test]
    fn octets_without_room() {
        let mut arena = Arena::new(2 * BLOCK);
        assert!(arena.put(&[1; 3 * PAYLOAD]).is_none());
        let run = arena.put(&[1; 2 * PAYLOAD]).expect("room");
        assert!(arena.put(b"x").is_none() && arena.put(b"").is_some());
        arena.give_back(run);
        assert!(arena.put(b"x").is_some());
        assert!(Arena::new(0).put(b"x").is_none());
    }
}
