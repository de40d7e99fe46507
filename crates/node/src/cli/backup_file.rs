//! The parts of a backup: call records and the index of recordings, which may both be absent, and the log.

use std::fs::File;
use std::io::{self, BufReader, Read, Seek as _, SeekFrom};
use std::path::{Path, PathBuf};

use tandem_call_store::{count_backed_up_records, restore_records};
use tandem_control_plane::{Summary, verify};
use tandem_recorder::{read_backup, restore_entry};
use tempfile::NamedTempFile;

use crate::config::Config;

/// A backup whose call records and recordings have been verified.
pub(super) struct BackupFile {
    path: PathBuf,
    /// The copy of standard input that `path` names. A backup is read more than once.
    _input: Option<NamedTempFile>,
    bytes: u64,
    call_records: u64,
    /// The offset of the part that follows the call records.
    after_records: u64,
    recordings: u64,
    /// The part of the log, which is verified and restored as a file of its own. `None` if the backup has no other part.
    log: Option<NamedTempFile>,
}

impl BackupFile {
    pub(super) fn open(path: &Path) -> io::Result<Self> {
        let input = is_standard_stream(path)
            .then(|| temporary_copy(&mut io::stdin()))
            .transpose()?;
        let path = input.as_ref().map_or(path, NamedTempFile::path).to_owned();
        let file = File::open(&path)?;
        let bytes = file.metadata()?.len();
        let mut file = BufReader::new(file);
        let call_records = count_backed_up_records(&mut file)?;
        let after_records = file.stream_position()?;
        // Empties the buffer, which might end within the head of the next part.
        file.seek(SeekFrom::Start(after_records))?;
        let recordings = read_backup(&mut file, |_| Ok(()))?;
        let log = (after_records > 0 || recordings > 0)
            .then(|| temporary_copy(&mut file))
            .transpose()?;
        Ok(Self {
            path,
            _input: input,
            bytes,
            call_records,
            after_records,
            recordings,
            log,
        })
    }

    pub(super) fn log(&self) -> &Path {
        self.log.as_ref().map_or(&self.path, NamedTempFile::path)
    }

    /// The length of the whole file.
    pub(super) fn bytes(&self) -> u64 {
        self.bytes
    }

    pub(super) fn call_records(&self) -> u64 {
        self.call_records
    }

    pub(super) fn recordings(&self) -> u64 {
        self.recordings
    }

    pub(super) fn verify_log(&self) -> io::Result<Summary> {
        verify(self.log()).map_err(io::Error::other)
    }

    /// Adds the call records to the node's database. Returns the number of those that are bound to other regions, and left
    /// out.
    pub(super) fn restore_records(&self, dir: &Path, region: &str) -> io::Result<u64> {
        restore_records(&mut BufReader::new(File::open(&self.path)?), dir, region)
    }

    /// Adds the recordings to the node's index. Returns the number of those that are bound to other regions, and left out.
    pub(super) fn restore_recordings(&self, config: &Config) -> io::Result<u64> {
        let index = config.storage.recording_index();
        let mut left_out = 0;
        let mut file = File::open(&self.path)?;
        file.seek(SeekFrom::Start(self.after_records))?;
        read_backup(&mut BufReader::new(file), |recording| {
            if recording.may_be_kept_in(&config.node.region) {
                return restore_entry(&index, &recording);
            }
            left_out += 1;
            Ok(())
        })?;
        Ok(left_out)
    }
}

pub(super) fn is_standard_stream(path: &Path) -> bool {
    path.as_os_str() == "-"
}

pub(super) fn temporary_copy(file: &mut impl Read) -> io::Result<NamedTempFile> {
    let copied = NamedTempFile::new().and_then(|mut copy| io::copy(file, &mut copy).map(|_| copy));
    copied.map_err(|error| {
        io::Error::other(format!(
            "a temporary copy cannot be written: {error}: set TMPDIR to a directory with room for the backup"
        ))
    })
}
