//! Checks the peer's packets, and passes their audio to the jitter buffer or to the room's node.
//!
//! `receive` checks in this order: the protocol, the peer of the port's former call, keep-alives, SRTP, the RTP header,
//! the payload type, and the source address. The *latch* decides which source is the peer's (symmetric RTP). `take`
//! then handles the valid packet.

use std::net::SocketAddr;
use std::ops::ControlFlow;
use std::time::Instant;

use tandem_rtp_proto::{
    AudioLevel, COMFORT_NOISE, Codec, Latched, RtpHeader, RtpPacket, audio_level,
};

use super::{Leg, NOT_AGREED, Peer, Received, Route};
use crate::dropped::DropReason;
use crate::reception::Reception;
use crate::relay;
use crate::stream::TapSide;

/// The kind of a packet, by its payload type.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Kind {
    Audio,
    /// A telephone event (RFC 4733).
    Event,
    /// Comfort noise (RFC 3389).
    Noise,
}

/// Which of the peer's packets are played or reported.
pub(super) struct Receiving {
    /// Nobody hears the peer.
    is_muted: bool,
    /// The peer hears early media, but is not heard itself before the answer.
    awaits_answer: bool,
    /// The audio that arrives now has waited during a pause of this node, and is dropped.
    has_backlog: bool,
    /// See [`LegConfig::detects_dtmf`](crate::LegConfig::detects_dtmf).
    detects_dtmf: Option<bool>,
    /// The last payload type reported as not negotiated.
    other_payload_type: Option<u8>,
}

impl Receiving {
    pub(super) fn new(detects_dtmf: Option<bool>) -> Self {
        Self {
            is_muted: false,
            awaits_answer: false,
            has_backlog: false,
            detects_dtmf,
            other_payload_type: None,
        }
    }

    pub(super) fn is_muted(&self) -> bool {
        self.is_muted
    }

    pub(super) fn set_muted(&mut self, is_muted: bool) {
        self.is_muted = is_muted;
    }

    pub(super) fn set_awaits_answer(&mut self, awaits_answer: bool) {
        self.awaits_answer = awaits_answer;
    }

    pub(super) fn has_backlog(&self) -> bool {
        self.has_backlog
    }

    pub(super) fn set_backlog(&mut self, has_backlog: bool) {
        self.has_backlog = has_backlog;
    }

    /// Notes a payload type that was not negotiated, and returns whether it differs from the last such one.
    fn note_payload_type(&mut self, number: u8) -> bool {
        self.other_payload_type.replace(number) != Some(number)
    }

    /// After a new session description, the same wrong payload type is reported again.
    pub(super) fn forget_payload_type(&mut self) {
        self.other_payload_type = None;
    }
}

/// RTP from the peer.
impl Leg {
    /// Handles a datagram from the RTP port. `is_punctual` says whether `now` is close to its time of arrival.
    pub(crate) fn receive(
        &mut self,
        octets: &mut [u8],
        source: SocketAddr,
        now: Instant,
        is_punctual: bool,
    ) -> Received {
        let source = match self.demultiplex(octets, source, now) {
            ControlFlow::Continue(source) => source,
            ControlFlow::Break(received) => return received,
        };
        if self.stream == NOT_AGREED {
            return Received::Dropped(DropReason::NotAgreed);
        }
        // When ports are scarce, a port is used again before its quarantine is over. The peer of the former call may
        // still be sending.
        if source != self.peer_address()
            && let Peer::Phone(sockets) = &self.peer
            && sockets.rtp().is_former_peer(source, now)
        {
            return Received::Dropped(DropReason::AfterEnd);
        }
        if octets.first().is_none_or(|first| first >> 6 != 2) {
            // Empty datagrams and STUN messages keep a NAT binding alive (RFC 6263 §4.1, §4.4).
            self.notice(source, now);
            return Received::KeepAlive;
        }
        let mut length = octets.len();
        if let Some(secure) = &mut self.secure {
            let Some(Ok(opened)) = secure.srtp().map(|srtp| srtp.unprotector.unprotect(octets))
            else {
                self.stats.refused += 1;
                return Received::Dropped(DropReason::Unauthenticated);
            };
            length = opened;
        }
        let Ok(mut packet) = RtpPacket::parse(&octets[..length]) else {
            return Received::Dropped(DropReason::Malformed);
        };
        let header = packet.header;
        let Some(kind) = self.kind(header.payload_type) else {
            let is_peer = self.latch.may_be_peer(source);
            self.notice(source, now);
            self.stats.unplayable += 1;
            let number = header.payload_type;
            // Each payload type is reported once, and only for the peer, so that strangers cannot flood the call with
            // events.
            return if is_peer && self.receiving.note_payload_type(number) {
                Received::OtherPayloadType(number)
            } else {
                Received::Dropped(DropReason::PayloadType)
            };
        };
        match self.judge(source, header, now) {
            Latched::Peer => {}
            Latched::Candidate | Latched::Replaced => {
                return Received::Dropped(DropReason::UnprovenSource);
            }
            Latched::Foreign => {
                self.stats.foreign += 1;
                return match self.stats.foreign {
                    1 => Received::FirstForeign,
                    _ => Received::Dropped(DropReason::ForeignSource),
                };
            }
        }
        self.clock.mark_rtp(now);
        let extension = self.stream.level_extension;
        let level = extension.and_then(|number| audio_level(&octets[..length], number));
        let received = self.take(&mut packet, kind, level, now, is_punctual);
        if kind == Kind::Audio && received == Received::Audio && !self.receiving.has_backlog {
            self.forward_to_track(&packet, now);
        } else {
            self.withhold_from_track();
        }
        received
    }

