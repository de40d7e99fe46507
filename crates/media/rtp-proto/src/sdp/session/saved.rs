//! Saves an SDP session, so that another process can continue the call: another node, or this one after a restart. That
//! process rebuilds the session from a saved offer, and resumes it with a new offer to the peer.

use std::net::{IpAddr, SocketAddr};

use super::{Exchange, Session, answered_formats, section};
use crate::sdp::choose::{cryptos, read_answer};
use crate::sdp::description::Description;
use crate::sdp::formats::{Format, Formats, Kind};
use crate::sdp::webrtc::{WebRtc, is_dtls_audio};
use crate::sdp::write::{Audio, body, network};
use crate::sdp::{AudioStream, Direction, DtlsKeys, Fingerprint, Policy};
use crate::srtp::Seed;

/// The state from which another process can continue a session. Not `Debug`, because it contains our keys.
#[derive(Clone)]
pub struct SavedSession {
    pub policy: Policy,
    pub seed: Seed,
    /// The address in `o=`, which never changes (RFC 3264 §8).
    pub origin: IpAddr,
    /// The version in `o=`. Increase it before [`Self::resume`].
    pub version: u64,
    /// An offer of the agreed stream, without the lines up to `o=`.
    pub description: String,
    /// The peer's last offer or answer. Empty for WebRTC, which cannot go on without an ICE restart.
    pub peer_description: String,
    /// `None` unless the media is WebRTC, and its handshake is complete.
    pub dtls_keys: Option<DtlsKeys>,
}

impl Session {
    /// `None` without an agreement. `local` is our media address as the peer sees it.
    #[must_use]
    pub fn save(&self, local: SocketAddr) -> Option<SavedSession> {
        let stream = self.agreed.as_ref()?;
        // The agreed codec comes first, so that the peer keeps it.
        let mut formats = answered_formats(stream);
        for other in &self.formats.0 {
            let is_same = |format: &Format| {
                format.kind == other.kind || format.payload_type == other.payload_type
            };
            if !formats.iter().any(is_same) {
                formats.push(*other);
            }
        }
        formats.sort_by_key(|format| !matches!(format.kind, Kind::Audio(_)));
        let mut cryptos = match &self.exchange {
            Exchange::Offered(audio) | Exchange::Answered(audio) | Exchange::Taken(audio) => {
                audio.cryptos.clone()
            }
            Exchange::None => self.cryptos(),
        };
        cryptos.retain(|line| stream.srtp.is_some_and(|keys| keys.suite == line.suite));
        let audio = Audio {
            formats,
            cryptos,
            // An offer says what its sender wants, and the answer keeps a hold (RFC 6337 §5.3). After `recvonly`,
            // FreeSWITCH never sends `sendrecv` again.
            direction: self.own_direction(),
            level_extension: None,
        };
        Some(self.save_as(local, &audio))
    }

    /// Like [`Self::save`], and without an agreement it saves our pending offer. A peer that has got that in a 200 has agreed
    /// on a stream, although its ACK has not arrived.
    #[must_use]
    pub fn save_with_offer(&self, local: SocketAddr) -> Option<SavedSession> {
        match (&self.agreed, &self.exchange) {
            (None, Exchange::Offered(audio)) => Some(self.save_as(local, audio)),
            _ => self.save(local),
        }
    }

    fn save_as(&self, local: SocketAddr, audio: &Audio) -> SavedSession {
        SavedSession {
            policy: self.policy.clone(),
            seed: self.seed.clone(),
            origin: self.origin.unwrap_or(local.ip()),
            version: self.version,
            description: body(
                &network(local.ip()),
                local,
                &self.sections,
                self.audio_index,
                audio,
                &self.policy,
                self.webrtc.as_deref(),
            ),
            peer_description: match self.webrtc {
                None => self.received.to_string(),
                Some(_) => String::new(),
            },
            dtls_keys: self.webrtc().and_then(|webrtc| webrtc.keys.clone()),
        }
    }
}

