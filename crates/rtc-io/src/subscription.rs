use rtc::media_stream::MediaStreamTrack;
use rtc::rtp_transceiver::RTCRtpSenderId;
use rtc::rtp_transceiver::rtp_sender::{
    RTCRtpCodingParameters, RTCRtpEncodingParameters, RtpCodecKind,
};
use tandem_model::{ParticipantSid, TrackId};

use crate::connection::codec;
use crate::track::MediaPacket;

/// A track that the client receives, or will receive.
pub(crate) struct Subscription {
    pub(crate) publisher: ParticipantSid,
    pub(crate) track: TrackId,
    pub(crate) kind: RtpCodecKind,
    pub(crate) sent: Option<SentTrack>,
    pub(crate) is_ended: bool,
    /// The client wants no packets for now, as for a video that it does not show.
    pub(crate) is_paused: bool,
    /// Packets that were withheld. Later ones are renumbered, or the client would request these again.
    skipped: u16,
}

/// The place of a track in the session description.
pub(crate) struct SentTrack {
    pub(crate) sender: RTCRtpSenderId,
    pub(crate) mid: String,
    /// New for each subscription: clients that are built on libwebrtc stay silent if a section continues with the SSRC
    /// of an earlier track.
    pub(crate) ssrc: u32,
    pub(crate) payload_type: u8,
}

impl Subscription {
    pub(crate) fn new(publisher: ParticipantSid, track: TrackId, kind: RtpCodecKind) -> Self {
        Self {
            publisher,
            track,
            kind,
            sent: None,
            is_ended: false,
            is_paused: false,
            skipped: 0,
        }
    }

    /// The packet for the client, and its sender; `None` if it is withheld.
    pub(crate) fn rewrite(
        &mut self,
        packet: &MediaPacket,
        is_muted: bool,
    ) -> Option<(RTCRtpSenderId, rtc::rtp::Packet)> {
        let sent = self.sent.as_ref()?;
        if is_muted || self.is_paused {
            self.skipped = self.skipped.wrapping_add(1);
            return None;
        }
        let header = rtc::rtp::Header {
            version: 2,
            marker: packet.is_marked,
            payload_type: sent.payload_type,
            sequence_number: packet.sequence.wrapping_sub(self.skipped),
            timestamp: packet.timestamp,
            ssrc: sent.ssrc,
            ..Default::default()
        };
        let payload = packet.payload.clone();
        Some((sent.sender, rtc::rtp::Packet { header, payload }))
    }

    /// The track as the client sees it. Its stream names the publisher.
    pub(crate) fn media_track(&self, ssrc: u32) -> MediaStreamTrack {
        let track = self.track.as_str();
        media_track(
            format!("{}|{track}", self.publisher),
            track,
            self.kind,
            ssrc,
        )
    }
}

/// A track to send; `stream` and `track` are the parts of its `a=msid`.
pub(crate) fn media_track(
    stream: String,
    track: &str,
    kind: RtpCodecKind,
    ssrc: u32,
) -> MediaStreamTrack {
    let encoding = RTCRtpEncodingParameters {
        rtp_coding_parameters: RTCRtpCodingParameters {
            ssrc: Some(ssrc),
            ..Default::default()
        },
        codec: codec(kind).rtp_codec,
        ..Default::default()
    };
    MediaStreamTrack::new(
        stream,
        track.to_owned(),
        track.to_owned(),
        kind,
        vec![encoding],
    )
}
