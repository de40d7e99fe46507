use std::time::{Duration, Instant};

use bytes::Bytes;

use crate::encoding::Encoding;
use crate::media::MediaKind;
use crate::track::MediaPacket;

/// The wait before the first packet, so that it does not overtake the description that names its SSRC. Each further wait
/// is twice as long.
const FIRST_WAIT: Duration = Duration::from_millis(50);
/// The most packets, which take 6 s. A client drops those that come before it has applied the description.
const MAX_PACKETS: u16 = 7;
const FRAME: Duration = Duration::from_millis(20);
/// 20 ms of silence in Opus: a CELT frame with the silence flag (RFC 6716 §3.1, §4.3).
const OPUS_SILENCE: &[u8] = &[0xf8, 0xff, 0xfe];

/// Generates packets of silence or padding for a new subscription, until its track sends a real one. Some clients, such
/// as LiveKit's Go SDK, report a track only with its first packet.
pub(crate) struct Filler {
    clock_rate: u32,
    /// Empty for packets of padding alone.
    payload: Bytes,
    /// `None` until the client can receive the track.
    began: Option<Instant>,
    last_at: Option<Instant>,
    sent: u16,
    first_sequence: u16,
    first_timestamp: u32,
}

impl Filler {
    pub(crate) fn new(kind: MediaKind, is_encrypted: bool) -> Self {
        // A client would fail to decrypt our silence, and report an error.
        let has_silence = kind == MediaKind::Audio && !is_encrypted;
        Self {
            clock_rate: kind.codec().clock_rate,
            payload: if has_silence {
                Bytes::from_static(OPUS_SILENCE)
            } else {
                Bytes::new()
            },
            began: None,
            last_at: None,
            sent: 0,
            // Far from a wrap, which a receiver that misses the first packets could not count (RFC 3711 §3.3.1).
            first_sequence: rand::random_range(0..1 << 15),
            first_timestamp: rand::random(),
        }
    }

    /// The packet that is due. The first call starts the schedule.
    pub(crate) fn poll_packet(&mut self, now: Instant) -> Option<MediaPacket> {
        self.began.get_or_insert(now);
        if now < self.poll_timeout()? {
            return None;
        }
        let packet = MediaPacket {
            encoding: Encoding::Common,
            sequence: self.first_sequence + self.sent,
            timestamp: self.timestamp_at(now),
            is_marked: false,
            level_below: 127,
            payload: self.payload.clone(),
        };
        self.sent += 1;
        self.last_at = Some(now);
        Some(packet)
    }

    pub(crate) fn poll_timeout(&self) -> Option<Instant> {
        let since = self.last_at.or(self.began)?;
        (self.sent < MAX_PACKETS).then(|| since + FIRST_WAIT * (1 << self.sent))
    }

    /// Counts whole frames, as the track's own timestamps do.
    fn timestamp_at(&self, at: Instant) -> u32 {
        let elapsed = self.began.map_or(Duration::ZERO, |began| at - began);
        let frames = (elapsed.as_millis() / FRAME.as_millis()) as u32;
        let ticks_per_frame = self.clock_rate / 50;
        self.first_timestamp
            .wrapping_add(frames.wrapping_mul(ticks_per_frame))
    }
}
