//! The operator's methods for API keys.

pub(crate) mod change;
mod from_wire;
mod list;
mod service;
pub(crate) mod to_wire;
mod trunks;

pub(crate) use list::KeyList;
pub(crate) use service::KeyService;
