//! The audio of a leg as a single track, for WebRTC participants.
//!
//! A *leg* is the audio of one call. Its packets take two ways here. `forward` passes them on as they arrive, in the
//! caller's codec. `send_voice` gets the same audio decoded, and encodes it if nothing is being forwarded, and as an
//! *Opus copy* for subscribers that need one.

mod backlog;
mod encoder;
mod numbering;
#[cfg(test)]
mod tests;

use std::sync::Arc;
use std::time::{Duration, Instant};

use tandem_rtp_proto::{Codec, RtpPacket};

use self::backlog::{Backlog, Release};
use self::encoder::TrackEncoder;
use self::numbering::{Numbering, Numbers};
use crate::allowance::Allowance;
use crate::input::Voice;

/// Frames at least this many dB below full scale are digital silence. A-law has no zero: its smallest value is at 72.
const SILENCE_BELOW: u8 = 70;
/// Silent frames that are still encoded after sound. They carry the end of a fading word, and the FEC for its last packet.
const HANGOVER_FRAMES: u8 = 10;
/// The longest payload that is forwarded, in octets. With all headers it fits the smallest MTU of IPv6.
const MAX_PAYLOAD_LEN: usize = 1_160;
const FRAME: Duration = Duration::from_millis(20);
/// Decoded audio belongs to forwarded packets for this long after the last one. The jitter buffer conceals no longer.
const FORWARDED_TIME: Duration = Duration::from_millis(200);

/// 250 packets a second, for packets of 5 ms, and at once those of a stall of 2 s. Each is copied for every subscriber.
type PacketAllowance = Allowance<5, 440>;

/// The longest time from the arrival of audio at this node until it has left for a phone: 120 ms in the jitter buffer, 20 ms
/// until the next mix, and a packet of 60 ms.
pub const MAX_PLAYOUT_DELAY: Duration = Duration::from_millis(200);

/// A packet of a track. The packets of each codec are numbered as one RTP stream, and may have gaps or be out of order.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct TrackPacket {
    pub codec: Codec,
    /// The codec in which the track has these samples first. It differs from `codec` in an Opus copy.
    pub original: Codec,
    pub sequence: u16,
    /// In units of the codec's RTP clock. A gap without a missing sequence number is silence.
    pub timestamp: u32,
    /// The level in dB below full scale, 0 to 127 (RFC 6464).
    pub level_below: u8,
    /// Up to 145 ms of audio.
    pub payload: Vec<u8>,
}

/// Receives the audio of a leg as a track. Called on a media thread; it must not block.
pub trait TrackSink: Send + Sync + 'static {
    /// Takes a packet in the peer's codec, or its Opus copy.
    fn track_packet(&self, packet: TrackPacket);

    /// Whether a subscriber needs an Opus copy of audio in this codec. Called for every frame.
    fn needs_opus(&self, original: Codec) -> bool;

    /// Follows a batch of packets, so that their reader is woken once for all.
    fn flush(&self) {}
}

/// Sends the audio of a leg as a track, once for all its subscribers.
///
/// The peer's packets pass unchanged. Only audio that this node makes or alters is encoded, and the Opus copy.
pub(crate) struct TrackOutput {
    sink: Arc<dyn TrackSink>,
    opus: Stream,
    /// G.711 and G.722, which have the same RTP clock.
    narrow: Stream,
    allowance: PacketAllowance,
    forwarded_at: Option<Instant>,
    backlog: Backlog,
    /// The level of the last decoded frame.
    level_below: u8,
    /// The remainder of [`HANGOVER_FRAMES`].
    hangover: u8,
    needs_flush: bool,
}

#[derive(Default)]
struct Stream {
    numbering: Numbering,
    encoder: Option<TrackEncoder>,
}

impl TrackOutput {
    pub(crate) fn new(sink: Arc<dyn TrackSink>) -> Self {
        Self {
            sink,
            opus: Stream::default(),
            narrow: Stream::default(),
            allowance: PacketAllowance::default(),
            forwarded_at: None,
            backlog: Backlog::default(),
            level_below: 127,
            hangover: 0,
            needs_flush: false,
        }
    }

    /// Called every 20 ms.
    pub(crate) fn tick(&mut self, now: Instant) {
        self.allowance.refill();
        self.release_backlog(now);
    }

