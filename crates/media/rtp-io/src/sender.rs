//! Makes the RTP stream for one peer: numbers the packets, regroups frames of 20 ms into the peer's packet time, and
//! encrypts. Audio comes in two ways: `send` takes the next frame of this node, and `forward` takes a finished packet
//! from the node of the call's room. *Ticks* are units of the RTP timestamp.

use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Instant;

use tandem_rtp_proto::sdp::AudioStream;
use tandem_rtp_proto::srtp::{MAX_OVERHEAD, Protector};
use tandem_rtp_proto::{Codec, DtmfEvent, OpusFrames, RtpHeader, RtpPacket, opus_ms};

use crate::batch::SendBatch;
use crate::relay::MediaFormat;
use crate::relay_link::RelayLink;
use crate::rtp_socket::RtpSocket;

/// Octets of the longest payload, 60 ms.
const MAX_PAYLOAD_LEN: usize = OpusFrames::longest(3 * Codec::FRAME_OCTETS);
/// Octets of the longest packet, including SRTP.
const MAX_SENT_LEN: usize = RtpHeader::OCTETS + MAX_PAYLOAD_LEN + MAX_OVERHEAD;
/// Octets, and timestamp units, in a millisecond for all codecs except Opus.
const UNITS_PER_MS: usize = Codec::FRAME_OCTETS / 20;

/// The destination of packets.
pub(crate) enum Destination<'a> {
    /// The peer, optionally with SRTP.
    Peer {
        socket: &'a Arc<RtpSocket>,
        /// Without a batch, packets are sent at once.
        batch: Option<&'a SendBatch>,
        peer: SocketAddr,
        protector: Option<&'a mut Protector>,
        /// Receives a copy of the audio.
        tap: Option<&'a mut dyn PacketTap>,
    },
    /// The node that the peer is connected to.
    Node(&'a mut RelayLink),
}

/// Receives a copy of each audio packet of a stream, before it is encrypted.
pub(crate) trait PacketTap {
    fn push(&mut self, codec: Codec, packet: &RtpPacket<'_>, now: Instant);
}

/// The RTP stream to one peer.
pub(crate) struct RtpSender {
    header: RtpHeader,
    codec: Codec,
    /// Packet time in milliseconds: a multiple of 10 up to 60.
    ms: u8,
    /// Timestamp units of telephone events in 20 ms.
    event_ticks: u16,
    /// Audio for the next packet, if packets do not have 20 ms. It begins at the timestamp in `header`.
    pending: Pending,
    is_silent: bool,
    /// The timestamp at which the current key was pressed.
    pressed_at: u32,
    /// Differences between our sequence numbers and timestamps and those of the other node.
    offsets: Option<(u16, u32)>,
    pub(crate) packets: u64,
    /// Octets of the payloads sent.
    pub(crate) octets: u64,
}

/// Audio that does not fill a packet yet.
enum Pending {
    /// For codecs whose payloads can be split at any octet.
    Octets(Vec<u8>),
    Opus(Box<OpusFrames>),
}

impl Pending {
    fn of(codec: Codec) -> Self {
        match codec {
            Codec::Opus => Self::Opus(Box::default()),
            Codec::G722 | Codec::Pcmu | Codec::Pcma => Self::Octets(Vec::new()),
        }
    }

    /// The duration in timestamp units.
    fn ticks(&self) -> usize {
        match self {
            Self::Octets(octets) => octets.len(),
            Self::Opus(frames) => ticks_of(frames.ms()),
        }
    }
}

impl RtpSender {
    pub(crate) fn new(stream: &AudioStream) -> Self {
        let header = RtpHeader {
            marker: true,
            payload_type: stream.sends.audio,
            // Starts in the lower half. Otherwise the sequence number could wrap around in packets that the peer misses
            // at the start, and SRTP could not recover from that (RFC 3711 §3.3.1).
            sequence: rand::random_range(..=u16::MAX / 2),
            timestamp: rand::random(),
            ssrc: rand::random(),
        };
        Self {
            header,
            codec: stream.codec,
            ms: stream.ptime_ms,
            event_ticks: stream.events_clock / 50,
            pending: Pending::of(stream.codec),
            is_silent: true,
            pressed_at: 0,
            offsets: None,
            packets: 0,
            octets: 0,
        }
    }

