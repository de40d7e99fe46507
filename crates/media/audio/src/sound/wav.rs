//! Decodes WAV files (RIFF; the format tags are those of RFC 2361).

use std::ops::Range;

use audio_codec::Decoder as _;
use audio_codec::pcma::PcmaDecoder;
use audio_codec::pcmu::PcmuDecoder;

use super::{MAX_SECONDS, RATES, SoundError};

const PCM: u16 = 1;
const FLOAT: u16 = 3;
const A_LAW: u16 = 6;
const MU_LAW: u16 = 7;
/// The real tag follows later in the chunk.
const EXTENSIBLE: u16 = 0xfffe;

/// The chunk `fmt `.
pub(super) struct Format {
    tag: u16,
    channels: u16,
    rate: u32,
    bits: u16,
}

/// The audio of a file as one channel, and its sample rate.
pub(super) fn decode(file: &[u8]) -> Result<(Vec<f32>, u32), SoundError> {
    let (format, data) = header(file, file.len())?;
    // `cat` leaves a second header after the data.
    let mut rest = file[data.end..].windows(12);
    if rest.any(|next| next.starts_with(b"RIFF") && next[8..].starts_with(b"WAVE")) {
        return Err(SoundError::Joined);
    }
    let samples = format.samples(&file[data])?;
    let mono = super::mixed(&samples, format.channels.into());
    Ok((mono.collect(), format.rate))
}

/// The format and the place of the audio, if it can be played. `start` is the beginning of a file of `file_len` bytes.
pub(super) fn header(start: &[u8], file_len: usize) -> Result<(Format, Range<usize>), SoundError> {
    let (format, data) = chunk(start, file_len, *b"fmt ")
        .and_then(|place| Format::parse(start.get(place)?))
        .zip(chunk(start, file_len, *b"data"))
        .ok_or(SoundError::Malformed)?;
    // An unknown encoding has no known size of a sample.
    format.samples(&[])?;
    if !RATES.contains(&format.rate) {
        return Err(SoundError::Rate(format.rate));
    }
    let frames = data.len() / (usize::from(format.bits / 8) * usize::from(format.channels));
    match frames.div_ceil(format.rate as usize) {
        1..=MAX_SECONDS => Ok((format, data)),
        seconds => Err(SoundError::Length(seconds)),
    }
}

/// The place of the content of the first chunk with this id.
fn chunk(start: &[u8], file_len: usize, wanted: [u8; 4]) -> Option<Range<usize>> {
    let mut rest = start
        .strip_prefix(b"RIFF")?
        .get(4..)?
        .strip_prefix(b"WAVE")?;
    loop {
        let (id, tail) = rest.split_first_chunk()?;
        let (length, tail) = tail.split_first_chunk()?;
        let at = start.len() - tail.len();
        // Programs that write to a pipe state a length beyond the end of the file.
        let length = file_len
            .checked_sub(at)?
            .min(u32::from_le_bytes(*length) as usize);
        if *id == wanted {
            return Some(at..at + length);
        }
        // RIFF pads each chunk to an even length.
        rest = tail.get(length.next_multiple_of(2)..)?;
    }
}

impl Format {
    fn parse(chunk: &[u8]) -> Option<Self> {
        let word = |at: usize| Some(u16::from_le_bytes(*chunk.get(at..)?.first_chunk()?));
        Some(Self {
            tag: word(0).filter(|tag| *tag != EXTENSIBLE).or(word(24))?,
            channels: word(2).filter(|channels| *channels > 0)?,
            rate: u32::from(word(4)?) | u32::from(word(6)?) << 16,
            bits: word(14)?,
        })
    }

    /// The interleaved samples of all channels.
    fn samples(&self, data: &[u8]) -> Result<Vec<i16>, SoundError> {
        Ok(match (self.tag, self.bits) {
            // Samples of 8 bits are unsigned, unlike all wider ones.
            (PCM, 8) => data
                .iter()
                .map(|octet| (i16::from(*octet) - 128) << 8)
                .collect(),
            (PCM, 16 | 24 | 32) => {
                // Samples are little-endian, so their last two octets are the most significant.
                let samples = data.chunks_exact(usize::from(self.bits / 8));
                samples
                    .filter_map(|sample| sample.last_chunk().copied())
                    .map(i16::from_le_bytes)
                    .collect()
            }
            (FLOAT, 32) => {
                let samples = data.as_chunks().0.iter();
                samples
                    .map(|sample| (f32::from_le_bytes(*sample) * f32::from(i16::MAX)) as i16)
                    .collect()
            }
            (A_LAW, 8) => PcmaDecoder::new().decode(data),
            (MU_LAW, 8) => PcmuDecoder::new().decode(data),
            (tag, bits) => return Err(SoundError::Encoding { tag, bits }),
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::Sound;
    use crate::tone::{Sine, power};

    fn decode(file: &[u8]) -> Result<Vec<i16>, SoundError> {
        Ok(Sound::from_file(file)?.samples().to_vec())
    }

    /// One second of a tone in stereo, after a chunk of odd length, as written to a pipe.
    fn file(hertz: f32, rate: u32, bits: u8) -> Vec<u8> {
        let mut samples = vec![0; rate as usize];
        Sine::new(hertz, rate, 10_000).fill(&mut samples);
        let mut file = b"RIFF\0\0\0\0WAVELIST\x01\0\0\0x\0fmt \x10\0\0\0\x01\0\x02\0".to_vec();
        file.extend(rate.to_le_bytes());
        file.extend([0, 0, 0, 0, 0, 0, bits, 0]);
        file.extend(b"data\xff\xff\xff\xff");
        for sample in samples {
            let octets = (i32::from(sample) << 16).to_le_bytes();
            file.extend(octets[4 - usize::from(bits / 8)..].repeat(2));
        }
        file
    }

    #[test]
    fn pitch_and_level_are_kept() {
        for (rate, bits) in [(8_000, 16), (16_000, 32), (22_050, 16), (44_100, 24)] {
            let samples = decode(&file(1_000.0, rate, bits)).expect("valid");
            assert_eq!(samples.len(), 16_000);
            let amplitude = 2.0 * power(&samples, 1_000.0, Sound::RATE).sqrt();
            assert!((amplitude - 10_000.0).abs() < 100.0, "{rate}: {amplitude}");
        }
    }

    #[test]
    fn high_tones_leave_no_alias() {
        let samples = decode(&file(13_000.0, 44_100, 16)).expect("valid");
        assert!(power(&samples, 3_000.0, Sound::RATE) < 100.0);
    }

    #[test]
    fn length_comes_from_the_header() {
        let header = &file(440.0, 8_000, 16)[..54];
        let check = |seconds: usize| Sound::check_header(header, 54 + seconds * 32_000);
        assert_eq!(check(600), Ok(()));
        assert_eq!(check(7_200), Err(SoundError::Length(7_200)));
    }

    #[test]
    fn joined_files_are_refused() {
        let mut one = file(440.0, 8_000, 16);
        one[50..54].copy_from_slice(&32_000_u32.to_le_bytes());
        assert!(decode(&one).is_ok());
        assert_eq!(decode(&one.repeat(2)), Err(SoundError::Joined));
    }

    #[test]
    fn unusable_files() {
        let whole = file(440.0, 8_000, 16);
        assert!((0..58).all(|length| decode(&whole[..length]).is_err()));
        assert_eq!(decode(&file(440.0, 0, 16)), Err(SoundError::Rate(0)));
        assert_eq!(
            decode(&file(440.0, 8_000, 0)),
            Err(SoundError::Encoding { tag: PCM, bits: 0 })
        );
    }
}
