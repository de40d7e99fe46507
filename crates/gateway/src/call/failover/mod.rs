//! Calls that outlive their gateway.
//!
//! `save.rs` passes the facts of answered calls to `tandem-coordination`, which copies them and decides on take-overs.
//! `restore.rs` rebuilds a call from its facts, and `resume.rs` moves its peer here by re-INVITE. `fence.rs` drops the
//! calls that another node has taken over.
//!
//! `in_place.rs` continues a call on its former RTP port, and `unanswered.rs` ends those that were still ringing. In a
//! planned move, `hand_over.rs` gives a call away, and `arrival.rs` takes it.

pub(super) mod arrival;
pub(crate) mod fence;
pub(crate) mod hand_over;
pub(super) mod in_place;
mod reconnect;
mod restore;
pub(super) mod resume;
pub(crate) mod save;
pub(crate) mod unanswered;

use std::collections::VecDeque;
use std::sync::Arc;
use std::time::Instant;

use tandem_dispatch::Entry;
use tandem_model::ReasonCode;
use tandem_rooms::{Checkpoint, SavedRoom};

use self::arrival::Arrival;
use self::in_place::InPlace;
use self::reconnect::PhoneSearch;
use self::resume::Reinvite;
use self::unanswered::Unanswered;
use super::CallContext;
use crate::command::{FailoverOrder, Order};
use crate::slot::Slot;

/// The failover state of a SIP thread. Each call is at most once in each list.
#[derive(Default)]
pub(crate) struct Failover {
    /// Calls with the time of their first unsaved change, oldest first.
    unsaved: VecDeque<(Instant, Slot)>,
    /// After this instant, another node may have taken over calls. `None` without a cluster.
    lease: Option<Instant>,
    /// Calls that wait for the next lease.
    suspended: Vec<Slot>,
    unanswered: Unanswered,
}

impl Failover {
    pub(crate) fn poll_timeout(&self) -> Option<Instant> {
        let of_unanswered = self.unanswered.poll_timeout();
        self.next_save().into_iter().chain(of_unanswered).min()
    }
}

/// Which process may act in the dialog of a call.
#[derive(Clone, Copy, PartialEq, Eq, Default)]
enum Custody {
    #[default]
    Own,
    /// Another gateway is sending its re-INVITE.
    Offered,
    /// This process is stopping, and another one will continue the call from its copy.
    Left,
}

/// The failover state of a call.
#[derive(Default)]
pub(crate) struct CallFailover {
    has_copy: bool,
    /// Whether the copy shows the call as ringing.
    is_saved_as_ringing: bool,
    custody: Custody,
    is_unsaved: bool,
    is_suspended: bool,
    /// The reason of a BYE that waits for the answer of a standby.
    held_hangup: Option<ReasonCode>,
    /// Whether another node reports the end of the call.
    is_reported_elsewhere: bool,
    /// The move of the call's room, while the call is suspended.
    room_move: Option<Box<Checkpoint>>,
    /// Whether the participant has left the room of its rule.
    has_moved: bool,
    /// Present until the peer has moved to this process.
    reinvite: Option<Box<Reinvite>>,
    search: PhoneSearch,
    /// The participant of a resumed call, until it enters its room.
    entry: Option<Box<Entry>>,
    /// The former state of that room, from which it continues if its node is lost too.
    room: Option<Arc<SavedRoom>>,
    arrival: Option<Box<Arrival>>,
    in_place: Option<Box<InPlace>>,
}

impl CallFailover {
    /// Whether the outputs of the call must wait, because it is being handed to another process.
    pub(super) fn is_frozen(&self) -> bool {
        self.custody != Custody::Own
    }

    pub(super) fn has_moved(&self) -> bool {
        self.has_moved
    }

    pub(super) fn is_suspended(&self) -> bool {
        self.is_suspended
    }

    pub(super) fn is_reported_elsewhere(&self) -> bool {
        self.is_reported_elsewhere
    }

    /// Notes that the participant has left the room of its rule.
    pub(super) fn note_move(&mut self) {
        self.has_moved = true;
    }

    /// Whether the call is a resumed one that has yet to enter its former room.
    pub(super) fn is_reentering(&self) -> bool {
        self.entry.is_some()
    }

    pub(super) fn take_entry(&mut self) -> Option<Box<Entry>> {
        self.entry.take()
    }

    pub(super) fn take_room(&mut self) -> Option<Arc<SavedRoom>> {
        self.room.take()
    }

    pub(super) fn poll_timeout(&self) -> Option<Instant> {
        [
            self.reinvite
                .as_ref()
                .map(|reinvite| self.search.poll_timeout(reinvite.attempts.poll_timeout())),
            self.arrival.as_deref().map(Arrival::poll_timeout),
            self.in_place.as_deref().and_then(InPlace::poll_timeout),
        ]
        .into_iter()
        .flatten()
        .min()
    }

    /// Whether the peer has yet to move to this process.
    pub(super) fn is_resuming(&self) -> bool {
        self.reinvite.is_some()
    }

    /// A re-INVITE of the call got no response.
    pub(super) fn reinvite_failed(&mut self, now: Instant) {
        if let Some(reinvite) = &mut self.reinvite {
            reinvite.attempts.failed(now);
        }
        if let Some(arrival) = &mut self.arrival {
            arrival.reinvite_failed();
        }
    }
}

pub(crate) fn handle_order(order: FailoverOrder, cx: &mut CallContext<'_>) {
    match order.0 {
        Order::Resume(saved, flow) => restore::restore(*saved, flow, None, cx),
        Order::Receive(saved, flow, requester) => {
            restore::restore(*saved, flow, Some(requester), cx)
        }
        Order::EndRinging(call) => unanswered::inherit(*call, cx),
        Order::HandOver(order) => hand_over::handle_order(order, cx),
        Order::Advise(id, advice) => {
            cx.with_call_by_id(&id, |call, cx| fence::advise(call, advice, cx));
        }
        Order::Fence(superseded, lease) => fence::fence(&superseded, lease, cx),
    }
}