    pub(crate) fn ssrc(&self) -> u32 {
        self.header.ssrc
    }

    pub(crate) fn timestamp(&self) -> u32 {
        self.header.timestamp
    }

    /// Whether audio waits for the rest of its packet.
    pub(crate) fn has_pending(&self) -> bool {
        self.pending.ticks() > 0
    }

    pub(crate) fn change(&mut self, stream: &AudioStream) {
        if stream.codec != self.codec {
            self.drop_pending();
            self.pending = Pending::of(stream.codec);
        }
        self.codec = stream.codec;
        self.header.payload_type = stream.sends.audio;
        self.ms = stream.ptime_ms;
        self.event_ticks = stream.events_clock / 50;
    }

    /// Sends 20 ms. `None` sends constant silence, without encoding.
    pub(crate) fn send(&mut self, mut to: Destination<'_>, payload: Option<&[u8]>) {
        self.offsets = None;
        // The marker begins a talkspurt (RFC 3551 §4.1).
        self.header.marker |= self.is_silent && payload.is_some();
        self.is_silent = payload.is_none();
        let frame = payload.unwrap_or(silence(self.codec, self.ms));
        // The usual case: a frame is a packet, and nothing has to be collected.
        if self.ms == 20 && self.pending.ticks() == 0 {
            let has_payload = payload.is_some() || matches!(to, Destination::Peer { .. });
            // Between nodes, an empty payload represents silence.
            let frame = if has_payload { frame } else { &[] };
            return self.write(&mut to, frame, self.codec.frame_ticks().into());
        }
        match std::mem::replace(&mut self.pending, Pending::Octets(Vec::new())) {
            Pending::Octets(pending) => self.pending = self.send_octets(&mut to, pending, frame),
            Pending::Opus(pending) => self.pending = self.send_opus(&mut to, pending, frame),
        }
    }

    /// Sends all packets that these 20 ms complete. Returns the rest.
    fn send_octets(
        &mut self,
        to: &mut Destination<'_>,
        mut pending: Vec<u8>,
        frame: &[u8],
    ) -> Pending {
        pending.extend(frame);
        let mut packets = pending.chunks_exact(usize::from(self.ms) * UNITS_PER_MS);
        for payload in &mut packets {
            self.write(to, payload, payload.len());
        }
        let rest = packets.remainder().len();
        pending.drain(..pending.len() - rest);
        Pending::Octets(pending)
    }

    /// Like `send_octets`, for Opus. Frames of different configurations cannot share a packet, so the previous packet
    /// may be shorter.
    fn send_opus(
        &mut self,
        to: &mut Destination<'_>,
        mut pending: Box<OpusFrames>,
        frame: &[u8],
    ) -> Pending {
        let ticks = ticks_of(opus_ms(frame).unwrap_or(20));
        // An encoder may return less than 20 ms; the rest is a gap.
        let gap = usize::from(self.codec.frame_ticks()).saturating_sub(ticks);
        if gap > 0 || !pending.add(frame) {
            self.send_frames(to, &mut pending, 0);
            pending.clear();
            self.advance_timestamp(gap);
            if !pending.add(frame) {
                self.write(to, frame, ticks);
                return Pending::Opus(pending);
            }
        }
        self.send_frames(to, &mut pending, self.ms.into());
        Pending::Opus(pending)
    }

    /// Sends packets until less than `least_ms` is left.
    fn send_frames(&mut self, to: &mut Destination<'_>, pending: &mut OpusFrames, least_ms: u16) {
        let mut payload = [0; MAX_PAYLOAD_LEN];
        while pending.ms() >= least_ms.max(1) {
            let Some((length, ms)) = pending.take(self.ms.into(), &mut payload) else {
                return;
            };
            self.write(to, &payload[..length], ticks_of(ms));
        }
    }

