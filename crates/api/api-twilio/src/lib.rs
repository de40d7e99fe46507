//! Twilio's REST API for calls, recordings, phone numbers and accounts.
//!
//! A new call is a `CreateSIPParticipant` with the attributes `tandem.voice.*`. Read `endpoints.rs` first.

mod accounts;
mod auth;
mod call_filter;
mod calls;
mod dialect;
mod endpoints;
mod error;
mod form;
mod from_wire;
mod numbers;
mod page;
mod path;
mod recordings;
mod time_filter;
mod to_wire;

pub use auth::{Unauthorized, caller, proof};
pub use dialect::Twilio;
pub use endpoints::TwilioMethods;
pub use error::failure;
pub use path::{PATH_PREFIX, recording_file};
