//! Music for a call whose other party has put it on hold, and sends no music of its own.
//!
//! The *other party* is the peer of the call that this one is connected to in its room. Its SDP does not show whether
//! it sends music: a carrier with music and a desk phone without both offer `sendonly`. So the audio that the held peer
//! is sent decides. After the hold begins, the call lets the last words pass (`Draining`), listens for sound
//! (`Listening`), and plays music if there was none (`Playing`). It listens on behind that music, because a PBX may begin
//! its own late. The other party's sound (`Passing`) is checked again and again, because it may have been only a beep.

use std::time::{Duration, Instant};

use tandem_call::Input;
use tandem_rtp_io::Media;

use super::PartContext;
use super::part::Part;

/// The time for which the last words of the other party may still be on their way.
const DRAIN_TIME: Duration = Duration::from_millis(300);
/// The time for which the other party must be silent after that.
const SILENCE_TIME: Duration = Duration::from_millis(700);
/// The time from a sound of the other party until the call listens for the next one.
const CHECK_INTERVAL: Duration = Duration::from_secs(2);
/// The silence after which music begins although the other party had a sound. A pause between two pieces is shorter.
const PAUSE_TIME: Duration = Duration::from_secs(8);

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
    Passing {
        until: Instant,
    },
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

    /// The room has audio for the peer that is as loud as speech. Returns whether the state has changed.
    pub(super) fn handle_sound(&mut self, now: Instant) -> bool {
        let is_awaited = matches!(self, Self::Listening { .. } | Self::Playing);
        if is_awaited {
            *self = Self::Passing {
                until: now + CHECK_INTERVAL,
            };
        }
        is_awaited
    }

    /// Follows the time. Returns whether the media leg must begin to look for sound.
    fn advance(&mut self, now: Instant) -> bool {
        if self.poll_timeout().is_none_or(|due| now < due) {
            return false;
        }
        *self = match *self {
            Self::Draining { .. } => Self::Listening {
                until: now + SILENCE_TIME,
            },
            Self::Passing { .. } => Self::Listening {
                until: now + PAUSE_TIME,
            },
            Self::Listening { .. } | Self::Playing => Self::Playing,
            Self::NotHeld => Self::NotHeld,
        };
        matches!(self, Self::Listening { .. })
    }

    pub(super) fn is_playing(self) -> bool {
        self == Self::Playing
    }
}

impl Part for HoldMusic {
    fn poll_timeout(&self) -> Option<Instant> {
        match *self {
            Self::Draining { until } | Self::Listening { until } | Self::Passing { until } => {
                Some(until)
            }
            Self::NotHeld | Self::Playing => None,
        }
    }

    fn handle_timeout(&mut self, call: &mut PartContext<'_>) -> Option<Input> {
        if self.advance(call.now) {
            call.media.with_leg(call.node.services, Media::await_sound);
        }
        None
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Goes to the next deadline, and returns it.
    fn wait(music: &mut HoldMusic) -> Instant {
        let due = music.poll_timeout().expect("a deadline");
        music.advance(due);
        due
    }

    #[test]
    fn late_music_replaces_ours_until_it_ends() {
        let mut music = HoldMusic::default();
        music.set_held(true, Instant::now());
        assert!(!music.handle_sound(Instant::now()), "the last words");
        wait(&mut music);
        let mut now = wait(&mut music);
        assert!(music.is_playing());
        for _ in 0..3 {
            assert!(music.handle_sound(now));
            now = wait(&mut music);
            assert!(!music.is_playing());
        }
        assert_eq!(wait(&mut music), now + PAUSE_TIME);
        assert!(music.is_playing());
    }
}
