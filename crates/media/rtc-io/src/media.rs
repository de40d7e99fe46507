//! The codecs and options that this node accepts in an audio or video section of a client's SDP. Clients publish Opus
//! and VP8. A *layer* is one resolution of a simulcast video. *Phone codecs* are G.711 and G.722, in which a client may
//! receive callers without transcoding.

use rtc::interceptor::{RTCPFeedback, RTPHeaderExtension, StreamInfo};
use rtc::sdp::extmap::{AUDIO_LEVEL_URI, SDES_MID_URI, SDES_RTP_STREAM_ID_URI, TRANSPORT_CC_URI};
use strum::IntoStaticStr;

use crate::encoding::{Encoding, PhoneCodecs};
use crate::lines::{Lines, token};

/// The layers of LiveKit's clients from the largest to the smallest: full, half, quarter. Their order in an offer varies.
/// Other clients list the preferred layer first.
const LAYERS: [&str; 3] = ["f", "h", "q"];
/// The most layers of a video. Further ones are not answered, and so not sent.
const MAX_LAYERS: usize = 4;

/// Audio or video.
#[derive(Clone, Copy, PartialEq, Eq, Debug, IntoStaticStr)]
#[strum(serialize_all = "kebab-case")]
pub enum MediaKind {
    Audio,
    Video,
}

/// The one codec of a kind of media, which every client has, and the options that are accepted with it.
pub(crate) struct Codec {
    pub(crate) name: &'static str,
    pub(crate) clock_rate: u32,
    /// 0 for video.
    pub(crate) channels: u16,
    /// The value of `a=fmtp`; may be empty.
    pub(crate) parameters: &'static str,
    /// The payload type in our own offers.
    pub(crate) payload_type: u8,
    /// The values of `a=rtcp-fb` (RFC 4585 §4.2).
    feedback: &'static [&'static str],
    extensions: &'static [&'static str],
}

const OPUS: Codec = Codec {
    name: "opus",
    clock_rate: 48_000,
    channels: 2,
    parameters: "minptime=10;useinbandfec=1",
    payload_type: 111,
    feedback: &["nack"],
    extensions: &[AUDIO_LEVEL_URI, SDES_MID_URI],
};

/// With transport-cc, clients learn how much video they can send; without it, a sharp picture takes them 20 s. Audio never
/// changes its rate, and does without the additional octets.
const VP8: Codec = Codec {
    name: "VP8",
    clock_rate: 90_000,
    channels: 0,
    parameters: "",
    payload_type: 96,
    feedback: &["nack", "nack pli", "goog-remb", "transport-cc"],
    extensions: &[SDES_MID_URI, SDES_RTP_STREAM_ID_URI, TRANSPORT_CC_URI],
};

/// The accepted part of an audio or video section.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(crate) struct Media {
    pub(crate) kind: MediaKind,
    /// The direction, as the client sees it.
    pub(crate) sends: bool,
    pub(crate) receives: bool,
    /// The offerer chooses it (RFC 3264 §6.1).
    pub(crate) payload_type: u8,
    /// The further codecs of a section in which the client only receives audio. Where it sends there are none: LiveKit's
    /// Python SDK stays silent if its `max_bitrate` does not suit the answer.
    pub(crate) phone_codecs: PhoneCodecs,
    pub(crate) feedback: Vec<&'static str>,
    /// The number and the URI of each header extension (RFC 8285).
    pub(crate) extensions: Vec<(u8, &'static str)>,
    /// Whether RTCP may omit reports (RFC 5506).
    pub(crate) has_reduced_rtcp: bool,
    /// The client's id of the track that it sends: the second part of `a=msid` (RFC 8830 §2).
    track: Option<String>,
    /// `None` if packets must name their section and layer.
    pub(crate) ssrc: Option<u32>,
    /// The ids of the layers of a simulcast video (RFC 8853).
    pub(crate) layers: Vec<String>,
}

