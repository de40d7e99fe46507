use strum::{EnumString, IntoStaticStr};
/// An audio codec for SIP calls. All but Opus send 64 kbit/s on an RTP clock of 8 kHz, so that one octet is one clock
/// tick.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, IntoStaticStr, EnumString)]
#[strum(serialize_all = "UPPERCASE", ascii_case_insensitive)]
pub enum Codec {
    /// Opus, one channel of 48 kHz, with a variable bit rate (RFC 7587). Only used where a trunk or rule lists it.
    #[strum(serialize = "opus")]
    Opus,
    /// G.722, 16 kHz audio; its RTP clock is 8 kHz because of an old mistake (RFC 3551 §4.5.2).
    G722,
    /// G.711 µ-law, 8 kHz.
    Pcmu,
    /// G.711 A-law, 8 kHz.
    Pcma,
}

impl Codec {
    /// All codecs, in our order of preference.
    pub const ALL: [Self; 4] = [Self::Opus, Self::G722, Self::Pcmu, Self::Pcma];
    /// The codecs used by default, in the same order. They are LiveKit's.
    pub const USUAL: [Self; 3] = [Self::G722, Self::Pcmu, Self::Pcma];
    /// Ticks of the RTP clock, and octets of payload, in 20 ms. For Opus, the largest payload that is sent.
    pub const FRAME_OCTETS: usize = 160;

    /// The name in `rtpmap`.
    #[must_use]
    pub fn name(self) -> &'static str {
        self.into()
    }

    /// The static payload type (RFC 3551 table 4). Opus has none; 111 is the number that most peers use.
    #[must_use]
    pub fn payload_type(self) -> u8 {
        match self {
            Self::Opus => 111,
            Self::G722 => 9,
            Self::Pcmu => 0,
            Self::Pcma => 8,
        }
    }

    /// The RTP clock, in ticks a second.
    #[must_use]
    pub fn clock(self) -> u32 {
        match self {
            Self::Opus => 48_000,
            Self::G722 | Self::Pcmu | Self::Pcma => 8_000,
        }
    }

    /// Ticks of the RTP clock in 20 ms.
    #[must_use]
    pub fn frame_ticks(self) -> u16 {
        match self {
            Self::Opus => 960,
            Self::G722 | Self::Pcmu | Self::Pcma => 160,
        }
    }

    /// The duration of a payload in ticks of the RTP clock; `None` if it is empty, or no Opus packet of 10 to 120 ms.
    #[must_use]
    pub fn payload_ticks(self, payload: &[u8]) -> Option<u32> {
        match self {
            Self::Opus => Some(u32::from(crate::opus_ms(payload)?) * self.clock() / 1_000),
            Self::G722 | Self::Pcmu | Self::Pcma => {
                u32::try_from(payload.len()).ok().filter(|ticks| *ticks > 0)
            }
        }
    }

    /// Channels in `rtpmap`. Opus always names two, even for mono (RFC 7587 §7).
    #[must_use]
    pub fn channels(self) -> u8 {
        match self {
            Self::Opus => 2,
            Self::G722 | Self::Pcmu | Self::Pcma => 1,
        }
    }

    /// Audio samples a second.
    #[must_use]
    pub fn sample_rate(self) -> u32 {
        match self {
            Self::Opus => 48_000,
            Self::G722 => 16_000,
            Self::Pcmu | Self::Pcma => 8_000,
        }
    }

    /// Audio samples in 20 ms.
    #[must_use]
    pub fn frame_samples(self) -> usize {
        match self {
            Self::Opus => 960,
            Self::G722 => 320,
            Self::Pcmu | Self::Pcma => 160,
        }
    }

    /// Finds a codec by its name, in any case.
    #[must_use]
    pub fn by_name(name: &str) -> Option<Self> {
        name.parse().ok()
    }
}
