//! The messages of the routing callback, and the rule that results for one call. Nothing here does I/O;
//! `call/inbound/routing.rs` asks.

pub(crate) mod answer;
pub(crate) mod derive;
pub(crate) mod request;
pub(crate) mod summary;
#[cfg(test)]
mod tests;
