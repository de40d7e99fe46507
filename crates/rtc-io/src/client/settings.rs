//! The library's settings for the client's side.

use std::net::SocketAddr;
use std::sync::LazyLock;
use std::time::Instant;

use rtc::crypto::{SignatureScheme, default_provider};
use rtc::interceptor::{NackResponderBuilder, Slot};
use rtc::media_stream::MediaStreamTrack;
use rtc::peer_connection::certificate::{CertificateParams, RTCCertificate};
use rtc::peer_connection::configuration::RTCConfigurationBuilder;
use rtc::peer_connection::configuration::media_engine::{MIME_TYPE_OPUS, MediaEngine};
use rtc::peer_connection::configuration::setting_engine::SettingEngine;
use rtc::peer_connection::transport::{
    CandidateConfig, CandidateHostConfig, RTCIceCandidate, RTCIceCandidateInit,
};
use rtc::peer_connection::{RTCPeerConnection, RTCPeerConnectionBuilder};
use rtc::rtp_transceiver::rtp_sender::{
    RTCPFeedback, RTCRtpCodec, RTCRtpCodecParameters, RTCRtpCodingParameters,
    RTCRtpEncodingParameters, RTCRtpHeaderExtensionCapability, RtpCodecKind,
};
use rtc::sdp::extmap::{AUDIO_LEVEL_URI, SDES_MID_URI};
use rtc::shared::error::Error;

use crate::media::MediaKind;
use crate::rtp_session::interceptors;

/// Sent packets that are kept for retransmission: 5 s of audio.
const NACK_HISTORY: u16 = 256;

/// The DTLS certificate of all connections. Servers trust its fingerprint in the description, so it never expires.
static CERTIFICATE: LazyLock<RTCCertificate> = LazyLock::new(|| {
    let provider = default_provider().expect("the library is built with ring");
    RTCCertificate::generate(
        provider.crypto(),
        SignatureScheme::EcdsaP256Sha256,
        CertificateParams::default(),
    )
    .expect("ring supports P-256")
});

/// A connection for Opus, without candidates.
pub(crate) fn build(settings: SettingEngine, now: Instant) -> Result<RTCPeerConnection, Error> {
    let configuration = RTCConfigurationBuilder::new().with_certificates(vec![CERTIFICATE.clone()]);
    let responder = NackResponderBuilder::new().with_size(NACK_HISTORY);
    RTCPeerConnectionBuilder::new()
        .with_configuration(configuration.build())
        .with_media_engine(media_engine()?)
        .with_interceptor_registry(interceptors().with(Slot::NackResponder, responder.build()))
        .with_setting_engine(settings)
        .build(now)
}

fn media_engine() -> Result<MediaEngine, Error> {
    let mut media = MediaEngine::default();
    let kind = RtpCodecKind::Audio;
    let codec = RTCRtpCodecParameters {
        rtp_codec: opus(),
        payload_type: MediaKind::Audio.codec().payload_type,
    };
    media.register_codec(codec, kind)?;
    for uri in [AUDIO_LEVEL_URI, SDES_MID_URI].map(str::to_owned) {
        media.register_header_extension(RTCRtpHeaderExtensionCapability { uri }, kind, None)?;
    }
    let typ = "nack".to_owned();
    let parameter = String::new();
    media.register_feedback(RTCPFeedback { typ, parameter }, kind);
    Ok(media)
}

fn opus() -> RTCRtpCodec {
    let codec = MediaKind::Audio.codec();
    RTCRtpCodec {
        mime_type: MIME_TYPE_OPUS.to_owned(),
        clock_rate: codec.clock_rate,
        channels: codec.channels,
        sdp_fmtp_line: codec.parameters.to_owned(),
        rtcp_feedback: Vec::new(),
    }
}

/// An audio track to send. `id` is both parts of its `a=msid`.
pub(crate) fn audio_track(id: &str, ssrc: u32) -> MediaStreamTrack {
    let encoding = RTCRtpEncodingParameters {
        rtp_coding_parameters: RTCRtpCodingParameters {
            ssrc: Some(ssrc),
            ..Default::default()
        },
        codec: opus(),
        ..Default::default()
    };
    let id = || id.to_owned();
    MediaStreamTrack::new(id(), id(), id(), RtpCodecKind::Audio, vec![encoding])
}

/// A candidate for UDP.
pub(crate) fn host_candidate(address: SocketAddr) -> Result<RTCIceCandidateInit, Error> {
    let host = CandidateHostConfig {
        base_config: CandidateConfig {
            network: "udp".to_owned(),
            address: address.ip().to_string(),
            port: address.port(),
            component: 1,
            ..Default::default()
        },
        ..Default::default()
    };
    RTCIceCandidate::from(&host.new_candidate_host()?).to_json()
}
