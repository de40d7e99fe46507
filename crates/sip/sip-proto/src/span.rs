/// The position of a part of a message. 32 bits suffice, as [`Limits`](crate::Limits) keep messages below 4 GiB.
#[derive(Clone, Copy, PartialEq, Eq, Default, Debug)]
pub(crate) struct Span {
    start: u32,
    end: u32,
}

impl Span {
    pub(crate) fn new(start: usize, end: usize) -> Self {
        let fit = |at: usize| u32::try_from(at).expect("limits keep messages below 4 GiB");
        Self {
            start: fit(start),
            end: fit(end),
        }
    }

    /// The span of a slice of `whole`, or of any empty slice.
    #[inline]
    pub(crate) fn within(whole: &[u8], part: &[u8]) -> Self {
        if part.is_empty() {
            return Self::default();
        }
        let start = part.as_ptr().addr() - whole.as_ptr().addr();
        Self::new(start, start + part.len())
    }

    #[inline]
    pub(crate) fn of(self, whole: &[u8]) -> &[u8] {
        &whole[self.start as usize..self.end as usize]
    }

    pub(crate) fn length(self) -> usize {
        (self.end - self.start) as usize
    }

    pub(crate) fn truncate(&mut self, length: usize) {
        let length = u32::try_from(length).expect("a length within the message");
        self.end = self.end.min(self.start + length);
    }
}
