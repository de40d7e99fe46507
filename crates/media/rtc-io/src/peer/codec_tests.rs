//! The codec in which a client gets a caller.

use rtc::rtcp::receiver_report::ReceiverReport;
use tandem_rtp_proto::Codec;

use super::pair::{Pair, packet};
use super::*;
use crate::Description;
use crate::description::tests::with_sections;
use crate::encoding::Encoding;

const FRAME: Duration = Duration::from_millis(20);
const PCMU: Encoding = Encoding::Phone(Codec::Pcmu);
const COPY: Encoding = Encoding::OpusCopy(Codec::Pcmu);

fn section(mid: &str, direction: &str) -> String {
    format!(
        "m=audio 9 UDP/TLS/RTP/SAVPF 109 9 0\na=mid:{mid}\na={direction}\na=rtpmap:109 opus/48000/2\n\
         a=rtpmap:9 G722/8000/1\na=rtpmap:0 PCMU/8000\na=rtpmap:8 PCMA/8000\n"
    )
}

/// A client that receives a caller's track, and accepts PCMU and G.722.
struct Listener {
    pair: Pair,
    track: TrackId,
}

impl Listener {
    fn new() -> Self {
        let mut pair = Pair::connected();
        let track = pair.subscribe();
        let mut offer =
            Description::parse(&with_sections(&section("a", "recvonly"))).expect("valid");
        // Another certificate would not match the handshake.
        offer.peer = pair.last_offer().peer;
        pair.peer.answer(2, offer, pair.now);
        Self { pair, track }
    }

    /// The payload type, the sequence number and the timestamp under which a packet is sent.
    fn rewrite(&mut self, encoding: Encoding, sequence: u16) -> Option<(u8, u16, u32)> {
        let peer = &mut self.pair.peer;
        let packet = frame(encoding, sequence);
        let sent = peer.subscriptions[0].rewrite(&packet, false, &peer.codecs, self.pair.now)?;
        let header = sent.header;
        Some((
            header.payload_type,
            header.sequence_number,
            header.timestamp,
        ))
    }

    fn send(&mut self, encoding: Encoding, sequence: u16) -> Forwarded {
        self.pair.now += FRAME;
        let packet = frame(encoding, sequence);
        self.pair
            .peer
            .send_media(&self.track, &packet, false, self.pair.now)
    }

    fn report(&mut self, last_sequence_number: u32, total_lost: u32) {
        let sent = self.pair.peer.subscriptions[0].sent.as_ref();
        let report = ReceiverReport {
            reports: vec![ReceptionReport {
                ssrc: sent.expect("placed").ssrc,
                last_sequence_number,
                total_lost,
                ..Default::default()
            }],
            ..Default::default()
        };
        let octets = rtc::rtcp::packet::marshal(&[Box::new(report)]).expect("valid");
        self.pair
            .peer
            .receive_rtcp(octets.freeze(), |_| {}, self.pair.now);
    }
}

fn frame(encoding: Encoding, sequence: u16) -> MediaPacket {
    MediaPacket {
        encoding,
        timestamp: u32::from(sequence) * (MediaKind::Audio.clock_rate(encoding) / 50),
        ..packet(sequence)
    }
}

fn formats(offer: Description) -> Vec<String> {
    let mut pair = Pair::new();
    let answer = pair.peer.answer(1, offer, pair.now).sdp;
    let formats = answer
        .lines()
        .filter_map(|line| line.strip_prefix("m=audio 9 UDP/TLS/RTP/SAVPF "));
    formats.map(str::to_owned).collect()
}

#[test]
fn only_receiving_sections_list_the_codecs_of_phones() {
    let sections = [("a", "recvonly"), ("b", "sendonly"), ("c", "sendrecv")];
    let sdp = with_sections(&sections.map(|(mid, way)| section(mid, way)).concat());
    let offer = Description::parse(&sdp).expect("valid");
    assert_eq!(formats(offer), ["109 0 9", "109", "109"]);

    // Another node reads the text again.
    let text = Description::parse_from_go_sdk(&sdp)
        .expect("valid")
        .into_text();
    assert_eq!(
        formats(Description::parse(&text).expect("valid")),
        ["109"; 3]
    );
}

#[test]
fn numbers_continue_when_the_caller_changes_its_codec() {
    let mut listener = Listener::new();
    let packets = [
        (PCMU, 10),
        (COPY, 5_000),
        (PCMU, 12),
        (PCMU, 11),
        (Encoding::Common, 40_000),
        (Encoding::Phone(Codec::Pcma), 700),
        (Encoding::OpusCopy(Codec::Pcma), 5_001),
        (Encoding::Phone(Codec::G722), 3),
    ];
    let expected = [
        Some((0, 10, 1_600)),
        None,
        Some((0, 12, 1_920)),
        Some((0, 11, 1_760)),
        Some((109, 13, 2_080)),
        None,
        Some((109, 14, 3_040)),
        Some((9, 15, 4_000)),
    ];
    assert_eq!(
        packets.map(|(encoding, at)| listener.rewrite(encoding, at)),
        expected
    );
}

#[test]
fn copies_are_needed_only_for_a_missing_codec() {
    let mut listener = Listener::new();
    assert_eq!(listener.send(PCMU, 1), Forwarded::Done);
    assert_eq!(listener.send(Encoding::Common, 2), Forwarded::Done);
    assert_eq!(
        listener.send(Encoding::Phone(Codec::Pcma), 3),
        Forwarded::NeedsCopy
    );
}

#[test]
fn lossy_link_changes_to_opus_and_back_without_a_pause() {
    let mut listener = Listener::new();
    listener.report(0, 0);
    for sequence in 1..=200 {
        listener.send(PCMU, sequence);
    }
    listener.report(200, 10);
    assert_eq!(listener.send(PCMU, 201), Forwarded::NeedsCopy);
    assert_eq!(listener.rewrite(COPY, 7), Some((109, 202, 202 * 160)));
    assert_eq!(listener.rewrite(PCMU, 202), None);

    listener.pair.now += Duration::from_secs(30);
    assert!(listener.rewrite(COPY, 8).is_some());
    assert!(matches!(listener.rewrite(PCMU, 203), Some((0, 204, _))));
    assert_eq!(listener.rewrite(COPY, 9), None);
}

#[test]
fn loss_before_the_node_needs_no_opus() {
    let mut listener = Listener::new();
    listener.report(0, 0);
    for sequence in (1..=201).filter(|sequence| sequence % 20 != 0) {
        listener.send(PCMU, sequence);
    }
    listener.report(201, 10);
    assert_eq!(listener.send(PCMU, 202), Forwarded::Done);
}
