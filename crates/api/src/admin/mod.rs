//! Tandem's own service for operators: calls, traces, country routes, members, changes and readiness.

mod apply;
mod call_list;
pub(crate) mod calls;
pub(crate) mod changes_to_wire;
mod cluster;
mod drain;
mod hang_up;
pub(crate) mod ready;
pub(crate) mod regions;
mod trace;
mod trunk_health;
pub(crate) mod usage;
pub(crate) mod watch;
mod webhooks;
