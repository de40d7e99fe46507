//! The side of the node that joins.

mod leader;
mod url;

pub use leader::{Applicant, Enrolled, LeaderClient};
pub use url::{ADDRESS_PATH, ClusterUrl};
