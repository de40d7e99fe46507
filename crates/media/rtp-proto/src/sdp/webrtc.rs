//! The attributes of WebRTC media: ICE (RFC 8839), DTLS-SRTP (RFC 8842), RTCP multiplexing (RFC 5761) and BUNDLE (RFC
//! 9143).

use std::fmt::{self, Write as _};
use std::net::{Ipv4Addr, SocketAddr};

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD_NO_PAD;

use super::choose::{Choice, accept_formats, is_audio, read_formats, signalled_direction};
use super::description::{Description, Media};
use super::formats::Formats;
use super::{AudioStream, Fingerprint, Policy, Rejected, candidate};
use crate::srtp::{Seed, SrtpKeys};

/// The profile of our offers.
pub(super) const PROFILE: &str = "UDP/TLS/RTP/SAVPF";
/// The profiles that are accepted with a fingerprint (RFC 8829 §5.1.3).
const PROFILES: [&str; 6] = [
    PROFILE,
    "UDP/TLS/RTP/SAVP",
    "TCP/DTLS/RTP/SAVPF",
    "TCP/DTLS/RTP/SAVP",
    "RTP/SAVPF",
    "RTP/SAVP",
];
/// The priority of a host's only candidate (RFC 8445 §5.1.2.1).
const HOST_PRIORITY: u32 = 2_130_706_431;
/// The longest ICE credential (RFC 8839 §5.4), and the longest `mid`.
const MAX_TOKEN: usize = 256;
/// The most fingerprints of a peer that are kept. Browsers send one.
const MAX_FINGERPRINTS: usize = 4;

/// The settings of ICE and DTLS for a media leg.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct WebRtcParameters {
    /// Our credentials, which change with each ICE restart.
    pub ice: IceCredentials,
    pub role: IceRole,
    /// `None` until the peer has sent a description.
    pub peer: Option<WebRtcPeer>,
    /// The result of the session's last handshake, which an earlier process may have made.
    pub keys: Option<DtlsKeys>,
}

/// The result of a DTLS handshake. A peer may keep these keys when its call moves to another process.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct DtlsKeys {
    /// The fingerprints in the description of the peer that has these keys.
    pub fingerprints: Vec<Fingerprint>,
    pub srtp: SrtpKeys,
}

/// Our part in ICE (RFC 8445 §6.1.1). The first offer decides it for the whole session.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum IceRole {
    /// The peer sends the checks and chooses the path.
    Lite,
    /// We check these candidates of the peer, best first, and choose the path.
    Controlling(Vec<SocketAddr>),
}

impl IceRole {
    /// The role of the side that answers this offer. Of a lite agent and a full one, the full one controls.
    fn of_answerer(offer: &Description<'_>, media: &Media<'_>) -> Self {
        if is_lite(offer, media) {
            Self::Controlling(Vec::new())
        } else {
            Self::Lite
        }
    }

    /// The same role with the candidates of the peer's new description.
    fn toward(&self, description: &Description<'_>, media: &Media<'_>) -> Result<Self, Rejected> {
        match self {
            // Between two lite agents, neither would send a check.
            Self::Lite if is_lite(description, media) => Err(Rejected::WebRtc),
            Self::Lite => Ok(Self::Lite),
            Self::Controlling(_) => {
                let candidates = values(description, media, "candidate");
                Ok(Self::Controlling(candidate::addresses(candidates)))
            }
        }
    }

    /// Our DTLS role if the peer leaves the choice to us. The side that nominates knows first that the path works, so as
    /// the client it saves a round trip.
    fn dtls_role(&self) -> DtlsRole {
        match self {
            Self::Lite => DtlsRole::Server,
            Self::Controlling(_) => DtlsRole::Client,
        }
    }
}

/// The peer's side of [`WebRtcParameters`].
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct WebRtcPeer {
    pub ice: IceCredentials,
    pub dtls: DtlsParameters,
}

