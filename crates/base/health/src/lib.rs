//! The catalogue of health checks, and the problems that this process has met lately.
//!
//! ```text
//! calls, pools, servers, errors in the log ─► Incident::raise ─► recent_problems ─┬─► GetHealth ─► status, doctor, console
//!                              members, trunks and settings, read on request ─────┴─► tandem_health_check ─► alerts
//! ```
//!
//! Read [`Check`] first, and then [`Incident`].

mod board;
mod check;
mod incident;
mod problem;
mod share;
mod streaks;

pub use check::{Check, Severity};
pub use incident::{Incident, acknowledge_losses, recent_losses, recent_problems, restore};
pub use problem::Problem;
