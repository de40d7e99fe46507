//! Lets nodes join a cluster with a token, and removes those that stay away.
//!
//! A node joins in two steps. It *enrols* with a [`Token`], and gets an id, a certificate and the vault key. Once it runs,
//! it *announces* its address, and the leader makes it a member. `tandem_catalog::joining` decides about tokens and
//! ids. Read [`LeaderClient`] for the node's side, and [`Admission`] for the leader's.

mod client;
mod error;
mod leader;
mod secret;
mod token;

pub use client::{ADDRESS_PATH, Applicant, ClusterUrl, Enrolled, LeaderClient};
pub use error::JoinError;
pub use leader::{Admission, Announced, EnrolmentService, Reception, Sweeper};
pub use secret::Secret;
pub use token::{InvalidToken, Token, is_superseded};
