use crate::Codec;
use crate::srtp::Suite;

/// The codecs, encryption and packet time that we accept and offer.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Policy {
    /// The allowed codecs, best first; [`Codec::USUAL`] by default.
    pub codecs: Vec<Codec>,
    /// A codec that comes first in our offers, and that is taken from each offer that has it. It must be among `codecs` to
    /// have an effect.
    pub first_codec: Option<Codec>,
    /// Whether G.722 is taken from an offer that lists G.711 first; `true` by default. Opus is always taken where it is
    /// allowed, and between PCMU and PCMA the peer always decides.
    pub prefers_wideband: bool,
    /// Whether media is encrypted; [`Encryption::Disable`] by default.
    pub encryption: Encryption,
    /// The allowed SRTP suites, best first. In an offer of the peer, its own order decides (RFC 4568 §5.1.2).
    pub suites: Vec<Suite>,
    /// Milliseconds of audio that we ask for in a packet, 10 to 60; 20 by default.
    pub ptime_ms: u8,
}

/// Whether media is encrypted by SRTP, with keys in the session description (RFC 4568).
#[derive(Clone, Copy, PartialEq, Eq, Default, Debug)]
pub enum Encryption {
    /// Never: RTP/AVP without keys.
    #[default]
    Disable,
    /// If the peer supports it: we offer keys over RTP/AVP, which peers without SRTP ignore, and accept both profiles.
    Allow,
    /// Always: we offer RTP/SAVP, and reject descriptions without keys.
    Require,
}

impl Policy {
    /// The codec for the answer to an offer of these, which are in the peer's order of preference (RFC 3264 §5.1).
    pub(super) fn choose_codec(
        &self,
        offered: impl Iterator<Item = Codec> + Clone,
    ) -> Option<Codec> {
        let mut common = offered.filter(|codec| self.codecs.contains(codec));
        let wideband = self.prefers_wideband.then_some(Codec::G722);
        let mut preferred = [self.first_codec, Some(Codec::Opus), wideband]
            .into_iter()
            .flatten();
        let ours = preferred.find(|ours| common.clone().any(|codec| codec == *ours));
        ours.or_else(|| common.next())
    }
}

impl Default for Policy {
    fn default() -> Self {
        Self {
            codecs: Codec::USUAL.to_vec(),
            first_codec: None,
            prefers_wideband: true,
            encryption: Encryption::default(),
            suites: Suite::ALL.to_vec(),
            ptime_ms: 20,
        }
    }
}