    /// Sends a packet that another node has numbered, and preserves gaps and order. An empty payload means 20 ms of
    /// silence.
    pub(crate) fn forward(
        &mut self,
        mut to: Destination<'_>,
        sequence: u16,
        timestamp: u32,
        payload: &[u8],
    ) {
        let audio = self.ticks(payload).map(|ticks| (payload, ticks));
        let is_silent = audio.is_none();
        let silence = (silence(self.codec, 20), self.codec.frame_ticks().into());
        let (payload, ticks) = audio.unwrap_or(silence);
        self.drop_pending();
        let next_sequence = self.header.sequence;
        let next_timestamp = self.header.timestamp;
        let (sequence_offset, timestamp_offset) = *self.offsets.get_or_insert((
            next_sequence.wrapping_sub(sequence),
            next_timestamp.wrapping_sub(timestamp),
        ));
        self.header.sequence = sequence.wrapping_add(sequence_offset);
        self.header.timestamp = timestamp.wrapping_add(timestamp_offset);
        self.header.marker = self.is_silent && !is_silent;
        self.is_silent = is_silent;
        self.write(&mut to, payload, ticks);
        if self.header.sequence.wrapping_sub(next_sequence) > u16::MAX / 2 {
            // The packet arrived out of order, so the next one follows the newest instead.
            self.header.sequence = next_sequence;
            self.header.timestamp = next_timestamp;
        }
    }

    /// The duration of a payload from another node, in timestamp units; `None` unless it has 10 to 60 ms.
    fn ticks(&self, payload: &[u8]) -> Option<usize> {
        let octets = payload.len();
        match self.codec {
            Codec::Opus => {
                let ms = opus_ms(payload)?;
                (ms <= 60 && octets <= MAX_PAYLOAD_LEN).then(|| ticks_of(ms))
            }
            Codec::G722 | Codec::Pcmu | Codec::Pcma => {
                let tens = octets.is_multiple_of(10 * UNITS_PER_MS);
                (tens && (10 * UNITS_PER_MS..=60 * UNITS_PER_MS).contains(&octets))
                    .then_some(octets)
            }
        }
    }

    /// Sends a telephone event. It has its own sequence number, and the timestamp at which the key was pressed.
    pub(crate) fn event(&mut self, mut to: Destination<'_>, payload_type: u8, event: &DtmfEvent) {
        if event.is_first {
            self.drop_pending();
            self.pressed_at = self.header.timestamp;
        }
        self.offsets = None;
        // Events and audio share the SSRC and the sequence numbers (RFC 4733 §2.1), so only the sequence number is
        // carried over.
        let audio = self.header;
        self.header = RtpHeader {
            marker: event.is_first,
            payload_type,
            timestamp: self.pressed_at,
            ..audio
        };
        self.write(&mut to, &event.payload(self.event_ticks), 0);
        self.header = RtpHeader {
            sequence: self.header.sequence,
            ..audio
        };
    }

    /// Sends a packet and advances the timestamp by `ticks`.
    fn write(&mut self, to: &mut Destination<'_>, payload: &[u8], ticks: usize) {
        let is_sent = match to {
            Destination::Node(relay) => {
                let format = MediaFormat {
                    codec: self.codec,
                    packet_ms: self.ms,
                };
                relay.send_packet(format, self.header, payload);
                true
            }
            Destination::Peer {
                socket,
                batch,
                peer,
                protector,
                tap,
            } => {
                // Only telephone events take no time.
                if let Some(tap) = tap.as_mut().filter(|_| ticks > 0) {
                    let header = self.header;
                    tap.push(self.codec, &RtpPacket { header, payload }, Instant::now());
                }
                self.write_to_peer(socket, *batch, *peer, protector.as_deref_mut(), payload)
            }
        };
        self.header.marker = false;
        self.advance(ticks);
        if is_sent {
            self.packets += 1;
            self.octets += payload.len() as u64;
        }
    }

