//! Offer and answer (RFC 3264) with the media options of a call.

use tandem_dispatch::{BuiltInRule, merged_media};
use tandem_model::{
    Account, DispatchRule, InboundTrunk, MediaConfig, MediaEncryption, OutboundTrunkSpec,
    ReasonCode,
};
use tandem_rtp_io::dtls_fingerprint;
use tandem_rtp_proto::Codec;
use tandem_rtp_proto::sdp::{AudioStream, Encryption, NotAgreed, Policy, Rejected, Session};
use tandem_rtp_proto::srtp::Seed;
use tandem_sip_proto::Transport;

use super::request::Refused;

/// The refusal of an offer, with a `Warning` of this code (RFC 3261 §20.43).
fn with_warning(refused: Refused, code: u16, text: &str) -> Refused {
    let text = text.replace(['"', '\\'], "'");
    refused.with("Warning", &format!("{code} tandem \"{text}\""))
}

fn refusal(error: &NotAgreed) -> Refused {
    let code = match error {
        NotAgreed::Rejected(rejected) => rejected.warning(),
        NotAgreed::Missing | NotAgreed::Unreadable(_) | NotAgreed::Glare | NotAgreed::NoOffer => {
            399
        }
    };
    let refused = Refused::new(error.status(), reason_of(error));
    with_warning(refused, code, &error.to_string())
}

/// Creates the SDP session of a call with these media options. Peers on a WebSocket are taken for browsers, which need
/// WebRTC and all have Opus (RFC 7874 §3).
pub(crate) fn session(media: &MediaConfig, transport: Transport) -> Session {
    session_for_caller(media, transport, None)
}

/// Like [`session`], for the callee of a caller that uses the codec with this name.
pub(crate) fn session_for_caller(
    media: &MediaConfig,
    transport: Transport,
    codec: Option<&str>,
) -> Session {
    let is_webrtc = transport.is_websocket() || media.dtls_srtp == Some(true);
    let mut policy = policy(
        media,
        if is_webrtc {
            &Codec::ALL
        } else {
            &Codec::USUAL
        },
    );
    // Opus stays first, because it repairs losses on the callee's own network.
    if !policy.codecs.contains(&Codec::Opus) {
        policy.first_codec = codec.and_then(Codec::by_name);
    }
    let session = Session::new(policy, Seed(rand::random()));
    if transport.is_websocket() {
        session.with_webrtc(dtls_fingerprint())
    } else if is_webrtc {
        session.with_full_ice(dtls_fingerprint())
    } else {
        session
    }
}

/// Creates the session for an INVITE that begins a dialog, and negotiates its offer. The stream is `None` without one.
pub(crate) fn accept_invite(
    media: &MediaConfig,
    transport: Transport,
    offer: Option<&[u8]>,
) -> Result<(Session, Option<AudioStream>), Refused> {
    let mut session = session(media, transport);
    let Some(offer) = offer else {
        if !media.has_codec() {
            return Err(refusal(&Rejected::NoCodec.into()));
        }
        return Ok((session, None));
    };
    let mut accepted = accept_offer(&mut session, offer);
    // DTLS comes second, so that an offer that also has SDES keys needs no handshake, and survives a restart in place.
    let lacks_keys = accepted
        .as_ref()
        .is_err_and(|refused| refused.reason == ReasonCode::NoCommonCrypto);
    if lacks_keys && media.accepts_dtls() && session.webrtc().is_none() {
        let policy = policy(media, &Codec::ALL);
        session = Session::new(policy, Seed(rand::random())).with_full_ice(dtls_fingerprint());
        accepted = accept_offer(&mut session, offer);
    }
    Ok((session, Some(accepted?)))
}

/// Whether Firefox has written this description. A page's SIP library names only itself in `User-Agent`.
pub(crate) fn is_from_firefox(description: &[u8]) -> bool {
    description
        .split(|octet| *octet == b'\n')
        .any(|line| line.starts_with(b"o=mozilla"))
}

/// Negotiates the SDP offer in the body of an INVITE.
pub(crate) fn accept_offer(session: &mut Session, body: &[u8]) -> Result<AudioStream, Refused> {
    if body.is_empty() {
        let text = "An INVITE must contain an offer";
        let refused = Refused::new(488, ReasonCode::NoCommonCodec);
        return Err(with_warning(refused, 399, text));
    }
    session.take_offer(body).map_err(|error| refusal(&error))
}

