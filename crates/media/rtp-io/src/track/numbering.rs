//! Assigns the sequence numbers and timestamps of the track on which WebRTC participants hear a caller. The caller may
//! change its SSRC or restart its numbering, and this node may insert audio that it has encoded, but subscribers must
//! see one continuous stream.

use std::time::{Duration, Instant};

use tandem_rtp_proto::{Codec, RtpHeader};

/// A packet whose sequence number is further from the expected one has restarted the count (RFC 3550 §A.1).
const MAX_SEQUENCE_STEP: u16 = 100;
/// A timestamp that is further ahead of the clock has jumped.
const MAX_ADVANCE: Duration = Duration::from_secs(1);
/// A packet that is this much later than its timestamp says has stalled, or follows a pause in which timestamps stood still. Less is left
/// to the jitter buffer of the subscriber.
pub(super) const MIN_STALL: Duration = Duration::from_millis(120);
/// Pauses are rounded to whole frames of this many milliseconds.
const FRAME_MS: u128 = 20;

/// The place of a packet in an RTP stream.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) struct Numbers {
    pub(super) sequence: u16,
    pub(super) timestamp: u32,
}

/// Makes one RTP stream of a peer's changing streams and of encoded audio. Forwarded packets keep their gaps and order.
pub(super) struct Numbering {
    /// The numbers of a packet that would follow without a gap, and the time at which it would come.
    next: Numbers,
    next_at: Option<Instant>,
    /// `None` unless the last packet was forwarded.
    source: Option<Source>,
}

/// The differences between our numbers and the peer's.
#[derive(Clone, Copy)]
struct Source {
    ssrc: u32,
    /// `None` after a withheld packet.
    sequence_offset: Option<u16>,
    timestamp_offset: u32,
}

impl Default for Numbering {
    fn default() -> Self {
        let next = Numbers {
            // Far from a wrap, which a receiver that misses the first packets could not count (RFC 3711 §3.3.1).
            sequence: rand::random_range(..=u16::MAX / 2),
            timestamp: rand::random(),
        };
        Self {
            next,
            next_at: None,
            source: None,
        }
    }
}

impl Numbering {
    /// Numbers a packet of the peer.
    pub(super) fn forwarded(
        &mut self,
        codec: Codec,
        header: RtpHeader,
        duration: Duration,
        now: Instant,
    ) -> Numbers {
        let source = self.source.filter(|source| source.ssrc == header.ssrc);
        let sequence = source
            .and_then(|source| source.sequence_offset)
            .map(|offset| header.sequence.wrapping_add(offset))
            .filter(|sequence| self.step_to(*sequence).unsigned_abs() <= MAX_SEQUENCE_STEP)
            .unwrap_or(self.next.sequence);
        let timestamp = source.map(|source| header.timestamp.wrapping_add(source.timestamp_offset));
        // An overtaken packet keeps its place, and does not move the stream on.
        if let Some(timestamp) = timestamp.filter(|_| self.step_to(sequence) < 0) {
            return Numbers {
                sequence,
                timestamp,
            };
        }
        let by_clock = self.timestamp_at(codec, now);
        let timestamp = timestamp
            .filter(|timestamp| self.is_plausible(codec, *timestamp, by_clock))
            .unwrap_or(by_clock);
        self.source = Some(Source {
            ssrc: header.ssrc,
            sequence_offset: Some(sequence.wrapping_sub(header.sequence)),
            timestamp_offset: timestamp.wrapping_sub(header.timestamp),
        });
        let numbers = Numbers {
            sequence,
            timestamp,
        };
        self.advance(codec, numbers, duration, now);
        numbers
    }

    /// Numbers a packet that this node has encoded from the audio of the time `at`.
    pub(super) fn encoded(&mut self, codec: Codec, duration: Duration, at: Instant) -> Numbers {
        self.source = None;
        let numbers = Numbers {
            sequence: self.next.sequence,
            timestamp: self.timestamp_at(codec, at),
        };
        self.advance(codec, numbers, duration, at);
        numbers
    }

    /// The next forwarded packet gets our next sequence number, whatever its own is.
    pub(super) fn close_gap(&mut self) {
        if let Some(source) = &mut self.source {
            source.sequence_offset = None;
        }
    }

    /// Moves later sequence numbers and timestamps back, so that this much audio of the peer is left out without a gap.
    pub(super) fn leave_out(&mut self, codec: Codec, duration: Duration) {
        self.close_gap();
        if let Some(source) = &mut self.source {
            source.timestamp_offset = source.timestamp_offset.wrapping_sub(ticks(codec, duration));
        }
    }

    fn step_to(&self, sequence: u16) -> i16 {
        sequence.wrapping_sub(self.next.sequence).cast_signed()
    }

    /// Whether a timestamp has not gone back, jumped ahead, or fallen behind the clock. Subscribers would drop or delay packets for
    /// seconds after each.
    fn is_plausible(&self, codec: Codec, timestamp: u32, by_clock: u32) -> bool {
        let gap = timestamp.wrapping_sub(self.next.timestamp);
        let pause = by_clock.wrapping_sub(self.next.timestamp);
        gap <= pause.saturating_add(ticks(codec, MAX_ADVANCE))
            && pause < gap.saturating_add(ticks(codec, MIN_STALL))
    }

    fn timestamp_at(&self, codec: Codec, at: Instant) -> u32 {
        let pause = at.saturating_duration_since(self.next_at.unwrap_or(at));
        let frames = (pause.as_millis() + FRAME_MS / 2) / FRAME_MS;
        let frames = u32::try_from(frames).unwrap_or(0);
        let pause_ticks = frames.wrapping_mul(codec.frame_ticks().into());
        self.next.timestamp.wrapping_add(pause_ticks)
    }

    fn advance(&mut self, codec: Codec, last: Numbers, duration: Duration, at: Instant) {
        self.next = Numbers {
            sequence: last.sequence.wrapping_add(1),
            timestamp: last.timestamp.wrapping_add(ticks(codec, duration)),
        };
        self.next_at = Some(at + duration);
    }
}

/// A time in units of the codec's RTP clock.
fn ticks(codec: Codec, time: Duration) -> u32 {
    let ticks = time.as_micros() * u128::from(codec.clock()) / 1_000_000;
    u32::try_from(ticks).unwrap_or(u32::MAX)
}
