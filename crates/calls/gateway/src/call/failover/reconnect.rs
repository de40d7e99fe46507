//! Watches the bindings of a phone whose call has come to this process without its connection.
//!
//! A *binding* is a registration of the phone, with the flow that reaches it. A connection ends with its process, so
//! the phone connects and registers again. The re-INVITE that moves the call here is then sent over the new flow.

use std::time::{Duration, Instant};

use tandem_sip_proto::Dialog;

use crate::call::peer::CallPeer;

/// How often the first re-INVITE asks whether the account's bindings have arrived.
const LOOKUP_INTERVAL: Duration = Duration::from_millis(5);
/// How often the call looks for a new binding afterwards.
const SEARCH_INTERVAL: Duration = Duration::from_millis(200);

/// When a call that is being taken over examines the bindings of its phone.
#[derive(Default)]
pub(super) struct PhoneSearch {
    /// `None` if the peer is no phone of an account.
    due_at: Option<Instant>,
    awaits_lookup: bool,
}

/// The result of [`PhoneSearch::search`].
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Found {
    /// The bindings are on their way, and a re-INVITE would have to guess the connection.
    NotYet,
    /// The dialog has moved to a new binding.
    NewFlow,
    Nothing,
}

impl PhoneSearch {
    /// The call's next timeout, if its next attempt is due at `attempt_at`.
    pub(super) fn poll_timeout(&self, attempt_at: Instant) -> Instant {
        match self.due_at {
            Some(due_at) if self.awaits_lookup => due_at,
            Some(due_at) => due_at.min(attempt_at),
            None => attempt_at,
        }
    }

    /// Examines the bindings, and moves the dialog to a new one.
    pub(super) fn search(
        &mut self,
        peer: &mut CallPeer,
        dialog: Option<&mut Dialog>,
        now: Instant,
    ) -> Found {
        let Some(route) = peer.phone() else {
            return Found::Nothing;
        };
        self.awaits_lookup = route.is_looking_up() && peer.flow().transport.is_reliable();
        if self.awaits_lookup {
            self.due_at = Some(now + LOOKUP_INTERVAL);
            return Found::NotYet;
        }
        self.due_at = Some(now + SEARCH_INTERVAL);
        // The flow of a call that is being taken over has ended with the former process.
        if peer.follow_phone(dialog, true) {
            Found::NewFlow
        } else {
            Found::Nothing
        }
    }
}