/// The values of `a=ice-ufrag` and `a=ice-pwd`.
#[derive(Clone, PartialEq, Eq)]
pub struct IceCredentials {
    pub ufrag: String,
    pub password: String,
}

/// Identifies a DTLS association: any change needs a new handshake (RFC 8842 §3.1).
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct DtlsParameters {
    /// Our role.
    pub role: DtlsRole,
    /// The peer's certificate must match one of these.
    pub fingerprints: Vec<Fingerprint>,
    /// The ID of our session, which changes when another dialog replaces that of the leg.
    pub session_id: u64,
}

/// A side of the DTLS handshake.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum DtlsRole {
    /// `a=setup:active`.
    Client,
    /// `a=setup:passive`.
    Server,
}

/// The WebRTC part of a session. Methods that fail change nothing.
#[derive(Clone)]
pub(super) struct WebRtc {
    pub(super) parameters: WebRtcParameters,
    fingerprint: Fingerprint,
    seed: Seed,
    ice_restarts: u64,
    /// The `mid` of each section.
    mids: Vec<Option<String>>,
    is_bundled: bool,
    /// Whether our next description is an offer.
    pub(super) is_offerer: bool,
}

impl WebRtc {
    pub(super) fn new(fingerprint: Fingerprint, seed: Seed) -> Self {
        Self {
            parameters: WebRtcParameters {
                ice: IceCredentials::derive(&seed, 0),
                role: IceRole::Lite,
                peer: None,
                keys: None,
            },
            fingerprint,
            seed,
            ice_restarts: 0,
            mids: vec![Some("0".to_owned())],
            is_bundled: true,
            is_offerer: false,
        }
    }

    /// Continues the session of another process, whose last description was `saved`. The next description is an offer.
    pub(super) fn resumed(
        fingerprint: Fingerprint,
        seed: Seed,
        version: u64,
        keys: Option<DtlsKeys>,
        saved: &Description<'_>,
        audio: &Media<'_>,
    ) -> Self {
        Self {
            parameters: WebRtcParameters {
                ice: IceCredentials::derive(&seed, version),
                role: if is_lite(saved, audio) {
                    IceRole::Lite
                } else {
                    IceRole::Controlling(Vec::new())
                },
                peer: None,
                keys,
            },
            // Each ICE restart has increased the version too, so no earlier credentials come back.
            ice_restarts: version,
            mids: saved
                .sections
                .iter()
                .map(|media| token(saved, media, "mid"))
                .collect(),
            is_bundled: values(saved, audio, "group").any(|group| group.starts_with("BUNDLE ")),
            is_offerer: true,
            ..Self::new(fingerprint, seed)
        }
    }

    /// Whether an offer must be read as WebRTC. Only the first may be plain, so that a call never loses its encryption.
    pub(super) fn applies_to(&self, offer: &Description<'_>) -> bool {
        self.parameters.peer.is_some()
            || offer
                .sections
                .iter()
                .any(|media| is_dtls_audio(offer, media))
    }

