//! Tests of SIP over real sockets.

mod outbound;
mod tls;
mod transports;
