//! The beginning of a WAV file (RIFF) with 16-bit PCM.

/// The bytes of the header that the size of the RIFF chunk includes.
const HEADER_REST: u32 = 36;
const FORMAT_OCTETS: u32 = 16;
const FORMAT_PCM: u16 = 1;
const SAMPLE_BITS: u16 = 16;

/// The header before `data_octets` of interleaved little-endian samples. `rate` is in hertz.
#[must_use]
pub fn wav_header(channels: u16, rate: u32, data_octets: usize) -> Vec<u8> {
    // The format cannot state more than 4 GiB. FFmpeg reads the highest value as "until the end of the file".
    let data_octets = u32::try_from(data_octets).unwrap_or(u32::MAX);
    let block_octets = channels * SAMPLE_BITS / 8;
    [
        &b"RIFF"[..],
        &data_octets.saturating_add(HEADER_REST).to_le_bytes(),
        b"WAVEfmt ",
        &FORMAT_OCTETS.to_le_bytes(),
        &FORMAT_PCM.to_le_bytes(),
        &channels.to_le_bytes(),
        &rate.to_le_bytes(),
        &(rate * u32::from(block_octets)).to_le_bytes(),
        &block_octets.to_le_bytes(),
        &SAMPLE_BITS.to_le_bytes(),
        b"data",
        &data_octets.to_le_bytes(),
    ]
    .concat()
}
