use std::net::SocketAddr;
use std::time::{Duration, Instant};

use tandem_audio::{ComfortNoise, EDGE_FRAME, LevelMeter};
use tandem_rtp_proto::{
    Codec, DtmfReceiver, JitterBuffer, ReceiveStats, RtpHeader, RtpPacket, TimestampCorrector,
};

use crate::input::InputFrame;
use crate::side_decoder::PauseFinder;
use crate::voice_clock::VoiceClock;

const FRAME: Duration = Duration::from_millis(20);
/// The most frames of a pause that are left out in 20 ms, because each of them is decoded.
const MAX_SKIPPED_FRAMES: usize = 10;

/// The receiving side of an RTP stream: its statistics, its jitter buffer, its DTMF events and its comfort noise.
pub(crate) struct Reception {
    codec: Codec,
    pub(crate) stats: ReceiveStats,
    pub(crate) jitter: JitterBuffer,
    timestamps: TimestampCorrector,
    /// `None` unless the jitter buffer has more delay than it needs.
    pauses: Option<Box<PauseFinder>>,
    pub(crate) dtmf: DtmfReceiver,
    /// Comfort noise for the time in which the peer sends no audio.
    silence: Option<Box<Silence>>,
    /// The peer's level as stated in its packets.
    pub(crate) level: LevelMeter,
    pub(crate) voice_clock: VoiceClock,
    /// Sequence number and timestamp of the last audio or comfort noise packet.
    last: Option<(u16, u32)>,
    /// The last source reported with `MediaEvent::Latched`.
    pub(crate) reported_source: Option<SocketAddr>,
}

/// A silence that the peer has announced with a comfort noise packet (RFC 3389).
struct Silence {
    noise: ComfortNoise,
    /// The peer has sent audio again, which is still in the jitter buffer.
    is_over: bool,
}

impl Reception {
    pub(crate) fn new(codec: Codec, first: &RtpPacket<'_>, now: Instant) -> Self {
        let header = first.header;
        Self {
            codec,
            stats: ReceiveStats::new(header.ssrc, codec.clock(), header.sequence, now),
            jitter: JitterBuffer::new(codec),
            timestamps: TimestampCorrector::default(),
            pauses: None,
            dtmf: DtmfReceiver::default(),
            silence: None,
            level: LevelMeter::default(),
            voice_clock: VoiceClock::default(),
            last: None,
            reported_source: None,
        }
    }

    /// Continues with another codec.
    pub(crate) fn change(&mut self, codec: Codec) {
        self.codec = codec;
        self.jitter = JitterBuffer::new(codec);
        self.timestamps = TimestampCorrector::default();
        self.silence = None;
        self.last = None;
    }

    /// Corrects the timestamp of an audio packet, before it takes any path. See [`TimestampCorrector`].
    pub(crate) fn correct(&mut self, packet: &mut RtpPacket<'_>, now: Instant) {
        packet.header.timestamp = self.timestamps.correct(self.codec, packet, now);
    }

    /// The next 20 ms, for a reader that asks every 20 ms. Delay that is no longer needed is shed in the peer's pauses.
    pub(crate) fn next_frame(&mut self, now: Instant) -> InputFrame {
        let mut skipped = 0;
        loop {
            let input = self.jitter.pop(now).into();
            if !self.jitter.is_behind(now) {
                self.pauses = None;
                return input;
            }
            let pauses = PauseFinder::get_or_create(&mut self.pauses, self.codec);
            if !pauses.is_pause(&input) || skipped == MAX_SKIPPED_FRAMES {
                return input;
            }
            self.jitter.note_left_out();
            skipped += 1;
        }
    }

    /// The evenly spaced time of a decoded frame; `None` if the frame is left out. See [`VoiceClock::place`].
    pub(crate) fn place(
        &mut self,
        input: &InputFrame,
        level_below: u8,
        now: Instant,
    ) -> Option<Instant> {
        let usual_lead = FRAME * self.jitter.packet_frames().into() + self.jitter.target_delay();
        self.voice_clock.place(input, level_below, usual_lead, now)
    }

    /// The frames by which a reader that takes them as they arrive may be ahead of the clock: a packet, and one against jitter.
    pub(crate) fn usual_lead(&self) -> i8 {
        i8::try_from(self.jitter.packet_frames()).map_or(i8::MAX, |frames| frames.saturating_add(1))
    }

    /// Handles a comfort noise packet.
    pub(crate) fn receive_noise(&mut self, header: RtpHeader, payload: &[u8]) {
        self.last = Some((header.sequence, header.timestamp));
        match &mut self.silence {
            Some(silence) => {
                silence.noise.change(payload);
                silence.is_over = false;
            }
            None => {
                let noise = ComfortNoise::new(payload);
                let is_over = false;
                self.silence = Some(Box::new(Silence { noise, is_over }));
            }
        }
    }

    /// Whether comfort noise is playing.
    pub(crate) fn is_silent(&self) -> bool {
        self.silence.is_some()
    }

    /// Handles an audio packet. Returns whether it follows a pause of the peer, so that nothing between was lost.
    pub(crate) fn resume(&mut self, header: RtpHeader) -> bool {
        if let Some(silence) = &mut self.silence {
            silence.is_over = true;
        }
        let number = (header.sequence, header.timestamp);
        let Some((sequence, timestamp)) = self.last.replace(number) else {
            return false;
        };
        let is_next = header.sequence == sequence.wrapping_add(1);
        let ticks = header.timestamp.wrapping_sub(timestamp);
        // Hardly any packet has more than 120 ms, so a larger step of the timestamp is a pause.
        is_next && ticks > 6 * u32::from(self.codec.frame_ticks())
    }

    /// Replaces missing audio by comfort noise while the peer is silent.
    pub(crate) fn fill_silence(&mut self, input: InputFrame) -> InputFrame {
        let Some(silence) = &mut self.silence else {
            return input;
        };
        match input {
            InputFrame::Lost | InputFrame::LostBefore(_) | InputFrame::Nothing => {
                let mut samples = Box::new([0; EDGE_FRAME]);
                silence
                    .noise
                    .fill(&mut samples[..self.codec.frame_samples()]);
                InputFrame::Noise(samples)
            }
            InputFrame::Payload(_)
            | InputFrame::Parts(_)
            | InputFrame::Samples(_)
            | InputFrame::Noise(_) => {
                if silence.is_over {
                    self.silence = None;
                }
                input
            }
        }
    }

    fn new_stats(&self, first: RtpHeader, now: Instant) -> ReceiveStats {
        ReceiveStats::new(first.ssrc, self.codec.clock(), first.sequence, now)
    }

    /// Counts a packet. If it begins a new stream, returns the number of packets lost in the previous one.
    pub(crate) fn count(&mut self, packet: &RtpPacket<'_>, now: Instant) -> u64 {
        let header = packet.header;
        let mut lost_before = 0;
        if self.stats.ssrc() != header.ssrc {
            lost_before = u64::from(self.stats.lost());
            self.stats = self.new_stats(header, now);
            self.jitter.reset();
            self.silence = None;
            self.last = None;
        }
        self.stats.receive(header.sequence, header.timestamp, now);
        lost_before
    }
}
