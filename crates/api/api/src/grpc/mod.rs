//! The gRPC server.

mod codec;
mod codes;
pub(crate) mod health;
pub(crate) mod services;
