//! Lets nodes join a cluster with a token or a join secret, and removes those that stay away.
//!
//! A node joins in two steps. It *enrols* with a [`Token`] or a [`JoinSecret`], and gets an id, a certificate and the vault
//! key. Once it runs, it *announces* its address, and the leader makes it a member. `tandem_catalog::joining` decides about
//! tokens and ids. Read [`LeaderClient`] for the node's side, and [`Admission`] for the leader's.

mod client;
mod error;
mod join_secret;
mod leader;
mod secret;
mod secret_file;
mod token;

pub use client::{ADDRESS_PATH, Applicant, ClusterUrl, Enrolled, LeaderClient};
pub use error::JoinError;
pub use join_secret::{InvalidSecret, JoinSecret, Prover};
pub use leader::{AcceptedSecrets, Admission, Announced, EnrolmentService, Reception, Sweeper};
pub use secret::Secret;
pub use secret_file::{SecretFile, SecretFileError};
pub use token::{InvalidToken, Token, is_superseded};