impl SavedSession {
    /// The address to which the peer sends its media. `None` if the description is invalid.
    #[must_use]
    pub fn local(&self) -> Option<SocketAddr> {
        let description = Description::parse(&self.description).ok()?;
        let media = description.sections.iter().find(|media| media.port != 0)?;
        description.address(media)
    }

    /// Like [`Self::resume`] for a process that has the address [`Self::local`] again. The stream then goes on whatever
    /// becomes of the offer, so the session has it as its agreement. `None` without the peer's description.
    #[must_use]
    pub fn resume_in_place(&self) -> Option<(Session, AudioStream)> {
        let (mut session, _) = self.offer_at(self.local()?, || None)?;
        let Exchange::Offered(offered) = &session.exchange else {
            return None;
        };
        // The first format is the agreed codec. The peer's description may be an offer that prefers another one.
        let agreed = *offered.formats.first()?;
        let mut formats = offered.formats.clone();
        formats.retain(|format| *format == agreed || !matches!(format.kind, Kind::Audio(_)));
        let peer = Description::parse(&self.peer_description).ok()?;
        let media = peer.sections.get(session.audio_index)?;
        let formats = Formats(formats);
        let stream = read_answer(&peer, media, &formats, &self.policy, &offered.cryptos).ok()?;
        let stream = AudioStream {
            direction: stream.direction.and(offered.direction),
            ..stream
        };
        session.peer_host = peer.host_name(media).map(Box::from);
        session.received = self.peer_description.as_str().into();
        session.agreed = Some(stream);
        Some((session, stream))
    }

    /// Returns the session and its pending offer, which moves the stream to `local` (RFC 3264 §8.3.1). Payload
    /// types and our key stay, so the stream needs a new SSRC (RFC 3711 §9.1). `None` if the description is invalid.
    ///
    /// WebRTC media restarts ICE and DTLS, with the certificate that has `fingerprint` (RFC 8842 §3.1). The session keeps
    /// the former keys for a peer that begins no new handshake.
    #[must_use]
    pub fn resume(
        &self,
        local: SocketAddr,
        fingerprint: impl FnOnce() -> Fingerprint,
    ) -> Option<(Session, String)> {
        self.offer_at(local, || Some(fingerprint()))
    }

    /// `None` also for WebRTC media without a fingerprint.
    fn offer_at(
        &self,
        local: SocketAddr,
        fingerprint: impl FnOnce() -> Option<Fingerprint>,
    ) -> Option<(Session, String)> {
        let description = Description::parse(&self.description).ok()?;
        let (audio_index, media) = description
            .sections
            .iter()
            .enumerate()
            .find(|(_, media)| media.port != 0)?;
        let direction = [
            Direction::SendRecv,
            Direction::SendOnly,
            Direction::RecvOnly,
            Direction::Inactive,
        ]
        .into_iter()
        .find(|direction| {
            description
                .attribute(media, &[direction.as_str()])
                .is_some()
        })?;
        let mut session = Session {
            origin: Some(self.origin),
            version: self.version,
            sections: description.sections.iter().map(section).collect(),
            audio_index,
            ..Session::new(self.policy.clone(), self.seed.clone())
        };
        if is_dtls_audio(&description, media) {
            let webrtc = WebRtc::resumed(
                fingerprint()?,
                self.seed.clone(),
                self.version,
                self.dtls_keys.clone(),
                &description,
                media,
            );
            session.webrtc = Some(Box::new(webrtc));
        }
        let formats = Formats::read(media);
        session.formats.adopt(&formats);
        // Later offers must not make the peer change its codec either.
        if let Some(Kind::Audio(agreed)) = formats.0.first().map(|format| format.kind) {
            session.formats.put_first(agreed);
        }
        let audio = Audio {
            formats: formats.0,
            cryptos: cryptos(media).collect(),
            direction,
            level_extension: None,
        };
        let offer = session.describe(local, &audio);
        session.exchange = Exchange::Offered(audio);
        Some((session, offer))
    }
}
