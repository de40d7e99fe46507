//! Divides the transactions of an endpoint, and the octets that they hold, among its peers.
//!
//! Two rules apply. A source gets no new transaction once it has its share, which is seven eighths if it is alone.
//! And while the table is *crowded*, a call keeps only a few, because the calls of all projects may come from one
//! carrier.

use std::num::NonZeroU32;

use ahash::RandomState;
use tandem_limits::{Source, units_to_leave};

use crate::table::Table;
use crate::{Flow, Message, Method};

/// The table is crowded while more than one part in this many is in use.
const CROWDED_PART: usize = 4;
/// The transactions of a dialog, or outside dialogs of a source, beyond which a crowded table forgets an answered
/// request other than INVITE.
const MAX_KEPT_WHEN_CROWDED: usize = 4;
/// The re-INVITEs of a dialog in a crowded table, where each stays for 32 s. A transfer needs about five.
const MAX_REINVITES_WHEN_CROWDED: usize = 16;

/// The parties that a transaction counts for, as keyed hashes, because each finished transaction has to store them. A
/// collision only makes two parties use one share.
#[derive(Clone, Copy)]
pub(super) struct Owner {
    source: u32,
    /// Differs between the re-INVITEs of a dialog and its other requests. `None` for BYE and CANCEL, so that an ordinary
    /// call needs no entry.
    dialog: Option<NonZeroU32>,
}

/// How a new request is served.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Admission {
    /// Its transaction stays to absorb retransmissions.
    Kept,
    /// Its transaction ends with the final response, so a retransmission counts as a new request.
    Transient,
    /// It gets 503.
    Refused,
}

/// A number of transactions, and the size of their messages.
#[derive(Clone, Copy, Default)]
pub(super) struct Usage {
    pub(super) transactions: usize,
    pub(super) octets: usize,
}

/// Counts the transactions of each owner. Only owners with transactions have an entry.
pub(super) struct TransactionShares {
    hasher: RandomState,
    size: Usage,
    total: Usage,
    by_source: Table<u32, Usage>,
    by_dialog: Table<NonZeroU32, usize>,
}

impl TransactionShares {
    pub(super) fn new(size: Usage) -> Self {
        Self {
            hasher: RandomState::new(),
            size,
            total: Usage::default(),
            by_source: Table::default(),
            by_dialog: Table::default(),
        }
    }

    pub(super) fn total(&self) -> Usage {
        self.total
    }

    /// The owner of a request that this node sends. It counts for its recipient, which may have provoked it.
    pub(super) fn peer_owner(&self, flow: Flow) -> Owner {
        Owner {
            source: self.hasher.hash_one(Source::from(flow.peer.ip())) as u32,
            dialog: None,
        }
    }

    /// The owner of a received request.
    pub(super) fn request_owner(&self, request: &Message, flow: Flow) -> Owner {
        let method = request.method();
        // Our tag alone names the dialog, because the peer can vary all other fields.
        let dialog = request
            .to()
            .ok()
            .filter(|_| !ends_call(method))
            .and_then(|to| to.tag())
            .map(|tag| self.hasher.hash_one((tag, method == Method::Invite)))
            .map(|hash| NonZeroU32::MIN | hash as u32);
        Owner {
            dialog,
            ..self.peer_owner(flow)
        }
    }

    pub(super) fn admission(&self, owner: Owner, method: Method<'_>) -> Admission {
        let of_source = self
            .by_source
            .get(&owner.source)
            .copied()
            .unwrap_or_default();
        let has_room = self.has_room(of_source);
        if ends_call(method) && !has_room {
            return Admission::Transient;
        }
        if !has_room {
            return Admission::Refused;
        }
        if ends_call(method) || !self.is_crowded() {
            return Admission::Kept;
        }
        let of_dialog = owner
            .dialog
            .map(|dialog| self.by_dialog.get(&dialog).copied().unwrap_or(0));
        if method == Method::Invite {
            // An INVITE cannot be transient, because its response is repeated until the ACK.
            if of_dialog >= Some(MAX_REINVITES_WHEN_CROWDED) {
                return Admission::Refused;
            }
        } else if of_dialog.unwrap_or(of_source.transactions) >= MAX_KEPT_WHEN_CROWDED {
            return Admission::Transient;
        }
        Admission::Kept
    }

    fn has_room(&self, held: Usage) -> bool {
        let fits =
            |held, total, size: usize| size.saturating_sub(total) > units_to_leave(held, size);
        fits(
            held.transactions,
            self.total.transactions,
            self.size.transactions,
        ) && fits(held.octets, self.total.octets, self.size.octets)
    }

    pub(super) fn is_crowded(&self) -> bool {
        self.total.transactions > self.size.transactions / CROWDED_PART
            || self.total.octets > self.size.octets / CROWDED_PART
    }

    /// Counts a transaction that holds no octets yet, also beyond its owner's share.
    pub(super) fn add(&mut self, owner: Owner) {
        self.total.transactions += 1;
        self.by_source.get_or_default(owner.source).transactions += 1;
        if let Some(dialog) = owner.dialog {
            *self.by_dialog.get_or_default(dialog) += 1;
        }
    }

    /// Changes the octets that a counted transaction holds.
    pub(super) fn resize(&mut self, owner: Owner, before: usize, after: usize) {
        if before != after
            && let Some(held) = self.by_source.get_mut(&owner.source)
        {
            held.octets = held.octets + after - before;
            self.total.octets = self.total.octets + after - before;
        }
    }

    /// Stops counting a transaction that holds these octets.
    pub(super) fn remove(&mut self, owner: Owner, octets: usize) {
        self.total.transactions -= 1;
        self.total.octets -= octets;
        match self.by_source.get_mut(&owner.source) {
            Some(held) if held.transactions > 1 => {
                held.transactions -= 1;
                held.octets -= octets;
            }
            Some(_) | None => drop(self.by_source.remove(&owner.source)),
        }
        if let Some(dialog) = owner.dialog {
            match self.by_dialog.get_mut(&dialog) {
                Some(held @ 2..) => *held -= 1,
                Some(_) | None => drop(self.by_dialog.remove(&dialog)),
            }
        }
    }

    #[cfg(test)]
    pub(super) fn has_owners(&self) -> bool {
        !self.by_source.is_empty() || !self.by_dialog.is_empty()
    }
}

fn ends_call(method: Method<'_>) -> bool {
    matches!(method, Method::Bye | Method::Cancel)
}
