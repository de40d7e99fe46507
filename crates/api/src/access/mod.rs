//! Fair shares of the HTTP and gRPC ports: rates by source and API key, and the lock-out of guessed tokens.

mod config;
mod credentials;
mod limiter;
mod middleware;
pub(crate) mod sites;

pub use config::{AccessConfig, ClientLimits, KeyLimits};
pub(crate) use limiter::Limiter;
pub(crate) use middleware::{Authenticated, limit};
