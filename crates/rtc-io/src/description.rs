//! Reduces a client's session description to the lines that the library needs.
//!
//! Four fifths of a browser's offer list codecs that are never chosen. The library would parse, copy and keep them on
//! the thread that forwards everybody's media.

use rtc::peer_connection::sdp::{RTCSdpType, RTCSessionDescription};

use crate::connection::HEADER_EXTENSIONS;

/// The longest description in octets. A browser needs 1 kB for each audio track and 5 kB for each video.
pub const LONGEST_DESCRIPTION: usize = 1 << 20;
/// The most media sections. Clients add one for each track that they publish or receive.
const MAX_SECTIONS: usize = 256;
/// The most lines of a reduced section. A camera with three layers has 45.
const MAX_LINES: usize = 96;
/// The longest line of a reduced section, in octets. `a=group` lists all sections.
const LONGEST_LINE: usize = 2048;
/// The layers of LiveKit's clients from the largest to the smallest: full, half, quarter. Their order in an offer varies.
/// Other clients list the preferred layer first.
const LAYERS: [&str; 3] = ["f", "h", "q"];

/// An offer or answer of a client within the limits, with one codec in each section and without candidates.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Description(String);

/// The limit that a description exceeds.
#[derive(Clone, Copy, PartialEq, Eq, Debug, thiserror::Error)]
pub enum DescriptionError {
    #[error("the description has {0} octets, the maximum is {LONGEST_DESCRIPTION}")]
    TooLong(usize),
    #[error("the description has more than {MAX_SECTIONS} media sections")]
    TooManySections,
    #[error(
        "a media section has more than {MAX_LINES} lines, or one of more than {LONGEST_LINE} octets"
    )]
    SectionTooLong,
}

impl Description {
    /// Reduces a description. Its syntax is checked later, by the connection.
    ///
    /// # Errors
    /// [`DescriptionError`].
    pub fn new(sdp: &str) -> Result<Self, DescriptionError> {
        if sdp.len() > LONGEST_DESCRIPTION {
            return Err(DescriptionError::TooLong(sdp.len()));
        }
        let lines: Vec<&str> = sdp.lines().collect();
        let mut reduced = String::new();
        // The lines of the session count as section 0.
        for (number, section) in lines
            .chunk_by(|_, next| !next.starts_with("m="))
            .enumerate()
        {
            if number > MAX_SECTIONS {
                return Err(DescriptionError::TooManySections);
            }
            let format = chosen_format(section);
            let kept = section.iter().filter_map(|line| reduced_line(line, format));
            for (count, line) in kept.enumerate() {
                if count >= MAX_LINES || line.len() > LONGEST_LINE {
                    return Err(DescriptionError::SectionTooLong);
                }
                reduced.extend([&line, "\r\n"]);
            }
        }
        Ok(Self(reduced))
    }

    /// The reduced text.
    #[must_use]
    pub fn as_str(&self) -> &str {
        &self.0
    }

    /// Avoids the library's constructors: they parse the text, and the connection parses it again.
    pub(crate) fn to_library(&self, sdp_type: RTCSdpType) -> RTCSessionDescription {
        let mut description = RTCSessionDescription::default();
        description.sdp_type = sdp_type;
        description.sdp.clone_from(&self.0);
        description
    }
}

/// The payload type of Opus or VP8. Without either, the first format keeps the section well-formed.
fn chosen_format<'a>(section: &[&'a str]) -> &'a str {
    let known = section.iter().find_map(|line| {
        let (format, encoding) = line.strip_prefix("a=rtpmap:")?.split_once(' ')?;
        let (name, _) = encoding.split_once('/')?;
        (name.eq_ignore_ascii_case("opus") || name.eq_ignore_ascii_case("VP8")).then_some(format)
    });
    let first = || section.first()?.split(' ').nth(3);
    known.or_else(first).unwrap_or_default()
}

fn reduced_line(line: &str, format: &str) -> Option<String> {
    if line.starts_with("m=") {
        let words: Vec<&str> = line.split(' ').take(3).chain([format]).collect();
        return Some(words.join(" "));
    }
    if let Some(layers) = line.strip_prefix("a=simulcast:send ") {
        return Some(format!("a=simulcast:send {}", with_one_layer(layers)));
    }
    let (name, value) = line.split_once(':').unwrap_or((line, ""));
    let mut words = value.split(' ');
    let is_needed = match name.trim_end() {
        "a=rtpmap" | "a=fmtp" | "a=rtcp-fb" => words
            .next()
            .is_some_and(|word| word == format || word == "*"),
        "a=extmap" => words
            .nth(1)
            .is_some_and(|uri| HEADER_EXTENSIONS.iter().any(|(known, _)| *known == uri)),
        // A client's addresses follow from its checks, so it cannot direct datagrams at others.
        "a=candidate" | "a=end-of-candidates" | "a=ice-lite" => false,
        _ => true,
    };
    is_needed.then(|| line.to_owned())
}

/// Pauses all layers of a simulcast video but the largest (RFC 8853 §5.1), because only one is forwarded.
fn with_one_layer(layers: &str) -> String {
    let layers = layers
        .trim_end()
        .split(';')
        .map(|layer| layer.trim_start_matches('~'));
    let layers: Vec<&str> = layers.collect();
    let largest = LAYERS.iter().find(|layer| layers.contains(layer));
    let largest = largest.or(layers.first());
    let layers = layers.iter().map(|layer| match Some(layer) == largest {
        true => (*layer).to_owned(),
        false => format!("~{layer}"),
    });
    layers.collect::<Vec<_>>().join(";")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn other_codecs_and_candidates_are_removed() {
        let candidates = "a=candidate:1 1 udp 1 127.0.0.1 9 typ host\n".repeat(10_000);
        let offer = format!(
            "v=0\nm=audio 9 UDP/TLS/RTP/SAVPF 9 96\n{candidates}a=rtpmap:9 G722/8000\na=rtpmap:96 OPUS/48000/2\n\
             a=rtcp-fb:9 nack\na=extmap:2 urn:other\nm=video 9 UDP/TLS/RTP/SAVPF 98 99\na=rtpmap:98 H264/90000\n"
        );
        let expected = "v=0\r\nm=audio 9 UDP/TLS/RTP/SAVPF 96\r\na=rtpmap:96 OPUS/48000/2\r\n\
            m=video 9 UDP/TLS/RTP/SAVPF 98\r\na=rtpmap:98 H264/90000\r\n";
        assert_eq!(Description::new(&offer).expect("short").as_str(), expected);
    }

    #[test]
    fn limits() {
        for (line, count, error) in [
            ("a=x\n", 1 << 19, DescriptionError::TooLong(2 << 20)),
            ("a=x\n", 100, DescriptionError::SectionTooLong),
            ("x", 3_000, DescriptionError::SectionTooLong),
            ("m=audio\n", 300, DescriptionError::TooManySections),
        ] {
            assert_eq!(Description::new(&line.repeat(count)), Err(error));
        }
    }

    #[test]
    fn smaller_layers_are_paused() {
        for (offered, expected) in [
            ("q;h;f", "~q;~h;f"),
            ("~q;f", "~q;f"),
            ("h;q", "h;~q"),
            ("1;2", "1;~2"),
            ("f", "f"),
        ] {
            assert_eq!(with_one_layer(offered), expected);
        }
    }
}
