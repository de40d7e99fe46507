//! A drain that outlasts restarts. It is a file on the node's own disk, because draining needs no quorum.

use std::path::Path;
use std::{fs, io};

use tokio::task::spawn_blocking;

use super::{Admission, Nodes};

const FILE: &str = "drained";

impl Nodes {
    /// Drains this node if its former process has kept a drain in this directory. Call it once, before SIP starts.
    pub fn restore_drain(&self, data_dir: &Path) {
        self.drain_file.get_or_init(|| data_dir.join(FILE));
        if self.is_drain_kept() {
            tracing::warn!("this node is still drained: `tandem cluster undrain` ends that");
            self.set_admission(Admission::Drained);
        }
    }

    /// Whether the next process of this node would start drained.
    #[must_use]
    pub fn is_drain_kept(&self) -> bool {
        self.drain_file.get().is_some_and(|file| file.exists())
    }

    /// Decides whether the next process of this node starts drained.
    ///
    /// # Errors
    /// The data directory cannot be written, or the node has none.
    pub async fn keep_drain(&self, is_kept: bool) -> io::Result<()> {
        if is_kept == self.is_drain_kept() {
            return Ok(());
        }
        let file = self.drain_file.get().cloned();
        let file = file.ok_or_else(|| io::Error::other("this node has no data directory"))?;
        spawn_blocking(move || {
            if is_kept {
                tandem_disk::replace(&file, b"")
            } else {
                fs::remove_file(&file)?;
                file.parent().map_or(Ok(()), tandem_disk::sync_dir)
            }
        })
        .await?
    }
}
