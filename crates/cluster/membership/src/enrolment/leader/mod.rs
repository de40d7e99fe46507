//! The side of the cluster: it admits nodes, gives them their votes, and removes them.

mod absences;
mod accepted_secrets;
mod admission;
mod change_budgets;
mod requests;
mod service;
mod sweeper;

pub use accepted_secrets::AcceptedSecrets;
pub use admission::{Admission, Announced};
pub use service::{EnrolmentService, Reception};
pub use sweeper::Sweeper;
