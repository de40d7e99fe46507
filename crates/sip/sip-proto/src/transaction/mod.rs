//! The state machines of RFC 3261 §17, and the keys that find them.

mod client_invite;
mod client_non_invite;
mod key;
mod server_invite;
mod server_non_invite;

use std::time::Duration;

pub(crate) use client_invite::{ClientInvite, InviteResponse};
pub(crate) use client_non_invite::{ClientDue, ClientNonInvite};
pub(crate) use key::{Key, Keys};
pub(crate) use server_invite::{ServerDue, ServerInvite};
pub(crate) use server_non_invite::ServerNonInvite;

/// The base values of all transaction timers (RFC 3261 §17.1.1.1, table 4).
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Timing {
    /// The estimated round-trip time; 500 ms.
    pub t1: Duration,
    /// The longest interval between retransmissions; 4 s.
    pub t2: Duration,
    /// The longest time that a message stays in the network; 5 s.
    pub t4: Duration,
    /// How long an INVITE may wait for the transaction user before 100 is sent automatically; 200 ms (§17.2.1).
    pub trying: Duration,
}

impl Default for Timing {
    fn default() -> Self {
        Self::STANDARD
    }
}

impl Timing {
    /// The defaults of RFC 3261.
    pub(crate) const STANDARD: Self = Self {
        t1: Duration::from_millis(500),
        t2: Duration::from_secs(4),
        t4: Duration::from_secs(5),
        trying: Duration::from_millis(200),
    };

    /// 64·T1: timers B, D, F, H, J, L and M.
    pub(crate) fn timeout(&self) -> Duration {
        self.t1 * 64
    }
}
