//! The side of the cluster: it admits nodes, gives them their votes, and removes them.

mod absences;
mod admission;
mod requests;
mod service;
mod sweeper;

pub use admission::{Admission, Announced};
pub use service::{EnrolmentService, Reception};
pub use sweeper::Sweeper;
