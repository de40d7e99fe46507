//! Tests of the replicated log, with real disks and in real time.
//!
//! `crash`, `generated` and `sim` are separate programs: the first starts itself again, and scripts select the others by name.

mod backup;
mod cluster;
mod cuts;
mod disks;
mod events;
#[cfg(debug_assertions)]
mod frozen_stream;
mod restart;
mod submit;
#[path = "../support/mod.rs"]
mod support;
mod tls;
