//! The file in which `call feed` keeps its position.

use std::fmt::Display;
use std::fs::{File, TryLockError};
use std::io::{self, Write as _};
use std::path::{Path, PathBuf};

use crate::CliError;

/// A cursor on disk, which no other command uses until this value is dropped.
pub(super) struct CursorFile {
    path: PathBuf,
    cursor: String,
    _lock: File,
}

impl CursorFile {
    /// A missing or empty file stands for the beginning of the feed.
    pub(super) fn open(path: &Path) -> Result<Self, CliError> {
        // Storing renames another file to this path, which would replace a device such as /dev/null, or a link.
        if path.exists() && !path.is_file() {
            return Err(unusable(path, "it is not a regular file"));
        }
        let path = path.canonicalize().unwrap_or_else(|_| path.to_owned());
        let lock = lock(&path)?;
        let content = match tandem_user_files::read_text_file(&path) {
            Err(error) if error.kind() == io::ErrorKind::NotFound => String::new(),
            read => read.map_err(|error| unusable(&path, error))?,
        };
        Ok(Self {
            path,
            cursor: content.trim().to_owned(),
            _lock: lock,
        })
    }

    pub(super) fn cursor(&self) -> &str {
        &self.cursor
    }

    /// Replaces the file atomically. A power cut may bring back the former cursor, which only repeats calls.
    pub(super) fn store(&mut self, cursor: &str) -> Result<(), CliError> {
        let temporary = self.path.with_added_extension("new");
        tandem_disk::replace_via(&self.path, &temporary, |file| writeln!(file, "{cursor}"))
            .map_err(|error| unusable(&self.path, error))?;
        cursor.clone_into(&mut self.cursor);
        Ok(())
    }

    /// The error for a cursor that the node has rejected with this message.
    pub(super) fn rejected(&self, message: &str) -> CliError {
        CliError::new(
            format!("{}: {message}", self.path.display()),
            "name the right file with --cursor, or a new file to read all calls again",
        )
    }
}

/// Locks a file beside the cursor, because storing replaces the cursor's own. Creating it also shows, before any call is
/// printed, that the folder is writable.
fn lock(path: &Path) -> Result<File, CliError> {
    let file =
        File::create(path.with_added_extension("lock")).map_err(|error| unusable(path, error))?;
    match file.try_lock() {
        Ok(()) => Ok(file),
        Err(TryLockError::Error(error)) => Err(unusable(path, error)),
        Err(TryLockError::WouldBlock) => Err(CliError::new(
            format!("another command is using the cursor {}", path.display()),
            "wait until it has ended, or give each reader a file of its own",
        )),
    }
}

fn unusable(path: &Path, cause: impl Display) -> CliError {
    CliError::new(
        format!("the cursor cannot be kept in {}: {cause}", path.display()),
        "give --cursor a file in a folder that you can write to",
    )
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn one_command_at_a_time() {
        let folder = tempfile::tempdir().unwrap();
        let path = folder.path().join("cursor");
        let mut first = CursorFile::open(&path).unwrap();
        first.store("one").unwrap();
        let error = CursorFile::open(&path).err().expect("it is locked");
        assert!(error.to_string().contains("another command"), "{error}");
        drop(first);
        assert_eq!(CursorFile::open(&path).unwrap().cursor(), "one");
    }
}
