use std::collections::HashSet;
use std::time::{Duration, Instant};

use ahash::RandomState;
use rtc::interceptor::{Packet, StreamInfo};
use rtc::rtcp::transport_feedbacks::transport_layer_nack::TransportLayerNack;
use rtc::rtp::Header;
use rtc::sdp::extmap::{SDES_MID_URI, SDES_RTP_STREAM_ID_URI, TRANSPORT_CC_URI};
use rtc::shared::marshal::{Marshal as _, MarshalSize as _};
use tandem_telemetry::instruments::{WebrtcLimit, webrtc_limited};

use crate::Budget;
use crate::description::Section;
use crate::dropped::DropReason;
use crate::history::History;
use crate::interceptors::Interceptors;
use crate::media::Media;
use crate::transport::Transport;

/// The most packets in one request for retransmission: 1 s of a sharp video.
const MAX_REQUESTED: usize = 256;
/// The sequence numbers that a client may skip in a second. The interceptors visit each one, also for each subscriber.
const SKIPPED_PER_SECOND: u32 = 1 << 15;
/// The packets that a client may request again in a second. One datagram can ask for thousands.
const RETRANSMISSIONS_PER_SECOND: u32 = 1_000;

/// The RTP streams of a connection. The interceptors of the `rtc` library send the RTCP reports for them, and request
/// lost packets.
pub(crate) struct RtpSession {
    interceptors: Interceptors,
    sources: Vec<Source>,
    /// The highest transport-wide sequence number (transport-cc), which counts the packets of all sources.
    highest: Option<u16>,
    skipped: Budget,
    retransmissions: Budget,
    /// The SSRCs of the sent streams for which the client has agreed to NACK.
    repairable: HashSet<u32, RandomState>,
    history: History,
    /// Requested packets that wait for [`Self::transmit`].
    repeats: Vec<rtc::rtp::Packet>,
    /// A gap has started a timer since the last [`Self::poll_timeout`].
    has_new_timer: bool,
}

/// A media section of the SDP in which the client sends.
pub(crate) struct Source {
    mid: String,
    pub(crate) media: Media,
    /// `None` until a packet has named the section, unless the offer has it.
    pub(crate) ssrc: Option<u32>,
    /// The highest sequence number.
    highest: Option<u16>,
}

impl RtpSession {
    pub(crate) fn new(now: Instant) -> Self {
        Self {
            interceptors: Interceptors::new(),
            sources: Vec::new(),
            repairable: HashSet::default(),
            history: History::default(),
            repeats: Vec::new(),
            has_new_timer: false,
            highest: None,
            skipped: Budget::new(SKIPPED_PER_SECOND, Duration::from_secs(1), now),
            retransmissions: Budget::new(
                RETRANSMISSIONS_PER_SECOND,
                Duration::from_millis(500),
                now,
            ),
        }
    }

    pub(crate) fn sources(&self) -> impl Iterator<Item = &Source> {
        self.sources.iter()
    }

    /// Expects the streams of a new offer. A learned SSRC is kept, because browsers name their section only at first.
    pub(crate) fn set_sources(&mut self, sections: &[Section]) {
        let mut former = std::mem::take(&mut self.sources);
        let mut added = Vec::new();
        for section in sections {
            // A track has one sequence of numbers, and so one source.
            let is_new = |id| {
                self.sources
                    .iter()
                    .all(|source| source.media.published() != Some(id))
            };
            let Some(media) = section
                .media()
                .filter(|media| media.sends && media.published().is_none_or(is_new))
            else {
                continue;
            };
            let is_same = |old: &mut Source| old.mid == section.mid && old.media.ssrc == media.ssrc;
            let kept = former.extract_if(.., is_same).next();
            if kept.is_none() {
                added.extend(media.ssrc.map(|ssrc| media.stream_info(ssrc)));
            }
            self.sources.push(Source {
                mid: section.mid.clone(),
                media: media.clone(),
                ssrc: kept.as_ref().map_or(media.ssrc, |kept| kept.ssrc),
                highest: kept.and_then(|kept| kept.highest),
            });
        }
        // Ended streams go first, because a new one may have the same SSRC.
        for ssrc in former.iter().filter_map(|ended| ended.ssrc) {
            self.interceptors.unbind_remote_stream(&stream(ssrc));
        }
        for info in &added {
            self.interceptors.bind_remote_stream(info);
        }
    }

    /// Begins a stream to the client.
    pub(crate) fn add_sent(&mut self, ssrc: u32, media: &Media) {
        if media.feedback.contains(&"nack") {
            self.repairable.insert(ssrc);
        }
        self.interceptors
            .bind_local_stream(&media.stream_info(ssrc));
    }

