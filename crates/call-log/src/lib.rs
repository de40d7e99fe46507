//! Records of a node's live calls and of its last ended ones, and the state of the trunks that it monitors.
//!
//! The gateway writes them, and the API reads them. Everything is in memory. Read [`CallLog`] first.

mod ended;
mod events;
mod log;
mod query;
mod record;
pub mod trunks;

pub use events::{CallEvent, CallObserver, LockoutEvent, MoveStep, TransferStep};
pub use log::{CallLog, ENDED_CALLS, REFUSED_CALLS};
pub use query::{CallFilter, CallKey, CallPosition, CallQuery};
pub use record::{
    CallRecord, CallState, Direction, KeyExchange, MediaReport, Parties, Times, VerdictRecord,
};
