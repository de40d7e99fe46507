//! This node's subscription to the *record* of one account: its registrations and calls. It is between nodes, and
//! unrelated to SIP's SUBSCRIBE.
//!
//! The record's *homes* are the nodes, two in each region, that keep it. A *look-up* begins the subscription, and waits
//! for their copies.

use std::time::Duration;

use tandem_model::Timestamp;

use crate::time::after;

/// How long a look-up waits for the second home, which may have failed unnoticed.
const SECOND_ANSWER_TIMEOUT: Duration = Duration::from_millis(250);
/// How long a look-up waits for the first home.
const LOOKUP_TIMEOUT: Duration = Duration::from_secs(2);

/// The progress of a look-up.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Lookup {
    /// This node's copy is current, and the homes send it each change.
    Done,
    /// A home has yet to answer. This lasts for at most 2 s.
    Waiting,
    /// No home has answered, so this node's copy may lack anything.
    Failed,
}

/// While it lasts, the homes of this region send this node the changes of an account.
pub(super) struct Watch {
    asked_at: Timestamp,
    until: Timestamp,
    /// The nodes that have sent their copy.
    answered: Vec<u64>,
}

impl Watch {
    pub(super) fn new(now: Timestamp) -> Self {
        Self {
            asked_at: now,
            until: now,
            answered: Vec::new(),
        }
    }

    pub(super) fn extend(&mut self, duration: Duration, now: Timestamp) {
        self.until = self.until.max(after(now, duration));
    }

    pub(super) fn is_over(&self, now: Timestamp) -> bool {
        now >= self.until
    }

    pub(super) fn note_answer(&mut self, node: u64) {
        if !self.has_answer_of(node) {
            self.answered.push(node);
        }
    }

    pub(super) fn has_answer_of(&self, node: u64) -> bool {
        self.answered.contains(&node)
    }

    /// `expects_more` says that a reachable home has not answered yet, and `is_home` that this node is a home itself.
    pub(super) fn progress(&self, expects_more: bool, is_home: bool, now: Timestamp) -> Lookup {
        let (timeout, outcome) = if is_home || !self.answered.is_empty() {
            (SECOND_ANSWER_TIMEOUT, Lookup::Done)
        } else {
            (LOOKUP_TIMEOUT, Lookup::Failed)
        };
        // A range, so that the wait also ends if the wall clock is set back.
        if expects_more && (self.asked_at..after(self.asked_at, timeout)).contains(&now) {
            Lookup::Waiting
        } else {
            outcome
        }
    }
}
