//! Writes our session descriptions. The *head* ends with `o=`, which has the version. The *body* is written separately,
//! so that the session can compare it with the last one, and increase the version only after a change.

use std::borrow::Cow;
use std::fmt::Write as _;
use std::net::{IpAddr, SocketAddr};

use itoa::Buffer;

use super::crypto::Crypto;
use super::formats::{Format, FormatList, Kind};
use super::stream::LEVEL_EXTENSION;
use super::webrtc::WebRtc;
use super::{Direction, Policy};
use crate::Codec;

/// The telephone events that we accept: the keys of a phone (RFC 4733 §7.1.1).
const EVENTS: &str = "0-15";
/// The Opus that we accept and send (RFC 7587 §6.1): mono, with the full bandwidth and in-band FEC.
const OPUS: &str = "useinbandfec=1;stereo=0;sprop-stereo=0;maxplaybackrate=48000";

/// Initial capacity, enough for a typical answer.
const TYPICAL_OCTETS: usize = 256;

/// The `m=` line of a section, which all later descriptions of both sides must repeat (RFC 3264 §8).
#[derive(Clone, PartialEq, Eq, Debug)]
pub(super) struct Section {
    pub(super) media: Cow<'static, str>,
    pub(super) proto: Cow<'static, str>,
    pub(super) format: Cow<'static, str>,
}

/// The contents of our audio section.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(super) struct Audio {
    pub(super) formats: FormatList,
    pub(super) cryptos: Vec<Crypto>,
    pub(super) direction: Direction,
    /// The peer's ID of the extension for audio levels.
    pub(super) level_extension: Option<u8>,
}

/// The lines after `o=`: every section in its order, with port 0 for all but the audio section in use (RFC 3264 §6).
pub(super) fn body(
    network: &str,
    local: SocketAddr,
    sections: &[Section],
    audio_index: usize,
    audio: &Audio,
    policy: &Policy,
    webrtc: Option<&WebRtc>,
) -> String {
    let mut text = String::with_capacity(TYPICAL_OCTETS);
    write_preamble(&mut text, network);
    if let Some(webrtc) = webrtc {
        webrtc.write_session(&mut text, audio_index);
    }
    for (index, section) in sections.iter().enumerate() {
        let Section {
            media,
            proto,
            format,
        } = section;
        if index == audio_index {
            text.extend(["m=audio ", Buffer::new().format(local.port()), " ", proto]);
            write_audio(&mut text, audio, policy);
        } else {
            text.extend(["m=", media, " 0 ", proto, " ", format, "\r\n"]);
        }
        if let Some(webrtc) = webrtc {
            webrtc.write_section(&mut text, index, (index == audio_index).then_some(local));
        }
    }
    text
}

/// The first lines of a description, up to `o=`.
pub(super) fn head(network: &str, session_id: u64, version: u64) -> String {
    let mut text = String::with_capacity(TYPICAL_OCTETS);
    text.extend(["v=0\r\no=- ", Buffer::new().format(session_id), " "]);
    text.extend([Buffer::new().format(version), " ", network, "\r\n"]);
    text
}

/// Writes the lines between `o=` and the first media section.
pub(super) fn write_preamble(text: &mut String, network: &str) {
    text.extend(["s=Tandem\r\nc=", network, "\r\nt=0 0\r\n"]);
}

/// An address as in `o=` and `c=`.
pub(super) fn network(ip: IpAddr) -> String {
    let mut text = String::with_capacity("IN IP4 255.255.255.255".len());
    text.push_str(if ip.is_ipv4() { "IN IP4 " } else { "IN IP6 " });
    // Writing into a string cannot fail.
    let _ = write!(text, "{ip}");
    text
}

fn write_audio(text: &mut String, audio: &Audio, policy: &Policy) {
    for format in &audio.formats {
        text.extend([" ", Buffer::new().format(format.payload_type)]);
    }
    text.push_str("\r\n");
    for Format { payload_type, kind } in &audio.formats {
        text.extend(["a=rtpmap:", Buffer::new().format(*payload_type), " "]);
        kind.write_rtpmap(text);
        text.push_str("\r\n");
        let parameters = match kind {
            Kind::Events(_) => EVENTS,
            Kind::Audio(Codec::Opus) => OPUS,
            Kind::Audio(Codec::G722 | Codec::Pcmu | Codec::Pcma) | Kind::ComfortNoise => continue,
        };
        let _ = write!(text, "a=fmtp:{payload_type} {parameters}\r\n");
    }
    if let Some(number) = audio.level_extension {
        let _ = write!(text, "a=extmap:{number}/recvonly {LEVEL_EXTENSION}\r\n");
    }
    for crypto in &audio.cryptos {
        let _ = write!(text, "a=crypto:{}\r\n", crypto.value());
    }
    text.extend(["a=ptime:", Buffer::new().format(policy.ptime_ms)]);
    text.extend(["\r\na=", audio.direction.as_str(), "\r\n"]);
}
