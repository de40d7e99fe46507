//! Limits the chunks of a client's SCTP packets. The receive window of the SCTP library counts only payload, but its
//! time and memory grow with the number of chunks.

use std::time::{Duration, Instant};

use crate::Budget;

/// The octets of payload that may wait unread. At a round trip of 120 ms, this allows a client its whole rate.
pub(crate) const RECEIVE_WINDOW: u32 = 256 << 10;
/// The sustained rate of chunks that a client may send.
const CHUNKS_PER_SECOND: u32 = 16_000;
/// A client may send the chunks of this much time at once.
const BURST: Duration = Duration::from_millis(100);
/// Unordered data counts as this many chunks, because each one is compared with all that wait.
const UNORDERED_COST: usize = 8;
/// A chunk with less payload than this is *short*. The window itself limits the number of longer chunks well enough.
const SHORT_PAYLOAD: usize = 64;
/// The most short chunks that wait. The shortest packets of LiveKit's clients fill the window before that.
const MAX_SHORT_CHUNKS: usize = 16_384;

/// RFC 9260 §3: the octets of the common header, of a chunk's header, and of the fields of DATA.
const COMMON_HEADER: usize = 12;
const CHUNK_HEADER: usize = 4;
const DATA_FIELDS: usize = 12;
/// The types of chunks, and the flag of unordered DATA.
const DATA: u8 = 0;
const SACK: u8 = 3;
const UNORDERED: u8 = 0b100;

pub(crate) struct ChunkLimits {
    budget: Budget,
    /// An upper bound for the number of short chunks that wait in the library.
    short_chunks: usize,
}

struct Chunk<'a> {
    kind: u8,
    flags: u8,
    value: &'a [u8],
}

impl ChunkLimits {
    pub(crate) fn new(now: Instant) -> Self {
        Self {
            budget: Budget::new(CHUNKS_PER_SECOND, BURST, now),
            short_chunks: 0,
        }
    }

    /// Counts a packet of the client, unless it must be dropped. SCTP repeats reliable data, as after any loss.
    pub(crate) fn admits(&mut self, packet: &[u8], now: Instant) -> bool {
        let short = chunks(packet).filter(Chunk::is_short_data).count();
        let cost = chunks(packet).map(|chunk| chunk.cost()).sum();
        let is_admitted =
            self.short_chunks + short <= MAX_SHORT_CHUNKS && self.budget.try_spend(cost, now);
        if is_admitted {
            self.short_chunks += short;
        }
        is_admitted
    }

    /// Notes that a message has left the library.
    pub(crate) fn note_read(&mut self, message: &[u8]) {
        if message.len() < SHORT_PAYLOAD {
            self.short_chunks = self.short_chunks.saturating_sub(1);
        }
    }

    /// Corrects the count by the window in our own packet. Duplicates and abandoned messages leave without being read.
    pub(crate) fn note_sent(&mut self, packet: &[u8]) {
        if let Some(window) = chunks(packet).find_map(|chunk| chunk.window()) {
            let waiting_octets = RECEIVE_WINDOW.saturating_sub(window);
            self.short_chunks = self.short_chunks.min(waiting_octets as usize);
        }
    }
}

impl Chunk<'_> {
    fn is_short_data(&self) -> bool {
        self.kind == DATA && self.value.len() < DATA_FIELDS + SHORT_PAYLOAD
    }

    fn cost(&self) -> usize {
        if self.kind == DATA && self.flags & UNORDERED != 0 {
            UNORDERED_COST
        } else {
            1
        }
    }

    /// The advertised window of a SACK (RFC 9260 §3.3.4).
    fn window(&self) -> Option<u32> {
        let field = self.value.get(4..).filter(|_| self.kind == SACK)?;
        Some(u32::from_be_bytes(*field.first_chunk()?))
    }
}

/// The chunks up to the first malformed one, for which the library refuses the whole packet.
fn chunks(packet: &[u8]) -> impl Iterator<Item = Chunk<'_>> {
    let mut rest = packet.get(COMMON_HEADER..).unwrap_or_default();
    std::iter::from_fn(move || {
        let &[kind, flags, high, low] = rest.first_chunk()?;
        let length = usize::from(u16::from_be_bytes([high, low]));
        let value = rest.get(CHUNK_HEADER..length)?;
        // The length of a chunk does not include its padding to four octets (RFC 9260 §3.2).
        rest = rest.get(length.next_multiple_of(4)..).unwrap_or_default();
        Some(Chunk { kind, flags, value })
    })
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    fn packet(kind: u8, value: &[u8], count: usize) -> Vec<u8> {
        let length = u16::try_from(CHUNK_HEADER + value.len()).expect("short");
        let chunk = [&[kind, 0][..], &length.to_be_bytes(), value].concat();
        [vec![0; COMMON_HEADER], chunk.repeat(count)].concat()
    }

    #[test]
    fn chunks_have_a_rate() {
        let now = Instant::now();
        let mut limits = ChunkLimits::new(now);
        let bundle = packet(DATA, &[0; 100], 10);
        assert_eq!(
            (0..1_000).filter(|_| limits.admits(&bundle, now)).count(),
            161
        );
    }

    #[test]
    fn short_chunks_wait_in_a_bounded_number() {
        let start = Instant::now();
        let mut limits = ChunkLimits::new(start);
        let short = packet(DATA, &[0; 20], 1);
        let times = (0..20_000).map(|ms| start + Duration::from_millis(ms));
        assert_eq!(
            times.filter(|now| limits.admits(&short, *now)).count(),
            MAX_SHORT_CHUNKS
        );

        let later = start + Duration::from_secs(30);
        assert!(limits.admits(&packet(SACK, &[0; 12], 1), later));
        limits.note_read(b"short");
        assert!(limits.admits(&short, later));
        assert!(!limits.admits(&short, later));
        let all_free = [[0; 4], RECEIVE_WINDOW.to_be_bytes(), [0; 4]].concat();
        limits.note_sent(&packet(SACK, &all_free, 1));
        assert!(limits.admits(&short, later));
    }

    proptest! {
        #[test]
        fn any_packet_is_counted(octets in proptest::collection::vec(0..24_u8, 0..200)) {
            let now = Instant::now();
            let mut limits = ChunkLimits::new(now);
            prop_assert!(limits.admits(&octets, now));
            limits.note_sent(&octets);
        }
    }
}
