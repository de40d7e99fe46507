//! Decodes MP3 files, also those that were joined from several.

use std::time::Duration;

use nanomp3::{Frame, Options, SliceReader, VbrTag, id3v2_len};

use super::resample::resampled;
use super::{MAX_SECONDS, Sound, SoundError};

const MAX_SAMPLES: usize = MAX_SECONDS * Sound::RATE as usize;

/// The audio of a file as one channel, at [`Sound::RATE`].
pub(super) fn decode(file: &[u8]) -> Result<Vec<i16>, SoundError> {
    let mut samples = Vec::new();
    for part in parts(file)? {
        decode_part(part, &mut samples)?;
    }
    if samples.is_empty() {
        return Err(SoundError::Malformed);
    }
    Ok(samples)
}

/// Splits a file wherever a reader would stop: where the format changes, and after the frames that a VBR tag has counted.
/// Reads only headers, and refuses a file that is too long by them.
fn parts(file: &[u8]) -> Result<Vec<&[u8]>, SoundError> {
    let format = |frame: &Frame<'_>| (frame.sample_rate, frame.channels, frame.layer);
    let mut starts = vec![0];
    let mut length = Duration::ZERO;
    let mut previous: Option<Frame<'_>> = None;
    let mut frames_left = None;
    for frame in nanomp3::frames(file) {
        let tag = VbrTag::parse(frame.data);
        let continues = previous.is_some_and(|last| {
            last.offset + last.data.len() == frame.offset && format(&last) == format(&frame)
        });
        if !continues || tag.is_some() || frames_left == Some(0) {
            starts.push(frame.offset);
            frames_left = tag.and_then(|tag| tag.frames);
        } else {
            frames_left = frames_left.map(|left| left - 1);
        }
        length += Duration::from_secs(frame.samples as u64) / frame.sample_rate.max(1);
        previous = Some(frame);
    }
    // Rounded down, because the frames include the encoder's padding.
    let seconds = length.as_secs() as usize;
    if seconds > MAX_SECONDS {
        return Err(SoundError::Length(seconds));
    }
    starts.push(file.len());
    Ok(starts
        .windows(2)
        .map(|ends| without_next_tag(&file[ends[0]..ends[1]]))
        .collect())
}

/// The ID3 tag of the next part would hide the last frames from the reader.
fn without_next_tag(part: &[u8]) -> &[u8] {
    let end = (0..part.len()).find(|&at| at + id3v2_len(&part[at..]) == part.len());
    &part[..end.unwrap_or(part.len())]
}

fn decode_part(part: &[u8], samples: &mut Vec<i16>) -> Result<(), SoundError> {
    let mut reader = SliceReader::<i16>::with_options(part, Options::default().skip_scan(true));
    let Some(channels) = reader.channels() else {
        return Ok(());
    };
    let rate = reader.sample_rate();
    let left = MAX_SAMPLES.saturating_sub(samples.len()) * rate as usize / Sound::RATE as usize;
    let mut mono = Vec::new();
    // The format still changes within a part if `frames` has skipped a piece of fewer than ten frames.
    while let Some(frame @ [_, ..]) = reader.read_frame().map_err(|_| SoundError::Joined)? {
        mono.extend(super::mixed(frame, channels.num().into()));
        if mono.len() > left {
            return Err(SoundError::Length(MAX_SECONDS + 1));
        }
    }
    samples.extend(resampled(&mono, rate, Sound::RATE));
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    const ID3: &[u8] = b"ID3\x04\0\0\0\0\0\x02\0\0";

    /// Silent frames of 1,152 samples at 128 kbit/s.
    fn silence(rate: u32, is_mono: bool, frames: usize) -> Vec<u8> {
        let third = if rate == 48_000 { 0x94 } else { 0x98 };
        let mut frame = vec![0xff, 0xfb, third, if is_mono { 0xc0 } else { 0 }];
        frame.resize(144 * 128_000 / rate as usize, 0);
        frame.repeat(frames)
    }

    /// 1.2 s at 48 kHz, after a VBR tag that counts its frames.
    fn tagged() -> Vec<u8> {
        let mut file = silence(48_000, true, 51);
        file[21..33].copy_from_slice(b"Xing\0\0\0\x01\0\0\0\x32");
        file
    }

    #[test]
    fn joined_files_play_to_their_end() {
        let plain = silence(48_000, true, 50);
        for (parts, millis) in [
            (vec![&plain[..]], 1_200),
            (vec![&plain, &silence(32_000, true, 50)], 3_000),
            (vec![&plain, &silence(48_000, false, 50)], 2_400),
            (vec![&tagged(), &tagged()], 2_400),
            (vec![&tagged(), &plain], 2_400),
            (vec![ID3, &tagged(), ID3, &plain], 2_400),
            (vec![&silence(32_000, true, 5), ID3, &plain], 1_380),
        ] {
            let samples = decode(&parts.concat()).expect("valid");
            assert_eq!(samples.len(), millis * 16);
        }
    }

    #[test]
    fn length_comes_from_the_headers() {
        let file = silence(32_000, true, 20_000);
        assert_eq!(parts(&file), Err(SoundError::Length(720)));
    }
}
