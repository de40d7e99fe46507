//! The messages of the *routing callback*, and the rule that results for one call. The callback is an HTTP request by
//! which a dispatch rule asks an application how to route a call. Nothing here does I/O; `call/inbound/routing.rs`
//! sends the request.

pub(crate) mod answer;
pub(crate) mod derive;
pub(crate) mod reply;
pub(crate) mod request;
pub(crate) mod restriction;
pub(crate) mod summary;
#[cfg(test)]
mod tests;