    pub(super) fn take_offer(
        &mut self,
        offer: &Description<'_>,
        policy: &Policy,
    ) -> Result<Choice, Rejected> {
        let mut sections = offer.sections.iter().enumerate();
        let (index, media) = sections
            .find(|(_, media)| is_dtls_audio(offer, media))
            .ok_or(Rejected::WebRtc)?;
        let before = self.parameters.peer.as_ref();
        // A resumed session has no peer yet, but has had its first offer.
        let ice_role = if before.is_some() || self.is_offerer {
            self.parameters.role.toward(offer, media)?
        } else {
            IceRole::of_answerer(offer, media).toward(offer, media)?
        };
        let role = match value(offer, media, "setup") {
            // An earlier role is kept, because a change would need a new handshake.
            Some("actpass") => before.map_or(ice_role.dtls_role(), |peer| peer.dtls.role),
            // An offer without the attribute is active (RFC 4145 §4.1).
            setup => DtlsRole::opposite_of(setup.unwrap_or("active"))?,
        };
        let peer = self.read_peer(offer, media, role).ok_or(Rejected::WebRtc)?;
        let choice = accept_formats(offer, index, policy, None)?;
        // New credentials restart ICE, and the answer must then have new ones too (RFC 8839 §4.4.2.1).
        if before.is_some_and(|before| before.ice != peer.ice) {
            self.ice_restarts += 1;
            self.parameters.ice = IceCredentials::derive(&self.seed, self.ice_restarts);
        }
        self.parameters.role = ice_role;
        self.parameters.peer = Some(peer);
        self.mids = offer
            .sections
            .iter()
            .map(|media| token(offer, media, "mid"))
            .collect();
        let groups =
            values(offer, media, "group").filter_map(|group| group.strip_prefix("BUNDLE "));
        self.is_bundled = groups
            .flat_map(str::split_ascii_whitespace)
            .any(|mid| Some(mid) == self.mid(index));
        self.is_offerer = false;
        Ok(Choice {
            stream: without_address(choice.stream, offer, media),
            ..choice
        })
    }

    pub(super) fn take_answer(
        &mut self,
        answer: &Description<'_>,
        media: &Media<'_>,
        ours: &Formats,
    ) -> Result<AudioStream, Rejected> {
        if media.port == 0 {
            return Err(Rejected::Declined);
        }
        // An answer without the attribute is passive (RFC 4145 §4.1).
        let role = DtlsRole::opposite_of(value(answer, media, "setup").unwrap_or("passive"))?;
        let peer = self
            .read_peer(answer, media, role)
            .ok_or(Rejected::WebRtc)?;
        let stream = read_formats(answer, media, ours, None)?;
        self.parameters.role = self.parameters.role.toward(answer, media)?;
        self.parameters.peer = Some(peer);
        Ok(without_address(stream, answer, media))
    }

    fn read_peer(
        &self,
        description: &Description<'_>,
        media: &Media<'_>,
        role: DtlsRole,
    ) -> Option<WebRtcPeer> {
        let has = |name| description.attribute(media, &[name]).is_some();
        let fingerprints = values(description, media, "fingerprint").filter_map(Fingerprint::parse);
        let fingerprints: Vec<_> = fingerprints.take(MAX_FINGERPRINTS).collect();
        if !is_dtls_audio(description, media) || fingerprints.is_empty() || !has("rtcp-mux") {
            return None;
        }
        Some(WebRtcPeer {
            ice: IceCredentials {
                ufrag: token(description, media, "ice-ufrag")?,
                password: token(description, media, "ice-pwd")?,
            },
            dtls: DtlsParameters {
                role,
                fingerprints,
                session_id: self.seed.session_id(),
            },
        })
    }

    fn mid(&self, section: usize) -> Option<&str> {
        self.mids.get(section)?.as_deref()
    }

    /// Writes the attributes before the first section.
    pub(super) fn write_session(&self, text: &mut String, audio_index: usize) {
        if self.parameters.role == IceRole::Lite {
            text.push_str("a=ice-lite\r\n");
        }
        if let Some(mid) = self.mid(audio_index).filter(|_| self.is_bundled) {
            text.extend(["a=group:BUNDLE ", mid, "\r\n"]);
        }
    }

