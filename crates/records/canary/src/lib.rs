//! Judges a guarded change: whether clearly more of the calls that it affects fail after it than before (canary analysis).
//!
//! The input is the change, and the routing counts that gateways keep under a [`RoutingKey`](tandem_model::RoutingKey).
//! Each changed object is a *subject*. Read [`judge`] first, and then `subject.rs`, which says what a change can break.

mod comparison;
mod counts;
mod judge;
mod judgement;
mod sample;
mod subject;
mod unmatched;

pub use counts::{Count, Counts};
pub use judge::{CONFIRMATION_DELAY, judge};
pub use judgement::{Doubt, GuardedRevision, Judgement, Verdict};
pub use sample::Sample;
