//! Offer and answer (RFC 3264) with the media options of a call.

use tandem_model::{Account, MediaConfig, MediaEncryption, OutboundTrunkSpec, ReasonCode};
use tandem_rtp_io::dtls_fingerprint;
use tandem_rtp_proto::Codec;
use tandem_rtp_proto::sdp::{AudioStream, Encryption, NotAgreed, Policy, Rejected, Session};
use tandem_rtp_proto::srtp::Seed;
use tandem_sip_proto::Transport;

/// Status, reason and `Warning` value of a refused offer.
pub(crate) struct RefusedOffer {
    pub(crate) status: u16,
    pub(crate) reason: ReasonCode,
    pub(crate) warning: Option<String>,
}

/// Creates the SDP session of a call with these media options. Peers on a WebSocket are taken for browsers, which need
/// WebRTC and all have Opus (RFC 7874 §3).
pub(crate) fn session(media: &MediaConfig, transport: Transport) -> Session {
    let seed = Seed(rand::random());
    if transport.is_websocket() {
        Session::new(policy(media, &Codec::ALL), seed).with_webrtc(dtls_fingerprint())
    } else {
        Session::new(policy(media, &Codec::USUAL), seed)
    }
}

/// Negotiates the SDP offer in the body of an INVITE.
pub(crate) fn accept_offer(
    session: &mut Session,
    body: &[u8],
) -> Result<AudioStream, RefusedOffer> {
    let refused = |status: u16, reason: ReasonCode, warning: u16, text: &str| RefusedOffer {
        status,
        reason,
        warning: Some(format!(
            "{warning} tandem \"{}\"",
            text.replace(['"', '\\'], "'")
        )),
    };
    if body.is_empty() {
        let text = "An INVITE must contain an offer";
        return Err(refused(488, ReasonCode::NoCommonCodec, 399, text));
    }
    session.take_offer(body).map_err(|error| {
        let warning = match &error {
            NotAgreed::Rejected(rejected) => rejected.warning(),
            NotAgreed::Missing
            | NotAgreed::Unreadable(_)
            | NotAgreed::Glare
            | NotAgreed::NoOffer => 399,
        };
        let reason = reason_of(&error);
        refused(error.status(), reason, warning, &error.to_string())
    })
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
pub(crate) fn account_media(mut media: MediaConfig, account: Option<&Account>) -> MediaConfig {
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
    media.overlaid(own)
}

#[cfg(test)]
mod tests {
    use tandem_model::CodecChoice;

    use super::*;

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
