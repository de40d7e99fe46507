//! The settings of every connection: codecs, feedback and candidates.

use std::net::{IpAddr, SocketAddr};
use std::sync::LazyLock;
use std::time::{Duration, Instant};

use rtc::crypto::{SignatureScheme, default_provider};
use rtc::ice::mdns::MulticastDnsMode;
use rtc::ice::tcp_type::TcpType;
use rtc::interceptor::{
    NackGeneratorBuilder, NackResponderBuilder, Registry, Slot, TwccReceiverBuilder,
};
use rtc::peer_connection::certificate::{CertificateParams, RTCCertificate};
use rtc::peer_connection::configuration::RTCConfigurationBuilder;
use rtc::peer_connection::configuration::interceptor_registry::configure_rtcp_reports;
use rtc::peer_connection::configuration::media_engine::{
    MIME_TYPE_OPUS, MIME_TYPE_VP8, MediaEngine,
};
use rtc::peer_connection::configuration::setting_engine::{SettingEngine, SettingEngineBuilder};
use rtc::peer_connection::transport::{
    CandidateConfig, CandidateHostConfig, RTCDtlsRole, RTCIceCandidate, RTCIceCandidateInit,
};
use rtc::peer_connection::{RTCPeerConnection, RTCPeerConnectionBuilder};
use rtc::rtp_transceiver::rtp_sender::{
    RTCPFeedback, RTCRtpCodec, RTCRtpCodecParameters, RTCRtpHeaderExtensionCapability, RtpCodecKind,
};
use rtc::sdp::extmap::{
    SDES_MID_URI, SDES_REPAIR_RTP_STREAM_ID_URI, SDES_RTP_STREAM_ID_URI, TRANSPORT_CC_URI,
};
use rtc::shared::error::Error;

use crate::feedback::FeedbackFilter;

/// Silence until a connection counts as interrupted, and then until it counts as lost.
const DISCONNECTED_TIMEOUT: Duration = Duration::from_secs(10);
const FAILED_TIMEOUT: Duration = Duration::from_secs(20);

/// Sent packets of a track that are kept for retransmission: 5 s of audio, or 1 s of a sharp video.
const NACK_HISTORY: u16 = 256;
/// How often a lost packet is requested. Later it would be too late to play.
const MAX_NACKS: u16 = 3;

/// The header extension of RFC 6464.
pub(crate) const AUDIO_LEVEL: &str = "urn:ietf:params:rtp-hdrext:ssrc-audio-level";

/// The accepted header extensions. With transport-cc, clients learn how much video they can send; without it, a sharp
/// picture takes them 20 s. Audio never changes its rate, and does without the additional octets.
pub(crate) const HEADER_EXTENSIONS: [(&str, RtpCodecKind); 6] = [
    (AUDIO_LEVEL, RtpCodecKind::Audio),
    (SDES_MID_URI, RtpCodecKind::Audio),
    (SDES_MID_URI, RtpCodecKind::Video),
    (SDES_RTP_STREAM_ID_URI, RtpCodecKind::Video),
    (SDES_REPAIR_RTP_STREAM_ID_URI, RtpCodecKind::Video),
    (TRANSPORT_CC_URI, RtpCodecKind::Video),
];

/// The accepted feedback, as in `a=rtcp-fb` (RFC 4585 §4.2).
const FEEDBACK: [(&str, &str, RtpCodecKind); 5] = [
    ("nack", "", RtpCodecKind::Audio),
    ("nack", "", RtpCodecKind::Video),
    ("nack", "pli", RtpCodecKind::Video),
    ("goog-remb", "", RtpCodecKind::Video),
    ("transport-cc", "", RtpCodecKind::Video),
];

/// The DTLS certificate of all connections. Clients trust its fingerprint in the description, so it never expires.
static CERTIFICATE: LazyLock<RTCCertificate> = LazyLock::new(|| {
    let provider = default_provider().expect("the library is built with ring");
    let generated = RTCCertificate::generate(
        provider.crypto(),
        SignatureScheme::EcdsaP256Sha256,
        CertificateParams::default(),
    );
    generated.expect("ring supports P-256")
});

