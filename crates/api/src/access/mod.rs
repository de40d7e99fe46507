//! Fair shares of the HTTP and gRPC ports: rates by source and API key, and the lock-out of guessed tokens.

mod credentials;
pub(crate) mod limiter;
pub(crate) mod middleware;
pub(crate) mod sites;
