//! A call whose room is on another node has two *legs*. The leg on the caller's *gateway* has the RTP sockets, and
//! passes packets on in both directions without decoding them. The leg on the *room's node* has the jitter buffer, and
//! takes part in the mix. A relay *session* connects the two.

use std::sync::Arc;
use std::time::{Duration, Instant};

use tandem_rtp_proto::sdp::{AudioStream, OpusPreferences};

use super::{Leg, Peer, Route};
use crate::reception::Reception;
use crate::relay::{Frame, MediaFormat, RelayEnd, RelayedFrame};
use crate::relay_link::RelayLink;
use crate::stream::TapSide;
use crate::{MediaEvents, relay};

/// A longer time without a packet of the room is a gap in the caller's audio.
const MAX_PACKET_INTERVAL: Duration = Duration::from_millis(200);

/// Relaying between the caller's gateway and the room's node.
impl Leg {
    /// Relays over a new session, in place of an earlier one. On the caller's gateway, the first session needs a new
    /// route, which is returned so that the engine can take the leg out of its mix.
    #[must_use]
    pub(crate) fn attach(&mut self, end: RelayEnd, now: Instant) -> Option<Route> {
        let events = self.link_mut().and_then(|former| former.events.take());
        let link = Box::new(RelayLink::new(Some(end), events, now));
        self.sending.rtp.forget_source();
        match (&self.peer, &mut self.route) {
            (_, Route::Relayed(former)) => *former = link,
            (Peer::Phone(_) | Peer::Stream(_), _) => return Some(Route::Relayed(link)),
            // On the room's node, the leg has a new gateway and stays in its mix.
            (Peer::Remote(_) | Peer::Lost, _) => self.peer = Peer::Remote(link),
        }
        None
    }

    /// The link to the caller's gateway, or to the room's node. No leg has both.
    fn link_mut(&mut self) -> Option<&mut RelayLink> {
        match &mut self.peer {
            Peer::Remote(link) => Some(link),
            Peer::Phone(_) | Peer::Stream(_) | Peer::Lost => self.route.relay_mut(),
        }
    }

    /// On the caller's gateway: continues after the link to the room's node.
    pub(crate) fn detach(&mut self, former: &RelayLink, now: Instant) {
        let gap = former.silence(now);
        // The timestamps have stood still with the room's node. Without a gap, the peer would take all later packets
        // for late.
        if gap > MAX_PACKET_INTERVAL {
            self.sending.rtp.skip_time(gap);
        }
    }

    /// Continues after this process was paused, and drops received audio until `end_backlog`. The pause does not count
    /// as silence of the peer or of the other node.
    pub(crate) fn skip_pause(&mut self, pause: Duration, now: Instant) {
        self.receiving.set_backlog(true);
        self.sending.rtp.skip_time(pause);
        self.clock.skip_pause(pause, now);
        if let Some(link) = self.link_mut() {
            link.mark_received(now);
        }
    }

    /// Plays received audio again, after [`Self::skip_pause`].
    pub(crate) fn end_backlog(&mut self) {
        self.receiving.set_backlog(false);
    }

    /// The receiver of this leg's events, if that is not the engine's.
    pub(crate) fn own_events(&self) -> Option<&Arc<dyn MediaEvents>> {
        match (&self.peer, &self.route) {
            (Peer::Stream(ends), _) => Some(ends.events()),
            (Peer::Remote(link), _) | (Peer::Lost, Route::Relayed(link)) => link.events.as_ref(),
            (Peer::Phone(_) | Peer::Lost, _) => None,
        }
    }

    /// The codec and packet time that the caller accepts.
    pub(super) fn format(&self) -> MediaFormat {
        MediaFormat {
            codec: self.stream.codec,
            packet_ms: self.stream.ptime_ms,
        }
    }

