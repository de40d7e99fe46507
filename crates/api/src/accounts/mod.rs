//! SIP accounts over Twirp and gRPC, and the state of their phones.

mod from_wire;
mod password;
pub(crate) mod presence;
pub(crate) mod references;
pub(crate) mod selection;
pub(crate) mod servers;
mod service;
mod to_wire;