    /// Changes the RTP clock that the sender reports of a stream assume, in Hz. Their counts begin again.
    pub(crate) fn set_clock_rate(&mut self, ssrc: u32, clock_rate: u32) {
        self.interceptors.bind_local_stream(&StreamInfo {
            clock_rate,
            ..stream(ssrc)
        });
    }

    pub(crate) fn remove_sent(&mut self, ssrc: u32, transport: &mut Transport) {
        self.repairable.remove(&ssrc);
        self.interceptors.unbind_local_stream(&stream(ssrc));
        if let Some(protector) = transport.protector() {
            protector.forget(ssrc);
        }
    }

    /// Counts a packet of the client. Returns it with its section, unless it belongs to none.
    pub(crate) fn receive_rtp(
        &mut self,
        packet: rtc::rtp::Packet,
        now: Instant,
    ) -> Option<(rtc::rtp::Packet, &Media)> {
        let index = self.find_source(&packet.header);
        if !self.admit(&packet.header, index, now) {
            return None;
        }
        // Packets of other streams count for transport-cc.
        let Packet::Rtp(packet) = self.interceptors.receive(Packet::Rtp(packet), now)? else {
            return None;
        };
        let media = &self.sources[index?].media;
        (packet.header.payload_type == media.payload_type).then_some((packet, media))
    }

    /// Records a packet's sequence numbers. Returns `false` if it skips some, and the client has used up its budget for
    /// that.
    fn admit(&mut self, header: &Header, source: Option<usize>, now: Instant) -> bool {
        let extension = self
            .sources()
            .find_map(|source| source.media.extension(TRANSPORT_CC_URI));
        let number = extension.and_then(|extension| header.get_extension(extension));
        let number = number.and_then(|octets| Some(u16::from_be_bytes(*octets.first_chunk()?)));
        let sequence =
            source.map(|index| (&mut self.sources[index].highest, header.sequence_number));
        let mut counters = [sequence, number.map(|number| (&mut self.highest, number))];
        let ahead = |highest: Option<u16>, new: u16| {
            highest.map_or(1, |highest| new.wrapping_sub(highest).cast_signed())
        };
        let gaps = counters
            .iter()
            .flatten()
            .map(|(highest, new)| ahead(**highest, *new).max(1).unsigned_abs() - 1);
        let skipped: usize = gaps.map(usize::from).sum();
        if skipped > 0 && self.skipped.overdrawn_until(now).is_some() {
            webrtc_limited(WebrtcLimit::DatagramRate);
            return false;
        }
        self.skipped.spend(skipped, now);
        if skipped > 0 {
            self.interceptors.note_gap(now);
            self.has_new_timer = true;
        }
        for (highest, new) in counters.iter_mut().flatten() {
            if ahead(**highest, *new) > 0 {
                **highest = Some(*new);
            }
        }
        true
    }

    /// Finds the section of a packet (RFC 9143 §9.2). A section without an SSRC learns it from the first packet that
    /// names the section.
    fn find_source(&mut self, header: &Header) -> Option<usize> {
        if let Some(index) = self
            .sources
            .iter()
            .position(|source| source.ssrc == Some(header.ssrc))
        {
            return Some(index);
        }
        let index = self
            .sources
            .iter()
            .position(|source| source.ssrc.is_none() && source.is_named_by(header))?;
        let source = &mut self.sources[index];
        source.ssrc = Some(header.ssrc);
        self.interceptors
            .bind_remote_stream(&source.media.stream_info(header.ssrc));
        Some(index)
    }

    /// Takes reports and requests for retransmission.
    pub(crate) fn receive_rtcp(&mut self, packets: Vec<Box<dyn rtc::rtcp::Packet>>, now: Instant) {
        for request in packets
            .iter()
            .filter_map(|packet| packet.as_any().downcast_ref())
        {
            self.repeat(request, now);
        }
        self.interceptors.receive(Packet::Rtcp(packets), now);
    }

    /// Queues the requested packets, unless they are too many or beyond the client's budget.
    fn repeat(&mut self, request: &TransportLayerNack, now: Instant) {
        if !self.repairable.contains(&request.media_ssrc) {
            return;
        }
        let counts = request
            .nacks
            .iter()
            .map(|pair| 1 + pair.lost_packets.count_ones() as usize);
        let requested: usize = counts.sum();
        if requested > MAX_REQUESTED || !self.retransmissions.try_spend(requested.max(1), now) {
            return webrtc_limited(WebrtcLimit::Retransmissions);
        }
        self.repeats
            .extend(self.history.requested(request).cloned());
    }

