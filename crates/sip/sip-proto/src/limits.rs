/// Size limits of a message, checked before any part of it is stored.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Limits {
    /// The size of start line and header; 32 KiB by default. Larger messages are answered with 513.
    pub header_octets: usize,
    /// The size of the body; 1 MiB by default. Larger messages are answered with 413.
    pub body_octets: usize,
    /// The number of header lines; 128 by default. Longer headers are answered with 513.
    pub header_lines: usize,
}

impl Default for Limits {
    fn default() -> Self {
        Self {
            header_octets: 32 << 10,
            body_octets: 1 << 20,
            header_lines: 128,
        }
    }
}
