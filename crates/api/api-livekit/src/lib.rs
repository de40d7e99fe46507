//! LiveKit's services for SIP, rooms and recordings.
//!
//! Trunks, dispatch rules, rooms and sensitive inputs are served here. The rows for outbound calls and recordings lead to
//! `api-calls`, because other APIs share these operations. Read `methods.rs` first.

mod methods;
mod rooms;
mod sensitive_input;
mod sip;

pub use methods::LiveKitMethods;
