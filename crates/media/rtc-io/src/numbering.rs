use std::time::{Duration, Instant};

use crate::track::MediaPacket;

const FRAME: Duration = Duration::from_millis(20);
const FRAMES_PER_SECOND: u32 = 50;

/// Renumbers the packets for one subscription, so that the client sees one RTP stream although their source changes:
/// from filler packets to the real track, or between a caller's own codec and Opus. Gaps and the order within each
/// source are kept.
#[derive(Default)]
pub(crate) struct Numbering {
    sequence_offset: u16,
    timestamp_offset: u32,
    newest: Option<Newest>,
    /// Counts the sequence numbers that were left out, because their packets never reached this node. It wraps.
    missing: u32,
}

/// The packet with the highest number that was sent.
#[derive(Clone, Copy)]
struct Newest {
    sequence: u16,
    timestamp: u32,
    clock_rate: u32,
    sent_at: Instant,
}

impl Numbering {
    /// Lets the stream that begins with `first` follow the packets that were sent.
    pub(crate) fn continue_with(&mut self, first: &MediaPacket, now: Instant) {
        let Some(newest) = self.newest else { return };
        // The pause counts in the clock of the packet before it (RFC 7160 §4.2), and in whole frames.
        let frames = ((now - newest.sent_at).as_millis() / FRAME.as_millis()).max(1) as u32;
        let ticks = frames.wrapping_mul(newest.clock_rate / FRAMES_PER_SECOND);
        let timestamp = newest.timestamp.wrapping_add(ticks);
        let sequence = newest.sequence.wrapping_add(1);
        self.sequence_offset = sequence.wrapping_sub(first.sequence);
        self.timestamp_offset = timestamp.wrapping_sub(first.timestamp);
    }

    /// Withholds a packet. It must leave no gap, or the client would request it again.
    pub(crate) fn skip(&mut self) {
        self.sequence_offset = self.sequence_offset.wrapping_sub(1);
    }

    /// The packet with the numbers under which it is sent.
    pub(crate) fn renumber(
        &mut self,
        packet: &MediaPacket,
        clock_rate: u32,
        now: Instant,
    ) -> MediaPacket {
        let sequence = packet.sequence.wrapping_add(self.sequence_offset);
        let timestamp = packet.timestamp.wrapping_add(self.timestamp_offset);
        let step = self.newest.map_or(1, |newest| {
            sequence.wrapping_sub(newest.sequence).cast_signed()
        });
        // A late packet fills a gap.
        self.missing = self.missing.wrapping_add_signed(i32::from(step.max(0)) - 1);
        if step > 0 {
            self.newest = Some(Newest {
                sequence,
                timestamp,
                clock_rate,
                sent_at: now,
            });
        }
        MediaPacket {
            sequence,
            timestamp,
            ..packet.clone()
        }
    }

    pub(crate) fn missing(&self) -> u32 {
        self.missing
    }
}
