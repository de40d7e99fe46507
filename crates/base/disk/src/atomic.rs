//! Replaces files so that a crash or a power cut leaves either the old or the new content.
//!
//! The content is written to a temporary file, which is synced and then renamed.

use std::fs::{self, File};
use std::io::{self, Write as _};
use std::path::Path;

/// Gives a file a new content, by way of a temporary file with the extension `new`.
///
/// # Errors
/// As [`replace_via`].
pub fn replace(path: &Path, content: &[u8]) -> io::Result<()> {
    let temporary = path.with_extension("new");
    replace_via(path, &temporary, |file| file.write_all(content))?;
    Ok(())
}

/// Lets `write` fill the file `temporary`, and renames that to `path`. Returns the file, which is still open for
/// appending. Both paths must be in one file system.
///
/// A power cut may bring back the old content until [`sync_dir`] has run.
///
/// # Errors
/// The errors of `write` and of the file system. `path` is then unchanged. The temporary file may remain, and the next
/// attempt truncates it.
pub fn replace_via(
    path: &Path,
    temporary: &Path,
    write: impl FnOnce(&mut File) -> io::Result<()>,
) -> io::Result<File> {
    let mut file = File::create(temporary)?;
    write(&mut file)?;
    // Otherwise the new name could reach the disk before the content.
    file.sync_all()?;
    fs::rename(temporary, path)?;
    Ok(file)
}

/// Makes the file names in a directory survive a power cut.
///
/// # Errors
/// The errors of the file system.
pub fn sync_dir(dir: &Path) -> io::Result<()> {
    File::open(dir)?.sync_all()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn failed_write_keeps_the_old_content() {
        let dir = tempfile::tempdir().expect("a directory");
        let path = dir.path().join("file");
        replace(&path, b"old").expect("written");

        let failed = replace_via(&path, &path.with_extension("new"), |file| {
            file.write_all(b"incomplete")?;
            Err(io::ErrorKind::StorageFull.into())
        });
        assert!(failed.is_err());
        assert_eq!(fs::read(&path).expect("read"), b"old");

        replace(&path, b"new").expect("written");
        assert_eq!(fs::read(&path).expect("read"), b"new");
        assert_eq!(fs::read_dir(dir.path()).expect("listed").count(), 1);
    }
}
