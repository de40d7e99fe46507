//! Plays prompts and pauses, one after the other.

use std::collections::VecDeque;
use std::time::{Duration, Instant};

use super::Action;
use crate::{Cue, Play, Prompt};

/// The pause after a prompt that has failed. Without it, a document of broken prompts would run as fast as its server.
const FAILURE_PAUSE: Duration = Duration::from_millis(100);

/// The cues of one verb.
#[derive(Default)]
pub(super) struct Playback {
    /// The first one is running. Its `times` counts down.
    cues: VecDeque<Cue>,
    /// The index of the running part of the first cue.
    part: usize,
    /// Whether the first cue has been played whole before.
    is_repeat: bool,
    state: State,
}

#[derive(Clone, Copy, Default)]
enum State {
    #[default]
    Idle,
    PlayingSince(Instant),
    PausingUntil(Instant),
}

impl Playback {
    pub(super) fn new(cues: impl IntoIterator<Item = Cue>) -> Self {
        Self {
            cues: cues.into_iter().collect(),
            ..Self::default()
        }
    }

    pub(super) fn of(prompt: Prompt, times: u16) -> Self {
        Self::new([Cue::Play(Play { prompt, times })])
    }

    /// The cues that have not ended.
    pub(super) fn remaining(&self) -> impl Iterator<Item = Cue> {
        self.cues.iter().cloned()
    }

    /// Begins the next cue if it is due. Returns whether all have ended.
    pub(super) fn advance(&mut self, now: Instant, actions: &mut VecDeque<Action>) -> bool {
        if self.poll_timeout().is_some_and(|end| end <= now) {
            self.end_cue();
        }
        if let State::Idle = self.state {
            match self.cues.front() {
                None => return true,
                Some(Cue::Pause(length)) => self.state = State::PausingUntil(now + *length),
                Some(Cue::Play(play)) => {
                    if self.part == 0 && !self.is_repeat {
                        actions.extend(play.element().map(Action::NoteVerb));
                    }
                    let mut parts = parts(&play.prompt).into_iter().skip(self.part);
                    actions.extend(parts.next().map(|prompt| Action::Play {
                        prompt,
                        is_repeat: self.is_repeat,
                        next: parts.next().or_else(|| self.next_text()),
                    }));
                    self.state = State::PlayingSince(now);
                }
            }
        }
        false
    }

    /// The running prompt has ended or failed. Returns for how long it was played.
    pub(super) fn handle_prompt_end(&mut self, has_failed: bool, now: Instant) -> Duration {
        let (State::PlayingSince(since), Some(Cue::Play(play))) =
            (self.state, self.cues.front_mut())
        else {
            return Duration::ZERO;
        };
        if has_failed {
            self.state = State::PausingUntil(now + FAILURE_PAUSE);
            return Duration::ZERO;
        }
        self.state = State::Idle;
        self.part = (self.part + 1) % parts(&play.prompt).len();
        if self.part == 0 {
            play.times -= 1;
            self.is_repeat = true;
            if play.times == 0 {
                self.end_cue();
            }
        }
        now - since
    }

    /// Stops the running prompt. The next [`Self::advance`] plays its present part again.
    pub(super) fn suspend(&mut self, actions: &mut VecDeque<Action>) {
        if let State::PlayingSince(_) = self.state {
            self.state = State::Idle;
            actions.push_back(Action::StopPlaying);
        }
    }

    /// Stops the running cue, and forgets the others.
    pub(super) fn stop(&mut self, actions: &mut VecDeque<Action>) {
        std::mem::take(self).suspend(actions);
    }

    pub(super) fn poll_timeout(&self) -> Option<Instant> {
        match self.state {
            State::PausingUntil(end) => Some(end),
            State::Idle | State::PlayingSince(_) => None,
        }
    }

    fn end_cue(&mut self) {
        self.cues.pop_front();
        self.part = 0;
        self.is_repeat = false;
        self.state = State::Idle;
    }

    /// The beginning of the next cue, if that is spoken. A file is not fetched ahead, because its server may count the requests.
    fn next_text(&self) -> Option<Prompt> {
        let Cue::Play(play) = self.cues.get(1)? else {
            return None;
        };
        let first = parts(&play.prompt).into_iter().next();
        first.filter(|prompt| matches!(prompt, Prompt::Text(_)))
    }
}

/// At least one prompt.
fn parts(prompt: &Prompt) -> Vec<Prompt> {
    let Prompt::Text(text) = prompt else {
        return vec![prompt.clone()];
    };
    text.parts().into_iter().map(Prompt::Text).collect()
}
