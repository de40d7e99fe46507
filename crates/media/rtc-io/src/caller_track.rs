//! A *caller* is a participant on the phone. WebRTC clients get its audio in the phone's codec if they can, and
//! otherwise as an *Opus copy*. The media thread encodes copies only while the WebRTC thread keeps requesting them.

use std::sync::Arc;
use std::sync::atomic::{AtomicU8, Ordering};

use tandem_model::TrackId;
use tandem_rtp_io::Codec;

/// The caller's packets for which copies are still made after the last request. It bridges a time in which the WebRTC
/// thread is late.
const COPIES_PER_REQUEST: u8 = 50;

/// A caller's track, and whether its subscribers need Opus copies.
///
/// The need is stated again with each packet that a subscriber cannot use, and lapses by itself. So no change of a
/// subscription, a connection or a link has to remember it.
pub(crate) struct CallerTrack {
    pub(crate) id: TrackId,
    copies_left: AtomicU8,
}

impl CallerTrack {
    pub(crate) fn new(id: TrackId) -> Arc<Self> {
        Arc::new(Self {
            id,
            copies_left: AtomicU8::new(0),
        })
    }

    pub(crate) fn request_copies(&self) {
        self.copies_left
            .store(COPIES_PER_REQUEST, Ordering::Relaxed);
    }

    /// Counts a packet in the caller's own codec.
    pub(crate) fn count_original(&self) {
        let count = |left: u8| left.checked_sub(1);
        // It fails at 0, where it is meant to stay.
        let _ = self
            .copies_left
            .fetch_update(Ordering::Relaxed, Ordering::Relaxed, count);
    }

    pub(crate) fn needs_opus(&self, original: Codec) -> bool {
        original != Codec::Opus && self.copies_left.load(Ordering::Relaxed) > 0
    }
}