/// The reason code of a failed negotiation.
pub(crate) fn reason_of(error: &NotAgreed) -> ReasonCode {
    match error {
        NotAgreed::Rejected(
            Rejected::Encrypted | Rejected::NoKeys | Rejected::Profile | Rejected::WebRtc,
        ) => ReasonCode::NoCommonCrypto,
        NotAgreed::Missing
        | NotAgreed::Rejected(Rejected::NoAudio | Rejected::NoCodec | Rejected::Declined) => {
            ReasonCode::NoCommonCodec
        }
        NotAgreed::Unreadable(_) => ReasonCode::BadSdp,
        NotAgreed::Glare | NotAgreed::NoOffer => ReasonCode::ProtocolError,
    }
}

/// Allows the usual codecs and the listed ones, or only the listed ones, and sets the encryption.
fn policy(media: &MediaConfig, usual: &[Codec]) -> Policy {
    let is_taken =
        |codec: &Codec| media.allows_codec(codec.name(), codec.clock(), usual.contains(codec));
    Policy {
        codecs: Codec::ALL.into_iter().filter(is_taken).collect(),
        prefers_wideband: media.prefer_wideband.unwrap_or_default(),
        encryption: match media.encryption.unwrap_or_default() {
            MediaEncryption::Disable => Encryption::Disable,
            MediaEncryption::Allow => Encryption::Allow,
            MediaEncryption::Require => Encryption::Require,
        },
        ..Policy::default()
    }
}

/// The media options of a call over this trunk.
pub(crate) fn outbound_media(trunk: &OutboundTrunkSpec) -> MediaConfig {
    MediaConfig::with_legacy(trunk.media.as_ref(), trunk.media_encryption)
}

/// The media options of an inbound call: those of trunk and rule, overridden by those of the caller's account.
pub(crate) fn inbound_media(
    trunk: Option<&InboundTrunk>,
    rule: &DispatchRule,
    account: Option<&Account>,
) -> MediaConfig {
    let mut media = merged_media(trunk, rule);
    let Some(account) = account else { return media };
    let is_required = media.encryption == Some(MediaEncryption::Require);
    let mut own = account
        .spec
        .options()
        .media
        .as_deref()
        .cloned()
        .unwrap_or_default();
    // An account cannot switch off the encryption that the trunk or the rule requires.
    own.encryption.take_if(|_| is_required);
    // Phones that are set to SRTP need no setting here.
    media.encryption = media
        .encryption
        .or(own.encryption)
        .or(Some(MediaEncryption::Allow));
    // A carrier lists first the codec that it need not transcode. A phone has its maker's order, which is no reason to lose
    // wideband audio, unless the call leaves over a trunk.
    let stays_inside = BuiltInRule::of(rule.id.as_str()) != Some(BuiltInRule::DialOut);
    media.prefer_wideband.get_or_insert(stays_inside);
    media.overlaid(own)
}

#[cfg(test)]
mod tests {
    use tandem_model::CodecChoice;

    use super::*;

    #[test]
    fn model_knows_all_codecs() {
        let codecs = Codec::ALL.map(|codec| (codec.name(), codec.clock()));
        assert_eq!(codecs, MediaConfig::SUPPORTED_CODECS);
    }

    #[test]
    fn invite_without_offer_needs_a_codec() {
        let media = MediaConfig {
            only_listed_codecs: true,
            ..MediaConfig::default()
        };
        let refused = accept_invite(&media, Transport::Udp, None).err();
        assert_eq!(refused.map(|refused| refused.status), Some(488));
    }

    #[test]
    fn opus_must_be_listed() {
        let codecs = |only_listed_codecs, listed: &[(&str, u32)]| {
            let choice = |(name, rate): &(&str, u32)| CodecChoice {
                name: (*name).into(),
                rate: *rate,
            };
            policy(
                &MediaConfig {
                    only_listed_codecs,
                    codecs: listed.iter().map(choice).collect(),
                    ..MediaConfig::default()
                },
                &Codec::USUAL,
            )
            .codecs
        };
        let usual = Codec::USUAL.to_vec();
        assert_eq!(codecs(false, &[]), usual);
        assert_eq!(codecs(false, &[("opus", 8_000)]), usual, "no such clock");
        assert_eq!(codecs(false, &[("OPUS", 48_000)]), Codec::ALL);
        assert_eq!(codecs(true, &[("opus", 0)]), [Codec::Opus]);
        assert_eq!(
            codecs(true, &[("pcma", 8_000), ("AMR", 0)]),
            [Codec::Pcma],
            "unsupported media sections are skipped"
        );
    }
}
