use crate::DescriptionError;
use crate::lines::{Lines, token};
use crate::media::{Media, MediaKind};

/// The format of a section for data channels (RFC 8841 §4.1).
const DATA_FORMAT: &str = "webrtc-datachannel";

/// A media section (RFC 8866 §5.14), as the client sees it.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(crate) struct Section {
    /// Empty if a declined section has none, as in pion's answers.
    pub(crate) mid: String,
    /// The words of the `m=` line, without the port and with only one format.
    pub(crate) name: String,
    pub(crate) profile: String,
    pub(crate) format: String,
    pub(crate) content: Content,
    /// The client would receive here, but not in our codec.
    lacks_decoder: bool,
}

/// The use of a section.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(crate) enum Content {
    Media(Media),
    Data,
    /// The client has closed the section, or offers no supported codec in it.
    Declined,
}

impl Section {
    pub(crate) fn parse(lines: Lines<'_>) -> Result<Self, DescriptionError> {
        let mut words = lines
            .values("m=")
            .take(1)
            .flat_map(str::split_ascii_whitespace);
        let mut word = || {
            words
                .next()
                .and_then(token)
                .ok_or(DescriptionError::Missing("m="))
        };
        let name = word()?;
        let port = word()?;
        let profile = word()?;
        let mut format = word()?;
        // With `bundle-only`, port 0 only asks for the bundle's transport (RFC 9143 §6).
        let is_closed = port == "0" && !lines.has("a=bundle-only");
        let content = match &*name {
            _ if is_closed => None,
            "audio" => Media::parse(MediaKind::Audio, lines).map(Content::Media),
            "video" => Media::parse(MediaKind::Video, lines).map(Content::Media),
            _ => (format == DATA_FORMAT).then_some(Content::Data),
        };
        if let Some(Content::Media(media)) = &content {
            format = media.payload_type.to_string();
        }
        let mid = lines
            .values("a=mid:")
            .find_map(token)
            .or(is_closed.then(String::new));
        Ok(Self {
            mid: mid.ok_or(DescriptionError::Missing("a=mid:"))?,
            name,
            profile,
            format,
            lacks_decoder: content.is_none() && !is_closed && lines.has("a=recvonly"),
            content: content.unwrap_or(Content::Declined),
        })
    }

    /// A section of our own offers, in which the client receives a track.
    pub(crate) fn for_track(index: usize, kind: MediaKind) -> Self {
        let media = Media::offered(kind);
        Self {
            mid: index.to_string(),
            name: kind.name().to_owned(),
            profile: "UDP/TLS/RTP/SAVPF".to_owned(),
            format: media.payload_type.to_string(),
            content: Content::Media(media),
            lacks_decoder: false,
        }
    }

    /// The first section of our own offers.
    pub(crate) fn for_data() -> Self {
        Self {
            mid: "0".to_owned(),
            name: "application".to_owned(),
            profile: "UDP/DTLS/SCTP".to_owned(),
            format: DATA_FORMAT.to_owned(),
            content: Content::Data,
            lacks_decoder: false,
        }
    }

    pub(crate) fn media(&self) -> Option<&Media> {
        match &self.content {
            Content::Media(media) => Some(media),
            Content::Data | Content::Declined => None,
        }
    }

    /// Whether the section shows that the client cannot receive tracks of a kind.
    pub(crate) fn refuses(&self, kind: MediaKind) -> bool {
        self.lacks_decoder && self.name == kind.name()
    }

    /// The media of this section if it can carry a track of this kind to the client, which is so if the client receives
    /// in it and does not send.
    pub(crate) fn slot(&self, kind: MediaKind) -> Option<&Media> {
        self.media()
            .filter(|media| media.kind == kind && media.receives && !media.sends)
    }
}
