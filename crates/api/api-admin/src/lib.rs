//! Tandem's own service for operators: calls and their explanations, drafts, history, country routes and members.
//!
//! Each subject has a service with just the handles that it needs. `objects` has the messages of objects and drafts, which
//! several of them use. Read `methods.rs` first.

mod apply;
mod audit_to_wire;
mod call_moves;
mod call_paths_to_wire;
mod call_stream;
mod calls;
mod carrier;
mod changes_to_wire;
mod cluster;
mod diagnosis;
mod explain;
mod export;
mod gateways;
mod guards;
mod guards_to_wire;
mod health;
mod history;
mod join_tokens;
mod keys;
mod media_streams;
mod methods;
mod numbers;
mod objects;
mod readers;
mod records;
mod regions;
mod resolver;
mod route_sets;
mod transactions;
mod trunk_health;
mod trust_to_wire;
mod usage;
mod vault;
mod watch;
mod webhooks;

pub use call_stream::{CallStream, CallStreams};
pub use diagnosis::NodeDiagnosis;
pub use gateways::{GatewayStream, GatewayStreams};
pub use guards::GuardSupervisor;
pub use health::HealthChecks;
pub use history::retention::compact_regularly;
pub use methods::{AdminMethods, ClusterMethods};
pub use objects::draft::check_objects;
pub use readers::WatchBounds;
pub use watch::{Step, Steps, Watchers};
