//! Flags that this node reports to the leader when the supervisor asks for its description.

use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicBool, Ordering};

/// The state of this node that the leader cannot learn from Raft.
pub(crate) struct OwnState {
    dir: PathBuf,
    is_drained: AtomicBool,
    /// Whether the leader's log lacks an entry that this node has applied.
    has_conflict: AtomicBool,
    /// Whether a repair waits for the next start. The repair could lose changes that are recorded until then, so the
    /// leader must know of it.
    has_repair: AtomicBool,
}

impl OwnState {
    pub(crate) fn new(dir: PathBuf) -> Self {
        Self {
            dir,
            is_drained: AtomicBool::new(false),
            has_conflict: AtomicBool::new(false),
            has_repair: AtomicBool::new(false),
        }
    }

    pub(crate) fn dir(&self) -> &Path {
        &self.dir
    }

    pub(crate) fn is_drained(&self) -> bool {
        self.is_drained.load(Ordering::Relaxed)
    }

    pub(crate) fn set_drained(&self, is_drained: bool) {
        self.is_drained.store(is_drained, Ordering::Relaxed);
    }

    pub(crate) fn has_conflict(&self) -> bool {
        self.has_conflict.load(Ordering::Relaxed)
    }

    /// Returns whether the value has changed.
    pub(crate) fn set_conflict(&self, has_conflict: bool) -> bool {
        self.has_conflict.swap(has_conflict, Ordering::Relaxed) != has_conflict
    }

    pub(crate) fn has_repair(&self) -> bool {
        self.has_repair.load(Ordering::Relaxed)
    }

    pub(crate) fn set_repair(&self, has_repair: bool) {
        self.has_repair.store(has_repair, Ordering::Relaxed);
    }
}