/// The addresses at which a client reaches this node.
#[derive(Clone, Copy)]
pub(crate) struct Candidates {
    pub(crate) ip: IpAddr,
    pub(crate) udp_port: u16,
    pub(crate) tcp_port: u16,
}

pub(crate) fn connection(candidates: Candidates, now: Instant) -> Result<RTCPeerConnection, Error> {
    let settings = SettingEngineBuilder::new()
        .with_lite(true)
        .with_answering_dtls_role(RTCDtlsRole::Server)
        .with_multicast_dns_mode(MulticastDnsMode::Disabled)
        .with_ice_timeouts(Some(DISCONNECTED_TIMEOUT), Some(FAILED_TIMEOUT), None)
        .build();
    let mut connection = build(settings, now)?;
    for (port, network) in [(candidates.udp_port, "udp"), (candidates.tcp_port, "tcp")] {
        let address = SocketAddr::new(candidates.ip, port);
        connection.add_local_candidate(host_candidate(address, network)?)?;
    }
    // An empty candidate ends the list.
    connection.add_local_candidate(RTCIceCandidateInit::default())?;
    Ok(connection)
}

/// A connection without candidates, for either side.
pub(crate) fn build(settings: SettingEngine, now: Instant) -> Result<RTCPeerConnection, Error> {
    let responder = NackResponderBuilder::new().with_size(NACK_HISTORY);
    let generator = NackGeneratorBuilder::new().with_max_nacks_per_packet(MAX_NACKS);
    let registry = configure_rtcp_reports(Registry::new())
        .with(Slot::NackResponder, responder.build())
        .with(Slot::NackGenerator, generator.build())
        .with(Slot::TwccReceiver, TwccReceiverBuilder::new().build())
        .with(Slot::IntervalPli, FeedbackFilter::default());
    let configuration = RTCConfigurationBuilder::new().with_certificates(vec![CERTIFICATE.clone()]);
    RTCPeerConnectionBuilder::new()
        .with_configuration(configuration.build())
        .with_media_engine(media_engine()?)
        .with_interceptor_registry(registry)
        .with_setting_engine(settings)
        .build(now)
}

fn media_engine() -> Result<MediaEngine, Error> {
    let mut media = MediaEngine::default();
    for kind in [RtpCodecKind::Audio, RtpCodecKind::Video] {
        media.register_codec(codec(kind), kind)?;
    }
    for (uri, kind) in HEADER_EXTENSIONS {
        let uri = uri.to_owned();
        media.register_header_extension(RTCRtpHeaderExtensionCapability { uri }, kind, None)?;
    }
    for (typ, parameter, kind) in FEEDBACK {
        let (typ, parameter) = (typ.to_owned(), parameter.to_owned());
        media.register_feedback(RTCPFeedback { typ, parameter }, kind);
    }
    Ok(media)
}

/// The codec of a kind of media, which every client has.
pub(crate) fn codec(kind: RtpCodecKind) -> RTCRtpCodecParameters {
    let is_video = kind == RtpCodecKind::Video;
    let rtp_codec = match is_video {
        true => RTCRtpCodec {
            mime_type: MIME_TYPE_VP8.to_owned(),
            clock_rate: 90_000,
            ..Default::default()
        },
        false => RTCRtpCodec {
            mime_type: MIME_TYPE_OPUS.to_owned(),
            clock_rate: 48_000,
            channels: 2,
            sdp_fmtp_line: "minptime=10;useinbandfec=1".to_owned(),
            rtcp_feedback: Vec::new(),
        },
    };
    RTCRtpCodecParameters {
        rtp_codec,
        payload_type: if is_video { 96 } else { 111 },
    }
}

/// `network` is `udp` or `tcp`.
pub(crate) fn host_candidate(
    address: SocketAddr,
    network: &str,
) -> Result<RTCIceCandidateInit, Error> {
    let host = CandidateHostConfig {
        base_config: CandidateConfig {
            network: network.to_owned(),
            address: address.ip().to_string(),
            port: address.port(),
            component: 1,
            ..Default::default()
        },
        tcp_type: match network {
            "tcp" => TcpType::Passive,
            _ => TcpType::Unspecified,
        },
    };
    RTCIceCandidate::from(&host.new_candidate_host()?).to_json()
}
