//! Fair shares of the HTTP and gRPC ports: rates by source and API key, and the lock-out of guessed tokens.

pub(crate) mod callers;
mod credentials;
mod key_shares;
pub(crate) mod limiter;
mod metrics;
pub(crate) mod middleware;
mod rate;
pub(crate) mod sites;