    /// On the room's node: applies a change of the caller's codec or packet time.
    fn apply_format(&mut self, format: MediaFormat) {
        // Packets of 10, 30 or 50 ms cannot be made of frames of 20 ms.
        let opus = OpusPreferences {
            has_short_frames: !format.packet_ms.is_multiple_of(20),
            ..self.stream.opus
        };
        if !self.transcoder.is_for(format.codec, opus) {
            self.transcoder.change(format.codec, opus);
        }
        if let Some(reception) = &mut self.reception
            && format.codec != self.stream.codec
        {
            reception.change(format.codec);
        }
        self.stream = AudioStream {
            codec: format.codec,
            ptime_ms: format.packet_ms,
            opus,
            ..self.stream
        };
        self.sending.rtp.change(&self.stream);
    }

    /// Handles a frame from the other node: the caller's audio on the room's node, the room's audio on the caller's
    /// gateway.
    pub(crate) fn receive_relayed(&mut self, arrived: &RelayedFrame, now: Instant) {
        let Some(link) = self.link_mut() else { return };
        link.mark_received(now);
        if self.receiving.has_backlog() || !self.condition.admit_packet() {
            return;
        }
        match &mut self.peer {
            Peer::Phone(_) => self.forward_to_caller(&arrived.frame),
            Peer::Stream(ends) => ends.write_relayed(&arrived.frame, arrived.at),
            Peer::Remote(_) => self.receive_from_remote(arrived),
            Peer::Lost => {}
        }
    }

    /// On the room's node: handles a frame of a caller on another node, or of a track.
    fn receive_from_remote(&mut self, arrived: &RelayedFrame) {
        let frame = &arrived.frame;
        if frame.format != self.format() {
            self.apply_format(frame.format);
        }
        if frame.kind == relay::Kind::KeepAlive {
            return;
        }
        if self.receiving.is_muted() {
            return self.withhold_from_track();
        }
        let packet = frame.packet();
        if frame.kind == relay::Kind::Audio {
            self.forward_to_track(&packet, arrived.at);
        } else {
            self.withhold_from_track();
        }
        self.stats.packets_in += 1;
        self.stats.octets_in += packet.payload.len() as u64;
        let codec = self.stream.codec;
        let reception = self
            .reception
            .get_or_insert_with(|| Box::new(Reception::new(codec, &packet, arrived.at)));
        self.stats.lost_before += reception.count(&packet, arrived.at);
        if frame.kind == relay::Kind::Noise {
            return reception.receive_noise(packet.header, packet.payload);
        }
        if let Some(copies) = self.forks.side(TapSide::Received) {
            copies.push(codec, &packet, arrived.at);
        }
        if reception.resume(packet.header) {
            self.stats.pending_concealed = 0;
        }
        let jitter = &mut reception.jitter;
        jitter.push(packet.header.timestamp, packet.payload, arrived.at);
    }

    /// On the caller's gateway: sends the next 20 ms of a signal for the room, such as ringback, unless the peer's audio flows.
    pub(crate) fn relay_signal(&mut self, now: Instant) {
        let format = self.format();
        let has_audio = self.is_open && self.reception.is_some();
        if !has_audio
            && let Route::Relayed(relay) = &mut self.route
            && let Some(payload) = self.transcoder.encode_room_signal()
        {
            relay.relay_signal(format, &payload, now);
        }
    }

    /// Forwards a frame of the room to the caller. Prompts and keys have priority.
    fn forward_to_caller(&mut self, frame: &Frame) {
        let is_playable = frame.kind == relay::Kind::Audio
            && frame.format.codec == self.stream.codec
            && self.may_send();
        if !is_playable {
            return;
        }
        if self.hears_own_audio() {
            if self.awaits_sound() {
                self.note_room_audio(&frame.payload);
            }
            return;
        }
        self.note_room_audio(&frame.payload);
        self.send(|sender, to| sender.forward(to, frame.sequence, frame.timestamp, &frame.payload));
    }

    /// Sends a keep-alive with the caller's current codec if one is due. Returns `true` once, when the other node has
    /// timed out.
    pub(crate) fn tick_relay(&mut self, now: Instant) -> bool {
        let format = self.format();
        self.link_mut().is_some_and(|link| link.tick(format, now))
    }
}
