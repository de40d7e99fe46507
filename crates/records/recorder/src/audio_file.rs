//! Writes the audio file of one recording: encodes frames, encrypts them if wanted, and appends them.
//!
//! The file has the preamble of the encryption, if any, then the header of the format, and then the audio. The header
//! has a fixed length, and is overwritten whenever it changes.

use std::fs::File;
use std::io;
use std::os::unix::fs::FileExt as _;
use std::sync::Arc;

use tandem_disk::Space;

use crate::cipher::{Cipher, RecordingKeys};
use crate::format::FileEncoder;
use crate::timeline::Frame;
use crate::{Format, SampleRate};

/// Bytes that wait in memory while the disk is full: a minute of stereo WAV at 16 kHz.
const MAX_PENDING: usize = 4 << 20;
/// The free bytes below which nothing more is written; on a small disk, a twentieth of its size. The cluster's Raft log
/// may be on the same disk, and must still be able to grow.
const RESERVED_OCTETS: u64 = 128 << 20;

/// A growing audio file, which can be played after every [`Self::flush`].
pub(crate) struct AudioFile {
    file: Arc<File>,
    encoder: Box<dyn FileEncoder>,
    cipher: Option<Cipher>,
    /// The offset of the format's header: after the preamble of an encrypted file, and else 0.
    header_position: u64,
    /// The header as it was last written, before its encryption. That of Ogg never changes.
    header: Vec<u8>,
    /// The bytes in the file so far, and so the offset at which `pending` is written.
    written: u64,
    /// Encoded and encrypted bytes that are not in the file yet.
    pending: Vec<u8>,
    /// Whether the encoder has ended its stream.
    has_ended: bool,
}

impl AudioFile {
    /// With keys, the file is encrypted.
    pub(crate) fn new(
        file: Arc<File>,
        format: Format,
        channels: u8,
        rate: SampleRate,
        keys: Option<&RecordingKeys>,
    ) -> Self {
        let (cipher, preamble) = keys.map(Cipher::create).unzip();
        let pending = preamble.unwrap_or_default();
        let encoder = format.encoder(channels, rate);
        let mut file = Self {
            file,
            header: encoder.header(),
            encoder,
            cipher,
            header_position: pending.len() as u64,
            written: 0,
            has_ended: false,
            pending,
        };
        file.append(file.header.clone());
        file
    }

    pub(crate) fn add(&mut self, frame: &Frame) {
        self.encoder.add(frame);
    }

    /// Writes the added audio, then the header that states its length. After an error, the next flush writes both.
    /// `disk` is the space on the file's disk, if that is known.
    pub(crate) fn flush(&mut self, is_last: bool, disk: Option<Space>) -> io::Result<()> {
        // The last flush may be repeated after an error, but the encoder must end its stream only once.
        if !std::mem::replace(&mut self.has_ended, is_last) {
            let octets = self.encoder.take(is_last);
            self.append(octets);
        }
        if disk.is_some_and(is_full) {
            return Err(io::Error::new(
                io::ErrorKind::StorageFull,
                "the disk is full",
            ));
        }
        self.file.write_all_at(&self.pending, self.written)?;
        self.written += std::mem::take(&mut self.pending).len() as u64;
        let header = self.encoder.header();
        if header != self.header {
            let sealed = self.seal_if_encrypted(self.header_position, header.clone());
            self.file.write_all_at(&sealed, self.header_position)?;
            self.header = header;
        }
        Ok(())
    }

    /// The bytes in the file.
    pub(crate) fn written(&self) -> u64 {
        self.written
    }

    /// Whether no more audio can wait for the disk.
    pub(crate) fn is_congested(&self) -> bool {
        self.pending.len() > MAX_PENDING
    }

    fn append(&mut self, octets: Vec<u8>) {
        let position = self.written + self.pending.len() as u64;
        self.pending
            .extend(self.seal_if_encrypted(position, octets));
    }

    fn seal_if_encrypted(&self, position: u64, octets: Vec<u8>) -> Vec<u8> {
        match &self.cipher {
            Some(cipher) => cipher.seal(position, &octets),
            None => octets,
        }
    }
}

fn is_full(disk: Space) -> bool {
    disk.free_bytes < RESERVED_OCTETS.min(disk.total_bytes / 20)
}

#[cfg(test)]
mod tests {
    use std::io::Read as _;

    use super::*;
    use crate::voices::tests::voice;

    #[test]
    fn audio_of_a_failed_write_is_written_later() {
        let disk = Arc::new(tempfile::tempfile().expect("a file"));
        let full = File::create("/dev/full").expect("a device that takes nothing");
        let mut file = AudioFile::new(Arc::new(full), Format::Wav, 2, SampleRate::FULLBAND, None);
        file.add(&[voice(&[1; 960]), voice(&[2; 960])]);
        assert!(file.flush(false, None).is_err());
        file.file = Arc::clone(&disk);
        let nearly_full = Space {
            free_bytes: RESERVED_OCTETS - 1,
            total_bytes: 1 << 40,
        };
        assert!(file.flush(false, Some(nearly_full)).is_err());
        file.add(&[voice(&[3; 960]), voice(&[4; 960])]);
        file.flush(false, None).expect("written");
        let mut octets = Vec::new();
        (&*disk).read_to_end(&mut octets).expect("read");
        assert_eq!(octets[40..44], 7_680_u32.to_le_bytes());
        assert_eq!(
            octets[44..],
            [[1, 0, 2, 0].repeat(960), [3, 0, 4, 0].repeat(960)].concat()
        );
    }
}
