//! The sample rate that the listeners of an agent can hear.
//!
//! A G.711 caller hears nothing above 4 kHz. An agent that knows this encodes less, and the node decodes less.

use tandem_model::{AgentPolicy, attribute};

use crate::ParticipantKind;
use crate::participant::Participant;

/// The sample rate of Opus, in Hz.
const FULL_BAND: u32 = 48_000;

/// The highest sample rate at which a listener plays audio. A wider band compares as greater.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub enum PlaybackRate {
    /// In Hz, from 8,000 to below 48,000.
    Limited(u32),
    Full,
}

impl PlaybackRate {
    /// The value of `maxplaybackrate` (RFC 7587 §6.1); `None` for its default.
    #[must_use]
    pub fn limit(self) -> Option<u32> {
        match self {
            Self::Limited(hertz) => Some(hertz),
            Self::Full => None,
        }
    }

    /// The full band, unless the listener is a phone whose codec is known to carry less.
    pub(crate) fn of(listener: &Participant) -> Self {
        let profile = listener.profile();
        let is_phone = profile.kind == ParticipantKind::Sip && !listener.sees_room();
        let policy = AgentPolicy::of(&profile.attributes).ok().flatten();
        if !is_phone || policy.is_some_and(|policy| policy.is_full_band) {
            return Self::Full;
        }
        // An API client may have written any text there.
        let hertz = profile.attributes.get(attribute::SAMPLE_RATE);
        match hertz.map(|hertz| hertz.parse()) {
            Some(Ok(hertz @ 8_000..FULL_BAND)) => Self::Limited(hertz),
            Some(_) | None => Self::Full,
        }
    }
}
