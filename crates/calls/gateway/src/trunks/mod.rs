//! Probes the providers of outbound trunks, and registers with them.
//!
//! `planner.rs` follows the catalog in a task, and `monitor.rs` sends the requests on the first SIP thread.
//! `path_probes.rs` sends those with which gateways compare their paths to a carrier.

mod addresses;
mod binding;
pub(crate) mod monitor;
pub(crate) mod path_probes;
pub(crate) mod planner;
mod requests;
mod turns;
