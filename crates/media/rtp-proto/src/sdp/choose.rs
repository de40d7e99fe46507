//! Turns a peer's session description into an `AudioStream`: chooses section, keys and codec from an offer (`choose`),
//! or reads those of an answer (`read_answer`). A *section* is an `m=` line with its attributes, and a *format* is a
//! payload type with its meaning.

use std::net::{IpAddr, Ipv4Addr, SocketAddr};

use super::crypto::Crypto;
use super::description::{Description, Media};
use super::formats::{Formats, Kind};
use super::stream::LEVEL_EXTENSION;
use super::{AudioStream, Direction, Encryption, OpusPreferences, PayloadTypes, Policy, Rejected};
use crate::Codec;
use crate::srtp::{MasterKey, Seed, SrtpKeys};

/// Packet times that we send: shorter packets waste bandwidth, longer ones add delay.
const PTIMES_MS: std::ops::RangeInclusive<u8> = 10..=60;
/// The packet time if the peer asks for none.
const USUAL_PTIME_MS: u8 = 20;

/// The part of a peer's offer that we accept.
pub(super) struct Choice {
    pub(super) stream: AudioStream,
    /// The index of the accepted section.
    pub(super) section: usize,
    /// The peer's payload types for the formats that we support.
    pub(super) formats: Formats,
    /// The `a=crypto` line that our answer accepts.
    pub(super) crypto: Option<Crypto>,
}

/// Chooses the first audio section that we can accept, preferably one with keys, and a codec in it.
pub(super) fn choose(
    offer: &Description<'_>,
    policy: &Policy,
    seed: &Seed,
) -> Result<Choice, Rejected> {
    let mut best: Result<Choice, Rejected> = Err(Rejected::NoAudio);
    for (section, media) in offer.sections.iter().enumerate() {
        // Port 0 marks a section that must not be used (RFC 3264 §5.1).
        if !is_audio(media) || media.port == 0 {
            continue;
        }
        match (accept_section(offer, section, policy, seed), &best) {
            (Ok(choice), Err(_)) => best = Ok(choice),
            (Ok(choice), Ok(before)) if choice.crypto.is_some() && before.crypto.is_none() => {
                best = Ok(choice);
            }
            (Err(reason), Err(_)) => best = Err(reason),
            (Ok(_) | Err(_), Ok(_)) => {}
        }
    }
    best
}

fn accept_section(
    offer: &Description<'_>,
    section: usize,
    policy: &Policy,
    seed: &Seed,
) -> Result<Choice, Rejected> {
    let media = &offer.sections[section];
    let is_secure = is_secure(media)?;
    let mut lines = cryptos(media);
    let crypto = match policy.encryption {
        Encryption::Disable if is_secure => return Err(Rejected::Encrypted),
        Encryption::Disable => None,
        Encryption::Allow | Encryption::Require => {
            // The peer lists its lines in its order of preference (RFC 4568 §5.1.1).
            lines.find(|line| policy.suites.contains(&line.suite))
        }
    };
    if crypto.is_none() && (is_secure || policy.encryption == Encryption::Require) {
        return Err(Rejected::NoKeys);
    }
    let keys = crypto.map(|line| keys(&line, seed.master(line.suite)));
    let choice = accept_formats(offer, section, policy, keys)?;
    Ok(Choice { crypto, ..choice })
}

/// Chooses the codec of a section whose encryption is accepted.
pub(super) fn accept_formats(
    offer: &Description<'_>,
    section: usize,
    policy: &Policy,
    keys: Option<SrtpKeys>,
) -> Result<Choice, Rejected> {
    let media = &offer.sections[section];
    let formats = Formats::read(media);
    let codec = policy.choose_codec(formats.codecs());
    let codec = codec.ok_or(Rejected::NoCodec)?;
    let types = types(&formats, &formats, codec).ok_or(Rejected::NoCodec)?;
    // The static payload type of comfort noise has a clock of 8 kHz (RFC 3389 §4).
    let has_comfort_noise =
        formats.payload_type(Kind::ComfortNoise).is_some() && codec.clock() == 8_000;
    let stream = AudioStream {
        has_comfort_noise,
        level_extension: level_extension(offer, media),
        ..stream(offer, media, codec, types, keys)?
    };
    Ok(Choice {
        stream,
        section,
        formats,
        crypto: None,
    })
}

