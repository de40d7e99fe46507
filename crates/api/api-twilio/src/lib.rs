//! The three requests of Twilio's REST API that voice bots use: place a call, change or end it, and read it.
//!
//! ```text
//! request ─► Basic authentication ─► endpoint ─┬─► this node: form ─► gateway ─► JSON
//!                                              └─► the node of the call, under the same name
//! ```
//!
//! A new call is a `CreateSIPParticipant` with the attributes `tandem.voice.*`. Read `serve.rs` first.

mod accounts;
mod auth;
mod calls;
mod endpoint;
mod error;
mod form;
mod from_wire;
mod numbers;
mod recordings;
mod serve;
mod to_wire;

pub use auth::{Unauthorized, caller, proof};
pub use endpoint::{PATH_PREFIX, recording_file};
pub use error::failure;
pub use serve::{SERVICE, Twilio};
