//! The sequence numbers and timestamps of the audio that a caller publishes.
//!
//! The track has two sources: the *voice*, which is the caller's own packets, and packets of silence that are made
//! here. The server must see one unbroken numbering. So offsets are added to the sequence numbers and timestamps of the
//! voice, and are chosen anew after silence, muting or a change of codec.

use std::time::{Duration, Instant};

use tandem_rtp_io::{Codec, TrackPacket};

/// 20 ms of silence in Opus.
const SILENCE: [u8; 3] = [0xf8, 0xff, 0xfe];
/// The level of silence, in dB below full scale (RFC 6464).
const SILENCE_BELOW: u8 = 127;
/// The interval of packets in silence, as in Opus' own DTX.
const SILENCE_INTERVAL: Duration = Duration::from_millis(400);
/// A frame in milliseconds, and in timestamp units.
const FRAME_MS: u128 = 20;
const FRAME_TICKS: u32 = 960;
/// The most packets that overtake another (RFC 3550 §A.1).
const MAX_MISORDER: i16 = 100;

/// Numbers the packets of a caller's track, and fills its pauses.
///
/// A ringing or silent call has no packets. But the server publishes a track only with its first packet, and reports a
/// participant without packets as lost.
#[derive(Default)]
pub(crate) struct SentTrack {
    /// The numbers of the newest packet.
    sequence: u16,
    timestamp: u32,
    sent_at: Option<Instant>,
    /// `None` after silence or muting, in which the voice's clock may stand still and its numbers go on.
    offsets: Option<Offsets>,
}

/// Added to the numbers of the voice, which keeps its gaps and its order.
#[derive(Clone, Copy)]
struct Offsets {
    /// The codec of the caller. Audio that is transcoded to Opus is numbered differently from a caller's own Opus.
    original: Codec,
    sequence: u16,
    timestamp: u32,
    /// The first number that was sent with these offsets; `None` once no late packet can precede it.
    first: Option<u16>,
}

impl SentTrack {
    /// Begins at random numbers (RFC 3550 §5.1).
    pub(crate) fn new() -> Self {
        // SRTP cannot count a rollover that precedes the first received packet (RFC 3711 §3.3.1).
        Self {
            sequence: rand::random::<u16>() / 2,
            timestamp: rand::random(),
            ..Self::default()
        }
    }

    /// The packet with the track's numbers. `None` if it is so late that another packet has its number.
    pub(crate) fn voice(&mut self, packet: TrackPacket, now: Instant) -> Option<TrackPacket> {
        let known = self.offsets.filter(|one| one.original == packet.original);
        let mut offsets = known.unwrap_or_else(|| self.offsets_for(&packet, now));
        let sequence = packet.sequence.wrapping_add(offsets.sequence);
        let timestamp = packet.timestamp.wrapping_add(offsets.timestamp);
        let ahead_of = |other: u16| sequence.wrapping_sub(other).cast_signed();
        if offsets.first.is_some_and(|first| ahead_of(first) < 0) {
            return None;
        }
        offsets
            .first
            .take_if(|first| ahead_of(*first) > MAX_MISORDER);
        self.offsets = Some(offsets);
        if ahead_of(self.sequence) > 0 {
            self.sequence = sequence;
            self.timestamp = timestamp;
            self.sent_at = Some(now);
        }
        Some(TrackPacket {
            sequence,
            timestamp,
            ..packet
        })
    }

    /// Notes that a packet of the voice is not sent, so that it leaves no gap.
    pub(crate) fn withhold(&mut self) {
        self.offsets = None;
    }

    /// The offsets with which `first` follows the newest packet.
    fn offsets_for(&self, first: &TrackPacket, now: Instant) -> Offsets {
        let sequence = self.sequence.wrapping_add(1);
        Offsets {
            original: first.original,
            sequence: sequence.wrapping_sub(first.sequence),
            timestamp: self.timestamp_at(now).wrapping_sub(first.timestamp),
            first: Some(sequence),
        }
    }

    /// A packet of silence, if one is due.
    pub(crate) fn poll_silence(&mut self, now: Instant) -> Option<TrackPacket> {
        if self
            .sent_at
            .is_some_and(|sent_at| now < sent_at + SILENCE_INTERVAL)
        {
            return None;
        }
        self.offsets = None;
        self.sequence = self.sequence.wrapping_add(1);
        self.timestamp = self.timestamp_at(now);
        self.sent_at = Some(now);
        Some(TrackPacket {
            codec: Codec::Opus,
            original: Codec::Opus,
            sequence: self.sequence,
            timestamp: self.timestamp,
            level_below: SILENCE_BELOW,
            payload: SILENCE.to_vec(),
        })
    }

    fn timestamp_at(&self, now: Instant) -> u32 {
        let elapsed = now.duration_since(self.sent_at.unwrap_or(now)).as_millis();
        let frames = u32::try_from((elapsed + FRAME_MS / 2) / FRAME_MS)
            .unwrap_or(1)
            .max(1);
        self.timestamp
            .wrapping_add(frames.wrapping_mul(FRAME_TICKS))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn voice(frame: u16) -> TrackPacket {
        TrackPacket {
            codec: Codec::Opus,
            original: Codec::Opus,
            sequence: frame,
            timestamp: u32::from(frame) * FRAME_TICKS,
            level_below: 20,
            payload: vec![1],
        }
    }

    #[test]
    fn gaps_and_order_are_kept() {
        let mut track = SentTrack::default();
        let now = Instant::now();
        let mut number = |frame| Some(track.voice(voice(frame), now)?.sequence);
        let numbers = [500, 499, 503, 501, 504].map(&mut number);
        assert_eq!(numbers, [Some(1), None, Some(4), Some(2), Some(5)]);

        track.withhold();
        let next = track.voice(voice(510), now).expect("a packet");
        assert_eq!(next.sequence, 6);
    }

    #[test]
    fn silence_and_voice_form_one_stream() {
        let (mut track, start) = (SentTrack::default(), Instant::now());
        let at = |ms| start + Duration::from_millis(ms);
        let sent = [
            track.poll_silence(at(0)),
            track.voice(voice(500), at(100)),
            // A late packet keeps its place.
            track.voice(voice(501), at(200)),
            track.poll_silence(at(500)),
            track.poll_silence(at(600)),
            track.voice(voice(502), at(600)),
        ];
        let numbers = sent
            .iter()
            .flatten()
            .map(|one| (one.sequence, one.timestamp / FRAME_TICKS));
        assert_eq!(
            numbers.collect::<Vec<_>>(),
            [(1, 1), (2, 6), (3, 7), (4, 27), (5, 28)]
        );
    }
}
