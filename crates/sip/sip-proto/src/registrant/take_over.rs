//! Moves a registration from other nodes to this one.
//!
//! The first REGISTER adds our Contact and removes the former ones. If the registrar rejects it, or still lists a
//! former Contact, each of these is removed by a REGISTER of its own, and ours is then registered alone.

use std::time::Duration;

use crate::{HeaderName, Message, NameAddr};

/// How often a take-over that gets 403 is repeated soon. The registrar may still have the Contact of a node that is
/// removing it just now.
const TAKE_OVER_RETRIES: u8 = 3;
/// The wait before such a repetition.
const TAKE_OVER_WAIT: Duration = Duration::from_millis(700);

/// The replacement of the Contacts that other nodes have registered.
#[derive(Debug)]
pub(super) struct TakeOver {
    /// The values of Contact that the registrar may still have.
    former: Vec<String>,
    /// Whether each former Contact is removed by a request of its own, because the registrar cannot do that together
    /// with the registration.
    is_separate: bool,
    retries: u8,
}

impl TakeOver {
    pub(super) fn new(former: Vec<String>) -> Self {
        Self {
            former,
            is_separate: false,
            retries: TAKE_OVER_RETRIES,
        }
    }

    /// The values of Contact and of Expires for the next REGISTER.
    pub(super) fn next_request(&mut self, own: &str, expires_s: u32) -> (Vec<String>, u32) {
        self.former.retain(|former| former != own);
        let removal = |former: &String| format!("{former};expires=0");
        if let Some(former) = self.former.last().filter(|_| self.is_separate) {
            return (vec![removal(former)], 0);
        }
        // Ours is the first, because some registrars read or rewrite only that one.
        let mut contacts = vec![format!("{own};expires={expires_s}")];
        contacts.extend(self.former.iter().map(removal));
        (contacts, expires_s)
    }

    /// Handles a 2xx or a rejection. Returns the wait before the next request; `None` if this is the outcome.
    pub(super) fn handle_answer(&mut self, response: &Message) -> Option<Duration> {
        // The registration follows a separate removal, whether that has succeeded or not.
        if self.is_separate && self.former.pop().is_some() {
            return Some(Duration::ZERO);
        }
        if response.status() < 300 {
            self.former.retain(|former| lists(response, former));
        }
        if !self.former.is_empty() {
            self.is_separate = true;
            return Some(Duration::ZERO);
        }
        if response.status() != 403 {
            return None;
        }
        self.retries = self.retries.checked_sub(1)?;
        Some(TAKE_OVER_WAIT)
    }
}

/// Whether a response to REGISTER names a Contact among the current bindings.
fn lists(response: &Message, contact: &str) -> bool {
    let uri = contact.trim_matches(['<', '>']).as_bytes();
    let values = response.list(HeaderName::Contact);
    let mut listed = values.filter_map(|value| NameAddr::parse(value).ok());
    listed.any(|one| one.uri().raw() == uri && one.param(b"expires").flatten() != Some(b"0"))
}
