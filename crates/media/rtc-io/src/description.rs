//! Reads the session description (SDP) of a WebRTC client.

mod section;

use tandem_rtp_proto::Codec;
use tandem_rtp_proto::sdp::{DtlsParameters, DtlsRole, Fingerprint, IceCredentials, WebRtcPeer};

pub(crate) use self::section::{Content, Section};
use crate::encoding::PHONE_CODECS;
use crate::lines::{Lines, token};
use crate::media::parse_rtpmap;

/// The longest description in octets. A browser needs 1 kB for each audio track and 5 kB for each video.
pub const MAX_DESCRIPTION_LEN: usize = 1 << 20;
/// The most media sections. Clients add one for each track that they publish or receive.
pub(crate) const MAX_SECTIONS: usize = 256;
/// The most fingerprints that are kept. Browsers send one, aiortc three.
const MAX_FINGERPRINTS: usize = 4;

/// The parts of a client's offer or answer that its connection needs (RFC 8829 §5.8).
///
/// Candidates are not among them. A client's addresses follow from its checks, so it cannot direct datagrams at others.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Description {
    text: Box<str>,
    pub(crate) peer: WebRtcPeer,
    pub(crate) sections: Vec<Section>,
    pub(crate) options: AnswerOptions,
}

/// Options that our answer to a description turns on.
#[derive(Clone, Copy, PartialEq, Eq, Default, Debug)]
pub(crate) struct AnswerOptions {
    /// Whether header extensions may have numbers above 14 (RFC 8285 §6).
    pub(crate) allows_mixed_extensions: bool,
    pub(crate) opus: OpusOptions,
}

/// The requests of an answer to the client's Opus encoder (RFC 7587 §6.1). The default has none.
#[derive(Clone, Copy, PartialEq, Eq, Default, Debug)]
pub struct OpusOptions {
    /// `usedtx`: whether the client sends hardly any packets during silence.
    pub uses_dtx: bool,
    /// `maxplaybackrate`, in Hz: the client leaves out the frequencies above half of it.
    pub max_playback_rate: Option<u32>,
}

/// A description cannot be used.
#[derive(Clone, Copy, PartialEq, Eq, Debug, thiserror::Error)]
pub enum DescriptionError {
    #[error("the description has {0} octets, the maximum is {MAX_DESCRIPTION_LEN}")]
    TooLong(usize),
    #[error("the description has more than {MAX_SECTIONS} media sections")]
    TooManySections,
    /// The beginning of the line.
    #[error("the description lacks a valid line that begins with {0}")]
    Missing(&'static str),
    #[error("two media sections have the same a=mid")]
    RepeatedMid,
    #[error("no media section has Opus, VP8 or data channels")]
    NothingInCommon,
}

impl Description {
    /// Reads a description. Lines that it does not need are not checked.
    ///
    /// # Errors
    /// [`DescriptionError`].
    pub fn parse(sdp: &str) -> Result<Self, DescriptionError> {
        if sdp.len() > MAX_DESCRIPTION_LEN {
            return Err(DescriptionError::TooLong(sdp.len()));
        }
        let lines: Vec<&str> = sdp.lines().map(str::trim_ascii_end).collect();
        let mut parts = lines.chunk_by(|_, next| !next.starts_with("m=")).map(Lines);
        let session = parts.next().unwrap_or(Lines(&[]));
        // Firefox also sends the simulcast layers that our answer pauses, and may then omit the largest. So it is
        // answered with the largest layer alone.
        let ignores_pauses = session.values("o=mozilla").next().is_some();
        let mut sections = Vec::<Section>::new();
        let mut bundle = None;
        for lines in parts {
            if sections.len() == MAX_SECTIONS {
                return Err(DescriptionError::TooManySections);
            }
            let mut section = Section::parse(lines)?;
            if ignores_pauses && let Content::Media(media) = &mut section.content {
                media.keep_largest_layer();
            }
            if !section.mid.is_empty() && sections.iter().any(|other| other.mid == section.mid) {
                return Err(DescriptionError::RepeatedMid);
            }
            // All sections use the transport of the first accepted one (RFC 9143 §7.3.1).
            bundle = bundle.or((section.content != Content::Declined).then_some(lines));
            sections.push(section);
        }
        let bundle = bundle.ok_or(DescriptionError::NothingInCommon)?;
        Ok(Self {
            text: sdp.into(),
            peer: peer([bundle, session])?,
            sections,
            options: AnswerOptions {
                allows_mixed_extensions: session.has("a=extmap-allow-mixed"),
                opus: OpusOptions::default(),
            },
        })
    }

    /// Like [`Self::parse`], for LiveKit's Go SDK, whose descriptions offer two things that fail:
    ///
    /// - It lists G.711 and G.722, but its `PCMRemoteTrack` decodes only Opus. So it gets all callers as Opus.
    /// - From version 2.20 on, it rejects the `ServerHello` of `rtc-dtls`. So it is made the DTLS server.
    ///
    /// # Errors
    /// [`DescriptionError`].
    pub fn parse_from_go_sdk(sdp: &str) -> Result<Self, DescriptionError> {
        let names_phone_codec = |line: &str| {
            let map = line.strip_prefix("a=rtpmap:").and_then(parse_rtpmap);
            let codec = map.and_then(|(_, name)| Codec::by_name(name));
            codec.is_some_and(|codec| PHONE_CODECS.contains(&codec))
        };
        // The text itself is changed, because the node that has the connection may read it again.
        let opus_only: String = sdp
            .split_inclusive('\n')
            .filter(|line| !names_phone_codec(line))
            .collect();
        Self::parse(&opus_only.replace("a=setup:actpass", "a=setup:passive"))
    }

