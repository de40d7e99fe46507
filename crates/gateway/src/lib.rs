//! The SIP gateway, which connects calls to rooms.
//!
//! [`Gateway`] is the transaction user of `tandem-sip-io`. Each call has a state machine of `tandem-call`, media of
//! `tandem-rtp-io` and a participant in a room. `tandem-dispatch` selects the rule of an inbound call. The gateway
//! reads the catalog and never writes it. `intake.rs` admits or rejects an INVITE, `drive.rs` carries out the outputs
//! of the state machine, and outbound calls begin in `originate.rs`.

mod announcement;
mod auth;
mod authority;
mod binding;
mod call_spans;
mod captured;
mod config;
mod departure;
mod dialog;
mod dialog_tags;
mod drive;
mod dtmf;
mod edge;
mod entering;
mod failover;
mod fallback_call;
mod forwarders;
mod gateway;
mod header_filter;
mod headers;
mod hold;
mod incoming;
mod intake;
mod invitation;
mod live;
mod liveness;
mod login;
mod media_events;
mod media_peer;
mod next_hop;
mod offer;
mod originate;
mod outcome;
mod outgoing;
mod pending_byes;
mod phones;
mod record;
mod redirect;
mod refer;
mod relocate;
mod remote_headers;
mod ringback;
mod ringing;
mod room_events;
mod room_suffix;
mod rpc;
mod sender;
mod session;
mod shared;
mod siprec;
mod take_over;
mod test_phone;
mod toll;
mod transfer;
mod trunk_monitor;
mod trunk_planner;
mod unconfirmed;
mod wait;

pub use config::{DigestAlgorithm, GatewayConfig, RedirectPolicy};
pub use edge::EdgeConfig;
pub use failover::{FailoverOrder, Resumer};
pub use forwarders::MediaEventForwarder;
pub use gateway::{Gateway, GatewayCommand, Services};
pub use originate::{CallOrder, Originator, TransferOrder};
pub use phones::RegistrarConfig;
pub use refer::Referred;
pub use siprec::SiprecConfig;
pub use tandem_call::AnswerPolicy;
pub use tandem_limits::LockoutPolicy;
pub use tandem_registrar::Policy as RegistrarPolicy;
pub use test_phone::TestPhone;
pub use trunk_monitor::TrunkPlan;
pub use trunk_planner::TrunkPlanner;

/// The value of `Supported` in our responses.
const SUPPORTED: &str = "timer, replaces, norefersub, 100rel";
