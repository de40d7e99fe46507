//! The planned move of calls to other gateways, before a node stops, at an operator's request, or to escape a broken network path.
//!
//! ```text
//! primary                        successor                      peer
//!   │ ── Vacancy ──────────────────► │
//!   │ freezes signalling and sending │
//!   │ ── Offer, with a fresh copy ─► │ ── re-INVITE ─────────────► │
//!   │    still receives the audio    │ ◄─ 200 ──────────────────── │
//!   │                                │ enters the room
//!   │ ◄─ moved ───────────────────── │
//!   │ drops the call, without BYE
//! ```
//!
//! The successor treats the copy as an [`Orphan`] whose former primary still runs. So if the reply is lost, the primary learns
//! of the move as it does after a pause. `plan.rs` decides which call is offered where, and `task.rs` carries that out.
//! `request.rs` moves a single call for an operator, and `audio.rs` then asks its successor whether the audio has followed.

mod audio;
mod codec;
mod plan;
mod request;
mod service;
mod task;

use std::net::IpAddr;
use std::sync::{Arc, OnceLock};

use futures::future::BoxFuture;
use tandem_consensus::NodeId;
use tandem_failover::{MovedAudio, Reception};
use tandem_model::{CallId, ReasonCode, Residency};
use tokio::sync::{mpsc, oneshot};

use super::{Orphan, Replication};

pub use audio::AudioOutcome;
pub use request::{MoveAttempt, MoveObstacle};
pub use service::SuccessorService;
pub use task::HandOverOwner;

/// This node's part in hand-overs, as the primary of calls and as their successor.
pub struct HandOver {
    replication: Arc<Replication>,
    /// Unset until the gateway runs, and for good if it takes no part in failover.
    calls: OnceLock<Arc<dyn MovableCalls>>,
    /// Leads to the task of the [`HandOverOwner`]. Unset like `calls`.
    requests: OnceLock<mpsc::Sender<MoveRequest>>,
}

/// The arguments of [`HandOver::move_call`].
struct MoveRequest {
    call: CallId,
    target: Option<NodeId>,
    requester: oneshot::Sender<Result<MoveAttempt, MoveObstacle>>,
}

impl HandOver {
    /// Takes no calls until [`HandOverOwner::start`].
    #[must_use]
    pub fn new(replication: Arc<Replication>) -> Self {
        Self {
            replication,
            calls: OnceLock::new(),
            requests: OnceLock::new(),
        }
    }
}

/// The calls of this node's gateway. No method blocks for long.
pub trait MovableCalls: Send + Sync {
    /// All calls; `None` if a SIP thread does not respond.
    fn list(&self) -> BoxFuture<'static, Option<Vec<LocalCall>>>;

    /// Brings the copy of a call up to date, and stops its signalling and the audio towards its peer. Returns `false` if
    /// the call cannot move now. Otherwise [`Self::keep`] or [`Self::let_go`] must follow.
    fn freeze(&self, call: &CallId) -> BoxFuture<'static, bool>;

    /// Lets a frozen call send audio again, because its move takes long.
    fn resume_audio(&self, call: &CallId);

    /// Goes on with a frozen call.
    fn keep(&self, call: &CallId);

    /// Drops a frozen call that has moved. Returns the reason if the call has ended here while it was frozen.
    fn let_go(&self, call: &CallId) -> BoxFuture<'static, Option<ReasonCode>>;

    /// Tries to take a call of another gateway, and gives its copy back unless it moves. `None` if this gateway cannot
    /// even address the peer; the copy is then still to be given back.
    fn receive(&self, orphan: Orphan) -> Option<oneshot::Receiver<OfferOutcome>>;

    /// Whether the audio of a call has followed it here. `None` without the call, or if its SIP thread does not respond.
    fn moved_audio(&self, call: &CallId) -> BoxFuture<'static, Option<MovedAudio>>;
}

/// A call of this node's gateway.
#[derive(Clone, Debug)]
pub struct LocalCall {
    /// The call's id, which it keeps.
    pub id: CallId,
    /// The regions that the call may move to.
    pub residency: Residency,
    /// The address of the peer's signalling.
    pub peer: IpAddr,
    /// Whether the peer's audio arrives.
    pub reception: Reception,
    /// Whether the call can move now.
    pub mobility: Mobility,
    /// Whether the peer is at the other end of a connection, and so may open a new one when this node closes it.
    pub may_reconnect: bool,
    /// Whether the call is at a floating address, and so follows that without an offer.
    pub is_floating: bool,
}

/// Whether a call can move to another gateway.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Mobility {
    /// It can.
    Movable,
    /// It still rings, or waits for its ACK.
    Unanswered,
    /// It is in the middle of something that a copy does not have, such as a transfer.
    Busy,
    /// No other gateway can reach its peer, which has to connect by itself.
    Bound,
}

/// The outcome for a call that was offered to another gateway.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum OfferOutcome {
    /// The peer has accepted the re-INVITE, and the other gateway has the call.
    Moved,
    /// The other gateway has sent no re-INVITE: it is full, drains, lacks the call's transport, or has no address that the
    /// peer can reach.
    Declined,
    /// The peer wants the re-INVITE later.
    Busy,
    /// The peer has refused the re-INVITE.
    Refused,
    /// The peer has not responded to the other gateway.
    Unreachable,
    /// The other gateway has not replied, and may have the call.
    Unknown,
}

#[cfg(test)]
mod round_trip_tests;
