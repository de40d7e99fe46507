//! Recordings: LiveKit's `Egress` service, and those that rules and rooms request. `tandem-recorder` makes them.

mod automatic;
mod endpoints;
mod events;
mod file_name;
mod from_wire;
pub(crate) mod links;
mod recordings;
mod refused_methods;
mod service;
mod start_request;
mod subjects;
mod to_wire;

pub(crate) use recordings::Recordings;
pub use recordings::{CallLayout, RecordingsConfig};