    /// Returns whether the batch or the kernel accepted the packet. Others are lost; a peer that is gone times out.
    fn write_to_peer(
        &self,
        socket: &Arc<RtpSocket>,
        batch: Option<&SendBatch>,
        peer: SocketAddr,
        protector: Option<&mut Protector>,
        payload: &[u8],
    ) -> bool {
        let mut packet = [0; MAX_SENT_LEN];
        let (head, body) = packet.split_at_mut(RtpHeader::OCTETS);
        self.header
            .write(head.first_chunk_mut().expect("the header's part"));
        body[..payload.len()].copy_from_slice(payload);
        let length = RtpHeader::OCTETS + payload.len();
        let length = match protector {
            None => Some(length),
            Some(protector) => protector.protect(&mut packet, length),
        };
        // The address is still unknown. The kernel would send the packet to the loopback interface.
        let length = length.filter(|_| !peer.ip().is_unspecified());
        length.is_some_and(|length| match batch {
            Some(batch) => {
                batch.push(socket, &packet[..length], peer);
                true
            }
            None => socket.udp.send_to(&packet[..length], peer).is_ok(),
        })
    }

    /// Advances by 20 ms without a packet.
    pub(crate) fn skip(&mut self) {
        self.drop_pending();
        self.advance_timestamp(self.codec.frame_ticks().into());
        self.is_silent = true;
        self.offsets = None;
    }

    /// Leaves a gap in the timestamps for a time without packets (RFC 3550 §5.1). Otherwise the peer would take all later
    /// packets for late.
    pub(crate) fn skip_time(&mut self, time: std::time::Duration) {
        let frames = usize::try_from(time.as_millis() / 20).unwrap_or(0);
        self.advance_timestamp(frames.saturating_mul(self.codec.frame_ticks().into()));
        self.is_silent = true;
    }

    /// The next forwarded packet continues this stream, whichever numbers it has.
    pub(crate) fn forget_source(&mut self) {
        self.offsets = None;
    }

    /// Discards audio that does not fill a packet.
    fn drop_pending(&mut self) {
        self.advance_timestamp(self.pending.ticks());
        match &mut self.pending {
            Pending::Octets(octets) => octets.clear(),
            Pending::Opus(frames) => frames.clear(),
        }
    }

    fn advance_timestamp(&mut self, ticks: usize) {
        let ticks = u32::try_from(ticks).unwrap_or(0);
        self.header.timestamp = self.header.timestamp.wrapping_add(ticks);
    }

    fn advance(&mut self, ticks: usize) {
        self.header.sequence = self.header.sequence.wrapping_add(1);
        self.advance_timestamp(ticks);
    }
}

/// Timestamp units of Opus.
fn ticks_of(ms: u16) -> usize {
    usize::from(Codec::Opus.frame_ticks()) / 20 * usize::from(ms)
}

/// 20 ms of silence, for packets of `ms` milliseconds.
pub(crate) fn silence(codec: Codec, ms: u8) -> &'static [u8] {
    match codec {
        // A full-band CELT frame without energy (RFC 6716 §4.3), or two frames of half the length.
        Codec::Opus if ms.is_multiple_of(20) => &[0xf8, 0xff, 0xfe],
        Codec::Opus => &[0xf3, 0x82, 2, 0xff, 0xfe, 0xff, 0xfe],
        Codec::Pcmu => &[0xff; Codec::FRAME_OCTETS],
        Codec::Pcma => &[0xd5; Codec::FRAME_OCTETS],
        Codec::G722 => &[0xfa; Codec::FRAME_OCTETS],
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn initial_sequence_number_is_in_the_lower_half() {
        let nobody = SocketAddr::from(([192, 0, 2, 1], 9));
        for _ in 0..200 {
            let sender = RtpSender::new(&AudioStream::plain(Codec::Pcmu, nobody));
            let sequence = sender.header.sequence;
            assert!(sequence < 0x8000, "{sequence}");
        }
    }
}