impl MediaKind {
    /// The name in `m=` lines.
    pub(crate) fn name(self) -> &'static str {
        self.into()
    }

    /// The RTP clock of a packet, in Hz.
    pub(crate) fn clock_rate(self, encoding: Encoding) -> u32 {
        match encoding {
            Encoding::Phone(codec) => codec.clock(),
            Encoding::Common | Encoding::OpusCopy(_) => self.codec().clock_rate,
        }
    }

    pub(crate) const fn codec(self) -> &'static Codec {
        match self {
            Self::Audio => &OPUS,
            Self::Video => &VP8,
        }
    }
}

impl Media {
    /// `None` if the section lacks the codec of its kind.
    pub(crate) fn parse(kind: MediaKind, lines: Lines<'_>) -> Option<Self> {
        let codec = kind.codec();
        let pairs = |prefix| {
            lines
                .values(prefix)
                .filter_map(|value| value.split_once(' '))
        };
        let mut maps = lines.values("a=rtpmap:").filter_map(parse_rtpmap);
        let (format, _) = maps.find(|(_, name)| name.eq_ignore_ascii_case(codec.name))?;
        let is_offered = |feedback: &&str| {
            pairs("a=rtcp-fb:")
                .any(|(of, offered)| offered == *feedback && [format, "*"].contains(&of))
        };
        let extensions = codec.extensions.iter().filter_map(|uri| {
            let (number, _) =
                pairs("a=extmap:").find(|(_, rest)| rest.split(' ').next() == Some(uri))?;
            // The number may be followed by a direction, such as `1/recvonly`.
            Some((number.split('/').next()?.parse().ok()?, *uri))
        });
        let layers = lines
            .values("a=simulcast:send ")
            .take(1)
            .flat_map(|list| list.split([';', ',']));
        let layers = layers.filter_map(|layer| token(layer.trim_start_matches('~')));
        let layers: Vec<_> = layers.take(MAX_LAYERS).collect();
        // Further SSRCs are those of retransmissions, which are not negotiated.
        let ssrc = pairs("a=ssrc:").next().filter(|_| layers.is_empty());
        let is_active = !lines.has("a=inactive");
        let sends = is_active && !lines.has("a=recvonly");
        let payload_type = format.parse().ok().filter(|number| *number < 128)?;
        let phone_codecs = PhoneCodecs::matching(|codec| {
            let is_usable = kind == MediaKind::Audio && !sends;
            is_usable && codec.payload_type() != payload_type && lists(lines, codec)
        });
        Some(Self {
            kind,
            sends,
            receives: is_active && !lines.has("a=sendonly"),
            payload_type,
            phone_codecs,
            feedback: codec.feedback.iter().copied().filter(is_offered).collect(),
            extensions: extensions.collect(),
            has_reduced_rtcp: lines.has("a=rtcp-rsize"),
            track: pairs("a=msid:").find_map(|(_, track)| token(track)),
            ssrc: ssrc.and_then(|(ssrc, _)| ssrc.parse().ok()),
            layers,
        })
    }

    /// The media of our own offers. They need no header extensions, because no packet is sent before the answer.
    pub(crate) fn offered(kind: MediaKind) -> Self {
        let feedback = kind.codec().feedback.iter().copied();
        Self {
            kind,
            sends: false,
            receives: true,
            payload_type: kind.codec().payload_type,
            phone_codecs: PhoneCodecs::matching(|_| kind == MediaKind::Audio),
            feedback: feedback.filter(|name| *name != "transport-cc").collect(),
            extensions: Vec::new(),
            has_reduced_rtcp: true,
            track: None,
            ssrc: None,
            layers: Vec::new(),
        }
    }

    /// The client's id of the track that it publishes.
    pub(crate) fn published(&self) -> Option<&str> {
        self.track.as_deref().filter(|_| self.sends)
    }

    /// The one layer that is forwarded; `None` without simulcast.
    pub(crate) fn largest_layer(&self) -> Option<&str> {
        let mut known = LAYERS.into_iter();
        let largest = known.find(|known| self.layers.iter().any(|layer| layer == known));
        largest.or(self.layers.first().map(String::as_str))
    }

    /// Declines all layers but the largest (RFC 8853 §5.3.2).
    pub(crate) fn keep_largest_layer(&mut self) {
        self.layers = Vec::from_iter(self.largest_layer().map(str::to_owned));
    }