/// Reads the answer to our section. The codec is the first in the answer that we offered (RFC 3264 §7).
pub(super) fn read_answer(
    answer: &Description<'_>,
    media: &Media<'_>,
    ours: &Formats,
    policy: &Policy,
    offered: &[Crypto],
) -> Result<AudioStream, Rejected> {
    if !is_audio(media) {
        return Err(Rejected::NoAudio);
    }
    if media.port == 0 {
        return Err(Rejected::Declined);
    }
    let is_secure = is_secure(media)?;
    let has_lines = media
        .attributes
        .iter()
        .any(|attribute| attribute.name == "crypto");
    // An answer repeats the tag and the suite of the line that it accepts (RFC 4568 §5.1.2).
    let is_ours = |line: &Crypto| {
        let mut ours = offered.iter();
        ours.find(|ours| ours.tag == line.tag && ours.suite == line.suite)
            .map(|ours| keys(line, ours.key))
    };
    let keys = cryptos(media).find_map(|line| is_ours(&line));
    // Keys may be offered over RTP/AVP, so the profile alone does not show whether the peer encrypts.
    let is_encrypted = is_secure || (has_lines && !offered.is_empty());
    match keys {
        None if is_encrypted && offered.is_empty() => return Err(Rejected::Encrypted),
        None if is_encrypted || policy.encryption == Encryption::Require => {
            return Err(Rejected::NoKeys);
        }
        None | Some(_) => {}
    }
    read_formats(answer, media, ours, keys)
}

/// Reads the codec of an answer whose encryption is accepted.
pub(super) fn read_formats(
    answer: &Description<'_>,
    media: &Media<'_>,
    ours: &Formats,
    keys: Option<SrtpKeys>,
) -> Result<AudioStream, Rejected> {
    let theirs = Formats::read(media);
    let codec = theirs.0.iter().find_map(|format| match format.kind {
        Kind::Audio(codec) => ours.payload_type(format.kind).map(|_| codec),
        Kind::Events(_) | Kind::ComfortNoise => None,
    });
    let codec = codec.ok_or(Rejected::NoCodec)?;
    let types = types(&theirs, ours, codec).ok_or(Rejected::NoCodec)?;
    stream(answer, media, codec, types, keys)
}

/// The stream with the codec that the peer sends under this payload type, if its answer has that codec: each side may
/// switch between the formats of the answer (RFC 3264 §7).
pub(super) fn other_codec(
    agreed: &AudioStream,
    theirs: &Formats,
    ours: &Formats,
    payload_type: u8,
) -> Option<AudioStream> {
    let mut accepted = theirs.0.iter().filter_map(|format| match format.kind {
        Kind::Audio(codec) => Some((codec, types(theirs, ours, codec)?)),
        Kind::Events(_) | Kind::ComfortNoise => None,
    });
    let (codec, types) = accepted.find(|(_, types)| {
        types.receives.audio == payload_type || types.sends.audio == payload_type
    })?;
    Some(AudioStream {
        codec,
        sends: types.sends,
        receives: types.receives,
        events_clock: types.events_clock,
        opus: OpusPreferences::default(),
        ..*agreed
    })
}

/// The payload types of both directions, and the clock of the telephone events that we send.
///
/// A peer whose answer has no telephone events may still send them as we offered them.
fn types(theirs: &Formats, ours: &Formats, codec: Codec) -> Option<Types> {
    let kind = Kind::Audio(codec);
    let sent = theirs.events_for(codec);
    let sent = sent.and_then(|format| match format.kind {
        Kind::Events(clock) => Some((format.payload_type, u16::try_from(clock).ok()?)),
        Kind::Audio(_) | Kind::ComfortNoise => None,
    });
    // If the peer uses a clock that we offered, its events have our payload type for that clock.
    let same = sent.and_then(|(_, clock)| ours.payload_type(Kind::Events(clock.into())));
    let received = same.or_else(|| Some(ours.events_for(codec)?.payload_type));
    Some(Types {
        sends: PayloadTypes {
            audio: theirs.payload_type(kind)?,
            dtmf: sent.map(|(payload_type, _)| payload_type),
        },
        receives: PayloadTypes {
            audio: ours.payload_type(kind)?,
            dtmf: received,
        },
        events_clock: sent.map_or(0, |(_, clock)| clock),
    })
}

/// The payload types of both directions.
#[derive(Clone, Copy)]
struct Types {
    sends: PayloadTypes,
    receives: PayloadTypes,
    /// 0 without telephone events.
    events_clock: u16,
}

fn keys(theirs: &Crypto, local: MasterKey) -> SrtpKeys {
    SrtpKeys {
        suite: theirs.suite,
        local,
        remote: theirs.key,
        remote_mki: theirs.mki,
    }
}

