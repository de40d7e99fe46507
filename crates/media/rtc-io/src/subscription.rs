//! Sends one track to one client. A subscription first waits for a media section in the SDP, and then has a
//! `SentTrack`. Until the track's first packet, a `Filler` sends silence or padding. A track from a phone may arrive in
//! two *encodings*, the phone's codec and an Opus copy; the client gets one of them, as `CodecChoice` decides.

use std::time::Instant;

use bytes::Bytes;
use rtc::rtcp::reception_report::ReceptionReport;
use rtc::sdp::extmap::SDES_MID_URI;
use tandem_model::{ParticipantSid, TrackId};

use crate::TrackHeader;
use crate::codec_choice::{CodecChoice, Reception};
use crate::encoding::Encoding;
use crate::filler::Filler;
use crate::media::{Media, MediaKind};
use crate::numbering::Numbering;
use crate::track::MediaPacket;

/// A track that the client receives, or will receive.
pub(crate) struct Subscription {
    pub(crate) publisher: ParticipantSid,
    pub(crate) track: TrackId,
    pub(crate) kind: MediaKind,
    pub(crate) sent: Option<SentTrack>,
    /// Unsubscribed. The entry stays until a description has told the client.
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
    /// That of Opus or VP8.
    payload_type: u8,
    /// The client has not yet answered the offer of this section, so no packet is sent. libwebrtc would assign an unknown
    /// SSRC to another section with the same payload type, and might keep it there.
    pub(crate) awaits_answer: bool,
    /// The number and value of the header extension that names the section (RFC 9143 §15). Without it, Firefox assigns a
    /// packet that overtakes our answer to another section, and never plays the track.
    mid_extension: Option<(u8, Bytes)>,
    /// `None` from the track's first packet on.
    filler: Option<Filler>,
    /// The encoding that the client gets; `None` before the track's first packet.
    encoding: Option<Encoding>,
    numbering: Numbering,
    /// The report from which the next loss is computed.
    reception: Option<Reception>,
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
            encoding: None,
            numbering: Numbering::default(),
            reception: None,
        }
    }

    /// Whether the client gets a packet. It keeps its present encoding until the chosen one arrives, so that a change
    /// leaves no pause.
    fn takes(&self, encoding: Encoding, choice: &CodecChoice, now: Instant) -> bool {
        choice.kept(now).selects(encoding) || (self.continues(encoding) && choice.accepts(encoding))
    }

    fn continues(&self, encoding: Encoding) -> bool {
        self.encoding.is_none_or(|present| present == encoding)
    }

    /// The percentage of packets that were lost on the way to the client; `None` while too few have been sent.
    pub(crate) fn loss_percent(&mut self, report: &ReceptionReport) -> Option<u32> {
        let reception = Reception {
            highest: report.last_sequence_number,
            // The client also misses the packets that were lost before this node, against which no FEC of ours helps.
            lost: report.total_lost.wrapping_sub(self.numbering.missing()),
        };
        let percent = reception.loss_percent_since(*self.reception.get_or_insert(reception))?;
        self.reception = Some(reception);
        Some(percent)
    }

    fn packet(
        &mut self,
        packet: &MediaPacket,
        kind: MediaKind,
        now: Instant,
    ) -> Option<rtc::rtp::Packet> {
        let payload_type = match packet.encoding {
            Encoding::Phone(codec) => codec.payload_type(),
            Encoding::Common | Encoding::OpusCopy(_) => self.payload_type,
        };
        let clock_rate = kind.clock_rate(packet.encoding);
        let packet = self.numbering.renumber(packet, clock_rate, now);
        let mut header = rtc::rtp::Header {
            version: 2,
            padding: packet.payload.is_empty(),
            marker: packet.is_marked,
            payload_type,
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

    /// Whether packets may be sent, as far as the descriptions are concerned.
    pub(crate) fn is_negotiated(&self) -> bool {
        self.sent.as_ref().is_some_and(|sent| !sent.awaits_answer)
    }

    /// The RTP clock of the latest packet, in Hz.
    pub(crate) fn clock_rate(&self) -> u32 {
        let encoding = self.sent.as_ref().and_then(|sent| sent.encoding);
        self.kind.clock_rate(encoding.unwrap_or(Encoding::Common))
    }

    /// The packet for the client; `None` if it is withheld, or if the client gets its audio in another codec.
    pub(crate) fn rewrite(
        &mut self,
        packet: &MediaPacket,
        is_muted: bool,
        choice: &CodecChoice,
        now: Instant,
    ) -> Option<rtc::rtp::Packet> {
        let sent = self.sent.as_mut().filter(|sent| !sent.awaits_answer)?;
        let encoding = packet.encoding;
        if !sent.takes(encoding, choice, now) {
            return None;
        }
        if is_muted || self.is_paused {
            // Only a packet of the present encoding would leave a gap. The first packet of a new encoding sets the
            // offsets anew, and until then they also number the filler's packets.
            if sent.encoding == Some(encoding) {
                sent.numbering.skip();
            }
            return None;
        }
        if sent.encoding.replace(encoding) != Some(encoding) {
            tracing::debug!(track = %self.track, ssrc = sent.ssrc, ?encoding, "a WebRTC client gets a codec");
            sent.filler = None;
            sent.numbering.continue_with(packet, now);
        }
        sent.packet(packet, self.kind, now)
    }

    /// The packet that is due because the track has sent none yet. Call it only while the client is connected.
    pub(crate) fn poll_filler(&mut self, now: Instant) -> Option<rtc::rtp::Packet> {
        let sent = self
            .sent
            .as_mut()
            .filter(|sent| !sent.awaits_answer && !self.is_ended)?;
        let packet = sent.filler.as_mut()?.poll_packet(now)?;
        sent.packet(&packet, self.kind, now)
    }

    /// The next instant at which [`Self::poll_filler`] must run.
    pub(crate) fn poll_timeout(&self) -> Option<Instant> {
        let sent = self.sent.as_ref().filter(|_| !self.is_ended)?;
        sent.filler.as_ref()?.poll_timeout()
    }
}
