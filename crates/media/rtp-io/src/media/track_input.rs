//! The tracks of WebRTC participants, as legs that are only heard.
//!
//! A *leg* is the audio of one participant on a media thread, and a *mix* is the legs of one room.

use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::Instant;

use tandem_rtp_proto::Codec;

use crate::command::Command;
use crate::event::IgnoredEvents;
use crate::relay::{Frame, Kind, MediaFormat, RelayedFrame, RelayedLeg};
use crate::track::TrackPacket;
use crate::{LegId, Media};

/// A leg with the track of a WebRTC participant. In a mix it is heard, but hears nothing. Dropping it closes the leg.
pub struct TrackInput {
    media: Media,
    leg: LegId,
}

impl TrackInput {
    /// The leg, to be added to a mix.
    #[must_use]
    pub fn leg(&self) -> LegId {
        self.leg
    }

    /// Queues a packet for the mix. It is dropped if the media thread is overloaded.
    pub fn push(&self, packet: &TrackPacket) {
        let frame = Frame {
            format: MediaFormat {
                codec: packet.codec,
                packet_ms: 20,
            },
            kind: Kind::Audio,
            sequence: packet.sequence,
            timestamp: packet.timestamp,
            ssrc: 0,
            payload: packet.payload.clone(),
        };
        let at = Instant::now();
        let command = Command::Relayed(self.leg, Box::new(RelayedFrame { frame, at }));
        self.media.deliver_lazily(self.leg, command);
    }

    /// Wakes the media thread for the queued packets. Without that, they wait for up to 20 ms.
    pub fn flush(&self) {
        self.media.wake(self.leg);
    }
}

impl Drop for TrackInput {
    fn drop(&mut self) {
        self.media.close(self.leg);
        self.media.counters().tracks.fetch_sub(1, Ordering::Relaxed);
    }
}

impl Media {
    /// Opens a leg for a track.
    #[must_use]
    pub fn open_track(&self) -> TrackInput {
        let leg = self.next_leg();
        let opened = RelayedLeg {
            end: None,
            codec: Codec::Opus,
            cookie: 0,
            // Signalling follows the WebRTC connection instead.
            events: Arc::new(IgnoredEvents),
        };
        self.open_relayed(leg, Box::new(opened));
        let counters = self.counters();
        counters.tracks.fetch_add(1, Ordering::Relaxed);
        counters.opened_tracks.fetch_add(1, Ordering::Relaxed);
        TrackInput {
            media: self.clone(),
            leg,
        }
    }
}
