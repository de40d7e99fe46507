//! The SIP that all generators share. It is independent of the server's, whose mistakes a generator would otherwise share.

mod dialog;
mod message;
mod socket;

use std::time::Duration;

pub(crate) use dialog::{Dialog, Response};
pub(crate) use message::{Incoming, filled};
pub(crate) use socket::{MAX_DATAGRAM, Socket};

/// The first retransmission interval (RFC 3261 §17.1.1.1).
pub(crate) const T1: Duration = Duration::from_millis(500);
/// The maximum retransmission interval (RFC 3261 §17.1.2.2).
pub(crate) const T2: Duration = Duration::from_secs(4);
/// The timeout for a final response (RFC 3261 §17.1.1.2).
pub(crate) const TIMER_B: Duration = Duration::from_secs(32);
