//! Calls that outlive their gateway.
//!
//! `save.rs` passes the facts of answered calls to the control plane, which copies them and decides on take-overs.
//! `restore.rs` rebuilds a call from its facts, and `resume.rs` moves its peer here by re-INVITE. `fence.rs` drops the
//! calls that another node has taken over.

mod fence;
mod from_wire;
mod restore;
mod resume;
mod resumer;
mod save;
mod saved_call;
mod to_wire;

use std::collections::VecDeque;
use std::time::Instant;

use tandem_dispatch::Entry;
use tandem_model::CallId;
use tandem_rooms::Checkpoint;
use tandem_sip_proto::{Endpoint, Flow};

use self::resume::Reinvite;
use self::saved_call::SavedCall;
use crate::gateway::Gateway;
use crate::live::Slot;

pub use resumer::Resumer;

/// A command for the failover state of a SIP thread.
#[derive(Debug)]
pub struct FailoverOrder(Order);

#[derive(Debug)]
enum Order {
    Resume(Box<SavedCall>, Flow),
    /// Calls to drop, and the end of the new lease.
    Fence(Vec<CallId>, Instant),
}

/// The failover state of a SIP thread. Each call is at most once in each list.
#[derive(Default)]
pub(crate) struct Failover {
    /// Calls with the time of their first unsaved change, oldest first.
    unsaved: VecDeque<(Instant, Slot)>,
    /// After this instant, another node may have taken over calls. `None` without a cluster.
    lease: Option<Instant>,
    /// Calls that wait for the next lease.
    suspended: Vec<Slot>,
}

/// The failover state of a call.
#[derive(Default)]
pub(crate) struct CallFailover {
    has_copy: bool,
    is_unsaved: bool,
    is_suspended: bool,
    /// The move of the call's room, while the call is suspended.
    room_move: Option<Box<Checkpoint>>,
    /// Whether the participant has left the room of its rule.
    pub(crate) has_moved: bool,
    /// Present until the peer has moved to this process.
    reinvite: Option<Box<Reinvite>>,
    /// The participant of a resumed call, until it enters its room.
    pub(crate) entry: Option<Box<Entry>>,
}

impl Gateway {
    pub(crate) fn handle_failover(
        &mut self,
        order: FailoverOrder,
        endpoint: &mut Endpoint,
        now: Instant,
    ) {
        match order.0 {
            Order::Resume(saved, flow) => self.restore(*saved, flow, endpoint, now),
            Order::Fence(superseded, lease) => self.fence(&superseded, lease, endpoint, now),
        }
    }
}
