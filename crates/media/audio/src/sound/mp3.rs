//! Decodes MP3 files.

use nanomp3::{Options, SliceReader};

use super::{MAX_SECONDS, SoundError};

/// The audio of a file as one channel, and its sample rate.
pub(super) fn decode(file: &[u8]) -> Result<(Vec<f32>, u32), SoundError> {
    let mut reader = SliceReader::<i16>::with_options(file, Options::default().skip_scan(true));
    let channels = usize::from(reader.channels().ok_or(SoundError::Malformed)?.num());
    let rate = reader.sample_rate();
    let mut mono = Vec::new();
    // A damaged frame ends the file, as in most players.
    while let Ok(Some(frame @ [_, ..])) = reader.read_frame() {
        mono.extend(super::mixed(frame, channels));
        // Checked on the way, because a small file may hold hours.
        if mono.len() > MAX_SECONDS * rate as usize {
            return Err(SoundError::Length(MAX_SECONDS + 1));
        }
    }
    Ok((mono, rate))
}
