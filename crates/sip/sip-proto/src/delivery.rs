//! The messages between the transaction layer and the I/O layer about a request on a connection.

use std::time::{Duration, Instant};

/// How long a connection may bring no response at all while a request waits on it. An INVITE gets its 100 within 200 ms
/// (RFC 3261 §17.2.1), and TCP repairs a lost segment in about as much.
pub const CONNECTION_SILENCE: Duration = Duration::from_secs(1);

/// Asks the I/O layer to report how it has sent a request, by
/// [`Endpoint::handle_delivery`](crate::Endpoint::handle_delivery).
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Tracking {
    pub(crate) client: u64,
    pub cause: SendCause,
}

/// Why a request is sent.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum SendCause {
    /// It is the first time on this flow.
    First {
        /// Whether the Request-URI has another IP address than the flow's peer.
        is_behind_nat: bool,
    },
    /// It has had no response on this connection for [`CONNECTION_SILENCE`]. A copy needs a new connection.
    Silence(u64),
    /// Its connection was lost before any response. It needs a new connection.
    Loss,
}

/// How a request was sent.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Delivery {
    Sent {
        connection: u64,
        /// Whether a new connection may succeed where this one fails. It may not if this one was opened for the request,
        /// or if the peer accepts no connections.
        is_replaceable: bool,
    },
    /// No copy was sent, because the connection answers other requests. It is silent at this time at the earliest.
    Postponed(Instant),
    /// No connection could be opened.
    Failed,
}