    /// The number of a header extension.
    pub(crate) fn extension(&self, uri: &str) -> Option<u8> {
        let (number, _) = self.extensions.iter().find(|(_, other)| *other == uri)?;
        Some(*number)
    }

    /// A stream in this section, as the library's interceptors need it.
    pub(crate) fn stream_info(&self, ssrc: u32) -> StreamInfo {
        let feedback = self.feedback.iter().map(|feedback| {
            let (typ, parameter) = feedback.split_once(' ').unwrap_or((feedback, ""));
            RTCPFeedback {
                typ: typ.to_owned(),
                parameter: parameter.to_owned(),
            }
        });
        let extensions = self
            .extensions
            .iter()
            .map(|&(number, uri)| RTPHeaderExtension {
                uri: uri.to_owned(),
                id: number.into(),
            });
        StreamInfo {
            ssrc,
            payload_type: self.payload_type,
            clock_rate: self.kind.codec().clock_rate,
            rtcp_feedback: feedback.collect(),
            rtp_header_extensions: extensions.collect(),
            ..StreamInfo::default()
        }
    }
}

/// Whether a section has a codec under its static payload type (RFC 3551 §6), the only one that clients use for it.
fn lists(lines: Lines<'_>, codec: tandem_rtp_proto::Codec) -> bool {
    let is_its_number = |format: &str| format.parse() == Ok(codec.payload_type());
    let words = lines.values("m=").flat_map(str::split_ascii_whitespace);
    let mut maps = lines.values("a=rtpmap:").filter_map(parse_rtpmap);
    words.skip(3).any(is_its_number)
        && maps
            .any(|(format, name)| is_its_number(format) && name.eq_ignore_ascii_case(codec.name()))
}

/// The format and the codec's name in the value of `a=rtpmap`.
pub(crate) fn parse_rtpmap(value: &str) -> Option<(&str, &str)> {
    let (format, encoding) = value.split_once(' ')?;
    let (name, _) = encoding.split_once('/')?;
    Some((format, name))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn parse(kind: MediaKind, lines: &str) -> Option<Media> {
        Media::parse(kind, Lines(&lines.lines().collect::<Vec<_>>()))
    }

    #[test]
    fn only_known_options_of_the_chosen_codec_count() {
        let lines = format!(
            "a=rtpmap:9 G722/8000\na=rtpmap:109 OPUS/48000/2\na=rtcp-fb:9 nack\na=rtcp-fb:109 transport-cc\n\
             a=extmap:2 urn:other\na=extmap:1/sendonly {AUDIO_LEVEL_URI} vad=on\na=ssrc:7 cname:x\na=ssrc:8 cname:x"
        );
        let media = parse(MediaKind::Audio, &lines).expect("Opus");
        assert_eq!((media.payload_type, media.ssrc), (109, Some(7)));
        assert_eq!(media.feedback, [""; 0]);
        assert_eq!(media.extensions, [(1, AUDIO_LEVEL_URI)]);
        assert_eq!(parse(MediaKind::Video, &lines), None);
    }

    #[test]
    fn ended_track_is_not_published() {
        for (direction, is_published) in [
            ("sendonly", true),
            ("sendrecv", true),
            ("recvonly", false),
            ("inactive", false),
        ] {
            let lines = format!("a=rtpmap:96 VP8/90000\na=msid:- 5f3a\na={direction}");
            let media = parse(MediaKind::Video, &lines).expect("VP8");
            assert_eq!(media.published(), is_published.then_some("5f3a"));
        }
    }

    #[test]
    fn largest_layer() {
        for (offered, largest) in [("q;h;f", "f"), ("q;~f", "f"), ("h;q", "h"), ("1;2", "1")] {
            let lines =
                format!("a=rtpmap:96 VP8/90000\na=ssrc:7 cname:x\na=simulcast:send {offered}");
            let media = parse(MediaKind::Video, &lines).expect("VP8");
            assert_eq!((media.largest_layer(), media.ssrc), (Some(largest), None));
        }
    }
}
