//! Files that only their owner can read.

use std::fs::{File, OpenOptions, Permissions};
use std::io;
use std::os::unix::fs::{OpenOptionsExt as _, PermissionsExt as _};
use std::path::Path;

const OWNER_ONLY: u32 = 0o600;

/// Like [`File::create`], for secrets and personal data.
pub(crate) fn create(path: &Path) -> io::Result<File> {
    let file = OpenOptions::new()
        .write(true)
        .create(true)
        .truncate(true)
        .mode(OWNER_ONLY)
        .open(path)?;
    // The mode above applies only to a file that did not exist.
    file.set_permissions(Permissions::from_mode(OWNER_ONLY))?;
    Ok(file)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn existing_file_becomes_private() {
        let existing = tempfile::NamedTempFile::new().expect("a file");
        std::fs::set_permissions(existing.path(), Permissions::from_mode(0o644)).expect("set");

        let file = create(existing.path()).expect("created");

        let mode = file.metadata().expect("a file").permissions().mode();
        assert_eq!(mode & 0o777, OWNER_ONLY);
    }
}
