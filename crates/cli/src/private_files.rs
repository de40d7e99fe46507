//! Permissions of files with secrets or audio.

use nix::sys::stat::{Mode, umask};

/// Gives only this process's user access to new files and folders, whatever the umask was.
pub(crate) fn restrict_new_files() {
    umask(Mode::S_IRWXG | Mode::S_IRWXO);
}
