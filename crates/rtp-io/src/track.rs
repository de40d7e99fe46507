//! The audio of a leg as a single track, for the WebRTC participants of this node.

use std::sync::Arc;
use std::time::Duration;

use tandem_audio::{
    Downsampler, EDGE_FRAME, Encoder, ROOM_FRAME, ROOM_RATE, encoder_rate, level_below,
};
use tandem_rtp_proto::Codec;
use tandem_rtp_proto::sdp::OpusPreferences;

/// Timestamp units in 20 ms of Opus.
const FRAME_TICKS: u32 = 960;
/// Frames at least this many dB below full scale are digital silence. A-law has no zero: its smallest value is at 72.
const SILENCE_BELOW: u8 = 70;
/// Silent frames that are still sent after sound. They carry the end of a fading word, and the FEC for its last packet.
const HANGOVER_FRAMES: u8 = 10;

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
    /// 10 to 120 ms of audio.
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

/// Encodes the audio of a leg as a track, once for all its subscribers.
pub(crate) struct TrackEncoder {
    sink: Arc<dyn TrackSink>,
    encoder: Encoder,
    rate: u32,
    down: Option<Downsampler>,
    sequence: u16,
    timestamp: u32,
    /// The remainder of [`HANGOVER_FRAMES`].
    hangover: u8,
}

impl TrackEncoder {
    /// `codec` is the peer's. Frequencies that it cannot have are not encoded.
    pub(crate) fn new(sink: Arc<dyn TrackSink>, codec: Codec) -> Self {
        let preferences = OpusPreferences {
            max_playback_rate: u16::try_from(codec.sample_rate()).unwrap_or(u16::MAX),
            has_inband_fec: true,
            ..OpusPreferences::default()
        };
        let rate = encoder_rate(Codec::Opus, preferences);
        Self {
            sink,
            encoder: Encoder::opus(preferences),
            rate,
            down: (rate != ROOM_RATE).then(|| Downsampler::new(rate)),
            sequence: rand::random(),
            timestamp: rand::random(),
            hangover: 0,
        }
    }

    /// Sends the next 20 ms. `None` and lasting digital silence take no packet.
    pub(crate) fn send(&mut self, voice: Option<&[i16; ROOM_FRAME]>) {
        let timestamp = self.timestamp;
        self.timestamp = timestamp.wrapping_add(FRAME_TICKS);
        let Some(voice) = voice else {
            return;
        };
        let level_below = level_below(voice);
        if level_below < SILENCE_BELOW {
            self.hangover = HANGOVER_FRAMES;
        } else if self.hangover > 0 {
            self.hangover -= 1;
        } else {
            return;
        }
        let mut samples = [0; EDGE_FRAME];
        let audio = match &mut self.down {
            Some(down) => down.process(voice, &mut samples),
            None => voice,
        };
        let mut payload = [0; Codec::FRAME_OCTETS];
        let length = self.encoder.encode(audio, &mut payload);
        self.sequence = self.sequence.wrapping_add(1);
        self.sink.track_packet(TrackPacket {
            codec: Codec::Opus,
            original: Codec::Opus,
            sequence: self.sequence,
            timestamp,
            level_below,
            payload: payload[..length].to_vec(),
        });
        self.sink.flush();
    }

    /// Whether the encoder suits a peer's codec.
    pub(crate) fn is_for(&self, codec: Codec) -> bool {
        self.rate == codec.sample_rate()
    }

    pub(crate) fn sink(&self) -> Arc<dyn TrackSink> {
        Arc::clone(&self.sink)
    }
}

#[cfg(test)]
mod tests {
    use std::sync::Mutex;

    use tandem_audio::{Decoder, Prompt, Upsampler};

    use super::*;

    const CODECS: [Codec; 3] = [Codec::Pcmu, Codec::Pcma, Codec::G722];
    const SILENCE: [i16; ROOM_FRAME] = [0; ROOM_FRAME];

    #[derive(Default)]
    struct Recorder(Mutex<Vec<TrackPacket>>);

    impl TrackSink for Recorder {
        fn needs_opus(&self, _: Codec) -> bool {
            true
        }

        fn track_packet(&self, packet: TrackPacket) {
            self.0.lock().expect("no panic").push(packet);
        }
    }

    /// The packet for each frame that a phone sends in `codec`.
    fn track(codec: Codec, frames: &[[i16; ROOM_FRAME]]) -> Vec<Option<TrackPacket>> {
        let recorder = Arc::new(Recorder::default());
        let mut track = TrackEncoder::new(recorder.clone(), codec);
        let mut encoder = Encoder::new(codec);
        let mut decoder = Decoder::new(codec);
        let mut down = Downsampler::new(codec.sample_rate());
        let mut up = Upsampler::new(codec.sample_rate());
        let send = |frame| {
            let mut samples = [0; EDGE_FRAME];
            let mut voice = SILENCE;
            let mut payload = [0; Codec::FRAME_OCTETS];
            encoder.encode(down.process(frame, &mut samples), &mut payload);
            up.process(decoder.decode(&payload, &mut samples), &mut voice);
            track.send(Some(&voice));
            recorder.0.lock().expect("no panic").pop()
        };
        frames.iter().map(send).collect()
    }

    fn speech() -> Vec<[i16; ROOM_FRAME]> {
        let mut up = Upsampler::new(Prompt::RATE);
        let resample = |samples| {
            let mut frame = SILENCE;
            up.process(samples, &mut frame);
            frame
        };
        Prompt::EnterPin
            .samples()
            .chunks_exact(320)
            .map(resample)
            .collect()
    }

    #[test]
    fn digital_silence_takes_no_packets() {
        let frames = [vec![SILENCE; 50], speech(), vec![SILENCE; 70]].concat();
        for codec in CODECS {
            let packets = track(codec, &frames);
            let before = &packets[..50];
            let after = &packets[packets.len() - 50..];
            assert_eq!(before.iter().chain(after).flatten().count(), 0, "{codec:?}");
        }
    }

    #[test]
    fn quiet_speech_is_not_cut() {
        // 30 dB below the usual level.
        let quiet: Vec<_> = speech()
            .iter()
            .map(|frame| frame.map(|sample| sample / 32))
            .collect();
        for codec in CODECS {
            let packets = track(codec, &quiet);
            // G.711 has only one step below −66 dBov.
            let audible = (0..quiet.len()).filter(|number| level_below(&quiet[*number]) <= 66);
            assert!(audible.clone().count() > quiet.len() / 2);
            for number in audible {
                let mut with_fade = packets[number..].iter().take(5);
                assert!(with_fade.all(Option::is_some), "{codec:?}: frame {number}");
            }
        }
    }

    #[test]
    fn speech_has_inband_fec() {
        // The LBRR flag is the second bit of a SILK frame (RFC 6716 §3.1, §4.2.3).
        let has_fec = |packet: &&TrackPacket| matches!(packet.payload[..], [toc, first, ..] if toc & 0x83 == 0 && first & 0x40 != 0);
        for codec in CODECS {
            let packets: Vec<_> = track(codec, &speech()).into_iter().flatten().collect();
            let protected = packets.iter().filter(has_fec).count();
            let all = packets.len();
            assert!(protected > all / 2, "{codec:?}: {protected} of {all}");
        }
    }
}
