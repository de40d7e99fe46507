use std::time::Instant;

use bytes::Bytes;
use rtc::sdp::extmap::SDES_MID_URI;
use tandem_model::{ParticipantSid, TrackId};

use crate::TrackHeader;
use crate::filler::Filler;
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
    is_encrypted: bool,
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
    /// `None` from the track's first packet on.
    filler: Option<Filler>,
    /// Added to the track's numbers. Withheld packets must leave no gap, or the client would request them again.
    sequence_offset: u16,
    timestamp_offset: u32,
}

impl SentTrack {
    fn new(mid: &str, media: &Media, awaits_answer: bool, filler: Filler) -> Self {
        // The limits of the one-byte header (RFC 8285 §4.2), which every client reads.
        let fits = |number: &u8| (1..=14).contains(number) && (1..=16).contains(&mid.len());
        let number = media.extension(SDES_MID_URI).filter(fits);
        Self {
            mid: mid.to_owned(),
            ssrc: rand::random(),
            payload_type: media.payload_type,
            awaits_answer,
            mid_extension: number.map(|number| (number, mid.to_owned().into())),
            filler: Some(filler),
            sequence_offset: 0,
            timestamp_offset: 0,
        }
    }

    /// Lets the track's first packet follow those of the filler.
    fn end_filler(&mut self, first: &MediaPacket, now: Instant) {
        if let Some((sequence, timestamp)) = self
            .filler
            .take()
            .and_then(|filler| filler.continuation(now))
        {
            self.sequence_offset = sequence.wrapping_sub(first.sequence);
            self.timestamp_offset = timestamp.wrapping_sub(first.timestamp);
        }
    }

    fn packet(&self, packet: MediaPacket) -> Option<rtc::rtp::Packet> {
        let mut header = rtc::rtp::Header {
            version: 2,
            padding: packet.payload.is_empty(),
            marker: packet.is_marked,
            payload_type: self.payload_type,
            sequence_number: packet.sequence,
            timestamp: packet.timestamp,
            ssrc: self.ssrc,
            ..Default::default()
        };
        if let Some((number, mid)) = &self.mid_extension {
            header.set_extension(*number, mid.clone()).ok()?;
        }
        Some(rtc::rtp::Packet {
            header,
            payload: packet.payload,
        })
    }
}

impl Subscription {
    pub(crate) fn new(track: TrackHeader) -> Self {
        Self {
            publisher: track.publisher,
            track: track.id,
            kind: track.kind,
            sent: None,
            is_ended: false,
            is_paused: false,
            is_encrypted: track.is_encrypted,
        }
    }

    /// Gives the track a section of the description, and returns its SSRC there.
    pub(crate) fn place(&mut self, mid: &str, media: &Media, awaits_answer: bool) -> u32 {
        let filler = Filler::new(self.kind, self.is_encrypted);
        self.sent
            .insert(SentTrack::new(mid, media, awaits_answer, filler))
            .ssrc
    }

    /// The packet for the client; `None` if it is withheld.
    pub(crate) fn rewrite(
        &mut self,
        packet: &MediaPacket,
        is_muted: bool,
        now: Instant,
    ) -> Option<rtc::rtp::Packet> {
        let sent = self.sent.as_mut().filter(|sent| !sent.awaits_answer)?;
        if is_muted || self.is_paused {
            sent.sequence_offset = sent.sequence_offset.wrapping_sub(1);
            return None;
        }
        sent.end_filler(packet, now);
        sent.packet(MediaPacket {
            sequence: packet.sequence.wrapping_add(sent.sequence_offset),
            timestamp: packet.timestamp.wrapping_add(sent.timestamp_offset),
            ..packet.clone()
        })
    }

    /// The packet that is due because the track has sent none yet. Call it only while the client is connected.
    pub(crate) fn poll_filler(&mut self, now: Instant) -> Option<rtc::rtp::Packet> {
        let sent = self
            .sent
            .as_mut()
            .filter(|sent| !sent.awaits_answer && !self.is_ended)?;
        let packet = sent.filler.as_mut()?.poll_packet(now)?;
        sent.packet(packet)
    }

    /// The next instant at which [`Self::poll_filler`] must run.
    pub(crate) fn poll_timeout(&self) -> Option<Instant> {
        let sent = self.sent.as_ref().filter(|_| !self.is_ended)?;
        sent.filler.as_ref()?.poll_timeout()
    }
}