    /// Writes the attributes of a section. `local` is its address, or `None` if it is declined.
    pub(super) fn write_section(&self, text: &mut String, index: usize, local: Option<SocketAddr>) {
        if let Some(mid) = self.mid(index) {
            text.extend(["a=mid:", mid, "\r\n"]);
        }
        let Some(local) = local else { return };
        let offerer = self.parameters.peer.as_ref().filter(|_| !self.is_offerer);
        let setup = match offerer.map(|peer| peer.dtls.role) {
            None => "actpass",
            Some(DtlsRole::Client) => "active",
            Some(DtlsRole::Server) => "passive",
        };
        let IceCredentials { ufrag, password } = &self.parameters.ice;
        let fingerprint = &self.fingerprint;
        let ip = local.ip();
        let port = local.port();
        // Without `msid`, a page would get a track that belongs to no stream.
        let _ = write!(
            text,
            "a=msid:tandem audio\r\na=rtcp-mux\r\na=setup:{setup}\r\na=fingerprint:{fingerprint}\r\n\
             a=ice-ufrag:{ufrag}\r\na=ice-pwd:{password}\r\n\
             a=candidate:1 1 udp {HOST_PRIORITY} {ip} {port} typ host\r\na=end-of-candidates\r\n"
        );
    }
}

impl IceCredentials {
    fn derive(seed: &Seed, restarts: u64) -> Self {
        let mut octets = [0; 24];
        seed.fill(&format!("ICE {restarts}"), &mut octets);
        Self::from_random(octets)
    }

    /// Credentials of 48 and 144 bits, where RFC 8445 §5.3 asks for 24 and 128.
    #[must_use]
    pub fn from_random(octets: [u8; 24]) -> Self {
        let (ufrag, password) = octets.split_at(6);
        Self {
            ufrag: STANDARD_NO_PAD.encode(ufrag),
            password: STANDARD_NO_PAD.encode(password),
        }
    }
}

impl fmt::Debug for IceCredentials {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(formatter, "IceCredentials({})", self.ufrag)
    }
}

impl DtlsRole {
    /// Our role if the peer's `a=setup` has this value.
    ///
    /// # Errors
    /// [`Rejected::WebRtc`] unless it is `active` or `passive`.
    pub fn opposite_of(setup: &str) -> Result<Self, Rejected> {
        match setup {
            "active" => Ok(Self::Server),
            "passive" => Ok(Self::Client),
            _ => Err(Rejected::WebRtc),
        }
    }
}

pub(super) fn is_dtls_audio(description: &Description<'_>, media: &Media<'_>) -> bool {
    is_audio(media)
        && media.port != 0
        && PROFILES
            .iter()
            .any(|profile| profile.eq_ignore_ascii_case(media.profile))
        && value(description, media, "fingerprint").is_some()
}

fn is_lite(description: &Description<'_>, media: &Media<'_>) -> bool {
    description.attribute(media, &["ice-lite"]).is_some()
}

/// Only ICE finds the peer's address. So `c=` is ignored, and 0.0.0.0 there does not mean hold (RFC 8829 §5.2.1).
fn without_address(
    stream: AudioStream,
    description: &Description<'_>,
    media: &Media<'_>,
) -> AudioStream {
    let nowhere = SocketAddr::new(Ipv4Addr::UNSPECIFIED.into(), 0);
    AudioStream {
        remote: nowhere,
        remote_rtcp: nowhere,
        has_address: false,
        is_withheld: false,
        direction: signalled_direction(description, media),
        ..stream
    }
}

fn values<'a>(
    description: &'a Description<'a>,
    media: &'a Media<'a>,
    name: &'a str,
) -> impl Iterator<Item = &'a str> {
    description
        .attributes(media)
        .filter_map(move |attribute| attribute.value.filter(|_| attribute.name == name))
}

fn value<'a>(
    description: &'a Description<'a>,
    media: &'a Media<'a>,
    name: &'a str,
) -> Option<&'a str> {
    values(description, media, name).next()
}

/// A value that is safe to store and to repeat in our descriptions.
fn token(description: &Description<'_>, media: &Media<'_>, name: &str) -> Option<String> {
    let token = value(description, media, name)?;
    let is_valid = (1..=MAX_TOKEN).contains(&token.len())
        && token.bytes().all(|octet| octet.is_ascii_graphic());
    is_valid.then(|| token.to_owned())
}
