//! Music for a call whose other party has put it on hold, and sends no music of its own.
//!
//! The *other party* is the peer of the call that this one is connected to in its room. Its SDP does not show whether
//! it sends music: a carrier with music and a desk phone without both offer `sendonly`. So the audio that the held peer
//! is sent decides. After the hold begins, the call lets the last words pass (`Draining`), listens for sound
//! (`Listening`), and plays music if there was none (`Playing`).

use std::time::{Duration, Instant};

use tandem_call::Input;
use tandem_rtp_io::Media;

use super::PartContext;
use super::part::Part;

/// The time for which the last words of the other party may still be on their way.
const DRAIN_TIME: Duration = Duration::from_millis(300);
/// The time for which the other party must be silent after that.
const SILENCE_TIME: Duration = Duration::from_millis(700);

/// Decides whether a call gets music on hold. It is not saved, because the room reports a hold again.
#[derive(Clone, Copy, PartialEq, Eq, Default, Debug)]
pub(super) enum HoldMusic {
    #[default]
    NotHeld,
    Draining {
        until: Instant,
    },
    Listening {
        until: Instant,
    },
    /// The other party has its own music.
    Passing,
    Playing,
}

impl HoldMusic {
    /// Notes whether the other party holds the call, as the room reports it.
    pub(super) fn set_held(&mut self, is_held: bool, now: Instant) {
        if !is_held {
            *self = Self::NotHeld;
        } else if *self == Self::NotHeld {
            *self = Self::Draining {
                until: now + DRAIN_TIME,
            };
        }
    }

    /// The peer was sent audio of its room that is as loud as speech.
    pub(super) fn handle_sound(&mut self) {
        if matches!(self, Self::Listening { .. }) {
            *self = Self::Passing;
        }
    }

    pub(super) fn is_playing(self) -> bool {
        self == Self::Playing
    }
}

impl Part for HoldMusic {
    fn poll_timeout(&self) -> Option<Instant> {
        match *self {
            Self::Draining { until } | Self::Listening { until } => Some(until),
            Self::NotHeld | Self::Passing | Self::Playing => None,
        }
    }

    fn handle_timeout(&mut self, call: &mut PartContext<'_>) -> Option<Input> {
        match *self {
            Self::Draining { until } if until <= call.now => {
                *self = Self::Listening {
                    until: call.now + SILENCE_TIME,
                };
                call.media.with_leg(call.node.services, Media::await_speech);
            }
            Self::Listening { until } if until <= call.now => *self = Self::Playing,
            Self::NotHeld | Self::Draining { .. } | Self::Listening { .. } => {}
            Self::Passing | Self::Playing => {}
        }
        None
    }
}
