//! An *interceptor* of the `rtc` library watches the RTP and RTCP packets of a connection, and produces RTCP of its
//! own. A *local* stream goes to the client, and a *remote* stream comes from it.

use std::time::{Duration, Instant};

use rtc::interceptor::{
    AttributedPacket, Interceptor, NackGeneratorBuilder, NackGeneratorInterceptor, Packet,
    ReceiverReportBuilder, ReceiverReportInterceptor, Registry, SenderReportBuilder,
    SenderReportInterceptor, Slot, StreamInfo, TaggedPacket, TwccReceiverBuilder,
};
use rtc::sansio::Protocol;
use rtc::sdp::extmap::TRANSPORT_CC_URI;
use rtc::shared::TransportContext;

/// How often a lost packet is requested. Later it would be too late to play.
const MAX_NACKS: u16 = 3;
/// The time between two requests.
const NACK_INTERVAL: Duration = Duration::from_millis(100);

/// The library's interceptors for reports (RFC 3550), requests for retransmission (RFC 4585 §6.2.1) and transport-cc.
///
/// Each gets only the packets that it acts on. The library's chain would move every packet through a queue in each of them.
/// Their errors are ignored, because each concerns one packet.
pub(crate) struct Interceptors {
    /// Also the queue of the packets to send.
    sender_reports: SenderReportInterceptor,
    receiver_reports: ReceiverReportInterceptor,
    /// `None` until a stream of the client needs it, as is `transport_cc`.
    nacks: Option<Box<dyn Interceptor>>,
    transport_cc: Option<Box<dyn Interceptor>>,
    /// The timer of `nacks` counts only until then. It would otherwise run ten times a second, without any loss.
    nacks_until: Option<Instant>,
}

/// The same interceptors for a connection of the library.
pub(crate) fn registry() -> Registry {
    Registry::new()
        .with(Slot::ReceiverReport, ReceiverReportBuilder::new().build())
        .with(Slot::SenderReport, SenderReportBuilder::new().build())
        .with(Slot::NackGenerator, nack_generator())
        .with(Slot::TwccReceiver, TwccReceiverBuilder::new().build())
}

impl Interceptors {
    pub(crate) fn new() -> Self {
        Self {
            sender_reports: SenderReportBuilder::new().build(),
            receiver_reports: ReceiverReportBuilder::new().build(),
            nacks: None,
            transport_cc: None,
            nacks_until: None,
        }
    }

    pub(crate) fn bind_local_stream(&mut self, info: &StreamInfo) {
        self.sender_reports.bind_local_stream(info);
    }

    pub(crate) fn unbind_local_stream(&mut self, info: &StreamInfo) {
        self.sender_reports.unbind_local_stream(info);
    }

    pub(crate) fn bind_remote_stream(&mut self, info: &StreamInfo) {
        if info.rtcp_feedback.iter().any(|one| one.typ == "nack") {
            self.nacks.get_or_insert_with(|| Box::new(nack_generator()));
        }
        let extensions = &info.rtp_header_extensions;
        if extensions
            .iter()
            .any(|extension| extension.uri == TRANSPORT_CC_URI)
        {
            self.transport_cc
                .get_or_insert_with(|| Box::new(TwccReceiverBuilder::new().build()));
        }
        for interceptor in self.all() {
            interceptor.bind_remote_stream(info);
        }
    }

    pub(crate) fn unbind_remote_stream(&mut self, info: &StreamInfo) {
        for interceptor in self.all() {
            interceptor.unbind_remote_stream(info);
        }
    }

    /// Counts a packet of the client, and gives it back.
    pub(crate) fn receive(&mut self, packet: Packet, now: Instant) -> Option<Packet> {
        let mut packet = pass(&mut self.receiver_reports, tagged(packet, now))?;
        for interceptor in self.nacks.iter_mut().chain(&mut self.transport_cc) {
            packet = pass(interceptor.as_mut(), packet)?;
        }
        Some(packet.message.packet)
    }

    /// Counts a packet for the client, and queues it for [`Self::poll_packet`].
    pub(crate) fn send(&mut self, packet: Packet, now: Instant) {
        let sender_reports: &mut dyn Interceptor = &mut self.sender_reports;
        let _ = sender_reports.handle_write(tagged(packet, now));
    }

    /// The next packet for the client.
    pub(crate) fn poll_packet(&mut self) -> Option<Packet> {
        let written = self.all().find_map(Protocol::poll_write)?;
        Some(written.message.packet)
    }

    /// Notes that packets of the client are missing. [`Self::poll_timeout`] may be earlier afterwards.
    pub(crate) fn note_gap(&mut self, now: Instant) {
        // The additional interval allows for late timers.
        self.nacks_until = Some(now + NACK_INTERVAL * (u32::from(MAX_NACKS) + 1));
    }

