//! The gRPC server.

mod codec;
pub(crate) mod health;
pub(crate) mod services;
