//! Records of a node's live calls and of its last ended ones, and the terms for the state of a monitored trunk.
//!
//! The gateway writes them, and the API reads them. Everything is in memory, and a [`RecordSink`] gets what is to be stored.
//! Read [`CallLog`] first.

mod application;
mod carrier_check;
mod details;
mod ended;
mod events;
mod log;
mod outcome;
mod peer_kind;
mod q850;
mod query;
mod record;
mod routing_counts;
mod rule_visits;
mod sink;
pub mod trunks;

pub use application::ApplicationRecord;
pub use carrier_check::CarrierCheck;
pub use details::{
    CallDetails, CallerId, DialAttempt, Impairment, QualitySample, RouteRecord, RuleFailure,
    SentQuality, TransferRecord,
};
pub use events::{CallEvent, CallObserver, LockoutEvent, MoveStep, TransferStep};
pub use log::{CallLog, ENDED_CALLS, REFUSED_CALLS, RecordPin};
pub use outcome::{report_end, report_unplaced};
pub use peer_kind::PeerKind;
pub use query::{CallFilter, CallKey, CallPosition, CallQuery};
pub use record::{
    CallRecord, CallState, Direction, KeyExchange, MediaReport, Parties, Times, VerdictRecord,
};
pub use rule_visits::{RuleVisit, TakenExit};
pub use sink::{RecordChange, RecordSink, RoutingCount, ShedCall};
