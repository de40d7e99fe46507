use std::sync::atomic::{AtomicU64, Ordering};

use crate::dropped::{DropReason, Dropped};
use crate::stats::StatsDelta;

/// Counters of the media engine since its start. A *leg* is the audio of one call, bot or WebRTC track.
#[derive(Default, Debug)]
pub struct Counters {
    /// RTP packets received.
    pub packets_in: AtomicU64,
    /// RTP packets sent.
    pub packets_out: AtomicU64,
    /// Frames generated in place of frames that were lost or too late.
    pub concealed: AtomicU64,
    /// Packets from sources that do not belong to the peer.
    pub foreign: AtomicU64,
    /// Packets that were not played, by reason.
    pub dropped: Dropped,
    /// Packets that arrived more than half a second after their leg was closed.
    pub after_end: AtomicU64,
    /// RTP packets of closed legs that did not arrive.
    pub lost: AtomicU64,
    /// Open legs.
    pub legs: AtomicU64,
    /// Open tracks of WebRTC clients.
    pub tracks: AtomicU64,
    /// Tracks of WebRTC clients that have been opened.
    pub opened_tracks: AtomicU64,
    /// How often a media thread was more than 20 ms late.
    pub stalls: AtomicU64,
    /// Microseconds that the media threads have worked.
    pub busy_us: AtomicU64,
}

impl Counters {
    /// Counts a packet that is not played.
    pub(crate) fn drop_one(&self, reason: DropReason) {
        self.dropped.add(reason, 1);
        if matches!(
            reason,
            DropReason::ForeignSource | DropReason::Unauthenticated
        ) {
            self.foreign.fetch_add(1, Ordering::Relaxed);
        }
    }

    pub(crate) fn add(&self, delta: StatsDelta) {
        self.packets_in
            .fetch_add(delta.packets_in, Ordering::Relaxed);
        self.packets_out
            .fetch_add(delta.packets_out, Ordering::Relaxed);
        self.concealed.fetch_add(delta.concealed, Ordering::Relaxed);
    }
}