    /// Sets the options of the answer to this offer.
    #[must_use]
    pub fn with_opus(mut self, opus: OpusOptions) -> Self {
        self.options.opus = opus;
        self
    }

    /// See [`Self::with_opus`].
    #[must_use]
    pub fn opus(&self) -> OpusOptions {
        self.options.opus
    }

    /// The text that was read, for the node that has the connection.
    #[must_use]
    pub fn into_text(self) -> String {
        self.text.into()
    }

    /// The number of media sections, 1 to 256.
    #[must_use]
    pub fn section_count(&self) -> usize {
        self.sections.len()
    }
}

/// The client's settings of ICE and DTLS, from the first of `levels` that has each.
fn peer(levels: [Lines<'_>; 2]) -> Result<WebRtcPeer, DescriptionError> {
    let values = |prefix| {
        levels
            .into_iter()
            .flat_map(move |lines| lines.values(prefix))
    };
    let credential = |prefix| {
        values(prefix)
            .find_map(token)
            .ok_or(DescriptionError::Missing(prefix))
    };
    let ice = IceCredentials {
        ufrag: credential("a=ice-ufrag:")?,
        password: credential("a=ice-pwd:")?,
    };
    let fingerprints = values("a=fingerprint:").filter_map(Fingerprint::parse);
    let fingerprints: Vec<_> = fingerprints.take(MAX_FINGERPRINTS).collect();
    if fingerprints.is_empty() {
        return Err(DescriptionError::Missing("a=fingerprint:"));
    }
    // Given the choice, the lite side waits: only the client knows when its checks have succeeded.
    let role = values("a=setup:").find_map(|setup| DtlsRole::opposite_of(setup).ok());
    let dtls = DtlsParameters {
        role: role.unwrap_or(DtlsRole::Server),
        fingerprints,
        session_id: 0,
    };
    Ok(WebRtcPeer { ice, dtls })
}

#[cfg(test)]
pub(crate) mod tests {
    use super::*;

    /// A description with valid lines for the session, and these sections.
    pub(crate) fn with_sections(sections: &str) -> String {
        let fingerprint = tandem_rtp_io::dtls_fingerprint();
        format!(
            "v=0\na=ice-ufrag:session\na=ice-pwd:secret\na=fingerprint:{fingerprint}\n{sections}"
        )
    }

    fn data(mid: usize) -> String {
        format!("m=application 9 UDP/DTLS/SCTP webrtc-datachannel\na=mid:{mid}\n")
    }

    #[test]
    fn transport_of_the_first_accepted_section() {
        let declined = "m=video 9 UDP/TLS/RTP/SAVPF 98\na=mid:v\na=ice-ufrag:declined\na=rtpmap:98 H264/90000\n";
        let candidates = "a=candidate:1 1 udp 1 127.0.0.1 9 typ host\n".repeat(10_000);
        let sections = format!(
            "{declined}{}a=ice-ufrag:first\na=setup:passive\n{candidates}",
            data(0)
        );
        let peer = Description::parse(&with_sections(&sections))
            .expect("valid")
            .peer;
        assert_eq!((&*peer.ice.ufrag, &*peer.ice.password), ("first", "secret"));
        assert_eq!(peer.dtls.role, DtlsRole::Client);
    }

    #[test]
    fn go_sdk_becomes_the_dtls_server() {
        let offer = with_sections(&(data(0) + "a=setup:actpass\n"));
        let role = |sdp: &str| Description::parse(sdp).expect("valid").peer.dtls.role;
        let of_go_sdk = Description::parse_from_go_sdk(&offer).expect("valid");

        assert_eq!(role(&offer), DtlsRole::Server);
        assert_eq!(role(&of_go_sdk.into_text()), DtlsRole::Client);
    }

    #[test]
    fn declined_sections_need_no_mid() {
        let sections = data(0) + &"m=video 0 UDP/TLS/RTP/SAVPF 0\n".repeat(2);
        assert_eq!(
            Description::parse(&with_sections(&sections)).map(|one| one.section_count()),
            Ok(3)
        );
    }

    #[test]
    fn errors() {
        use DescriptionError::*;
        let valid = with_sections(&data(0));
        for (sdp, error) in [
            ("a=x\n".repeat(1 << 19), TooLong(2 << 20)),
            (
                with_sections(&(0..300).map(data).collect::<String>()),
                TooManySections,
            ),
            (with_sections(&data(0).repeat(2)), RepeatedMid),
            (String::new(), NothingInCommon),
            (
                valid.replace("a=mid:0", "a=mid:0\ra=other"),
                Missing("a=mid:"),
            ),
            (
                valid.replace("secret", &"x".repeat(300)),
                Missing("a=ice-pwd:"),
            ),
            (valid.replace("sha-256", "md5"), Missing("a=fingerprint:")),
            (valid.replace(" webrtc-datachannel", ""), Missing("m=")),
        ] {
            assert_eq!(Description::parse(&sdp), Err(error));
        }
    }
}
