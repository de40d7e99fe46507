//! The sequence numbers and timestamps of the audio that a caller publishes.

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

/// Numbers the packets of a caller's track, and fills its pauses.
///
/// A ringing or silent call has no packets. But the server publishes a track only with its first packet, and reports a
/// participant without packets as lost.
#[derive(Default)]
pub(crate) struct SentTrack {
    sequence: u16,
    timestamp: u32,
    sent_at: Option<Instant>,
    /// Converts the encoder's timestamps; `None` after silence, in which its clock may stand still.
    offset: Option<u32>,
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

    pub(crate) fn voice(&mut self, packet: TrackPacket, now: Instant) -> TrackPacket {
        let current = self.timestamp_at(now).wrapping_sub(packet.timestamp);
        let timestamp = packet
            .timestamp
            .wrapping_add(*self.offset.get_or_insert(current));
        self.next_packet(timestamp, packet.level_below, packet.payload, now)
    }

    /// A packet of silence, if one is due.
    pub(crate) fn poll_silence(&mut self, now: Instant) -> Option<TrackPacket> {
        if self
            .sent_at
            .is_some_and(|sent_at| now < sent_at + SILENCE_INTERVAL)
        {
            return None;
        }
        self.offset = None;
        Some(self.next_packet(self.timestamp_at(now), SILENCE_BELOW, SILENCE.to_vec(), now))
    }

    fn timestamp_at(&self, now: Instant) -> u32 {
        let elapsed = now.duration_since(self.sent_at.unwrap_or(now)).as_millis();
        let frames = u32::try_from((elapsed + FRAME_MS / 2) / FRAME_MS)
            .unwrap_or(1)
            .max(1);
        self.timestamp
            .wrapping_add(frames.wrapping_mul(FRAME_TICKS))
    }

    fn next_packet(
        &mut self,
        timestamp: u32,
        level_below: u8,
        payload: Vec<u8>,
        now: Instant,
    ) -> TrackPacket {
        self.sequence = self.sequence.wrapping_add(1);
        self.timestamp = timestamp;
        self.sent_at = Some(now);
        TrackPacket {
            codec: Codec::Opus,
            original: Codec::Opus,
            sequence: self.sequence,
            timestamp,
            level_below,
            payload,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn silence_and_voice_form_one_stream() {
        let (mut track, start) = (SentTrack::default(), Instant::now());
        let at = |ms| start + Duration::from_millis(ms);
        let voice = |frame: u32| TrackPacket {
            codec: Codec::Opus,
            original: Codec::Opus,
            sequence: 0,
            timestamp: frame * FRAME_TICKS,
            level_below: 20,
            payload: vec![1],
        };
        let sent = [
            track.poll_silence(at(0)),
            Some(track.voice(voice(500), at(100))),
            // A late packet keeps its place.
            Some(track.voice(voice(501), at(200))),
            track.poll_silence(at(500)),
            track.poll_silence(at(600)),
            Some(track.voice(voice(502), at(600))),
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
