//! Tandem's own service for operators: calls, traces, country routes, members, changes and readiness.

pub(crate) mod calls;
mod changes_to_wire;
mod cluster;
pub(crate) mod ready;
mod regions;
mod trace;
mod trunk_health;
pub(crate) mod watch;
