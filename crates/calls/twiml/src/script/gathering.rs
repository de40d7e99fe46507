//! A running `<Gather>`.

use std::collections::VecDeque;
use std::time::Instant;

use super::Action;
use super::playback::Playback;
use crate::Gather;

pub(super) struct Gathering {
    pub(super) verb: Box<Gather>,
    pub(super) playback: Playback,
    keys: String,
    /// `None` while cues are played.
    deadline: Option<Instant>,
}

impl Gathering {
    pub(super) fn new(verb: Box<Gather>) -> Self {
        Self {
            playback: Playback::new(verb.cues.clone()),
            verb,
            keys: String::new(),
            deadline: None,
        }
    }

    /// Returns whether the input is over.
    pub(super) fn advance(&mut self, now: Instant, actions: &mut VecDeque<Action>) -> bool {
        if self.playback.advance(now, actions) {
            self.deadline.get_or_insert(now + self.verb.timeout);
        }
        self.deadline.is_some_and(|deadline| deadline <= now)
    }

    /// Returns whether the input is over.
    pub(super) fn handle_key(
        &mut self,
        key: char,
        now: Instant,
        actions: &mut VecDeque<Action>,
    ) -> bool {
        self.playback.stop(actions);
        if self.verb.finish_keys.contains(key) {
            return true;
        }
        self.keys.push(key);
        self.deadline = Some(now + self.verb.timeout);
        self.keys.len() >= self.verb.max_keys
    }

    /// The keys so far, without the finishing one.
    pub(super) fn keys(&self) -> &str {
        &self.keys
    }

    pub(super) fn poll_timeout(&self) -> Option<Instant> {
        self.deadline.or(self.playback.poll_timeout())
    }
}