    /// Queues a packet for [`Self::transmit`].
    pub(crate) fn send(&mut self, packet: Packet, now: Instant) {
        if let Packet::Rtp(packet) = &packet
            && self.repairable.contains(&packet.header.ssrc)
        {
            self.history.add(packet.clone(), now);
        }
        self.interceptors.send(packet, now);
    }

    /// Sends all packets that are due.
    pub(crate) fn transmit(&mut self, transport: &mut Transport) {
        for packet in self.repeats.drain(..) {
            send_rtp(&packet, transport);
        }
        while let Some(written) = self.interceptors.poll_packet() {
            if let Packet::Rtp(packet) = &written {
                send_rtp(packet, transport);
            } else if let Packet::Rtcp(packets) = &written
                && let Ok(octets) = rtc::rtcp::packet::marshal(packets)
            {
                transport.send_rtcp(&octets).unwrap_or_else(DropReason::log);
            }
        }
    }

    pub(crate) fn poll_timeout(&mut self) -> Option<Instant> {
        self.has_new_timer = false;
        self.interceptors.poll_timeout()
    }

    /// Whether a packet has made [`Self::poll_timeout`] earlier.
    pub(crate) fn has_new_timer(&self) -> bool {
        self.has_new_timer
    }

    pub(crate) fn handle_timeout(&mut self, now: Instant) {
        self.history.forget_old(now);
        self.interceptors.handle_timeout(now);
    }
}

impl Source {
    /// Whether a packet has the `mid` of this section, and the id of its forwarded layer (RFC 8852 §3.1).
    fn is_named_by(&self, header: &Header) -> bool {
        let has = |uri, value: &str| {
            let found = self
                .media
                .extension(uri)
                .and_then(|number| header.get_extension(number));
            found.is_some_and(|found| found == value.as_bytes())
        };
        // A single layer may come without its id.
        let has_layers = self.media.layers.len() > 1;
        let layer = self.media.largest_layer().filter(|_| has_layers);
        has(SDES_MID_URI, &self.mid) && layer.is_none_or(|layer| has(SDES_RTP_STREAM_ID_URI, layer))
    }
}

fn send_rtp(packet: &rtc::rtp::Packet, transport: &mut Transport) {
    transport
        .send_rtp(packet.marshal_size(), |space| packet.marshal_to(space).ok())
        .unwrap_or_else(DropReason::log);
}

/// Names a stream.
fn stream(ssrc: u32) -> StreamInfo {
    StreamInfo {
        ssrc,
        ..StreamInfo::default()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::Description;
    use crate::description::tests::with_sections;

    #[test]
    fn skipped_numbers_are_limited() {
        let offer = with_sections(
            "m=audio 9 UDP/TLS/RTP/SAVPF 0\na=mid:a\na=rtpmap:0 opus/48000/2\na=ssrc:0 cname:x\n",
        );
        let start = Instant::now();
        let mut session = RtpSession::new(start);
        session.set_sources(&Description::parse(&offer).expect("valid").sections);
        let packets = [
            (0, 0),
            (20_000, 0),
            (40_000, 0),
            (40_001, 0),
            (40_003, 0),
            (40_003, 1),
        ];
        let forwarded = packets.map(|(sequence, second)| {
            let mut packet = rtc::rtp::Packet::default();
            packet.header.sequence_number = sequence;
            session
                .receive_rtp(packet, start + Duration::from_secs(second))
                .is_some()
        });
        assert_eq!(forwarded, [true, true, true, true, false, true]);
    }

    #[test]
    fn largest_layer_is_learned_and_kept() {
        let offer = with_sections(&format!(
            "m=video 9 UDP/TLS/RTP/SAVPF 96\na=mid:v\na=rtpmap:96 VP8/90000\na=extmap:4 {SDES_MID_URI}\n\
             a=extmap:10 {SDES_RTP_STREAM_ID_URI}\na=simulcast:send q;f\n"
        ));
        let sections = Description::parse(&offer).expect("valid").sections;
        let mut session = RtpSession::new(Instant::now());
        let mut is_forwarded = |ssrc, layer: Option<&'static str>| {
            session.set_sources(&sections);
            let mut packet = rtc::rtp::Packet::default();
            packet.header.ssrc = ssrc;
            packet.header.payload_type = 96;
            for (number, value) in layer.into_iter().flat_map(|layer| [(4, "v"), (10, layer)]) {
                packet
                    .header
                    .set_extension(number, value.into())
                    .expect("short");
            }
            session.receive_rtp(packet, Instant::now()).is_some()
        };
        let packets = [
            (1, Some("q")),
            (2, None),
            (2, Some("f")),
            (2, None),
            (3, Some("f")),
        ];
        assert_eq!(
            packets.map(|(ssrc, layer)| is_forwarded(ssrc, layer)),
            [false, false, true, true, false]
        );
    }
}
