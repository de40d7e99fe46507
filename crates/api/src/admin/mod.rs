//! Tandem's own service for operators: calls, traces, country routes, members, changes and readiness.

mod apply;
pub(crate) mod calls;
pub(crate) mod changes_to_wire;
mod cluster;
pub(crate) mod ready;
pub(crate) mod regions;
mod trace;
mod trunk_health;
pub(crate) mod watch;
