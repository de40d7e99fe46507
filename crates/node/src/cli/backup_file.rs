//! The two parts of a backup: the index of recordings, which may be absent, and the log.

use std::fs::File;
use std::io::{self, BufReader, Read};
use std::path::{Path, PathBuf};

use tandem_control_plane::{Summary, verify};
use tandem_recorder::{read_backup, restore_entry};
use tempfile::NamedTempFile;

use crate::config::Config;

/// A backup whose recordings have been verified.
pub(super) struct BackupFile {
    path: PathBuf,
    /// The copy of standard input that `path` names. A backup is read more than once.
    _input: Option<NamedTempFile>,
    bytes: u64,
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
        let recordings = read_backup(&mut file, |_| Ok(()))?;
        let log = (recordings > 0)
            .then(|| temporary_copy(&mut file))
            .transpose()?;
        Ok(Self {
            path,
            _input: input,
            bytes,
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

    pub(super) fn recordings(&self) -> u64 {
        self.recordings
    }

    pub(super) fn verify_log(&self) -> io::Result<Summary> {
        verify(self.log()).map_err(io::Error::other)
    }

    /// Adds the recordings to the node's index. Returns the number of those that are bound to other regions, and left out.
    pub(super) fn restore_recordings(&self, config: &Config) -> io::Result<u64> {
        let index = config.storage.recording_index();
        let mut left_out = 0;
        read_backup(&mut BufReader::new(File::open(&self.path)?), |recording| {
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
