//! Conversions between LiveKit's messages and the model, for every service that reads or shows the same objects.
//!
//! `from_wire` converts requests, or names the wrong field; `to_wire` converts objects to responses. Both leave the settings
//! of stored objects to the crate `settings`, and add ids, times and secrets.

pub mod egress_secrets;
pub mod from_wire;
pub mod limits;
pub mod to_wire;
pub mod url_tokens;
pub mod webhook;
