//! Repeats writes that fail on a full disk until there is room. Raft never sees the error, which would stop it; it only
//! sees a slow disk.

use std::fs::{self, File};
use std::io::{self, ErrorKind, Write as _};
use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use tandem_health::Check;
use tokio::sync::watch;

/// The time between two attempts while the disk is full.
const RETRY_INTERVAL: Duration = Duration::from_millis(500);
/// The room that another attempt needs: two of sled's segments.
const PROBE_BYTES: usize = 1 << 20;

/// Whether the disk of the log takes more data.
pub(crate) struct DiskSpace {
    probe: PathBuf,
    /// The number of writes that wait for room.
    waiting: watch::Sender<usize>,
    may_wait: AtomicBool,
}

impl DiskSpace {
    pub(crate) fn new(dir: &Path) -> Self {
        Self {
            probe: dir.join("probe"),
            waiting: watch::Sender::new(0),
            may_wait: AtomicBool::new(false),
        }
    }

    /// Writes only wait while the node runs: its start and its shutdown must fail instead.
    pub(crate) fn allow_waiting(&self, may_wait: bool) {
        self.may_wait.store(may_wait, Ordering::Relaxed);
    }

    pub(crate) fn is_full(&self) -> bool {
        *self.waiting.borrow() > 0
    }

    /// Resolves when [`Self::is_full`] has this value.
    pub(crate) async fn until_full_is(&self, is_full: bool) {
        // Cannot fail, as `self` has the sender.
        let _ = self
            .waiting
            .subscribe()
            .wait_for(|waiting| (*waiting > 0) == is_full)
            .await;
    }

    /// Repeats a write while it fails for lack of room, and blocks meanwhile.
    pub(crate) fn retry<T>(&self, mut write: impl FnMut() -> io::Result<T>) -> io::Result<T> {
        let mut result = write();
        if !self.must_wait(&result) {
            return result;
        }
        tracing::error!(
            check = Check::WritesRefused.name(),
            "the disk of storage.dir is full: changes are refused until it has room, and calls continue"
        );
        self.waiting.send_modify(|waiting| *waiting += 1);
        loop {
            std::thread::sleep(RETRY_INTERVAL);
            // The probe comes first, because repeating a write may be costly: the log opens its database again.
            result = self.probe().and_then(|()| write());
            if !self.must_wait(&result) {
                break;
            }
        }
        self.waiting.send_modify(|waiting| *waiting -= 1);
        result.inspect(|_| tracing::info!("the disk has room again"))
    }

    fn must_wait<T>(&self, result: &io::Result<T>) -> bool {
        let Err(error) = result else { return false };
        // A panic of sled arrives as `ErrorKind::Other` without its cause, so a probe must show whether the disk is
        // full.
        let is_hidden = || {
            error.kind() == ErrorKind::Other && self.probe().is_err_and(|error| lacks_room(&error))
        };
        self.may_wait.load(Ordering::Relaxed) && (lacks_room(error) || is_hidden())
    }

    /// Writes a file, because free blocks say nothing about quotas, inodes and limits of the process.
    pub(crate) fn probe(&self) -> io::Result<()> {
        let mut file = File::create(&self.probe)?;
        // Another waiting write may have removed the name already.
        let _ = fs::remove_file(&self.probe);
        file.write_all(&vec![1; PROBE_BYTES])?;
        file.sync_data()
    }
}

/// Whether a write can succeed later. After any other error, the content of the disk is unknown.
pub(crate) fn lacks_room(error: &io::Error) -> bool {
    matches!(
        error.kind(),
        ErrorKind::StorageFull | ErrorKind::QuotaExceeded | ErrorKind::FileTooLarge
    )
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_lack_of_room_is_retried() {
        let dir = tempfile::tempdir().expect("a directory");
        let space = DiskSpace::new(dir.path());
        for (may_wait, kind, is_retried) in [
            (true, ErrorKind::StorageFull, true),
            (true, ErrorKind::Other, false),
            (false, ErrorKind::StorageFull, false),
        ] {
            space.allow_waiting(may_wait);
            let mut fault = Some(kind);
            let written = space.retry(|| fault.take().map_or(Ok(()), |kind| Err(kind.into())));
            assert_eq!(
                (written.is_ok(), space.is_full()),
                (is_retried, false),
                "{kind}"
            );
        }
    }
}
