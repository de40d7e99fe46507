//! Gives the jobs of rooms to agent workers, without I/O.
//!
//! A room requests agents by its dispatches. The [`Dispatcher`] derives a [`Job`] from each, offers it to one [`Worker`]
//! after another, and offers it again if its agent is lost. Read [`Dispatcher`] and [`JobState`] first.
//! In rooms of an external LiveKit server, a [`Supervisor`] repeats the dispatches instead.

mod balancer;
mod dispatcher;
mod job;
mod output;
mod pause;
mod pool;
mod site;
mod supervisor;
mod worker;

pub use dispatcher::{Availability, Dispatcher};
pub use job::{FOLLOW_TIMEOUT, Job, JobError, JobPhase, JobState};
pub use output::Output;
pub use site::{Site, Sites};
pub use supervisor::{Action, ListedDispatch, Supervisor};
pub use tandem_room::JobKind;
pub use worker::{Worker, WorkerStatus};
