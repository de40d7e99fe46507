use std::net::{IpAddr, SocketAddr};

use super::{Exchange, Session, answered_formats, section};
use crate::sdp::choose::cryptos;
use crate::sdp::description::Description;
use crate::sdp::formats::{Format, Formats, Kind};
use crate::sdp::webrtc::{WebRtc, is_dtls_audio};
use crate::sdp::write::{Audio, body, network};
use crate::sdp::{Direction, Fingerprint, Policy};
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
            direction: stream.direction,
            level_extension: None,
        };
        Some(SavedSession {
            policy: self.policy.clone(),
            seed: self.seed.clone(),
            origin: self.origin.unwrap_or(local.ip()),
            version: self.version,
            description: body(
                &network(local.ip()),
                local,
                &self.sections,
                self.audio_index,
                &audio,
                &self.policy,
                self.webrtc.as_deref(),
            ),
        })
    }
}

impl SavedSession {
    /// Returns the session and its pending offer, which moves the stream to `local` (RFC 3264 §8.3.1). Direction, payload
    /// types and our key stay, so the stream needs a new SSRC (RFC 3711 §9.1). `None` if the description is invalid.
    ///
    /// WebRTC media restarts ICE and DTLS, with the certificate that has `fingerprint` (RFC 8842 §3.1).
    #[must_use]
    pub fn resume(
        &self,
        local: SocketAddr,
        fingerprint: impl FnOnce() -> Fingerprint,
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
                fingerprint(),
                self.seed.clone(),
                self.version,
                &description,
                media,
            );
            session.webrtc = Some(Box::new(webrtc));
        }
        let formats = Formats::read(media);
        session.formats.adopt(&formats);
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
