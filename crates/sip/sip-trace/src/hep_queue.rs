//! The queue from the SIP threads to the thread that sends to Homer.

use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Instant;

use bytes::Bytes;
use crossbeam_channel::Sender;
use tandem_sip_proto::Flow;

use crate::Direction;
use crate::correlations::Correlations;
use crate::withheld::Withheld;

/// The sending side of the queue.
pub(crate) struct HepQueue {
    sender: Sender<QueuedMessage>,
    dropped: Arc<AtomicU64>,
    withheld: Withheld,
    correlations: Correlations,
}

impl HepQueue {
    /// `dropped` counts the messages that do not fit.
    pub(crate) fn new(sender: Sender<QueuedMessage>, dropped: Arc<AtomicU64>) -> Self {
        Self {
            sender,
            dropped,
            withheld: Withheld::default(),
            correlations: Correlations::default(),
        }
    }

    /// The `Call-ID`s whose messages are not sent, even if they are in the queue already.
    pub(crate) fn withheld(&self) -> &Withheld {
        &self.withheld
    }

    pub(crate) fn correlations(&self) -> &Correlations {
        &self.correlations
    }

    pub(crate) fn push(&self, queued: QueuedMessage) {
        if self.sender.try_send(queued).is_err() {
            self.dropped.fetch_add(1, Ordering::Relaxed);
        }
    }

    pub(crate) fn dropped(&self) -> u64 {
        self.dropped.load(Ordering::Relaxed)
    }
}

/// A message in the queue.
pub(crate) struct QueuedMessage {
    pub(crate) direction: Direction,
    pub(crate) flow: Flow,
    pub(crate) octets: Bytes,
    pub(crate) at: Instant,
    /// The `Call-ID`, if the octets are a quality report and not SIP.
    pub(crate) report_of: Option<Box<[u8]>>,
}
