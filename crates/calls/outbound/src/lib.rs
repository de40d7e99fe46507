//! Outbound calls: any node takes the request, and its [`plan`] names the trunk and the gateway that send the INVITE.
//!
//! ```text
//! request ─► Outbound: the plan decides ─────┬─► this node ─► LocalGateway ─► Originate (the gateway)
//!               ▲                            └─► another node: request ─► ready ─► go ─► placed ─► answered
//!               └── gateway gone before "go": try the next one, by policy
//! ```
//!
//! A gateway sends no INVITE before it receives `go`, which is sent only once. So if a gateway is gone before that,
//! another one can take the call without calling the callee twice. If a gateway is lost after `go`, the call is not
//! retried.
//!
//! Read [`Outbound`] first. [`lines`] knows the gateway that has registered each trunk, and [`pacing`] holds calls back to
//! the rate of their trunk. [`Carriers`] knows which trunks work, and which carriers this gateway no longer reaches.

mod branches;
mod carriers;
mod codec;
mod departure;
mod detour;
mod forwarding;
mod from_wire;
mod gateway;
mod hand_over;
pub mod lines;
mod metrics;
mod outcome;
mod outside_call;
pub mod pacing;
mod pass_on;
mod passed_calls;
mod place;
pub mod plan;
mod relocate;
mod request;
mod ring;
mod ring_step;
mod ringer;
mod save;
mod script;
mod sensitive_input;
mod service;
mod to_wire;
pub mod toll;
mod transfer;
mod trunk_choice;
mod trunk_route;
mod unreported_calls;

pub use carriers::{Carriers, Prober, TrunkFailure, TrunkReport, WitnessService};
pub use forwarding::forwarded;
pub use gateway::{Begun, GatewayBusy, LocalGateway, Originate};
pub use metrics::{CallPlaced, PlacementMetrics};
pub use outcome::{PlaceError, Settlement};
pub use outside_call::OutsideCall;
pub use pass_on::PassedCall;
pub use place::{MAX_TRIES, Outbound};
pub use relocate::{MoveError, MoveRequest};
pub use request::{
    CallFailed, Dial, Inheritance, NotTaken, OutboundLimits, OutboundParticipant, OutboundRequest,
    OwnAddresses, Phones, PlacedCall,
};
pub use ring::Branch;
pub use ring_step::{RingStep, RingSteps};
pub use ringer::{RingHandle, Ringer};
pub use save::{CallChange, SaveOutcome};
pub use script::{ScriptOutcome, ScriptRefusal, ScriptRequest, ScriptState};
pub use sensitive_input::{
    SensitiveInputChange, SensitiveInputError, SensitiveInputOutcome, SensitiveInputs,
};
pub use service::CallsService;
pub use transfer::{TransferError, TransferRequest, Transferred};
pub use trunk_choice::{ChosenTrunk, Refusals, TrunkChooser};
pub use trunk_route::{EarlierAttempts, EarlierInvite, NamedTrunk, TrunkRoute, TrunkRouter};

#[cfg(test)]
mod round_trip_tests;