    pub(crate) fn poll_timeout(&mut self) -> Option<Instant> {
        let nacks = self.nacks.as_deref_mut().and_then(Protocol::poll_timeout);
        let timeouts = [
            self.sender_reports.poll_timeout(),
            self.receiver_reports.poll_timeout(),
            nacks.filter(|at| self.nacks_until.is_some_and(|until| *at <= until)),
            self.transport_cc
                .as_deref_mut()
                .and_then(Protocol::poll_timeout),
        ];
        timeouts.into_iter().flatten().min()
    }

    pub(crate) fn handle_timeout(&mut self, now: Instant) {
        for interceptor in self.all() {
            let _ = interceptor.handle_timeout(now);
        }
    }

    fn all(&mut self) -> impl Iterator<Item = &mut (dyn Interceptor + 'static)> {
        let reports: [&mut (dyn Interceptor + 'static); 2] =
            [&mut self.sender_reports, &mut self.receiver_reports];
        let feedback = self.nacks.iter_mut().chain(&mut self.transport_cc);
        reports.into_iter().chain(feedback.map(Box::as_mut))
    }
}

fn nack_generator() -> NackGeneratorInterceptor {
    NackGeneratorBuilder::new()
        .with_interval(NACK_INTERVAL)
        .with_max_nacks_per_packet(MAX_NACKS)
        .build()
}

fn pass(interceptor: &mut dyn Interceptor, packet: TaggedPacket) -> Option<TaggedPacket> {
    interceptor.handle_read(packet).ok()?;
    interceptor.poll_read()
}

fn tagged(packet: Packet, now: Instant) -> TaggedPacket {
    TaggedPacket {
        now,
        transport: TransportContext::default(),
        message: AttributedPacket::new(packet),
    }
}

#[cfg(test)]
mod tests {
    use rtc::interceptor::{RTCPFeedback, RTPHeaderExtension};

    use super::*;

    /// Exchanges packets 1 and 3 of a stream, and returns the types and formats of the RTCP that follows (RFC 4585 §6.1).
    fn rtcp_after_a_loss(info: &StreamInfo) -> Vec<(u8, u8)> {
        let now = Instant::now();
        let mut interceptors = Interceptors::new();
        interceptors.bind_local_stream(info);
        interceptors.bind_remote_stream(info);
        for sequence in [1_u16, 3] {
            let mut packet = rtc::rtp::Packet::default();
            packet.header.sequence_number = sequence;
            let number = sequence.to_be_bytes().to_vec().into();
            packet.header.set_extension(1, number).expect("short");
            interceptors.send(Packet::Rtp(packet.clone()), now);
            assert!(matches!(interceptors.poll_packet(), Some(Packet::Rtp(_))));
            assert!(interceptors.receive(Packet::Rtp(packet), now).is_some());
        }
        interceptors.handle_timeout(now + Duration::from_secs(1));
        let mut kinds = Vec::new();
        while let Some(Packet::Rtcp(packets)) = interceptors.poll_packet() {
            let octets = rtc::rtcp::packet::marshal(&packets).expect("valid");
            kinds.push((octets[1], octets[0] & 0x1f));
        }
        kinds
    }

    #[test]
    fn requests_have_a_timer_only_after_a_gap() {
        let start = Instant::now();
        let mut interceptors = Interceptors::new();
        interceptors.bind_remote_stream(&StreamInfo {
            clock_rate: 48_000,
            rtcp_feedback: vec![RTCPFeedback {
                typ: "nack".to_owned(),
                parameter: String::new(),
            }],
            ..StreamInfo::default()
        });
        let (mut timeouts, mut requests) = (0, 0);
        for sequence in (0..500).filter(|sequence| *sequence != 260) {
            let now = start + Duration::from_millis(20) * u32::from(sequence);
            let mut packet = rtc::rtp::Packet::default();
            packet.header.sequence_number = sequence;
            interceptors.receive(Packet::Rtp(packet), now);
            if sequence == 261 {
                interceptors.note_gap(now);
            }
            if interceptors.poll_timeout().is_some_and(|at| at <= now) {
                interceptors.handle_timeout(now);
                timeouts += 1;
            }
            while let Some(Packet::Rtcp(packets)) = interceptors.poll_packet() {
                let octets = rtc::rtcp::packet::marshal(&packets).expect("valid");
                requests += u16::from(octets[1] == 205 && sequence < 280);
            }
        }
        assert_eq!(requests, MAX_NACKS);
        assert!(timeouts < 20, "{timeouts} in 10 s");
    }

    #[test]
    fn feedback_is_sent_only_if_agreed() {
        let mut info = StreamInfo {
            clock_rate: 90_000,
            ..StreamInfo::default()
        };
        assert_eq!(rtcp_after_a_loss(&info), [(200, 0), (201, 1)]);
        info.rtcp_feedback.push(RTCPFeedback {
            typ: "nack".to_owned(),
            parameter: String::new(),
        });
        info.rtp_header_extensions.push(RTPHeaderExtension {
            uri: TRANSPORT_CC_URI.to_owned(),
            id: 1,
        });
        let all = [(200, 0), (201, 1), (205, 1), (205, 15)];
        assert_eq!(rtcp_after_a_loss(&info), all);
    }
}
