//! The operator's methods for past revisions: history, objects at a revision, differences and rollbacks.

mod from_wire;
mod rollback;
mod service;
pub(crate) mod to_wire;
