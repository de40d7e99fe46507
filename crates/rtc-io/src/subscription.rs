use bytes::Bytes;
use rtc::sdp::extmap::SDES_MID_URI;
use tandem_model::{ParticipantSid, TrackId};

use crate::media::{Media, MediaKind};
use crate::track::MediaPacket;

/// A track that the client receives, or will receive.
pub(crate) struct Subscription {
    pub(crate) publisher: ParticipantSid,
    pub(crate) track: TrackId,
    pub(crate) kind: MediaKind,
    pub(crate) sent: Option<SentTrack>,
    pub(crate) is_ended: bool,
    /// The client wants no packets for now, as for a video that it does not show.
    pub(crate) is_paused: bool,
    /// Packets that were withheld. Later ones are renumbered, or the client would request these again.
    skipped: u16,
}

/// The place of a track in the session description.
pub(crate) struct SentTrack {
    pub(crate) mid: String,
    /// New for each subscription: clients that are built on libwebrtc stay silent if a section continues with the SSRC
    /// of an earlier track.
    pub(crate) ssrc: u32,
    pub(crate) payload_type: u8,
    /// The client has not yet answered the offer of this section, so no packet is sent. libwebrtc would assign an unknown
    /// SSRC to another section with the same payload type, and might keep it there.
    pub(crate) awaits_answer: bool,
    /// The number and value of the header extension that names the section (RFC 9143 §15). Without it, Firefox assigns a
    /// packet that overtakes our answer to another section, and never plays the track.
    mid_extension: Option<(u8, Bytes)>,
}

impl SentTrack {
    pub(crate) fn new(mid: &str, media: &Media, awaits_answer: bool) -> Self {
        // The limits of the one-byte header (RFC 8285 §4.2), which every client reads.
        let fits = |number: &u8| (1..=14).contains(number) && (1..=16).contains(&mid.len());
        let number = media.extension(SDES_MID_URI).filter(fits);
        Self {
            mid: mid.to_owned(),
            ssrc: rand::random(),
            payload_type: media.payload_type,
            awaits_answer,
            mid_extension: number.map(|number| (number, mid.to_owned().into())),
        }
    }
}

impl Subscription {
    pub(crate) fn new(publisher: ParticipantSid, track: TrackId, kind: MediaKind) -> Self {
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

    /// The packet for the client; `None` if it is withheld.
    pub(crate) fn rewrite(
        &mut self,
        packet: &MediaPacket,
        is_muted: bool,
    ) -> Option<rtc::rtp::Packet> {
        let sent = self.sent.as_ref().filter(|sent| !sent.awaits_answer)?;
        if is_muted || self.is_paused {
            self.skipped = self.skipped.wrapping_add(1);
            return None;
        }
        let mut header = rtc::rtp::Header {
            version: 2,
            marker: packet.is_marked,
            payload_type: sent.payload_type,
            sequence_number: packet.sequence.wrapping_sub(self.skipped),
            timestamp: packet.timestamp,
            ssrc: sent.ssrc,
            ..Default::default()
        };
        if let Some((number, mid)) = &sent.mid_extension {
            header.set_extension(*number, mid.clone()).ok()?;
        }
        let payload = packet.payload.clone();
        Some(rtc::rtp::Packet { header, payload })
    }
}
