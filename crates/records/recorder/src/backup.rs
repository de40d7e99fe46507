//! The index of recordings in a backup. It follows the call records, and precedes the backup of the log, whose own format is 1 or 3.
//!
//! ```text
//! "TNDMBACK"  2 (u32, little-endian)
//! line…       one entry in JSON
//! empty line
//! SHA-256     of all bytes before it
//! ```
//!
//! A backup without recordings has none of this.

use std::io::{self, BufRead, Read as _};
use std::path::Path;

use ring::digest::{Context, SHA256, SHA256_OUTPUT_LEN};

use crate::Recording;
use crate::index::Index;

const HEAD: &[u8; 12] = b"TNDMBACK\x02\0\0\0";
/// A longer line is taken for damage, before memory is allocated for it.
const MAX_LINE_LEN: u64 = 16 << 20;

/// Encodes the recordings of a backup, part by part.
#[derive(Default)]
pub struct BackupWriter {
    /// `None` until the first recording.
    hash: Option<Context>,
}

impl BackupWriter {
    /// The next part of the file.
    pub fn part(&mut self, recordings: &[Recording]) -> Vec<u8> {
        let mut part = Vec::new();
        if recordings.is_empty() {
            return part;
        }
        if self.hash.is_none() {
            part.extend(HEAD);
        }
        for recording in recordings {
            serde_json::to_writer(&mut part, recording).expect("an entry has a form in JSON");
            part.push(b'\n');
        }
        let hash = self.hash.get_or_insert_with(|| Context::new(&SHA256));
        hash.update(&part);
        part
    }

    /// The last part before the backup of the log.
    #[must_use]
    pub fn finish(self) -> Vec<u8> {
        let Some(mut hash) = self.hash else {
            return Vec::new();
        };
        hash.update(b"\n");
        [&b"\n"[..], hash.finish().as_ref()].concat()
    }
}

/// Reads the recordings at the start of a backup, and leaves `file` at the backup of the log. Returns their number.
///
/// # Errors
/// The errors of `file` and of `take`, and one for a damaged file. `take` may have got damaged entries by then.
pub fn read_backup(
    file: &mut impl BufRead,
    mut take: impl FnMut(Recording) -> io::Result<()>,
) -> io::Result<u64> {
    if !file.fill_buf()?.starts_with(HEAD) {
        return Ok(0);
    }
    file.consume(HEAD.len());
    let mut hash = Context::new(&SHA256);
    hash.update(HEAD);
    let mut count = 0;
    loop {
        let mut line = Vec::new();
        let mut limited = file.by_ref().take(MAX_LINE_LEN);
        limited.read_until(b'\n', &mut line)?;
        hash.update(&line);
        if line == b"\n" {
            break;
        }
        take(serde_json::from_slice(&line).map_err(|_| damaged())?)?;
        count += 1;
    }
    let mut stored = [0; SHA256_OUTPUT_LEN];
    file.read_exact(&mut stored).map_err(|_| damaged())?;
    if stored[..] != *hash.finish().as_ref() {
        return Err(damaged());
    }
    Ok(count)
}

/// Adds a recording of a backup to the index of a node that is not running. An entry that the node still has stays.
///
/// # Errors
/// If the entry cannot be written.
pub fn restore_entry(index_dir: &Path, recording: &Recording) -> io::Result<()> {
    let index = Index::new(index_dir.to_owned());
    if index.get(recording.id).is_some() {
        return Ok(());
    }
    index.set_published_to(None)?;
    index.write(&recording.to_foreign())
}

fn damaged() -> io::Error {
    io::Error::other(
        "the backup is incomplete, or its checksum is wrong: copy the file again, or use an older backup",
    )
}
