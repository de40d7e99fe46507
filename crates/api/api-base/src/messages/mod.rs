//! Conversions between LiveKit's messages and the model, for every service that reads or shows the same objects.
//!
//! `from_wire` converts requests, or names the wrong field; `to_wire` converts objects to responses.

pub mod duration;
pub mod egress_secrets;
pub mod from_wire;
pub mod limits;
pub mod options;
mod profile;
pub mod to_wire;
pub mod webhook;
