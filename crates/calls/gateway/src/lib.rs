//! The SIP gateway, which connects calls to rooms.
//!
//! [`Gateway`] is the transaction user of `tandem-sip-io`. It routes each event to a call, or to a feature with state of
//! its own, such as the registrar. Each call has a state machine of `tandem-call`, media of `tandem-rtp-io` and a
//! participant in a room. `tandem-dispatch` selects the rule of an inbound call. The gateway reads the catalog and never
//! writes it.
//!
//! `call/inbound/intake.rs` admits or refuses an INVITE, `call/drive.rs` carries out the outputs of the state machine,
//! and outbound calls begin in `outbound/originator.rs`.

mod auth;
mod call;
mod call_info;
mod callbacks;
mod command;
mod config;
mod edge;
mod failover;
mod final_callbacks;
mod forwarders;
mod gateway;
mod guard;
mod leg_admission;
mod login;
mod outbound;
mod panic_throttle;
mod pending_byes;
mod phone_route;
mod phones;
mod project;
mod recent_ids;
mod record;
mod relay;
mod residency;
mod room_join;
mod routing;
mod saved_call;
mod services;
mod shared;
mod sip;
mod siprec;
mod slot;
mod speech_meter;
mod stats;
mod status_callbacks;
mod test_phone;
mod timeline;
mod token;
mod toll;
mod trunks;

pub use callbacks::{CallbackError, Callbacks, PendingCallback};
pub use command::orders::{CallOrder, Referred, TransferOrder};
pub use command::{CallCommand, FailoverOrder, GatewayCommand, RouteResponse, TrunkPlan};
pub use config::{
    DigestAlgorithm, EdgeConfig, GatewayConfig, RedirectPolicy, RegistrarConfig, SiprecConfig,
};
pub use failover::mover::Mover;
pub use failover::resumer::Resumer;
pub use final_callbacks::FinalCallbacks;
pub use forwarders::MediaEventForwarder;
pub use gateway::Gateway;
pub use guard::DestinationGuard;
pub use outbound::originator::Originator;
pub use room_join::JoinNumber;
pub use services::{Recordings, Services};
pub use slot::Slot;
pub use tandem_call::AnswerPolicy;
pub use tandem_limits::LockoutPolicy;
pub use tandem_registrar::Policy as RegistrarPolicy;
pub use test_phone::TestPhone;
pub use trunks::planner::TrunkPlanner;