fn stream(
    description: &Description<'_>,
    media: &Media<'_>,
    codec: Codec,
    types: Types,
    srtp: Option<SrtpKeys>,
) -> Result<AudioStream, Rejected> {
    let named = description.address(media);
    let remote = named.unwrap_or(SocketAddr::new(Ipv4Addr::UNSPECIFIED.into(), media.port));
    if !is_one_host(remote.ip()) {
        return Err(Rejected::NoAudio);
    }
    let signalled = signalled_direction(description, media);
    // The address 0.0.0.0 puts a call on hold (RFC 2543).
    let direction = if named.is_some() && remote.ip().is_unspecified() {
        signalled.and(Direction::RecvOnly)
    } else {
        signalled
    };
    let ptime_ms = ptime_ms(description, media);
    Ok(AudioStream {
        codec,
        sends: types.sends,
        receives: types.receives,
        events_clock: types.events_clock,
        has_comfort_noise: false,
        level_extension: None,
        opus: match codec {
            Codec::Opus => OpusPreferences::of(media, types.sends.audio, ptime_ms),
            Codec::G722 | Codec::Pcmu | Codec::Pcma => OpusPreferences::default(),
        },
        ptime_ms,
        has_address: named.is_some(),
        is_withheld: false,
        remote,
        remote_rtcp: rtcp_address(description, media, remote),
        direction,
        srtp,
    })
}

/// Our direction according to the peer's attributes.
pub(super) fn signalled_direction(description: &Description<'_>, media: &Media<'_>) -> Direction {
    let attribute = description.attribute(media, &["sendrecv", "sendonly", "recvonly", "inactive"]);
    Direction::from_peer(attribute.map(|attribute| &*attribute.name))
}

pub(super) fn is_audio(media: &Media<'_>) -> bool {
    media.kind.eq_ignore_ascii_case("audio")
}

/// Whether the profile uses SRTP.
fn is_secure(media: &Media<'_>) -> Result<bool, Rejected> {
    let profiles = [
        ("RTP/AVP", false),
        ("RTP/AVPF", false),
        ("RTP/SAVP", true),
        ("RTP/SAVPF", true),
    ];
    let found = profiles
        .into_iter()
        .find(|(name, _)| media.profile.eq_ignore_ascii_case(name));
    found
        .map(|(_, is_secure)| is_secure)
        .ok_or(Rejected::Profile)
}

pub(super) fn cryptos(media: &Media<'_>) -> impl Iterator<Item = Crypto> {
    media
        .attributes
        .iter()
        .filter(|attribute| attribute.name == "crypto")
        .filter_map(|other| Crypto::parse(other.value?))
}

/// Whether the address is a single host. The network would multiply media that is sent to a group.
pub(super) fn is_one_host(ip: IpAddr) -> bool {
    let is_broadcast = matches!(ip, IpAddr::V4(ip) if ip.is_broadcast());
    !ip.is_multicast() && !is_broadcast
}

/// The packet time that the peer asks for, if we support it.
fn ptime_ms(description: &Description<'_>, media: &Media<'_>) -> u8 {
    let value = |name| -> Option<u8> {
        let value = description.attribute(media, &[name])?.value?;
        value.trim().parse().ok()
    };
    let most = value("maxptime").unwrap_or(*PTIMES_MS.end());
    let wanted = value("ptime").unwrap_or(USUAL_PTIME_MS).min(most);
    let fits = PTIMES_MS.contains(&wanted) && wanted % 10 == 0;
    if fits { wanted } else { USUAL_PTIME_MS }
}

/// The ID of the extension for audio levels (RFC 8285 §5). Only IDs that fit a one-octet header count, and only if the
/// peer sends the extension.
fn level_extension(description: &Description<'_>, media: &Media<'_>) -> Option<u8> {
    let attributes = description.attributes(media);
    let mut maps = attributes.filter(|one| one.name == "extmap");
    maps.find_map(|one| {
        let mut words = one.value?.split_ascii_whitespace();
        let number = words.next()?;
        let name = words.next()?;
        let (number, direction) = number.split_once('/').unwrap_or((number, "sendrecv"));
        let number = number
            .parse()
            .ok()
            .filter(|number| (1..=14).contains(number));
        number.filter(|_| name == LEVEL_EXTENSION && matches!(direction, "sendrecv" | "sendonly"))
    })
}

/// The RTCP address: that of `a=rtcp` (RFC 3605), or else the next port.
fn rtcp_address(
    description: &Description<'_>,
    media: &Media<'_>,
    remote: SocketAddr,
) -> SocketAddr {
    let above = SocketAddr::new(remote.ip(), remote.port().saturating_add(1));
    let value = description
        .attribute(media, &["rtcp"])
        .and_then(|attribute| attribute.value);
    let Some(mut words) = value.map(str::split_ascii_whitespace) else {
        return above;
    };
    let port = words
        .next()
        .and_then(|port| port.parse().ok())
        .unwrap_or(above.port());
    // The address is optional, and follows the words `IN IP4` or `IN IP6`.
    let ip = words.nth(2).and_then(|ip| ip.parse().ok());
    let ip = ip.filter(|ip| is_one_host(*ip)).unwrap_or(remote.ip());
    SocketAddr::new(ip, port)
}
