//! The operator's methods for API keys.

pub(crate) mod change;
pub(crate) mod to_wire;
