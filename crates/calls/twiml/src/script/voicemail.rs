//! A running `<Record>`.

use std::collections::VecDeque;
use std::time::Instant;

use super::playback::Playback;
use super::{Action, RecordingScope};
use crate::{Prompt, Record};

pub(super) struct Voicemail {
    pub(super) verb: Box<Record>,
    /// The beep.
    pub(super) playback: Playback,
    /// `None` during the beep.
    began_at: Option<Instant>,
    last_speech_at: Option<Instant>,
}

impl Voicemail {
    pub(super) fn new(verb: Box<Record>) -> Self {
        let beep = verb.plays_beep.then(|| Playback::of(Prompt::Beep, 1));
        Self {
            verb,
            playback: beep.unwrap_or_default(),
            began_at: None,
            last_speech_at: None,
        }
    }

    /// Begins the recording after the beep. Returns whether silence or the greatest length has ended it.
    pub(super) fn advance(&mut self, now: Instant, actions: &mut VecDeque<Action>) -> bool {
        if self.began_at.is_none() && self.playback.advance(now, actions) {
            self.began_at = Some(now);
            let spec = self.verb.recording.clone();
            actions.push_back(Action::StartRecording(RecordingScope::Verb, Box::new(spec)));
        }
        self.poll_timeout().is_some_and(|end| end <= now)
    }

    pub(super) fn handle_speech(&mut self, at: Instant) {
        self.last_speech_at = Some(at);
    }

    pub(super) fn has_begun(&self) -> bool {
        self.began_at.is_some()
    }

    pub(super) fn has_speech(&self) -> bool {
        self.last_speech_at.is_some()
    }

    pub(super) fn poll_timeout(&self) -> Option<Instant> {
        let began_at = self.began_at?;
        let latest = began_at + self.verb.max_length;
        if self.verb.timeout.is_zero() {
            return Some(latest);
        }
        Some(latest.min(self.last_speech_at.unwrap_or(began_at) + self.verb.timeout))
    }
}
