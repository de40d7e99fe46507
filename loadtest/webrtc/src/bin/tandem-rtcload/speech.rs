//! Speech, encoded once before a measurement.

use std::sync::LazyLock;
use std::time::{Duration, Instant};

use bytes::Bytes;
use opus_rs::{Application, OpusEncoder};
use tandem_audio::{Downsampler, EDGE_FRAME, Encoder, Prompt, ROOM_FRAME, Upsampler, level_below};
use tandem_rtp_proto::Codec;

pub const FRAME_TIME: Duration = Duration::from_millis(20);
/// Frames at least this loud count as speech, in dB below full scale.
pub const SPEECH_LEVEL: u8 = 45;
/// Follows the TOC octet: one frame and eight octets of padding (RFC 6716 §3.2.5).
const PADDING_HEADER: [u8; 2] = [0x41, 8];

/// A spoken prompt without its pauses, so that no server saves work during silence.
pub static FRAMES: LazyLock<Vec<Frame>> = LazyLock::new(encode);
static EPOCH: LazyLock<Instant> = LazyLock::new(Instant::now);

/// 20 ms of speech.
pub struct Frame {
    pub opus: Bytes,
    pub pcmu: Bytes,
    /// In dB below full scale (RFC 6464).
    pub level: u8,
}

impl Frame {
    /// The Opus packet with the current time in its padding, which SFUs forward and decoders ignore.
    pub fn stamped_opus(&self) -> Bytes {
        let now = EPOCH.elapsed().as_secs_f64().to_be_bytes();
        let toc = [self.opus[0] | 3];
        [&toc[..], &PADDING_HEADER, &self.opus[1..], &now]
            .concat()
            .into()
    }
}

/// The time since [`Frame::stamped_opus`] made this packet; `None` for other packets.
pub fn age(opus: &[u8]) -> Option<Duration> {
    let (toc, rest) = opus.split_first()?;
    let rest = rest
        .strip_prefix(&PADDING_HEADER)
        .filter(|_| toc & 3 == 3)?;
    let sent = Duration::try_from_secs_f64(f64::from_be_bytes(*rest.last_chunk()?)).ok()?;
    EPOCH.elapsed().checked_sub(sent)
}

/// A timer for the frames of one sender. Its phase is random, because real clients are not synchronised.
pub fn frame_timer() -> tokio::time::Interval {
    let start = tokio::time::Instant::now() + FRAME_TIME.mul_f64(rand::random());
    tokio::time::interval_at(start, FRAME_TIME)
}

fn encode() -> Vec<Frame> {
    let mut opus = OpusEncoder::new(48_000, 1, Application::Voip).expect("a rate of Opus");
    // The default of browsers for one channel.
    opus.bitrate_bps = 32_000;
    let mut pcmu = Encoder::new(Codec::Pcmu);
    let mut upsampler = Upsampler::new(Prompt::RATE);
    let mut downsampler = Downsampler::new(8_000);
    let frame = |samples: &[i16]| {
        let mut wide = [0; ROOM_FRAME];
        let mut narrow = [0; EDGE_FRAME];
        upsampler.process(samples, &mut wide);
        let mut packet = [0; 400];
        let mut payload = [0; Codec::FRAME_OCTETS];
        let opus_length = opus.encode_i16(&wide, ROOM_FRAME, &mut packet);
        let pcmu_length = pcmu.encode(downsampler.process(&wide, &mut narrow), &mut payload);
        Frame {
            opus: Bytes::copy_from_slice(&packet[..opus_length.expect("a whole frame")]),
            pcmu: Bytes::copy_from_slice(&payload[..pcmu_length]),
            level: level_below(samples),
        }
    };
    Prompt::EnterPin
        .samples()
        .chunks_exact(Prompt::RATE as usize / 50)
        .filter(|samples| level_below(samples) <= SPEECH_LEVEL)
        .map(frame)
        .collect()
}
