//! Permissions of the data directory. Only the node's user may read it, as it contains phone numbers, encrypted
//! secrets, and often the key to them.

use std::fs::{self, Permissions};
use std::io;
use std::os::unix::fs::{MetadataExt as _, PermissionsExt as _};
use std::path::Path;

use nix::sys::stat::{Mode, umask};

use crate::config::Config;

/// The user as which the packages run a node.
pub(crate) const SERVICE_USER: &str = "tandem";
/// Permission bits of group and others.
const GROUP_AND_OTHERS: u32 = 0o077;
/// Set on directories that several users write to, such as `/tmp`.
const STICKY: u32 = 0o1000;

/// Gives only this process's user access to new files, whatever the umask was.
pub fn restrict_new_files() {
    umask(Mode::S_IRWXG | Mode::S_IRWXO);
}

/// Creates the data directory of a configuration if it is missing, and removes all access for group and others.
///
/// # Errors
/// The system's error if the directory cannot be created, or if the permissions of the log cannot be changed.
pub fn protect(config: &Config) -> io::Result<()> {
    let dir = &config.storage.dir;
    fs::create_dir_all(dir)?;
    let mode = fs::metadata(dir)?.permissions().mode();
    // A shared directory such as `/tmp` keeps its permissions, because other users depend on them.
    if mode & STICKY == 0
        && let Err(error) = restrict(dir, mode)
    {
        // A volume may belong to another user. The log inside is protected in any case.
        tracing::warn!(%error, "other users may be able to list storage.dir: run chmod 700 on it");
    }
    for path in [
        config.log_dir(),
        config.webhook_journal(),
        config.call_journal(),
        config.storage.recording_index(),
        config.storage.dir.join("records"),
        config.storage.dir.join("audit"),
        // A crash while the journal is being replaced leaves this temporary file behind.
        config.call_journal().with_extension("new"),
    ] {
        match fs::symlink_metadata(&path) {
            Ok(_) => restrict_all(&path)?,
            Err(error) if error.kind() == io::ErrorKind::NotFound => {}
            Err(error) => return Err(error),
        }
    }
    Ok(())
}

/// Whether this process runs as root, while the directory, or the one in which it would be created, is [`SERVICE_USER`]'s.
pub(crate) fn is_root_in_directory_of_service(dir: &Path) -> bool {
    let owner = |path: &Path| Some(fs::metadata(path).ok()?.uid());
    // The static binary cannot load the modules of NSS, and system users are always in this file.
    let users = fs::read_to_string("/etc/passwd").unwrap_or_default();
    let service = users.lines().find_map(|line| {
        line.strip_prefix(SERVICE_USER)?
            .strip_prefix(':')?
            .split(':')
            .nth(1)?
            .parse()
            .ok()
    });
    let dir = std::path::absolute(dir).unwrap_or_default();
    rustix::process::geteuid().is_root()
        && service.is_some()
        && dir.ancestors().find_map(owner) == service
}

/// Removes access for group and others from a file, or from a directory and its content. Links are not followed.
pub(crate) fn restrict_all(path: &Path) -> io::Result<()> {
    let metadata = fs::symlink_metadata(path)?;
    if metadata.is_symlink() {
        return Ok(());
    }
    restrict(path, metadata.permissions().mode())?;
    if metadata.is_dir() {
        for entry in fs::read_dir(path)? {
            restrict_all(&entry?.path())?;
        }
    }
    Ok(())
}

fn restrict(path: &Path, mode: u32) -> io::Result<()> {
    if mode & GROUP_AND_OTHERS == 0 {
        return Ok(());
    }
    fs::set_permissions(path, Permissions::from_mode(mode & !GROUP_AND_OTHERS))
}
