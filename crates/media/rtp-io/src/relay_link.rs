//! A call whose room is on another node has a *leg* (its audio) on the caller's gateway and one on the room's node.
//! Each of the two has a `RelayLink`, which sends packets and keep-alives to the other, and notices when the other
//! falls silent.

use std::sync::Arc;
use std::time::{Duration, Instant};

use tandem_rtp_proto::{Codec, RtpHeader, RtpPacket};

use crate::MediaEvents;
use crate::relay::{
    Frame, KEEP_ALIVE_INTERVAL, Kind, MAX_PAYLOAD_LEN, MediaFormat, RELAY_TIMEOUT, RelayEnd,
};

/// Connects a leg to another node that relays its audio, or to a WebRTC participant's track.
pub(crate) struct RelayLink {
    /// The other node that handles the call. `None` for a track of a WebRTC participant, which does not play the mix.
    end: Option<RelayEnd>,
    /// Receives the events of this leg instead of the engine's receiver.
    pub(crate) events: Option<Arc<dyn MediaEvents>>,
    received_at: Instant,
    sent_at: Instant,
    is_lost: bool,
    /// Frames of a signal that have been sent in place of the caller's audio.
    signal_frames: u32,
    /// Subtracted from the caller's sequence numbers, so that the relayed ones have no gap and no duplicate. It grows
    /// with each DTMF packet, which is not relayed, and falls with each packet that is split in two. It wraps.
    withheld: u16,
}

impl RelayLink {
    pub(crate) fn new(
        end: Option<RelayEnd>,
        events: Option<Arc<dyn MediaEvents>>,
        now: Instant,
    ) -> Self {
        Self {
            end,
            events,
            received_at: now,
            sent_at: now,
            is_lost: false,
            signal_frames: 0,
            withheld: 0,
        }
    }

    /// Notes that the other node has sent something.
    pub(crate) fn mark_received(&mut self, now: Instant) {
        self.received_at = now;
    }

    /// The time since the other node sent something.
    pub(crate) fn silence(&self, now: Instant) -> Duration {
        now.saturating_duration_since(self.received_at)
    }

    /// Notes a packet of the caller that is not relayed, so that the room's node does not take it for lost.
    pub(crate) fn withhold(&mut self) {
        self.withheld = self.withheld.wrapping_add(1);
    }

    /// Relays a packet of the caller unchanged: the jitter buffer is on the room's node.
    pub(crate) fn relay_packet(
        &mut self,
        format: MediaFormat,
        kind: Kind,
        packet: &RtpPacket<'_>,
        now: Instant,
    ) {
        self.sent_at = now;
        let mut frame = Frame {
            kind,
            sequence: packet.header.sequence.wrapping_sub(self.withheld),
            ..frame(format, packet.header)
        };
        let mut payload = packet.payload;
        // G.711 and G.722 of more than 175 ms would not fit into a datagram.
        if payload.len() > MAX_PAYLOAD_LEN && format.codec != Codec::Opus {
            let (first, second) = payload.split_at(payload.len() / 2);
            self.send(&frame, first);
            self.withheld = self.withheld.wrapping_sub(1);
            frame.sequence = frame.sequence.wrapping_add(1);
            frame.timestamp = frame.timestamp.wrapping_add(first.len() as u32);
            payload = second;
        }
        self.send(&frame, payload);
    }

    /// Relays 20 ms of a signal for the room, such as ringback, as a stream of its own that ends before the caller's
    /// begins.
    pub(crate) fn relay_signal(&mut self, format: MediaFormat, payload: &[u8], now: Instant) {
        self.sent_at = now;
        self.signal_frames += 1;
        let header = RtpHeader {
            sequence: self.signal_frames as u16,
            timestamp: self
                .signal_frames
                .wrapping_mul(format.codec.frame_ticks().into()),
            ..EMPTY_HEADER
        };
        self.send(&frame(format, header), payload);
    }

    /// Sends a packet of the room to the caller's gateway. An empty payload means 20 ms of silence.
    pub(crate) fn send_packet(&mut self, format: MediaFormat, header: RtpHeader, payload: &[u8]) {
        self.send(&frame(format, header), payload);
    }

    /// Whether the other end plays the room's mix.
    pub(crate) fn plays_mix(&self) -> bool {
        self.end.is_some()
    }

    fn send(&mut self, frame: &Frame, payload: &[u8]) {
        if let Some(end) = &mut self.end {
            end.send(frame, payload);
        }
    }

    /// Sends a keep-alive if one is due. Returns `true` once, when the other node has timed out.
    pub(crate) fn tick(&mut self, format: MediaFormat, now: Instant) -> bool {
        // The connection of a WebRTC participant has its own timeouts.
        if !self.plays_mix() {
            return false;
        }
        if now.saturating_duration_since(self.sent_at) >= KEEP_ALIVE_INTERVAL {
            self.sent_at = now;
            let keep_alive = Frame {
                kind: Kind::KeepAlive,
                ..frame(format, EMPTY_HEADER)
            };
            self.send(&keep_alive, &[]);
        }
        let is_lost = self.silence(now) >= RELAY_TIMEOUT;
        is_lost && !std::mem::replace(&mut self.is_lost, is_lost)
    }
}

impl Frame {
    /// The caller's packet as its gateway received it.
    pub(crate) fn packet(&self) -> RtpPacket<'_> {
        let header = RtpHeader {
            marker: false,
            payload_type: self.format.codec.payload_type(),
            sequence: self.sequence,
            timestamp: self.timestamp,
            ssrc: self.ssrc,
        };
        RtpPacket {
            header,
            payload: &self.payload,
        }
    }
}

const EMPTY_HEADER: RtpHeader = RtpHeader {
    marker: false,
    payload_type: 0,
    sequence: 0,
    timestamp: 0,
    ssrc: 0,
};

/// A frame without its payload.
fn frame(format: MediaFormat, header: RtpHeader) -> Frame {
    Frame {
        format,
        kind: Kind::Audio,
        sequence: header.sequence,
        timestamp: header.timestamp,
        ssrc: header.ssrc,
        payload: Vec::new(),
    }
}
