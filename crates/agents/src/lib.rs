//! Gives the jobs of rooms to agent workers, without I/O.
//!
//! A room requests agents by its dispatches. The [`Dispatcher`] derives a [`Job`] from each, offers it to one [`Worker`]
//! after another, and offers it again if its worker is lost. Read [`Dispatcher`] and [`JobState`] first.

mod dispatcher;
mod job;
mod worker;

pub use dispatcher::{Availability, Dispatcher, Output};
pub use job::{Job, JobFault, JobKind, JobState};
pub use worker::{Worker, WorkerStatus};
