//! Tests of the media engine, with phones on the loopback interface.
//!
//! `leg_memory` and `release` are separate programs, because they measure their whole process.

mod keys;
mod link;
mod panics;
mod peers;
mod relay;
mod rooms;
mod secure;
#[path = "../support/mod.rs"]
mod support;
