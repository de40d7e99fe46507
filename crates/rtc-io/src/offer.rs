//! The parts of an offer that decide where tracks go.

use rtc::rtp_transceiver::rtp_sender::RtpCodecKind;

use crate::connection::AUDIO_LEVEL;

/// A media section of an offer (RFC 8866 §5.14).
#[derive(Clone, PartialEq, Eq, Debug)]
pub(crate) struct Section {
    pub(crate) kind: RtpCodecKind,
    pub(crate) mid: String,
    pub(crate) direction: Direction,
    /// The client's id of the track that it sends: the second part of `a=msid` (RFC 8830 §2).
    pub(crate) track: Option<String>,
    /// The number of the header extension with the audio level (RFC 6464).
    pub(crate) level_extension: Option<u8>,
}

/// The direction of a section, as the client sees it.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Direction {
    SendsAndReceives,
    Sends,
    Receives,
    Inactive,
}

impl Section {
    /// Whether the client can receive a track of a kind in this section.
    pub(crate) fn receives(&self, kind: RtpCodecKind) -> bool {
        self.direction == Direction::Receives && self.kind == kind
    }

    /// The track that the client publishes in this section.
    pub(crate) fn published(&self) -> Option<&str> {
        let sends = matches!(
            self.direction,
            Direction::Sends | Direction::SendsAndReceives
        );
        self.track.as_deref().filter(|_| sends)
    }
}

/// Reads the audio and video sections of an offer.
pub(crate) fn sections(sdp: &str) -> Vec<Section> {
    let mut sections: Vec<Section> = Vec::new();
    // Whether the lines belong to an audio or video section.
    let mut is_media = false;
    for line in sdp.lines().map(str::trim_end) {
        if let Some(media) = line.strip_prefix("m=") {
            let kind = match media.split(' ').next() {
                Some("audio") => RtpCodecKind::Audio,
                Some("video") => RtpCodecKind::Video,
                _ => RtpCodecKind::Unspecified,
            };
            is_media = kind != RtpCodecKind::Unspecified;
            if is_media {
                sections.push(Section {
                    kind,
                    mid: String::new(),
                    direction: Direction::SendsAndReceives,
                    track: None,
                    level_extension: None,
                });
            }
        } else if let (Some(section), true) = (sections.last_mut(), is_media) {
            read_attribute(section, line.strip_prefix("a=").unwrap_or_default());
        }
    }
    sections
}

fn read_attribute(section: &mut Section, attribute: &str) {
    let (name, value) = attribute.split_once(':').unwrap_or((attribute, ""));
    match name {
        "mid" => value.clone_into(&mut section.mid),
        "sendrecv" => section.direction = Direction::SendsAndReceives,
        "sendonly" => section.direction = Direction::Sends,
        "recvonly" => section.direction = Direction::Receives,
        "inactive" => section.direction = Direction::Inactive,
        "msid" => section.track = value.split(' ').nth(1).map(str::to_owned),
        "extmap" => {
            let mut parts = value.split(' ');
            // The number may be followed by a direction, such as `1/recvonly`.
            let number = parts.next().and_then(|number| number.split('/').next());
            if parts.next() == Some(AUDIO_LEVEL) {
                section.level_extension = number.and_then(|number| number.parse().ok());
            }
        }
        _ => {}
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const OFFER: &str = "v=0\r\na=group:BUNDLE 0 1 2 3\r\na=inactive\r\n\
        m=audio 9 UDP/TLS/RTP/SAVPF 111 63\r\na=mid:0\r\na=recvonly\r\n\
        m=video 9 UDP/TLS/RTP/SAVPF 96\r\na=mid:1\r\na=inactive\r\n\
        m=application 9 UDP/DTLS/SCTP webrtc-datachannel\r\na=mid:2\r\n\
        m=audio 9 UDP/TLS/RTP/SAVPF 111\r\na=mid:3\r\na=sendonly\r\na=msid:- 5f3a\r\n\
        a=extmap:1 urn:ietf:params:rtp-hdrext:ssrc-audio-level\r\na=extmap:4 urn:ietf:params:rtp-hdrext:sdes:mid\r\n";

    #[test]
    fn sections_of_a_client() {
        let sections = sections(OFFER);
        let facts = sections.iter().map(|section| {
            let Section { mid, direction, .. } = section;
            (mid.as_str(), *direction, section.published())
        });
        let expected = [
            ("0", Direction::Receives, None),
            ("1", Direction::Inactive, None),
            ("3", Direction::Sends, Some("5f3a")),
        ];
        assert!(facts.eq(expected), "{sections:?}");
        assert_eq!(sections[2].level_extension, Some(1));
        assert_eq!(sections[1].kind, RtpCodecKind::Video);
    }

    #[test]
    fn ended_track_is_not_published() {
        let offer = OFFER.replace("sendonly", "recvonly");
        assert!(
            sections(&offer)
                .iter()
                .all(|section| section.published().is_none())
        );
    }
}