    /// Verifies the source of a packet. A shared port learns each new source and SSRC.
    fn judge(&mut self, source: SocketAddr, header: RtpHeader, now: Instant) -> Latched {
        let stream = Some((source, header.ssrc));
        let is_known = self.latch.locked_stream() == stream;
        let judged = self
            .latch
            .judge_at(source, header.sequence, header.ssrc, now);
        if !is_known
            && self.latch.locked_stream() == stream
            && let Some(claim) = self.claim()
        {
            claim
                .port
                .directory()
                .verify(self.id, source, header.ssrc, now);
        }
        judged
    }

    /// The kind of a payload type. Comfort noise is recognized by its static number, even if it was not negotiated.
    ///
    /// A peer must use the numbers of our offer (RFC 3264 §6.1). Some use those of their answer instead, which are
    /// accepted unless they conflict with ours.
    fn kind(&self, payload_type: u8) -> Option<Kind> {
        let receives = self.stream.receives;
        let sends = self.stream.sends;
        match payload_type {
            number if number == receives.audio => Some(Kind::Audio),
            number if Some(number) == receives.dtmf => Some(Kind::Event),
            number if number == sends.audio => Some(Kind::Audio),
            number if Some(number) == sends.dtmf => Some(Kind::Event),
            COMFORT_NOISE if self.stream.codec != Codec::Opus => Some(Kind::Noise),
            _ => None,
        }
    }

    /// Handles a valid packet of the peer and its audio level, if it states one.
    fn take(
        &mut self,
        packet: &mut RtpPacket<'_>,
        kind: Kind,
        level: Option<AudioLevel>,
        now: Instant,
        is_punctual: bool,
    ) -> Received {
        let format = self.format();
        self.stats.packets_in += 1;
        self.stats.octets_in += packet.payload.len() as u64;
        let reception = self
            .reception
            .get_or_insert_with(|| Box::new(Reception::new(self.stream.codec, packet, now)));
        self.stats.lost_before += reception.count(packet, now);
        self.detectors
            .follow_sensitive_tail(kind == Kind::Event, now);
        if kind == Kind::Event {
            // A key replaces the audio, so frames concealed during it are not counted as a gap.
            self.stats.pending_concealed = 0;
            if let Route::Relayed(relay) = &mut self.route {
                relay.withhold();
            }
            let digit = reception.dtmf.receive(&packet.header, packet.payload);
            self.stats.digits += u64::from(digit.is_some());
            return digit.map_or(Received::Audio, Received::Digit);
        }
        if kind == Kind::Audio {
            reception.correct(packet, now);
            // The peer's description decides. Our own offer always has telephone events.
            let lacks_events = self.stream.sends.dtmf.is_none();
            // Not before the first packet, so that a call without media needs no memory for it.
            let detects_dtmf = self.receiving.detects_dtmf.unwrap_or(lacks_events);
            self.detectors.set_dtmf(detects_dtmf, self.stream.codec);
            // Also while the peer is muted, because an application may wait for the beep before it listens.
            self.detectors.push(self.stream.codec, packet, now);
        }
        // Every way on which audio leaves this leg begins below.
        if self.detectors.is_sensitive() {
            if let Some(inband_dtmf) = self.detectors.dtmf().filter(|_| kind == Kind::Audio) {
                inband_dtmf.detect_in_packet(packet);
            }
            if let Route::Relayed(relay) = &mut self.route {
                relay.withhold();
            }
            return Received::NotReceiving;
        }
        let header = packet.header;
        if !self.is_open
            || self.receiving.awaits_answer
            || self.receiving.is_muted
            || !self.stream.direction.receives()
        {
            return Received::NotReceiving;
        }
        // After a pause of this node the packet has been counted, but playing it would only add delay.
        if self.receiving.has_backlog {
            return Received::Audio;
        }
        let relay = self.route.relay_mut();
        if kind == Kind::Noise {
            match relay {
                Some(relay) => relay.relay_packet(format, relay::Kind::Noise, packet, now),
                None => reception.receive_noise(header, packet.payload),
            }
            return Received::Audio;
        }
        if let Some(copies) = self.forks.side(TapSide::Received) {
            copies.push(self.stream.codec, packet, now);
        }
        // A peer that has put the call on hold sends music or announcements.
        if let Some(listener) = self.detectors.listener()
            && self.stream.direction.sends()
        {
            listener.push(self.stream.codec, packet, now);
        }
        if reception.resume(header) {
            self.stats.pending_concealed = 0;
        }
        if let Some(level) = level {
            reception.level.add(level.below);
        }
        let needs_frames = relay.is_none() || self.transcoder.recorders.has_leg_sink();
        if let Some(relay) = relay {
            if let Some(inband_dtmf) = self.detectors.dtmf() {
                inband_dtmf.detect_in_packet(packet);
            }
            relay.relay_packet(format, relay::Kind::Audio, packet, now);
        }
        if needs_frames {
            let jitter = &mut reception.jitter;
            // A packet that has waited for this thread says nothing about the network, and must not change the delay of
            // the buffer.
            if is_punctual {
                jitter.push(header.timestamp, packet.payload, now);
            } else {
                jitter.push_belated(header.timestamp, packet.payload, now);
            }
        }
        Received::Audio
    }

    /// The source of the peer's packets, or else its signalled address.
    pub(crate) fn peer_address(&self) -> SocketAddr {
        self.latch.target()
    }
}
