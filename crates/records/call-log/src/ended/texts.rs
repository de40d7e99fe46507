//! The storage for the texts of ended calls.

/// A ring buffer of texts, removed in the order in which they were added. The memory is reserved once.
pub(super) struct Texts {
    /// Grows up to `size`.
    octets: Vec<u8>,
    size: usize,
    /// The start of the oldest text and the end of the latest, counted in bytes since the first text ever.
    begin: usize,
    end: usize,
}

/// The position of a text.
#[derive(Clone, Copy)]
pub(super) struct TextRange {
    begin: usize,
    length: usize,
}

impl Texts {
    pub(super) fn new(octets: usize) -> Self {
        Self {
            octets: Vec::with_capacity(octets),
            size: octets,
            begin: 0,
            end: 0,
        }
    }

    /// Adds the pieces as one text; `None` if there is no room.
    pub(super) fn put(&mut self, pieces: &[&str]) -> Option<TextRange> {
        let size = self.size;
        let length = pieces.iter().map(|piece| piece.len()).sum();
        // The size is 0 if the node is configured to keep no records.
        let until_edge = size - self.end.checked_rem(size)?;
        // A text must be contiguous, so the rest of the buffer is skipped if it is too short.
        let gap = if length > until_edge { until_edge } else { 0 };
        let begin = self.end + gap;
        if begin + length - self.begin > size {
            return None;
        }
        let mut at = begin % size;
        // Filled only as far as needed, so that the kernel need not provide the unused pages.
        self.octets.resize(self.octets.len().max(at + length), 0);
        for piece in pieces {
            self.octets[at..at + piece.len()].copy_from_slice(piece.as_bytes());
            at += piece.len();
        }
        self.end = begin + length;
        Some(TextRange { begin, length })
    }

    /// Removes the oldest text.
    pub(super) fn take(&mut self, oldest: TextRange) {
        self.begin = oldest.begin + oldest.length;
    }

    pub(super) fn get(&self, range: TextRange) -> &str {
        let at = range.begin.checked_rem(self.size).unwrap_or(0);
        let octets = &self.octets[at..at + range.length];
        std::str::from_utf8(octets).expect("texts are put whole")
    }
}

#[cfg(test)]
mod tests {
    use std::collections::VecDeque;

    use super::*;

    #[test]
    fn stored_text_lives_until_taken() {
        let mut texts = Texts::new(100);
        let mut kept = VecDeque::new();
        let mut refused = 0;
        for number in 0..1000_usize {
            let text = number.to_string().repeat(number % 13);
            match texts.put(&[&text, "é"]) {
                Some(range) => kept.push_back((range, text + "é")),
                None => refused += 1,
            }
            if number % 7 > 2 || kept.len() > 5 {
                kept.pop_front()
                    .into_iter()
                    .for_each(|(range, _)| texts.take(range));
            }
            for (range, text) in &kept {
                assert_eq!(texts.get(*range), text);
            }
        }
        assert!((1..500).contains(&refused), "{refused} found no room");
    }

    #[test]
    fn full_buffer_refuses_texts() {
        let mut texts = Texts::new(10);
        assert!(texts.put(&["elevenchars"]).is_none());
        let whole = texts.put(&["tencha", "racs"]).expect("as long as the room");
        assert!(texts.put(&["x"]).is_none());
        texts.take(whole);
        assert!(texts.put(&["x"]).is_some());
        assert!(Texts::new(0).put(&["x"]).is_none());
    }
}
