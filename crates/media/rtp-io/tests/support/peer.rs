//! A peer whose packets a test sends and receives one by one.

use std::net::{SocketAddr, UdpSocket};

use tandem_rtp_io::{LegConfig, LegId, LegReport, Media, MediaEvent, Reservation};
use tandem_rtp_proto::sdp::AudioStream;
use tandem_rtp_proto::srtp::{MAX_OVERHEAD, Protector, Unprotector};
use tandem_rtp_proto::{Codec, RtpHeader, RtpPacket};
use tandem_test_kit::TIMEOUT;

use super::{Events, HOST};

/// A peer that follows the negotiated session. `ends` has the SRTP state, if the session is encrypted.
pub(crate) struct ScriptedStream {
    pub(crate) socket: UdpSocket,
    pub(crate) to: SocketAddr,
    pub(crate) header: RtpHeader,
    pub(crate) ends: Option<(Protector, Unprotector)>,
}

impl ScriptedStream {
    pub(crate) fn new(media: &Media) -> (Self, Reservation) {
        let socket = UdpSocket::bind((*HOST, 0)).expect("a socket");
        socket.set_read_timeout(Some(TIMEOUT)).expect("a socket");
        let reservation = media.reserve(*HOST, *HOST).expect("a port");
        let header = RtpHeader {
            marker: false,
            payload_type: 0,
            sequence: 1,
            timestamp: 160,
            ssrc: 7,
        };
        let to = reservation.address();
        let ends = None;
        let peer = Self {
            socket,
            to,
            header,
            ends,
        };
        (peer, reservation)
    }

    pub(crate) fn address(&self) -> SocketAddr {
        self.socket.local_addr().expect("an address")
    }

    /// Sends 20 ms. Returns the packet as sent.
    pub(crate) fn send_frame(&mut self) -> Vec<u8> {
        self.send_payload(&[0x55; Codec::FRAME_OCTETS])
    }

    /// Sends 20 ms with this payload. Returns the packet as sent.
    pub(crate) fn send_payload(&mut self, payload: &[u8; Codec::FRAME_OCTETS]) -> Vec<u8> {
        self.send(payload, 160)
    }

    /// Sends a payload that lasts `ticks` timestamp units. Returns the packet as sent.
    pub(crate) fn send(&mut self, payload: &[u8], ticks: u32) -> Vec<u8> {
        let plain = RtpHeader::OCTETS + payload.len();
        let mut packet = vec![0; plain + MAX_OVERHEAD];
        packet[RtpHeader::OCTETS..plain].copy_from_slice(payload);
        let head = packet.first_chunk_mut().expect("a header's room");
        self.header.write(head);
        self.header.sequence = self.header.sequence.wrapping_add(1);
        self.header.timestamp = self.header.timestamp.wrapping_add(ticks);
        let length = match &mut self.ends {
            None => plain,
            Some((protector, _)) => protector.protect(&mut packet, plain).expect("room"),
        };
        packet.truncate(length);
        self.socket.send_to(&packet, self.to).expect("sent");
        packet
    }

    /// Receives the next packet: header and payload.
    pub(crate) fn receive(&mut self) -> (RtpHeader, Vec<u8>) {
        let mut space = [0; 1500];
        let (mut length, _) = self.socket.recv_from(&mut space).expect("a packet");
        if let Some((_, unprotector)) = &mut self.ends {
            length = unprotector
                .unprotect(&mut space[..length])
                .expect("our key");
        }
        let packet = RtpPacket::parse(&space[..length]).expect("RTP");
        (packet.header, packet.payload.to_vec())
    }
}

pub(crate) fn opened(
    media: &Media,
    reservation: Reservation,
    stream: Option<AudioStream>,
    cookie: u64,
) -> LegId {
    let config = LegConfig {
        stream,
        signalling: tandem_rtp_proto::Signalling::admitted([192, 0, 2, 1].into()),
        media_timeout: None,
        detects_dtmf: Some(false),
        drops_audio_during_dtmf: false,
        cookie,
    };
    media.open(reservation, config)
}

pub(crate) fn closed(media: &Media, events: &Events, leg: LegId, cookie: u64) -> LegReport {
    media.close(leg);
    let is_closed =
        |event: &(u64, MediaEvent)| event.0 == cookie && matches!(event.1, MediaEvent::Closed(_));
    let MediaEvent::Closed(report) = events.wait(is_closed).1 else {
        panic!("the event is the report");
    };
    report
}
