//! Tells agents that a recording announcement is still to be played, so that they hold back their greeting.
//!
//! The *announcement* is the sound that tells the peer that its call is recorded. The call's participant has an
//! attribute from entering the room until the sound has been played, or until no recorder has joined in time.

use std::time::{Duration, Instant};

use tandem_audio::Sound;
use tandem_call::Input;
use tandem_model::{Attributes, attribute};

use crate::call::PartContext;
use crate::call::part::Part;

/// How long after the answer a recorder may take to join. If none comes, the greeting must not wait for ever.
const RECORDER_TIMEOUT: Duration = Duration::from_secs(2);
/// The time after the announcement's last sample is due. A busy media thread plays it later.
const PLAYOUT_MARGIN: Duration = Duration::from_millis(200);

/// Decides how long a participant has [`attribute::ANNOUNCEMENT_PENDING`]. It is not saved, and follows from that attribute.
#[derive(Clone, Copy, Default)]
pub(crate) enum Announcement {
    #[default]
    Over,
    AwaitsAnswer,
    PendingUntil(Instant),
}

impl Announcement {
    /// Marks the attributes of a call that enters its room. A resumed call has its former ones.
    pub(super) fn new(attributes: &mut Attributes, is_expected: bool) -> Self {
        if is_expected {
            attributes.insert(attribute::ANNOUNCEMENT_PENDING.into(), "true".into());
        }
        if attributes.contains_key(attribute::ANNOUNCEMENT_PENDING) {
            Self::AwaitsAnswer
        } else {
            Self::Over
        }
    }

    pub(super) fn began(&mut self, sound: &Sound, now: Instant) {
        if !matches!(self, Self::Over) {
            let seconds = sound.samples().len() as f64 / f64::from(Sound::RATE);
            *self = Self::PendingUntil(now + Duration::from_secs_f64(seconds) + PLAYOUT_MARGIN);
        }
    }
}

impl Part for Announcement {
    fn handle_active(&mut self, now: Instant) {
        if matches!(self, Self::AwaitsAnswer) {
            *self = Self::PendingUntil(now + RECORDER_TIMEOUT);
        }
    }

    fn poll_timeout(&self) -> Option<Instant> {
        match *self {
            Self::PendingUntil(at) => Some(at),
            Self::Over | Self::AwaitsAnswer => None,
        }
    }

    fn handle_timeout(&mut self, call: &mut PartContext<'_>) -> Option<Input> {
        if self.poll_timeout().is_some_and(|at| at <= call.now) {
            *self = Self::Over;
            call.participant
                .set_attributes(&[(attribute::ANNOUNCEMENT_PENDING, "")], call.node.services);
        }
        None
    }
}
