//! Summarises the SDP offer of a past call, to tell whether other media settings would have accepted it.

use tandem_call_log::{CallRecord, KeyExchange};
use tandem_model::{MediaConfig, MediaEncryption, ReasonCode};
use tandem_rtp_proto::Codec;
use tandem_sip_proto::Transport;

/// Static payload types that offers may list without `a=rtpmap` (RFC 3551 §6).
const STATIC_TYPES: [(&str, &str); 6] = [
    ("0", "PCMU"),
    ("3", "GSM"),
    ("4", "G723"),
    ("8", "PCMA"),
    ("9", "G722"),
    ("18", "G729"),
];

/// The codecs and encryption in the audio sections of a past SDP offer.
///
/// The real negotiation cannot be repeated, because traces mask the keys.
#[derive(Default)]
pub(super) struct Offer {
    pub(super) codecs: Vec<String>,
    pub(super) has_plain_profile: bool,
    pub(super) has_keys: bool,
    /// ICE and DTLS-SRTP, with which a call may use Opus even if `media.codecs` omits it.
    pub(super) has_dtls: bool,
    /// Over a WebSocket, DTLS-SRTP is accepted with every setting of encryption.
    pub(super) is_over_websocket: bool,
}

impl Offer {
    pub(super) fn read(sdp: &str) -> Self {
        let mut offer = Self {
            has_dtls: sdp.contains("\na=fingerprint:") && sdp.contains("\na=ice-ufrag:"),
            ..Self::default()
        };
        for section in sdp
            .split("\nm=")
            .filter(|section| section.starts_with("audio "))
        {
            // The line reads `audio port profile formats...` (RFC 8866 §5.14), so the profile is the third word.
            let mut words = section
                .lines()
                .next()
                .unwrap_or_default()
                .split_whitespace()
                .skip(2);
            offer.has_plain_profile |= words
                .next()
                .is_some_and(|profile| profile.starts_with("RTP/AVP"));
            offer.has_keys |= section.contains("\na=crypto:");
            let rtpmaps = section
                .lines()
                .filter_map(|line| line.strip_prefix("a=rtpmap:")?.split_once(' '));
            // The `rtpmap` lines come last, so that they override the static names.
            let names: std::collections::HashMap<_, _> =
                STATIC_TYPES.into_iter().chain(rtpmaps).collect();
            let codecs =
                words.filter_map(|payload_type| names.get(payload_type)?.split('/').next());
            // Telephone events (RFC 4733) are listed like a codec, but carry no audio.
            let codecs = codecs.filter(|name| !name.eq_ignore_ascii_case("telephone-event"));
            offer.codecs.extend(codecs.map(str::to_owned));
        }
        offer
    }

    /// The part of an offer that a call has used, for calls without a trace.
    pub(super) fn of_record(record: &CallRecord) -> Option<Self> {
        let has_dtls = record.media_encryption == Some(KeyExchange::Dtls);
        let transport = Transport::of(record.parties.transport.as_bytes());
        Some(Self {
            codecs: vec![record.codec?.to_owned()],
            has_plain_profile: record.media_encryption.is_none(),
            has_keys: record.media_encryption.is_some() && !has_dtls,
            has_dtls,
            is_over_websocket: transport.is_some_and(Transport::is_websocket),
        })
    }

    /// The offered codecs that Tandem has.
    pub(super) fn supported(&self) -> impl Iterator<Item = Codec> {
        self.codecs.iter().filter_map(|name| Codec::by_name(name))
    }

    /// The reason for which these media options reject the offer.
    pub(super) fn rejection(&self, media: &MediaConfig) -> Option<ReasonCode> {
        let has_encryption = match media.encryption.unwrap_or_default() {
            MediaEncryption::Disable => self.has_plain_profile,
            MediaEncryption::Allow => self.has_plain_profile || self.has_keys,
            MediaEncryption::Require => self.has_keys,
        };
        let is_webrtc = self.has_dtls && (self.is_over_websocket || media.accepts_dtls());
        if !has_encryption && !is_webrtc {
            return Some(ReasonCode::NoCommonCrypto);
        }
        let is_allowed = |codec: Codec| {
            if is_webrtc {
                media.allows_codec(codec.name(), codec.clock(), true)
            } else {
                allows(media, codec)
            }
        };
        (!self.supported().any(is_allowed)).then_some(ReasonCode::NoCommonCodec)
    }
}

pub(super) fn allows(media: &MediaConfig, codec: Codec) -> bool {
    media.allows_codec(codec.name(), codec.clock(), Codec::USUAL.contains(&codec))
}
