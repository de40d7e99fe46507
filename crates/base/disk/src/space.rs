//! The free space of a disk, and the share of it that one project may fill.

use std::io;
use std::path::Path;

/// A project gets one of this many parts of the free space for each kind of data.
const SHARES: u64 = 10;
/// Projects leave one of this many parts of the disk to the operator's changes and to call records.
const RESERVE_PARTS: u64 = 10;
/// The reserve of a large disk.
const MAX_RESERVE_BYTES: u64 = 512 << 20;

/// The size of a file system at one moment.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Space {
    /// The bytes that a process without privileges can still write.
    pub free_bytes: u64,
    /// The used and the free bytes together.
    pub total_bytes: u64,
}

impl Space {
    /// Measures the file system of `path`, with one system call.
    ///
    /// # Errors
    /// If the path does not exist or cannot be searched.
    pub fn measure(path: &Path) -> io::Result<Self> {
        let disk = nix::sys::statvfs::statvfs(path)?;
        Ok(Self {
            free_bytes: disk.blocks_available().saturating_mul(disk.fragment_size()),
            total_bytes: disk.blocks().saturating_mul(disk.fragment_size()),
        })
    }

    /// The most bytes of one kind of data that a project may have on this disk, including the `used_bytes` that it has now.
    ///
    /// Its own data counts as free, so its share does not shrink while it writes. Each further project gets a share of
    /// the rest, so all of them together never reach the reserve.
    #[must_use]
    pub fn project_share(self, used_bytes: u64) -> u64 {
        let reserve = MAX_RESERVE_BYTES.min(self.total_bytes / RESERVE_PARTS);
        let available = self.free_bytes.saturating_add(used_bytes);
        available.saturating_sub(reserve) / SHARES
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn disk(free_bytes: u64) -> Space {
        Space {
            free_bytes,
            total_bytes: 500_000,
        }
    }

    #[test]
    fn share_is_constant_while_its_owner_writes() {
        assert_eq!(disk(500_000).project_share(0), 45_000);
        assert_eq!(disk(460_000).project_share(40_000), 45_000);
    }

    #[test]
    fn projects_together_leave_the_reserve() {
        let free = (0..1_000).fold(500_000, |free, _| free - disk(free).project_share(0));
        assert!((50_000..50_010).contains(&free), "{free}");
    }
}
