//! A running `<Dial>` that calls somebody.

use std::collections::VecDeque;
use std::time::Instant;

use super::{Action, DialOutcome, RecordingScope, Trigger};
use crate::{Dial, DialAnswer};

pub(super) struct Dialling {
    pub(super) verb: Box<Dial>,
    /// Whether the callee has passed its screening. The room may report that before the ring reports the answer.
    is_accepted: bool,
    /// `None` until the two parties hear each other.
    connected_at: Option<Instant>,
}

impl Dialling {
    /// Calls the callees, unless one has answered before a take-over.
    pub(super) fn new(verb: Box<Dial>, now: Instant, actions: &mut VecDeque<Action>) -> Self {
        let is_answered = verb.answer.is_some();
        if !is_answered {
            actions.push_back(Action::Dial(verb.clone()));
        }
        let mut dialling = Self {
            is_accepted: is_answered || !verb.is_screened(),
            verb,
            connected_at: None,
        };
        dialling.connect(now, actions);
        dialling
    }

    pub(super) fn handle_answer(
        &mut self,
        answer: DialAnswer,
        now: Instant,
        actions: &mut VecDeque<Action>,
    ) {
        self.verb.answer.get_or_insert(answer);
        if !self.is_accepted {
            actions.push_back(Action::Ringback(true));
        }
        self.connect(now, actions);
    }

    pub(super) fn handle_acceptance(&mut self, now: Instant, actions: &mut VecDeque<Action>) {
        if !std::mem::replace(&mut self.is_accepted, true) && self.verb.answer.is_some() {
            actions.push_back(Action::Ringback(false));
            self.connect(now, actions);
        }
    }

    fn connect(&mut self, now: Instant, actions: &mut VecDeque<Action>) {
        if self.connected_at.is_some() || !self.is_accepted || self.verb.answer.is_none() {
            return;
        }
        self.connected_at = Some(now);
        let recording = self.verb.options.recording.clone();
        actions.extend(
            recording.map(|spec| Action::StartRecording(RecordingScope::Verb, Box::new(spec))),
        );
    }

    pub(super) fn connected_at(&self) -> Option<Instant> {
        self.connected_at
    }

    /// The fields for `action`. `unconnected` is the outcome unless the parties have heard each other.
    pub(super) fn trigger(&self, unconnected: DialOutcome) -> Trigger {
        let response = self.verb.response.clone();
        match self.connected_at {
            Some(_) => Trigger::Dial(DialOutcome::Completed, self.verb.answer.clone(), response),
            None => Trigger::Dial(unconnected, None, response),
        }
    }

    pub(super) fn poll_timeout(&self) -> Option<Instant> {
        Some(self.connected_at? + self.verb.options.time_limit)
    }
}
