//! Corrects the timestamps of senders that do not count their samples.

use std::time::{Duration, Instant};

use crate::{Codec, RtpPacket};

/// The most by which the step between two timestamps may be off: each of them by 2 ms.
const TOLERANCE_MS: i64 = 4;
/// Other steps are rounded to this many milliseconds, the shortest part of an Opus packet that can be played.
const GRID_MS: i64 = 10;
/// A packet that is further behind has restarted the sequence numbers (RFC 3550 §A.1).
const MAX_MISORDER: i16 = 100;
/// The shortest time without packets that counts as a pause of the sender, and not as jitter.
const MIN_PAUSE: Duration = Duration::from_millis(40);

/// Gives the audio packets of a peer the timestamps that RFC 3550 §5.1 asks for, so that no later step has to forgive them.
///
/// Packets that follow each other get no gap and no overlap, also if their sender reads its timestamps from a clock. A pause in
/// which timestamps stand still or go back gets its length from the times of arrival. Correct timestamps are not changed.
#[derive(Default)]
pub struct TimestampCorrector {
    newest: Option<Newest>,
}

/// The packet with the highest sequence number.
#[derive(Clone, Copy)]
struct Newest {
    ssrc: u32,
    sequence: u16,
    is_marked: bool,
    /// The duration of its payload, in ticks of the RTP clock.
    length: u32,
    /// The timestamp after its last sample, as it was sent and as it was corrected.
    sent_end: u32,
    end: u32,
    arrived_at: Instant,
}

impl TimestampCorrector {
    /// Returns the timestamp for an audio packet that arrives `now`.
    pub fn correct(&mut self, codec: Codec, packet: &RtpPacket<'_>, now: Instant) -> u32 {
        let header = packet.header;
        let Some(length) = codec.payload_ticks(packet.payload) else {
            return header.timestamp;
        };
        let mut timestamp = header.timestamp;
        if let Some(newest) = self.newest.filter(|newest| newest.ssrc == header.ssrc) {
            let steps = header.sequence.wrapping_sub(newest.sequence).cast_signed();
            let mut gap = newest.gap(codec, header.timestamp, steps, length);
            if (-MAX_MISORDER..=0).contains(&steps) {
                return newest.after(gap);
            }
            // Without a marker, a stall of the network looks the same. Some senders mark every packet.
            let begins_talkspurt = header.marker && !newest.is_marked;
            if gap < 0 || (gap == 0 && begins_talkspurt) {
                gap = newest.pause(codec, length, now);
            }
            timestamp = newest.after(gap);
        }
        self.newest = Some(Newest {
            ssrc: header.ssrc,
            sequence: header.sequence,
            is_marked: header.marker,
            length,
            sent_end: header.timestamp.wrapping_add(length),
            end: timestamp.wrapping_add(length),
            arrived_at: now,
        });
        timestamp
    }
}

impl Newest {
    /// The ticks from the end of this packet to one of `length` that is `steps` sequence numbers later.
    fn gap(&self, codec: Codec, timestamp: u32, steps: i16, length: u32) -> i64 {
        let sent = i64::from(timestamp.wrapping_sub(self.sent_end).cast_signed());
        // `counted` is the gap that the sequence numbers imply. The packets in between are assumed to last `length`
        // each.
        let own = if steps > 0 { length } else { self.length };
        let counted = i64::from(steps) * i64::from(length) - i64::from(own);
        if (sent - counted).abs() <= TOLERANCE_MS * ticks_per_ms(codec) {
            return counted;
        }
        let grid = GRID_MS * ticks_per_ms(codec);
        (sent + grid / 2).div_euclid(grid) * grid
    }

    /// The ticks of the whole frames in which the sender has been silent before a packet of `length`.
    fn pause(&self, codec: Codec, length: u32, now: Instant) -> i64 {
        let packet_time = Duration::from_secs(length.into()) / codec.clock();
        let pause = now.saturating_duration_since(self.arrived_at + packet_time);
        if pause < MIN_PAUSE {
            return 0;
        }
        let frames = (pause.as_millis() + 10) / 20;
        i64::from(u32::try_from(frames).unwrap_or(0)) * i64::from(codec.frame_ticks())
    }

    /// The corrected timestamp that lies `gap` ticks after the end of this packet. `gap` may be negative.
    fn after(&self, gap: i64) -> u32 {
        let gap = u32::try_from(gap.rem_euclid(1 << 32)).unwrap_or(0);
        self.end.wrapping_add(gap)
    }
}

fn ticks_per_ms(codec: Codec) -> i64 {
    i64::from(codec.clock() / 1_000)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::RtpHeader;

    /// A packet of PCMU: its sequence number, its timestamp, and its arrival in milliseconds.
    type Sent = (u16, u32, u64);

    fn corrected(length: usize, marked: Option<u16>, packets: &[Sent]) -> Vec<u32> {
        let start = Instant::now();
        let mut corrector = TimestampCorrector::default();
        let correct = |&(sequence, timestamp, ms): &Sent| {
            let header = RtpHeader {
                marker: marked == Some(sequence),
                payload_type: 0,
                sequence,
                timestamp,
                ssrc: 1,
            };
            let payload = &vec![0; length];
            let now = start + Duration::from_millis(ms);
            corrector.correct(Codec::Pcmu, &RtpPacket { header, payload }, now)
        };
        packets.iter().map(correct).collect()
    }

    #[test]
    fn correct_timestamps_are_unchanged() {
        // A loss, a swap, a stall, a pause and a jump.
        let packets = [
            (1, 0, 0),
            (3, 320, 40),
            (2, 160, 41),
            (4, 480, 500),
            (5, 8_000, 1_000),
            (6, 800_000, 1_020),
        ];
        assert_eq!(corrected(160, Some(5), &packets), packets.map(|one| one.1));
    }

    #[test]
    fn wobble_is_removed_also_around_losses() {
        for length in [40_u16, 160, 256] {
            let errors = [
                (0, 0),
                (1, 16),
                (2, -16),
                (5, 8),
                (4, -8),
                (6, -16),
                (7, 16),
            ];
            let timestamp = |sequence: u16| 1_000 + u32::from(sequence) * u32::from(length);
            let packets = errors.map(|(sequence, error)| {
                (sequence, timestamp(sequence).wrapping_add_signed(error), 0)
            });
            let wanted = errors.map(|(sequence, _)| timestamp(sequence));
            assert_eq!(corrected(length.into(), None, &packets), wanted);
        }
    }

    #[test]
    fn pause_gets_its_length() {
        let frozen = [(1, 0, 0), (2, 160, 523), (3, 320, 540)];
        assert_eq!(corrected(160, Some(2), &frozen), [0, 4_160, 4_320]);
        let restarted = [(1, 9_000, 0), (2, 0, 523), (3, 160, 540)];
        assert_eq!(corrected(160, None, &restarted), [9_000, 13_160, 13_320]);
    }
}
