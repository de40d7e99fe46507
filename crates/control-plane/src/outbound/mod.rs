//! Outbound calls: any node takes the request, and placement chooses the gateway that sends the INVITE.
//!
//! ```text
//! request ─► PlacesCalls: placement decides ─┬─► this node ─► PendingCalls ─► Originate (the gateway)
//!               ▲                            └─► another node: request ─► ready ─► go ─► placed ─► answered
//!               └── gateway gone before "go": try the next one, by policy
//! ```
//!
//! A gateway sends no INVITE before it receives `go`, which is sent only once. So if a gateway is gone before that,
//! another one can take the call without calling the callee twice. If a gateway is lost after `go`, the call is not
//! retried.

mod codec;
mod from_wire;
mod hand_over;
mod hang_up;
mod pending_calls;
mod phones;
mod place;
mod relocate;
mod request;
mod ring;
mod ring_tasks;
mod service;
mod settle;
mod to_wire;
mod transfer;

pub use hang_up::GatewayBusy;
pub(crate) use pending_calls::PendingCalls;
pub use pending_calls::{Begun, Originate};
pub use place::{MAX_TRIES, PlaceError, PlacesCalls};
pub use relocate::{MoveError, MoveRequest};
pub use request::{
    CallFailed, Dial, NotTaken, OutboundLimits, OutboundParticipant, OutboundRequest, OwnAddresses,
    Phones, PlacedCall, Sponsor,
};
pub use ring::{Branch, RingSteps};
pub use ring_tasks::RingHandle;
pub(crate) use ring_tasks::RingTasks;
pub use service::CallsService;
pub use settle::Settlement;
pub use transfer::{TransferError, TransferRequest, Transferred};
