//! The settings of the `rtc` library for the client's side of a connection, which `livekit-client` opens to other
//! servers.

use std::sync::LazyLock;

use rtc::crypto::{SignatureScheme, default_provider};
use rtc::interceptor::{NackResponderBuilder, Registry, Slot};
use rtc::media_stream::MediaStreamTrack;
use rtc::peer_connection::certificate::{CertificateParams, RTCCertificate};
use rtc::peer_connection::configuration::media_engine::{MIME_TYPE_OPUS, MediaEngine};
use rtc::peer_connection::configuration::{RTCConfiguration, RTCConfigurationBuilder};
use rtc::rtp_transceiver::rtp_sender::{
    RTCPFeedback, RTCRtpCodec, RTCRtpCodecParameters, RTCRtpCodingParameters,
    RTCRtpEncodingParameters, RTCRtpHeaderExtensionCapability, RtpCodecKind,
};
use rtc::sdp::extmap::{AUDIO_LEVEL_URI, SDES_MID_URI};
use rtc::shared::error::Error;

use crate::media::MediaKind;
use crate::{Description, DescriptionError, interceptors};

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

/// The payload type of Opus in offers.
pub const OPUS_PAYLOAD_TYPE: u8 = MediaKind::Audio.codec().payload_type;

/// A configuration without STUN and TURN servers.
#[must_use]
pub fn configuration() -> RTCConfiguration {
    RTCConfigurationBuilder::new()
        .with_certificates(vec![CERTIFICATE.clone()])
        .build()
}

/// Reports, and retransmissions in both directions.
#[must_use]
pub fn interceptors() -> Registry {
    let responder = NackResponderBuilder::new().with_size(NACK_HISTORY);
    interceptors::registry().with(Slot::NackResponder, responder.build())
}

/// The number of the header extension for the audio level (RFC 6464) in the first section of an answer.
///
/// # Errors
/// [`DescriptionError`].
pub fn level_extension(answer: &str) -> Result<Option<u8>, DescriptionError> {
    let sections = Description::parse(answer)?.sections;
    Ok(sections
        .first()
        .and_then(|sent| sent.media()?.extension(AUDIO_LEVEL_URI)))
}

/// Opus with NACK, and the header extensions for level and section.
///
/// # Errors
/// If the library refuses one of them.
pub fn media_engine() -> Result<MediaEngine, Error> {
    let mut media = MediaEngine::default();
    let kind = RtpCodecKind::Audio;
    let codec = RTCRtpCodecParameters {
        rtp_codec: opus(),
        payload_type: OPUS_PAYLOAD_TYPE,
    };
    media.register_codec(codec, kind)?;
    for uri in [AUDIO_LEVEL_URI, SDES_MID_URI].map(str::to_owned) {
        media.register_header_extension(RTCRtpHeaderExtensionCapability { uri }, kind, None)?;
    }
    let nack = RTCPFeedback {
        typ: "nack".to_owned(),
        parameter: String::new(),
    };
    media.register_feedback(nack, kind);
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
#[must_use]
pub fn audio_track(id: &str, ssrc: u32) -> MediaStreamTrack {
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
