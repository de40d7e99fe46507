use std::net::SocketAddr;
use std::os::fd::AsFd;

use nix::sys::socket::{setsockopt, sockopt};

/// Marks the packets of a socket with a Differentiated Services code point, 0 to 63 (RFC 2474).
pub(crate) fn mark(socket: &impl AsFd, address: SocketAddr, dscp: u8) {
    // The two low bits of the field belong to ECN (RFC 3168 §5).
    let field = i32::from(dscp) << 2;
    let marked = match address {
        SocketAddr::V4(_) => setsockopt(socket, sockopt::Ipv4Tos, &field),
        SocketAddr::V6(_) => setsockopt(socket, sockopt::Ipv6TClass, &field),
    };
    // Some sandboxes lack these options, and calls work without marks.
    if let Err(error) = marked {
        tracing::debug!(%error, "a socket gets no DSCP mark");
    }
}
