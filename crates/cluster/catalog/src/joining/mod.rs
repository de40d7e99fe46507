//! Join tokens and join secrets, and the nodes that have joined with them.
//!
//! These are part of the catalog, but unlike trunks and rules they are not objects: drafts, exports and rollbacks leave
//! them alone. The log has only hashes of their secrets. The members themselves are in Raft's membership.

mod command;
mod enrol;
mod enrolment;
mod secret;
mod state;
mod token;

pub use command::JoinCommand;
pub use enrol::{Application, JoinRefusal};
pub use enrolment::{Enrolment, JoinStage};
pub use secret::SecretSpec;
pub use state::{JoinEvent, Joining};
pub use token::{JoinRole, JoinToken, SecretHash, TokenSpec, TokenState};
