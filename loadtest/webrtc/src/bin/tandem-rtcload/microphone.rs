//! The track that a participant publishes.

use std::time::Instant;

use anyhow::{Context as _, Result};
use bytes::Bytes;
use rtc::media_stream::MediaStreamTrack;
use rtc::peer_connection::RTCPeerConnection;
use rtc::rtp::{Header, Packet};
use rtc::rtp_transceiver::rtp_sender::{RTCRtpEncodingParameters, RtpCodecKind};
use rtc::rtp_transceiver::{RTCRtpSenderId, RTCRtpTransceiverDirection, RTCRtpTransceiverInit};
use rtc::sdp::extmap::AUDIO_LEVEL_URI;
use tandem_rtp_proto::Codec;

use crate::connection::rtp_codec;
use crate::speech::{Band, FRAMES};

pub const TRACK_ID: &str = "microphone";
/// The flag beside the level that marks speech (RFC 6464 §3).
const VOICE: u8 = 0x80;

pub struct Microphone {
    sender: RTCRtpSenderId,
    next_header: Header,
    is_stamped: bool,
    band: Band,
}

impl Microphone {
    /// Adds the first track to a connection. Stamps show the delay, but do not survive transcoding.
    pub fn add_to(peer: &mut RTCPeerConnection, is_stamped: bool) -> Result<Self> {
        let ssrc = rand::random();
        let mut encoding = RTCRtpEncodingParameters {
            codec: rtp_codec(Codec::Opus),
            ..Default::default()
        };
        encoding.rtp_coding_parameters.ssrc = Some(ssrc);
        let id = || TRACK_ID.to_owned();
        let track = MediaStreamTrack::new(id(), id(), id(), RtpCodecKind::Audio, vec![encoding]);
        let init = RTCRtpTransceiverInit {
            direction: RTCRtpTransceiverDirection::Sendonly,
            ..Default::default()
        };
        peer.add_transceiver_from_track(track, Some(init))?;
        Ok(Self {
            sender: peer.get_senders().next().context("no sender")?,
            next_header: Header {
                version: 2,
                payload_type: Codec::Opus.payload_type(),
                ssrc,
                ..Header::default()
            },
            is_stamped,
            band: Band::Full,
        })
    }

    /// Sends the band that the server's answer asks for.
    pub fn follow(&mut self, answer: &str) {
        self.band = Band::of_answer(answer);
    }

    /// Writes the next 20 ms of speech to the connection, and returns their index in [`FRAMES`].
    pub fn write_frame(&mut self, peer: &mut RTCPeerConnection) -> Result<usize> {
        let mut header = self.next_header.clone();
        self.next_header.sequence_number = header.sequence_number.wrapping_add(1);
        self.next_header.timestamp = header.timestamp.wrapping_add(960);
        let index = self.band.frame(header.sequence_number);
        let frame = &FRAMES[index];
        let payload = if self.is_stamped {
            frame.stamped_opus()
        } else {
            frame.opus.clone()
        };
        let mut sender = peer.rtp_sender(self.sender).context("no sender")?;
        let extensions = &sender.get_parameters().rtp_parameters.header_extensions;
        if let Some(level) = extensions.iter().find(|one| one.uri == AUDIO_LEVEL_URI) {
            let value = Bytes::copy_from_slice(&[VOICE | frame.level]);
            header.set_extension(level.id.try_into()?, value)?;
        }
        sender.write_rtp(Instant::now(), Packet { header, payload })?;
        Ok(index)
    }
}
