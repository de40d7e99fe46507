//! Tests of SIP over real sockets.

mod outbound;
mod stalls;
mod tls;
mod transports;
