//! Failures at the start.

use std::io;
use std::net::SocketAddr;
use std::path::PathBuf;

/// Why the servers cannot start.
#[derive(Debug, thiserror::Error)]
pub enum ServeError {
    /// The audit entries that wait on this node cannot be read.
    #[error("cannot read the folder audit in storage.dir: {0}")]
    Audit(#[source] io::Error),
    /// The address cannot be bound.
    #[error("{setting}: cannot listen on {address}: {source}")]
    Bind {
        /// The key of the address in the configuration.
        setting: &'static str,
        address: SocketAddr,
        /// The error of the operating system.
        source: io::Error,
    },
    /// The file with the webhook events cannot be opened.
    #[error("cannot open {}: {source}", path.display())]
    Journal {
        path: PathBuf,
        /// The error of the operating system.
        source: io::Error,
    },
    /// The protobuf descriptors are invalid.
    #[error("gRPC reflection cannot be served: {0}")]
    Reflection(#[from] tonic_reflection::server::Error),
}
