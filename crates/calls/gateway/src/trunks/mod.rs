//! Probes the providers of outbound trunks, and registers with them.
//!
//! `planner.rs` follows the catalog in a task, and `monitor.rs` sends the requests on the first SIP thread.

mod addresses;
mod binding;
pub(crate) mod monitor;
pub(crate) mod planner;
mod turns;
