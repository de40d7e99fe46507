use std::collections::HashMap;
use std::sync::{Mutex, MutexGuard, Weak};
use std::time::Instant;

use tandem_disk::Space;
use tandem_tasks::lock;
use tokio::sync::{Notify, watch};

use crate::erasures::Erasures;
use crate::outbox::Outbox;
use crate::{CallbackSender, WebhooksConfig};

/// The state that the senders, the writer and the dispatcher share.
pub(crate) struct Shared {
    pub(crate) config: WebhooksConfig,
    /// Never locked during I/O.
    outbox: Mutex<Outbox>,
    /// Locked only while `outbox` is.
    erasures: Mutex<Erasures>,
    /// The disk of the journal at the last write.
    space: Mutex<Option<Space>>,
    /// The time of the next retry by receiver, as of the dispatcher's last report.
    pub(crate) retries: Mutex<HashMap<String, Instant>>,
    /// Wakes the writer.
    pub(crate) changed: Notify,
    /// The last sequence number that the writer has tried to store in the journal. Later deliveries are not sent yet.
    /// Otherwise, after a crash, a receiver could know of a room or call that the journal lacks, and never learn of its
    /// end.
    pub(crate) released: watch::Sender<u64>,
    /// `None` until the node has read its keys from the log.
    pub(crate) callback_sender: watch::Sender<Option<Weak<dyn CallbackSender>>>,
}

impl Shared {
    pub(crate) fn new(config: WebhooksConfig, outbox: Outbox) -> Self {
        Self {
            config,
            released: watch::Sender::new(outbox.last_sequence()),
            outbox: Mutex::new(outbox),
            erasures: Mutex::default(),
            space: Mutex::default(),
            retries: Mutex::default(),
            changed: Notify::new(),
            callback_sender: watch::Sender::new(None),
        }
    }

    pub(crate) fn outbox(&self) -> MutexGuard<'_, Outbox> {
        lock(&self.outbox)
    }

    pub(crate) fn erasures(&self) -> MutexGuard<'_, Erasures> {
        lock(&self.erasures)
    }

    pub(crate) fn space(&self) -> Option<Space> {
        *lock(&self.space)
    }

    /// Blocks for one system call.
    pub(crate) fn measure_space(&self) {
        let space = Space::measure(&self.config.journal).ok();
        *lock(&self.space) = space;
    }

    /// Changes the outbox, and wakes the writer.
    pub(crate) fn change<T>(&self, change: impl FnOnce(&mut Outbox) -> T) -> T {
        let result = change(&mut self.outbox());
        self.changed.notify_one();
        result
    }
}
