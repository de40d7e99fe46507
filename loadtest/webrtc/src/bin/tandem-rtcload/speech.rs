//! Speech, encoded once before a measurement.

use std::sync::LazyLock;
use std::time::{Duration, Instant};

use bytes::Bytes;
use ropus::{Application, Bandwidth, Bitrate, Channels};
use tandem_audio::{Downsampler, EDGE_FRAME, Encoder, Prompt, ROOM_FRAME, Upsampler, level_below};
use tandem_rtp_proto::Codec;

use crate::narrow::{FRAME, NarrowDecoder};

pub const FRAME_TIME: Duration = Duration::from_millis(20);
/// Frames at least this loud count as speech, in dB below full scale.
pub const SPEECH_LEVEL: u8 = 45;
/// Follows the TOC octet: one frame and eight octets of padding (RFC 6716 §3.2.5).
const PADDING_HEADER: [u8; 2] = [0x41, 8];
/// The default of browsers for one channel. It is the same in each [`Band`], because LiveKit's SDKs keep theirs too.
const BITS_PER_SECOND: u32 = 32_000;
/// The highest at which the encoder keeps the full band although the prompt has only 16 kHz.
const COMPLEXITY: u8 = 6;

/// A spoken prompt without its pauses, so that no server saves work during silence. It comes once for each [`Band`].
pub static FRAMES: LazyLock<Vec<Frame>> =
    LazyLock::new(|| Band::ALL.into_iter().flat_map(encode).collect());
/// [`FRAMES`] as a receiver of their Opus hears them. So the delay of the sender's codec is not taken for the server's.
pub static DECODED_OPUS: LazyLock<Vec<[i16; FRAME]>> =
    LazyLock::new(|| decode(Codec::Opus, |frame| &frame.opus));
/// [`FRAMES`] as a receiver of their PCMU hears them.
pub static DECODED_PCMU: LazyLock<Vec<[i16; FRAME]>> =
    LazyLock::new(|| decode(Codec::Pcmu, |frame| &frame.pcmu));
static EPOCH: LazyLock<Instant> = LazyLock::new(Instant::now);

/// The audio bandwidth of a sender's Opus.
#[derive(Clone, Copy)]
pub enum Band {
    Full,
    Wide,
    Narrow,
}

impl Band {
    const ALL: [Self; 3] = [Self::Full, Self::Wide, Self::Narrow];

    /// The band that libwebrtc, and so each of LiveKit's SDKs, sends after this answer.
    pub fn of_answer(sdp: &str) -> Self {
        let mut parameters = sdp.split([' ', ';', '\r']);
        let rate =
            parameters.find_map(|one| one.strip_prefix("maxplaybackrate=")?.parse::<u32>().ok());
        match rate {
            Some(..=8_000) => Self::Narrow,
            Some(8_001..=16_000) => Self::Wide,
            Some(_) | None => Self::Full,
        }
    }

    /// The index in [`FRAMES`] of the packet with this sequence number.
    pub fn frame(self, sequence: u16) -> usize {
        let frames = FRAMES.len() / Self::ALL.len();
        self as usize * frames + usize::from(sequence) % frames
    }
}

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

/// A timer with a random phase, because real clients are not synchronised.
pub fn random_timer(period: Duration) -> tokio::time::Interval {
    let start = tokio::time::Instant::now() + period.mul_f64(rand::random());
    tokio::time::interval_at(start, period)
}

fn decode(codec: Codec, payload: fn(&Frame) -> &Bytes) -> Vec<[i16; FRAME]> {
    let mut decoder = NarrowDecoder::new();
    let decode = |frame| decoder.decode(codec, payload(frame));
    FRAMES.iter().map(decode).collect()
}

fn encode(band: Band) -> Vec<Frame> {
    // The configurations are those of the TOC octet for 20 ms (RFC 6716 §3.1).
    let (bandwidth, configuration) = match band {
        Band::Full => (Bandwidth::Fullband, 15),
        Band::Wide => (Bandwidth::Wideband, 9),
        Band::Narrow => (Bandwidth::Narrowband, 1),
    };
    let mut opus = ropus::Encoder::builder(48_000, Channels::Mono, Application::Voip)
        .bitrate(Bitrate::Bits(BITS_PER_SECOND))
        .max_bandwidth(bandwidth)
        .complexity(COMPLEXITY)
        .build()
        .expect("valid settings");
    let mut pcmu = Encoder::new(Codec::Pcmu);
    let mut upsampler = Upsampler::new(Prompt::RATE);
    let mut downsampler = Downsampler::new(8_000);
    let frame = |samples: &[i16]| {
        let mut wide = [0; ROOM_FRAME];
        let mut narrow = [0; EDGE_FRAME];
        upsampler.process(samples, &mut wide);
        let mut packet = [0; 400];
        let mut payload = [0; Codec::FRAME_OCTETS];
        let opus_length = opus.encode(&wide, &mut packet);
        assert_eq!(
            packet[0] >> 3,
            configuration,
            "a narrower band would be cheaper to decode"
        );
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