    /// Sends a packet of the peer unchanged: at once, unless its link has stalled.
    pub(crate) fn forward(&mut self, codec: Codec, packet: &RtpPacket<'_>, now: Instant) {
        let duration = duration(codec, packet.payload);
        let Some(duration) = duration.filter(|_| !self.allowance.is_spent()) else {
            return self.withhold();
        };
        self.allowance.spend();
        if self.backlog.hold(codec, packet, duration, now) {
            self.release_backlog(now);
        } else {
            self.send_forwarded(codec, packet, duration, now);
        }
    }

    fn release_backlog(&mut self, now: Instant) {
        while let Some(release) = self.backlog.poll(now) {
            match release {
                Release::LeaveOut(codec, duration) => {
                    self.stream(codec).numbering.leave_out(codec, duration)
                }
                Release::Send(waiting) => {
                    if waiting.follows_withheld {
                        self.stream(waiting.codec).numbering.close_gap();
                    }
                    let packet = RtpPacket {
                        header: waiting.header,
                        payload: &waiting.payload,
                    };
                    self.send_forwarded(waiting.codec, &packet, waiting.duration, now);
                }
            }
        }
    }

    fn send_forwarded(
        &mut self,
        codec: Codec,
        packet: &RtpPacket<'_>,
        duration: Duration,
        now: Instant,
    ) {
        self.forwarded_at = Some(now);
        let numbering = &mut self.stream(codec).numbering;
        let numbers = numbering.forwarded(codec, packet.header, duration, now);
        self.send(codec, codec, numbers, packet.payload);
    }

    /// Notes a packet of the peer that is not forwarded, such as a key. Subscribers must not take it for lost.
    pub(crate) fn withhold(&mut self) {
        self.backlog.withhold();
        self.opus.numbering.close_gap();
        self.narrow.numbering.close_gap();
    }

    /// Takes 20 decoded ms of a peer with this codec. Lasting digital silence is not encoded.
    pub(crate) fn send_voice(&mut self, codec: Codec, voice: &Voice, now: Instant) {
        self.level_below = voice.level_below;
        if voice.level_below < SILENCE_BELOW {
            self.hangover = HANGOVER_FRAMES;
        } else if self.hangover > 0 {
            self.hangover -= 1;
        } else {
            return;
        }
        let is_forwarded = self
            .forwarded_at
            .is_some_and(|at| now < at + FORWARDED_TIME);
        if is_forwarded {
            self.stream(codec).encoder = None;
        } else {
            self.encode(codec, codec, voice);
        }
        if codec == Codec::Opus {
            return;
        }
        if self.sink.needs_opus(codec) {
            self.encode(Codec::Opus, codec, voice);
        } else {
            self.opus.encoder = None;
        }
    }

    /// Wakes the reader of the sink, if packets were sent since the last call.
    pub(crate) fn flush(&mut self) {
        if std::mem::take(&mut self.needs_flush) {
            self.sink.flush();
        }
    }

    fn encode(&mut self, codec: Codec, original: Codec, voice: &Voice) {
        let stream = self.stream(codec);
        let rate = voice.frame.rate();
        stream.encoder.take_if(|old| !old.is_for(codec, rate));
        let encoder = stream
            .encoder
            .get_or_insert_with(|| TrackEncoder::new(codec, rate));
        let payload = encoder.encode(&voice.frame);
        let numbers = stream.numbering.encoded(codec, FRAME, voice.at);
        self.send(codec, original, numbers, &payload);
    }

    fn send(&mut self, codec: Codec, original: Codec, numbers: Numbers, payload: &[u8]) {
        self.needs_flush = true;
        self.sink.track_packet(TrackPacket {
            codec,
            original,
            sequence: numbers.sequence,
            timestamp: numbers.timestamp,
            level_below: self.level_below,
            payload: payload.to_vec(),
        });
    }

    fn stream(&mut self, codec: Codec) -> &mut Stream {
        match codec {
            Codec::Opus => &mut self.opus,
            Codec::G722 | Codec::Pcmu | Codec::Pcma => &mut self.narrow,
        }
    }
}

/// `None` if the payload is not valid, or too long.
fn duration(codec: Codec, payload: &[u8]) -> Option<Duration> {
    let ticks = codec.payload_ticks(payload)?;
    (payload.len() <= MAX_PAYLOAD_LEN).then(|| Duration::from_secs(ticks.into()) / codec.clock())
}
