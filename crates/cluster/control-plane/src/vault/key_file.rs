//! Reads and writes files with secret keys, which only their owner may read.
//!
//! A *key file* has one vault key (the key that encrypts the cluster's secrets) as 64 hexadecimal digits. A node reads
//! it at its start, and creates it with a random key if it is missing. `replace` takes any text: it writes key files,
//! and also the file of the key ring (`store.rs`).

use std::fs::{self, File, OpenOptions};
use std::io::{self, Write as _};
use std::os::unix::fs::{OpenOptionsExt as _, PermissionsExt as _};
use std::path::{Path, PathBuf};

use super::key::VaultKey;

pub(super) fn open_or_create(path: &Path) -> io::Result<VaultKey> {
    match File::open(path) {
        Ok(file) => read(file),
        Err(error) if error.kind() == io::ErrorKind::NotFound => create(path),
        Err(error) => Err(error),
    }
}

/// Replaces a file with one that only its owner can read. It is durable when this returns.
pub(super) fn replace(path: &Path, text: &str) -> io::Result<()> {
    let next = write_beside(path, text)?;
    fs::rename(&next, path).inspect_err(|_| remove(&next))?;
    sync_name(path)
}

fn read(file: File) -> io::Result<VaultKey> {
    let mode = file.metadata()?.permissions().mode();
    if mode & 0o077 != 0 {
        let text = "other users can read the key file: run chmod 600 on it";
        return Err(io::Error::new(io::ErrorKind::InvalidData, text));
    }
    tandem_user_files::read_text(file)?
        .parse()
        .map_err(|error| io::Error::new(io::ErrorKind::InvalidData, error))
}

fn create(path: &Path) -> io::Result<VaultKey> {
    let key = VaultKey::random();
    let next = write_beside(path, &key.reveal())?;
    // Unlike a rename, a link fails if another node has created the same file meanwhile.
    let linked = fs::hard_link(&next, path);
    fs::remove_file(&next)?;
    match linked {
        Err(error) if error.kind() == io::ErrorKind::AlreadyExists => read(File::open(path)?),
        linked => linked.and_then(|()| sync_name(path)).map(|()| key),
    }
}

/// Writes and syncs a temporary file beside `path`, and returns its path. It gets the final name only when it is
/// complete, so that a crash never leaves a partial key.
fn write_beside(path: &Path, text: &str) -> io::Result<PathBuf> {
    let next = path.with_extension(format!("{:08x}.new", rand::random::<u32>()));
    let mut options = OpenOptions::new();
    let options = options.write(true).create(true).truncate(true).mode(0o600);
    let mut file = options.open(&next)?;
    let written = writeln!(file, "{text}").and_then(|()| file.sync_all());
    written.inspect_err(|_| remove(&next))?;
    Ok(next)
}

fn remove(path: &Path) {
    // The error that has led here is the one to report.
    let _ = fs::remove_file(path);
}

/// A file's name is durable only once its directory is synced. Without the key, sealed secrets are lost.
fn sync_name(path: &Path) -> io::Result<()> {
    // The parent of a bare file name is the empty path, which cannot be opened.
    let path = std::path::absolute(path)?;
    File::open(path.parent().unwrap_or(&path))?.sync_all()
}
