//! Accepts the connections of the HTTP and the gRPC port.
//!
//! hyper and tonic are generic over the connection, and slow to compile. The functions here return boxed futures, so that
//! this code is compiled once, and not again after each change of a method.

pub mod grpc;
pub mod http;
mod tls;
